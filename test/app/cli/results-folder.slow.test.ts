/**
 * Tests how commands write their results folder. Partial results must not replace complete ones. If one file
 * cannot be written, the command must still print its summary and write the other files.
 */
import { mkdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { openExperiment } from "../../../src/app/experiments/open.ts";
import { executeExperiment } from "../../../src/experiments/execution/execute.ts";
import { deployment, PLACEMENT, SERVICE, Workspace } from "./harness.ts";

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
  horizon: 10s
  warmUp: 5s
  network: { centres: [a, b, c] }
  members: { a: 1, b: 1, c: 1 }
`;

describe("a name that is taken while the experiment runs", () => {
  it("is reported with exit code 2, while the summary and the other files are still produced", async () => {
    const blocked = JSON.stringify(join(workspace.folder, "blocked/summary.csv"));
    workspace.write(
      "blocking.ts",
      `import { writeFileSync } from "node:fs";
       import { definePolicy } from "seatrial";
       export default definePolicy({
         name: "Blocking", dependsOn: "node",
         create: () => ({ score: () => { try { writeFileSync(${blocked}, "mine"); } catch {} return 0; } }),
       });`,
    );
    const args = ["scenario.yaml", "--policy", "blocking.ts", "--out", "blocked"];
    const { code, stdout, stderr } = await workspace.inProcess("run", ...args);
    expect(code).toBe(2);
    expect(stdout).toMatch(/^PASS /);
    expect(stderr).toMatch(/blocked\/summary\.csv: .*replace/);
    expect(stderr.replaceAll(workspace.folder, ".")).toMatchSnapshot();
    expect(workspace.read("blocked/summary.csv")).toBe("mine");
    const manifest = JSON.parse(workspace.read("blocked/manifest.json"));
    expect(manifest).toMatchObject({ complete: true, notWritten: ["summary.csv"] });
    expect(manifest.files).not.toContain("summary.csv");
    for (const file of manifest.files) expect(workspace.read(`blocked/${file}`), file).not.toBe("");
    expect(workspace.list("blocked").filter((name) => name.includes("partial"))).toEqual([]);
  });
});

describe("a result file that cannot be written", () => {
  it("is reported with its cause, while the summary and the other files are still produced", async () => {
    mkdirSync(join(workspace.folder, "blocked-etcd/.seatrial-partial-elections.csv"), { recursive: true });
    const ended = await workspace.inProcess("etcd", "study.yaml", "--out", "blocked-etcd");
    expect(ended.stderr).toMatch(/blocked-etcd\/elections\.csv could not be written: .*EISDIR/);
    expect(ended.code).toBe(2);
    expect(ended.stdout).toMatch(/^Time without a leader: 0s\.$/m);
    expect(ended.stdout).toMatch(/^Table: .*blocked-etcd\/summary\.csv$/m);
    expect(workspace.has("blocked-etcd/summary.csv")).toBe(true);
  });
});

describe("an input in the results folder", () => {
  it("is not replaced by a plan, which has it as its forecast", async () => {
    workspace.write("budget/plan.csv", "month,load\n2027-01,100\n2027-02,150\n");
    const args = ["scenario.yaml", "--forecast", "budget/plan.csv", "--out", "budget"];
    expect(await workspace.inProcess("plan", ...args)).toMatchObject({
      code: 2,
      stderr: expect.stringContaining("budget/plan.csv: this command reads this file"),
    });
    expect(workspace.list("budget")).toEqual(["plan.csv"]);
  });

  it("is set aside by a check that has it as its baseline, which says how to go on using it", async () => {
    const check = (...args: string[]) =>
      workspace.inProcess("check", "pods.yaml", "service.yaml", "--no-fixes", "--out", "checked", ...args);
    workspace.write("service.yaml", SERVICE);
    await check();
    const before = workspace.read("checked/findings.json");
    expect(await check("--baseline", "checked/findings.json")).toMatchObject({
      code: 0,
      stderr: expect.stringMatching(/will pass as known.*--baseline \S*checked\/findings\.set-aside-1\.json/),
    });
    expect(workspace.read("checked/findings.set-aside-1.json")).toBe(before);
  });
});

describe("a refusal", () => {
  it("of a shard leaves nothing in the user's folder", async () => {
    workspace.write("mine/runs.bin", "mine");
    const { code } = await workspace.inProcess("run", "scenario.yaml", "--shard", "1/2", "--out", "mine");
    expect([code, workspace.list("mine")]).toEqual([2, ["runs.bin"]]);
  });

  it("is not caused by an edited trial that the check no longer writes", async () => {
    const check = (file: string) => workspace.inProcess("check", file, "--no-fixes", "--out", "edited");
    await check(workspace.write("weak.yaml", `${SERVICE}---\n${deployment(1)}`));
    const trial = workspace.write(
      "edited/trials/single-replica_deployment_default_web/scenario.yaml",
      "mine",
    );
    expect(JSON.parse(workspace.read("edited/findings.json")).files).toContain(trial.replace("edited/", ""));
    expect(
      (await check(workspace.write("strong.yaml", `${SERVICE}---\n${deployment(6)}`))).code,
    ).toBeLessThan(2);
    expect(workspace.read(trial)).toBe("mine");
  });
});

describe("a second command on a folder", () => {
  it("is refused while the first one lives, and needs no cleaning after a kill", async () => {
    const { child, ended } = workspace.start(
      "run",
      "scenario.yaml",
      "--replications=2000",
      "--workers=0",
      "--out=busy",
    );
    const journal = join(workspace.folder, "busy/unfinished/runs.bin");
    while (!statSync(journal, { throwIfNoEntry: false })?.size && child.exitCode === null)
      await new Promise((resolve) => setTimeout(resolve, 10));
    child.kill("SIGSTOP");
    const runs = readFileSync(journal);
    try {
      expect(await workspace.inProcess("run", "scenario.yaml", "--out", "busy")).toMatchObject({
        code: 2,
        stderr: expect.stringContaining(
          `another Seatrial command (process ${child.pid}) is using this folder`,
        ),
      });
      expect(readFileSync(journal).subarray(0, runs.length)).toEqual(runs);
    } finally {
      child.kill("SIGKILL");
      await ended;
    }
    expect(await workspace.inProcess("run", "scenario.yaml", "--out", "busy")).toMatchObject({ code: 0 });
    expect(workspace.list("busy").filter((name) => name.includes("lock"))).toEqual([]);
  });

  it("sets the journal of a stopped experiment aside, from where it can be resumed", async () => {
    const experiment = await openExperiment([join(workspace.folder, "scenario.yaml")], { replications: 3 });
    const stop = new AbortController();
    const out = join(workspace.folder, "paused");
    const onProgress = ({ finished }: { finished: number }) => finished === 2 && stop.abort();
    await executeExperiment(experiment, { out, workers: 0, signal: stop.signal, onProgress });

    const { code, stderr } = await workspace.inProcess("run", "scenario.yaml", "--quiet", "--out", "paused");
    expect(code).toBe(0);
    expect(stderr).toContain(`--resume --out ${out}/set-aside-1,`);
    expect(stderr.replaceAll(workspace.folder, ".")).toMatchSnapshot();
    expect(workspace.has("paused/unfinished")).toBe(false);

    const resumed: number[] = [];
    const { runs } = await executeExperiment(experiment, {
      out: join(out, "set-aside-1"),
      workers: 0,
      resume: true,
      onProgress: (progress) => resumed.push(progress.resumed),
    });
    expect([runs.completed, resumed.at(-1)]).toEqual([3, 2]);
  });
});

describe("complete results", () => {
  const complete = (path: string): unknown => JSON.parse(workspace.read(`${path}/manifest.json`));

  it("are kept if a later run is interrupted, whose partial results go to stopped/", async () => {
    await workspace.inFolder("run", "scenario.yaml", "--quiet", "--out", "kept");
    const before = workspace.texts("kept");
    const others = process.listeners("SIGINT");
    let isStopped = false;
    const args = ["run", "scenario.yaml", "--replications=5", "--out=kept"];
    const { code, stderr } = await workspace.observed(args, (status) => {
      if (isStopped || !status.includes("2 of 5 runs")) return;
      isStopped = true;
      process.listeners("SIGINT").find((listener) => !others.includes(listener))?.("SIGINT");
    });
    expect([code, stderr]).toEqual([130, expect.stringContaining("kept/stopped")]);
    expect(stderr).toMatchSnapshot();
    expect(complete("kept/stopped")).toMatchObject({ complete: false, replications: 5 });
    for (const [name, text] of Object.entries(before))
      expect(workspace.read(`kept/${name}`), name).toBe(text);
  });

  it("are replaced by complete results, and by a single replication if --out names their folder", async () => {
    const run = (...args: string[]) =>
      workspace.inProcess("run", "scenario.yaml", "--quiet", "--out", "named", ...args);
    await run();
    await run("--seed", "other");
    expect(complete("named")).toMatchObject({ seed: "other", replications: 2 });
    await run("--replication", "1", "--events");
    expect(complete("named")).toMatchObject({ replications: 1, complete: true });
  });

  it("are not replaced by a single replication without --out", async () => {
    const first = await workspace.inFolder("run", "scenario.yaml", "--quiet");
    const second = await workspace.inFolder("run", "scenario.yaml", "--replication", "1", "--events");
    expect([first.code, second.code]).toEqual([0, 0]);
    expect(second.stdout).toContain("results/placement/replication-1");
    expect(complete("results/placement")).toMatchObject({ replications: 2 });
    expect(workspace.read("results/placement/replication-1/events.csv")).toContain("Pod/bound");
  });
});
