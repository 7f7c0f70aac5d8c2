import { describe, expect, it } from "vitest";
import { durationText } from "../../../src/base/units/duration-text.ts";
import { DAY, HOUR, MILLISECOND, MINUTE, SECOND } from "../../../src/base/units/time.ts";

describe("durationText", () => {
  it.each([
    [0, "0s"],
    [0.2, "0s"],
    [250, "250µs"],
    [12_549, "12.5ms"],
    [250 * MILLISECOND, "250ms"],
    [999_700, "1s"],
    [1_254_000, "1.25s"],
    [50.3 * SECOND, "50s"],
    [59.7 * SECOND, "1m"],
    [361 * SECOND, "6m 01s"],
    [387 * SECOND, "6m 27s"],
    [2 * HOUR + 5 * MINUTE, "2h 05m"],
    [HOUR + 30 * SECOND, "1h 00m 30s"],
    [3 * DAY + 4 * HOUR, "3d 04h"],
    [-90 * SECOND, "-1m 30s"],
  ])("writes %d µs as %s", (us, text) => {
    expect(durationText(us)).toBe(text);
  });

  it("adds digits for a finer resolution, and never drops any for a coarser one", () => {
    expect(durationText(361_340_000, 100 * MILLISECOND)).toBe("6m 01.3s");
    expect(durationText(361_340_000, MINUTE)).toBe("6m 01s");
    expect(durationText(2_540, MILLISECOND)).toBe("2.54ms");
  });
});
