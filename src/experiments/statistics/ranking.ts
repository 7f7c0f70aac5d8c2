/**
 * Ranks policies or variants by a metric, and decides which differences the runs support.
 *
 * Two questions are tested: whether a candidate differs from the baseline, and whether it is behind the best. If the
 * caller ranks by several metrics in order to report whichever differs, the correction covers all of those metrics.
 */
import { present } from "../../base/assert.ts";
import type { Metric } from "../../base/metrics/metric-table.ts";
import type { RankedDifference, RankedRow, Ranking, Tie } from "../../base/metrics/ranking.ts";
import type { RunValue } from "../../base/metrics/replication.ts";
import { infiniteIn, repairWaitsIn, unrecoveredFirst } from "../../base/metrics/run-values.ts";
import type { Criterion } from "./choice.ts";
import { comparisonsAmong, isClearlyLower, testedDifference } from "./clearly-better.ts";
import {
  byPair,
  type Difference,
  meanInterval,
  pairedDifference,
  pairsNeeded,
  ROUNDING,
} from "./statistics.ts";

export interface Candidate {
  readonly name: string;
  readonly runs: readonly RunValue[];
}

/** The values of one metric. The first candidate is the baseline. */
export interface Contest {
  readonly metric: Metric;
  readonly of: string;
  readonly candidates: readonly Candidate[];
}

export function rankAll(contests: readonly Contest[]): Ranking[] {
  const fields = contests.map(fieldOf);
  const comparisons = comparisonsAmong(
    fields.flatMap(({ entries }) => entries.flatMap((one) => one.toBaseline ?? [])),
  );
  const isSignificant = (pair: Pair | undefined): boolean =>
    pair !== undefined && testedDifference(pair.difference, comparisons).significant;
  return fields.map(({ contest: { metric, of }, better, entries }) => {
    const [best] = entries;
    const rows = entries.map((entry): RankedRow => {
      const { candidate, isBaseline, mean, toBaseline: pair } = entry;
      // Between the baseline and the best, the test against the baseline decides, so that both answers agree.
      const deciding = isBaseline ? best?.toBaseline : best?.isBaseline === true ? pair : entry.toBest;
      const [infinite, untilRepair] = [infiniteIn(candidate.runs), repairWaitsIn(candidate.runs)];
      const meanAtLeast = reachedMeanOf(candidate);
      const interval = meanInterval(candidate.runs.map(({ value }) => value));
      const open = [deciding, pair].find((one) => one !== undefined && !isSignificant(one));
      const tie = open && entry !== best && tieOf(metric, candidate, open, comparisons);
      return {
        name: candidate.name,
        isBaseline,
        runs: candidate.runs.length,
        censored: candidate.runs.filter(({ censored }) => censored).length,
        ...(infinite > 0 && { infinite }),
        ...(untilRepair > 0 && { untilRepair }),
        mean,
        ...(mean !== null && interval && { halfWidth: interval.high - mean }),
        ...(mean === null && meanAtLeast !== null && { meanAtLeast }),
        worst: candidate.runs.toSorted(unrecoveredFirst(better))[0] ?? null,
        difference:
          pair === undefined ? null : { ...sizeOf(pair), ...testedDifference(pair.difference, comparisons) },
        isBehindBest: entry !== best && isSignificant(deciding),
        ...(best && isAlwaysBehind(metric, candidate, best.candidate) && { isAlwaysBehind: true }),
        ...(tie && { tie }),
      };
    });
    const { name, label, unit } = metric;
    const isExact = entries.every(({ candidate }) => hasExactValue(candidate));
    return { metric: name, of, label, unit, better, comparisons, ...(isExact && { isExact }), rows };
  });
}

/**
 * The criterion that prefers the best mean, for candidates that are given by name. It applies the tests of
 * {@link rankAll} to the best that remains. A censored candidate is behind any other, and one without values is not.
 * One that waits for the repair is behind any that always recovers, and behind one that clearly waits less often.
 */
