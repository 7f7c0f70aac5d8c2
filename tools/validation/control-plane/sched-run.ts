/**
 * Rebuilds and simulates a recording of scheduler timing. The recording shows which pods fitted on which
 * nodes but not their sizes, so the sizes here are chosen to give the same fits.
 */

import { MILLISECOND, SECOND } from "../../../src/base/units/time.ts";
import { Cluster } from "../../../src/cluster/cluster.ts";
import type { ApiClient } from "../../../src/cluster/core.ts";
import type { PodRecord } from "../../../src/cluster/store/records.ts";
import type { ApiWrite } from "../../../src/cluster/store/writes.ts";
import { RandomStreams } from "../../../src/engine/random.ts";
import { registryWith } from "../../../src/policies/registry.ts";
import { flagFields } from "./flags.ts";
import { compileRecorded, MACHINE, nodeNames, nodeObject, type Rebuilt } from "./rebuild.ts";
import { type TimelineRow, UnusableRecording } from "./recording.ts";
import { type JoiningNode, type SchedRecording, waitingFor } from "./sched-recording.ts";
import { watchRows } from "./watcher.ts";

const ZONE_CPU = 8;
/** The CPU request of a "big" pod, which exceeds the `ZONE_CPU` cores of each initial node. */
const BIG_CPU = 9;
const LOW_CPU = 9;
const PREEMPTED_NODES = "pre-";
/** The delay on the recording machine from sending a request until the watching client sees the change. */
const OBSERVATION_DELAY_MS = 20;
const MARGIN_US = 10 * SECOND;
const REMOVED = { key: "removed", value: "", effect: "NoSchedule" } as const;

/** The observations of one run. */
export interface SchedRun {
  readonly rows: readonly TimelineRow[];
  /** The times of each pod's scheduling attempts. */
  readonly attemptsMs: ReadonlyMap<string, readonly number[]>;
  readonly attempts: readonly { readonly ms: number; readonly name: string }[];
}

export function rebuildSched(recording: SchedRecording, seed: string): Rebuilt {
  const rebuilt = compileRecorded(scenarioOf(recording, seed));
  const { model } = rebuilt;
  const added = new Map(recording.nodes.map((node) => [node.name, node.addedMs]));
  const nodes = model.topology.nodes.map((node) => {
    const addedMs = added.get(node.name);
    return addedMs === undefined ? node : { ...node, joinsAtUs: Math.round(addedMs * MILLISECOND) };
  });
  const { scheduler } = model.controlPlane;
  const leaderElection = { ...scheduler.leaderElection, restartUs: { kind: "constant", value: 0 } as const };
  return {
    ...rebuilt,
    model: {
      ...model,
      topology: { ...model.topology, nodes },
      controlPlane: { ...model.controlPlane, scheduler: { ...scheduler, leaderElection } },
    },
  };
}

function scenarioOf(recording: SchedRecording, seed: string): object {
  const [first = ""] = recording.zones.keys();
  const joining = recording.nodes.map((node) =>
    nodeObject(node.name, {
      zone: first,
      cpu: String(cpuOf(recording, node)),
      taints: node.taints.map((key) => ({ key, effect: "NoSchedule" })),
    }),
  );
  return {
    apiVersion: "seatrial.dev/v1alpha1",
    kind: "Scenario",
    metadata: { name: recording.name },
    spec: {
      seed,
      horizon: `${Math.ceil(recording.endMs + MARGIN_US / MILLISECOND)}ms`,
      topology: { latency: { withinCentre: "10us", sameSite: "10us", otherSite: "10us" } },
      workload: {
        objects: [
          ...nodeNames(recording).map((name) => nodeObject(name)),
          ...joining,
          ...templates(recording),
          ...backlogPods(recording),
        ],
      },
      controlPlane: {
        etcd: { members: { [first]: 1 }, fsync: MACHINE.fsync },
        apiServers: { [first]: 1 },
        apiServer: { request: MACHINE.request, watch: MACHINE.watch },
        controllerManager: { instances: [first], ...flagFields(recording) },
        scheduler: { instances: [first] },
      },
      kubelet: {
        sandbox: "0s",
        imagePull: "0s",
        container: `${recording.startDelayMs}ms`,
        relist: "0s",
        readiness: "0s",
        termination: `${Math.max(recording.terminationMs, recording.victimsEndMs)}ms`,
        boot: "0s",
      },
    },
  };
}

/**
 * Returns the CPU request of a high-priority pod. It needs a whole node, so that it must preempt all the
 * low-priority pods there.
 */
