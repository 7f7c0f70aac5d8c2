/** Tests the rules behind the rows of conditions.csv on hand-made final states. The run ends at 1000s. */
import { describe, expect, it } from "vitest";
import { present } from "../../../src/base/assert.ts";
import type { ConditionRow } from "../../../src/base/metrics/conditions.ts";
import type { Model } from "../../../src/cluster/model/model.ts";
import { CapacityHolders } from "../../../src/cluster/results/capacity-holders.ts";
import { Conditions } from "../../../src/cluster/results/conditions.ts";
import { waitingPodRows } from "../../../src/cluster/results/conditions-pods.ts";
import { earlyStopRows, failingServiceRows } from "../../../src/cluster/results/conditions-users.ts";
import { failedJobRows } from "../../../src/cluster/results/failed-jobs.ts";
import type { ActiveFailure, FailedNodes } from "../../../src/cluster/results/failed-nodes.ts";
import { missedRunRows } from "../../../src/cluster/results/missed-runs.ts";
import { preemptionRows } from "../../../src/cluster/results/preemptions.ts";
import { SplitBrains } from "../../../src/cluster/results/split-brains.ts";
import { unprobedRows } from "../../../src/cluster/results/unprobed.ts";
import {
  blockedJobRows,
  delayedReplacementRows,
  formatNames,
} from "../../../src/cluster/results/waiting-owners.ts";
import type {
  JobRecord,
  NodeRecord,
  PodRecord,
  StatefulSetRecord,
} from "../../../src/cluster/store/records.ts";
import type { ClusterStore } from "../../../src/cluster/store/store.ts";
import {
  CONTROL_PLANE,
  causeRow,
  conditionRow,
  DB,
  failureModel,
  modelWith,
  type Partly,
  PENDING,
  partly,
  podRecord,
  SERVICE,
  seconds,
  successHistory,
  TOPOLOGY,
  WEB,
} from "../../hand-made.ts";

/** The nodes in `lost` are not Ready. */
function storeOf(
  fields: Partly<ClusterStore> = {},
  lost: readonly number[] = [],
  taints: NodeRecord["taints"] = [],
) {
  const nodes = TOPOLOGY.nodes.map(({ id }) =>
    partly<NodeRecord>({
      id,
      exists: true,
      ready: lost.includes(id) ? "Unknown" : "True",
      taints,
      pods: new Set(),
    }),
  );
  const store: ClusterStore = partly<ClusterStore>({
    nodes,
    node: (id: number) => nodes[id] as NodeRecord,
    job: (id: number) => store.jobs[id] as JobRecord,
    pods: [],
    livePods: new Set(),
    jobs: [],
    ...fields,
  });
  return store;
}

/** Writes a row as `condition cause amount from-until detail`, with times in seconds. */
function textOf({ condition, cause, amount, fromUs, untilUs, detail }: ConditionRow): string {
  const period = `${fromUs / 1e6}-${untilUs === null ? "end" : untilUs / 1e6}`;
  return [condition, cause, Number(amount.toFixed(4)), period, detail]
    .filter((one) => one !== null && one !== "")
    .join(" ");
}

const STATEFUL = { workload: DB, owner: { kind: "StatefulSet", id: 0 } } as const;
const EVICTED = { deletingUs: seconds(400), disruptionReason: "DeletionByTaintManager" };

