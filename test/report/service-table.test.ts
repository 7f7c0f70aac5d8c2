/** The table of services on real results. The answers of `run` check its agreement with the verdict on many more. */
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { stringify } from "yaml";
import { present } from "../../src/base/assert.ts";
import { firstRows } from "../../src/report/data/first-rows.ts";
import type { JudgedValue } from "../../src/report/data/service-cells.ts";
import { boundsOf, worstOfColumn } from "../../src/report/data/service-table.ts";
import { runReportIn, serviceTableProblems } from "../answers/harness/service-table.ts";
import { Workspace } from "../app/cli/harness.ts";
import { nodePool, serviceOf, sizedWorkload, workloadOf } from "../small-scenario.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());

const WEB = "deployment/default/web";
const rto = (atMost: string, fields = {}) => ({ metric: "rto", of: WEB, atMost, over: "worst", ...fields });
const loss = (name: string, scope: object) => ({ name, kind: "power", scope, at: "1m", separateRuns: true });

/** `api` has one pod, which the loss of centre a takes for about six minutes. Users reach it only through `web`. */
const SPEC = {
  warmUp: "30s",
  horizon: "9m",
  replications: 1,
  controlPlane: { managed: true },
  topology: {
    sites: [{ name: "city", centres: ["a", "b"].map((name) => ({ name, nodePools: [nodePool("app", 1)] })) }],
  },
  workload: {
    objects: [workloadOf("web", 2), workloadOf("api", 1), serviceOf("web"), serviceOf("api")],
    traffic: [{ service: "default/web", from: { city: "10/s" } }],
    calls: [{ from: WEB, to: "default/api" }],
  },
  failures: [loss("centre", { eachCentre: true }), loss("city", { site: "city" })],
};

function reportOf(name: string, objectives: readonly object[], ...flags: string[]) {
  return reportWith(name, { objectives }, flags);
}

async function reportWith(name: string, fields: object, flags: readonly string[]) {
  const scenario = {
    apiVersion: "seatrial.dev/v1alpha1",
    kind: "Scenario",
    metadata: { name },
    spec: { ...SPEC, ...fields },
  };
  workspace.write(`${name}/scenario.yaml`, stringify(scenario));
  const { json, stderr } = await workspace.withJson(["run", "scenario.yaml", "--out", "out", ...flags], name);
  const report = present(runReportIn(join(workspace.folder, name)), stderr);
  expect(serviceTableProblems(report, json)).toEqual([]);
  const table = present(report.serviceTable, "the scenario has traffic and failures");
  const states = table.rows.map(({ name, cells }) => [name, ...cells.map((cell) => cell?.state)]);
  return { ...report, table, states };
}

