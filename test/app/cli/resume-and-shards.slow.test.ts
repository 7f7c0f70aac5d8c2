/**
 * Tests that each kind of experiment can be killed and resumed, or split into shards and merged. The result
 * files must be byte-identical to those of an uninterrupted run.
 */
import { cpSync, mkdirSync, readFileSync, statSync, truncateSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { readRecords } from "../../../src/experiments/runner/records.js";
import { deployment, Workspace } from "./harness.js";

function scenario(name: string, centres: readonly string[], more = ""): string {
  const pools = 'nodePools: [{ name: w, count: 2, allocatable: { cpu: "4", memory: 8Gi } }]';
  return `# What does ${name} survive?
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: ${name} }
spec:
  replications: 5
  horizon: 4m
  policies: [default, BestFit]
  topology: { sites: [{ name: m, centres: [${centres.map((centre) => `{ name: ${centre}, ${pools} }`).join(", ")}] }] }
  workload: { manifests: [pods.yaml] }
  failures: [{ name: node-lost, kind: power, scope: { node: a-w-0 }, at: 1m, for: 1m }]
  ${more}
`;
}

const ETCD = `apiVersion: seatrial.dev/v1alpha1
kind: EtcdStudy
metadata: { name: timers }
spec:
  replications: 5
  horizon: 25s
  network: { centres: [a, b, c] }
  members: { a: 1, b: 1, c: 1 }
  clients: [{ name: writer, centre: a, pause: 100ms }]
  events: [{ name: crash, kind: crash, scope: { leader: true }, at: 12s }]
  vary: { spec.etcd.electionTimeout: [500ms, 4s] }
  objectives: [{ metric: timeToWrite, atMost: 3s }]
`;

const STUDY = `apiVersion: seatrial.dev/v1alpha1
kind: Study
metadata: { name: nodes }
spec:
  base: one.yaml
  replications: 3
  vary: { "spec.topology.sites[m].centres[a].nodePools[w].count": [2, 1] }
  primary: { metric: podsPending }
  objectives: [{ metric: podsPendingAtEnd, atMost: 0 }]
`;

const workspace = new Workspace();
const pathOf = (path: string): string => join(workspace.folder, path);

beforeAll(() => {
  workspace.write("pods.yaml", deployment(6));
  workspace.write("one.yaml", scenario("one", ["a"], "objectives: [{ metric: podsPlaced, atLeast: 0 }]"));
  workspace.write(
    "two.yaml",
    scenario("two", ["a", "b"], "objectives: [{ metric: podsPlaced, atLeast: 999 }]"),
  );
  workspace.write("etcd.yaml", ETCD);
  workspace.write("study.yaml", STUDY);
});
afterAll(() => workspace.remove());

describe.each([
  { kind: "compare", words: ["compare", "one.yaml", "--events"], code: 0, missed: undefined },
  {
    kind: "etcd",
    words: ["etcd", "etcd.yaml"],
    code: 1,
    missed: "electionTimeout=4s: timeToWrite of event/crash",
  },
  { kind: "study", words: ["run", "study.yaml"], code: 1, missed: "count=1, default: podsPendingAtEnd" },
  {
    kind: "layouts",
    words: ["compare", "one.yaml", "two.yaml", "--objectives"],
    code: 1,
    missed: "two, node-lost: podsPlaced",
  },
])("$kind", ({ kind, words, code, missed }) => {
  const run = (out: string, ...more: string[]) =>
    workspace.inProcess(...words, "--workers", "0", "--out", `out-${kind}/${out}`, ...more);
  const texts = (out: string): Record<string, string> => workspace.texts(`out-${kind}/${out}`);
  const journal = (out: string): string => pathOf(`out-${kind}/${out}/unfinished/runs.bin`);
  const copyKilled = (out: string): void =>
    cpSync(pathOf(`out-${kind}/killed`), pathOf(`out-${kind}/${out}`), { recursive: true });
  let whole: string;

  beforeAll(async () => {
    const undisturbed = await run("whole");
    expect(undisturbed.code, undisturbed.stderr).toBe(code);
    whole = undisturbed.stdout;
    const files = words.map((word) => (workspace.has(word) ? pathOf(word) : word));
    const { child, ended } = workspace.start(...files, "--workers", "1", "--out", `out-${kind}/killed`);
    const hasRuns = (): boolean =>
      workspace.has(`out-${kind}/killed/unfinished/runs.bin`) &&
      [...readRecords(journal("killed"))].length >= 2;
    while (!hasRuns() && child.exitCode === null) await new Promise((resolve) => setTimeout(resolve, 1));
    child.kill("SIGKILL");
    await ended;
    expect(workspace.list(`out-${kind}/killed`)).toEqual([
      expect.stringMatching(/^\.seatrial-lock-/),
      "unfinished",
    ]);
  }, 120_000);

  it("reports the objectives that a variant misses", () => {
    if (missed === undefined) expect(texts("whole")).not.toHaveProperty(["objectives.csv"]);
    else {
      expect(whole).toContain(`MISSED  ${missed}`);
      expect(texts("whole")["objectives.csv"]).toMatch(
        /,true(,\d*){3},[\w-]*,\n.*,false(,\d*){3},[\w-]*,\n$/s,
      );
    }
  });

  it("is resumed after SIGKILL, even if the kill cut a record short", async () => {
    copyKilled("resumed");
    truncateSync(journal("resumed"), statSync(journal("resumed")).size - 7);
    expect((await run("resumed", "--resume", "--quiet")).code).toBe(code);
    expect(texts("resumed")).toEqual(texts("whole"));
  });

  it("refuses to resume with a changed file or option, and keeps the journal", async () => {
    copyKilled("changed");
    const file = words[1] ?? "";
    const text = workspace.read(file);
    workspace.write(file, `${text}# edited\n`);
    const edited = await run("changed", "--resume");
    workspace.write(file, text);
    expect(edited).toMatchObject({ code: 2, stderr: expect.stringContaining(`(changed: ${file}`) });
    const reseeded = await run("changed", "--resume", "--seed", "other");
    expect(reseeded).toMatchObject({ code: 2, stderr: expect.stringContaining("(changed: --seed)") });
    expect(readFileSync(journal("changed"))).toEqual(readFileSync(journal("killed")));
  });

  it("is merged from three shards", async () => {
    for (const shard of [1, 2, 3]) {
      const ended = await run(`shards/shard-${shard}-of-3`, "--shard", `${shard}/3`, "--quiet");
      expect(ended).toMatchObject({ code: 0, stderr: "" });
    }
    // Rerunning a finished shard must succeed, because a batch system may restart it.
    expect((await run("shards/shard-2-of-3", "--shard", "2/3", "--resume", "--quiet")).code).toBe(0);
    const merged = await workspace.inProcess("merge", `out-${kind}/shards`, "--out", `out-${kind}/merged`);
    expect(merged.code, merged.stderr).toBe(code);
    expect(merged.stdout.replaceAll(`out-${kind}/merged`, `out-${kind}/whole`)).toBe(whole);
    expect(texts("merged")).toEqual(texts("whole"));
  });

  it("becomes a batch job that runs its shards", async () => {
    const files = words.filter((word) => word.endsWith(".yaml"));
    const { stdout } = await workspace.inProcess("job", ...files, "--parts", "3");
    const mounted = files.map((file) => `/study/${file}`).join(" ");
    expect(stdout.replace(/\s+/g, " ")).toContain(`${words[0]} ${mounted} --shard "$part/3" --resume`);
  });
});

describe("merge", () => {
  it("names every shard that has not finished or not started", async () => {
    await workspace.inFolder(
      "run",
      "etcd.yaml",
      "--replications=1",
      "--shard=1/4",
      "--out=left/shard-1-of-4",
    );
    // A killed shard leaves its journal, and one that is stopped before its first run leaves an empty folder.
    workspace.write("killed/unfinished/study.json", JSON.stringify({ seatrial: "1.0.0", shard: "2/4" }));
    mkdirSync(pathOf("left/shard-3-of-4"));
    const advice = "if it was stopped, submit it again or repeat its command with --resume";
    expect(await workspace.inFolder("merge", "killed", "left")).toMatchObject({
      code: 2,
      stderr: `killed: shard 2 of 4 has not finished; ${advice}
left/shard-3-of-4: shard 3 of 4 has not finished; ${advice}
shard 4 of 4: expected its results, but they are missing
`,
    });
  });

  it("refuses a damaged shard, and shards of different inputs", async () => {
    const shard = (index: number, ...more: string[]) =>
      workspace.inProcess(
        "run",
        "etcd.yaml",
        "--replications=1",
        "--workers=0",
        `--shard=${index}/2`,
        "--out",
        `mixed/shard-${index}-of-2`,
        ...more,
      );
    const merge = () => workspace.inProcess("merge", "mixed", "--out", "mixed/all");
    await shard(1);
    await shard(2, "--seed", "other");
    expect(await merge()).toMatchObject({ code: 2, stderr: expect.stringContaining("(different: --seed)") });
    await shard(2);
    const runs = pathOf("mixed/shard-2-of-2/runs.bin");
    const bytes = readFileSync(runs);
    writeFileSync(runs, bytes.fill(0, bytes.length - 20));
    expect(await merge()).toMatchObject({ code: 2, stderr: expect.stringContaining("missing or damaged") });
  });
});
