/**
 * The history of client operations and their outcomes, on which all consistency checks and client metrics are
 * based.
 */
import type { Micros } from "../../base/units/time.ts";
import type { EtcdModel, HostId, MemberNumber } from "../model.ts";
import type { Request, Response } from "../requests.ts";
import type { CallResult } from "./client.ts";

/** A member and the host at which clients reach it. */
export interface Target {
  readonly member: MemberNumber;
  readonly host: HostId;
}

export function targetOf(model: Pick<EtcdModel, "members">, member: MemberNumber): Target {
  const host = model.members[member]?.host;
  if (host === undefined) throw new RangeError(`there is no member ${member}`);
  return { member, host };
}

/**
 * "lin" is a linearizable read, "ser" is a serializable read, and "cas" is a compare-and-swap transaction.
 */
export type ClientOperation =
  "put" | "lin" | "ser" | "cas" | "delete" | "leaseGrant" | "leaseKeepAlive" | "leaseRevoke";

/**
 * One operation of one client. The client creates the record when the operation starts and completes it at
 * the end.
 */
export interface ClientRecord {
  readonly client: string;
  /** The member that the request was sent to. */
  readonly member: MemberNumber;
  readonly op: ClientOperation;
  /** The client's sequence number for the operation, counted from 0. */
  readonly number: number;
  readonly key: string;
  /** The value written, or "" if the operation writes none. */
  readonly value: string;
  readonly request: Request;
  readonly startUs: Micros;
  /** Undefined while the operation is in flight. */
  readonly endUs: Micros | undefined;
  /** Whether the operation received a successful response. */
  readonly ok: boolean;
  /** The error message, "timeout", or the reason why the connection closed. */
  readonly error: string | undefined;
  /**
   * Whether the request may have reached the member. It is false only if the request is known not to have
   * left the client.
   */
  readonly isSent: boolean;
  readonly response: Response | undefined;
}

/**
 * What is known about an operation's effect. "failed" means that it has no effect and never will. "unknown"
 * means that it may have taken effect or may still do so. A read that ends without success counts as
 * "failed".
 */
export type OutcomeClass = "ok" | "failed" | "unknown";

/** Returns what the client can conclude about the operation's effect. An operation in flight is "unknown". */
export function outcomeClass(record: ClientRecord): OutcomeClass {
  if (record.ok) return "ok";
  if (record.op === "lin" || record.op === "ser") return record.endUs === undefined ? "unknown" : "failed";
  if (record.endUs !== undefined && !record.isSent) return "failed";
  const outcome = record.response?.outcome;
  return outcome?.type === "error" && isDefiniteFailure(outcome.code, outcome.message) ? "failed" : "unknown";
}

/**
 * Whether an error proves that the request had no effect. Such errors come from checks before the request is
 * proposed, or from applying it without a change. "Unavailable" and "DeadlineExceeded" usually leave the
 * outcome unknown. So does "database space exceeded": the write that raises the alarm is applied and still
 * returns that error (quotaApplierV3 in etcd 3.5's server/etcdserver/apply.go).
 */
function isDefiniteFailure(code: string, message: string): boolean {
  switch (code) {
    case "InvalidArgument":
    case "FailedPrecondition":
    case "NotFound":
    case "OutOfRange":
      return true;
    case "ResourceExhausted":
      return message.includes("too many requests");
    case "Unavailable":
      return (
        message.includes("no leader") ||
        message.includes("not supported for learner") ||
        message.includes("unhealthy cluster")
      );
    case "Unknown":
      // The leader rejected the proposal during a leadership transfer. A follower would have forwarded it and
      // returned no error.
      return message === "raft proposal dropped";
    default:
      return false;
  }
}

/** Receives the records of operations. */
export interface RecordSink {
  /** Called when an operation starts. The same record is completed in place later. */
  begun?(record: ClientRecord): void;
  /** Called when an operation ends, before the client starts its next one. */
  ended?(record: ClientRecord): void;
}

/**
 * Collects records in the order in which operations started, including those in flight. Several clients may
 * share one history.
 */
export class History implements RecordSink {
  readonly records: ClientRecord[] = [];

  begun(record: ClientRecord): void {
    this.records.push(record);
  }
}

/** The mutable record that a client keeps for its operation. */
export class OperationRecord implements ClientRecord {
  readonly client: string;
  readonly member: MemberNumber;
  readonly op: ClientOperation;
  readonly number: number;
  readonly key: string;
  readonly value: string;
  readonly request: Request;
  readonly startUs: Micros;
  endUs: Micros | undefined = undefined;
  ok = false;
  error: string | undefined = undefined;
  isSent = true;
  response: Response | undefined = undefined;

  constructor(
    client: string,
    member: MemberNumber,
    op: ClientOperation,
    number: number,
    key: string,
    value: string,
    request: Request,
    startUs: Micros,
  ) {
    this.client = client;
    this.member = member;
    this.op = op;
    this.number = number;
    this.key = key;
    this.value = value;
    this.request = request;
    this.startUs = startUs;
  }

  end(atUs: Micros, result: CallResult): void {
    this.endUs = atUs;
    if (result.type === "response") {
      this.response = result.response;
      const outcome = result.response.outcome;
      this.ok = outcome.type !== "error";
      if (outcome.type === "error") this.error = outcome.message;
      return;
    }
    this.isSent = result.isSent;
    this.error = result.type === "timeout" ? "timeout" : result.reason;
  }
}
