/** The demand and capacity of a plan by month. Each node has 4 CPUs, and each pod requests one, unless stated. */
import { afterAll, describe, expect, it } from "vitest";
import { present } from "../../src/base/assert.ts";
import { findPlan } from "../../src/capacity/plan-capacity.ts";
import type { PlanOptions } from "../../src/capacity/plan-options.ts";
import { planReport } from "../../src/report/data/plan.ts";
import { monthsCsv } from "../../src/report/data/plan-months.ts";
import { Workspace } from "../app/cli/harness.ts";
import { nodePool, workloadOf, writeScenario } from "../small-scenario.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());

async function planOf(pools: readonly object[], objects: readonly object[], options: PlanOptions = {}) {
  const file = writeScenario(workspace, { a: pools, b: pools }, objects);
  const plan = await findPlan(
    file,
    {
      simulate: false,
      out: `${file}-plan`,
      growth: 0.01,
      months: 1,
      survive: ["anyCentre"],
      ...options,
    },
    { workers: 0, skipsSecondPlan: true },
  );
  if (plan.kind !== "multiPool") throw new Error("expected a plan of all pools");
  const byMonth = present(plan.report.byMonth, "a plan by month");
  const [chart, ...others] = planReport(plan).charts.filter(({ title }) => title.startsWith("Demand"));
  return { ...byMonth, today: byMonth.months[0], chart, others, csv: monthsCsv(plan, byMonth) };
}

const requesting = (requests: object) => ({
  containers: [{ name: "main", image: "main", resources: { requests, limits: requests } }],
});
const DATA_POOL = nodePool("data", 1, {
  allocatable: { cpu: "64", memory: "256Gi" },
  labels: { role: "data" },
  taints: [{ key: "data", effect: "NoSchedule" }],
});
const ON_DATA = { nodeSelector: { role: "data" }, tolerations: [{ key: "data", operator: "Exists" }] };

describe("the demand and capacity of a month", () => {
  it("leave out tainted nodes and their pods, even if those are fuller", async () => {
    const db = workloadOf("db", 2, { ...ON_DATA, ...requesting({ cpu: "60" }) }, "StatefulSet");
    const plan = await planOf([nodePool("web", 2), DATA_POOL], [workloadOf("web", 10), db]);
    expect(plan).toMatchObject({
      resource: "cpu",
      resourcePools: ["a/web", "b/web"],
      today: { requested: 10_000, capacity: 8_000 },
    });
    expect(plan.chart?.title).toBe("Demand and capacity after a loss: CPU (cores) of web");
    expect(plan.csv).toContain(",cpu,cores,10,8,2,1,2,1,web,");
  });

  it("are those of the tainted nodes if their pods do not fit", async () => {
    const cache = workloadOf("cache", 3, { ...ON_DATA, ...requesting({ memory: "100Gi" }) });
    expect(await planOf([nodePool("web", 2), DATA_POOL], [workloadOf("web", 8), cache])).toMatchObject({
      resource: "memory",
      resourcePools: ["a/data", "b/data"],
      today: { requested: 300 * 1024 ** 3, capacity: 256 * 1024 ** 3 },
    });
  });

  it("never add up separate sets of nodes, and give each order the reason of its own", async () => {
    const db = workloadOf("db", 2, { ...ON_DATA, ...requesting({ memory: "200Gi" }) }, "StatefulSet");
    const plan = await planOf([nodePool("web", 2), DATA_POOL], [workloadOf("web", 12), db], { drained: 1 });
    expect(plan.resourcePools).toHaveLength(2);
    const pendingFor = (pool: string) =>
      plan.orders.find((one) => one.pool.endsWith(pool))?.limit?.left[0]?.pod;
    expect([pendingFor("web"), pendingFor("data")]).toEqual([
      expect.stringMatching(/^default\/web/),
      expect.stringMatching(/^default\/db/),
    ]);
  });

  it("are those of the pools that change, even if others are short today", async () => {
    const db = workloadOf("db", 2, { ...ON_DATA, ...requesting({ memory: "200Gi" }) }, "StatefulSet");
    const options = { drained: 1, months: 2, growth: 0.5, growthOf: { "default/db": 0 } };
    const plan = await planOf([nodePool("web", 2), DATA_POOL], [workloadOf("web", 4), db], options);
    expect(plan).toMatchObject({ resource: "cpu", resourcePools: ["a/web", "b/web"] });
  });

  it("are charted for each pool, and last for one that only gets spare nodes for a drain", async () => {
    const db = workloadOf("db", 2, { ...ON_DATA, ...requesting({ memory: "130Gi" }) }, "StatefulSet");
    const options = { drained: 1, months: 3, growth: 0.3, growthOf: { "default/db": 0 }, leadTime: "1mo" };
    const { chart, others } = await planOf(
      [nodePool("web", 2), DATA_POOL],
      [workloadOf("web", 3), db],
      options,
    );
    expect([chart, ...others].map((one) => one?.title.split(": ")[1])).toEqual([
      "CPU (cores) of web",
      "memory (GiB) of data",
    ]);
    expect(chart?.note).not.toContain("Today");
    expect(others[0]?.note).toMatch(/2 nodes .* drain/);
    expect(others[0]?.note).toMatchSnapshot();
  });

  it("count the GPUs of nodes without a taint", async () => {
    const gpus = nodePool("gpu", 1, { allocatable: { cpu: "4", memory: "16Gi", "nvidia.com/gpu": "2" } });
    const train = workloadOf("train", 3, requesting({ "nvidia.com/gpu": "1" }));
    expect(await planOf([nodePool("web", 2), gpus], [workloadOf("web", 2), train])).toMatchObject({
      resource: "nvidia.com/gpu",
      resourcePools: ["a/gpu", "b/gpu"],
      today: { requested: 3, capacity: 2 },
    });
  });

  it("come with the reason if the sum looks enough and is not", async () => {
    const { today, chart } = await planOf([nodePool("web", 2)], [workloadOf("web", 6)], { drained: 1 });
    expect(today).toMatchObject({ requested: 6_000, capacity: 8_000 });
    expect(chart?.note).toMatch(/Today, 2 pods stay Pending when centre . fails with .-web-. drained/);
  });
});
