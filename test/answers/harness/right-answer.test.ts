import { describe, expect, it } from "vitest";
import { mismatches, readRightAnswer } from "./right-answer.ts";

const HEAD = "arguments: scenario.yaml\ncalculation: 50 s + 300 s.\nexitCode: 1\n";
const rows = [
  { name: "a lost", rto: { value: 350 }, missed: ["rto"] },
  { name: "b lost", rto: { value: 50 }, missed: [] },
];
const written = [{ name: "scenario.yaml", text: "kind: Scenario\n", documents: [{ kind: "Scenario" }] }];
const OUTCOME = { code: 1, stdout: "1 OF 2 FAIL  Choose default.\n", stderr: "", json: { rows }, written };

const mismatchesOf = (text: string, outcome = OUTCOME) => mismatches(readRightAnswer(HEAD + text), outcome);

describe("the right answer", () => {
  it.each([
    ["no calculation", "arguments: a.yaml\nexitCode: 0\nlabel: PASS", "calculation"],
    ["only an exit code", HEAD, "expected a label, a figure or an error"],
    ["a misspelt key", `${HEAD}label: PASS\nfigure: {}`, "figure"],
    ["half a range", `${HEAD}figures: { count: { from: 1 } }`, "figures.count"],
  ])("is refused with %s", (_, text, message) => {
    expect(() => readRightAnswer(text)).toThrow(message);
  });

  it("is met by values, ranges and items of lists", () => {
    const figures = [
      "rows.length: 2",
      "rows[name=a lost].rto.value: { from: 340, to: 380 }",
      "rows[0].missed: { contains: rto }",
      "rows[rto.value=50].missed: []",
      "written[name=scenario.yaml].documents[0].kind: Scenario",
    ];
    expect(mismatchesOf(`label: FAIL\nfigures:\n  ${figures.join("\n  ")}`)).toEqual([]);
  });

  it("is met if no path of `absent` matches", () => {
    expect(mismatchesOf('label: FAIL\nabsent: ["rows[2]", "written[name=fixes.patch]"]')).toEqual([]);
  });

  it.each([
    ["label: FAIL\nabsent: [rows]", "rows: expected no match"],
    ["label: PASS", "label: expected PASS, got FAIL"],
    ["error: no such zone", 'error: expected "no such zone"'],
    ["figures:\n  rows[name=c lost].rto: 1", "rows[name=c lost].rto: matches nothing"],
    ["figures:\n  rows[*].rto.value: 50", "rows[*].rto.value: expected 50, got 350,50"],
    ["figures:\n  rows.length: { from: 3, to: 4 }", 'rows.length: expected {"from":3,"to":4}, got 2'],
    ["figures:\n  rows[1].missed: { contains: rto }", 'rows[1].missed: expected {"contains":"rto"}, got []'],
  ])("reports a mismatch of %j", (text, mismatch) => {
    expect(mismatchesOf(text.startsWith("label") ? text : `label: FAIL\n${text}`)).toEqual([mismatch]);
  });

  it("must state the label that is printed", () => {
    expect(mismatchesOf("figures: { rows.length: 2 }")).toEqual(["label: expected none, got FAIL"]);
  });

  it("reports another exit code", () => {
    expect(mismatchesOf("label: FAIL", { ...OUTCOME, code: 0 })).toEqual(["exit code: expected 1, got 0"]);
  });
});
