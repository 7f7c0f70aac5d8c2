/**
 * Fast per-key checks of values that need no search. They are necessary conditions for linearizability and
 * avoid trying every order of concurrent writes. A value that a read returns must have been put by a request
 * that was issued before the read returned. If only one request can have put it, no other write may lie
 * strictly between that request and the read.
 */
import {
  atText,
  describeOperation,
  hasWritten,
  type KeyValue,
  type KvOutcome,
  nameOf,
  type Operation,
  returnedKvs,
  type TxnPart,
} from "./history.ts";
import type { Contradiction } from "./revision-checks.ts";

/**
 * A request that put a value, may have put one, or deleted the key. It took effect between its call and
 * `untilUs`.
 */
interface Writer {
  readonly operation: Operation;
  /**
   * The latest time at which the request can have taken effect: its return time, or Infinity if it has no
   * response. If a read returns a value that only this request can have put, it is lowered to that read's
   * return time.
   */
  untilUs: number;
}

interface ValueRead {
  readonly operation: Operation;
  readonly value: string;
}

/** The writes and reads of one key. */
class KeyFacts {
  /** For each value, the requests that may have put it. */
  readonly writers = new Map<string, Writer[]>();
  /** Every writer of the key, including deletes that are known to have removed it. */
  readonly all: Writer[] = [];
  readonly reads: ValueRead[] = [];
}

/** Returns the first contradiction found, if any. `initial` is the store before the first operation. */
export function findValueContradiction(
  operations: readonly Operation[],
  initial: readonly KeyValue[],
): Contradiction | undefined {
  const keys = new Map<string, KeyFacts>();
  for (const operation of operations) gather(operation, keys);
  const before = new Map(initial.map((kv) => [kv.key, kv.value]));
  for (const [key, facts] of [...keys].sort(([a], [b]) => (a < b ? -1 : 1))) {
    const found = findUnwritten(key, facts, before.get(key)) ?? findStale(key, facts, before.get(key));
    if (found !== undefined) return found;
  }
  return undefined;
}

function gather(operation: Operation, keys: Map<string, KeyFacts>): void {
  const factsOf = (key: string): KeyFacts => keys.getOrInsertComputed(key, () => new KeyFacts());
  const untilUs = operation.returnUs ?? Number.POSITIVE_INFINITY;
  for (const part of singleKeyWrites(operation)) {
    const facts = factsOf(part.key);
    const writer = { operation, untilUs };
    facts.all.push(writer);
    if (part.type !== "put") continue;
    const same = facts.writers.get(part.value);
    if (same === undefined) facts.writers.set(part.value, [writer]);
    else if (same.at(-1)?.operation !== operation) same.push(writer);
  }
  if (operation.answer === undefined) return;
  for (const kv of returnedKvs(operation.answer.outcome))
    factsOf(kv.key).reads.push({ operation, value: kv.value });
}

/**
 * Returns the request's single-key writes. These are the writes that it certainly made if it has a response,
 * and otherwise the puts that it may have made.
 */
function singleKeyWrites({ request, answer }: Operation): readonly TxnPart[] {
  const isPut = (part: TxnPart) => part.type === "put";
  const parts = request.type === "txn" ? undefined : request.type === "leaseRevoke" ? [] : [request];
  if (answer === undefined) {
    return (parts ?? (request.type === "txn" ? [...request.success, ...request.failure] : [])).filter(isPut);
  }
  const { outcome } = answer;
  const isCertain = (part: TxnPart, result: KvOutcome | undefined) =>
    part.type !== "range" &&
    (part.type === "put" || part.rangeEnd === undefined) &&
    result !== undefined &&
    hasWritten(result);
  if (parts !== undefined) return parts.filter((part) => isCertain(part, outcome));
  if (request.type !== "txn" || outcome.type !== "txn") return [];
  const taken = outcome.succeeded ? request.success : request.failure;
  return taken.filter((part, number) => isCertain(part, outcome.results[number]));
}

function findUnwritten(key: string, facts: KeyFacts, before: string | undefined): Contradiction | undefined {
  for (const { operation, value } of facts.reads) {
    if (value === before) continue;
    const writers = facts.writers.get(value) ?? [];
    const returnUs = operation.returnUs ?? Number.POSITIVE_INFINITY;
    if (writers.some((writer) => writer.operation.callUs <= returnUs)) continue;
    const text = `${describeOperation(operation)}: returns ${key}=${value}, which no client had put by then`;
    return { operations: [operation], text };
  }
  return undefined;
}

/**
 * Finds a stale read: the returned value can come from only one write, and a later write had completed before
 * the read was called.
 */
function findStale(key: string, facts: KeyFacts, before: string | undefined): Contradiction | undefined {
  const onlyWriter = (value: string): Writer | undefined => {
    const writers = facts.writers.get(value) ?? [];
    return writers.length === 1 && value !== before ? writers[0] : undefined;
  };
  for (const { operation, value } of facts.reads) {
    const writer = onlyWriter(value);
    if (writer !== undefined) writer.untilUs = Math.min(writer.untilUs, operation.returnUs ?? writer.untilUs);
  }
  const byEnd = facts.all
    .filter((writer) => writer.untilUs < Number.POSITIVE_INFINITY)
    .sort((a, b) => a.untilUs - b.untilUs);
  const byCall = facts.reads.slice().sort((a, b) => a.operation.callUs - b.operation.callUs);
  let latest: Writer | undefined;
  let ended = 0;
  for (const { operation, value } of byCall) {
    for (; ended < byEnd.length; ended += 1) {
      const writer = byEnd[ended] as Writer;
      if (writer.untilUs >= operation.callUs) break;
      if (latest === undefined || writer.operation.callUs > latest.operation.callUs) latest = writer;
    }
    const own = onlyWriter(value);
    if (own === undefined || latest === undefined || latest.operation.callUs <= own.untilUs) continue;
    const text =
      `${describeOperation(operation)}: ${key}=${value} was written by ${nameOf(own.operation)}, at the latest ` +
      `${atText(own.untilUs)}, and was overwritten before the read was called: ${describeOperation(latest.operation)}`;
    return { operations: [own.operation, latest.operation, operation], text };
  }
  return undefined;
}
