/** The cost of a plan by namespace. Each node has 4 CPUs and 16 GiB, and a price of 1 is 730 a month. */
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { planCapacity } from "../../src/app/experiments/plan.ts";
import type { PlanOptions } from "../../src/capacity/plan-options.ts";
import { planReport } from "../../src/report/data/plan.ts";
import { planAnswer } from "../../src/report/plan/answer.ts";
import { Workspace } from "../app/cli/harness.ts";
import { nodePool, workloadOf, writeScenario } from "../small-scenario.ts";
import type { Pools } from "./placement-plans.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());

let plans = 0;

async function planOf(
  pools: Pools,
  objects: readonly object[],
  options: PlanOptions = {},
  spec: object = {},
  out = `plan-${++plans}`,
) {
  const warnings: string[] = [];
  const plan = await planCapacity(
    writeScenario(workspace, pools, objects, spec),
    { simulate: false, out: join(workspace.folder, out), ...options },
    { workers: 0, skipsSecondPlan: true, onWarning: (line) => warnings.push(line) },
  );
  const text = workspace.has(`${out}/tenants.csv`) ? workspace.read(`${out}/tenants.csv`) : "";
  const [header = [], ...lines] = text
    .trim()
    .split("\n")
    .map((line) => line.split(","));
  const rows = lines.map((cells) =>
    Object.fromEntries(header.map((column, index) => [column, cells[index]])),
  );
  const shares = rows.map((row) => [row.namespace, row.pool, Number(row.requestCost), Number(row.idleCost)]);
  return { plan, rows, shares, warnings, total: rows.reduce((sum, { cost }) => sum + Number(cost), 0) };
}

function tenant(namespace: string, replicas: number, requests: object, pod: object = {}): object {
  const limits = "nvidia.com/gpu" in requests ? requests : {};
  const containers = [{ name: "main", image: "main", resources: { requests, limits } }];
  return { ...workloadOf("app", replicas, { containers, ...pod }), metadata: { name: "app", namespace } };
}

const TOLERANT = { tolerations: [{ operator: "Exists" }] };
const {
  spec: { replicas: _, ...agentSpec },
} = tenant("", 1, { cpu: "1" }, TOLERANT) as { spec: { replicas: number } };
const AGENT = {
  apiVersion: "apps/v1",
  kind: "DaemonSet",
  metadata: { name: "agent", namespace: "logs" },
  spec: agentSpec,
};
const priced = (price: number, count = 1) => nodePool("web", count, { price });
const GPU_POOL = nodePool("gpu", 1, {
  price: 10,
  allocatable: { cpu: "4", memory: "16Gi", "nvidia.com/gpu": "4" },
  taints: [{ key: "gpu", effect: "NoSchedule" }],
});
const THREE_TENANTS = [
  tenant("pay", 2, { cpu: "700m" }),
  tenant("shop", 3, { cpu: "1" }),
  tenant("guest", 1, { memory: "3Gi" }),
];
const atLeast = (pools: Record<string, number>) => ({
  plan: { pools: Object.fromEntries(Object.entries(pools).map(([name, min]) => [name, { min, max: 9 }])) },
});

describe("a namespace's cost", () => {
  it("follows the resource of which its pods take most, and so does its part of the idle nodes", async () => {
    const objects = [tenant("shop", 6, { cpu: "1" }), tenant("cache", 1, { cpu: "100m", memory: "8Gi" })];
    const { plan, shares } = await planOf({ a: [priced(1)] }, objects, {}, atLeast({ "a/web": 4 }));
    expect(shares).toEqual([
      ["cache", "web", 365, 365],
      ["shop", "web", 1095, 1095],
    ]);
    const block = planReport(plan).blocks.find(({ title }) => title === "Cost by namespace");
    expect(block?.notes[0]?.table?.rows).toEqual([
      ["shop", "6", "0", "1,095", "1,095", "2,190"],
      ["cache", "0.1", "8", "365", "365", "730"],
      ["total", "6.1", "8", "1,460", "1,460", "2,920"],
    ]);
    expect(planAnswer(plan).assumptions).toContainEqual(expect.stringContaining("licences"));
  });

  it("has only the pools that it uses, and no idle capacity for a DaemonSet", async () => {
    const objects = [
      tenant("shop", 1, { cpu: "2" }),
      tenant("ml", 1, { "nvidia.com/gpu": "2" }, TOLERANT),
      AGENT,
    ];
    const { shares, rows } = await planOf({ a: [priced(2), GPU_POOL] }, objects);
    expect(shares).toEqual([
      ["logs", "web", 365, 0],
      ["shop", "web", 730, 365],
      ["logs", "gpu", 1825, 0],
      ["ml", "gpu", 3650, 1825],
    ]);
    expect(rows.at(-1)?.otherRequests).toBe("nvidia.com/gpu=2");
  });

  it("shrinks if pods that need different resources together take more than the pool", async () => {
    const objects = [tenant("shop", 1, { cpu: "3" }), tenant("cache", 1, { memory: "12Gi" })];
    expect((await planOf({ a: [priced(1)] }, objects)).shares).toEqual([
      ["cache", "web", 365, 0],
      ["shop", "web", 365, 0],
    ]);
  });

  it("leaves out a pool that no tenant uses", async () => {
    const { shares } = await planOf(
      { a: [priced(1), GPU_POOL] },
      [tenant("shop", 4, { cpu: "1" })],
      {},
      atLeast({ "a/web": 1, "a/gpu": 1 }),
    );
    expect(shares).toEqual([
      ["shop", "web", 730, 0],
      ["", "gpu", 0, 7300],
    ]);
  });
});

