/**
 * Continues a run beyond its horizon, which saves simulating its beginning again.
 *
 * The continued run must equal one that had the later horizon from the start. That holds only if no component's behaviour
 * depends on the horizon, so a component that reads `model.horizonUs` for anything but its results must be named here.
 */
import type { Micros } from "../base/units/time.ts";
import type { Model } from "./model/model.ts";
import type { Simulated } from "./simulate.ts";

export function canContinue(model: Model): boolean {
  const { horizonUs, load, arrivals, autoscaling, finishJobs, rollouts, actors, failures } = model;
  const plannedUs = [
    ...rollouts.map(({ atUs }) => atUs),
    ...actors.flatMap(({ trigger }) => (trigger.kind === "at" ? trigger.timesUs : [])),
  ];
  return (
    load === undefined &&
    model.disks === undefined &&
    arrivals.length === 0 &&
    autoscaling?.nodes?.autoscaler === undefined &&
    finishJobs !== true &&
    (model.clusters ?? []).every((cluster) => canContinue({ ...cluster.model, horizonUs })) &&
    plannedUs.every((atUs) => atUs <= horizonUs) &&
    failures.every(({ occurrence }) => occurrence.kind === "at")
  );
}

/** Afterwards, only the success rates can be read. The other results were closed at the horizon. */
export function continueRun({ sim }: Simulated, untilUs: Micros): void {
  sim.reportProgress(undefined);
  sim.run(untilUs);
}
