/** Results on disk: complete ones stay, and a file that cannot be written costs neither the answer nor the others. */
import { mkdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { deployment, PLACEMENT, Workshop } from "./harness.js";

let workshop: Workshop;

beforeAll(() => {
  workshop = new Workshop();
  workshop.write("scenario.yaml", PLACEMENT);
  workshop.write("pods.yaml", deployment(6));
  workshop.write("study.yaml", STUDY);
});
afterAll(() => workshop.remove());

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
  it("is named, with the system's reason; the answer is printed, the other files are whole, the exit code is 2", async () => {
    mkdirSync(join(workshop.folder, "blocked/summary.csv"), { recursive: true });
    const { code, stdout, stderr } = await workshop.inProcess(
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
    const manifest = JSON.parse(workshop.read("blocked/manifest.json"));
    expect(manifest).toMatchObject({ complete: true, notWritten: ["summary.csv"] });
    expect(manifest.files).not.toContain("summary.csv");
    for (const file of manifest.files) expect(workshop.read(`blocked/${file}`), file).not.toBe("");
    expect(workshop.list("blocked").filter((name) => name.endsWith(".partial"))).toEqual([]);
  });

  it("holds for a study of etcd too", async () => {
    mkdirSync(join(workshop.folder, "blocked-etcd/elections.csv"), { recursive: true });
    const ended = await workshop.inProcess("etcd", "study.yaml", "--workers", "0", "--out", "blocked-etcd");
    expect(ended.stderr).toMatch(/blocked-etcd\/elections\.csv could not be written: EISDIR/);
    expect(ended.code).toBe(2);
    expect(ended.stdout).toMatch(/^small: /m);
    expect(workshop.has("blocked-etcd/summary.csv")).toBe(true);
  });
});

describe("complete results", () => {
  const complete = (path: string): unknown => JSON.parse(workshop.read(`${path}/manifest.json`));

  it("stay when the same study is stopped by Ctrl-C; what was finished lies beside them", async () => {
    const log = join(workshop.folder, "begun.log");
    workshop.write("begun.log", "");
    workshop.write(
      "logging.ts",
      `import { appendFileSync } from "node:fs";
       import { definePolicy } from "seatrial";
       export default definePolicy({
         name: "Logging", dependsOn: "node",
         create: () => { appendFileSync(${JSON.stringify(log)}, "x"); return { score: () => 0 }; },
       });`,
    );
    await workshop.inProcess("run", "scenario.yaml", "--workers", "0", "--quiet", "--out", "kept");
    const before = workshop.texts("kept");
    const { child, ended } = workshop.start(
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
    while (readFileSync(log, "utf8").length < 3 && child.exitCode === null) {
      await new Promise((resolve) => setTimeout(resolve, 20));
    }
    child.kill("SIGINT");
    const { code, stderr } = await ended;
    expect(code).toBe(130);
    expect(stderr).toMatch(
      /the partial results are in kept\/stopped; the complete results in kept are unchanged\.$/m,
    );
    expect(complete("kept/stopped")).toMatchObject({ complete: false, replications: 3000 });
    for (const [name, text] of Object.entries(before)) expect(workshop.read(`kept/${name}`), name).toBe(text);
  });

  it("are replaced by complete ones, and by one replication where it is sent there by name", async () => {
    const run = (...words: string[]) =>
      workshop.inProcess("run", "scenario.yaml", "--workers", "0", "--quiet", "--out", "named", ...words);
    await run();
    await run("--seed", "other");
    expect(complete("named")).toMatchObject({ seed: "other", replications: 2 });
    await run("--replication", "1", "--events");
    expect(complete("named")).toMatchObject({ replications: 1, complete: true });
  });

  it("of many replications are not replaced by a look at one of them", async () => {
    const first = await workshop.seatrial("run", "scenario.yaml", "--workers", "0", "--quiet");
    const second = await workshop.seatrial(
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
    expect(workshop.read("results/placement/replication-1/events.csv")).toContain("Pod/bound");
  });
});
