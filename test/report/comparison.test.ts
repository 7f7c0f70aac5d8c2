/** Tests what a comparison says first if requests failed, and how its page is divided. */
import { describe, expect, it } from "vitest";
import { type MetricName, measurement } from "../../src/base/metrics/metric-table.ts";
import type { RankedRow, Ranking } from "../../src/base/metrics/ranking.ts";
import { withFormerNames } from "../../src/base/translation.ts";
import { MINUTE } from "../../src/base/units/time.ts";
import { policyRankings } from "../../src/experiments/results/rankings.ts";
import { summarise } from "../../src/experiments/statistics/summary.ts";
import { compareReportOf } from "../../src/report/data/compare.ts";
import { jobMatrix } from "../../src/report/data/compare-jobs.ts";
import { tradeOffChart } from "../../src/report/data/compare-trade-off.ts";
import { baselineText, firstSentenceOf, withPolicy } from "../../src/report/summary/prose.ts";
import { rankingSentences } from "../../src/report/summary/ranking-text.ts";
import { SCENARIO_ANSWER } from "../../src/report/summary/released-summary.ts";
import { summaryOf } from "../../src/report/summary/summary.ts";
import { twoClusters } from "../cluster/cluster-set/support.ts";
import { compiledOf } from "../cluster/scenarios.ts";
import { inputOf, RTO, type Run, runOf } from "./hand-made-runs.ts";

/** Each policy has one run for each of its recovery times. A recovery of over five minutes is a total outage. */
function verdictWith(recoveries: Readonly<Record<string, readonly number[]>>) {
  const runs = Object.entries(recoveries).flatMap(([policy, times]) =>
    times.map((seconds, replication) =>
      runOf(replication, [{ name: "cart", seconds, low: seconds > 300 ? 0 : 0.5 }], { policy }),
    ),
  );
  return summaryOf(inputOf(runs)).verdict;
}

const USUAL = [60, 64, 58, 62, 61, 59];

describe("a comparison in which requests failed", () => {
  it("chooses the policy that recovers clearly sooner", () => {
    expect(verdictWith({ default: USUAL, fast: [20, 25, 19, 21, 22, 18] }).headline).toBe(
      "Choose fast: it has a 66 % shorter recovery time (RTO) of shop/cart than default.",
    );
  });

  it("names the baseline as a tie if only two other policies differ from each other", () => {
    const verdict = verdictWith({
      default: [50, 74, 48, 72, 51, 69],
      early: USUAL.map((seconds) => seconds - 1),
      late: USUAL.map((seconds) => seconds + 1),
    });
    expect(verdict.sentences).toEqual([
      expect.stringMatching(/^early .* default.* 1m .* 1m 01s/),
      expect.stringMatching(/^early .* 3\.2 % .* late/),
    ]);
    expect(verdict.sentences).toMatchSnapshot();
  });

  it("names an outage in one run of one policy, which no mean shows", () => {
    const verdict = verdictWith({ default: USUAL, packed: [60, 64, 58, 395, 61, 59] });
    expect(verdict.detail).toBe("Avoid packed: in 1 of 6 runs, shop/cart took 6m 35s to recover.");
    expect(verdictWith({ default: USUAL, packed: [60, 64, 58, 80, 61, 59] }).text).not.toContain("Avoid");
  });
});

