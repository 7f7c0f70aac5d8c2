/** Tests the rules of the recovery table on hand-made runs. The failure is at 100s, and a run ends at 1000s. */
import { describe, expect, it } from "vitest";
import { judge, type ObjectiveMeasurement } from "../../../src/assessment/judgement/judge.ts";
import {
  type RecoverySources,
  recoveryTable,
  worstTable,
} from "../../../src/assessment/judgement/recovery-table.ts";
import { present } from "../../../src/base/assert.ts";
import { measurement } from "../../../src/base/metrics/metric-table.ts";
import type { UserStage } from "../../../src/base/metrics/recovery-breakdown.ts";
import type { FailureRow } from "../../../src/base/metrics/replication.ts";
import { capacityLeft, quorumOutcomes } from "../../../src/outages/aftermath.ts";
import { hasLostData } from "../../../src/outages/data-losses.ts";
import { recoveryCsv } from "../../../src/outages/recovery-csv.ts";
import {
  manualActionFor,
  type OutageRun,
  recoveryTimeOf,
  wasDownBefore,
} from "../../../src/outages/recovery-time.ts";
import type { TrialFacts } from "../../../src/outages/trial-facts.ts";
import { yearlyAvailability } from "../../../src/outages/yearly.ts";
import { lastingText } from "../../../src/report/phrases/lasting.ts";
import {
  causeRow,
  conditionRow,
  DB,
  failureRow,
  type Partly,
  QUIET_RUN,
  runFacts,
  SERVICE,
  seconds,
  spansEndingAt,
  trialFacts,
  WEB,
} from "../../hand-made.ts";

/** The cluster settles `settling` seconds after the failure or its repair. */
function factsOf(settling = 900, getsHelp = false, fields: Partial<TrialFacts> = {}): TrialFacts {
  const failures = [{ name: "outage", settlingUs: seconds(settling), getsHelp, untestedStores: [] }];
  return trialFacts({ horizonUs: seconds(1000), hasEtcd: true, graceUs: seconds(40), failures, ...fields });
}

function runOf(row: Partial<FailureRow> = {}, fields: Partial<OutageRun> = {}): OutageRun {
  return {
    ...QUIET_RUN,
    policy: "default",
    replication: 0,
    metrics: [],
    failures: [failureRow(row)],
    backends: { [SERVICE]: [WEB] },
    ...fields,
  };
}

const LASTING = { rtoUs: null, censored: true, rtoAtLeastUs: seconds(900) };
const noLeader = (from: number, until: number | null) =>
  conditionRow("etcd", "noLeader", from, until, { cause: "quorumLost" });
const helpedAt = (time: number) => ({ facts: { interventionsUs: [seconds(time)] } });
const through = (...stages: UserStage[]) => ({
  users: spansEndingAt(...stages.map((stage, index) => [stage, 50 - stages.length + index + 1] as const)),
});
const repairedAt = (time: number) => ({ endedUs: seconds(time) });

