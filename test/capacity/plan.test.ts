/**
 * Tests capacity planning for several node pools. optimality.slow.test.ts compares the search with brute force.
 */

import { describe, expect, it } from "vitest";
import { present } from "../../src/base/assert.ts";
import { projectionOf } from "../../src/capacity/months/projection.ts";
import { Timeline } from "../../src/capacity/months/timeline.ts";
import { Planner } from "../../src/capacity/plan.ts";
import { priceOfReplica } from "../../src/capacity/replicas.ts";
import { scaleWorkloads } from "../../src/capacity/scaling.ts";
import { cheapest } from "../../src/capacity/search/search.ts";
import type { Model } from "../../src/cluster/model/model.ts";
import type { Survival } from "../../src/outages/survivals.ts";
import { PlanCluster } from "../../src/placement/pools/plan-cluster.ts";
import { defaultProfile } from "../../src/policies/profiles.ts";
import { constraintsOf } from "../../src/report/phrases/constraints.ts";
import { loadScenario } from "../../src/scenario/compile/compile.ts";
import { memory } from "../scenario/support.ts";

interface Work {
  readonly replicas: number;
  readonly cpu: string;
  readonly spread: boolean;
}

/**
 * Builds a cluster model. Each entry of `pools` becomes a centre with a single node that has this many CPUs,
 * and each entry of `work` becomes a Deployment.
 */
function modelOf(pools: readonly string[], work: readonly Work[]): Model {
  const centres = pools.map(
    (cpu, index) =>
      `{ name: c${index}, nodePools: [{ name: p, count: 1, allocatable: { cpu: "${cpu}", memory: 16Gi } }] }`,
  );
  const objects = work.map(({ replicas, cpu, spread }, index) => {
    const constraint = `topologySpreadConstraints: [{ maxSkew: 1, topologyKey: topology.kubernetes.io/zone, whenUnsatisfiable: DoNotSchedule, nodeTaintsPolicy: Honor, labelSelector: { matchLabels: { app: w${index} } } }], `;
    const template = `{ metadata: { labels: { app: w${index} } }, spec: { ${spread ? constraint : ""}containers: [{ name: c, image: i, resources: { requests: { cpu: "${cpu}" } } }] } }`;
    return `      - { apiVersion: apps/v1, kind: Deployment, metadata: { name: w${index} }, spec: { replicas: ${replicas}, selector: { matchLabels: { app: w${index} } }, template: ${template} } }`;
  });
  const text = `apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: small }
spec:
  horizon: 1m
  topology:
    sites: [{ name: s, centres: [${centres.join(", ")}] }]
  workload:
    objects:
${objects.join("\n")}
`;
  const { compiled, problems } = loadScenario("s.yaml", memory({ "s.yaml": text }));
  if (compiled === undefined) throw new Error(JSON.stringify(problems.list()));
  return compiled.model;
}

function planClusterOf(model: Model, survive: readonly Survival[]): PlanCluster {
  return new PlanCluster(model, { profiles: [{ ...defaultProfile(), tieBreak: "first" }], survive });
}

it("reports the constraint that more capacity would not fix, and not the cpu that full nodes lack", () => {
  // Without nodeTaintsPolicy: Honor, the lost zone still counts as a domain, so each other zone may have only
  // one pod.
  const model = modelOf(["1", "2"], [{ replicas: 4, cpu: "500m", spread: true }]);
  const objects = model.objects.map((object) => {
    if (object.kind !== "Deployment") return object;
    const { spec } = object.template;
    const topologySpreadConstraints = spec.topologySpreadConstraints.map((constraint) => ({
      ...constraint,
      nodeTaintsPolicy: "Ignore" as const,
    }));
    return { ...object, template: { ...object.template, spec: { ...spec, topologySpreadConstraints } } };
  });
  const { left, lost } = planClusterOf({ ...model, objects }, ["anyCentre"]).answer({ "c0/p": 1, "c1/p": 1 });
  expect(lost).toBe("centre c0");
  expect(constraintsOf(left)[0]?.kind).toBe("spread");
});