describe("a comparison in which a policy has no finished run", () => {
  const runsOf = (policy: string, offset: number, more: Partial<Run> = {}): Run[] =>
    USUAL.map((seconds, replication) =>
      runOf(replication, [{ name: "cart", seconds: seconds + offset, low: 0.5 }], { policy, ...more }),
    );

  it("does not say that no policy differs if the first one has no value to compare with", () => {
    const input = inputOf([...runsOf("slow", 40), ...runsOf("fast", 0)], [], {
      policies: ["lost", "slow", "fast"],
    });
    const { text } = summaryOf(input).verdict;
    expect(text).toMatch(/^Choose fast: .* No run finished with lost\./);
  });

  it("does not say that no Job failed with it", () => {
    const row = { of: "job/shop/j", condition: "jobFailed", cause: null, unit: "times", detail: "" } as const;
    const conditions = [{ ...row, amount: 1, fromUs: 0, untilUs: 0 }];
    const input = inputOf([...runsOf("a", 0, { conditions }), ...runsOf("b", 0)], [], {
      policies: ["a", "b", "lost"],
    });
    expect(summaryOf(input).verdict.text).toContain("No Job failed with b.");
  });

  it("does not say that only the others meet the objectives", () => {
    const objective = { metric: "requestsLost", of: "service/shop/cart", atLeast: 700 };
    const input = inputOf([...runsOf("a", 40), ...runsOf("b", 0)], [objective], {
      policies: ["a", "b", "lost"],
    });
    expect(summaryOf(input).verdict.sentences[0]).toBe(
      "Choose a: it meets every objective, but shop/cart took 1m 44s to recover; the worst recovery with b is 1m 04s.",
    );
  });

  it("does not count it among the policies that miss an objective", () => {
    const input = inputOf([...runsOf("a", 0), ...runsOf("b", 200)], [RTO], { policies: ["a", "b", "lost"] });
    const series = { intervalUs: MINUTE, columns: [], rows: [] };
    const runs = input.runs.map((run) => ({ ...run, series, seed: "1", digest: "", steps: 0, etcdSteps: 0 }));
    const parts = { input, summary: summaryOf(input), runs, warnings: [], files: [], command: () => "" };
    const { model } = compiledOf(JSON.stringify(twoClusters({})));
    expect(
      compareReportOf({ ...parts, model, hash: undefined, sourcedInputs: undefined }).verdict,
    ).toMatchObject({
      status: "fail",
      detail: expect.stringMatching(/^Avoid b, .* FAIL\b.* 6 of 6 runs\.$/),
    });
  });
});

describe("the trade-off of a comparison", () => {
  /** Each metric has its mean under the policies a and b. The first metric is the primary one. */
  function axesOf(means: Partial<Record<MetricName, readonly [number, number]>>): string[] {
    const entries = Object.entries(means) as [MetricName, readonly number[]][];
    const runs = ["a", "b"].flatMap((policy, index) =>
      [0.999, 1, 1.001].map((noise, replication) => {
        const metrics = entries.map(([name, values]) =>
          measurement(name, "cluster", noise * (values[index] ?? 0)),
        );
        return { policy, replication, metrics };
      }),
    );
    const { rows } = summarise(["a", "b"], runs);
    const names = entries.map(([metric]) => ({ metric, of: "cluster" }));
    const sources = policyRankings(["a", "b"], rows, names).map((ranking) => ({
      ranking,
      rowOf: (name: string) =>
        rows.find(({ policy, metric }) => policy === name && metric === ranking.metric),
    }));
    return tradeOffChart(sources, ["a", "b"]).flatMap((chart) =>
      chart.type === "tradeOff" ? [chart.y.title, chart.x.title, chart.note] : [],
    );
  }

  it("is between the two topics that differ most, and the primary metric stands for its topic", () => {
    const [y, x, note] = axesOf({
      jobWaitMean: [40, 20],
      jobWaitP95: [400, 100],
      makespan: [100, 95],
      cost: [8, 10],
    });
    expect([y, x]).toEqual(["Job waiting time (mean)", "Node cost per run"]);
    expect(note).toMatchSnapshot();
  });

  it("says so if one policy is best in both metrics", () => {
    expect(axesOf({ jobWaitMean: [40, 20], cost: [10, 8] })[2]).toMatch(/^b leads or ties in both/);
  });

  it("is left out if the policies differ only in metrics of one topic", () => {
    expect(axesOf({ jobWaitMean: [40, 20], jobSlowdown: [3, 2], cost: [10, 10] })).toEqual([]);
  });
});

