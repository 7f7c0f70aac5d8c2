/** The table of a comparison of policies, as values. The terminal, the report and policies.csv all show this one table. */

import { METRICS } from "../../../base/metrics/metric-table.js";
import type { Ranking } from "../../../base/metrics/ranking.js";
import { contestOf } from "../../../experiments/results/rankings.js";
import { PENDING_METRIC } from "../../../experiments/statistics/placed-work.js";
import { rankAll } from "../../../experiments/statistics/ranking.js";
import { isOf } from "../../../experiments/statistics/study-summary.js";
import { type ReportedRisk, reportedFindings } from "../../challenge/reported-risks.js";
import { brokenRulesIn } from "../../judgement/isolation.js";
import { judgePolicy, requirementsIn } from "../../judgement/judge-scenario.js";
import { type JudgedResult, REASONS } from "../../judgement/reasons.js";
import { requiresAnything } from "../../judgement/requirements.js";
import { releasedKindOf } from "../../released-reasons.js";
import { resultsUnder, type ScenarioResults } from "../../scenario-results.js";
import { type FaultRuns, faultRunsOf } from "./fault-runs.js";
import { resultsOfPolicy, worstLossOf } from "./planned-results.js";
import type { PolicyChoice, PolicyFigures } from "./policy-choice.js";
import { gainOf } from "./policy-reliability.js";

export interface PolicyTable {
  /** The best comes first. */
  readonly rows: readonly PolicyRow[];
  /** The means, with their intervals and their differences from the baseline. The metric that decided comes first. */
  readonly metrics: readonly Ranking[];
  /** If the failures take turns: the one whose runs the means cover. */
  readonly failure?: string;
  readonly hasObjectives: boolean;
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
  /** In how many runs it has the fault that rules it out, if single runs show that fault. */
  readonly faultRuns?: FaultRuns;
  /** Set if the figures are those of its planned cluster: the loss whose runs its means cover, and the risks of its plan. */
  readonly planned?: { readonly failure: string | undefined; readonly risks: readonly ReportedRisk[] };
}

/** Every comparison has these, because a policy can lead by any other metric at their expense. */
export const STANDARD_METRICS: readonly string[] = ["availability", PENDING_METRIC];

export function isOfPlannedClusters(table: PolicyTable | undefined): boolean {
  return table?.rows.some(({ planned }) => planned) === true;
}

export function policyTableOf(input: ScenarioResults, choice: PolicyChoice): PolicyTable {
  const { policies, rankings = [], rankedUnder } = input;
  const { summary } = rankedUnder === undefined ? input : resultsUnder(input, rankedUnder);
  const deciding = gainOf(choice, rankings)?.ranking;
  const unranked = STANDARD_METRICS.map((metric) => ({ metric, of: "cluster" })).filter(
    (name) => !rankings.some((one) => isOf(name, one)),
  );
  const hasRules = input.summary.some(({ metric }) => metric === "violation");
  const rows = choice.figures.map(({ policy, missedObjectives, slowest, need, worstUser }): PolicyRow => {
    const own = resultsOfPolicy(input, policy);
    const { result, reasons } = judgePolicy(own, policy);
    const [first] = reasons;
    const broken = input.runs.flatMap((run) => (run.policy === policy ? brokenRulesIn(run) : []));
    const faultRuns = faultRunsOf(input, choice, policy);
    return {
      policy,
      isChosen: choice.passes && choice.chosen.includes(policy),
      result,
      ...(first && { reason: "name" in first ? first.name : releasedKindOf(first) }),
      isAtRisk: result === "warn" && reasons.some(({ kind }) => !REASONS[kind].isHarm),
      missedObjectives,
      ...(hasRules && { brokenRules: [...new Set(broken)] }),
      slowest,
      ...(need && { need }),
      ...(own !== input && {
        planned: {
          failure: worstLossOf(own),
          risks: own.placements ? reportedFindings(own.placements).risks : [],
        },
      }),
      ...(worstUser && { worstUser }),
      ...(faultRuns && { faultRuns }),
    };
  });
  return {
    rows,
    metrics: [
      ...rankings.toSorted((a, b) => Number(b === deciding) - Number(a === deciding)),
      ...rankAll(unranked.flatMap((name) => contestOf(METRICS.Scenario, name, policies, summary))),
    ],
    ...(rankedUnder !== undefined && { failure: rankedUnder }),
    hasObjectives: requiresAnything(requirementsIn(input)) || input.objectives.length > 0,
  };
}
