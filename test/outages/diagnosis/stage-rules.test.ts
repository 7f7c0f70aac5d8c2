/** Tests the stages of hand-made outages. The failure is at 100s, and the stages of its row count from then. */
import { describe, expect, it } from "vitest";
import type { CauseRow } from "../../../src/base/metrics/causes.ts";
import type { ConditionRow } from "../../../src/base/metrics/conditions.ts";
import type { UserStage } from "../../../src/base/metrics/recovery-breakdown.ts";
import type { FailureRow } from "../../../src/base/metrics/replication.ts";
import {
  type OutageStage,
  replacementStages,
  stagesOf,
  type TimedStage,
} from "../../../src/outages/diagnosis/stages.ts";
import type { Diagnosis, Root } from "../../../src/outages/diagnosis/types.ts";
import { outageText, shownStages } from "../../../src/report/phrases/stages.ts";
import {
  causeRow,
  conditionRow,
  DB,
  failureRow,
  SERVICE,
  seconds,
  spansEndingAt,
  stagesAt,
  WEB,
} from "../../hand-made.ts";

const textOf = (stages: readonly TimedStage[]): string =>
  stages
    .map(({ stage, durationUs, isOpen }) => `${stage} ${durationUs / 1e6}${isOpen ? "+" : ""}`)
    .join(", ");

