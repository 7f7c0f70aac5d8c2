/** How long a request is under way between two centres, drawn from the lines' times, losses, and the costs of hops and rules. */

import type { Micros } from "../../base/units/time.js";
import type { Variate } from "../../base/units/variate.js";
import type { CounterBasedStream } from "../../engine/random.js";
import { quantile } from "../../engine/variates.js";
import { linkBetween } from "../../topology/topology.js";
import type { Model } from "../model.js";
import { hopsUs, proxyUs, RESENT_US } from "./rules/path-costs.js";

/** Quantiles kept of each line's times. */
const STEPS = 1024;

/** The draws of one request after another, in sequence. One that decides nothing is passed over, which costs nothing. */
export class RequestDraws {
  readonly #draws: CounterBasedStream;
  #nth = 0;
  #used = 0;

  constructor(draws: CounterBasedStream) {
    this.#draws = draws;
  }

  /** The `nth` request, from its first draw on. */
  begin(nth: number): void {
    this.#nth = nth;
    this.#used = 0;
  }

  next(): number {
    return this.#draws.uniform(this.#nth, this.#used++);
  }

  skip(): void {
    this.#used++;
  }

  /** True with this chance. */
  happens(chance: number): boolean {
    if (chance > 0 && chance < 1) return this.next() < chance;
    this.skip();
    return chance >= 1;
  }
}

/** One direction of a line. */
interface Line {
  readonly times: Float64Array;
  readonly loss: number;
}

export class WayTimes {
  readonly #centres: number;
  /** By (from, to): there and back. */
  readonly #lines: readonly (readonly [Line, Line])[];
  readonly #hopsUs: Micros;
  readonly #proxyUs: Micros;

  /** `services`: how many kube-proxy has rules for. */
  constructor({ topology, network }: Model, services: number) {
    const { centres, withinCentreUs } = topology;
    this.#centres = centres.length;
    const line = (from: number, to: number): Line => {
      if (from === to) return { times: timesOf(withinCentreUs), loss: 0 };
      const { oneWayUs, loss } = linkBetween(topology, from, to);
      return { times: timesOf(oneWayUs), loss };
    };
    this.#lines = centres.flatMap(({ id: from }) =>
      centres.map(({ id: to }) => [line(from, to), line(to, from)] as const),
    );
    this.#hopsUs = hopsUs(network.container?.mode);
    this.#proxyUs = proxyUs(network.proxyMode ?? "iptables", services);
  }

  /** There and back between nodes, with the rules that choose the pod. */
  tripUs(from: number, to: number, draws: RequestDraws): Micros {
    return this.lineUs(from, to, draws) + this.#hopsUs + this.#proxyUs;
  }

  /** There and back between centres, or within one. */
  lineUs(from: number, to: number, draws: RequestDraws): Micros {
    const lines = this.#lines[from * this.#centres + to];
    if (lines === undefined) return 0;
    const [there, back] = lines;
    if (from === to) return timeUs(there.times, draws) + timeUs(back.times, draws);
    const thereUs = timeUs(there.times, draws) + (draws.happens(there.loss) ? RESENT_US : 0);
    return thereUs + (timeUs(back.times, draws) + (draws.happens(back.loss) ? RESENT_US : 0));
  }
}

/** Quantiles to within one in 1024, since millions of them are asked for; a constant has one. The runs of a study share them. */
const known = new WeakMap<Variate, Float64Array>();

function timesOf(variate: Variate): Float64Array {
  let times = known.get(variate);
  if (times === undefined) {
    const steps = variate.kind === "constant" ? 1 : STEPS;
    times = Float64Array.from({ length: steps }, (_, step) => quantile(variate, (step + 0.5) / steps));
    known.set(variate, times);
  }
  return times;
}

function timeUs(times: Float64Array, draws: RequestDraws): Micros {
  if (times.length > 1) return times[Math.floor(draws.next() * times.length)] ?? 0;
  draws.skip();
  return times[0] ?? 0;
}
