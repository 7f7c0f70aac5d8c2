import { describe, expect, it } from "vitest";
import type { Risk } from "../../src/assessment/challenge/risks.ts";
import { riskOf } from "../../src/report/data/service-causes.ts";
import type { CellState } from "../../src/report/data/service-states.ts";
import { causeParts } from "../../src/report/ui/result/cause-parts.ts";
import { courseLabel, shownCourse } from "../../src/report/ui/result/shown-course.ts";

const RISK: Risk = {
  policy: "default",
  of: "deployment/default/printer",
  history: "upgrade",
  kind: "pods",
  count: 2,
  size: 2,
  place: "site city",
  misses: [],
  witness: { file: "witness.yaml", fields: {} },
  needs: [],
  fix: null,
};

describe("the cause below the table of services", () => {
  it("is the risk or the doubt for a cell at risk", () => {
    expect(riskOf({ state: "atRisk", risks: [RISK] })?.cause).toMatch(/upgrade.*printer.*site city/);
    expect(riskOf({ state: "atRisk", risks: [], doubt: "If a, b" })?.cause).toBe("If a, b.");
    expect(riskOf({ state: "missed", risks: [RISK] })).toBeUndefined();
  });

  const OF_VERDICT = [
    { label: "Cause", text: "verdict" },
    { label: "Try", text: "step" },
  ];
  it.each<[CellState, typeof OF_VERDICT, string[]]>([
    ["atRisk", OF_VERDICT, ["cell", "remedy"]],
    ["missed", OF_VERDICT, ["verdict", "step"]],
    ["missed", [], ["cell", "remedy"]],
    ["met", [], ["cell"]],
  ])("takes the right sentences for a cell that is %s (%#)", (state, explanation, expected) => {
    const cell = {
      state,
      cause: "cell",
      remedy: "remedy",
      ...(state === "atRisk" && { statesRisk: true as const }),
    };
    const parts = causeParts({ row: { metric: "rto" }, cell, course: undefined, explanation });
    expect(parts.map(({ text }) => text)).toEqual(expected);
  });
});

describe("the stages of the recovery", () => {
  const table = (title: string, kind: "cluster" | "step" = "cluster") => ({
    title,
    rows: [{ kind, start: "0s", length: "1s", seconds: 1, text: "" }],
  });
  const slowest = { failure: "a-lost", name: "printer", tables: [table("printer")], notes: [] };
  const runbook = { ...slowest, failure: "city-lost", tables: [table("runbook", "step")] };
  const brief = { courses: [slowest, runbook], course: slowest };

  it.each([
    ["db", "a-lost", true, "db under a-lost", ["cell"]],
    ["db", "a-lost", false, "printer under a-lost", ["printer"]],
    ["db", "city-lost", true, "db under city-lost", ["cell", "runbook"]],
    ["printer", "city-lost", true, "printer under city-lost", ["runbook"]],
  ])("follow the cell of %s under %s (it has stages: %s)", (name, failure, hasStages, label, titles) => {
    const course = shownCourse(brief, { name }, { failure, ...(hasStages && { stages: table("cell") }) });
    expect(course && courseLabel(course)).toBe(label);
    expect(course?.tables.map(({ title }) => title)).toEqual(titles);
  });
});
