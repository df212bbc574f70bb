import { beforeEach, expect, it } from 'vitest';
import { StoreLead } from '../../../../agent/leader/store-lead.ts';
import { FakeClock } from '../../../support/fake-clock.ts';
import { FakeMembers } from '../../../support/fake-members.ts';
import { recordOf } from '../../../support/sketches.ts';

const [first, second, third, learner] = [recordOf(1).id, recordOf(2).id, recordOf(3).id, recordOf(4).id];

let clock: FakeClock;
let members: FakeMembers;
let lead: StoreLead;
beforeEach(async () => {
  [clock, members] = [new FakeClock(), new FakeMembers([first, second, third])];
  lead = new StoreLead(clock);
  await members.add(learner);
});

it.each([
  { what: 'the best other voter', better: [third, second], leader: third },
  { what: 'this member if no other is better', better: [], leader: undefined },
])('etcd is led by $what', async ({ better, leader }) => {
  await lead.passOn(members, better);
  expect(members.leader).toBe(leader);
});

it('a member that does not lead etcd asks for nothing', async () => {
  members.leader = second;
  await lead.passOn(members, [first]);
  expect(members.leader).toBe(second);
});

it('after a failure, another member is tried, but not at once', async () => {
  await lead.passOn(members, [learner, second, third]);
  expect(members.leader).toBe(second);
  members.leader = undefined;
  await lead.passOn(members, [learner, second, third]);
  expect(members.leader).toBeUndefined();
  await clock.advance(10_000);
  await lead.passOn(members, [learner, second, third]);
  expect(members.leader).toBe(third);
});

it('the pause doubles, and ends when the database primary has moved', async () => {
  const leaderAfter = async (ms: number, term: number): Promise<string | undefined> => {
    members.leader = undefined;
    await clock.advance(ms);
    await lead.passOn(members, [second], term);
    return members.leader;
  };
  expect([await leaderAfter(0, 1), await leaderAfter(10_000, 1)]).toEqual([second, second]);
  expect([await leaderAfter(10_000, 1), await leaderAfter(0, 2)]).toEqual([undefined, second]);
});
