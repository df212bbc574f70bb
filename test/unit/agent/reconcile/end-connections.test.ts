import { expect, test } from 'vitest';
import { endConnections } from '../../../../agent/reconcile/end-connections.ts';
import { FakeClock } from '../../../support/fake-clock.ts';
import { FakeCommands, type Script } from '../../../support/fake-commands.ts';

const addresses = ['10.77.0.100', '10.77.0.101'];

test.each([
  { when: 'no connection is open', open: 0, looks: 1 },
  { when: 'the last answer takes a moment', open: 4, looks: 5 },
  { when: 'a download does not end', open: 1_000, looks: 60 },
])('it looks $looks times when $when', async ({ open, looks }) => {
  const clock = new FakeClock();
  let look = 0;
  const ss = (): { stdout: string } => {
    look += 1;
    return { stdout: look > open ? '' : 'ESTAB 0 0 10.77.0.100:80 10.77.0.7:40000' };
  };
  let rules: unknown;
  const nft: Script = (_, { input }) => {
    rules = input;
    return {};
  };
  const commands = new FakeCommands({ nft, ss });
  const ending = endConnections({ commands, clock }, addresses);
  await clock.advance(5_000);
  await ending;
  expect(look).toBe(looks);
  expect(rules).toContain('{ 10.77.0.100 timeout 10s, 10.77.0.101 timeout 10s }');
  expect(commands.lines[1]).toMatch(/src 10.77.0.100 or src 10.77.0.101$/);
});

test('the address stays if the kernel refuses the rules', async () => {
  const commands = new FakeCommands({ nft: { exitCode: 1, stderr: 'Error: No such file or directory' } });
  const ending = endConnections({ commands, clock: new FakeClock() }, addresses);
  await expect(ending).rejects.toMatchObject({ code: 'command-failed' });
});
