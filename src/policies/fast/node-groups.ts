/**
 * Partitions the nodes in the scheduler cache into groups of equivalent nodes. These groups are internal to
 * the scheduler and unrelated to the Cluster Autoscaler's node groups. The nodes of a group have the same
 * taints, the same `unschedulable` flag and the same values for the label keys that plugins have registered
 * with `ask`. Either all or none of them have a hostname label.
 *
 * A plugin such as TaintToleration gives the same result for all nodes of a group, and each topology domain
 * of a registered key is a union of groups. So most plugins can work on a few groups instead of on all nodes.
 * When a plugin registers a new label key, all nodes are regrouped and `generation` is incremented.
 */
import { labelOf } from "../../kube/api/selectors.ts";
import { LABEL_HOSTNAME } from "../../topology/topology.ts";
import type { NodeInfo } from "../framework/view.ts";

/**
 * A label key is not used to divide the nodes into groups of equivalent nodes if that would give more than
 * MAX_GROUPS groups and also fewer than MIN_NODES_PER_GROUP nodes per group on average.
 */
const MAX_GROUPS = 1024;
const MIN_NODES_PER_GROUP = 4;

/**
 * The groups of equivalent nodes (same taints and relevant labels) in one cluster. Group ids are consecutive
 * integers from 0, and keep their meaning until `generation` changes.
 */
export class NodeGroups {
  /**
   * For each node id, the id of its group of equivalent nodes, or -1 if the node is not in the scheduler
   * cache.
   */
  of = new Int32Array(64).fill(-1);
  /** The size of each group of equivalent nodes. */
  sizes: number[] = [];
  /**
   * Incremented when the groups of equivalent nodes are rebuilt, which invalidates everything that is cached
   * by group id.
   */
  generation = 0;
  /** The number of nodes that repeat the hostname label of another node in the scheduler cache. */
  #sharedHostnames = 0;
  readonly #keys = new Set<string>();
  /**
   * Label keys that are ignored when deciding whether nodes are equivalent. These are the hostname, and any
   * key that {@link ask} refused because it would create too many small groups (see MAX_GROUPS).
   */
  readonly #unusableKeys = new Set<string>([LABEL_HOSTNAME]);
  readonly #ids = new Map<string, number>();
  /** For each group of equivalent nodes, a node that is or was in the group. */
  #representatives: NodeInfo[] = [];
  /** For each group of equivalent nodes, whether its nodes have a hostname label. */
  #haveHostname: boolean[] = [];
  readonly #hostnames = new Map<string, number>();
  readonly #domains = new Map<string, GroupDomains>();

  get count(): number {
    return this.sizes.length;
  }

  /** True if no two nodes share a hostname, so that a hostname domain is a single node. */
  get hostsAreNodes(): boolean {
    return this.#sharedHostnames === 0;
  }

  add(node: NodeInfo): number {
    if (node.id >= this.of.length) {
      const longer = new Int32Array(2 * node.id + 1).fill(-1);
      longer.set(this.of);
      this.of = longer;
    }
    this.#countHostname(node, 1);
    return this.#assignGroup(node);
  }

  remove(node: NodeInfo): void {
    const group = this.of[node.id] as number;
    this.sizes[group] = (this.sizes[group] as number) - 1;
    this.of[node.id] = -1;
    this.#countHostname(node, -1);
  }

  hasHostname(group: number): boolean {
    return this.#haveHostname[group] as boolean;
  }

  /**
   * Returns a node that is or was in this group of equivalent nodes. All nodes of the group have the same
   * taints as that node, and the same values for the label keys passed to {@link ask}.
   */
  sample(group: number): NodeInfo {
    return this.#representatives[group] as NodeInfo;
  }

  /**
   * Registers a node label key that a plugin reads, so that nodes count as equivalent only if they have the
   * same value for it. If the key is new, this regroups `nodes`, which must be all nodes in the scheduler
   * cache. Returns false for the hostname and for a key that would create too many small groups.
   */
  ask(key: string, nodes: () => Iterable<NodeInfo>): boolean {
    if (this.#keys.has(key)) return true;
    if (this.#unusableKeys.has(key)) return false;
    this.#keys.add(key);
    this.#regroup(nodes());
    const live = this.sizes.reduce((sum, size) => sum + size, 0);
    if (this.count <= MAX_GROUPS || this.count * MIN_NODES_PER_GROUP <= live) return true;
    this.#keys.delete(key);
    this.#unusableKeys.add(key);
    this.#regroup(nodes());
    return false;
  }

  /**
   * Returns the topology domain of each group of equivalent nodes. The topology key must have been passed to
   * {@link ask}.
   */
  domains(key: string): GroupDomains {
    const domains = this.#domains.getOrInsertComputed(key, () => new GroupDomains(key));
    for (let group = domains.of.length; group < this.count; group++) domains.add(this.sample(group));
    return domains;
  }

  #regroup(nodes: Iterable<NodeInfo>): void {
    this.generation++;
    this.sizes = [];
    this.#representatives = [];
    this.#haveHostname = [];
    this.#ids.clear();
    this.#domains.clear();
    for (const node of nodes) this.#assignGroup(node);
  }

  #assignGroup(node: NodeInfo): number {
    const signature = this.#signature(node);
    let group = this.#ids.get(signature);
    if (group === undefined) {
      group = this.sizes.length;
      this.#ids.set(signature, group);
      this.sizes.push(0);
      this.#representatives.push(node);
      this.#haveHostname.push(labelOf(node.labels, LABEL_HOSTNAME) !== undefined);
    }
    this.of[node.id] = group;
    this.sizes[group] = (this.sizes[group] as number) + 1;
    return group;
  }

  #signature({ labels, taints, unschedulable }: NodeInfo): string {
    const parts: unknown[] = [unschedulable, labelOf(labels, LABEL_HOSTNAME) !== undefined];
    for (const { key, value, effect } of taints) parts.push(key, value, effect);
    parts.push(null);
    for (const key of this.#keys) parts.push(labelOf(labels, key) ?? null);
    return JSON.stringify(parts);
  }

  #countHostname({ labels }: NodeInfo, delta: 1 | -1): void {
    const hostname = labelOf(labels, LABEL_HOSTNAME);
    if (hostname === undefined) return;
    const before = this.#hostnames.get(hostname) ?? 0;
    const after = before + delta;
    if (after === 0) this.#hostnames.delete(hostname);
    else this.#hostnames.set(hostname, after);
    this.#sharedHostnames += Math.max(0, after - 1) - Math.max(0, before - 1);
  }
}

/**
 * Maps each group of equivalent nodes to its topology domain for one topology key. Domains are small
 * integers.
 */
export class GroupDomains {
  readonly key: string;
  /**
   * The topology domain of each group of equivalent nodes, or -1 if the group's nodes do not have the label.
   */
  readonly of: number[] = [];
  readonly #ids = new Map<string, number>();

  constructor(key: string) {
    this.key = key;
  }

  /** The number of domain ids assigned so far. */
  get count(): number {
    return this.#ids.size;
  }

  add(sample: NodeInfo): void {
    const value = labelOf(sample.labels, this.key);
    this.of.push(value === undefined ? -1 : this.ofValue(value));
  }

  /** Returns the domain of a label value, and assigns an id if the value is new. */
  ofValue(value: string): number {
    return this.#ids.getOrInsert(value, this.#ids.size);
  }
}
