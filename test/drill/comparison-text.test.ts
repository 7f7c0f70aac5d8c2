/** Puts hand-made comparisons into words. Times are in seconds. */
import { describe, expect, it } from "vitest";
import type { ComparedStage } from "../../src/drill/compare.js";
import type { Total } from "../../src/drill/objectives.js";
import type { Stage } from "../../src/drill/stages.js";
import type { DrillComparison, Prediction } from "../../src/drill/types.js";
import { modelMissSentences, stagesTable, verdictSentences } from "../../src/report/drill/comparison.js";
import { comparisonLines } from "../../src/report/terminal/drill.js";
import { SCREEN_LINES } from "../../src/report/terminal/screen.js";
import { DB, partly, SERVICE, seconds, WEB } from "../hand-made.js";
import { inputOf, RTO, runOf } from "../report/hand-made-runs.js";
import { expecting, OUTAGE, PLANNED, stage, took, unobserved } from "./hand-made-stages.js";

const RECOVERY = stage("recovery", SERVICE, 50);
const API = stage("recovery", "service/shop/api");
const DECISION = stage("decision", "dr", 20);

/** The runs of calibrated.yaml, whose objective is an RTO of 240s. */
function simulated(rto: number, exercise = OUTAGE): DrillComparison["calibrated"] {
  const results = inputOf([runOf(0, [{ name: "web", seconds: rto }])], [RTO]);
  return {
    prediction: partly<Prediction>({
      exercise,
      results,
      objectives: [],
      expectation: expecting([RECOVERY, API, stage("dataLoss", DB)]),
    }),
    rows: [],
    unexpected: [],
  };
}

function comparison(fields: Partial<DrillComparison>): DrillComparison {
  const calibrated = simulated(50);
  return {
    ...calibrated,
    calibrated,
    beganUs: undefined,
    missing: [],
    totals: [],
    undo: undefined,
    skipsRunbook: false,
    misses: [],
    calibrations: [],
    confirmations: [],
    notes: [],
    judgement: { result: "met", reasons: [] },
    ...fields,
  };
}

function input(label: string, before: number, value: number) {
  return { label, path: [], beforeUs: seconds(before), valueUs: seconds(value), source: "" };
}

