/**
 * The current state of power and connectivity. Failures change it, and all components query it. Overlapping
 * failures are counted, so repairing one does not undo another.
 */

import { assert } from "../../base/assert.js";
import type { Slowdown } from "../../base/failures/fault-injector.js";
import { type Micros, SECOND } from "../../base/units/time.js";
import type { Variate } from "../../base/units/variate.js";
import { DelayTable } from "../../engine/delay-table.js";
import type { CounterBasedStream } from "../../engine/random.js";
import { quantile, scaled } from "../../engine/variates.js";
import { linkBetween } from "../../topology/topology.js";
import type { ClusterCore, Network } from "../core.js";
import {
  centreAt,
  externalLocation,
  locationCount,
  locationName,
  locationOfNode,
  nodeAt,
} from "./rules/locations.js";

/**
 * Linux's initial TCP retransmission timeout on these links, which doubles with each attempt (measured; see
 * docs/concepts/network.md).
 */
const RETRANSMISSION_US = 0.21 * SECOND;
/**
 * The longest TCP retransmission interval in the model, about 27 s. It is the last interval that begins
 * before clients give up a broken connection and reconnect, which they do 13 to 39 s into a partition. On a
 * real cluster, centres that were partitioned for 100 and 150 s were back 9 to 16 s after the repair
 * (docs/concepts/network.md).
 */
const RETRANSMISSION_MAX_US = RETRANSMISSION_US * 2 ** 7;

/**
 * The number of times that a packet is sent before a user gives up. A user waits about 5 s, and TCP
 * retransmits after 0.2, 0.6, 1.4 and 3 s. A request therefore fails only if all five transmissions are lost.
 */
const TRANSMISSIONS = 5;

interface DirectedLink {
  readonly from: number;
  readonly to: number;
  readonly oneWayUs: Variate;
  readonly bytesPerSecond: number | undefined;
  /**
   * The packet loss of the healthy link. `loss` also includes the packet loss from active failures
   * (`slowdowns`).
   */
  readonly baseLoss: number;
  loss: number;
  /** The factor by which the active slowdowns multiply the latency. */
  latency: number;
  readonly slowdowns: Slowdown[];
  readonly delays: CounterBasedStream;
  /**
   * A lookup table for sampling `oneWayUs` quickly. It is used while no failure changes the link's latency.
   */
  readonly baseDelays: DelayTable;
  /** The time of the last latency sample. `counter` numbers the samples within that instant. */
  lastSampleUs: Micros;
  counter: number;
  /**
   * The number of partitions that are active, or repaired but still waiting for the next TCP retransmission.
   */
  blockingPartitions: number;
  /** The number of partitions that have not been repaired. */
  activePartitions: number;
  /** When the current partition began. */
  partitionStartUs: Micros;
}

export class NetworkState implements Network {
  readonly #core: ClusterCore;
  readonly #locationCount: number;
  /** For each location (locations.ts), the location whose links and power it shares. */
  readonly #centreAt: Int32Array;
  /** For each location, its node or -1. */
  readonly #nodeAt: Int32Array;
  readonly #links: DirectedLink[] = [];
  readonly #centreOutages: number[];
  readonly #nodeOutages: Int32Array;
  readonly #nodeIsolated: Int32Array;
  readonly #centreOfNode: Int32Array;
  readonly #withinCentreUs: Variate;
  readonly #changeListeners: (() => void)[] = [];

