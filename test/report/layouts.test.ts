/** Tests how layouts are ranked and described, on hand-made runs. */
import { describe, expect, it } from "vitest";
import { measurement } from "../../src/base/metrics/metric-table.js";
import type { Certainty, FailureRow } from "../../src/base/metrics/replication.js";
import { MINUTE, SECOND } from "../../src/base/units/time.js";
import { recoveryTable } from "../../src/outages/recovery-table.js";
import { layoutsReport } from "../../src/report/data/layouts.js";
import { rankLayouts } from "../../src/report/layout-ranking.js";
import type { LayoutView } from "../../src/report/layouts-view.js";
import { layoutsAnswer } from "../../src/report/summary/variants.js";
import { layoutTables } from "../../src/report/terminal/layouts.js";
import { plainText } from "../../src/report/terminal/styles.js";
import { variantOutputLines } from "../../src/report/terminal/variant-output.js";
import { inputOf, type Run, runOf } from "./hand-made-runs.js";

const recovers = (seconds = 60, replication = 0): Run => runOf(replication, [{ name: "web", seconds }]);
const NEVER = runOf(0, [{ name: "web", seconds: 900, isLasting: true }]);

function changed(run: Run, change: Partial<FailureRow>): Run {
  return { ...run, failures: run.failures.map((row) => ({ ...row, ...change })) };
}

function losing(run: Run, seconds: number): Run {
  const store = "statefulset/shop/db";
  const lost = [measurement("rpo", store, seconds), measurement("writesLost", store, 120 * seconds)];
  return { ...run, metrics: [...run.metrics, ...lost] };
}

function layout(name: string, runsByFailure: Record<string, readonly Run[]>, latencyMs = 4): LayoutView {
  const cells = Object.entries(runsByFailure).map(([failure, own]) => {
    const runs = own.map((run) => changed(run, { failure }));
    const table = recoveryTable({ runs, verdicts: [], horizonUs: 20 * MINUTE, hasEtcd: false }, "default");
    return { failure, result: inputOf(runs, [], { policies: ["default"], recovery: table ? [table] : [] }) };
  });
  return { name, question: "", latencies: [{ centre: "a", medianUs: 1_000 * latencyMs }], cells };
}

function compared(...layouts: LayoutView[]) {
  const view = { layouts, replications: 1 };
  const answer = layoutsAnswer(view, []);
  const output = { ...layoutTables(view, 80), verdict: answer.verdict, verdicts: [], report: "report.html" };
  return {
    text: answer.verdict.text,
    chosen: rankLayouts(view).chosen.map(({ name }) => name),
    rows: () => layoutsReport({ kind: "Layouts", answer, view }).matrix.rows,
    lines: (showAll = false) => variantOutputLines(output, 80, showAll).map(plainText),
  };
}

describe("a failure that a layout does not survive", () => {
  const repaired = changed(recovers(360), { users: [{ stage: "repaired", fromUs: 0, toUs: 360 * SECOND }] });
  const shifted = changed(recovers(480), { users: [{ stage: "shifted", fromUs: 0, toUs: 480 * SECOND }] });
  const helped = { ...shifted, facts: { interventionsUs: [5 * MINUTE] } } as Run;

  it.each([
    ["requests fail until the repair", [repaired], "until repair", "down"],
    ["needs manual action", [helped], "8m (manual)", "degraded"],
    ["a Service was already down", [changed(recovers(0), { preShare: 0 })], "was down", "down"],
    ["no recovery", [recovers(60, 1), NEVER], "never", "down"],
    ["loses data", [losing(recovers(), 2)], "1m", "degraded"],
    ["not measured without workload.traffic", [{ ...recovers(), backends: {} }], "no traffic", "unknown"],
  ])("is described as: %s", (reason, runs, cell, health) => {
    const { text, chosen, rows, lines } = compared(
      layout("a", { link: runs }),
      layout("b", { link: runs }, 35),
    );
    expect(text).toBe(
      `No layout is shown to survive link without manual action or data loss. Not survived: link (${reason}).`,
    );
    expect(chosen).toEqual([]);
    expect(rows()[0]?.cells[0]).toMatchObject({ text: cell, health });
    expect(lines().find((line) => line.startsWith("a "))).toContain(cell);
  });
});

