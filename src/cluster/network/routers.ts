/**
 * The links and centres that the routers between the centres use. Their view follows a failure or a repair only after the
 * timers of the routing protocol have run out. All routers share it, because an update spreads within milliseconds.
 */
import type { Micros } from "../../base/units/time.ts";
import { type Route, type Routing, shortestRoute } from "../../topology/routing.ts";
import type { ClusterCore } from "../core.ts";
import { carrierLossUs, lastMessageAgeUs, reconnectionUs, silentFailureUs } from "./convergence.ts";

interface Adjacency {
  isUsed: boolean;
  /** When `isUsed` changes next, or Infinity. */
  changesUs: Micros;
  withdrawnUs: Micros;
  /** Set if the last repair came before the routers noticed the failure, which they would have done at `expiresUs`. */
  unnoticed?: { readonly repairedUs: Micros; readonly expiresUs: Micros } | undefined;
}

/** A centre's adjacency with itself stands for transit through it, so `a` may equal `b` in the methods below. */
export class Routers {
  readonly #core: ClusterCore;
  readonly #routing: Routing;
  /** One for each direction of each link, at `from` × the number of centres + `to`. */
  readonly #adjacencies: readonly Adjacency[];

  constructor(core: ClusterCore, routing: Routing) {
    const { centres } = core.model.topology;
    this.#core = core;
    this.#routing = routing;
    this.#adjacencies = centres.flatMap(() =>
      centres.map(() => ({ isUsed: true, changesUs: Infinity, withdrawnUs: 0 })),
    );
  }

  /** Returns the route that packets are sent along, which may still contain a failed link. */
  route(from: number, to: number): Route | undefined {
    return shortestRoute(
      this.#core.model.topology,
      from,
      to,
      (link) =>
        this.#adjacency(link.from, link.to).isUsed &&
        (link.to === to || this.#adjacency(link.to, link.to).isUsed),
    );
  }

  /** Called when an intact link fails. Every protocol needs both directions, so it gives up both if one fails. */
  failed(a: number, b: number): void {
    for (const adjacency of this.#bothWays(a, b)) adjacency.changesUs = Infinity;
    const [atA, atB] = silentFailureUs(this.#routing, this.#random("failure", a, b));
    this.#notice(a, b, Math.min(atA, this.#runningTimerUs(a, b, atA)));
    this.#notice(b, a, Math.min(atB, this.#runningTimerUs(b, a, atB)));
  }

  lostCarrier(end: number, other: number): void {
    this.#notice(end, other, carrierLossUs(this.#routing));
  }

  /** Called when a link is intact again. An end that has not noticed the failure keeps using it. */
  repaired(a: number, b: number): void {
    const { now } = this.#core.sim;
    for (const adjacency of this.#bothWays(a, b)) {
      adjacency.unnoticed = adjacency.isUsed
        ? { repairedUs: now, expiresUs: adjacency.changesUs }
        : undefined;
      adjacency.changesUs = Infinity;
      if (adjacency.isUsed) continue;
      const unusedUs = now - adjacency.withdrawnUs;
      this.#changeAfter(adjacency, reconnectionUs(this.#routing, unusedUs, this.#random("repair", a, b)));
    }
  }

  /** Applies the changes that are due. Returns false if they have all been called off. */
  converge(): boolean {
    const { now } = this.#core.sim;
    const due = this.#adjacencies.filter(({ changesUs }) => changesUs <= now);
    for (const adjacency of due) {
      adjacency.isUsed = !adjacency.isUsed;
      adjacency.changesUs = Infinity;
      if (!adjacency.isUsed) adjacency.withdrawnUs = now;
    }
    return due.length > 0;
  }

  /**
   * Only a message restarts the timer. If a link fails again before one has passed, this returns what is left of the
   * previous failure's timer, and otherwise Infinity. `afterUs` is the time that a restarted timer would take.
   */
  #runningTimerUs(end: number, other: number, afterUs: Micros): Micros {
    const { now } = this.#core.sim;
    const { unnoticed } = this.#adjacency(end, other);
    const sentUs = now - lastMessageAgeUs(this.#routing, afterUs);
    return unnoticed !== undefined && sentUs < unnoticed.repairedUs
      ? Math.max(0, unnoticed.expiresUs - now)
      : Infinity;
  }

  /** An OSPF router tells all others that the link is down. A BGP router changes only its own routes. */
  #notice(end: number, other: number, afterUs: Micros): void {
    const affected =
      this.#routing.kind === "ospf" ? this.#bothWays(end, other) : [this.#adjacency(end, other)];
    for (const adjacency of affected) if (adjacency.isUsed) this.#changeAfter(adjacency, afterUs);
  }

  /** An earlier change stays as it is. */
  #changeAfter(adjacency: Adjacency, afterUs: Micros): void {
    const { sim } = this.#core;
    const atUs = sim.now + Math.round(afterUs);
    if (atUs >= adjacency.changesUs || !Number.isSafeInteger(atUs)) return;
    adjacency.changesUs = atUs;
    sim.schedule(atUs, sim.kinds["route-change"], 0);
  }

  /** Both directions of a link get the same numbers at one instant. */
  #random(purpose: string, a: number, b: number): () => number {
    const { sim, streams } = this.#core;
    const stream = streams.counted(`routing/${purpose}/${Math.min(a, b)}/${Math.max(a, b)}`);
    let nth = 0;
    return () => stream.uniform(sim.now, nth++);
  }

  #bothWays(a: number, b: number): Adjacency[] {
    return [this.#adjacency(a, b), this.#adjacency(b, a)];
  }

  #adjacency(from: number, to: number): Adjacency {
    return this.#adjacencies[from * this.#core.model.topology.centres.length + to] as Adjacency;
  }
}
