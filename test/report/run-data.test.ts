/** Tests the data of the run report, using hand-made runs. */
import { describe, expect, it } from "vitest";
import type { ScenarioResults } from "../../src/assessment/scenario-results.ts";
import type { ConditionRow } from "../../src/base/metrics/conditions.ts";
import { measurement } from "../../src/base/metrics/metric-table.ts";
import { SECOND } from "../../src/base/units/time.ts";
import { runVerdict } from "../../src/report/data/run.ts";
import { breakdownsOf } from "../../src/report/data/run-breakdowns.ts";
import { pendingGroups } from "../../src/report/summary/facts/capacity.ts";
import { isolationResults } from "../../src/report/summary/facts/isolation.ts";
import { PolicyResults } from "../../src/report/summary/spread.ts";
import { summaryOf } from "../../src/report/summary/summary.ts";
import { partly } from "../hand-made.ts";
import { inputOf, RTO, type Run, runOf, SOMETIMES_DOWN } from "./hand-made-runs.ts";

function numbersOf(input: ScenarioResults) {
  return runVerdict({ input, summary: summaryOf(input) }).numbers;
}

describe("an outage in two of five runs", () => {
  const input = inputOf(SOMETIMES_DOWN, [RTO]);

  it("gives the large numbers of the worst run, and no green for an objective that is met only on average", () => {
    expect(numbersOf(input).slice(0, 2)).toEqual([
      {
        label: "Recovery time (RTO)",
        subject: "shop/cart",
        value: "6m 27s",
        notes: ["worst of 5, median 1m", "objective ≤ 4m", "missed in 2 of 5 runs"],
        health: "degraded",
      },
      {
        label: "Lowest success rate",
        subject: "shop/cart",
        value: "0 %",
        notes: ["worst of 5, median 67 %"],
        health: "down",
      },
    ]);
  });

  it("draws the recovery of the slowest run", () => {
    expect(breakdownsOf(SOMETIMES_DOWN)).toMatchObject([
      { kind: "users", bars: [{ workload: "shop/cart", slowest: { replication: 1, seconds: 387 } }] },
    ]);
  });
});

describe("an objective that every run meets", () => {
  const runs = [0, 1].map((replication) => runOf(replication, [{ name: "cart", seconds: 60, low: 0.5 }]));

  it("is green only if the user chose it", () => {
    expect(numbersOf(inputOf(runs, [RTO]))[0]?.health).toBe("ok");
    const assumptions = [
      { text: "recovery within 4m", file: "/home/shop/s.yaml", line: 9, field: "objectives" },
    ];
    const input = inputOf(runs, [RTO], { assumptions });
    const verdict = runVerdict({ input, summary: summaryOf(input) });
    expect(verdict).toMatchObject({ status: "none", assumptions: ["recovery within 4m (s.yaml:9)"] });
    expect(verdict.numbers.filter(({ health }) => health !== undefined)).toEqual([]);
  });
});

describe("the verdict", () => {
  it("shows a long time without an etcd leader, as unknown if the run ended first", () => {
    const row = {
      of: "etcd",
      condition: "noLeader",
      cause: "quorumLost",
      amount: 1,
      unit: "times",
      detail: "",
    } as const;
    const numbersWith = (untilUs: number | null) =>
      numbersOf(inputOf([runOf(0, [], { conditions: [{ ...row, fromUs: 60 * SECOND, untilUs }] })]));
    expect(numbersWith(null)).toEqual([
      { label: "etcd without a leader", value: "unknown", notes: ["after 19m"], health: "down" },
    ]);
    expect(numbersWith(62 * SECOND)).toEqual([]);
  });

  it("says so if some runs did not finish", () => {
    const input = inputOf(SOMETIMES_DOWN, [], { replications: 8 });
    expect(runVerdict({ input, summary: summaryOf(input) }).scope).toBe("Incomplete: 5 of 8 runs finished.");
  });

  it("says so if the scenario has policies that were not simulated", () => {
    const input = inputOf(SOMETIMES_DOWN);
    const { scope } = runVerdict({ input, summary: summaryOf(input), skippedPolicies: 2 });
    expect(scope).toBe('This is policy default. To run all 3 policies, use "seatrial compare".');
  });
});

