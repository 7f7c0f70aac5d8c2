/** The seeds of the random combinations that have each revealed a fault. */
import { describe, expect, it } from "vitest";
import { faultOf } from "./combinations/faults.ts";
import { combinationOf } from "./combinations/features.ts";
import { REGRESSIONS } from "./combinations/regressions.ts";

describe("combinations of features", () => {
  it.each(REGRESSIONS)("break no property when %s", (_, seed) => {
    expect(faultOf(combinationOf(seed))).toBeUndefined();
  });
});
