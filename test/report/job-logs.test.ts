/** Tests the first screen and the charts of a workload of jobs. */
import { describe, expect, it } from "vitest";
import { measurement } from "../../src/base/metrics/metric-table.ts";
import type { JobRow, Randomness } from "../../src/base/metrics/replication.ts";
import { randomnessOf } from "../../src/cluster/results/randomness.ts";
import { RandomStreams } from "../../src/engine/random.ts";
import { constantWarnings, summarise } from "../../src/experiments/statistics/summary.ts";
import { policyComparisonTable } from "../../src/report/comparison/policy-columns.ts";
import { ganttChart } from "../../src/report/data/gantt.ts";
import { ganttLayout } from "../../src/report/data/gantt-layout.ts";
import type { RunReportInput } from "../../src/report/data/run.ts";
import { summaryOf } from "../../src/report/summary/summary.ts";
import { failureModel, modelWith, partly, runFacts, seconds } from "../hand-made.ts";
import { inputOf, type Run, runOf } from "./hand-made-runs.ts";

/** A run in which the users ann and bob have these mean waits. */
function logRun(policy: string, [ann = 0, bob = 0]: number[], randomness: Randomness = "none", nth = 0): Run {
  const wait = (ann + bob) / 2;
  const metrics = [
    measurement("jobWaitMean", "cluster", wait),
    measurement("jobSlowdown", "cluster", wait / 100),
    measurement("fairness", "cluster", (2 * wait * wait) / (ann * ann + bob * bob)),
    measurement("jobWaitMean", "user/ann", ann),
    measurement("jobWaitMean", "user/bob", bob),
  ];
  return runOf(nth, [], { policy, metrics, facts: runFacts({ randomness }) });
}

function answerTo(metric: string, ...runs: Run[]) {
  const summary = summaryOf(inputOf(runs, [], { declaredMetrics: [{ metric, of: "cluster" }] }));
  return { ...summary.verdict, table: policyComparisonTable(summary) };
}

