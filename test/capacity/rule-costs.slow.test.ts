/** What placement rules cost. Each node has 4 CPUs, and each pod requests one, unless stated. */
import { afterAll, describe, expect, it } from "vitest";
import { blockersOf } from "../../src/capacity/blockers.ts";
import { Planner } from "../../src/capacity/plan.ts";
import { findPlan } from "../../src/capacity/plan-capacity.ts";
import type { PlanOptions } from "../../src/capacity/plan-options.ts";
import { RemovableRules } from "../../src/capacity/removable-rules.ts";
import { plannerWithout, type RuleCost } from "../../src/capacity/rule-costs.ts";
import { setUpPlan } from "../../src/capacity/setup.ts";
import { openScenario } from "../../src/experiments/input/open-scenario.ts";
import { ordersCsv } from "../../src/report/data/plan-orders.ts";
import { planAnswer } from "../../src/report/plan/answer.ts";
import { Workspace } from "../app/cli/harness.ts";
import { nodePool, sizedWorkload, workloadOf, writeScenario } from "../small-scenario.ts";
import type { Pools } from "./placement-plans.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());

async function planOf(
  pools: Pools,
  objects: readonly object[],
  spec: object = {},
  options: PlanOptions = {},
) {
  const file = writeScenario(workspace, pools, objects, spec);
  const all = { simulate: false, out: `${file}-plan`, ...options };
  return findPlan(file, all, { workers: 0, skipsSecondPlan: true });
}

/** Returns the names of the rules and the nodes without them, the dearest first. */
async function costsOf(...input: Parameters<typeof planOf>) {
  const { ruleCosts } = (await planOf(...input)).report;
  const summary = ({ rules, without }: RuleCost) => [
    ...rules.map(({ name }) => name.split("/").at(-1)),
    without.nodes,
  ];
  return ruleCosts && [ruleCosts.dearest, ...ruleCosts.others].map(summary);
}

const ONE_POOL = { a: [nodePool("web", 4, { price: 1 })] };
const HOSTNAME = "kubernetes.io/hostname";
const awayFrom = (app: string) => ({
  affinity: {
    podAntiAffinity: {
      requiredDuringSchedulingIgnoredDuringExecution: [
        { topologyKey: HOSTNAME, labelSelector: { matchLabels: { app } } },
      ],
    },
  },
});
const spread = (app: string, minDomains = 1) => ({
  topologySpreadConstraints: [
    {
      maxSkew: 1,
      minDomains,
      topologyKey: HOSTNAME,
      whenUnsatisfiable: "DoNotSchedule",
      labelSelector: { matchLabels: { app } },
    },
  ],
});
const apart = (name: string, workload = "web") => ({
  name,
  of: `deployment/default/${workload}`,
  apart: "node",
});
const FOUR_PODS = [workloadOf("web", 4)];

describe("the dearest rule", () => {
  it.each([
    ["antiAffinity", awayFrom("web"), []],
    ["spread", spread("web", 4), []],
    ["isolation", {}, [apart("alone")]],
  ])("can be of the kind %s, and is a step of the breakdown", async (kind, pod, isolation) => {
    const plan = await planOf(ONE_POOL, [workloadOf("web", 4, pod)], { isolation });
    expect(plan.report).toMatchObject({
      ruleCosts: { withRules: { nodes: 4 }, dearest: { rules: [{ kind }], without: { nodes: 1, cost: 1 } } },
      breakdown: { sets: [{ nodes: 4, steps: { requests: 1, dearestRule: 3 } }] },
    });
    const { ruleCosts, why } = planAnswer(plan);
    expect([ruleCosts?.sentence, why?.sentences[0]]).toMatchSnapshot();
  });

  it("is absent if the requests need the same nodes, or if the policy does not enforce it", async () => {
    const isolation = [apart("alone")];
    expect(await costsOf(ONE_POOL, [sizedWorkload("web", 3, 3)], { isolation })).toBeUndefined();
    const policies = [{ name: "free", without: ["isolation/alone"] }];
    expect(await costsOf(ONE_POOL, FOUR_PODS, { isolation, policies })).toBeUndefined();
  });

  it("can be a dedicated pool, whose nodes the other pods may then use", async () => {
    const pools = { a: [nodePool("web", 1, { price: 2 }), nodePool("cards", 1, { price: 1 })] };
    const isolation = [{ name: "dedicated", of: "deployment/default/pay", exclusive: { pool: "cards" } }];
    const { report } = await planOf(pools, [workloadOf("web", 2), workloadOf("pay", 1)], { isolation });
    expect(report.ruleCosts?.dearest.without.counts).toEqual({ "a/web": 0, "a/cards": 1 });
  });

  it("is stated in money if it needs dearer nodes and not more", async () => {
    const pools = { a: [nodePool("web", 1, { price: 1 }), nodePool("safe", 1, { price: 2 })] };
    const isolation = [{ name: "inside", of: "deployment/default/web", only: { pool: "safe" } }];
    const plan = await planOf(pools, FOUR_PODS, { isolation });
    expect(planAnswer(plan).ruleCosts?.sentence).toContain("costs 730 a month");
  });

  it("counts the plan's own nodes in the breakdown if another kind would be cheapest without it", async () => {
    const large = nodePool("large", 1, { price: 1.5, allocatable: { cpu: "8", memory: "16Gi" } });
    const plan = await planOf({ a: [...ONE_POOL.a, large] }, [workloadOf("web", 8, awayFrom("web"))]);
    expect(plan.report).toMatchObject({
      ruleCosts: { dearest: { without: { nodes: 1, cost: 1.5, plannedPart: { nodes: 2 } } } },
      breakdown: { sets: [{ steps: { requests: 2, dearestRule: 6 } }] },
    });
    expect(planAnswer(plan).ruleCosts?.sentence).toContain("costs 4,745 a month");
  });

  it("is found by a plan of one pool that must survive a loss", async () => {
    const pools = { a: [nodePool("web", 4)], b: [nodePool("web", 4)] };
    const spec = {
      horizon: "16m",
      failures: [{ kind: "power", scope: { centre: "a" }, at: "70s" }],
      objectives: [{ metric: "podsPendingAtEnd", atMost: 0 }],
    };
    expect(
      await costsOf(pools, [workloadOf("web", 4, awayFrom("web"))], spec, { pool: "b/web", min: 1, max: 4 }),
    ).toEqual([["web", 1]]);
  });
});