describe("the pods that are stuck at the end", () => {
  const failedNodes = partly<FailedNodes>({
    isDown: (node: number) => node === 1,
    isAffected: (node: number) => node !== 2,
    affectedSince: () => seconds(100),
  });
  const NO_EXECUTE = [{ key: "k", value: "", effect: "NoExecute" }] as const;
  const rowsOf = (store: ClusterStore, hasNoControllers = false, model = modelWith()) =>
    waitingPodRows(
      model,
      store,
      failedNodes,
      hasNoControllers,
      new Map(),
      new CapacityHolders(model, store, new Map()),
    ).map(textOf);

  it.each<[string, Partly<PodRecord>, string | undefined]>([
    ["a pod that tolerates its lost node", {}, "notReplaced tolerated 1 100-end a-web-0"],
    [
      "one that was marked later",
      { ready: false, readyChangedUs: seconds(140) },
      "notReplaced tolerated 1 140-end a-web-0",
    ],
    [
      "one that is Ready by a stale status",
      { readyChangedUs: seconds(140) },
      "notReplaced tolerated 1 100-end a-web-0",
    ],
    [
      "a terminating pod of a StatefulSet",
      { ...STATEFUL, ...EVICTED },
      "notReplaced waitsForNode 1 400-end a-web-0",
    ],
    [
      "an evicted bare pod",
      { owner: { kind: "None" }, ...EVICTED, removed: true },
      "notReplaced noOwner 1 400-end a-web-0",
    ],
    [
      "a Pending pod",
      { ...PENDING, createdUs: seconds(7), message: "full" },
      "unscheduled message 1 7-end full",
    ],
    ["no terminating pod of a ReplicaSet", EVICTED, undefined],
    ["no Pending pod that is being deleted", { ...PENDING, deletingUs: 0 }, undefined],
    ["no finished pod", { phase: "Succeeded" }, undefined],
    ["no removed pod", { removed: true }, undefined],
    ["no pod of a DaemonSet", { owner: { kind: "DaemonSet", id: 0 } }, undefined],
    ["no pod on a Ready node", { node: 1 }, undefined],
    ["no pod on a node that no failure affects", { node: 2 }, undefined],
  ])("include %s", (_, pod, expected) => {
    expect(rowsOf(storeOf({ pods: [podRecord(0, pod)] }, [0, 2], NO_EXECUTE))).toEqual(
      expected ? [expected] : [],
    );
  });

  it("share a row with the earliest time and the most frequent message, of which the first wins a tie", () => {
    const pods = ["x", "y", "y", "z", "z"].map((message, id) =>
      podRecord(id, { ...PENDING, message, createdUs: seconds(9 - id) }),
    );
    expect(rowsOf(storeOf({ pods }))).toEqual(["unscheduled message 5 5-end y"]);
  });

  it("wait for a controller manager, or for any zone to come back", () => {
    const pods = [podRecord(0), podRecord(1, { node: 1 })];
    const all = [0, 1, 2, 3, 4];
    expect(rowsOf(storeOf({ pods }), true)).toEqual(["notReplaced noControllers 1 100-end a-web-1"]);
    expect(rowsOf(storeOf({ pods }, all))).toEqual(["notReplaced allZonesLost 2 100-end a-web-0, a-web-1"]);
    expect(rowsOf(storeOf({ pods }, all, NO_EXECUTE))[0]).toContain("tolerated");
  });

  it.each([
    [5, [], "evictionsHeldBack 1 100-end 3 of 5 nodes of a are not Ready"],
    [4, [], "tolerated"],
    [5, NO_EXECUTE, "tolerated"],
  ])(
    "in an unhealthy zone of 5 nodes, if up to %d are a small cluster and the taints are %j: %s",
    (size, taints, text) => {
      const model = modelWith({
        topology: { ...TOPOLOGY, nodes: TOPOLOGY.nodes.map((node) => ({ ...node, centre: 0 })) },
        controlPlane: {
          controllerManager: { ...CONTROL_PLANE.controllerManager, largeClusterSizeThreshold: size },
        },
      });
      expect(rowsOf(storeOf({ pods: [podRecord(0)] }, [0, 1, 3], taints), false, model)[0]).toContain(text);
    },
  );
});

