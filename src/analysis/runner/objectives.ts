/**
 * Evaluates objectives. An objective sets a lower or upper limit on the mean of a metric over the
 * replications. Its `of` field selects what is measured, such as a workload, and may contain the wildcard
 * `*`.
 */

import { assert } from "../../base/assert.js";
import { METRICS } from "../../base/metrics/metric-table.js";
import { boundText, preciseValueText } from "../../base/metrics/metric-text.js";
import { namePattern } from "../../base/name-pattern.js";
import type { Objective } from "../../scenario/objectives.js";
import type { SummaryRow } from "../statistics/summary.js";

/** The result of one objective for one row of the summary. */
export interface Verdict {
  readonly objective: Objective;
  readonly policy: string;
  readonly of: string;
  readonly met: boolean;
  /** False if no run of the policy finished. `met` is then false as well. */
  readonly judged?: false;
  /**
   * The metric's mean over the replications. It is null if a run ended before the value could be measured (a
   * censored value), if no run produced the metric, or if no failure affected the subject.
   */
  readonly value: number | null;
  readonly unit: string;
  /** The measured value and the objective's limit, as a sentence without a full stop. */
  readonly detail: string;
}

/**
 * Returns a verdict for each objective, each policy, and each subject (such as a workload) that the
 * objective's `of` matches. An objective counts as missed if no run produced its metric. It also counts as
 * missed if a run ended before the metric could be measured, because there is then no mean. A policy without
 * a finished run gets a verdict with `judged: false`.
 */
export function evaluateObjectives(
  objectives: readonly Objective[],
  policies: readonly string[],
  summary: readonly SummaryRow[],
): Verdict[] {
  const finished = new Set(summary.map((row) => row.policy));
  return objectives.flatMap((objective) => {
    const pattern = namePattern(objective.of);
    const rows = summary.filter((row) => row.metric === objective.metric && pattern.test(row.of));
    return policies.flatMap((policy) => {
      if (!finished.has(policy)) return [unevaluated(objective, policy)];
      const own = rows.filter((row) => row.policy === policy);
      return own.length > 0 ? own.map((row) => verdictOf(objective, row)) : [missing(objective, policy)];
    });
  });
}

/**
 * Whether the objective could not be tested. That is the case if its metric exists only after a failure, like
 * a recovery time, and none of these runs produced the metric.
 */
export function isUntested({ metric, of }: Objective, summary: readonly SummaryRow[]): boolean {
  if (METRICS.Scenario.find(metric)?.onlyAfterFailure !== true) return false;
  const pattern = namePattern(of);
  return !summary.some((row) => row.metric === metric && pattern.test(row.of));
}

function verdictOf(objective: Objective, row: SummaryRow): Verdict {
  const { atLeast, atMost } = objective;
  assert((atLeast === undefined) !== (atMost === undefined), "an objective has exactly one bound");
  const { policy, metric, of, unit, mean, n, censored } = row;
  if (n + censored === 0) {
    const detail = `${metric} of ${of}: not tested, no failure affected it in any run`;
    return { objective, policy, of, met: true, value: null, unit, detail };
  }
  const met = mean !== null && mean >= (atLeast ?? mean) && mean <= (atMost ?? mean);
  const measured =
    mean === null
      ? `${censored} of ${n + censored} replications ended before it could be measured`
      : `mean ${preciseValueText(mean, unit)}${intervalText(row)}`;
  const detail = `${metric} of ${of}: ${measured}, expected ${boundText(objective, unit)}`;
  return { objective, policy, of, met, value: mean, unit, detail };
}

function missing(objective: Objective, policy: string): Verdict {
  const detail = `${objective.metric} of ${objective.of}: no run produced this metric`;
  return { objective, policy, of: objective.of, met: false, value: null, unit: "", detail };
}

function unevaluated(objective: Objective, policy: string): Verdict {
  const detail = `${objective.metric} of ${objective.of}: not evaluated, no run finished`;
  return { objective, policy, of: objective.of, met: false, judged: false, value: null, unit: "", detail };
}

function intervalText({ ci95Low, ci95High, unit }: SummaryRow): string {
  if (ci95Low === null || ci95High === null) return "";
  return ` (95 % interval ${preciseValueText(ci95Low, unit)} to ${preciseValueText(ci95High, unit)})`;
}
