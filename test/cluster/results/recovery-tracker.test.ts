/** Drives the recovery accounting by hand. The fault is at 100s, and the expected times are in seconds after it. */
import { describe, expect, it } from "vitest";
import { present } from "../../../src/base/assert.ts";
import type { FailureKindName } from "../../../src/base/failures/failure-kinds.ts";
import type { StageSpan } from "../../../src/base/metrics/recovery-breakdown.ts";
import type { FailureRow } from "../../../src/base/metrics/replication.ts";
import type { PathChange } from "../../../src/cluster/entry-points/path-change.ts";
import { RecoveryTracker } from "../../../src/cluster/results/recovery.ts";
import { type FaultTimes, RecoveryCauses } from "../../../src/cluster/results/recovery-causes.ts";
import { shortfallOf } from "../../../src/cluster/results/shortfall.ts";
import type {
  DaemonSetRecord,
  DeploymentRecord,
  JobRecord,
  NodeRecord,
  PodOwner,
  PodRecord,
  ReplicaSetRecord,
  ServiceRecord,
  StatefulSetRecord,
} from "../../../src/cluster/store/records.ts";
import type { ClusterStore } from "../../../src/cluster/store/store.ts";
import type { SuccessRateCause } from "../../../src/cluster/traffic/traffic.ts";
import {
  failureModel,
  modelWith,
  type Partly,
  PENDING,
  partly,
  podRecord,
  SERVICE,
  seconds,
  successHistory,
  WEB,
} from "../../hand-made.ts";

const plus = (time: number): number => seconds(100 + time);
const spansText = (spans: readonly StageSpan[] = []): string =>
  spans.map(({ stage, toUs }) => `${stage} ${toUs / 1e6}`).join(", ");

function stagesText({ stages }: FailureRow): string {
  return Object.entries(stages)
    .flatMap(([stage, us]) => (us === null ? [] : `${stage} ${us / 1e6}`))
    .join(", ");
}

function capacityText({ capacity }: FailureRow): string {
  return `${capacity?.lostPods} lost, ${capacity?.missingPods} missing: ${spansText(capacity?.spans)}`;
}

/** Centre a fails. It has the leaders of etcd and of the controller manager, and the nodes 0 and 1. */
function failureOf(pods: PodRecord[], kind: FailureKindName = "power") {
  const targets = [{ kind: "centre", centre: 0 }] as const;
  const replicaSet = { deployment: -1, replicas: pods.length, pods: new Set(pods) };
  const store = partly<ClusterStore>({
    replicaSet: () => partly<ReplicaSetRecord>(replicaSet),
    pod: (id: number) => podRecord(id, { services: [0] }),
    defectOf: () => undefined,
    node: () => partly<NodeRecord>({ exists: true }),
    service: (id: number) => partly<ServiceRecord>({ publishNotReadyAddresses: id === 1 }),
  });
  const tracker = new RecoveryTracker(modelWith({ failures: [failureModel(kind, targets)] }), store, []);
  const begin = (occurrence: number, time: number): void =>
    tracker.begin({ failure: 0, occurrence, targets, repairDueUs: undefined }, plus(time), pods, {
      etcdLeader: [0],
      kcmLeader: [0],
      schedulerLeader: [1],
    });
  begin(0, 0);
  const rows = (...steps: [number, number][]) => {
    const histories = new Map(steps.length === 0 ? [] : [[SERVICE, successHistory(...steps)]]);
    return tracker.rows({
      record: { histories, causes: [] },
      paired: undefined,
      servicesOf: () => [...histories.keys()],
      userBreakdownOf: () => [],
    }).failures;
  };
  return {
    tracker,
    replicaSet,
    begin,
    rows,
    row: () => present(rows()[0], "a row"),
    /** Marks a pod not Ready at 40s, and evicts it. */
    evict(pod: PodRecord, time: number): void {
      Object.assign(pod, { ready: false, readyChangedUs: plus(40), deletingUs: plus(time) });
      tracker.podDeleting(pod, plus(time));
    },
    /** Creates a pod, which is scheduled 1s later, runs after 2s and is Ready after 3s. */
    start(id: number, time: number, services: number[] = []): void {
      const pod = podRecord(id, { node: 2, services, boundUs: plus(time + 1) });
      replicaSet.pods.add(pod);
      tracker.podCreated(pod, plus(time));
      tracker.podReached(pod, "scheduled", plus(time + 1));
      tracker.containersRun(pod, plus(time + 2));
      tracker.podReached(pod, "started", plus(time + 3));
    },
  };
}

