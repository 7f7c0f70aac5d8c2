/**
 * Simulates the Raft leader election experiments of the Raft paper and dissertation, and compares the results
 * with the published values.
 */

import { MILLISECOND } from "../../../src/base/units/time.ts";
import { RandomStreams } from "../../../src/engine/random.ts";
import { incompleteBeta } from "../../../src/engine/special-functions.ts";
import { simulateElection } from "./election.ts";
import { type PublishedRow, type PublishedSplit, splitSetting } from "./published.ts";
import { splitVoteProbability } from "./split-vote.ts";

/** The allowed relative deviation of the mean election time and of its upper quantile (`tail`). */
export interface Tolerance {
  readonly mean: number;
  readonly tail: number;
}

export interface StatisticCheck {
  readonly statistic: string;
  /** The published value in milliseconds. */
  readonly published: number;
  /**
   * The simulated value in milliseconds. It is Infinity if it depends on an election that did not finish
   * within the time limit.
   */
  readonly simulated: number;
  /** The tolerance, such as "8 %", or "above" if only a lower bound was published. */
  readonly rule: string;
  readonly pass: boolean;
}

export interface RowResult {
  readonly name: string;
  readonly trials: number;
  readonly checks: readonly StatisticCheck[];
}

export function checkRow(row: PublishedRow, trials: number, tolerance: Tolerance): RowResult {
  const samples = sampleMs(row, trials);
  const checks: StatisticCheck[] = [];
  if (row.meanMs !== undefined) {
    const mean = samples.reduce((sum, value) => sum + value, 0) / trials;
    checks.push(within("mean", row.meanMs, mean, tolerance.mean));
  }
  if (row.tail !== undefined) {
    const { fraction, ms } = row.tail;
    checks.push(within(`${fraction * 100} %`, ms, quantile(samples, fraction), tolerance.tail));
  }
  if (row.medianAboveMs !== undefined) {
    const published = row.medianAboveMs;
    const simulated = quantile(samples, 0.5);
    checks.push({ statistic: "median", published, simulated, rule: "above", pass: simulated > published });
  }
  return { name: row.name, trials, checks };
}

/** Returns the election durations in ascending order. */
function sampleMs(row: PublishedRow, trials: number): Float64Array {
  const streams = new RandomStreams(`raft-paper/${row.name}`);
  const samples = new Float64Array(trials);
  for (let trial = 0; trial < trials; trial++) {
    const { electedUs, announcedUs } = simulateElection(row.setting, streams, trial);
    samples[trial] = (row.until === "announced" ? announcedUs : electedUs) / MILLISECOND;
  }
  return samples.sort();
}

/**
 * Returns a quantile of sorted samples. It uses the nearest rank instead of interpolating, because samples
 * may be infinite.
 */
function quantile(samples: Float64Array, fraction: number): number {
  return samples[Math.max(0, Math.ceil(fraction * samples.length) - 1)] as number;
}

function within(statistic: string, published: number, simulated: number, tolerance: number): StatisticCheck {
  return {
    statistic,
    published,
    simulated,
    rule: `${tolerance * 100} %`,
    pass: Math.abs(simulated / published - 1) <= tolerance,
  };
}

export interface SplitResult {
  readonly name: string;
  readonly trials: number;
  readonly split: number;
  readonly formula: number;
  readonly published: number;
  readonly pass: boolean;
}

/**
 * The confidence level of the interval around the simulated split-vote rate. The probability from the
 * dissertation's formula must lie in that interval.
 */
const CONFIDENCE = 0.99;

export function checkSplit(split: PublishedSplit, trials: number): SplitResult {
  const { servers, alive, latency, published } = split;
  const name = `n=${servers} s=${alive} l=${latency}`;
  const streams = new RandomStreams(`raft-paper/split/${name}`);
  const setting = splitSetting(split);
  let count = 0;
  for (let trial = 0; trial < trials; trial++) {
    const { electedUs, terms } = simulateElection(setting, streams, trial);
    if (electedUs === Number.POSITIVE_INFINITY || terms > 1) count += 1;
  }
  const formula = splitVoteProbability(split);
  return { name, trials, split: count, formula, published, pass: isPlausible(count, trials, formula) };
}

/**
 * Whether `p` lies in the exact (Clopper-Pearson) confidence interval for `count` successes in `trials`,
 * which means that both tail probabilities exceed half the significance level.
 */
export function isPlausible(count: number, trials: number, p: number): boolean {
  const atLeast = count === 0 ? 1 : incompleteBeta(count, trials - count + 1, p);
  const atMost = count === trials ? 1 : 1 - incompleteBeta(count + 1, trials - count, p);
  const tail = (1 - CONFIDENCE) / 2;
  return atLeast > tail && atMost > tail;
}
