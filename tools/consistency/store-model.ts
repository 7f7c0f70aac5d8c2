/**
 * Adapts the sequential store of store.ts to the linearization search. The check can use or ignore the
 * revisions in responses.
 *
 * Each response states the revision of the whole store, which almost fixes the order of the operations that
 * have responses. A revision that none of them created must come from an operation without a response, and
 * later reads reveal which one. When revisions are ignored, only keys, values and counts are compared.
 */
import {
  covers,
  hasWritten,
  type KeyValue,
  type KvOutcome,
  type KvRequest,
  type Operation,
  type Put,
  returnedKvs,
  type TxnPart,
} from "./history.ts";
import type { SearchModel, Span } from "./search.ts";
import { applyRequest, decideTxn, type KeyTable, type StoreState } from "./store.ts";
import { ValueSupply } from "./value-supply.ts";

/**
 * Maps each revision to the keys that, according to the responses, were written at that revision. Each key
 * maps to the written value, or to undefined if no response returned that value.
 */
export type Evidence = ReadonlyMap<number, ReadonlyMap<string, string | undefined>>;

/**
 * A placeholder for written values that no response returns. Puts of such values cannot be told apart, so the
 * search treats them as the same.
 */
const UNSEEN = "\0unseen";

export class StoreModel implements SearchModel<StoreState> {
  readonly initial: StoreState;
  readonly spans: readonly Span[];
  readonly prunesUnknown: boolean;
  readonly branchesOnKnown: boolean;
  readonly #table: KeyTable;
  readonly #usesRevisions: boolean;
  readonly #operations: readonly Operation[];
  readonly #requests: readonly KvRequest[];
  readonly #pure: readonly boolean[];
  /**
   * For each operation, the number of possible effects that the search must try. It is 2 (success or failure)
   * for a transaction without a response when revisions are ignored, and otherwise 1.
   */
  readonly #variants: readonly number[];
  /** The revisions that belong to writes with a response. */
  readonly #claimed = new Set<number>();
  readonly #evidence: Evidence;
  /**
   * Detects dead ends in the search when revisions are ignored. It is not needed with revisions, because they
   * expose a wrong step immediately.
   */
  readonly #supply: ValueSupply | undefined;
  #lastRevision: number;
  readonly #valueHashes = new Map<string, number>();

  /** `operations` must be sorted by call time. */
  constructor(
    operations: readonly Operation[],
    table: KeyTable,
    initial: StoreState,
    usesRevisions: boolean,
  ) {
    this.#operations = operations;
    this.#table = table;
    this.#usesRevisions = usesRevisions;
    this.initial = initial;
    this.prunesUnknown = !usesRevisions;
    this.branchesOnKnown = !usesRevisions;
    this.#requests = canonicalRequests(operations);
    this.#pure = operations.map((operation) => isPure(operation, usesRevisions));
    this.#variants = operations.map((operation) =>
      !usesRevisions && operation.answer === undefined && operation.request.type === "txn" ? 2 : 1,
    );
    this.spans = spansOf(operations, this.#requests);
    this.#evidence = usesRevisions ? gatherEvidence(operations) : new Map();
    this.#supply = usesRevisions ? undefined : new ValueSupply(operations, this.#requests);
    this.#lastRevision = initial.revision;
    for (const { answer } of operations) {
      if (answer === undefined) continue;
      this.#lastRevision = Math.max(this.#lastRevision, answer.header.revision);
      if (hasWritten(answer.outcome)) this.#claimed.add(answer.header.revision);
    }
  }

  variants(operation: number): number {
    return this.#variants[operation] as number;
  }

  isPure(operation: number): boolean {
    return this.#pure[operation] as boolean;
  }

