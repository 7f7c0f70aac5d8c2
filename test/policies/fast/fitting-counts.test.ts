import { expect, it } from "vitest";
import { RandomStreams } from "../../../src/engine/random.js";
import { FittingCounts, PoolCounts } from "../../../src/policies/fast/fitting-counts.js";

type Amounts = readonly [cpu: number, memory: number];

it("tracks how many nodes fit each request while hundreds of nodes fill or empty in a row", () => {
  const random = new RandomStreams("fitting").stream("amounts");
  const [counts, pool] = [new FittingCounts(), new PoolCounts()];
  const free: Amounts[] = Array.from({ length: 300 }, () => [Number.NaN, 0]);
  const requests = new Map<number, Amounts>();
  const counted = ([cpu, memory]: Amounts) => free.filter((has) => cpu <= has[0] && memory <= has[1]).length;
  const randomAmount = () => random.below(30) || Number.NEGATIVE_INFINITY;
  for (let step = 0; step < 6_000; step++) {
    const node = step % free.length;
    const states: Amounts[] = [
      [99, 99],
      [Number.NaN, 99],
      [random.below(32), random.below(32)],
    ];
    const now = states[Math.floor(step / free.length) % states.length] as Amounts;
    counts.changed(pool, ...(free[node] as Amounts), ...now);
    free[node] = now;
    if (step % 37 > 0) continue;
    const request: Amounts = [randomAmount(), randomAmount()];
    if (counts.idOf(...request) === undefined) {
      const id = counts.add(...request) as number;
      pool.set(id, counted(request));
      requests.set(id, request);
    }
    expect([...requests.keys()].map((id) => pool.of(id))).toEqual([...requests.values()].map(counted));
  }
  expect(requests.size).toBeGreaterThan(100);
});
