/** Tests the table of a comparison of policies and its first screen, on hand-made runs. */
import { describe, expect, it } from "vitest";
import { present } from "../../src/base/assert.ts";
import { measurement } from "../../src/base/metrics/metric-table.ts";
import { withRepairWaits } from "../../src/base/metrics/repair-waits.ts";
import type { FailureRow } from "../../src/base/metrics/replication.ts";
import { SECOND } from "../../src/base/units/time.ts";
import { policiesCsv } from "../../src/report/policies-csv.ts";
import { summaryOf } from "../../src/report/summary/summary.ts";
import { differenceText } from "../../src/report/terminal/estimates.ts";
import { failureRow, QUIET_RUN, spansEndingAt, WEB } from "../hand-made.ts";
import { inputOf, RTO, runOf, screenOf } from "./hand-made-runs.ts";

describe("a recovery time is marked as a wait for the repair", () => {
  const endedUs = 130 * SECOND;
  const capacity = (stage: "repaired" | "created"): Partial<FailureRow> => ({
    capacity: {
      lostPods: 1,
      missingPods: 0,
      fullUs: 50 * SECOND,
      spans: spansEndingAt([stage, 30], ["ready", 50]),
    },
  });
  const users = { users: spansEndingAt(["repaired", 30], ["proxies", 50]) };
  const byProvider = {
    of: "node/a",
    condition: "nodeRepair",
    cause: null,
    amount: 1,
    unit: "nodes",
    detail: "",
  } as const;

  it.each([
    ["not if the cluster recovered by itself", capacity("created"), false, []],
    ["for the pods alone", capacity("repaired"), false, ["fullCapacity"]],
    ["for the users too", { ...capacity("repaired"), ...users }, false, ["rto", "fullCapacity"]],
    ["not if the provider repaired the node", { ...capacity("repaired"), ...users }, true, []],
    ["not for another workload", { ...capacity("repaired"), workload: "deployment/a/b" }, false, []],
  ])("%s", (_, fields, isByProvider, marked) => {
    const { metrics } = withRepairWaits({
      ...QUIET_RUN,
      failures: [failureRow({ endedUs, ...fields })],
      metrics: [measurement("rto", WEB, 50), measurement("fullCapacity", WEB, 50)],
      conditions: isByProvider ? [{ ...byProvider, fromUs: endedUs, untilUs: endedUs }] : [],
    });
    expect(metrics.flatMap(({ metric, untilRepair }) => (untilRepair ? metric : []))).toEqual(marked);
  });
});

describe("waits for the repair", () => {
  /** A negative time stands for a wait of that length. */
  function compared(times: Readonly<Record<string, readonly number[]>>) {
    const runs = Object.entries(times).flatMap(([policy, own]) =>
      own.map((time, nth) => {
        const value = measurement("fullCapacity", WEB, Math.abs(time));
        return runOf(nth, [], { policy, metrics: [time < 0 ? { ...value, untilRepair: true } : value] });
      }),
    );
    return summaryOf(inputOf(runs, [], { declaredMetrics: [{ metric: "fullCapacity", of: WEB }] }));
  }

  it("rank behind every recovery, even if the repair came sooner, and the fewer come first", () => {
    const summary = compared({ often: [-60, -60, -60], once: [-90, 80, 80], slow: [400, 410, 420] });
    expect(summary.rankings[0]?.rows.map(({ name, mean, difference }) => [name, mean, difference])).toEqual([
      ["slow", 410, null],
      ["once", null, null],
      ["often", null, null],
    ]);
    expect(summary.choice).toMatchObject({ chosen: ["slow"], ranked: ["slow", "once", "often"] });
    expect(screenOf(summary).join("\n")).toMatch(/^once +until repair \(1 of 3 runs\) +– +until repair\b/m);
  });

  it.each([
    [
      [-9, -9, -9, -9, -9, 5],
      ["other", "default"],
    ],
    [[-9, 5, 5, 5, 5, 5], ["other"]],
  ])("in every run lose only to clearly fewer: %j", (other, chosen) => {
    expect(compared({ default: [-9, -9, -9, -9, -9, -9], other }).choice?.chosen).toEqual(chosen);
  });

  it("are stated if no policy has a mean", () => {
    expect(compared({ a: [-9, -9], b: [-8, -8] }).verdict.headline).toMatch(
      /has no mean: with a and b, it lasted until repair in 2 of 2 runs\.$/,
    );
  });
});

describe("the label of a comparison", () => {
  /** Only cart has an objective. Under `packed`, search is down for a long time. */
  function compared(cart: readonly number[], primary?: "nodesUsed") {
    const runs = [0, 1, 2, 3].flatMap((nth) =>
      ["default", "packed"].map((policy) => {
        const isPacked = policy === "packed";
        const outages = [
          { name: "cart", seconds: isPacked ? (cart[nth] ?? 0) : 60, low: 0.6 },
          { name: "search", seconds: isPacked && nth > 0 ? 400 + nth : 60, low: isPacked ? 0 : 0.6 },
        ];
        const run = runOf(nth, outages, { policy });
        return { ...run, metrics: [...run.metrics, measurement("nodesUsed", "cluster", isPacked ? 3 : 6)] };
      }),
    );
    const objective = { ...RTO, of: "statefulset/shop/cart", runsFraction: 1 };
    return summaryOf(
      inputOf(runs, [objective], { declaredMetrics: primary ? [{ metric: primary, of: "cluster" }] : [] }),
    );
  }
  const resultsOf = ({ policyTable }: ReturnType<typeof compared>) =>
    [...(policiesCsv(present(policyTable, "policies are compared"), "1")[0]?.rows ?? [])].map((row) =>
      row.slice(0, 4),
    );

  it("is PASS if only a policy that was not chosen is in doubt, and the advice counts its bad runs", () => {
    const summary = compared([60, 60, 60, 60]);
    expect([summary.verdict.status, summary.judgement.reasons]).toEqual(["pass", []]);
    expect(summary.verdict.text).toContain(
      "Avoid packed: in 3 of 4 runs, shop/search took up to 6m 43s to recover.",
    );
    expect(resultsOf(summary)).toEqual([
      ["default", true, "met", 0],
      ["packed", false, "warn", 0],
    ]);
  });

  it("is WARN if that policy is chosen, and the screen gives the reason", () => {
    const summary = compared([60, 60, 60, 60], "nodesUsed");
    expect([summary.verdict.status, summary.choice?.chosen]).toEqual(["warn", ["packed"]]);
    expect(screenOf(summary).join(" ")).toMatch(/With packed, .*shop\/search/);
  });

  it("is FAIL if any policy misses an objective, and names that policy after the choice", () => {
    const summary = compared([60, 300, 60, 60]);
    expect(screenOf(summary).slice(0, 2)).toEqual([
      "FAIL  Choose default: it meets every objective.",
      expect.stringMatching(/^ +Avoid packed, .* FAIL\b.* 1 of 4/),
    ]);
    expect(resultsOf(summary)[1]).toEqual(["packed", false, "missed", 1]);
  });
});

it("rounds a difference of fractions that has no interval", () => {
  const difference = { mean: -0.321812, ci95High: null, significant: false, censored: 0, n: 1 };
  expect(differenceText(difference, "share").trim()).toBe("−32.2 pp");
});
