import { describe, expect, it } from "vitest";
import { NODE_MATH } from "../../../src/app/web/shims/math.ts";

const EDGES = [0, 1, 0.5, 709.7, 710, 720, 744.5, 745.133, 745.134, 5e-324, 1e300, Infinity, Number.NaN];
const SMALL_AND_LARGE = Array.from({ length: 20_000 }, (_, index) => [
  index / 731,
  Math.exp(index / 400 - 40),
]);
const ARGUMENTS = [...EDGES, ...SMALL_AND_LARGE.flat()].flatMap((x) => [x, -x]);

describe("the web page's replacements for Math", () => {
  it.each(["exp", "expm1", "log", "log1p"] as const)("compute %s to the same last bit as Node.js", (name) => {
    expect(ARGUMENTS.filter((x) => !Object.is(NODE_MATH[name](x), Math[name](x)))).toEqual([]);
  });
});
