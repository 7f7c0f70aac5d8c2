/**
 * The provider's side: machines that can be ordered and given back. An order takes its time; in a dark centre, and
 * where a pool has no more to give, nothing comes of it.
 */

import type { Micros } from "../../base/units/time.js";
import type { ClusterCore } from "../core.js";
import type { NodeAutoscalingModel, NodeGroupModel } from "./rules/model.js";

/** What a provider needs of the kubelets. */
export interface Machines {
  /** The machine is there: its kubelet starts, and registers it. */
  deliver(node: number): void;
  /** The machine is gone for good, or until it is ordered again. */
  withdraw(node: number): void;
}

interface Order {
  readonly sinceUs: Micros;
  /** The machine is there; its Node may still have to be registered. */
  delivered: boolean;
}

export class Group {
  readonly model: NodeGroupModel;
  /** Machines that were asked for and not given back. */
  readonly wanted: Set<number>;
  /** Of them, those that have not registered yet. */
  readonly orders = new Map<number, Order>();
  /** No order before this moment, after one that failed. */
  backoffUntilUs = 0;
  backoffUs = 0;
  failedAtUs = Number.NEGATIVE_INFINITY;

  constructor(model: NodeGroupModel) {
    this.model = model;
    this.wanted = new Set(model.nodes.slice(0, model.count));
  }

  get size(): number {
    return this.wanted.size;
  }
}

/** A group whose node did not come is left alone for so long, doubling; forgotten after three hours without a failure. */
const BACKOFF_FIRST_US = 300_000_000;
const BACKOFF_MAX_US = 1_800_000_000;
const BACKOFF_RESET_US = 10_800_000_000;
/** --max-node-provision-time */
const PROVISION_MAX_US = 900_000_000;

export class NodeGroups {
  readonly groups: readonly Group[];
  readonly #core: ClusterCore;
  readonly #model: NodeAutoscalingModel;
  readonly #machines: Machines;
  readonly #listeners: ((group: Group) => void)[] = [];
  #version = 0;

  constructor(core: ClusterCore, model: NodeAutoscalingModel, machines: Machines) {
    this.#core = core;
    this.#model = model;
    this.#machines = machines;
    this.groups = model.groups.map((group) => new Group(group));
  }

  /** Grows when machines are ordered or given back. */
  get version(): number {
    return this.#version;
  }

  /** `listener` hears when a group was asked to have another size. */
  onSize(listener: (group: Group) => void): void {
    this.#listeners.push(listener);
  }

  /** When the first of the groups that are left alone now may be asked again; Infinity: none is. */
  get backoffEndsUs(): Micros {
    const ends = this.groups.map(({ backoffUntilUs }) => backoffUntilUs);
    return Math.min(...ends.filter((endUs) => endUs > this.#core.sim.now));
  }

  groupOf(node: number): Group | undefined {
    return this.groups.find(({ wanted }) => wanted.has(node));
  }

  /** Orders machines; returns their ids. */
  grow(group: Group, count: number): readonly number[] {
    const { sim, noise } = this.#core;
    const free = group.model.nodes.filter((node) => !group.wanted.has(node)).slice(0, count);
    for (const node of free) {
      group.wanted.add(node);
      group.orders.set(node, { sinceUs: sim.now, delivered: false });
      const delay = noise.us("node-provisioning", this.#model.provisioningUs);
      sim.after(delay, sim.kinds["node-delivered"], node, sim.now);
    }
    this.#tell(group);
    return free;
  }

  readonly handlers = {
    "node-delivered": (node: number, orderedUs: Micros) => this.delivered(node, orderedUs),
  };

  /** The order of that moment is due. */
  delivered(node: number, orderedUs: Micros): void {
    const { network, model } = this.#core;
    const group = this.groupOf(node);
    const order = group?.orders.get(node);
    if (group === undefined || order?.sinceUs !== orderedUs) return;
    const centre = model.topology.nodes[node]?.centre ?? -1;
    const standing = [...group.wanted].filter((one) => group.orders.get(one)?.delivered !== false).length;
    if (!network.isCentrePowered(centre) || standing >= group.model.stock) return;
    order.delivered = true;
    this.#machines.deliver(node);
  }

  giveBack(node: number): void {
    const group = this.groupOf(node);
    this.#machines.withdraw(node);
    if (group === undefined) return;
    group.wanted.delete(node);
    group.orders.delete(node);
    this.#tell(group);
  }

  /** Orders that have arrived, and those that waited too long: their group is left alone for a while. */
  settle(): void {
    const { store, sim } = this.#core;
    for (const group of this.groups) {
      for (const [node, { sinceUs }] of [...group.orders]) {
        if (store.node(node).exists) group.orders.delete(node);
        else if (sim.now - sinceUs > PROVISION_MAX_US) {
          this.giveBack(node);
          this.#backOff(group);
        }
      }
    }
  }

  #backOff(group: Group): void {
    const { now } = this.#core.sim;
    if (group.backoffUntilUs > now) return;
    const again = now - group.failedAtUs < BACKOFF_RESET_US;
    group.backoffUs = again ? Math.min(BACKOFF_MAX_US, group.backoffUs * 2) : BACKOFF_FIRST_US;
    group.failedAtUs = now;
    group.backoffUntilUs = now + group.backoffUs;
  }

  #tell(group: Group): void {
    this.#version++;
    for (const listener of this.#listeners) listener(group);
  }
}
