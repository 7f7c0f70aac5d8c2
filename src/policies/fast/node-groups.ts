/**
 * Partitions the nodes in the scheduler cache into node groups. The nodes of a group have the same taints,
 * the same `unschedulable` flag and the same values for the label keys that plugins have registered with
 * `ask`. Either all or none of them have a hostname label.
 *
 * Static plugins, such as TaintToleration, give the same result for all nodes of a group, and each topology
 * domain of a registered key is a union of groups. So most plugins can work on a few groups instead of on all
 * nodes. When a plugin registers a new label key, all nodes are regrouped and `generation` is incremented.
 */
import { labelOf } from "../../kube/api/selectors.js";
import { LABEL_HOSTNAME } from "../../topology/topology.js";
import type { NodeInfo } from "../framework/types.js";

/**
 * A label key is not used for grouping if it would result in more than MAX_GROUPS groups and also in fewer
 * than MIN_NODES_PER_GROUP nodes per group on average.
 */
const MAX_GROUPS = 1024;
const MIN_NODES_PER_GROUP = 4;

/**
 * The node groups of one cluster. Group ids are consecutive integers from 0, and keep their meaning until
 * `generation` changes.
 */
export class NodeGroups {
  /** The group of each node id, or -1 if the node is not in the scheduler cache. */
  of = new Int32Array(64).fill(-1);
  /** The number of nodes in each group. */
  sizes: number[] = [];
  /** Incremented when the nodes are regrouped, which invalidates everything that is cached by group. */
  generation = 0;
  /** The number of nodes that repeat the hostname label of another live node. */
  #sharedHostnames = 0;
  /** The number of nodes without a hostname label. */
  #withoutHostname = 0;
  readonly #keys = new Set<string>();
  /**
   * Label keys that are not used for grouping. These are the hostname, and any key that {@link ask} refused
   * because it would create too many small groups (see MAX_GROUPS).
   */
  readonly #unusableKeys = new Set<string>([LABEL_HOSTNAME]);
  readonly #ids = new Map<string, number>();
  /** For each group, a node that is or was in the group. */
  #representatives: NodeInfo[] = [];
  /** For each group, whether its nodes have a hostname label. */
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

  get isEachHostNamed(): boolean {
    return this.#withoutHostname === 0;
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
   * Returns a node that is or was in the group. Its taints and its values for the grouping keys are those of
   * the whole group.
   */
  sample(group: number): NodeInfo {
    return this.#representatives[group] as NodeInfo;
  }

  /**
   * Splits the groups so that the nodes of a group have the same value for this label key. If the key is new,
   * it regroups `nodes`, which must be all nodes in the scheduler cache. Returns false for the hostname and
   * for a key that would create too many small groups.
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

  /** Returns the topology domain of each group for a key that was passed to {@link ask}. */
  domains(key: string): GroupDomains {
    let domains = this.#domains.get(key);
    if (domains === undefined) {
      domains = new GroupDomains(key);
      this.#domains.set(key, domains);
    }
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
    if (hostname === undefined) {
      this.#withoutHostname += delta;
      return;
    }
    const before = this.#hostnames.get(hostname) ?? 0;
    const after = before + delta;
    if (after === 0) this.#hostnames.delete(hostname);
    else this.#hostnames.set(hostname, after);
    this.#sharedHostnames += Math.max(0, after - 1) - Math.max(0, before - 1);
  }
}

/** Maps node groups to the topology domains of one key. Domains are small integers. */
export class GroupDomains {
  readonly key: string;
  /** The topology domain of each node group, or -1 if the group's nodes do not have the label. */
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
    const existing = this.#ids.get(value);
    if (existing !== undefined) return existing;
    const id = this.#ids.size;
    this.#ids.set(value, id);
    return id;
  }
}
