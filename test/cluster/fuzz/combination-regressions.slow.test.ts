/** The seeds of the random combinations that have each revealed a fault. */
import { describe, expect, it } from "vitest";
import { faultOf } from "./combinations/faults.js";
import { combinationOf } from "./combinations/features.js";
import { REGRESSIONS } from "./combinations/regressions.js";

describe("combinations of features", () => {
  it.each(REGRESSIONS)("break no property when %s", (_, seed) => {
    expect(faultOf(combinationOf(seed))).toBeUndefined();
  });
});
