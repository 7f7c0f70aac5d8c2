/**
 * Ranks policies or variants by a metric, and decides which differences the runs support.
 *
 * Two questions are tested: whether a candidate differs from the baseline, and whether it is behind the best.
 * Each has its own family of paired tests with Holm's correction. If the caller ranks by several metrics in
 * order to report whichever differs, one family covers all of those metrics.
 */
import type { Metric } from "../../base/metrics/metric-table.js";
import type { RankedRow, Ranking, Tie } from "../../base/metrics/ranking.js";
import type { RunValue } from "../../base/metrics/replication.js";
import { worseFirst } from "../../base/metrics/run-values.js";
import { differenceProbability } from "./sign-flips.js";
import { CONFIDENCE, type Difference, holmCorrected, pairedDifference, pairsNeeded } from "./statistics.js";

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

/** The test of a paired difference. A Study uses the sign-flip test, as its primary.csv does. */
export type PairedTest = "t" | "signFlips";

export function rankAll(contests: readonly Contest[], test: PairedTest = "t"): Ranking[] {
  const fields = contests.map((contest) => fieldOf(contest, test));
  const toBaseline = fields.flatMap(({ entries }) => entries.flatMap((one) => one.toBaseline ?? []));
  const toBest = fields.flatMap(({ entries }) => entries.flatMap((one) => one.toBest ?? []));
  const significant = new Set([...significantOf(toBaseline), ...significantOf(toBest)]);
  const isSignificant = (pair: Pair | undefined): boolean => pair !== undefined && significant.has(pair);
  return fields.map(({ contest: { metric, of }, better, entries }) => {
    const [best] = entries;
    const rows = entries.map((entry): RankedRow => {
      const { candidate, isBaseline, mean, toBaseline: pair } = entry;
      // Between the baseline and the best, the test against the baseline decides, so that both answers agree.
      const deciding = isBaseline ? best?.toBaseline : best?.isBaseline === true ? pair : entry.toBest;
      const meanAtLeast = reachedMeanOf(candidate);
      const open = [deciding, pair].find((one) => one !== undefined && !isSignificant(one));
      const family = open === entry.toBest ? toBest : toBaseline;
      // The estimate of the runs that are needed holds only for the t-test.
      const tie = open && entry !== best && test === "t" && tieOf(metric, candidate, open, family.length);
      return {
        name: candidate.name,
        isBaseline,
        runs: candidate.runs.length,
        censored: candidate.runs.filter(({ censored }) => censored).length,
        mean,
        ...(mean === null && meanAtLeast !== null && { meanAtLeast }),
        worst: candidate.runs.toSorted(worseFirst(better))[0] ?? null,
        difference: pair === undefined ? null : { ...sizeOf(pair), significant: isSignificant(pair) },
        isBehindBest: entry !== best && isSignificant(deciding),
        ...(best && needsMoreNodes(metric, candidate, best.candidate) && { isAlwaysBehind: true }),
        ...(tie && { tie }),
      };
    });
    const { name, label, unit } = metric;
    return { metric: name, of, label, unit, better, comparisons: toBaseline.length, rows };
  });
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
  const { entries } = fieldOf(contest, "t");
  const pairs = entries.flatMap(({ toBaseline, toBest }) => [toBaseline ?? [], toBest ?? []].flat());
  const base = entries.find(({ isBaseline }) => isBaseline)?.mean ?? entries[0]?.mean ?? 0;
  return pairs.every(
    (pair) =>
      (pair.pValue ?? 0) * pairs.length < EARLY_LEVEL ||
      (sizeOf(pair).halfWidth ?? 0) <= precision * Math.abs(base),
  );
}

/** Returns the candidate with the worst mean. A candidate with a censored value is worse than any other. */
export function worstCandidate(metric: Metric, candidates: readonly Candidate[]): Candidate | undefined {
  const measured = candidates.filter(({ runs }) => runs.length > 0);
  return measured.sort((a, b) => bestFirst(directionOf(metric), meanOf(a), meanOf(b))).at(-1);
}

interface Pair {
  readonly candidates: readonly [base: Candidate, other: Candidate];
  readonly difference: Difference;
  readonly pValue: number | null;
}

interface Entry {
  readonly candidate: Candidate;
  readonly isBaseline: boolean;
  readonly mean: number | null;
  readonly toBaseline: Pair | undefined;
  readonly toBest: Pair | undefined;
}

function fieldOf(contest: Contest, test: PairedTest) {
  const better = directionOf(contest.metric);
  const [baseline] = contest.candidates;
  const sorted = contest.candidates
    .map((candidate) => ({ candidate, mean: meanOf(candidate) }))
    .sort(
      (a, b) =>
        bestFirst(better, a.mean, b.mean) ||
        bestFirst(better, reachedMeanOf(a.candidate), reachedMeanOf(b.candidate)),
    );
  const best = sorted[0]?.candidate;
  const entries = sorted.map(({ candidate, mean }): Entry => {
    const isBaseline = candidate === baseline;
    const toBest = isBaseline || best === baseline ? undefined : pairOf(best, candidate, test);
    return { candidate, isBaseline, mean, toBaseline: pairOf(baseline, candidate, test), toBest };
  });
  return { contest, better, entries };
}

function needsMoreNodes({ unit, better }: Metric, candidate: Candidate, best: Candidate): boolean {
  if (unit !== "nodes" || better !== "lower" || candidate.runs.length === 0) return false;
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
  return candidate.runs.some(({ censored }) => censored) ? null : reachedMeanOf(candidate);
}

/** Counts a censored value with its lower bound. */
function reachedMeanOf({ runs }: Candidate): number | null {
  return runs.length === 0 ? null : runs.reduce((sum, { value }) => sum + value, 0) / runs.length;
}

const NEGLIGIBLE = 0.01;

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

function pairOf(base: Candidate | undefined, other: Candidate, test: PairedTest): Pair | undefined {
  if (base === undefined || base === other) return undefined;
  const byReplication = ({ runs }: Candidate) => new Map(runs.map((run) => [run.replication, run]));
  const before = byReplication(base);
  const difference = pairedDifference(before, byReplication(other));
  if (difference.mean === null) return undefined;
  const pair = { candidates: [base, other], difference, pValue: difference.pValue } as const;
  if (test === "t" || difference.pValue === null) return pair;
  const differences = other.runs.flatMap(({ replication, value }) => {
    const paired = before.get(replication);
    return paired === undefined ? [] : [value - paired.value];
  });
  return { ...pair, pValue: differenceProbability(differences, difference.pValue) };
}

function significantOf(family: readonly Pair[]): Pair[] {
  const corrected = holmCorrected(family.map(({ pValue }) => pValue));
  return family.filter(
    ({ difference }, index) => difference.constant || (corrected[index] ?? 1) < 1 - CONFIDENCE,
  );
}

function sizeOf({ difference }: Pair): { mean: number; halfWidth: number | null } {
  const mean = difference.mean ?? 0;
  return { mean, halfWidth: difference.ci95High === null ? null : difference.ci95High - mean };
}
