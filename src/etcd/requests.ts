/**
 * The requests and responses of etcd's v3 API, with etcd's names and without authentication. They are
 * immutable, and the requests that go through the log are stored in it as they are ({@link LoggedRequest}).
 */
import type { MemberNumber } from "./model.ts";

/**
 * A key or the end of a range. Keys are ordered by UTF-16 code unit and ranges are half-open. The end "\0"
 * includes all keys from `key` on.
 */
export type Key = string;

export interface PutRequest {
  readonly type: "put";
  readonly key: Key;
  readonly value: string;
  /** The simulated size of the value, if it is larger than the length of its text. */
  readonly bytes?: number;
  readonly lease?: number;
}

export interface RangeRequest {
  readonly type: "range";
  readonly key: Key;
  readonly rangeEnd?: Key;
  /** The revision to read. 0 or absent means the latest. */
  readonly revision?: number;
  readonly limit?: number;
  /** Whether the member serves the read from its local state without consulting the leader. */
  readonly serializable?: boolean;
}

export interface DeleteRangeRequest {
  readonly type: "deleteRange";
  readonly key: Key;
  readonly rangeEnd?: Key;
}

/** Compares the key's `target` field with `operand`. The revisions and the version of a missing key are 0. */
export interface Compare {
  readonly key: Key;
  readonly target: "value" | "version" | "createRevision" | "modRevision" | "lease";
  readonly result: "equal" | "greater" | "less" | "notEqual";
  readonly operand: string | number;
}

export type TxnOperation = PutRequest | RangeRequest | DeleteRangeRequest;

export interface TxnRequest {
  readonly type: "txn";
  readonly compare: readonly Compare[];
  readonly success: readonly TxnOperation[];
  readonly failure: readonly TxnOperation[];
}

export interface CompactRequest {
  readonly type: "compact";
  readonly revision: number;
}

export interface LeaseGrantRequest {
  readonly type: "leaseGrant";
  /** The time to live in seconds. */
  readonly ttl: number;
  /** The lease id. If it is 0, the member chooses one. */
  readonly id: number;
}

export interface LeaseRevokeRequest {
  readonly type: "leaseRevoke";
  readonly id: number;
}

/**
 * Renews a lease. The leader handles this request without writing to the log, and followers forward it to the
 * leader.
 */
export interface LeaseKeepAliveRequest {
  readonly type: "leaseKeepAlive";
  readonly id: number;
}

export interface LeaseTimeToLiveRequest {
  readonly type: "leaseTimeToLive";
  readonly id: number;
}

export interface AlarmRequest {
  readonly type: "alarm";
  readonly action: "get" | "activate" | "deactivate";
  readonly alarm: "nospace";
  readonly member: MemberNumber;
}

export interface MemberAddRequest {
  readonly type: "memberAdd";
  readonly member: MemberNumber;
  readonly isLearner: boolean;
}

export interface MemberRemoveRequest {
  readonly type: "memberRemove";
  readonly member: MemberNumber;
}

export interface MemberPromoteRequest {
  readonly type: "memberPromote";
  readonly member: MemberNumber;
}

export interface MemberListRequest {
  readonly type: "memberList";
  readonly serializable?: boolean;
}

/** Transfers the leadership to `target`. Only the leader accepts this request. */
export interface MoveLeaderRequest {
  readonly type: "moveLeader";
  readonly target: MemberNumber;
}

export interface StatusRequest {
  readonly type: "status";
}

/** Releases the backend's free pages, which shrinks the file to the size in use. */
export interface DefragmentRequest {
  readonly type: "defragment";
}

/**
 * Watches every change in the range from `startRevision` (0 means from now), in revision order. Events arrive
 * as {@link WatchResponse}s that carry the request's number.
 */
export interface WatchRequest {
  readonly type: "watch";
  readonly key: Key;
  readonly rangeEnd?: Key;
  readonly startRevision: number;
  /** Requests an empty response with the member's revision every ten minutes while there are no events. */
  readonly progressNotify?: boolean;
}

export interface WatchCancelRequest {
  readonly type: "watchCancel";
  /** The number of the request that created the watch. */
  readonly watch: number;
}

export type Request =
  | PutRequest
  | RangeRequest
  | DeleteRangeRequest
  | TxnRequest
  | CompactRequest
  | LeaseGrantRequest
  | LeaseRevokeRequest
  | LeaseKeepAliveRequest
  | LeaseTimeToLiveRequest
  | AlarmRequest
  | MemberAddRequest
  | MemberRemoveRequest
  | MemberPromoteRequest
  | MemberListRequest
  | MoveLeaderRequest
  | StatusRequest
  | DefragmentRequest
  | WatchRequest
  | WatchCancelRequest;

