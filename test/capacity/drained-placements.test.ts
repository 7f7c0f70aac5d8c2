import { afterEach, expect, it, vi } from "vitest";
import { Planner } from "../../src/capacity/plan.ts";
import { countsOf } from "../../src/capacity/search/space.ts";
import { drainOf, drainSets } from "../../src/placement/pools/drains.ts";
import { FastScan } from "../../src/policies/fast/fast-scan.ts";
import { randomCase } from "./drained-cases.ts";

afterEach(() => vi.restoreAllMocks());

it("places no other loss if the one that last failed during a drain fails again", () => {
  let repeats = 0;
  for (let seed = 0; seed < 4; seed++) {
    const { cluster, pools, points } = randomCase(seed);
    const planner = new Planner(cluster, { pools, ratios: [], now: {} });
    const lose = vi.spyOn(cluster, "lose");
    let last: string | undefined;
    for (const counts of points.slice(0, 25).map((point) => countsOf({ pools }, point))) {
      lose.mockClear();
      const { duringDrain, lost } = planner.answer(counts);
      const losses = new Set(lose.mock.calls.map(([, nodes]) => nodes.join()).filter(Boolean));
      if (losses.size === 0) continue;
      if (duringDrain && duringDrain.lost === last && last !== cluster.losses(counts)[0]?.name) {
        repeats++;
        expect(losses.size, `seed ${seed}`).toBe(1);
      }
      last = duringDrain?.lost ?? lost ?? last;
    }
  }
  expect(repeats).toBeGreaterThan(0);
});

it("places a few displaced pods without the fast scan, with the same result", () => {
  const fastScan = vi.spyOn(FastScan.prototype, "begin");
  for (let seed = 0; seed < 10; seed++) {
    const { cluster, pools, points } = randomCase(seed);
    const counts = countsOf({ pools }, points[0] ?? []);
    const { objects } = cluster.expand(counts);
    const placed = cluster.place(counts);
    const outcomes = () =>
      drainSets(placed, cluster.drained)
        .flatMap((drained) => [
          drainOf(placed, objects, drained).cluster,
          ...cluster.losses(counts).map(({ nodes }) => cluster.lose(placed, nodes, drained)),
        ])
        .map((after) => [[...after.pods].map(({ key, node }) => `${key} ${node}`), cluster.left(after)]);
    fastScan.mockClear();
    const unindexed = outcomes();
    expect(fastScan).not.toHaveBeenCalled();
    const copy = placed.copy.bind(placed);
    placed.copy = (_, variation) => copy(Number.POSITIVE_INFINITY, variation);
    expect(unindexed, `seed ${seed}`).toEqual(outcomes());
  }
  expect(fastScan).toHaveBeenCalled();
});
