import { authoritySecret } from '../../coordinator/decide/rotate-authority.ts';
import type { PeerAnswer, PeerApi, PeerRequest } from '../../coordinator/protocol/peer-client.ts';
import { passOn } from '../../coordinator/store/pass-on.ts';
import type { DecisionSource } from '../../coordinator/store/source.ts';
import {
  type AuthorityRotation,
  pkiFact,
  pkiReport,
  rotationFact,
  rotationReport,
} from '../../roles/model/authority-rotation.ts';
import type { Details } from '../../roles/model/facts.ts';
import { sha256 } from '../../roles/model/fingerprint.ts';
import { paths } from '../../roles/model/paths.ts';
import type { Clock, Files } from '../../roles/model/ports.ts';
import type { OpenApi } from '../api/sockets.ts';
import { renewalDue } from '../host/certificate-end.ts';
import { openKey } from '../identity/authority.ts';
import { type NodeConfig, readIdentity } from '../identity/node-files.ts';
import { signRotation } from '../identity/prove-rotations.ts';
import { isIssuedBy, isKeyOf, signingCertificate, trustedAfter } from '../identity/trusted-authorities.ts';
import type { Gossip } from '../membership/join-gossip.ts';
import type { OwnFacts } from '../membership/own-facts.ts';
import type { Journal } from '../runtime/journal.ts';
import type { Removed } from './removed.ts';

export interface OwnCertificateParts {
  readonly files: Files;
  readonly clock: Clock;
  readonly journal: Pick<Journal, 'tell'>;
  readonly config: NodeConfig;
  readonly source: { readonly peers: Pick<PeerApi, 'ask'> } & Pick<
    DecisionSource,
    'known' | 'voters' | 'refresh' | 'reload'
  >;
  readonly facts: Pick<OwnFacts, 'current'>;
  readonly api: Pick<OpenApi, 'reload'>;
  readonly gossip: Pick<Gossip, 'reload'>;
  readonly removed: Pick<Removed, 'is'>;
}

/**
 * If the clock of a machine is wrong, its new certificate may be due at once. It is not renewed again before this time,
 * unless the clock is corrected.
 */
const renewalPauseMs = 3_600_000;
/** A clock that has changed by more than this was corrected. Smaller changes do not make a certificate invalid. */
const correctedMs = 60_000;

/** Keeps the files of this node in /var/lib/muster/pki valid: its own certificate, and those of the authorities. */
export class OwnCertificate {
  readonly #parts: OwnCertificateParts;
  /** The authorities that the API and the requests to other nodes accept. */
  #loaded: string | undefined;
  /** The authorities that gossip accepts. */
  #trusted: string | undefined;
  /** The time of the last renewal, by the clock of the machine and by the monotonic one. */
  #renewed: { readonly atMs: number; readonly monotonicMs: number } | undefined;

  constructor(parts: OwnCertificateParts) {
    this.#parts = parts;
  }

  /**
   * Carries out the present stage of a rotation of the authority, and renews the certificate if necessary. Returns what
   * the leader waits for, as an entry of `details.node`.
   */
  async run(): Promise<Details> {
    const { files, clock, source, gossip, removed } = this.#parts;
    const rotations = source.known()?.rotations ?? [];
    const [before, certificate] = [await files.read(paths.authority), await files.read(paths.certificate)];
    if (before === undefined || certificate === undefined || removed.is()) return {};
    const trusted = trustedAfter(before, rotations);
    if (trusted !== before) await files.write(paths.authority, trusted, { mode: 0o644 });
    if (trusted !== this.#loaded) await this.#load();
    this.#loaded = trusted;
    const signer = signingCertificate(trusted, rotations);
    await this.#replaceKey(signer);
    if (!isIssuedBy(certificate, signer) || (!this.#isPaused() && renewalDue(certificate, clock.now())))
      await this.#renew();
    if (this.#trusted !== trusted) {
      // The admissions that this node knows may have signatures of the former authority only.
      await source.refresh();
      await gossip.reload();
      this.#trusted = trusted;
    }
    return this.#report(rotations.at(-1), trusted);
  }

  /** Whether a certificate was renewed recently, by the same clock. */
  #isPaused(): boolean {
    if (this.#renewed === undefined) return false;
    const { clock } = this.#parts;
    const elapsedMs = clock.monotonicMs() - this.#renewed.monotonicMs;
    const changedMs = clock.now().getTime() - this.#renewed.atMs - elapsedMs;
    return elapsedMs < renewalPauseMs && Math.abs(changedMs) < correctedMs;
  }

  /** The API and the requests to other nodes use the present files. */
  async #load(): Promise<void> {
    await Promise.all([this.#parts.api.reload(), this.#parts.source.reload()]);
  }

  /** The first node has the authority's key on its disk. A key that no longer signs is replaced or deleted there. */
  async #replaceKey(signer: string): Promise<void> {
    const { files, source } = this.#parts;
    const onDisk = await files.read(paths.authorityKey);
    if (onDisk === undefined || isKeyOf(onDisk, signer)) return;
    const present = await openKey({ files, known: source.known }, authoritySecret).catch(() => undefined);
    if (present === undefined) await files.remove(paths.authorityKey);
    else await files.write(paths.authorityKey, present, { mode: 0o600 });
  }

  async #renew(): Promise<void> {
    const { source, config, journal, clock } = this.#parts;
    // Rarely needed. The X.509 library is loaded only then, to save memory.
    const { renewCertificate } = await import('../install/renew.ts');
    // A node that was off for a long time may know none of the present voters.
    const others = (source.known()?.nodes ?? []).filter(({ id }) => id !== config.nodeId);
    const places = [...new Set([...source.voters(), ...others])];
    const ask = (request: PeerRequest): Promise<PeerAnswer> =>
      // It does no harm if two nodes issue a certificate.
      passOn(source.peers, places, { ...request, passOn: true }, () => true);
    await renewCertificate({ ...this.#parts, known: source.known, ask }, config);
    await this.#load();
    this.#renewed = { atMs: clock.now().getTime(), monotonicMs: clock.monotonicMs() };
    await journal.tell({
      kind: 'info',
      role: 'node',
      id: 'certificate.renewed',
      sentence: 'the certificate of this node was renewed for a year',
    });
  }

  /** Empty until the services of this node use the present files too. */
  async #report(rotation: AuthorityRotation | undefined, trusted: string): Promise<Details> {
    const { files, facts } = this.#parts;
    if (rotation === undefined || rotation.stage === 'complete') return {};
    const [identity, certificate = ''] = [await readIdentity(files), await files.read(paths.certificate)];
    const used = facts.current().details?.node?.[pkiFact];
    if (identity === undefined || used !== pkiReport(sha256(trusted), sha256(certificate))) return {};
    const signature = rotation.stage === 'trusted' ? signRotation(rotation, identity.privateKeyPem) : '';
    return { [rotationFact]: rotationReport(rotation, signature) };
  }
}
