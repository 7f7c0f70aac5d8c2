/**
 * Collects the result of each policy of a comparison, as values. The terminal, the report and policies.csv all show this
 * one table, so they cannot disagree.
 */

import { METRICS } from "../../../base/metrics/metric-table.ts";
import type { MetricRef, Ranking } from "../../../base/metrics/ranking.ts";
import { contestOf } from "../../../experiments/results/rankings.ts";
import { PENDING_METRIC } from "../../../experiments/statistics/placed-work.ts";
import { rankAll } from "../../../experiments/statistics/ranking.ts";
import { isOf } from "../../../experiments/statistics/study-summary.ts";
import { isChosen } from "../../challenge/chosen-runs.ts";
import { type ReportedRisk, reportedFindings } from "../../challenge/reported-risks.ts";
import { brokenRulesIn } from "../../judgement/isolation.ts";
import { judgePolicy, requirementsIn } from "../../judgement/judge-scenario.ts";
import { type JudgedResult, REASONS } from "../../judgement/reasons.ts";
import { requiresAnything } from "../../judgement/requirements.ts";
import { releasedKindOf } from "../../released-reasons.ts";
import type { ScenarioResults } from "../../scenario-results.ts";
import { type FaultRuns, faultRunsOf, ownRunsUnder } from "./fault-runs.ts";
import { plannedClusterOf, worstLossOf } from "./planned-results.ts";
import type { PolicyChoice } from "./policy-choice.ts";
import type { PolicyFigures } from "./policy-figures.ts";
import { gainOf } from "./policy-gain.ts";
import { screenMetricsOf } from "./screen-metrics.ts";
import { comparedRuns } from "./worst-failures.ts";

export interface PolicyTable {
  /** The best comes first. */
  readonly rows: readonly PolicyRow[];
  /** The means, with their intervals and their differences from the baseline. The metric that decided comes first. */
  readonly metrics: readonly Ranking[];
  /** If the failures take turns: the `failure` of the policy with the worst result. */
  readonly failure?: string;
  /** With `failure`: the runs of one policy under all failures, without those on placements that the challenge chose. */
  readonly replications?: number;
  readonly hasObjectives: boolean;
  /** The metrics that get a column on the screen and the page. They are the same on every seed. */
  readonly shownMetrics: readonly MetricRef[];
  /** Whether the scenario can disrupt a Service, so that the table has the worst recovery. */
  readonly hasRecovery: boolean;
}

export interface PolicyRow
  extends Pick<PolicyFigures, "policy" | "missedObjectives" | "slowest" | "need" | "worstUser"> {
  /** Whether it is the best policy or ties with it. None is chosen if none meets the requirements. */
  readonly isChosen: boolean;
  /** The result that it would have if it were run alone. */
  readonly result: JudgedResult;
  /** Whether a result of `warn` is about a risk to its objectives, and not about other harm. */
  readonly isAtRisk: boolean;
  /** The kind of the reason that decides `result`, or the name of its simplification. */
  readonly reason?: string;
  /** The required isolation rules that any of its runs broke. It is absent if the scenario has none. */
  readonly brokenRules?: readonly string[];
  /** If the failures take turns: the one whose runs its means cover, which is the worst for this policy. */
  readonly failure?: string;
  /** The number of its runs under all failures, without the `sampledRuns`. */
  readonly runs: number;
  /** The number of further runs on placements that the challenge chose. They can be the worst, but are part of no mean. */
  readonly sampledRuns: number;
  /** In how many runs it has the fault that rules it out, if single runs show that fault. */
  readonly faultRuns?: FaultRuns;
  /** Set if the figures are those of its planned cluster: the loss whose runs its means cover, and the risks of its plan. */
  readonly planned?: { readonly failure: string | undefined; readonly risks: readonly ReportedRisk[] };
}

/** Every comparison has these, because a policy can lead by any other metric at their expense. */
const STANDARD_METRICS: readonly string[] = ["availability", PENDING_METRIC];