describe("the shares add up to the plan's cost", () => {
  const owned = nodePool("web", 1, {
    procurement: { purchasePrice: 7300, lifetime: "50mo", runningCost: 33 },
  });
  const committed = nodePool("web", 1, {
    price: 0.371,
    procurement: { ownership: "rented", commitment: { discount: "30%", term: "2mo" } },
  });
  const gpuUser = tenant("ml", 3, { "nvidia.com/gpu": "1" }, TOLERANT);
  const MONTHS = { growth: 0.5, months: 2 };
  const single = { objectives: [{ metric: "podsPendingAtEnd", atMost: 0 }] };

  it.each<[string, Pools, object[], PlanOptions, object]>([
    [
      "zones with different prices",
      { a: [priced(0.137)], b: [priced(0.291)] },
      [],
      { survive: ["anyCentre"] },
      {},
    ],
    ["GPUs and a DaemonSet", { a: [priced(0.137), GPU_POOL] }, [gpuUser, AGENT], {}, {}],
    [
      "a price for the control plane",
      { a: [priced(0.137)] },
      [],
      {},
      { controlPlane: { managed: true, price: 0.1 } },
    ],
    ["owned servers in a forecast", { a: [owned] }, [AGENT], MONTHS, {}],
    ["a commitment", { a: [committed, GPU_POOL] }, [gpuUser], MONTHS, {}],
    ["a search of one pool", { a: [priced(0.137)] }, [], { pool: "a/web", min: 2, max: 2 }, single],
  ])("with %s", async (_, pools, objects, options, spec) => {
    const { plan, total } = await planOf(pools, [...THREE_TENANTS, ...objects], options, spec);
    const {
      byMonth,
      fixedPrices,
      plan: today,
    } = plan.kind === "multiPool" ? plan.report : ({} as Record<string, undefined>);
    const hourly = byMonth?.months.slice(1).map(({ cost }) => cost) ?? [today?.search.cost ?? 2 * 0.137];
    const expected = [...hourly, fixedPrices?.controlPlane ?? 0].reduce(
      (sum, cost) => sum + Math.round(730 * cost),
      0,
    );
    expect(total).toBe(expected);
    expect(planAnswer(plan).tenants?.table.rows.at(-1)?.at(-1)?.replaceAll(",", "")).toBe(String(expected));
    const exact = plan.report.tenants?.reduce((sum, cost) => sum + cost.requestCost + cost.idleCost, 0);
    expect(exact).toBeCloseTo(
      hourly.reduce((sum, cost) => sum + cost),
      9,
    );
  });

  it("with prices that have no period", async () => {
    const spec = { plan: { pools: { "a/web": { max: 9, price: 1.7 } } } };
    expect((await planOf({ a: [nodePool("web", 1)] }, THREE_TENANTS, {}, spec)).total).toBeCloseTo(3.4, 9);
  });
});

describe("tenants.csv", () => {
  it("is removed by a plan without prices", async () => {
    await planOf({ a: [priced(1)] }, THREE_TENANTS, {}, {}, "again");
    expect(workspace.has("again/tenants.csv")).toBe(true);
    const { plan } = await planOf({ a: [nodePool("web", 1)] }, THREE_TENANTS, {}, {}, "again");
    expect([plan.report.tenants, workspace.has("again/tenants.csv")]).toEqual([undefined, false]);
  });

  it("does not replace the user's file of that name, and the plan is still made", async () => {
    workspace.write("mine/tenants.csv", "team,budget\n");
    const { plan, warnings } = await planOf({ a: [priced(1)] }, THREE_TENANTS, {}, {}, "mine");
    expect([plan.isFeasible, workspace.read("mine/tenants.csv")]).toEqual([true, "team,budget\n"]);
    expect(warnings).toEqual([expect.stringContaining("tenants.csv")]);
  });
});
