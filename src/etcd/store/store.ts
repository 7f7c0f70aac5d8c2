/**
 * etcd's state machine: keys, leases, alarms and published members, which change only through the log
 * (server/etcdserver/apply.go in etcd 3.5). Members that applied the same entries have the same state, apart
 * from local values such as lease expiry times and the size of the database file. The store has no clock;
 * callers pass in the time.
 */
import { assert } from "../../base/assert.ts";
import type { Micros } from "../../base/units/time.ts";
import { RunDigest } from "../../engine/digest.ts";
import { isReadOnlyTxn } from "../member/request-checks.ts";
import { ETCD_MODEL_DEFAULTS, type EtcdModel, type MemberNumber } from "../model.ts";
import type {
  AlarmRequest,
  BulkWriteRequest,
  Compare,
  DeleteRangeRequest,
  Key,
  KeyValue,
  LeaseGrantRequest,
  LoggedRequest,
  PutRequest,
  RangeRequest,
  Request,
  ResponseBody,
  TxnOperation,
  TxnRequest,
  TxnResult,
  WatchEvent,
} from "../requests.ts";
import {
  BackendSize,
  fileBytesOf,
  LEASE_BYTES,
  quotaCost,
  storedBytesOf,
  valueBytes,
} from "./backend-size.ts";
import { BulkData, type BulkDataSnapshot } from "./bulk-data.ts";
import { KeySpace, type KeySpaceSnapshot } from "./key-space.ts";
import { type GrantedLease, Lessor, type LessorModel } from "./lessor.ts";
import { COMPACTED, type ErrorOutcome, FUTURE_REVISION, LEASE_NOT_FOUND, NO_SPACE } from "./store-errors.ts";

/** The part of an {@link EtcdModel} that a store needs. */
export type StoreModel = LessorModel & Pick<EtcdModel, "quotaBytes" | "database">;

/** The result of applying an entry. */
export interface ApplyResult {
  readonly outcome: ResponseBody;
  /** The changes of the new revision, in order. It is empty if the revision did not change. */
  readonly events: readonly WatchEvent[];
  /**
   * Whether the entry exceeded this member's database size quota. The member then proposes the NOSPACE alarm
   * before it responds.
   */
  readonly raisesAlarm: boolean;
}

/** An immutable copy of a whole store. */
export interface StoreSnapshot {
  /** Index of the last applied entry. */
  readonly appliedIndex: number;
  readonly keySpace: KeySpaceSnapshot;
  readonly bulk: BulkDataSnapshot;
  /** The granted leases, sorted by id. */
  readonly leases: readonly GrantedLease[];
  /** The members with an active alarm, in ascending order. */
  readonly alarms: readonly MemberNumber[];
  /** The members that have announced their start through the log, in ascending order. */
  readonly published: readonly MemberNumber[];
  /** The size of the database file. */
  readonly backendBytes: number;
  /** The peak number of bytes in use in the database file since it was last defragmented. */
  readonly backendPeakBytes: number;
}

const PUT: ResponseBody = Object.freeze({ type: "put" });
const PUT_RESULT: TxnResult = Object.freeze({ type: "put" });
const COMPACT: ResponseBody = Object.freeze({ type: "compact" });
const PUBLISHED: ResponseBody = Object.freeze({ type: "published" });
const NO_EVENTS: readonly WatchEvent[] = Object.freeze([]);

export class Store {
  readonly leases: Lessor;
  readonly quotaBytes: number;
  readonly #size = new BackendSize();
  readonly #keys: KeySpace;
  readonly #bulk = new BulkData(this.#size);
  readonly #alarms = new Set<MemberNumber>();
  readonly #published = new Set<MemberNumber>();
  #appliedIndex = 0;

  constructor(model: StoreModel) {
    this.quotaBytes = effectiveQuota(model.quotaBytes);
    this.leases = new Lessor(model);
    this.#keys = new KeySpace(this.leases, this.#size);
    if (model.database === undefined) return;
    this.#bulk.write(this.revision, model.database.liveBytes, 0);
    this.#size.restorePeak(storedBytesOf(model.database.fileBytes));
  }

