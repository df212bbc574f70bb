import { beforeEach, describe, expect, it } from 'vitest';
import { awaitJoined } from '../../../../agent/install/await-joined.ts';
import type { StatusReport } from '../../../../coordinator/protocol/cluster.ts';
import { asMusterError, type MusterError } from '../../../../roles/model/errors.ts';
import { settle } from '../../../support/fake-clock.ts';
import { sampleEvent } from '../../../support/fake-handle.ts';
import { type FakeMachine, fakeMachine } from '../../../support/fake-machine.ts';
import { joinedStatus } from '../../../support/joining-machine.ts';

let machine: FakeMachine;
beforeEach(() => {
  machine = fakeMachine();
  machine.agent.runs = true;
});

/** The result of a wait for the full three minutes. */
async function outcome(status: StatusReport | undefined): Promise<StatusReport | MusterError> {
  machine.agent.status = status;
  const waiting = awaitJoined(machine, '1.0-test', 0).catch(asMusterError);
  await settle();
  await machine.clock.advance(181_000);
  return waiting;
}

const silent = { cores: undefined } as unknown as { cores: number };

describe('a node has joined', () => {
  it.each<[string, StatusReport]>([
    ['when it hears another node and its roles are ready', joinedStatus()],
    [
      'even if another node has a problem',
      joinedStatus({}, { roles: [{ role: 'balancer', state: 'failing', reason: 'it is down' }] }),
    ],
    [
      'while it still copies the database, which may take hours',
      joinedStatus({ roles: [{ role: 'db', state: 'starting', reason: 'it copies 3 of 80 GB' }] }),
    ],
  ])('%s', async (_, status) => {
    expect(await outcome(status)).toEqual(status);
  });

  it('as soon as the conditions are met, and not before', async () => {
    machine.agent.status = joinedStatus({ roles: [] });
    const waiting = awaitJoined(machine, '1.0-test', 0);
    await machine.clock.advance(30_000);
    machine.agent.status = joinedStatus();
    await machine.clock.advance(250);
    expect(await waiting).toEqual(joinedStatus());
    expect(machine.clock.monotonicMs()).toBe(30_250);
  });

  it('after any time, if the machine makes progress', async () => {
    const waiting = awaitJoined(machine, '1.0-test', 0);
    for (let minute = 0; minute < 10; minute += 1) {
      const reason = `Apache is installed, ${minute} of 10`;
      machine.agent.status = joinedStatus({ roles: [{ role: 'web', state: 'starting', reason }] });
      await machine.clock.advance(60_000);
    }
    machine.agent.status = joinedStatus();
    await machine.clock.advance(250);
    expect(await waiting).toEqual(joinedStatus());
  });

  it('but the wait ends after 30 minutes if a role fails with a new message each time', async () => {
    const waiting = awaitJoined(machine, '1.0-test', 0).catch(asMusterError);
    for (let minute = 0; minute <= 30; minute += 1) {
      const reason = `Apache failed at minute ${minute}`;
      machine.agent.status = joinedStatus({ roles: [{ role: 'web', state: 'failing', reason }] });
      await machine.clock.advance(60_000);
    }
    expect(await waiting).toMatchObject({ code: 'not-serving', message: expect.stringContaining('1800 s') });
  });

  it('and its errors are shown meanwhile, but not its steps', async () => {
    const events = [
      sampleEvent(4, { id: 'web.file-written', sentence: 'write a file' }),
      sampleEvent(5, { kind: 'error', sentence: 'Apache failed' }),
    ];
    machine.agent.answers.set('/v1/events', { schemaVersion: 1, events });
    await outcome(joinedStatus());
    expect(machine.talk.lines).toContain('      Apache failed');
    expect(machine.talk.lines.join()).not.toContain('write a file');
  });
});

describe('after three minutes, the error says what is missing', () => {
  it.each<[string, StatusReport, string]>([
    [
      'its own admission',
      { ...joinedStatus(), nodes: joinedStatus().nodes.slice(0, 1) },
      'its copy of the decisions does not list this node yet',
    ],
    [
      'the first heartbeat of another node',
      joinedStatus({}, silent),
      'no heartbeats arrive from b1 (10.0.0.1); port 7700',
    ],
    [
      'another node that is alive',
      joinedStatus({}, { verdict: 'unreachable' }),
      'no heartbeats arrive from b1 (10.0.0.1)',
    ],
    ['a role', joinedStatus({ roles: [] }), 'it has no role yet'],
    [
      'a role that is ready',
      joinedStatus({ roles: [{ role: 'web', state: 'failing', reason: 'Apache does not answer' }] }),
      'web: Apache does not answer',
    ],
    [
      'a working database',
      joinedStatus({ roles: [{ role: 'db', state: 'failing', reason: 'no donor answers' }] }),
      'db: no donor answers',
    ],
    [
      'the installed version of the agent',
      { ...joinedStatus(), version: '0.9-test' },
      'the agent that answers has version 0.9-test',
    ],
  ])('%s', async (_, status, why) => {
    expect(await outcome(status)).toMatchObject({
      code: 'not-serving',
      message: 'this node is not ready after 180 s',
      why: expect.stringContaining(why),
    });
  });

  it.each([
    [['Error: no space left'], 'the end of its log:\nError: no space left'],
    [[], 'its log is empty'],
  ])('an answer of the agent, with the log %j', async (lines, why) => {
    machine.agent.logLines = lines;
    expect(await outcome(undefined)).toMatchObject({
      code: 'not-serving',
      message: 'the agent did not answer within 180 s',
      why,
      next: 'muster doctor',
    });
  });
});
