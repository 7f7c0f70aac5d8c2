import { assert } from "../../base/assert.js";
import type { CacheColumns, CacheFollower, SchedulerCache } from "../framework/cache.js";
import { CPU, MEMORY, type NodeInfo, type PodInfo } from "../framework/types.js";
import type { ClusterGroups } from "./cluster-groups.js";
import { judgeFor } from "./default-judge.js";
import { PoolCounts } from "./fitting-counts.js";
import { Axis } from "./layout.js";
import type { NodeGroups } from "./node-groups.js";
import { NodeRows } from "./node-rows.js";
import type { Pool } from "./pool.js";
import { type Capacity, isMeasurable, type ResourceWorth } from "./resource-worth.js";
import { RoomCounts } from "./room-counts.js";
import type { ShareJudge } from "./share-judge.js";
import { anyNode } from "./tree-search.js";
import { UsageTree } from "./usage-tree.js";
import type { NodeSet } from "./winners.js";

/** With more changes than this at once it costs less to count anew who fits. */
const MOST_CHANGES = 4096;
/** Changes that are remembered by node; a power of two. */
const CHANGES_KEPT = 2 ** 14;

/** A change is a row of numbers: what is in use by axis, NaN where the node takes no pod, then these. */
export const enum Change {
  Node = 4,
  /** Its place among all pools. */
  Pool,
  /** Of the node in their order. */
  Place,
  Size,
}

/** What has happened to a node: pods came or went, or it joined, left or changed itself. */
const FILLED = 1;
const ANOTHER = 2;

/** Follows the cache; what has changed is put into order when the next pod asks. */
export class ResourcePools implements CacheFollower {
  readonly #cache: SchedulerCache;
  readonly #groups: NodeGroups;
  /** Equal ones are one object: a judge sees at once that it has turned to it. */
  readonly #capacities = new Map<string, Capacity>();
  readonly #judges = new WeakMap<ResourceWorth, ShareJudge>();
  /** The order of nodes that trees know. */
  #order: Int32Array | undefined;
  #pools: Pool[] = [];
  #byGroup: (Pool[] | undefined)[] = [];
  #isLacking = false;
  readonly #byKey = new Map<string, Pool>();
  readonly rows = new NodeRows();
  readonly room = new RoomCounts(this.rows);
  #generation = -1;
  /** The first so many are to be looked at again, each once. */
  readonly #touched: number[] = [];
  #touchedCount = 0;
  /** What is in use on nodes where that has changed; the last changes, around. */
  readonly changed = new Float64Array(CHANGES_KEPT * Change.Size);
  #changes = 0;
  #membership = 0;

  static readonly #byGroups = new WeakMap<ClusterGroups, ResourcePools>();

  /** The ones of this cluster, made for whoever asks first. */
  static of(groups: ClusterGroups): ResourcePools {
    let pools = ResourcePools.#byGroups.get(groups);
    if (pools === undefined) {
      pools = new ResourcePools(groups);
      ResourcePools.#byGroups.set(groups, pools);
      groups.cache.follow(pools);
    }
    return pools;
  }

  private constructor({ cache, nodes }: ClusterGroups) {
    this.#cache = cache;
    this.#groups = nodes;
  }

  /** Valid after {@link refresh}, like all that follows. */
  get all(): readonly Pool[] {
    return this.#pools;
  }

  inGroup(group: number): readonly Pool[] {
    return this.#byGroup[group] ?? [];
  }

  /** Is there a node that can't be searched for? See {@link isMeasurable}. */
  get isLacking(): boolean {
    return this.#isLacking;
  }

  /** Grows when a node is in another pool than before. */
  get membership(): number {
    return this.#membership;
  }

  /** How often something else was in use on a node. */
  get changes(): number {
    return this.#changes;
  }

  get changesKept(): number {
    return CHANGES_KEPT;
  }

  /**
   * Where in {@link changed} the `nth` change from 0 is, one of the last {@link changesKept}. What it says of pools and places holds until
   * {@link membership} or the order of nodes changes.
   */
  changedAt(nth: number): number {
    return (nth % CHANGES_KEPT) * Change.Size;
  }

  /** undefined where the node is not live. */
  poolOf(node: number): Pool | undefined {
    const index = this.rows.poolOf(node);
    return index < 0 ? undefined : this.#pools[index];
  }

  /** What the resources of a node are worth that has room for the pod. */
  scoreOf(worth: ResourceWorth, node: number): number {
    const pool = this.poolOf(node);
    assert(pool !== undefined, "a live node is in a pool");
    return this.rows.score(worth, pool.tree.capacity, node);
  }

  /** For the trees of these pools. */
  judgeOf(worth: ResourceWorth): ShareJudge {
    let judge = this.#judges.get(worth);
    if (judge === undefined) {
      judge = judgeFor(worth, this.rows);
      this.#judges.set(worth, judge);
    }
    return judge;
  }

