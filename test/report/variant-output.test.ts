/** The parts of the output that a Study and an EtcdStudy share, on hand-made data. */
import { describe, expect, it } from "vitest";
import { present } from "../../src/base/assert.ts";
import { METRICS } from "../../src/base/metrics/metric-table.ts";
import { chooseByCriteria } from "../../src/experiments/statistics/choice.ts";
import { finiteValues, rankAll } from "../../src/experiments/statistics/ranking.ts";
import { type SummaryRow, summarise, summaryRow } from "../../src/experiments/statistics/summary.ts";
import { estimateOf } from "../../src/report/data/estimate.ts";
import { heatScale } from "../../src/report/data/heat-scale.ts";
import { estimateText, neverNotes } from "../../src/report/terminal/estimates.ts";

function rowOf(metric: string, values: readonly number[], censored = false): SummaryRow {
  const runs = new Map(values.map((value, replication) => [replication, { value, censored }]));
  return summaryRow("", { metric, of: "clients", unit: "s" }, runs);
}

describe("the colours of a heat map", () => {
  it.each([
    { metric: "writeOutage", means: [2, 4, 10], levels: [0, 0.25, 1], note: "Darker is higher." },
    { metric: "answered", means: [2, 4, 10], levels: [1, 0.75, 0], note: "Darker is lower." },
    { metric: "answered", means: [3, 3], levels: [0, 0], note: "Darker is lower." },
  ])("are $levels for $metric of $means", ({ metric, means, levels, note }) => {
    const rows = means.map((mean) => rowOf(metric, [mean]));
    const scale = heatScale({ metric, of: "clients" }, rows);
    expect(rows.map((row) => scale.cellOf(row).level)).toEqual(levels);
    expect(scale.note).toBe(note);
  });

  it("mark a variant whose runs ended before the value was reached", () => {
    const row = rowOf("writeOutage", [5, 7], true);
    expect(heatScale(row, [row]).cellOf(row)).toEqual({
      text: "> 7s",
      note: "not reached in 2 of 2 runs",
      value: null,
      health: "down",
    });
  });
});

describe("a variant whose damaged data is not restored in one of two runs", () => {
  const marks = {
    lost: { value: 60, censored: true, noRecovery: true },
    slow: { value: 900, censored: true },
  } as const;
  const { rows } = summarise(
    Object.keys(marks),
    Object.entries(marks).flatMap(([policy, mark]) =>
      [mark, { value: 30 }].map((value, replication) => ({
        policy,
        replication,
        metrics: [{ metric: "rto", of: "db", unit: "s", ...value }],
      })),
    ),
  );

  it("shows no lower bound, and a chart draws only its other run", () => {
    expect(rows.map(estimateText)).toEqual(["no recovery (1 of 2 runs)", "> 15m (1 of 2)"]);
    expect(estimateOf(rows[0]).runs.map(({ value }) => value)).toEqual([30]);
  });

  it("is behind one whose run only ended too early", () => {
    const metric = present(METRICS.Scenario.find("rto"), "the metric exists");
    const contest = {
      metric,
      of: "db",
      candidates: rows.map(({ policy, runs = [] }) => ({ name: policy, runs })),
    };
    expect(rankAll([contest])[0]?.rows.map(({ name }) => name)).toEqual(["slow", "lost"]);
    expect(chooseByCriteria(["lost", "slow"], [], [finiteValues("primary", contest)]).chosen).toEqual([
      "slow",
    ]);
  });
});

describe("the terminal output of variants", () => {
  it("gives the bound of the fewest runs for an event that never occurred", () => {
    const rows = [[0, 0, 0, 0], [0, 0], [1]].map((values) => rowOf("writeOutage", values));
    // 1 - 0.05 ** (1 / 2) is 77.6 %.
    expect(neverNotes(rows)).toEqual([expect.stringMatching(/all 2 replications.* 78 %/)]);
    expect(neverNotes(rows.slice(2))).toEqual([]);
  });
});
