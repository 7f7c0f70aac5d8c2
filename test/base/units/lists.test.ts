import * as fc from "fast-check";
import { expect, it } from "vitest";
import { sortTexts } from "../../../src/base/units/lists.ts";

it("sortTexts sorts short and long lists as sort() does", async () => {
  const texts = fc.array(fc.string({ unit: fc.constantFrom(..."019 aZé"), maxLength: 3 }), { maxLength: 12 });
  await fc.assert(
    fc.property(texts, (some) => {
      expect(sortTexts([...some])).toEqual(some.toSorted());
    }),
    { seed: 1 },
  );
});
