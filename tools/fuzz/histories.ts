/** Converts the clients' records to the input of the consistency checkers and runs the checkers. */

import type { Micros } from "../../src/base/units/time.ts";
import { type ClientRecord, outcomeClass } from "../../src/etcd/clients/client-record.ts";
import { isKvOutcome, isKvRequest, type Operation, type Violation } from "../consistency/history.ts";
import { checkLeases, type LeaseRecord, type LeaseRenewal } from "../consistency/leases.ts";
import { checkLinearizability } from "../consistency/linearizability.ts";
import { checkSerializableReads, type SerializableRead } from "../consistency/serializable.ts";
import { checkWatches, type WatchRecord } from "../consistency/watches.ts";
import type { Watcher } from "./clients/watcher.ts";
import type { CommittedChanges } from "./committed-changes.ts";
import { FuzzViolation } from "./violation.ts";

export interface Histories {
  readonly records: readonly ClientRecord[];
  readonly watchers: readonly { readonly name: string; readonly watcher: Watcher }[];
  readonly committed: CommittedChanges;
  /**
   * Returns a number that identifies which process of the member was running at the given time. It changes at
   * every start and stop.
   */
  readonly processAt: (member: number, atUs: Micros) => number;
  /** The highest term of any leader up to a given time. */
  readonly leaderTermAt: (atUs: Micros) => number;
  readonly endUs: Micros;
  readonly faultsEndUs: Micros;
}

/** The linearizability search gives up on a history after this many steps. */
const MAX_STEPS = 300_000;

/**
 * Runs the consistency checks and throws on the first violation. In the result, `undecided` is 1 if the
 * linearizability search ran out of steps and otherwise 0, and `steps` is the number of search steps used.
 */
export function checkHistories(histories: Histories): { readonly undecided: number; readonly steps: number } {
  // The lease rules come first, because the linearizability search reports the same faults less precisely.
  throwFirst(
    checkLeases(leasesOf(histories), {
      faultsStoppedUs: histories.faultsEndUs,
      observedUntilUs: histories.endUs,
      boundUs: LEASE_BOUND_US,
    }),
  );
  const operations = operationsOf(histories);
  const linearizable = checkLinearizability(operations, { maxSteps: MAX_STEPS });
  if (linearizable.verdict === "violation")
    throw new FuzzViolation("linearizability", linearizable.counterexample.text);
  const called = new Map(histories.records.map(({ request, startUs }) => [request as object, startUs]));
  const store = histories.committed.history((request) => called.get(request));
  throwFirst(checkSerializableReads(serializableReads(histories), store));
  throwFirst(checkWatches(histories.watchers.flatMap(watchesOf), store));
  return { undecided: linearizable.verdict === "undecided" ? 1 : 0, steps: linearizable.steps };
}

/**
 * How long a lease may outlive its TTL. This allows for a long period without a leader, the expiry check
 * every 500 ms, and the commit.
 */
const LEASE_BOUND_US: Micros = 60_000_000;

function throwFirst(violations: readonly Violation[]): void {
  const first = violations[0];
  if (first !== undefined) throw new FuzzViolation(first.rule, first.text);
}

/**
 * Builds the history for the linearizability check. A request without a definite response is included with an
 * unknown outcome only if the members' logs show that it changed the store. Omitting the others keeps the
 * search small.
 */
function operationsOf({ records, committed }: Histories): Operation[] {
  const operations: Operation[] = [];
  for (const record of records) {
    const { client, number, request, startUs, endUs } = record;
    if (!isKvRequest(request) || record.op === "ser") continue;
    const base = { client, number, callUs: startUs, request };
    const outcome = record.response?.outcome;
    switch (outcomeClass(record)) {
      case "ok":
        if (outcome === undefined || record.response === undefined || !isKvOutcome(outcome)) continue;
        operations.push({
          ...base,
          returnUs: endUs,
          answer: { header: { revision: record.response.header.revision }, outcome },
        });
        break;
      case "unknown":
        if (request.type !== "range" && committed.effective.has(request)) operations.push(base);
        break;
      case "failed":
        if (request.type !== "range" && committed.effective.has(request))
          throw new FuzzViolation(
            "refused-write",
            `${JSON.stringify(request)} took effect although it failed with ${record.error}`,
          );
        break;
    }
  }
  return operations.concat(expiriesOf(records, committed));
}

/**
 * Returns the lease expiries, which appear only in the members' logs, as operations of a pseudo-client named
 * "members".
 */