  /**
   * Creates a store from a snapshot. The new store does not track lease expiry until its member is promoted
   * as leader.
   */
  static restore(snapshot: StoreSnapshot, model: StoreModel): Store {
    const store = new Store(model);
    for (const { id, ttl } of snapshot.leases) {
      store.leases.restore(id, ttl, 0);
      store.#size.add(LEASE_BYTES);
    }
    store.#keys.restore(snapshot.keySpace);
    store.#bulk.restore(snapshot.bulk);
    for (const member of snapshot.alarms) store.#alarms.add(member);
    for (const member of snapshot.published) store.#published.add(member);
    store.#size.restorePeak(snapshot.backendPeakBytes);
    store.#appliedIndex = snapshot.appliedIndex;
    return store;
  }

  /** The revision of the last change, or 1 in a new store. */
  get revision(): number {
    return this.#keys.revision;
  }

  /** The oldest readable revision, or -1 if the store was never compacted. */
  get compactRevision(): number {
    return this.#keys.compactRevision;
  }

  /** The size of this member's database file. */
  get backendBytes(): number {
    return this.#size.bytes;
  }

  /** The size of the file without its free pages, which is what a defragmentation leaves. */
  get bytesInUse(): number {
    return fileBytesOf(this.#size.used);
  }

  /** The size that a compaction and a defragmentation leave. It traverses the whole store. */
  get liveBytes(): number {
    return fileBytesOf(this.#keys.liveBytes) + this.#bulk.liveBytes;
  }

  /** The part of {@link liveBytes} that is not simulated key by key. */
  get bulkBytes(): number {
    return this.#bulk.liveBytes;
  }

  /** The index of the last applied request. Later entries without a request are not counted. */
  get appliedIndex(): number {
    return this.#appliedIndex;
  }

  /**
   * The members that have raised the NOSPACE alarm. While this set is not empty, writes that need space are
   * rejected.
   */
  get alarms(): ReadonlySet<MemberNumber> {
    return this.#alarms;
  }

  /** The members that have announced their start through the log. */
  get published(): ReadonlySet<MemberNumber> {
    return this.#published;
  }

  /** Forgets a removed member, so that a new member with the same number counts as not started. */
  unpublish(member: MemberNumber): void {
    this.#published.delete(member);
  }

  /**
   * Applies a committed entry. Each entry must be applied once, in order. The request must have passed
   * {@link import("../member/request-checks.ts").validateRequest} before it was proposed.
   */
  apply(request: LoggedRequest, index: number, nowUs: Micros): ApplyResult {
    assert(index > this.#appliedIndex, "an entry was applied twice or out of order");
    this.#appliedIndex = index;
    switch (request.type) {
      case "put":
        return this.#put(request);
      case "deleteRange":
        return this.#deleteRange(request);
      case "txn":
        return this.#txn(request);
      case "compact":
        return withoutEvents(this.#compact(request.revision));
      case "bulkWrite":
        return this.#bulkWrite(request);
      case "bulkDelete":
        this.#bulk.delete(this.#keys.addEmptyRevision(), request.keptBytes);
        return withoutEvents({ type: "deleteRange", deleted: 0 });
      case "leaseGrant":
        return this.#grant(request, nowUs);
      case "leaseRevoke":
        return this.#revoke(request.id);
      case "alarm":
        return withoutEvents(this.#alarm(request));
      case "publish":
        this.#published.add(request.member);
        return withoutEvents(PUBLISHED);
    }
  }

  range(request: RangeRequest): ResponseBody {
    const { key, rangeEnd, revision = 0, limit = 0 } = request;
    const result = this.#keys.range(key, rangeEnd, revision, limit);
    return "type" in result ? result : { type: "range", kvs: result.kvs, count: result.count };
  }

  /** Returns the key's current value. */
  get(key: Key): KeyValue | undefined {
    return this.#keys.get(key);
  }

  /** Runs a read-only transaction, which does not go through the log. */
  readTxn(request: TxnRequest): ResponseBody {
    assert(isReadOnlyTxn(request), "a transaction that writes must go through the log");
    return this.#txn(request).outcome;
  }

  /** Returns all retained changes from `revision` on, in order, so that a watch can catch up. */
  eventsFrom(revision: number): readonly WatchEvent[] {
    return this.#keys.eventsFrom(revision);
  }

  /**
   * Whether a request fits within this member's quota. It has no side effects, so it is also used before
   * proposing.
   */
  quotaAvailable(request: Request | LoggedRequest): boolean {
    const cost = quotaCost(request);
    return cost === 0 || this.#size.bytes + cost < this.quotaBytes;
  }

  /** Releases the free pages of this member's database. */
  defragment(): void {
    this.#size.defragment();
  }

  /** Shrinks a store that was rebuilt from the log, which records no defragmentation, to the file of `actual`. */
  shrinkTo(actual: Store): void {
    this.#size.restorePeak(Math.max(this.#size.used, Math.min(this.#size.peak, actual.#size.peak)));
  }

  snapshot(): StoreSnapshot {
    return {
      appliedIndex: this.#appliedIndex,
      keySpace: this.#keys.snapshot(),
      bulk: this.#bulk.snapshot(),
      leases: this.leases.granted(),
      alarms: [...this.#alarms].sort(ascending),
      published: [...this.#published].sort(ascending),
      backendBytes: this.#size.bytes,
      backendPeakBytes: this.#size.peak,
    };
  }

  /** Returns a hash, as a safe integer, of all replicated state. It traverses the whole store. */
  digest(): number {
    const digest = new RunDigest();
    digest.add(this.revision);
    digest.add(this.compactRevision);
    for (const kv of this.#keys.changesThrough(this.revision)) addChange(digest, kv);
    for (const { id, ttl } of this.leases.granted()) {
      digest.add(id);
      digest.add(ttl);
    }
    digest.add(-1);
    for (const member of [...this.#alarms].sort(ascending)) digest.add(member);
    digest.add(-1);
    for (const member of [...this.#published].sort(ascending)) digest.add(member);
    return toNumber(digest);
  }

  #put(request: PutRequest): ApplyResult {
    if (this.#alarms.size > 0) return withoutEvents(NO_SPACE);
    if (!this.#hasLeaseOf(request)) return withoutEvents(LEASE_NOT_FOUND);
    const isAvailable = this.quotaAvailable(request);
    this.#write(request);
    return this.#commit(PUT, isAvailable);
  }

  /** The quota is checked afterwards, because it is the last of the small puts that may not fit. */
  #bulkWrite(request: BulkWriteRequest): ApplyResult {
    if (this.#alarms.size > 0) return withoutEvents(NO_SPACE);
    this.#bulk.write(this.#keys.addEmptyRevision(), request.newBytes, request.rewrittenBytes);
    return this.#commit(PUT, this.quotaAvailable(request));
  }

  #compact(revision: number): ResponseBody {
    const error = this.#keys.compact(revision);
    if (error === undefined) this.#bulk.compact(revision);
    return error ?? COMPACT;
  }

  #deleteRange(request: DeleteRangeRequest): ApplyResult {
    const deleted = this.#keys.deleteRange(request.key, request.rangeEnd);
    return this.#commit({ type: "deleteRange", deleted }, true);
  }

  /**
   * Applies a transaction. The chosen branch is checked for errors before anything is written, so the branch
   * is never applied in part.
   */
  #txn(request: TxnRequest): ApplyResult {
    if (this.#alarms.size > 0 && quotaCost(request) > 0) return withoutEvents(NO_SPACE);
    const isAvailable = this.quotaAvailable(request);
    const succeeded = request.compare.every((compare) => this.#evaluateCompare(compare));
    const branch = succeeded ? request.success : request.failure;
    const error = this.#checkBranch(branch);
    if (error !== undefined) return withoutEvents(error);
    const results = branch.map((operation) => this.#applyOperation(operation));
    return this.#commit({ type: "txn", succeeded, results }, isAvailable);
  }

  #grant(request: LeaseGrantRequest, nowUs: Micros): ApplyResult {
    if (this.#alarms.size > 0) return withoutEvents(NO_SPACE);
    const isAvailable = this.quotaAvailable(request);
    const lease = this.leases.grant(request.id, request.ttl, nowUs);
    if ("type" in lease) return withoutEvents(lease);
    this.#size.add(LEASE_BYTES);
    return this.#commit({ type: "lease", id: lease.id, ttl: lease.ttl }, isAvailable);
  }

  /** Deletes the lease and all its keys in one revision. */
  #revoke(id: number): ApplyResult {
    if (!this.leases.has(id)) return withoutEvents(LEASE_NOT_FOUND);
    for (const key of this.leases.keysOf(id)) this.#keys.deleteRange(key, undefined);
    this.leases.remove(id);
    this.#size.free(LEASE_BYTES);
    return this.#commit({ type: "lease", id, ttl: -1 }, true);
  }

  /**
   * Applies an alarm request. For "get", the outcome lists all members with an alarm. For the other actions,
   * it lists the member whose alarm was set or cleared, if any.
   */
  #alarm(request: AlarmRequest): ResponseBody {
    const { action, member } = request;
    if (action === "get") return { type: "alarm", members: [...this.#alarms].sort(ascending) };
    if (action === "activate") this.#alarms.add(member);
    else if (!this.#alarms.delete(member)) return { type: "alarm", members: [] };
    return { type: "alarm", members: [member] };
  }

  /**
   * Finishes a request and creates its revision. If the request exceeds this member's quota, it still takes
   * effect, as it does on the other members, but the client gets a NOSPACE error.
   */
  #commit(outcome: ResponseBody, isAvailable: boolean): ApplyResult {
    const events = this.#keys.commit();
    return { outcome: isAvailable ? outcome : NO_SPACE, events, raisesAlarm: !isAvailable };
  }

  #write(request: PutRequest): void {
    this.#keys.put(request.key, request.value, valueBytes(request), request.lease ?? 0);
  }

  #hasLeaseOf(request: PutRequest): boolean {
    return request.lease === undefined || request.lease === 0 || this.leases.has(request.lease);
  }

  #checkBranch(branch: readonly TxnOperation[]): ErrorOutcome | undefined {
    for (const operation of branch)
      if (operation.type === "put" && !this.#hasLeaseOf(operation)) return LEASE_NOT_FOUND;
    for (const operation of branch) {
      if (operation.type !== "range" || operation.revision === undefined || operation.revision === 0)
        continue;
      if (operation.revision > this.revision) return FUTURE_REVISION;
      if (operation.revision < this.compactRevision) return COMPACTED;
    }
    return undefined;
  }

  #applyOperation(operation: TxnOperation): TxnResult {
    switch (operation.type) {
      case "put":
        this.#write(operation);
        return PUT_RESULT;
      case "deleteRange":
        return { type: "deleteRange", deleted: this.#keys.deleteRange(operation.key, operation.rangeEnd) };
      case "range": {
        const outcome = this.range(operation);
        assert(outcome.type === "range", "a transaction's range failed after it was checked");
        return outcome;
      }
    }
  }

  /**
   * Evaluates one comparison of a transaction. For a missing key, the numeric fields are 0, and any
   * comparison of the value is false, even "notEqual".
   */
  #evaluateCompare(compare: Compare): boolean {
    const kv = this.#keys.get(compare.key);
    const { target, operand } = compare;
    if (target === "value") {
      if (kv === undefined) return false;
      return compareValues(compare.result, kv.value, typeof operand === "string" ? operand : "");
    }
    const number = kv === undefined ? 0 : kv[target];
    return compareValues(compare.result, number, typeof operand === "number" ? operand : 0);
  }
}

/** As with --quota-backend-bytes, 0 selects the default and a negative value disables the quota. */
function effectiveQuota(quotaBytes: number): number {
  if (quotaBytes < 0) return Number.POSITIVE_INFINITY;
  return quotaBytes === 0 ? ETCD_MODEL_DEFAULTS.quotaBytes : quotaBytes;
}

/** Wraps an outcome that creates no new revision. */
function withoutEvents(outcome: ResponseBody): ApplyResult {
  return { outcome, events: NO_EVENTS, raisesAlarm: false };
}

function compareValues<T extends string | number>(result: Compare["result"], a: T, b: T): boolean {
  switch (result) {
    case "equal":
      return a === b;
    case "notEqual":
      return a !== b;
    case "greater":
      return a > b;
    case "less":
      return a < b;
  }
}

function addChange(digest: RunDigest, kv: KeyValue): void {
  digest.addText(kv.key);
  digest.addText(kv.value);
  digest.add(kv.createRevision);
  digest.add(kv.modRevision);
  digest.add(kv.version);
  digest.add(kv.lease);
}

function toNumber(digest: RunDigest): number {
  return Number.parseInt(digest.hex().slice(0, 13), 16);
}

function ascending(a: number, b: number): number {
  return a - b;
}
