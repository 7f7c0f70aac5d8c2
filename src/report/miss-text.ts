/** Says what one run of the challenge has missed. */

import type { MeasuredMiss, StateHarm } from "../assessment/challenge/risks.ts";
import { present, unreachable } from "../base/assert.ts";
import { METRICS } from "../base/metrics/metric-table.ts";
import { boundText } from "../base/metrics/metric-text.ts";
import { nameText, subjectText } from "../base/words.ts";
import { DATA_METRICS } from "../experiments/runner/objectives.ts";
import { METRIC_NAMES } from "./recovery-text.ts";
import { stateText } from "./states.ts";
import { whenText } from "./summary/objective-text.ts";
import { closeAmountText, metricPhrase } from "./summary/spread.ts";

/** For example `shop/web takes 6m to recover when centre b is lost`. `isOfPlacement` is set if only some placements have it. */
export function missClause({ miss, measured }: MeasuredMiss, isOfPlacement = false): string {
  const { objective, of, failure } = miss;
  const when = failure === "" || measured?.isAnyway ? "" : whenText({ failure });
  if (miss.harm) return harmClause(miss.harm, of, when);
  if (objective === undefined || measured === undefined) return `a requirement is missed${when}`;
  const { value, worst, needsRepair } = measured;
  const { metric } = objective;
  const name = nameText(of);
  const definition = METRICS.Scenario.find(metric);
  const unit = definition?.unit ?? measured.unit;
  if (metric === "rto" && worst === null) return `${name} is down even without a failure`;
  if (value === null && DATA_METRICS.includes(metric)) return `${name} loses all its data${when}`;
  if (metric === "rto" && needsRepair) return `${name} does not recover${when}`;
  if (metric === "rto" && value === null && worst !== null)
    return `${name} has not recovered after ${closeAmountText(worst.value, unit)}${when}`;
  if (metric === "rto" && value !== null)
    return `${name} ${isOfPlacement ? "can take" : "takes"} ${closeAmountText(value, unit)} to recover${when}`;
  const { runsFraction: _, ...bound } = objective;
  const title = METRIC_NAMES[metric]
    ? `${METRIC_NAMES[metric]} of ${name}`
    : definition
      ? metricPhrase(definition, of)
      : metric;
  if (metric === "fullCapacity" && value === null) return `${name} does not get all its pods back${when}`;
  if (metric === "timeWithoutPods" && value === null) return `${name} is left without a running pod${when}`;
  const reached = value === null ? "not" : `${closeAmountText(value, unit)} instead of`;
  return `the ${title} is ${reached} ${boundText(bound, unit)}${when}`;
}

function harmClause({ kind, condition }: StateHarm, of: string, when: string): string {
  const name = nameText(of);
  switch (kind) {
    case "wasDown":
      return `${name} is down even without a failure`;
    case "openOutage":
    case "lastingOutage":
      return `${name} does not recover${when}`;
    case "overload":
      return `requests to ${name} wait in long queues${when}, and their users have no timeout`;
    case "dataLoss":
      return `${name} loses acknowledged writes${when}`;
    case "longOutage":
      return `${name} fails for longer than any RTO allows${when}`;
    case "uncoveredOutage":
      return `${name} has an outage${when}, which no objective covers`;
    case "noRunningPod":
      return `${subjectText(of)} is left without a running pod${when}`;
    case "badState":
    case "obstacle":
      return `${subjectText(of)} ${stateText(present(condition, "a bad state has a condition"))}${condition === "drain" ? "" : when}`;
    default:
      return unreachable(kind);
  }
}
