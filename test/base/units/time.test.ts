import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { writtenValue } from "../../../src/app/web/values/units.ts";
import { defaultResolutionUs, durationText } from "../../../src/base/units/duration-text.ts";
import {
  DAY,
  formatDuration,
  HOUR,
  isTooLong,
  MINUTE,
  parseCompactDuration,
  parseDuration,
  SECOND,
} from "../../../src/base/units/time.ts";
import { parseSheetTime } from "../../../src/drill/sheet-times.ts";
import { durationIn } from "../../../src/scenario/init/table/durations.ts";
import { duration } from "../../../src/scenario/scalars.ts";

describe("Durations", () => {
  it.each([
    ["0", 0],
    ["0s", 0],
    ["15s", 15 * SECOND],
    ["1h30m", 90 * MINUTE],
    ["250ms", 250_000],
    ["1.5s", 1_500_000],
    [".5s", 500_000],
    ["1.s", SECOND],
    ["2d", 2 * DAY],
    ["1µs", 1],
    ["1μs", 1],
    ["1us", 1],
    ["400ns", 0],
    ["500ns", 1],
    ["-5m", -5 * MINUTE],
    ["+5m", 5 * MINUTE],
    ["1m30.25s", 90_250_000],
    // Decimal fractions are rounded to the intended microsecond.
    ["0.1s", 100_000],
    ["30m1h", 90 * MINUTE],
    ["1h.5m", HOUR + 30 * SECOND],
    ["1h 30m", 90 * MINUTE],
    ["6m\u00a011s", 371 * SECOND],
    ["1 day", DAY],
    [" 2 Hours ", 2 * HOUR],
    ["90 min", 90 * MINUTE],
    ["1.5 h", 90 * MINUTE],
    ["1,5 Std.", 90 * MINUTE],
    ["1 hour and 30 minutes", 90 * MINUTE],
    ["1小时零5分钟", 65 * MINUTE],
    ["2 weeks", 14 * DAY],
    ["2501999h", 2_501_999 * HOUR],
  ])("reads %s", (text, micros) => {
    expect(parseDuration(text)).toBe(micros);
  });

  it.each([
    ...["", "5", "s", "-", "+", "1m30", "five", "1e3s", "--5s", "2562047h", "5 bananas", "1 h and", "3分多"],
    // Each of these has two readings.
    ...["6M", "1,000s", "1.440 min", "15m 4h", "2-4h", "4h, 15m"],
  ])("rejects %j", (text) => {
    expect(parseDuration(text)).toBeUndefined();
  });

  it("tells a duration beyond the limit from a text that is none", () => {
    expect(["285y", "286y", "300 years", "300x"].map(isTooLong)).toEqual([false, true, true, false]);
  });

  it("accepts no words or spaces where another program reads the value", () => {
    expect(["1d", "1 day", "1h 30m", "5S"].filter(parseCompactDuration)).toEqual(["1d"]);
  });

  it("reads back every printed duration, in a scenario, a field, a table and a drill sheet", async () => {
    const span = fc.oneof(...[SECOND, MINUTE, DAY, 1_000 * DAY].map((max) => fc.integer({ min: 1, max })));
    await fc.assert(
      fc.property(span, fc.constantFrom(1, 1_000, 100_000, SECOND), (micros, resolutionUs) => {
        const stepUs = Math.min(resolutionUs, defaultResolutionUs(micros));
        const printed = [
          [durationText(micros, resolutionUs), Math.round(micros / stepUs) * stepUs],
          [formatDuration(micros), roundedAsShown(micros)],
        ] as const;
        for (const [text, us] of printed) {
          expect(parseDuration(`-${text}`), text).toBe(-us);
          expect(parseCompactDuration(duration.parse(text)), text).toBe(us);
          expect(text).toMatch(new RegExp(String(duration.meta()?.pattern), "u"));
          expect(parseCompactDuration(String(writtenValue(text, "minutes"))), text).toBe(us);
          expect(durationIn(text, {}), text).toBe(us / SECOND);
          expect(parseSheetTime(text), text).toEqual({ kind: "duration", us });
        }
      }),
    );
  });

  it("formats a duration so that it parses to the same value", async () => {
    const span = fc.integer({ min: -1_000 * DAY, max: 1_000 * DAY });
    await fc.assert(
      fc.property(span, (micros) => {
        expect(parseDuration(formatDuration(micros)), formatDuration(micros)).toBe(roundedAsShown(micros));
      }),
    );
  });

  it.each([
    [0, "0s"],
    [999, "999µs"],
    [250_000, "250ms"],
    [47_300_000, "47.3s"],
    [90 * MINUTE, "1h30m"],
    [DAY + SECOND, "1d1s"],
    [-MINUTE, "-1m"],
    // Rounding carries into the next unit, so it never gives 60s or 1000ms.
    [MINUTE - 1, "1m"],
    [SECOND - 1, "999.999ms"],
    [HOUR - 1, "1h"],
    [DAY - 1, "1d"],
  ])("writes %s µs as %s", (micros, text) => {
    expect(formatDuration(micros)).toBe(text);
  });
});

/**
 * Rounds a duration as `formatDuration` does: to whole milliseconds if it is a second or more, and not at all
 * otherwise.
 */
function roundedAsShown(micros: number): number {
  if (Math.abs(micros) < SECOND) return micros;
  return Math.sign(micros) * Math.round(Math.abs(micros) / 1000) * 1000;
}