function highCpu({ pods, nodes }: SchedRecording): number {
  const low = pods.filter(({ kind }) => kind === "low").length;
  const full = nodes.filter(({ name }) => name.startsWith(PREEMPTED_NODES)).length;
  return LOW_CPU * Math.max(1, Math.floor(low / Math.max(1, full)));
}

/**
 * Returns the CPU cores of a node that joins during the recording. The node exactly fits one preemptor, or
 * the large pods that are waiting for it. If no pod is waiting, it has the default size.
 */
function cpuOf(recording: SchedRecording, node: JoiningNode): number {
  if (node.name.startsWith(PREEMPTED_NODES)) return highCpu(recording);
  return Math.max(ZONE_CPU, BIG_CPU * waitingFor(recording, node).length);
}

/**
 * Returns the pod templates for the scripted pods, defined as Deployments with no replicas. Only the
 * Deployment `dep` is scaled up.
 */
function templates(recording: SchedRecording): object[] {
  const graceSeconds = Math.ceil(recording.terminationMs / 1000);
  const lowGraceSeconds = Math.ceil(recording.victimsEndMs / 1000);
  return [
    deployment("dep", { cpu: "100m", graceSeconds }),
    deployment("small", { cpu: "100m", graceSeconds }),
    deployment("gated", { cpu: "100m", graceSeconds, gates: [{ name: "example.com/hold" }] }),
    deployment("big", { cpu: String(BIG_CPU), graceSeconds }),
    deployment("low", { cpu: String(LOW_CPU), graceSeconds: lowGraceSeconds }),
    deployment("high", { cpu: String(highCpu(recording)), graceSeconds, priorityClassName: "high" }),
    { apiVersion: "scheduling.k8s.io/v1", kind: "PriorityClass", metadata: { name: "high" }, value: 1000 },
  ];
}

/**
 * Returns the pods that are pending when the scheduler becomes leader. The real scheduler takes them in
 * unpredictable hash map order, so each unschedulable pod is put at the position that it had in the
 * recording.
 */
function backlogPods({ backlog, terminationMs }: SchedRecording): object[] {
  if (backlog === undefined) return [];
  const graceSeconds = Math.ceil(terminationMs / 1000);
  const unschedulableAt = new Map(backlog.unschedulable.map(({ name, attempt }) => [attempt, name]));
  return Array.from({ length: backlog.pods + backlog.unschedulable.length }, (_, n) => {
    const unschedulableName = unschedulableAt.get(n + 1);
    const cpu = unschedulableName === undefined ? "100m" : String(BIG_CPU);
    return {
      apiVersion: "v1",
      kind: "Pod",
      metadata: { name: unschedulableName ?? `b0-${n}` },
      spec: podSpec("small", { cpu, graceSeconds }),
    };
  });
}

interface PodOptions {
  readonly cpu: string;
  readonly graceSeconds: number;
  readonly priorityClassName?: string;
  readonly gates?: readonly object[];
}

function deployment(name: string, options: PodOptions): object {
  const labels = { app: name };
  const template = { metadata: { labels }, spec: podSpec(name, options) };
  return {
    apiVersion: "apps/v1",
    kind: "Deployment",
    metadata: { name },
    spec: { replicas: 0, selector: { matchLabels: labels }, template },
  };
}

function podSpec(name: string, { cpu, graceSeconds, priorityClassName, gates }: PodOptions): object {
  return {
    terminationGracePeriodSeconds: graceSeconds,
    ...(priorityClassName === undefined ? {} : { priorityClassName }),
    ...(gates === undefined ? {} : { schedulingGates: gates }),
    containers: [{ name, image: name, resources: { requests: { cpu } } }],
  };
}

interface Step {
  readonly ms: number;
  run(user: User): void;
}

/** Simulates the model of the recorded cluster once, with the random numbers of the given replication. */
export function simulateSched(
  recording: SchedRecording,
  { model, policy }: Rebuilt,
  replication: number,
): SchedRun {
  const streams = new RandomStreams(`${model.seed}/${replication}`);
  const cluster = new Cluster(model, policy, registryWith(), streams, {});
  const rows = watchRows(cluster);
  const nowMs = (): number => cluster.sim.now / MILLISECOND;
  const attempts: { ms: number; name: string }[] = [];
  cluster.scheduler.onAttempt = (pod) => attempts.push({ ms: nowMs(), name: pod.name });
  cluster.start();
  if (recording.backlog !== undefined) cluster.schedulerElection.crash(0);
  const user = new User(cluster);
  for (const step of scriptOf(recording)) {
    cluster.sim.run(Math.round(step.ms * MILLISECOND));
    step.run(user);
  }
  // Run past the end of the recording, because the scheduler's last steps may take slightly longer in the
  // simulation.
  cluster.sim.run(Math.round(recording.endMs * MILLISECOND) + MARGIN_US);
  return { rows, attempts, attemptsMs: byPod(attempts) };
}

