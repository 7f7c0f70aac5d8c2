/** Tests how a diagnosis follows hand-made facts to a root cause, blames a field, and says so. */
import { describe, expect, it } from "vitest";
import type { CauseFacts } from "../../../src/base/metrics/cause-facts.ts";
import { type CauseRow, rowsWithin } from "../../../src/base/metrics/causes.ts";
import type { ConditionRow } from "../../../src/base/metrics/conditions.ts";
import type { Obstacle } from "../../../src/base/metrics/pending-reasons.ts";
import { diagnose, diagnoseOutage } from "../../../src/outages/diagnosis/diagnose.ts";
import { mainCause } from "../../../src/outages/diagnosis/main-cause.ts";
import type { Root } from "../../../src/outages/diagnosis/types.ts";
import { adviceFor } from "../../../src/remedies/list/list.ts";
import { chainText, rootText } from "../../../src/report/phrases/roots.ts";
import { causeRow, conditionRow, DB, SERVICE, seconds, WEB } from "../../hand-made.ts";

const NO_RULE = { kind: "noRule", domain: "zone" } as const;
const PINNED = { kind: "pinned", rules: ["nodeSelector", "volumes"] } as const;
const BUDGETS = [{ of: "pdb", field: "minAvailable" }] as const;
const EXPIRY = { by: "expiry", nodePool: "spot", expireAfterUs: seconds(60) } as const;
const THRESHOLD = { resource: "cpu", target: 50, nodeRequests: 80, podRequests: 50 };

/** Requests failed from 100s to 200s. */
const cause = (kind: CauseRow["kind"], facts: CauseFacts = {}, fields: Partial<CauseRow> = {}) =>
  causeRow(kind, 100, 200, { facts, ...fields });

function pending(
  code: "pods" | "spread" | "cordon",
  fields: Partial<Obstacle> = {},
  ongoing = false,
): CauseRow {
  const obstacles = [{ nodes: 2, reasons: [{ code, reason: code }], rules: [], ...fields }];
  return cause("unschedulable", { pending: { filters: [], preemption: [], obstacles } }, { ongoing });
}

