/** Tests the choice among candidates, what counts as clearly better, and what counts as doing less of the work. */
import { describe, expect, it } from "vitest";
import { studyChoice } from "../../../src/assessment/choice/variants/variant-choice.ts";
import { judgeVerdicts } from "../../../src/assessment/judgement/judge-scenario.ts";
import { measurement } from "../../../src/base/metrics/metric-table.ts";
import type { MetricValue } from "../../../src/base/metrics/replication.ts";
import { RandomStreams } from "../../../src/engine/random.ts";
import { policyRankings, studyRankings } from "../../../src/experiments/results/rankings.ts";
import { evaluateObjectives } from "../../../src/experiments/runner/objectives.ts";
import { chooseByCriteria, measured, meetingObjectives } from "../../../src/experiments/statistics/choice.ts";
import { isClearlyLower } from "../../../src/experiments/statistics/clearly-better.ts";
import { placingAsMuch } from "../../../src/experiments/statistics/placed-work.ts";
import { StudySummariser } from "../../../src/experiments/statistics/study-summary.ts";
import { summarise } from "../../../src/experiments/statistics/summary.ts";
import { studyAnswer } from "../../../src/report/summary/variants.ts";

describe("the choice among candidates", () => {
  const objective = { metric: "rto", of: "*", atMost: 60 };
  /** Each candidate has an RTO, which is null if it never recovers, and a cost. */
  function choiceOf(candidates: Readonly<Record<string, readonly [number | null, number]>>) {
    const verdictsOf = (name: string) => {
      const value = candidates[name]?.[0] ?? null;
      return [{ objective, value, met: value !== null && value <= 60 }];
    };
    const cost = measured("cost", (name: string) => candidates[name]?.[1] ?? 0);
    return chooseByCriteria<string, string>(Object.keys(candidates), meetingObjectives(verdictsOf), [cost]);
  }

  it("prefers one that meets the objectives to any that does not, and names the ties", () => {
    expect(choiceOf({ missing: [61, 1], dear: [10, 20], close: [10, 11], best: [60, 10] })).toMatchObject({
      passes: true,
      chosen: ["best", "close"],
      ranked: ["best", "close", "dear", "missing"],
    });
  });

  it("names the nearest if none passes", () => {
    expect(choiceOf({ never: [null, 1], far: [600, 2], near: [70, 30] })).toMatchObject({
      passes: false,
      ranked: ["near", "far", "never"],
    });
  });

  it("chooses nothing from no candidates", () => {
    expect(choiceOf({})).toMatchObject({ passes: false, chosen: [] });
  });
});

describe("a clear difference", () => {
  it.each([
    [80, 100, 0, true],
    [81, 100, 0, false],
    [1, 2, 5, false],
    [0, 0, 0, false],
    [1e9, Infinity, 5, true],
    [Infinity, Infinity, 0, false],
  ])(
    "between the single values %d and %d, at a resolution of %d: %s",
    (value, other, resolution, isClear) => {
      expect(isClearlyLower(value, other, resolution)).toBe(isClear);
    },
  );

  it("between means is marked exactly if the interval that is shown excludes 0", () => {
    const random = new RandomStreams("choice").counted("costs");
    const policies = ["a", "b", "c", "d"];
    const differences = [...Array(100).keys()].flatMap((trial) => {
      const runs = policies.flatMap((policy, index) =>
        [0, 1, 2, 3, 4].map((replication) => {
          const cost = 0.2 * index + random.uniform(trial, 5 * index + replication);
          return { policy, replication, metrics: [measurement("cost", "cluster", cost)] };
        }),
      );
      const [ranking] = policyRankings(policies, summarise(policies, runs).rows, []);
      return ranking?.rows.flatMap(({ difference }) => difference ?? []) ?? [];
    });
    for (const { mean, margin, significant } of differences)
      expect(Math.abs(mean) > (margin ?? 0)).toBe(significant);
    // The uncorrected interval would disagree with the mark.
    expect(differences.some((one) => !one.significant && Math.abs(one.mean) > (one.halfWidth ?? 0))).toBe(
      true,
    );
  });
});

