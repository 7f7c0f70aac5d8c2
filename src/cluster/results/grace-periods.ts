/** How long a node may be silent: at first, and after each change that people make of it. */
import type { Micros } from "../../base/units/time.js";
import type { Model } from "../model.js";

export function gracePeriodsOf({ controlPlane, actors }: Model): Micros[] {
  const changed = actors.flatMap(({ steps }) =>
    steps.flatMap((step) => (step.kind === "reconfigure" ? (step.nodeMonitorGracePeriodUs ?? []) : [])),
  );
  return [controlPlane.controllerManager.nodeMonitorGracePeriodUs, ...changed];
}
