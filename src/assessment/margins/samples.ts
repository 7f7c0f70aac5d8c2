/** Reduces a run to what the search for margins reads of it. The search makes many runs, and keeps all of them. */

import { recoveryIn } from "../../base/metrics/outage-ends.ts";
import type { CompactRun } from "../../base/metrics/replication.ts";
import type { Model } from "../../cluster/model/model.ts";
import { rowsOf, wasDownBefore } from "../../outages/recovery-time.ts";
import { type TrialFacts, trialFactsOf } from "../../outages/trial-facts.ts";
import type { Objective } from "../../scenario/objectives.ts";
import type { Reason } from "../judgement/reasons.ts";
import { overloadsIn } from "../judgement/run-reasons.ts";

export interface MarginSample extends Pick<CompactRun, "policy" | "replication" | "metrics"> {
  readonly distortions: readonly MetricDistortion[];
}

/**
 * Why the metrics of a Service look better than they are: it is overloaded, it was down before the failure, or its outage had
 * not ended when the run did. A `backlog` is a queue of requests that is still there at the end.
 */
export type MetricDistortion = Reason | { readonly kind: "backlog"; readonly of: string };

export function samplesOf(
  runs: readonly CompactRun[],
  model: Model,
  objectives: readonly Objective[],
): MarginSample[] {
  // Overloads and backlogs need no evidence.
  const facts = trialFactsOf({ model: { ...model, failures: [] }, evidence: {} });
  const isBounded = (metric: string): boolean => objectives.some((objective) => objective.metric === metric);
  return runs.map((run) => ({
    policy: run.policy,
    replication: run.replication,
    // The metrics of the cluster show how many runs there are.
    metrics: run.metrics.filter(
      ({ metric, of }) => of === "cluster" || metric === "failureRto" || isBounded(metric),
    ),
    distortions: [...overloadsIn([run], facts), ...backlogsIn(run, facts), ...unmeasuredOutagesIn(run)],
  }));
}

/** An overload that the unchanged scenario has too is tolerated, but it must still be over when the run ends. */
function backlogsIn(run: CompactRun, { untimedServices = [] }: TrialFacts): MetricDistortion[] {
  return untimedServices
    .filter(({ of, slowSeconds }) => lastResponseSeconds(run, of) > slowSeconds)
    .map(({ of }) => ({ kind: "backlog", of }));
}

function lastResponseSeconds({ series }: CompactRun, service: string): number {
  const column = series.columns.indexOf(service.replace("service/", "responseTime/"));
  return series.rows.at(-1)?.[column] ?? 0;
}

function unmeasuredOutagesIn(run: CompactRun): Reason[] {
  return Object.keys(run.backends ?? {}).flatMap((of): Reason[] => {
    if (wasDownBefore(run, of)) return [{ kind: "wasDown", of }];
    const isOpen = rowsOf(run, of).some((row) => recoveryIn(row, of).censored);
    return isOpen ? [{ kind: "openOutage", of }] : [];
  });
}
