/** Imports logs in the Standard Workload Format, and compares their replay with calculations by hand. */
import { afterAll, describe, expect, it } from "vitest";
import { RandomStreams } from "../../../src/engine/random.ts";
import { Workspace } from "./harness.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());

type Logged = readonly [at: number, run: number, processors: number, requested?: number, user?: number];

/** Jobs are numbered from 11. */
async function importLog(header: string, jobs: readonly Logged[], ...flags: string[]) {
  const lines = jobs.map(
    ([at, run, processors, requested = run, user = 1], index) =>
      `${index + 11} ${at} -1 ${run} ${processors} -1 1048576 -1 ${requested} -1 1 ${user} 1 -1 1 -1 -1 -1`,
  );
  workspace.write("jobs.swf", [header, ...lines].join("\n"));
  return workspace.inFolder("import", "swf", "jobs.swf", "--out", "log", "--force", ...flags);
}

function edit(file: string, change: (text: string) => string): void {
  workspace.write(`log/${file}`, change(workspace.read(`log/${file}`)));
}

/** Returns the columns of jobs.csv, with one line for each row and numbers rounded to whole ones. */
async function replay(command: string[], ...columns: string[]): Promise<string[]> {
  const { code, stderr } = await workspace.inFolder(...command, "log", "--workers", "0", "--out", "out");
  expect({ code, stderr }).toEqual({ code: 0, stderr: "" });
  const [header = [], ...rows] = workspace
    .read("out/jobs.csv")
    .trim()
    .split("\n")
    .map((line) => line.split(","));
  const rounded = (cell = ""): string => (/^\d+\.\d+$/.test(cell) ? Number(cell).toFixed(0) : cell);
  return rows.map((row) => columns.map((name) => rounded(row[header.indexOf(name)])).join(" "));
}

describe("the machine of an imported log", () => {
  it.each([
    ["; MaxProcs: 16", [], "16 x 1"],
    ["; MaxNodes: 16", [], "16 x 1"],
    ["; MaxNodes: 4\n; MaxProcs: 16", [], "4 x 4"],
    ["; MaxNodes: 5\n; MaxProcs: 16", [], "16 x 1"],
    ["; MaxProcs: 16", ["--nodes", "1"], "1 x 16"],
    ["; MaxProcs: 16", ["--cpu", "8"], "2 x 8"],
    ["; MaxProcs: 16", ["--nodes", "3"], "3 x 6, with a warning"],
    ["", ["--cpu", "2"], "8 x 2, with a warning"],
  ])("with the header %j and the flags %j is %s", async (header, flags, expected) => {
    const { stderr } = await importLog(header, [[0, 1, 16]], ...flags);
    const [, nodes, cpu] = /count: (\d+).*cpu: "(\d+)"/.exec(workspace.read("log/scenario.yaml")) ?? [];
    expect(`${nodes} x ${cpu}${stderr === "" ? "" : ", with a warning"}`).toBe(expected);
  });

  it("leaves out the jobs that need more processors or memory than it has, and counts them", async () => {
    const jobs: Logged[] = [5, 4, 2].map((processors) => [0, 10, processors]);
    expect((await importLog("; MaxProcs: 4", jobs)).stderr).toContain("machine is left out (1 row)");
    const small = await importLog("; MaxProcs: 4", jobs, "--cpu", "2", "--memory", "1Gi");
    expect(small.stderr).toContain("machine is left out (2 rows)");
  });
});

