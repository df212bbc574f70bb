import { expect, it } from 'vitest';
import { RoleCycle } from '../../../../agent/reconcile/role-cycle.ts';
import type { Answer } from '../../../../roles/model/observed.ts';
import type { View } from '../../../../roles/model/view.ts';
import { storage } from '../../../../roles/storage/index.ts';
import { eventsIn, fakeMachine } from '../../../support/machine.ts';
import {
  absent,
  b1,
  b2,
  b3,
  info,
  marked,
  node,
  output,
  plan,
  pool,
  running,
  seenBy,
  settings,
  volumeOn,
} from '../../../support/storage-sketches.ts';

const gluster = 'gluster --mode=script';
const start = `${gluster} volume start muster force`;
const withoutBrick = { volume: info([b1]), brick: output('', 1) };

/** Runs the plan of b1 twice, while all commands that begin with `failing` fail. */
async function cycles(
  view: View,
  answers: Readonly<Record<string, Answer>>,
  failing: string,
): Promise<{ readonly commands: readonly string[]; readonly errors: number }> {
  const machine = await fakeMachine();
  machine.commands.script(gluster, {});
  machine.commands.script(`${gluster} ${failing}`, { exitCode: 1 });
  const steps = plan(view, marked(running(view, answers)));
  const cycle = new RoleCycle({ ...storage, plan: () => steps }, machine, machine.journal);
  for (let count = 0; count < 2; count += 1) {
    await cycle.run(
      () => ({ view, settings }),
      () => undefined,
    );
  }
  const errors = eventsIn(machine.journal).filter((event) => event.startsWith('error')).length;
  return { commands: machine.commands.lines, errors };
}

it.each([
  { failing: 'peer probe', view: seenBy(1, volumeOn(1)), peers: [b2] },
  { failing: 'peer detach', view: seenBy(1, volumeOn(1), [node(1), node(2)]), peers: [b2, b3] },
  { failing: 'volume add-brick', view: seenBy(1, volumeOn(1, 2, 3)), peers: [b2, b3] },
])('$failing fails: this is reported once, and a dead brick is started', async ({ failing, view, peers }) => {
  const { commands, errors } = await cycles(view, { ...withoutBrick, pool: pool(...peers) }, failing);
  expect(errors).toBe(1);
  expect(commands).toContain(start);
});

it('a node that cannot be added to the pool does not keep the next one out', async () => {
  const answers = { volume: info([b1]), pool: pool() };
  const { commands } = await cycles(seenBy(1, volumeOn(1)), answers, `peer probe ${b2}.muster`);
  expect(commands).toContain(`${gluster} peer probe ${b3}.muster`);
});

it('a volume is not started without its options', async () => {
  const { commands, errors } = await cycles(seenBy(1, volumeOn(1)), { volume: absent }, 'volume set');
  expect(errors).toBe(1);
  expect(commands).not.toContain(start);
});
