/** Shows hand-made objectives and their margins in the terminal and in the short report. */
import { describe, expect, it } from "vitest";
import type { Margin } from "../../src/assessment/margins/types.ts";
import { briefOf } from "../../src/report/data/run-brief.ts";
import { marginRows } from "../../src/report/margin-text.ts";
import type { ObjectiveResult, Summary } from "../../src/report/summary/types.ts";
import { marginSection } from "../../src/report/terminal/margins.ts";
import { objectiveSection, spareLines } from "../../src/report/terminal/objectives.ts";
import { fittedLines, type Section } from "../../src/report/terminal/screen.ts";
import { plainText } from "../../src/report/terminal/styles.ts";
import { DB, type Partly, partly } from "../hand-made.ts";
import { RTO } from "./hand-made-runs.ts";

const MET = partly<ObjectiveResult>({
  objective: RTO,
  label: "RTO of the web shop",
  reached: "50s",
  measured: "50s under zone-a",
  status: "pass",
});
const LAG = {
  input: "lag",
  of: DB,
  unit: "s",
  value: 2,
  holdsAt: 5,
  missedAt: 6,
  failure: "zone-a",
  isAssumed: false,
} as const;

const linesOf = (section: Section, height = Infinity): string[] =>
  fittedLines([[section]], height).map(plainText);

function summaryWith(margins: Partly<Margin>[], fields: Partly<Summary> = {}): Summary {
  return partly<Summary>({
    objectives: [MET],
    recovery: null,
    causes: [],
    assumptions: [],
    opening: { sentences: [] },
    margins: {
      objectives: [{ objective: RTO, unknown: [], margins: margins.map((one) => ({ ...LAG, ...one })) }],
    },
    ...fields,
  });
}

describe("the table of objectives", () => {
  it("says where a value was reached if that fits, explains a doubt, or was asked for", () => {
    const saysWhere = (width: number, fields: Partial<ObjectiveResult> = {}, showAll = false) =>
      linesOf(objectiveSection([{ ...MET, ...fields }], width, showAll))
        .join()
        .includes("zone-a");
    expect([
      saysWhere(45),
      saysWhere(44, {}, true),
      saysWhere(44, { status: "warn" }),
      saysWhere(44, { isUndecided: true }),
    ]).not.toContain(false);
    expect([
      saysWhere(44),
      saysWhere(44, { status: "warn", untested: "all" }),
      saysWhere(44, { status: "warn", isSimplified: true }),
    ]).not.toContain(true);
  });

  it("shares a narrow screen between two columns", () => {
    expect(linesOf(objectiveSection([MET], 39, true))).toEqual([
      "OBJECTIVE        REACHED         RESULT",
      "RTO of the web   50s under       met",
      "  shop           zone-a",
    ]);
  });

  it("always has a row, and counts the others", () => {
    expect(
      linesOf(objectiveSection([MET, MET, { ...MET, status: "warn" }, MET], 80, false), 0).slice(2),
    ).toEqual(["… and 3 more objectives: met or at risk (--details)"]);
  });

  it("is left out if the verdict states the only objective", () => {
    const stated = { ...MET, isStated: true } as const;
    expect(objectiveSection([stated], 80, false)).toEqual([]);
    expect(objectiveSection([stated], 80, true)).toEqual([]);
    expect(linesOf(objectiveSection([stated, MET], 80, false))).toHaveLength(3);
  });

  it("is followed by all times to spare in the details", () => {
    const objectives = [
      MET,
      { ...MET, spareSeconds: 10, objective: { ...RTO, atMost: 20 } },
      { ...MET, spareSeconds: 30 },
    ];
    const all = "Time to spare: 10s of 20s, 30s of 4m (see --margins).";
    expect(spareLines(partly<Summary>({ objectives, rankings: [] }), 80)).toEqual([all]);
  });
});

