import { describe, expect, it } from 'vitest';
import { type Alert, alertsIn } from '../../../../agent/alerts/choose.ts';
import {
  type NodeStatus,
  type StatusReport,
  schemaVersion,
} from '../../../../coordinator/protocol/cluster.ts';

const node: NodeStatus = {
  id: 'naaaaaaaaaaaa',
  name: 'b1',
  address: '10.0.0.11',
  self: false,
  verdict: 'alive',
  drained: false,
  cores: 1,
  roles: [{ role: 'web', state: 'ready', reason: '' }],
};

function report(part: Partial<StatusReport>): StatusReport {
  return {
    schemaVersion,
    version: '0.1.0',
    cluster: { id: 'caaaaaaaaaaaa', name: 'muster', generation: 1 },
    verdict: { level: 'ok', sentence: 'OK.' },
    risks: [],
    urls: [],
    decisions: { writable: true, revision: 7, sentence: 'The store answers.' },
    nodes: [node],
    ...part,
  };
}

/** The ids of the alerts that are not expected, each with its time in seconds. */
function sent(alerts: readonly Alert[]): readonly string[] {
  return alerts
    .filter(({ isExpected }) => !isExpected)
    .map(({ id, afterSeconds }) => `${id} ${afterSeconds}`);
}

const risk = (code: string, next = 'muster status'): StatusReport['risks'][number] => ({
  code,
  sentence: 'A sentence.',
  next,
});
const off: NodeStatus = { ...node, id: 'nbbbbbbbbbbbb', name: 'b2', verdict: 'unreachable', drained: true };

describe('alerts', () => {
  it.each<{ name: string; part: Partial<StatusReport>; isUpdating?: boolean; alerts: readonly string[] }>([
    { name: 'nothing is wrong', part: {}, alerts: [] },
    {
      name: 'users get no pages',
      part: { verdict: { level: 'critical', sentence: 'Critical: no balancer is ready.' } },
      alerts: ['critical 15'],
    },
    {
      name: 'a node is off',
      part: { nodes: [{ ...node, verdict: 'unreachable' }] },
      alerts: ['node naaaaaaaaaaaa 15'],
    },
    {
      name: 'only its agent is silent',
      part: { nodes: [{ ...node, verdict: 'unmanaged' }] },
      alerts: ['agent naaaaaaaaaaaa 300'],
    },
    {
      name: 'a service does not work',
      part: { nodes: [{ ...node, roles: [{ role: 'web', state: 'failing', reason: 'it ended' }] }] },
      alerts: ['roles naaaaaaaaaaaa 300'],
    },
    { name: 'a node was removed', part: { nodes: [{ ...node, verdict: 'left' }] }, alerts: [] },
    { name: 'a drained node is off', part: { nodes: [off] }, alerts: [] },
    {
      name: 'there are risks that are no news',
      part: { risks: [risk('one-node'), risk('backup-inside'), risk('an-unknown-code')] },
      alerts: [],
    },
    {
      name: 'two disks are full',
      part: { risks: [risk('disk-full', 'on b1: du'), risk('disk-full', 'on b2: du')] },
      alerts: ['disk-full: on b1: du 15', 'disk-full: on b2: du 15'],
    },
    {
      name: 'the primary is lost',
      part: { risks: [risk('primary-lost')] },
      alerts: ['primary-lost 15'],
    },
    {
      name: 'the primary is drained and off, and a disk is full',
      part: { risks: [risk('primary-lost'), risk('disk-full')], nodes: [node, off] },
      alerts: ['disk-full: muster status 15'],
    },
    {
      name: 'muster installs updates, and a node that is not drained fails',
      part: { risks: [risk('store-not-writable')], nodes: [{ ...node, verdict: 'unreachable' }] },
      isUpdating: true,
      alerts: ['node naaaaaaaaaaaa 15'],
    },
  ])('when $name: $alerts', ({ part, isUpdating = false, alerts }) => {
    expect(sent(alertsIn(report(part), isUpdating))).toEqual(alerts);
  });
});
