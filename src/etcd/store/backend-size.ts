/** Estimates the size of the bbolt database file, and the cost of a request against the quota. */
import { assert } from "../../base/assert.ts";
import type { DeleteRangeRequest, LoggedRequest, PutRequest, RangeRequest, Request } from "../requests.ts";

/** The page size, and the number of pages in an empty database. */
const PAGE_BYTES = 4096;
const EMPTY_PAGES = 5;

/**
 * The fill ratio of leaf pages when keys are inserted in ascending order, as revisions are (UnsafeSeqPut in
 * server/mvcc/backend).
 */
const FILL_RATIO = 0.9;

/**
 * The overhead per stored revision: bbolt's leaf element (16 bytes), the revision key (17) and protobuf tags
 * and integers (about 15).
 */
const REVISION_OVERHEAD_BYTES = 48;

/** The size of a lease: leaf element, id and value. */
export const LEASE_BYTES = 40;

/**
 * The bytes that etcd's quota check (quota.go) charges for a put in addition to its key and value, and the
 * bytes that it charges for a lease.
 */
const QUOTA_PUT_OVERHEAD_BYTES = 256;
const QUOTA_LEASE_BYTES = 64;

/**
 * Tracks the bytes in use and the file size. Freed pages are reused, but the file shrinks only when it is
 * defragmented.
 */
export class BackendSize {
  #used = 0;
  #peak = 0;

  /**
   * The approximate file size, rounded up to whole pages. It does not include bbolt's temporary copy-on-write
   * pages.
   */
  get bytes(): number {
    return fileBytesOf(this.#peak);
  }

  /** The bytes of all revisions that have not been compacted. */
  get used(): number {
    return this.#used;
  }

  /** The peak bytes in use since the last defragmentation. */
  get peak(): number {
    return this.#peak;
  }

  add(bytes: number): void {
    this.#used += bytes;
    if (this.#used > this.#peak) this.#peak = this.#used;
  }

  free(bytes: number): void {
    this.#used -= bytes;
  }

  defragment(): void {
    this.#peak = this.#used;
  }

  /**
   * Restores the peak size from a snapshot, because a copy of the database file also contains its free pages.
   */
  restorePeak(peak: number): void {
    assert(peak >= this.#used, "the peak size is below the size in use");
    this.#peak = peak;
  }
}

/** Returns the size of a file without free pages that holds this many bytes. */
export function fileBytesOf(storedBytes: number): number {
  return (EMPTY_PAGES + Math.ceil(storedBytes / FILL_RATIO / PAGE_BYTES)) * PAGE_BYTES;
}

/** Returns the bytes that this part of a file holds. */
export function storedBytesOf(fileBytes: number): number {
  return Math.round(fileBytes * FILL_RATIO);
}

/** Returns the bytes that one revision of a key occupies. */
export function revisionBytes(keyBytes: number, valueBytes: number): number {
  return REVISION_OVERHEAD_BYTES + keyBytes + valueBytes;
}

/** Returns the simulated size of a put's value, which is at least the length of its text. */
export function valueBytes(request: PutRequest): number {
  return Math.max(request.bytes ?? 0, request.value.length);
}

/** Returns the quota cost of a request, or 0 if it uses no space (server/etcdserver/quota.go). */
export function quotaCost(request: Request | LoggedRequest): number {
  switch (request.type) {
    case "put":
      return putCost(request);
    case "txn":
      return Math.max(branchCost(request.success), branchCost(request.failure));
    case "leaseGrant":
      return QUOTA_LEASE_BYTES;
    case "bulkWrite":
      // etcd checks each of the small puts separately.
      return QUOTA_PUT_OVERHEAD_BYTES;
    default:
      return 0;
  }
}

function putCost(request: PutRequest): number {
  return QUOTA_PUT_OVERHEAD_BYTES + request.key.length + valueBytes(request);
}

function branchCost(operations: readonly (PutRequest | RangeRequest | DeleteRangeRequest)[]): number {
  let cost = 0;
  for (const operation of operations) if (operation.type === "put") cost += putCost(operation);
  return cost;
}
