import { describe, expect, it } from "vitest";
import { measurement } from "../../src/base/metrics/metric-table.js";
import { summaryOf } from "../../src/report/summary/summary.js";
import { fittedLines } from "../../src/report/terminal/screen.js";
import { plainText } from "../../src/report/terminal/styles.js";
import { summaryParagraphs } from "../../src/report/terminal/summary.js";
import { inputOf, runOf } from "./hand-made-runs.js";

const RUN = runOf(0, [{ name: "web", seconds: 30 }]);

function screenOf(bounds: readonly number[], run = RUN, lines = 40): string {
  const objectives = bounds.map((atMost) => ({ metric: "rto", of: "statefulset/shop/web", atMost }));
  const paragraphs = summaryParagraphs(summaryOf(inputOf([run], objectives)), 80, false);
  return fittedLines(paragraphs, lines).map(plainText).join("\n");
}

describe("the first screen of a study", () => {
  it("has a row for each objective, between the verdict and the failures", () => {
    const [, objectives, failures] = screenOf([60, 10]).split("\n\n");
    expect(objectives?.split("\n")).toEqual([
      "OBJECTIVE              REACHED  RESULT",
      "RTO of shop/web ≤ 10s  30s      missed",
      "RTO of shop/web ≤ 1m   30s      met",
      "Time to spare: 30s of 1m (see --margins).",
    ]);
    expect(failures).toMatch(/^UNDER outage/);
  });

  it("does not repeat the only objective, and counts those that do not fit", () => {
    expect(screenOf([10])).not.toContain("OBJECTIVE");
    expect(screenOf([10, 60, 70, 80], RUN, 0)).toContain("… and 2 more objectives: met");
  });

  it("keeps the whole reason for a WARN, however few lines there are", () => {
    const run = { ...RUN, metrics: [...RUN.metrics, measurement("rpo", "statefulset/shop/db", 5)] };
    expect(screenOf([60], run, 0)).toMatch(/^WARN.*loses 5s.*No RPO objective covers that.*OBJECTIVE/s);
  });
});
