/** Collects what each kind of plan has found and left out, in the form that assessment/plan/judge.ts judges. */

import type { Judgement } from "../assessment/judgement/judge.ts";
import { judgePlanEvidence, type PlanEvidence, type PlanGaps } from "../assessment/plan/judge.ts";
import { undecidedAt } from "./certainty.ts";
import type { DesignPlan } from "./designs/plan-designs.ts";
import type { MultiPoolPlan } from "./multi-pool-report.ts";
import { unpricedGroups } from "./pools.ts";
import type { SinglePoolPlan } from "./single-pool.ts";

export function judgePlan(plan: SinglePoolPlan | MultiPoolPlan): Judgement {
  return judgePlanEvidence(plan.kind === "multiPool" ? evidenceOfPools(plan) : evidenceOfPool(plan));
}

export function judgeDesign(
  plan: Pick<DesignPlan, "best" | "reasons" | "untested" | "placements">,
): Judgement {
  return judgePlanEvidence({
    search: plan.best === undefined ? "infeasible" : "found",
    challenge: plan.placements,
    ofTrials: plan.reasons,
    gaps: { hasUnappliedObjectives: plan.untested.length > 0 },
  });
}

function evidenceOfPool(plan: SinglePoolPlan): PlanEvidence {
  const { enough, reasons = [] } = plan.report;
  // That a smaller count may do too is no risk to the plan, so only the chosen count is asked.
  const undecided = hasNodes(plan) && enough ? undecidedAt(plan, enough) : [];
  return {
    search: plan.isFeasible ? "found" : "infeasible",
    challenge: plan.placements,
    ofTrials: hasNodes(plan) ? reasons : [],
    gaps: { inconclusive: undecided.map(({ verdict }) => verdict.of) },
  };
}

function evidenceOfPools(plan: MultiPoolPlan): PlanEvidence {
  const { byMonth, stopped } = plan.report;
  const { reasons = [] } = byMonth ?? plan.report;
  return {
    search: stopped ? "interrupted" : plan.isFeasible ? "found" : "infeasible",
    challenge: plan.placements,
    ofTrials: hasNodes(plan) ? reasons : [],
    gaps: hasNodes(plan) || byMonth ? gapsOfPools(plan) : {},
  };
}

/** A plan that is refuted is not feasible, but still names nodes. */
function hasNodes({ isFeasible, planned }: SinglePoolPlan | MultiPoolPlan): boolean {
  return isFeasible || planned !== undefined;
}

function gapsOfPools({ report, isFeasible, unapplied }: MultiPoolPlan): PlanGaps {
  const { byMonth, simulated, uncounted, blockedDrains = [], autoscaled } = report;
  const { setAside = [], outagesAsToday = [] } = byMonth ?? report;
  const isSimulated = byMonth ? byMonth.simulated.length > 0 : simulated;
  return {
    isUnsimulated: isFeasible && !isSimulated && !report.stopped,
    hasLateNodes: byMonth?.months.some(({ missing }) => missing !== undefined) === true,
    hasUncountedPods: uncounted !== undefined,
    hasBlockedDrain: blockedDrains.length > 0,
    hasUnappliedObjectives: isSimulated === true && unapplied !== undefined,
    hasSetAside: setAside.length > 0,
    outagesAsToday: outagesAsToday.map(({ of }) => of),
    atMinReplicas: autoscaled.flatMap(({ today, workload }) =>
      today?.source === "minReplicas" ? workload : [],
    ),
    unmanagedPods: byMonth?.projection.exceptions.unmanaged,
    unpriced: byMonth && unpricedGroups(report.pools),
  };
}