  constructor(core: ClusterCore) {
    const { model } = core;
    const { topology } = model;
    const external = externalLocation(model);
    const locations = Array.from({ length: locationCount(model) }, (_, location) => location);
    this.#core = core;
    this.#locationCount = locations.length;
    this.#centreAt = Int32Array.from(locations, (location) => centreAt(model, location));
    this.#nodeAt = Int32Array.from(locations, (location) => nodeAt(model, location));
    this.#withinCentreUs = topology.withinCentreUs;
    this.#centreOutages = locations.map(() => 0);
    this.#nodeOutages = new Int32Array(topology.nodes.length);
    this.#nodeIsolated = new Int32Array(topology.nodes.length);
    this.#centreOfNode = Int32Array.from(topology.nodes, (node) => node.centre);
    for (const from of this.#centreAt) {
      for (const to of this.#centreAt) {
        // A provider runs control plane instances near every zone, so their latency is that within a centre.
        const isNear = from === to || from === external || to === external;
        const link = isNear ? undefined : linkBetween(topology, from, to);
        const name = `link/${locationName(model, from)}/${locationName(model, to)}`;
        const oneWayUs = link?.oneWayUs ?? this.#withinCentreUs;
        const loss = link?.loss ?? 0;
        this.#links.push({
          from,
          to,
          oneWayUs,
          bytesPerSecond: link?.bytesPerSecond,
          baseLoss: loss,
          loss,
          latency: 1,
          slowdowns: [],
          delays: core.streams.counted(`noise/${name}`),
          baseDelays: DelayTable.of(oneWayUs),
          lastSampleUs: Number.NEGATIVE_INFINITY,
          counter: 0,
          blockingPartitions: 0,
          activePartitions: 0,
          partitionStartUs: 0,
        });
      }
    }
  }

  carries(from: number, to: number): boolean {
    return (
      this.isCentrePowered(from) &&
      this.isCentrePowered(to) &&
      (from === to || (this.#link(from, to).blockingPartitions === 0 && !this.#isEitherIsolated(from, to)))
    );
  }

  connected(a: number, b: number): boolean {
    return this.carries(a, b) && this.carries(b, a);
  }

  isCentrePowered(centre: number): boolean {
    const node = this.#nodeAt[centre] ?? -1;
    return node < 0 ? this.#outagesOf(centre) === 0 : this.isNodePowered(node);
  }

  isNodePowered(node: number): boolean {
    return this.#nodeOutages[node] === 0;
  }

  nodeOnNetwork(node: number): boolean {
    return this.#nodeOutages[node] === 0 && this.#nodeIsolated[node] === 0;
  }

  nodesConnected(a: number, b: number): boolean {
    if (a === b) return this.isNodePowered(a);
    if (!this.nodeOnNetwork(a) || !this.nodeOnNetwork(b)) return false;
    return this.connected(this.#centreOfNode[a] as number, this.#centreOfNode[b] as number);
  }

  latencyUs(from: number, to: number): Micros {
    const link = this.#link(from, to);
    const { oneWayUs, delays, latency } = link;
    if (oneWayUs.kind === "constant") return Math.max(0, Math.round(latency * oneWayUs.value));
    const { now } = this.#core.sim;
    link.counter = link.lastSampleUs === now ? link.counter + 1 : 0;
    link.lastSampleUs = now;
    if (latency === 1) return link.baseDelays.us(delays.bits(now, link.counter));
    return Math.max(0, Math.round(latency * quantile(oneWayUs, delays.uniform(now, link.counter))));
  }

  isCut(from: number, to: number): boolean {
    return from !== to && (this.#link(from, to).activePartitions > 0 || this.#isEitherIsolated(from, to));
  }

  /** Returns the current latency and packet loss between two centres, or within one. */
  path(from: number, to: number): { readonly oneWayUs: Variate; readonly loss: number } {
    const { oneWayUs, latency, loss } = this.#link(from, to);
    return { oneWayUs: latency === 1 ? oneWayUs : scaled(oneWayUs, latency), loss };
  }

  /** Calls `listener` after each change to the power or the connectivity of a location. */
  onChange(listener: () => void): void {
    this.#changeListeners.push(listener);
  }

  roundTripLoss(a: number, b: number): number {
    const there = 1 - allLostProbability(this.#link(a, b).loss);
    const back = 1 - allLostProbability(this.#link(b, a).loss);
    return 1 - there * back;
  }

  bytesPerSecond(from: number, to: number): number | undefined {
    return this.#link(from, to).bytesPerSecond;
  }

  /**
   * Powers off a centre's network and control plane hosts. Its nodes are powered off separately by {@link
   * powerOffNode}.
   */
  powerOffCentre(centre: number): void {
    this.#centreOutages[centre] = this.#outagesOf(centre) + 1;
    this.#notifyChange();
  }

  /** Undoes one {@link powerOffCentre}. Returns true if the centre has power again. */
  powerOnCentre(centre: number): boolean {
    assert(this.#outagesOf(centre) > 0, "a centre is powered on only after it was powered off");
    this.#centreOutages[centre] = this.#outagesOf(centre) - 1;
    this.#notifyChange();
    return this.#outagesOf(centre) === 0;
  }

  /** Returns true if the node had power until now. */
  powerOffNode(node: number): boolean {
    return this.#count(this.#nodeOutages, node, 1) === 1;
  }

  /** Returns true if the node has power again. */
  powerOnNode(node: number): boolean {
    return this.#count(this.#nodeOutages, node, -1) === 0;
  }

  /** Isolates a node from its centre. Returns true if it was not isolated already. */
  isolateNode(node: number): boolean {
    return this.#count(this.#nodeIsolated, node, 1) === 1;
  }

  /** Returns true if the node is no longer isolated. */
  rejoinNode(node: number): boolean {
    return this.#count(this.#nodeIsolated, node, -1) === 0;
  }

  /** Drops all packets from one centre to another. */
  cut(from: number, to: number): void {
    const link = this.#link(from, to);
    if (link.blockingPartitions++ === 0) link.partitionStartUs = this.#core.sim.now;
    link.activePartitions++;
    this.#notifyChange();
  }

  /** Adds latency or packet loss to a link. The effects of several slowdowns multiply. */
  addSlowdown(from: number, to: number, slowdown: Slowdown): void {
    const link = this.#link(from, to);
    link.slowdowns.push(slowdown);
    applySlowdowns(link);
    this.#notifyChange();
  }

  /** Undoes one {@link addSlowdown}. */
  removeSlowdown(from: number, to: number, slowdown: Slowdown): void {
    const link = this.#link(from, to);
    const index = link.slowdowns.indexOf(slowdown);
    assert(index >= 0, "a slowdown is removed only after it was added");
    link.slowdowns.splice(index, 1);
    applySlowdowns(link);
    this.#notifyChange();
  }

  /**
   * Repairs one partition of a link. With `healRetransmission`, the TCP connections that survived the
   * partition are still in retransmission back-off, so the link carries traffic only from their next
   * retransmission. The first retransmission is 0.21 s after the start of the partition, and the interval
   * then doubles up to 27 s. A `link-restored` event marks the time at which traffic resumes.
   */
  heal(from: number, to: number): void {
    const { sim, model } = this.#core;
    const link = this.#link(from, to);
    assert(link.activePartitions > 0, "a link is repaired only after a partition");
    link.activePartitions--;
    this.#notifyChange();
    if (!model.network.healRetransmission || link.blockingPartitions > 1) {
      link.blockingPartitions--;
      return;
    }
    let wait = RETRANSMISSION_US;
    let at = link.partitionStartUs + wait;
    while (at < sim.now) {
      wait = Math.min(RETRANSMISSION_MAX_US, 2 * wait);
      at += wait;
    }
    sim.schedule(Math.ceil(at), sim.kinds["link-restored"], from * this.#locationCount + to);
  }

  /** Handles a `link-restored` event, which ends the TCP back-off that follows a repaired partition. */
  carriesAgain(linkIndex: number): void {
    const link = this.#links[linkIndex];
    assert(link !== undefined && link.blockingPartitions > 0, "a link-restored event follows a partition");
    link.blockingPartitions--;
  }

  #notifyChange(): void {
    for (const listener of this.#changeListeners) listener();
  }

  #count(counts: Int32Array, node: number, by: number): number {
    const count = (counts[node] as number) + by;
    assert(count >= 0, "a node is repaired only after it has failed");
    counts[node] = count;
    if (locationOfNode(this.#core.model, node) >= 0) this.#notifyChange();
    return count;
  }

  /** Whether one of two locations is a control plane node that is isolated from its centre. */
  #isEitherIsolated(a: number, b: number): boolean {
    const nodeA = this.#nodeAt[a] as number;
    const nodeB = this.#nodeAt[b] as number;
    return (nodeA >= 0 && this.#nodeIsolated[nodeA] !== 0) || (nodeB >= 0 && this.#nodeIsolated[nodeB] !== 0);
  }

  #outagesOf(centre: number): number {
    return this.#centreOutages[centre] as number;
  }

  #link(from: number, to: number): DirectedLink {
    return this.#links[
      (this.#centreAt[from] as number) * this.#locationCount + (this.#centreAt[to] as number)
    ] as DirectedLink;
  }
}

function applySlowdowns(link: DirectedLink): void {
  const isHealthy = link.slowdowns.length === 0;
  link.latency = link.slowdowns.reduce((product, { latency }) => product * latency, 1);
  link.loss = isHealthy
    ? link.baseLoss
    : 1 - link.slowdowns.reduce((delivered, { loss }) => delivered * (1 - loss), 1 - link.baseLoss);
}

/**
 * Returns the probability that every transmission is lost. It multiplies in a loop because the last bit of
 * `**` depends on the JavaScript engine's version.
 */
function allLostProbability(loss: number): number {
  let probability = 1;
  for (let i = 0; i < TRANSMISSIONS; i++) probability *= loss;
  return probability;
}
