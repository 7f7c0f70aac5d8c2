/**
 * Fast checks of the revisions in a history. They are necessary conditions for linearizability and need no
 * search, and a failure involves at most two operations. A request must not see a lower revision than one
 * that was returned before it was sent. Two writes must not share a revision, and all clients must see the
 * same data at a given revision.
 */
import {
  describeKv,
  describeOperation,
  hasWritten,
  type KeyValue,
  nameOf,
  type Operation,
  returnedKvs,
} from "./history.ts";

/** Operations that contradict each other, with an explanation. */
export interface Contradiction {
  readonly operations: readonly Operation[];
  readonly text: string;
}

/** Returns the first contradiction found, if any. `operations` may be in any order. */
export function findContradiction(
  operations: readonly Operation[],
  initialRevision: number,
): Contradiction | undefined {
  const known = operations.filter((operation) => operation.answer !== undefined);
  return (
    findImpossible(known, initialRevision) ??
    findSharedRevision(known) ??
    findDisagreement(known) ??
    findRevisionDecrease(known)
  );
}

/** Finds a response that is impossible on its own. */
function findImpossible(known: readonly Operation[], initialRevision: number): Contradiction | undefined {
  for (const operation of known) {
    const revision = revisionOf(operation);
    if (revision < initialRevision) {
      const text = `${describeOperation(operation)}: the store started at revision ${initialRevision}`;
      return { operations: [operation], text };
    }
    for (const kv of returnedKvsOf(operation)) {
      if (kv.modRevision <= revision && kv.createRevision <= kv.modRevision) continue;
      const text = `${describeOperation(operation)}: returns ${describeKv(kv)} at revision ${revision}`;
      return { operations: [operation], text };
    }
  }
  return undefined;
}

function findSharedRevision(known: readonly Operation[]): Contradiction | undefined {
  const writers = new Map<number, Operation>();
  for (const operation of known) {
    if (!isEffectiveWrite(operation)) continue;
    const other = writers.get(revisionOf(operation));
    if (other !== undefined) {
      const text = `Two writes claim revision ${revisionOf(operation)}: ${describeOperation(other)}; ${describeOperation(operation)}`;
      return { operations: [other, operation], text };
    }
    writers.set(revisionOf(operation), operation);
  }
  return undefined;
}

/**
 * Finds two responses that disagree about a key at the same revision, or a returned key-value that differs
 * from the put that created its revision.
 */
function findDisagreement(known: readonly Operation[]): Contradiction | undefined {
  const shown = new Map<string, { readonly kv: KeyValue; readonly by: Operation }>();
  const puts = new Map<number, Operation>();
  for (const operation of known)
    if (operation.request.type === "put") puts.set(revisionOf(operation), operation);
  for (const operation of known) {
    for (const kv of returnedKvsOf(operation)) {
      const put = puts.get(kv.modRevision);
      if (put?.request.type === "put" && (put.request.key !== kv.key || put.request.value !== kv.value)) {
        const text = `${describeOperation(operation)}: but revision ${kv.modRevision} was written by ${describeOperation(put)}`;
        return { operations: [put, operation], text };
      }
      const name = `${kv.modRevision}\0${kv.key}`;
      const other = shown.get(name);
      if (other === undefined) {
        shown.set(name, { kv, by: operation });
      } else if (
        other.kv.value !== kv.value ||
        other.kv.version !== kv.version ||
        other.kv.createRevision !== kv.createRevision
      ) {
        const text = `Two responses disagree about ${kv.key} at revision ${kv.modRevision}: ${describeOperation(other.by)}; ${describeOperation(operation)}`;
        return { operations: [other.by, operation], text };
      }
    }
  }
  return undefined;
}

/**
 * Finds an operation that reports a lower revision than an operation that had completed before it began. A
 * write must report a strictly higher revision.
 */
function findRevisionDecrease(known: readonly Operation[]): Contradiction | undefined {
  const byReturn = known.slice().sort((a, b) => returnOf(a) - returnOf(b));
  const byCall = known.slice().sort((a, b) => a.callUs - b.callUs);
  let highest: Operation | undefined;
  let answered = 0;
  for (const operation of byCall) {
    for (; answered < byReturn.length; answered += 1) {
      const before = byReturn[answered] as Operation;
      if (returnOf(before) >= operation.callUs) break;
      if (highest === undefined || revisionOf(before) > revisionOf(highest)) highest = before;
    }
    if (highest === undefined) continue;
    const floor = revisionOf(highest) + (isEffectiveWrite(operation) ? 1 : 0);
    if (revisionOf(operation) >= floor) continue;
    const text =
      `${describeOperation(operation)}: called after revision ${revisionOf(highest)} had been returned ` +
      `to ${nameOf(highest)}: ${describeOperation(highest)}; expected revision ${floor} or later`;
    return { operations: [highest, operation], text };
  }
  return undefined;
}

function revisionOf(operation: Operation): number {
  return operation.answer?.header.revision ?? 0;
}

function returnOf(operation: Operation): number {
  return operation.returnUs ?? Number.POSITIVE_INFINITY;
}

function isEffectiveWrite(operation: Operation): boolean {
  return operation.answer !== undefined && hasWritten(operation.answer.outcome);
}

function returnedKvsOf(operation: Operation): readonly KeyValue[] {
  return operation.answer === undefined ? [] : returnedKvs(operation.answer.outcome);
}
