/** Tests the data of the charts and of the before-and-after table, using hand-made runs. */
import { describe, expect, it } from "vitest";
import { measurement } from "../../src/base/metrics/metric-table.ts";
import { valueNearBoundText } from "../../src/base/metrics/metric-text.ts";
import { summarise } from "../../src/experiments/statistics/summary.ts";
import { axisOf, estimatesAxis } from "../../src/report/data/chart-axis.ts";
import { differenceText, meanText, spreadNote } from "../../src/report/data/chart-text.ts";
import { estimateOf } from "../../src/report/data/estimate.ts";
import { whatIfDifference } from "../../src/report/data/what-if.ts";
import { conditionRow, failureRow, spansEndingAt, WEB } from "../hand-made.ts";
import { runOf } from "./hand-made-runs.ts";

function estimate(metric: "rto" | "availability" | "utilisationAtEnd", values: readonly number[]) {
  const of = { rto: "deployment/a/b", availability: "cluster", utilisationAtEnd: "resource/cpu" }[metric];
  const runs = values.map((value, replication) => ({
    policy: "p",
    replication,
    metrics: [measurement(metric, of, value)],
  }));
  return estimateOf(summarise(["p"], runs).rows[0]);
}

describe("an estimate", () => {
  it("limits its interval to the values that the metric can have", () => {
    expect(estimate("availability", [0.5, 0.99]).interval).toEqual([0, 1]);
  });

  it("keeps the worst and the best of many runs", () => {
    const { runs, runCount } = estimate(
      "rto",
      Array.from({ length: 500 }, (_, index) => (index * 37) % 500),
    );
    expect([runCount, runs.length, runs[0]?.value, runs.at(-1)?.value]).toEqual([500, 40, 499, 0]);
  });

  it("calls the lowest allocation the worst, as the ranking does", () => {
    expect(spreadNote(estimate("utilisationAtEnd", [0.9, 0.8]), { unit: "share" })).toBe("worst run 80 %");
  });
});

describe("an axis", () => {
  it("has round ticks, which for times are whole minutes", () => {
    expect(axisOf(0, 400, "s", 4).ticks).toEqual([0, 120, 240, 360, 480]);
    expect(axisOf(0.9841, 0.9938, "share", 3).ticks).toEqual([0.98, 0.985, 0.99, 0.995]);
    expect(axisOf(0, 6 * 86_400, "s", 4).ticks.map((tick) => tick / 86_400)).toEqual([0, 2, 4, 6]);
    expect(axisOf(0, 0, "pods", 1).ticks).toEqual([0, 1]);
  });

  it("zooms in on close values, and is not stretched by a wide interval", () => {
    const { min, max } = estimatesAxis(
      [estimate("rto", [100, 104]), estimate("rto", [108, 110])],
      [],
      "s",
      5,
    );
    expect([min, max]).toEqual([95, 115]);
    expect(estimatesAxis([estimate("rto", [20, 21]), estimate("rto", [100, 101])], [], "s", 5).min).toBe(0);
  });
});

describe("the texts of values", () => {
  it("have only the digits that tell a value from its objective", () => {
    expect(valueNearBoundText(0.9911113, 0.99, "share")).toBe("99.11 %");
    expect(valueNearBoundText(0.989996, 0.99, "share")).toBe("98.9996 %");
    expect(valueNearBoundText(70.2, 70, "s")).toBe("1m 10.2s");
  });

  it("give the difference of two fractions in percentage points", () => {
    expect(
      differenceText(
        { mean: -0.07581, halfWidth: 0.01, margin: 0.01234, significant: true },
        { unit: "share" },
      ),
    ).toBe("−7.6 pp ± 1.2");
  });
});

