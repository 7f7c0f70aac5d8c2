/** End-to-end tests of `compare` with policy files, including ones that fail. */
import { cpSync, mkdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { argumentsOf } from "../../printed-text.ts";
import { deployment, PLACEMENT, RESULT_FILES, ROOT, Workspace } from "./harness.ts";

const workspace = new Workspace();
workspace.write("scenario.yaml", PLACEMENT);
workspace.write("pods.yaml", deployment(5));
afterAll(() => workspace.remove());

describe("compare", () => {
  it("accepts a policy file and a scheduler configuration together with built-in policies", async () => {
    mkdirSync(join(workspace.folder, "mine"), { recursive: true });
    cpSync(join(ROOT, "docs/examples/least-memory.ts"), join(workspace.folder, "mine/least-memory.ts"));
    workspace.write(
      "mine/most-allocated.yaml",
      `apiVersion: kubescheduler.config.k8s.io/v1
kind: KubeSchedulerConfiguration
profiles:
  - pluginConfig:
      - { name: NodeResourcesFit, args: { scoringStrategy: { type: MostAllocated } } }
`,
    );
    const policies = ["WorstFit", "mine/least-memory.ts", "mine/most-allocated.yaml"];
    const { code, stdout, stderr } = await workspace.inFolder(
      "compare",
      "scenario.yaml",
      "--out",
      "compared",
      "--details",
      ...policies.flatMap((policy) => ["--policy", policy]),
    );
    expect(code).toBe(0);
    // This placement uses no randomness, so both replications are identical.
    expect(stderr).toMatch(/^warning: .*replication.*\n$/);
    for (const policy of ["WorstFit", "LeastMemory", "most-allocated"])
      expect(stdout).toMatch(new RegExp(`^${policy}(?: ✓)? +[23]\\b`, "m"));
    expect(
      stdout
        .match(/^Pending pods at.*†$/gm)
        ?.join("")
        .match(/ 0 ± 0 †/g),
    ).toHaveLength(3);
    const [footnote] = /^† .*\n.*/m.exec(stdout) ?? [];
    // Two equal runs rule out, with 95 % confidence, that more than 1 - √0.05 of all runs differ.
    expect(footnote).toMatch(/\b78\s%/);
    expect(footnote).toMatchSnapshot();
    expect(stdout).toMatch(/^Also in compared: manifest\.json, /m);
    expect(stdout).toMatch(/^paired difference from WorstFit +LeastMemory +most-allocated$/m);
    const nodes = (policy: string) =>
      new Set(
        workspace
          .read("compared/pods.csv")
          .split("\n")
          .filter((row) => row.startsWith(`${policy},0,`))
          .map((row) => row.split(",")[4]),
      ).size;
    // There are five 1-CPU pods and three 4-CPU nodes. WorstFit spreads the pods over all three nodes, and
    // LeastMemory packs them onto two.
    expect([nodes("WorstFit"), nodes("LeastMemory")]).toEqual([3, 2]);
  });

  it("rejects a file that exports no policy before writing anything", async () => {
    workspace.write("mine/broken.ts", "export default 7;");
    const args = ["compare", "scenario.yaml", "--policy", "mine/broken.ts", "--out", "refused"];
    const { code, stderr } = await workspace.inFolder(...args);
    expect({ code, written: workspace.has("refused") }).toEqual({ code: 2, written: false });
    expect(stderr).toMatch(/^mine\/broken\.ts: /);
    expect(stderr).toMatchSnapshot();
  });

  // The trial of a policy covers five pods, so these policies fail only in their runs.
  const eightPods = PLACEMENT.replace("pods.yaml", "eight-pods.yaml");
  beforeAll(() => {
    workspace.write("eight.yaml", eightPods);
    workspace.write("eight-pods.yaml", deployment(8));
  });

  it("exits with 3 if a run fails, keeps the other results, and prints a command that repeats the run", async () => {
    workspace.write(
      "mine/it's broken.ts",
      `import { definePolicy } from "seatrial";
       export default definePolicy({
         name: "Breaking", dependsOn: "node",
         create: () => { let pods = 0; return { score: () => 0, reserve: () => { if (++pods > 5) throw new Error("the injected error"); } }; },
       });`,
    );
    const { code, stderr } = await workspace.inFolder(
      "compare",
      "eight.yaml",
      "--policy",
      "default",
      "--policy",
      "mine/it's broken.ts",
      "--out",
      "failed",
      "--replications",
      "1",
      "--horizon",
      "50s",
      "--workers=1",
    );
    expect(code).toBe(3);
    expect(stderr).toMatch(
      /^error .*policy file .*it's broken\.ts, policy Breaking, replication 0: .*the injected error$/m,
    );
    expect(workspace.list("failed")).toEqual([...RESULT_FILES, "differences.csv", "policies.csv"].sort());
    expect(JSON.parse(workspace.read("failed/manifest.json")).cells).toMatchObject([
      { policy: "default", status: "done" },
      { policy: "Breaking", status: "failed" },
    ]);
    const command = /^repeat it with: (.*)$/m.exec(stderr)?.[1] ?? "";
    expect(command).toContain("--replication 0 --horizon 50s");
    const again = await workspace.inFolder(...argumentsOf(command), "--out=repeated");
    expect(again.code).toBe(3);
    expect(again.stderr).toMatch(/the injected error/);
  });

  it("attributes an error to the policy file in a study and in layouts", async () => {
    workspace.write(
      "mine/throwing.ts",
      `import { definePolicy } from "seatrial";
       export default definePolicy({
         name: "Throwing", dependsOn: "node",
         create: () => { let pods = 0; return { score: () => 0, reserve: () => { if (++pods > 5) throw new Error("the injected error"); } }; },
       });`,
    );
    workspace.write(
      "throwing-study.yaml",
      `apiVersion: seatrial.dev/v1alpha1
kind: Study
metadata: { name: throwing }
spec:
  base: eight.yaml
  policies: [./mine/throwing.ts]
  primary: { metric: podsPlaced }
`,
    );
    const layouts = ["a", "b"].map((name) => {
      const failures = "  failures: [{ name: lost, kind: power, scope: { node: one-web-0 }, at: 10s }]\n";
      const named = eightPods.replace("name: placement", `name: ${name}`);
      workspace.write(`${name}.yaml`, named.replace("mode: ideal", "managed: true") + failures);
      return `${name}.yaml`;
    });
    const options = ["--replications", "1", "--horizon", "50s"];
    const study = await workspace.inFolder("run", "throwing-study.yaml", ...options);
    const comparison = await workspace.inFolder(
      "compare",
      ...layouts,
      "--policy",
      "mine/throwing.ts",
      ...options,
    );
    for (const { code, stderr } of [study, comparison]) {
      expect(stderr).toMatch(/^error .*policy file .*throwing\.ts, variant .*the injected error$/m);
      expect(code).toBe(3);
    }
    expect(study.stderr).toMatch(/^repeat it with: .* --horizon 50s /m);
  });

  it("stops on Ctrl-C and writes valid files for the finished runs", async () => {
    const log = join(workspace.folder, "begun.log");
    workspace.write("begun.log", "");
    workspace.write(
      "mine/logging.ts",
      `import { appendFileSync } from "node:fs";
       import { definePolicy } from "seatrial";
       export default definePolicy({
         name: "Logging", dependsOn: "node",
         create: () => {
           appendFileSync(${JSON.stringify(log)}, "x");
           return { score: () => 0 };
         },
       });`,
    );
    const { child, ended } = workspace.start(
      "compare",
      "scenario.yaml",
      "--policy",
      "mine/logging.ts",
      "--replications",
      "1000",
      "--workers",
      "1",
      "--out",
      "stopped",
    );
    // The policy appends one character to the log when a run starts, and one for its trial. With one worker, four
    // characters mean that two runs have finished.
    while (readFileSync(log, "utf8").length < 4 && child.exitCode === null) {
      await new Promise((resolve) => setTimeout(resolve, 20));
    }
    child.kill("SIGINT");
    const { code, stderr } = await ended;
    expect(code).toBe(130);
    expect(stderr).toMatch(/^Stopped after \d+ of 1000 runs\b.* stopped\.$/m);
    expect(workspace.list("stopped")).toEqual([...RESULT_FILES, "unfinished"].sort());
    const manifest = JSON.parse(workspace.read("stopped/manifest.json"));
    const done = manifest.cells.filter((cell: { status: string }) => cell.status === "done").length;
    expect(manifest.complete).toBe(false);
    expect(done).toBeGreaterThanOrEqual(2);
    const replications = workspace.read("stopped/replications.csv");
    expect(replications.endsWith("\n")).toBe(true);
    expect(
      new Set(
        replications
          .trim()
          .split("\n")
          .slice(1)
          .map((row) => row.split(",")[1]),
      ).size,
    ).toBe(done);
  });
});
