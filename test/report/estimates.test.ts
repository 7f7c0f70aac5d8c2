import { describe, expect, it } from "vitest";
import { summarise } from "../../src/experiments/statistics/summary.js";
import { differenceText, estimateText } from "../../src/report/terminal/estimates.js";

function summaryOf(unit: string, valuesByPolicy: Readonly<Record<string, readonly number[]>>) {
  const runs = Object.entries(valuesByPolicy).flatMap(([policy, values]) =>
    values.map((value, replication) => ({
      policy,
      replication,
      metrics: [{ metric: "m", of: "cluster", value, unit }],
    })),
  );
  return summarise(Object.keys(valuesByPolicy), runs);
}

describe("a mean with its confidence interval", () => {
  it.each([
    ["s", [386, 387, 388], "6m 27s ± 2.5s"],
    ["s", [50.2, 50.3, 50.4], "50.3s ± 250ms"],
    ["s", [361], "6m 01s"],
    ["s", [75, 75], "1m 15s ± 0"],
    ["ms", [2.4, 2.5, 2.6], "2.5ms ± 250µs"],
    ["share", [0.98, 0.99, 1], "99.0 % ± 2.5"],
  ])("in unit %s for %j is formatted as %s", (unit, values, text) => {
    expect(summaryOf(unit, { a: values }).rows.map((row) => estimateText(row))).toEqual([text]);
  });

  it("has a sign if it is a difference other than 0", () => {
    const { comparison } = summaryOf("s", { a: [100, 100, 100], b: [9, 10, 11], c: [99, 100, 101] });
    expect(comparison.map(({ difference, unit }) => differenceText(difference, unit))).toEqual([
      "−1m 30s ± 2.5s *",
      "0s ± 2.5s  ",
    ]);
  });
});
