/**
 * Checks the guarantees of etcd leases.
 *
 * - Safety: a lease does not expire until its full TTL has passed since the last renewal that a server
 *   accepted.
 * - Liveness: once renewals and faults have stopped, the lease ends within its TTL plus a bound. A new leader
 *   resets every lease to its full TTL, so each leader change can add another TTL.
 * - The keys attached to a lease are deleted with it.
 *
 * All times are on one clock. The caller must allow for clock drift.
 */
import { assert } from "../../src/base/assert.ts";
import { formatDuration, type Micros } from "../../src/base/units/time.ts";
import { atText, type Violation } from "./history.ts";

/** A request that resets a lease's TTL: the grant or a keep-alive. */
export interface LeaseRenewal {
  readonly sentUs: Micros;
  /** When a server accepted the request. Undefined if that is unknown or never happened. */
  readonly receivedUs?: Micros | undefined;
  /** When the client received a successful response. Undefined if it never did. */
  readonly answeredUs?: Micros | undefined;
}

export interface LeaseRecord {
  readonly id: number;
  readonly holder: string | number;
  /** The granted TTL, which can exceed the requested one. */
  readonly ttlUs: Micros;
  readonly grant: LeaseRenewal;
  readonly keepAlives: readonly LeaseRenewal[];
  /** When clients sent revocations. The lease may end at any time after one of them. */
  readonly revokesSentUs: readonly Micros[];
  /** When the end of the lease was committed. Undefined if that did not happen during the observation. */
  readonly goneUs?: Micros | undefined;
  /** Linearizable reads that returned a key attached to the lease. */
  readonly keyReads: readonly LeasedKeyRead[];
}

export interface LeasedKeyRead {
  readonly client: string | number;
  readonly key: string;
  readonly callUs: Micros;
  readonly returnUs: Micros;
}

export interface LeaseCheckOptions {
  /** The time after which no fault was active. */
  readonly faultsStoppedUs: Micros;
  readonly observedUntilUs: Micros;
  /**
   * How long a lease may outlive its TTL once the faults have stopped. This covers detecting the expiry,
   * electing a leader and committing the revocation.
   */
  readonly boundUs: Micros;
}

/** Returns the violations in the order of the leases. */
export function checkLeases(leases: readonly LeaseRecord[], options: LeaseCheckOptions): Violation[] {
  assert(options.boundUs >= 0, "the bound is not negative");
  return leases.flatMap((lease) => [
    ...checkSafety(lease),
    ...checkLiveness(lease, options),
    ...checkKeyReads(lease),
  ]);
}

function checkSafety(lease: LeaseRecord): Violation[] {
  const { goneUs, ttlUs } = lease;
  if (goneUs === undefined || lease.revokesSentUs.some((sentUs) => sentUs <= goneUs)) return [];
  const violations: Violation[] = [];
  const early = [lease.grant, ...lease.keepAlives].filter(
    (renewal) => renewal.answeredUs !== undefined && earliestUs(renewal) + ttlUs > goneUs,
  );
  for (const renewal of early) {
    const acceptedUs = earliestUs(renewal);
    const what =
      acceptedUs > goneUs
        ? `renewed ${atText(acceptedUs)}, after it had ended`
        : `ended ${formatDuration(goneUs - acceptedUs)} after it was renewed (${atText(acceptedUs)}); expected it to last ${formatDuration(ttlUs)}`;
    violations.push({
      rule: "lease-safety",
      atUs: goneUs,
      text: `${nameOf(lease)}, ended ${atText(goneUs)}: ${what}`,
    });
  }
  return violations.slice(-1);
}

function checkLiveness(lease: LeaseRecord, options: LeaseCheckOptions): Violation[] {
  const lastUs = Math.max(...[lease.grant, ...lease.keepAlives].map(latestUs));
  const deadlineUs = Math.max(lastUs, options.faultsStoppedUs) + lease.ttlUs + options.boundUs;
  const { goneUs } = lease;
  if (goneUs === undefined ? options.observedUntilUs <= deadlineUs : goneUs <= deadlineUs) return [];
  const until =
    goneUs === undefined
      ? `but it still existed ${atText(options.observedUntilUs)}`
      : `but it ended ${atText(goneUs)}`;
  const text =
    `${nameOf(lease)}: last renewed ${atText(lastUs)}, faults stopped ${atText(options.faultsStoppedUs)}; ` +
    `expected it to end ${atText(deadlineUs)}, ${until}`;
  return [{ rule: "lease-liveness", atUs: goneUs ?? options.observedUntilUs, text }];
}

function checkKeyReads(lease: LeaseRecord): Violation[] {
  const { goneUs } = lease;
  if (goneUs === undefined) return [];
  return lease.keyReads
    .filter((read) => read.callUs > goneUs)
    .map((read) => ({
      rule: "lease-keys",
      atUs: read.returnUs,
      text:
        `${nameOf(lease)}, ended ${atText(goneUs)}: client ${read.client} saw its key ${read.key} ` +
        `in a read called ${atText(read.callUs)}; expected the key to be deleted with the lease`,
    }));
}

/** The earliest time at which a server can have accepted an acknowledged renewal. */
function earliestUs(renewal: LeaseRenewal): Micros {
  return renewal.receivedUs ?? renewal.sentUs;
}

/** The latest known time at which a server may have accepted the renewal. */
function latestUs(renewal: LeaseRenewal): Micros {
  return renewal.receivedUs ?? renewal.answeredUs ?? renewal.sentUs;
}

function nameOf(lease: LeaseRecord): string {
  return `lease ${lease.id} of ${lease.holder}`;
}
