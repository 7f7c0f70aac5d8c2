/**
 * Tests how commands write their results folder. Partial results must not replace complete ones. If one file
 * cannot be written, the command must still print its summary and write the other files.
 */
import { mkdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { deployment, PLACEMENT, Workspace } from "./harness.js";

let workspace: Workspace;

beforeAll(() => {
  workspace = new Workspace();
  workspace.write("scenario.yaml", PLACEMENT);
  workspace.write("pods.yaml", deployment(6));
  workspace.write("study.yaml", STUDY);
});
afterAll(() => workspace.remove());

const STUDY = `apiVersion: seatrial.dev/v1alpha1
kind: EtcdStudy
metadata: { name: small }
spec:
  replications: 1
  horizon: 20s
  network: { centres: [a, b, c] }
  members: { a: 1, b: 1, c: 1 }
`;

describe("a result file that cannot be written", () => {
  it("is reported with its cause and exit code 2, while the summary and the other files are still produced", async () => {
    mkdirSync(join(workspace.folder, "blocked/summary.csv"), { recursive: true });
    const { code, stdout, stderr } = await workspace.inProcess(
      "run",
      "scenario.yaml",
      "--workers",
      "0",
      "--out",
      "blocked",
    );
    expect(code).toBe(2);
    expect(stdout).toMatch(/^placement: /m);
    expect(stderr).toMatch(/blocked\/summary\.csv could not be written: EISDIR/);
    expect(stderr).not.toContain("internal error");
    const manifest = JSON.parse(workspace.read("blocked/manifest.json"));
    expect(manifest).toMatchObject({ complete: true, notWritten: ["summary.csv"] });
    expect(manifest.files).not.toContain("summary.csv");
    for (const file of manifest.files) expect(workspace.read(`blocked/${file}`), file).not.toBe("");
    expect(workspace.list("blocked").filter((name) => name.endsWith(".partial"))).toEqual([]);
  });

  it("is handled in the same way for an EtcdStudy", async () => {
    mkdirSync(join(workspace.folder, "blocked-etcd/elections.csv"), { recursive: true });
    const ended = await workspace.inProcess("etcd", "study.yaml", "--workers", "0", "--out", "blocked-etcd");
    expect(ended.stderr).toMatch(/blocked-etcd\/elections\.csv could not be written: EISDIR/);
    expect(ended.code).toBe(2);
    expect(ended.stdout).toMatch(/^small: /m);
    expect(workspace.has("blocked-etcd/summary.csv")).toBe(true);
  });
});

describe("complete results", () => {
  const complete = (path: string): unknown => JSON.parse(workspace.read(`${path}/manifest.json`));

  it("are kept if a later run is interrupted, whose partial results go to stopped/", async () => {
    const log = join(workspace.folder, "begun.log");
    workspace.write("begun.log", "");
    workspace.write(
      "logging.ts",
      `import { appendFileSync } from "node:fs";
       import { definePolicy } from "seatrial";
       export default definePolicy({
         name: "Logging", dependsOn: "node",
         create: () => { appendFileSync(${JSON.stringify(log)}, "x"); return { score: () => 0 }; },
       });`,
    );
    await workspace.inProcess("run", "scenario.yaml", "--workers", "0", "--quiet", "--out", "kept");
    const before = workspace.texts("kept");
    const { child, ended } = workspace.start(
      "run",
      "scenario.yaml",
      "--policy",
      "logging.ts",
      "--replications",
      "3000",
      "--workers",
      "1",
      "--out",
      "kept",
    );
    while (readFileSync(log, "utf8").length < 4 && child.exitCode === null) {
      await new Promise((resolve) => setTimeout(resolve, 20));
    }
    child.kill("SIGINT");
    const { code, stderr } = await ended;
    expect(code).toBe(130);
    expect(stderr).toMatch(
      /the partial results are in kept\/stopped; the complete results in kept are unchanged\.$/m,
    );
    expect(complete("kept/stopped")).toMatchObject({ complete: false, replications: 3000 });
    for (const [name, text] of Object.entries(before))
      expect(workspace.read(`kept/${name}`), name).toBe(text);
  });

  it("are replaced by complete results, and by a single replication if --out names their folder", async () => {
    const run = (...args: string[]) =>
      workspace.inProcess("run", "scenario.yaml", "--workers", "0", "--quiet", "--out", "named", ...args);
    await run();
    await run("--seed", "other");
    expect(complete("named")).toMatchObject({ seed: "other", replications: 2 });
    await run("--replication", "1", "--events");
    expect(complete("named")).toMatchObject({ replications: 1, complete: true });
  });

  it("are not replaced by a single replication without --out", async () => {
    const first = await workspace.seatrial("run", "scenario.yaml", "--workers", "0", "--quiet");
    const second = await workspace.seatrial(
      "run",
      "scenario.yaml",
      "--workers",
      "0",
      "--replication",
      "1",
      "--events",
    );
    expect([first.code, second.code]).toEqual([0, 0]);
    expect(second.stdout).toContain("results/placement/replication-1");
    expect(complete("results/placement")).toMatchObject({ replications: 2 });
    expect(workspace.read("results/placement/replication-1/events.csv")).toContain("Pod/bound");
  });
});