describe("a controller that waits for an old pod", () => {
  const gone = { ...STATEFUL, ...EVICTED, removed: true, endedUs: seconds(490) };

  it.each<[string, Partly<PodRecord>, boolean]>([
    ["60s beyond the grace period", {}, true],
    ["less than that", { endedUs: seconds(489) }, false],
    ["a Job that replaces only failed pods", { owner: { kind: "Job", id: 0 } }, true],
    ["another Job", { owner: { kind: "Job", id: 1 } }, false],
    ["a ReplicaSet", { owner: { kind: "ReplicaSet", id: 0 } }, false],
    ["a pod that was not evicted", { disruptionReason: "" }, false],
    ["a pod that is still there", { removed: false }, false],
  ])("is reported for %s: %j %s", (_, fields, isReported) => {
    const jobs = [{ replaceFailedOnly: true }, { replaceFailedOnly: false }];
    const store = storeOf({ jobs, pods: [podRecord(0, { ...gone, ...fields })] });
    expect(delayedReplacementRows(modelWith(), store)).toHaveLength(Number(isReported));
  });

  it("has one row from the first eviction to the last removal", () => {
    const pods = [
      podRecord(0, gone),
      podRecord(1, { ...gone, deletingUs: seconds(410), endedUs: seconds(600) }),
    ];
    expect(delayedReplacementRows(modelWith(), storeOf({ pods })).map(textOf)).toEqual([
      "notReplaced waitsForNode 2 400-600 a-web-0",
    ]);
  });

  it.each<[Partly<JobRecord>, string[]]>([
    [{}, ["notComplete 1 300-end a-web-0"]],
    [{ succeeded: 1 }, []],
    [{ completions: -1 }, []],
    [{ finished: "Complete" }, []],
    [{ pods: new Set() }, []],
  ])("keeps a Job with %j from completing: %j", (fields, expected) => {
    const succeeded = [200, 300].map((at) => podRecord(at, { phase: "Succeeded", endedUs: seconds(at) }));
    const others = [
      podRecord(3, { phase: "Failed", endedUs: seconds(400) }),
      podRecord(4, PENDING),
      podRecord(5, { node: 1 }),
    ];
    const pods = [podRecord(0), ...succeeded, ...others];
    const job = {
      finished: "",
      completions: 2,
      succeeded: 2,
      workload: WEB,
      pods: new Set(pods),
      ...fields,
    } as const;
    expect(blockedJobRows(modelWith(), storeOf({ jobs: [job], pods }, [0])).map(textOf)).toEqual(expected);
  });

  it("lists three nodes, and counts the others", () => {
    expect([formatNames([..."abc"]), formatNames([..."abcde"])]).toEqual(["a, b, c", "a, b, c and 2 more"]);
  });
});