describe("the chain of a diagnosis and the field that it blames", () => {
  const dead = cause("nodeFailure", {}, { effect: "deadEndpoint" });
  const noNode = (workloads: string[], from = 0) =>
    conditionRow("cluster", "noNewNode", from, null, { facts: { autoscaler: "Karpenter", workloads } });
  const refused = (from: number, until: number | null, of = WEB) => conditionRow(of, "refused", from, until);
  const GRACE = "node-monitor-grace-period";

  it.each<[CauseRow, ConditionRow[], string]>([
    [cause("allReplicasLost", { replicas: 1 }), [], "oneReplica: spec.replicas"],
    [cause("drain", { replicas: 1, autoscaler: "hpa" }), [], "oneReplica: minReplicas of hpa"],
    [
      cause("allReplicasLost", { replicas: 1, placement: NO_RULE }, { object: "daemonset/shop/agent" }),
      [],
      "oneReplica: nothing",
    ],
    [cause("oomKill", { replicas: 1 }), [], ": resources.limits.memory"],
    [cause("allReplicasLost", { replicas: 2, placement: NO_RULE }), [], "noRule: topologySpreadConstraints"],
    [cause("allReplicasLost", { replicas: 1, placement: PINNED }), [], "pinned: nodeSelector"],
    [cause("allReplicasLost", { hadOnePod: true, placement: NO_RULE }), [], "lastPod: nothing"],
    [
      cause("allReplicasLost", { hadOnePod: true, placement: { kind: "drawnTogether" } }),
      [],
      "drawnTogether: podAffinity",
    ],
    [cause("rollout", { onePodService: SERVICE }), [], `onePodService: spec.selector of ${SERVICE}`],
    [cause("oomKill", { onePodService: SERVICE }), [], ": resources.limits.memory"],
    [cause("partition", { evictedUs: seconds(99) }), [], "evictedWhileCutOff: tolerationSeconds"],
    [cause("nodeFailure", { evictedUs: seconds(100) }), [], `: ${GRACE}`],
    [cause("nodeFailure", { isControlPlaneManaged: true }), [], ": nothing"],
    [
      cause("oomKill", { isControlPlaneManaged: true }, { effect: "overload" }),
      [],
      ": resources.limits.memory",
    ],
    [cause("nodeFailure", { autoscaler: "hpa" }, { effect: "overload" }), [], ": spec.replicas"],
    [cause("overloaded", { autoscaler: "hpa" }), [], ": minReplicas of hpa"],
    [cause("overloaded", { autoscaler: "hpa", maxReplicas: 4 }), [], "maxReplicas: maxReplicas of hpa"],
    [cause("overloaded", { maxReplicas: 4 }), [], ": spec.replicas"],
    [cause("noPods", {}, { via: "service/shop/db" }), [], ": spec.selector of service/shop/db"],
    [cause("rollout"), [], ": strategy"],
    [cause("rollout", {}, { object: DB }), [], `: updateStrategy of ${DB}`],
    [cause("noPrimary", { outage: "noFailover" }), [], "noFailover: nothing"],
    [
      cause("noPrimary", { operator: { of: DB, replicas: 1, placement: NO_RULE } }),
      [],
      `operatorLost oneReplica: spec.replicas of ${DB}`,
    ],
    [dead, [conditionRow("etcd", "noLeader", 149, null)], "noLeader: nothing"],
    [
      dead,
      [
        conditionRow("etcd", "noLeader", 0, 150),
        conditionRow("kube-scheduler", "noLeader", 0, null),
        refused(0, null, DB),
      ],
      `: ${GRACE}`,
    ],
    [cause("nodeFailure"), [conditionRow("etcd", "noLeader", 0, null)], `: ${GRACE}`],
    [cause("drain", { eviction: { by: "drain", budgets: BUDGETS } }), [], ": minAvailable of pdb"],
    [
      cause("consolidation", { eviction: { by: "karpenter", budgets: BUDGETS } }),
      [],
      "evicted: minAvailable of pdb",
    ],
    [cause("nodeDrifted", { eviction: { ...EXPIRY, by: "drift" } }), [], "evicted: PodDisruptionBudget"],
    [
      cause("nodeDrifted", { eviction: { ...EXPIRY, by: "drift", forcedAfterUs: 1 } }),
      [],
      "evicted: terminationGracePeriod of nodepool//spot",
    ],
    [cause("nodeExpired", { eviction: EXPIRY }), [], "evicted: expireAfter of nodepool//spot"],
    [
      cause("descheduled", { eviction: { by: "descheduler", plugin: "p" } }),
      [],
      "evicted: DeschedulerPolicy",
    ],
    [
      cause("descheduled", { eviction: { by: "descheduler", plugin: "p", threshold: THRESHOLD } }),
      [],
      "evicted: targetThresholds",
    ],
    [
      cause("preempted", { eviction: { by: "scheduler", preemptor: DB, priority: 1, victimPriority: 0 } }),
      [],
      "evicted: priorityClassName",
    ],
    [
      cause("notCreated"),
      [refused(0, null), conditionRow(WEB, "overQuota", 0, null, { facts: { quota: "q" } })],
      "overQuota: spec.hard of q",
    ],
    [
      cause("notCreated"),
      [refused(0, null), conditionRow(DB, "overQuota", 0, null)],
      "webhook: failurePolicy",
    ],
    [cause("podDeleted"), [refused(0, null)], "webhook: failurePolicy"],
    [cause("nodeFailure", {}, { ongoing: true }), [refused(199, 200)], "webhook: failurePolicy"],
    [cause("nodeFailure", {}, { ongoing: true }), [refused(190, 199), refused(200, null)], `: ${GRACE}`],
    [cause("nodeFailure"), [refused(199, null)], `: ${GRACE}`],
    [pending("spread"), [noNode([WEB])], "rejected: topologySpreadConstraints"],
    [pending("spread", { immediateClass: "fast" }), [], "rejected: volumeBindingMode of storageclass//fast"],
    [pending("pods", { immediateClass: "fast", rules: ["nodeAffinity"] }), [], "rejected: nodeAffinity"],
    [
      pending("pods", {
        reasons: [
          { code: "resource", resource: "cpu", reason: "" },
          { code: "ports", reason: "" },
        ],
      }),
      [noNode([WEB])],
      "rejected: hostPort",
    ],
    [pending("pods"), [noNode([WEB]), noNode([DB])], "rejected noNewNode: nothing"],
    [pending("pods"), [noNode([WEB]), noNode([WEB, DB])], "rejected: nothing"],
    [pending("pods", { isTooLarge: true }), [noNode([WEB])], "rejected: nothing"],
    [pending("pods", {}, true), [noNode([WEB], 1000)], "rejected noNewNode: nothing"],
    [pending("pods"), [noNode([WEB], 1000)], "rejected: nothing"],
    [pending("cordon"), [conditionRow("node/a", "drain", 0, null)], "cordoned: nothing"],
    [
      pending("cordon"),
      [conditionRow("node/a", "drain", 0, null, { facts: { blockedBy: BUDGETS } })],
      "cordoned blockedDrain: minAvailable of pdb",
    ],
  ])("are right in case %#", (row, conditions, expected) => {
    const { chain, field } = diagnose({ conditions }, row);
    const owner = field === undefined || field.object === WEB ? "" : ` of ${field.object}`;
    expect(`${chain.map(({ kind }) => kind).join(" ")}: ${field?.setting ?? "nothing"}${owner}`).toBe(
      expected,
    );
  });
});

