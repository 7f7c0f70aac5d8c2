/** A plan simulates the traffic, the autoscalers and the drains that it promises. */

import { afterAll, describe, expect, it } from "vitest";
import { present } from "../../src/base/assert.ts";
import { findPlan } from "../../src/capacity/plan-capacity.ts";
import type { PlanOptions } from "../../src/capacity/plan-options.ts";
import { modelForRun } from "../../src/cluster/under-policy.ts";
import { compileAndValidate, openScenario } from "../../src/experiments/input/open-scenario.ts";
import { podSpecOf } from "../../src/kube/rules/workload-kinds.ts";
import { planAnswer } from "../../src/report/plan/answer.ts";
import { Workspace } from "../app/cli/harness.ts";
import {
  autoscalerOf,
  nodePool,
  serviceOf,
  sizedWorkload,
  workloadOf,
  writeScenario,
} from "../small-scenario.ts";
import { simulateOneSeed } from "./one-seed.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());
simulateOneSeed();

const WEB = "deployment/default/web";
const API = "deployment/default/api";
const planOf = (file: string, options: PlanOptions) =>
  findPlan(
    file,
    { out: `${file}-plan`, challenge: false, ...options },
    { workers: 0, skipsSecondPlan: true },
  );

async function plannedOf(file: string, options: PlanOptions) {
  const plan = await planOf(file, { simulate: false, ...options });
  const name = workspace.write("planned.yaml", present(plan.planned, "there is a plan").text);
  const { compiled } = await compileAndValidate(
    await openScenario(`${workspace.folder}/${name}`, {}, "first"),
  );
  return { plan, ...compiled };
}

/** Two pods of one core are 50 % busy. */
function shopOf(maxReplicas?: number, users: object = {}): string {
  const objects = [
    sizedWorkload("web", 2, 1, { cpu: "1" }),
    serviceOf("web"),
    ...(maxReplicas ? [autoscalerOf("web", maxReplicas)] : []),
  ];
  const traffic = [{ service: "default/web", from: { a: "100/s" }, timeout: "2s", ...users }];
  return writeScenario(workspace, { a: [nodePool("app", 1)] }, [], {
    workload: { objects, traffic, load: [{ busy: "50%" }] },
  });
}

/** Each of the 100 requests per second of web makes `times` calls, which cost api 10 ms each. */
function callerOf(times: number): string {
  const objects = ["web", "api"].flatMap((name) => [sizedWorkload(name, 2, 1), serviceOf(name)]);
  const workload = {
    objects: [...objects, autoscalerOf("api", 20)],
    traffic: [{ service: "default/web", from: { a: "100/s" } }],
    calls: [{ from: WEB, to: "default/api", times }],
    load: [{ of: API, cpu: "10ms" }],
  };
  return writeScenario(workspace, { a: [nodePool("app", 1)] }, [], { workload });
}

describe("planned.yaml", () => {
  it("has the work of a workload that grows faster than its caller", async () => {
    const { model } = await plannedOf(callerOf(1), {
      growth: 0.2,
      growthOf: { "default/api": 0.8 },
      months: 1,
    });
    expect(model.load?.costs.get(API)).toMatchObject({ cpuUs: 15_000, serviceUs: 10_000 });
  });

  it("has the replicas that an HPA needs for repeated calls", async () => {
    const { plan } = await plannedOf(callerOf(3), {});
    expect(plan.report).toMatchObject({ autoscaled: [{ replicas: 5 }] });
  });

  it("has the month's traffic, today's cost of a request, and an HPA that may follow", async () => {
    const { model } = await plannedOf(shopOf(3), { growth: 0.5, months: 2 });
    expect(model.traffic[0]?.ratePerSecond).toEqual([225]);
    expect(model.load?.costs.get(WEB)?.cpuUs).toBe(10_000);
    expect(model.autoscaling?.horizontal).toMatchObject({
      enabled: true,
      autoscalers: [{ spec: { minReplicas: 2, maxReplicas: 5 } }],
    });
  });

  it.each([
    [0.7, 1],
    [1.5, 1.5],
  ])("takes busy from a use of %s cores, with a CPU limit of %s", async (cores, limit) => {
    const name = workspace.write(
      "cpu.csv",
      `Time,default/web-1,default/web-2\n2026-03-02 00:00:00,${cores},${cores}\n`,
    );
    const { model } = await plannedOf(shopOf(), {
      usage: [`${workspace.folder}/${name}`],
      busyFromUsage: true,
    });
    expect(model.load?.costs.get(WEB)?.cpuUs).toBeCloseTo(20_000 * cores);
    const [container] = model.objects.flatMap((one) => podSpecOf(one)?.containers ?? []);
    expect(container?.resources.limits.cpu).toBe(BigInt(limit * 1e9));
  });

  it("drains the largest node that each loss leaves, and the plan states the headroom", async () => {
    const poolOf = (cpu: string) => [nodePool("app", 2, { allocatable: { cpu, memory: "1Gi" } })];
    const pools = Object.fromEntries([..."abc"].map((centre) => [`${centre}/app`, { min: 2, max: 2 }]));
    const file = writeScenario(
      workspace,
      { a: poolOf("8"), b: poolOf("4"), c: poolOf("6") },
      [sizedWorkload("web", 7, 1)],
      { plan: { pools } },
    );
    const { plan, model, policies } = await plannedOf(file, { survive: ["anyCentre"], drained: 1 });
    const drains = [0, 1, 2].map((run) =>
      modelForRun(model, present(policies[0], "there is a policy"), run).actors.map(({ name }) => name),
    );
    expect(drains).toEqual([["drain-c-app-0"], ["drain-a-app-0"], ["drain-a-app-0"]]);
    expect(planAnswer(plan).checks[0]?.text).toContain(
      "Headroom after the loss of centre a: 7 of 14 cores (50 %).",
    );
  });
});