describe("the sentences of a ranking", () => {
  const row = (name: string, mean: number | null, more: Partial<RankedRow> = {}): RankedRow => ({
    name,
    mean,
    isBaseline: false,
    runs: 4,
    censored: mean === null ? 4 : 0,
    worst: { replication: 0, value: 3 * (mean ?? 300), censored: mean === null },
    difference: null,
    isBehindBest: false,
    ...more,
  });
  const sentencesOf = (...rows: RankedRow[]): string[] => {
    const metric = { metric: "rto", of: "deployment/shop/web", label: "Recovery time", unit: "s" };
    return rankingSentences(
      [{ ...metric, better: "lower", comparisons: 2, rows } satisfies Ranking],
      "policies",
    );
  };

  it("do not call the candidate with the worst mean a close second", () => {
    expect(
      sentencesOf(row("a", 10), row("b", 11), row("c", 20, { isBehindBest: true }), row("d", 50)).slice(1),
    ).toEqual(["b is not clearly behind.", expect.stringMatching(/ d vary .* from a\.$/)]);
  });

  it("give the slowest run, and not the mean, as the time within which every run recovers", () => {
    const [sentence] = sentencesOf(row("a", 20), row("b", null));
    expect(sentence).toMatch(/ a, .* 1m\b/);
    expect(sentence).toMatchSnapshot();
  });

  it("keep the capital letter of a name that is also an ordinary word", () => {
    expect(withPolicy("a", { text: "A was down.", startsWithName: true })).toBe("With a, A was down.");
    expect(withPolicy("a", { text: "A pod was lost.", startsWithName: false })).toBe(
      "With a, a pod was lost.",
    );
  });
});

describe("the outcome under the baseline", () => {
  const summaryWith = (more: Partial<Run>, outages: Parameters<typeof runOf>[1] = []) =>
    summaryOf(inputOf(["a", "b"].map((policy) => runOf(0, outages, { policy, ...more }))));
  const lasting = {
    cause: null,
    amount: 1,
    unit: "pods",
    detail: "",
    fromUs: MINUTE,
    untilUs: null,
  } as const;

  it.each([
    [{ condition: "cannotScale", detail: "horizontalpodautoscaler/shop/web" }, "HorizontalPodAutoscaler"],
    [{ condition: "restarts", of: "pod/shop/web", facts: { problem: { kind: "brokenVersion" } } }, "pod"],
  ] as const)("after %j starts with %s", (fields, word) => {
    const summary = summaryWith({ conditions: [{ ...lasting, of: "deployment/shop/web", ...fields }] });
    expect(baselineText(summary).split(" ", 3)).toEqual(["With", "a,", word]);
  });

  it.each([
    [{ condition: "noAccess", of: "cluster" }, "operators"],
    [{ condition: "dataLost", cause: "sinceBackup", of: "statefulset/shop/db" }, "restoring"],
    [{ condition: "providerWait", of: "cluster" }, "new"],
    [{ condition: "stepRefused", of: "actor/Failover" }, "runbook"],
    [{ condition: "noNames", of: "service/kube-system/kube-dns" }, "DNS"],
  ] as const)("has a fact about %j that continues with %s", (fields, word) => {
    const { facts } = summaryWith({ conditions: [{ ...lasting, ...fields }] });
    const sentences = facts.filter(({ kind }) => kind === "condition").map(firstSentenceOf);
    expect(sentences.map((sentence) => withPolicy("a", sentence).split(" ")[2])).toEqual([word]);
  });

  it("keeps the capital of a name that is also an ordinary word", () => {
    const run = runOf(0, [{ name: "web", seconds: 60, isLasting: true }]);
    const renamed: Run = JSON.parse(JSON.stringify(run).replaceAll("shop/web", "default/All"));
    const summary = summaryOf(inputOf(["a", "b"].map((policy) => ({ ...renamed, policy }))));
    expect(baselineText(summary)).toMatch(/^With a, All /);
  });

  it("has facts whose released form does not say how they start", () => {
    const summary = summaryWith({}, [{ name: "web", seconds: 60 }]);
    expect(JSON.stringify(summary)).toContain("startsWithName");
    expect(JSON.stringify(withFormerNames(summary, SCENARIO_ANSWER))).not.toContain("startsWithName");
  });
});