describe("a comparison on a job log", () => {
  it("lets a small difference decide if nothing is random, and shows the published figures", () => {
    const { text, table } = answerTo("jobSlowdown", logRun("a", [2000, 6000]), logRun("b", [1900, 5700]));
    expect(text).toBe("Choose b: it has a 5 % lower mean Job slowdown than a.");
    expect(table?.columns.map(({ cells }) => cells.map((cell) => cell.text))).toEqual([
      ["38", "40"],
      // These runs have not measured the nodes in use.
      ["–", "–"],
      ["1h 03m 20s", "1h 06m 40s"],
      ["0.8", "0.8"],
      ["1h 35m (user bob)", "1h 40m (user bob)"],
    ]);
    expect(table?.columns.map(({ title }) => title)).toMatchSnapshot();
    expect(table?.notes.join(" ")).toMatch(/exact for this workload.*--resample/);
  });

  it.each([
    ["one policy is random", [logRun("a", [20, 60]), logRun("b", [19, 57], "cluster")]],
    [
      "runs differ for an unknown reason",
      [
        logRun("a", [20, 60]),
        logRun("b", [19, 57]),
        logRun("a", [20, 60], "none", 1),
        logRun("b", [25, 57], "none", 1),
      ],
    ],
  ])("neither claims exactness nor chooses if %s", (_, runs) => {
    const { text, table } = answerTo("jobSlowdown", ...runs);
    expect(`${text} ${table?.notes}`).not.toMatch(/exact|Choose/);
  });

  it("names the largest cost of its choice, and not the first", () => {
    const run = (policy: string, fairness: number, wait: number, slowdown: number): Run => ({
      ...logRun(policy, []),
      metrics: [
        measurement("fairness", "cluster", fairness),
        measurement("jobWaitMean", "cluster", wait),
        measurement("jobSlowdown", "cluster", slowdown),
      ],
    });
    expect(
      answerTo("fairness", run("easy", 0.17, 8200, 118), run("narrow", 0.09, 8000, 36)).headline,
    ).toMatch(/^Choose easy: .*, but its mean Job slowdown is 118 instead of 36\.$/);
  });

  it("names the price of fairness against the quickest policy, even if that is not the baseline", () => {
    const runs = [logRun("slow", [1000, 20_000]), logRun("easy", [200, 4000]), logRun("mine", [3000, 3000])];
    const { headline } = answerTo("fairness", ...runs);
    expect(headline).toMatch(/^Choose mine: .* 50m.* 35m with easy/);
    expect(headline).toMatchSnapshot();
  });

  it.each(["none", "cluster"] as const)(
    "does not recommend fairness by which all wait longer (random: %s)",
    (random) => {
      const runs = [logRun("easy", [200, 4000], random), logRun("mine", [9000, 9000], random)];
      const { status, text } = answerTo("fairness", ...runs);
      expect(status).toBe("warn");
      expect(text).toMatch(/^mine .* 2h 30m.* not recommended/);
    },
  );

  it("does not recommend the fairest if a policy other than the quickest serves its worst user better", () => {
    const runs = [logRun("fcfs", [5000, 5000]), logRun("easy", [3000, 4000]), logRun("greedy", [0, 6000])];
    expect(answerTo("fairness", ...runs).text).toMatch(/^fcfs has .* 58m 20s with easy\..* not recommended/);
  });

  it("does not recommend a policy that knows the actual run times", () => {
    const runs = [logRun("easy", [2000, 6000]), logRun("exact", [1000, 3000])];
    const verdictWith = (clairvoyant: string) =>
      summaryOf(inputOf(runs, [], { clairvoyantPolicies: [clairvoyant] })).verdict;
    const [winning, losing] = [verdictWith("exact"), verdictWith("easy")];
    expect(winning).toMatchObject({
      status: "warn",
      sentences: [expect.stringMatching(/^Consider exact/), expect.stringMatching(/^exact /)],
    });
    expect(losing.sentences).toEqual([
      expect.stringMatching(/^Choose exact/),
      expect.stringMatching(/^easy /),
    ]);
    expect(winning.sentences[1]).toMatchSnapshot();
  });

  it("warns of replaying the same pods only if the arrivals are not random", () => {
    const warnings = (randomness: Randomness): string[] => {
      const runs = [0, 1].flatMap((nth) => [
        logRun("a", [2, 6], randomness, nth),
        logRun("b", [1, 5], randomness, nth),
      ]);
      const { comparison, rows } = summarise(["a", "b"], runs);
      return constantWarnings(comparison, rows, runs);
    };
    expect([warnings("cluster").length, warnings("arrivals").length]).toEqual([1, 0]);
  });
});

it("leads a single run of a job log with its waits", () => {
  const sentences = answerTo("jobSlowdown", logRun("easy", [2000, 6000])).sentences.slice(0, 3);
  expect(sentences).toEqual(
    [/easy.* 1h 06m 40s .* 40\b/, /0\.8.* 2 users.* bob .*1h 40m/, /exact/].map((values) =>
      expect.stringMatching(values),
    ),
  );
  expect(sentences).toMatchSnapshot();
});

describe("the randomness of a run", () => {
  it.each([
    ["lease/phase", "none"],
    ["scheduler/ties/default-scheduler", "cluster"],
    ["policies/mine", "cluster"],
    ["arrival-class/log", "arrivals"],
  ])("follows from the streams that were read: %s gives %s", (address, expected) => {
    const streams = new RandomStreams("1");
    streams.counted("arrival-gap/unread");
    streams.counted(address).uniform(0);
    expect(randomnessOf(modelWith({ failures: [], actors: [] }), streams.used())).toBe(expected);
  });

  it("includes the heartbeats if something fails", () => {
    const model = modelWith({ failures: [failureModel("power", [])], actors: [] });
    expect(randomnessOf(model, ["lease/phase"])).toBe("cluster");
  });
});

