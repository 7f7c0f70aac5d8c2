/**
 * The errors of etcd's state machine and request validation, as clients see them (api/v3rpc/rpctypes in 3.5).
 */
import type { ErrorCode, ResponseBody } from "../requests.ts";

export type ErrorOutcome = Extract<ResponseBody, { readonly type: "error" }>;

export const EMPTY_KEY = errorOutcome("InvalidArgument", "etcdserver: key is not provided");
export const TOO_MANY_OPERATIONS = errorOutcome(
  "InvalidArgument",
  "etcdserver: too many operations in txn request",
);
export const DUPLICATE_KEY = errorOutcome(
  "InvalidArgument",
  "etcdserver: duplicate key given in txn request",
);
export const COMPACTED = errorOutcome("OutOfRange", "etcdserver: mvcc: required revision has been compacted");
export const FUTURE_REVISION = errorOutcome(
  "OutOfRange",
  "etcdserver: mvcc: required revision is a future revision",
);
export const NO_SPACE = errorOutcome("ResourceExhausted", "etcdserver: mvcc: database space exceeded");
export const LEASE_NOT_FOUND = errorOutcome("NotFound", "etcdserver: requested lease not found");
export const LEASE_EXISTS = errorOutcome("FailedPrecondition", "etcdserver: lease already exists");
export const LEASE_TTL_TOO_LARGE = errorOutcome("OutOfRange", "etcdserver: too large lease TTL");

function errorOutcome(code: ErrorCode, message: string): ErrorOutcome {
  return Object.freeze({ type: "error", code, message });
}
