/**
 * Finds the ground on which the chosen policy has won, which is either a gain in a metric or a fault of its rivals.
 *
 * Several criteria can each have removed a policy, but the answer names one. Users want to know whether to replace their
 * present policy, which is the baseline, so the metric by which the baseline lost is preferred.
 *
 * For example, `BestFit` uses 1 node where the baseline `default` uses 6, and `nodesUsedAtEnd` has removed `default`. The gain
 * is that ranking, with `BestFit` as `best` and `default` as `rival`. It is confirmed if their difference is significant.
 */
import type { RankedRow, Ranking } from "../../../base/metrics/ranking.ts";
import { isOf } from "../../../experiments/statistics/study-summary.ts";
import type { PolicyChoice, PolicyFault } from "./policy-choice.ts";

export interface Gain {
  readonly ranking: Ranking;
  /** The row of the chosen policy. */
  readonly best: RankedRow;
  readonly rival: RankedRow;
}

/**
 * Finds the metric by which the baseline lost, or else the last that removed a policy. If no metric did, it is the first
 * metric, provided that the chosen policy leads there too.
 */
export function gainOf({ chosen, steps }: PolicyChoice, rankings: readonly Ranking[]): Gain | undefined {
  // With `--survive`, the planned nodes are the ground, unless a metric was the first to remove a policy.
  const isDecidedByNodes =
    steps.some(({ merit }) => merit === "servers") && typeof steps[0]?.merit === "string";
  if (isDecidedByNodes) return undefined;

  const decisiveGains = steps.flatMap(({ merit, removed }) =>
    rankings
      .filter((ranking) => typeof merit !== "string" && isOf(merit, ranking))
      .flatMap((ranking) => gainOver(rowsOf(ranking, removed), ranking, chosen) ?? []),
  );
  const overBaseline = decisiveGains.find(({ rival }) => rival.isBaseline);
  return overBaseline ?? decisiveGains.at(-1) ?? leadIn(rankings[0], chosen);
}

/** Like {@link gainOf}, but a choice in which no criterion has removed a policy has no gain. */
export function decidingGainOf(choice: PolicyChoice, rankings: readonly Ranking[]): Gain | undefined {
  return choice.steps.length === 0 ? undefined : gainOf(choice, rankings);
}

/** Whether a statistical test supports the gain. A policy can also lose by being behind in each of a few runs. */
export function isConfirmed({ best, rival }: Gain): boolean {
  // A rival without a mean has a censored value, which needs no test.
  if (rival.mean === null) return true;
  // A row holds its difference from the baseline.
  if (rival.isBaseline) return best.difference?.significant === true;
  if (best.isBaseline) return rival.difference?.significant === true;
  return rival.isBehindBest || !rival.isAlwaysBehind;
}

/** Returns the last fault that ruled out a policy. It is no ground for a choice that a rival has no results. */
export function lastFault({ steps }: PolicyChoice): Exclude<PolicyFault, "finished"> | undefined {
  const faults = steps.map(({ merit }) => merit).filter((merit) => typeof merit === "string");
  const fault = faults.at(-1);
  // A policy that breaks more rules may do more work than the winner, which then cannot be said to do the most.
  if (isLessWork(fault) && faults.includes("isolation")) return "isolation";
  return fault === "finished" ? undefined : fault;
}

export function isLessWork(merit: unknown): boolean {
  return merit === "placement" || merit === "jobs" || merit === "work";
}

/** Returns the rows in the order of `names`. */
export function rowsOf({ rows }: Ranking, names: readonly string[]): RankedRow[] {
  return names.flatMap((name) => rows.find((row) => row.name === name) ?? []);
}

function leadIn(ranking: Ranking | undefined, chosen: readonly string[]): Gain | undefined {
  if (ranking === undefined || ranking.rows[0]?.name !== chosen[0]) return undefined;
  const losers = ranking.rows.filter(({ name, isBehindBest }) => isBehindBest && !chosen.includes(name));
  return gainOver(losers, ranking, chosen);
}

function gainOver(
  losers: readonly RankedRow[],
  ranking: Ranking,
  chosen: readonly string[],
): Gain | undefined {
  const [best] = rowsOf(ranking, chosen);
  const rival = losers.find(({ isBaseline }) => isBaseline) ?? losers[0];
  return best && rival && { ranking, best, rival };
}
