import { expect, it } from "vitest";
import { useKey } from "../../../src/assessment/simplifications/use-key.ts";

it("tells a row, each of its uses and the same sentence in another row apart", () => {
  const keys = [
    useKey("unlistedCall", undefined),
    useKey("unlistedCall", "x"),
    useKey("unlistedCall", "y"),
    useKey("lostAddOn", "x"),
  ];
  expect(new Set(keys).size).toBe(keys.length);
  expect(useKey("unlistedCall", "x")).toBe(keys[1]);
});