it("a pod's size is not blamed for the nodes that a rule closes to it", async () => {
  const pools = { a: [nodePool("web", 2, { allocatable: { cpu: "16", memory: "16Gi" } })] };
  // Its priority gives pay its nodes first, so that only guest can stay Pending.
  const high = {
    apiVersion: "scheduling.k8s.io/v1",
    kind: "PriorityClass",
    metadata: { name: "high" },
    value: 1000,
  };
  const objects = [high, workloadOf("pay", 4, { priorityClassName: "high" }), sizedWorkload("guest", 9, 2)];
  const isolation = [{ name: "cards", of: "deployment/default/pay", apartFrom: "deployment/default/guest" }];
  const file = writeScenario(workspace, pools, objects, { isolation });
  const setup = await setUpPlan(await openScenario(file, {}, "first"));
  const planner = new Planner(setup.cluster.inHardOrder(), setup.task);
  const rules = new RemovableRules(setup.model);
  const counts = (await planner.search()).counts ?? {};
  const causesWith = (relaxed?: Planner) =>
    blockersOf(planner, counts, {}, relaxed).map(({ cause }) => cause);
  expect(causesWith()).toContain("size");
  expect(causesWith(plannerWithout(rules.all, { planner, rules }))).not.toContain("size");
});

describe("several rules", () => {
  it("are named together if each hides the cost of the other", async () => {
    const objects = [workloadOf("pay", 1, awayFrom("guest")), workloadOf("guest", 1, awayFrom("pay"))];
    expect(await costsOf(ONE_POOL, objects)).toEqual([["guest", "pay", 1]]);
    const twice = [workloadOf("web", 4, awayFrom("web"))];
    expect(await costsOf(ONE_POOL, twice, { isolation: [apart("alone")] })).toEqual([["alone", "web", 1]]);
  });

  it("are ranked by what each saves alone", async () => {
    const pools = { a: [nodePool("web", 5, { allocatable: { cpu: "16", memory: "16Gi" } })] };
    const isolation = [apart("small", "api"), apart("large")];
    const plan = await planOf(pools, [workloadOf("api", 2), workloadOf("web", 5)], { isolation });
    expect(planAnswer(plan).ruleCosts?.table?.rows).toEqual([
      ['the rule "large"', "2", "3"],
      ['the rules "small" and "large"', "1", "4"],
    ]);
  });

  it("do not hide the one that costs, although it comes after more than get a search", async () => {
    const pools = { a: [nodePool("web", 1, { allocatable: { cpu: "64", memory: "16Gi" } })] };
    const harmless = Array.from({ length: 12 }, (_, index) =>
      workloadOf(`app${index}`, 3, spread(`app${index}`)),
    );
    expect(await costsOf(pools, [...harmless, workloadOf("web", 2, awayFrom("web"))])).toEqual([["web", 1]]);
  });
});

describe("the orders of a plan by month", () => {
  it("name the rule for the nodes that the months without it do not need", async () => {
    // The pods double each month: 4 and 8 pods take as many nodes with the rule, and half as many without it.
    const plan = await planOf(
      { a: [nodePool("web", 2)] },
      [sizedWorkload("web", 2, 2)],
      { isolation: [apart("alone")] },
      { growth: 1, months: 2 },
    );
    if (plan.kind !== "multiPool" || plan.report.byMonth === undefined) throw new Error("expected months");
    expect(plan.report.ruleCosts).toMatchObject({ month: 2, monthsWithout: { nodes: 4, bought: 2 } });
    expect(plan.report.byMonth.orders).toMatchObject([
      { nodes: 2, ruleNodes: 2 },
      { nodes: 4, ruleNodes: 2 },
    ]);
    const reasons = ["rule alone", "2 for rule alone"];
    expect(planAnswer(plan).table?.rows.map((row) => row.at(-1))).toEqual(reasons);
    const [, ...rows] = ordersCsv(plan, plan.report.byMonth).trim().split("\n");
    expect(rows.map((row) => row.split(",").at(-1))).toEqual(reasons);
  });
});
