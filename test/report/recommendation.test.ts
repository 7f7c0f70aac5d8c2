/** Tests what a comparison recommends, and how its table describes the runs behind that. */

import { describe, expect, it } from "vitest";
import { present } from "../../src/base/assert.ts";
import { type MetricName, measurement } from "../../src/base/metrics/metric-table.ts";
import { withTurns } from "../../src/experiments/results/rankings.ts";
import { recoveriesOf, slowerRecovery } from "../../src/experiments/statistics/slower-recovery.ts";
import { tableNotes } from "../../src/report/comparison/marks.ts";
import { policyComparisonTable } from "../../src/report/comparison/policy-columns.ts";
import { slowerSentence } from "../../src/report/summary/choice-text.ts";
import { tieSentences } from "../../src/report/summary/ranking-text.ts";
import { summaryOf } from "../../src/report/summary/summary.ts";
import { clairvoyantAmong } from "../../src/scenario/plugin-points.ts";
import { compiledOf } from "../cluster/scenarios.ts";
import { inputOf, RTO, runOf } from "./hand-made-runs.ts";

function compared(values: Readonly<Record<string, readonly number[]>>, metric: MetricName = "nodesUsed") {
  const runs = Object.entries(values).flatMap(([policy, own]) =>
    own.map((value, nth) => runOf(nth, [], { policy, metrics: [measurement(metric, "cluster", value)] })),
  );
  return summaryOf(inputOf(runs));
}

describe("a comparison", () => {
  it("recommends nothing if the runs are too few to confirm the gain, and says so at once", () => {
    const { verdict, opening, choice } = compared({ default: [58, 59], packed: [49, 46], other: [49, 50] });
    expect([verdict.status, choice?.recommended]).toEqual(["warn", []]);
    expect(opening.sentences).toEqual([
      expect.stringMatching(/^Consider packed/),
      expect.stringContaining("2 runs"),
    ]);
    expect(opening.sentences[1]).toMatchSnapshot();
  });

  it("recommends only the policy that its verdict names, and not one that is merely not behind", () => {
    const { verdict, choice } = compared({
      default: [58, 59, 58, 59],
      packed: [47, 46, 47, 46],
      other: [46, 49, 45, 50],
    });
    expect(verdict.text).toMatch(/^Choose packed: .* other is not clearly behind\.$/);
    expect(choice).toMatchObject({ chosen: ["packed", "other"], recommended: ["packed"] });
  });

  it("does not call a policy a close second if its mean is worse than that of the beaten baseline", () => {
    const { verdict } = compared({
      default: [58, 59, 58, 59],
      packed: [47, 46, 47, 46],
      erratic: [30, 95, 35, 90],
    });
    expect(verdict.sentences.slice(1)).toEqual([expect.stringMatching(/erratic vary/)]);
  });

  it.each([
    [1200, true],
    [310, false],
  ])("names a longest wait of %d s against 300 s as the price of a percentile: %s", (seconds, isNamed) => {
    const runs = [0, 1, 2].flatMap((nth) =>
      Object.entries({ default: { p99: 60, max: 300 }, starving: { p99: 5, max: seconds } }).map(
        ([policy, { p99, max }]) => {
          const noise = policy === "default" ? 0 : 100 * (nth - 1);
          const metrics = [
            measurement("schedulingWaitP99", "cluster", p99),
            measurement("schedulingWaitMax", "cluster", max + noise),
          ];
          return runOf(nth, [], { policy, metrics });
        },
      ),
    );
    const declaredMetrics = [{ metric: "schedulingWaitP99", of: "cluster" }];
    const { headline } = summaryOf(inputOf(runs, [], { declaredMetrics })).verdict;
    expect(headline).toMatch(/^Choose starving/);
    expect(/but .*longest.* 5m with default/.test(headline)).toBe(isNamed);
  });

  it("relates its runs to the replications if the failures take turns, and explains the cost", () => {
    const summary = compared({ default: [10, 12, 11], other: [9, 13, 9] }, "cost");
    const { rows, metrics, ...rest } = present(summary.policyTable, "policies are compared");
    const policyTable = {
      ...rest,
      rows: rows.map((row) => ({ ...row, failure: `${row.policy}-lost` })),
      metrics: withTurns(metrics, 2),
    };
    const table = policyComparisonTable({ ...summary, policyTable });
    expect(table?.columns.map(({ title }) => title)).toContain("Node cost per run");
    // Each of the two failures needs about 44 runs.
    expect(table && tableNotes(table, table.columns)).toEqual(
      [/3 runs.* other-lost for other; default-lost for default/, /About 88 replications/, /node-hours/].map(
        (values) => expect.stringMatching(values),
      ),
    );
    expect(table?.notes).toMatchSnapshot();
  });

  it("estimates no runs to separate its choice from a policy to avoid", () => {
    const runs = [0, 1, 2].flatMap((nth) =>
      Object.entries({ default: 40 + nth, packed: 41 - nth }).map(([policy, nodes]) => {
        const run = runOf(nth, [{ name: "cart", seconds: policy === "packed" ? 400 : 60 }], { policy });
        return { ...run, metrics: [...run.metrics, measurement("nodesUsed", "cluster", nodes)] };
      }),
    );
    const summary = summaryOf(
      inputOf(runs, [], { declaredMetrics: [{ metric: "nodesUsed", of: "cluster" }] }),
    );
    expect(summary.verdict.text).toContain("Avoid packed");
    expect(policyComparisonTable(summary)?.notes.join(" ")).not.toContain("separate");
    expect(summary.rankings.flatMap((ranking) => tieSentences(ranking)).join(" ")).toContain("separate");
  });

  it("knows which built-in policies plan with the actual run times", () => {
    const { policies } = compiledOf(`
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: t }
spec:
  horizon: 1m
  controlPlane: { mode: ideal }
  topology: { sites: [{ name: s, centres: [{ name: a, nodePools: [{ name: p, count: 1, allocatable: { cpu: "1", memory: 1Gi } }] }] }] }
  workload: {}
  policies:
    - EasyBackfill
    - { name: easy, plugin: EasyBackfill, args: { times: actual } }
    - { name: shortest, plugin: ShortestJobFirst, args: { times: actual } }
`);
    expect(clairvoyantAmong(policies)).toEqual(["easy", "shortest"]);
  });
});