describe("a plan", () => {
  it("names the replicas that the traffic needs, if more nodes do not help", async () => {
    expect(await planOf(shopOf(3), { load: 4.5 })).toMatchObject({
      isFeasible: false,
      report: { bottlenecks: [{ of: WEB, isAutoscaled: true, replicas: 3, needed: 5 }] },
    });
  });

  it("counts the pods that an HPA adds in the simulation, also for today's nodes", async () => {
    const file = shopOf(6, { shape: { steps: [{ at: "61s", times: 4 }] } });
    expect((await planOf(file, { horizon: 360e6 })).report).toMatchObject({
      plan: { now: { fits: false }, search: { counts: { "a/app": 2 } } },
      headroomAfterLoss: { requested: 6_000, capacity: 8_000 },
    });
  });

  it.each([{}, { growth: 0, months: 1 }])("counts those pods without the drain too (%o)", async (growth) => {
    const file = shopOf(6, { shape: { steps: [{ at: "61s", times: 4 }] } });
    expect((await planOf(file, { drained: 1, ...growth })).report).toMatchObject({
      drainSaving: { planned: { nodes: 3 }, alternative: { nodes: 2 } },
    });
  });

  it("rejects nodes on which evenly spread pods leave no gap for a large one", async () => {
    // Of the eight nodes that remain, one has a large pod, and the other pods can take three cores of each other one.
    const objects = [sizedWorkload("web", 6, 1), sizedWorkload("medium", 8, 2), sizedWorkload("large", 2, 4)];
    const poolOf = (count: number) => [nodePool("app", count, { allocatable: { cpu: "6", memory: "32Gi" } })];
    const file = writeScenario(workspace, { a: poolOf(4), b: poolOf(5), c: poolOf(5) }, objects);
    expect(
      (await planOf(file, { survive: ["anyCentre"], drained: 1, simulate: false })).report,
    ).toMatchObject({
      plan: { now: { fits: false }, search: { counts: { "a/app": 5, "b/app": 5, "c/app": 5 } } },
    });
  });

  it("for one pool rejects nodes on which the lost pods fit only in some orders", async () => {
    // In every run, the small pods are replaced last.
    const tolerations = [
      {
        key: "node.kubernetes.io/unreachable",
        operator: "Exists",
        effect: "NoExecute",
        tolerationSeconds: 360,
      },
    ];
    const objects = [sizedWorkload("large", 1, 4), workloadOf("small", 2, { tolerations })];
    const file = writeScenario(
      workspace,
      { a: [nodePool("app", 2, { allocatable: { cpu: "400", memory: "1600Gi" } })], b: [nodePool("app", 2)] },
      objects,
      {
        horizon: "10m",
        failures: [{ kind: "power", scope: { centre: "a" }, at: "1m" }],
        objectives: [{ metric: "podsPendingAtEnd", atMost: 0 }],
      },
    );
    expect((await planOf(file, { pool: "b/app", min: 2, max: 3 })).report).toMatchObject({
      tooFew: { count: 2, unplaced: { lost: "centre a" } },
      enough: { count: 3, headroomAfterLoss: { requested: 6_000, capacity: 12_000 } },
    });
  });
});