describe("the Gantt chart", () => {
  type Attempt = [start: number, end: number | null, nodes: string];

  function job(name: string, cpuCores: number, submitted: number, ...attempts: Attempt[]): JobRow {
    const end = attempts.at(-1)?.[1] ?? null;
    return partly<JobRow>({
      ...{ job: name, namespace: "default", user: null, cpuCores, submittedUs: seconds(submitted) },
      endedUs: end && seconds(end),
      runTimeUs: null,
      requeues: attempts.length - 1,
      state: end === null ? "waiting" : "succeeded",
      attempts: attempts.map(([from, to, nodes]) => ({
        startUs: seconds(from),
        endUs: to && seconds(to),
        nodes: [...nodes],
      })),
    });
  }

  function chartOf(jobs: JobRow[], cpuCores = 1, jobsMax?: number) {
    const runs = [
      partly<RunReportInput["runs"][number]>({ policy: "p", jobs, failures: [], endUs: seconds(100) }),
    ];
    const [chart] = ganttChart(
      { runs, input: inputOf([runOf(0, [])]), nodes: [..."abcd"].map((name) => ({ name, cpuCores })) },
      jobsMax,
    );
    if (chart?.type !== "gantt") throw new Error("there is no chart");
    const [panel] = ganttLayout(chart).panels;
    const bars = panel?.bars.map(({ job: [name], from, to, top, bottom }) => [name, from, to, top, bottom]);
    const killed = panel?.bars.map(({ isKilled }) => isKilled);
    return { ...chart, bars, killed, waiting: panel?.waiting };
  }

  it("draws adjacent nodes as one bar, and counts a job as waiting between attempts and until the end", () => {
    const jobs = [job("1", 3, 0, [0, 10, "abd"], [20, 30, "abc"]), job("2", 1, 5)];
    expect(chartOf(jobs)).toMatchObject({
      bars: [
        ["1", 0, 10, 0, 2],
        ["1", 0, 10, 3, 4],
        ["1", 20, 30, 0, 3],
      ],
      killed: [true, true, false],
      waiting: [
        [0, 0],
        [5, 1],
        [10, 2],
        [20, 1],
        [30, 1],
        [100, 0],
      ],
    });
  });

  it("divides a node among its jobs by their CPU, and reuses what a job frees", () => {
    const jobs = [
      job("1", 1, 0, [0, 0.3, "b"]),
      job("2", 3, 0, [0, 9, "b"]),
      job("3", 1, 0.1, [0.3, 9, "b"]),
    ];
    const { bars, note } = chartOf(jobs, 4);
    expect(bars).toEqual([
      ["1", 0, 0.3, 0, 0.25],
      ["2", 0, 9, 0.25, 1],
      ["3", 0.3, 9, 0, 0.25],
    ]);
    expect(note).toContain("(3)");
    expect(note).toMatchSnapshot();
  });

  it("fills the fraction of a node that is in use, with jobs of any size and in several pieces", () => {
    const jobs = [job("1", 1, 0, [0, 5, "a"]), job("2", 999, 0, [0, 9, "a"]), job("3", 9000, 5, [5, 9, "a"])];
    expect(chartOf(jobs, 20_000).bars).toEqual([
      ["1", 0, 5, 0, 0.00005],
      ["2", 0, 9, 0.00005, expect.closeTo(0.05, 9)],
      ["3", 5, 9, 0, 0.00005],
      ["3", 5, 9, expect.closeTo(0.05, 9), expect.closeTo(0.49995, 9)],
    ]);
  });

  it("gives a whole node to a job that starts before the last pod of the previous one has ended", () => {
    expect(chartOf([job("1", 2, 0, [0, 5.02, "ab"]), job("2", 1, 0, [5, 9, "a"])]).bars).toEqual([
      ["1", 0, 5.02, 0, 2],
      ["2", 5, 9, 0, 1],
    ]);
  });

  it("follows a job's pods if its nodes have different numbers of them", () => {
    const attempts = [{ startUs: 0, endUs: seconds(5), nodes: ["a", "b"], pods: [4, 1] }];
    expect(chartOf([{ ...job("1", 5, 0), pods: 5, attempts }], 4).bars).toEqual([["1", 0, 5, 0, 1.25]]);
  });

  it("ends at the first job that exceeds its limit, and says so", () => {
    const { cutSeconds, note } = chartOf(
      [0, 10, 20].map((at) => job("j", 1, at, [at, at + 5, "a"])),
      1,
      2,
    );
    expect(cutSeconds).toBe(20);
    expect(note).toMatch(/ 2 jobs.*jobs\.csv/);
  });
});