function byPod(attempts: readonly { ms: number; name: string }[]): Map<string, number[]> {
  const times = new Map<string, number[]>();
  for (const { ms, name } of attempts) {
    times.getOrInsert(name, []).push(ms);
  }
  return times;
}

/** Returns the recorded actions in time order. */
function scriptOf(recording: SchedRecording): Step[] {
  const steps: Step[] = [];
  const at = (ms: number, run: Step["run"]): void => {
    steps.push({ ms: Math.max(0, ms), run });
  };
  const { deployment, gatesRemovedMs, backlog } = recording;
  for (const { name, createdMs, deletedMs } of recording.bursts) {
    for (const [n, ms] of createdMs.entries()) {
      at(ms - OBSERVATION_DELAY_MS, (user) => user.create(`${name}-${n}`, "small"));
    }
    if (deletedMs !== undefined) at(deletedMs, (user) => user.deleteAll(`${name}-`));
  }
  if (deployment !== undefined) {
    at(deployment.scaledMs, (user) => user.scale("dep", deployment.replicas));
    const after = deployment.createdMs.at(-1) ?? deployment.scaledMs;
    at(after + recording.startDelayMs + SECOND / MILLISECOND, (user) => user.scale("dep", 0));
  }
  if (backlog === undefined) {
    for (const { name, kind, createdMs } of recording.pods) {
      at(createdMs - OBSERVATION_DELAY_MS, (user) => user.create(name, kind));
    }
  } else at(backlog.leadMs, (user) => user.startScheduler());
  if (gatesRemovedMs !== undefined) at(gatesRemovedMs, (user) => user.removeGates());
  for (const { name, removedMs } of recording.nodes) {
    if (removedMs !== undefined) at(removedMs, (user) => user.empty(name));
  }
  return steps.sort((a, b) => a.ms - b.ms);
}

/** The API client that performs the scripted actions. */
class User {
  readonly #cluster: Cluster;
  readonly #client: ApiClient;

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
    this.#client = cluster.api.client("script", () => 0, 0, 0);
  }

  create(name: string, kind: string): void {
    const { template } = this.#deployment(kind);
    this.#client.submit({
      type: "createPod",
      pod: {
        namespace: "default",
        name,
        workload: `pod/default/${name}`,
        template,
        owner: { kind: "None" },
        ordinal: 0,
        incarnation: 0,
        revision: 0,
        onlyNode: -1,
        durationUs: Number.POSITIVE_INFINITY,
      },
    });
  }

  scale(name: string, replicas: number): void {
    this.#client.submit({ type: "scale", kind: "Deployment", id: this.#deployment(name).id, replicas });
  }

  removeGates(): void {
    for (const pod of this.#livePods()) {
      if (pod.template.spec.schedulingGates.length > 0)
        this.#client.submit({ type: "removeGates", pod: pod.id });
    }
  }

  deleteAll(prefix: string): void {
    for (const pod of this.#livePods()) if (pod.name.startsWith(prefix)) this.#delete(pod);
  }

  /**
   * Emulates the removal of a node: taints it so that no pod can be scheduled there, and removes its pods.
   */
  empty(name: string): void {
    const id = this.#cluster.core.model.topology.nodes.find((node) => node.name === name)?.id;
    if (id === undefined) return;
    this.#client.submit({ type: "nodeTaints", node: id, add: [REMOVED], remove: [] });
    for (const pod of this.#cluster.store.node(id).pods)
      this.#client.submit({ type: "removePod", pod: pod.id });
  }

  startScheduler(): void {
    this.#cluster.schedulerElection.restart(0);
  }

  #delete(pod: PodRecord): void {
    const gracePeriodUs = pod.template.spec.terminationGracePeriodSeconds * SECOND;
    const operation: ApiWrite = { type: "deletePod", pod: pod.id, gracePeriodUs };
    this.#client.submit(operation);
  }

  #livePods(): PodRecord[] {
    return [...this.#cluster.store.livePods];
  }

  #deployment(name: string) {
    const found = this.#cluster.store.deployments.find((one) => one.name === name);
    if (found === undefined) throw new UnusableRecording(`no pod template is named "${name}"`);
    return found;
  }
}
