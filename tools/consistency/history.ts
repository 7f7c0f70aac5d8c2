/**
 * Types and text formatting for a history, which is the list of requests that clients sent to a key-value
 * store and the responses that they received. The request and response of an {@link Operation} have the same
 * shape as etcd's, so recorded values can be passed in unchanged.
 *
 * The code that records a history must distinguish two kinds of error. A request that was rejected before
 * being proposed certainly had no effect, and must be omitted. A request that may still take effect later, as
 * after a timeout or a broken connection, must be recorded as an operation without `returnUs` and `answer`.
 */
import type { Micros } from "../../src/base/units/time.ts";

export interface KeyValue {
  readonly key: string;
  readonly value: string;
  readonly createRevision: number;
  readonly modRevision: number;
  readonly version: number;
  /** The lease ID, or 0 for no lease. */
  readonly lease: number;
}

/**
 * The keys from `key` up to but excluding `rangeEnd`. Without `rangeEnd` the range is the single key. A
 * `rangeEnd` of "\0" means all keys from `key` on.
 */
export interface KeyRange {
  readonly key: string;
  readonly rangeEnd?: string;
}

export interface Put {
  readonly type: "put";
  readonly key: string;
  readonly value: string;
  readonly lease?: number;
}

export interface Range extends KeyRange {
  readonly type: "range";
  /** 0 or undefined means the latest revision. */
  readonly revision?: number;
  readonly limit?: number;
  readonly serializable?: boolean;
}

export interface DeleteRange extends KeyRange {
  readonly type: "deleteRange";
}

/**
 * One condition of a transaction. For a missing key, the revisions, version and lease compare as 0, and any
 * comparison of the value fails.
 */
export interface Compare {
  readonly key: string;
  readonly target: "value" | "version" | "createRevision" | "modRevision" | "lease";
  readonly result: "equal" | "greater" | "less" | "notEqual";
  readonly operand: string | number;
}

export type TxnPart = Put | Range | DeleteRange;

export interface Txn {
  readonly type: "txn";
  readonly compare: readonly Compare[];
  readonly success: readonly TxnPart[];
  readonly failure: readonly TxnPart[];
}

/**
 * A request that revokes a lease and deletes its keys in one revision. A lease expiry is recorded as such a
 * request too. In that case the client is a placeholder for the server, there is no response, and the call
 * time is the time at which the lease was requested.
 */
export interface LeaseRevoke {
  readonly type: "leaseRevoke";
  readonly id: number;
}

export type KvRequest = Put | Range | DeleteRange | Txn | LeaseRevoke;

export interface RangeOutcome {
  readonly type: "range";
  readonly kvs: readonly KeyValue[];
  readonly count: number;
}

export type TxnPartOutcome =
  { readonly type: "put" } | RangeOutcome | { readonly type: "deleteRange"; readonly deleted: number };

export type KvOutcome =
  | TxnPartOutcome
  | { readonly type: "txn"; readonly succeeded: boolean; readonly results: readonly TxnPartOutcome[] }
  /** The outcome of a {@link LeaseRevoke}. */
  | { readonly type: "lease" };

export interface KvAnswer {
  /** The store's revision after the request was applied, or at the time of the read. */
  readonly header: { readonly revision: number };
  readonly outcome: KvOutcome;
}

/** One request of one client. `answer` and `returnUs` are either both set or both undefined. */
export interface Operation {
  readonly client: string | number;
  /** The client's sequence number. Together with `client` it identifies the operation. */
  readonly number: number;
  readonly callUs: Micros;
  /** Undefined if the outcome is unknown: the request may have taken effect or may still do so. */
  readonly returnUs?: Micros | undefined;
  readonly request: KvRequest;
  readonly answer?: KvAnswer | undefined;
}

/** A violated consistency guarantee. */
export interface Violation {
  /** The short name of the violated rule, such as "watch-ordered". */
  readonly rule: string;
  /** When the violation became observable. */
  readonly atUs: Micros;
  readonly text: string;
}

/** Whether the range contains the key. Keys are ordered by UTF-16 code unit. */
export function covers(range: KeyRange, key: string): boolean {
  if (range.rangeEnd === undefined) return key === range.key;
  return key >= range.key && (range.rangeEnd === "\0" || key < range.rangeEnd);
}

/**
 * Whether the outcome shows that the store changed. False for a lease revocation, whose response does not
 * reveal this.
 */