function expiriesOf(records: readonly ClientRecord[], committed: CommittedChanges): Operation[] {
  const clientRequests = new Set<object>(records.map(({ request }) => request));
  const grantedUs = new Map<number, Micros>();
  for (const { response, startUs, op } of records)
    if (op === "leaseGrant" && response?.outcome.type === "lease")
      grantedUs.set(response.outcome.id, startUs);
  const operations: Operation[] = [];
  for (const request of committed.effective) {
    if (request.type !== "leaseRevoke" || clientRequests.has(request)) continue;
    const callUs = grantedUs.get(request.id) ?? 0;
    operations.push({ client: "members", number: operations.length, callUs, request });
  }
  return operations;
}

function serializableReads({ records, processAt }: Histories): SerializableRead[] {
  const reads: SerializableRead[] = [];
  for (const { client, number, member, op, request, response, startUs, endUs } of records) {
    const outcome = response?.outcome;
    if (op !== "ser" || request.type !== "range" || outcome?.type !== "range" || endUs === undefined)
      continue;
    // If the member restarted during the read, it is unclear which process responded. The name includes both
    // processes, so that the read is not compared with the reads of either.
    const process = `${member}/${processAt(member, startUs)}-${processAt(member, endUs)}`;
    const header = { revision: response?.header.revision ?? 0 };
    reads.push({
      client,
      number,
      callUs: startUs,
      returnUs: endUs,
      process,
      request,
      answer: { header, outcome },
    });
  }
  return reads;
}

/**
 * Returns one record for each watch that delivered a response to the watcher. A record's start revision is
 * the revision from which the watcher resumed.
 */
function watchesOf({ name, watcher }: { readonly name: string; readonly watcher: Watcher }): WatchRecord[] {
  const records: { number: number; startRevision: number; responses: WatchRecord["responses"][number][] }[] =
    [];
  let next = 1;
  for (const { atUs, response } of watcher.batches) {
    let record = records[records.length - 1];
    if (record === undefined || record.number !== response.watch) {
      for (const gap of watcher.gaps) if (gap.from === next) next = gap.to + 1;
      record = { number: response.watch, startRevision: next, responses: [] };
      records.push(record);
    }
    record.responses.push({ atUs, header: response.header, events: response.events });
    next = Math.max(next, (response.events.at(-1)?.kv.modRevision ?? response.header.revision) + 1);
  }
  return records.map(({ number, startRevision, responses }) => ({
    client: name,
    number,
    request: { key: "\0", rangeEnd: "\0", startRevision },
    responses,
  }));
}

function leasesOf({ records, committed, leaderTermAt }: Histories): LeaseRecord[] {
  const leases = new Map<number, MutableLeaseRecord>();
  for (const record of records) {
    const outcome = record.response?.outcome;
    if (record.op !== "leaseGrant" || outcome?.type !== "lease") continue;
    leases.set(outcome.id, {
      id: outcome.id,
      holder: record.client,
      ttlUs: outcome.ttl * 1_000_000,
      grant: { sentUs: record.startUs, answeredUs: record.endUs },
      keepAlives: [],
      revokesSentUs: [],
      goneUs: committed.leaseEndsUs.get(outcome.id),
      keyReads: [],
    });
  }
  for (const { request, response, startUs, endUs, client, key, op } of records) {
    if (request.type === "leaseRevoke") leases.get(request.id)?.revokesSentUs.push(startUs);
    else if (request.type === "leaseKeepAlive") {
      // etcd's leader renews a lease without consulting the quorum, so a renewal counts as acknowledged only
      // if the response did not come from a deposed leader.
      const isFromCurrentLeader = endUs !== undefined && (response?.header.term ?? 0) >= leaderTermAt(endUs);
      const isRenewed = response?.outcome.type === "lease" && response.outcome.ttl > 0;
      leases.get(request.id)?.keepAlives.push({
        sentUs: startUs,
        answeredUs: isRenewed && isFromCurrentLeader ? endUs : undefined,
      });
    } else if (op === "lin" && endUs !== undefined && response?.outcome.type === "range") {
      for (const kv of response.outcome.kvs)
        if (kv.lease > 0)
          leases.get(kv.lease)?.keyReads.push({ client, key, callUs: startUs, returnUs: endUs });
    }
  }
  return [...leases.values()];
}

interface MutableLeaseRecord extends LeaseRecord {
  readonly keepAlives: LeaseRenewal[];
  readonly revokesSentUs: Micros[];
  readonly keyReads: LeaseRecord["keyReads"][number][];
}
