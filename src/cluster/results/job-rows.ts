/** Builds the rows of jobs.csv. */
import type { JobAttempt, JobRow } from "../../base/metrics/replication.ts";
import type { Micros } from "../../base/units/time.ts";
import { podRequestsOf, roundedAmount } from "../../policies/framework/pod-requests.ts";
import type { Model } from "../model/model.ts";
import type { PodRecord } from "../store/records.ts";
import { type JobOutcome, type Period, slowdownOf } from "./jobs.ts";

/** Returns the rows in the order of submission. */
export function jobRows(model: Model, outcomes: readonly JobOutcome[]): JobRow[] {
  const rows = outcomes.map((outcome): JobRow => {
    const { source, job, state, runTimeUs } = outcome;
    const cpuMilli = roundedAmount(podRequestsOf(source.template.spec).effective, "cpu");
    const pods = job === undefined ? 1 : Math.min(job.parallelism, job.manifest.completions ?? Infinity);
    return {
      job: job?.loggedId ?? source.name,
      name: source.name,
      namespace: source.namespace,
      user: job?.user ?? null,
      pods,
      cpuCores: (pods * cpuMilli) / 1000,
      submittedUs: outcome.createdUs,
      endedUs: state === "succeeded" || state === "failed" ? outcome.untilUs : null,
      waitUs: outcome.waitUs,
      runTimeUs: Number.isFinite(runTimeUs) ? runTimeUs : null,
      requestedUs: job?.requestedUs ?? null,
      slowdown: slowdownOf(outcome) ?? null,
      state,
      requeues: job?.requeues ?? 0,
      attempts: outcome.periods.map((period) => attemptOf(model, period, pods, outcome.untilUs)),
    };
  });
  return rows.sort((a, b) => a.submittedUs - b.submittedUs);
}

function attemptOf({ topology }: Model, period: Period, parallelism: number, untilUs: Micros): JobAttempt {
  const { startUs, endUs } = period;
  const lengthUs = Math.min(endUs, untilUs) - startUs;
  const presence = ({ boundUs, endedUs }: PodRecord): number =>
    lengthUs === 0 ? 1 : ((endedUs < 0 ? untilUs : endedUs) - boundUs) / lengthUs;
  const nodes = [...Map.groupBy(period.pods, ({ node }) => node)].sort(([a], [b]) => a - b);
  const pods = nodes.map(([, own]) =>
    Number(own.reduce((sum, pod) => sum + presence(pod), 0).toPrecision(3)),
  );
  return {
    startUs,
    endUs: Number.isFinite(endUs) ? endUs : null,
    nodes: nodes.map(([node]) => topology.nodes[node]?.name ?? ""),
    ...(pods.some((count) => count !== parallelism / nodes.length) && { pods }),
  };
}
