import { equal } from "node:assert/strict";
import { expect, it } from "vitest";
import { IdMap } from "../../src/engine/id-map.ts";
import { RandomStreams } from "../../src/engine/random.ts";

it("IdMap behaves like a Map", () => {
  const random = new RandomStreams("ids").stream("steps");
  const values = new IdMap<number>();
  const expected = new Map<number, number>();
  for (let step = 0; step < 20_000; step++) {
    const id = random.below(step < 10_000 ? 100 : 5_000);
    equal(values.get(id), expected.get(id));
    equal(values.has(id), expected.has(id));
    if (random.below(2) === 0) {
      values.delete(id);
      expected.delete(id);
    } else {
      values.set(id, step);
      expected.set(id, step);
    }
  }
  expect(values.get(1e9)).toBe(undefined);
});
