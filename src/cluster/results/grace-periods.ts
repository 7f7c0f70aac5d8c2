/** Returns every node monitor grace period of the run: the initial ones and those that operators set later. */
import type { Micros } from "../../base/units/time.ts";
import { clustersOf } from "../model/clusters.ts";
import type { Model } from "../model/model.ts";

export function gracePeriodsOf(model: Model): Micros[] {
  const changed = model.actors.flatMap(({ steps }) =>
    steps.flatMap((step) => (step.kind === "reconfigure" ? (step.nodeMonitorGracePeriodUs ?? []) : [])),
  );
  const initial = clustersOf(model).map(
    (one) => one.model.controlPlane.controllerManager.nodeMonitorGracePeriodUs,
  );
  return [...initial, ...changed];
}
