/** The pods that a plan holds for a HorizontalPodAutoscaler whose target is 60 % of one core. */
import { afterAll, describe, expect, it } from "vitest";
import { findPlan } from "../../src/capacity/plan-capacity.ts";
import type { PlanOptions } from "../../src/capacity/plan-options.ts";
import { Workspace } from "../app/cli/harness.ts";
import { autoscalerOf, nodePool, serviceOf, workloadOf, writeScenario } from "../small-scenario.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());

/** At 900 requests a second, the CPU time of a request is rounded up in most of these cases. */
async function replicasOf(replicas: number, busy: string, options: PlanOptions = {}, spec: object = {}) {
  const workload = {
    objects: [workloadOf("search", replicas), serviceOf("search"), autoscalerOf("search", 40)],
    traffic: [{ service: "default/search", from: { a: "900/s" } }],
    load: [{ busy }],
  };
  const file = writeScenario(workspace, { a: [nodePool("main", 4)] }, [], { workload, ...spec });
  const plan = await findPlan(file, { simulate: false, out: `${file}-plan`, ...options }, { workers: 0 });
  return plan.kind === "multiPool" ? plan.report.autoscaled[0]?.replicas : undefined;
}

describe("the replicas of an autoscaled workload", () => {
  it("stay if their use is at the target", async () => {
    expect(await replicasOf(16, "60%")).toBe(16);
    expect(await replicasOf(16, "60%", { load: 2 })).toBe(32);
  });

  it("are not rounded up if the load needs a whole number of them", async () => {
    expect(await replicasOf(12, "80%")).toBe(16);
  });

  it("stay within the controller's tolerance, and rise beyond it", async () => {
    expect(await replicasOf(16, "65%")).toBe(16);
    expect(await replicasOf(16, "67%")).toBe(18);
    expect(await replicasOf(16, "65%", {}, { autoscaling: { horizontal: { tolerance: "5%" } } })).toBe(18);
  });

  it("are those at the target if the load changes, because the controller then scales", async () => {
    expect(await replicasOf(16, "65%", { load: 2 })).toBe(36);
    expect(await replicasOf(16, "65%", { growth: 0.1, months: 1 })).toBe(18);
  });
});
