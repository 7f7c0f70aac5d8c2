/**
 * Decides which scheduling policy wins a comparison.
 *
 * The best mean of one metric is not enough. A policy can use few nodes because it leaves pods Pending, or have the best
 * success rate although one run in six has a long outage. The policies therefore pass through a list of criteria, each of
 * which removes those that are clearly worse than the best that remains. The {@link requirements} come first, so that no
 * advantage makes up for failing one. The {@link preferences} follow. The policies that remain at the end are tied.
 *
 * For example, `default` and `FirstFit` are compared under the loss of zone c, without objectives:
 * 1. Both place all pods, so both meet the requirements.
 * 2. `FirstFit` puts every pod in zone a, and has a success rate of 100 % against 97.5 %. It leads by that mean.
 * 3. The leader and its rival are then tried under the loss of the other zones (assess-policies.ts), and this function is
 *    called again. The slowest recovery is 365 seconds with `FirstFit`, and 50 seconds with `default`.
 * 4. Recovery precedes the means, so `chosen` is `["default"]`, and `steps` has `{ merit: "recovery", removed: ["FirstFit"] }`.
 *
 * Three files qualify the choice, but never change it. policy-challenge.ts looks for a weakness of the winner,
 * policy-advice.ts decides whether it is recommended, and policy-reliability.ts whether the comparison gets a WARN.
 */

import { isJobMetric } from "../../../base/metrics/job-metrics.ts";
import { METRICS } from "../../../base/metrics/metric-table.ts";
import type { MetricRef, Ranking } from "../../../base/metrics/ranking.ts";
import { contestOf } from "../../../experiments/results/rankings.ts";
import { ownRunCounts } from "../../../experiments/runner/objectives.ts";
import {
  type Choice,
  type Criterion,
  chooseByCriteria,
  measured,
  meetingObjectives,
} from "../../../experiments/statistics/choice.ts";
import {
  isClearlyLower,
  WORST_RTO_RESOLUTION_SECONDS,
} from "../../../experiments/statistics/clearly-better.ts";
import {
  completingAsMany,
  type PendingRisk,
  pendingRisk,
  placingAsMuch,
  workingAsMuch,
} from "../../../experiments/statistics/placed-work.ts";
import { bestMean } from "../../../experiments/statistics/ranking.ts";
import { isOf } from "../../../experiments/statistics/study-summary.ts";
import type { Survival } from "../../../outages/survivals.ts";
import { judgePolicy } from "../../judgement/judge-scenario.ts";
import { fails } from "../../label.ts";
import type { MetricSummary, ScenarioResults } from "../../scenario-results.ts";
import type { PolicyWeakness } from "../weakness.ts";
import { lacksPlannedCluster, resultsOfPolicy } from "./planned-results.ts";
import { collectFigures, figuresOf, type PolicyFigures } from "./policy-figures.ts";
import { isLessWork } from "./policy-gain.ts";
import {
  excessBrokenRuleCount,
  failedJobCount,
  podProblemRunCount,
  type RuleTrade,
  recoverySeconds,
  ruleTradeOf,
  slowestRecoveryOf,
} from "./policy-harms.ts";
import { costOfNeed, needOf, unconfirmedCostOf } from "./policy-needs.ts";
import { comparedRuns } from "./worst-failures.ts";

/** Why a policy is ruled out, apart from the mean of a metric. Each names a criterion below, and `--json` prints it. */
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

type PolicyMerit = PolicyFault | MetricRef;
type PolicyCriterion = Criterion<string, PolicyMerit>;