export function bestMean<Merit>(
  merit: Merit,
  contest: Contest,
  comparisons: number,
): Criterion<string, Merit> {
  const byName = new Map(contest.candidates.map((one) => [one.name, one]));
  const named = (name: string): Candidate => byName.get(name) ?? { name, runs: [] };
  const sign = directionOf(contest.metric) === "lower" ? 1 : -1;
  return {
    merit,
    cost(name) {
      const candidate = named(name);
      if (repairWaitsIn(candidate.runs) > 0) return Number.MAX_VALUE * unrecoveredFraction(candidate);
      return sign * (meanOf(candidate) ?? sign * Number.POSITIVE_INFINITY);
    },
    isBehind(name, bestName) {
      const [candidate, best] = [named(name), named(bestName)];
      const pair =
        repairWaitsIn(best.runs) > 0
          ? pairOf(unrecoveredRuns(best), unrecoveredRuns(candidate))
          : pairOf(best, candidate);
      if (pair === undefined) return candidate.runs.some(isUnrecovered);
      const { significant } = testedDifference(pair.difference, comparisons);
      return significant || isAlwaysBehind(contest.metric, candidate, best);
    },
  };
}

/** The criterion that removes the candidates with an infinite value. They are behind even one that has only a lower bound. */
export function finiteValues<Merit>(merit: Merit, { candidates }: Contest): Criterion<string, Merit> {
  const infinite = new Set(candidates.flatMap(({ name, runs }) => (infiniteIn(runs) > 0 ? name : [])));
  return { merit, cost: (name) => Number(infinite.has(name)) };
}

/**
 * To stop as soon as a difference is significant would find one in far more than 5 % of the comparisons of equal
 * candidates. At this stricter level, the final test can keep its usual one (the Haybittle-Peto boundary).
 */
const EARLY_LEVEL = 0.001;

/**
 * Whether no further runs are needed: each difference that the ranking tests is beyond doubt, or its confidence interval
 * has a half-width of at most `precision` times the baseline's mean. More runs cannot settle a censored value.
 */
export function isSettled(contest: Contest, precision: number): boolean {
  const { entries } = fieldOf(contest);
  const pairs = entries.flatMap(({ toBaseline, toBest }) => [toBaseline ?? [], toBest ?? []].flat());
  const base = entries.find(({ isBaseline }) => isBaseline)?.mean ?? entries[0]?.mean ?? 0;
  return pairs.every(
    (pair) =>
      (pair.difference.pValue ?? 0) * pairs.length < EARLY_LEVEL ||
      (sizeOf(pair).halfWidth ?? 0) <= precision * Math.abs(base),
  );
}

/** Returns the candidate with the worst mean. A censored value is worse than any mean, and an infinite one is the worst. */
export function worstCandidate(metric: Metric, candidates: readonly Candidate[]): Candidate | undefined {
  const measured = candidates.filter(({ runs }) => runs.length > 0);
  return measured
    .sort(
      (a, b) =>
        infiniteFraction(a) - infiniteFraction(b) || bestFirst(directionOf(metric), meanOf(a), meanOf(b)),
    )
    .at(-1);
}

interface Pair {
  readonly candidates: readonly [base: Candidate, other: Candidate];
  readonly difference: Difference;
}

interface Entry {
  readonly candidate: Candidate;
  readonly isBaseline: boolean;
  readonly mean: number | null;
  readonly toBaseline: Pair | undefined;
  readonly toBest: Pair | undefined;
}

function fieldOf(contest: Contest) {
  const better = directionOf(contest.metric);
  const [baseline] = contest.candidates;
  const hasWaits = contest.candidates.some(({ runs }) => repairWaitsIn(runs) > 0);
  const standIn = hasWaits ? unrecoveredFraction : reachedMeanOf;
  const sorted = contest.candidates
    .map((candidate) => ({ candidate, mean: meanOf(candidate) }))
    .sort(
      (a, b) =>
        infiniteFraction(a.candidate) - infiniteFraction(b.candidate) ||
        bestFirst(better, a.mean, b.mean) ||
        bestFirst(better, standIn(a.candidate), standIn(b.candidate)),
    );
  const best = sorted[0]?.candidate;
  const entries = sorted.map(({ candidate, mean }): Entry => {
    const isBaseline = candidate === baseline;
    const toBest = isBaseline || best === baseline ? undefined : pairOf(best, candidate);
    return { candidate, isBaseline, mean, toBaseline: pairOf(baseline, candidate), toBest };
  });
  return { contest, better, entries };
}

/** The smallest difference between two single runs that counts, by unit. */
const RESOLUTIONS: Readonly<Record<string, number>> = { s: 1, share: 0.001 };

/** Whether a single run is clearly worse, as a metric's own value or, for a success rate, as the part that fails. */
export function isClearlyWorse({ name, unit, better }: Metric, value: number, other: number): boolean {
  const resolution = RESOLUTIONS[unit];
  if (name === "availability") return isClearlyLower(1 - other, 1 - value, resolution);
  return better === "lower"
    ? isClearlyLower(other, value, resolution)
    : isClearlyLower(value, other, resolution);
}

