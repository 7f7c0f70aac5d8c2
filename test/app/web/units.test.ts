import { describe, expect, it } from "vitest";
import { shownText, writtenValue } from "../../../src/app/web/values/units.ts";

describe("the unit of a field", () => {
  it.each([
    ["1h", "minutes", "60"],
    ["500us", "ms", "0.5"],
    ["100s", "minutes", "100s"],
    ["2TB", "GB", "2TB"],
    ["16Gi", "GiB", "16"],
  ] as const)("shows %s in %s as %s", (written, unit, shown) => {
    expect(shownText(written, unit)).toBe(shown);
  });

  it.each([
    ["2.5", "minutes", "2.5m"],
    [" 2 h", "minutes", "2h"],
    ["64 GiB", "GiB", "64Gi"],
    ["8", "cores", "8"],
    ["0.35", "per hour", 0.35],
    ["0,45", "per hour", 0.45],
    ["1,500", "GB", "1,500"],
    ["2 mins", "seconds", "2m"],
    ["3 hours", "minutes", "3h"],
    ["32 GB", "GiB", "32Gi"],
  ] as const)("writes %s in %s as %s", (typed, unit, written) => {
    expect(writtenValue(typed, unit)).toBe(written);
  });
});
