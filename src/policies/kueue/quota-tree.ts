/**
 * Kueue's quota arithmetic (pkg/cache/scheduler of v0.19). ClusterQueues are the leaves of trees of Cohorts.
 * A node keeps its local quota for itself and lends the rest to its parent. Usage above the local quota counts
 * as usage of the parent too. All amounts are per pair of flavor and resource: millicores for CPU, and whole
 * units for everything else.
 */
import { present } from "../../base/assert.ts";
import { milliValue, type Quantity, wholeValue } from "../../base/units/quantity.ts";
import type { ClusterQueue, Cohort } from "../../kube/api/kueue.ts";

/** Amounts by the id of a {@link Pair}. */
export type Amounts = ReadonlyMap<number, number>;

export interface Pair {
  readonly id: number;
  readonly flavor: string;
  readonly resource: string;
}

export function amountOf(resource: string, quantity: Quantity): number {
  return resource === "cpu" ? milliValue(quantity) : wholeValue(quantity);
}

/** The quota and usage of one node of the tree in one pair. */
export class Quota {
  parent: Quota | undefined;
  /** The height of the node: 0 for a ClusterQueue. */
  height = 0;
  nominal = 0;
  borrowingLimit = Number.POSITIVE_INFINITY;
  lendingLimit = Number.POSITIVE_INFINITY;
  /** The nominal quota plus what the children lend. */
  subtree = 0;
  /** The part of `subtree` that is never lent. */
  local = 0;
  usage = 0;

  get isExceeded(): boolean {
    return this.usage > this.subtree;
  }

  get localAvailable(): number {
    return Math.max(0, this.local - this.usage);
  }

  /** What the node can still use, including what it may borrow. */
  get available(): number {
    return Math.max(0, this.#available());
  }

  /** What the node could use if nothing were admitted (potentialAvailable). */
  get capacity(): number {
    if (this.parent === undefined) return this.subtree;
    return Math.min(this.local + this.parent.capacity, this.subtree + this.borrowingLimit);
  }

  /** A negative amount removes usage. */
  add(amount: number): void {
    const before = Math.max(0, this.usage - this.local);
    this.usage += amount;
    this.parent?.add(Math.max(0, this.usage - this.local) - before);
  }

  /** Returns the lowest node whose own quota can hold the amount, or the root if none can. */
  lenderOf(amount: number): Quota {
    if (this.parent === undefined || this.usage + amount <= this.subtree) return this;
    return this.parent.lenderOf(amount - this.localAvailable);
  }

  #available(): number {
    if (this.parent === undefined) return this.subtree - this.usage;
    const limit = this.subtree - Math.max(this.usage, this.local) + this.borrowingLimit;
    return this.localAvailable + Math.min(this.parent.#available(), limit);
  }
}

/** A ClusterQueue or a Cohort. */
export class QuotaNode {
  readonly name: string;
  readonly weight: number;
  readonly isQueue: boolean;
  /** By pair id. */
  readonly quotas: readonly Quota[];
  readonly children: QuotaNode[] = [];
  parent: QuotaNode | undefined;

  constructor(name: string, object: ClusterQueue | Cohort | undefined, pairs: Pairs) {
    this.name = name;
    this.weight = object?.weight ?? 1;
    this.isQueue = object?.kind === "ClusterQueue";
    this.quotas = pairs.all.map(() => new Quota());
    for (const flavor of object?.resourceGroups.flatMap(({ flavors }) => flavors) ?? []) {
      for (const { name: resource, nominalQuota, borrowingLimit, lendingLimit } of flavor.resources) {
        const quota = this.quota(pairs.idOf(flavor.name, resource));
        quota.nominal = amountOf(resource, nominalQuota);
        if (borrowingLimit !== undefined) quota.borrowingLimit = amountOf(resource, borrowingLimit);
        if (lendingLimit !== undefined) quota.lendingLimit = amountOf(resource, lendingLimit);
      }
    }
  }

  get root(): QuotaNode {
    return this.parent?.root ?? this;
  }

  /** This node and its ancestors, up to the root. */
  get path(): QuotaNode[] {
    return [this, ...(this.parent?.path ?? [])];
  }

  quota(pair: number): Quota {
    return present(this.quotas[pair], "a node has a quota for every pair");
  }

  addUsage(amounts: Amounts, sign: 1 | -1): void {
    for (const [pair, amount] of amounts) this.quota(pair).add(sign * amount);
  }

  fits(amounts: Amounts): boolean {
    for (const [pair, amount] of amounts) if (amount > this.quota(pair).available) return false;
    return true;
  }

  exceedsAny(pairs: readonly number[]): boolean {
    return pairs.some((pair) => this.quota(pair).isExceeded);
  }
}

/** Numbers the pairs of flavor and resource that the objects list. */
export class Pairs {
  readonly all: Pair[] = [];
  /** The pair ids of each resource. */
  readonly byResource = new Map<string, number[]>();
  readonly #ids = new Map<string, Map<string, number>>();

  constructor(objects: readonly (ClusterQueue | Cohort)[]) {
    const flavors = objects.flatMap(({ resourceGroups }) => resourceGroups.flatMap((one) => one.flavors));
    for (const { name: flavor, resources } of flavors) {
      const ids = this.#ids.getOrInsertComputed(flavor, () => new Map<string, number>());
      for (const { name: resource } of resources) {
        if (ids.has(resource)) continue;
        const id = this.all.length;
        ids.set(resource, id);
        this.all.push({ id, flavor, resource });
        this.byResource.getOrInsert(resource, []).push(id);
      }
    }
  }

  /** Returns -1 if no object lists the pair. */
  idOf(flavor: string, resource: string): number {
    return this.#ids.get(flavor)?.get(resource) ?? -1;
  }
}

export class QuotaTree {
  readonly pairs: Pairs;
  readonly queues = new Map<string, QuotaNode>();
  /** Includes the Cohorts that are only named, which have no quota of their own. */
  readonly cohorts = new Map<string, QuotaNode>();
  /** The roots at which a cycle of Cohorts was cut. Kueue admits nothing below them. */
  readonly cyclicRoots = new Set<QuotaNode>();

  constructor(objects: readonly (ClusterQueue | Cohort)[]) {
    this.pairs = new Pairs(objects);
    const nodes = objects.map((object) => {
      const node = new QuotaNode(object.metadata.name, object, this.pairs);
      (node.isQueue ? this.queues : this.cohorts).set(node.name, node);
      return { node, parentName: object.parent };
    });
    for (const { node, parentName } of nodes) {
      if (parentName === undefined) continue;
      const parent = this.cohorts.getOrInsertComputed(
        parentName,
        () => new QuotaNode(parentName, undefined, this.pairs),
      );
      if (parent.root === node) this.cyclicRoots.add(node);
      else {
        node.parent = parent;
        parent.children.push(node);
      }
    }
    for (const node of [...this.cohorts.values(), ...this.queues.values()]) {
      if (node.parent === undefined) sumUp(node);
    }
  }
}

/** Links the quotas below the node to their parents, and computes what each subtree holds. */
function sumUp(node: QuotaNode): void {
  node.children.forEach(sumUp);
  for (const [pair, quota] of node.quotas.entries()) {
    quota.subtree = quota.nominal;
    for (const child of node.children.map((one) => one.quota(pair))) {
      child.parent = quota;
      quota.subtree += child.subtree - child.local;
      quota.height = Math.max(quota.height, child.height + 1);
    }
    quota.local = Math.max(0, quota.subtree - quota.lendingLimit);
  }
}
