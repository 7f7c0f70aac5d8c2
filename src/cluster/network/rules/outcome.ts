/**
 * The timeout rule. Each part of a request's path (a link, a queue, a DNS lookup, a call) has an outcome: it
 * succeeds or fails, after some time. The outcomes of consecutive parts add up, and a timeout applies to the sum.
 */

import { assert } from "../../../base/assert.ts";
import { type Micros, SECOND } from "../../../base/units/time.ts";
import {
  binsOf,
  blend,
  type Durations,
  expectedUs,
  fixed,
  isEmpty,
  probabilityAbove,
  probabilityOf,
  sum,
  untilEnded,
  upTo,
  type Weighted,
} from "./durations.ts";

/** The times until success and until failure. Their probabilities together sum to 1. */
export interface OutcomeTimes {
  readonly succeeds: Durations;
  readonly fails: Durations;
}

export type WeightedOutcome = readonly [weight: number, outcome: OutcomeTimes];

export const INSTANT: OutcomeTimes = { succeeds: fixed(0), fails: [] };
export const REFUSED: OutcomeTimes = failureAfter(0);

/** How long a client without a timeout is assumed to wait for a peer that sends nothing at all. */
export const SILENCE_US = 5 * SECOND;

export function successAfter(durations: Durations): OutcomeTimes {
  return { succeeds: durations, fails: [] };
}

export function failureAfter(us: Micros): OutcomeTimes {
  return { succeeds: [], fails: fixed(us) };
}

/** The second part starts when the first has succeeded. */
export function sequence(first: OutcomeTimes, second: OutcomeTimes): OutcomeTimes {
  if (first === INSTANT || second === INSTANT) return first === INSTANT ? second : first;
  return {
    succeeds: sum(first.succeeds, second.succeeds),
    fails: join(first.fails, sum(first.succeeds, second.fails)),
  };
}

/** The part happens `times` times in a row, unless it fails. */
export function repeated(times: number, outcome: OutcomeTimes): OutcomeTimes {
  if (times === 1) return outcome;
  const half = repeated(Math.floor(times / 2), outcome);
  return sequence(sequence(half, half), times % 2 === 1 ? outcome : INSTANT);
}

/** The parts run side by side until `count` have succeeded. If too few do, the whole fails with the last of them. */
export function fastestOf(count: number, parts: readonly OutcomeTimes[]): OutcomeTimes {
  assert(count <= parts.length, "no more parts are awaited than there are");
  if (count === 0 || parts.length === 1) return parts[count - 1] ?? INSTANT;
  const succeeds = untilEnded(
    count,
    parts.map((part) => part.succeeds),
  );
  const failedUs = parts.flatMap(({ fails }) => binsOf(fails).map(({ meanUs }) => meanUs));
  const fails = failedUs.length === 0 ? [] : fixed(Math.max(...failedUs), 1 - probabilityOf(succeeds));
  return { succeeds, fails };
}

/** One of the parts happens, with a probability in proportion to its weight. */
export function oneOf(parts: readonly WeightedOutcome[]): OutcomeTimes {
  const only = parts.length === 1 ? parts[0] : undefined;
  if (only !== undefined && only[0] > 0) return only[1];
  const weights = new Map<OutcomeTimes, number>();
  let total = 0;
  for (const [weight, outcome] of parts) {
    if (weight <= 0) continue;
    weights.set(outcome, (weights.get(outcome) ?? 0) + weight);
    total += weight;
  }
  if (weights.size < 2) return weights.keys().next().value ?? INSTANT;
  const successes: Weighted[] = [];
  const failures: Weighted[] = [];
  weights.forEach((weight, { succeeds, fails }) => {
    successes.push([weight / total, succeeds]);
    if (!isEmpty(fails)) failures.push([weight / total, fails]);
  });
  return { succeeds: blend(successes), fails: blend(failures) };
}

/** The part happens with this probability, and is skipped otherwise. */
export function sometimes(probability: number, outcome: OutcomeTimes): OutcomeTimes {
  return oneOf([
    [probability, outcome],
    [1 - probability, INSTANT],
  ]);
}

/** Whatever has not ended at the timeout fails then. */
export function withTimeout(outcome: OutcomeTimes, timeoutUs: number): OutcomeTimes {
  const { succeeds, fails } = outcome;
  const late = probabilityAbove(succeeds, timeoutUs) + probabilityAbove(fails, timeoutUs);
  if (late === 0) return outcome;
  return { succeeds: upTo(succeeds, timeoutUs), fails: join(upTo(fails, timeoutUs), fixed(timeoutUs, late)) };
}

/** A failed attempt is repeated at once, up to `retries` times. */
export function withRetries(attempt: OutcomeTimes, retries: number): OutcomeTimes {
  let { succeeds, fails } = attempt;
  if (retries === 0 || isEmpty(fails)) return attempt;
  for (let retry = 0; retry < retries; retry++) {
    succeeds = join(succeeds, sum(fails, attempt.succeeds));
    fails = sum(fails, attempt.fails);
  }
  return { succeeds, fails };
}

/** Returns the mean number of attempts that {@link withRetries} makes. */
export function meanAttempts(attempt: OutcomeTimes, retries: number): number {
  const failing = probabilityOf(attempt.fails);
  let attempts = 1;
  for (let retry = 0; retry < retries; retry++) attempts = 1 + failing * attempts;
  return attempts;
}

/** Returns the probability that the part fails or takes longer than the timeout. */
export function failureProbability({ succeeds, fails }: OutcomeTimes, timeoutUs = Infinity): number {
  return Math.min(1, probabilityOf(fails) + probabilityAbove(succeeds, timeoutUs));
}

/** Returns the mean time until the part has ended in either way. */
export function meanDurationUs({ succeeds, fails }: OutcomeTimes): number {
  return expectedUs(succeeds) + expectedUs(fails);
}

function join(first: Durations, second: Durations): Durations {
  if (isEmpty(first) || isEmpty(second)) return isEmpty(first) ? second : first;
  return blend([
    [1, first],
    [1, second],
  ]);
}