describe("a rollout at 100s", () => {
  const rollout = {
    atUs: seconds(100),
    kind: "StatefulSet",
    namespace: "shop",
    name: "db",
    change: { kind: "template" },
  } as const;
  const old = (id: number, fields: Partly<PodRecord> = {}) => podRecord(id, { ordinal: id, ...fields });
  const updated = (id: number, at: number) =>
    podRecord(id, { revision: 2, createdUs: seconds(101), readyUs: seconds(at) });

  type Step = [at: number, event: "ready" | "deleting" | "failed" | "rollout", pod?: number];

  /** The pods 0 and 1 are old, and the others new. */
  function rowsOf(steps: Step[], fields: Partly<StatefulSetRecord>) {
    const pods = [old(0), old(1), updated(2, 0), updated(3, 0)].map((pod) => ({ ...pod, workload: DB }));
    const set = {
      ...partly<StatefulSetRecord>({
        workload: DB,
        revision: 1,
        replicas: 2,
        pods: new Set(pods.slice(0, 2)),
        ...fields,
      }),
    };
    const store = storeOf({ faults: { of: () => undefined } });
    const { rollouts } = new Conditions(modelWith(), store, partly<FailedNodes>({}));
    for (const [at, event, id = 0] of [[100, "rollout"] satisfies Step, ...steps]) {
      const pod = present(pods[id], "the pod exists");
      if (event === "deleting") pod.deletingUs = seconds(at);
      if (event === "failed") pod.phase = "Failed";
      if (event !== "rollout") rollouts.podChanged(event, pod, seconds(at));
      else {
        rollouts.requested(set.revision, set, seconds(at));
        set.revision++;
        rollouts.workloadChanged(DB, seconds(at));
      }
    }
    return rollouts.rows([], seconds(1000)).map(textOf).join();
  }

  const FIRST: Step[] = [
    [110, "deleting", 1],
    [120, "ready", 2],
  ];

  it.each<[string, Step[], Partly<StatefulSetRecord>, string]>([
    [
      "ends when the last new pod is Ready",
      [
        [130, "deleting"],
        [150, "ready", 3],
      ],
      {},
      "rollOut 2 100-150",
    ],
    [
      "ends when the last old pod is deleted",
      [
        [150, "ready", 3],
        [170, "deleting"],
      ],
      {},
      "rollOut 2 100-170",
    ],
    [
      "ends when the last old pod has ended",
      [
        [150, "ready", 3],
        [180, "failed"],
      ],
      {},
      "rollOut 2 100-180",
    ],
    ["leaves out pods below the partition", [], { partition: 1 }, "rollOut 1 100-120"],
    ["has no row without pods to update", [], { pods: new Set() }, ""],
    ["is under way while an old pod runs", [[150, "ready", 3]], {}, "rollOut underWay 2 100-end 2 of 2"],
    ["counts only Ready pods as updated", [[150, "failed", 2]], {}, "rollOut underWay 0 100-end 0 of 2"],
    ["needs a successor for each replica", [[130, "deleting"]], {}, "rollOut underWay 1 100-end 1 of 2"],
    ["needs no more successors than that", [[130, "deleting"]], { replicas: 1 }, "rollOut 2 100-130"],
    ["is superseded by a later one", [[200, "rollout"]], {}, "rollOut underWay 0 200-end 0 of 2"],
  ])("%s", (_, steps, set, expected) => {
    expect(rowsOf([...FIRST, ...steps], set)).toBe(expected);
  });

  it.each([
    ["no probe", [{}, {}], "db", ["unprobed 2 100-150"]],
    ["a probe in one container", [{}, { readinessProbe: {} }], "db", []],
    ["no traffic", [{}], "other", []],
  ])("with %s has the rows %#", (_, containers, service, expected) => {
    const object = (name: string) =>
      ({
        kind: "StatefulSet",
        metadata: { namespace: "shop", name },
        template: { spec: { containers } },
      }) as const;
    const model = modelWith({
      rollouts: [rollout],
      objects: [object("other"), object("db")],
      traffic: [{ namespace: "shop", service }],
    });
    const pods = [
      old(0),
      updated(1, 150),
      { ...updated(2, 120), createdUs: seconds(100) },
      updated(3, -1),
    ].map((pod) => ({ ...pod, services: [1, 0] }));
    const store = storeOf({
      services: [
        { namespace: "shop", name: "db" },
        { namespace: "elsewhere", name: "other" },
      ],
    });
    expect(unprobedRows(model, store, new Map([[DB, pods]])).map(textOf)).toEqual(expected);
  });
});