/** `--json` prints this as `answer.choice`, so its keys are released. */
export interface PolicyChoice extends Choice<string, PolicyMerit> {
  /** In the order of `ranked`. */
  readonly figures: readonly PolicyFigures[];
  /** If fairness decided: a policy whose mean wait is clearly shorter than that of the chosen one. */
  readonly quicker?: string | undefined;
  /** Set if even the worst-served user waits less with `quicker`. */
  readonly isFairByDelay?: true;
  /** Set if a chosen policy left pods Pending in some runs, but in too few to rule it out. */
  readonly risk?: PendingRisk | undefined;
  /** Set if a chosen policy breaks a required isolation rule that another keeps. */
  readonly ruleTrade?: RuleTrade;
  /** Set if even the nearest policy does less of the work than another, such as one that breaks more isolation rules. */
  readonly doesLessWork?: true;
  /** Those of `chosen` that the verdict says to choose. They come from policy-advice.ts. */
  readonly recommended?: readonly string[];
  /** The best policy, if it plans with the actual run times of jobs. */
  readonly clairvoyant?: string | undefined;
  /** Whether a failure occurred in the runs that are ranked. */
  readonly hasFailures?: boolean;
  /** It comes from policy-challenge.ts. */
  readonly challenge?: PolicyChallenge;
}

/** What the other losses of the scenario's kinds have shown. */
export interface PolicyChallenge {
  /** The kinds of losses that were tried. */
  readonly survivals: readonly Survival[];
  /** The policies whose slowest recovery covers those losses. */
  readonly policies: readonly string[];
  readonly weakness: PolicyWeakness | undefined;
  /** A policy that had to be tried, but whose trials did not finish. */
  readonly untried: { readonly policy: string; readonly error: string } | undefined;
}

export const MEAN_WAIT: MetricRef = { metric: "jobWaitMean", of: "cluster" };

export function choosePolicy(results: ScenarioResults): PolicyChoice {
  const { policies, rankings = [], placeholders = [], clairvoyantPolicies = [] } = results;
  const { summary, runs } = comparedRuns(results);
  const work = comparableWork(results, summary);
  const required = requirements(results, work);
  const choice = chooseByCriteria(policies, required, preferences(results, summary));
  const doesLessWork = required.some(
    ({ merit, cost }) => isLessWork(merit) && choice.chosen.some((policy) => cost(policy) > 0),
  );
  const ruleTrade = ruleTradeOf(results, choice);
  const figures = choice.ranked.map((policy) => collectFigures(results, summary, policy));
  return {
    ...choice,
    figures,
    ...(ruleTrade && { ruleTrade }),
    ...(doesLessWork && { doesLessWork }),
    // Placeholder pods are meant to stay Pending.
    risk: placeholders.length > 0 ? undefined : pendingRisk(work, choice.chosen),
    clairvoyant: clairvoyantPolicies.find((policy) => policy === choice.chosen[0]),
    hasFailures: runs.some(({ failures }) => failures.length > 0),
    ...priceOfFairness({ ...choice, figures }, rankings),
  };
}

/**
 * Enforcing a rule can keep pods waiting, so a policy that turns it off and then breaks it sets no standard for the work of
 * the others. One that breaks it despite enforcement does, or a policy could win by placing no pods at all.
 */
function comparableWork(results: ScenarioResults, summary: readonly MetricSummary[]): MetricSummary[] {
  const { unruledPolicies = [], lenientPolicies = [] } = results;
  const unenforcing = [...unruledPolicies, ...lenientPolicies.map(({ policy }) => policy)];
  const excluded = unenforcing.filter((policy) => excessBrokenRuleCount(results, policy) > 0);
  return summary.filter(({ policy }) => !excluded.includes(policy));
}

