/**
 * Tests that each kind of experiment can be killed and resumed, or split into shards and merged. The result
 * files must be byte-identical to those of an uninterrupted run.
 */
import { cpSync, existsSync, mkdirSync, readFileSync, statSync, truncateSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { readRecords } from "../../../src/experiments/runner/records.ts";
import { deployment, Workspace } from "./harness.ts";

function scenario(name: string, centres: readonly string[], more = ""): string {
  const pools = 'nodePools: [{ name: w, count: 2, allocatable: { cpu: "4", memory: 8Gi } }]';
  return `# What does ${name} survive?
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: ${name} }
spec:
  replications: 2
  horizon: 2m
  controlPlane: { managed: true }
  policies: [default, BestFit]
  topology: { sites: [{ name: m, centres: [${centres.map((centre) => `{ name: ${centre}, ${pools} }`).join(", ")}] }] }
  workload: { manifests: [pods.yaml] }
  failures: [{ name: node-lost, kind: power, scope: { node: a-w-0 }, at: 30s, for: 1m }]
  ${more}
`;
}

const ETCD = `apiVersion: seatrial.dev/v1alpha1
kind: EtcdStudy
metadata: { name: timers }
spec:
  replications: 2
  horizon: 25s
  network: { centres: [a, b, c] }
  members: { a: 1, b: 1, c: 1 }
  clients: [{ name: writer, centre: a, pause: 200ms }]
  events: [{ name: crash, kind: crash, scope: { leader: true }, at: 12s }]
  vary: { spec.etcd.electionTimeout: [500ms, 4s] }
  objectives: [{ metric: timeToWrite, atMost: 3s }]
`;

const STUDY = `apiVersion: seatrial.dev/v1alpha1
kind: Study
metadata: { name: nodes }
spec:
  base: one.yaml
  replications: 2
  vary: { "spec.topology.sites[m].centres[a].nodePools[w].count": [2, 1] }
  primary: { metric: podsPending }
  objectives: [{ metric: podsPendingAtEnd, atMost: 0 }]
`;

const workspace = new Workspace();
const pathOf = (path: string): string => join(workspace.folder, path);
const runsIn = (journal: string): number => (existsSync(journal) ? [...readRecords(journal)].length : 0);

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
  {
    kind: "compare",
    words: ["compare", "one.yaml", "--events", "--no-challenge"],
    code: 0,
    missed: undefined,
  },
  {
    kind: "etcd",
    words: ["etcd", "etcd.yaml"],
    code: 1,
    missed: /^\S*4s .*missed$/m,
  },
  {
    kind: "study",
    words: ["run", "study.yaml", "--no-challenge"],
    code: 1,
    missed: /count=1, default: podsPendingAtEnd/,
  },
  {
    kind: "layouts",
    words: ["compare", "one.yaml", "two.yaml", "--objectives", "--no-challenge"],
    code: 1,
    missed: /^two .*missed$/m,
  },
])("$kind", ({ kind, words, code, missed }) => {
  const run = (out: string, ...more: string[]) =>
    workspace.inFolder(...words, "--out", `out-${kind}/${out}`, ...more);
  const texts = (out: string): Record<string, string> => workspace.texts(`out-${kind}/${out}`);
  const journal = (out: string): string => pathOf(`out-${kind}/${out}/unfinished/runs.bin`);
  const copyKilled = (out: string): void =>
    cpSync(pathOf(`out-${kind}/killed`), pathOf(`out-${kind}/${out}`), { recursive: true });
  let whole: string;

  beforeAll(async () => {
    const undisturbed = await workspace.observed([...words, "--out", `out-${kind}/whole`], () => {
      if (workspace.has(`out-${kind}/killed`) || runsIn(journal("whole")) < 2) return;
      // A kill at this moment would leave these files, and a lock that no process holds.
      const filter = (path: string): boolean => !path.includes(".seatrial-lock-");
      cpSync(pathOf(`out-${kind}/whole`), pathOf(`out-${kind}/killed`), { recursive: true, filter });
    });
    expect(undisturbed.code, undisturbed.stderr).toBe(code);
    expect(workspace.list(`out-${kind}/killed`)).toEqual(["unfinished"]);
    whole = undisturbed.stdout;
  });

  it("reports the objectives that a variant misses", () => {
    if (missed === undefined) expect(texts("whole")).not.toHaveProperty(["objectives.csv"]);
    else {
      expect(whole).toMatch(missed);
      expect(texts("whole")["objectives.csv"]).toMatch(
        /,true(,\d*){3},[\w-]*,\n.*,false(,\d*){3},[\w-]*,\n$/s,
      );
    }
  });

  it("is resumed after a kill, even if the kill cut a record short", async () => {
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
    const merged = await workspace.inFolder("merge", `out-${kind}/shards`, "--out", `out-${kind}/merged`);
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

it("resumes a process that was ended by SIGKILL while its worker was running", async () => {
  const args = ["compare", "one.yaml", "--replications=8", "--no-challenge", "--quiet"];
  const { child, ended } = workspace.start(...args, "--workers=1", "--out=sigkill");
  while (runsIn(pathOf("sigkill/unfinished/runs.bin")) < 2 && child.exitCode === null)
    await new Promise((resolve) => setTimeout(resolve, 5));
  child.kill("SIGKILL");
  await ended;
  expect(workspace.list("sigkill")).toEqual([expect.stringMatching(/^\.seatrial-lock-/), "unfinished"]);
  await workspace.inFolder(...args, "--resume", "--out=sigkill");
  await workspace.inFolder(...args, "--out=undisturbed");
  expect(workspace.texts("sigkill")).toEqual(workspace.texts("undisturbed"));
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
    const { code, stderr } = await workspace.inFolder("merge", "killed", "left");
    expect([code, stderr.match(/shard \d of 4/g)]).toEqual([
      2,
      ["shard 2 of 4", "shard 3 of 4", "shard 4 of 4"],
    ]);
    expect(stderr).toMatchSnapshot();
  });

  it("refuses a damaged shard, and shards of different inputs", async () => {
    const shard = (index: number, ...more: string[]) =>
      workspace.inProcess(
        "run",
        "etcd.yaml",
        "--replications=1",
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