describe("the recovery breakdown", () => {
  it("puts a workload first that still lacked a replica at the end of a run", () => {
    const replacedAfter = (replication: number, seconds: readonly (number | null)[]): Run => {
      const run = runOf(replication, [
        { name: "web", seconds: 0 },
        { name: "db", seconds: 0 },
      ]);
      const failures = run.failures.map((row, index) => {
        const time = seconds[index] ?? null;
        const fullUs = time === null ? null : time * SECOND;
        return { ...row, capacity: { lostPods: 1, missingPods: time === null ? 1 : 0, fullUs, spans: [] } };
      });
      return { ...run, failures };
    };
    expect(breakdownsOf([replacedAfter(0, [400, 100]), replacedAfter(1, [380, null])])).toMatchObject([
      {
        kind: "capacity",
        bars: [
          { workload: "shop/db", unrecoveredRuns: 1, runs: 2, slowest: { seconds: 100 } },
          { workload: "shop/web", unrecoveredRuns: 0, slowest: { seconds: 400 } },
        ],
      },
    ]);
  });
});

describe("Pending pods", () => {
  const pending = (name: string, amount: number, reason: string): ConditionRow => ({
    of: `deployment/default/${name}`,
    condition: "unscheduled",
    cause: "message",
    amount,
    unit: "pods",
    fromUs: 0,
    untilUs: null,
    detail: `0/9 nodes are available: ${reason}.`,
  });

  it("are counted by their reasons in any order, in the run that has the most", () => {
    const conditions = [
      pending("a", 4, "9 Insufficient memory"),
      pending("b", 2, "3 Insufficient cpu, 6 Insufficient gpu"),
      pending("c", 3, "1 Insufficient gpu, 8 Insufficient cpu"),
    ];
    const runs = [runOf(0, [], { conditions: conditions.slice(1) }), runOf(1, [], { conditions })];
    expect(pendingGroups(runs)).toEqual([
      { reason: "Insufficient cpu, gpu", pods: 5 },
      { reason: "Insufficient memory", pods: 4 },
    ]);
    expect(summaryOf(inputOf(runs.slice(1))).findings).toContainEqual(
      expect.stringMatching(
        /^5 pods of Deployment b and Deployment c .*: 1 Insufficient gpu, 8 Insufficient cpu/,
      ),
    );
  });
});

describe("an isolation rule", () => {
  it("holds only if no run broke it", () => {
    const runs = [0, 90, 0].map((seconds, replication) =>
      runOf(replication, [], {
        metrics: [
          measurement("violation", "isolation/racks", seconds),
          measurement("violation", "isolation/zones", 0),
        ],
      }),
    );
    expect(isolationResults(new PolicyResults(inputOf(runs), "default"))).toEqual([
      { rule: "racks", health: "down", text: "broken for 1m 30s (1 of 3 runs)", shortText: "1m 30s" },
      { rule: "zones", health: "ok", text: "held", shortText: "held" },
    ]);
  });

  it("says that its time is a sum if several workloads broke it", () => {
    const rules = ["a", "a", "b"].map((workload) => ({
      rule: "racks",
      source: "scenario" as const,
      workload,
      violatedUs: 720 * SECOND,
    }));
    const metrics = [measurement("violation", "isolation/racks", 36 * 60)];
    const run = runOf(0, [], partly<Partial<Run>>({ metrics, isolation: { rules } }));
    const [result] = isolationResults(new PolicyResults(inputOf([run]), "default"));
    expect(result?.text).toBe("broken for 36m, summed over 2 workloads");
  });
});