describe("the recovery of a workload's capacity", () => {
  it("goes through every stage if a pod is replaced", () => {
    const pod = podRecord(0, { services: [0] });
    const { tracker, evict, start, row } = failureOf([pod]);
    tracker.leader("etcdLeader", plus(2));
    for (const stage of ["kcmLeader", "schedulerLeader"] as const) tracker.leader(stage, plus(15));
    tracker.nodeUnknown(1, plus(39));
    for (const time of [40, 45]) tracker.nodeUnknown(0, plus(time));
    tracker.endpoints(0, [0, 7], () => [0], plus(40));
    tracker.endpoints(0, [7], () => [0], plus(41));
    tracker.noExecute(0, plus(42));
    evict(pod, 340);
    start(1, 341, [0]);
    tracker.proxies(0, [2, 7], plus(345));
    expect(capacityText(row())).toBe("1 lost, 1 missing: ");
    for (const time of [346, 347]) tracker.proxies(0, [0, 1, 7], plus(time));
    expect(stagesText(row())).toBe(
      "etcdLeader 2, kcmLeader 15, nodeUnknown 40, endpointsOut 41, noExecute 42, evicted 340, replacementCreated 341, scheduled 342, started 344, endpointsIn 346",
    );
    expect(capacityText(row())).toBe(
      "1 lost, 0 missing: controlPlane 15, noticed 40, decided 340, created 341, scheduled 342, started 343, ready 344, endpointsIn 346",
    );
  });

  it("counts only the active pods on the failed nodes, and never replaces a bare one", () => {
    const bare = podRecord(0, { owner: { kind: "None" } });
    const others = [podRecord(1, { node: 2 }), podRecord(2, PENDING), podRecord(3, { deletingUs: 0 })];
    const { evict, start, row } = failureOf([bare, ...others]);
    evict(bare, 340);
    start(4, 341);
    expect(capacityText(row())).toBe("1 lost, 1 missing: ");
  });

  it("has the stages of the last replacement, which may not have reached them", () => {
    const pods = [podRecord(0), podRecord(1)];
    const { tracker, evict, start, row } = failureOf(pods);
    for (const pod of pods) evict(pod, 340);
    start(2, 341);
    tracker.podCreated(podRecord(3, PENDING), plus(350));
    expect([stagesText(row()), capacityText(row())]).toEqual([
      "evicted 340, replacementCreated 350",
      "2 lost, 1 missing: ",
    ]);
  });

  it("passes a vacancy on if the replacement ends first, and names a repair that it waited for", () => {
    const pod = podRecord(0);
    const { tracker, evict, start, row } = failureOf([pod]);
    evict(pod, 340);
    const first = podRecord(1, PENDING);
    tracker.podCreated(first, plus(341));
    tracker.podEnded(first, plus(350));
    tracker.end(0, 0, plus(400));
    start(2, 410, [1]);
    expect(capacityText(row())).toBe(
      "1 lost, 0 missing: noticed 40, decided 340, repaired 400, created 410, scheduled 411, started 412, ready 413",
    );
  });

  it.each([
    ["is an endpoint again", 41, "repaired 60, ready 70, endpointsIn 72"],
    ["is Ready, if it never left the endpoints", undefined, "repaired 60, ready 70"],
  ])("ends when a returning pod %s", (_, out, expected) => {
    const pod = podRecord(0, { services: [0] });
    const { tracker, row } = failureOf([pod]);
    if (out !== undefined) tracker.endpoints(0, [], () => [0], plus(out));
    tracker.end(0, 0, plus(60));
    tracker.podReady(pod, plus(70));
    tracker.proxies(0, [0], plus(72));
    expect(capacityText(row())).toBe(`1 lost, 0 missing: ${expected}`);
  });

  it.each([
    ["at once if its containers kept running", false, undefined, "1 lost, 0 missing: "],
    ["when its containers run again", true, 20, "1 lost, 0 missing: repaired 10, ready 20"],
    ["when they do after the failure has settled", true, 200, "1 lost, 0 missing: repaired 10, ready 200"],
    ["never if they do not", true, undefined, "1 lost, 1 missing: "],
  ])("ends for a pod that stayed Ready %s", (_, stops, runs, expected) => {
    const pod = podRecord(0);
    const { tracker, row } = failureOf([pod]);
    if (stops) tracker.containersStopped(pod, plus(0));
    tracker.end(0, 0, plus(10));
    if (runs !== undefined) tracker.containersRun(pod, plus(runs));
    expect(capacityText(row())).toBe(expected);
  });

  it("ends when the workload no longer wants the lost pod", () => {
    const { tracker, replicaSet, row } = failureOf([podRecord(0), podRecord(1, { node: 2 })]);
    tracker.demandChanged(plus(20));
    replicaSet.replicas = 1;
    for (const time of [30, 40]) tracker.demandChanged(plus(time), WEB);
    expect(capacityText(row())).toBe("1 lost, 0 missing: notNeeded 30");
  });

  it("does not name a repair that came before the eviction", () => {
    const pod = podRecord(0);
    const { tracker, evict, start, row } = failureOf([pod]);
    tracker.end(0, 0, plus(50));
    evict(pod, 60);
    start(1, 61);
    expect(capacityText(row())).toContain("noticed 40, decided 60, created 61");
  });

  it("lacks every evicted pod until the workload has as many as it wants", () => {
    const pods = [podRecord(0), podRecord(1)];
    const { tracker, replicaSet, evict, start, row } = failureOf(pods);
    for (const pod of pods) evict(pod, 340);
    expect(capacityText(row())).toBe("2 lost, 2 missing: ");
    replicaSet.replicas = 1;
    tracker.demandChanged(plus(345));
    start(2, 350);
    expect(capacityText(row())).toBe("2 lost, 0 missing: notNeeded 353");
  });

  it("loses no Ready pod to a failure that does not disrupt pods", () => {
    expect(capacityText(failureOf([podRecord(0), podRecord(1, { ready: false })], "notReady").row())).toBe(
      "1 lost, 1 missing: ",
    );
  });

  it.each([
    [10, "noticed 40"],
    [10.5, "controlPlane 30, noticed 40"],
  ])("waits for the control plane only if etcd has no leader for more than 10s: %d", (length, expected) => {
    const pod = podRecord(0);
    const { tracker, evict, start, row } = failureOf([pod]);
    tracker.leader("etcdLeader", plus(0));
    for (const time of [30 - length, 25]) tracker.etcdLeaderless(plus(time));
    for (const time of [30, 35]) tracker.leader("etcdLeader", plus(time));
    evict(pod, 340);
    start(1, 341);
    expect(capacityText(row())).toContain(`missing: ${expected}, decided`);
  });

  it("counts a pod that an etcd restore removes elsewhere as lost", () => {
    const other = podRecord(1, { node: 2 });
    const pod = podRecord(0);
    const { tracker, row } = failureOf([pod, other]);
    for (const one of [pod, other]) tracker.podRemovedByRestore(one, plus(200));
    expect(row().capacity?.lostPods).toBe(2);
  });
});

