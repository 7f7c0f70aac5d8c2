/** Plans by placement only. Each node has 4 CPUs, and each pod requests one. */
import { readdirSync } from "node:fs";
import { afterAll, describe, expect, it } from "vitest";
import { parse } from "yaml";
import { present } from "../../src/base/assert.js";
import { findPlan } from "../../src/capacity/plan-capacity.js";
import type { PlanOptions } from "../../src/capacity/plan-options.js";
import { Workspace } from "../app/cli/harness.js";
import { nodePool, workloadOf, writeScenario } from "../small-scenario.js";
import { listOf, node } from "./snapshots.js";

const workspace = new Workspace();
afterAll(() => workspace.remove());

type Pools = Parameters<typeof writeScenario>[1];

async function planOf(
  pools: Pools,
  objects: readonly object[],
  options: PlanOptions = {},
  spec: object = {},
) {
  const file = writeScenario(workspace, pools, objects, spec);
  const warnings: string[] = [];
  const plan = await findPlan(
    file,
    { simulate: false, out: `${file}-plan`, ...options },
    { workers: 0, onWarning: (line) => warnings.push(line) },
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
}

const THREE_NODES = { a: [nodePool("web", 3)] };
const TWO_ZONES = { a: [nodePool("web", 3)], b: [nodePool("web", 3)] };
const EIGHT_PODS = [workloadOf("web", 8)];
const APART = {
  affinity: {
    podAntiAffinity: {
      requiredDuringSchedulingIgnoredDuringExecution: [
        { topologyKey: "kubernetes.io/hostname", labelSelector: { matchLabels: { app: "web" } } },
      ],
    },
  },
};
const AUTOSCALER = {
  apiVersion: "autoscaling/v2",
  kind: "HorizontalPodAutoscaler",
  metadata: { name: "web" },
  spec: { scaleTargetRef: { apiVersion: "apps/v1", kind: "Deployment", name: "web" }, maxReplicas: 13 },
};

describe("a plan for today", () => {
  it("has its alternatives, the minimum of each pool, and a file that tests it", async () => {
    const plan = await planOf(TWO_ZONES, [...EIGHT_PODS, AUTOSCALER], {
      survive: ["anyCentre"],
      fit: ["default/web"],
      replica: ["default/web"],
    });
    expect(plan).toMatchObject({
      isFeasible: true,
      simulated: false,
      settled: true,
      counts: { "a/web": 2, "b/web": 2 },
      withoutLosses: { nodes: 2, cost: 2 },
      atHpaMax: { nodes: 8, cost: 8 },
      plan: {
        now: { fits: true },
        alone: { "a/web": 2, "b/web": 2 },
        oneLess: [{ counts: { "a/web": 1, "b/web": 2 } }, { pool: "b/web" }],
      },
      headroom: [{ more: [{ more: 16 }, { lost: "centre a", more: 4 }, { lost: "centre b", more: 4 }] }],
      replicas: [{ free: 0, next: 2 }],
      assumptions: [],
      planned: { isResized: false },
      spec: {
        horizon: "18m",
        failures: [{ at: "3m", separateRuns: true }],
        objectives: [{ metric: "podsPendingAtEnd", atMost: 0 }],
        finishJobs: false,
      },
    });
    const absent = [
      "obstacle",
      "sizes",
      "drained",
      "blockedDrains",
      "uncounted",
      "stopped",
      "growth",
      "byRequests",
      "outagesAsToday",
      "rules",
    ];
    expect(absent.filter((key) => key in plan)).toEqual([]);
  });

  it("prices a rule, and counts the free replicas", async () => {
    const plan = await planOf(THREE_NODES, [workloadOf("web", 3, APART), workloadOf("api", 2)], {
      withoutRules: ["default/web"],
      replica: ["default/api"],
      fit: ["default/API"],
      survive: ["anyNode"],
    });
    expect(plan).toMatchObject({
      counts: { "a/web": 4 },
      rules: [{ cost: 3 }],
      replicas: [{ free: 7, next: 1 }],
      headroom: [{ more: [{ more: 7 }] }],
    });
    expect(plan).not.toHaveProperty("atHpaMax");
  });

  it("compares the sizes of node, even outside the limits", async () => {
    const sized = (name: string, cpu: string, price: number) =>
      nodePool(name, 1, { allocatable: { cpu, memory: "16Gi" }, price });
    const pools = { a: [sized("small", "2", 1), sized("large", "8", 3), sized("tiny", "500m", 0.1)] };
    const plan = await planOf(
      pools,
      EIGHT_PODS,
      { sizes: true },
      { plan: { pools: { "a/small": { max: 3 }, "a/large": { max: 3 }, "a/tiny": { max: 3 } } } },
    );
    expect(plan.sizes).toEqual([
      { size: "small", nodes: 4, cost: 4, isOutsideLimits: true },
      { size: "large", nodes: 1, cost: 3 },
      { size: "tiny", nodes: null, reason: expect.stringContaining("default/web requests") },
    ]);
    expect(plan.counts).toEqual({ "a/small": 0, "a/large": 1, "a/tiny": 0 });
  });

  it.each<[string, Pools, object[], PlanOptions, object]>([
    [
      "the limits",
      THREE_NODES,
      EIGHT_PODS,
      { max: 1, utilisation: 1 },
      {
        obstacle: expect.stringMatching(/more nodes than the limits allow \(1 in a\/web\)$/),
        plan: { alone: { "a/web": null } },
      },
    ],
    [
      "the loss of its only centre",
      THREE_NODES,
      EIGHT_PODS,
      { survive: ["anyCentre"] },
      { obstacle: expect.stringContaining("after the loss of centre a") },
    ],
    [
      "a selector",
      THREE_NODES,
      [workloadOf("web", 1, { nodeSelector: { disk: "ssd" } })],
      {},
      { obstacle: expect.stringMatching(/stays Pending, because/) },
    ],
  ])("is not feasible because of %s", async (_, pools, objects, options, expected) => {
    expect(await planOf(pools, objects, options)).toMatchObject({
      isFeasible: false,
      counts: null,
      planned: undefined,
      ...expected,
    });
  });

  it("carries a higher load into its file, with the autoscalers at their maximum", async () => {
    const plan = await planOf(THREE_NODES, [...EIGHT_PODS, AUTOSCALER], {
      hpaMax: true,
      drained: 1,
      seed: "other",
      replications: 2,
      warmUp: 30_000_000,
    });
    expect(plan).toMatchObject({
      load: "hpaMax",
      drained: 1,
      blockedDrains: [],
      counts: { "a/web": 5 },
      planned: { isResized: true },
    });
    expect(plan.spec).toMatchObject({
      seed: "other",
      replications: 2,
      warmUp: "30s",
      horizon: "17m30s",
      actors: [{ at: "2m30s", do: [{ drain: { node: "a-web-0" } }] }],
      workload: { overrides: [{ of: "deployment/default/web", replicas: 13 }, { minReplicas: 13 }] },
    });
    expect(plan).not.toHaveProperty("atHpaMax");
  });

  it("refuses to size nodes for Jobs alone, which can wait", async () => {
    const template = {
      metadata: { annotations: { "seatrial.dev/duration": "1m" } },
      spec: { restartPolicy: "Never", containers: [{ name: "c", image: "i" }] },
    };
    const job = {
      apiVersion: "batch/v1",
      kind: "Job",
      metadata: { name: "work" },
      spec: { template },
    };
    await expect(planOf(THREE_NODES, [job])).rejects.toThrow("it has only jobs that can wait");
  });

  it("says so if the price file has no price for any pool", async () => {
    const prices = `${workspace.folder}/${workspace.write("prices.csv", "type,price\nm5.large,1\n")}`;
    expect((await planOf(THREE_NODES, EIGHT_PODS, { prices })).assumptions).toEqual([
      "every node costs the same, because the price file has no price for web",
    ]);
  });

  it("keeps an objective on a named failure as one on the same loss", async () => {
    const failure = (name: string, scope: object, fields = {}) => ({
      name,
      kind: "power",
      scope,
      at: "90s",
      separateRuns: true,
      ...fields,
    });
    const failures = [
      failure("zone", { centre: "a" }),
      failure("node", { node: "a-web-0" }),
      failure("short", { centre: "b" }, { for: "5s" }),
    ];
    const objectives = [["zone", "anyNode"], ["node"], ["short"], undefined].map((under) => ({
      metric: "evictions",
      atMost: 9,
      under,
    }));
    const { spec } = await planOf(
      TWO_ZONES,
      EIGHT_PODS,
      { survive: ["anyNode", "anyCentre"] },
      { failures, objectives },
    );
    expect(spec.objectives.map(({ under }: { under: unknown }) => under)).toEqual([
      [{ centre: "a" }, "anyNode"],
      ["anyNode"],
      undefined,
    ]);
    expect(spec.failures.map(({ scope }: { scope: object }) => scope)).toEqual([
      { eachCentre: true },
      { eachNode: true },
    ]);
  });

  it.each<[PlanOptions, string]>([
    [{ scaleFixed: true }, "--scale-fixed: expected --load too"],
    [{ load: 2 }, "add --scale-fixed"],
    [{ hpaMax: true }, "--hpa-max: expected a workload with a HorizontalPodAutoscaler"],
    [{ replica: ["default/api"] }, "--replica: expected a workload"],
    [{ withoutRules: ["default/web"] }, "--without-rules: expected a workload"],
    [{ fit: ["default/api"] }, "--fit: expected a workload"],
    [{ growth: 4, months: 7 }, "month 7: expected growth to at most"],
    [{ pool: "a/web" }, "--max: expected this flag"],
    [{ max: 3 }, "--pool centre/pool: expected this flag"],
    [{ pool: "a/web", min: 4, max: 3 }, "--min: expected at most the maximum of 3"],
    [{ pool: "a/web", min: 3, max: 3 }, "expected spec.objectives"],
  ])("refuses %j", async (options, message) => {
    await expect(planOf(THREE_NODES, EIGHT_PODS, options)).rejects.toThrow(message);
  });
});

describe("a running cluster", () => {
  const nodes = ["n0", "n1", "n2"].map((name) => node(name, "a", { cpu: "4" }));

  it.each([
    [
      "a scenario with Node objects",
      () => writeScenario(workspace, {}, [...nodes, ...EIGHT_PODS], { topology: undefined }),
    ],
    [
      "a snapshot",
      () => `${workspace.folder}/${workspace.write("cluster.json", listOf([...nodes, ...EIGHT_PODS]))}`,
    ],
  ])("in %s gets a pool for its nodes, and its manifests are copied to the results", async (_, write) => {
    const file = write();
    const { report } = await findPlan(file, { simulate: false, out: `${file}-plan` }, { workers: 0 });
    expect(report).toMatchObject({ pools: [{ max: 14 }], plan: { search: { cost: 2 } } });
    expect(readdirSync(`${file}-plan/snapshot`)).toContain("manifests");
  });
});

describe("the assumptions of a plan", () => {
  const control = (count: number) =>
    nodePool("control", count, {
      taints: [{ key: "node-role.kubernetes.io/control-plane", effect: "NoSchedule" }],
    });
  const withControl = (a: number, b: number) => ({
    a: [nodePool("web", 3), control(a)],
    b: [nodePool("web", 3), control(b)],
  });
  const KEPT = /^the control-plane nodes stay/;

  it.each<[Pools, object[], PlanOptions, RegExp[]]>([
    [{ a: [nodePool("web", 1), nodePool("api", 1)] }, EIGHT_PODS, {}, [/^every node costs the same \(set/]],
    [
      { a: [nodePool("web", 1, { price: 2 }), nodePool("api", 1)] },
      EIGHT_PODS,
      {},
      [/^a price of 1 for api,/, /^costs are in the currency/],
    ],
    [
      { a: [nodePool("web", 1, { price: 2 })] },
      EIGHT_PODS,
      { currency: "EUR", utilisation: 0.8 },
      [/^requests stay within 80% /],
    ],
    [
      TWO_ZONES,
      [workloadOf("db", 1, {}, "StatefulSet")],
      { survive: ["anyCentre"] },
      [/^no zone is left without nodes/, /^pods of default\/db wait for a failed node/],
    ],
    [THREE_NODES, [workloadOf("db", 1, {}, "StatefulSet")], {}, []],
    [withControl(2, 2), EIGHT_PODS, { survive: ["anyCentre"] }, [KEPT, /losing a stops 2 of its 4 nodes/]],
    [withControl(2, 1), EIGHT_PODS, { survive: ["anyNode"] }, [KEPT]],
    [
      withControl(1, 1),
      EIGHT_PODS,
      { survive: ["anyNode"] },
      [KEPT, /losing one node stops 1 of its 2 nodes/],
    ],
    [withControl(1, 1), EIGHT_PODS, {}, [KEPT]],
  ])("are right in case %#", async (pools, objects, options, expected) => {
    expect((await planOf(pools, objects, options)).assumptions).toEqual(
      expected.map((text) => expect.stringMatching(text)),
    );
  });
});

/** At 25% a month, 8 pods become 10, 13, 16 and 20. */
describe("a plan for growth", () => {
  const GROWTH = { growth: 0.25, months: 4 };
  const monthsOf = async (...args: Parameters<typeof planOf>) =>
    present((await planOf(...args)).byMonth, "a plan by month");
  const countsIn = ({ months }: Awaited<ReturnType<typeof monthsOf>>): string =>
    months.map(({ counts }) => Object.values(counts).join("+")).join(" ");

  it("says how long today's nodes last, with and without a loss, and how long the planned ones do", async () => {
    const { growth } = await planOf({ a: [nodePool("web", 4)] }, EIGHT_PODS, {
      growth: 0.25,
      survive: ["anyNode"],
    });
    expect(growth).toMatchObject({
      rate: 0.25,
      months: 1,
      limited: false,
      alive: { months: 3 },
      planned: { months: 0 },
    });
    expect(growth).not.toHaveProperty("isShortNow");
    expect((await planOf({ a: [nodePool("web", 1)] }, EIGHT_PODS, { growth: 0.25 })).growth).toMatchObject({
      months: 0,
      isShortNow: true,
    });
  });

  it("adds nodes in the months that need them, and tests the last month", async () => {
    const plan = await planOf({ a: [nodePool("web", 4, { price: 2 })] }, EIGHT_PODS, {
      ...GROWTH,
      survive: ["anyNode"],
      max: 6,
    });
    const byMonth = present(plan.byMonth, "a plan by month");
    expect(
      byMonth.months.map(({ pods, cost, requested, capacity, limit }) => [
        pods,
        cost,
        requested / 1000,
        capacity / 1000,
        limit?.fits,
      ]),
    ).toEqual([
      [8, 8, 8, 12, undefined],
      [10, 8, 10, 12, undefined],
      [13, 10, 13, 16, false],
      [16, 10, 16, 16, undefined],
      [20, 12, 20, 20, false],
    ]);
    expect(byMonth).toMatchObject({
      lasts: 1,
      resource: "cpu",
      simulated: [],
      atMaximum: [{ pool: "a/web", max: 6, month: 4 }],
    });
    expect(["obstacle", "replacesIn", "costsIfKept"].filter((key) => key in byMonth)).toEqual([]);
    expect(plan).toMatchObject({
      isFeasible: true,
      planned: { month: 4 },
      spec: { workload: { overrides: [{ replicas: 20 }] } },
    });
  });

  it("ends before the month that the limits cannot hold", async () => {
    const plan = await planOf(THREE_NODES, EIGHT_PODS, { ...GROWTH, max: 4 });
    expect(plan).toMatchObject({
      isFeasible: false,
      byMonth: { obstacle: expect.stringContaining("4 in a/web"), atMaximum: [{ month: 2 }] },
    });
    expect(plan.byMonth?.months).toHaveLength(4);
  });

  it.each([
    ["owned", undefined, "3+0 3+0 3+1 3+1 3+2", undefined],
    ["owned", "2mo", "3+0 3+0 3+0 3+1 3+2", undefined],
    ["rented", undefined, "3+0 0+3 0+4 0+4 0+5", 1],
    ["rented", "2mo", "3+0 3+0 3+0 0+4 0+5", 3],
  ])("turns to a cheaper kind of %s node, with a lead time of %s: %s", async (ownership, leadTime, expected, replacesIn) => {
    const procurement = { ownership, leadTime };
    const pools = {
      a: [nodePool("old", 3, { price: 2, procurement }), nodePool("new", 0, { price: 1, procurement })],
    };
    const plan = await monthsOf(pools, EIGHT_PODS, GROWTH);
    expect([countsIn(plan), plan.replacesIn, plan.costsIfKept?.length, plan.lasts]).toEqual([
      expected,
      replacesIn,
      replacesIn && 4,
      1,
    ]);
  });

  it("names the workloads that do not simply get more pods", async () => {
    const bare = (namespace: string) => ({
      apiVersion: "v1",
      kind: "Pod",
      metadata: { name: "bare", namespace },
      spec: { containers: [{ name: "c", image: "i" }] },
    });
    const others = [
      workloadOf("db", 1, {}, "StatefulSet"),
      workloadOf("single", 1),
      workloadOf("fixed", 1),
      workloadOf("flat", 1),
      workloadOf("off", 0),
    ];
    const growthOf = { "default/web": 0.3, "default/db": 0.1, "default/single": 0.1, "default/flat": 0 };
    const { projection } = await monthsOf(
      THREE_NODES,
      [...EIGHT_PODS, AUTOSCALER, ...others, bare("default"), bare("kube-system")],
      { growthOf, months: 2 },
    );
    expect(projection).toEqual({
      rateOf: growthOf,
      hasForecast: false,
      factors: [
        { name: "default/web", min: 1, max: expect.closeTo(1.69) },
        { name: "default/db", min: 1, max: expect.closeTo(1.21) },
        { name: "default/single", min: 1, max: expect.closeTo(1.21) },
        { name: "default/flat", min: 1, max: 1 },
      ],
      exceptions: {
        larger: ["default/db"],
        withoutGrowth: ["default/fixed"],
        roundedAway: ["default/single"],
        unmanaged: ["default/bare"],
        aboveMaxReplicas: ["default/web"],
        maxReplicas: [{ workload: "default/web", now: 13, needed: 14, month: 2 }],
        quotas: [],
        hasArrivals: false,
      },
    });
  });

  describe("with spec.plan.growth", () => {
    const objects = [...EIGHT_PODS, workloadOf("api", 2)];
    const spec = { plan: { growth: { load: "50%", "default/api": "0%" } } };

    it("plans the months at the scenario's rates, and ignores them in a plan for today", async () => {
      // The 8 pods of web become 12 and 18, beside the 2 of api.
      const { byMonth } = await planOf(THREE_NODES, objects, { months: 2 }, spec);
      expect(countsIn(present(byMonth, "a plan by month"))).toBe("3 4 5");
      expect(byMonth?.projection).toMatchObject({ rate: 0.5, rateOf: { "default/api": 0 } });
      expect((await planOf(THREE_NODES, objects, {}, spec)).growth).toBeUndefined();
    });

    it.each([
      [{ growth: 0.1 }, {}, ["load", "default/api"]],
      [{ growthOf: { default: 0.1 } }, { load: 0.5 }, ["default/api"]],
      [{ growthOf: { "default/web": 0.1 } }, { load: 0.5, "default/api": 0 }, []],
    ])("lets %j replace the rates of the workloads that it covers", async (options, rates, replaced) => {
      const { byMonth } = await planOf(THREE_NODES, objects, { ...options, months: 1 }, spec);
      expect(byMonth?.projection.ofScenario).toEqual({ rates, replaced });
    });

    it("refuses an unknown name, and a rate without a % sign", async () => {
      const planWith = (growth: object) => planOf(THREE_NODES, objects, { months: 1 }, { plan: { growth } });
      await expect(planWith({ "default/apy": "1%" })).rejects.toThrow(/spec.plan.growth: .*default\/api/);
      await expect(planWith({ load: 4 })).rejects.toThrow("expected a percentage above -100%");
    });
  });

  it("follows a forecast, and tests its peak", async () => {
    const forecast = `${workspace.folder}/${workspace.write("load.csv", "month,load\n2027-01,100\n2027-02,125\n2027-03,200\n2027-04,100\n")}`;
    const plan = await planOf(THREE_NODES, EIGHT_PODS, { forecast, start: "2027-02" });
    expect(countsIn(present(plan.byMonth, "a plan by month"))).toBe("3 3 4 4");
    expect(plan).toMatchObject({
      planned: { month: 2 },
      byMonth: { length: 3, start: 12 * 2027 + 1, projection: { hasForecast: true } },
    });
    await expect(planOf(THREE_NODES, EIGHT_PODS, { forecast, months: 4 })).rejects.toThrow(
      "--months: expected at most 3",
    );
    await expect(planOf(THREE_NODES, EIGHT_PODS, { forecast, start: "2028-02" })).rejects.toThrow(
      "--start: expected 2027-02",
    );
  });
});