describe("the requests to a Service", () => {
  it.each<[string, [number, number][], Partly<Model>, string[]]>([
    [
      "succeed once the warm-up ends",
      [
        [0, 0],
        [60, 0.99],
      ],
      {},
      [],
    ],
    [
      "start late",
      [
        [0, 0],
        [80, 0.5],
        [100, 1],
      ],
      {},
      ["notStarted 0.75 60-100"],
    ],
    [
      "fail at the end",
      [
        [0, 1],
        [800, 0],
        [900, 0.5],
      ],
      {},
      ["unanswered 0.75 800-end"],
    ],
    [
      "fail since a recovery that held",
      [
        [0, 1],
        [800, 0],
        [890, 1],
        [900, 0],
      ],
      {},
      ["unanswered 1 900-end"],
    ],
    [
      "fail since before one that did not",
      [
        [0, 1],
        [800, 0],
        [892, 1],
        [900, 0],
      ],
      {},
      ["unanswered 0.96 800-end"],
    ],
    ["fail from the first load step", [[5, 0]], { load: { stepUs: seconds(5) } }, ["unanswered 1 0-end"]],
  ])("%s", (_, steps, fields, expected) => {
    const model = modelWith({ warmUpUs: seconds(60), ...fields });
    expect(failingServiceRows(model, storeOf(), "shop/web", successHistory(...steps)).map(textOf)).toEqual(
      expected,
    );
  });

  it.each([
    [{ db: 90, cache: 80 }, "shop/db at 1m30s by environment"],
    [{ db: 80, cache: 100 }, "shop/cache at 1m40s"],
    [{ db: 101, cache: 60, unused: 90 }, ""],
  ])("wait for the last needed Service of %j", (times, detail) => {
    const later = Object.entries(times).map(([service, at]) => ({
      namespace: "shop",
      service,
      atUs: seconds(at),
    }));
    const calls = [
      { from: DB, namespace: "shop", service: "cache" },
      { from: WEB, namespace: "shop", service: "db", by: "environment" },
      { from: "deployment/shop/other", namespace: "shop", service: "unused" },
    ] as const;
    const store = storeOf({
      services: ["web", "db"].map((name) => ({ namespace: "shop", name })),
      pods: [podRecord(0, { services: [0] }), podRecord(1, { workload: DB, services: [1] })],
    });
    const model = modelWith({ warmUpUs: seconds(60), discovery: { later, calls } });
    expect(failingServiceRows(model, store, "shop/web", successHistory([0, 0], [100, 1]))).toMatchObject([
      { of: SERVICE, detail },
    ]);
  });

  it("that are lost to early exits are reported by workload, from one whole request", () => {
    const early = (from: number, failedRequests: number, object = WEB) =>
      causeRow("exitedEarly", from, from + 1, { failedRequests, object });
    const causes = [
      early(20, 0.25),
      early(30, 0.25),
      early(10, 0.5),
      early(10, 0.9, DB),
      causeRow("crash", 0, 99),
    ];
    expect(earlyStopRows(causes, () => 3).map(textOf)).toEqual(["stoppedEarly 1 10-31 3"]);
  });
});

describe("Jobs", () => {
  const runs = [100, 200, 940, 941].map((at) => ({ atUs: seconds(at), job: `run-${at}` }));
  const cronJob = { namespace: "shop", name: "report", runs };

  it.each([
    ["Forbid", [], "missedRuns stillRunning 2 200-940 3"],
    ["Allow", [], "missedRuns 2 200-940 3"],
    ["Forbid", [200], "missedRuns 2 200-940 3"],
    ["Forbid", [200, 940], "missedRuns noControllers 2 200-940 3"],
  ] as const)(
    "of a CronJob with %s, and without controllers at %j, give: %s",
    (concurrencyPolicy, gaps, expected) => {
      const jobs = runs.map(({ job }) => ({ namespace: "shop", name: job, suspended: job !== "run-100" }));
      const model = modelWith({
        cronJobs: [
          { ...cronJob, concurrencyPolicy },
          { ...cronJob, runs: [] },
        ],
      });
      const rows = missedRunRows(model, storeOf({ jobs }), (atUs) => gaps.some((at) => seconds(at) === atUs));
      expect(rows.map(textOf)).toEqual([expected]);
    },
  );

  it("fail by disruptions only if those alone exceed the backoffLimit, and share a row with the same cause", () => {
    const failed = (id: number, name: string, at: number, fields: Partly<JobRecord> = {}) =>
      ({
        id,
        namespace: "shop",
        name,
        backoffLimit: 1,
        failure: { reason: "BackoffLimitExceeded", atUs: seconds(at) },
        ...fields,
      }) as const;
    const jobs = [
      failed(0, "run-100", 300, { onDisruption: "Ignore" }),
      failed(1, "run-200", 250),
      failed(2, "run-940", 950),
      { id: 3 },
    ];
    const ofJob = (id: number, disruptionReason: string) =>
      podRecord(0, { owner: { kind: "Job", id }, disruptionReason });
    const pods = [...[0, 0, 1, 2, 2].map((id) => ofJob(id, "EvictionByEvictionAPI")), ofJob(1, "")];
    expect(failedJobRows(modelWith({ cronJobs: [cronJob] }), storeOf({ jobs, pods })).map(textOf)).toEqual([
      "jobFailed backoffLimit 2 250-300",
      "jobFailed disruptions 1 950-950",
    ]);
  });
});

