/**
 * The current state of power and connectivity. Failures change it, and all components query it. Overlapping
 * failures are counted, so repairing one does not undo another.
 *
 * Failures act on links, and traffic uses paths. Without routing, the path between two centres is always their own link.
 */

import { assert } from "../../base/assert.ts";
import type { Slowdown } from "../../base/failures/fault-injector.ts";
import type { Micros } from "../../base/units/time.ts";
import { mean } from "../../engine/variates.ts";
import { inSeries, type Route, type Transmission } from "../../topology/routing.ts";
import { linkBetween } from "../../topology/topology.ts";
import type { ClusterCore, Network } from "../core.ts";
import { Hops } from "./hops.ts";
import { LinkState } from "./link-state.ts";
import { Routers } from "./routers.ts";
import {
  centreAt,
  externalLocation,
  locationCount,
  locationName,
  locationOfNode,
  nodeAt,
} from "./rules/locations.ts";
import {
  allLostProbability,
  nextRetransmissionUs,
  nextRoutedRetransmissionUs,
} from "./rules/retransmission.ts";

/** One direction of the traffic between two centres, or the traffic within one. */
interface Path {
  readonly index: number;
  readonly direct: LinkState;
  /** Whether the routers may choose other links. The provider's network outside the cluster has no detours. */
  readonly isRouted: boolean;
  /**
   * The links of the last route that worked in both directions. TCP measures no round trip in between, so its
   * retransmission timeout stays that of this route.
   */
  links: readonly LinkState[];
  transmission: Transmission;
  isSlowed: boolean;
  isCut: boolean;
  /** The number of interruptions that are active, or have ended but still wait for the next TCP retransmission. */
  blocks: number;
  /** When the first of them began, and the mean round trip until then. */
  blockedSinceUs: Micros;
  roundTripUs: Micros;
}

export class NetworkState implements Network {
  isRerouted = false;
  routesKey = "";
  hops: Hops;
  readonly #core: ClusterCore;
  /** The number of places that links connect: the centres, and then the provider's network if it exists. */
  readonly #endCount: number;
  readonly isolatedCentres: number[] = [];
  /** For each location (locations.ts), the end whose links it shares. */
  readonly #endAt: Int32Array;
  /** For each location, its node or -1. */
  readonly #nodeAt: Int32Array;
  readonly #paths: Path[] = [];
  readonly #routers: Routers | undefined;
  readonly #centreOutages: number[];
  readonly #nodeOutages: Int32Array;
  readonly #nodeIsolated: Int32Array;
  readonly #centreOfNode: Int32Array;
  readonly #changeListeners: (() => void)[] = [];