describe("the table of services", () => {
  it("keeps the order of the rows, and folds away those that need no attention", () => {
    const rows = (["met", "met", "missed", "unjudged", "atRisk"] as const).map((state, rank) => ({
      kind: "service" as const,
      isEntry: false,
      cells: [{ state, rank }],
    }));
    expect(firstRows(rows, 3, 4)).toEqual([0, 2, 3, 4]);
  });

  it("gives room to the main store before another that is more urgent", () => {
    const rows = (["missed", "met", "missed"] as const).map((state, rank) => ({
      kind: rank === 0 ? ("service" as const) : ("store" as const),
      isEntry: rank === 0,
      cells: [{ state, rank }],
    }));
    expect(firstRows(rows, 0, 2)).toEqual([0, 1]);
  });

  it("shows the highest value of a column, also if a lower one is at risk, but never in place of a miss", () => {
    const value = (state: string, seconds: number) => ({ state, seconds, note: state }) as JudgedValue;
    expect(worstOfColumn([value("atRisk", 0), value("met", 51)], undefined)).toMatchObject({
      state: "atRisk",
      note: "atRisk",
      seconds: 51,
    });
    expect(worstOfColumn([value("missed", 300), value("unjudged", 900)], undefined)?.seconds).toBe(300);
  });

  it("says where each further bound of a row applies", () => {
    const columns = [
      { title: "Node lost", noun: "node" },
      { title: "Site a lost", noun: "site" },
      { title: "Site b lost", noun: "site" },
    ];
    expect(boundsOf(["3m", "1h", ""], columns)).toEqual(["3m", "site 1h"]);
    expect(boundsOf(["3m", "1h", "3m"], columns)).toEqual(["3m", "Site a lost 1h"]);
  });

  it("has the worst failure of each kind, and judges only what an objective covers", async () => {
    const { table, states, screen } = await reportOf(
      "missed",
      [rto("2m", { under: ["anyCentre"] })],
      "--no-challenge",
    );
    expect(table.columns).toEqual(["Centre lost", "Site city lost"]);
    expect(states.map((row) => row.slice(0, 2))).toEqual([
      ["web", "missed"],
      ["api", "unjudged"],
    ]);
    const [centre, site] = table.rows[0]?.cells ?? [];
    expect(site).toMatchObject({ state: "unjudged", objective: "", text: "until repair" });
    expect(centre).toMatchObject({ objective: "2m", cause: expect.stringContaining("api") });
    expect(centre?.atSeconds).toBeGreaterThan(60);
    expect(centre?.stages?.title).toMatch(new RegExp(`web .*${centre?.text}`));
    expect(site?.stages).toBeUndefined();
    expect(table.opening).toEqual({ row: 0, column: 0 });
    const run = screen.runs.find(({ playback }) => playback.replication === centre?.replication);
    expect(run?.failure).toBe(centre?.failure);
  });

  it("shows a called Service as down for as long as one that it needs", async () => {
    const workload = {
      ...SPEC.workload,
      objects: [...SPEC.workload.objects, sizedWorkload("orders", 2, 0.25), serviceOf("orders")],
      calls: [
        { from: WEB, to: "default/orders" },
        { from: "deployment/default/orders", to: "default/api" },
      ],
    };
    const { table } = await reportWith("chain", { workload, objectives: [rto("2m")] }, ["--no-challenge"]);
    expect(table.rows.map(({ name }) => name)).toEqual(["web", "api", "orders"]);
    const cellOf = (name: string) => table.rows.find((row) => row.name === name)?.cells[0];
    expect(cellOf("orders")?.text).toMatch(/^[56]m/);
    expect(cellOf("api")?.text).toContain(cellOf("orders")?.text);
    expect(cellOf("orders")?.cause).toContain("orders needs api");
  });

  it("notes a cell that is met without the challenge, and a PASS has no remedies and no red number", async () => {
    const objectives = [rto("8m", { under: ["anyCentre"] })];
    const passed = await reportOf("passed", objectives);
    expect([passed.verdict.status, passed.states[0]]).toEqual(["pass", ["web", "met", "unjudged"]]);
    expect(passed.advice.items).toEqual([]);
    expect(passed.verdict.numbers.map(({ health }) => health)).not.toContain("down");
    const unchallenged = await reportOf("unchallenged", objectives, "--no-challenge");
    expect(unchallenged.states[0]).toEqual(["web", "met", "unjudged"]);
    expect([passed.table.isUnsearched, unchallenged.table.isUnsearched]).toEqual([undefined, true]);
  });

  it("does not call an objective missed if the run ended before its bound", async () => {
    const { states } = await reportOf(
      "short",
      [rto("4m", { under: ["anyCentre"] })],
      "--no-challenge",
      "--horizon",
      "3m",
    );
    expect(states[0]?.[1]).toBe("undecided");
  });

  it("lists a missed objective on another metric, and opens on no cell", async () => {
    const availability = {
      metric: "availability",
      of: "service/default/web",
      atLeast: 0.999,
      under: ["anyCentre"],
    };
    const { table, brief } = await reportOf(
      "other",
      [rto("8m", { under: ["anyCentre"] }), availability],
      "--no-challenge",
    );
    expect(brief?.otherObjectives.map(({ status }) => status)).toEqual(["fail"]);
    expect(table.opening).toBeNull();
  });
});
