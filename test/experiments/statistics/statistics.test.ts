import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { RandomStreams } from "../../../src/engine/random.ts";
import {
  holmCorrected,
  meanInterval,
  type Observation,
  pairedDifference,
  statisticsOf,
  studentProbability,
  studentQuantile,
  zeroFailureUpper95,
} from "../../../src/experiments/statistics/statistics.ts";

const seen = (...values: number[]): Observation[] => values.map((value) => ({ value, censored: false }));
const OPEN = { low: null, high: null };
const cut = (value: number): Observation => ({ value, censored: true });
const byReplication = (values: readonly Observation[]): Map<number, Observation> => new Map(values.entries());

describe("the interval of a quantile", () => {
  it("lies between the ranks of the printed tables, and is open where few values cannot say its end", () => {
    const ranks = (count: number) => {
      const { p50Interval, p95Interval } = statisticsOf(
        seen(...Array.from({ length: count }, (_, i) => i + 1)),
      );
      return [p50Interval.low, p50Interval.high, p95Interval.low, p95Interval.high];
    };
    // The values are 1 to n, so each bound of an interval equals its rank. The expected ranks for the median
    // are from Conover, Practical Nonparametric Statistics, table A3.
    expect(ranks(5)).toEqual([null, null, 4, null]);
    expect(ranks(6)).toEqual([1, 6, 4, null]);
    expect(ranks(20)).toEqual([6, 15, 17, null]);
    expect(ranks(100)[0]).toBe(40);
    expect(ranks(100)[1]).toBe(61);
  });

  it("holds the quantile in at least 95 of 100 samples", () => {
    const draws = new RandomStreams("quantiles").counted("values");
    const studies = 2_000;
    const [median, tail] = [0.5, 0.95].map((p, which) => {
      let held = 0;
      for (let study = 0; study < studies; study++) {
        const figures = statisticsOf(seen(...Array.from({ length: 80 }, (_, i) => draws.uniform(study, i))));
        const { low, high } = which === 0 ? figures.p50Interval : figures.p95Interval;
        if ((low ?? 1) <= p && p <= (high ?? 0)) held += 1;
      }
      return held / studies;
    });
    expect(median).toBeGreaterThan(0.94);
    expect(tail).toBeGreaterThan(0.94);
  });
});

describe("Student's t", () => {
  it("has the quantiles of the printed tables", () => {
    // Each row has the degrees of freedom and the critical values of t for two-sided 95 % and 99 % intervals
    // (NIST/SEMATECH e-Handbook, 1.3.6.7.2).
    const table = [
      [1, 12.706, 63.657],
      [2, 4.303, 9.925],
      [3, 3.182, 5.841],
      [5, 2.571, 4.032],
      [7, 2.365, 3.499],
      [9, 2.262, 3.25],
      [20, 2.086, 2.845],
      [30, 2.042, 2.75],
      [100, 1.984, 2.626],
    ] as const;
    for (const [degrees, p975, p995] of table) {
      expect(studentQuantile(degrees, 0.975)).toBeCloseTo(p975, 3);
      expect(studentQuantile(degrees, 0.995)).toBeCloseTo(p995, 3);
    }
  });

  it("has the closed forms of one and two degrees of freedom, to twelve digits", () => {
    expect(studentQuantile(1, 0.5)).toBe(0);
    for (const p of [0.6, 0.9, 0.975, 0.9995]) {
      expect(studentQuantile(1, p) / Math.tan(Math.PI * (p - 0.5))).toBeCloseTo(1, 12);
      const a = 2 * p - 1;
      expect(Math.abs(studentQuantile(2, p) - a * Math.sqrt(2 / (1 - a * a)))).toBeLessThan(
        1e-11 * (1 + 100 * a),
      );
    }
  });

  it("comes close to the normal with many degrees of freedom, and is its own mirror image", async () => {
    expect(studentQuantile(1e6, 0.975)).toBeCloseTo(1.959966, 5);
    expect(studentQuantile(8, 0.1)).toBe(-studentQuantile(8, 0.9));
    await fc.assert(
      fc.property(
        fc.integer({ min: 1, max: 200 }),
        fc.double({ min: 0.001, max: 0.999, noNaN: true }),
        (degrees, p) => {
          expect(studentProbability(degrees, studentQuantile(degrees, p))).toBeCloseTo(p, 11);
        },
      ),
    );
  });
});

