/** Tests the number of runs that would settle a tie, and the rule that adds runs, against theory. */
import { describe, expect, it } from "vitest";
import { present } from "../../../src/base/assert.ts";
import { scenarioMetric } from "../../../src/base/metrics/metric-table.ts";
import { RandomStreams } from "../../../src/engine/random.ts";
import { normalQuantile } from "../../../src/engine/special-functions.ts";
import { type Contest, isSettled, rankAll } from "../../../src/experiments/statistics/ranking.ts";
import { rankingSentences, tieSentences } from "../../../src/report/summary/ranking-text.ts";

/** A negative value is censored. */
function contestOf(values: Readonly<Record<string, readonly number[]>>): Contest {
  const candidates = Object.entries(values).map(([name, waits]) => ({
    name,
    runs: waits.map((value, replication) => ({ replication, value: Math.abs(value), censored: value < 0 })),
  }));
  return { metric: scenarioMetric("jobWaitMean"), of: "cluster", candidates };
}

const rankingOf = (values: Parameters<typeof contestOf>[0]) =>
  present(rankAll([contestOf(values)])[0], "a contest has a ranking");

const BASE = [20, 20, 20];
/** Three values whose differences from `BASE` have this mean and a standard deviation of 1. */
const shifted = (mean: number): number[] => [19 + mean, 20 + mean, 21 + mean];

describe("the runs that would settle a tie", () => {
  // The exact sizes for a paired t-test with a power of 0.8 at a two-sided level of 0.05, from the noncentral t distribution.
  it.each([
    [0.2, 199],
    [0.5, 34],
    [0.8, 15],
    [1, 10],
  ])("are those of the power analysis for an effect of %d standard deviations", (effect, exact) => {
    expect(rankingOf({ a: BASE, b: shifted(effect) }).rows[1]?.tie?.replications).toBe(exact);
  });

  it("grow with the number of comparisons, and are named with the other policy", () => {
    const ranking = rankingOf({ a: BASE, b: shifted(0.5), c: shifted(30) });
    expect(ranking.rows[1]).toMatchObject({ name: "b", tie: { replications: 41 } });
    expect(tieSentences(ranking)).toMatchSnapshot();
  });

  it("are not estimated for equal runs, or for a difference that is negligible or next to none", () => {
    const rankings = [
      rankingOf({ a: BASE, b: BASE, c: BASE }),
      rankingOf({ a: BASE, b: [20, 20.001, 20.003] }),
      rankingOf({ a: BASE, b: shifted(0.01) }),
    ];
    const sentences = rankings.flatMap((ranking) => tieSentences(ranking));
    expect(sentences.map((sentence) => sentence.match(/\d+( %)?/g))).toEqual([null, ["1 %"], null]);
    expect(sentences).toMatchSnapshot();
  });
});

describe("a ranking with censored values", () => {
  it("puts a policy last although its lower bound is the smallest, and says that it may be better", () => {
    const ranking = rankingOf({ a: shifted(30), starving: [-5, 6, -7], c: BASE });
    expect(ranking.rows.map(({ name }) => name)).toEqual(["c", "a", "starving"]);
    expect(ranking.rows[2]).toMatchObject({ mean: null, meanAtLeast: 6, censored: 2 });
    const sentences = rankingSentences([ranking], "policies");
    expect(sentences).toEqual([
      expect.stringMatching(/^c .*20s, 60 %.*50s/),
      expect.stringMatching(/starving.* 2 of 3/),
    ]);
    expect(sentences).toMatchSnapshot();
  });

  it("names no winner if every policy has one", () => {
    const ranking = rankingOf({ a: [-9, -9], b: [-5, -6] });
    expect(ranking.rows.map(({ mean }) => mean)).toEqual([null, null]);
    expect(rankingSentences([ranking], "policies")[0]).toMatchSnapshot();
  });
});

describe("adding runs until a ranking is settled", () => {
  it("stops at a clear difference or a narrow interval, but not at one that is barely significant", () => {
    expect(isSettled(contestOf({ a: BASE, b: shifted(30) }), 0.01)).toBe(true);
    const barely = { a: BASE, b: shifted(3) };
    expect(rankingOf(barely).rows[1]?.isBehindBest).toBe(true);
    expect(isSettled(contestOf(barely), 0.1)).toBe(false);
    expect(isSettled(contestOf(barely), 0.13)).toBe(true);
  });

  it("calls equal policies different in about 5 % of the comparisons, although it tests repeatedly", () => {
    const trials = 1_000;
    const random = new RandomStreams("ties").counted("differences");
    let claims = 0;
    for (let trial = 0; trial < trials; trial++) {
      const b = Array.from({ length: 80 }, (_, run) => 20 + normalQuantile(random.uniform(trial, run)));
      const first = (count: number) => ({ a: b.slice(0, count).fill(20), b: b.slice(0, count) });
      const count = [10, 20, 40].find((runs) => isSettled(contestOf(first(runs)), 0.012)) ?? 80;
      if (rankingOf(first(count)).rows[1]?.isBehindBest) claims++;
    }
    // This is three standard errors. To stop at the first significant result would give 14 %.
    expect(Math.abs(claims / trials - 0.05)).toBeLessThan(0.021);
  });
});
