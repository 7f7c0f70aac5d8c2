/** Collects the values that a comparison reports for each policy, and from which the choice is explained. */
import { PENDING_METRIC } from "../../../experiments/statistics/placed-work.ts";
import { isMissed } from "../../judgement/judge.ts";
import { judgePolicy } from "../../judgement/judge-scenario.ts";
import { REASONS } from "../../judgement/reasons.ts";
import type { MetricSummary, ScenarioResults } from "../../scenario-results.ts";
import { resultsOfPolicy } from "./planned-results.ts";
import { type SlowestRecovery, slowestRecoveryOf } from "./policy-harms.ts";
import { needOf, type PolicyNeed } from "./policy-needs.ts";
import { type UserWait, userWaits } from "./user-waits.ts";

/** `--json` prints these as `answer.choice.figures`, so the keys are released. */
export interface PolicyFigures {
  readonly policy: string;
  /** An objective counts once, under however many failures it is missed. */
  readonly missedObjectives: number;
  /** Whether it misses them only because its runs were too short. */
  readonly isUndecided: boolean;
  /** Whether an objective, or a failure that it names, was not tested. */
  readonly hasUntested: boolean;
  /** It is null without failures or traffic. */
  readonly slowest: SlowestRecovery | null;
  /** Set with `--survive`. */
  readonly need?: PolicyNeed | undefined;
  /** This and the next three are means over the runs that are ranked. They are null if nothing was measured. */
  readonly successRate: number | null;
  readonly pendingPods: number | null;
  readonly completedJobs: number | null;
  readonly podWaitSeconds: number | null;
  /** The user with the longest mean wait, if the jobs have users. */
  readonly worstUser?: UserWait;
}

/** `summary` covers the runs that are ranked. */
export function collectFigures(
  results: ScenarioResults,
  summary: readonly MetricSummary[],
  policy: string,
): PolicyFigures {
  const clusterRows = summary.filter((row) => row.policy === policy && row.of === "cluster");
  const meanOf = (metric: string): number | null =>
    clusterRows.find((row) => row.metric === metric)?.mean ?? null;
  const misses = results.objectives.filter((verdict) => verdict.policy === policy && isMissed(verdict));
  const { result, reasons } = judgePolicy(resultsOfPolicy(results, policy), policy);
  const [worstUser] = userWaits({ summary }, policy);
  return {
    policy,
    ...(worstUser && { worstUser }),
    missedObjectives: new Set(misses.map(({ objective }) => JSON.stringify(objective))).size,
    // Longer runs would not decide an objective whose failure shares its runs with another.
    isUndecided: result === "undecided" && reasons[0]?.kind !== "sharedRuns",
    hasUntested: reasons.some(({ kind }) => REASONS[kind].result === "untested"),
    slowest: slowestRecoveryOf(results, policy),
    need: needOf(results, policy),
    successRate: meanOf("availability"),
    pendingPods: meanOf(PENDING_METRIC),
    completedJobs: meanOf("jobsCompleted"),
    podWaitSeconds: meanOf("schedulingWaitMean"),
  };
}

export function figuresOf(
  policy: string | undefined,
  choice: { readonly figures: readonly PolicyFigures[] },
): PolicyFigures | undefined {
  return choice.figures.find((figures) => figures.policy === policy);
}
