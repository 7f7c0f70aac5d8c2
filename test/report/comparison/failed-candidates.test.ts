import { describe, expect, it } from "vitest";
import {
  type FailedCandidate,
  failedCandidateNotes,
} from "../../../src/report/comparison/failed-candidates.ts";
import type { ComparisonView } from "../../../src/report/comparison/types.ts";
import { verdictOf } from "../../../src/report/summary/prose.ts";
import { comparisonLines } from "../../../src/report/terminal/comparison.ts";
import { plainText } from "../../../src/report/terminal/styles.ts";
import { commandLines } from "../../../src/report/terminal/wrap.ts";

const RANKS = { text: 1.1, command: 1.2 };

function failed(name: string, cause: string): FailedCandidate {
  return { name, failure: "a-lost", miss: "web is down.", cause, command: `seatrial run ${name}.yaml` };
}

/** The first row is the choice, and the others fail. */
function screenOf(candidates: readonly FailedCandidate[], linesMax: number): string {
  const rows = [
    { name: "best", isChosen: true },
    ...candidates.map(({ name }) => ({ name, isChosen: false, isExplained: true })),
  ];
  const cells = rows.map(({ name, isChosen }) => ({
    text: "5m",
    below: [{ text: `${name} manual` }, { text: `${name} RPO`, isMiss: !isChosen }],
  }));
  const columns = [{ id: "rto", title: "RTO", cells }];
  const view: ComparisonView = {
    question: "",
    verdict: verdictOf("pass", ["Choose best."]),
    caveats: [],
    simulated: [],
    table: { noun: ["layout", "layouts"], rows, columns, notes: [], file: "recovery.csv" },
    reasons: [failedCandidateNotes(candidates, () => RANKS)],
    assumptions: [],
  };
  const layout = {
    width: 80,
    folder: "out",
    files: ["recovery.csv", "report.html"],
    showAll: false,
    linesMax,
  };
  return comparisonLines(view, layout).map(plainText).join("\n");
}

describe("the notes on candidates that fail", () => {
  const candidates = [failed("east", "etcd has no leader."), failed("west", "db has no primary.")];

  it("give each its miss, its cause and its command", () => {
    const screen = screenOf(candidates, 30);
    expect(screen).toContain(
      "east, under a-lost: web is down. Cause: etcd has no leader.\n  See it fail: seatrial run east.yaml\nwest,",
    );
    expect(screen).toContain("west manual");
    expect(screen).toContain("out/recovery.csv");
  });

  it("are shared by candidates that fail alike", () => {
    const notes = failedCandidateNotes([failed("east", "No."), failed("west", "No.")], () => RANKS);
    expect(notes.map(({ text, command }) => command ?? text)).toEqual([
      "east and west, under a-lost: web is down. Cause: No.",
      "seatrial run east.yaml",
    ]);
  });

  it("take the space of those figures of their rows that miss no objective", () => {
    const fullHeight = screenOf(candidates, 30).split("\n").length;
    const screen = screenOf(candidates, fullHeight - 3);
    expect(screen.split("\n").length).toBe(fullHeight - 3);
    expect(screen).toContain("seatrial run west.yaml");
    expect(screen).toContain("best manual");
    expect(screen).toContain("✕ west RPO");
    expect(screen).not.toContain("west manual");
  });
});

describe("a long command with a quoted word", () => {
  it("is continued before an option, and never inside the quotes", () => {
    expect(commandLines("seatrial run standby.yaml --each-failure --failure 'centre --a lost'", 46)).toEqual([
      "  seatrial run standby.yaml --each-failure \\",
      "    --failure 'centre --a lost'",
    ]);
  });
});
