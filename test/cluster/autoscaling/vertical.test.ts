/**
 * Tests the VerticalPodAutoscaler's recommendation: usage percentiles plus a margin, with wider bounds while
 * the history is short.
 */
import { describe, expect, it } from "vitest";
import { UsageHistory } from "../../../src/cluster/autoscaling/rules/vertical/recommendation.ts";

const MINUTE = 60e6;
const GI = 2 ** 30;

function recommendationAfter(minutes: number, coresAt: (minute: number) => number, bytes = GI) {
  const history = new UsageHistory();
  for (let minute = 0; minute <= minutes; minute++)
    history.add(1, minute * MINUTE, coresAt(minute), bytes, 1);
  const found = history.recommend();
  if (found === undefined) throw new Error("the history has no samples");
  return found;
}

describe("a recommendation", () => {
  it("is the upper bound of the 90th percentile's bucket plus 15 %", () => {
    // The first bucket of the CPU histogram is 0.01 cores wide, and each further one is 5 % wider. A usage of
    // 0.5 cores falls in the 26th bucket, which ends at 0.01 × (1.05^26 − 1) / 0.05 = 0.5111 cores.
    expect(recommendationAfter(1_440, () => 0.5).cpu.target).toBeCloseTo(0.5111 * 1.15, 3);
  });

  it("ignores spikes that cover less than a tenth of the time", () => {
    const rare = recommendationAfter(1_440, (minute) => (minute % 20 === 0 ? 4 : 0.5));
    const often = recommendationAfter(1_440, (minute) => (minute % 5 === 0 ? 4 : 0.5));
    expect(rare.cpu.target).toBeLessThan(0.7);
    expect(often.cpu.target).toBeGreaterThan(4);
  });

  it("has bounds that tighten over time, with the upper bound at twice the target after one day", () => {
    const day = recommendationAfter(1_440, () => 0.5).cpu;
    const week = recommendationAfter(7 * 1_440, () => 0.5).cpu;
    expect(day.upperBound / day.target).toBeCloseTo(2, 2);
    expect(week.upperBound / week.target).toBeCloseTo(8 / 7, 2);
    expect(day.lowerBound).toBeLessThan(day.target);
  });

  it("uses the peak memory usage, and is never below 25m and 250Mi", () => {
    const history = new UsageHistory();
    for (const [minute, bytes] of [GI, 3 * GI, GI].entries())
      history.add(1, minute * MINUTE, 0.001, bytes, 0);
    const found = history.recommend();
    expect(found?.memory.target).toBeGreaterThan(3 * GI * 1.15);
    expect(found?.memory.target).toBeLessThan(3 * GI * 1.15 * 1.05);
    expect(found?.cpu.target).toBe(0.025);
    expect(recommendationAfter(1, () => 1, 1e6).memory.target).toBe(250 * 2 ** 20);
  });
});