describe("what ended an outage that lasted from 100s to 150s", () => {
  const partition = (from: number, until: number, of = SERVICE) => ({
    causes: [causeRow("partition", from, until, { of })],
  });
  const withOther = (row: Partial<FailureRow>, ended: number | null = null) => ({
    failures: [
      failureRow(row),
      failureRow({ failure: "other", workload: DB, endedUs: ended && seconds(ended) }),
    ],
  });

  it.each<[string, string, Partial<FailureRow>, Partial<OutageRun>]>([
    ["automatic", "a timer, whatever an operator did", through("noticed"), helpedAt(120)],
    ["automatic", "no outage, even at the horizon", { ...LASTING, rtoAtLeastUs: 0 }, {}],
    ["none", "the horizon", LASTING, {}],
    ["repair", "the repair", { ...repairedAt(140), ...through("repaired") }, {}],
    [
      "automatic",
      "a provider's repair",
      { ...repairedAt(140), ...through("repaired") },
      { conditions: [conditionRow("node/x", "nodeRepair", 140, 140)] },
    ],
    [
      "repair",
      "a repair beside a provider's",
      { ...repairedAt(140), ...through("repaired") },
      { conditions: [conditionRow("node/x", "nodeRepair", 130, 130)] },
    ],
    [
      "automatic",
      "a Service that recovered before its workload's repair",
      { users: spansEndingAt(["repaired", 51]) },
      {},
    ],
    ["repair", "the repair of a partition", repairedAt(150), partition(100, 150)],
    [
      "automatic",
      "a partition that was worked around before its repair",
      repairedAt(150),
      partition(100, 149),
    ],
    [
      "automatic",
      "the repair of another Service's partition",
      repairedAt(150),
      partition(100, 150, "service/shop/db"),
    ],
    ["automatic", "a partition that was repaired later", repairedAt(151), partition(100, 200)],
    ["operator", "an operator who shifted the traffic", through("shifted"), helpedAt(150)],
    ["automatic", "new pods, whatever the operator did meanwhile", through("podsReady"), helpedAt(120)],
    ["automatic", "a shift, if the operator came later", through("shifted"), helpedAt(151)],
    ["automatic", "a shift, if the operator came earlier", through("shifted"), helpedAt(99)],
    [
      "automatic",
      "a failover, after which a replica is Ready",
      through("failover", "podsReady"),
      helpedAt(120),
    ],
    [
      "operator",
      "a quorum that an operator restored",
      through("controlPlane"),
      { conditions: [noLeader(100, 150)], ...helpedAt(120) },
    ],
    [
      "repair",
      "a quorum that another repair restored",
      {},
      { ...withOther(through("controlPlane"), 130), conditions: [noLeader(100, 130)] },
    ],
    [
      "automatic",
      "a quorum that nothing waited for",
      {},
      { ...withOther(through("noticed"), 130), conditions: [noLeader(100, 130)] },
    ],
    [
      "automatic",
      "a quorum that came back later",
      through("controlPlane"),
      { conditions: [noLeader(100, 151)], ...helpedAt(120) },
    ],
    [
      "operator",
      "a runbook that waited for a provider's repair",
      { ...repairedAt(140), ...through("repaired") },
      {
        conditions: [conditionRow("node/x", "nodeRepair", 140, 140)],
        facts: runFacts({ endedByRunbooks: [{ of: SERVICE, untilUs: seconds(150) }] }),
      },
    ],
  ])("is %s for %s", (end, _, row, fields) => {
    expect(recoveryTimeOf(runOf(row, fields), SERVICE, factsOf()).end).toBe(end);
  });
});

describe("an outage that lasts at the end of the run", () => {
  const ongoing = (kind: Parameters<typeof causeRow>[0], from = 100, fields = {}) => ({
    causes: [causeRow(kind, from, 1000, { ongoing: true, ...fields })],
  });
  const waiting = (of: string, until: number | null) => ({
    ...ongoing("nodeFailure"),
    conditions: [conditionRow(of, "notReplaced", 400, until, { cause: "waitsForNode" })],
  });
  const [SETTLED, EARLY] = [factsOf(900), factsOf(901)];

  it.each<[string, Partial<OutageRun>, TrialFacts, string]>([
    ["after the time to settle", {}, SETTLED, "untilRepair yes"],
    ["before that", {}, EARLY, "unknown unknown"],
    ["in a run that ended early", { endUs: seconds(999) }, SETTLED, "unknown unknown"],
    ["of an unknown failure", {}, { ...SETTLED, failures: [] }, "unknown unknown"],
    [
      "after its repair",
      { failures: [failureRow({ ...LASTING, ...repairedAt(200) })] },
      factsOf(10),
      "unknown unknown",
    ],
    ["without a quorum", { conditions: [noLeader(100, null)] }, EARLY, "untilRepair yes"],
    [
      "without a quorum, if a runbook may still help",
      { conditions: [noLeader(100, null)] },
      factsOf(901, true),
      "unknown yes",
    ],
    ["without a centre", ongoing("noCentreLeft"), EARLY, "untilRepair yes"],
    [
      "of another Service without a centre",
      ongoing("noCentreLeft", 100, { of: "service/shop/db" }),
      EARLY,
      "unknown unknown",
    ],
    [
      "in a partition that outlasts the grace period and 2m",
      ongoing("partition", 839),
      EARLY,
      "untilRepair yes",
    ],
    ["in a shorter partition", ongoing("partition", 840), EARLY, "unknown unknown"],
    ["whose workload waits for its node", waiting(WEB, null), EARLY, "untilRepair yes"],
    ["whose workload has stopped waiting", waiting(WEB, 900), EARLY, "unknown unknown"],
    ["while another workload waits", waiting(DB, null), EARLY, "unknown unknown"],
    ["with Pending pods", ongoing("unschedulable"), SETTLED, "untilRepair yes"],
    [
      "with Pending pods, if jobs can free capacity",
      ongoing("unschedulable"),
      { ...SETTLED, hasArrivals: true },
      "unknown unknown",
    ],
    [
      "whose pods are no longer Pending, if jobs arrive",
      ongoing("unschedulable", 100, { ongoing: false }),
      { ...SETTLED, hasArrivals: true },
      "untilRepair yes",
    ],
    [
      "without Pending pods, if jobs arrive",
      ongoing("nodeFailure"),
      { ...SETTLED, hasArrivals: true },
      "untilRepair yes",
    ],
  ])("%s has its course and its need for a manual action", (_, fields, facts, expected) => {
    const run = runOf(LASTING, fields);
    const rto = recoveryTimeOf(run, SERVICE, facts);
    expect(`${rto.course} ${manualActionFor(run, SERVICE, rto, facts)}`).toBe(expected);
  });
});

