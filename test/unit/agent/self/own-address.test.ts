import { beforeEach, describe, expect, it } from 'vitest';
import type { Link } from '../../../../agent/host/own-addresses.ts';
import { readNodeConfig } from '../../../../agent/identity/node-files.ts';
import { AddressKeeper, type AddressParts, addressInNetwork } from '../../../../agent/self/own-address.ts';
import type { Event } from '../../../../roles/model/event.ts';
import type { NodeRecord } from '../../../../roles/model/node.ts';
import type { Answer, Question } from '../../../../roles/model/observed.ts';
import { FakeClock } from '../../../support/fake-clock.ts';
import { FakeCommands } from '../../../support/fake-commands.ts';
import { FakeFiles } from '../../../support/fake-files.ts';
import { linkWith, virtualLink } from '../../../support/links.ts';
import { recordOf } from '../../../support/sketches.ts';

const { id: nodeId, name, address } = recordOf(1);
const config = { clusterId: 'caaaaaaaaaaaa', nodeId, name, address };
const docker = virtualLink('bridge', 'docker0', ['172.17.0.1/16']);

/** The machine of b1, 10.77.0.11, whose interfaces a test changes. */
class Machine {
  readonly files = new FakeFiles();
  readonly commands = new FakeCommands();
  readonly clock = new FakeClock();
  readonly events: string[] = [];
  readonly journal = {
    tell: async ({ id }: Pick<Event, 'id'>): Promise<void> => void this.events.push(id),
  };
  nodes: readonly NodeRecord[] = [{ ...recordOf(1), prefix: 24 }, recordOf(2)];
  #addresses: readonly string[] = [];
  readonly questions = {
    ask: async (question: Question): Promise<Answer> =>
      question.kind === 'address' && this.#addresses.includes(question.address)
        ? { ok: true, status: 200, text: 'eth0' }
        : { ok: false, error: 'on no interface' },
  };

  constructor() {
    this.has(linkWith('eth0', '10.77.0.11/24'));
  }

  has(...links: readonly Link[]): void {
    this.#addresses = links.flatMap(({ addr_info }) => addr_info.map(({ local = '' }) => local));
    this.commands.script('ip -details -json address', { stdout: JSON.stringify(links) });
  }

  keeper(): AddressKeeper {
    const settings = { cluster: { vip: '10.77.0.100' } };
    const { files, commands, questions, clock, journal } = this;
    const known = (): ReturnType<AddressParts['known']> => ({ nodes: [...this.nodes], settings });
    return new AddressKeeper({ files, commands, questions, clock, journal, known }, config);
  }

  async written(): Promise<string | undefined> {
    return (await readNodeConfig(this.files))?.address;
  }

  /** The result of a promise after this time, or `pending`. */
  async after<T>(ms: number, promise: Promise<T>): Promise<T | string> {
    const result = promise.catch((error: unknown) => String(error));
    await this.clock.advance(ms);
    return Promise.race([result, Promise.resolve('pending')]);
  }
}

let machine: Machine;

beforeEach(() => {
  machine = new Machine();
});

describe('the address that replaces a missing one', () => {
  const own = { address: '10.77.0.11', prefix: 24 };
  const at = (text: string): { name: string; address: string; prefix: number } => ({
    name: 'eth0',
    address: text,
    prefix: 24,
  });
  it.each([
    { what: 'one in the same network', own, usable: ['10.77.0.42'], is: '10.77.0.42' },
    { what: 'none if all are in other networks', own, usable: ['203.0.113.5', '10.77.1.42'], is: undefined },
    {
      what: 'the one of several in the same network',
      own,
      usable: ['203.0.113.5', '10.77.0.42'],
      is: '10.77.0.42',
    },
    { what: 'never a shared address', own, usable: ['10.77.0.100'], is: undefined },
    { what: 'one in a large network', own: { ...own, prefix: 16 }, usable: ['10.77.1.42'], is: '10.77.1.42' },
    {
      what: 'none in a network of one address',
      own: { ...own, prefix: 32 },
      usable: ['10.77.0.42'],
      is: undefined,
    },
    { what: 'none if there is none', own, usable: [], is: undefined },
  ])('is $what', ({ own: missing, usable, is }) => {
    expect(addressInNetwork(missing, usable.map(at), ['10.77.0.100'])).toBe(is);
  });
});

describe('at the start of the agent, the address', () => {
  it('stays while the machine has it', async () => {
    expect(await machine.keeper().settle()).toEqual(config);
    expect(await machine.written()).toBeUndefined();
  });

  it('stays if the machine gets it some seconds later', async () => {
    machine.has(linkWith('eth0', '192.0.2.7/24'));
    const settled = machine.keeper().settle();
    await machine.clock.advance(4_000);
    machine.has(linkWith('eth0', '10.77.0.11/24'));
    await machine.clock.advance(1_000);
    expect(await settled).toEqual(config);
  });

  it('changes and is saved when the machine has a new one in its network', async () => {
    machine.has(linkWith('eth0', '10.77.0.42/24'));
    const settled = machine.keeper().settle();
    await machine.clock.advance(1_000);
    expect((await settled).address).toBe('10.77.0.42');
    expect(await machine.written()).toBe('10.77.0.42');
  });

  it.each([
    { what: 'no address', links: [linkWith('eth0')] },
    { what: 'only one in another network', links: [linkWith('eth0', '192.0.2.7/24')] },
    { what: 'only one for containers', links: [linkWith('eth0'), docker] },
  ])('stays if the machine has $what', async ({ links }) => {
    machine.has(...links);
    const settled = machine.keeper().settle();
    await machine.clock.advance(10_000);
    expect(await settled).toEqual(config);
    expect(await machine.written()).toBeUndefined();
  });
});

