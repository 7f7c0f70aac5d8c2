/** Tests the reasons for which the best mean does not get a plain recommendation. */

import { describe, expect, it } from "vitest";
import { policyAdviceOf } from "../../src/assessment/choice/policies/policy-advice.ts";
import type { PolicyChoice } from "../../src/assessment/choice/policies/policy-choice.ts";
import { judgeChoice } from "../../src/assessment/choice/variants/variant-reliability.ts";
import { judgeVerdicts } from "../../src/assessment/judgement/judge-scenario.ts";
import { measurement } from "../../src/base/metrics/metric-table.ts";
import type { Ranking } from "../../src/base/metrics/ranking.ts";
import type { MetricValue } from "../../src/base/metrics/replication.ts";
import { configurationName } from "../../src/experiments/input/policy-choice.ts";
import { policyRankings } from "../../src/experiments/results/rankings.ts";
import { type Tuning, tuningFiles } from "../../src/experiments/results/tuning.ts";
import { pendingRisk, workingAsMuch } from "../../src/experiments/statistics/placed-work.ts";
import { summarise } from "../../src/experiments/statistics/summary.ts";
import { Problems } from "../../src/kube/read/problems.ts";
import { adviceText, meanText } from "../../src/report/summary/choice-text.ts";
import { studyAnswer } from "../../src/report/summary/variants.ts";
import { listAxis } from "../../src/scenario/variants.ts";

function rowsOf(policies: Record<string, (replication: number) => MetricValue[]>) {
  const runs = [0, 1, 2, 3, 4].flatMap((replication) =>
    Object.entries(policies).map(([policy, metrics]) => ({
      policy,
      replication,
      metrics: metrics(replication),
    })),
  );
  return summarise(Object.keys(policies), runs).rows;
}

const NO_TABLE = { rows: [], metrics: [], shownMetrics: [], hasRecovery: false, hasObjectives: false };

function sentencesOf(choice: PolicyChoice, rankings: readonly Ranking[]): readonly string[] {
  return adviceText(policyAdviceOf(choice, { rankings }, meanText), choice, rankings, NO_TABLE).sentences;
}

describe("a policy does less work than another", () => {
  const work = (pending: number, jobs: number, cpu: number) => () => [
    measurement("podsPending", "cluster", pending),
    measurement("jobsCompleted", "cluster", jobs),
    measurement("utilisation", "resource/cpu", cpu),
  ];

  it.each([
    ["if it completes fewer jobs", work(0, 2, 0.5), "nodesUsed", 1],
    ["if it keeps pods waiting and allocates less", work(40, 26, 0.1), "cost", 1],
    ["not by a lower allocation alone", work(0, 26, 0.1), "nodesUsed", 0],
    ["not if its fewer jobs are larger", work(9, 20, 0.6), "nodesUsed", 0],
    ["not if the question is about the service", work(40, 26, 0.1), "rto", 0],
  ])("%s", (_, own, primary, cost) => {
    expect(workingAsMuch(rowsOf({ own, other: work(0, 26, 0.5) }), primary).cost("own")).toBe(cost);
  });
});

describe("a comparison of policies", () => {
  it("doubts a winner that sometimes leaves pods Pending, if another never does", () => {
    const pending = (values: number[]) => (run: number) => [
      measurement("podsPendingAtEnd", "cluster", values[run] ?? 0),
    ];
    const own = pending([0, 9, 0, 2, 5]);
    const risk = { name: "own", rival: "other", runsWithPending: 3, runs: 5 };
    expect(pendingRisk(rowsOf({ own, other: pending([]) }), ["own"])).toEqual(risk);
    expect(pendingRisk(rowsOf({ own, other: pending([]) }), ["other"])).toBeUndefined();
    expect(pendingRisk(rowsOf({ own, other: pending([1]) }), ["own"])).toBeUndefined();
  });

  it("leads with the tie if the best is not clearly better than the baseline", () => {
    const used =
      (mean: number, swing = 0) =>
      (run: number) => [measurement("nodesUsed", "cluster", mean + swing * (run - 2))];
    const rows = rowsOf({ base: used(10), best: used(9.8, 0.5), worst: used(20) });
    const merit = { metric: "nodesUsed", of: "cluster" };
    const ranked = ["best", "base", "worst"];
    const choice = {
      chosen: ["best", "base"],
      passes: true,
      ranked,
      steps: [{ merit, removed: ["worst"] }],
      figures: [],
    };
    const text = sentencesOf(choice, policyRankings(["base", "best", "worst"], rows, [merit])).join(" ");
    expect(text).toMatch(/^best .* base,.* 9.8 against 10/);
    expect(text).not.toContain("Choose");
  });

  it("says Consider instead of Choose for a winner that risks Pending pods", () => {
    const used = (mean: number) => (run: number) => [measurement("nodesUsed", "cluster", mean + run / 10)];
    const merit = { metric: "nodesUsed", of: "cluster" };
    const rankings = policyRankings(["base", "own"], rowsOf({ base: used(10), own: used(5) }), [merit]);
    const steps = [{ merit, removed: ["base"] }];
    const choice = { chosen: ["own"], passes: true, ranked: ["own", "base"], steps, figures: [] };
    const risk = { name: "own", rival: "base", runsWithPending: 3, runs: 5 };
    expect(sentencesOf(choice, rankings)[0]).toMatch(/^Choose own/);
    expect(sentencesOf({ ...choice, risk }, rankings)[0]).toMatch(/^Consider own/);
  });

  it("tells files of the same name apart by their folder", () => {
    const files = ["a/out/tuned.yaml", "./b/out/tuned.yaml", "tuned.yaml", "c/other.yaml"];
    expect(files.map((file) => configurationName(file, files))).toEqual([
      "a-tuned",
      "b-tuned",
      "tuned",
      "other",
    ]);
  });
});

