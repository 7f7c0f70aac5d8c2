import { describe, expect, it } from "vitest";
import { summarise } from "../../src/experiments/statistics/summary.ts";
import { differenceText, estimateText } from "../../src/report/terminal/estimates.ts";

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
    ["share", [0.88, 0.89, 0.9], "89.0 % ± 2.5"],
    // These intervals would reach below 0, or above 100 %.
    ["share", [0.98, 0.99, 1], "99.0 % (96.5 to 100)"],
    ["s", [50, 350, 380], "4m 20s (0s to 11m 53s)"],
    ["nodes", [1, 1, 4], "2.0 (0 to 6.3)"],
    ["pods", [0, 0, 0.001], "0.00 ± <0.01"],
    // A load can exceed 100 %.
    ["share", [1.18, 1.19, 1.2], "119.0 % ± 2.5"],
  ])("in unit %s for %j is formatted as %s", (unit, values, text) => {
    expect(summaryOf(unit, { a: values }).rows.map((row) => estimateText(row))).toEqual([text]);
  });

  it.each([
    ["s", [60, 60, 60], [5, 5, 50], "−40s (−1m to +25s)  "],
    ["share", [0.9, 0.9, 0.9], [0.9, 0.95, 1], "+5 pp (−7 to +10)  "],
  ])("cuts a difference in unit %s where the baseline's mean would leave its bounds", (unit, a, b, text) => {
    const { comparison } = summaryOf(unit, { a, b });
    expect(comparison.map(({ difference }) => differenceText(difference, unit))).toEqual([text]);
  });

  it("has a sign if it is a difference other than 0", () => {
    const { comparison } = summaryOf("s", { a: [100, 100, 100], b: [9, 10, 11], c: [99, 100, 101] });
    expect(comparison.map(({ difference, unit }) => differenceText(difference, unit))).toEqual([
      "−1m 30s ± 2.5s *",
      "0s ± 2.5s  ",
    ]);
  });
});
