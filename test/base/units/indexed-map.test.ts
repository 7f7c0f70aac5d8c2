import * as fc from "fast-check";
import { expect, it } from "vitest";
import { IndexedMap } from "../../../src/base/units/indexed-map.ts";

it("an IndexedMap lists the values of each index key in the insertion order of a Map", async () => {
  const some = fc.array(fc.constantFrom("a", "b", "c", "d"), { maxLength: 3 });
  const value = fc.record({ name: fc.nat(11).map(String), indexKeys: some });
  const step = fc.record({ value, goes: fc.nat(3).map((n) => n === 0), asked: some });
  const property = fc.property(fc.array(step, { minLength: 50, maxLength: 100 }), (steps) => {
    const indexed = new IndexedMap<{ readonly indexKeys: readonly string[] }>(({ indexKeys }) => indexKeys);
    const map = new Map<string, { readonly indexKeys: readonly string[] }>();
    for (const { value: one, goes: isDelete, asked: queried } of steps) {
      if (isDelete) expect(indexed.delete(one.name)).toBe(map.delete(one.name));
      else for (const both of [indexed, map]) both.set(one.name, one);
      const under = (wanted: readonly string[]) =>
        [...map.values()].filter(({ indexKeys }) => wanted.some((indexKey) => indexKeys.includes(indexKey)));
      expect(indexed.values()).toEqual([...map.values()]);
      expect(indexed.withKey("a")).toEqual(under(["a"]));
      expect(indexed.withAnyKey(queried)).toEqual(under(queried));
    }
  });
  await fc.assert(property, { seed: 1, numRuns: 20 });
});