describe("a Service was down before the failure", () => {
  const unanswered = (from: number, amount: number) => ({
    conditions: [conditionRow(SERVICE, "unanswered", from, null, { amount })],
  });
  const down = failureRow({ preShare: 0 });

  it.each<[string, Partial<OutageRun>, boolean]>([
    ["if it answered nothing then", { failures: [down] }, true],
    ["not if one of its workloads answered", { failures: [down, failureRow()] }, false],
    [
      "not if only a later failure found it down",
      { failures: [failureRow(), { ...down, atUs: seconds(200) }] },
      false,
    ],
    [
      "if a harmless failure came first",
      { failures: [failureRow({ rtoUs: 0 }), { ...down, atUs: seconds(200) }] },
      true,
    ],
    ["not if a bystander found it down", { failures: [down, failureRow({ atUs: seconds(200) })] }, false],
    [
      "if an outage hid the harm of any failure",
      {
        outages: [
          {
            of: SERVICE,
            fromUs: 0,
            untilUs: 1,
            ongoing: false,
            minShare: 0,
            attribution: "anyway",
            failures: [],
            hides: ["other"],
          },
        ],
      },
      true,
    ],
    ["if it has no row, and answers nothing since earlier", { backends: {}, ...unanswered(99, 1) }, true],
    ["not if that began with the failure", { backends: {}, ...unanswered(100, 1) }, false],
    ["not if it answers a part", { backends: {}, ...unanswered(99, 0.9) }, false],
  ])("%s", (_, fields, expected) => {
    expect(wasDownBefore(runOf({}, fields), SERVICE)).toBe(expected);
  });
});