describe("a failure", () => {
  it.each([
    ["power", [true, true, true, true, false]],
    ["isolate", [false, false, true, true, false]],
    ["clock", [false, false, true, false, true]],
  ] as const)(
    "of the kind %s marks its nodes until the grace period and a minute after its repair",
    (kind, expected) => {
      const { tracker } = failureOf([], kind);
      const stateOf = (node: number, time: number) => [
        tracker.failedNodes.isDown(node),
        tracker.failedNodes.isStopped(podRecord(0, { node, boundUs: plus(0) })),
        tracker.failedNodes.isAffected(node, plus(time)),
        tracker.failedNodes.isDisrupted(node, plus(time)),
        tracker.failedNodes.isClockSkewed(node),
      ];
      expect(stateOf(1, 5)).toEqual(expected);
      expect(stateOf(2, 5)).not.toContain(true);
      expect(tracker.failedNodes.isStopped(podRecord(0, { boundUs: plus(1) }))).toBe(false);
      tracker.end(0, 0, plus(10));
      expect(stateOf(1, 109)).toEqual([false, false, ...expected.slice(2)]);
      expect(stateOf(1, 110)).not.toContain(true);
    },
  );

  it("is numbered from its second occurrence, and the oldest active one explains a node", () => {
    const { tracker, begin } = failureOf([]);
    for (const occurrence of [1, 2]) begin(occurrence, 10 * occurrence);
    tracker.end(0, 0, plus(30));
    expect([tracker.failedNodes.affectedSince(0), tracker.failedNodes.affectedSince(2)]).toEqual([
      plus(10),
      undefined,
    ]);
    expect(tracker.failedNodes.activeFailures.map(({ atUs }) => atUs)).toEqual([plus(10), plus(20)]);
    expect(tracker.failuresWithoutImpact().map(({ failure, endedUs }) => [failure, endedUs])).toEqual([
      ["power", plus(30)],
      ["power#2", null],
      ["power#3", null],
    ]);
  });

  it.each<[string, [number, number][], Partly<FailureRow>]>([
    [
      "a drop within the grace period and a minute",
      [
        [0, 1],
        [199, 0],
        [250, 1],
      ],
      { rtoUs: seconds(150), stages: { recovered: seconds(150) }, lostRequests: 510 },
    ],
    [
      "a later drop from its own start",
      [
        [0, 1],
        [200, 0],
        [250, 1],
      ],
      { rtoUs: seconds(50), outageAfterUs: seconds(100) },
    ],
    [
      "a lasting outage",
      [
        [0, 1],
        [100, 0],
      ],
      { rtoUs: null, censored: true, rtoAtLeastUs: seconds(900), stages: { recovered: null } },
    ],
    [
      "no outage that is under way",
      [
        [0, 1],
        [50, 0],
        [250, 1],
      ],
      { rtoUs: null, preShare: 0 },
    ],
  ])("is charged with %s", (_, steps, expected) => {
    expect(failureOf([podRecord(0)]).rows(...steps)).toMatchObject([expected]);
  });
});