describe("the margins", () => {
  it.each<[string, RegExp, string, string, Partly<Margin>]>([
    ["a lag", /^shop\/db .* 5s$/, "now 2s", "missed at 6s under zone-a", {}],
    [
      "an assumed lag without a miss",
      / 2s \(.*\) \*$/,
      "now 2s",
      "",
      { holdsAt: 2, missedAt: null, isAssumed: true },
    ],
    [
      "an entry point without slack",
      /^\D+$/,
      "now 2s",
      "missed at 6s under zone-a",
      { input: "entryDetection", of: "cluster", holdsAt: 2 },
    ],
    [
      "a detection without a miss",
      /^shop\/db .* 5s \(.*\)$/,
      "",
      "",
      { input: "entryDetection", value: 0, missedAt: null },
    ],
    [
      "the traffic",
      / 0 %/,
      "",
      "missed at 23.4 % under zone-a",
      { input: "traffic", unit: "factor", value: 1, holdsAt: 1, missedAt: 1.2341 },
    ],
    [
      "busy pods",
      / 60 %/,
      "now 30 %",
      "",
      { input: "busy", unit: "share", value: 0.3, holdsAt: 0.6, missedAt: null },
    ],
    [
      "new nodes that are needed",
      /provider/,
      "",
      "missed otherwise under zone-a",
      { input: "newNodes", unit: "flag", value: 0 },
    ],
    [
      "new nodes that are not needed",
      /^\(.*\)$/,
      "",
      "",
      { input: "newNodes", unit: "flag", value: 0, missedAt: null, isAssumed: true },
    ],
  ])("have a condition for %s", (_, values, now, missed, margin) => {
    const rows = marginRows(summaryWith([margin]));
    const condition = rows[0]?.margins[0]?.condition ?? "";
    expect(rows).toMatchObject([
      { notes: [], margins: [{ now, missed, isAssumed: condition.endsWith("*") }] },
    ]);
    expect(condition).toMatch(values);
    expect(condition).toMatchSnapshot();
  });

  it("are not shown for a missed objective, and say if there are none", () => {
    expect(
      marginSection(marginRows(summaryWith([{}], { objectives: [{ ...MET, status: "fail" }] })), 80, false),
    ).toEqual([]);
    expect(marginRows(summaryWith([]))[0]?.notes).toMatchSnapshot();
  });

  const rows = marginRows(summaryWith([{}, { missedAt: null, isAssumed: true }]));

  it("explain only the marks that are on the screen", () => {
    const all = linesOf(marginSection(rows, 80, true), 0);
    const brief = linesOf(marginSection(rows, 80, false), 0);
    expect(all.map((line) => line.includes("*"))).toEqual([false, false, true, true]);
    expect(brief.slice(2)).toEqual([expect.stringMatching(/^[^*]* 1 more: --details/)]);
    expect(all).toMatchSnapshot();
  });

  it("wrap on a narrow screen, and keep four objectives on a full one", () => {
    expect(linesOf(marginSection(rows, 42, true)).slice(1, 3)).toEqual([
      "RTO of the web   50s      shop/db lags by",
      "  shop                      at most 5s",
    ]);
    const five = Array(5)
      .fill(marginRows(summaryWith([])))
      .flat();
    expect(linesOf(marginSection(five, 80, false), 0).slice(5)).toEqual([
      expect.stringContaining("--details"),
    ]);
  });
});

describe("the short report", () => {
  it("needs an objective or a failure, and has a chart only if there are margins", () => {
    const objective = { label: MET.label, reached: MET.measured, result: "met", spare: "", status: "pass" };
    expect(briefOf(summaryWith([], { objectives: [] }), [])).toBeNull();
    expect(briefOf(summaryWith([]), [])).toEqual({
      objectives: [objective],
      otherObjectives: [objective],
      detail: "",
      caveats: [],
      isJudged: true,
      courses: [],
      course: null,
      inputs: [],
    });
    expect(briefOf(summaryWith([{}]), [])?.margins?.groups).toMatchObject([{ label: MET.label }]);
  });

  it("names a placeholder, and states the assumptions of the files that decide the result", () => {
    const assumptions = [
      { text: "4 nodes", file: "shop.yaml", line: 1, isPlaceholder: true },
      { text: "db is stateless; say so", file: "shop.yaml", line: 2, decidesResult: true },
      { text: "pods are evicted after 5m", file: "shop.yaml", decidesResult: true },
    ] as const;
    const placeholders = { all: ["4 nodes"], deciding: [] };
    expect(briefOf(summaryWith([], { assumptions }), [], null, [], placeholders)?.caveats).toEqual([
      expect.stringContaining("1 placeholder: 4 nodes"),
      "Assumed: db is stateless.",
    ]);
  });

  it("has every objective and at most eight inputs, the deciding ones first", () => {
    const objectives = Array(13).fill({ ...MET, spareSeconds: 5 });
    const assumptions = [..."abcdefghi"].map(
      (text) =>
        ({
          text,
          file: "shop.yaml",
          isKey: true,
          ...(text === "i" && { decidesResult: true as const }),
        }) as const,
    );
    const brief = briefOf(summaryWith([], { objectives, assumptions }), []);
    expect(brief?.objectives.map(({ spare }) => spare)).toEqual(Array(13).fill("5s to spare"));
    expect(brief?.inputs.map(({ text }) => text).join("")).toBe("iabcdefg");
  });
});
