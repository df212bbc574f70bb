import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { Records, type ServiceRecord } from '../../../../../agent/host/services/records.ts';
import { roles, Settings } from '../../../../../roles/registry.ts';
import { viewOf } from '../../../../support/sketches.ts';

const settings = Settings.parse({});
const view = { ...viewOf({ ordinal: 1, roles: ['balancer', 'cache', 'web', 'db', 'storage'] }), settings };
const services = roles.flatMap((role) => role.services({ view, settings: settings[role.name] }));

it('the next agent can read the records of all services', () => {
  const directory = mkdtempSync(join(tmpdir(), 'muster-records-'));
  const written = services.map((service): ServiceRecord => {
    return { service, wanted: 'running', invocation: 'i', startedMs: 1, failures: 0 };
  });
  const before = new Records(directory, () => undefined);
  for (const record of written) before.put(record);
  const after = new Records(directory, () => undefined);
  for (const record of written) {
    const { independent: _independent, listensAt: _listensAt, ...service } = record.service;
    expect(after.get(service.unit)).toEqual({ ...record, service });
  }
  expect(written.length).toBeGreaterThan(5);
});

it('the next agent can read the record of a service that is ready later, like etcd with peers', () => {
  const directory = mkdtempSync(join(tmpdir(), 'muster-records-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const service = { unit: 'a.service', label: 'a', foreground: ['/bin/a'], stopSignal: 'SIGTERM' } as const;
  const record = { service, wanted: 'running', invocation: 'i', startedMs: 1, failures: 0 } as const;
  new Records(directory, () => undefined).put({ ...record, service: { ...service, readyLater: true } });
  expect(new Records(directory, () => undefined).get(service.unit)).toEqual(record);
});
