/**
 * Tests the shortcuts of a plan with drained nodes against the simple forms, on random clusters with priorities,
 * tolerations and pools that are not drained. `SEATRIAL_CASES=200` runs more cases, as `npm run nightly` does.
 */
import { expect, it } from "vitest";
import { Planner } from "../../src/capacity/plan.js";
import { countsOf, isMet } from "../../src/capacity/search/space.js";
import { RandomStreams } from "../../src/engine/random.js";
import type { Survival } from "../../src/outages/survivals.js";
import { defaultProfile } from "../../src/policies/profiles.js";
import { loadScenario } from "../../src/scenario/compile/compile.js";
import type { PlacementCluster } from "../../src/snapshot/cluster.js";
import { drainOf, drainSets } from "../../src/snapshot/pools/drains.js";
import { PlanCluster } from "../../src/snapshot/pools/plan-cluster.js";
import { replicaRules } from "../../src/snapshot/pools/replica-rules.js";
import { Sampler } from "../../src/snapshot/pools/sampler.js";
import { LABEL_POOL } from "../../src/topology/topology.js";
import { memory } from "../scenario/support.js";

const SEEDS = [...Array(Number(process.env.SEATRIAL_CASES ?? 10)).keys()];
const POINTS = 200;

function randomCase(seed: number) {
  const random = new RandomStreams(`drained plans ${seed}`).stream("cluster");
  const pick = <Item>(...items: Item[]): Item => items[random.below(items.length)] as Item;
  const nodePools = ["p", "q"].map((name) => ({
    name,
    count: 2,
    allocatable: { cpu: pick("2", "3", "6"), memory: pick("4Gi", "12Gi") },
    labels: pick({}, {}, {}, {}, { [LABEL_POOL]: "p" }, { "node-role.kubernetes.io/control-plane": "" }),
  }));
  const centres = ["a", "b", "c"].slice(pick(0, 1)).map((name) => ({ name, racks: 2, nodePools }));
  const workloads = ["StatefulSet", "Deployment", pick("Deployment", "Pod")].map((kind, index) => {
    const name = `w${index}`;
    const requests = { cpu: pick("500m", "1", "2"), memory: pick("1Gi", "3Gi") };
    const spec = {
      containers: [{ name: "c", image: "i", resources: { requests } }],
      ...pick({}, {}, { priorityClassName: "high" }),
      ...pick({}, {}, {}, { tolerations: [{ key: "node.kubernetes.io/unschedulable", operator: "Exists" }] }),
    };
    if (kind === "Pod") return { apiVersion: "v1", kind, metadata: { name }, spec };
    const labels = { app: name };
    const own = { replicas: pick(2, 3, 4), selector: { matchLabels: labels } };
    return {
      apiVersion: "apps/v1",
      kind,
      metadata: { name },
      spec: { ...own, template: { metadata: { labels }, spec } },
    };
  });
  const high = {
    apiVersion: "scheduling.k8s.io/v1",
    kind: "PriorityClass",
    metadata: { name: "high" },
    value: 9,
  };
  const text = JSON.stringify({
    apiVersion: "seatrial.dev/v1alpha1",
    kind: "Scenario",
    metadata: { name: "s" },
    spec: {
      horizon: "1m",
      topology: { sites: [{ name: "s", centres }] },
      workload: { objects: [high, ...workloads] },
    },
  });
  const { compiled, problems } = loadScenario("s.yaml", memory({ "s.yaml": text }));
  if (compiled === undefined) throw new Error(JSON.stringify(problems.list()));
  const { model } = compiled;
  const rules = replicaRules(model);
  const cluster = new PlanCluster(model, {
    profiles: [defaultProfile()],
    survive: pick<Survival[]>(["anyRack"], ["anyCentre"], ["anyCentre"]),
    drained: pick(1, 1, 2),
    allowPending: pick([], [], ["default/w1-*"]),
  });
  const pools = cluster.pools.map((name) => ({ name, min: 0, max: 3, price: 1 }));
  const points = Array.from({ length: POINTS }, () => pools.map(() => pick(0, 0, 0, 1, 1, 2, 3)));
  return { cluster, rules, pools, points };
}

it("rules out no counts that placement accepts", { timeout: 600_000 }, () => {
  let ruledOut = 0;
  // These cases are cheap, and many have no pod that a drain certainly moves.
  for (let seed = 0; seed < 4 * SEEDS.length; seed++) {
    const { cluster: free, rules, pools, points } = randomCase(seed);
    const cluster = seed % 8 === 0 ? free.keepingToday(rules, {}, free.objects) : free;
    const { space } = new Planner(cluster, { pools, ratios: [], now: {} });
    const onlyByDrain = points.filter((point) => {
      const missed = space.requirements.filter((one) => !isMet(one, point));
      return missed.length > 0 && missed.every(({ text }) => text.includes("drained"));
    });
    for (const point of onlyByDrain.slice(0, 6)) {
      ruledOut++;
      expect(cluster.answer(countsOf(space, point)).fits, `seed ${seed}, ${point}`).toBe(false);
    }
  }
  expect(ruledOut).toBeGreaterThan(2 * SEEDS.length);
});

it("skips only drains that move no replica and that no budget can hold", { timeout: 600_000 }, () => {
  const replicasIn = ({ pods }: PlacementCluster): string[] =>
    [...pods].flatMap(({ object: { metadata }, node }) =>
      node !== undefined && metadata.labels.app === "w0" ? `${metadata.name} ${node}` : [],
    );
  let skipped = 0;
  for (const seed of SEEDS) {
    const { cluster, rules, pools, points } = randomCase(seed);
    for (const counts of points.slice(0, 15).map((point) => countsOf({ pools }, point))) {
      const { objects } = cluster.expand(counts);
      const placed = cluster.place(counts);
      const sampler = new Sampler(placed, objects, rules);
      for (const nodes of drainSets(placed, cluster.drained)) {
        let isSkipped = true;
        const { layout } = sampler.sample([nodes], () => {
          isSkipped = false;
          return placed;
        });
        if (!isSkipped) continue;
        skipped++;
        expect(
          layout.map(({ pod, node }) => `${pod} ${node}`),
          `seed ${seed}`,
        ).toEqual(replicasIn(cluster.lose(placed, [], nodes)));
        expect(drainOf(placed, objects, nodes).awaited, `seed ${seed}`).toEqual([]);
      }
    }
  }
  expect(skipped).toBeGreaterThan(SEEDS.length);
});
