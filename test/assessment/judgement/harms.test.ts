/** Tests which harms hand-made runs have, and how a required recovery weighs them. */
import { describe, expect, it } from "vitest";
import { harmsIn, type JudgedHarm } from "../../../src/assessment/judgement/harms.ts";
import type { PolicyOutcome } from "../../../src/assessment/judgement/judge.ts";
import {
  secondsUntilCapacity,
  unmetRequirements,
} from "../../../src/assessment/judgement/required-recovery.ts";
import { lostClustersIn } from "../../../src/outages/lost-clusters.ts";
import type { OutageRun } from "../../../src/outages/recovery-time.ts";
import type { RequiredRecovery, TrialFacts } from "../../../src/outages/trial-facts.ts";
import type { MeasuredFailure } from "../../../src/outages/types.ts";
import { harmText } from "../../../src/report/phrases/harms.ts";
import {
  conditionRow,
  DB,
  failureRow,
  type Partly,
  partly,
  QUIET_RUN,
  SERVICE,
  seconds,
  WEB,
} from "../../hand-made.ts";

const RECOVERY = partly<RequiredRecovery>({
  capacities: [{ failure: "outage", fraction: 0.6 }],
  endlessJobs: ["job/shop/endless"],
  except: [],
  allowPending: [],
  standbys: [],
});
const FACTS = partly<TrialFacts>({
  horizonUs: seconds(1000),
  recovery: RECOVERY,
  failures: [{ name: "outage", settlingUs: seconds(400) }],
});

function runOf(fields: Partly<OutageRun>): OutageRun {
  return partly({
    ...QUIET_RUN,
    replication: 0,
    metrics: [],
    failures: [failureRow()],
    isSettled: true,
    ...fields,
  });
}

function harmsOf(run: Partly<OutageRun>, measured: Partly<MeasuredFailure> = {}): JudgedHarm[] {
  return harmsIn([runOf(run)], partly<MeasuredFailure>({ rows: [], stores: [], ...measured }), FACTS);
}

/** The users are served by these clusters after the loss. */
function servedBy(...clusters: string[]) {
  return {
    remainingCapacity: [{ atUs: seconds(100), counted: [WEB], fits: [{ clusters, bottleneck: null }] }],
  };
}

