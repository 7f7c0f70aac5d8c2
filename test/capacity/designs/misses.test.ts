import { describe, expect, it } from "vitest";
import {
  type DesignMiss,
  isMissed,
  lastingMisses,
  missedObjectives,
  missesIn,
  recoverySeconds,
  unmeasured,
  worstLike,
} from "../../../src/capacity/designs/misses.ts";
import type { DesignTrial } from "../../../src/capacity/designs/trial.ts";
import { compileObjectives } from "../../../src/scenario/objectives.ts";
import { DB, type Partly, partly, SERVICE, WEB } from "../../hand-made.ts";

it("states the worst value among the trials of one failure, as the table of designs does", () => {
  const of = "service/default/web";
  const miss = (failure: string, value: number): DesignMiss => ({
    kind: "objective",
    objective: 0,
    of,
    failure,
    value,
  });
  const bounds = compileObjectives([{ metric: "rto", of, atMost: "1s" }]);
  expect(worstLike(miss("a", 2), [miss("a", 2), miss("a", 3), miss("b", 4)], bounds)).toEqual(miss("a", 3));
});

const BOUNDS = [
  { metric: "rto", of: SERVICE, atMost: 60 },
  { metric: "rpo", of: DB, atMost: 0 },
  { metric: "availability", of: SERVICE, atLeast: 0.99 },
];
const [RTO, RPO, AVAILABILITY] = [0, 1, 2];

function missOf(objective: number, value: number | null, failure = "a"): DesignMiss {
  return { kind: "objective", objective, of: SERVICE, value, failure };
}

it("takes the lowest value for the worst of a lower bound, and no recovery for the worst of all", () => {
  const misses = [missOf(AVAILABILITY, 0.5), missOf(AVAILABILITY, 0.9), missOf(RTO, null), missOf(RTO, 900)];
  expect(worstLike(missOf(AVAILABILITY, 0.9), misses, BOUNDS)).toEqual(missOf(AVAILABILITY, 0.5));
  expect(worstLike(missOf(RTO, 900), misses, BOUNDS)).toEqual(missOf(RTO, null));
});

it("counts each missed objective once, and takes an unmeasured one for not met", () => {
  const misses: DesignMiss[] = [
    missOf(RTO, 70),
    missOf(RTO, 80),
    { kind: "unmeasured", objective: RPO },
    { kind: "noNodes" },
  ];
  expect(missedObjectives(misses)).toBe(1);
  expect([RTO, RPO, AVAILABILITY].map((one) => isMissed(one, misses))).toEqual([true, true, false]);
});

it.each(["pending", "capacity", "overload"] as const)(
  "expects more nodes to cure only what a miss of the kind %s explains",
  (kind) => {
    const lasting = [
      missOf(RPO, 5),
      missOf(RTO, 70),
      missOf(RTO, null, "b"),
      partly<DesignMiss>({ kind: "unreplaced" }),
    ];
    const curable = [
      partly<DesignMiss>({ kind, failure: "a" }),
      missOf(RTO, null),
      missOf(AVAILABILITY, 0.5),
    ];
    expect(lastingMisses([...lasting, ...curable], BOUNDS)).toEqual(lasting);
  },
);

describe("a trial", () => {
  const rtoOnly = BOUNDS.slice(0, 1);
  const trialOf = (rto: number, fields: Partly<DesignTrial> = {}): DesignTrial =>
    partly({
      failure: { name: "a", classes: ["anyNode"] },
      policy: "default",
      carried: 1,
      findings: { left: [], stranded: 2, cause: "no leader" },
      judged: { verdicts: [] },
      recovery: { except: [], capacities: [] },
      summary: [
        {
          policy: "default",
          metric: "rto",
          of: SERVICE,
          unit: "s",
          n: 1,
          censored: 0,
          runs: [{ value: rto }],
        },
      ],
      ...fields,
    });

  it.each([
    ["service", { kind: "outage", outage: { kind: "service", of: WEB } }],
    ["unreplaced", { kind: "unreplaced", pods: 2, cause: "no leader" }],
    ["leaderless", { kind: "unreplaced", pods: 2, cause: "no leader" }],
    ["pending", { kind: "pending", pods: [] }],
  ] as const)("that meets its RTO still misses with the harm %s", (kind, miss) => {
    const trial = trialOf(60, { judged: { verdicts: [], harms: [{ kind, of: WEB }] } });
    expect(missesIn(trial, rtoOnly)).toEqual([{ ...miss, failure: "a" }]);
  });

  it.each([
    [61, { isOverloaded: true, carried: 0.5 }, ["overload", "objective"]],
    [61, { isOverloaded: true, carried: 1 }, ["objective"]],
    [61, { isOverloaded: false, carried: 0.5 }, ["objective"]],
    [60, { isOverloaded: true, carried: 0.5 }, []],
  ])("with an RTO of %d and %j has the misses %j", (rto, fields, kinds) => {
    expect(missesIn(trialOf(rto, fields), rtoOnly).map(({ kind }) => kind)).toEqual(kinds);
  });

  it("misses its RTO if the required capacity comes later than that", () => {
    const trial = trialOf(40, {
      judged: {
        verdicts: [],
        occurred: [{ name: "a" }],
        harms: [{ kind: "growth", of: "cluster", steps: [{ seconds: 200, fraction: 1 }] }],
      },
      recovery: { except: [], capacities: [{ failure: "a", fraction: 1 }] },
    });
    expect(missesIn(trial, rtoOnly)).toEqual([missOf(RTO, 200)]);
  });

  it("recovers with the Services that have an RTO, or else with the slowest", () => {
    const trial = trialOf(40, { outcome: { rto: { course: "recovers", value: 90 } } });
    expect(recoverySeconds(trial, partly({ objectives: BOUNDS }))).toBe(40);
    expect(recoverySeconds(trial, partly({ objectives: [] }))).toBe(90);
    expect(
      recoverySeconds(
        trialOf(40, { outcome: { rto: { course: "untilRepair", value: 90 } } }),
        partly({ objectives: [] }),
      ),
    ).toBe(Infinity);
    expect(recoverySeconds(trialOf(40), partly({ objectives: [] }))).toBeUndefined();
  });

  it("must measure each objective that names a workload, unless another trial does", () => {
    const bounds = [SERVICE, "*", "etcd", DB].map((of) => ({ metric: "rto", of, atMost: 60 }));
    const silent = trialOf(0, { summary: [] });
    expect(unmeasured([trialOf(40), silent], bounds)).toEqual([{ kind: "unmeasured", objective: 3 }]);
    expect(unmeasured([silent], bounds)).toMatchObject([{ objective: 0 }, { objective: 3 }]);
  });
});