describe("the aftermath of a failure", () => {
  it.each([
    [
      "no loss of a quorum",
      [noLeader(20, 100), conditionRow("etcd", "dataLost", 100, 200)],
      { value: 0, censored: false, course: "recovers" },
    ],
    [
      "the periods after the failure",
      [noLeader(90, 110), noLeader(200, 230)],
      { value: 40, censored: false, end: "automatic" },
    ],
    [
      "a period that the repair ended",
      [noLeader(100, 110), noLeader(200, 300)],
      { value: 110, end: "repair", course: "untilRepair" },
    ],
    ["no repair at the start of a period", [noLeader(300, 310)], { end: "automatic" }],
    ["a period without an end", [noLeader(400, null)], { value: 600, censored: true, course: "untilRepair" }],
  ])("has %s", (_, conditions, lostFor) => {
    const runs = [runOf(), runOf(repairedAt(300), { conditions })];
    expect(quorumOutcomes(runs, factsOf())).toMatchObject([{ of: "etcd", lostFor }]);
  });

  it("has the time for which an application had no quorum or primary, and the last cause", () => {
    const conditions = [
      conditionRow(DB, "noQuorum", 100, 110),
      conditionRow(DB, "noPrimary", 110, 130, { cause: "noFailover" }),
      noLeader(100, 500),
    ];
    const facts = factsOf(900, false, { hasEtcd: false, applications: [DB] });
    expect(quorumOutcomes([runOf({}, { conditions })], facts)).toMatchObject([
      { of: DB, lostFor: { value: 30 }, cause: "noFailover" },
    ]);
  });

  it("has the capacity of the first run with the most Pending pods, and then with the most missing ones", () => {
    const missing = (missingPods: number) =>
      failureRow({ capacity: { lostPods: 9, missingPods, fullUs: null, spans: [] } });
    const conditions = [
      ...[1, 2].map((amount) => conditionRow(DB, "unscheduled", 0, null, { amount })),
      conditionRow(WEB, "volume", 0, null, { cause: "silentNode" }),
      conditionRow(WEB, "notReplaced", 0, 5, { cause: "tolerated" }),
      conditionRow("job/shop/other", "notReplaced", 0, null),
    ];
    const runs = [[missing(9)], [missing(1)], [missing(1), missing(3)], [missing(4)]].map(
      (failures, replication) =>
        runOf({}, { replication, failures, conditions: replication === 0 ? [] : conditions }),
    );
    expect(capacityLeft(runs, factsOf())).toEqual({
      replication: 2,
      course: "untilRepair",
      missingPods: 4,
      pendingPods: 3,
      workloads: [
        { of: WEB, missingPods: 4, pendingPods: 0, cause: "silentNode" },
        { of: DB, missingPods: 0, pendingPods: 3, cause: null },
      ],
    });
    expect(capacityLeft([runOf(missing(0))], factsOf())).toMatchObject({ course: "recovers", workloads: [] });
  });

  it("has missing pods that wait for the repair only if the failure still lasts", () => {
    const capacity = { lostPods: 1, missingPods: 1, fullUs: null, spans: [] };
    const courseOf = (row: Partial<FailureRow>) =>
      capacityLeft([runOf({ capacity, ...row })], factsOf(100)).course;
    expect([courseOf({}), courseOf(repairedAt(300))]).toEqual(["untilRepair", "unknown"]);
  });
});

type RowVerdict = RecoverySources["verdicts"][number];

function verdict(metric: string, of: string, met: boolean, fields: Partly<RowVerdict> = {}): RowVerdict {
  return {
    policy: "default",
    of,
    objective: { metric, of, atMost: 900 },
    met,
    runs: 1,
    missedRuns: 0,
    worst: null,
    ...fields,
  } as RowVerdict;
}

function tableOf(runs: OutageRun[], verdicts: RowVerdict[] = [], facts: Partial<TrialFacts> = {}) {
  return present(recoveryTable({ ...factsOf(), ...facts, runs, verdicts }, "default"), "a table");
}

const outcomeOf = (...args: Parameters<typeof tableOf>) =>
  present(tableOf(...args).failures[0], "an outcome");
const lost = (of: string, rpo: number, censored = false) => [
  measurement("rpo", of, rpo, censored),
  measurement("writesLost", of, 10 * rpo, censored),
];

