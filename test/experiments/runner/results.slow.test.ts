import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parse } from "csv-parse/sync";
import { stringify } from "csv-stringify/sync";
import * as fc from "fast-check";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { writeResult } from "../../../src/app/experiments/scenario-files.ts";
import { asTextCell } from "../../../src/base/csv-text.ts";
import {
  type FailureRow,
  type MetricValue,
  type Replication,
  STAGES,
} from "../../../src/base/metrics/replication.ts";
import { derived } from "../../../src/experiments/results/columns.ts";
import { csvChunks } from "../../../src/experiments/results/csv.ts";
import { renderRun } from "../../../src/experiments/results/rendered-runs.ts";
import type { WritableRun } from "../../../src/experiments/results/run-table.ts";
import {
  type ExperimentResult,
  resultOf,
  runExperiment,
  type ScenarioOutcome,
} from "../../../src/experiments/runner/experiment.ts";
import { evaluateObjectives } from "../../../src/experiments/runner/objectives.ts";
import { planRuns, type RunIndex } from "../../../src/experiments/runner/runs.ts";
import { constantWarnings, summarise } from "../../../src/experiments/statistics/summary.ts";
import { outputReference } from "../../docs/pages.ts";
import { replicationOf, scenarioOf, TASK } from "./fake-scenario.ts";

const noStages = Object.fromEntries(STAGES.map((stage) => [stage, null])) as FailureRow["stages"];

const FRONTEND = "service/shop/frontend";

/**
 * Returns hand-made results for two policies with two replications each. In the second replication of the
 * policy `spread`, the recovery time (RTO) is censored, which means that the run ended before the workload
 * recovered.
 */
function runs(): Replication[] {
  const metrics = (availability: number, rto: number, censored = false): MetricValue[] => [
    { metric: "availability", of: FRONTEND, value: availability, unit: "share" },
    { metric: "rto", of: "deployment/shop/web", value: rto, unit: "s", ...(censored ? { censored } : {}) },
    { metric: "lost", of: "cluster", value: 0, unit: "count" },
  ];
  const failure: FailureRow = {
    failure: "power/0",
    kind: "power",
    scope: "centre/production",
    atUs: 1_800_000_000,
    endedUs: null,

    workload: "deployment/shop/web",
    stages: { ...noStages, etcdLeader: 1_234_567, recovered: 61_000_000 },
    rtoUs: 61_000_000,
    censored: false,
    lostRequests: 1_830,
    preShare: 1,
    minShare: 2 / 3,
    users: [
      { stage: "noticed", fromUs: 0, toUs: 60_500_000 },
      { stage: "proxies", fromUs: 60_500_000, toUs: 61_000_000 },
    ],
    capacity: { lostPods: 3, missingPods: 1, fullUs: null, spans: [] },
  };
  return [
    replicationOf({
      policy: "default",
      replication: 0,
      metrics: metrics(0.5, 60),
      failures: [failure],
      conditions: [
        {
          of: "deployment/shop/web",
          condition: "notReplaced",
          cause: "waitsForNode",
          amount: 1,
          unit: "pods",
          fromUs: 1_800_000_000,
          untilUs: null,
          detail: "web-7, web-8",
        },
      ],
      pods: [
        {
          pod: "shop/web-1",
          workload: "deployment/shop/web",
          node: "web-7",
          zone: "production",
          createdUs: 0,
          scheduledUs: 1_500,
          readyUs: 2_000_000,
          endedUs: null,
          outcome: "running",
          attempts: 1,
          demand: { priority: 0, cpuCores: 0.5, memoryBytes: 1024, otherRequests: "" },
          message: "",
        },
        {
          pod: "shop/web-2",
          workload: "deployment/shop/web",
          node: "",
          zone: "",
          createdUs: 10,
          scheduledUs: null,
          readyUs: null,
          endedUs: null,

          outcome: "pending",
          attempts: 3,
          demand: { priority: 9, cpuCores: 2, memoryBytes: 0, otherRequests: "nvidia.com/gpu=2" },
          message: '0/2 nodes are available: 1 "full", 1 tainted\nretrying',
        },
      ],
      series: {
        intervalUs: 500_000,
        columns: ["podsPending", "share, answered"],
        rows: [
          [1, 1 / 3],
          [0, 1],
        ],
      },
      events: [{ atUs: 42, kind: "bind", subject: "shop/web-1", detail: "web-7" }],
      warnings: ["Ingress shop/front is not simulated"],
    }),
    replicationOf({ policy: "default", replication: 1, metrics: metrics(0.75, 62) }),
    replicationOf({
      policy: "spread",
      replication: 0,
      metrics: metrics(0.75, 50),
      series: { intervalUs: 500_000, columns: ["share, answered"], rows: [[0.25]] },
      warnings: ["Ingress shop/front is not simulated"],
    }),
    replicationOf({ policy: "spread", replication: 1, metrics: metrics(1, 3_540, true) }),
  ];
}