describe("the replay of a log", () => {
  it("plans with the requested times unless EASY gets the actual ones, and measures each user", async () => {
    await importLog("; MaxProcs: 8", [
      [0, 1000, 4],
      [10, 100, 8, 100, 2],
      [20, 50, 4, 5000],
    ]);
    edit("scenario.yaml", (text) => text.replace("    - ShortestJobFirst\n", "").replace("# - {", "- {"));
    expect(await replay(["compare"], "policy", "job", "user", "startedSeconds", "endedSeconds")).toEqual([
      ...["Fcfs 11 1 0 1000", "Fcfs 12 2 1000 1100", "Fcfs 13 1 1100 1150"],
      ...["EasyBackfill 11 1 0 1000", "EasyBackfill 12 2 1000 1100", "EasyBackfill 13 1 1100 1150"],
      ...["EasyExact 11 1 0 1000", "EasyExact 12 2 1000 1100", "EasyExact 13 1 20 70"],
    ]);
    const metrics = workspace.read("out/replications.csv");
    expect(metrics).toContain("Fcfs,0,jobWaitMean,cluster,690,");
    expect(metrics).toContain("Fcfs,0,jobWaitMean,user/1,540,");
    // The users' slowdowns are 1 and 10.9, and Jain's index is 11.9² / (2 × 119.81).
    expect(metrics).toMatch(/EasyExact,0,fairness,cluster,0\.5909/);
  });

  it("starts every job at the same time on any shape of nodes", async () => {
    const random = new RandomStreams("shapes").counted("jobs");
    const below = (limit: number, job: number, field: number) =>
      Math.floor(random.uniform(job, field) * limit);
    // Times are multiples of 10 s, so that many jobs arrive and end at the same instant.
    const jobs = Array.from(
      { length: 40 },
      (_, job): Logged => [
        10 * below(40, job, 0),
        10 * below(8, job, 1),
        1 + below(6, job, 2),
        10 * below(9, job, 3),
      ],
    );
    const starts: string[][] = [];
    for (const nodes of ["1", "2", "6"]) {
      await importLog("; MaxProcs: 6", jobs, "--nodes", nodes);
      starts.push(await replay(["compare"], "policy", "job", "startedSeconds", "state"));
    }
    expect(starts[0]?.filter((row) => row.endsWith("succeeded"))).toHaveLength(3 * 40);
    expect(starts.slice(1)).toEqual([starts[0], starts[0]]);
  });

  it("keeps the pods of a table without the column job apart", async () => {
    await importLog("; MaxProcs: 1", [[0, 10, 1]]);
    edit("tasks.csv", () => "at_seconds,seconds,pods,cpu_milli,memory_mib,priority\n0,10,2,1000,0,0\n");
    edit("scenario.yaml", (text) => text.replace(", requeue: true", ""));
    expect(await replay(["run"], "pods", "endedSeconds")).toEqual(["1 10", "1 20"]);
  });
});

describe("a log that starts late", () => {
  const DAY = 86_400;
  const jobs = [0, 1, 2 * DAY].map((after): Logged => [504 * DAY + after, 3600, 4]);

  it("keeps its times, counts --span from its first job, and measures nothing before it", async () => {
    await importLog("; MaxProcs: 4", jobs, "--span", "1d");
    expect(await replay(["run"], "submittedSeconds")).toEqual(["43545600", "43545601"]);
    expect(workspace.read("out/replications.csv")).toMatch(/,utilisation,[^,]*cpu,(1,|0\.99)/);
  });

  it("says when it starts if no job is selected", async () => {
    const { code, stderr } = await importLog("; MaxProcs: 4", jobs, "--from", "1d", "--span", "1d");
    expect([code, stderr]).toEqual([2, expect.stringContaining("arrive from 504d to 506d")]);
  });
});

it("validates the scenario of a folder without loading its policy files", async () => {
  await importLog("; MaxProcs: 1", [[0, 10, 1]]);
  workspace.write("log/mine.ts", 'throw new Error("it was loaded");');
  edit("scenario.yaml", (text) => text.replace("- Fcfs", "- { name: Mine, file: mine.ts }"));
  const { code, stdout, stderr } = await workspace.inFolder("validate", "log");
  expect({ code, stderr }).toEqual({ code: 0, stderr: "" });
  expect(stdout).toMatchSnapshot();
  expect((await workspace.inFolder("validate", "log/scenario.yaml")).stderr).toContain("it was loaded");
});