describe("the main cause", () => {
  it("is the largest row of the kind, then the object, then the effect that failed the most requests", () => {
    const row = (kind: CauseRow["kind"], object: string, failedRequests: number) =>
      causeRow(kind, 0, 1, { object, failedRequests });
    const rows = [
      row("crash", WEB, 9),
      row("drain", DB, 4),
      row("drain", WEB, 2),
      row("drain", WEB, 3),
      row("drain", WEB, 1),
    ];
    expect(mainCause(rows)).toBe(rows[3]);
  });

  it("counts only the part of each row that is in the period", () => {
    const rows = [causeRow("crash", 0, 100), causeRow("drain", 50, 250), causeRow("rollout", 120, 130)];
    expect(rowsWithin(rows, { fromUs: seconds(100), untilUs: seconds(200) })).toEqual([
      causeRow("drain", 100, 200, { failedRequests: 50 }),
      rows[2],
    ]);
  });

  it("of an outage is the loss of the pods, and not the wait for their replacements", () => {
    const [loss, wait] = [
      causeRow("drain", 100, 110),
      causeRow("unschedulable", 110, 200, { failedRequests: 900 }),
    ];
    const other = causeRow("crash", 100, 200, { of: "service/shop/db", failedRequests: 999 });
    const outage = (causes: CauseRow[], ongoing: boolean) => {
      const found = diagnoseOutage({ causes }, SERVICE, [
        { fromUs: seconds(100), untilUs: seconds(200), ongoing },
      ]);
      return found && `${found.cause.kind} ${found.atEnd?.cause.kind}`;
    };
    expect([outage([loss, wait, other], true), outage([wait], false), outage([other], true)]).toEqual([
      "drain unschedulable",
      "unschedulable undefined",
      undefined,
    ]);
  });
});