function resultWith(replications: readonly Replication[]): ExperimentResult {
  const planned = planRuns(2, 2);
  const outcomes = planned.map((cell, index): ScenarioOutcome => {
    const replication = replications[index];
    return replication === undefined ? { status: "skipped", cell } : { status: "done", cell, replication };
  });
  return resultOf(scenarioOf(["default", "spread"], 2), outcomes);
}

describe("the summary", () => {
  const { rows, comparison } = summarise(["default", "spread"], runs());
  const row = (policy: string, metric: string) =>
    rows.find((one) => one.policy === policy && one.metric === metric);

  it("has one row for each policy and metric, in the order of the policies", () => {
    expect(rows.map((one) => `${one.policy} ${one.metric}`)).toEqual([
      "default availability",
      "default rto",
      "default lost",
      "spread availability",
      "spread rto",
      "spread lost",
    ]);
  });

  it("does not average a censored RTO, in the summary or in the comparison", () => {
    expect(row("spread", "rto")).toMatchObject({ n: 1, censored: 1, mean: null, min: 50, max: null });
    expect(row("default", "rto")).toMatchObject({ n: 2, censored: 0, mean: 61 });
    const difference = comparison.find((one) => one.metric === "rto")?.difference;
    expect(difference).toMatchObject({ n: 1, censored: 1, mean: null, significant: null });
  });

  it("gives the zero-failure bound only for events that never happened", () => {
    expect(row("default", "lost")?.zeroFailureUpper95).toBeCloseTo(1 - Math.sqrt(0.05), 14);
    expect(row("spread", "availability")?.zeroFailureUpper95).toBeNull();
    const perfect = [0, 1].map((replication) =>
      replicationOf({
        policy: "p",
        replication,
        metrics: [
          { metric: "availability", of: "x", value: 1, unit: "share" },
          { metric: "leaders", of: "x", value: 1, unit: "count" },
        ],
      }),
    );
    const [availability, leaders] = summarise(["p"], perfect).rows;
    expect(availability?.zeroFailureUpper95).toBeCloseTo(0.7763932, 7);
    expect(leaders?.zeroFailureUpper95).toBeNull();
  });

  it("compares every other policy with the first", () => {
    expect(comparison.map(({ baseline, policy, metric }) => `${metric}: ${policy} - ${baseline}`)).toEqual([
      "availability: spread - default",
      "rto: spread - default",
      "lost: spread - default",
    ]);
    // Availability differs between the policies by 0.25 in both replications, so the differences have no
    // variance and no t-test is possible. The effect size is the difference divided by the standard deviation
    // within a policy, whose two values lie 0.125 from their mean.
    const spread = Math.sqrt((0.125 * 0.125 * 2) / 1);
    expect(comparison[0]?.difference).toMatchObject({ n: 2, mean: 0.25, significant: null, constant: true });
    expect(comparison[0]?.difference.effectSize).toBeCloseTo(0.25 / spread, 12);
    expect(comparison[0]).toMatchObject({ pCorrected: null, significantCorrected: null });
  });

  it("corrects the p-values for the number of rows in the comparison", () => {
    const measured = [0, 1, 2, 3].flatMap((replication) =>
      ["a", "b"].map((policy) => ({
        policy,
        replication,
        metrics: [
          // In the four replications, policy b exceeds policy a by 1, 2, 1 and 2 in the metric `clear`, which
          // is significant (paired t = 5.196, p = 0.0138). In `noise`, the differences are 1, -1, 2 and -1.
          { metric: "clear", of: "x", value: policy === "a" ? 0 : 1 + (replication % 2), unit: "s" },
          {
            metric: "noise",
            of: "x",
            value: policy === "a" ? 0 : ([1, -1, 2, -1][replication] ?? 0),
            unit: "s",
          },
          { metric: "equal", of: "x", value: replication, unit: "s" },
        ],
      })),
    );
    const [clear, noise, equal] = summarise(["a", "b"], measured).comparison;
    expect(clear?.difference.pValue).toBeCloseTo(0.01385, 4);
    // Holm's correction multiplies the smallest p-value by the number of tests. That number is 2, because the
    // metric `equal` never differs between the policies and so has no p-value.
    expect(clear?.pCorrected).toBeCloseTo(2 * (clear?.difference.pValue ?? 0), 14);
    expect(clear?.significantCorrected).toBe(true);
    expect(noise).toMatchObject({ significantCorrected: false });
    expect(equal).toMatchObject({ pCorrected: null, significantCorrected: false });
  });

  it("warns only if policies differ by the same amount in every replication", () => {
    const runsOf = (policy: string, placed: readonly number[]) =>
      placed.map((value, replication) => ({
        policy,
        replication,
        metrics: [
          { metric: "placed", of: "cluster", value, unit: "pods" },
          // This metric varies between replications, as start-up times do even when arrivals come from a
          // trace.
          { metric: "startup", of: "cluster", value: value + replication * replication, unit: "s" },
        ],
      }));
    const summaryOf = (placed: number[]) =>
      summarise(["a", "b"], [...runsOf("a", [366, 366, 366]), ...runsOf("b", placed)]);
    const warningsOf = (...placed: number[]) => constantWarnings(summaryOf(placed).comparison, []);
    const { comparison, rows } = summaryOf([383, 383, 383]);
    const randomArrivals = rows.map((row) => ({ ...row, metric: "podsCreated" }));
    expect(constantWarnings(comparison, randomArrivals)).toEqual([]);
    expect(warningsOf(383, 383, 383)).toEqual([expect.stringContaining("(placed, startup)")]);
    expect(warningsOf(383, 383, 383)).toMatchSnapshot();
    expect(warningsOf(383, 383, 384)).toEqual([]);
    expect(warningsOf(366, 366, 366)).toEqual([]);
    expect(warningsOf(383)).toEqual([]);
  });

  it("rejects a metric that occurs twice or in two units", () => {
    const twice = { metric: "m", of: "x", value: 1, unit: "s" };
    expect(() =>
      summarise(["p"], [replicationOf({ policy: "p", replication: 0, metrics: [twice, twice] })]),
    ).toThrow("metric m of x occurs twice in replication 0 of p");
    const other = { ...twice, unit: "ms" };
    const mixed = [
      replicationOf({ policy: "p", replication: 0, metrics: [twice] }),
      replicationOf({ policy: "p", replication: 1, metrics: [other] }),
    ];
    expect(() => summarise(["p"], mixed)).toThrow("metric m of x is given in s and in ms");
  });
});

