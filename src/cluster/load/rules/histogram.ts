/**
 * A histogram of response times with logarithmic buckets. It is filled with whole distributions instead of
 * single requests.
 */
import {
  type Bin,
  binsOf,
  blend,
  type Durations,
  expectedUs,
  isEmpty,
  probabilityAbove,
  probabilityOf,
} from "../../network/rules/durations.ts";
import type { OutcomeTimes } from "../../network/rules/outcome.ts";
import type { ResponseTime } from "./queue.ts";
import { slowerThan, waitingProbability } from "./waiting.ts";

/** The upper bounds of the buckets start at 0.1 ms and grow by 20 % each. */
const FIRST_US = 100;
const GROWTH = 1.2;
const BUCKETS = 100;

const ENDS_US = new Float64Array(BUCKETS);
for (let i = 0, end = FIRST_US; i < BUCKETS; i++, end *= GROWTH) ENDS_US[i] = end;

/** The distribution of one queue's response times over the buckets. */
export interface ResponseDistribution {
  readonly meanUs: number;
  /**
   * `fractions[i]` is the fraction of requests in bucket `first + i`. `beyond` is the fraction that is slower
   * than the last of these buckets.
   */
  readonly first: number;
  readonly fractions: readonly number[];
  readonly beyond: number;
}

/**
 * Returns the distribution of response times for requests that all wait for a fixed backlog delay and are
 * then served as in an M/M/c queue. The durations in `time` are in µs.
 */
export function distributionOf(time: ResponseTime, servers: number, serviceUs: number): ResponseDistribution {
  const { mean, backlogDelay, utilisation } = time;
  const waiting = waitingProbability(servers, utilisation);
  let first = 0;
  while (first < BUCKETS && (ENDS_US[first] as number) <= backlogDelay) first++;
  const fractions: number[] = [];
  let slower = 1;
  for (let i = first; i < BUCKETS && slower > 1e-6; i++) {
    const beyond = slowerThan(
      ((ENDS_US[i] as number) - backlogDelay) / serviceUs,
      servers,
      utilisation,
      waiting,
    );
    fractions.push(slower - beyond);
    slower = beyond;
  }
  return { meanUs: mean, first, fractions, beyond: slower };
}

/** The times of some responses. Reading their mean is much cheaper than reading their distribution. */
export interface Responded {
  readonly meanUs: number;
  readonly spread: ResponseDistribution;
}

/** The times until an outcome succeeds, which must be possible. */
export class Successes implements Responded {
  readonly meanUs: number;
  readonly #durations: Durations;
  #spread: ResponseDistribution | undefined;

  constructor({ succeeds, fails }: OutcomeTimes) {
    this.#durations = isEmpty(fails) ? succeeds : blend([[1 / probabilityOf(succeeds), succeeds]]);
    this.meanUs = expectedUs(this.#durations);
  }

  get spread(): ResponseDistribution {
    this.#spread ??= distributionOfBins(binsOf(this.#durations), this.meanUs);
    return this.#spread;
  }
}

function distributionOfBins(all: readonly Bin[], meanUs: number): ResponseDistribution {
  const fractions: number[] = [];
  const fastestUs = Math.min(...all.map(({ minUs }) => minUs));
  let first = 0;
  while (first < BUCKETS && (ENDS_US[first] as number) < fastestUs) first++;
  let slower = 1;
  for (let i = first; i < BUCKETS && slower > 1e-6; i++) {
    const beyond = Math.min(slower, probabilityAbove(all, ENDS_US[i] as number));
    fractions.push(slower - beyond);
    slower = beyond;
  }
  return { meanUs, first, fractions, beyond: slower };
}

/** Returns the fraction of the requests that take longer than a time, interpolated like {@link ResponseTimes.quantileUs}. */
export function fractionAbove({ first, fractions, beyond }: ResponseDistribution, us: number): number {
  return fractions.reduce((sum, fraction, index) => {
    const end = ENDS_US[first + index] as number;
    return sum + fraction * Math.min(1, Math.max(0, (end - us) / (end - end / GROWTH)));
  }, beyond);
}

export class ResponseTimes {
  readonly #requests = new Float64Array(BUCKETS + 1);
  #total = 0;
  #sumUs = 0;

  get meanUs(): number | undefined {
    return this.#total > 0 ? this.#sumUs / this.#total : undefined;
  }

  /** Adds a number of requests whose response times have this distribution. */
  add(requests: number, { meanUs, first, fractions, beyond }: ResponseDistribution): void {
    if (requests <= 0) return;
    this.#total += requests;
    this.#sumUs += requests * meanUs;
    const buckets = this.#requests;
    for (let i = 0; i < fractions.length; i++)
      buckets[first + i] = (buckets[first + i] as number) + requests * (fractions[i] as number);
    buckets[BUCKETS] = (buckets[BUCKETS] as number) + requests * beyond;
  }

  /** Returns the `q` quantile, interpolated within its bucket, or undefined if there are no requests. */
  quantileUs(q: number): number | undefined {
    if (this.#total <= 0) return undefined;
    let left = q * this.#total;
    for (let i = 0; i < BUCKETS; i++) {
      const here = this.#requests[i] as number;
      const end = ENDS_US[i] as number;
      if (here >= left && here > 0) return end * (1 - (1 - 1 / GROWTH) * (1 - left / here));
      left -= here;
    }
    return ENDS_US[BUCKETS - 1];
  }
}
