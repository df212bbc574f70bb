import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { createAuthority } from '../../../../../agent/host/certificates.ts';
import { isLastingRefusal } from '../../../../../coordinator/store/errors.ts';
import { EtcdDecisions } from '../../../../../coordinator/store/etcd/decisions.ts';
import type { GatewayOptions } from '../../../../../coordinator/store/etcd/gateway.ts';
import { type FakeGateway, openFakeGateway, type Reply } from '../../../../support/fake-gateway.ts';

let gateway: FakeGateway;
const open: EtcdDecisions[] = [];
beforeAll(async () => {
  gateway = await openFakeGateway();
});
afterEach(() => {
  for (const decisions of open.splice(0)) decisions.close();
});
afterAll(async () => {
  await gateway.close();
});

function decisionsOf(options: Partial<GatewayOptions> = {}): EtcdDecisions {
  const decisions = new EtcdDecisions({ ...gateway.options, ...options });
  open.push(decisions);
  return decisions;
}

const replyOf =
  (status: number, text: string): Reply =>
  (_path, _body, response) =>
    response.writeHead(status).end(text);

const base64 = (text: string): string => Buffer.from(text).toString('base64');

test('a read requests a range of keys, and parses numbers in text form', async () => {
  let asked: unknown;
  gateway.reply = (path, body, response) => {
    asked = { path, body };
    const kv = { key: base64('/muster/a'), value: base64('ä'), mod_revision: '7' };
    response.end(JSON.stringify({ header: { revision: '9' }, kvs: [kv], count: '1' }));
  };
  expect(await decisionsOf().read('/muster/')).toEqual({
    revision: 9,
    entries: { '/muster/a': { value: 'ä', modRevision: 7 } },
  });
  const range = { key: base64('/muster/'), range_end: base64('/muster0') };
  expect(asked).toEqual({ path: '/v3/kv/range', body: range });
});

test('missing fields in an answer are zero, empty or false', async () => {
  const decisions = decisionsOf();
  gateway.reply = replyOf(200, `{"header":{},"kvs":[{"key":"${base64('/a')}","mod_revision":"1"}]}`);
  expect(await decisions.read('/')).toEqual({
    revision: 0,
    entries: { '/a': { value: '', modRevision: 1 } },
  });
  gateway.reply = replyOf(200, '{"header":{"revision":"3"}}');
  expect(await decisions.transact({ conditions: [] })).toEqual({ committed: false, revision: 3 });
  gateway.reply = replyOf(200, '{"result":{"header":{"revision":"3"},"ID":"7587"}}');
  expect(await decisions.renewLease('7587')).toBe(false);
});

test('the members are nodes by the name in their address, after a read through the quorum', async () => {
  const asked: string[] = [];
  gateway.reply = (path, _body, response) => {
    asked.push(path);
    const members = [
      { ID: '17446744073709551615', name: 'naaaaaaaaaaaa', peerURLs: ['https://naaaaaaaaaaaa.muster:7703'] },
      { ID: '2', peerURLs: ['https://nbbbbbbbbbbbb.muster:7703'], isLearner: true },
      { ID: '3', name: 'other', peerURLs: ['http://localhost:2380'] },
    ];
    response.end(JSON.stringify({ header: {}, members }));
  };
  expect(await decisionsOf().members.list()).toEqual([
    { id: '17446744073709551615', node: 'naaaaaaaaaaaa', learner: false, started: true },
    { id: '2', node: 'nbbbbbbbbbbbb', learner: true, started: false },
    { id: '3', node: undefined, learner: false, started: true },
  ]);
  expect(asked).toEqual(['/v3/kv/range', '/v3/cluster/member/list']);
});

describe('etcd refuses a request because its leader has changed', () => {
  /** Refuses the first requests. Returns the paths of all requests. */
  function refuse(times: number): readonly string[] {
    const asked: string[] = [];
    gateway.reply = (path, _body, response) => {
      asked.push(path);
      if (asked.length > times) response.end('{"header":{"revision":"9"},"members":[]}');
      else response.writeHead(503).end('{"message":"etcdserver: leader changed","code":14}');
    };
    return asked;
  }

  test.each([1, 2])('a read is repeated (refusals: %i)', async (times) => {
    refuse(times);
    expect(await decisionsOf().read('/')).toEqual({ revision: 9, entries: {} });
    refuse(times);
    expect(await decisionsOf().members.list()).toEqual([]);
  });

  test('a read fails if the refusals continue', async () => {
    refuse(Number.POSITIVE_INFINITY);
    await expect(decisionsOf().read('/')).rejects.toMatchObject({ why: 'etcdserver: leader changed' });
  });

  test('a transaction is not repeated, because it may have been committed', async () => {
    const asked = refuse(1);
    await expect(decisionsOf().transact({ conditions: [] })).rejects.toMatchObject({
      code: 'store-unreachable',
    });
    expect(asked).toEqual(['/v3/kv/txn']);
  });
});