describe("the result files", () => {
  let folder: string;
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), "seatrial-"));
  });
  afterEach(() => rmSync(folder, { recursive: true, force: true }));

  const write = (result: ExperimentResult<WritableRun>, events = false): Record<string, string> => {
    const names = writeResult(folder, result, { version: "1.2.3", events });
    return Object.fromEntries(names.map((name) => [name, readFileSync(join(folder, name), "utf8")]));
  };

  it("have exactly the expected content", () => {
    const files = write(resultWith(runs()), true);
    expect(Object.keys(files)).toEqual([
      "manifest.json",
      "replications.csv",
      "summary.csv",
      "comparison.csv",
      "failures.csv",
      "ledgers.csv",
      "conditions.csv",
      "outages.csv",
      "causes.csv",
      "pods.csv",
      "nodes.csv",
      "timeseries.csv",
      "events.csv",
      "diagnoses.csv",
    ]);
    expect(files["replications.csv"]).toBe(`policy,replication,metric,of,value,unit,censored,untilRepair
default,0,availability,service/shop/frontend,0.5,share,false,false
default,0,rto,deployment/shop/web,60,s,false,false
default,0,lost,cluster,0,count,false,false
default,1,availability,service/shop/frontend,0.75,share,false,false
default,1,rto,deployment/shop/web,62,s,false,false
default,1,lost,cluster,0,count,false,false
spread,0,availability,service/shop/frontend,0.75,share,false,false
spread,0,rto,deployment/shop/web,50,s,false,false
spread,0,lost,cluster,0,count,false,false
spread,1,availability,service/shop/frontend,1,share,false,false
spread,1,rto,deployment/shop/web,3540,s,true,false
spread,1,lost,cluster,0,count,false,false
`);
    // The 95 % interval is the mean ± t × the standard error. With two values, t is 12.7062 and the standard
    // error is half their distance: 0.125 for availability and 1 for the RTO. Quantiles are interpolated
    // linearly.
    expect(
      files["summary.csv"],
    ).toBe(`policy,metric,of,unit,n,censored,mean,sd,ci95Low,ci95High,min,p50,p95,max,zeroFailureUpper95,p50Low,p50High,p95Low,p95High,untilRepair
default,availability,service/shop/frontend,share,2,0,0.625,0.176776695,-0.963275592,2.21327559,0.5,0.625,0.7375,0.75,,,,0.5,,0
default,rto,deployment/shop/web,s,2,0,61,1.41421356,48.2937953,73.7062047,60,61,61.9,62,,,,60,,0
default,lost,cluster,count,2,0,0,0,0,0,0,0,0,0,0.776393202,,,0,,0
spread,availability,service/shop/frontend,share,2,0,0.875,0.176776695,-0.713275592,2.46327559,0.75,0.875,0.9875,1,,,,0.75,,0
spread,rto,deployment/shop/web,s,1,1,,,,,50,,,,,,,50,,0
spread,lost,cluster,count,2,0,0,0,0,0,0,0,0,0,0.776393202,,,0,,0
`);
    const note = parse<Record<string, string>>(files["comparison.csv"] ?? "", { columns: true })[0]?.note;
    expect(note).toMatchSnapshot();
    expect(
      files["comparison.csv"],
    ).toBe(`metric,of,unit,baseline,policy,n,censored,meanDifference,ci95Low,ci95High,significant,effectSize,pValue,pCorrected,significantCorrected,note,detectableDifference,untilRepair,margin,clear
availability,service/shop/frontend,share,default,spread,2,0,0.25,0.25,0.25,,1.41421356,,,,${note},,0,,
rto,deployment/shop/web,s,default,spread,1,1,,,,,,,,,,,0,,
lost,cluster,count,default,spread,2,0,0,0,0,false,,,,false,,,0,,
`);
    expect(files["failures.csv"]).toBe(
      `policy,replication,failure,kind,scope,atSeconds,endedSeconds,workload,etcdLeaderSeconds,kcmLeaderSeconds,schedulerLeaderSeconds,nodeUnknownSeconds,endpointsOutSeconds,noExecuteSeconds,evictedSeconds,replacementCreatedSeconds,scheduledSeconds,startedSeconds,endpointsInSeconds,recoveredSeconds,rtoSeconds,censored,lostRequests,preShare,minShare,lostPods,missingPods,fullCapacitySeconds,repairDueSeconds
default,0,power/0,power,centre/production,1800,,deployment/shop/web,1.234567,,,,,,,,,,,61,61,false,1830,1,0.666666667,3,1,,
`,
    );
    expect(
      files["ledgers.csv"],
    ).toBe(`policy,replication,failure,workload,ledger,stage,fromSeconds,toSeconds,seconds,runbook,step
default,0,power/0,deployment/shop/web,users,noticed,0,60.5,60.5,,
default,0,power/0,deployment/shop/web,users,proxies,60.5,61,0.5,,
`);
    expect(
      files["conditions.csv"],
    ).toBe(`policy,replication,of,condition,cause,amount,unit,fromSeconds,untilSeconds,detail
default,0,deployment/shop/web,notReplaced,waitsForNode,1,pods,1800,,"web-7, web-8"
`);
    expect(
      files["pods.csv"],
    ).toBe(`policy,replication,pod,workload,node,zone,createdSeconds,scheduledSeconds,readySeconds,endedSeconds,outcome,attempts,message,priority,cpuCores,memoryBytes,otherRequests
default,0,shop/web-1,deployment/shop/web,web-7,production,0,0.0015,2,,running,1,,0,0.5,1024,
default,0,shop/web-2,deployment/shop/web,,,0.00001,,,,pending,3,"0/2 nodes are available: 1 ""full"", 1 tainted
retrying",9,2,0,nvidia.com/gpu=2
`);
    expect(files["timeseries.csv"]).toBe(`policy,replication,timeSeconds,podsPending,"share, answered"
default,0,0,1,0.333333333
default,0,0.5,0,1
spread,0,0,,0.25
`);
    expect(files["events.csv"]).toBe(`policy,replication,timeSeconds,kind,subject,detail
default,0,0.000042,bind,shop/web-1,web-7
`);
  });

  it("begin with a manifest that lists the runs and their outcomes", () => {
    const { "manifest.json": text = "" } = write(resultWith(runs().slice(0, 3)));
    expect(text.endsWith("}\n")).toBe(true);
    const manifest = JSON.parse(text);
    expect(manifest).toMatchObject({
      seatrial: "1.2.3",
      name: "a scenario",
      seed: "test",
      policies: ["default", "spread"],
      replications: 2,
      warmUpSeconds: 60,
      horizonSeconds: 3600,
      complete: false,
      failed: [],
      warnings: ["Ingress shop/front is not simulated"],
    });
    expect(manifest.cells).toEqual([
      {
        policy: "default",
        replication: 0,
        status: "done",
        digest: "0123456789abcdef",
        steps: 10,
        etcdSteps: 25,
      },
      {
        policy: "default",
        replication: 1,
        status: "done",
        digest: "0123456789abcdef",
        steps: 10,
        etcdSteps: 25,
      },
      {
        policy: "spread",
        replication: 0,
        status: "done",
        digest: "0123456789abcdef",
        steps: 10,
        etcdSteps: 25,
      },
      { policy: "spread", replication: 1, status: "skipped" },
    ]);
    expect(manifest.files).not.toContain("events.csv");
  });

  it("include no partial file and no events.csv from an earlier experiment", () => {
    write(resultWith(runs()), true);
    expect(readdirSync(folder)).toContain("events.csv");
    write(resultWith(runs()));
    expect(readdirSync(folder).sort()).toEqual([
      ".seatrial-files",
      "causes.csv",
      "comparison.csv",
      "conditions.csv",
      "diagnoses.csv",
      "failures.csv",
      "ledgers.csv",
      "manifest.json",
      "nodes.csv",
      "outages.csv",
      "pods.csv",
      "replications.csv",
      "summary.csv",
      "timeseries.csv",
    ]);
  });

  it("keep the earlier file intact if a new one cannot be written", () => {
    const before = write(resultWith(runs()));
    const broken = runs().map((run) => ({ ...run, metrics: [] }));
    const [first] = broken;
    const metrics = [{ metric: "m", of: "x", value: Number.NaN, unit: "s" }];
    expect(() => write(resultWith(first === undefined ? [] : [{ ...first, metrics }]))).toThrow(
      "replications.csv, column value: NaN is not a finite number",
    );
    expect(readFileSync(join(folder, "replications.csv"), "utf8")).toBe(before["replications.csv"]);
    expect(readdirSync(folder).filter((name) => name.includes("partial"))).toEqual([]);
  });

  it("have headers and no rows if no run finished", () => {
    const files = write(resultWith([]));
    expect(files["pods.csv"]?.trimEnd().split("\n")).toHaveLength(1);
    expect(files["timeseries.csv"]).toBe("policy,replication,timeSeconds\n");
  });

  it("are the same if runs are formatted as they end, for any subset and order of runs", async () => {
    const [first, ...others] = runs() as [Replication, ...Replication[]];
    const spread = { workload: "deployment/shop/web", over: "centre", meanShare: 1 / 3, worstShare: 0.5 };
    const worst = { worstPods: 1, worstPlace: "production", worstUs: 7, leftPods: 1 };
    const isolation = { rules: [], blastRadius: [{ ...spread, ...worst }], nodesUsed: 2, observedUs: 9 };
    const all = [
      { ...first, isolation, pods: Array.from({ length: 300 }, () => first.pods).flat() },
      ...others,
    ];
    const planned = planRuns(2, 2);
    await fc.assert(
      fc.property(fc.shuffledSubarray([0, 1, 2, 3], { minLength: 1 }), fc.boolean(), (ended, events) => {
        const filesOf = <Run extends WritableRun>(keep: (run: Replication, cell: RunIndex) => Run) => {
          const outcomes = planned.map((cell): ScenarioOutcome<Run> => ({ status: "skipped", cell }));
          for (const index of ended) {
            const cell = planned[index] as RunIndex;
            outcomes[index] = { status: "done", cell, replication: keep(all[index] as Replication, cell) };
          }
          return write(resultOf(scenarioOf(["default", "spread"], 2), outcomes), events);
        };
        expect(filesOf((run) => renderRun(run))).toEqual(filesOf((run) => run));
      }),
      { seed: 3, numRuns: 20 },
    );
  });

  it("are written in chunks that join into one valid table", () => {
    const rows = Array.from({ length: 4_500 }, (_, i) => [i, `a,${i}`]);
    const chunks = [...csvChunks({ file: "x.csv", header: ["n", "text"], rows })];
    expect(chunks.length).toBe(10);
    const lines = chunks.join("").split("\n");
    expect(lines).toHaveLength(4_502);
    expect(lines[2_001]).toBe('2000,"a,2000"');
    expect(lines.at(-1)).toBe("");
  });

  it("quote the same fields as csv-stringify", async () => {
    const text = fc.string({ unit: fc.constantFrom(..."ab,;\"\n\r\t' =-#é"), maxLength: 4 });
    const cell = fc.oneof(text, fc.integer(), fc.constantFrom(null, true));
    const table = fc
      .integer({ min: 1, max: 3 })
      .chain((columns) =>
        fc.array(fc.array(cell, { minLength: columns, maxLength: columns }), { minLength: 1, maxLength: 5 }),
      );
    await fc.assert(
      fc.property(table, (rows) => {
        const header = (rows[0] ?? []).map((_, column) => `c${column}`);
        const written = [...csvChunks({ file: "x", header, rows })].join("");
        const cells = rows.map((row) => row.map((one) => asTextCell(String(one ?? ""))));
        expect(written).toBe(stringify([header, ...cells]));
      }),
      { seed: 3, numRuns: 500 },
    );
  });

  it("write numbers in their shortest form, derived ones to nine digits", () => {
    const rows = [
      [0.1 + 0.2, -0, 1e21, 1e-7, 123456789.123456],
      [derived(0.1 + 0.2), derived(-0), derived(2e9 / 3), null, true],
    ];
    expect([...csvChunks({ file: "x", header: ["a", "b", "c", "d", "e"], rows })].join("")).toBe(
      "a,b,c,d,e\n0.30000000000000004,0,1e+21,1e-7,123456789.123456\n0.3,0,666666667,,true\n",
    );
  });
});

