/**
 * The checks that a member's API makes before it proposes or serves a request (api/v3rpc/key.go in etcd 3.5).
 */
import type { Key, LoggedRequest, Request, TxnOperation, TxnRequest } from "../requests.ts";
import { DUPLICATE_KEY, EMPTY_KEY, type ErrorOutcome, TOO_MANY_OPERATIONS } from "../store/store-errors.ts";

/**
 * The maximum number of comparisons in a transaction, and of operations in each of its branches
 * (--max-txn-ops).
 */
const TXN_OPERATIONS_MAX = 128;

/**
 * Whether `candidate` is in the half-open range from `key` to `rangeEnd`. Without an end, the range contains
 * only `key`. The end "\0" includes every key from `key` on.
 */
export function isInRange(candidate: Key, key: Key, rangeEnd: Key | undefined): boolean {
  if (rangeEnd === undefined || rangeEnd === "") return candidate === key;
  return candidate >= key && (rangeEnd === "\0" || candidate < rangeEnd);
}

/** Returns the validation error for a request, or undefined if it is valid. */
export function validateRequest(request: Request | LoggedRequest): ErrorOutcome | undefined {
  switch (request.type) {
    case "put":
    case "range":
    case "deleteRange":
      return request.key === "" ? EMPTY_KEY : undefined;
    case "txn":
      return validateTxn(request);
    default:
      return undefined;
  }
}

/**
 * Whether a transaction only reads. Such a transaction bypasses the log and is served like a range request.
 */
export function isReadOnlyTxn(request: TxnRequest): boolean {
  return request.success.every(isRange) && request.failure.every(isRange);
}

/**
 * Whether all operations of a transaction are serializable reads. Such a transaction is served locally,
 * without a ReadIndex request.
 */
export function isSerializableTxn(request: TxnRequest): boolean {
  return request.success.every(isSerializable) && request.failure.every(isSerializable);
}

function validateTxn(request: TxnRequest): ErrorOutcome | undefined {
  const { compare, success, failure } = request;
  if (Math.max(compare.length, success.length, failure.length) > TXN_OPERATIONS_MAX)
    return TOO_MANY_OPERATIONS;
  for (const { key } of compare) if (key === "") return EMPTY_KEY;
  for (const { key } of success) if (key === "") return EMPTY_KEY;
  for (const { key } of failure) if (key === "") return EMPTY_KEY;
  return hasDuplicateKey(success) || hasDuplicateKey(failure) ? DUPLICATE_KEY : undefined;
}

/**
 * Whether a transaction branch puts a key twice, or deletes a key that it also puts. etcd rejects both, but
 * it allows overlapping deletes.
 */
function hasDuplicateKey(operations: readonly TxnOperation[]): boolean {
  const puts = new Set<Key>();
  for (const operation of operations) {
    if (operation.type !== "put") continue;
    if (puts.has(operation.key)) return true;
    puts.add(operation.key);
  }
  for (const operation of operations) {
    if (operation.type !== "deleteRange") continue;
    for (const key of puts) if (isInRange(key, operation.key, operation.rangeEnd)) return true;
  }
  return false;
}

function isRange(operation: TxnOperation): boolean {
  return operation.type === "range";
}

function isSerializable(operation: TxnOperation): boolean {
  return operation.type === "range" && operation.serializable === true;
}
