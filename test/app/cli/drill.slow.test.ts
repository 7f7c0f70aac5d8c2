/** `seatrial drill` on the recordings of a real drill and of two real incidents. */
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import { parse } from "csv-parse/sync";
import { stringify } from "csv-stringify/sync";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { ROOT, Workspace } from "./harness.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());

const drill = (...args: string[]) =>
  workspace.inFolder("drill", ...args, "--replications", "1", "--workers", "0");
const rowsOf = (file: string): Record<string, string>[] => parse(workspace.read(file), { columns: true });

function recorded(file: string): string {
  const path = join(ROOT, "tools/recordings", file);
  return String(existsSync(path) ? readFileSync(path) : gunzipSync(readFileSync(`${path}.gz`)));
}

describe("the drill patroni-city-lost", () => {
  let blank: Record<string, string>[];
  const compare = (timeOf: (row: Record<string, string>) => string | undefined) => {
    const rows = blank.map((row) => ({ ...row, measured: timeOf(row) ?? "" }));
    workspace.write("p/drill.csv", stringify(rows, { header: true, bom: true, delimiter: ";" }));
    return drill("p.yaml", "--measured", "p/drill.csv", "--out", "p");
  };

  beforeAll(async () => {
    workspace.write(
      "p.yaml",
      `${recorded("drills/patroni-city-lost.yaml")}  objectives: [{ metric: rto, of: "*", atMost: 3m }]\n`,
    );
    await drill("p.yaml", "--out", "p");
    blank = rowsOf("p/drill.csv");
  });

  it("links to the product's procedure", () => {
    expect(workspace.read("p/drill.html")).toContain(
      '<a href="https://github.com/patroni/patroni/blob/HEAD/docs/rest_api.rst">',
    );
  });

  it("warns of a second etcd cluster, and counts a single lost write", () => {
    expect(workspace.read("p/drill.html")).toMatch(/form a second cluster.*at least 1s if any is/s);
  });

  it("says from which row on an abort is unsafe", () => {
    expect(workspace.read("p/drill.html")).toMatch(/before row 4.*no return: row 4/s);
  });

  it("is compared across midnight, and calibrated", async () => {
    const { steps, expected } = JSON.parse(recorded("drills/patroni-city-lost.json"));
    const clock = (seconds: number): string =>
      new Date((86_340 + seconds) * 1000).toISOString().slice(11, 21);
    const { stdout } = await compare(({ id = "" }) => {
      if (id.startsWith("trigger")) return clock(steps[0].began);
      if (/^(?:recovery|writes)/.test(id)) return clock(expected.writesStopped);
      if (!/^(?:begin|step|repair)/.test(id)) return "";
      const { began, ended, outcome } = steps.shift();
      return outcome === "done" ? clock(began && ended) : outcome;
    });
    expect(stdout).toMatch(/^WARN {2}db took 2m 10s to recover/);
    const differing = rowsOf("p/stages.csv").filter(
      ({ result = "" }) => !/agrees|given|not observed/.test(result),
    );
    expect(differing.map((row) => [row.description, row.measuredSeconds, row.calibratedResult])).toEqual([
      ["to add etcd-a-0", "9.9", "agrees"],
      ["to rebuild db in city", "23.4", "agrees"],
      ["to switch db over to a", "", "not reached"],
    ]);
    expect(workspace.read("p/calibrated.yaml")).toMatch(
      /duration: 23s .*from p\/drill.csv:15.*over to a failed.*unexplained: true/s,
    );
  });
});

it.each([
  ["patroni-failsafe", ["--failure", "stop-dcs+power-far"], "failure/power-far", "1m 10s"],
  ["patroni-switchover-to-async", [], "trigger/at-80", "1m 20s"],
])("has a row for each later action of %s", async (name, flags, id, expectedEnd) => {
  await drill(workspace.write(`${name}.yaml`, recorded(`drills/${name}.yaml`)), ...flags, "--out", name);
  expect(rowsOf(`${name}/drill.csv`).find((row) => row.id === id)).toMatchObject({ expectedEnd });
});

it.each([
  ["b", /Largest difference: the time to detect/, /nodeMonitorGracePeriod: 20s.*wiki, start: 8s/s],
  ["d", /Largest difference: the time to start app\/legacy/, /legacy, start: 8s.*crawler, stop: 4[45]s/s],
])("observes incident %s within 3 s, and corrects wrong inputs", async (name, verdict, calibrated) => {
  const copy = (file: string): string =>
    workspace.write(
      `${name}/${file}`,
      recorded(`incidents-1.34/${name}/${file}`).replaceAll("Multi-Attach", "s3cr3t"),
    );
  const { zero, pods } = JSON.parse(recorded(`incidents-1.34/${name}/truth.json`));
  await workspace.inFolder("init", copy("before.yaml"), "--out", name);
  const wrong = workspace
    .read(`${name}/scenario.yaml`)
    .replace("GracePeriod: 20s", "GracePeriod: 100s")
    .replace(/(wiki|legacy), start: \w+/, "$1, start: 75s");
  const evidence = ["--cluster-events", copy("events.json"), "--after", copy("after.yaml"), "--began", zero];
  const { stdout } = await drill(
    workspace.write(`${name}/wrong.yaml`, wrong),
    ...evidence,
    "--out",
    `${name}/out`,
  );
  expect(stdout).toMatch(verdict);
  expect(workspace.read(`${name}/out/calibrated.yaml`)).toMatch(calibrated);
  expect(JSON.stringify([stdout, workspace.texts(`${name}/out`)])).not.toContain("s3cr3t");
  const rows = rowsOf(`${name}/out/stages.csv`);
  for (const { pod, evicted, scheduled, running } of pods)
    for (const [stage, at] of Object.entries({
      eviction: evicted,
      scheduling: scheduled,
      start: running?.at(-1),
    })) {
      const row = rows.find((candidate) => candidate.object === pod && candidate.stage === stage);
      if (at > 0)
        expect(
          Math.abs(Number.parseFloat(row?.measuredAtSeconds ?? "") - at),
          `${stage} of ${pod}`,
        ).toBeLessThan(3);
    }
});

it("compares a sheet with the command that its page prints, and names a cell without seconds", async () => {
  const stored = "tools/released/e5fff58e/stored";
  await drill(join(ROOT, stored, "drill/scenario.yaml"), "--out", "page");
  const times = ["22:15", "22:16", "22:17", "22:17", "22:20"];
  const rows = rowsOf("page/drill.csv").map((row, index) => ({ ...row, measured: times[index] ?? "" }));
  workspace.write("page/drill.csv", stringify(rows, { header: true }));
  const [, printed = ""] = /<code>seatrial (.*?)<\/code>/.exec(workspace.read("page/drill.html")) ?? [];
  const { stdout, stderr } = await workspace.inFolder(...printed.split(" "));
  expect(stderr).toMatch(/drill.csv:6: warning: measured: this time has no seconds/);
  expect(stdout).toMatch(/^WARN {2}office\/portal took about 5m/);
});
