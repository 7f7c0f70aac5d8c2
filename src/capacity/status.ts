/** Decides the label of a plan. It is never better than that of the trials which confirmed it. */
import type { Status } from "../outages/judgement/judge.js";
import type { Reason } from "../outages/judgement/reasons.js";
import type { DesignPlan } from "./designs/plan-designs.js";
import type { CapacityPlan } from "./plan-capacity.js";

/** `hasCaveats` says whether the search or its input leaves something for the user to act on. */
export function planStatus(
  plan: CapacityPlan,
  { isConfirmed, hasCaveats }: Readonly<Record<"isConfirmed" | "hasCaveats", boolean>>,
): { readonly status: Status; readonly label?: string } {
  const { stopped, uncounted, blockedDrains } = plan.kind === "multiPool" ? plan.report : {};
  if (stopped === true) return { status: "warn", label: "INTERRUPTED" };
  if (!plan.isFeasible) return { status: "fail", label: isRefuted(plan) ? "NOT CONFIRMED" : "NOT ENOUGH" };
  if (uncounted !== undefined) return { status: "warn", label: "MAY BE TOO SMALL" };
  if (blockedDrains?.length) return { status: "warn", label: "DRAIN BLOCKED" };
  if (!isConfirmed) return { status: "warn", label: "NOT SIMULATED" };
  if (hasCaveats || isInDoubt(plan)) return { status: "warn" };
  return planDoubts(plan).length > 0 ? { status: "warn" } : { status: "pass", label: "CONFIRMED" };
}

export function planDoubts(plan: CapacityPlan): readonly Reason[] {
  return ((plan.kind === "multiPool" && plan.report.byMonth) || plan.report).doubts ?? [];
}

export function designStatus(plan: DesignPlan): Status {
  const { best, doubts, untested } = plan;
  if (best === undefined || isRefuted(plan)) return "fail";
  return doubts.length + untested.length > 0 || isInDoubt(plan) ? "warn" : "pass";
}

type Challenged = Pick<CapacityPlan, "placements">;

/** Whether a placement makes the plan fail, although it has passed its trials. */
export function isRefuted({ placements }: Challenged, failOnRisk = false): boolean {
  return placements?.inNewCluster === "missed" || (failOnRisk && (placements?.risks.length ?? 0) > 0);
}

function isInDoubt({ placements }: Challenged): boolean {
  return placements !== undefined && placements.risks.length + placements.untried.length > 0;
}