  /** A node of a pool that has some. */
  anyOf(pool: Pool): number {
    if (this.sampleOf(pool, undefined) < 0)
      pool.sample = this.#cache.nodeOrder.find((node) => this.poolOf(node) === pool) ?? -1;
    return pool.sample;
  }

  /** A node of the pool that is not left out; -1: none of those may have another pod. */
  sampleOf(pool: Pool, leftOut: NodeSet | undefined): number {
    if (pool.sample >= 0 && leftOut?.has(pool.sample) !== true) return pool.sample;
    const node = anyNode(pool.tree, leftOut);
    if (node >= 0) pool.sample = node;
    return node;
  }

  refresh(): void {
    if (this.#touchedCount > MOST_CHANGES) this.room.forget();
    if (this.#generation !== this.#groups.generation) {
      this.#generation = this.#groups.generation;
      this.#startAnew();
    }
    const { columns, nodeOrder } = this.#cache;
    if (nodeOrder !== this.#order) for (const { tree } of this.#pools) tree.reorder(this.#cache);
    this.#order = nodeOrder;
    for (let i = 0; i < this.#touchedCount; i++) {
      const node = this.#touched[i] as number;
      let pool = this.poolOf(node);
      if (this.rows.isOpen(node)) pool?.tree.remove(node);
      if (this.rows.takeNews(node) === ANOTHER) pool = this.#changePool(node, columns);
      // Pods may come and go on nodes that are not live.
      if (pool !== undefined) this.#refill(pool, node, columns);
    }
    this.#touchedCount = 0;
  }

  nodeJoined(node: NodeInfo): void {
    this.#touch(node.id, ANOTHER);
  }

  nodeLeaves(node: NodeInfo): void {
    this.#touch(node.id, ANOTHER);
  }

  podJoined(_: PodInfo, node: number): void {
    this.#touch(node, FILLED);
  }

  podLeft(_: PodInfo, node: number): void {
    this.#touch(node, FILLED);
  }

  namespacesChanged(): void {
    // Nothing here depends on them.
  }

  #touch(node: number, what: number): void {
    if (this.rows.tell(node, what)) this.#touched[this.#touchedCount++] = node;
  }

  #startAnew(): void {
    this.#pools = [];
    this.#byGroup = [];
    this.#isLacking = false;
    this.#byKey.clear();
    this.#membership++;
    this.room.forget();
    this.rows.clear();
    for (const node of this.#cache.nodeOrder) this.#touch(node, ANOTHER);
  }

  /** Takes the node out of its pool, and returns the one that it belongs to now. */
  #changePool(node: number, columns: CacheColumns): Pool | undefined {
    const before = this.poolOf(node);
    if (before !== undefined) {
      this.room.change(before, node);
      before.size--;
      if (before.sample === node) before.sample = -1;
    }
    const group = this.#groups.of[node] ?? -1;
    const pool = group < 0 ? undefined : this.#poolFor(group, node, columns);
    if (pool !== undefined) pool.size++;
    if (pool !== before) this.#membership++;
    return pool;
  }

  #refill(pool: Pool, node: number, columns: CacheColumns): void {
    const { changed } = this;
    const place = this.#cache.nodePosition(node);
    const at = this.changedAt(this.#changes++);
    const isFull = (columns.podCount[node] as number) >= pool.podsMax;
    changed[at + Axis.CpuUsed] = (columns.requested[CPU] as Float64Array)[node] as number;
    changed[at + Axis.MemoryUsed] = (columns.requested[MEMORY] as Float64Array)[node] as number;
    changed[at + Axis.CpuNonZero] = columns.nonZeroCpuMilli[node] as number;
    changed[at + Axis.MemoryNonZero] = columns.nonZeroMemoryBytes[node] as number;
    changed[at + Change.Node] = node;
    changed[at + Change.Pool] = pool.index;
    changed[at + Change.Place] = place;
    this.room.change(pool, node, changed, at, isFull);
    if (isFull) changed[at + Axis.CpuUsed] = Number.NaN;
    else pool.tree.add(node, place);
  }

  #poolFor(group: number, node: number, { allocatable, podsMax }: CacheColumns): Pool {
    const cpuMax = allocatable[CPU]?.[node] ?? 0;
    const memoryMax = allocatable[MEMORY]?.[node] ?? 0;
    const pods = podsMax[node] as number;
    const key = `${group}/${cpuMax}/${memoryMax}/${pods}`;
    let pool = this.#byKey.get(key);
    if (pool === undefined) {
      const capacity = this.#capacities.get(`${cpuMax}/${memoryMax}`) ?? { cpuMax, memoryMax };
      this.#capacities.set(`${cpuMax}/${memoryMax}`, capacity);
      pool = {
        index: this.#pools.length,
        group,
        podsMax: pods,
        tree: new UsageTree(capacity, this.rows),
        fitting: new PoolCounts(),
        size: 0,
        sample: node,
      };
      this.#byKey.set(key, pool);
      this.#pools.push(pool);
      this.#byGroup[group] ??= [];
      this.#byGroup[group].push(pool);
      this.#isLacking ||= !isMeasurable(capacity);
    }
    return pool;
  }
}