describe("figures over replications", () => {
  it("are those worked out by hand", () => {
    const figures = statisticsOf(seen(12, 10, 14, 8));
    // The mean is 11 and the squared deviations add up to 20, so the sample variance is 20/3. The half-width
    // of the 95 % interval is t × √(variance / n), where n = 4 and t = 3.182446 for 3 degrees of freedom.
    const half = 3.182446305284263 * Math.sqrt(20 / 3 / 4);
    expect(figures).toMatchObject({ n: 4, censored: 0, mean: 11, min: 8, max: 14, p50: 11 });
    expect(figures.sd).toBeCloseTo(Math.sqrt(20 / 3), 14);
    expect(figures.ci95Low).toBeCloseTo(11 - half, 10);
    expect(figures.ci95High).toBeCloseTo(11 + half, 10);
    expect(figures.p95).toBeCloseTo(13.7, 12); // Index 0.95 × (n − 1) = 2.85 lies 85 % of the way from 12 to 14.
  });

  it("give no spread and no interval for one value, and nothing for none", () => {
    expect(statisticsOf(seen(3))).toEqual({
      n: 1,
      censored: 0,
      mean: 3,
      sd: null,
      ci95Low: null,
      ci95High: null,
      min: 3,
      p50: 3,
      p95: 3,
      max: 3,
      p50Interval: OPEN,
      p95Interval: OPEN,
    });
    expect(Object.values(statisticsOf([]))).toEqual([0, 0, ...Array(8).fill(null), OPEN, OPEN]);
    expect(meanInterval([3])).toBeUndefined();
  });

  it("never average a censored value, and give the quantiles that it cannot move", () => {
    const figures = statisticsOf([...seen(10, 20, 30, 40), cut(5)]);
    expect(figures).toMatchObject({ n: 4, censored: 1, mean: null, sd: null, ci95Low: null, ci95High: null });
    // A censored value (one that was not observed before the run ended) sorts as infinity. The median of the
    // five values is therefore 30, while p95 and the maximum are unknown.
    expect(figures).toMatchObject({ min: 10, p50: 30, p95: null, max: null });
    expect(statisticsOf([cut(9), cut(9)])).toMatchObject({
      n: 0,
      censored: 2,
      mean: null,
      min: null,
      p50: null,
    });
    expect(statisticsOf([...seen(1, 2), cut(9)]).p50).toBe(2); // The median is the last uncensored value.
    expect(statisticsOf([...seen(1, 2), cut(9), cut(9)]).p50).toBeNull(); // The median lies between 2 and a censored value.
  });

  it("hold the true mean in 95 of 100 samples", () => {
    // Each value is a sum of twelve uniform random numbers, so it is roughly normal with a mean of 6. The
    // numbers come from a linear congruential generator with the constants from Numerical Recipes.
    let state = 1;
    const uniform = (): number => {
      state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
      return state / 2 ** 32;
    };
    let covered = 0;
    for (let trial = 0; trial < 2_000; trial++) {
      const values = Array.from({ length: 6 }, () =>
        Array.from({ length: 12 }, uniform).reduce((a, b) => a + b, 0),
      );
      const interval = meanInterval(values);
      if (interval !== undefined && interval.low <= 6 && 6 <= interval.high) covered++;
    }
    // The fraction of intervals that contain the true mean must be 0.95, within four standard errors for
    // 2,000 trials.
    expect(Math.abs(covered / 2_000 - 0.95)).toBeLessThan(4 * Math.sqrt((0.95 * 0.05) / 2_000));
  });
});

describe("paired differences", () => {
  it("see what unpaired intervals cannot: a small difference in every pair", () => {
    const baseline = byReplication(seen(100, 200, 300, 400));
    const other = byReplication(seen(101, 202, 301, 402));
    const difference = pairedDifference(baseline, other);
    // The paired differences 1, 2, 1 and 2 have a mean of 1.5 and a variance of 1/3. The half-width of the 95
    // % interval is t × √(variance / n), where n = 4 and t = 3.182446 for 3 degrees of freedom.
    expect(difference).toMatchObject({ n: 4, censored: 0, mean: 1.5, significant: true });
    expect(difference.ci95Low).toBeCloseTo(1.5 - 3.182446305284263 * Math.sqrt(1 / 12), 10);
    expect(difference.ci95High).toBeCloseTo(1.5 + 3.182446305284263 * Math.sqrt(1 / 12), 10);
  });

  it("are not significant where the interval holds 0", () => {
    const difference = pairedDifference(byReplication(seen(1, 2, 3)), byReplication(seen(2, 1, 3)));
    expect(difference).toMatchObject({ mean: 0, significant: false });
  });

  it("pair by replication, and leave out what has no partner", () => {
    const baseline = new Map([
      [0, { value: 1, censored: false }],
      [2, { value: 5, censored: false }],
    ]);
    const other = byReplication(seen(4, 9, 6));
    expect(pairedDifference(baseline, other)).toMatchObject({ n: 2, mean: 2 });
    expect(pairedDifference(new Map(), other)).toMatchObject({ n: 0, mean: null, significant: null });
  });

  it("give no mean where one value of a pair is censored", () => {
    const difference = pairedDifference(byReplication([...seen(1, 2), cut(9)]), byReplication(seen(2, 3, 4)));
    expect(difference).toEqual({
      n: 2,
      censored: 1,
      mean: null,
      ci95Low: null,
      ci95High: null,
      significant: null,
      constant: false,
      effectSize: null,
      pValue: null,
      detectable: null,
    });
  });

  it("without a spread are no evidence, and rounding is no difference", () => {
    const constant = pairedDifference(byReplication(seen(366, 366)), byReplication(seen(383, 383)));
    expect(constant).toMatchObject({
      mean: 17,
      significant: null,
      constant: true,
      pValue: null,
      effectSize: null,
    });
    // In floating point, 0.3 − 0.2 and 0.2 − 0.1 are slightly different. They must still count as the same
    // difference.
    const rounded = pairedDifference(byReplication(seen(0.2, 0.1)), byReplication(seen(0.3, 0.2)));
    expect(rounded).toMatchObject({ significant: null, constant: true });
    const same = pairedDifference(byReplication(seen(0.3, 0.3)), byReplication(seen(0.1 + 0.2, 0.1 + 0.2)));
    expect(same).toMatchObject({ significant: false, constant: false, pValue: null });
    expect(pairedDifference(byReplication(seen(1)), byReplication(seen(2)))).toMatchObject({
      constant: false,
    });
  });

  it("have the probability and the effect size worked out by hand", () => {
    // The paired differences 1 and 3 have a mean of 2 and a standard error of 1, so t = 2. With one degree of
    // freedom, the two-sided p-value is 1 − 2 atan(t)/π.
    const { pValue, effectSize } = pairedDifference(byReplication(seen(0, 2)), byReplication(seen(1, 5)));
    expect(pValue).toBeCloseTo(1 - (2 * Math.atan(2)) / Math.PI, 12);
    // The effect size is the mean difference (2) divided by the pooled standard deviation. The two samples
    // have variances of 2 and 8, so that is √((2 + 8) / 2) = √5.
    expect(effectSize).toBeCloseTo(2 / Math.sqrt(5), 12);
  });

  it("are significant exactly where their probability is below 0.05", async () => {
    const values = fc.array(fc.integer({ min: -20, max: 40 }), { minLength: 2, maxLength: 12 });
    await fc.assert(
      fc.property(values, (differences) => {
        const zeros = byReplication(seen(...differences.map(() => 0)));
        const { pValue, significant } = pairedDifference(zeros, byReplication(seen(...differences)));
        if (pValue !== null) expect(significant).toBe(pValue < 0.05);
      }),
    );
  });
});

