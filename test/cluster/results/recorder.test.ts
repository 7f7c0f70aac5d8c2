/** Drives the recorder by hand. The warm-up ends at 100s, and the run at 1000s. */
import { describe, expect, it } from "vitest";
import type { PathChange } from "../../../src/cluster/entry-points/path-change.ts";
import type { ControlPlaneChanges } from "../../../src/cluster/playback/control-plane-changes.ts";
import type { PlaybackRecorder } from "../../../src/cluster/playback/playback-recorder.ts";
import type { PodLosses } from "../../../src/cluster/requests/pod-losses.ts";
import type { RequestCounts } from "../../../src/cluster/requests/request-counts.ts";
import type { Requests } from "../../../src/cluster/requests/requests.ts";
import { ClusterRecorder } from "../../../src/cluster/results/recorder.ts";
import { SuccessRates } from "../../../src/cluster/results/recorder-users.ts";
import type {
  DaemonSetRecord,
  NodeRecord,
  PodRecord,
  ReplicaSetRecord,
  ServiceRecord,
} from "../../../src/cluster/store/records.ts";
import type { ClusterStore } from "../../../src/cluster/store/store.ts";
import type { ApiChange } from "../../../src/cluster/store/writes.ts";
import {
  DB,
  failureModel,
  modelWith,
  type Partly,
  PENDING,
  partly,
  podRecord,
  seconds,
  successHistory,
  TOPOLOGY,
  valuesOf,
  WEB,
} from "../../hand-made.ts";
import { objectOf } from "../../kube/helpers.ts";

const { spec } = objectOf(
  "Pod",
  '{ apiVersion: v1, kind: Pod, metadata: { name: p }, spec: { containers: [{ name: c, image: i, resources: { requests: { cpu: "1" } } }] } }',
);
const podOf = (id: number, fields: Partly<PodRecord> = {}) =>
  podRecord(id, { template: { spec }, ...fields });
const serviceOf = (id: number) => partly<ServiceRecord>({ namespace: "shop", name: `s${id}` });
const CENTRE_A = [{ kind: "centre", centre: 0 }] as const;

function recorderOf(pods: PodRecord[] = []) {
  const nodes = TOPOLOGY.nodes.map(({ id }) =>
    partly<NodeRecord>({
      id,
      exists: true,
      ready: id === 4 ? "Unknown" : "True",
      taints: [],
      pods: new Set(),
    }),
  );
  const clock = { now: 0 };
  const forwarded: string[] = [];
  const recording = <T extends object>(name: string) =>
    new Proxy({} as T, {
      get: (_, method): unknown =>
        method === "failures" ? recording(name) : () => void forwarded.push(`${name}.${String(method)}`),
    });
  const listeners: ((change: ApiChange) => void)[] = [];
  const replicaSet = {
    deployment: -1,
    status: { replicas: 0 },
    workload: WEB,
    replicas: pods.length,
    pods: new Set(pods),
  };
  const store = partly<ClusterStore>({
    pods,
    livePods: new Set(pods),
    defectOf: () => undefined,
    nodes,
    jobs: [],
    node: (id: number) => nodes[id] as NodeRecord,
    pod: (id: number) => podOf(id),
    replicaSet: () => partly<ReplicaSetRecord>(replicaSet),
    daemonSet: () => partly<DaemonSetRecord>({ pods: new Set(pods) }),
    service: serviceOf,
    faults: partly<ClusterStore["faults"]>({ of: () => undefined }),
    listen: (listener: (change: ApiChange) => void) => void listeners.push(listener),
  });
  const model = modelWith({ warmUpUs: seconds(100), failures: [failureModel("power", CENTRE_A)] });
  const users = new SuccessRates(
    store,
    partly<Requests>({
      services: [3],
      workloadsOf: () => [],
      countsOf: () =>
        partly<RequestCounts>({
          setSuccessRate: () => 0,
          history: successHistory([0, 1]),
          totals: { answered: 0, failed: 0 },
          causes: [],
        }),
    }),
    () => {},
    [],
  );
  const recorder = new ClusterRecorder(
    model,
    store,
    () => clock.now,
    users,
    recording<PodLosses>("losses"),
    true,
  );
  recorder.forwardTo(recording<PlaybackRecorder>("playback"));
  recorder.forwardControlPlaneTo(recording<ControlPlaneChanges>("playback"));
  recorder.recordInitialState();
  forwarded.length = 0;
  return {
    recorder,
    nodes,
    replicaSet,
    forwarded,
    /** Moves the clock to this second, and applies changes to the store. */
    at(time: number, ...changes: Partly<ApiChange>[]): void {
      clock.now = seconds(time);
      for (const change of changes) for (const listener of listeners) listener(change as ApiChange);
    },
    finish: () => recorder.finish("default", 0, "1", 0, []),
  };
}

