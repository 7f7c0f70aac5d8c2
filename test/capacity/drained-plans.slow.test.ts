/**
 * Tests the shortcuts of a plan with drained nodes against the simple forms, on random clusters with priorities,
 * tolerations and pools that are not drained. `SEATRIAL_CASES=200` runs more cases, as `npm run nightly` does.
 */
import { expect, it } from "vitest";
import { Planner } from "../../src/capacity/plan.ts";
import { countsOf, isMet } from "../../src/capacity/search/space.ts";
import type { PlacementCluster } from "../../src/placement/cluster.ts";
import { drainOf, drainSets, mayMoveTracked } from "../../src/placement/pools/drains.ts";
import { Placer } from "../../src/placement/sampling/placer.ts";
import { randomCase } from "./drained-cases.ts";

const SEEDS = [...Array(Number(process.env.SEATRIAL_CASES ?? 5)).keys()];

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
    const { cluster, pools, points } = randomCase(seed);
    for (const counts of points.slice(0, 15).map((point) => countsOf({ pools }, point))) {
      const { objects } = cluster.expand(counts);
      const placed = cluster.place(counts);
      const replicas = [...placed.pods].filter(({ object }) => object.metadata.labels.app === "w0");
      const placer = new Placer(placed, new Map(replicas.map(({ key }) => [key, { workload: "w0" }])));
      for (const nodes of drainSets(placed, cluster.drained)) {
        if (mayMoveTracked(placer, nodes)) continue;
        skipped++;
        expect(
          placer.layout().map(({ pod, node }) => `${pod} ${node}`),
          `seed ${seed}`,
        ).toEqual(replicasIn(cluster.lose(placed, [], nodes)));
        expect(drainOf(placed, objects, nodes).awaited, `seed ${seed}`).toEqual([]);
      }
    }
  }
  expect(skipped).toBeGreaterThan(SEEDS.length);
});
