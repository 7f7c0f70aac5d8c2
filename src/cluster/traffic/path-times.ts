/**
 * Keeps the network's paths as they were at one instant, so that requests can be sampled after the run. The time on a
 * lossy path is its outcome in `Hops`. On any other, it is just the path's delays, which are sampled directly because an
 * outcome does not tell times below 1 ms apart.
 */

import { present } from "../../base/assert.ts";
import { sumOf } from "../../base/units/lists.ts";
import type { Micros } from "../../base/units/time.ts";
import type { Variate } from "../../base/units/variate.ts";
import type { CounterBasedStream } from "../../engine/random.ts";
import { quantile } from "../../engine/variates.ts";
import type { ClusterCore } from "../core.ts";
import { type Durations, meanOfUs, quantileUs } from "../network/rules/durations.ts";
import { hopsUs, proxyUs } from "./rules/path-costs.ts";

/** The number of quantiles tabulated for each link's delay. */
const STEPS = 1024;

/**
 * Provides a separate sequence of random numbers for each sampled request. A number that cannot affect the
 * result is skipped without being computed, which keeps the later numbers of the sequence the same.
 */
export class RequestRandom {
  readonly #stream: CounterBasedStream;
  #request = 0;
  #used = 0;

  constructor(random: CounterBasedStream) {
    this.#stream = random;
  }

  /** Starts the sequence of the request with this index. */
  begin(request: number): void {
    this.#request = request;
    this.#used = 0;
  }

  next(): number {
    return this.#stream.uniform(this.#request, this.#used++);
  }

  skip(): void {
    this.#used++;
  }

  /** Returns true with the given probability. */
  happens(probability: number): boolean {
    if (probability > 0 && probability < 1) return this.next() < probability;
    this.skip();
    return probability >= 1;
  }

  /** Returns one of the items, with a probability in proportion to its fraction. */
  pick<Item extends { readonly fraction: number }>(items: readonly Item[]): Item | undefined {
    if (items.length < 2) {
      this.skip();
      return items[0];
    }
    let left = this.next() * sumOf(items, ({ fraction }) => fraction);
    for (const item of items) {
      left -= item.fraction;
      if (left < 0) return item;
    }
    return items.at(-1);
  }
}

interface Path {
  readonly there: Variate;
  readonly back: Variate;
  readonly isLossy: boolean;
  readonly keepAlive: Durations;
  readonly newConnection: Durations;
}

/** A request needs one round trip on a keep-alive connection, and two on a new one. */
type Trips = 1 | 2;

export class PathTimes {
  /** What the container network and kube-proxy's rules add to a round trip between two nodes. */
  readonly overheadUs: Micros;
  /** The entry points that pass a request on within its entry centre. */
  readonly proxyCount: number;
  readonly #paths: readonly (readonly Path[])[];

  constructor({ model, network, store }: ClusterCore) {
    const { container, proxyMode = "iptables", entryPoints = [] } = model.network;
    const pathOf = (from: number, to: number): Path => {
      const { outcome, isLossy } = network.hops.between(from, to, "keepAlive", true);
      return {
        there: network.hops.oneWayUs(from, to),
        back: network.hops.oneWayUs(to, from),
        isLossy,
        keepAlive: outcome.succeeds,
        newConnection: network.hops.between(from, to, "newConnection", true).outcome.succeeds,
      };
    };
    const { centres } = model.topology;
    this.#paths = centres.map((from) => centres.map((to) => pathOf(from.id, to.id)));
    this.overheadUs = hopsUs(container?.mode) + proxyUs(proxyMode, store.services.length);
    this.proxyCount = entryPoints.filter(({ kind }) =>
      ["loadBalancer", "passiveBalancer", "ingress"].includes(kind),
    ).length;
  }

  /** Samples the `nth` round trip of a request. On a lossy path, the first stands for all of them. */
  tripUs(from: number, to: number, nth: number, trips: Trips, random: RequestRandom): Micros {
    const { there, back, isLossy, keepAlive, newConnection } = this.#path(from, to);
    if (isLossy) return nth > 0 ? 0 : quantileUs(trips === 1 ? keepAlive : newConnection, random.next());
    let us = 0;
    for (const delay of [there, back]) {
      us += timeUs(timesOf(delay), random);
      // A direction between centres uses two random numbers, so that a seed keeps the results of earlier releases.
      if (from !== to) random.skip();
    }
    return us;
  }

  /** Samples all round trips of a request between two nodes. */
  exchangeUs(from: number, to: number, trips: Trips, random: RequestRandom): Micros {
    const us = this.tripUs(from, to, 0, trips, random);
    return (this.#path(from, to).isLossy ? us : trips * us) + trips * this.overheadUs;
  }

  /** Returns the mean time of all round trips of a request. The fraction `kept` uses keep-alive connections. */
  meanUs(from: number, to: number, kept: number, overheadUs = this.overheadUs): number {
    const { keepAlive, newConnection } = this.#path(from, to);
    return kept * meanOfUs(keepAlive) + (1 - kept) * meanOfUs(newConnection) + (2 - kept) * overheadUs;
  }

  #path(from: number, to: number): Path {
    return present(this.#paths[from]?.[to], "a request goes from one centre to another");
  }
}

/**
 * Caches a table of quantiles for each delay distribution, because millions of samples are needed. A table
 * has 1024 entries, or one for a constant. Runs that use the same distribution object share its table.
 */
const quantileTables = new WeakMap<Variate, Float64Array>();

function timesOf(variate: Variate): Float64Array {
  let times = quantileTables.get(variate);
  if (times === undefined) {
    const steps = variate.kind === "constant" ? 1 : STEPS;
    times = Float64Array.from({ length: steps }, (_, step) => quantile(variate, (step + 0.5) / steps));
    quantileTables.set(variate, times);
  }
  return times;
}

function timeUs(times: Float64Array, random: RequestRandom): Micros {
  if (times.length > 1) return times[Math.floor(random.next() * times.length)] ?? 0;
  random.skip();
  return times[0] ?? 0;
}
