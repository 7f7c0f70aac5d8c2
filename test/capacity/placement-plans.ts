import { parse } from "yaml";
import { findPlan } from "../../src/capacity/plan-capacity.ts";
import type { PlanOptions } from "../../src/capacity/plan-options.ts";
import type { Workspace } from "../app/cli/harness.ts";
import { nodePool, workloadOf, writeScenario } from "../small-scenario.ts";

export type Pools = Parameters<typeof writeScenario>[1];

export const THREE_NODES = { a: [nodePool("web", 3)] };
export const EIGHT_PODS = [workloadOf("web", 8)];
export const AUTOSCALER = {
  apiVersion: "autoscaling/v2",
  kind: "HorizontalPodAutoscaler",
  metadata: { name: "web" },
  spec: { scaleTargetRef: { apiVersion: "apps/v1", kind: "Deployment", name: "web" }, maxReplicas: 13 },
};

/** Returns a function that plans in this workspace. */
export function placementPlansIn(workspace: Workspace) {
  return async (pools: Pools, objects: readonly object[], options: PlanOptions = {}, spec: object = {}) => {
    const file = writeScenario(workspace, pools, objects, spec);
    const warnings: string[] = [];
    const plan = await findPlan(
      file,
      { simulate: false, out: `${file}-plan`, ...options },
      { workers: 0, skipsSecondPlan: true, onWarning: (line) => warnings.push(line) },
    );
    if (plan.kind !== "multiPool") throw new Error("expected a plan of all pools");
    const { report, planned, isFeasible } = plan;
    return {
      ...report,
      isFeasible,
      warnings,
      planned,
      counts: report.plan.search.counts,
      spec: planned && parse(planned.text).spec,
    };
  };
}
