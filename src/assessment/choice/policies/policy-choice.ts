/** Chooses among the policies of a comparison, and collects the figures that are shown for each of them. */
import type { ConditionRow } from "../../../base/metrics/conditions.js";
import { isJobMetric } from "../../../base/metrics/job-metrics.js";
import { METRICS } from "../../../base/metrics/metric-table.js";
import type { MetricRef, Ranking } from "../../../base/metrics/ranking.js";
import { contestOf } from "../../../experiments/results/rankings.js";
import {
  type Choice,
  chooseByCriteria,
  measured,
  meetingObjectives,
} from "../../../experiments/statistics/choice.js";
import {
  isClearlyLower,
  WORST_RTO_RESOLUTION_SECONDS,
} from "../../../experiments/statistics/clearly-better.js";
import { failureOfRun } from "../../../experiments/statistics/failure-runs.js";
import {
  completingAsMany,
  PENDING_METRIC,
  type PendingRisk,
  pendingRisk,
  placingAsMuch,
  workingAsMuch,
} from "../../../experiments/statistics/placed-work.js";
import { bestMean } from "../../../experiments/statistics/ranking.js";
import { isOf } from "../../../experiments/statistics/study-summary.js";
import type { Survival } from "../../../outages/survivals.js";
import type { FailureOutcome, RecoveryRow } from "../../../outages/types.js";
import { brokenRulesIn } from "../../judgement/isolation.js";
import { fails, isMissed } from "../../judgement/judge.js";
import { judgePolicy } from "../../judgement/judge-scenario.js";
import { REASONS } from "../../judgement/reasons.js";
import { isJobFailure } from "../../judgement/run-conditions.js";
import { resultsUnder, type ScenarioResults } from "../../scenario-results.js";
import type { PolicyWeakness } from "../loss-trials.js";
import { resultsOfPolicy } from "./planned-results.js";
import { costOfNeed, type PolicyNeed } from "./policy-needs.js";
import { type UserWait, userWaits } from "./user-waits.js";

/** Why a policy is ruled out, apart from the mean of a metric. */
export type PolicyFault =
  | "finished"
  | "placement"
  | "jobs"
  | "work"
  | "objectives"
  | "isolation"
  | "failedJobs"
  | "podProblems"
  | "recovery"
  | "survival"
  | "servers";

export interface PolicyChoice extends Choice<string, PolicyFault | MetricRef> {
  /** In the order of `ranked`. */
  readonly figures: readonly PolicyFigures[];
  /** If fairness decided: a policy whose mean wait is clearly shorter than that of the chosen one. */
  readonly quicker?: string | undefined;
  /** Set if even the worst-served user waits less with `quicker`. */
  readonly isFairByDelay?: true;
  readonly risk?: PendingRisk | undefined;
  /** Those of `chosen` that the verdict says to choose. A summary sets this. */
  readonly recommended?: readonly string[];
  /** The best policy, if it plans with the actual run times. */
  readonly clairvoyant?: string | undefined;
  /** Whether a failure occurred in the runs that are ranked. */
  readonly hasFailures?: boolean;
  readonly challenge?: PolicyChallenge;
}

/** What the other losses of the scenario's kinds have shown. */
export interface PolicyChallenge {
  readonly survivals: readonly Survival[];
  /** The policies whose `slowest` covers them. */
  readonly policies: readonly string[];
  readonly weakness: PolicyWeakness | undefined;
  readonly untried: { readonly policy: string; readonly error: string } | undefined;
}

export interface PolicyFigures {
  readonly policy: string;
  readonly missedObjectives: number;
  /** Whether it misses them only because its runs were too short. */
  readonly isUndecided: boolean;
  /** Whether an objective, or a failure that it names, was not tested. */
  readonly hasUntested: boolean;
  /** The slowest recovery of any Service, under any covered failure and in any run. It is null without failures or traffic. */
  readonly slowest:
    | (RecoveryRow & { readonly failure: string; readonly isOtherLoss?: true; readonly isSampled?: true })
    | null;
  readonly need?: PolicyNeed | undefined;
  /** These are means over the runs that are ranked. They are null if nothing was measured. */
  readonly successRate: number | null;
  readonly pendingPods: number | null;
  readonly completedJobs: number | null;
  readonly podWaitSeconds: number | null;
  /** The user with the longest mean wait, if the jobs have users. */
  readonly worstUser?: UserWait;
}

