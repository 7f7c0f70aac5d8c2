/**
 * Compares the search with brute force on random clusters of up to five zones with several machine types and prices.
 * Brute force schedules the pods on every combination of node counts, cheapest first, and knows no lower bound.
 */
import { expect, it } from "vitest";
import { Planner } from "../../src/capacity/plan.ts";
import { costOf, countsOf } from "../../src/capacity/search/space.ts";
import { RandomStreams } from "../../src/engine/random.ts";
import type { Survival } from "../../src/outages/survivals.ts";
import { PlanCluster } from "../../src/placement/pools/plan-cluster.ts";
import { defaultProfile } from "../../src/policies/profiles.ts";
import { loadScenario } from "../../src/scenario/compile/compile.ts";
import { memory } from "../scenario/support.ts";

/** `npm run nightly` raises this to 200. */
const CASES = Number(process.env.SEATRIAL_CASES ?? 5);
/** The most combinations of node counts in one case. */
const COMBINATIONS_MAX = 1_024;

function randomCase(seed: number) {
  const random = new RandomStreams("search against brute force").counted("cases");
  let counter = 0;
  const below = (count: number): number => Math.floor(random.uniform(seed, counter++) * count);
  const pick = <Item>(...items: Item[]): Item => items[below(items.length)] as Item;
  const zones = 1 + below(5);
  const types = Array.from({ length: zones > 3 ? 1 + below(2) : 2 + below(2) }, (_, index) => ({
    yaml: `{ name: t${index}, count: 1, allocatable: { cpu: "${pick(2, 3, 4, 8)}", memory: ${pick(4, 8, 16)}Gi } }`,
    price: pick(1, 1.5, 2, 3.5),
  }));
  const max = Math.min(6, Math.floor(COMBINATIONS_MAX ** (1 / (zones * types.length)) + 1e-9) - 1);
  const names = Array.from({ length: zones }, (_, zone) => `z${zone}`);
  const pools = names.flatMap((zone) =>
    types.map(({ price }, index) => ({
      name: `${zone}/t${index}`,
      min: 0,
      max,
      price: price + pick(0, 0, 0, 0.25),
    })),
  );
  const workloads = Array.from({ length: 1 + below(3) }, (_, index) => {
    const selector = `labelSelector: { matchLabels: { app: w${index} } }`;
    const rule = pick(
      "",
      "",
      `topologySpreadConstraints: [{ maxSkew: 1, topologyKey: topology.kubernetes.io/zone, whenUnsatisfiable: DoNotSchedule, nodeTaintsPolicy: Honor, ${selector} }],`,
      `affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [{ topologyKey: kubernetes.io/hostname, ${selector} }] } },`,
    );
    const kind = pick("Deployment", "Deployment", "Deployment", "StatefulSet", "DaemonSet");
    const [size, cpu] =
      kind === "DaemonSet" ? ["", "300m"] : [`replicas: ${1 + below(4)},`, pick("500m", "1000m", "1500m")];
    return `{ apiVersion: apps/v1, kind: ${kind}, metadata: { name: w${index} }, spec: { ${size} selector: { matchLabels: { app: w${index} } }, template: { metadata: { labels: { app: w${index} } }, spec: { ${rule} containers: [{ name: c, image: i, resources: { requests: { cpu: ${cpu}, memory: ${pick(1, 3)}Gi } } }] } } } }`;
  });
  const centres = names.map(
    (name) => `{ name: ${name}, racks: 2, nodePools: [${types.map(({ yaml }) => yaml)}] }`,
  );
  const text = `{ apiVersion: seatrial.dev/v1alpha1, kind: Scenario, metadata: { name: s }, spec: { horizon: 1m, topology: { sites: [{ name: s, centres: [${centres}] }] }, workload: { objects: [${workloads}] } } }`;
  return {
    text,
    pools,
    max,
    survive: pick<Survival[]>([], ["anyNode"], ["anyRack"], ["anyCentre"], ["anyCentre"]),
  };
}

it("finds the cost that brute force finds, and proves it", { timeout: 600_000 }, async () => {
  let solved = 0;
  for (let seed = 0; seed < CASES; seed++) {
    const { text, pools, max, survive } = randomCase(seed);
    const { compiled, problems } = loadScenario("s.yaml", memory({ "s.yaml": text }));
    if (compiled === undefined) throw new Error(JSON.stringify(problems.list()));
    const cluster = new PlanCluster(compiled.model, { profiles: [defaultProfile()], survive });
    const counts = Array.from({ length: max + 1 }, (_, count) => count);
    const cheapest = pools
      .reduce<number[][]>(
        (points) => points.flatMap((point) => counts.map((count) => [...point, count])),
        [[]],
      )
      .sort((a, b) => costOf({ pools }, a) - costOf({ pools }, b))
      .find((point) => cluster.answer(countsOf({ pools }, point)).fits);
    const search = await new Planner(cluster, { pools, ratios: [], now: {} }).search();
    const found = { cost: search.counts && search.cost, proven: search.proven };
    expect(found, `seed ${seed}`).toEqual({
      cost: cheapest ? costOf({ pools }, cheapest) : null,
      proven: true,
    });
    if (cheapest !== undefined) solved++;
  }
  expect(solved).toBeGreaterThan(CASES / 2);
});
