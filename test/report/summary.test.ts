/** Tests the sentences about failures and conditions, using hand-made results. */

import { describe, expect, it } from "vitest";
import type { ScenarioResults } from "../../src/assessment/scenario-results.ts";
import type { ConditionRow, LaunchCount } from "../../src/base/metrics/conditions.ts";
import { percentText } from "../../src/base/metrics/metric-text.ts";
import type { FailureRow } from "../../src/base/metrics/replication.ts";
import { durationText } from "../../src/base/units/duration-text.ts";
import { MINUTE, SECOND } from "../../src/base/units/time.ts";
import { listText, nameText, subjectText } from "../../src/base/words.ts";
import { WORKLOAD_KINDS } from "../../src/kube/rules/workload-kinds.ts";
import { conditionSentences } from "../../src/report/condition-sentences.ts";
import { incidentSentence } from "../../src/report/incidents.ts";
import { meanBreakdowns } from "../../src/report/mean-breakdowns.ts";
import { QUIET_RUN, trialFacts } from "../hand-made.ts";

/**
 * Returns the result row for a node that loses power at 3m. The request success rate recovers after `rto`
 * seconds. All replicas are back after `full` seconds, or never if `full` is null.
 */
function failure(rto: number, full: number | null): FailureRow {
  const noticedUs = (rto - 2) * SECOND;
  return {
    failure: "plug",
    kind: "power",
    scope: "node/w-1",
    atUs: 3 * MINUTE,
    endedUs: null,
    workload: "deployment/default/web",
    stages: {} as FailureRow["stages"],
    rtoUs: rto * SECOND,
    censored: false,
    lostRequests: 100,
    preShare: 1,
    minShare: 0.5,
    users: [
      { stage: "noticed", fromUs: 0, toUs: noticedUs },
      { stage: "proxies", fromUs: noticedUs, toUs: rto * SECOND },
    ],
    capacity: {
      lostPods: 1,
      missingPods: full === null ? 1 : 0,
      fullUs: full === null ? null : full * SECOND,
      spans: full === null ? [] : [{ stage: "decided", fromUs: 0, toUs: full * SECOND }],
    },
  };
}

function resultOf(
  failures: readonly (readonly FailureRow[])[],
  conditions: readonly ConditionRow[] = [],
  more: Partial<ScenarioResults> = {},
): ScenarioResults {
  return {
    name: "study",
    question: "",
    seed: "1",
    policies: ["default"],
    warmUpUs: 0,
    horizonUs: 20 * MINUTE,
    replications: failures.length,
    trialFacts: trialFacts(),
    runs: failures.map((rows, replication) => ({
      ...QUIET_RUN,
      policy: "default",
      replication,
      failures: rows,
      metrics: [],
      warnings: [],
      conditions,
    })),
    summary: [],
    comparison: [],
    objectives: [],
    ...more,
  };
}

const CONDITION = { amount: 1, unit: "pods", fromUs: 5 * MINUTE, untilUs: null, detail: "" } as const;

