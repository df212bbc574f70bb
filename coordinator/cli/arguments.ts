import { isIPv4 } from 'node:net';
import { Argument, InvalidArgumentError } from 'commander';
import type { PlaceableRole } from '../protocol/cluster.ts';
import { nearest } from './near.ts';

/** Parses a whole number within limits. */
export function numberFrom(least: number, most: number): (text: string) => number {
  return (text) => {
    const value = /^\d{1,9}$/.test(text) ? Number(text) : Number.NaN;
    if (value >= least && value <= most) return value;
    throw new InvalidArgumentError(`It must be a whole number from ${String(least)} to ${String(most)}.`);
  };
}

const secondsIn: Readonly<Record<string, number>> = { s: 1, m: 60, h: 3_600, d: 86_400 };

/** Parses a length of time such as 30s, 5m, 1h or 2d. Returns seconds. `most`: seconds. */
export function secondsFrom(most: number, least = 0): (text: string) => number {
  const days = most / 86_400;
  const limit = days < 1 ? `${String(most)} s` : days === 1 ? 'a day' : `${String(days)} days`;
  return (text) => {
    const [, count, unit = 's'] = /^(\d{1,6})([smhd])$|^0$/.exec(text) ?? [];
    const seconds = text === '0' ? 0 : Number(count) * (secondsIn[unit] ?? Number.NaN);
    if (seconds < least) throw new InvalidArgumentError(`It must be at least ${String(least)} s.`);
    if (seconds <= most) return seconds;
    throw new InvalidArgumentError(
      `It must be a time of at most ${limit}: a number and s, m, h or d, as in 30s.`,
    );
  };
}

/** An argument that accepts one of several words. For a misspelt word the error suggests the nearest one. */
export function oneOf(name: string, description: string, words: readonly string[]): Argument {
  return new Argument(name, description).choices(words).argParser((text: string) => {
    if (words.includes(text)) return text;
    const near = nearest(text, words);
    const hint = near === undefined ? '' : `\n(Did you mean ${near}?)`;
    throw new InvalidArgumentError(`It must be one of ${words.join(', ')}.${hint}`);
  });
}

/** Parses an IPv4 address. */
export function ipv4(text: string): string {
  if (isIPv4(text)) return text;
  throw new InvalidArgumentError('It must be an IPv4 address, as in 10.77.0.12.');
}

/** A cluster has at most two shared addresses, one for each of two balancers. */
const mostVips = 2;

/** Parses one more shared address, with or without the prefix length of its network. */
export function sharedAddresses(text: string, before: readonly string[] = []): readonly string[] {
  const [address = '', prefix = '32', ...more] = text.split('/');
  if (!isIPv4(address) || more.length > 0 || !/^([12]?\d|3[0-2])$/.test(prefix)) {
    throw new InvalidArgumentError('It must be an IPv4 address, as in 10.77.0.100 or 10.77.0.100/24.');
  }
  if (before.length === mostVips) {
    throw new InvalidArgumentError('A cluster has at most two shared addresses.');
  }
  if (before.some((other) => other.split('/')[0] === address)) {
    throw new InvalidArgumentError('It is given twice.');
  }
  return [...before, text];
}

/**
 * The roles that can be requested. The API contract has the same list, but loading it would slow down every help
 * text.
 */
export const roleWords = [
  'balancer',
  'cache',
  'web',
  'db',
  'storage',
] as const satisfies readonly PlaceableRole[];

/** The same limits as in the API contract. */
export const mostTokenUses = 1_000;
export const mostTokenMinutes = 7 * 24 * 60;
export const longestCanarySeconds = 86_400;
