/**
 * Tests capacity planning for several node pools. The search is compared with trying every combination of
 * node counts. Other tests cover workload growth and the loss of a node or centre.
 */
import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { monthsLeft, scaleWorkloads } from "../../../src/analysis/capacity/growth.js";
import { FitCache, planStatic } from "../../../src/analysis/capacity/plan.js";
import { PlanCluster } from "../../../src/analysis/capacity/plan-cluster.js";
import { priceOfReplica } from "../../../src/analysis/capacity/replicas.js";
import { cheapest } from "../../../src/analysis/capacity/search.js";
import type { Survival } from "../../../src/analysis/capacity/survivals.js";
import { constraintsOf } from "../../../src/analysis/snapshot/binding.js";
import type { Model } from "../../../src/cluster/model.js";
import { defaultProfile } from "../../../src/policies/profiles.js";
import { loadScenario } from "../../../src/scenario/compile/compile.js";
import { memory } from "../../scenario/support.js";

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
  const { study, problems } = loadScenario("s.yaml", memory({ "s.yaml": text }));
  if (study === undefined) throw new Error(JSON.stringify(problems.list()));
  return study.model;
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

it("never gives an extra replica a negative cost", () => {
  const planCluster = planClusterOf(modelOf(["2", "4"], [{ replicas: 6, cpu: "1", spread: false }]), []);
  const pools = ["c0/p", "c1/p"].map((name) => ({ name, min: 0, max: 4, price: 1 }));
  const task = { pools, ratios: [], now: { "c0/p": 1, "c1/p": 1 } };
  // The given plan has three 2-CPU nodes at a cost of 3, and they are full with six 1-CPU pods. Seven pods
  // fit on two 4-CPU nodes at a cost of 2. The extra replica must be priced at 0 and not at -1.
  const price = priceOfReplica(
    planCluster,
    task,
    { counts: { "c0/p": 3, "c1/p": 0 }, cost: 3 },
    "default/w0",
  );
  expect(price).toEqual({ workload: "default/w0", free: 0, next: 0 });
});

const cases = fc.record({
  pools: fc.array(fc.constantFrom("2", "3", "4"), { minLength: 1, maxLength: 3 }),
  prices: fc.array(fc.constantFrom(1, 1.5, 2), { minLength: 3, maxLength: 3 }),
  work: fc.array(
    fc.record({
      replicas: fc.integer({ min: 1, max: 5 }),
      cpu: fc.constantFrom("500m", "1", "1500m"),
      spread: fc.boolean(),
    }),
    { minLength: 1, maxLength: 2 },
  ),
  survive: fc.constantFrom<readonly Survival[]>([], ["anyNode"], ["anyCentre"]),
});

const MAX = 4;

describe("a plan for several pools", () => {
  it("has the cost of the cheapest of all combinations", () => {
    let found = 0;
    fc.assert(
      fc.property(cases, ({ pools: machines, prices, work, survive }) => {
        const planCluster = planClusterOf(modelOf(machines, work), survive);
        const pools = planCluster.pools.map((name, index) => ({
          name,
          min: 0,
          max: MAX,
          price: prices[index] ?? 1,
        }));
        let all: Record<string, number>[] = [{}];
        for (const { name } of pools) {
          all = all.flatMap((counts) =>
            Array.from({ length: MAX + 1 }, (_, count) => ({ ...counts, [name]: count })),
          );
        }
        const costOf = (counts: Readonly<Record<string, number>>): number =>
          pools.reduce((sum, { name, price }) => sum + price * (counts[name] ?? 0), 0);
        const costs = all.filter((counts) => planCluster.answer(counts).fits).map(costOf);
        const now = Object.fromEntries(pools.map(({ name }) => [name, 1]));
        const { search } = planStatic({ pools, ratios: [], now }, new FitCache(planCluster));
        expect(search.proven).toBe(true);
        if (costs.length === 0) expect(search.counts).toBeNull();
        else {
          expect(search.cost).toBe(Math.min(...costs));
          found++;
        }
      }),
      { numRuns: 50, seed: 12 },
    );
    expect(found).toBeGreaterThan(25);
  });

  it("reports the loss and the Pending pods with one node fewer", () => {
    const planCluster = planClusterOf(modelOf(["3", "3", "3"], [{ replicas: 12, cpu: "1", spread: false }]), [
      "anyCentre",
    ]);
    const pools = planCluster.pools.map((name) => ({ name, min: 0, max: 4, price: 1 }));
    const now = Object.fromEntries(planCluster.pools.map((name) => [name, 1]));
    const { search, oneLess } = planStatic({ pools, ratios: [], now }, new FitCache(planCluster));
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
  it("finds the optimum when more nodes are sometimes worse, and reports that", () => {
    const pools = [{ name: "a/p", min: 0, max: 9, price: 1 }];
    const isEnough = ({ "a/p": count = 0 }) => count === 2 || count >= 5;
    expect(cheapest({ pools, isEnough })).toMatchObject({
      counts: { "a/p": 2 },
      proven: true,
      worseWithMore: [{ kept: "a/p=2", broken: "a/p=3" }],
    });
  });

  it("keeps pools in their ratio, within the limits of each", () => {
    const pools = [
      { name: "a/p", min: 0, max: 9, price: 1 },
      { name: "b/p", min: 0, max: 3, price: 1 },
    ];
    const isEnough = ({ "a/p": a = 0, "b/p": b = 0 }) => a + b >= 7;
    const ratios = [{ "a/p": 2, "b/p": 1 }];
    expect(cheapest({ pools, ratios, isEnough }).counts).toEqual({ "a/p": 6, "b/p": 3 });
  });
});

describe("growth", () => {
  it("adds pods at a compound monthly rate until one is unschedulable", () => {
    const model = modelOf(["4"], [{ replicas: 2, cpu: "1", spread: false }]);
    expect(scaleWorkloads(model.objects, 1.5)[0]).toMatchObject({ replicas: 3 });
    const planCluster = planClusterOf(model, []);
    // Two replicas that grow by 25 % a month are 2 × 1.25^n after n months, which rounds to 3, 3, 4 and 5.
    // The node holds four pods, so it is sufficient for three months.
    expect(monthsLeft(planCluster, {}, 0.25)).toMatchObject({ months: 3, after: { left: [{}] } });
  });
});