describe("the winner of a study", () => {
  const held: Tuning = {
    outcome: "held",
    baseline: { variant: 0, policy: "default", name: "old" },
    winner: { variant: 1, policy: "default", name: "new" },
    seeds: 5,
    isRepeated: false,
    lenientPolicies: [],
    otherChanges: [],
    rankings: [],
    values: [],
    exported: { configuration: {}, hasExtenders: false, outOfTreePlugins: [] },
  };

  function verdictWith(tuning: Tuning, chosen = ["new"]) {
    const used = (nodes: number) => () => [measurement("nodesUsed", "cluster", nodes)];
    const rankings = policyRankings(["old", "new"], rowsOf({ old: used(9), new: used(9) }), [
      { metric: "nodesUsed", of: "cluster" },
    ]);
    const choice = { chosen, passes: true, ranked: ["new", "old"], steps: [] };
    const judgement = judgeChoice(judgeVerdicts([]), choice, tuning, []);
    return studyAnswer({ question: "", tuning }, rankings, choice, judgement).verdict;
  }

  it("is recommended if nothing is in doubt", () => {
    expect(verdictWith(held).text).toMatch(/^Choose new.* To deploy it/);
  });

  it.each([
    [
      "a lenient policy",
      "TaintToleration",
      { lenientPolicies: [{ policy: "new", filters: ["TaintToleration"] }] },
    ],
    ["Pending pods", "3 of 5 runs", { risk: { name: "new", rival: "old", runsWithPending: 3, runs: 5 } }],
    ["a repeated workload", "workloads", { isRepeated: true }],
    ["known run times", "run times", { isClairvoyant: true }],
    ["other changes", "spec.horizon", { otherChanges: ["spec.horizon"] }],
    ["extenders", "extenders", { exported: { configuration: {}, hasExtenders: true, outOfTreePlugins: [] } }],
    [
      "an out-of-tree plugin",
      "Own",
      { exported: { configuration: {}, hasExtenders: false, outOfTreePlugins: ["Own"] } },
    ],
  ])("gets a warning about %s", (_, term, doubt) => {
    const { status, sentences, text } = verdictWith({ ...held, ...doubt });
    expect([status, sentences[1]]).toEqual(["warn", expect.stringContaining(term)]);
    expect(sentences[1]).toMatchSnapshot();
    expect(text).not.toMatch(/Choose|deploy/);
  });

  it("has a file that claims no confirmation if the seeds changed nothing", () => {
    const [header] = tuningFiles({ ...held, isRepeated: true })[1]?.chunks ?? [];
    expect(header).toContain("one workload only");
  });

  it("is said to have won only if the baseline did not tie with it", () => {
    const notHeld: Tuning = { ...held, outcome: "notHeld" };
    expect(verdictWith(notHeld).text).toMatch(/^new won/);
    expect(verdictWith(notHeld).text).toMatchSnapshot();
    expect(verdictWith(notHeld, ["new", "old"]).text).toMatch(/^The 2 variants give the same/);
  });

  it("is named by the items of its list, or by its position if that is long", () => {
    const place = { document: { file: "", positionOf: () => ({ line: 1, column: 1 }) }, at: [] };
    const { values } = listAxis(
      "off",
      undefined,
      [[], [{ name: "A" }], ["x".repeat(40)]],
      [],
      place,
      new Problems(),
    );
    expect(values.map(({ text }) => text)).toEqual(["[]", "[{name: A}]", "#3"]);
  });
});
