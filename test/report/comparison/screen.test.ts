import { describe, expect, it } from "vitest";
import type { ComparisonColumn, ComparisonView } from "../../../src/report/comparison/types.ts";
import { verdictOf } from "../../../src/report/summary/prose.ts";
import { comparisonLines } from "../../../src/report/terminal/comparison.ts";
import { plainText } from "../../../src/report/terminal/styles.ts";

function viewOf(names: readonly string[], columns: readonly ComparisonColumn[]): ComparisonView {
  const rows = names.map((name, index) => ({ name, isChosen: index === 0, isKept: name === "today" }));
  return {
    question: "Which layout?",
    verdict: verdictOf("pass", [`Choose ${names[0]}.`]),
    caveats: [],
    simulated: [{ text: "Simulated: some layouts.", rank: 0 }],
    table: { noun: ["layout", "layouts"], rows, columns, notes: ["One run each."], file: "layouts.csv" },
    reasons: [
      [{ text: "Confirm it:", command: "seatrial run a.yaml", rank: 0 }, { text: "A lesser reason." }],
    ],
    assumptions: ["pods start in seconds"],
  };
}

function screenOf(view: ComparisonView, showAll = false): string[] {
  const files = ["layouts.csv", "summary.csv", "report.html"];
  return comparisonLines(view, { width: 80, folder: "out", files, showAll }).map(plainText);
}

describe("the screen of a comparison", () => {
  const columns: ComparisonColumn[] = [
    { id: "nodes", title: "Nodes", cells: [{ text: "3", isClear: true }, { text: "6" }] },
    {
      id: "rto",
      title: "RTO",
      cells: [{ text: "45s" }, { text: "6m", isMiss: true, below: [{ text: "RPO 2s" }] }],
    },
    {
      id: "latency",
      title: "Latency",
      cells: [{ text: "3ms" }, { text: "9ms" }],
      isDetail: true,
      notes: ["A mean."],
    },
    {
      id: "objectives",
      title: "Objectives",
      cells: [{ text: "met" }, { text: "missed", isMiss: true }],
      isResult: true,
    },
  ];

  it("counts the causes that it leaves out", () => {
    const causes = [0, undefined, undefined].map((rank) => ({ text: "A cause.", rank, isCause: true }));
    const view = { ...viewOf(["small", "today"], columns), reasons: [causes] };
    const hintsOf = (showAll: boolean) => screenOf(view, showAll).filter((line) => line.includes("further"));
    expect([hintsOf(false), hintsOf(true)]).toEqual([[expect.stringContaining("2 further causes")], []]);
  });

  it("has its parts in a fixed order, and marks the choice and a miss", () => {
    expect(screenOf(viewOf(["small", "today"], columns))).toEqual([
      "PASS  Choose small.",
      "",
      "Simulated: some layouts.",
      "",
      "LAYOUT   Nodes     RTO  Objectives",
      "small ✓    3 *     45s         met",
      "today      6      ✕ 6m      missed",
      "                RPO 2s",
      "✓ marks the choice. ✕ marks a missed objective. One run each.",
      "",
      "Confirm it: seatrial run a.yaml",
      "",
      "Assumed: pods start in seconds.",
      "Table:  out/layouts.csv",
      "Report: out/report.html",
    ]);
  });

  it("adds the further columns, notes and files with --details", () => {
    const text = screenOf(viewOf(["small", "today"], columns), true).join("\n");
    for (const part of ["Question: Which layout?", "9ms", "A mean.", "A lesser reason.", "summary.csv"])
      expect(text).toContain(part);
  });

  it("leaves out rows but no column to fit, and keeps the rows that must stay", () => {
    const names = [...Array.from({ length: 40 }, (_, index) => `layout-${index}`), "today"];
    const wide = Array.from({ length: 8 }, (_, index) => ({
      id: `failure-${index}`,
      title: `failure-${index}`,
      cells: names.map(() => ({ text: "until repair" })),
    }));
    const lines = screenOf(viewOf(names, wide));
    expect(lines.length).toBeLessThanOrEqual(30);
    expect(Math.max(...lines.map(({ length }) => length))).toBeLessThanOrEqual(80);
    for (const { title } of wide) expect(lines.join()).toContain(title);
    const shown = new Set(
      lines.map((line) => line.split(" ")[0]).filter((word) => names.includes(word ?? "")),
    );
    expect(shown).toContain("today");
    expect(lines).toContain(`… and ${names.length - shown.size} more layouts (--details)`);
    expect(screenOf(viewOf(names, wide), true).join()).toContain("layout-39");
  });
});