describe("an experiment", () => {
  it("writes the same files inline, with one worker and with two", async () => {
    const write = async (workers: number): Promise<string[]> => {
      const folder = mkdtempSync(join(tmpdir(), "seatrial-"));
      try {
        const result = await runExperiment(scenarioOf(["late", "b"], 3), { workers, task: TASK });
        return writeResult(folder, result, { version: "1" }).map((name) =>
          readFileSync(join(folder, name), "utf8"),
        );
      } finally {
        rmSync(folder, { recursive: true, force: true });
      }
    };
    const inline = await write(0);
    expect(inline.join("").length).toBeGreaterThan(1_000);
    expect(await write(1)).toEqual(inline);
    expect(await write(2)).toEqual(inline);
  });

  it("reports progress, and a failed run with the command that repeats it", async () => {
    const progress: string[] = [];
    const result = await runExperiment(scenarioOf(["throws", "ok"], 2, "s-1"), {
      workers: 0,
      task: TASK,
      onProgress: ({ finished, total, outcome }) => progress.push(`${finished}/${total} ${outcome.status}`),
      repeatCommand: ({ policy, replication, seed }) => `again ${policy} ${replication} ${seed}`,
    });
    expect(progress).toEqual(["1/4 done", "2/4 done", "3/4 failed", "4/4 done"]);
    expect(result.complete).toBe(false);
    expect(result.failed).toMatchObject([{ policy: "throws", replication: 1, repeat: "again throws 1 s-1" }]);
    expect(result.summary.map((row) => [row.policy, row.n])).toEqual([
      ["throws", 1],
      ["ok", 2],
    ]);
    // The comparison has one pair, because replication 1 of the policy `throws` failed.
    expect(result.comparison[0]?.difference).toMatchObject({ n: 1, mean: 1, significant: null });
  });

  it("describes the failed run if no repeat command was given", async () => {
    const { failed } = await runExperiment(scenarioOf(["throws"], 2), { workers: 0, task: TASK });
    expect(failed[0]?.repeat).toBe('policy "throws", replication 1, seed "test"');
    expect(failed[0]?.error).toContain("the second replication fails");
  });
});