describe("the result of a failure", () => {
  const loses = runOf({}, { metrics: lost(WEB, 2) });

  it.each<[string, string, OutageRun, RowVerdict[]]>([
    ["none", "no objective", runOf(), []],
    ["met", "a met objective", runOf(), [verdict("rto", WEB, true)]],
    [
      "missed",
      "one missed objective",
      runOf(),
      [verdict("rto", WEB, true), verdict("availability", SERVICE, false)],
    ],
    ["missed", "an objective without a value", runOf(), [verdict("rto", WEB, false, { runs: 0 })]],
    ["none", "an objective that no run tested", runOf(), [verdict("rto", WEB, true, { runs: 0 })]],
    [
      "none",
      "verdicts that do not count",
      runOf(),
      [{ policy: "other" }, { judged: false as const }, { untested: [] }].map((one) =>
        verdict("rto", WEB, false, one),
      ),
    ],
    [
      "warn",
      "a run that misses a bound on the mean",
      runOf(),
      [verdict("rto", WEB, true, { missedRuns: 1 })],
    ],
    ["warn", "an outage that lasts", runOf(LASTING), []],
    ["warn", "an outage that the repair ended", runOf(through("repaired")), []],
    ["warn", "a lasting loss of the quorum", runOf({}, { conditions: [noLeader(100, null)] }), []],
    ["warn", "a Service that was down", runOf({ preShare: 0 }), []],
    ["warn", "lost writes without an objective on them", loses, [verdict("rto", WEB, true)]],
    ["met", "lost writes within their objective", loses, [verdict("rpo", WEB, true)]],
    [
      "warn",
      "a store that took no write",
      runOf({}, { metrics: [{ ...measurement("rpo", WEB, 0), untouched: true }] }),
      [],
    ],
  ])("is %s for %s", (result, _, run, verdicts) => {
    const { result: overall, rows } = outcomeOf([run], verdicts);
    expect([overall, ...rows.map((row) => row.result)]).toEqual([result, result]);
  });

  it.each([
    [0.5, false, false, true],
    [0.4, false, false, false],
    [0, true, false, true],
    [5, true, true, false],
  ])(
    "counts %d lost writes (no copy left: %s, a cache: %s) as lost data: %s",
    (value, censored, isCache, expected) => {
      const measured = { value, censored, replication: 0 };
      expect(hasLostData({ rpo: measured, lostWrites: measured, ...(isCache && { isCache }) })).toBe(
        expected,
      );
      expect(hasLostData({ rpo: measured, lostWrites: null })).toBe(true);
    },
  );

  it.each([
    ["rto", 900, true, "unknown", true],
    ["rto", 901, true, "unknown", false],
    ["rto", 900, false, "unknown", false],
    ["rto", 900, true, "untilRepair", false],
    ["rpo", 900, true, "unknown", false],
  ] as const)(
    "with a missed %s of %d (a lower bound: %s) and the course %s is undecided: %s",
    (metric, value, censored, course, expected) => {
      const resultOf = (verdicts: ObjectiveMeasurement[]) =>
        judge({ verdicts, course }, { objectives: verdicts.map(({ objective }) => objective) }).result;
      const met = verdict("availability", SERVICE, true);
      const open = verdict("rto", DB, false, { worst: { value: 1, censored: true } });
      expect(resultOf([met, open, verdict(metric, WEB, false, { worst: { value, censored } })])).toBe(
        expected ? "undecided" : "missed",
      );
      expect(resultOf([met])).toBe("met");
    },
  );
});

