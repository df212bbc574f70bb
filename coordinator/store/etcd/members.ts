import * as z from 'zod';
import { NodeId } from '../../../roles/model/node.ts';
import { peerUrl } from '../../../roles/node/service.ts';
import { decisionsPrefix } from '../keys.ts';
import type { StoreMember, StoreMembers } from '../members.ts';
import { rangeOf } from './encode.ts';
import type { Gateway } from './gateway.ts';
import { Anything } from './schemas.ts';

/** The gateway omits false and empty values. A member has no name until it has started. */
const ListAnswer = z.object({
  members: z.array(
    z.object({
      ID: z.string().regex(/^\d+$/),
      name: z.string().default(''),
      peerURLs: z.array(z.string()).default([]),
      isLearner: z.boolean().default(false),
    }),
  ),
});

/** The gateway omits the leader while there is none. */
const StatusAnswer = z.object({
  header: z.object({ member_id: z.string() }),
  leader: z.string().default(''),
});

/** The members of etcd 3.4, over its JSON gateway. */
export function etcdMembers(gateway: Gateway): StoreMembers {
  const ask = async (action: string, body: unknown): Promise<void> => {
    await gateway.ask(`/v3/cluster/member/${action}`, body, Anything);
  };
  return {
    async list() {
      // etcd answers with its own list, which may be outdated. It is up to date after a read through the quorum.
      await gateway.range({ ...rangeOf(decisionsPrefix), count_only: true }, Anything);
      const { members } = await gateway.ask('/v3/cluster/member/list', {}, ListAnswer);
      return members.map(
        ({ ID: id, name, peerURLs, isLearner: learner }): StoreMember => ({
          id,
          node: nodeAt(peerURLs),
          learner,
          started: name !== '',
        }),
      );
    },
    add: (node) => ask('add', { peerURLs: [peerUrl(node)], isLearner: true }),
    promote: (member) => ask('promote', { ID: member }),
    remove: (member) => ask('remove', { ID: member }),
    async leads() {
      const { header, leader } = await gateway.ask('/v3/maintenance/status', {}, StatusAnswer);
      return leader === header.member_id;
    },
    async passLead(member) {
      await gateway.ask('/v3/maintenance/transfer-leadership', { targetID: member }, Anything);
    },
  };
}

function nodeAt(urls: readonly string[]): NodeId | undefined {
  const [url] = urls;
  const id = url === undefined ? undefined : NodeId.safeParse(new URL(url).hostname.split('.')[0]).data;
  return id !== undefined && url === peerUrl(id) ? id : undefined;
}
