/** End-to-end tests of the commands: their output, the files they write and their exit codes. */
import { cpSync, mkdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { POLICY_REGISTRY } from "../../../src/policies/registry.js";
import { deployment, PLACEMENT, ROOT, Workspace } from "./harness.js";

const TABLES = [
  "causes.csv",
  "comparison.csv",
  "conditions.csv",
  "failures.csv",
  "ledgers.csv",
  "manifest.json",
  "nodes.csv",
  "pods.csv",
  "replications.csv",
  "report.html",
  "summary.csv",
  "timeseries.csv",
];

let workspace: Workspace;

beforeAll(() => {
  workspace = new Workspace();
  workspace.write("scenario.yaml", PLACEMENT);
  workspace.write("pods.yaml", deployment(5));
  workspace.write("full/scenario.yaml", PLACEMENT);
  workspace.write("full/pods.yaml", deployment(13));
});

afterAll(() => workspace.remove());

describe("run", () => {
  it("runs the first policy, prints the summary, writes the files and exits with 0", async () => {
    const { code, stdout, stderr } = await workspace.start("run", "scenario.yaml").ended;
    expect({ code, stderr }).toEqual({ code: 0, stderr: "" });
    expect(stdout).toMatch(/^placement: policy default, 2 replications, 1m, seed "cli", Kubernetes 1\.34$/m);
    expect(stdout).toMatch(
      /^PASS {2}None of the 5 pods was Pending at the end\.\n {6}The number of Pending pods at the end is 0, within/,
    );
    expect(stdout).toMatch(/^Pods scheduled +5 +5$/m);
    expect(stdout).toMatch(/^Report: results\/placement\/report\.html$/m);
    expect(stdout.split("\n").length).toBeLessThan(20);
    expect(workspace.list("results/placement")).toEqual(TABLES);
  });

  it("exits with 1 and names the objective that was missed", async () => {
    const { code, stdout } = await workspace.inProcess("run", "full/scenario.yaml", "--out", "missed");
    expect(code).toBe(1);
    expect(stdout).toMatch(
      /^1 pod of Deployment web was still Pending at the end: 0\/3 nodes are available/m,
    );
    expect(stdout).toMatch(
      /^FAIL {2}The number of Pending pods at the end is 1; the objective is at most 0\.$/m,
    );
    expect(workspace.list("missed")).toEqual(TABLES);
  });

  it("overrides the node count of a pool with --nodes", async () => {
    const args = ["run", "full/scenario.yaml", "--nodes", "one/web=4", "--out", "four", "--quiet"];
    expect(await workspace.inProcess(...args)).toEqual({ code: 0, stdout: "", stderr: "" });
  });

  it("writes the events of only the requested replication", async () => {
    const args = ["run", "scenario.yaml", "--events", "1", "--out", "events", "--quiet", "--workers", "1"];
    expect((await workspace.inProcess(...args)).code).toBe(0);
    const [header, ...rows] = workspace.read("events/events.csv").trim().split("\n");
    expect(header).toBe("policy,replication,timeSeconds,kind,subject,detail");
    expect(rows.length).toBeGreaterThan(10);
    expect(rows.every((row) => row.startsWith("default,1,"))).toBe(true);
  });

  it("gives a single replication the same result as in a full run", async () => {
    const args = ["run", "scenario.yaml", "--quiet", "--workers", "0"];
    await workspace.inProcess(...args, "--out", "both");
    await workspace.inProcess(...args, "--replication", "1", "--out", "alone");
    const cells = (folder: string) => JSON.parse(workspace.read(`${folder}/manifest.json`)).cells;
    expect(cells("alone")).toEqual([cells("both")[1]]);
  });

  it("prints the results as JSON", async () => {
    const { code, stdout } = await workspace.inProcess(
      "run",
      "full/scenario.yaml",
      "--json",
      "--out",
      "json",
    );
    expect(code).toBe(1);
    const result = JSON.parse(stdout);
    expect(result).toMatchObject({ name: "placement", seed: "cli", policies: ["default"], complete: true });
    expect(result.objectives).toMatchObject([{ policy: "default", met: false, value: 1 }]);
    expect(result.summary.find((row: { metric: string }) => row.metric === "podsPlaced").mean).toBe(12);
    expect(result.files).toContain("summary.csv");
  });

  it("checks every invariant with --check", async () => {
    const args = ["run", "scenario.yaml", "--check", "--quiet", "--out", "checked", "--replications", "1"];
    expect(await workspace.inProcess(...args)).toEqual({ code: 0, stdout: "", stderr: "" });
  });
});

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
    const { code, stdout, stderr } = await workspace.seatrial(
      "compare",
      "scenario.yaml",
      "--out",
      "compared",
      "--workers",
      "2",
      "--details",
      ...policies.flatMap((policy) => ["--policy", policy]),
    );
    expect(code).toBe(0);
    // This placement uses no randomness, so both replications are identical.
    expect(stderr).toMatch(/^warning: the policies differ by the same amount in every replication [^\n]*\n$/);
    for (const policy of ["WorstFit", "LeastMemory", "most-allocated"])
      expect(stdout).toMatch(new RegExp(`^${policy} +[23]\\b`, "m"));
    expect(
      stdout
        .match(/^Pending pods at the end( +0 ± 0 †)+$/gm)
        ?.join("")
        .match(/†/g),
    ).toHaveLength(3);
    expect(stdout.replace(/\s+/g, " ")).toContain(
      "† identical in all 2 replications: with 95 % confidence, fewer than 78 % of runs would differ",
    );
    expect(stdout).toMatch(/^Written to compared: manifest\.json, /m);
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
    const { code, stderr } = await workspace.seatrial(...args);
    expect({ code, written: workspace.has("refused") }).toEqual({ code: 2, written: false });
    expect(stderr).toMatch(/^mine\/broken\.ts: expected one policy as the default export .*found none$/m);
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
    const { code, stderr } = await workspace.seatrial(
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
      /^error in the policy file .*it's broken\.ts, policy Breaking, replication 0: .*the injected error$/m,
    );
    expect(workspace.list("failed")).toEqual(TABLES);
    expect(JSON.parse(workspace.read("failed/manifest.json")).cells).toMatchObject([
      { policy: "default", status: "done" },
      { policy: "Breaking", status: "failed" },
    ]);
    const command = /^repeat it with: (.*)$/m.exec(stderr)?.[1] ?? "";
    expect(command).toContain("--replication 0 --horizon 50s");
    const again = await workspace.runPrinted(`${command} --out repeated`);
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
      workspace.write(`${name}.yaml`, named.replace("  controlPlane: { mode: ideal }\n", failures));
      return `${name}.yaml`;
    });
    const options = ["--replications", "1", "--horizon", "50s", "--workers", "0"];
    const study = await workspace.seatrial("run", "throwing-study.yaml", ...options);
    const comparison = await workspace.seatrial(
      "compare",
      ...layouts,
      "--policy",
      "mine/throwing.ts",
      ...options,
    );
    for (const { code, stderr } of [study, comparison]) {
      expect(stderr).toMatch(/^error in the policy file .*throwing\.ts, variant .*the injected error$/m);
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
      "3000",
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
    expect(stderr).toMatch(/^Stopped after \d+ of 3000 runs; the partial results are in stopped\.$/m);
    expect(workspace.list("stopped")).toEqual([...TABLES, "unfinished"].sort());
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

describe("validate", () => {
  it("describes each valid file", async () => {
    const { code, stdout, stderr } = await workspace.inProcess("validate", "scenario.yaml", "pods.yaml");
    expect({ code, stderr }).toEqual({ code: 0, stderr: "" });
    expect(stdout).toMatch(
      /scenario\.yaml: valid \(scenario placement: 1 centre, 3 nodes, 1 object, 1 policy, 2 replications\)$/m,
    );
    expect(stdout).toMatch(/pods\.yaml: valid \(1 object\)$/m);
  });

  it("reports the errors of all files, as text and as JSON", async () => {
    workspace.write("bad/a.yaml", PLACEMENT.replace("replications: 2", "replications: 0"));
    workspace.write("bad/pods.yaml", deployment(-1));
    workspace.write(
      "bad/scheduler.yaml",
      "apiVersion: kubescheduler.config.k8s.io/v1\nkind: KubeSchedulerConfiguration\nprofiles:\n  - schedulerNam: x\n",
    );
    const args = ["validate", "bad/a.yaml", "bad/pods.yaml", "bad/scheduler.yaml"];
    const { code, stderr } = await workspace.seatrial(...args);
    expect(code).toBe(2);
    expect(stderr).toMatch(/^bad\/a\.yaml:7:17: spec\.replications: /m);
    expect(stderr).toMatch(/^bad\/pods\.yaml:6:13: spec\.replicas: /m);
    expect(stderr).toMatch(/^bad\/scheduler\.yaml:4:\d+: .*did you mean "schedulerName"\?$/m);
    const json = await workspace.inProcess(...args, "--json");
    expect(JSON.parse(json.stdout).length).toBeGreaterThanOrEqual(3);
    expect(json.code).toBe(2);
  });

  it("accepts a shipped scenario", async () => {
    const { code, stderr } = await workspace.inProcess(
      "validate",
      join(ROOT, "scenarios/node-failure-defaults/scenario.yaml"),
    );
    expect({ code, stderr }).toEqual({ code: 0, stderr: "" });
  });
});

describe("policies", () => {
  it("lists every built-in policy with its origin and rule", async () => {
    const { code, stdout } = await workspace.inProcess("policies");
    expect(code).toBe(0);
    for (const { name, origin, description } of POLICY_REGISTRY) {
      expect(stdout.split("\n")).toContainEqual(expect.stringMatching(new RegExp(`^${name} +${origin} +`)));
      expect(stdout).toContain(description);
    }
  });

  it("prints the list as JSON", async () => {
    const { stdout } = await workspace.inProcess("policies", "--json");
    expect(JSON.parse(stdout).map(({ name }: { name: string }) => name)).toEqual(
      POLICY_REGISTRY.map(({ name }) => name),
    );
  });
});

describe("the top-level command", () => {
  it("prints the version, and help with examples for the main commands", async () => {
    const { version } = JSON.parse(readFileSync(join(ROOT, "package.json"), "utf8"));
    expect(await workspace.seatrial("--version")).toEqual({ code: 0, stdout: `${version}\n`, stderr: "" });
    const help = await workspace.inProcess("--help");
    expect(help.stdout).toMatch(
      /Exit codes:\s+0 +success\s+1 +an objective was missed, or a check failed\s+2 +invalid input/,
    );
    for (const command of ["run", "compare", "plan", "validate", "policies", "schema"]) {
      const { code, stdout } = await workspace.inProcess(command, "--help");
      expect(code).toBe(0);
      expect(stdout).toMatch(/^Examples:$/m);
    }
  });

  it("prints the same help for a command loaded alone, and suggests a correction for a misspelt one", async () => {
    const listed = (await workspace.inProcess("--help")).stdout.split("Examples:")[0] ?? "";
    const names = [...listed.matchAll(/^ {2}([a-z]+) /gm)].map(([, name]) => name ?? "");
    expect(names.length).toBeGreaterThan(15);
    for (const name of names.filter((one) => one !== "help")) {
      const alone = await workspace.inProcess(name, "--help");
      expect(alone.stdout).toContain(`Usage: seatrial ${name} `);
      expect(alone).toEqual(await workspace.inProcess("help", name));
    }
    const misspelt = await workspace.seatrial("compar");
    expect(misspelt.code).toBe(2);
    expect(misspelt.stderr).toContain("Did you mean compare?");
  });
});
