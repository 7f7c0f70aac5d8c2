/**
 * Stores the results of the resource plugins for each node. A result depends only on the pod's requests and on
 * the node's allocatable and requested amounts. Few nodes change between two pods with the same requests, so a
 * ring buffer records the changed nodes and only their results are computed again.
 */
import type { CacheObserver, SchedulerCache } from "../framework/cache.ts";
import type { PodInfo } from "../framework/pod-info.ts";
import type { NodeInfo } from "../framework/view.ts";

/** The length of the ring buffer of changes. It must be a power of two. */
const CHANGES_KEPT = 2 ** 12;
/** The memory limit for all tables. When it is exceeded, all results are dropped. */
const MAX_BYTES = 16 * 2 ** 20;

/** Marks a result that must be computed. No other result is negative, so the loops over nodes test only the sign. */
const UNKNOWN_RESULT = -1;

const NO_RESULTS = new Int8Array(0);

/** The results of one plugin's Filter or Score for pods with the same requests. */
export class ResultTable {
  /** Indexed by node id. The values reflect the first `seen` node changes. */
  values = NO_RESULTS;
  seen = 0;
}

export class NodeResults implements CacheObserver {
  readonly #cache: SchedulerCache;
  /** The tables whose `values` are allocated. `#bytes` is their total size. */
  #allocated: ResultTable[] = [];
  #bytes = 0;
  /** A ring buffer of the most recently changed nodes. */
  readonly #changed = new Int32Array(CHANGES_KEPT);
  #changes = 0;

  constructor(cache: SchedulerCache) {
    this.#cache = cache;
    cache.follow(this);
  }

  /**
   * Returns the table's results by node id, with {@link UNKNOWN_RESULT} for each node that has changed. The
   * caller fills in the results that it needs.
   */
  current(table: ResultTable): Int8Array {
    const { values, seen } = table;
    const { nodeIdsEnd } = this.#cache;
    table.seen = this.#changes;
    if (values.length < nodeIdsEnd) return this.#allocate(table, nodeIdsEnd + (nodeIdsEnd >> 2));
    if (this.#changes - seen > Math.min(CHANGES_KEPT, nodeIdsEnd)) return values.fill(UNKNOWN_RESULT);
    for (let nth = seen; nth < this.#changes; nth++)
      values[this.#changed[nth & (CHANGES_KEPT - 1)] as number] = UNKNOWN_RESULT;
    return values;
  }

  nodeJoined({ id }: NodeInfo): void {
    this.#recordChange(id);
  }

  nodeLeaves(): void {
    // There is nothing to invalidate, because a removed node is not queried until it has been added again.
  }

  podJoined(_: PodInfo, node: number): void {
    this.#recordChange(node);
  }

  podLeft(_: PodInfo, node: number): void {
    this.#recordChange(node);
  }

  namespacesChanged(): void {
    // Resources do not depend on namespaces.
  }

  #recordChange(node: number): void {
    this.#changed[this.#changes++ & (CHANGES_KEPT - 1)] = node;
  }

  #allocate(table: ResultTable, nodes: number): Int8Array {
    if (this.#bytes + nodes > MAX_BYTES) {
      for (const other of this.#allocated) other.values = NO_RESULTS;
      this.#allocated = [];
      this.#bytes = 0;
    }
    this.#allocated.push(table);
    this.#bytes += nodes;
    table.values = new Int8Array(nodes).fill(UNKNOWN_RESULT);
    return table.values;
  }
}