describe("the stages of an outage from 100s to 200s", () => {
  const lost = (until = 200, fields: Partial<CauseRow> = {}) =>
    causeRow("allReplicasLost", 100, until, { failure: "outage", ...fields });
  const steps = {
    stages: stagesAt({ nodeUnknown: 40, noExecute: 45, evicted: 75, replacementCreated: 76, scheduled: 78 }),
  };
  const users = (...ends: [UserStage, number][]) => ({
    ...steps,
    rtoUs: seconds(100),
    users: spansEndingAt(...ends),
  });
  const repair = (action: "restart" | "replace", at = 150) => [
    conditionRow("node/x", "nodeRepair", at, at, { facts: { repair: { provider: "p", action } } }),
  ];
  const launched = (at: number) => [
    conditionRow("cluster", "noNewNode", 0, null, { facts: { firstPodsUs: [0, seconds(at)] } }),
  ];
  const ALL = "noticed 40, tainted 5, evicted 30, created 1, scheduled 2";

  interface Case {
    readonly row?: Partial<FailureRow>;
    readonly conditions?: ConditionRow[];
    readonly ongoing?: boolean;
  }

  it.each<[string, CauseRow[], Case, string]>([
    [
      "ignore causes that only touch the period",
      [causeRow("volume", 50, 100), causeRow("imagePull", 200, 250)],
      {},
      "recovered 100",
    ],
    [
      "do not blame the health checks for the failover of a store behind them",
      [causeRow("noPrimary", 100, 180, { object: DB })],
      { row: users(["checks", 100]) },
      "failover 80, checks 20",
    ],
    ["have no name without a cause", [], {}, "recovered 100"],
    [
      "end with a serving pod if none was Ready within 2s of the end",
      [causeRow("drain", 100, 198), causeRow("crash", 198, 200, { effect: "direct" })],
      {},
      "serving 100",
    ],
    [
      "end otherwise without a name",
      [causeRow("drain", 100, 197), causeRow("crash", 197, 200, { effect: "direct" })],
      {},
      "recovered 100",
    ],
    [
      "end with each wait",
      [causeRow("imagePull", 130, 160), causeRow("volume", 100, 130), causeRow("noAddress", 160, 250)],
      {},
      "attached 30, pulled 30, addressed 40",
    ],
    [
      "ignore a wait that ends within 0.1s of the end",
      [causeRow("volume", 100, 199.9), causeRow("drain", 100, 200)],
      {},
      "serving 100",
    ],
    [
      "end with the wait that fails requests fastest",
      [causeRow("noQuorum", 100, 200), causeRow("noPrimary", 190, 200, { failedRequests: 11 })],
      {},
      "failover 100",
    ],
    [
      "tell a primary that returns from a failover",
      [causeRow("noPrimary", 100, 200, { facts: { outage: "noFailover" } })],
      { ongoing: true },
      "primary 100+",
    ],
    ["follow the replacement of the lost pods", [lost()], { row: steps }, `${ALL}, serving 22`],
    [
      "name a node that was launched for them",
      [lost()],
      { row: steps, conditions: launched(180) },
      `${ALL.replace("scheduled", "launched")}, serving 22`,
    ],
    [
      "do not name one that was launched later",
      [lost()],
      { row: steps, conditions: launched(181) },
      `${ALL}, serving 22`,
    ],
    [
      "include a step only while requests failed for want of those pods",
      [lost(145), causeRow("crash", 145, 200, { effect: "direct" })],
      { row: steps },
      "noticed 40, tainted 5, recovered 55",
    ],
    ["leave out the steps of another workload", [lost()], { row: { ...steps, workload: DB } }, "serving 100"],
    [
      "leave out the steps of another failure",
      [lost()],
      { row: { ...steps, failure: "other" } },
      "serving 100",
    ],
    [
      "wait for the next step at the end",
      [lost()],
      {
        row: { stages: stagesAt({ etcdLeader: 2, kcmLeader: 15, nodeUnknown: 55, noExecute: 100 }) },
        ongoing: true,
      },
      "controlPlane 15, noticed 40, tainted 45+",
    ],
    [
      "wait for a serving pod after the last step",
      [lost()],
      { row: users(["proxies", 100]), ongoing: true },
      `${ALL}, serving 22+`,
    ],
    [
      "come from the recovery breakdown if there is one",
      [lost()],
      { row: users(["noticed", 40], ["endpointsOut", 90], ["proxies", 100]) },
      "noticed 40, endpointsOut 50, proxies 10",
    ],
    [
      "divide its wait for new pods",
      [lost()],
      { row: users(["noticed", 40], ["podsReady", 90], ["proxies", 100]) },
      `${ALL}, podsReady 12, proxies 10`,
    ],
    [
      "divide a load balancer's wait for replacements",
      [lost()],
      { row: users(["balancer", 100]) },
      `${ALL}, balancer 22`,
    ],
    [
      "do not divide another wait of a load balancer",
      [lost()],
      { row: users(["balancer", 70], ["clients", 100]) },
      "balancer 70, clients 30",
    ],
    [
      "ignore a breakdown that ends at another time",
      [lost()],
      { row: { ...users(["proxies", 101]), rtoUs: seconds(101) } },
      `${ALL}, serving 22`,
    ],
    [
      "stop at the recovery of this Service",
      [lost()],
      {
        row: {
          ...users(["noticed", 40], ["proxies", 300]),
          rtoUs: seconds(300),
          services: [
            {
              of: SERVICE,
              rtoUs: seconds(70),
              outageAfterUs: seconds(30),
              censored: false,
              preShare: 1,
              minShare: 0,
            },
          ],
        },
      },
      "noticed 40, serving 60",
    ],
    [
      "name a repair after the provider's action",
      [lost()],
      { row: users(["repaired", 50], ["proxies", 100]), conditions: repair("restart") },
      "restarted 50, proxies 50",
    ],
    [
      "include that action for a StatefulSet",
      [lost(200, { object: DB })],
      { row: { workload: DB, endedUs: seconds(150) }, conditions: repair("replace") },
      "terminated 50, serving 50",
    ],
    [
      "include it for a volume",
      [lost(120), causeRow("volume", 120, 200)],
      { row: { endedUs: seconds(150) }, conditions: repair("replace") },
      "terminated 50, attached 50",
    ],
    [
      "leave it out for other pods",
      [lost()],
      { row: { endedUs: seconds(150) }, conditions: repair("replace") },
      "serving 100",
    ],
    [
      "leave out the repair of another node",
      [lost(200, { object: DB })],
      { row: { workload: DB }, conditions: repair("replace") },
      "serving 100",
    ],
  ])("%s", (_, causes, { row, conditions = [], ongoing = false }, expected) => {
    const run = { failures: [failureRow(row)], conditions, backends: { [SERVICE]: [WEB, DB] } };
    expect(textOf(stagesOf(run, causes, [{ fromUs: seconds(100), untilUs: seconds(200), ongoing }]))).toBe(
      expected,
    );
  });

  it("add up over several periods", () => {
    const periods = [100, 300].map((from) => ({
      fromUs: seconds(from),
      untilUs: seconds(from + 20),
      ongoing: false,
    }));
    const causes = [100, 300].flatMap((from) => [
      causeRow("volume", from, from + 5),
      causeRow("drain", from + 5, from + 20),
    ]);
    expect(textOf(stagesOf({}, causes, periods))).toBe("attached 10, serving 30");
  });

  it("need no requests if they end with a Ready pod", () => {
    expect(textOf(replacementStages(failureRow(steps), seconds(76)))).toBe(
      "noticed 40, tainted 5, evicted 30, podsReady 1",
    );
  });
});