describe("the recovery table", () => {
  /** Each Service has a workload of the same name. */
  function runWith(rows: Record<string, Partial<FailureRow>>, fields: Partial<OutageRun> = {}): OutageRun {
    const failures = Object.entries(rows).map(([workload, row]) => failureRow({ workload, ...row }));
    return runOf(
      {},
      {
        failures,
        backends: Object.fromEntries(Object.keys(rows).map((name) => [`service/${name}`, [name]])),
        ...fields,
      },
    );
  }

  it("orders rows by result, missed objectives, the end of the outage, lost data and the recovery time", () => {
    const rows = {
      fast: {},
      slow: { rtoUs: seconds(60) },
      loses: {},
      repaired: through("repaired"),
      lasts: LASTING,
      missed: {},
      twice: {},
    };
    const verdicts = [
      verdict("rto", "missed", false),
      verdict("rto", "twice", false),
      verdict("availability", "service/twice", false),
      verdict("rpo", "loses", true),
    ];
    const outcome = outcomeOf(
      [runWith(rows, { metrics: [...lost("loses", 1), ...lost("idle", 0)] })],
      verdicts,
    );
    expect(outcome.rows.map(({ of }) => of.replace("service/", "")).join(" ")).toBe(
      "twice missed lasts repaired loses slow fast idle",
    );
    expect(outcome).toMatchObject({
      of: "service/lasts",
      missed: ["rto", "availability"],
      manualAction: "yes",
      course: "untilRepair",
      wasDown: false,
    });
  });

  it("has the worst run of each value", () => {
    const runs = [
      runOf({}, { metrics: lost(WEB, 9), conditions: [noLeader(100, 110), noLeader(200, 220)] }),
      runOf({ rtoUs: seconds(70), minShare: 0.75 }, { replication: 1, metrics: lost(WEB, 2, true) }),
    ];
    expect(outcomeOf(runs)).toMatchObject({
      runs: 2,
      rto: { value: 70, replication: 1 },
      failing: 0.25,
      rpo: { value: 2, censored: true },
      noQuorum: { value: 30, censored: false, replication: 0 },
      manualAction: "no",
    });
    expect(recoveryCsv([tableOf(runs)], runs)[0]?.rows).toEqual([
      [
        "default",
        "outage",
        SERVICE,
        2,
        70,
        "automatic",
        WEB,
        null,
        null,
        true,
        30,
        false,
        "no",
        false,
        "warn",
        "",
        null,
        null,
        null,
        null,
        WEB,
      ],
    ]);
    expect([recoveryCsv([]), outcomeOf(runs, [], { hasEtcd: false }).noQuorum]).toEqual([[], null]);
  });

  it("orders stores by their objective, puts caches last, and has no values for one that is untested", () => {
    const metrics = Object.entries({ cache: 9, small: 1, untested: 0, large: 5, met: 0, missed: 0 }).flatMap(
      ([of, rpo]) => lost(of, rpo),
    );
    const failures = [
      { name: "outage", settlingUs: 0, getsHelp: false, untestedStores: ["untested", "large"] },
    ];
    const verdicts = [
      verdict("rpo", "met", true),
      verdict("writesLost", "missed", false),
      verdict("rto", "small", false),
    ];
    const { stores, store } = outcomeOf([runOf({}, { metrics })], verdicts, { caches: ["cache"], failures });
    expect(stores.map((one) => `${one.store} ${one.rpo?.value}`)).toEqual([
      "missed 0",
      "met 0",
      "large 5",
      "small 1",
      "untested undefined",
      "cache 9",
    ]);
    expect(store).toBe("missed");
  });

  it("has a row for the cluster or for the subject of a missed objective if there is no traffic", () => {
    const subjects = (...verdicts: RowVerdict[]) =>
      outcomeOf([runOf({}, { backends: {} })], verdicts).rows.map(({ of }) => of);
    expect([subjects(verdict("rto", DB, true)), subjects(verdict("fullCapacity", DB, false))]).toEqual([
      ["cluster"],
      [DB],
    ]);
  });

  it("names the horizon at which a failure would have settled, and marks the rows that wait for it", () => {
    const open = verdict("rto", WEB, false, { worst: { value: 900, censored: true } });
    expect(outcomeOf([runOf(LASTING)], [open], factsOf(950))).toMatchObject({
      settlingHorizon: 1050,
      isUndecided: true,
      rows: [{ isUndecided: true }],
    });
    expect(outcomeOf([runOf()], [], factsOf(950))).not.toHaveProperty("settlingHorizon");
  });

  it("has an outcome for each failure that takes turns, the worst first, and names those that all runs share", () => {
    const shared = failureRow({ failure: "shared", workload: DB });
    const runs = [
      runOf({}, { failures: [failureRow({ failure: "a" }), shared] }),
      runOf({ failure: "b" }, { replication: 1, conditions: [noLeader(100, 120)] }),
      runOf({}, { replication: 2, failures: [shared] }),
      runOf({ failure: "d" }, { replication: 3 }),
    ];
    const table = tableOf(runs, [verdict("rto", WEB, false, { failure: "d" })], {
      separateFailures: [..."abcd"],
    });
    expect(table.failures.map(({ failure, result, didNotOccur }) => [failure, result, didNotOccur])).toEqual([
      ["d", "missed", undefined],
      ["c", "warn", true],
      ["b", "met", undefined],
      ["a", "met", undefined],
    ]);
    expect(table.failures.map(({ rows }) => rows[0]?.didNotOccur)).toEqual([
      undefined,
      true,
      undefined,
      undefined,
    ]);
    expect(table.sharedFailures).toEqual(["shared"]);
    expect(worstTable([tableOf([runOf()]), table])).toBe(table);
    expect(recoveryTable({ ...factsOf(), runs, verdicts: [] }, "other")).toBeNull();
  });
});