function isAlwaysBehind(metric: Metric, candidate: Candidate, best: Candidate): boolean {
  const [mean, least] = [meanOf(candidate), meanOf(best)];
  if (mean === null || least === null) return false;
  if (candidate.runs.length === 1 && best.runs.length === 1 && isClearlyWorse(metric, mean, least))
    return true;
  if (metric.unit !== "nodes" || metric.better !== "lower") return false;
  const most = best.runs.reduce((max, { value }) => Math.max(max, value), 0);
  // A mean over time falls just short of a whole number, because the nodes are empty at the start.
  return candidate.runs.every(({ value }) => Math.round(value) > Math.round(most) && value - most > 0.5);
}

function directionOf({ better }: Metric): Ranking["better"] {
  return better === "lower" ? "lower" : "higher";
}

function bestFirst(better: Ranking["better"], a: number | null, b: number | null): number {
  if (a === null || b === null) return Number(a === null) - Number(b === null);
  return better === "lower" ? a - b : b - a;
}

function meanOf(candidate: Candidate): number | null {
  return candidate.runs.some(isUnrecovered) ? null : reachedMeanOf(candidate);
}

/** Counts a censored value with its lower bound. A wait for the repair has none. */
function reachedMeanOf({ runs }: Candidate): number | null {
  if (runs.length === 0 || repairWaitsIn(runs) > 0) return null;
  return runs.reduce((sum, { value }) => sum + value, 0) / runs.length;
}

function isUnrecovered({ censored, untilRepair }: RunValue): boolean {
  return censored || untilRepair === true;
}

/** Has the value 1 for each run without a recovery, and 0 for the others. */
function unrecoveredRuns({ name, runs }: Candidate): Candidate {
  return {
    name,
    runs: runs.map((run) => ({
      replication: run.round ?? run.replication,
      value: Number(isUnrecovered(run)),
      censored: false,
    })),
  };
}

function unrecoveredFraction({ runs }: Candidate): number {
  return runs.length === 0 ? 1 : runs.filter(isUnrecovered).length / runs.length;
}

function infiniteFraction({ runs }: Candidate): number {
  return infiniteIn(runs) / (runs.length || 1);
}

/** A difference below this fraction does not matter, even if it is certain. */
export const NEGLIGIBLE = 0.01;

function tieOf({ unit }: Metric, candidate: Candidate, pair: Pair, comparisons: number): Tie | undefined {
  const { candidates, difference } = pair;
  if (difference.n < 2) return undefined;
  const isIdentical = difference.pValue === null;
  const other = candidates[candidates[0] === candidate ? 1 : 0];
  const largest = Math.max(Math.abs(difference.ci95Low ?? 0), Math.abs(difference.ci95High ?? 0));
  return {
    with: other.name,
    isIdentical,
    // Success rates of 99 % and 99.9 % are far apart.
    isNegligible: unit !== "share" && largest <= NEGLIGIBLE * Math.abs(meanOf(other) ?? 0),
    replications: isIdentical ? null : pairsNeeded(difference, comparisons),
  };
}

function pairOf(base: Candidate | undefined, other: Candidate): Pair | undefined {
  if (base === undefined || base === other) return undefined;
  const difference = pairedDifference(byPair(base.runs), byPair(other.runs));
  const { mean } = difference;
  if (mean === null || repairWaitsIn([...base.runs, ...other.runs]) > 0) return undefined;
  if (!hasExactValue(base) || !hasExactValue(other)) return { candidates: [base, other], difference };
  const constant = Math.abs(mean) > ROUNDING * Math.abs(meanOf(base) ?? 0);
  return {
    candidates: [base, other],
    difference: { ...difference, ci95Low: mean, ci95High: mean, constant },
  };
}

/** Runs that differ nevertheless reveal a policy with random numbers of its own. */
export function hasExactValue({ runs = [] }: { readonly runs?: readonly RunValue[] }): boolean {
  return runs.length > 0 && runs.every(({ isExact, value }) => isExact && value === runs[0]?.value);
}

function sizeOf({ difference }: Pair): Pick<RankedDifference, "mean" | "baselineMean" | "halfWidth"> {
  const { baselineMean, ci95High } = difference;
  const mean = present(difference.mean ?? undefined, "a pair has a mean");
  return { mean, baselineMean, halfWidth: ci95High === null ? null : ci95High - mean };
}