/** The request with which a member announces that it has started. */
export interface PublishRequest {
  readonly type: "publish";
  readonly member: MemberNumber;
}

/** Stands for many small puts, of which only the total size is simulated (store/bulk-data.ts). */
export interface BulkWriteRequest {
  readonly type: "bulkWrite";
  readonly newBytes: number;
  readonly rewrittenBytes: number;
  /** The number of puts that it stands for. */
  readonly puts: number;
}

/** Deletes bulk data. It names what remains, so that a retry deletes nothing more. */
export interface BulkDeleteRequest {
  readonly type: "bulkDelete";
  readonly keptBytes: number;
}

/** The requests that become log entries. Membership changes use Raft's own entry type instead. */
export type LoggedRequest =
  | PutRequest
  | DeleteRangeRequest
  | TxnRequest
  | CompactRequest
  | LeaseGrantRequest
  | LeaseRevokeRequest
  | AlarmRequest
  | PublishRequest
  | BulkWriteRequest
  | BulkDeleteRequest;

/** The gRPC status codes that this model returns. */
export type ErrorCode =
  | "Unavailable"
  | "DeadlineExceeded"
  | "OutOfRange"
  | "NotFound"
  | "FailedPrecondition"
  | "ResourceExhausted"
  | "InvalidArgument"
  | "Unknown";

export interface KeyValue {
  readonly key: Key;
  readonly value: string;
  readonly createRevision: number;
  readonly modRevision: number;
  readonly version: number;
  /** The lease id, or 0 for none. */
  readonly lease: number;
}

/** Identifies the responding member and its progress. */
export interface ResponseHeader {
  readonly member: MemberNumber;
  readonly term: number;
  /** The store's revision when the response was produced. */
  readonly revision: number;
}

export type TxnResult =
  | { readonly type: "put" }
  | { readonly type: "range"; readonly kvs: readonly KeyValue[]; readonly count: number }
  | { readonly type: "deleteRange"; readonly deleted: number };

export interface MemberView {
  readonly member: MemberNumber;
  readonly isLearner: boolean;
  /** Whether the member has announced its start through the log (etcd's publish step). */
  readonly isStarted: boolean;
}

/** The body of a response, without the header. */
export type ResponseBody =
  | { readonly type: "put" }
  | { readonly type: "range"; readonly kvs: readonly KeyValue[]; readonly count: number }
  | { readonly type: "deleteRange"; readonly deleted: number }
  | { readonly type: "txn"; readonly succeeded: boolean; readonly results: readonly TxnResult[] }
  | { readonly type: "compact" }
  | {
      readonly type: "lease";
      readonly id: number;
      /** The time to live in seconds, or -1 if there is no such lease. */
      readonly ttl: number;
    }
  | { readonly type: "alarm"; readonly members: readonly MemberNumber[] }
  | { readonly type: "members"; readonly members: readonly MemberView[] }
  | { readonly type: "moved" }
  | {
      readonly type: "status";
      readonly leader: MemberNumber | undefined;
      readonly appliedIndex: number;
      readonly committedIndex: number;
      readonly backendBytes: number;
      readonly isLearner: boolean;
    }
  | { readonly type: "defragmented" }
  | { readonly type: "watchCreated" }
  | {
      readonly type: "watchCanceled";
      /** The compaction revision if the watch needed revisions that were compacted, and otherwise 0. */
      readonly compactRevision: number;
    }
  | { readonly type: "published" }
  | { readonly type: "error"; readonly code: ErrorCode; readonly message: string };

export interface Response {
  readonly header: ResponseHeader;
  readonly outcome: ResponseBody;
}

export interface WatchEvent {
  readonly type: "put" | "delete";
  readonly kv: KeyValue;
}

/** Events for one watch. The events of one revision are never split across responses. */
export interface WatchResponse {
  readonly header: ResponseHeader;
  readonly watch: number;
  readonly events: readonly WatchEvent[];
}

/** A message on a client connection. */
export type ClientMessage =
  | { readonly type: "request"; readonly number: number; readonly request: Request }
  | { readonly type: "response"; readonly number: number; readonly response: Response }
  | { readonly type: "watch"; readonly response: WatchResponse };

/** The size of a response without its values: status line, headers and JSON envelope. */
export const RESPONSE_BYTES = 300;
