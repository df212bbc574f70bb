import { randomUUID } from 'node:crypto';
import type * as z from 'zod';
import { anySignal } from '../../roles/model/any-signal.ts';
import { Event } from '../../roles/model/event.ts';
import { CachesReport } from '../protocol/cache.ts';
import {
  type AddressChange,
  CacheReport,
  type CertificateRequest,
  CertificatesReport,
  type CertificateUpload,
  ChangeReport,
  commandHeader,
  DoctorReport,
  type DrainChange,
  EventsReport,
  NodeReport,
  type PlaceableRole,
  PlanReport,
  PurgeReport,
  type PurgeRequest,
  RemovalReport,
  type RoleChange,
  StatusReport,
  TokenReport,
  type TokenRequest,
  TokensReport,
} from '../protocol/cluster.ts';
import { type HistoryRange, HistoryReport, TrafficReport } from '../protocol/history.ts';
import type { HttpRequest } from '../protocol/http.ts';
import { type LogsQuery, logsPath } from '../protocol/logs.ts';
import { ClusterPlanReport, type FailureDomainChange, WhyReport } from '../protocol/placement.ts';
import { RejoinReport, type RejoinRequest } from '../protocol/rejoin.ts';
import { type SettingsChange, SettingsReport, SettingsSchemaReport } from '../protocol/settings.ts';
import { type AlertsClient, alertsClient } from './alert/client.ts';
import { type ApplicationClient, applicationClient } from './app/client.ts';
import { type BackupsClient, backupsClient } from './backup/client.ts';
import { type Change, filledLines, linesOf, parse, send } from './client-http.ts';
import { type DatabasesClient, databasesClient, type ServersClient, serversClient } from './db/client.ts';
import { type OperatorsClient, operatorsClient } from './operator/client.ts';
import { type UpgradeClient, upgradeClient } from './upgrade/client.ts';

/** The API of this machine's agent, for the verbs. Rejects only with a MusterError or an interrupt. */
export interface Client
  extends DatabasesClient,
    ServersClient,
    BackupsClient,
    AlertsClient,
    OperatorsClient,
    UpgradeClient {
  status(): Promise<StatusReport>;
  events(limit: number): Promise<EventsReport>;
  /** The newest `limit` events, then each new one, until the agent or the operator ends the stream. */
  followEvents(limit: number): AsyncIterable<Event>;
  /** The lines of the collected logs. Throws `peer-unreachable`, also if their node fails meanwhile. */
  logs(query: LogsQuery): AsyncIterable<string>;
  /** Cuts a node off. Yields once when it is off, and ends when it is back. The signal brings it back early. */
  drill(node: string, seconds: number, early: AbortSignal): AsyncIterable<string>;
  plan(): Promise<PlanReport>;
  clusterPlan(): Promise<ClusterPlanReport>;
  doctor(): Promise<DoctorReport>;
  why(node: string): Promise<WhyReport>;
  settings(): Promise<SettingsReport>;
  settingsSchema(): Promise<SettingsSchemaReport>;
  /** The settings after this change. Nothing is changed. */
  checkSettings(change: SettingsChange): Promise<SettingsReport>;
  changeSettings(change: SettingsChange): Promise<SettingsReport>;
  node(node: string): Promise<NodeReport>;
  /** The figures that a node has kept. */
  history(node: string, range: HistoryRange): Promise<HistoryReport>;
  /** What visitors ask a balancer now. */
  traffic(node: string): Promise<TrafficReport>;
  /** With `dryRun`, here and below, nothing is changed and the answer describes the effect. */
  drainNode(node: string, drained: boolean, dryRun?: boolean): Promise<ChangeReport>;
  /** Moves a node to another address of its machine. */
  setAddress(node: string, address: string): Promise<ChangeReport>;
  /** Null removes the node from its failure domain. */
  setDomain(node: string, domain: FailureDomainChange['domain']): Promise<ChangeReport>;
  /** One step of a removal. Repeat it until `removed` is true. */
  removeNode(node: string, dryRun?: boolean, loseFiles?: boolean): Promise<RemovalReport>;
  wishRole(
    node: string,
    role: PlaceableRole,
    wish: RoleChange['wish'],
    dryRun?: boolean,
  ): Promise<ChangeReport>;
  /** Gives this node the address of another node. Returns the node that answers there, or fails after ten seconds. */
  rejoin(address: string): Promise<RejoinReport>;
  tokens(): Promise<TokensReport>;
  createToken(request: TokenRequest): Promise<TokenReport>;
  revokeToken(id: string): Promise<ChangeReport>;
  certificates(): Promise<CertificatesReport>;
  setCertificate(upload: CertificateUpload, dryRun?: boolean): Promise<ChangeReport>;
  requestCertificate(request: CertificateRequest, dryRun?: boolean): Promise<ChangeReport>;
  renewCertificate(name: string): Promise<ChangeReport>;
  removeCertificate(name: string, dryRun?: boolean): Promise<ChangeReport>;
  readonly applications: ApplicationClient;
  /** The progress of the last purge. */
  cache(): Promise<CacheReport>;
  caches(): Promise<CachesReport>;
  purge(request: PurgeRequest): Promise<PurgeReport>;
}

export interface ClientOptions {
  readonly socketPath: string;
  readonly signal: AbortSignal;
  /** Headers of each request. */
  readonly headers?: Readonly<Record<string, string>>;
}

