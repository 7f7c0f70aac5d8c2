/** Types display names into commands, and finds them in the CSV files. */
import { parse } from "csv-parse/sync";
import { stringify } from "csv-stringify/sync";
import { afterAll, expect, it } from "vitest";
import { nodePool, serviceOf, workloadOf, writeScenario } from "../../small-scenario.ts";
import { Workspace } from "./harness.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());

const pools = [nodePool("app", 1, { price: 1 })];
const objects = [
  workloadOf("svc-0a1b2c3d", 2),
  serviceOf("svc-0a1b2c3d"),
  workloadOf("platnosci", 1),
  workloadOf("api", 1),
];
const displayNames = {
  "service/default/svc-0a1b2c3d": "手机银行",
  "service/default/platnosci": "Płatności",
  "centre/dc-11112222": "张江",
  "namespace/default": "银行",
  "centre/west": "=West",
};
const scenarioWith = (spec: object): string =>
  writeScenario(workspace, { "dc-11112222": pools, west: pools }, [], {
    workload: { objects, defaultTraffic: { rate: "1/s" } },
    actors: [
      {
        name: "dr",
        after: "1s",
        when: { unreachable: { location: "dc-11112222", for: "10s" } },
        do: [{ cordon: { centre: "dc-11112222" } }],
      },
    ],
    ...spec,
  });
const file = scenarioWith({ displayNames });

const seatrial = (...args: string[]) => workspace.inFolder(...args, "--workers", "0");
const rowsOf = (path: string): Record<string, string>[] =>
  parse(workspace.read(path), { columns: true, bom: true });
const namesIn = (path: string) => [...new Set(rowsOf(path).map((row) => row.displayName))];

it("runs a failure and resizes a pool by their display names, with the same files as by their Kubernetes names", async () => {
  const run = (centre: string, out: string) =>
    seatrial(
      "run",
      file,
      "--failure",
      `centre ${centre} lost`,
      "--nodes",
      `${centre}/app=2`,
      "--events",
      "--no-challenge",
      "--out",
      out,
    );
  expect(await run("张江", "typed")).toMatchObject({ code: 0 });
  await run("dc-11112222", "plain");
  expect(workspace.texts("typed")).toEqual(workspace.texts("plain"));
  expect(namesIn("typed/nodes.csv")).toEqual(["张江", "'=West"]);
  expect(namesIn("typed/runbooks.csv").join()).toContain("张江");
  expect(namesIn("typed/events.csv").join()).toContain("手机银行");
});

it.each([
  [["drill", "--failure", "centre 张 lost"], "'centre dc-11112222 lost' (centre 张江 lost)"],
  [["run", "--nodes", "张/app=2"], "dc-11112222/app (张江/app)"],
  [["run", "--nodes", "张江/app=2", "--nodes", "dc-11112222/app=1"], "twice"],
  [["plan", "--growth-of", "手机=1%"], "default/svc-0a1b2c3d (手机银行)"],
  [["plan", "--growth-of", "手机银行=1%", "default/svc-0a1b2c3d=2%"], "one rate"],
])("refuses %j", async ([command = "", ...flags], text) => {
  const { code, stderr } = await seatrial(command, file, ...flags, "--out", "refused");
  expect([code, stderr]).toEqual([2, expect.stringContaining(text)]);
});

it("writes a sheet that names each stage for Excel, and reads it with or without that column", async () => {
  const drill = (scenario: string, failure: string, ...flags: string[]) =>
    seatrial("drill", scenario, "--failure", `centre ${failure} lost`, "--replications", "1", ...flags);
  await drill(file, "张江", "--out", "drill");
  await drill(scenarioWith({}), "dc-11112222", "--out", "unnamed");
  expect(workspace.read("drill/drill.csv")).toMatch(/^\uFEFFrow,stage,displayName,since,/);
  expect(workspace.read("unnamed/drill.csv")).toMatch(/^row,stage,since,/);
  const rows = rowsOf("drill/drill.csv");
  expect(rows.map(({ displayName: _, ...row }) => row)).toEqual(rowsOf("unnamed/drill.csv"));
  const id = "recovery/service/default/svc-0a1b2c3d";
  expect(rows.find((row) => row.id === id)?.displayName).toContain("手机银行");
  for (const folder of ["drill", "unnamed"]) {
    const filled = rowsOf(`${folder}/drill.csv`).map((row) => ({
      ...row,
      measured: row.id === id ? "T+77s" : "",
    }));
    workspace.write("filled.csv", stringify(filled, { header: true, bom: folder === "drill" }));
    await drill(file, "张江", "--measured", "filled.csv", "--out", `${folder}-compared`);
    expect(rowsOf(`${folder}-compared/stages.csv`).find((row) => row.id === id)).toMatchObject({
      measuredAtSeconds: "77",
      displayName: expect.stringContaining("手机银行"),
    });
  }
});

function planFor(columns: readonly string[], ...flags: string[]) {
  const rows = [0, 1].map((month) => [month, ...columns.map((_, index) => 1 + month * (index + 2))]);
  workspace.write("forecast.csv", stringify([["month", ...columns], ...rows]));
  return seatrial("plan", file, "--forecast", "forecast.csv", "--no-simulate", ...flags, "--out", "plan");
}

it("reads a forecast with the names of the table of services", async () => {
  expect(await planFor(["手机银行", "Płatności", "api"], "--pool", "张江/app")).toMatchObject({ code: 0 });
  // The 2, 1 and 1 pods grow by the factors 3, 4 and 5.
  expect(rowsOf("plan/plan.csv").map(({ pods }) => pods)).toEqual(["4", "15"]);
  expect(namesIn("plan/orders.csv")).toEqual(["张江"]);
  expect(namesIn("plan/tenants.csv")).toContain("银行");
});

it.each([
  [["手机银行"], "could mean either"],
  [["手机很行"], "default/svc-0a1b2c3d (手机银行)"],
  [["手机银行", "default/svc-0a1b2c3d"], "a second one"],
])("does not guess what the columns %j of a forecast mean", async (columns, text) => {
  const { code, stderr } = await planFor(columns);
  expect([code, stderr]).toEqual([2, expect.stringContaining(text)]);
});
