import { describe, expect, it } from "vitest";
import type { ConditionRow } from "../../src/base/metrics/conditions.ts";
import { wasStarting } from "../../src/outages/recovery-time.ts";
import { summaryOf } from "../../src/report/summary/summary.ts";
import { partly, seconds } from "../hand-made.ts";
import { inputOf, RTO, type Run, runOf } from "./hand-made-runs.ts";

function startingRun(from: number, until: number, rtoSeconds = 12): Run {
  const start = partly<ConditionRow>({
    of: "service/shop/web",
    condition: "notStarted",
    amount: 1,
    fromUs: seconds(from),
    untilUs: seconds(until),
    detail: "",
  });
  return runOf(0, [{ name: "web", seconds: rtoSeconds }], { conditions: [start] });
}

describe("a failure at 60 s", () => {
  it.each([
    [0, 50, "pass", 228],
    [0, 72, "warn", undefined],
    [60, 72, "warn", undefined],
  ])("gives a Service that starts from %i s to %i s the status %s", (from, until, status, spareSeconds) => {
    const [objective] = summaryOf(inputOf([startingRun(from, until)], [RTO])).objectives;
    expect([objective?.status, objective?.spareSeconds]).toEqual([status, spareSeconds]);
  });

  it("stays untested if a harmless failure follows the start", () => {
    const run = startingRun(0, 72);
    const later = run.failures.map((row) => ({ ...row, atUs: seconds(540), rtoUs: 0, minShare: 1 }));
    const input = inputOf([{ ...run, failures: [...run.failures, ...later] }], [RTO]);
    expect(summaryOf(input).verdict.status).toBe("warn");
  });

  it("is tested after the start, although a harmless failure came during it", () => {
    const run = startingRun(0, 50);
    const early = run.failures.map((row) => ({ ...row, atUs: seconds(10), rtoUs: 0, minShare: 1 }));
    expect(wasStarting({ ...run, failures: [...early, ...run.failures] }, "service/shop/web")).toBe(false);
  });

  it("misses the RTO if it prolongs the start beyond it", () => {
    const { status, text } = summaryOf(inputOf([startingRun(0, 460, 400)], [RTO])).verdict;
    expect(status).toBe("fail");
    expect(text).not.toContain("not tested");
  });
});