/** Uses HTTP over the agent's local socket. Every answer is parsed with the schemas of the API contract. */
export function createClient({ socketPath, signal, headers: always = {} }: ClientOptions): Client {
  const base = { socketPath, signal, agent: false, headers: always };

  async function ask<Report>(schema: z.ZodType<Report>, path: string, change?: Change): Promise<Report> {
    const body = change?.body === undefined ? undefined : JSON.stringify(change.body);
    const method = change?.method ?? 'GET';
    const headers = change === undefined ? always : { ...always, [commandHeader]: randomUUID() };
    return parse(schema, path, await send({ ...base, path, method, headers, body }));
  }

  return {
    applications: applicationClient(base, ask),
    ...databasesClient(ask),
    ...serversClient(ask),
    ...backupsClient(ask),
    ...alertsClient(ask),
    ...operatorsClient(ask),
    ...upgradeClient(ask),
    status: () => ask(StatusReport, '/v1/status'),
    events: (limit) => ask(EventsReport, `/v1/events?limit=${String(limit)}`),
    followEvents: (limit) => follow(base, limit),
    logs: (query) => filledLines({ ...base, path: logsPath(query) }),
    drill: (node, seconds, early) =>
      filledLines({
        ...base,
        signal: anySignal([signal, early]),
        method: 'POST',
        path: `${pathOf(node)}/drill?seconds=${String(seconds)}`,
      }),
    plan: () => ask(PlanReport, '/v1/plan'),
    clusterPlan: () => ask(ClusterPlanReport, '/v1/plan/cluster'),
    doctor: () => ask(DoctorReport, '/v1/doctor'),
    why: (node) => ask(WhyReport, `${pathOf(node)}/why`),
    settings: () => ask(SettingsReport, '/v1/settings'),
    settingsSchema: () => ask(SettingsSchemaReport, '/v1/settings/schema'),
    checkSettings: (body) => ask(SettingsReport, `/v1/settings${dry(true)}`, { method: 'PUT', body }),
    changeSettings: (body) => ask(SettingsReport, '/v1/settings', { method: 'PUT', body }),
    node: (node) => ask(NodeReport, pathOf(node)),
    traffic: (node) => ask(TrafficReport, `${pathOf(node)}/traffic`),
    history: (node, range) => ask(HistoryReport, `${pathOf(node)}/history?range=${range}`),
    drainNode: (node, drained, dryRun) =>
      ask(ChangeReport, `${pathOf(node)}/drained${dry(dryRun)}`, {
        method: 'PUT',
        body: { drained } satisfies DrainChange,
      }),
    setAddress: (node, address) =>
      ask(ChangeReport, `${pathOf(node)}/address`, {
        method: 'PUT',
        body: { address } satisfies AddressChange,
      }),
    setDomain: (node, domain) =>
      ask(ChangeReport, `${pathOf(node)}/domain`, {
        method: 'PUT',
        body: { domain } satisfies FailureDomainChange,
      }),
    removeNode: (node, dryRun, loseFiles) => {
      const query = loseFiles === true ? `?lose-files=1&dry-run=${dryRun === true ? 1 : 0}` : dry(dryRun);
      return ask(RemovalReport, `${pathOf(node)}${query}`, { method: 'DELETE' });
    },
    wishRole: (node, role, wish, dryRun) =>
      ask(ChangeReport, `${pathOf(node)}/roles/${role}${dry(dryRun)}`, {
        method: 'PUT',
        body: { wish } satisfies RoleChange,
      }),
    rejoin: (address) =>
      ask(RejoinReport, '/v1/rejoin', { method: 'POST', body: { address } satisfies RejoinRequest }),
    tokens: () => ask(TokensReport, '/v1/tokens'),
    createToken: (body) => ask(TokenReport, '/v1/tokens', { method: 'POST', body }),
    revokeToken: (id) => ask(ChangeReport, `/v1/tokens/${encodeURIComponent(id)}`, { method: 'DELETE' }),
    cache: () => ask(CacheReport, '/v1/cache'),
    caches: () => ask(CachesReport, '/v1/cache/status'),
    purge: (body) => ask(PurgeReport, '/v1/cache/purge', { method: 'POST', body }),
    certificates: () => ask(CertificatesReport, certificatesPath),
    setCertificate: (body, dryRun) =>
      ask(ChangeReport, `${certificatesPath}${dry(dryRun)}`, { method: 'POST', body }),
    requestCertificate: (body, dryRun) =>
      ask(ChangeReport, `${certificatesPath}/request${dry(dryRun)}`, { method: 'POST', body }),
    renewCertificate: (name) => ask(ChangeReport, `${certificatePath(name)}/renew`, { method: 'POST' }),
    removeCertificate: (name, dryRun) =>
      ask(ChangeReport, `${certificatePath(name)}${dry(dryRun)}`, { method: 'DELETE' }),
  };
}

const certificatesPath = '/v1/certificates';

function certificatePath(name: string): string {
  return `${certificatesPath}/${encodeURIComponent(name)}`;
}

function pathOf(node: string): string {
  return `/v1/nodes/${encodeURIComponent(node)}`;
}

function dry(dryRun = false): string {
  return dryRun ? '?dry-run=1' : '';
}

async function* follow(base: HttpRequest, limit: number): AsyncGenerator<Event> {
  const path = `/v1/events?follow=1&limit=${String(limit)}`;
  for await (const line of linesOf({ ...base, path })) yield parse(Event, path, line);
}
