/** Puts hand-made comparisons into words. Times are in seconds. */
import { describe, expect, it } from "vitest";
import type { ComparedStage } from "../../src/drill/compare.ts";
import type { Total } from "../../src/drill/objectives.ts";
import type { Stage } from "../../src/drill/stages.ts";
import type { DrillComparison, Prediction } from "../../src/drill/types.ts";
import { modelMissSentences, stagesTable, verdictSentences } from "../../src/report/drill/comparison.ts";
import { comparisonLines } from "../../src/report/terminal/drill.ts";
import { SCREEN_LINES } from "../../src/report/terminal/screen.ts";
import { DB, partly, SERVICE, seconds, WEB } from "../hand-made.ts";
import { inputOf, RTO, runOf } from "../report/hand-made-runs.ts";
import { expecting, OUTAGE, PLANNED, stage, took, unobserved } from "./hand-made-stages.ts";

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
    const cutShort = firstOf({ isLowerBound: true, isCutShort: true });
    expect(cutShort).toMatch(/30s.*shop\/web.*1m/);
    expect(cutShort).toMatchSnapshot();
    expect(
      verdictSentences(comparison({ skipsRunbook: true, totals: [total(RECOVERY, 40, 60)] }))[0],
    ).toMatch(/aborted before its runbook/);
    expect(firstOf({ coarseLine: 3 })).toMatch(/^shop\/web took about 40s to recover; without seconds/);
  });

  it.each<[string, string[], ComparedStage[]]>([
    ["no stage", [], []],
    ["a stage that agrees", ["1"], [took(DECISION, 20)]],
    ["one unobserved stage", ["1", "1"], [took(DECISION, 20), unobserved(API)]],
    ["two unobserved stages", ["1", "2"], [took(DECISION, 20), unobserved(API), unobserved(RECOVERY)]],
    [
      "several differences",
      ["for decision", "45s", "20s"],
      [took(stage("writes", DB, 20), 90), took(stage("detection", "", 20), 90), took(DECISION, 45)],
    ],
    ["a stage after a gap", ["for decision", "5s", "20s"], [took(DECISION, 5, { from: "repair" })]],
    ["an unexpected end", ["for decision"], [took(DECISION, 5, { result: "not expected" })]],
    ["a failed stage", ["for decision"], [open(Infinity)]],
    ["an open stage", ["for decision"], [open(seconds(90))]],
  ])("sums up %s with %j", (_, values, rows) => {
    const missing = rows.filter(({ result }) => result === "not observed");
    const sentences = verdictSentences(comparison({ rows, missing }));
    expect(sentences.map((sentence) => sentence.match(/for \w+|\d+s?/g) ?? [])).toEqual([values]);
    expect(sentences[0]).toMatchSnapshot();
  });

  it("names what was hit unexpectedly, and what was not measured", () => {
    const judgement = {
      result: "untested",
      reasons: [{ kind: "unmeasured", of: DB, metric: "rpo" }],
    } as const;
    const sentences = verdictSentences(
      comparison({ judgement, unexpected: [WEB], calibrated: { ...simulated(50), unexpected: [WEB] } }),
    );
    expect(sentences).toEqual(
      ["shop/web", "shop/web", "shop/db"].map((name) => expect.stringContaining(name)),
    );
    expect(sentences).toMatchSnapshot();
  });

  it("says that the model misses an objective, unless the drill does too", () => {
    const miss = (fields: Partial<DrillComparison>) =>
      modelMissSentences(comparison({ calibrated: simulated(300), ...fields })).join();
    const calibrations = [input("ttl", 1, 2)];
    const misses = [miss({}), miss({ calibrations })];
    expect(misses).toEqual(Array(2).fill(expect.stringContaining("5m")));
    expect(misses).toMatchSnapshot();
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
    const calibrations = [input("decision", 50, 35), input("start", 5, 45)];
    const lines = body({ rows, missing, calibrations });
    expect(lines.slice(0, 6)).toEqual([
      "STAGE|EXPECTED|MEASURED",
      "for start|5s|45s|40s longer",
      "for decision *|20s|5s|15s shorter",
      "for step|–|–|no end",
      "for detection|40s|40s",
      "for recovery|50s|–|not observed",
    ]);
    expect(lines.filter((line) => line.includes("->"))).toEqual(["start: 5s -> 45s", "decision: 50s -> 35s"]);
    expect(lines.slice(6)).toMatchSnapshot();
  });

  it("leaves out the sections that are empty", () => {
    expect(body({})).toEqual(["No input was calibrated.", "Next"]);
  });

  it("lists what a calibration leaves unexplained, and does not repeat the model's miss", () => {
    const lines = body({
      rows: [took(DECISION, 45)],
      calibrations: [input("ttl", 1, 2)],
      calibrated: { ...simulated(300), unexpected: [WEB] },
    }).slice(2);
    expect(lines.join()).toMatch(/ttl: 1s -> 2s.*shop\/web/);
    expect(lines.join()).not.toContain("5m");
    expect(lines).toMatchSnapshot();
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

  it("lists each missed objective once, even if they fill the screen", () => {
    type Miss = DrillComparison["misses"][number];
    const missOf = (of: string, metric: string, atMost: number, value: number) =>
      partly<Miss>({
        of,
        unit: "s",
        objective: { ...RTO, metric, atMost },
        worst: partly<NonNullable<Miss["worst"]>>({ value, censored: false }),
        isReproduced: true,
      });
    const many = Array.from({ length: 50 }, (_, index) => missOf(`service/shop/s${index}`, "rto", 60, 90));
    const misses = [
      missOf(DB, "rpo", 0, 2),
      missOf(SERVICE, "rto", 30, 45),
      missOf(WEB, "rto", 30, 45),
      ...many,
    ];
    const listed = (all: Miss[]) =>
      linesOf({ misses: all }).flatMap((line) =>
        /^R[TP]O of/.test(`${line}`) ? [`${line}`.split(/ {2,}/)] : [],
      );
    expect(listed(misses)).toHaveLength(52);
    expect(listed(misses).slice(0, 2)).toEqual([
      ["RPO of shop/db", "0s", "2s"],
      ["RTO of shop/web", "30s", "45s"],
    ]);
    // The verdict names a single one.
    expect(listed(misses.slice(0, 1))).toEqual([]);
  });

  it("wraps a long stage, and keeps its times on the first line", () => {
    const rows = [took({ ...DECISION, text: "to decide whether the remote site takes over" }, 20)];
    expect(linesOf({ rows }, false, 50).join("\n")).toMatch(
      /^to decide whether the remote +20s +20s\n {2}site takes over$/m,
    );
  });
});