export const MEAN_WAIT: MetricRef = { metric: "jobWaitMean", of: "cluster" };

export function choosePolicy(input: ScenarioResults): PolicyChoice {
  const { policies, rankings = [], declaredMetrics = [], placeholders = [], rankedUnder } = input;
  const { summary, runs: ranked } = rankedUnder === undefined ? input : resultsUnder(input, rankedUnder);
  const brokenRules = (policy: string): number =>
    new Set(coveredRunsOf(input, policy).flatMap(brokenRulesIn)).size;
  const means = rankings.flatMap(({ metric, of, comparisons }) =>
    contestOf(METRICS.Scenario, { metric, of }, policies, summary).map((contest) =>
      bestMean({ metric, of }, contest, comparisons),
    ),
  );
  const harms = [
    measured("failedJobs" as const, (policy: string) => failedJobs(input, policy)),
    measured("podProblems" as const, (policy: string) => runsWithPodProblems(input, policy)),
    measured(
      "recovery" as const,
      (policy: string) => recoverySeconds(slowestOf(input, policy)),
      WORST_RTO_RESOLUTION_SECONDS,
    ),
  ];
  const needOf = (policy: string) => input.needs?.find((one) => one.policy === policy);
  const servers = { merit: "servers" as const, cost: (policy: string) => costOfNeed(needOf(policy)) };
  const choice = chooseByCriteria<string, PolicyFault | MetricRef>(
    policies,
    [
      {
        merit: "survival",
        cost: (policy) => Number(input.apart !== undefined && resultsOfPolicy(input, policy) === input),
      },
      { merit: "finished", cost: (policy) => Number(!input.runs.some((run) => run.policy === policy)) },
      placingAsMuch(summary, placeholders.length > 0, declaredMetrics[0]),
      ...(isJobMetric(rankings[0]?.metric ?? "") ? [completingAsMany(summary)] : []),
      workingAsMuch(placeholders.length > 0 ? [] : summary, rankings[0]?.metric),
      ...meetingObjectives((policy: string) => input.objectives.filter((one) => one.policy === policy)),
      {
        merit: "objectives",
        cost: (policy) => Number(fails(judgePolicy(resultsOfPolicy(input, policy), policy))),
      },
    ],
    [
      { merit: "isolation", cost: brokenRules },
      {
        merit: "survival",
        cost: (policy) =>
          Number(needOf(policy)?.isUnconfirmed === true) + Number(needOf(policy)?.nodes === null),
      },
      // The user's own metric decides. Without one, an outage weighs more than any mean.
      ...(declaredMetrics.length > 0
        ? [...means.slice(0, 1), ...harms, servers]
        : [...harms, servers, ...means]),
    ],
  );
  const figures = choice.ranked.map((policy): PolicyFigures => {
    const mean = (metric: string): number | null =>
      summary.find((row) => row.policy === policy && row.metric === metric && row.of === "cluster")?.mean ??
      null;
    const verdicts = input.objectives.filter((one) => one.policy === policy);
    const missed = verdicts.filter(isMissed);
    const { result, reasons } = judgePolicy(resultsOfPolicy(input, policy), policy);
    const [worstUser] = userWaits({ summary }, policy);
    return {
      policy,
      ...(worstUser && { worstUser }),
      missedObjectives: new Set(missed.map(({ objective }) => JSON.stringify(objective))).size,
      isUndecided: result === "undecided" && reasons[0]?.kind !== "sharedRuns",
      hasUntested: reasons.some(({ kind }) => REASONS[kind].result === "untested"),
      slowest: slowestOf(input, policy),
      need: needOf(policy),
      successRate: mean("availability"),
      pendingPods: mean(PENDING_METRIC),
      completedJobs: mean("jobsCompleted"),
      podWaitSeconds: mean("schedulingWaitMean"),
    };
  });
  const risk = placeholders.length > 0 ? undefined : pendingRisk(summary, choice.chosen);
  const clairvoyant = input.clairvoyantPolicies?.find((policy) => policy === choice.chosen[0]);
  const hasFailures = ranked.some(({ failures }) => failures.length > 0);
  return {
    ...choice,
    figures,
    risk,
    clairvoyant,
    hasFailures,
    ...priceOfFairness(choice, figures, rankings),
  };
}

