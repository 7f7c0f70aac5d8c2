/** Tests how the data for the charts in report.html is derived, using hand-made results. */
import { describe, expect, it } from "vitest";
import { SECOND } from "../../src/base/units/time.js";
import { pageDataOf } from "../../src/report/page-data.js";
import type { ReportInput } from "../../src/report/report-input.js";

/**
 * Returns the chart data for one run of ten seconds in which each Service has the given constant success
 * rate.
 */
function dataOf(successRates: Readonly<Record<string, number>>) {
  const result: ReportInput = {
    name: "study",
    question: "",
    seed: "1",
    policies: ["default"],
    warmUpUs: 0,
    horizonUs: 10 * SECOND,
    replications: 1,
    runs: [],
    comparison: [],
    objectives: [],
    summary: Object.entries(successRates).map(([name, mean]) => ({
      policy: "default",
      metric: "availability",
      of: `service/${name}`,
      unit: "share",
      n: 1,
      censored: 0,
      mean,
      ci95Low: null,
      ci95High: null,
      min: mean,
      max: mean,
    })),
  };
  const series = {
    intervalUs: SECOND,
    columns: Object.keys(successRates).map((name) => `availability/${name}`),
    rows: Array.from({ length: 10 }, () => Object.values(successRates)),
  };
  return pageDataOf(result, [{ policy: "default", series, pods: [] }], []);
}

describe("the chart data", () => {
  it("includes the Services with the lowest success rates, worst first, and counts the others", () => {
    const rates = { "a/a": 1, "a/b": 0.9, "a/c": 1, "a/d": 1, "a/e": 0.5, "a/f": 1, "a/g": 1, "a/h": 0.7 };
    const { series, furtherServices } = dataOf(rates);
    expect(series.map(({ title }) => title)).toEqual(["a/e", "a/h", "a/b", "a/a", "a/c", "a/d"]);
    expect(furtherServices).toBe(2);
  });
});