describe("the pods that a workload lacks", () => {
  const pods = new Set([0, 1, 3].map((id) => podRecord(id, { ordinal: id, node: id, ready: id !== 0 })));
  const store = partly<ClusterStore>({
    replicaSet: (id: number) => partly<ReplicaSetRecord>({ deployment: id - 1, replicas: 1, pods }),
    deployment: () => partly<DeploymentRecord>({ replicas: 7, replicaSets: [1, 2] }),
    statefulSet: () => partly<StatefulSetRecord>({ replicas: 3, pods }),
    daemonSet: () => partly<DaemonSetRecord>({ pods }),
    job: (id: number) => partly<JobRecord>({ finished: id === 0 ? "Complete" : "Failed" }),
    node: (id: number) => partly<NodeRecord>({ exists: id !== 2 }),
  });

  it.each<[string, PodOwner, number]>([
    ["are never fewer than 0", { kind: "ReplicaSet", id: 0 }, 0],
    ["are counted over all ReplicaSets of a Deployment", { kind: "ReplicaSet", id: 1 }, 3],
    ["are not made up by a StatefulSet's surplus ordinals", { kind: "StatefulSet", id: 0 }, 2],
    ["are those of a DaemonSet's nodes that still exist", { kind: "DaemonSet", id: 0 }, 1],
    ["are none for a complete Job", { kind: "Job", id: 0 }, 0],
    ["are unknown for another Job", { kind: "Job", id: 1 }, Number.POSITIVE_INFINITY],
  ])("%s", (_, owner, expected) => {
    expect(shortfallOf(store, owner, new Set([0, 1, 2]), ({ ready }) => ready)).toBe(expected);
  });
});