export function hasWritten(outcome: KvOutcome): boolean {
  switch (outcome.type) {
    case "put":
      return true;
    case "deleteRange":
      return outcome.deleted > 0;
    case "txn":
      return outcome.results.some(hasWritten);
    case "range":
    case "lease":
      return false;
  }
}

/** The key-values that a response returned. */
export function returnedKvs(outcome: KvOutcome): readonly KeyValue[] {
  if (outcome.type === "range") return outcome.kvs;
  if (outcome.type === "txn") return outcome.results.flatMap(returnedKvs);
  return [];
}

/** Formats a time in milliseconds with microsecond precision, such as "at 1234.567 ms". */
export function atText(us: Micros): string {
  return `at ${(us / 1000).toFixed(3)} ms`;
}

/** Describes an operation in one line. */
export function describeOperation(operation: Operation): string {
  const { callUs, returnUs, request, answer } = operation;
  const subject = `${nameOf(operation)} ${describeRequest(request)}`;
  const called = `called ${atText(callUs)}`;
  if (answer === undefined || returnUs === undefined) return `${subject} (${called}, outcome unknown)`;
  const result = describeOutcome(answer.outcome);
  return `${subject} -> ${result} (${called}, answered ${atText(returnUs)}, revision ${answer.header.revision})`;
}

/** Identifies an operation, such as "client P->m1 #12". */
export function nameOf(operation: { readonly client: string | number; readonly number: number }): string {
  return `client ${operation.client} #${operation.number}`;
}

export function describeRequest(request: KvRequest): string {
  switch (request.type) {
    case "put":
      return `put ${request.key}=${request.value}${request.lease ? ` with lease ${request.lease}` : ""}`;
    case "range":
      return `${request.serializable ? "serializable " : ""}get ${rangeText(request)}${
        request.revision ? ` at revision ${request.revision}` : ""
      }`;
    case "deleteRange":
      return `delete ${rangeText(request)}`;
    case "leaseRevoke":
      return `revoke lease ${request.id}`;
    case "txn": {
      const parts = (list: readonly TxnPart[]) =>
        list.length === 0 ? "nothing" : list.map(describeRequest).join(", ");
      const otherwise = request.failure.length === 0 ? "" : ` else ${parts(request.failure)}`;
      return `if ${request.compare.map(compareText).join(" and ") || "true"} then ${parts(request.success)}${otherwise}`;
    }
  }
}

export function describeKv(kv: KeyValue): string {
  const lease = kv.lease === 0 ? "" : `, lease ${kv.lease}`;
  return `${kv.key}=${kv.value} (created at ${kv.createRevision}, modified at ${kv.modRevision}, version ${kv.version}${lease})`;
}

export function rangeText(range: KeyRange): string {
  if (range.rangeEnd === undefined) return range.key;
  return range.rangeEnd === "\0" ? `[${range.key}, ∞)` : `[${range.key}, ${range.rangeEnd})`;
}

function describeOutcome(outcome: KvOutcome): string {
  switch (outcome.type) {
    case "put":
    case "lease":
      return "ok";
    case "range":
      return outcome.kvs.length === 0 ? "nothing" : outcome.kvs.map(describeKv).join(", ");
    case "deleteRange":
      return `${outcome.deleted} deleted`;
    case "txn":
      return `${outcome.succeeded ? "succeeded" : "comparison failed"}${outcome.results
        .map((result) => `; ${describeOutcome(result)}`)
        .join("")}`;
  }
}

const RELATIONS = { equal: "=", greater: ">", less: "<", notEqual: "≠" } as const;

function compareText(compare: Compare): string {
  return `${compare.target}(${compare.key}) ${RELATIONS[compare.result]} ${compare.operand}`;
}

const REQUEST_TYPES: ReadonlySet<string> = new Set(["put", "range", "deleteRange", "txn", "leaseRevoke"]);
const OUTCOME_TYPES: ReadonlySet<string> = new Set(["put", "range", "deleteRange", "txn", "lease"]);

/** Whether the request is of a type that histories record. */
export function isKvRequest<Request extends { readonly type: string }>(
  request: Request,
): request is Request & KvRequest {
  return REQUEST_TYPES.has(request.type);
}

/** Whether the outcome is of a type that histories record. Errors are not. */
export function isKvOutcome<Outcome extends { readonly type: string }>(
  outcome: Outcome,
): outcome is Outcome & KvOutcome {
  return OUTCOME_TYPES.has(outcome.type);
}
