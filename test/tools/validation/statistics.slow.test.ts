/**
 * Checks the error rates of the statistical tests on problems with known answers. `npm run
 * validate:statistics` runs a thousand simulated studies.
 */
import { describe, expect, it } from "vitest";
import { RandomStreams } from "../../../src/engine/random.ts";
import { normalQuantile } from "../../../src/engine/special-functions.ts";
import { detectableDifference, meanInterval } from "../../../src/experiments/statistics/statistics.ts";
import { evaluateTrials } from "../../../tools/validation/statistics/evaluate.ts";
import { isDifferent, runTrials } from "../../../tools/validation/statistics/trials.ts";

const random = new RandomStreams("statistics").counted("normal");
const normal = (a: number, b: number): number => normalQuantile(random.uniform(a, b));

const fractionOf = (studies: number, yes: (study: number) => boolean): number =>
  [...Array(studies).keys()].filter(yes).length / studies;

describe("the statistics of a study", () => {
  it("report a difference between identical policies in 5% of studies", () => {
    const fraction = fractionOf(2_000, (study) =>
      isDifferent(Array.from({ length: 8 }, (_, i) => [normal(study, 2 * i), normal(study, 2 * i + 1)])),
    );
    expect(fraction).toBeGreaterThan(0.04);
    expect(fraction).toBeLessThan(0.06);
  });

  it.each([4, 8, 12])("find the minimum detectable difference of %i replications in 80% of studies", (n) => {
    // The differences between the policies are drawn from a standard normal distribution. The minimum
    // detectable difference is computed from the root mean square of the confidence intervals' half-widths in
    // 500 studies.
    const values = (study: number): number[] =>
      Array.from({ length: n }, (_, i) => normal(study + 5_000 * n, i));
    const halves = Array.from({ length: 500 }, (_, study) => {
      const interval = meanInterval(values(study));
      return interval === undefined ? 0 : (interval.high - interval.low) / 2;
    });
    const detectable =
      detectableDifference(n, Math.sqrt(halves.reduce((sum, half) => sum + half * half, 0) / 500)) ?? 0;
    const found = fractionOf(2_000, (study) =>
      isDifferent(values(study).map((value) => [0, value + detectable])),
    );
    expect(found).toBeGreaterThan(0.75);
    expect(found).toBeLessThan(0.85);
  });

  it("also pass in a small sample of simulated studies", () => {
    const evaluated = evaluateTrials([runTrials({ from: 0, to: 1 })]);
    expect(evaluated.map(({ passed, text }) => [passed, text])).toEqual([
      [true, expect.stringContaining("identical policies")],
      [true, expect.stringContaining("injected difference")],
      [true, expect.stringContaining("M/M/2")],
    ]);
  });
});