describe("the verdict of a drill", () => {
  const total = (one: Stage, time: number, atMost?: number, isLowerBound = false): Total => ({
    stage: one,
    us: seconds(time),
    isLowerBound,
    objective: atMost === undefined ? undefined : { ...RTO, atMost },
  });
  const open = (openAtUs: number): ComparedStage => ({
    ...unobserved(DECISION),
    result: "not reached",
    observed: { ...DECISION, source: "", openAtUs },
  });

  it.each<[string, Total[]]>([
    [
      "shop/web took 40s to recover; the model expected 50s, and the objective is 45s.",
      [total(API, 100, 200), total(RECOVERY, 40, 45)],
    ],
    ["shop/web took 40s to recover; the model expected 50s.", [total(API, 10), total(RECOVERY, 40)]],
    [
      "shop/web had no outage;",
      [total(API, 10, 60, true), total(stage("writes", DB), 30), total(RECOVERY, 0)],
    ],
    ["shop/web took at least 40s to recover;", [total(RECOVERY, 40, 30, true)]],
    ["shop/api did not recover; the model expected no recovery", [total(API, Infinity, 30)]],
    ["shop/db lost 2s of writes;", [total(RECOVERY, 90, 45), total(stage("dataLoss", DB), 2, 0)]],
    [
      "shop/db lost its data; the model expected a complete loss",
      [total(stage("dataLoss", DB), Infinity, 5)],
    ],
  ])("begins with the subject that uses most of its objective: %s", (text, totals) => {
    expect(verdictSentences(comparison({ totals }))[0]).toContain(text);
  });

  it("says first why a measured outage does not decide its objective", () => {
    const firstOf = (fields: Partial<Total>) =>
      verdictSentences(
        comparison({
          undo: { atUs: seconds(30), isEarly: true, isAbort: true },
          totals: [total(API, 59, 60), { ...total(RECOVERY, 40, 60), ...fields }],
        }),
      )[0];
    expect(firstOf({ isLowerBound: true, isCutShort: true })).toBe(
      "The failure was undone after 30s, so the drill does not show whether shop/web meets its objective of 1m by itself.",
    );
    expect(
      verdictSentences(comparison({ skipsRunbook: true, totals: [total(RECOVERY, 40, 60)] }))[0],
    ).toMatch(/aborted before its runbook/);
    expect(firstOf({ coarseLine: 3 })).toMatch(/^shop\/web took about 40s to recover; without seconds/);
  });

  it.each<[string, ComparedStage[]]>([
    ["No stage was observed, so nothing could be compared.", []],
    ["The model agrees with the 1 observed stage.", [took(DECISION, 20)]],
    [
      "The model agrees with the 1 observed stage, but 1 more was not observed.",
      [took(DECISION, 20), unobserved(API)],
    ],
    [
      "The model agrees with the 1 observed stage, but 2 more were not observed.",
      [took(DECISION, 20), unobserved(API), unobserved(RECOVERY)],
    ],
    [
      "Largest difference: the time for decision was 45s instead of 20s.",
      [took(stage("writes", DB, 20), 90), took(stage("detection", "", 20), 90), took(DECISION, 45)],
    ],
    [
      "Largest difference: the time for decision, with the stages before it, was 5s instead of 20s.",
      [took(DECISION, 5, { from: "repair" })],
    ],
    [
      "Largest difference: the stage for decision ended, which it does in no run.",
      [took(DECISION, 5, { result: "not expected" })],
    ],
    ["Largest difference: the stage for decision failed.", [open(Infinity)]],
    ["Largest difference: the stage for decision had not ended.", [open(seconds(90))]],
  ])("says: %s", (text, rows) => {
    const missing = rows.filter(({ result }) => result === "not observed");
    expect(verdictSentences(comparison({ rows, missing }))).toEqual([text]);
  });

  it("names what was hit unexpectedly, and what was not measured", () => {
    const judgement = {
      result: "untested",
      reasons: [{ kind: "unmeasured", of: DB, metric: "rpo" }],
    } as const;
    expect(
      verdictSentences(
        comparison({ judgement, unexpected: [WEB], calibrated: { ...simulated(50), unexpected: [WEB] } }),
      ),
    ).toEqual([
      "The model differs once it uses the measured times: shop/web was hit.",
      "Hit unexpectedly: shop/web.",
      expect.stringContaining("shop/db"),
    ]);
  });

  it("says that the model misses an objective, unless the drill does too", () => {
    const miss = (fields: Partial<DrillComparison>) =>
      modelMissSentences(comparison({ calibrated: simulated(300), ...fields })).join();
    const calibrations = [input("ttl", 1, 2)];
    expect(miss({})).toMatch(/^In the model: /);
    expect(miss({ calibrations })).toMatch(/^Simulated with the measured times: /);
    expect(miss({ calibrations, calibrated: simulated(300, PLANNED) })).toBe("");
    expect(miss({ judgement: { result: "missed", reasons: [] } })).toBe("");
  });
});

it("writes stages.csv in seconds, with a clock time for each observed moment", () => {
  const recordsOf = (beganUs?: number) => {
    const { header, rows } = stagesTable(
      comparison({
        beganUs,
        unexpected: [WEB],
        rows: [
          took(DECISION, 45.0004),
          took(stage("writes", DB, 5), 5, { result: "not observed" }),
          unobserved(API),
        ],
        calibrated: { ...simulated(50), rows: [took(stage("decision", "dr", 45), 45)] },
      }),
    );
    return rows.map((cells) =>
      Object.fromEntries(header.map((column, index) => [column, `${cells[index] ?? ""}`])),
    );
  };
  expect(recordsOf(seconds(3600))).toMatchObject([
    {
      expectedSeconds: "20",
      measuredAtSeconds: "45",
      differenceSeconds: "25",
      time: "1970-01-01T01:00:45Z",
      calibratedSeconds: "45",
      calibratedResult: "agrees",
    },
    { measuredAtSeconds: "", time: "" },
    { expectedSeconds: "", time: "" },
    { id: `hit/${WEB}`, result: "not expected" },
  ]);
  expect(recordsOf()[0]?.time).toBe("");
});

