/**
 * Checks serializable reads. A member serves them from its local state, so they may be stale. However, a
 * response must match the store at its revision, must not reflect a write that had not been issued yet, and
 * must not go back in revision within one server process.
 *
 * These are etcd's API guarantees. Its robustness tests also compare such reads with a replay
 * (tests/robustness/validate).
 */
import type { Micros } from "../../src/base/units/time.ts";
import type { StoreHistory } from "./changes.ts";
import {
  atText,
  describeKv,
  describeRequest,
  type KeyValue,
  nameOf,
  type Range,
  type RangeOutcome,
  type Violation,
} from "./history.ts";
import { sameKv } from "./store-model.ts";

/** A completed read that a member served from its local state. */
export interface SerializableRead {
  readonly client: string | number;
  readonly number: number;
  readonly callUs: Micros;
  readonly returnUs: Micros;
  /** The member and incarnation of the process that responded, such as "m1/3". */
  readonly process: string;
  readonly request: Range;
  readonly answer: { readonly header: { readonly revision: number }; readonly outcome: RangeOutcome };
}

/**
 * Returns the violations in time order. `store` must contain every committed change. A read of a past
 * revision (`request.revision`) is checked at that revision.
 */
export function checkSerializableReads(reads: readonly SerializableRead[], store: StoreHistory): Violation[] {
  const violations: Violation[] = [];
  for (const read of reads) {
    const violation = checkOne(read, store);
    if (violation !== undefined) violations.push(violation);
  }
  violations.push(...checkProcesses(reads));
  return violations.sort((a, b) => a.atUs - b.atUs);
}

function checkOne(read: SerializableRead, store: StoreHistory): Violation | undefined {
  const { header, outcome } = read.answer;
  const violationOf = (rule: string, what: string): Violation => ({
    rule,
    atUs: read.returnUs,
    text: `${describeRead(read)}: ${what}`,
  });
  if (header.revision > store.lastRevision) {
    return violationOf("serializable-future", `no revision above ${store.lastRevision} was ever committed`);
  }
  const knownUs = store.notBeforeUs(header.revision);
  if (knownUs > read.returnUs) {
    const late = `a write up to revision ${header.revision} was issued later, ${atText(knownUs)}`;
    return violationOf("serializable-future", late);
  }
  const requested = read.request.revision ?? 0;
  const revision = requested > 0 ? requested : header.revision;
  if (revision > header.revision) {
    return violationOf("serializable-future", `the member had not reached revision ${requested}`);
  }
  if (revision < store.firstRevision) return undefined;
  const expected = store.at(read.request, revision);
  const limit = read.request.limit ?? 0;
  const shown = limit > 0 ? expected.slice(0, limit) : expected;
  if (outcome.count === expected.length && sameKvs(shown, outcome.kvs)) return undefined;
  return violationOf("serializable-state", `at revision ${revision} the store held ${describeKvs(shown)}`);
}

/** Checks that each process never serves a lower revision than it returned before the read was called. */
function checkProcesses(reads: readonly SerializableRead[]): Violation[] {
  const byProcess = new Map<string, SerializableRead[]>();
  for (const read of reads) {
    byProcess.getOrInsert(read.process, []).push(read);
  }
  return [...byProcess.values()].flatMap(checkProcess);
}

function checkProcess(reads: readonly SerializableRead[]): Violation[] {
  const violations: Violation[] = [];
  const byReturn = reads.slice().sort((a, b) => a.returnUs - b.returnUs);
  let highest: SerializableRead | undefined;
  let answered = 0;
  for (const read of reads.slice().sort((a, b) => a.callUs - b.callUs)) {
    for (; answered < byReturn.length; answered += 1) {
      const before = byReturn[answered] as SerializableRead;
      if (before.returnUs >= read.callUs) break;
      if (highest === undefined || revisionOf(before) > revisionOf(highest)) highest = before;
    }
    if (highest === undefined || revisionOf(read) >= revisionOf(highest)) continue;
    const text = `${describeRead(read)}: the same process had answered ${nameOf(highest)} at revision ${revisionOf(highest)} ${atText(highest.returnUs)}`;
    violations.push({ rule: "serializable-monotonic", atUs: read.returnUs, text });
  }
  return violations;
}

function revisionOf(read: SerializableRead): number {
  return read.answer.header.revision;
}

function describeRead(read: SerializableRead): string {
  const { header, outcome } = read.answer;
  return (
    `${nameOf(read)} ${describeRequest(read.request)} at ${read.process} -> ${describeKvs(outcome.kvs)}, ` +
    `revision ${header.revision} (called ${atText(read.callUs)}, answered ${atText(read.returnUs)})`
  );
}

function describeKvs(kvs: readonly KeyValue[]): string {
  return kvs.length === 0 ? "nothing" : kvs.map(describeKv).join(", ");
}

function sameKvs(a: readonly KeyValue[], b: readonly KeyValue[]): boolean {
  return a.length === b.length && a.every((kv, number) => sameKv(kv, b[number] as KeyValue));
}