describe("the harms of a run", () => {
  it.each<[Partly<MeasuredFailure>, string[]]>([
    [
      {
        rows: [{ of: SERVICE, rto: { course: "recovers" } }],
        stores: [{ store: DB, rpo: { censored: false } }],
      },
      [],
    ],
    [{ rows: [{ of: SERVICE, rto: { course: "untilRepair", replication: 0 } }] }, ["service"]],
    [{ rows: [{ of: SERVICE, rto: { course: "unknown", replication: 0 } }] }, ["open service"]],
    [{ rows: [{ of: SERVICE, wasDown: true }] }, ["down"]],
    [{ stores: [{ store: DB, rpo: { censored: true } }] }, ["data"]],
    [{ didNotOccur: true, rows: [{ of: SERVICE, wasDown: true }] }, []],
  ])("follow from %j", (measured, expected) => {
    const harms = harmsOf({}, measured);
    expect(harms.map(({ kind, isOpen }) => (isOpen ? `open ${kind}` : kind))).toEqual(expected);
    for (const harm of harms) expect(harmText(harm)).toMatchSnapshot();
  });

  it("include Pending pods, except those of work that ends", () => {
    const conditions = [WEB, "job/shop/once", "job/shop/endless", "cronjob/shop/daily"].map((of) =>
      conditionRow(of, "unscheduled", 100, null),
    );
    expect(harmsOf({ conditions }).map(({ of }) => of)).toEqual([WEB, "job/shop/endless"]);
  });

  it.each([
    [WEB, "east", { isCounted: true }],
    [DB, "east", {}],
    [WEB, "west", { isIdle: true }],
  ])("mark a Pending pod of %s in %s as %j if east has the load", (of, cluster, marks) => {
    const harms = harmsOf({
      conditions: [conditionRow(of, "unscheduled", 100, null, { cluster })],
      facts: servedBy("east"),
    });
    expect(harms).toEqual([
      { kind: "capacity", of: "cluster", fraction: 1, sites: [] },
      { kind: "pending", of, cluster, pods: 1, replication: 0, ...marks },
    ]);
  });

  it.each([
    [499, { isLasting: false, isOpen: true }],
    [500, { isLasting: true }],
  ])("include a pod that is not replaced at a repair at %ds", (repair, marks) => {
    const facts = { atRepair: [conditionRow(WEB, "notReplaced", repair, repair)] };
    expect(harmsOf({ failures: [failureRow({ endedUs: seconds(repair) })], facts })).toEqual([
      { kind: "unreplaced", of: WEB, pods: 1, cause: null, replication: 0, atRepair: true, ...marks },
    ]);
  });

  it.each([
    [WEB, 1, [2]],
    [WEB, 3, []],
    [DB, 1, []],
  ])("count three missing pods of %s, of which %d are Pending", (workload, amount, expected) => {
    const failures = [
      failureRow({ workload, capacity: { lostPods: 3, missingPods: 3, fullUs: null, spans: [] } }),
    ];
    const harms = harmsOf({
      failures,
      conditions: [conditionRow(workload, "unscheduled", 100, null, { amount })],
    });
    expect(harms.flatMap((harm) => (harm.kind === "unreplaced" ? harm.pods : []))).toEqual(expected);
  });

  it.each([
    [["west"], ["east"], false],
    [["east", "west"], [], true],
    [[], [], true],
  ])(
    "include a scheduler without a leader unless the users have left (served by %j)",
    (carriers, lost, isHarm) => {
      const run = {
        conditions: [conditionRow("scheduler", "noLeader", 100, null, { cluster: "east" })],
        facts: servedBy(...carriers),
      };
      expect(lostClustersIn(runOf(run))).toEqual(lost);
      expect(harmsOf(run).some(({ kind }) => kind === "leaderless")).toBe(isHarm);
    },
  );
});

describe("a required capacity of 60 % within an RTO of 120s", () => {
  const outcomeOf = (harm: JudgedHarm) =>
    partly<PolicyOutcome>({
      failure: "outage",
      occurred: [{ name: "outage" }],
      harms: [harm],
      verdicts: [
        { value: 5, objective: { metric: "rto", atMost: 120 } },
        { value: 0, objective: { metric: "rpo", atMost: 1 } },
      ],
    });
  const reasonsOf = (harm: JudgedHarm) =>
    unmetRequirements(outcomeOf(harm), { objectives: [], recovery: RECOVERY }).map(({ kind }) => kind);

  it.each([
    [[0.6, 1], 0, []],
    [[0.2, 0.5, 0.6, 1], 120, []],
    [[0.2, 0.7, 0.5, 0.7], 180, ["requirement"]],
    [[0.2, 0.4, 0.4], 60, []],
  ])("with the fractions %j in successive minutes counts from %ds", (fractions, time, reasons) => {
    const harm: JudgedHarm = {
      kind: "growth",
      of: "cluster",
      steps: fractions.map((fraction, minute) => ({ fraction, seconds: 60 * minute })),
    };
    expect(secondsUntilCapacity(outcomeOf(harm), RECOVERY)).toBe(time);
    expect(reasonsOf(harm)).toEqual(reasons);
  });

  it.each([
    [{ fraction: 0.6 }, []],
    [{ atRepair: true }, ["requirement"]],
    [{ isOpen: true }, ["runTooShort"]],
    [{ isOpen: true, atRepair: true }, ["earlyRepair"]],
    [{ isOpen: true, isLate: true }, ["lateHarm"]],
  ] as const)("gives a capacity with %j the reasons %j", (fields, reasons) => {
    expect(reasonsOf({ kind: "capacity", of: "cluster", fraction: 0.59, ...fields })).toEqual(reasons);
  });
});