describe("the yearly availability", () => {
  const YEAR_SECONDS = 365.25 * 86_400;
  const cost = (failure: string, targets: number, downtime: number, fields: object = {}) => ({
    failureCost: {
      failure,
      targets,
      timesPerYear: 2,
      inEffect: 0.5,
      leftOut: ["shared"],
      services: [
        { of: "idle", downtimeUs: 0, certainty: "settled" as const, failingAnyway: 0 },
        {
          of: SERVICE,
          downtimeUs: seconds(downtime),
          certainty: "settled" as const,
          failingAnyway: 0.25,
          ...fields,
        },
      ],
    },
  });

  it("adds up rate times mean downtime, and keeps the weakest certainty", () => {
    const runs = [
      cost("zone", 1, 20, { certainty: "unsettled", extrapolatedAfterUs: seconds(700) }),
      cost("node", 2, 10, { certainty: "lowerBound", extrapolatedAfterUs: seconds(600) }),
      cost("node", 2, 50),
    ];
    const yearly = present(yearlyAvailability(runs, ["zone", "rack"]), "rates");
    expect(yearly).toMatchObject({
      services: [
        {
          of: SERVICE,
          downtime: { seconds: 160, certainty: "lowerBound" },
          dominant: { failure: "node", fraction: 0.75 },
          failingAnyway: 0.25,
        },
        { of: "idle", availability: 1, dominant: null },
      ],
      notIncluded: ["rack", "shared"],
      extrapolatedAfterSeconds: 600,
    });
    // Of three targets that are each affected half of the time, at least two are affected half of the time.
    expect(yearly.overlapSeconds / YEAR_SECONDS).toBeCloseTo(0.5, 2);
    expect((1 - (yearly.services[0]?.availability ?? 0)) * YEAR_SECONDS).toBeCloseTo(160, 0);
  });

  it.each([
    ["that is down anyway", cost("zone", 1, 0, { failingAnyway: 1 })],
    ["whose outages would outlast the year", cost("zone", 1, YEAR_SECONDS)],
  ])("is 0 for a Service %s", (_, run) => {
    expect(yearlyAvailability([run])?.services[0]).toMatchObject({ of: SERVICE, availability: 0 });
  });
});

describe("an outage that lasts until the end of the run", () => {
  const stuck = { causes: [causeRow("orderedStart", 100, 1000, { ongoing: true })] };
  const withoutQuorum = { conditions: [noLeader(100, null)] };
  const stalePool = {
    causes: [causeRow("readOnlyConnection", 100, 1000, { ongoing: true, facts: { needsRestart: true } })],
  };
  const unrepaired = failureRow({ workload: DB });

  it.each<[string, string, number, OutageRun]>([
    ["no recovery", "the repair has settled", 800, runOf({ ...LASTING, ...repairedAt(200) }, withoutQuorum)],
    ["no recovery", "an ordered start is stuck", 900, runOf({ ...LASTING, ...repairedAt(200) }, stuck)],
    [
      "until repair",
      "the repair has not settled",
      801,
      runOf({ ...LASTING, ...repairedAt(200) }, withoutQuorum),
    ],
    ["no recovery", "only a step caused it", 800, runOf({ ...LASTING, kind: "step" }, stuck)],
    ["no recovery", "a pool needs a restart", 800, runOf(LASTING, stalePool)],
    ["until repair", "the failure is never repaired", 800, runOf(LASTING, withoutQuorum)],
    [
      "until repair",
      "another failure is never repaired",
      800,
      runOf({}, { ...withoutQuorum, failures: [failureRow({ ...LASTING, ...repairedAt(200) }), unrepaired] }),
    ],
  ])("reads '%s' if %s", (text, _, settling, run) => {
    const rto = recoveryTimeOf(run, SERVICE, factsOf(settling));
    expect([rto.course, lastingText(rto)]).toEqual(["untilRepair", text]);
  });

  it("is marked for the quorum of etcd too", () => {
    const lostFor = (row: Partial<FailureRow>) =>
      quorumOutcomes([runOf(row, withoutQuorum)], factsOf(800))[0]?.lostFor.outlastsRepair;
    expect([lostFor(repairedAt(200)), lostFor({})]).toEqual([true, undefined]);
  });
});
