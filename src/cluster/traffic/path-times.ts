/**
 * Samples round-trip times between centres from the links' delays and packet loss, plus the overhead of the
 * container network and kube-proxy.
 */

import type { Micros } from "../../base/units/time.js";
import type { Variate } from "../../base/units/variate.js";
import type { CounterBasedStream } from "../../engine/random.js";
import { quantile } from "../../engine/variates.js";
import { inSeries } from "../../topology/routing.js";
import type { ClusterCore } from "../core.js";
import { hopsUs, proxyUs, RETRANSMISSION_US } from "./rules/path-costs.js";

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
}

/** One direction of a link. */
interface LinkDirection {
  readonly times: Float64Array;
  readonly loss: number;
}

export class PathTimes {
  readonly #centres: number;
  /** The outbound and return direction for each pair of centres. */
  readonly #links: readonly (readonly [LinkDirection, LinkDirection])[];
  readonly #hopsUs: Micros;
  readonly #proxyUs: Micros;

  /** Takes the routes as they are now. */
  constructor(core: ClusterCore) {
    const { topology, network } = core.model;
    const { centres } = topology;
    this.#centres = centres.length;
    const direction = (from: number, to: number): LinkDirection => {
      const { oneWayUs, loss } = inSeries(core.network.route(from, to));
      return { times: timesOf(oneWayUs), loss };
    };
    this.#links = centres.flatMap(({ id: from }) =>
      centres.map(({ id: to }) => [direction(from, to), direction(to, from)] as const),
    );
    this.#hopsUs = hopsUs(network.container?.mode);
    this.#proxyUs = proxyUs(network.proxyMode ?? "iptables", core.store.services.length);
  }

  /** Samples a round trip between two nodes, including the container network and kube-proxy's rules. */
  tripUs(from: number, to: number, random: RequestRandom): Micros {
    return this.linkUs(from, to, random) + this.#hopsUs + this.#proxyUs;
  }

  /** Samples a round trip between two centres, or within one. */
  linkUs(from: number, to: number, random: RequestRandom): Micros {
    const directions = this.#links[from * this.#centres + to];
    if (directions === undefined) return 0;
    const [outbound, back] = directions;
    if (from === to) return timeUs(outbound.times, random) + timeUs(back.times, random);
    const outboundUs =
      timeUs(outbound.times, random) + (random.happens(outbound.loss) ? RETRANSMISSION_US : 0);
    return outboundUs + (timeUs(back.times, random) + (random.happens(back.loss) ? RETRANSMISSION_US : 0));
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
