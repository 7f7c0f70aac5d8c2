import { describe, expect, it } from "vitest";
import { present } from "../../src/base/assert.ts";
import type { RecoveryRow } from "../../src/outages/types.ts";
import { hiddenText, resultCell } from "../../src/report/recovery-text.ts";
import { inputOf, runOf } from "./hand-made-runs.ts";

describe("the result of a failure", () => {
  const { recovery } = inputOf([runOf(0, [{ name: "db", seconds: 60 }])]);
  const outcome = present(recovery?.[0]?.failures[0], "an outcome");

  it.each([
    ["rto", "met"],
    ["podsPendingAtEnd", "no objective"],
  ])("with a met objective on %s is '%s' beside its RTO", (metric, text) => {
    expect(resultCell({ ...outcome, result: "met", bounded: [metric] })).toBe(text);
  });

  const met: RecoveryRow = { ...outcome, result: "met", bounded: ["rto"], missed: [] };
  const missed: RecoveryRow = { ...met, result: "missed", missed: ["rto"] };
  const risks: RecoveryRow[] = [
    { ...met, atRisk: true },
    { ...met, result: "warn" },
    { ...missed, isUndecided: true },
  ];

  it("has one word for every kind of risk, and none for an unfinished search", () => {
    expect(new Set(risks.map(resultCell))).toEqual(new Set(["at risk"]));
    expect(resultCell({ ...met, isUnsearched: true })).toBe("met");
    expect(resultCell({ ...missed, atRisk: true })).toBe("RTO missed");
  });

  it("is counted under the same word if its row is left out", () => {
    expect(hiddenText([met, missed, ...risks], "failure")).toContain("1 missed, 3 at risk, 1 met");
  });
});
