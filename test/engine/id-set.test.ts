import { equal } from "node:assert/strict";
import { expect, it } from "vitest";
import { IdSet } from "../../src/engine/id-set.ts";
import { RandomStreams } from "../../src/engine/random.ts";

it("IdSet behaves like a Set", () => {
  const random = new RandomStreams("ids").stream("steps");
  const ids = new IdSet();
  const expected = new Set<number>();
  for (let step = 0; step < 20_000; step++) {
    const id = random.below(step < 10_000 ? 100 : 5_000);
    equal(ids.has(id), expected.has(id));
    if (random.below(2) === 0) equal(ids.delete(id), expected.delete(id));
    else {
      equal(ids.add(id), !expected.has(id));
      expected.add(id);
    }
  }
  expect(ids.has(-1)).toBe(false);
  expect(ids.has(1e9)).toBe(false);
});
