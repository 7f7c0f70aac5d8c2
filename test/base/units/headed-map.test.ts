import fc from "fast-check";
import { expect, it } from "vitest";
import { IndexedMap } from "../../../src/base/units/indexed-map.js";

it("values stand under their headings in the order of a map", () => {
  const some = fc.array(fc.constantFrom("a", "b", "c", "d"), { maxLength: 3 });
  const value = fc.record({ name: fc.nat(11).map(String), headings: some });
  const step = fc.record({ value, goes: fc.nat(3).map((n) => n === 0), asked: some });
  const property = fc.property(fc.array(step, { minLength: 50, maxLength: 100 }), (steps) => {
    const headed = new IndexedMap<{ readonly headings: readonly string[] }>(({ headings }) => headings);
    const map = new Map<string, { readonly headings: readonly string[] }>();
    for (const { value: one, goes, asked } of steps) {
      if (goes) expect(headed.delete(one.name)).toBe(map.delete(one.name));
      else for (const both of [headed, map]) both.set(one.name, one);
      const under = (wanted: readonly string[]) =>
        [...map.values()].filter(({ headings }) => wanted.some((heading) => headings.includes(heading)));
      expect(headed.values()).toEqual([...map.values()]);
      expect(headed.withKey("a")).toEqual(under(["a"]));
      expect(headed.withAnyKey(asked)).toEqual(under(asked));
    }
  });
  fc.assert(property, { seed: 1, numRuns: 20 });
});