describe("the words for a root cause", () => {
  const apart = { kind: "notKeptApart", rule: "podAntiAffinity" } as const;
  const descheduled = { kind: "evicted", by: "descheduler", plugin: "Low" } as const;

  it.each<[Root, RegExp]>([
    [{ kind: "oneReplica", autoscaler: undefined }, /one replica$/],
    [{ kind: "oneReplica", autoscaler: "hpa" }, /minimum of its autoscaler$/],
    [PINNED, /volumes allow no node elsewhere$/],
    [{ kind: "pinned", rules: ["nodeName"], node: "n" }, /nodeName allows only the node n$/],
    [{ kind: "pinned", rules: ["resources.requests"] }, /requests allow no/],
    [apart, /^its pod anti-affinity did not/],
    [{ ...apart, rule: "topologySpreadConstraints" }, /^its topologySpreadConstraints did not/],
    [{ ...apart, state: "selectsOthers" }, /labelSelector/],
    [{ ...apart, topologyKey: "kubernetes.io/hostname" }, /nodes.* zones$/],
    [{ ...apart, topologyKey: "rack" }, /only by rack$/],
    [{ kind: "tooFewMembers", members: 2, quorum: 2 }, /cannot lose any/],
    [
      { kind: "tooFewMembers", members: 5, quorum: 3, over: { domain: "zone", count: 2 } },
      /3 of its 5 .* 2 zones, one has 3 of them$/,
    ],
    [{ kind: "cordoned", nodes: 1 }, /^the only node/],
    [{ kind: "cordoned", nodes: 2 }, /^every node/],
    [{ kind: "blockedDrain", budgets: BUDGETS, nodes: ["node/a"] }, /the drain of a$/],
    [{ kind: "blockedDrain", budgets: BUDGETS, nodes: ["node/a", "node/b"] }, /the drains of a and b$/],
    [{ kind: "overQuota", quota: undefined }, /^a ResourceQuota/],
    [{ kind: "overQuota", quota: "resourcequota/shop/q" }, /^ResourceQuota shop\/q/],
    [{ kind: "evicted", ...EXPIRY }, /has expireAfter: 1m/],
    [{ kind: "evicted", ...EXPIRY, by: "drift" }, /^drift in NodePool spot/],
    [{ kind: "evicted", ...EXPIRY, forcedAfterUs: seconds(120) }, /ends a drain after 2m/],
    [descheduled, /enables the plugin Low$/],
    [{ ...descheduled, threshold: THRESHOLD }, /above 50 ?% .* node was at 80 ?%$/],
    [{ ...descheduled, threshold: { ...THRESHOLD, podRequests: 60 } }, /alone requests 60 ?%$/],
  ])("name the facts of %j", (root, terms) => {
    expect(rootText(root)).toMatch(terms);
    expect(rootText(root)).toMatchSnapshot();
  });

  it("join the links of a chain with 'because', except for those that only prolong the outage", () => {
    const text = chainText([
      { kind: "noLeader" },
      { kind: "noFailover" },
      NO_RULE,
      { kind: "webhook", webhook: "w" },
    ]);
    expect(text).toMatch(
      /^the control plane .*; also, it has replicas .*, because no rule .*; also, the admission webhook/,
    );
  });
});

describe("the advice for an outage that needs a step of a runbook", () => {
  const runbook = (endUs: number | null, ...kinds: string[]) => ({
    actor: "disaster",
    sinceUs: 0,
    triggeredUs: 0,
    steps: kinds.map((kind) => ({ kind, text: kind, startUs: 0, endUs: 0 })),
    endUs,
  });

  it.each([
    ["is still running", "run ended", true, [runbook(null)]],
    ["was not triggered", "trigger", true, []],
    ["ended before the step", "not reach promoteReplica", true, [runbook(0, "fence")]],
    ["took the step", "promoteReplica sooner", false, [runbook(0, "promoteReplica")]],
  ])("says that the runbook %s", (_, term, ongoing, runbooks) => {
    const facts = { outage: "notPromoted", runbookSteps: ["promoteReplica"] } as const;
    const advice = adviceFor(diagnose({ runbooks }, causeRow("noPrimary", 0, 900, { facts, ongoing })));
    expect(advice).toContain(term);
    expect(advice).toMatchSnapshot();
  });

  const placement = {
    kind: "tooFewMembers",
    members: 3,
    quorum: 2,
    over: { domain: "site", count: 2 },
  } as const;

  it.each<[CauseFacts, RegExp]>([
    [{}, /^add a runbook step .*\(forceQuorum\)$/],
    [{ recoveries: { quorum: "promoteReplica" } }, /\(promoteReplica\)$/],
    [{ recoveries: { quorum: "restoreData" } }, /three sites, or add .* from a backup .*\(restoreData\)$/],
    [{ recoveries: {} }, /three sites$/],
    [{ recoveries: { cluster: "promoteReplica" } }, /three sites.* standby cluster$/],
    [{ recoveries: {}, runbookSteps: ["forceQuorum"] }, /^let the runbook reach forceQuorum sooner/],
  ])("for a lost quorum with %j names the ways to recover", (recoveries, terms) => {
    const facts = { outage: "tooFewMembers", placement, ...recoveries } as const;
    const advice = adviceFor(diagnose({}, causeRow("noQuorum", 0, 900, { facts })));
    expect(advice).toMatch(terms);
    expect(advice).toMatchSnapshot();
  });
});

it("does not present etcd's lost majority as a consequence of the pods' placement", () => {
  const etcd: Root = { kind: "needsRunbook", step: "forceNewCluster", isPlanned: false };
  expect(chainText([{ kind: "noRule", domain: "zone" }, etcd])).toContain("; also, etcd");
});
