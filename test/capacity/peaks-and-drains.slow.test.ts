/** A plan meets its losses at the peak of the traffic, and claims no more about a drain than it simulated. */

import { afterAll, describe, expect, it } from "vitest";
import { present } from "../../src/base/assert.ts";
import { HOUR, MINUTE } from "../../src/base/units/time.ts";
import { findPlan } from "../../src/capacity/plan-capacity.ts";
import type { PlanOptions } from "../../src/capacity/plan-options.ts";
import { atPeakTraffic } from "../../src/capacity/variant.ts";
import { demandAt } from "../../src/cluster/load/rules/demand.ts";
import { compileAndValidate, openScenario } from "../../src/experiments/input/open-scenario.ts";
import { planAnswer } from "../../src/report/plan/answer.ts";
import { Workspace } from "../app/cli/harness.ts";
import { autoscalerOf, nodePool, serviceOf, sizedWorkload, writeScenario } from "../small-scenario.ts";
import { simulateOneSeed } from "./one-seed.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());
simulateOneSeed();

const POOLS = { a: [nodePool("app", 2)], b: [nodePool("app", 2)] };
const SPIKE = {
  steps: [
    { at: "3m", times: 3 },
    { at: "6m", times: 1 },
  ],
};
const DRAINED: PlanOptions = { survive: ["anyCentre"], drained: 1 };
const write = (name: string, text: string) => `${workspace.folder}/${workspace.write(name, text)}`;
const planOf = (file: string, options: PlanOptions) =>
  findPlan(file, { out: `${file}-plan`, challenge: false, ...options }, { workers: 0 });

async function plannedOf(input: string, options: PlanOptions) {
  const { planned } = await planOf(input, { simulate: false, ...options });
  const file = write("planned.yaml", present(planned, "there is a plan").text.replace("../", ""));
  return { file, ...(await compileAndValidate(await openScenario(file, {}, "first"))).compiled.model };
}

function shopOf(shape: object, spec: object = {}, more: object[] = []): string {
  const objects = [sizedWorkload("web", 2, 1, { cpu: "1" }), serviceOf("web"), ...more];
  const traffic = [{ service: "default/web", from: { a: "100/s" }, timeout: "2s", shape }];
  const load = [{ of: "deployment/default/web", busy: "50%" }];
  return writeScenario(workspace, POOLS, [], { workload: { objects, traffic, load }, ...spec });
}

describe("planned.yaml", () => {
  it.each([
    [SPIKE, 3],
    [{ daily: { peak: 3, at: "5h" } }, 3],
    [{ daily: { peak: 3, at: "12h" } }, 3],
    [{ series: "rates.csv" }, 9],
  ])(
    "has the peak of %j from the loss to the end, even if that is beyond the horizon",
    async (shape, peak) => {
      write("rates.csv", "seconds,requests\n0,100\n3600,300\n3660,100\n90000,900\n");
      for (const drained of [0, 1]) {
        const { load, failures, horizonUs } = await plannedOf(shopOf(shape), {
          ...DRAINED,
          drained,
          horizon: 6 * HOUR,
        });
        const { occurrence } = present(failures[0], "there is a loss");
        for (const atUs of [...(occurrence.kind === "at" ? occurrence.timesUs : [0]), horizonUs])
          expect(demandAt(load?.users.get("default/web")?.demand ?? {}, atUs)).toBeCloseTo(peak);
      }
    },
  );

  it("holds all traffic at the moment with the most CPU work", async () => {
    const objects = ["day", "night"].flatMap((name) => [
      sizedWorkload(name, 2, 1, { cpu: "1" }),
      serviceOf(name),
    ]);
    const traffic = [
      { service: "default/day", from: { a: "10/s" }, shape: SPIKE },
      { service: "default/night", from: { a: "20/s" }, shape: { steps: [{ at: "8m", times: 3 }] } },
    ];
    const load = [
      { of: "deployment/default/day", cpu: "9ms" },
      { of: "deployment/default/night", cpu: "1ms" },
    ];
    const model = await plannedOf(
      shopOf({}, { horizon: "12m", workload: { objects, traffic, load } }),
      DRAINED,
    );
    expect(Array.from(model.load?.users.values() ?? [], ({ demand }) => demandAt(demand, HOUR))).toEqual([
      3, 1,
    ]);
  });

  it.each([0, 1])("measures availability for the same time with %d nodes drained", async (drained) => {
    const objectives = [{ metric: "availability", of: "service/default/web", atLeast: "90%" }];
    const { horizonUs, warmUpUs } = await plannedOf(shopOf({}, { objectives }), {
      ...DRAINED,
      drained,
      warmUp: MINUTE,
    });
    expect(horizonUs - warmUpUs).toBe(17 * MINUTE);
  });

  it.each([{ drained: 1 }, DRAINED])("replaces the drains of an earlier plan for %j", async (options) => {
    const { actors } = await plannedOf(shopOf({}), options);
    const { file } = await plannedOf(shopOf({}), { drained: 1 });
    expect((await plannedOf(file, options)).actors).toHaveLength(actors.length);
  });
});

describe("a plan", () => {
  it("counts the replicas of a peak that is over at the end", async () => {
    const { report } = await planOf(shopOf(SPIKE, { horizon: "15m" }, [autoscalerOf("web", 5)]), {});
    expect(report).toMatchObject({ headroomAfterLoss: { requested: 5_000 } });
  });

  it("simulates the month with the most traffic, although another requests more", async () => {
    const forecast = write("forecast.csv", "month,default/web,default/batch\n0,1,1\n1,1,1\n2,2,1\n3,1,6\n");
    const { report } = await planOf(shopOf({}, {}, [sizedWorkload("batch", 1, 1)]), { forecast });
    expect(report).toMatchObject({ byMonth: { simulated: expect.arrayContaining([2, 3]) } });
  });

  it("confirms neither a drain that does not finish, nor a node for pods that may wait", async () => {
    const plan = await planOf(writeScenario(workspace, POOLS, [sizedWorkload("web", 1, 1)]), DRAINED);
    if (plan.kind !== "multiPool") throw new Error("expected a plan of all pools");
    const reasons = [
      { kind: "badState", of: "statefulset/default/db", condition: "unscheduled" },
      { kind: "obstacle", of: "node/a-app-0", condition: "drain" },
    ] as const;
    const { confirmation } = planAnswer({ ...plan, report: { ...plan.report, reasons } });
    expect(confirmation).toMatch(/may wait.* not confirmed/);
    expect(confirmation).toMatchSnapshot();
  });
});

it("starts the trials of designs at the peak of the traffic", async () => {
  const opened = await openScenario(shopOf(SPIKE, { warmUp: "1m", horizon: "10m" }), {}, "first");
  const { load, warmUpUs } = (await compileAndValidate(await atPeakTraffic(opened))).compiled.model;
  expect(warmUpUs).toBe(MINUTE);
  for (const atUs of [0, HOUR]) expect(demandAt(load?.users.get("default/web")?.demand ?? {}, atUs)).toBe(3);
});