describe("a what-if", () => {
  const side = (name: string, seconds: readonly number[], isLasting = false) => ({
    name,
    runs: seconds.map((one, replication) => runOf(replication, [{ name: "cart", seconds: one, isLasting }])),
  });
  const recovery = (...sides: Parameters<typeof whatIfDifference>) =>
    whatIfDifference(...sides).rows.find(({ label }) => label === "Recovery time (RTO) of shop/cart");

  it("pairs the runs by replication, so that a steady gain shows among large variations", () => {
    const row = recovery(side("Before", [100, 300, 500, 700]), side("After", [80, 279, 481, 680]));
    expect(row).toMatchObject({
      before: { mean: 400 },
      after: { mean: 380 },
      difference: { mean: -20 },
      outcome: "better",
    });
  });

  it("claims nothing that the runs do not support", () => {
    expect(recovery(side("a", [100, 300]), side("b", [200, 290]))).toMatchObject({
      outcome: "unclear",
      outcomeText: "no clear difference",
    });
    expect(recovery(side("a", [100, 300]), side("b", [100, 300]))?.outcome).toBe("same");
    expect(recovery(side("a", [100]), side("b", [400]))?.outcomeText).toBe("worse in this run");
    expect(recovery(side("a", [100]), side("b", [101]))?.outcome).toBe("unclear");
  });

  it("starts with the Service that changed most, and compares it under the failure that changed it", () => {
    const sideWith = (webSeconds: number) => ({
      name: "side",
      separateFailures: ["east", "west"],
      runs: [0, 1, 2, 3].map((replication) =>
        runOf(replication, [
          ...["cart", "db", "search"].map((name) => ({ name, seconds: 700 })),
          { name: "web", seconds: replication % 2 === 1 ? webSeconds : 50 },
        ]),
      ),
    });
    const declared = [{ metric: "rto", of: "statefulset/shop/cart" }];
    const { rows } = whatIfDifference(sideWith(60), sideWith(120), declared);
    expect(
      rows
        .slice(0, 2)
        .map(({ label }) => label)
        .sort(),
    ).toEqual(["Failed requests of shop/web under west", "Recovery time (RTO) of shop/web under west"]);
    expect(rows.slice(0, 2)).toContainEqual(
      expect.objectContaining({ before: expect.objectContaining({ mean: 60 }), outcome: "worse" }),
    );
  });

  it.each([
    ["ready", "better"],
    ["notNeeded", "unclear"],
  ] as const)("rates an earlier full capacity that ends with the stage %s as %s", (stage, outcome) => {
    const full = (value: number, last: typeof stage) => {
      const capacity = {
        lostPods: 2,
        missingPods: 0,
        fullUs: value * 1e6,
        spans: spansEndingAt([last, value]),
      };
      const run = {
        failures: [failureRow({ capacity })],
        metrics: [measurement("fullCapacity", WEB, value)],
      };
      return { name: "side", runs: [0, 1].map((replication) => ({ ...run, replication })) };
    };
    const { rows } = whatIfDifference(full(360, "ready"), full(20, stage));
    expect(rows).toMatchObject([{ before: { mean: 360 }, after: { mean: 20 }, outcome }]);
    expect(rows[0]?.difference === null).toBe(stage === "notNeeded");
  });

  it.each([
    [[null, null], [90, 90], "better"],
    [[90, 90], [null, null], "worse"],
    [[null, null], [null, 90], "unclear"],
    [[90, 90], [70, 70], undefined],
  ])("rates drains that end at %j, and then at %j, as %s", (before, after, outcome) => {
    const drained = (ends: readonly (number | null)[]) => ({
      name: "side",
      runs: ends.map((end, index) =>
        runOf(index, [], { conditions: [conditionRow("node/a", "drain", 60, end)] }),
      ),
    });
    expect(whatIfDifference(drained(before), drained(after)).rows[0]?.outcome).toBe(outcome);
  });

  it.each([
    [40, "unclear", "unclear"],
    [600, "worse", "better"],
  ])("rates a full capacity at a repair after %d s, against 360 s unaided, as %s", (seconds, ...outcomes) => {
    const sideOf = (metric: ReturnType<typeof measurement>) => ({
      name: "side",
      runs: [{ replication: 0, failures: [], metrics: [metric] }],
    });
    const unaided = sideOf(measurement("fullCapacity", WEB, 360));
    const repaired = sideOf({ ...measurement("fullCapacity", WEB, seconds), untilRepair: true });
    const differences = [whatIfDifference(unaided, repaired), whatIfDifference(repaired, unaided)];
    expect(differences.map(({ rows }) => rows[0]?.outcome)).toEqual(outcomes);
  });

  it("shows a recovery that never happened as a lower bound, and not as a mean", () => {
    const row = recovery(side("a", [900, 900], true), side("b", [60, 70]));
    expect(row).toMatchObject({ before: { mean: null }, difference: null, outcome: "better" });
    expect(row && meanText(row.before, row)).toBe("> 15m");
  });
});
