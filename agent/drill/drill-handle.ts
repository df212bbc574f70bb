import type { PeerApi, PeerPlace } from '../../coordinator/protocol/peer-client.ts';
import { MusterError } from '../../roles/model/errors.ts';
import type { Clock, Commands } from '../../roles/model/ports.ts';
import { wholeLines } from '../../roles/model/stream-lines.ts';
import type { View } from '../../roles/model/view.ts';
import { type DrillControl, drillRules, drillTable } from '../../roles/node/drill-rules.ts';
import type { Lines } from '../host/collected-logs.ts';
import type { Journal } from '../runtime/journal.ts';

export interface DrillParts {
  readonly commands: Commands;
  readonly clock: Pick<Clock, 'sleep'>;
  readonly journal: Pick<Journal, 'tell'>;
  readonly source: { readonly peers: Pick<PeerApi, 'stream'> };
}

/** Both return when the node is cut off. It is back when the lines end, or when the signal aborts. */
export interface DrillHandle {
  /** Cuts this node off. Throws `command-failed`. */
  own(view: View, control: DrillControl, seconds: number, gone: AbortSignal): Promise<Lines>;
  /** Asks another node to cut itself off. Throws its error, or `peer-unreachable`. */
  ask(node: PeerPlace, seconds: number, gone: AbortSignal): Promise<Lines>;
}

export function drillHandle({ commands, clock, journal, source }: DrillParts): DrillHandle {
  const restore = async (seconds: number, gone: AbortSignal): Promise<void> => {
    await clock.sleep(seconds * 1_000, gone);
    await commands.run(['nft', `delete table ${drillTable}`]);
    await journal.tell({ kind: 'info', role: 'node', id: 'drill.ended', sentence: 'the drill has ended' });
  };
  return {
    own: async (view, control, seconds, gone) => {
      const sentence = `muster drill on ${control.address} cuts this node off for ${String(seconds)} s`;
      await journal.tell({ kind: 'info', role: 'node', id: 'drill.started', sentence });
      const { exitCode, stderr } = await commands.run(['nft', '-f', '-'], {
        input: drillRules(view, control, seconds),
      });
      if (exitCode !== 0) throw notCutOff(stderr);
      return during(restore(seconds, gone));
    },
    ask: async (node, seconds, gone) => {
      const path = `/v1/nodes/${node.id}/drill?seconds=${String(seconds)}`;
      return wholeLines(await source.peers.stream(node, path, gone, 'POST'));
    },
  };
}

async function* during(restored: Promise<void>): Lines {
  yield ['off'];
  await restored;
}

function notCutOff(why: string): MusterError {
  return new MusterError('command-failed', {
    what: 'the node was not cut off',
    why: why.split('\n')[0] ?? '',
    next: 'on that node: uname -r; a drill needs nftables and Linux 5.16 or later',
  });
}