it("never gives an extra replica a negative cost", async () => {
  const planCluster = planClusterOf(modelOf(["2", "4"], [{ replicas: 6, cpu: "1", spread: false }]), []);
  const pools = ["c0/p", "c1/p"].map((name) => ({ name, min: 0, max: 4, price: 1 }));
  const task = { pools, ratios: [], now: { "c0/p": 1, "c1/p": 1 } };
  // The given plan has three 2-CPU nodes at a cost of 3, and they are full with six 1-CPU pods. Seven pods
  // fit on two 4-CPU nodes at a cost of 2. The extra replica must be priced at 0 and not at -1.
  const price = await priceOfReplica(
    new Planner(planCluster, task),
    { counts: { "c0/p": 3, "c1/p": 0 }, cost: 3 },
    "default/w0",
  );
  expect(price).toEqual({ workload: "default/w0", free: 0, next: 0 });
});

describe("a plan for several pools", () => {
  it("spreads the nodes over five equal zones, and proves that with its bound", async () => {
    const model = modelOf(["4", "4", "4", "4", "4"], [{ replicas: 48, cpu: "1", spread: false }]);
    const planCluster = planClusterOf(model, ["anyCentre"]);
    const pools = planCluster.pools.map((name) => ({
      name,
      min: 0,
      max: Number.POSITIVE_INFINITY,
      price: 1,
    }));
    const search = await new Planner(planCluster, { pools, ratios: [], now: {} }).search();
    expect(Object.values(search.counts ?? {})).toEqual([3, 3, 3, 3, 3]);
    expect(search).toMatchObject({ bound: 15, proven: true, tried: 1 });
  });

  it("checks the loss of each node of a larger cluster", () => {
    const planCluster = planClusterOf(modelOf(["3"], [{ replicas: 30, cpu: "2", spread: false }]), [
      "anyNode",
    ]);
    expect([30, 31].map((count) => planCluster.answer({ "c0/p": count }).fits)).toEqual([false, true]);
  });

  it("reports the loss and the Pending pods with one node fewer", async () => {
    const planCluster = planClusterOf(modelOf(["3", "3", "3"], [{ replicas: 12, cpu: "1", spread: false }]), [
      "anyCentre",
    ]);
    const pools = planCluster.pools.map((name) => ({ name, min: 0, max: 4, price: 1 }));
    const now = Object.fromEntries(planCluster.pools.map((name) => [name, 1]));
    const planner = new Planner(planCluster, { pools, ratios: [], now });
    const search = await planner.search();
    const oneLess = planner.oneLess(search.counts);
    // After one centre is lost, the other two must hold the twelve 1-CPU pods. With 3 CPUs per node, that
    // takes two nodes in each centre.
    expect(search.counts).toEqual({ "c0/p": 2, "c1/p": 2, "c2/p": 2 });
    expect(oneLess).toHaveLength(3);
    for (const { answer } of oneLess) {
      expect(answer.lost).toMatch(/^centre c/);
      expect(answer.left).toHaveLength(3);
    }
  });
});

describe("the search", () => {
  it("finds the optimum when more nodes are sometimes worse", async () => {
    const pools = [{ name: "a/p", min: 0, max: 9, price: 1 }];
    const isEnough = ({ "a/p": count = 0 }) => count === 2 || count >= 5;
    expect(await cheapest({ pools, ratios: [], requirements: [], isEnough, triesMax: 20 })).toMatchObject({
      counts: { "a/p": 2 },
      proven: true,
    });
  });

  it("keeps pools in their ratio, within the limits of each", async () => {
    const pools = [
      { name: "a/p", min: 0, max: 9, price: 1 },
      { name: "b/p", min: 0, max: 3, price: 1 },
    ];
    const isEnough = ({ "a/p": a = 0, "b/p": b = 0 }) => a + b >= 7;
    const ratios = [{ "a/p": 2, "b/p": 1 }];
    expect((await cheapest({ pools, ratios, requirements: [], isEnough, triesMax: 20 })).counts).toEqual({
      "a/p": 6,
      "b/p": 3,
    });
  });
});

describe("growth", () => {
  it("adds pods at a compound monthly rate until one is unschedulable", () => {
    const model = modelOf(["4"], [{ replicas: 2, cpu: "1", spread: false }]);
    expect(scaleWorkloads(model, () => 1.5)[0]).toMatchObject({ replicas: 3 });
    const planner = new Planner(planClusterOf(model, []), { pools: [], ratios: [], now: {} });
    const projection = present(
      projectionOf({ growth: 0.25 }, model.objects, () => {}),
      "a rate is given",
    );
    // Two replicas that grow by 25 % a month are 2 × 1.25^n after n months, which rounds to 3, 3, 4 and 5.
    // The node holds four pods, so it is sufficient for three months.
    expect(new Timeline(planner, model, projection).monthsLeft({})).toMatchObject({
      months: 3,
      after: { left: [{}] },
    });
  });
});