describe("the recorder", () => {
  const path = partly<PathChange>({ milestones: [] });
  const pod = podOf(0, { message: "known" });
  const reasons = pod.reasons;

  it.each<[(recorder: ClusterRecorder) => void, string, string]>([
    [(one) => one.leader("etcd", 1, 7), "Leader etcd: etcd-b (7)", "playback.leader"],
    [(one) => one.leader("etcd", -1, 7), "Leader etcd: none", "playback.leader"],
    [(one) => one.leader("kube-scheduler", 0, 2), "Leader kube-scheduler: a (2)", "playback.leader"],
    [(one) => one.voters([0, 2]), "Members etcd: etcd-a etcd-c", "playback.refresh"],
    [(one) => one.process("kube-scheduler/a", "exit"), "Process kube-scheduler/a: exit", "playback.process"],
    [(one) => one.primary(DB, pod), `Primary ${DB}: shop/web-0`, ""],
    [(one) => one.primary(DB, undefined), `Primary ${DB}: none`, ""],
    [(one) => one.actor("on-call", "restore"), "Actor on-call: restore", "playback.note"],
    [(one) => one.entryPoint("dns", "moved", path), "Door dns: moved", "playback.note"],
    [(one) => one.entryPoint("dns", "", path), "", ""],
    [(one) => one.proxies(3, 1, [4, 5]), "Proxies shop/s3 in b: 2 endpoints", ""],
    [(one) => one.successRate(3, 0.5, "proxies"), "Availability shop/s3: 0.5000", ""],
    [(one) => one.pod("started", pod), "Pod/started shop/web-0: a-web-0", ""],
    [
      (one) => one.unschedulable(pod, "full", reasons),
      "Pod/unschedulable shop/web-0: full",
      "losses.unschedulable playback.unschedulable",
    ],
    [
      (one) => one.unschedulable(pod, "known", reasons),
      "Pod/unschedulable shop/web-0: known",
      "playback.unschedulable",
    ],
    [
      (one) => one.failure("begin", 0, 1, CENTRE_A),
      "Failure/begin power: occurrence 2",
      "losses.failureBegan playback.failure",
    ],
    [
      (one) => one.failure("end", 0, 1, CENTRE_A),
      "Failure/end power: occurrence 2",
      "losses.failureEnded playback.failure",
    ],
    [(one) => one.machineDown(0, true), "", "playback.machineDown"],
    [(one) => one.podFailed(pod, "crash"), "", "losses.podFailed"],
    [(one) => one.evicting(pod, { by: "drain", budgets: [] }), "", "losses.evicting"],
    [(one) => one.condition("key", undefined), "", "losses.condition"],
  ])("logs and passes on the report %#", (report, event, calls) => {
    const { recorder, forwarded, finish } = recorderOf();
    report(recorder);
    expect(forwarded.join(" ")).toBe(calls);
    expect(
      finish()
        .events.map(({ kind, subject, detail }) => `${kind} ${subject}: ${detail}`)
        .join(),
    ).toBe(event);
  });

  it("gives a different digest to each report that differs in any part", () => {
    const reports: ((one: ClusterRecorder) => void)[] = [
      ...["a", "b"].flatMap((text) => [
        (one: ClusterRecorder) => one.actor(text, ""),
        (one: ClusterRecorder) => one.entryPoint("", text, path),
        (one: ClusterRecorder) => one.primary(text, undefined),
        (one: ClusterRecorder) => one.primary(text, pod),
        (one: ClusterRecorder) => one.process(text, "exit"),
        (one: ClusterRecorder) => one.process(text, "start"),
      ]),
      ...[[], [0], [1], [0, 1]].map((members) => (one: ClusterRecorder) => one.voters(members)),
      () => {},
    ];
    const digests = reports.map((report) => {
      const { recorder, finish } = recorderOf();
      report(recorder);
      return finish().digest;
    });
    expect(new Set(digests).size).toBe(reports.length);
  });

  it("counts events from the end of the warm-up", () => {
    const { recorder, at, finish } = recorderOf();
    const deleted = (disruptionReason: string) =>
      ({ type: "podDeleting", pod: podOf(0, { disruptionReason }) }) as const;
    for (const time of [99, 100]) {
      at(
        time,
        ...["DeletionByTaintManager", "PreemptionByScheduler", "PreemptionByScheduler", ""].map(deleted),
      );
      for (const holder of [-1, 0]) recorder.leader("etcd", holder, 1);
      recorder.unschedulable(pod, "full", reasons);
    }
    const { metrics } = finish();
    const counts = ["evictions", "preemptions", "leaderChanges", "unschedulableAttempts"].map(
      (name) => valuesOf(metrics)[`${name} cluster`],
    );
    expect(counts).toEqual([1, 2, 1, 1]);
  });

  it("follows pods from every initial state to their end", () => {
    const [ready, failing, deleted, bound] = [
      podOf(0),
      podOf(1, PENDING),
      podOf(2, PENDING),
      podOf(3, PENDING),
    ];
    const done = podOf(4, { phase: "Succeeded", ready: false });
    const { at, finish } = recorderOf([ready, failing, deleted, bound, done]);
    Object.assign(failing, { phase: "Failed" });
    Object.assign(bound, { node: 1, boundUs: seconds(400) });
    const status = [failing, failing, done].map((one) => ({ type: "podStatus", pod: one }) as const);
    const removals = [failing, deleted, ready].map((one) => ({ type: "podRemoved", pod: one }) as const);
    at(
      400,
      ...status,
      ...removals,
      { type: "podBound", pod: bound },
      { type: "podAdded", pod: podOf(5, { node: 2 }) },
    );
    const { metrics, events } = finish();
    expect(valuesOf(metrics)).toMatchObject({
      "podsPending cluster": 1,
      "podsPendingAtEnd cluster": 0,
      "podsReady cluster": 0.333333,
      "utilisationAtEnd resource/cpu": 0.1,
      "bindings cluster": 1,
    });
    expect(events.map(({ kind, subject }) => `${kind.slice(4)} ${subject.at(-1)}`).join(", ")).toBe(
      "failed 1, removed 1, removed 2, notReady 0, removed 0, bound 3, created 5",
    );
  });

  it("follows the Ready condition, the taints and the removal of nodes", () => {
    const { at, nodes, finish } = recorderOf();
    const taint = (effect: "NoSchedule" | "NoExecute") => ({ key: "k", value: "", effect });
    const ready = (node: number, status: NodeRecord["ready"]) =>
      ({ type: "nodeReady", node, ready: status }) as const;
    for (const taints of [[taint("NoSchedule")], [taint("NoExecute")]]) {
      Object.assign(nodes[0] ?? {}, { taints });
      at(100, { type: "nodeTaints", node: 0 });
    }
    at(100, ready(0, "False"), ready(0, "Unknown"), ready(1, "True"), ready(4, "True"), {
      type: "nodeRemoved",
      node: 0,
    });
    at(550, { type: "nodeRemoved", node: 1 }, { type: "podAdded", pod: podOf(0, { node: 2 }) });
    const { metrics, events } = finish();
    expect(valuesOf(metrics)).toMatchObject({
      "nodesReady cluster": 3.5,
      "utilisationAtEnd resource/cpu": 0.083333,
    });
    expect(events.slice(0, 3).map(({ kind, detail }) => `${kind} ${detail}`)).toEqual([
      "Node/taint added k:NoSchedule",
      "Node/taint removed k:NoSchedule",
      "Node/taint added k:NoExecute",
    ]);
  });

  it("counts a pod that an etcd restore removes as lost only if the restore brings back another", () => {
    const pods = [0, 2, 2, 2].map((node, id) => podOf(id, { node }));
    const { recorder, at, finish } = recorderOf(pods);
    at(100);
    recorder.failure("begin", 0, 0, CENTRE_A);
    recorder.restoring(true);
    const added = (id: number) => ({ type: "podAdded", pod: podOf(id, PENDING) }) as const;
    at(200, ...pods.slice(1).map((one) => ({ type: "podRemoved", pod: one }) as const), added(4), added(5));
    recorder.restoring(false);
    at(300, added(6));
    expect(finish().failures[0]?.capacity?.lostPods).toBe(1 + 2);
  });

  it("tells its listeners when containers start and stop", () => {
    const { recorder } = recorderOf();
    const changes: number[] = [];
    recorder.onContainers((_, delta) => changes.push(delta));
    for (const transition of ["started", "ready", "stopped"] as const) recorder.pod(transition, pod);
    expect(changes).toEqual([1, -1]);
  });

  it("lists apart a failure that affects no workload", () => {
    const { recorder, finish } = recorderOf();
    expect(finish()).not.toHaveProperty("unfelt");
    recorder.failure("begin", 0, 0, CENTRE_A, 5);
    expect(finish()).toMatchObject({ failures: [], unfelt: [{ scope: "centre/a", repairDueUs: 5 }] });
  });

  it("ends the recovery of a DaemonSet when its node is removed", () => {
    const { recorder, at, nodes, finish } = recorderOf([podOf(0, { owner: { kind: "DaemonSet", id: 0 } })]);
    at(100);
    recorder.failure("begin", 0, 0, CENTRE_A);
    Object.assign(nodes[0] ?? {}, { exists: false });
    at(160, { type: "nodeRemoved", node: 0 });
    expect(finish().failures[0]?.capacity?.fullUs).toBe(seconds(60));
  });

  it("ends a recovery when a ReplicaSet without a Deployment is scaled down", () => {
    const { recorder, at, replicaSet, finish } = recorderOf([podOf(0), podOf(1, { node: 2 })]);
    at(100);
    recorder.failure("begin", 0, 0, CENTRE_A);
    replicaSet.replicas = 1;
    at(130, { type: "replicaSet", replicaSet: 0 });
    expect(finish().failures[0]?.capacity?.fullUs).toBe(seconds(30));
  });
});

describe("the availability", () => {
  function valuesFor(...totals: [answered: number, failed: number][]) {
    const countsOf = (id: number) =>
      partly<RequestCounts>({
        totals: { of: `s${id}`, answered: totals[id]?.[0] ?? 0, failed: totals[id]?.[1] ?? 0 },
      });
    const requests = partly<Requests>({ services: [...totals.keys()], workloadsOf: () => [], countsOf });
    return valuesOf(
      new SuccessRates(partly<ClusterStore>({ service: serviceOf }), requests, () => {}, []).metrics(),
    );
  }

  it("is weighted by requests, and does not exist without any", () => {
    expect(valuesFor([90, 10], [150, 150], [0, 0])).toEqual({
      "availability cluster": 0.6,
      "availability s0": 0.9,
      "requestsLost s0": 10,
      "availability s1": 0.5,
      "requestsLost s1": 150,
      "requestsLost s2": 0,
    });
    expect(valuesFor([0, 0])).toEqual({ "requestsLost s0": 0 });
  });
});
