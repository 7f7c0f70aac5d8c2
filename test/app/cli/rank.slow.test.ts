/** Tests how `compare` ranks an imported trace: to the end of its jobs, with `--primary` and with `--until`. */
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { Workspace } from "./harness.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());

/** Each job is its submit time, its run time and its processors. */
const JOBS = [
  [0, 300, 4],
  [10, 120, 2],
  [20, 600, 3],
  [30, 90, 1],
  [40, 400, 4],
  [50, 240, 2],
];

beforeAll(async () => {
  const lines = JOBS.map(
    ([at = 0, run = 0, cpus = 0]) => `t,1,j,1,Terminated,${at},${at + run},${100 * cpus},0\n`,
  );
  workspace.write("jobs.csv", lines.join(""));
  await workspace.inFolder(
    "import",
    "alibaba-2018",
    "jobs.csv",
    "--cpu",
    "4",
    "--nodes",
    "2",
    "--out",
    "trace",
  );
});

const compare = (...args: string[]) =>
  workspace.inFolder("compare", "trace", "--policy", "default", "--policy", "EasyBackfill", ...args);
const quickly = (...args: string[]) => compare("--replications", "2", ...args);

describe("a comparison on an imported trace", () => {
  it("runs until the jobs have finished, is ranked by their wait, and names the file", async () => {
    const { answer, summary } = JSON.parse((await quickly("--json", "--out", "whole")).stdout);
    expect(workspace.read("whole/report.html")).toContain("Each policy had 2 runs of up to ");
    expect(answer.rankings[0]).toMatchObject({ metric: "jobWaitMean", of: "cluster" });
    expect(answer.verdict.headline).toContain("mean Job waiting time");
    expect(answer.question).toContain("jobs.csv");
    expect(summary.filter(({ censored }: { censored: number }) => censored > 0)).toEqual([]);
  });

  it("warns at the import of tasks that fit no node", async () => {
    workspace.write("large.csv", "t,1,j,1,Terminated,1,60,200,1\n");
    const { stderr } = await workspace.inFolder(
      "import",
      "alibaba-2018",
      "large.csv",
      "--cpu",
      "1",
      "--out",
      "big",
    );
    expect(stderr).toContain("1 task");
    expect(stderr).toMatchSnapshot();
  });
});

describe("--primary", () => {
  it("decides the headline, the report and the command that repeats the comparison", async () => {
    const { stdout } = await quickly("--primary", "makespan", "--out", "span");
    const [headline = ""] = stdout.split("\n");
    expect(headline).toContain("makespan");
    expect(workspace.read("span/report.html")).toContain(headline);
    expect(JSON.parse(workspace.read("span/manifest.json")).inputs.command).toContain("--primary makespan");
  });

  it.each([
    ["makspan", '"makespan"'],
    ["makespan:namespace/a", "cluster"],
    ["utilisation:resource/cpus", '"resource/cpu"'],
    ["fairness", "fairness"],
  ])("refuses %s", async (metric, named) => {
    const { code, stderr } = await quickly("--primary", metric);
    expect(stderr).toContain(named);
    expect(stderr).toMatchSnapshot();
    expect(code).toBe(2);
  });
});

describe("--until", () => {
  it("adds replications, and gives the files of that number, also on a worker", async () => {
    await quickly("--until", "20%", "--workers", "1", "--out", "until");
    expect(JSON.parse(workspace.read("until/manifest.json")).replications).toBe(20);
    await compare("--replications", "20", "--out", "fixed");
    for (const file of ["summary.csv", "replications.csv", "pods.csv"])
      expect(workspace.read(`until/${file}`)).toBe(workspace.read(`fixed/${file}`));
  });

  it("refuses a number that lacks its percent sign", async () => {
    const { code, stderr } = await quickly("--until", "5");
    expect([code, stderr]).toEqual([2, expect.stringContaining("below 100%")]);
  });

  it("needs two policies", async () => {
    const { code, stderr } = await workspace.inFolder(
      "compare",
      "trace",
      "--policy",
      "default",
      "--until",
      "5%",
    );
    expect([code, stderr]).toEqual([2, expect.stringMatching(/^--until: .* 1\n$/)]);
    expect(stderr).toMatchSnapshot();
  });
});
