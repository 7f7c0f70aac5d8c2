import { labelOf } from "../../kube/api/selectors.js";
import { LABEL_HOSTNAME } from "../../topology/topology.js";
import type { NodeInfo } from "../framework/types.js";

/** More groups than this, and than a node in so many has one of its own, are no help. */
const MOST_GROUPS = 1024;
const NODES_A_GROUP = 4;

/**
 * Live nodes that no rule asked about so far can tell apart: they agree in taints, `unschedulable`, every label key that
 * a rule has asked for, and in whether they have a hostname. Group ids are dense; a generation's keep their meaning.
 */
export class NodeGroups {
  /** By node id; -1 where the node is not live. */
  of = new Int32Array(64).fill(-1);
  /** Live nodes by group. */
  sizes: number[] = [];
  /** Grows when all nodes were grouped anew: whoever remembers something by group begins again. */
  generation = 0;
  /** Nodes whose hostname is another live node's too. */
  #sharedHostnames = 0;
  /** Nodes that have none. */
  #withoutHostname = 0;
  readonly #keys = new Set<string>();
  /** Keys that would give nearly each node a group of its own. */
  readonly #tooFine = new Set<string>([LABEL_HOSTNAME]);
  readonly #ids = new Map<string, number>();
  /** By group, any node that was in it. */
  #samples: NodeInfo[] = [];
  /** By group: have its nodes a hostname? */
  #areNamed: boolean[] = [];
  readonly #hostnames = new Map<string, number>();
  readonly #domains = new Map<string, GroupDomains>();

  get count(): number {
    return this.sizes.length;
  }

  /** Is each hostname that of one node? Then a domain of hosts is a node. */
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
    return this.#put(node);
  }

  remove(node: NodeInfo): void {
    const group = this.of[node.id] as number;
    this.sizes[group] = (this.sizes[group] as number) - 1;
    this.of[node.id] = -1;
    this.#countHostname(node, -1);
  }

  hasHostname(group: number): boolean {
    return this.#areNamed[group] as boolean;
  }

  /** A node that is, or was, in the group: its taints and the labels asked for are those of all. */
  sample(group: number): NodeInfo {
    return this.#samples[group] as NodeInfo;
  }

  /**
   * Tells nodes apart by this label from now on, and groups `nodes`, all live ones, anew where that is new. False where
   * it would tell too many apart.
   */
  ask(key: string, nodes: () => Iterable<NodeInfo>): boolean {
    if (this.#keys.has(key)) return true;
    if (this.#tooFine.has(key)) return false;
    this.#keys.add(key);
    this.#regroup(nodes());
    const live = this.sizes.reduce((sum, size) => sum + size, 0);
    if (this.count <= MOST_GROUPS || this.count * NODES_A_GROUP <= live) return true;
    this.#keys.delete(key);
    this.#tooFine.add(key);
    this.#regroup(nodes());
    return false;
  }

  /** The groups' domains of a key that was asked for. */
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
    this.#samples = [];
    this.#areNamed = [];
    this.#ids.clear();
    this.#domains.clear();
    for (const node of nodes) this.#put(node);
  }

  #put(node: NodeInfo): number {
    const signature = this.#signature(node);
    let group = this.#ids.get(signature);
    if (group === undefined) {
      group = this.sizes.length;
      this.#ids.set(signature, group);
      this.sizes.push(0);
      this.#samples.push(node);
      this.#areNamed.push(labelOf(node.labels, LABEL_HOSTNAME) !== undefined);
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

/** Topology domains of one key as small integers, by group of nodes. */
export class GroupDomains {
  readonly key: string;
  /** By group; -1 where the nodes lack the key. */
  readonly of: number[] = [];
  readonly #ids = new Map<string, number>();

  constructor(key: string) {
    this.key = key;
  }

  /** Ids given so far: every domain is below it. */
  get count(): number {
    return this.#ids.size;
  }

  add(sample: NodeInfo): void {
    const value = labelOf(sample.labels, this.key);
    this.of.push(value === undefined ? -1 : this.ofValue(value));
  }

  /** The domain of a label value, made if need be. */
  ofValue(value: string): number {
    const known = this.#ids.get(value);
    if (known !== undefined) return known;
    const id = this.#ids.size;
    this.#ids.set(value, id);
    return id;
  }
}