describe("the stages that are shown", () => {
  it.each<[string, Partial<Record<OutageStage, number>>, string]>([
    ["are whole seconds from a total of 10s", { noticed: 4.6, evicted: 5.4 }, "noticed 5, evicted 5"],
    ["have three digits below that", { noticed: 0.4567, evicted: 0.5433 }, "noticed 0.46, evicted 0.54"],
    [
      "keep a single short stage",
      { noticed: 1, created: 2, evicted: 97 },
      "noticed 1, created 2, evicted 97",
    ],
    ["merge those below 2%", { noticed: 1, evicted: 196, created: 3 }, "evicted 196, other 4"],
    ["leave out what rounds to 0", { noticed: 0.2, evicted: 20 }, "evicted 20"],
  ])("%s", (_, durations, expected) => {
    const stages = Object.entries(durations).map(([stage, time]) => ({
      stage: stage as OutageStage,
      durationUs: Math.round(seconds(time)),
    }));
    expect(
      shownStages(stages)
        .map((one) => `${one.stage} ${one.seconds}`)
        .join(", "),
    ).toBe(expected);
  });

  const FULL: Root = { kind: "cordoned", nodes: 2 };

  it.each<[OutageStage, CauseRow["kind"], string, Root[], RegExp]>([
    ["scheduled", "unschedulable", WEB, [FULL], /Pending: .*cordoned/],
    ["created", "notCreated", WEB, [], /created\.$/],
    ["created", "nodeFailure", WEB, [{ kind: "webhook", webhook: "w" }], /webhook w does not respond\.$/],
    ["attached", "volume", WEB, [], /^The volume stays attached/],
    ["noticed", "nodeFailure", WEB, [], /never marks/],
    ["tainted", "nodeFailure", WEB, [], /does not taint/],
    ["evicted", "nodeFailure", WEB, [], /tolerate the unreachable node/],
    ["created", "nodeFailure", WEB, [], /created\.$/],
    ["created", "nodeFailure", DB, [], /StatefulSet/],
    ["created", "nodeFailure", "pod/shop/web", [], /bare pod/],
    ["serving", "oomKill", WEB, [], /^At the end, /],
    ["serving", "oomKill", WEB, [FULL], /^$/],
  ])(
    "say what an outage still waits for: %s after %s of %s, with the chain %j",
    (stage, kind, object, chain, expected) => {
      const atEnd: Diagnosis = { cause: causeRow(kind, 0, 1, { object }), object, chain, field: undefined };
      const text = outageText({ ...atEnd, atEnd, stages: [{ stage, durationUs: 1, isOpen: true }] });
      expect(text).toMatch(expected);
      // The hand-made row of an OOM kill has no limit to name.
      if (kind !== "oomKill") expect(text).toMatchSnapshot();
    },
  );

  it("do not repeat the reason that the reader already knows, and say nothing without a named stage", () => {
    const field = { object: WEB, setting: "volumes" } as const;
    const atEnd: Diagnosis = { cause: causeRow("unschedulable", 0, 1), object: WEB, chain: [FULL], field };
    const textFor = (...stages: TimedStage[]) => outageText({ ...atEnd, atEnd, stages });
    const recovered: TimedStage = { stage: "recovered", durationUs: seconds(20) };
    expect(textFor({ stage: "scheduled", durationUs: 1, isOpen: true })).toMatch(/^[^:]*Pending\.$/);
    expect(textFor(recovered)).toBe("");
    expect(textFor({ stage: "created", durationUs: seconds(10) }, recovered)).toMatch(
      /^The outage lasts 10s until new pods are created, then 20s/,
    );
  });
});
