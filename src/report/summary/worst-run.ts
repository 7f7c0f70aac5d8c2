/** Chooses the run that most deserves a closer look. */

import { METRICS } from "../../base/metrics/metric-table.ts";
import { amountText, requestsText } from "../../base/metrics/metric-text.ts";
import type { MetricRef } from "../../base/metrics/ranking.ts";
import { type FailureRow, outageStartUs } from "../../base/metrics/replication.ts";
import { worseFirst } from "../../base/metrics/run-values.ts";
import { SECOND } from "../../base/units/time.ts";
import { stagesOf } from "../../outages/diagnosis/stages.ts";
import { STAGE_ENDS } from "../phrases/stages.ts";
import { isHarmed, isUnrecovered, moreHarmedFirst, rowOfService, slowestFailure } from "./services.ts";
import { lowerCased, metricTitle, type PolicyResults, runValueText } from "./spread.ts";
import type { ServiceRow, WorstRun } from "./types.ts";

export interface PolicyHarm {
  readonly results: PolicyResults;
  /** The most harmed Service comes first. */
  readonly services: readonly ServiceRow[];
}

type Choice = Omit<WorstRun, "command">;

/** Returns the worst run of the most harmed Service under any policy, or undefined if no request failed. */
export function mostHarmfulRun(policies: readonly PolicyHarm[]): Choice | undefined {
  const [worst] = policies
    .flatMap(({ results, services }) => services.slice(0, 1).map((service) => ({ results, service })))
    .filter(({ service }) => isHarmed(service))
    .sort((a, b) => moreHarmedFirst(a.service, b.service));
  if (worst === undefined) return undefined;
  const { policy } = worst.results;
  const { name, recovery, failedRequests } = worst.service;
  if (recovery === null || recovery.worst.value === 0) {
    const { replication, value } = failedRequests.worst;
    return {
      policy,
      replication,
      text: `${name} lost ${requestsText(value)}`,
      stages: [],
    };
  }
  const { replication, value } = recovery.worst;
  const time = amountText(value, "s");
  if (isUnrecovered(worst.service))
    return { policy, replication, text: `${name} had not recovered after ${time}`, stages: [] };
  const { stages } = slowestRecovery(worst.results, worst.service);
  return { policy, replication, text: `${name} recovered after ${time}`, service: name, stages };
}

/** Returns the stages of a Service's slowest recovery, and the row of its failure. */
export function slowestRecovery(
  results: PolicyResults,
  service: ServiceRow,
): { stages: WorstRun["stages"]; row: FailureRow | undefined } {
  return recoveryStages(results.run(service.recovery?.worst.replication ?? -1), service);
}

/** The same within one run. */
export function recoveryStages(
  run: ReturnType<PolicyResults["run"]>,
  service: Pick<ServiceRow, "of" | "workloads">,
): ReturnType<typeof slowestRecovery> {
  const row = slowestFailure(run?.failures ?? [], service)?.row;
  if (run === undefined || row === undefined) return { stages: [], row: undefined };
  const own = rowOfService(row, service.of);
  const fromUs = outageStartUs(own);
  const period = { fromUs, untilUs: fromUs + (own.rtoUs ?? 0), ongoing: false };
  const causes = run.causes.filter(({ of }) => of === service.of);
  const stages = stagesOf(run, causes, [period]).map(({ stage, durationUs }) => ({
    stage,
    seconds: durationUs / SECOND,
    text: `until ${STAGE_ENDS[stage]}`,
  }));
  return { stages, row: own };
}

/** Returns the run with the worst value of a metric, or undefined if the metric has no bad direction. */
export function worstRunBy(name: MetricRef, policies: readonly PolicyResults[]): Choice | undefined {
  const metric = METRICS.Scenario.find(name.metric);
  if (metric === undefined || metric.better === "neither") return undefined;
  const [worst] = policies
    .flatMap((results) => results.values(name).map((run) => ({ ...run, policy: results.policy })))
    .sort(worseFirst(metric.better));
  if (worst === undefined || (metric.better === "lower" && worst.value === 0 && !worst.censored))
    return undefined;
  if (metric.better === "higher" && metric.unit === "share" && worst.value === 1) return undefined;
  const text = `${lowerCased(metricTitle({ metric: metric.name, of: name.of }))}: ${runValueText(worst, metric.unit)}`;
  return { policy: worst.policy, replication: worst.replication, text, stages: [] };
}
