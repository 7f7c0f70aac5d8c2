/** How often the statistics are right where the answer is known; a thousand studies are `npm run validate:statistics`. */
import { describe, expect, it } from "vitest";
import { meanInterval, powerOf } from "../../../src/analysis/statistics/statistics.js";
import { RandomStreams } from "../../../src/engine/random.js";
import { normalQuantile } from "../../../src/engine/special-functions.js";
import { judgeTrials } from "../../../tools/validation/statistics/judge.js";
import { isDifferent, playTrials } from "../../../tools/validation/statistics/trials.js";

const draws = new RandomStreams("statistics").counted("normal");
const normal = (a: number, b: number): number => normalQuantile(draws.uniform(a, b));

const shareOf = (studies: number, yes: (study: number) => boolean): number =>
  [...Array(studies).keys()].filter(yes).length / studies;

describe("the statistics of a study", () => {
  it("call equal policies different in one of twenty studies", () => {
    const share = shareOf(2_000, (study) =>
      isDifferent(Array.from({ length: 8 }, (_, i) => [normal(study, 2 * i), normal(study, 2 * i + 1)])),
    );
    expect(share).toBeGreaterThan(0.04);
    expect(share).toBeLessThan(0.06);
  });

  it.each([4, 8, 12])("find the difference that %i replications are said to find in four of five", (n) => {
    // Differences of a standard deviation of 1: half an interval's width is t × s / √n, and s is about 1.
    const values = (study: number): number[] =>
      Array.from({ length: n }, (_, i) => normal(study + 5_000 * n, i));
    const halves = Array.from({ length: 500 }, (_, study) => {
      const interval = meanInterval(values(study));
      return interval === undefined ? 0 : (interval.high - interval.low) / 2;
    });
    const detectable = powerOf(n, Math.sqrt(halves.reduce((sum, half) => sum + half * half, 0) / 500)) ?? 0;
    const found = shareOf(2_000, (study) =>
      isDifferent(values(study).map((value) => [0, value + detectable])),
    );
    expect(found).toBeGreaterThan(0.75);
    expect(found).toBeLessThan(0.85);
  });

  it("are right in a few simulated studies, too", () => {
    const judged = judgeTrials([playTrials({ from: 0, to: 1 })]);
    expect(judged.map(({ passed, text }) => [passed, text])).toEqual([
      [true, expect.stringContaining("equal policies")],
      [true, expect.stringContaining("planted difference")],
      [true, expect.stringContaining("M/M/2")],
    ]);
  });
});