it("leads a comparison with the policy that crashed", async () => {
  await importLog(
    "; MaxProcs: 1",
    Array.from({ length: 60 }, (_, job): Logged => [100 * job, 10, 1]),
  );
  // The error comes after the trial of the first pods.
  const rules = 'name: "Mine", create: (c) => ({ hold: () => (c.now() > 5e9 ? [].x.y : undefined) })';
  workspace.write(
    "mine.js",
    `import { definePolicy } from "seatrial"; export default definePolicy({ ${rules} });`,
  );
  const { stdout } = await workspace.inFolder(
    "compare",
    "log",
    "--policy",
    "Fcfs",
    "--policy",
    "mine.js",
    "--workers",
    "0",
  );
  expect(stdout).toMatch(/^WARN +The run of Mine ended in an error: .*Only Fcfs has results/s);
});

describe("a job that loses a pod", () => {
  const COLUMNS = ["job", "submittedSeconds", "startedSeconds", "endedSeconds", "state", "requeues"];

  function addFailure(at: string, lasting: string): void {
    const scope = "{ node: centre-machine-0 }";
    const failure = `  failures: [{ name: lost, kind: power, scope: ${scope}, at: ${at}, for: ${lasting} }]\n`;
    edit("scenario.yaml", (text) => text.replace("mode: ideal", "mode: full\n    managed: true") + failure);
  }

  async function timesOf(): Promise<number[][]> {
    const rows = await replay(["run"], "startedSeconds", "endedSeconds", "requeues");
    return rows.map((row) => row.split(" ").map(Number));
  }

  it("runs again in full, even if its other pods have succeeded", async () => {
    await importLog("; MaxProcs: 4", [
      [0, 100, 3],
      [10, 500, 4],
    ]);
    addFailure("90s", "1h");
    const [[start = 0, ...first] = [], [lateStart = 0] = []] = await timesOf();
    // The node is marked as lost 40 to 55 s after its failure. It is repaired long after the horizon.
    expect(start).toBeGreaterThan(130);
    expect(start).toBeLessThan(146);
    expect(first).toEqual([expect.closeTo(start + 100, -0.5), 1]);
    expect(lateStart).toBeGreaterThan(3690);
  });

  it.each([
    [[], /lost its power at 50s, for 1h; 1 job was requeued\./g],
    [["--no-requeue"], /1 job of the log failed: .*? requeue: true\./g],
  ])("is mentioned once in a comparison of a log that is imported with %j", async (flags, expected) => {
    await importLog("; MaxProcs: 4", [[0, 5000, 3]], ...flags);
    addFailure("50s", "1h");
    const { stdout } = await workspace.inFolder("compare", "log", "--workers", "0");
    expect(stdout.replace(/\s+/g, " ").match(expected)).toHaveLength(1);
  });

  it("keeps its place in the queue", async () => {
    await importLog("; MaxProcs: 4", [
      [0, 1000, 3],
      [10, 30, 2],
    ]);
    addFailure("50s", "1h");
    const [[, end = 0, requeues] = [], [laterStart = 0] = []] = await timesOf();
    expect(requeues).toBe(1);
    expect(laterStart).toBeCloseTo(end, -0.5);
  });

  it("fails as a whole with --no-requeue, and frees its other nodes", async () => {
    const jobs: Logged[] = [
      [0, 1000, 4],
      [10, 30, 3],
    ];
    await importLog("; MaxProcs: 4", jobs, "--no-requeue");
    addFailure("50s", "1h");
    expect(await replay(["run"], "state", "requeues")).toEqual(["failed 0", "succeeded 0"]);
    expect((await timesOf())[1]?.[0]).toBeLessThan(110);
  });

  it("is requeued after a preemption, and keeps its submission time", async () => {
    await importLog("; MaxProcs: 4", [
      [0, 100, 4],
      [10, 30, 1],
    ]);
    edit("tasks.csv", (text) => text.replace(",0,12,", ",5,12,"));
    expect(await replay(["run", "--policy", "default"], ...COLUMNS)).toEqual([
      "11 0 40 140 succeeded 1",
      "12 10 10 40 succeeded 0",
    ]);
  });
});
