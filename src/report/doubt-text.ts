/** Puts a doubt that decides a result into words. */

import type { ReportedDoubt } from "../assessment/doubts/findings.js";
import { METRICS } from "../base/metrics/metric-table.js";
import { boundText } from "../base/metrics/metric-text.js";
import { nameText } from "../base/words.js";
import { DATA_METRICS } from "../experiments/runner/objectives.js";
import { METRIC_NAMES } from "./recovery-text.js";
import { riskClause } from "./risk-text.js";
import { whenText } from "./summary/objective-text.js";
import { closeAmountText, metricPhrase } from "./summary/spread.js";

type WordedDoubt = Pick<ReportedDoubt, "worse" | "miss" | "measured" | "placement">;

/** For example `If shop/web needs shop/rates, shop/web takes 6m to recover when centre b is lost`. */
export function doubtClause(doubt: WordedDoubt): string {
  return `If ${doubt.worse}, ${consequenceClause(doubt)}`;
}

export function consequenceClause({ miss, measured, placement }: WordedDoubt): string {
  const { objective, of, failure } = miss;
  const when = failure === "" ? "" : whenText({ failure });
  const where = placement ? `: ${riskClause(placement)}` : "";
  if (objective === undefined || measured === undefined) return `a requirement is missed${when}${where}`;
  const { value, worst, needsRepair } = measured;
  const { metric } = objective;
  const name = nameText(of);
  const definition = METRICS.Scenario.find(metric);
  const unit = definition?.unit ?? measured.unit;
  if (metric === "rto" && worst === null) return `${name} is down even without a failure`;
  if (value === null && DATA_METRICS.includes(metric)) return `${name} loses all its data${when}${where}`;
  if (metric === "rto" && needsRepair && value === null) return `${name} does not recover${when}${where}`;
  if (metric === "rto" && value === null && worst !== null)
    return `${name} has not recovered after ${closeAmountText(worst.value, unit)}${when}${where}`;
  if (metric === "rto" && value !== null)
    return `${name} ${placement ? "can take" : "takes"} ${closeAmountText(value, unit)} to recover${when}${where}`;
  const { runsFraction: _, ...bound } = objective;
  const title = METRIC_NAMES[metric]
    ? `${METRIC_NAMES[metric]} of ${name}`
    : definition
      ? metricPhrase(definition, of)
      : metric;
  const reached = value === null ? "not" : `${closeAmountText(value, unit)} instead of`;
  return `the ${title} is ${reached} ${boundText(bound, unit)}${when}${where}`;
}