describe("the stages of a recovery that users saw after 60s", () => {
  const pods = [
    podRecord(0),
    podRecord(1, { ready: false, readyChangedUs: plus(40) }),
    podRecord(2, { deletingUs: plus(45) }),
    podRecord(3, { readyChangedUs: plus(50) }),
    podRecord(4, { readyChangedUs: plus(30) }),
  ];
  const path = (fields: Partly<PathChange> = {}) =>
    partly<PathChange>({
      sinceUs: plus(0),
      milestones: [
        { stage: "checks", atUs: plus(20) },
        { stage: "name", atUs: plus(55) },
      ],
      ...fields,
    });

  interface Case {
    /** The endpoints before and after a change, which is published at 55s and synced at 58s. */
    readonly sync?: [number[], number[]];
    readonly routed?: [PathChange, number];
    readonly failedOver?: number;
    readonly fault?: Partial<FaultTimes>;
  }
  const repaired = { endedUs: plus(25) };

  it.each<[SuccessRateCause, Case, string]>([
    ["network", { fault: repaired }, "repaired 25, repaired 60"],
    ["serving", { fault: { endedUs: plus(61) } }, "podsReady 60"],
    [
      "proxies",
      {
        sync: [[0, 1], [0]],
        fault: { ...repaired, leaders: [{ stage: "controlPlane", atUs: seconds(15) }] },
      },
      "controlPlane 15, noticed 40, endpointsOut 55, proxies 58, proxies 60",
    ],
    [
      "proxies",
      {
        sync: [
          [0, 2, 1],
          [0, 3],
        ],
      },
      "noticed 45, endpointsOut 55, proxies 58, proxies 60",
    ],
    ["names", { sync: [[1], [4]] }, "noticed 40, endpointsOut 55, proxies 58, names 60"],
    [
      "proxies",
      { sync: [[1], [3, 4]], fault: repaired },
      "repaired 25, podsReady 50, endpointsIn 55, proxies 58, proxies 60",
    ],
    [
      "proxies",
      {
        sync: [[], [3]],
        fault: {
          ...repaired,
          milestonesOfPod: () => [
            { stage: "noticed", atUs: seconds(10) },
            { stage: "created", atUs: seconds(20) },
          ],
        },
      },
      "noticed 10, podsReady 50, endpointsIn 55, proxies 58, proxies 60",
    ],
    [
      "proxies",
      { sync: [[0, 1], [0]], failedOver: 48 },
      "noticed 40, failover 48, endpointsIn 55, proxies 58, proxies 60",
    ],
    ["entry", { routed: [path(), 55], fault: repaired, failedOver: -5 }, "checks 20, name 55, name 60"],
    [
      "entry",
      { routed: [path({ sinceUs: plus(25), milestones: [] }), 55], fault: repaired },
      "repaired 25, clients 60",
    ],
    [
      "entry",
      { sync: [[], [3]], routed: [path({ targetsOf: 0 }), 55] },
      "checks 20, podsReady 50, name 55, name 60",
    ],
    [
      "entry",
      {
        sync: [[], [3]],
        routed: [path({ sinceUs: plus(58), milestones: [{ stage: "checks", atUs: plus(59) }] }), 59],
      },
      "podsReady 50, checks 59, checks 60",
    ],
    ["entry", { sync: [[0], [0, 3]], routed: [path({ targetsOf: 0 }), 55] }, "checks 20, name 55, name 60"],
    [
      "entry",
      { sync: [[0, 1], [0]], routed: [path({ service: 0 }), 55] },
      "noticed 40, endpointsOut 55, proxies 58, clients 60",
    ],
    ["load", { sync: [[0, 1], [0]], routed: [path(), 58] }, "checks 20, name 55, load 60"],
    [
      "load",
      { sync: [[0, 1], [0]], routed: [path(), 57] },
      "noticed 40, endpointsOut 55, proxies 58, load 60",
    ],
  ])("follow from a rise by %s in case %#", (cause, { sync, routed, failedOver, fault }, expected) => {
    const causes = new RecoveryCauses(partly<ClusterStore>({ pod: (id: number) => pods[id] as PodRecord }));
    if (sync !== undefined) {
      causes.synced(0, 1, sync[0], 0);
      causes.synced(1, 0, [4], 0);
      causes.published(sync[1], plus(55));
      causes.synced(0, 1, sync[1], plus(58));
    }
    if (routed !== undefined) causes.routingChanged(routed[0], plus(routed[1]));
    if (failedOver !== undefined) causes.failedOver([0], plus(failedOver));
    causes.improved(0, cause, plus(60));
    causes.improved(0, "routes", plus(70));
    const times = {
      targets: [],
      atUs: plus(0),
      endedUs: null,
      leaders: [],
      milestonesOfPod: () => undefined,
      ...fault,
    };
    expect(spansText(causes.breakdown([1, 0], times, seconds(60)))).toBe(expected);
  });
});