describe("the condition sentences", () => {
  const sentencesOf = (...rows: ConditionRow[]) => conditionSentences(resultOf([[]], rows), "default");

  it("report a lost quorum and omit its consequences", () => {
    const etcd = {
      ...CONDITION,
      of: "etcd",
      condition: "noLeader",
      cause: "quorumLost",
      unit: "members",
    } as const;
    const pods = { ...CONDITION, of: "deployment/default/web", condition: "notReplaced" } as const;
    const sentences = sentencesOf(
      { ...etcd, detail: "2 of 3 members are down (production)" },
      { ...pods, cause: "noControllers" },
    );
    expect(sentences).toEqual([expect.stringMatching(/^etcd .* 5m .*\(production\).*quorum/)]);
    expect(sentences).toMatchSnapshot();
  });

  it("report for each caller when it found a late Service, before less severe conditions", () => {
    const waits = {
      ...CONDITION,
      cause: null,
      condition: "notStarted",
      fromUs: MINUTE,
      unit: "share",
    } as const;
    const awaiting = (isFoundByEnvironment: boolean) => ({
      detail: `shop/stock at 4m${isFoundByEnvironment ? " by environment" : ""}`,
      facts: { awaitedService: { name: "shop/stock", createdUs: 4 * MINUTE, isFoundByEnvironment } },
    });
    const rollOut = {
      ...CONDITION,
      cause: null,
      of: "deployment/shop/b",
      condition: "rollOut",
      untilUs: 9 * MINUTE,
    } as const;
    const sentences = sentencesOf(
      { ...rollOut, detail: "" },
      { ...waits, of: "service/shop/a", untilUs: 4.2 * MINUTE, ...awaiting(false) },
      { ...waits, of: "service/shop/b", untilUs: 10.5 * MINUTE, ...awaiting(true) },
    );
    expect(sentences).toEqual([
      expect.stringMatching(/shop\/a .* 4m 12s.*shop\/stock.* 4m\.$/),
      expect.stringMatching(/shop\/b .* 10m 30s.*shop\/stock.* 4m.* environment/),
      expect.stringMatching(/rollout .*shop\/b.* 5m.* 4m/),
    ]);
    expect(sentences).toMatchSnapshot();
  });

  it("report an empty drain, and that draining another node would be blocked", () => {
    const drain = { ...CONDITION, of: "node/w-1", condition: "drain", untilUs: 5 * MINUTE } as const;
    const sentences = [
      ...sentencesOf({ ...drain, amount: 0, cause: null }),
      ...sentencesOf({ ...drain, cause: "budget", detail: "default/gw-1" }),
    ];
    expect(sentences).toEqual([
      expect.stringMatching(/w-1.* 5m(?!.*PodDisruptionBudget)/),
      expect.stringMatching(/w-1.* 5m.*default\/gw-1.*PodDisruptionBudget/),
    ]);
    expect(sentences).toMatchSnapshot();
  });

  it("quote the scheduler's message without its preemption part", () => {
    const pods = {
      ...CONDITION,
      of: "statefulset/default/db",
      condition: "unscheduled",
      cause: "message",
    } as const;
    const detail =
      "0/3 nodes are available: 3 Insufficient cpu. no new claims to deallocate, preemption: 0/3 nodes are available: 3 x.";
    expect(
      sentencesOf({
        ...pods,
        detail,
        facts: { filterMessage: "0/3 nodes are available: 3 Insufficient cpu." },
      }),
    ).toEqual([expect.stringMatching(/^1 pod .* db .*: 0\/3 nodes are available: 3 Insufficient cpu\.$/)]);
  });

  it("say in how many runs the condition occurred", () => {
    const rows = {
      ...CONDITION,
      of: "nodes",
      condition: "notReady",
      cause: "unheard",
      unit: "nodes",
    } as const;
    const result = resultOf([[], []], []);
    const [first, second] = result.runs;
    if (first === undefined || second === undefined) throw new Error("two runs");
    const runs = [
      { ...first, conditions: [{ ...rows, amount: 12, detail: "lb", facts: { failures: ["lb"] } }] },
      second,
    ];
    expect(conditionSentences({ runs }, "default")[0]).toMatch(
      /^12 healthy nodes were marked NotReady from 5m onwards \(during lb\): .* \(in 1 of 2 runs\)\.$/,
    );
  });
});

