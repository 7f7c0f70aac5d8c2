/** Judges a plan. Its label is never better than that of the trials which confirmed it. */

import { placementOf } from "../assessment/challenge/risks.js";
import { withTriedDoubts } from "../assessment/doubts/findings.js";
import type { Judgement } from "../assessment/judgement/judge.js";
import { type PlanReasonKind, REASONS, type Reason, ranked } from "../assessment/judgement/reasons.js";
import { doubtsAt } from "./certainty.js";
import type { DesignPlan } from "./designs/plan-designs.js";
import type { MultiPoolPlan } from "./multi-pool-report.js";
import { unpricedGroups } from "./pools.js";
import type { SinglePoolPlan } from "./single-pool.js";

export function judgePlan(plan: SinglePoolPlan | MultiPoolPlan): Judgement {
  const isOfPools = plan.kind === "multiPool";
  const byMonth = isOfPools ? plan.report.byMonth : undefined;
  const { doubts = [] } = byMonth ?? plan.report;
  const hasNodes = plan.isFeasible || plan.planned !== undefined;
  return judgementOf([
    // A search that was interrupted has not shown that no nodes are enough.
    ...(isOfPools && plan.report.stopped ? ofCluster("interrupted", true) : misses(plan, plan.isFeasible)),
    ...withTriedDoubts(hasNodes ? doubts : [], plan.placements ?? {}, undefined, undefined),
    ...(hasNodes || byMonth ? (isOfPools ? poolsDoubts(plan) : countDoubts(plan)) : []),
    ...placementDoubts(plan),
  ]);
}

export function judgeDesign(
  plan: Pick<DesignPlan, "best" | "doubts" | "untested" | "placements">,
): Judgement {
  return judgementOf([
    ...misses(plan, plan.best !== undefined),
    ...withTriedDoubts(plan.doubts, plan.placements ?? {}, undefined, undefined),
    ...ofCluster("unappliedObjectives", plan.untested.length > 0),
    ...placementDoubts(plan),
  ]);
}

type ChallengedPlan = Pick<MultiPoolPlan, "placements">;

/** Whether a placement makes the plan fail, although it has passed its trials. */
export function isRefuted({ placements }: ChallengedPlan, failOnRisk = false): boolean {
  return placements?.inNewCluster === "missed" || (failOnRisk && (placements?.risks.length ?? 0) > 0);
}

function judgementOf(all: readonly Reason[]): Judgement {
  const reasons = ranked(all);
  return { result: reasons[0] ? REASONS[reasons[0].kind].result : "met", reasons };
}

function misses(plan: ChallengedPlan, isFeasible: boolean): Reason[] {
  return isRefuted(plan) ? ofCluster("refuted", true) : ofCluster("infeasible", !isFeasible);
}

function placementDoubts({ placements }: ChallengedPlan): Reason[] {
  const { risks = [], untried = [] } = placements ?? {};
  return [
    ...risks.map((risk): Reason => ({ kind: "atRisk", of: risk.of, placement: placementOf(risk) })),
    ...untried.map(({ of }): Reason => ({ kind: "untriedPlacement", of })),
  ];
}

/** That a smaller count may do too is no risk to the plan. */
function countDoubts(plan: SinglePoolPlan): Reason[] {
  const open = plan.report.enough ? doubtsAt(plan, plan.report.enough) : [];
  return open.map(({ verdict: { of } }) => ({ kind: "inconclusive", of }));
}

function poolsDoubts({ report, isFeasible }: MultiPoolPlan): Reason[] {
  const { byMonth, simulated, uncounted, blockedDrains = [], autoscaled } = report;
  const { setAside = [], outagesAsToday = [] } = byMonth ?? report;
  const isSimulated = byMonth ? byMonth.simulated.length > 0 : simulated;
  const atMinimum = autoscaled.flatMap((one) => (one.today?.source === "minReplicas" ? one.workload : []));
  const lost = outagesAsToday.map(({ of }) => of);
  return [
    ...ofCluster("unsimulated", isFeasible && !isSimulated && !report.stopped),
    ...ofCluster("lateNodes", byMonth?.months.some(({ missing }) => missing !== undefined) === true),
    ...ofCluster("uncountedPods", uncounted !== undefined),
    ...ofCluster("blockedDrain", blockedDrains.length > 0),
    ...ofCluster("setAside", setAside.length > 0),
    ...ofEach("outageAsToday", lost),
    ...ofEach("minReplicas", atMinimum),
    ...ofEach("unmanagedPods", byMonth?.projection.exceptions.unmanaged),
    ...ofEach("unpriced", byMonth && unpricedGroups(report.pools)),
  ];
}

type PlanKind = PlanReasonKind | "unappliedObjectives";

function ofEach(kind: PlanKind, subjects: readonly string[] = []): Reason[] {
  return subjects.map((of) => ({ kind, of }));
}

function ofCluster(kind: PlanKind, applies: boolean): Reason[] {
  return ofEach(kind, applies ? ["cluster"] : []);
}