describe("a policy places less than another", () => {
  const placed = (pending: number, cpu: number, gpu = 0): MetricValue[] => [
    measurement("podsPendingAtEnd", "cluster", pending),
    measurement("utilisation", "resource/cpu", cpu),
    measurement("utilisation", "resource/gpu", gpu),
  ];
  const resized = measurement("nodeScalings", "cluster", 4);

  it.each([
    ["if it leaves a pod Pending and the other none", placed(1, 0.5), placed(0, 0.5), true],
    ["if it allocates less, even with fewer Pending pods", placed(1, 0.6), placed(9, 0.7), true],
    ["not by the number of its Pending pods", placed(9, 0.7), placed(1, 0.6), false],
    ["not if it allocates more of another resource", placed(5, 0.6, 0.95), placed(5, 0.7, 0.9), false],
    ["not by a negligible amount", placed(5, 0.699), placed(5, 0.7), false],
    ["not if it has no Pending pod", placed(0, 0.3), placed(0, 0.7), false],
    ["not because an autoscaler gave it more nodes", [...placed(5, 0.3), resized], placed(5, 0.7), false],
  ])("%s", (_, own, other, isLess) => {
    const runs = [0, 1, 2].flatMap((replication) => [
      { policy: "own", replication, metrics: own },
      { policy: "other", replication, metrics: other },
    ]);
    expect(placingAsMuch(summarise(["own", "other"], runs).rows).cost("own") > 0).toBe(isLess);
  });

  it.each([
    [1, false],
    [4, true],
  ])("by its lower allocation, if it leaves pods Pending in %d of 8 runs: %s", (runsWithPending, isLess) => {
    const runs = [0, 1, 2, 3, 4, 5, 6, 7].flatMap((replication) => [
      { policy: "own", replication, metrics: placed(replication < runsWithPending ? 4 : 0, 0.68) },
      { policy: "other", replication, metrics: placed(0, 0.7) },
    ]);
    expect(placingAsMuch(summarise(["own", "other"], runs).rows).cost("own") > 0).toBe(isLess);
  });

  it.each([
    ["utilisationAtEnd", "resource/gpu", false],
    ["podsPlaced", "cluster", false],
    // The ranking by that metric decides.
    ["utilisationAtEnd", "resource/cpu", false],
    ["nodesUsed", "cluster", true],
  ])("by its CPU alone, if the question is %s of %s: %s", (metric, of, isLess) => {
    const runs = [0, 1, 2].flatMap((replication) => [
      { policy: "own", replication, metrics: placed(5, 0.6, 0.9) },
      { policy: "other", replication, metrics: placed(5, 0.7, 0.9) },
    ]);
    const { cost } = placingAsMuch(summarise(["own", "other"], runs).rows, false, { metric, of });
    expect(cost("own") > 0).toBe(isLess);
  });
});

describe("a study", () => {
  const plan = {
    name: "sizes",
    question: "",
    seed: "",
    design: "factorial",
    axes: [{ name: "size", values: ["small", "medium", "large"] }],
    policies: ["default"],
    primary: { metric: "cost", of: "cluster" },
    also: [],
    replications: 6,
  } as const;

  /** The variants cost about 10, 20 and 30. */
  function studyOf(pendingInSmall: number, costMin = 0) {
    const summariser = new StudySummariser(plan);
    const verdicts = [0, 1, 2].map((variant) => {
      const runs = [0, 1, 2, 3, 4, 5].map((replication) => ({
        policy: "default",
        replication,
        metrics: [
          measurement("cost", "cluster", (variant + 1) * (9.975 + replication / 100)),
          measurement("podsPendingAtEnd", "cluster", variant === 0 ? pendingInSmall : 0),
        ],
      }));
      summariser.add(variant, runs);
      const objectives = [{ metric: "cost", of: "cluster", atLeast: costMin }];
      return evaluateObjectives(objectives, plan.policies, summarise(plan.policies, runs).rows);
    });
    const summary = summariser.finish();
    const choice = studyChoice(plan, summary, ({ variant }) => verdicts[variant] ?? []);
    return {
      summary,
      choice,
      text: studyAnswer(plan, studyRankings(plan, summary), choice, judgeVerdicts(verdicts.flat())).verdict
        .text,
    };
  }

  it("does not lead with a variant that leaves pods Pending or misses an objective", () => {
    expect(studyOf(0).text).toMatch(/^small has the lowest node cost/);
    expect(studyOf(3).text).toMatch(/^Choose medium: .* small has 10, but leaves more pods Pending\.$/);
    expect(studyOf(0, 15).text).toMatch(/^Choose medium: .* small has 10, but misses an objective\.$/);
    expect(studyOf(0, 50).choice).toMatchObject({ passes: false, chosen: ["large"] });
    expect(studyOf(0, 50).text).toMatchSnapshot();
  });

  it("reports the sign-flip test's own p-value if all six pairs agree", () => {
    expect(studyOf(0).summary.primary[0]).toMatchObject({
      difference: { pValue: 2 / 64 },
      pCorrected: 4 / 64,
    });
  });
});