describe("a preemption", () => {
  const bound = (workload: string, at: number, priority: number, node = 0) =>
    podRecord(at, { workload, node, boundUs: seconds(at), template: { spec: { priority } } });
  const others = [
    bound("daemon", 0, 9),
    bound("later", 120, 5),
    bound("first", 100, 1),
    bound("equal", 100, 0),
    bound("elsewhere", 100, 5, 1),
  ];

  it.each([
    ["a grace period", { deletingUs: seconds(100), endedUs: seconds(130) }],
    ["no grace period", { endedUs: seconds(100) }],
  ])("of a pod with %s is blamed on the next pod of higher priority on its node", (_, times) => {
    const victim = { disruptionReason: "PreemptionByScheduler", ...times };
    const pods = [
      podRecord(1, { ...victim, node: 2, deletingUs: seconds(300) }),
      podRecord(0, victim),
      ...others.toReversed(),
    ];
    expect(preemptionRows({ pods }).map(textOf)).toEqual(["preempted 2 100-300 first"]);
  });
});

describe("two pods with one name", () => {
  it.each([
    [STATEFUL, 160, ["ranTwice 1 100-160 db-0"]],
    [STATEFUL, 159, []],
    [STATEFUL, undefined, ["ranTwice 1 100-end db-0"]],
    [{}, 160, []],
  ])("of %j, of which the old one stops at %s, give %j", (owner, stop, expected) => {
    const [old, replacement] = [
      podRecord(0, { ...owner, name: "db-0" }),
      podRecord(1, { ...owner, name: "db-0" }),
    ];
    const others = [
      podRecord(2, { ...owner, name: "db-1" }),
      podRecord(3, { ...owner, name: "db-0", namespace: "other" }),
    ];
    const brains = new SplitBrains();
    for (const pod of [old, old, ...others]) brains.started(pod, 0);
    brains.started(replacement, seconds(100));
    for (const pod of others) brains.stopped(pod, seconds(110));
    if (stop !== undefined)
      for (const [pod, at] of [
        [old, stop],
        [replacement, 900],
      ] as const)
        brains.stopped(pod, seconds(at));
    expect(brains.rows(seconds(1000)).map(textOf)).toEqual(expected);
  });
});

