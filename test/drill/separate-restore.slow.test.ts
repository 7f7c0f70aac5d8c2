/** Rehearses the shipped scenario damaged-data, in which it takes 30m to decide, 40m to restore and 15m to replay the log. */
import { readFileSync } from "node:fs";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { parse } from "yaml";
import { Workspace } from "../app/cli/harness.ts";
import { compared, rehearsed, type SheetRow } from "./rehearsal.ts";
import { commandsIn } from "./tested-commands.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());

const PG = "statefulset/shop/pg";
const SHIPPED = readFileSync("scenarios/damaged-data/scenario.yaml", "utf8");
workspace.write("shop.yaml", readFileSync("scenarios/damaged-data/manifests/shop.yaml", "utf8"));

/** Returns the file of the scenario without the failure `other`, and without the objective that names it. */
function without(other: string, edit = (text: string) => text): string {
  const lines = SHIPPED.replace("[manifests]", "[shop.yaml]").split("\n");
  return workspace.write("scenario.yaml", edit(lines.filter((line) => !line.includes(other)).join("\n")));
}

function measured(rows: readonly SheetRow[], times: Readonly<Record<string, string>>): SheetRow[] {
  return rows.map((row) => ({ ...row, measured: times[row.id ?? ""] ?? row.measured ?? "" }));
}

describe("The drill of a wrong DELETE", () => {
  let file: string;
  let rows: SheetRow[];
  beforeAll(async () => {
    file = without("ransomware");
    rows = await rehearsed(workspace, file);
  });

  it("times the backup and the log separately, and has no failure to undo", () => {
    const expected = Object.fromEntries(rows.flatMap(({ id, expected }) => (id ? [[id, expected]] : [])));
    expect(expected).toMatchObject({
      "decision/restore": "30m",
      [`backup/${PG}`]: "40m",
      "step/restore#1": expect.stringMatching(/^15m/),
      [`dataLoss/${PG}`]: "20m",
    });
    expect(expected).not.toHaveProperty("repair");
  });

  it("changes no input if all went as expected", async () => {
    expect(await compared(workspace, file, rows)).toEqual({ inputs: {}, differing: [], unexplained: [] });
  });

  it("calibrates the restore and the replay of the backup that was used", async () => {
    const replaySeconds = Number(
      rows.find(({ id }) => id === "step/restore#1")?.expected?.match(/ (\d+)s/)?.[1] ?? 0,
    );
    const times = {
      [`backup/${PG}`]: "1h 10m",
      "step/restore#1": `10m ${replaySeconds}s`,
      [`writes/${PG}`]: "1h 50m",
    };
    const { inputs, unexplained } = await compared(workspace, file, measured(rows, times));
    expect([inputs, unexplained]).toEqual([{ restore: 4200, replay: 600 }, []]);
    expect(parse(workspace.read("out/calibrated.yaml")).spec.data[0].backup).toMatchObject([
      { restore: "1h10m", pointInTime: { archiveEvery: "5m", replay: "10m" } },
      { restore: "3h" },
    ]);
  });
});

it("the drill of a delayed replica calibrates that replica", async () => {
  const file = without("ransomware", (text) =>
    text.replace("      backup:", "      delayedReplica: { in: b, delay: 2h, restore: 5m }\n$&"),
  );
  const rows = measured(await rehearsed(workspace, file), {
    "step/restore#1": "20m",
    [`writes/${PG}`]: "50m",
  });
  expect((await compared(workspace, file, rows)).unexplained).toEqual([]);
  const { delayedReplica } = parse(workspace.read("out/calibrated.yaml")).spec.data[0];
  expect(delayedReplica.restore).toMatch(/^(19m5\ds|20m)$/);
});

it("a sheet has no command and no point of no return, whatever the runbook does to production", async () => {
  const steps = [
    "scale: { of: deployment/shop/web, replicas: 0 }",
    `fence: { of: ${PG}, in: remote }`,
    "drain: { centre: far }",
    `deletePods: { of: ${PG}, in: far, force: true }`,
  ];
  const file = without("wrong-delete", (text) =>
    text.replace("      do:\n", `$&${steps.map((step) => `        - ${step}\n`).join("")}`),
  );
  const rows = await rehearsed(workspace, file);
  const instructions = rows.flatMap(({ stage, how = "" }) => (stage === "Expected harm" ? [] : how));
  expect(rows.filter(({ id }) => id?.startsWith("step/")).length).toBeGreaterThan(steps.length);
  expect(instructions.flatMap(commandsIn)).toEqual([]);
  expect(instructions.join("\n")).not.toMatch(
    /\b(stop|fence|delete|drop|remove|promote|no return)\b|https:/i,
  );
  expect(workspace.read("out/drill.html").match(/<code>\w*/g)).toEqual(["<code>seatrial"]);
});

it("damaged data is not rehearsed together with a failure of production", async () => {
  const file = without("ransomware", (text) =>
    text
      .replace(", separateRuns: true", "")
      .replace("  failures:\n", "$&    - { name: lost, kind: power, scope: { centre: far }, at: 4m }\n"),
  );
  const { code, stderr } = await workspace.inFolder(
    "drill",
    file,
    "--failure",
    "lost+wrong-delete",
    "--out",
    "other",
  );
  expect([code, stderr]).toEqual([2, expect.stringContaining("damaged data alone")]);
});