describe("objectives", () => {
  const { rows } = summarise(["default", "spread"], runs());
  const evaluate = (objective: Parameters<typeof evaluateObjectives>[0][number]) =>
    evaluateObjectives([objective], ["default", "spread"], rows);

  it("are not evaluated for a policy without a finished run", () => {
    const [first, second] = evaluateObjectives(
      [{ metric: "availability", of: FRONTEND, atLeast: 0.5 }],
      ["default", "never-ran"],
      rows,
    );
    expect(first).toMatchObject({ policy: "default", met: true });
    expect(second).toMatchObject({ policy: "never-ran", met: false, judged: false });
    expect(second?.detail).toMatchSnapshot();
  });

  it("compare the mean with the bound for every policy and every matching subject", () => {
    const verdicts = evaluate({ metric: "availability", of: "service/*", atLeast: 0.7 });
    expect(verdicts.map(({ policy, of, met, value }) => [policy, of, met, value])).toEqual([
      ["default", FRONTEND, false, 0.625],
      ["spread", FRONTEND, true, 0.875],
    ]);
    expect(verdicts[0]?.detail).toBe(
      "availability of service/shop/frontend: mean 62.5 % (95 % interval 0 % to 100 %), expected at least 70 %; missed in 1 of 2 runs",
    );
    expect(evaluate({ metric: "availability", of: FRONTEND, atLeast: 0.625 })[0]?.met).toBe(true);
  });

  it("are missed if a value is censored", () => {
    const verdicts = evaluate({ metric: "rto", of: "deployment/shop/*", atMost: 90 });
    expect(verdicts.map((verdict) => verdict.met)).toEqual([true, false]);
    expect(verdicts[1]).toMatchObject({ value: null, detail: expect.stringMatching(/1 of 2 .* 1m 30s/) });
    expect(verdicts[1]?.detail).toMatchSnapshot();
  });

  it("are missed if no run produced the metric", () => {
    const verdicts = evaluate({ metric: "rto", of: "statefulset/*", atMost: 90 });
    expect(verdicts.map((verdict) => verdict.met)).toEqual([false, false]);
    expect(verdicts[0]?.detail).toMatchSnapshot();
  });

  it("need exactly one bound", () => {
    expect(() => evaluate({ metric: "lost", of: "cluster" })).toThrow("exactly one bound");
  });
});

describe("the reference of output files", () => {
  it("explains every file and every column", () => {
    const text = outputReference();
    const folder = mkdtempSync(join(tmpdir(), "seatrial-"));
    writeFileSync(join(folder, "x"), "");
    const files = writeResult(folder, resultWith([]), { version: "1", events: true });
    for (const file of files) {
      const section = text.split(/^##? /m).find((part) => part.startsWith(`\`${file}\``)) ?? "";
      expect(section, file).not.toBe("");
      const whole = readFileSync(join(folder, file), "utf8");
      const columns = file.endsWith(".csv")
        ? (whole.split("\n")[0] ?? "").split(",")
        : Object.keys(JSON.parse(whole));
      // The page explains `policy` and `replication` once for all tables, so these columns are skipped.
      for (const column of columns.filter((name) => name !== "policy" && name !== "replication"))
        expect(section, `${file}: ${column}`).toMatch(new RegExp(`^\\|[^|]*\`${column}\``, "m"));
    }
    rmSync(folder, { recursive: true, force: true });
  });
});