describe("the text helpers", () => {
  it("format durations, percentages, names and lists", () => {
    expect([0.4, 75.2, 558, 600, 7500].map((seconds) => durationText(seconds * SECOND))).toEqual([
      "400ms",
      "1m 15s",
      "9m 18s",
      "10m",
      "2h 05m",
    ]);
    // A value close to 0 % or 100 % gets more digits, so that it is not rounded to exactly that.
    expect([1, 0.99996, 0.981, 0.5, 0.0004, 0].map(percentText)).toEqual([
      "100 %",
      "99.996 %",
      "98.1 %",
      "50 %",
      "0.04 %",
      "0 %",
    ]);
    expect([nameText("service/default/web"), nameText("service/shop/web")]).toEqual(["web", "shop/web"]);
    expect(subjectText("statefulset/shop/db")).toBe("StatefulSet shop/db");
    for (const [kind, { subjectPrefix }] of Object.entries(WORKLOAD_KINDS))
      expect(subjectText(`${subjectPrefix}/default/web`)).toBe(`${kind} web`);
    expect(listText(["a", "b", "c", "d"])).toBe("a, b, c and 1 more");
  });

  it("name a link once if it is down in both directions", () => {
    const cut = {
      name: "x",
      kind: "linkDown" as const,
      scope: "link/a>b link/b>a",
      atUs: MINUTE,
      endedUs: 2 * MINUTE,
    };
    expect(incidentSentence([cut])).toBe("the link between a and b was down at 1m, for 1m.");
  });

  it("do not call a failure permanent if it is repaired after the run or restarted by the kubelet", () => {
    const plug = { name: "plug", kind: "power" as const, scope: "node/n1", atUs: 3 * MINUTE, endedUs: null };
    expect(incidentSentence([plug])).toBe("node n1 lost its power at 3m, permanently.");
    const repairedLater = incidentSentence([{ ...plug, repairDueUs: 123 * MINUTE }]);
    expect(repairedLater).toContain("for 2h");
    expect(repairedLater).toMatchSnapshot();
    const scope = "containers of/deployment/default/web";
    expect(incidentSentence([{ ...plug, kind: "crash", scope }])).toBe(
      "the containers of Deployment web were killed at 3m.",
    );
  });
});

describe("a mean recovery breakdown", () => {
  it("has stages that add up to the mean recovery time", () => {
    const [breakdown] = meanBreakdowns(
      resultOf([[failure(50, 300)], [failure(70, 400)]]),
      "default",
      "users",
    );
    expect(breakdown?.totalUs).toBe(60 * SECOND);
    expect(breakdown?.stages.reduce((sum, { us }) => sum + us, 0)).toBe(60 * SECOND);
  });
});

describe("the writes that a failover loses", () => {
  it("are reported for each copy that is the best in some run", () => {
    const runs = ["b", "", "b"].map((detail, replication) => {
      const row = {
        of: "statefulset/shop/db",
        condition: "dataLost",
        cause: null,
        amount: 9,
        unit: "writes",
      } as const;
      const conditions: ConditionRow[] = [{ ...row, fromUs: MINUTE, untilUs: null, detail }];
      return {
        ...QUIET_RUN,
        policy: "default",
        replication,
        failures: [],
        metrics: [],
        warnings: [],
        conditions,
      };
    });
    expect(conditionSentences({ runs }, "default")).toEqual([
      expect.stringMatching(/to the copy in b loses 9 .* \(in 2 of 3 runs\)\.$/),
      expect.stringMatching(/to another copy loses 9 .* \(in 1 of 3 runs\)\.$/),
    ]);
  });
});

describe("the nodes that an autoscaler requested", () => {
  const sentencesOf = (...runs: readonly (readonly LaunchCount[])[]): string[] => {
    const row = { of: "nodes", condition: "nodesAdded", cause: null, unit: "nodes", detail: "" } as const;
    const input = resultOf(runs.map(() => []));
    const withRows = input.runs.map((run, index) => {
      const launches = runs[index] ?? [];
      const amount = launches.reduce((sum, { count }) => sum + count, 0);
      const facts = { autoscaler: "Karpenter", launches };
      return { ...run, conditions: [{ ...row, amount, fromUs: 0, untilUs: MINUTE, facts }] };
    });
    return conditionSentences({ runs: withRows }, "default");
  };
  const joined = (count: number): LaunchCount => ({ pool: "b/apps", outcome: "joined", count });
  const lost: LaunchCount = { pool: "a/apps", outcome: "zoneDown", count: 2 };

  it("count as added only if they joined, and only in the runs in which they did", () => {
    const sentences = sentencesOf([joined(1), lost], [lost], [joined(4)]);
    expect(sentences).toEqual([
      expect.stringMatching(/2 nodes in a\/apps.* 2 of 3 runs/),
      expect.stringMatching(/1 to 4 nodes.* 2 of 3 runs/),
    ]);
    expect(sentences).toMatchSnapshot();
  });
});