describe("a comparison with required isolation rules", () => {
  interface Outcome {
    readonly broken?: readonly string[];
    readonly pending?: number;
    /** The objective allows 10 nodes. It is missed in the last run only. */
    readonly nodes?: number;
  }
  function comparedUnderRules(outcomes: Readonly<Record<string, Outcome>>) {
    const runs = Object.entries(outcomes).flatMap(([policy, { broken = [], pending = 0, nodes = 5 }]) =>
      [0, 1, 2].map((nth) => {
        const metrics = [
          ...["a", "b"].map((rule) =>
            measurement("violation", `isolation/${rule}`, Number(broken.includes(rule))),
          ),
          measurement("podsPendingAtEnd", "cluster", pending),
          measurement("nodesUsed", "cluster", nth === 2 ? nodes : Math.min(nodes, 5)),
        ];
        return runOf(nth, [], { policy, metrics });
      }),
    );
    const objective = { metric: "nodesUsed", of: "cluster", atMost: 10, runsFraction: 1 };
    return summaryOf(inputOf(runs, [objective], { unruledPolicies: ["unruled"] }));
  }

  it("chooses the policy that keeps a rule, even if the rule leaves pods Pending", () => {
    const { choice, verdict } = comparedUnderRules({
      unruled: { broken: ["a", "b"] },
      default: { broken: ["b"], pending: 2 },
    });
    expect(choice?.recommended).toEqual(["default"]);
    expect(verdict.text).toMatch(/Avoid unruled, .* default keeps: a\./);
  });

  it.each<[string, Record<string, Outcome>, RegExp]>([
    ["misses an objective", { unruled: { broken: ["a"] }, keeper: { nodes: 11 } }, /rules and meets/],
    ["merely places less", { default: { broken: ["a"] }, keeper: { pending: 8 } }, /all the work/],
  ])("recommends none if the only policy that keeps a rule %s", (_, outcomes, reason) => {
    const { choice, verdict } = comparedUnderRules(outcomes);
    expect(choice).toMatchObject({ passes: false, chosen: ["keeper"], recommended: [] });
    expect(verdict.headline).toMatch(reason);
  });

  it("leaves the choice between two rules to the user", () => {
    const { choice, verdict } = comparedUnderRules({
      default: { broken: ["a"] },
      packed: { broken: ["b"], nodes: 2 },
    });
    expect(choice).toMatchObject({ chosen: ["packed"], recommended: [] });
    expect(verdict.text).toMatch(/^Consider packed.* b, which default keeps; default breaks a /);
  });

  it("explains a FAIL by the runs that miss the objective, and not by those that break a rule", () => {
    const { verdict } = comparedUnderRules({ default: {}, unruled: { broken: ["a"], nodes: 11 } });
    expect(verdict.detail).toMatch(/FAIL.* 1 of 3 runs/);
  });
});

