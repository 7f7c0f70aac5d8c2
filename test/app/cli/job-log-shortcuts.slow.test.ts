import { afterAll, expect, it } from "vitest";
import { openScenarioExperiment } from "../../../src/app/experiments/scenario-experiment.ts";
import { RandomStreams } from "../../../src/engine/random.ts";
import type { ExperimentInputOptions } from "../../../src/experiments/input/options.ts";
import { runPlan } from "../../../src/experiments/runner/runner.ts";
import { Workspace } from "./harness.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());

const HEADER = "; MaxProcs: 6";

/** Returns the flags that the import suggests. Times are multiples of 10 s, so that many events coincide. */
async function importLog(header: string, flags: readonly string[], widest = 7): Promise<string | undefined> {
  const random = new RandomStreams(header).stream("jobs");
  const jobs = Array.from({ length: 15 }, (_, job) => {
    const [at, run, requested] = [15, 8, 9].map((limit) => 10 * random.below(limit));
    return `${job} ${at} -1 ${run} ${1 + random.below(widest)} -1 1048576 -1 ${requested} -1 1 1`;
  });
  workspace.write("jobs.swf", [header, ...jobs].join("\n"));
  const { code, stdout } = await workspace.inFolder(
    "import",
    "swf",
    "jobs.swf",
    "--out",
    "log",
    "--force",
    ...flags,
  );
  expect(code).toBe(0);
  return /An import with (.*) runs faster/.exec(stdout)?.[1];
}

async function runs(options: ExperimentInputOptions = {}) {
  const file = `${workspace.folder}/log/scenario.yaml`;
  const { kind, setup, plan, head } = await openScenarioExperiment(
    file,
    { replications: 1, ...options },
    "all",
  );
  return kind.evaluate(setup, await runPlan(plan, { workers: 0 }), head).details.result.replications;
}

it.each([
  [HEADER, [], /^--nodes 1$/],
  [HEADER, ["--resample"], /^--nodes 1$/],
  [HEADER, ["--cpu", "2"], /^--nodes 1 --cpu 6$/],
  [HEADER, ["--nodes", "4"], /^--nodes 1 --cpu 8$/],
  ["", ["--cpu", "2"], /^--nodes 1 --cpu \d+$/],
])(
  "suggests flags that give the same waits for the header %j and the flags %j",
  async (header, flags, expected) => {
    const waits = async () => (await runs()).flatMap(({ jobs = [] }) => jobs.map((job) => job.waitUs));
    const suggested = (await importLog(header, flags)) ?? "";
    expect(suggested).toMatch(expected);
    const before = await waits();
    expect(before.some((waitUs) => waitUs > 0)).toBe(true);
    expect(await importLog(header, [...flags, ...suggested.split(" ")])).toBeUndefined();
    expect(await waits()).toEqual(before);
  },
);

it("suggests nothing if nodes can strand capacity, or if each job is one pod already", async () => {
  expect(await importLog(HEADER, ["--memory", "1Gi"])).toBeUndefined();
  expect(await importLog(HEADER, ["--cpu", "1500m"])).toBeUndefined();
  expect(await importLog(HEADER, [], 1)).toBeUndefined();
});

it("records the pods of a log only on request, or if something fails", async () => {
  const isRecorded = async (options?: ExperimentInputOptions) =>
    (await runs({ policy: ["Fcfs"], ...options })).some(({ recording }) => recording !== undefined);
  await importLog(HEADER, []);
  expect(await isRecorded()).toBe(false);
  expect(await isRecorded({ replication: 0 })).toBe(true);
  expect(await isRecorded({ playback: true })).toBe(true);
  const failure = "{ name: lost, kind: power, scope: { node: centre-machine-0 }, at: 50s, for: 1m }";
  const full = workspace.read("log/scenario.yaml").replace("mode: ideal", "mode: full\n    managed: true");
  workspace.write("log/scenario.yaml", `${full}  failures: [${failure}]\n`);
  expect(await isRecorded()).toBe(true);
});
