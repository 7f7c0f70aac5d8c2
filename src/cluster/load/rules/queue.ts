/**
 * Models a pod's request queue without simulating individual requests, using the pointwise stationary fluid
 * flow approximation (Wang, Tipper and Banerjee 1996).
 *
 * The number of requests x follows dx/dt = arrivals − capacity × ρ(x), where ρ(x) is the utilisation at which
 * an M/M/c queue holds x requests on average. A steady load therefore has the response times of M/M/c, and
 * under overload the queue grows at the excess rate.
 */
import { fullProbability, meanInSystem, slowerThan } from "./waiting.ts";

/** The result of one step. Request counts are real numbers, because the model is a fluid. */
export interface QueueStep {
  /** The requests that were completed. */
  readonly served: number;
  /** The requests that were refused because the queue was full. */
  readonly refused: number;
  /** The requests queued or in service at the end of the step. */
  readonly inSystem: number;
  /** The fraction of the capacity that was used, from 0 to 1. */
  readonly utilisation: number;
}

/**
 * The lookup table maps the mean number of requests in a queue to its utilisation ρ. Its points are spaced
 * geometrically in t = ρ / (1 − ρ), which starts at `FIRST` and grows by the factor `GROWTH`.
 */
const FIRST = 1e-3;
const GROWTH = 1.04;
const POINTS = 560;
/** Random refusals that are rarer than this are left out. */
const RANDOM_REFUSALS_MIN = 1e-6;

/**
 * A lookup table between the utilisation and the mean number of requests in a pod that processes `servers`
 * requests concurrently. All pods with the same `servers` share one instance.
 */
export class QueueCurve {
  readonly servers: number;
  readonly #utilisation = new Float64Array(POINTS);
  readonly #inSystem = new Float64Array(POINTS);
  /** The last result of {@link randomRefusals}. Identical pods ask for the same one. */
  #refusals = { load: 0, inSystemMax: 0, fraction: 0 };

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

  /** Returns the utilisation at which the queue holds `inSystem` requests on average. */
  utilisationAt(inSystem: number): number {
    return this.#solve(inSystem, 0);
  }

  /**
   * Simulates one step in which `arrivals` new requests arrive and at most `capacity` requests can be served.
   * `inSystemMax` is the most requests that the pod can hold, and may be Infinity. Afterwards, each request
   * has been served, has been refused, or is still in the pod.
   */
  step(inSystem: number, arrivals: number, capacity: number, inSystemMax: number): QueueStep {
    const all = inSystem + arrivals;
    if (capacity <= 0)
      return {
        served: 0,
        refused: Math.max(0, all - inSystemMax),
        inSystem: Math.min(all, inSystemMax),
        utilisation: 0,
      };
    // Use the implicit Euler method, which stays stable with steps much longer than a request. It solves x' +
    // capacity × ρ(x') = x + arrivals, where x and x' are the requests in the pod before and after the step.
    const utilisation = this.#solve(all, capacity);
    // A full queue implies busy servers, so no request is refused while capacity is left.
    const served = Math.min(all, capacity, Math.max(capacity * utilisation, all - inSystemMax));
    const left = all - served;
    return {
      served,
      refused: Math.max(0, left - inSystemMax),
      inSystem: Math.min(left, inSystemMax),
      utilisation,
    };
  }

  /**
   * {@link step} refuses only what exceeds the capacity, but random bursts also fill a short queue at a lower load.
   * Returns the fraction of the served requests that must count as refused for the throughput to be that of M/M/c/K.
   */
  randomRefusals(load: number, inSystemMax: number): number {
    if (load <= 0 || !Number.isFinite(load + inSystemMax)) return 0;
    if (load !== this.#refusals.load || inSystemMax !== this.#refusals.inSystemMax) {
      const fraction = 1 - Math.max(1, load) * (1 - fullProbability(this.servers, load, inSystemMax));
      this.#refusals = { load, inSystemMax, fraction: fraction < RANDOM_REFUSALS_MIN ? 0 : fraction };
    }
    return this.#refusals.fraction;
  }

  /**
   * Solves L(ρ) + weight × ρ = sum for the utilisation ρ, where L(ρ) is the mean number of requests in the
   * queue. Both terms increase with ρ, so a binary search works.
   */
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

/** The state of a queue as an arriving request finds it. */
export interface QueueState {
  readonly curve: QueueCurve;
  readonly inSystem: number;
  /** The ratio of arrivals to capacity. */
  readonly load: number;
  readonly serviceUs: number;
  /** The part of `serviceUs` in which a request holds its place while it waits for blocking calls. */
  readonly blockedUs?: number;
  /** The fraction of arrivals that found the queue full. */
  readonly refusedFraction: number;
}

/** The response time of requests that arrive at a queue, in the same unit as the service time. */
export interface ResponseTime {
  readonly mean: number;
  /** The time that every request waits for the queue's backlog to be served. */
  readonly backlogDelay: number;
  /** After the backlog delay, requests behave as in an M/M/c queue with this utilisation. */
  readonly utilisation: number;
  /** The fraction of requests that take longer than the `limit` that was passed to {@link responseTime}. */
  readonly late: number;
}

/**
 * Returns the response time of a request that finds `inSystem` requests in the pod. `load` is the current
 * ratio of arrivals to capacity, and exceeds 1 under overload. Queued requests beyond what random fluctuation
 * explains form a backlog, which delays every request equally. The rest of the response time is distributed
 * as in an M/M/c queue.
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
  // Under overload, the queue fluctuates as much as it would with arrivals and capacity swapped.
  const steady = load > 1 ? 1 / load : load;
  const random = Math.min(reached, steady, 0.999_999);
  const typical = random <= 0 ? 0 : meanInSystem(servers, random);
  const backlogDelay = Math.max(0, ((inSystem - typical) * serviceTime) / servers);
  const spread = random <= 0 ? serviceTime : (typical * serviceTime) / (servers * random);
  const late = Number.isFinite(limit) ? slowerThan((limit - backlogDelay) / serviceTime, servers, random) : 0;
  return { mean: backlogDelay + spread, backlogDelay, utilisation: random, late };
}
