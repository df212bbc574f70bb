import * as z from 'zod';
import type { DecisionSet } from '../../coordinator/store/codec.ts';
import { MusterError } from '../../roles/model/errors.ts';
import { sameNetwork } from '../../roles/model/ipv4.ts';
import type { Clock, Commands, Files, Questions } from '../../roles/model/ports.ts';
import { ClusterSettings } from '../../roles/model/settings.ts';
import { mostAddresses } from '../../roles/model/token.ts';
import { vipsOf } from '../../roles/model/vip.ts';
import { chooseAddress } from '../host/choose-address.ts';
import { type OwnAddress, readLinks, usableAddresses } from '../host/own-addresses.ts';
import { type NodeConfig, writeNodeConfig } from '../identity/node-files.ts';
import type { Journal } from '../runtime/journal.ts';

export interface AddressParts {
  readonly files: Files;
  readonly commands: Commands;
  readonly questions: Questions;
  readonly clock: Clock;
  readonly journal: Pick<Journal, 'tell'>;
  /** The decisions, as far as they are known. */
  readonly known: () => Pick<DecisionSet, 'nodes' | 'settings'> | undefined;
}

/** How often the address is checked. A check costs one system call. */
const checkMs = 500;
/** Checks before a replaced address counts as changed. With two checks, the change of the address is complete. */
const replacedChecks = 2;
/** Checks at the start of the agent before it starts without its address. A DHCP lease takes seconds. */
const startChecks = 12;
/** The prefix of a network whose size was not recorded yet, by an earlier version. */
const usualPrefix = 24;

/**
 * Keeps the address at which the other nodes reach this node. The node follows a new address in the same network. If it
 * has none there, it waits: in another network, its unencrypted traffic could become public. Only the operator moves a
 * node to another network.
 */
export class AddressKeeper {
  readonly #parts: AddressParts;
  #config: NodeConfig;
  /** Whether the machine had the address when the agent started. */
  #wasThere = true;

  constructor(parts: AddressParts, config: NodeConfig) {
    this.#parts = parts;
    this.#config = config;
  }

