import { describe, expect, it } from "vitest";
import { luckOf, weaknessOf } from "../../../src/assessment/choice/weakness.ts";
import { measurement } from "../../../src/base/metrics/metric-table.ts";
import { evaluateObjectives } from "../../../src/experiments/runner/objectives.ts";
import { workingAsMuch } from "../../../src/experiments/statistics/placed-work.ts";
import { recoveriesOf, slowerRecovery } from "../../../src/experiments/statistics/slower-recovery.ts";
import { summarise } from "../../../src/experiments/statistics/summary.ts";
import type { FailureOutcome } from "../../../src/outages/types.ts";
import { resultOf, specOf, ZONE } from "../../assessment/challenge/support.ts";
import { serviceOf, workloadOf } from "../../small-scenario.ts";

const lossAt = (at: string, centre = "a") => ({ failures: [{ kind: "power", scope: { centre }, at }] });

describe("the metrics before a failure", () => {
  const IN_A = [workloadOf("web", 2, { nodeSelector: { [ZONE]: "a" } }), serviceOf("web")];
  const valuesOf = async (spec: object) => {
    const { result } = await resultOf(
      { ...spec, primary: { metric: "nodesUsedBeforeFailure" } },
      { replications: 1 },
    );
    return Object.fromEntries(result.summary.map(({ metric, mean }) => [metric, mean]));
  };

  it.each([
    ["4m", 0.5],
    ["2m", 0],
    ["1m", 0],
  ])(
    "count the nodes that a failure at %s takes, and leave the released metric as it is",
    async (at, nodesUsed) => {
      expect(await valuesOf(specOf(IN_A, lossAt(at)))).toMatchObject({
        nodesUsed,
        nodesUsedBeforeFailure: 2,
      });
    },
  );

  it("scale the cost to the length of the run", async () => {
    const spec = specOf(IN_A, lossAt("4m"), {}, { a: 2 });
    Object.assign(spec.topology.sites[0]?.centres[0]?.nodePools[0] ?? {}, { price: 30 });
    expect((await valuesOf(spec)).costBeforeFailure).toBeCloseTo(8);
  });

  it("cover the whole run if the load changes later", async () => {
    const actors = [
      { name: "stop", at: "6m", do: [{ scale: { of: "deployment/default/web", replicas: 0 } }] },
    ];
    const values = await valuesOf(specOf(IN_A, { ...lossAt("4m"), actors }));
    expect(values.nodesUsedBeforeFailure).toBeCloseTo(1, 0);
  });

  it("come with an RTO of 0 if the failure did no harm", async () => {
    expect((await valuesOf(specOf(IN_A, lossAt("4m", "b")))).rto).toBe(0);
  });
});

it("does not let runs without an outage meet an objective on the mean RTO", () => {
  const runs = [0, 0, 360].map((value, replication) => ({
    policy: "p",
    replication,
    metrics: [measurement("rto", "web", value)],
  }));
  const { rows } = summarise(["p"], runs);
  expect(rows[0]?.mean).toBe(120);
  expect(evaluateObjectives([{ metric: "rto", of: "web", atMost: 180 }], ["p"], rows)).toMatchObject([
    { met: false, value: 360 },
  ]);
});

it("does not let a policy win by the response time of fewer requests", () => {
  const runs = Object.entries({ all: 1, half: 0.5 }).map(([policy, value]) => ({
    policy,
    replication: 0,
    metrics: [measurement("availability", "cluster", value)],
  }));
  const { cost } = workingAsMuch(summarise(["all", "half"], runs).rows, "responseTimeP99");
  expect([cost("all"), cost("half")]).toEqual([0, 1]);
});

describe("a variant's recovery", () => {
  const under = (...values: number[]) =>
    recoveriesOf("", [values.map((value) => ({ metrics: [measurement("rto", "web", value)] }))]);

  it("is slower even if a worse failure is the same for both", () => {
    expect(slowerRecovery(under(3600, 0, 360), under(50, 3600, 50))?.own.rto.value).toBe(360);
  });

  it("is not slower if only the place of the outage differs, or the number of equal ones", () => {
    expect(slowerRecovery(under(360, 0), under(0, 360))).toBeUndefined();
    expect(slowerRecovery(under(50, 50, 50), under(50, 0))).toBeUndefined();
  });
});

describe("a policy under other losses", () => {
  const outcome = (value: number, row: object = {}, more: object = {}) => {
    const rows = [{ of: "web", rto: { value, course: "recovers" }, missed: [], ...row }];
    return {
      failure: "f",
      rows,
      stores: [],
      missed: [],
      capacity: { workloads: [] },
      ...more,
    } as unknown as FailureOutcome;
  };
  const tried = (given: FailureOutcome, other: FailureOutcome, sampled = other) => ({
    policy: "p",
    given: [given],
    trials: [
      {
        survival: "anyCentre" as const,
        isLoss: true,
        others: [other],
        originals: [],
        searched: [given, sampled],
      },
    ],
  });
  const [none, short, long] = [outcome(0), outcome(50), outcome(360)];

  it("is less safe on a sampled placement that its rival cannot get", () => {
    expect(weaknessOf(tried(short, short, long), tried(short, short))?.harm.isSampled).toBe(true);
    expect(weaknessOf(tried(short, short, long), tried(short, short, long))).toBeUndefined();
  });

  it("is not excused by a placement that its rival rarely gets", () => {
    expect(weaknessOf(tried(none, long), tried(short, short, long))?.rivalValue).toBe(50);
  });

  it.each([
    ["failing", outcome(50, { failing: 1, peakFailing: 1 })],
    ["objective", outcome(50, { missed: ["rto"] })],
    ["risk", outcome(50, { atRisk: true })],
    ["rpo", outcome(50, {}, { stores: [{ store: "db", rpo: { value: 5 } }] })],
    [
      "pendingPods",
      outcome(50, {}, { capacity: { workloads: [{ of: "deployment/default/web", pendingPods: 2 }] } }),
    ],
  ])("can be less safe by the measure %s", (measure, worse) => {
    expect(weaknessOf(tried(short, worse), tried(short, short))?.harm.measure).toBe(measure);
  });

  it("is lucky if its lead vanishes, and not if it holds", () => {
    expect(luckOf(tried(none, short), tried(short, short))?.isLuck).toBe(true);
    expect(luckOf(tried(none, short), tried(long, long))).toBeUndefined();
  });
});