describe("Holm's correction", () => {
  it("multiplies the smallest by how many were tested, the next by one less, and never falls", () => {
    const corrected = holmCorrected([0.04, null, 0.01, 0.03, 0.9]);
    expect(corrected[1]).toBeNull();
    // The four p-values are multiplied by 4, 3, 2 and 1 in ascending order, which gives 0.04, 0.09, 0.08 and
    // 0.9. A corrected value may not be below the previous one, so 0.08 becomes 0.09.
    for (const [index, p] of [0.09, null, 0.04, 0.09, 0.9].entries()) {
      if (p !== null) expect(corrected[index]).toBeCloseTo(p, 12);
    }
    expect(holmCorrected([0.6, 0.7])).toEqual([1, 1]);
    expect(holmCorrected([])).toEqual([]);
  });

  it("keeps equal policies from being called different in more than one of twenty studies", () => {
    let state = 7;
    const uniform = (): number => {
      state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
      return state / 2 ** 32;
    };
    const normal = (): number => Array.from({ length: 12 }, uniform).reduce((a, b) => a + b, -6);
    const [studies, metrics, replications] = [1_000, 12, 8];
    let [wrong, wrongUncorrected, found] = [0, 0, 0];
    for (let study = 0; study < studies; study++) {
      const draw = (shift: number) =>
        byReplication(seen(...Array.from({ length: replications }, () => shift + normal())));
      const equal = Array.from({ length: metrics }, () => pairedDifference(draw(0), draw(0)));
      const planted = pairedDifference(draw(0), draw(3));
      const corrected = holmCorrected([...equal, planted].map(({ pValue }) => pValue));
      if (corrected.slice(0, -1).some((p) => p !== null && p < 0.05)) wrong++;
      if ((corrected.at(-1) ?? 1) < 0.05) found++;
      if (equal.some(({ significant }) => significant)) wrongUncorrected++;
    }
    // With the correction, at most 5 % of the studies may report a false difference, plus a tolerance of four
    // standard errors. Without it, twelve tests at the 5 % level would do so in 1 − 0.95¹² = 46 % of the
    // studies.
    expect(wrong / studies).toBeLessThan(0.05 + 4 * Math.sqrt((0.05 * 0.95) / studies));
    expect(wrongUncorrected / studies).toBeGreaterThan(0.35);
    expect(found / studies).toBeGreaterThan(0.7);
  });
});

describe("the zero-failure bound", () => {
  it("is exact, and near three over n", () => {
    expect(zeroFailureUpper95(1)).toBeCloseTo(0.95, 14);
    expect(zeroFailureUpper95(8)).toBeCloseTo(1 - 0.05 ** (1 / 8), 14);
    expect(zeroFailureUpper95(100)).toBeCloseTo(0.0295, 4);
    expect(zeroFailureUpper95(1e6) / 3e-6).toBeCloseTo(0.9986, 3);
    expect(() => zeroFailureUpper95(0)).toThrow("at least one trial");
  });
});
