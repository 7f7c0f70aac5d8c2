/** Plans by placement only. Each node has 4 CPUs, and each pod requests one. */

import { readdirSync } from "node:fs";
import { afterAll, describe, expect, it } from "vitest";
import { findPlan } from "../../src/capacity/plan-capacity.ts";
import type { PlanOptions } from "../../src/capacity/plan-options.ts";
import { Workspace } from "../app/cli/harness.ts";
import { nodePool, workloadOf, writeScenario } from "../small-scenario.ts";
import { AUTOSCALER, EIGHT_PODS, type Pools, placementPlansIn, THREE_NODES } from "./placement-plans.ts";
import { refusalOf } from "./refusal.ts";
import { listOf, node } from "./snapshots.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());

const planOf = placementPlansIn(workspace);

const TWO_ZONES = { a: [nodePool("web", 3)], b: [nodePool("web", 3)] };
const APART = {
  affinity: {
    podAntiAffinity: {
      requiredDuringSchedulingIgnoredDuringExecution: [
        { topologyKey: "kubernetes.io/hostname", labelSelector: { matchLabels: { app: "web" } } },
      ],
    },
  },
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
        obstacle: expect.stringMatching(/limits .*\(1 in a\/web\)$/),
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
    const plan = await planOf(pools, objects, options);
    expect(plan).toMatchObject({ isFeasible: false, counts: null, planned: undefined, ...expected });
    expect(plan.obstacle).toMatchSnapshot();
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
    const message = await refusalOf(planOf(THREE_NODES, [job]));
    expect(message).toContain("--pool a/web");
    expect(message).toMatchSnapshot();
  });

  it("says so if the price file has no price for any pool", async () => {
    const prices = `${workspace.folder}/${workspace.write("prices.csv", "type,price\nm5.large,1\n")}`;
    const { assumptions } = await planOf(THREE_NODES, EIGHT_PODS, { prices });
    expect(assumptions).toEqual([expect.stringMatching(/price file.* web$/)]);
    expect(assumptions).toMatchSnapshot();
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
    [{ scaleFixed: true }, "--scale-fixed:"],
    [{ load: 2 }, "--scale-fixed"],
    [{ hpaMax: true }, "--hpa-max:"],
    [{ replica: ["default/api"] }, "--replica:"],
    [{ withoutRules: ["default/web"] }, "--without-rules:"],
    [{ fit: ["default/api"] }, "--fit:"],
    [{ growth: 4, months: 7 }, "month 7:"],
    [{ pool: "a/web" }, "--max:"],
    [{ max: 3 }, "--pool centre/pool:"],
    [{ pool: "a/web", min: 4, max: 3 }, "--min:"],
    [{ pool: "a/web", min: 3, max: 3 }, "spec.objectives"],
  ])("refuses %j", async (options, field) => {
    const message = await refusalOf(planOf(THREE_NODES, EIGHT_PODS, options));
    expect(message).toContain(field);
    expect(message).toMatchSnapshot();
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
    [{ a: [nodePool("web", 1), nodePool("api", 1)] }, EIGHT_PODS, {}, [/each pool's price/]],
    [
      { a: [nodePool("web", 1, { price: 2 }), nodePool("api", 1)] },
      EIGHT_PODS,
      {},
      [/1 for api,/, /--currency/, /licences/],
    ],
    [
      { a: [nodePool("web", 1, { price: 2 })] },
      EIGHT_PODS,
      { currency: "EUR", utilisation: 0.8 },
      [/licences/, /^requests stay within 80% /],
    ],
    [
      TWO_ZONES,
      [workloadOf("db", 1, {}, "StatefulSet")],
      { survive: ["anyCentre"] },
      [/zone/, /default\/db wait/],
    ],
    [THREE_NODES, [workloadOf("db", 1, {}, "StatefulSet")], {}, []],
    [withControl(2, 2), EIGHT_PODS, { survive: ["anyCentre"] }, [KEPT, /losing a stops 2 of its 4 nodes/]],
    [withControl(1, 1), EIGHT_PODS, {}, [KEPT]],
  ])("are right in case %#", async (pools, objects, options, expected) => {
    const { assumptions } = await planOf(pools, objects, options);
    expect(assumptions).toEqual(expected.map((text) => expect.stringMatching(text)));
    expect(assumptions).toMatchSnapshot();
  });
});
