import { describe, expect, it } from "vitest";
import { measurement } from "../../../src/base/metrics/metric-table.ts";
import { evaluateObjectives } from "../../../src/experiments/runner/objectives.ts";
import { summarise } from "../../../src/experiments/statistics/summary.ts";
import { compileObjectives } from "../../../src/scenario/objectives.ts";
import { objective } from "../../../src/scenario/schema/scenario.ts";

const WEB = "deployment/shop/web";

/** Evaluates `rto` of at most 2m, given each run's value in seconds. */
function verdictOf(over: string, values: readonly (number | "unaffected" | "censored")[]) {
  const runs = values.map((value, replication) => ({
    policy: "default",
    replication,
    metrics: [
      { metric: "podsCreated", of: "cluster", unit: "pods", value: 3 },
      {
        metric: "rto",
        of: WEB,
        unit: "s",
        value: typeof value === "number" ? value : 0,
        censored: value === "censored",
        untouched: value === "unaffected",
      },
    ],
  }));
  const objectives = compileObjectives([{ metric: "rto", of: WEB, atMost: "2m", over }]);
  return evaluateObjectives(objectives, ["default"], summarise(["default"], runs).rows)[0];
}

describe("an objective over runs", () => {
  const values = [30, 300, 40, 50, 60];

  it("applies to the mean by default, and still counts the runs that missed the bound", () => {
    expect(verdictOf("mean", values)).toMatchObject({ met: true, value: 96, runs: 5, missedRuns: 1 });
  });

  it("is missed over the worst run if any run misses the bound", () => {
    expect(verdictOf("worst", values)).toMatchObject({ met: false, value: 300, mean: 96 });
    expect(verdictOf("worst", [120, 30])).toMatchObject({ met: true, value: 120 });
  });

  it("needs at least the given fraction of the runs", () => {
    expect(verdictOf("80%", values)).toMatchObject({ met: true, value: 60 });
    expect(verdictOf("81%", values)).toMatchObject({ met: false, value: 300 });
  });

  it("does not round an exact fraction up", () => {
    const sevenGood = Array.from({ length: 100 }, (_, index) => (index < 7 ? 10 : 200));
    expect(verdictOf("7%", sevenGood)?.met).toBe(true);
  });

  it("counts an unaffected run as within the bound, and an unrecovered one as outside it", () => {
    const mixed = ["unaffected", "unaffected", "censored", 30] as const;
    expect(verdictOf("75%", mixed)).toMatchObject({ met: true, runs: 4, missedRuns: 1 });
    expect(verdictOf("worst", mixed)).toMatchObject({ met: false, value: null });
  });

  it.each(["0%", "0.0%", "101%", "max", 0.9])("rejects over: %s", (over) => {
    expect(objective.safeParse({ metric: "rto", atMost: "1m", over }).success).toBe(false);
  });
});

describe("an objective on waits", () => {
  const subjectsOf = (of: string): string[] => {
    const metrics = ["cluster", "namespace/shop", WEB, "priority/0", "queue/batch"].map((subject) =>
      measurement("jobWaitMean", subject, 1),
    );
    const { rows } = summarise(["default"], [{ policy: "default", replication: 0, metrics }]);
    const objectives = compileObjectives([{ metric: "jobWaitMean", of, atMost: "2m" }]);
    return evaluateObjectives(objectives, ["default"], rows).map((verdict) => verdict.of);
  };

  it("covers workloads, priorities and queues only if it names their kind", () => {
    expect(subjectsOf("*")).toEqual(["cluster", "namespace/shop"]);
    expect(subjectsOf("deployment/*")).toEqual([WEB]);
  });
});
