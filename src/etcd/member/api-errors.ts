/**
 * The errors that a member's server returns to clients, with the codes and messages of etcd 3.5
 * (api/v3rpc/rpctypes).
 */
import type { ErrorCode, ResponseBody } from "../requests.ts";

function error(code: ErrorCode, message: string): ResponseBody {
  return Object.freeze({ type: "error", code, message });
}

/** The request timed out before it was proposed, because no leader was known. */
export const CONTEXT_DEADLINE = error("DeadlineExceeded", "context deadline exceeded");
/** The proposal or read request got no result in time. */
export const REQUEST_TIMED_OUT = error("Unavailable", "etcdserver: request timed out");
/** The request timed out, and the leader changed after it was proposed. */
export const TIMED_OUT_LEADER_FAILED = error(
  "Unavailable",
  "etcdserver: request timed out, possibly due to previous leader failure",
);
/**
 * The request timed out, and the member's connection to the leader was down for part of that time. A leader
 * returns this error if it lost its connection to a quorum.
 */
export const TIMED_OUT_CONNECTION_LOST = error(
  "Unavailable",
  "etcdserver: request timed out, possibly due to connection lost",
);
export const LEADER_CHANGED = error("Unavailable", "etcdserver: leader changed");
export const TOO_MANY_REQUESTS = error("ResourceExhausted", "etcdserver: too many requests");
export const REQUEST_TOO_LARGE = error("InvalidArgument", "etcdserver: request is too large");
/** Raft dropped the proposal because a leadership transfer is in progress. */
export const PROPOSAL_DROPPED = error("Unknown", "raft proposal dropped");
export const NOT_SUPPORTED_FOR_LEARNER = error("Unavailable", "etcdserver: rpc not supported for learner");
export const NOT_LEADER = error("FailedPrecondition", "etcdserver: not leader");
export const BAD_TRANSFEREE = error("FailedPrecondition", "etcdserver: bad leader transferee");
export const TRANSFER_TIMED_OUT = error(
  "Unavailable",
  "etcdserver: request timed out, leader transfer took too long",
);
export const NOT_ENOUGH_STARTED = error(
  "FailedPrecondition",
  "etcdserver: re-configuration failed due to not enough started members",
);
export const UNHEALTHY = error("Unavailable", "etcdserver: unhealthy cluster");
export const MEMBER_EXISTS = error("FailedPrecondition", "etcdserver: member ID already exist");
export const MEMBER_NOT_FOUND = error("NotFound", "etcdserver: member not found");
export const MEMBER_NOT_LEARNER = error(
  "FailedPrecondition",
  "etcdserver: can only promote a learner member",
);
export const LEARNER_NOT_READY = error(
  "FailedPrecondition",
  "etcdserver: can only promote a learner member which is in sync with leader",
);
export const TOO_MANY_LEARNERS = error(
  "FailedPrecondition",
  "etcdserver: too many learner members in cluster",
);
/** The error for a lease renewal when the leader could not confirm that it still leads. */
export const NOT_PRIMARY = error("Unknown", "not a primary lessor");
export const LEASE_NOT_FOUND = error("NotFound", "etcdserver: requested lease not found");
