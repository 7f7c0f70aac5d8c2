/** The verdict over the parts of a dossier, and what they leave uncovered. */
import { describe, expect, it } from "vitest";
import type { VerdictStatus } from "../../src/assessment/label.ts";
import {
  type Alternative,
  notCovered,
  overallVerdict,
  type PrintedRun,
} from "../../src/report/print/dossier.ts";
import { summaryParts } from "../../src/report/print/first-page.ts";
import type { Untried } from "../../src/report/print/untried.ts";

const UNTRIED: Untried = {
  failures: [
    { kind: "slow", text: "SLOW" },
    { kind: "supplier", text: "SUPPLIER" },
  ],
  damage: ["DAMAGE"],
  hasDamage: false,
  hasAttack: false,
  nodes: [],
};

function runOf(status: VerdictStatus, untried: Partial<Untried> = {}, label?: string): PrintedRun {
  const lists = {
    reasons: [],
    proposals: [],
    gaps: [],
    objectives: [],
    dataCaveats: [],
    placeholders: { all: [], deciding: [] },
  };
  const printed = { ...lists, statement: "OWN", system: { links: [] }, untried: { ...UNTRIED, ...untried } };
  return { verdict: { status, label }, printed } as unknown as PrintedRun;
}

function withPrinted(run: PrintedRun, fields: Partial<PrintedRun["printed"]>): PrintedRun {
  return { ...run, printed: { ...run.printed, ...fields } };
}

function partOf(topic: Alternative["topic"], outcome: Alternative["outcome"]): Alternative {
  return { topic, title: `part-${topic}`, question: "", command: "", outcome };
}

const ran = (topic: Alternative["topic"], run: PrintedRun) => partOf(topic, { kind: "run", run });
const compared = (isOwnMissed: boolean) =>
  partOf("etcd", {
    kind: "layouts",
    layouts: { statement: "", isOwnMissed, study: { design: "", cells: {} }, rows: [], notes: [] },
  });

describe("the overall verdict", () => {
  it.each([
    ["pass", "pass", "pass"],
    ["pass", "warn", "warn"],
    ["pass", "fail", "fail"],
    ["fail", "pass", "fail"],
    ["warn", "fail", "fail"],
    ["none", "pass", "none"],
  ] as const)("of %s and %s is %s", (base, other, expected) => {
    expect(overallVerdict(runOf(base), [ran("slow", runOf(other))]).status).toBe(expected);
  });

  it("names the part that fails, and keeps the label of one that was not challenged", () => {
    const parts = [ran("slow", runOf("pass", {}, "MET")), ran("damage", runOf("fail"))];
    expect(overallVerdict(runOf("pass"), parts).headline).toMatch(/1 of the 3 .*: part-damage\.$/);
    expect(overallVerdict(runOf("pass"), parts.slice(0, 1)).label).toBe("MET");
  });

  it("names the placeholders on which the parts with its status rest, each once", () => {
    const resting = (status: VerdictStatus, ...deciding: string[]): PrintedRun =>
      withPrinted(runOf(status), { placeholders: { all: [..."ABCDEF", ...deciding], deciding } });
    const namesIn = (base: PrintedRun, ...parts: Alternative[]) =>
      overallVerdict(base, parts).detail.match(/[A-Z]{3,}/g);
    const base = resting("pass", "RTO");
    expect(namesIn(base)).toEqual(["RTO"]);
    expect(namesIn(base, ran("damage", resting("fail", "BACKUP")))).toEqual(["BACKUP"]);
    expect(namesIn(base, ran("damage", resting("pass", "RTO", "BACKUP")))).toEqual(["RTO", "BACKUP"]);
  });

  it("names none of many placeholders if none of them has decided, and all of a few", () => {
    const detailWith = (...all: string[]): string =>
      overallVerdict(withPrinted(runOf("fail"), { placeholders: { all, deciding: [] } }), [
        ran("slow", runOf("pass")),
      ]).detail;
    expect(detailWith(..."ABCDE")).toBe("");
    expect(detailWith("A", "B")).toContain("A; B");
  });

  it("ignores a comparison, unless the study's own layout misses an objective in it", () => {
    expect(overallVerdict(runOf("pass"), [compared(false)])).toMatchObject({
      status: "pass",
      headline: "OWN",
    });
    expect(overallVerdict(runOf("pass"), [compared(true)]).status).toBe("warn");
    expect(overallVerdict(runOf("fail"), [compared(true)]).status).toBe("fail");
  });
});

describe("the table on the first page", () => {
  const withObjectives = (count: number): PrintedRun =>
    withPrinted(runOf("pass"), {
      objectives: Array.from({ length: count }, (_, index) => ({
        ...{ label: `RTO ${index}`, reached: "5s under a", value: "5s" },
        ...{ result: "met", spare: "", status: "pass" },
      })),
    });

  it("has the objectives of the study and of each further scenario", () => {
    const parts = summaryParts(withObjectives(4), [ran("damage", withObjectives(2)), compared(false)]);
    expect(parts.map(({ rows }) => rows.length)).toEqual([4, 2, 0]);
    expect(parts[0]?.rows[0]).toEqual(["RTO 0", "5s under a", "met"]);
  });

  it("shortens many objectives, and counts those of the last part that have no line", () => {
    const [study, damage] = summaryParts(withObjectives(18), [ran("damage", withObjectives(9))]);
    expect([study?.rows.length, study?.rows[0]?.[1], study?.isInFull]).toEqual([18, "5s", false]);
    expect(damage?.omitted).toContain(`${9 - Number(damage?.rows.length)} met`);
  });
});

it("lists as not covered what no part has tried", () => {
  const textOf = (...parts: Alternative[]): string => notCovered(runOf("pass"), parts).join(" ");
  expect(textOf()).toMatch(/DAMAGE.*SLOW; SUPPLIER/);
  expect(textOf(partOf("slow", { kind: "absent", reason: "stopped" }))).toMatch(
    /^Part-slow.*DAMAGE.*: SUPPLIER/,
  );
  const all = textOf(
    ran("slow", runOf("fail", { failures: UNTRIED.failures.slice(1) })),
    ran("damage", runOf("pass", { damage: ["QUEUE"], hasDamage: true })),
  );
  expect(all.match(/[A-Z]{4,}/g)).toEqual(["QUEUE", "SUPPLIER"]);
});
