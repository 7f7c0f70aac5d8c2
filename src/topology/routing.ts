/** The routing between centres: its settings, the choice of a detour, and the delay and loss along it. */
import type { Micros } from "../base/units/time.ts";
import type { Variate } from "../base/units/variate.ts";
import { mean, quantile } from "../engine/variates.ts";
import { type Link, linkBetween, type Topology } from "./topology.ts";

/** Two routers send each other a message at every interval, and give the link up if none arrives within the timeout. */
export interface Liveness {
  readonly intervalUs: Micros;
  readonly timeoutUs: Micros;
}

export type Routing =
  /** Every change of a link takes effect after this time. */
  | { readonly kind: "convergence"; readonly timeUs: Variate }
  | { readonly kind: "ospf"; readonly hello: Liveness; readonly bfd?: Liveness }
  | {
      readonly kind: "bgp";
      readonly keepalive: Liveness;
      readonly connectRetryUs: Micros;
      readonly bfd?: Liveness;
    };

/** The links that a packet crosses, in order. */
export type Route = readonly Link[];

/**
 * Returns the direct link if it is usable, and otherwise the detour with the lowest mean delay (Dijkstra's algorithm).
 * Among equal ones, that with fewer links wins, and then the order of the centres. Returns undefined if none remains.
 */
export function shortestRoute(
  topology: Topology,
  from: number,
  to: number,
  isUsable: (link: Link) => boolean,
): Route | undefined {
  const direct = linkBetween(topology, from, to);
  if (isUsable(direct)) return [direct];
  const best = new Map<number, Route>([[from, []]]);
  const open = new Set(topology.centres.filter(({ id, transit }) => id === from || transit !== false));
  for (;;) {
    const [nearest] = [...open]
      .flatMap((centre) => {
        const route = best.get(centre.id);
        return route === undefined ? [] : { centre, route };
      })
      .sort((a, b) => compareRoutes(a.route, b.route));
    if (nearest === undefined) return best.get(to);
    open.delete(nearest.centre);
    for (const link of topology.links) {
      if (link.from !== nearest.centre.id || !isUsable(link)) continue;
      const [route, known] = [[...nearest.route, link], best.get(link.to)];
      if (known === undefined || compareRoutes(route, known) < 0) best.set(link.to, route);
    }
  }
}

function compareRoutes(a: Route, b: Route): number {
  return meanDelayUs(a) - meanDelayUs(b) || a.length - b.length;
}

/** Whether routers could connect two centres although the `failed` links are down in at least one direction. */
export function hasRoute(
  topology: Topology,
  from: number,
  to: number,
  failed: readonly Pick<Link, "from" | "to">[],
): boolean {
  const isUsable = (link: Link): boolean =>
    !failed.some((one) => [one.from, one.to].every((end) => end === link.from || end === link.to));
  return shortestRoute(topology, from, to, isUsable) !== undefined;
}

/** The names of the centres between the ends of a route. */
export function transitNames({ centres }: Topology, route: Route): string[] {
  return route.slice(1).map(({ from }) => centres[from]?.name ?? "");
}

export function meanDelayUs(route: Route): number {
  return route.reduce((sum, { oneWayUs }) => sum + mean(oneWayUs), 0);
}

export type Transmission = Pick<Link, "oneWayUs" | "loss">;

/** The number of values that stand for a sum of random delays. */
const SUM_VALUES = 256;
/** An odd number whose first powers, modulo 256, order the values almost without correlation. */
const STRIDE = 101;

/** Returns the delay and the loss of links that a packet crosses one after the other. */
export function inSeries(links: readonly Transmission[]): Transmission {
  const [first, second] = links;
  if (first !== undefined && second === undefined) return { oneWayUs: first.oneWayUs, loss: first.loss };
  return {
    oneWayUs: sumOf(links.map(({ oneWayUs }) => oneWayUs)),
    loss: 1 - links.reduce((delivered, { loss }) => delivered * (1 - loss), 1),
  };
}

/** The delays are independent, so the quantiles of each are added in another order (a rank-1 lattice). */
function sumOf(delays: readonly Variate[]): Variate {
  if (delays.every(({ kind }) => kind === "constant"))
    return { kind: "constant", value: delays.reduce((sum, delay) => sum + mean(delay), 0) };
  const values = Array.from({ length: SUM_VALUES }, (_, index) => {
    let [sum, step] = [0, index];
    for (const delay of delays) {
      sum += quantile(delay, (step + 0.5) / SUM_VALUES);
      step = (step * STRIDE) % SUM_VALUES;
    }
    return sum;
  });
  return { kind: "empirical", values: values.sort((a, b) => a - b) };
}
