/** Says which objectives must hold in every state. */

import { METRICS } from "../../base/metrics/metric-table.ts";
import { isOnLatency, type Objective } from "../../scenario/objectives.ts";

/** The metrics of harm that a run has even without a failure. */
const HARM_METRICS: readonly string[] = ["availability", "requestsLost", "podsPendingAtEnd"];

/** A bound on cost, replicas or utilisation is about the stated run. A peak that lasts for the whole run says nothing about it. */
export function boundsHarm(objective: Objective): boolean {
  const { metric } = objective;
  return (
    METRICS.Scenario.find(metric)?.onlyAfterFailure === true ||
    HARM_METRICS.includes(metric) ||
    isOnLatency(objective)
  );
}
