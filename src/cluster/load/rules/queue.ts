/**
 * The queue of one pod as a fluid that settles at the formula's values: its number of requests x follows
 * dx/dt = arrivals − capacity × ρ(x), where ρ(x) is the utilisation at which an M/M/c queue holds x requests on average
 * (the pointwise stationary fluid flow approximation: Wang, Tipper and Banerjee 1996). So a steady load has the
 * response times of M/M/c, and an overload a queue that grows by what is too much.
 */
import { meanInSystem, slowerThan } from "./waiting.js";

/** What a queue does in one step. Requests are real numbers, as of a fluid. */
export interface QueueStep {
  /** Requests that left, served. */
  readonly served: number;
  /** Turned away because the queue was full. */
  readonly refused: number;
  /** Waiting or being served at the end. */
  readonly inSystem: number;
  /** served over what could have been, 0 to 1. */
  readonly utilisation: number;
}

/** Points of the table of ρ against x, over t = ρ / (1 − ρ) from `FIRST` on, each this much larger than the last. */
const FIRST = 1e-3;
const GROWTH = 1.04;
const POINTS = 560;

/** For pods that work on `servers` requests side by side; shared between them. */
export class QueueCurve {
  readonly servers: number;
  readonly #utilisation = new Float64Array(POINTS);
  readonly #inSystem = new Float64Array(POINTS);

  constructor(servers: number) {
    this.servers = servers;
    let t = FIRST;
    // The first point is 0.
    for (let i = 1; i < POINTS; i++, t *= GROWTH) {
      const utilisation = t / (1 + t);
      this.#utilisation[i] = utilisation;
      this.#inSystem[i] = meanInSystem(servers, utilisation);
    }
  }

  /** Utilisation at which so many requests are there on average. */
  utilisationAt(inSystem: number): number {
    return this.#solve(inSystem, 0);
  }

  /**
   * A step in which `arrivals` come and `capacity` requests could be served at most. `roomMax`: so many are let in;
   * Infinity: all. Every request is served, refused or still there.
   */
  step(inSystem: number, arrivals: number, capacity: number, roomMax: number): QueueStep {
    const all = inSystem + arrivals;
    if (capacity <= 0)
      return {
        served: 0,
        refused: Math.max(0, all - roomMax),
        inSystem: Math.min(all, roomMax),
        utilisation: 0,
      };
    // Implicit, so that steps may be far longer than a request takes: x' + capacity × ρ(x') = x + arrivals.
    const utilisation = this.#solve(all, capacity);
    // Whoever finds the queue full finds the servers busy: nobody is refused while there is capacity left.
    const served = Math.min(all, capacity, Math.max(capacity * utilisation, all - roomMax));
    const left = all - served;
    return { served, refused: Math.max(0, left - roomMax), inSystem: Math.min(left, roomMax), utilisation };
  }

  /** The ρ with L(ρ) + weight × ρ = sum. Both parts grow with ρ. */
  #solve(sum: number, weight: number): number {
    const utilisation = this.#utilisation;
    const inSystem = this.#inSystem;
    const valueAt = (i: number): number => (inSystem[i] as number) + weight * (utilisation[i] as number);
    if (sum <= 0) return 0;
    if (sum >= valueAt(POINTS - 1)) return 1;
    let low = 0;
    let high = POINTS - 1;
    while (high - low > 1) {
      const middle = (low + high) >>> 1;
      if (valueAt(middle) <= sum) low = middle;
      else high = middle;
    }
    const from = valueAt(low);
    const part = (sum - from) / (valueAt(high) - from);
    return (
      (utilisation[low] as number) + part * ((utilisation[high] as number) - (utilisation[low] as number))
    );
  }
}

/** What somebody meets who comes now. */
export interface QueueState {
  readonly curve: QueueCurve;
  readonly inSystem: number;
  /** Arrivals over capacity. */
  readonly load: number;
  readonly serviceUs: number;
  /** Share of the arrivals that found the queue full. */
  readonly refusedShare: number;
}

/** How long requests take that come to a queue in this state, in the unit of the service time. */
export interface ResponseTime {
  readonly mean: number;
  /** A wait that all have. */
  readonly waitForAll: number;
  /** Behind it they fare as in an M/M/c queue of this utilisation. */
  readonly utilisation: number;
  /** Share that takes longer than the limit asked for. */
  readonly late: number;
}

/**
 * `load`: arrivals over capacity now, above 1 in an overload. What stands in the queue beyond what chance alone would
 * keep there is a wait that all have; the rest is spread as in M/M/c.
 */
export function responseTime(
  curve: QueueCurve,
  inSystem: number,
  load: number,
  serviceTime: number,
  limit: number,
): ResponseTime {
  const { servers } = curve;
  const reached = curve.utilisationAt(inSystem);
  // With arrivals above capacity, chance moves the queue as much as with capacity and arrivals exchanged.
  const steady = load > 1 ? 1 / load : load;
  const random = Math.min(reached, steady, 0.999_999);
  const typical = random <= 0 ? 0 : meanInSystem(servers, random);
  const waitForAll = Math.max(0, ((inSystem - typical) * serviceTime) / servers);
  const spread = random <= 0 ? serviceTime : (typical * serviceTime) / (servers * random);
  const late = Number.isFinite(limit) ? slowerThan((limit - waitForAll) / serviceTime, servers, random) : 0;
  return { mean: waitForAll + spread, waitForAll, utilisation: random, late };
}
