/** The parts of the output that a Study and an EtcdStudy share, on hand-made data. */
import { describe, expect, it } from "vitest";
import { type SummaryRow, summaryRow } from "../../src/experiments/statistics/summary.js";
import { heatScale } from "../../src/report/data/heat-scale.js";
import { neverNotes } from "../../src/report/terminal/estimates.js";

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

describe("the terminal output of variants", () => {
  it("gives the bound of the fewest runs for an event that never occurred", () => {
    const rows = [[0, 0, 0, 0], [0, 0], [1]].map((values) => rowOf("writeOutage", values));
    // 1 - 0.05 ** (1 / 2) is 77.6 %.
    expect(neverNotes(rows)).toEqual([expect.stringMatching(/all 2 replications.* 78 %/)]);
    expect(neverNotes(rows.slice(2))).toEqual([]);
  });
});