/** A policy that fails one of these is chosen only if all do, and then merely as the nearest. */
function requirements(results: ScenarioResults, summary: readonly MetricSummary[]): PolicyCriterion[] {
  const { runs, objectives, rankings = [], declaredMetrics = [], placeholders = [] } = results;
  const firstMetric = rankings[0]?.metric;
  const hasPlaceholders = placeholders.length > 0;
  const failsAlone = (policy: string): boolean =>
    fails(judgePolicy(resultsOfPolicy(results, policy), policy));
  const missesInOwnRuns = (policy: string): boolean =>
    objectives.some(
      (verdict) =>
        verdict.policy === policy &&
        !verdict.met &&
        (!verdict.sampled || ownRunCounts(verdict).missedRuns > 0),
    );
  return [
    // It has results to compare. Here, `survival` means that `--survive` has found a cluster for it.
    { merit: "survival", cost: (policy) => Number(lacksPlannedCluster(results, policy)) },
    { merit: "finished", cost: (policy) => Number(!runs.some((run) => run.policy === policy)) },
    // It keeps as many required isolation rules as any other policy. A failure can break some under all of them.
    { merit: "isolation", cost: (policy) => excessBrokenRuleCount(results, policy) },
    // It does as much work as any other policy. To do less would improve most metrics.
    placingAsMuch(summary, hasPlaceholders, declaredMetrics[0]),
    ...(isJobMetric(firstMetric ?? "") ? [completingAsMany(summary)] : []),
    workingAsMuch(hasPlaceholders ? [] : summary, firstMetric),
    // It meets every objective, and `seatrial run` would not fail it for another reason, such as a lasting outage.
    ...meetingObjectives((policy: string) => objectives.filter((verdict) => verdict.policy === policy)),
    // A miss that only the challenge has found is rarer than one in the scenario's own runs.
    { merit: "objectives", cost: (policy) => Number(missesInOwnRuns(policy)) },
    { merit: "objectives", cost: (policy) => Number(failsAlone(policy)) },
  ];
}

/** These decide among the policies that are equal in the requirements. An earlier one outweighs all later ones. */
function preferences(results: ScenarioResults, summary: readonly MetricSummary[]): PolicyCriterion[] {
  const { policies, rankings = [], declaredMetrics = [] } = results;
  // Here, `survival` means that the simulations have confirmed that cluster.
  const safety: PolicyCriterion = {
    merit: "survival",
    cost: (policy) => unconfirmedCostOf(needOf(results, policy)),
  };
  const slowestSeconds = (policy: string): number => recoverySeconds(slowestRecoveryOf(results, policy));
  const harms: PolicyCriterion[] = [
    measured("failedJobs", (policy) => failedJobCount(results, policy)),
    measured("podProblems", (policy) => podProblemRunCount(results, policy)),
    measured("recovery", slowestSeconds, WORST_RTO_RESOLUTION_SECONDS),
  ];
  const servers: PolicyCriterion = {
    merit: "servers",
    cost: (policy) => costOfNeed(needOf(results, policy)),
  };
  const means = rankings.flatMap(({ metric, of, comparisons }) =>
    contestOf(METRICS.Scenario, { metric, of }, policies, summary).map((contest) =>
      bestMean({ metric, of }, contest, comparisons),
    ),
  );
  // If the user has declared a primary metric, it decides. Otherwise an outage weighs more than any mean.
  if (declaredMetrics.length > 0) return [safety, ...means.slice(0, 1), ...harms, servers];
  return [safety, ...harms, servers, ...means];
}

export const WAIT_RESOLUTION_SECONDS = 1;

/** A policy can be the fairest because it makes all users wait equally long. This finds a policy that shows that. */
function priceOfFairness(
  choice: Pick<PolicyChoice, "chosen" | "steps" | "figures">,
  rankings: readonly Ranking[],
): Pick<PolicyChoice, "quicker" | "isFairByDelay"> {
  if (!choice.steps.some(({ merit }) => typeof merit !== "string" && merit.metric === "fairness")) return {};
  const [winner] = choice.chosen;
  const meanWaits = rankings.find((ranking) => isOf(MEAN_WAIT, ranking))?.rows ?? [];
  const winnerWaitSeconds = meanWaits.find(({ name }) => name === winner)?.mean ?? Number.POSITIVE_INFINITY;
  const quickerPolicies = meanWaits
    .filter(({ mean }) => mean !== null && isClearlyLower(mean, winnerWaitSeconds, WAIT_RESOLUTION_SECONDS))
    .map(({ name }) => name);

  // A workload without users has no worst user.
  const worstUserSeconds = (policy: string | undefined): number =>
    figuresOf(policy, choice)?.worstUser?.seconds ?? 0;
  const betterForWorstUser = quickerPolicies.find(
    (policy) => worstUserSeconds(policy) < worstUserSeconds(winner),
  );
  if (betterForWorstUser === undefined) return { quicker: quickerPolicies[0] };
  return { quicker: betterForWorstUser, isFairByDelay: true };
}
