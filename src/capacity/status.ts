/** Collects what keeps a plan from a PASS. Its label is never better than that of the trials which confirmed it. */
import { type Label, planLabelOf } from "../assessment/label.js";
import type { Reason } from "../outages/judgement/reasons.js";
import type { DesignPlan } from "./designs/plan-designs.js";
import type { CapacityPlan } from "./plan-capacity.js";

/** `hasCaveats` says whether the search or its input leaves something for the user to act on. */
export function planStatus(
  plan: CapacityPlan,
  { isConfirmed, hasCaveats }: Readonly<Record<"isConfirmed" | "hasCaveats", boolean>>,
): Label {
  const { stopped, uncounted, blockedDrains = [] } = plan.kind === "multiPool" ? plan.report : {};
  const limits = {
    isStopped: stopped === true,
    isRefuted: isRefuted(plan),
    isInfeasible: !plan.isFeasible,
    hasUncountedPods: uncounted !== undefined,
    hasBlockedDrain: blockedDrains.length > 0,
    isUnsimulated: !isConfirmed,
    isInDoubt: hasCaveats || isInDoubt(plan) || planDoubts(plan).length > 0,
  };
  return planLabelOf(limits, stopped === true ? { kind: "stopped" } : plan.omission);
}

export function planDoubts(plan: CapacityPlan): readonly Reason[] {
  return ((plan.kind === "multiPool" && plan.report.byMonth) || plan.report).doubts ?? [];
}

export function designStatus(plan: DesignPlan): Label {
  const { best, doubts, untested, omission } = plan;
  const limits = {
    isRefuted: isRefuted(plan),
    isInfeasible: best === undefined,
    isInDoubt: doubts.length + untested.length > 0 || isInDoubt(plan),
  };
  return planLabelOf(limits, omission);
}

type Challenged = Pick<CapacityPlan, "placements">;

/** Whether a placement makes the plan fail, although it has passed its trials. */
export function isRefuted({ placements }: Challenged, failOnRisk = false): boolean {
  return placements?.inNewCluster === "missed" || (failOnRisk && (placements?.risks.length ?? 0) > 0);
}

function isInDoubt({ placements }: Challenged): boolean {
  return placements !== undefined && placements.risks.length + placements.untried.length > 0;
}