describe('while the agent runs, the address', () => {
  const watch = (keeper = machine.keeper(), onGone = (): void => undefined): Promise<void> =>
    keeper.watch(new AbortController().signal, onGone);

  it('is awaited, whatever other networks the machine has, and the journal says so', async () => {
    let gone = 0;
    const watching = watch(machine.keeper(), () => {
      gone += 1;
    });
    machine.has(linkWith('eth0', '192.0.2.7/24'), docker);
    expect(await machine.after(3_600_000, watching)).toBe('pending');
    machine.has(linkWith('eth0', '10.77.0.11/24'));
    expect(await machine.after(1_000, watching)).toBe('pending');
    expect(machine.events).toEqual(['node.address-missing', 'node.address-returned']);
    expect([gone, await machine.written()]).toEqual([1, undefined]);
  });

  it('changes to a new one in the same network, and the agent starts again', async () => {
    const watching = watch();
    machine.has(linkWith('eth0', '10.77.0.42/24'));
    expect(await machine.after(1_000, watching)).toContain('to 10.77.0.42');
    expect(await machine.written()).toBe('10.77.0.42');
  });

  it('starts the agent again when it arrives after the start, because no server could listen', async () => {
    machine.has(linkWith('eth0'));
    const keeper = machine.keeper();
    const settled = keeper.settle();
    await machine.clock.advance(10_000);
    await settled;
    const watching = watch(keeper);
    expect(await machine.after(10_000, watching)).toBe('pending');
    machine.has(linkWith('eth0', '10.77.0.11/24'));
    expect(await machine.after(1_000, watching)).toContain('10.77.0.11');
  });

  it('changes to another network when the operator says so', async () => {
    const keeper = machine.keeper();
    const watching = watch(keeper);
    machine.has(linkWith('eth0', '10.77.0.11/24'), linkWith('eth1', '10.78.0.11/24'));
    expect(await keeper.move('10.78.0.11')).toContain('10.78.0.11');
    expect(await machine.after(1_000, watching)).toContain('to 10.78.0.11');
    expect([await machine.written(), machine.events]).toEqual(['10.78.0.11', ['node.address-set']]);
  });

  it('changes only when the operator gets the answer, also on a slow disk', async () => {
    machine.journal.tell = () => machine.clock.sleep(5_000);
    const keeper = machine.keeper();
    const watching = watch(keeper);
    machine.has(linkWith('eth0', '10.77.0.11/24'), linkWith('eth1', '10.78.0.11/24'));
    const moving = keeper.move('10.78.0.11');
    expect(await machine.after(4_000, watching)).toBe('pending');
    expect(await machine.after(2_000, watching)).toContain('to 10.78.0.11');
    expect(await moving).toContain('to 10.78.0.11');
  });

  it('is not watched after the agent has stopped', async () => {
    const stop = new AbortController();
    const watching = machine.keeper().watch(stop.signal, () => undefined);
    stop.abort();
    await machine.clock.advance(2_000);
    await expect(watching).resolves.toBeUndefined();
  });
});

describe('an address that the operator sets', () => {
  it.each([
    { what: 'the machine does not have it', to: '10.78.0.11', code: 'preflight-failed' },
    { what: 'another node has it', to: '10.77.0.12', code: 'request-invalid' },
    { what: 'it is shared', to: '10.77.0.100', code: 'request-invalid' },
  ])('is refused if $what', async ({ to, code }) => {
    if (code !== 'preflight-failed') machine.has(linkWith('eth0', '10.77.0.11/24', `${to}/24`));
    await expect(machine.keeper().move(to)).rejects.toMatchObject({ code });
    expect(await machine.written()).toBeUndefined();
  });
});

describe('the addresses for a join token', () => {
  it('are the present one, then the others that nodes can reach, without shared ones', async () => {
    const more = ['10.77.0.100/32', '10.77.0.42/24'];
    machine.has(linkWith('eth0', '192.0.2.7/24'), linkWith('eth1', ...more, '10.77.0.11/24'), docker);
    expect(await machine.keeper().places()).toEqual(['10.77.0.11', '192.0.2.7', '10.77.0.42']);
  });

  it('are at most eight', async () => {
    const many = Array.from({ length: 20 }, (_, last) => `10.77.0.${String(20 + last)}/24`);
    machine.has(linkWith('eth0', ...many));
    expect(await machine.keeper().places()).toHaveLength(8);
  });
});