export function policyTableOf(results: ScenarioResults, choice: PolicyChoice): PolicyTable {
  const { rankedUnder, objectives } = results;
  const shownMetrics = screenMetricsOf({ ...results, ...comparedRuns(results) });
  const hasTraffic = results.summary.some(({ metric }) => metric === "availability");
  return {
    rows: choice.figures.map((figures) => policyRowOf(results, choice, figures)),
    metrics: metricsOf(results, choice, shownMetrics),
    shownMetrics,
    hasRecovery:
      (hasTraffic && results.hasFailures === true) || choice.figures.some(({ slowest }) => slowest),
    ...(rankedUnder !== undefined && {
      failure: rankedUnder,
      replications: Math.max(...choice.figures.map(({ policy }) => ownRunsUnder(results, policy).length)),
    }),
    hasObjectives: requiresAnything(requirementsIn(results)) || objectives.length > 0,
  };
}

export function isOfPlannedClusters(table: PolicyTable | undefined): boolean {
  return table?.rows.some(({ planned }) => planned) === true;
}

function policyRowOf(results: ScenarioResults, choice: PolicyChoice, figures: PolicyFigures): PolicyRow {
  const { policy, missedObjectives, slowest, need, worstUser } = figures;
  const plannedCluster = plannedClusterOf(results, policy);
  const { result, reasons } = judgePolicy(plannedCluster ?? results, policy);
  const [decidingReason] = reasons;
  const hasRules = results.summary.some(({ metric }) => metric === "violation");
  const brokenRules = results.runs.filter((run) => run.policy === policy).flatMap(brokenRulesIn);
  const faultRuns = faultRunsOf(results, choice, policy);
  const failure = plannedCluster
    ? worstLossOf(plannedCluster)
    : results.worstFailures?.find((worst) => worst.policy === policy)?.failure;
  return {
    policy,
    isChosen: choice.passes && choice.chosen.includes(policy),
    result,
    ...(decidingReason && {
      reason: "name" in decidingReason ? decidingReason.name : releasedKindOf(decidingReason),
    }),
    isAtRisk: result === "warn" && reasons.some(({ kind }) => !REASONS[kind].isHarm),
    missedObjectives,
    ...(hasRules && { brokenRules: [...new Set(brokenRules)] }),
    slowest,
    ...(need && { need }),
    ...(failure !== undefined && { failure }),
    runs: ownRunsUnder(results, policy).length,
    sampledRuns: results.runs.filter((run) => run.policy === policy && isChosen(run)).length,
    ...(plannedCluster && { planned: { failure, risks: risksOf(plannedCluster) } }),
    ...(worstUser && { worstUser }),
    ...(faultRuns && { faultRuns }),
  };
}

function risksOf({ placements }: ScenarioResults): readonly ReportedRisk[] {
  return placements ? reportedFindings(placements).risks : [];
}

function metricsOf(results: ScenarioResults, choice: PolicyChoice, shown: readonly MetricRef[]): Ranking[] {
  const { policies, rankings = [] } = results;
  const { summary } = comparedRuns(results);
  const deciding = gainOf(choice, rankings)?.ranking;
  const decidingFirst = rankings.toSorted((a, b) => Number(b === deciding) - Number(a === deciding));
  const missingStandard = STANDARD_METRICS.map((metric) => ({ metric, of: "cluster" }))
    .filter((name) => !rankings.some((ranking) => isOf(name, ranking)))
    .flatMap((name) => contestOf(METRICS.Scenario, name, policies, summary));
  const ranked = [...decidingFirst, ...rankAll(missingStandard)];
  const missingShown = shown
    .filter((name) => !ranked.some((ranking) => isOf(name, ranking)))
    .flatMap((name) => contestOf(METRICS.Scenario, name, policies, summary));
  return [...ranked, ...rankAll(missingShown)];
}
