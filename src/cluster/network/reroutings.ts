/** Reports each change of the route between two centres, and measures etcd's writes on the detour that lasted longest. */
import { type Measurement, measurement } from "../../base/metrics/metric-table.ts";
import { MILLISECOND, type Micros } from "../../base/units/time.ts";
import { listText } from "../../base/words.ts";
import { type Route, transitNames } from "../../topology/routing.ts";
import { type Link, linkBetween, type Topology } from "../../topology/topology.ts";
import type { ClusterCore, Network } from "../core.ts";
import { commitLatencies } from "../etcd/commit-latency.ts";

/** The route that replaces each link of the topology. */
type RouteTable = ReadonlyMap<Link, Route>;

export class Reroutings {
  readonly #core: ClusterCore;
  /** The last entry in the event log for each pair of centres. */
  readonly #logged = new Map<Link, string | undefined>();
  /** For each pair of centres whose connections are interrupted: since when packets pass again, if they do. */
  readonly #interrupted = new Map<
    Link,
    { readonly routedUs: Micros; readonly isDetour: boolean } | undefined
  >();
  /** For how long each set of detours has been in use while every centre could reach all others. */
  readonly #uses = new Map<string, { readonly routes: RouteTable; us: Micros }>();
  #current: { us: Micros } | undefined;
  #sinceUs: Micros = 0;

  constructor(core: ClusterCore) {
    this.#core = core;
  }

  networkChanged(): void {
    const { model, network } = this.#core;
    const { links } = model.topology;
    for (const link of links) {
      if (link.from > link.to) continue;
      const via = detourText(model.topology, network, link.from, link.to);
      this.#logRoute(link, via);
      this.#followInterruption(link, via !== undefined);
    }
    this.#account();
    this.#current = undefined;
    if (!network.isRerouted || !links.every(({ from, to }) => network.carries(from, to))) return;
    const routes = new Map(links.map((link) => [link, network.route(link.from, link.to)]));
    const use = this.#uses.getOrInsertComputed(network.routesKey, () => ({ routes, us: 0 }));
    this.#current = use;
  }

  metrics(): Measurement[] {
    this.#account();
    const { model } = this.#core;
    const [longest] = [...this.#uses.values()].sort((a, b) => b.us - a.us);
    // Each of several clusters measures its own etcd.
    if (longest === undefined || model.clusters !== undefined) return [];
    const routeOf = (from: number, to: number): Route =>
      longest.routes.get(linkBetween(model.topology, from, to)) ?? [];
    return commitLatencies(model, { routeOf, onlyLeader: true }).map(({ medianUs }) =>
      measurement("reroutedEtcdWriteLatency", "cluster", medianUs / MILLISECOND),
    );
  }

  #logRoute(link: Link, via: string | undefined): void {
    const { model, observer } = this.#core;
    const { centres } = model.topology;
    if (via !== this.#logged.get(link))
      observer.route(`${centres[link.from]?.name}-${centres[link.to]?.name}`, via);
    this.#logged.set(link, via);
  }

  #followInterruption(link: Link, isDetour: boolean): void {
    const { network, observer, sim } = this.#core;
    const { from, to } = link;
    // While repaired links return one by one, traffic can take a detour although no link is down.
    const route = this.#interrupted.get(link) ?? {
      routedUs: sim.now,
      isDetour: isDetour && network.isRerouted,
    };
    if (!network.connected(from, to)) {
      const isDown =
        network.isCut(from, to) ||
        network.isCut(to, from) ||
        ![from, to].every((end) => network.isCentrePowered(end));
      this.#interrupted.set(link, isDown ? undefined : route);
    } else if (this.#interrupted.delete(link)) observer.connectionsResumed(route.routedUs, route.isDetour);
  }

  #account(): void {
    const { now } = this.#core.sim;
    if (this.#current !== undefined) this.#current.us += now - this.#sinceUs;
    this.#sinceUs = now;
  }
}

/** Names the centres that carry the traffic between two others, or returns undefined if it uses their own link. */
export function detourText(topology: Topology, network: Network, a: number, b: number): string | undefined {
  const names = [network.route(a, b), network.route(b, a)].flatMap((route) => transitNames(topology, route));
  return names.length === 0 ? undefined : listText([...new Set(names)]);
}
