/**
 * Models the cloud provider: node groups whose machines can be requested and released. Provisioning takes
 * time, and a request is never fulfilled if its centre or the provider is down, or the pool is out of stock.
 */

import { present } from "../../base/assert.ts";
import type { LaunchOutcome } from "../../base/metrics/conditions.ts";
import { MINUTE, type Micros, SECOND } from "../../base/units/time.ts";
import type { ClusterCore } from "../core.ts";
import { PROVISION_MAX_US } from "../model/fixed-timers.ts";
import { centreAt } from "../network/rules/locations.ts";
import type { Instances } from "../nodes/instances.ts";
import type { NodeAutoscalingModel, NodeGroupModel, ProvisionLimits } from "./rules/model.ts";

interface ProvisioningRequest {
  readonly sinceUs: Micros;
  /** Whether the machine has been provisioned. Its Node may not be registered yet. */
  delivered: boolean;
  /** Why the provider could not fulfil the request. */
  obstacle?: "zoneDown" | "outOfStock" | "providerDown";
  hasJoined?: boolean;
  /** When the provider delivered or refused the machine, or when the request was given up. */
  outcomeUs?: Micros;
}

/** A machine that an autoscaler requested. */
export interface Launch {
  readonly group: string;
  readonly atUs: Micros;
  readonly outcome: LaunchOutcome;
  readonly outcomeUs: Micros;
  readonly node: number;
}

export class Group {
  readonly model: NodeGroupModel;
  /** The machines that have been requested and not released. */
  readonly wanted: Set<number>;
  /** The requested machines whose Node has not registered yet. */
  readonly orders = new Map<number, ProvisioningRequest>();
  /** After a failed scale-up, the group is in backoff until this time. */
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

/** A scenario can set these only for the Cluster Autoscaler, whose defaults they are. */
const FIXED_LIMITS: ProvisionLimits = {
  provisionMaxUs: PROVISION_MAX_US,
  backoffInitialUs: 5 * MINUTE,
  backoffMaxUs: 30 * MINUTE,
  backoffResetUs: 180 * MINUTE,
};

/** How long Karpenter avoids a sold-out offering (UnavailableOfferingsTTL in the AWS provider). */
const UNAVAILABLE_US: Micros = 3 * MINUTE;

export class NodeGroups {
  readonly groups: readonly Group[];
  /** The number of scale-ups that the provider has refused. */
  refusalCount = 0;
  readonly #core: ClusterCore;
  readonly #model: NodeAutoscalingModel;
  readonly #machines: Instances;
  readonly #listeners: ((group: Group) => void)[] = [];
  readonly #launches: { group: Group; node: number; request: ProvisioningRequest }[] = [];
  /** The node ids that an earlier machine has used. */
  readonly #used = new Set<number>();
  #version = 0;