describe("the conditions that are recorded during a run", () => {
  /** A failure disrupts node 4, and skews the clock of node 3. */
  function conditionsOf(fields: Partly<Model> = {}, lost: number[] = []) {
    const activeFailures: ActiveFailure[] = [];
    const failedNodes = partly<FailedNodes>({
      activeFailures,
      isDisrupted: (node: number) => node === 4,
      isClockSkewed: (node: number) => node === 3,
      isDown: () => false,
      isAffected: () => false,
    });
    const conditions = new Conditions(modelWith(fields), storeOf({}, lost), failedNodes);
    const powerOff = (...centres: number[]): void => {
      const targets = centres.map((centre) => ({ kind: "centre", centre }) as const);
      activeFailures.push({ model: failureModel("power", targets), targets, atUs: seconds(50) });
      conditions.failureBegan();
    };
    return {
      conditions,
      powerOff,
      rows: () =>
        conditions
          .rows(new Map())
          .map((row) => textOf({ ...row, detail: row.condition === "notReady" ? row.detail : "" })),
    };
  }

  it.each([
    ["leave out the first election", [], []],
    ["leave out an election of less than 10s", [100, 109.9], []],
    ["report one of 10s", [100, 110], ["noLeader cutOff 1 100-110"]],
    [
      "merge those less than 60s apart",
      [100, 110, 169, 180, 240, 250],
      ["noLeader cutOff 2 100-180", "noLeader cutOff 1 240-250"],
    ],
    ["leave out a short election at the end", [990.1], []],
    ["report one of 10s at the end", [990], ["noLeader cutOff 1 990-end"]],
  ])("%s", (_, changes, expected) => {
    const { conditions, rows } = conditionsOf();
    [0, 30, ...changes].forEach((at, index) => {
      conditions.leader("etcd", index % 2 === 0 ? -1 : 0, seconds(at));
    });
    expect(rows()).toEqual(expected);
  });

  it("report a quorum that is lost during an election, however late, and count only the voters", () => {
    const { conditions, powerOff, rows } = conditionsOf();
    conditions.voters([0, 1]);
    conditions.leader("etcd", 0, 0);
    conditions.leader("etcd", -1, seconds(999));
    powerOff(0);
    expect(rows()).toEqual(["noLeader quorumLost 1 999-end"]);
  });

  it("report a component whose processes are all down only once", () => {
    const { conditions, powerOff, rows } = conditionsOf({
      controlPlane: { ...CONTROL_PLANE, scheduler: { instances: [0] } },
    });
    conditions.leader("kube-scheduler", 0, 0);
    conditions.leader("kube-controller-manager", 0, 0);
    powerOff(0);
    for (const name of ["kube-scheduler/a", "kube-controller-manager/a"])
      conditions.processEnded(name, seconds(60));
    expect(rows()).toEqual(["noLeader processesLost 1 50-end", "noLeader noApi 1 60-end"]);
  });

  it.each([
    ["volume", 160, ["volume 3 100-160"]],
    ["volume", 159, []],
    ["overQuota", 160, ["overQuota 1 100-160"]],
    ["drain", 120, ["drain 1 100-120"]],
    ["overQuota", undefined, ["overQuota 1 100-end"]],
  ] as const)(
    "turn reports of %s with 3 and then 1 pods, from 100s until %s, into %j",
    (condition, until, expected) => {
      const { conditions, rows } = conditionsOf();
      conditions.report("key", conditionRow(WEB, condition, 0, 0, { amount: 3 }), seconds(100));
      conditions.report("key", conditionRow(WEB, condition, 0, 0), seconds(110));
      if (until !== undefined) conditions.report("key", undefined, seconds(until));
      expect(rows()).toEqual(expected);
    },
  );

  it.each<[string, number[], Partly<Model>, number[]]>([
    ["unheard", [3, 0], {}, [0]],
    ["clock", [3], {}, []],
    ["allUnheard", [0], {}, [0, 1, 2, 3, 4]],
    ["unheard", [0], { kubelet: { leaseRenewUs: seconds(20) } }, []],
    [
      "shortGrace",
      [0],
      { actors: [{ steps: [{ kind: "reconfigure", nodeMonitorGracePeriodUs: seconds(19) }] }] },
      [],
    ],
  ])("give healthy nodes that are marked NotReady the cause %s in case %#", (cause, nodes, fields, lost) => {
    const { conditions, rows } = conditionsOf(fields, lost);
    for (const node of nodes) conditions.nodeReady(node, "Unknown", seconds(100));
    expect(rows()).toEqual([`notReady ${cause} ${nodes.length} 100-end`]);
  });

  it("count the pods that are evicted from such nodes until they are Ready again", () => {
    const { conditions, powerOff, rows } = conditionsOf();
    powerOff(2);
    conditions.nodeReady(0, "Unknown", seconds(100));
    for (const node of [0, 1]) conditions.evicted(node);
    conditions.nodeReady(0, "True", seconds(120));
    conditions.nodeReady(1, "True", seconds(130));
    conditions.evicted(0);
    expect(rows()).toEqual(["notReady unheard 1 100-120 power; 1 pod evicted"]);
  });

  it("do not call a node healthy while it is disrupted, off, in maintenance or NotReady by its own report", () => {
    const { conditions, rows } = conditionsOf();
    const mark = (isOff: boolean): void => {
      conditions.maintenance(0, isOff);
      conditions.machineDown(1, isOff);
      for (const node of [0, 1, 4]) conditions.nodeReady(node, "Unknown", seconds(100));
      conditions.nodeReady(2, "False", seconds(100));
    };
    mark(true);
    expect(rows()).toEqual([]);
    mark(false);
    expect(rows()).toEqual(["notReady unheard 2 100-end"]);
  });
});