describe("the matrix of Jobs", () => {
  const policyWith = (name: string, incomplete: number, failed: number, prefix = "j-2954148") => {
    const metrics = [0, 1, 2, 3].map((job) =>
      measurement("completion", `job/default/${prefix}${job}`, 60, job < incomplete),
    );
    const row = {
      of: "cronjob/default/j",
      condition: "jobFailed",
      cause: null,
      unit: "times",
      detail: "",
    } as const;
    const conditions = failed === 0 ? [] : [{ ...row, amount: failed, fromUs: 0, untilUs: 0 }];
    const input = inputOf([runOf(0, [], { policy: name, metrics, conditions })]);
    return { name, input, summary: summaryOf(input) };
  };

  it("tells failed Jobs from unfinished ones, and is left out if all completed", () => {
    const [matrix] = jobMatrix([policyWith("a", 3, 2), policyWith("b", 0, 0)]);
    expect(matrix).toMatchObject({
      rows: [
        {
          name: "CronJob j",
          cells: [
            { text: "1 completed", note: expect.stringMatching(/^2 failed; 1 /), health: "down" },
            { text: "4 completed", note: "", health: "ok" },
          ],
        },
      ],
    });
    expect(jobMatrix([policyWith("a", 0, 0), policyWith("b", 0, 0)])).toEqual([]);
  });

  it("does not take a Job whose name ends with a date for one of a CronJob", () => {
    const [matrix] = jobMatrix([policyWith("a", 1, 0, "migrate-2026011")]);
    expect(matrix?.type === "heatMap" && matrix.rows[0]?.name).toBe("Job migrate-20260110");
  });
});

describe("a comparison without a primary metric", () => {
  /** Each policy has the same metrics in each of three runs. */
  function verdictOf(metricsByPolicy: Readonly<Record<string, Run["metrics"]>>, placeholders: string[] = []) {
    const runs = Object.entries(metricsByPolicy).flatMap(([policy, metrics]) =>
      [0, 1, 2].map((replication) => runOf(replication, [], { policy, metrics })),
    );
    return summaryOf(inputOf(runs, [], { placeholders })).verdict;
  }
  const jobs = (seconds: number, pending = 0) => [
    measurement("podsPendingAtEnd", "cluster", pending),
    measurement("jobWaitMean", "cluster", seconds),
    measurement("jobWaitMax", "cluster", 2 * seconds, pending > 0),
  ];

  it("does not choose a policy that shortens the wait by starving a job", () => {
    const { sentences } = verdictOf({ default: jobs(42), eager: jobs(32, 1) });
    expect(sentences.join(" ")).toMatch(/^Choose default.* Avoid eager.* 1 Pending.* 0 .*spec\.finishJobs/);
    expect(sentences.slice(0, 4)).toMatchSnapshot();
  });

  it("does not choose the policy with the shortest wait if it drops jobs", () => {
    const done = (seconds: number, count: number) => [
      ...jobs(seconds),
      measurement("jobsCompleted", "cluster", count),
    ];
    const { status, text } = verdictOf({ default: done(42, 60), eager: done(32, 45) });
    expect(status).toBe("warn");
    expect(text).toMatch(/^Choose default.* Avoid eager.* 45.* 60 /);
    expect(text).toMatchSnapshot();
    expect(verdictOf({ default: done(42, 45), eager: done(32, 60) }).headline).toMatch(/^Choose eager/);
  });

  it("does not rank by the wait of placeholder pods that every policy has", () => {
    const pause = "deployment/spare/pause";
    const using = (seconds: number, nodes: number) => [
      measurement("schedulingWaitMean", pause, seconds),
      measurement("nodesUsed", "cluster", nodes),
    ];
    expect(verdictOf({ large: using(100, 6), small: using(120, 5) }, [pause]).headline).toMatch(
      /^Choose small: it has 17 % fewer nodes/,
    );
  });

  it("gives a mean of days to the minute", () => {
    expect(verdictOf({ a: jobs(90_024), b: jobs(1_800_000) }).headline).toContain(", 1d 01h, against");
  });

  it("says why it ranks jobs by something else", () => {
    const using = (nodes: number) => [...jobs(0.01), measurement("nodesUsed", "cluster", nodes)];
    const { sentences } = verdictOf({ default: using(4), packed: using(3) });
    expect(sentences).toEqual([
      expect.stringMatching(/^Choose packed.* 25 %/),
      expect.stringContaining("1s"),
    ]);
    expect(sentences).toMatchSnapshot();
  });

  it("gives the wait of the application, and not that of its placeholder pods", () => {
    const wait = (of: string, seconds: number) => measurement("schedulingWaitMean", of, seconds);
    const web = "deployment/shop/web";
    const { headline } = verdictOf({
      headroom: [wait("cluster", 61), wait(web, 2), wait("deployment/spare/pause", 120)],
      none: [wait("cluster", 120), wait(web, 120)],
    });
    expect(headline).toBe(
      "Choose headroom: it has the best mean scheduling wait of shop/web, 2s, against 2m with none.",
    );
  });
});