  constructor(core: ClusterCore, model: NodeAutoscalingModel, machines: Instances) {
    this.#core = core;
    this.#model = model;
    this.#machines = machines;
    this.groups = model.groups.map((group) => new Group(group));
    machines.onTermination((node) => this.#terminated(node));
  }

  /** Increases whenever machines are requested or released. */
  get version(): number {
    return this.#version;
  }

  /** `listener` is called when the target size of a group changes. */
  onResize(listener: (group: Group) => void): void {
    this.#listeners.push(listener);
  }

  /** Returns what has become of each machine that an autoscaler requested. */
  launches(): Launch[] {
    return this.#launches.map(({ group, node, request }) => {
      const launch = {
        group: group.model.name,
        atUs: request.sinceUs,
        outcomeUs: request.outcomeUs ?? request.sinceUs,
        node,
      };
      const isOpen = group.orders.get(node) === request;
      if (request.hasJoined || (isOpen && this.#isRegistered(node, request)))
        return { ...launch, outcome: "joined" };
      if (request.obstacle !== undefined) return { ...launch, outcome: request.obstacle };
      if (isOpen) return { ...launch, outcome: "provisioning" };
      return { ...launch, outcome: request.delivered ? "notRegistered" : "cancelled" };
    });
  }

  /** Puts the group in backoff for a fixed time. */
  avoid(group: Group): void {
    group.backoffUntilUs = this.#core.sim.now + UNAVAILABLE_US;
    this.#version++;
  }

  /** The earliest time at which a current backoff ends, or Infinity if no group is in backoff. */
  get backoffEndsUs(): Micros {
    const ends = this.groups.map(({ backoffUntilUs }) => backoffUntilUs);
    return Math.min(...ends.filter((endUs) => endUs > this.#core.sim.now));
  }

  groupOf(node: number): Group | undefined {
    return this.groups.find(({ wanted }) => wanted.has(node));
  }

  /** The size to which the group can grow now, given what its other zones have. */
  maxSizeOf({ model: { maxSize, parent }, size }: Group): number {
    if (parent === undefined) return maxSize;
    const siblings = this.groups.filter(({ model }) => model.parent?.name === parent.name);
    const total = siblings.reduce((sum, group) => sum + group.size, 0);
    return Math.min(maxSize, size + Math.max(0, parent.maxSize - total));
  }

  /** Whether the group gets no requests, because a new node in its zone could not register with an API server. */
  isInFailedZone({ model: { avoidsFailedZone, nodes } }: Group): boolean {
    if (avoidsFailedZone === undefined) return false;
    const { model, network, api } = this.#core;
    const centre = model.topology.nodes[nodes[0] ?? -1]?.centre ?? 0;
    const servers = model.controlPlane.apiServers.instances.map((one) => centreAt(model, one.centre));
    // While no server can write, as during an election, the zones differ only in whether they reach one.
    const working = servers.filter((server) => api.writable(server));
    return !(working.length > 0 ? working : servers).some((server) => network.connected(centre, server));
  }

  /** Whether the group has, or has had, a node from which the Cluster Autoscaler can learn its labels. */
  hasHadNode({ model }: Group): boolean {
    return model.nodes.some((node) => this.#used.has(node) || this.#core.store.node(node).exists);
  }

  /** Requests up to `count` machines and returns their node ids. */
  grow(group: Group, count: number): readonly number[] {
    const [first = -1] = group.model.nodes;
    if (count > 0 && this.#core.provider?.faultAt(first) === "refused") {
      this.#refuse(group, count);
      return [];
    }
    const ordered = this.#order(group, count);
    for (const node of ordered)
      this.#launches.push({ group, node, request: present(group.orders.get(node), "the node was ordered") });
    this.#notify(group);
    return ordered;
  }

  /** An error starts the back-off at once. Karpenter is assumed to treat it like a lack of capacity. */
  #refuse(group: Group, count: number): void {
    const { sim, provider } = this.#core;
    const request = { sinceUs: sim.now, delivered: false, obstacle: "providerDown" } as const;
    for (const node of group.model.nodes.filter((one) => !group.wanted.has(one)).slice(0, count))
      this.#launches.push({ group, node, request });
    if (this.#model.autoscaler?.by === "karpenter") this.avoid(group);
    else this.#backOff(group);
    provider?.reportWait("launches", group.backoffUntilUs - sim.now);
    this.refusalCount++;
    this.#version++;
  }

  #order(group: Group, count: number): readonly number[] {
    const { sim, noise, provider } = this.#core;
    const unwanted = group.model.nodes.filter((node) => !group.wanted.has(node));
    const avoided = new Set(unwanted.filter((node) => this.#isBetterAvoided(node, group)));
    const free = [...unwanted.filter((node) => !avoided.has(node)), ...avoided].slice(0, count);
    for (const node of free) {
      group.wanted.add(node);
      const request = { sinceUs: sim.now, delivered: false };
      group.orders.set(node, request);
      const fault = provider?.faultAt(node);
      // `grow` has handled an autoscaler's refusal, so this is an instance group that keeps its size by itself.
      if (fault === "refused") provider?.relaunch(node, () => this.delivered(node, request.sinceUs));
      else if (fault === "neverJoin") this.#neverJoins(request);
      else {
        const delay = noise.us("node-provisioning", this.#model.provisioningUs);
        sim.after(delay, sim.kinds["node-delivered"], node, sim.now);
      }
    }
    return free;
  }

  #neverJoins(request: ProvisioningRequest): void {
    const { sim, provider } = this.#core;
    request.obstacle = "providerDown";
    provider?.reportWait("launches", Math.max(0, request.sinceUs + this.#limits.provisionMaxUs - sim.now));
  }

  /**
   * Whether a new machine should take another node id if it can. The earlier machine with this id has failed,
   * a failure that names it is yet to come, or it may have been a Node of a snapshot.
   */
  #isBetterAvoided(node: number, group: Group): boolean {
    if (!this.#used.has(node)) return false;
    if (group.model.template !== undefined) return true;
    const { network, model } = this.#core;
    const isNamed = model.failures.some(({ targets }) =>
      targets.some((target) => target.kind === "node" && target.node === node),
    );
    return isNamed || !network.nodeOnNetwork(node) || !this.#machines.isVacant(node);
  }

  readonly handlers = {
    "node-delivered": (node: number, orderedUs: Micros) => this.delivered(node, orderedUs),
  };

  /**
   * Completes the provisioning request made at `orderedUs`, unless it was cancelled or cannot be fulfilled.
   */
  delivered(node: number, orderedUs: Micros): void {
    const { network, model, sim } = this.#core;
    const group = this.groupOf(node);
    const order = group?.orders.get(node);
    if (group === undefined || order?.sinceUs !== orderedUs) return;
    const centre = model.topology.nodes[node]?.centre ?? -1;
    const provisioned = [...group.wanted].filter((one) => group.orders.get(one)?.delivered !== false).length;
    order.outcomeUs = sim.now;
    if (!network.isCentrePowered(centre)) order.obstacle = "zoneDown";
    else if (this.#core.provider?.faultAt(node) === "neverJoin") this.#neverJoins(order);
    else if (provisioned >= group.model.stock) order.obstacle = "outOfStock";
    if (order.obstacle !== undefined) return;
    if (!this.#machines.isVacant(node)) {
      sim.after(SECOND, sim.kinds["node-delivered"], node, orderedUs);
      return;
    }
    order.delivered = true;
    this.#machines.deliver(node);
  }

  release(node: number): void {
    const group = this.groupOf(node);
    this.#machines.withdraw(node);
    if (group !== undefined) this.#remove(group, node, group.model.minSize);
  }

  /**
   * Handles a Node that an operator has deleted. Karpenter's finalizer terminates the instance. The Cluster
   * Autoscaler takes it for one that has yet to register, and removes it after --max-node-provision-time.
   */
  nodeDeleted(node: number): void {
    const by = this.#model.autoscaler?.by;
    if (by === "karpenter") this.release(node);
    else if (this.#model.autoscaler !== undefined) {
      this.groupOf(node)?.orders.set(node, { sinceUs: this.#core.sim.now, delivered: true });
      this.#version++;
    }
  }

  /** Gives the place of `old` in its group to the machine that a surge upgrade has added. */
  swap(group: Group, old: number, fresh: number): void {
    group.wanted.delete(old);
    this.#closeRequest(group, old);
    this.#used.add(old);
    if (group.size < group.model.maxSize) group.wanted.add(fresh);
    this.#notify(group);
  }

  /**
   * Returns whether an autoscaled group had the terminated instance. A cloud's instance group starts another
   * one to keep its target size. Karpenter has no target size, and launches machines for Pending pods instead.
   */
  #terminated(node: number): boolean {
    const group = this.groupOf(node);
    const by = this.#model.autoscaler?.by;
    if (group === undefined || this.#model.autoscaler === undefined) return false;
    this.#remove(group, node, by === "karpenter" ? group.model.minSize : group.size);
    return true;
  }

  /** Removes the machine from its group, and orders another if the group would be smaller than `sizeMin`. */
  #remove(group: Group, node: number, sizeMin: number): void {
    group.wanted.delete(node);
    this.#closeRequest(group, node);
    this.#used.add(node);
    if (group.size < sizeMin) this.#order(group, 1);
    this.#notify(group);
  }

  /**
   * Closes the requests whose Node has registered. A request that has timed out is cancelled and puts its
   * group in backoff.
   */
  reconcileRequests(): void {
    for (const group of this.groups) {
      for (const [node, request] of [...group.orders]) {
        if (this.#isRegistered(node, request)) this.#closeRequest(group, node);
        else if (this.#core.sim.now - request.sinceUs > this.#limits.provisionMaxUs) {
          this.release(node);
          const isProviders = request.obstacle === "providerDown";
          // Karpenter deletes the NodeClaim and makes a new one at once (nodeclaim/lifecycle/liveness.go).
          if (isProviders && this.#model.autoscaler?.by === "karpenter") continue;
          this.#backOff(group);
          if (isProviders)
            this.#core.provider?.reportWait("launches", group.backoffUntilUs - this.#core.sim.now);
        }
      }
    }
  }

  get #limits(): ProvisionLimits {
    const { autoscaler } = this.#model;
    return autoscaler?.by === "cluster-autoscaler" ? autoscaler.provisionLimits : FIXED_LIMITS;
  }

  #isRegistered(node: number, { delivered }: ProvisioningRequest): boolean {
    return delivered && this.#core.store.node(node).exists;
  }

  #closeRequest(group: Group, node: number): void {
    const request = group.orders.get(node);
    if (request !== undefined) request.hasJoined = this.#isRegistered(node, request);
    if (request?.hasJoined === false && request.obstacle === undefined)
      request.outcomeUs = this.#core.sim.now;
    group.orders.delete(node);
  }

  #backOff(group: Group): void {
    const { now } = this.#core.sim;
    if (group.backoffUntilUs > now) return;
    const { backoffInitialUs, backoffMaxUs, backoffResetUs } = this.#limits;
    const failedRecently = now - group.failedAtUs < backoffResetUs;
    group.backoffUs = failedRecently ? Math.min(backoffMaxUs, group.backoffUs * 2) : backoffInitialUs;
    group.failedAtUs = now;
    group.backoffUntilUs = now + group.backoffUs;
  }

  #notify(group: Group): void {
    this.#version++;
    for (const listener of this.#listeners) listener(group);
  }
}
