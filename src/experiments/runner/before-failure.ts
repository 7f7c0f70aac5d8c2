/** Measures the metrics that a failure improves as they are in the same run without failures. */
import { beforeFailure, CUMULATIVE_UNITS, isImprovedByHarm } from "../../base/metrics/before-failure.ts";
import type { Replication } from "../../base/metrics/replication.ts";
import type { Micros } from "../../base/units/time.ts";
import { Cluster } from "../../cluster/cluster.ts";
import { clustersOf } from "../../cluster/model/clusters.ts";
import type { Model } from "../../cluster/model/model.ts";
import { runModel } from "../../cluster/simulate.ts";
import { roundOf } from "../../cluster/under-policy.ts";
import type { EndedSimulation } from "./repair-runs.ts";

export function withMetricsBeforeFailure(run: Replication, ended: EndedSimulation): Replication {
  const { model } = ended;
  if (!model.metrics.beforeFailure) return run;
  const untilUs = measuredUntilUs(model);
  const { metrics } = model.failures.length === 0 ? run : withoutFailures(ended, run.replication, untilUs);
  const scale =
    untilUs === model.horizonUs ? 1 : (model.horizonUs - model.warmUpUs) / (untilUs - model.warmUpUs);
  const added = metrics
    .filter(isImprovedByHarm)
    .map((one) =>
      beforeFailure(CUMULATIVE_UNITS.includes(one.unit) ? { ...one, value: scale * one.value } : one),
    );
  return { ...run, metrics: [...run.metrics, ...added] };
}

function withoutFailures(
  { model, policy, registry, cluster, paired }: EndedSimulation,
  replication: number,
  untilUs: Micros,
): Pick<Replication, "metrics"> {
  if (!model.finishJobs) {
    const metrics = cluster instanceof Cluster ? cluster.useBeforeFailure?.until(untilUs) : undefined;
    return metrics ? { metrics } : paired.controlRun(untilUs);
  }
  // The cost then depends on when the last job ends, and a control run has a fixed end.
  const round = roundOf(model, replication);
  return runModel({ ...model, failures: [] }, policy, round, { audit: false }, registry).results(round);
}

/** The time before the first failure stands for the whole run only if it is known, and the load stays as it was then. */
function measuredUntilUs(model: Model): Micros {
  const { failures, warmUpUs, horizonUs } = model;
  const firstUs = failures
    .flatMap(({ occurrence }) => (occurrence.kind === "at" ? occurrence.timesUs : 0))
    .reduce((first, atUs) => Math.min(first, atUs), horizonUs);
  return firstUs > warmUpUs && clustersOf(model).every((one) => isSteady(one.model)) ? firstUs : horizonUs;
}

function isSteady(model: Model): boolean {
  const { arrivals, rollouts, actors, cronJobs, descheduler, autoscaling, warmUpUs, horizonUs } = model;
  return (
    !model.finishJobs &&
    !model.objects.some(({ kind }) => kind === "Job") &&
    model.topology.nodes.every(({ joinsAtUs = 0, isAdded }) => isAdded || joinsAtUs <= warmUpUs) &&
    rollouts.length === 0 &&
    !actors.some(({ trigger }) => trigger.kind === "at") &&
    (cronJobs ?? descheduler ?? autoscaling?.horizontal ?? autoscaling?.nodes?.autoscaler) === undefined &&
    arrivals.every(
      ({ process, count, startUs, endUs, classes }) =>
        process.kind !== "times" &&
        count === undefined &&
        startUs < warmUpUs &&
        endUs >= horizonUs &&
        classes.every(({ durationUs }) => durationUs !== undefined),
    )
  );
}