  step(state: StoreState, operation: number, variant: number): StoreState | undefined {
    const { answer } = this.#operations[operation] as Operation;
    const request = this.#requests[operation] as KvRequest;
    if (!this.#usesRevisions) return this.#stepByValue(state, request, answer?.outcome, variant);
    const next = state.revision + 1;
    if (answer === undefined) {
      if (next > this.#lastRevision || this.#claimed.has(next)) return undefined;
      const after = applyRequest(this.#table, state, request).state;
      return after !== state && this.#fitsEvidence(after) ? after : undefined;
    }
    const actual = answer.header.revision;
    if (actual !== (hasWritten(answer.outcome) ? next : state.revision)) {
      if (request.type !== "leaseRevoke" || actual !== next) return undefined;
    }
    const applied = applyRequest(this.#table, state, request);
    if (applied.state.revision !== actual) return undefined;
    return sameOutcome(applied.outcome, answer.outcome, sameKv) ? applied.state : undefined;
  }

  mayMatter(unknown: number, _after: StoreState, next: number): boolean {
    const request = this.#requests[next] as KvRequest;
    if (request.type !== "put") return true;
    // If `next` is a put, it overwrites whatever `unknown` did to that key. `unknown` then matters only if it
    // writes other keys.
    const written = this.#requests[unknown] as KvRequest;
    return writesOtherKeys(written, request.key);
  }

  isDeadEnd(before: StoreState, after: StoreState, operation: number): boolean {
    return this.#supply?.losesNeededValue(before, after, operation) ?? false;
  }

  placed(operation: number, isPlaced: boolean): void {
    this.#supply?.placed(operation, isPlaced ? -1 : 1);
  }

  hash(state: StoreState): number {
    let hash = this.#usesRevisions ? state.revision : 0;
    for (const kv of state.kvs) {
      hash = Math.imul(hash, 31) + (kv === undefined ? 7 : this.#hashOf(kv));
    }
    return hash | 0;
  }

  equal(a: StoreState, b: StoreState): boolean {
    if (a === b) return true;
    if (this.#usesRevisions && a.revision !== b.revision) return false;
    // When revisions are ignored, leases in responses are ignored too. States must still be compared by
    // lease, because the end of a lease deletes its keys.
    const same = this.#usesRevisions
      ? sameKv
      : (one: KeyValue, other: KeyValue) => sameValue(one, other) && one.lease === other.lease;
    return a.kvs.every((kv, number) => {
      const other = b.kvs[number];
      return kv === other || (kv !== undefined && other !== undefined && same(kv, other));
    });
  }

  #stepByValue(
    state: StoreState,
    request: KvRequest,
    actual: KvOutcome | undefined,
    variant: number,
  ): StoreState | undefined {
    let branch: boolean | undefined;
    if (request.type === "txn") {
      const decided = decideTxn(this.#table, state, request.compare);
      branch = actual?.type === "txn" ? actual.succeeded : variant === 0;
      if (decided !== undefined && decided !== branch) return undefined;
    }
    const applied = applyRequest(this.#table, state, request, branch);
    if (actual !== undefined && !sameOutcome(applied.outcome, actual, sameValue)) return undefined;
    return applied.state;
  }

  #fitsEvidence(after: StoreState): boolean {
    const shown = this.#evidence.get(after.revision);
    if (shown === undefined) return true;
    for (const [key, value] of shown) {
      const number = this.#table.numberOf(key);
      const kv = number === undefined ? undefined : after.kvs[number];
      if (kv === undefined || kv.modRevision !== after.revision) return false;
      if (value !== undefined && kv.value !== value) return false;
    }
    return true;
  }

  #hashOf(kv: KeyValue): number {
    let hash = this.#valueHashes.get(kv.value);
    if (hash === undefined) {
      hash = 17;
      for (let at = 0; at < kv.value.length; at += 1)
        hash = (Math.imul(hash, 31) + kv.value.charCodeAt(at)) | 0;
      this.#valueHashes.set(kv.value, hash);
    }
    if (!this.#usesRevisions) return hash;
    return Math.imul(hash, 31) + Math.imul(kv.modRevision, 7919) + kv.version;
  }
}

/** Returns the keys that the operations' requests and responses name. */
export function keysOf(operations: readonly Operation[]): Set<string> {
  const keys = new Set<string>();
  for (const { request, answer } of operations) {
    for (const key of keysOfRequest(request)) keys.add(key);
    if (answer !== undefined) for (const kv of returnedKvs(answer.outcome)) keys.add(kv.key);
  }
  return keys;
}

function keysOfRequest(request: KvRequest): readonly string[] {
  switch (request.type) {
    case "put":
      return [request.key];
    case "range":
    case "deleteRange":
      return request.rangeEnd === undefined ? [request.key] : [];
    case "leaseRevoke":
      return [];
    case "txn":
      return [
        ...request.compare.map((compare) => compare.key),
        ...request.success.flatMap(keysOfRequest),
        ...request.failure.flatMap(keysOfRequest),
      ];
  }
}

/** Returns the single key of a request, or undefined if it may touch several. */
export function onlyKeyOf(request: KvRequest): string | undefined {
  if (request.type === "leaseRevoke") return undefined;
  if (request.type !== "txn") {
    return request.type !== "put" && request.rangeEnd !== undefined ? undefined : request.key;
  }
  const keys = new Set<string | undefined>(request.compare.map((compare) => compare.key));
  for (const part of [...request.success, ...request.failure]) keys.add(onlyKeyOf(part));
  return keys.size === 1 ? [...keys][0] : undefined;
}

function isPure({ request, answer }: Operation, usesRevisions: boolean): boolean {
  if (answer === undefined || hasWritten(answer.outcome)) return false;
  // Without revisions, the response to a lease revocation does not reveal whether it deleted a key.
  return usesRevisions || request.type !== "leaseRevoke";
}

function gatherEvidence(operations: readonly Operation[]): Evidence {
  const evidence = new Map<number, Map<string, string | undefined>>();
  const note = (revision: number, key: string, value: string | undefined) => {
    const keys = evidence.get(revision) ?? new Map<string, string | undefined>();
    if (value !== undefined || !keys.has(key)) keys.set(key, value);
    evidence.set(revision, keys);
  };
  for (const { answer } of operations) {
    if (answer === undefined) continue;
    for (const kv of returnedKvs(answer.outcome)) {
      note(kv.createRevision, kv.key, undefined);
      note(kv.modRevision, kv.key, kv.value);
    }
  }
  return evidence;
}

/**
 * Returns the operations' requests. In requests without a response, each written value that no response
 * returns is replaced with UNSEEN, so that the search can treat such puts as interchangeable. Nothing is
 * replaced if any transaction compares values, because the comparison could tell them apart.
 */
function canonicalRequests(operations: readonly Operation[]): KvRequest[] {
  const comparesValues = operations.some(
    ({ request }) => request.type === "txn" && request.compare.some((compare) => compare.target === "value"),
  );
  if (comparesValues) return operations.map(({ request }) => request);
  const seen = new Set<string>();
  for (const { answer } of operations) {
    if (answer !== undefined)
      for (const kv of returnedKvs(answer.outcome)) seen.add(`${kv.key}\0${kv.value}`);
  }
  const put = (part: Put): Put =>
    seen.has(`${part.key}\0${part.value}`) ? part : { ...part, value: UNSEEN };
  const change = (part: TxnPart): TxnPart => (part.type === "put" ? put(part) : part);
  return operations.map(({ request, answer }) => {
    if (answer !== undefined) return request;
    if (request.type === "put") return put(request);
    if (request.type !== "txn") return request;
    return { ...request, success: request.success.map(change), failure: request.failure.map(change) };
  });
}

function spansOf(operations: readonly Operation[], requests: readonly KvRequest[]): Span[] {
  const classes = new Map<string, number>();
  return operations.map(({ callUs, returnUs, answer }, number) => {
    if (answer !== undefined) return { callUs, returnUs, effectClass: -1 };
    const text = JSON.stringify(requests[number]);
    const effectClass = classes.getOrInsert(text, classes.size);
    return { callUs, effectClass };
  });
}

function writesOtherKeys(request: KvRequest, key: string): boolean {
  switch (request.type) {
    case "put":
      return request.key !== key;
    case "range":
      return false;
    case "deleteRange":
      return request.rangeEnd !== undefined || !covers(request, key);
    case "leaseRevoke":
      return true;
    case "txn":
      return [...request.success, ...request.failure].some((part) => writesOtherKeys(part, key));
  }
}

function sameOutcome(
  expected: KvOutcome,
  actual: KvOutcome,
  same: (a: KeyValue, b: KeyValue) => boolean,
): boolean {
  switch (expected.type) {
    case "put":
    case "lease":
      return actual.type === expected.type;
    case "deleteRange":
      return actual.type === "deleteRange" && actual.deleted === expected.deleted;
    case "range":
      return (
        actual.type === "range" &&
        actual.count === expected.count &&
        actual.kvs.length === expected.kvs.length &&
        expected.kvs.every((kv, number) => same(kv, actual.kvs[number] as KeyValue))
      );
    case "txn":
      return (
        actual.type === "txn" &&
        actual.succeeded === expected.succeeded &&
        actual.results.length === expected.results.length &&
        expected.results.every((result, number) =>
          sameOutcome(result, actual.results[number] as KvOutcome, same),
        )
      );
  }
}

export function sameKv(a: KeyValue, b: KeyValue): boolean {
  return (
    sameValue(a, b) &&
    a.createRevision === b.createRevision &&
    a.modRevision === b.modRevision &&
    a.version === b.version &&
    a.lease === b.lease
  );
}

function sameValue(a: KeyValue, b: KeyValue): boolean {
  return a.key === b.key && a.value === b.value;
}