describe("the ranking of layouts", () => {
  it("covers only the failures that all of them have, and names the others", () => {
    const bank = layout("bank", { zone: [recovers()], region: [NEVER] });
    const other = layout("other", { zone: [recovers()], node: [recovers()], rack: [recovers()] });
    expect(compared(bank, other).text).toBe(
      "No layout is better than another: each survives 1 of 1 shared failure without manual action or data loss. Not ranked, because some layouts lack them: region, node and rack.",
    );
  });

  it("is left out if they have no failure in common", () => {
    const { text, chosen } = compared(layout("a", { x: [recovers()] }), layout("b", { y: [NEVER] }, 35));
    expect(text).toContain("The layouts have no failure in common, so they are not ranked.");
    expect(chosen).toEqual([]);
  });

  it("leaves out a layout without a finished run of a shared failure", () => {
    const { text, rows } = compared(layout("a", { x: [] }), layout("b", { x: [recovers()] }));
    expect(text).toContain("Not ranked, because runs are missing: a.");
    expect(rows()[1]).toMatchObject({ name: "a", note: "not ranked" });
  });

  /** It survives `zone`, and does not recover from `region`, where it loses `rpo` seconds of writes. */
  const lossy = (name: string, latencyMs: number, rpo: number, seconds = 60): LayoutView =>
    layout(name, { zone: [recovers(seconds)], region: [losing(NEVER, rpo)] }, latencyMs);

  it("prefers the least data loss, and names the faster alternative with its price", () => {
    const { chosen, text } = compared(lossy("near", 4, 1), lossy("far", 35, 0));
    expect(chosen).toEqual(["far"]);
    expect(text).toContain(
      "If you can accept more data loss, choose near: the etcd write latency is 4ms instead of 35ms.",
    );
  });

  it("is not decided by a difference that is only noise", () => {
    const [a, b] = [lossy("a", 35, 1, 66), lossy("b", 34, 1.01, 65)];
    expect(compared(a, b, lossy("slow", 35, 1, 300)).chosen).toEqual(["a", "b"]);
    expect(compared(a, b).chosen).toEqual([]);
  });
});

describe("layouts whose failures have rates", () => {
  /** The failure happens once a year, and costs this many minutes. */
  function rated(failure: string, run: Run, minutes: number, certainty: Certainty = "settled") {
    const services = [{ of: "service/shop/web", downtimeUs: minutes * MINUTE, certainty, failingAnyway: 0 }];
    const failureCost = { failure, targets: 1, timesPerYear: 1, inEffect: 0, leftOut: [], services };
    return { [failure]: [{ ...run, failureCost }] };
  }
  const steady = layout("steady", { ...rated("node", recovers(), 5), ...rated("zone", NEVER, 10) });
  const shaky = layout("shaky", { ...rated("node", recovers(), 60), ...rated("zone", recovers(), 1) });

  it("are ranked by their expected availability, even against the number of survived failures", () => {
    const { text, lines } = compared(shaky, steady);
    expect(text).toBe(
      "Choose steady: it has the best expected availability, 99.9971 % (15m a year). Not survived: zone (no recovery).",
    );
    expect(lines().join("\n")).toMatch(/^shaky +1h 01m /m);
  });

  it("do not win by omitting the rates of a failure that they do not survive", () => {
    const { chosen, text } = compared(
      shaky,
      layout("silent", { ...rated("node", recovers(), 5), zone: [NEVER] }),
    );
    expect(chosen).toEqual(["shaky"]);
    expect(text).toContain("The availability leaves out zone, for which a layout has no rates");
  });

  it("do not win by omitting a failure, unless their topology cannot have it", () => {
    const layouts = [layout("short", rated("node", recovers(), 10)), steady];
    expect(compared(...layouts).text).toMatch(
      /^Choose steady: .*\(5m a year\)\. With all of its own rated failures, steady has .*\(15m a year\)/,
    );
    const { chosen } = rankLayouts({ layouts, replications: 1, isExhaustive: true });
    expect(chosen.map(({ name }) => name)).toEqual(["short"]);
  });

  it("do not win with a downtime that is only a lower bound", () => {
    const stuck = layout("stuck", {
      ...rated("node", recovers(), 1),
      ...rated("zone", NEVER, 1, "lowerBound"),
    });
    expect(compared(stuck, steady).chosen).toEqual(["steady"]);
  });
});

describe("the matrix of layouts in the terminal", () => {
  it("shows the worst run, with the RPO as a duration", () => {
    const runs = [losing(recovers(30), 2), losing(recovers(90, 1), 1)];
    const { lines } = compared(layout("a", { zone: runs }), layout("b", { zone: [NEVER] }));
    expect(lines().join("\n")).toMatch(/^a +1m 30s, RPO 2s +4ms$/m);
  });

  it("fits one screen with the best layouts, and counts the others", () => {
    const failures = (run: Run) =>
      Object.fromEntries([...Array(12).keys()].map((n) => [`failure-${n}`, [run]]));
    const layouts = [...Array(45).keys()].map((n) =>
      layout(`layout-${n}`, failures(n === 44 ? recovers() : NEVER)),
    );
    const { lines } = compared(...layouts);
    expect(lines()).toHaveLength(40);
    expect(lines().filter((line) => line.length > 80)).toEqual([]);
    expect(lines().join("\n")).toMatch(/^layout-44 .*^… and 14 more layouts and 8 more columns$/ms);
    expect(lines(true).join("\n")).toMatch(/failure-11.*^layout-28 /ms);
  });
});