describe('the store is unreachable', () => {
  test.each([
    {
      what: 'if it has no leader',
      reply: replyOf(503, '{"error":"x","message":"etcdserver: no leader","code":14}'),
      why: 'etcdserver: no leader',
    },
    {
      what: 'if it is ending',
      reply: replyOf(500, '{"message":"raft: stopped","code":2}'),
      why: 'raft: stopped',
    },
    {
      what: 'if it is full',
      reply: replyOf(429, '{"message":"etcdserver: mvcc: database space exceeded","code":8}'),
      why: 'etcdserver: mvcc: database space exceeded',
      lasting: true,
    },
    {
      what: 'if it answers in HTML',
      reply: replyOf(502, '<html>'),
      why: 'it answers with status 502',
      lasting: true,
    },
    {
      what: 'if its answer has another format',
      reply: replyOf(200, '{"kvs":[{}]}'),
      why: "its answer to /v3/kv/range is not one of etcd's",
    },
    {
      what: 'if it closes the connection',
      reply: ((_path, _body, response) => response.destroy()) satisfies Reply,
      why: 'socket hang up',
    },
    {
      what: 'if it closes the connection during its answer',
      reply: ((_path, _body, response) => {
        response.writeHead(200, { 'content-length': '100' }).write('{');
        setImmediate(() => response.destroy());
      }) satisfies Reply,
      why: 'aborted',
    },
  ])('$what', async ({ reply, why, lasting = false }) => {
    gateway.reply = reply;
    const error = await decisionsOf()
      .read('/')
      .catch((thrown: unknown) => thrown);
    expect(error).toMatchObject({ code: 'store-unreachable', why });
    expect(isLastingRefusal(error)).toBe(lasting);
  });

  test('if its complete answer takes longer than the deadline', async () => {
    const decisions = decisionsOf({ deadlineMs: 50 });
    const late = { code: 'store-unreachable', why: 'no answer within 0.05 s' };
    gateway.reply = () => undefined;
    await expect(decisions.read('/')).rejects.toMatchObject(late);
    gateway.reply = (_path, _body, response) => response.writeHead(200).write('{');
    await expect(decisions.read('/')).rejects.toMatchObject(late);
  });

  test('if its certificate is from another authority', async () => {
    const stranger = await createAuthority({ clusterName: 'other', clusterId: 'c2', now: new Date() });
    const credentials = { ...gateway.options.credentials(), authority: stranger.certificatePem };
    const decisions = decisionsOf({ credentials: () => credentials });
    await expect(decisions.read('/')).rejects.toMatchObject({ code: 'store-unreachable' });
  });

  test('if its port is closed', async () => {
    const decisions = decisionsOf({ port: 1 });
    await expect(decisions.read('/')).rejects.toMatchObject({
      code: 'store-unreachable',
      why: 'connect ECONNREFUSED 127.0.0.1:1',
    });
  });
});

describe('a watch', () => {
  const lines = (...all: readonly string[]): Reply => {
    return (_path, _body, response) => response.end(all.map((line) => `${line}\n`).join(''));
  };
  const created = '{"result":{"header":{"revision":"1"},"created":true}}';
  const event = '{"result":{"header":{"revision":"2"},"events":[{}]}}';

  test.each([
    { what: 'ends when the stream ends', reply: lines(created, event), hints: 2 },
    {
      what: 'ends when etcd cancels it',
      reply: lines(created, '{"result":{"canceled":true}}', event),
      hints: 1,
    },
    {
      what: 'ends when its revision was compacted',
      reply: lines('{"result":{"canceled":true,"compact_revision":"9"}}', event),
      hints: 0,
    },
    {
      what: 'ends after an error in the stream',
      reply: lines(created, '{"error":{"grpc_code":14}}', event),
      hints: 1,
    },
    { what: 'ends after an invalid line', reply: lines(created, '<html>', event), hints: 1 },
    { what: 'ends when it is refused', reply: replyOf(503, created), hints: 0 },
    {
      what: 'ends when the connection is lost',
      reply: ((_path, _body, response) => {
        response.write(`${created}\n`, () => response.destroy());
      }) satisfies Reply,
      hints: 1,
    },
  ])('$what', async ({ reply, hints }) => {
    gateway.reply = reply;
    let count = 0;
    const never = new AbortController().signal;
    await decisionsOf().watch('/', () => (count += 1), never);
    expect(count).toBe(hints);
  });

  test('ends with its signal while the stream is open, and closes its connection', async () => {
    const closed = Promise.withResolvers<void>();
    gateway.reply = (_path, _body, response) => {
      response.once('close', () => closed.resolve());
      response.write(`${created}\n`);
    };
    const stop = new AbortController();
    await decisionsOf().watch('/', () => stop.abort(), stop.signal);
    await closed.promise;
  });
});