  /**
   * Returns the configuration with the present address of the machine, for the start of the agent. If the address is
   * missing, waits for some seconds, and then returns the configuration as it is.
   */
  async settle(): Promise<NodeConfig> {
    for (let check = 1; check <= startChecks; check += 1) {
      const next = await this.#next();
      if (next === this.#config.address) return this.#config;
      if (next !== undefined && check >= replacedChecks) return this.#save(next);
      await this.#parts.clock.sleep(checkMs);
    }
    this.#wasThere = false;
    return this.#config;
  }

  /**
   * Watches the address until the signal aborts. `onGone` is called when the machine does not have it any more. Throws
   * `AddressChanged` when the agent must start again: with another address, or because its servers could not listen
   * while the address was missing.
   */
  async watch(signal: AbortSignal, onGone: () => void): Promise<void> {
    const { address } = this.#config;
    let missing = 0;
    while (!signal.aborted) {
      const next = await this.#next();
      if (next === address) {
        if (missing >= replacedChecks) await this.#tellReturned();
        if (!this.#wasThere) throw new AddressChanged(address, address);
        missing = 0;
      } else {
        missing += 1;
        if (missing === 1) onGone();
        if (missing === replacedChecks && next === undefined) await this.#tellMissing();
        if (next !== undefined && missing >= replacedChecks) await this.#save(next);
      }
      if (this.#config.address !== address) throw new AddressChanged(address, this.#config.address);
      await this.#parts.clock.sleep(checkMs, signal);
    }
  }

  /**
   * Moves this node to another address of the machine, also in another network. The agent starts again within a second.
   * Returns a sentence about the change. Throws `preflight-failed` if the machine does not have the address, and
   * `request-invalid` if it belongs to the cluster or to another node.
   */
  async move(address: string): Promise<string> {
    const { name, nodeId, address: before } = this.#config;
    await chooseAddress(this.#parts.commands, { asked: address });
    const holder = this.#parts
      .known()
      ?.nodes.find((other) => other.id !== nodeId && other.address === address);
    if (holder !== undefined) throw takenBy(address, holder.name);
    if (this.#sharedAddresses().includes(address)) throw takenBy(address, 'the cluster, as a shared address');
    if (address === before) return `${name} already uses the address ${address}`;
    const moved = { ...this.#config, address };
    await writeNodeConfig(this.#parts.files, moved);
    const sentence = `the address of ${name} changes from ${before} to ${address}`;
    await this.#tell('info', 'node.address-set', `${sentence} (by the operator)`);
    // This comes last, because `watch` then restarts the agent. The API does not wait for a slow disk when it closes.
    this.#config = moved;
    return sentence;
  }

  /** The addresses for a join token: the present one, and those that this node could move to. */
  async places(): Promise<readonly string[]> {
    const shared = this.#sharedAddresses();
    const others = (await this.#usable())
      .map(({ address }) => address)
      .filter((address) => !shared.includes(address));
    return [...new Set([this.#config.address, ...others])].slice(0, mostAddresses);
  }

  /** The shared addresses of the cluster, which move with a role. Empty if the settings cannot be read. */
  #sharedAddresses(): readonly string[] {
    const settings = z.looseObject({ cluster: ClusterSettings }).safeParse(this.#parts.known()?.settings);
    return settings.success ? vipsOf({ settings: settings.data }).map(({ address }) => address) : [];
  }

  /** The address to use now. Undefined while the machine has none in the network of this node. */
  async #next(): Promise<string | undefined> {
    const { address } = this.#config;
    if ((await this.#parts.questions.ask({ kind: 'address', address })).ok) return address;
    return addressInNetwork(
      { address, prefix: this.#prefix() },
      await this.#usable(),
      this.#sharedAddresses(),
    );
  }

  /** Empty if the machine cannot list its interfaces. Then the node only uses its present address. */
  async #usable(): Promise<readonly OwnAddress[]> {
    return usableAddresses(await readLinks(this.#parts.commands).catch(() => []));
  }

  /** The prefix of this node's network. The record is older than the address after a move to another network. */
  #prefix(): number {
    const { nodeId, address } = this.#config;
    const record = this.#parts.known()?.nodes.find(({ id }) => id === nodeId);
    if (record?.prefix === undefined) return usualPrefix;
    return sameNetwork(record.address, address, record.prefix) ? record.prefix : usualPrefix;
  }

  async #save(address: string): Promise<NodeConfig> {
    this.#config = { ...this.#config, address };
    await writeNodeConfig(this.#parts.files, this.#config);
    return this.#config;
  }

  #tellMissing(): Promise<void> {
    const { name, address } = this.#config;
    const sentence = `this machine does not have its address ${address}; the node waits for it; to use another one: muster node set ${name} --address ADDRESS`;
    return this.#tell('error', 'node.address-missing', sentence);
  }

  #tellReturned(): Promise<void> {
    return this.#tell(
      'healed',
      'node.address-returned',
      `this machine has its address ${this.#config.address} again`,
    );
  }

  #tell(kind: 'info' | 'error' | 'healed', id: string, sentence: string): Promise<void> {
    return this.#parts.journal.tell({ kind, role: 'node', id, sentence });
  }
}

/**
 * The address of a machine in the network of a node whose own address is missing. Undefined if there is none. Shared
 * addresses do not count.
 */
export function addressInNetwork(
  own: Pick<OwnAddress, 'address' | 'prefix'>,
  usable: readonly OwnAddress[],
  shared: readonly string[],
): string | undefined {
  const fits = ({ address }: OwnAddress): boolean =>
    !shared.includes(address) && sameNetwork(address, own.address, own.prefix);
  return usable.find(fits)?.address;
}

function takenBy(address: string, holder: string): MusterError {
  return new MusterError('request-invalid', {
    what: `this node cannot use the address ${address}`,
    why: `it belongs to ${holder}`,
    next: 'muster node ls, to see all addresses',
  });
}

/** The agent must start again to use the present address of the machine. `left` is the previous address. */
export class AddressChanged extends MusterError {
  readonly left: string;

  constructor(left: string, address: string) {
    super('address-changed', {
      what: `the address of this machine changed from ${left} to ${address}`,
      why: 'the address changed while the agent was running; the agent restarts and uses the new address',
      next: 'muster status',
    });
    this.left = left;
  }
}