describe("the terminal", () => {
  const linesOf = (fields: Partial<DrillComparison>, details = false, width = 100) =>
    comparisonLines(comparison(fields), { width, details, footer: ["Next"] });
  /** Returns the lines below the verdict, with "|" between the columns. */
  const body = (fields: Partial<DrillComparison>): string[] => {
    const lines = linesOf(fields);
    return lines
      .slice(lines.indexOf(""))
      .filter((line) => line !== "")
      .map((line) => `${line}`.trim().replaceAll(/ {2,}/g, "|"));
  };

  it("lists the differences, the manual stages, those of the cluster, and then the missing ones", () => {
    const missing = [unobserved(RECOVERY)];
    const rows: ComparedStage[] = [
      ...missing,
      unobserved(stage("failover", DB)),
      took(stage("detection", "", 40), 40),
      { ...unobserved(stage("step", "dr")), result: "agrees" },
      took(DECISION, 5, { from: "repair" }),
      took(stage("start", WEB, 5), 45),
    ];
    expect(body({ rows, missing, calibrations: [input("decision", 50, 35), input("start", 5, 45)] })).toEqual(
      [
        "STAGE|EXPECTED|MEASURED",
        "for start|5s|45s|40s longer",
        "for decision *|20s|5s|15s shorter",
        "for step|–|–|no end",
        "for detection|40s|40s",
        "for recovery|50s|–|not observed",
        "* Includes the stages before it that could not be compared.",
        "Not observed: the time for recovery.",
        "Calibrated, 2 inputs:",
        "start: 5s -> 45s",
        "decision: 50s -> 35s",
        expect.stringMatching(/^Simulated again: /),
        "The simulation then agrees with every observed stage.",
        "Next",
      ],
    );
  });

  it("leaves out the sections that are empty", () => {
    expect(body({})).toEqual(["No input was calibrated.", "Next"]);
  });

  it("lists what a calibration leaves unexplained, and does not repeat the model's miss", () => {
    expect(
      body({
        rows: [took(DECISION, 45)],
        calibrations: [input("ttl", 1, 2)],
        calibrated: { ...simulated(300), unexpected: [WEB] },
      }).slice(2),
    ).toEqual([
      "Calibrated, 1 input:",
      "ttl: 1s -> 2s",
      "No observed input explains that",
      "shop/web was hit",
      "Next",
    ]);
  });

  it("counts several unobserved Services", () => {
    expect(body({ missing: [RECOVERY, API, DECISION, stage("step")].map(unobserved) })).toContain(
      "Not observed: the requests to 2 Services (--measured), the time for decision and 1 more.",
    );
  });

  it("fits one screen, unless --details is given", () => {
    const rows = Array.from({ length: 50 }, (_, index) => took(stage("step", "dr", 5, { index }), 5));
    const shown = (details: boolean) =>
      linesOf({ rows }, details).filter((line) => `${line}`.startsWith("for step")).length;
    expect(linesOf({ rows })).toHaveLength(SCREEN_LINES);
    expect(linesOf({ rows })).toContain(`  and ${50 - shown(false)} more (--details)`);
    expect(shown(true)).toBe(50);
  });

  it("wraps a long stage, and keeps its times on the first line", () => {
    const rows = [took({ ...DECISION, text: "to decide whether the remote site takes over" }, 20)];
    expect(linesOf({ rows }, false, 50).join("\n")).toMatch(
      /^to decide whether the remote +20s +20s\n {2}site takes over$/m,
    );
  });
});