function priceOfFairness(
  { chosen: [name], steps }: Choice<string, PolicyFault | MetricRef>,
  figures: readonly PolicyFigures[],
  rankings: readonly Ranking[],
): Pick<PolicyChoice, "quicker" | "isFairByDelay"> {
  if (!steps.some(({ merit }) => typeof merit !== "string" && merit.metric === "fairness")) return {};
  const { rows = [] } = rankings.find((one) => isOf(MEAN_WAIT, one)) ?? {};
  const own = rows.find((row) => row.name === name)?.mean ?? Number.POSITIVE_INFINITY;
  const quicker = rows
    .filter(({ mean }) => mean !== null && isClearlyLower(mean, own, 1))
    .map((row) => row.name);
  const longest = (of = ""): number => figures.find(({ policy }) => policy === of)?.worstUser?.seconds ?? 0;
  const better = quicker.find((other) => longest(other) < longest(name));
  return better === undefined ? { quicker: quicker[0] } : { quicker: better, isFairByDelay: true };
}

/** It is infinite unless the Service is known to recover. */
export function recoverySeconds(slowest: PolicyFigures["slowest"]): number {
  if (slowest === null) return 0;
  return slowest.rto?.course === "recovers" && !slowest.wasDown
    ? slowest.rto.value
    : Number.POSITIVE_INFINITY;
}

/** Returns the failures that can decide a choice. */
export function failuresOf({ recovery = [] }: ScenarioResults, policy: string): readonly FailureOutcome[] {
  const { failures = [] } = recovery.find((table) => table.policy === policy) ?? {};
  return failures.filter(({ isUncovered }) => !isUncovered);
}

function coveredRunsOf({ runs, recovery = [], separateFailures = [] }: ScenarioResults, policy: string) {
  const { failures = [] } = recovery.find((table) => table.policy === policy) ?? {};
  const uncovered = new Set<string | undefined>(
    failures.flatMap((one) => (one.isUncovered ? one.failure : [])),
  );
  return runs.filter(
    (run) => run.policy === policy && !uncovered.has(failureOfRun(run.replication, separateFailures)),
  );
}

function slowestOf(input: ScenarioResults, policy: string): PolicyFigures["slowest"] {
  const rowsOf = ({ failure, rows }: FailureOutcome) => rows.map((row) => ({ ...row, failure }));
  const { trials = [] } = input.tried?.find((one) => one.policy === policy) ?? {};
  const others = [
    ...trials.flatMap((trial) => trial.others).flatMap(rowsOf),
    // A placement that the search found counts like one that a further replication could have had.
    ...trials
      .flatMap(({ searched }) => searched.flatMap(rowsOf))
      .map((row) => ({ ...row, isSampled: true as const })),
  ].map((row) => ({ ...row, isOtherLoss: true as const }));
  const [slowest = null] = [...failuresOf(input, policy).flatMap(rowsOf), ...others]
    .filter(({ rto, wasDown }) => rto !== null || wasDown)
    .sort((a, b) => recoverySeconds(b) - recoverySeconds(a) || 0);
  return slowest;
}

/** Counts the runs in which pods ran out of memory or disk, or kept failing for a reason other than an injected crash. */
function runsWithPodProblems(input: ScenarioResults, policy: string): number {
  const isProblem = ({ facts: { problem } = {}, untilUs }: ConditionRow): boolean =>
    problem !== undefined &&
    (problem.shortage !== undefined || (untilUs === null && problem.kind !== "crash"));
  return coveredRunsOf(input, policy).filter((run) => run.conditions?.some(isProblem)).length;
}

function failedJobs(input: ScenarioResults, policy: string): number {
  return coveredRunsOf(input, policy)
    .flatMap((run) => run.conditions ?? [])
    .filter(isJobFailure)
    .reduce((sum, { amount }) => sum + (amount ?? 1), 0);
}