describe("the price of a policy in a failure", () => {
  /** Each policy has its recovery time and its value of the metric. */
  function runsOf(policies: Record<string, [number, number]>, metric: MetricName, of = "cluster") {
    return [0, 1, 2].flatMap((nth) =>
      Object.entries(policies).map(([policy, [seconds, value]]) => {
        const run = runOf(nth, [{ name: "cart", seconds }], { policy });
        return { ...run, metrics: [...run.metrics, measurement(metric, of, value)] };
      }),
    );
  }
  const isolating = runsOf(
    { default: [60, 9], packed: [390, 9], apart: [378, 0] },
    "violation",
    "isolation/a",
  );
  const price = "shop/cart took 6m 18s to recover; the worst recovery with default is 1m.";

  it("is named with a warning if isolation decides, and the chosen policy's outage is described", () => {
    const { status, headline, text } = summaryOf(inputOf(isolating)).verdict;
    expect([status, headline]).toEqual([
      "warn",
      `Choose apart: it keeps the most isolation rules, but ${price}`,
    ]);
    expect(text).toMatch(/With apart, .* failed for 6m 18s when centre a lost its power/);
  });

  it("is named against a policy other than the one that the gain is compared with", () => {
    const runs = runsOf({ slow: [378, 9], default: [60, 8], packed: [378, 5] }, "nodesUsed");
    const declaredMetrics = [{ metric: "nodesUsed", of: "cluster" }];
    const { verdict } = summaryOf(inputOf(runs, [], { declaredMetrics }));
    expect(verdict.headline).toContain("than slow");
    expect(verdict.headline).toContain(price);
    expect(verdict.headline).toMatchSnapshot();
  });

  it("is named if no policy meets every objective", () => {
    const runs = runsOf({ default: [60, 9], packed: [378, 6] }, "nodesUsed");
    const { verdict } = summaryOf(inputOf(runs, [{ metric: "nodesUsed", of: "cluster", atMost: 5 }]));
    expect(verdict.detail).toContain(`With packed, ${price}`);
  });

  it("needs no warning if it meets an RTO objective", () => {
    const runs = runsOf({ default: [60, 9], packed: [378, 5] }, "nodesUsed");
    const declaredMetrics = [{ metric: "nodesUsed", of: "cluster" }];
    const { verdict } = summaryOf(inputOf(runs, [{ ...RTO, atMost: 600 }], { declaredMetrics }));
    expect([verdict.status, verdict.headline]).toEqual(["pass", expect.stringContaining(price)]);
  });
});

describe("the price of a variant in a failure", () => {
  const recovery = (name: string, times: readonly number[], isLasting = false) =>
    recoveriesOf(
      name,
      times.map((seconds, nth) => [runOf(nth, [{ name: "cart", seconds, isLasting }])]),
    );
  const usual = recovery("old", [55, 60]);

  it.each([
    ["one slow run", recovery("new", [60, 360, 60]), "took 6m to recover"],
    ["an outage that had not ended", recovery("new", [40], true), "had not recovered after 40s"],
  ])("is named for %s", (_, own, course) => {
    const slower = slowerRecovery(own, usual);
    expect(slower && slowerSentence(slower)).toBe(
      `With new, shop/cart ${course}; its worst RTO with old is 1m.`,
    );
  });

  it.each([
    ["within the noise", recovery("new", [85]), usual],
    ["if the baseline had no failure", recovery("new", [360]), recovery("old", [])],
    ["if the baseline did not recover", recovery("new", [360]), recovery("old", [100], true)],
  ])("is not named %s", (_, own, baseline) => {
    expect(slowerRecovery(own, baseline)).toBeUndefined();
  });
});