  constructor(core: ClusterCore) {
    const { model } = core;
    const { topology } = model;
    const external = externalLocation(model);
    const locations = Array.from({ length: locationCount(model) }, (_, location) => location);
    const ends = [...topology.centres.keys(), ...(external < 0 ? [] : [external])];
    this.#core = core;
    this.hops = new Hops(this, topology.centres.length);
    this.#endCount = ends.length;
    this.#endAt = Int32Array.from(locations, (location) => ends.indexOf(centreAt(model, location)));
    this.#nodeAt = Int32Array.from(locations, (location) => nodeAt(model, location));
    this.#routers = topology.routing && new Routers(core, topology.routing);
    this.#centreOutages = locations.map(() => 0);
    this.#nodeOutages = new Int32Array(topology.nodes.length);
    this.#nodeIsolated = new Int32Array(topology.nodes.length);
    this.#centreOfNode = Int32Array.from(topology.nodes, (node) => node.centre);
    for (const from of ends) {
      for (const to of ends) {
        // A provider runs control plane instances near every zone, so their latency is that within a centre.
        const isNear = from === to || from === external || to === external;
        const link = isNear
          ? { from, to, oneWayUs: topology.withinCentreUs, loss: 0 }
          : linkBetween(topology, from, to);
        const name = `link/${locationName(model, from)}/${locationName(model, to)}`;
        const direct = new LinkState(link, core.streams.counted(`noise/${name}`));
        this.#paths.push({
          index: this.#paths.length,
          direct,
          isRouted: !isNear && this.#routers !== undefined,
          links: [direct],
          transmission: inSeries([link]),
          isSlowed: false,
          isCut: false,
          blocks: 0,
          blockedSinceUs: 0,
          roundTripUs: 0,
        });
      }
    }
  }

  carries(from: number, to: number): boolean {
    return (
      this.isCentrePowered(from) &&
      this.isCentrePowered(to) &&
      (from === to || (this.#path(from, to).blocks === 0 && !this.#isEitherIsolated(from, to)))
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
    const { now } = this.#core.sim;
    let sumUs = 0;
    for (const link of this.#path(from, to).links) sumUs += link.sampleUs(now);
    return sumUs;
  }

  isCut(from: number, to: number): boolean {
    return from !== to && (this.#path(from, to).isCut || this.#isEitherIsolated(from, to));
  }

  /** Returns the current latency and packet loss between two centres, or within one. */
  path(from: number, to: number): Transmission {
    return this.#path(from, to).transmission;
  }

  isSlowed(a: number, b: number): boolean {
    return this.#path(a, b).isSlowed || this.#path(b, a).isSlowed;
  }

  route(from: number, to: number): Route {
    return this.#path(from, to).links.map(({ link }) => link);
  }

  /** Calls `listener` after each change to the power or the connectivity of a location. */
  onChange(listener: () => void): void {
    this.#changeListeners.push(listener);
  }

  roundTripLoss(a: number, b: number): number {
    const there = 1 - allLostProbability(this.path(a, b).loss);
    const back = 1 - allLostProbability(this.path(b, a).loss);
    return 1 - there * back;
  }

  bytesPerSecond(from: number, to: number): number | undefined {
    const known = this.route(from, to).flatMap(({ bytesPerSecond }) => bytesPerSecond ?? []);
    return known.length === 0 ? undefined : Math.min(...known);
  }

  /**
   * Powers off a centre's network and control plane hosts. Its nodes are powered off separately by {@link
   * powerOffNode}.
   */
  powerOffCentre(centre: number): void {
    this.#centreOutages[centre] = this.#outagesOf(centre) + 1;
    if (this.#outagesOf(centre) === 1) this.#routers?.failed(centre, centre);
    this.#updatePaths();
  }

  /** Undoes one {@link powerOffCentre}. Returns true if the centre has power again. */
  powerOnCentre(centre: number): boolean {
    assert(this.#outagesOf(centre) > 0, "a centre is powered on only after it was powered off");
    this.#centreOutages[centre] = this.#outagesOf(centre) - 1;
    if (this.#outagesOf(centre) === 0) this.#routers?.repaired(centre, centre);
    this.#updatePaths();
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

  /** Drops all packets on the link from one centre to another. */
  cut(from: number, to: number): void {
    const path = this.#path(from, to);
    if (path.isRouted && this.#isIntact(from, to)) this.#routers?.failed(from, to);
    path.direct.cuts++;
    this.#updatePaths();
  }

  /** Lets the router of `end` notice at once that its link to `other` has been cut. */
  loseCarrier(end: number, other: number): void {
    this.#routers?.lostCarrier(end, other);
  }

  /** Undoes one {@link cut}. */
  heal(from: number, to: number): void {
    const path = this.#path(from, to);
    assert(path.direct.cuts > 0, "a link is repaired only after a partition");
    path.direct.cuts--;
    if (path.isRouted && this.#isIntact(from, to)) this.#routers?.repaired(from, to);
    this.#updatePaths();
  }

  /** Adds latency or packet loss to a link. Routers do not react to that, unless it takes the link down. */
  addSlowdown(from: number, to: number, slowdown: Slowdown): void {
    if (takesDown(from, to, slowdown)) {
      this.cut(from, to);
      return;
    }
    const { direct } = this.#path(from, to);
    direct.addSlowdown(slowdown);
    this.#slowdownChanged(direct);
  }

  /** Undoes one {@link addSlowdown}. */
  removeSlowdown(from: number, to: number, slowdown: Slowdown): void {
    if (takesDown(from, to, slowdown)) {
      this.heal(from, to);
      return;
    }
    const { direct } = this.#path(from, to);
    direct.removeSlowdown(slowdown);
    this.#slowdownChanged(direct);
  }

  /** Handles a `route-change` event. Returns false if nothing has changed. */
  converge(): boolean {
    if (this.#routers?.converge() !== true) return false;
    this.#updatePaths();
    return true;
  }

  /** Handles a `link-restored` event, which ends the TCP back-off that follows an interruption. */
  carriesAgain(pathIndex: number): void {
    const path = this.#paths[pathIndex];
    assert(path !== undefined && path.blocks > 0, "a link-restored event follows a partition");
    path.blocks--;
  }

  #slowdownChanged(link: LinkState): void {
    for (const path of this.#paths) if (path.links.includes(link)) this.#setLinks(path, path.links);
    this.#notifyChange();
  }

  /** Brings the paths in line with the links, the power of transit centres and the routes. */
  #updatePaths(): void {
    const working = this.#paths.map((path) => this.#workingLinks(path));
    const resumed = this.#paths.filter(({ isCut, index }) => isCut && working[index] !== undefined);
    for (const path of this.#paths) {
      const links = working[path.index];
      if (links === undefined && !path.isCut) this.#block(path);
      path.isCut = links === undefined;
      if (links === undefined || working[this.#reverseOf(path).index] === undefined) continue;
      if (links.some((link, hop) => link !== path.links[hop])) this.#setLinks(path, links);
    }
    const detours = this.#paths.filter(({ links }) => links.length > 1);
    this.isRerouted = detours.some(({ isCut, direct }) => !isCut && direct.cuts > 0);
    this.routesKey = detours.map(({ links }) => links.map(({ link }) => [link.from, link.to])).join(" ");
    this.#notifyChange();
    for (const path of resumed) this.#unblock(path);
  }

  /** Returns the links along which packets are sent, or undefined if the packets do not arrive. */
  #workingLinks({ direct, isRouted }: Path): LinkState[] | undefined {
    const route = isRouted ? this.#routers?.route(direct.link.from, direct.link.to) : [direct.link];
    const links = route?.map(({ from, to }) => this.#path(from, to).direct);
    const works = ({ cuts, link }: LinkState, hop: number): boolean =>
      cuts === 0 && (hop === 0 || this.isCentrePowered(link.from));
    return links?.every(works) ? links : undefined;
  }

  #block(path: Path): void {
    if (path.blocks++ > 0) return;
    path.blockedSinceUs = this.#core.sim.now;
    path.roundTripUs = mean(path.transmission.oneWayUs) + mean(this.#reverseOf(path).transmission.oneWayUs);
  }

  /**
   * With `healRetransmission`, the TCP connections that survived the interruption are still in retransmission back-off,
   * so the path carries traffic only from their next retransmission. A `link-restored` event marks that time.
   */
  #unblock(path: Path): void {
    const { sim, model } = this.#core;
    if (!model.network.healRetransmission || path.blocks > 1) {
      path.blocks--;
      return;
    }
    const atUs = path.isRouted
      ? nextRoutedRetransmissionUs(path.blockedSinceUs, sim.now, path.roundTripUs)
      : nextRetransmissionUs(path.blockedSinceUs, sim.now);
    sim.schedule(atUs, sim.kinds["link-restored"], path.index);
  }

  #setLinks(path: Path, links: readonly LinkState[]): void {
    path.links = links;
    path.isSlowed = links.some(({ isSlowed }) => isSlowed);
    path.transmission = inSeries(links.map(({ transmission }) => transmission));
    this.hops = new Hops(this, this.#core.model.topology.centres.length);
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

  #isIntact(a: number, b: number): boolean {
    return this.#path(a, b).direct.cuts === 0 && this.#path(b, a).direct.cuts === 0;
  }

  #reverseOf({ direct: { link } }: Path): Path {
    return this.#path(link.to, link.from);
  }

  #path(from: number, to: number): Path {
    return this.#paths[(this.#endAt[from] as number) * this.#endCount + (this.#endAt[to] as number)] as Path;
  }
}

/** A link that loses every packet is down. The network inside a centre has no such state, and only loses them. */
function takesDown(from: number, to: number, { loss }: Slowdown): boolean {
  return loss === 1 && from !== to;
}
