/**
 * Rebuilds a recorded cluster as a scenario, with its nodes, workloads and pod placement, flags, fake
 * kubelets, injected failures, and the latency of the recording machine.
 */

import { MILLISECOND, SECOND } from "../../../src/base/units/time.ts";
import type { FailureModel } from "../../../src/cluster/model/failures.ts";
import type { Model, PolicyModel } from "../../../src/cluster/model/model.ts";
import { loadScenario } from "../../../src/scenario/compile/compile.ts";
import { flagFields, schedulerFields } from "./flags.ts";
import { IDLE_PER_NODE_MS } from "./passes.ts";
import { type Recording, UnusableRecording } from "./recording.ts";
import { initialPods, ownedWorkloads } from "./workload-objects.ts";

/** The name of the in-memory scenario, which refers to no other files. */
const FILE = "recording.yaml";
const REGION = "r1";

/**
 * The latencies of the recording machine (two cores, shared with another job), fitted to the short steps in
 * the single-crash recordings. A request takes 18 ± 7 ms, and a watch event arrives after 3 ± 1.4 ms.
 */
export const MACHINE = {
  request: { gamma: { shape: 6, scale: "3ms" } },
  watch: { gamma: { shape: 4, scale: "700us" } },
  fsync: { logNormal: { median: "500us", p99: "5ms" } },
};

/**
 * The latencies of the recording machine when it was nearly idle. It then replaced a pod within 9 to 34 ms.
 */
const IDLE_MACHINE = {
  request: { gamma: { shape: 6, scale: "1ms" } },
  sync: { logNormal: { median: "2ms", p99: "10ms" } },
};
const IDLE_LOAD = 0.5;

/**
 * How many API requests the recording machine handles concurrently before they slow each other down. It is
 * fitted to the recordings of zone failures.
 */
const MACHINE_PARALLEL_REQUESTS = 6;

export interface Rebuilt {
  readonly model: Model;
  readonly policy: PolicyModel;
}

/**
 * Builds the simulation model of a recorded cluster. Throws {@link UnusableRecording} if the recording uses
 * something that is not modelled.
 */
export function rebuild(recording: Recording, seed: string): Rebuilt {
  const { model, policy } = compileRecorded(scenarioOf(recording, seed));
  return { model: { ...model, failures: failuresOf(recording, model) }, policy };
}

/** Compiles a scenario built from a recording and applies the recording machine's concurrency limit. */
export function compileRecorded(scenario: object): Rebuilt {
  const text = JSON.stringify(scenario);
  const { compiled, problems } = loadScenario(FILE, {
    readFile: (path) => (path === FILE ? text : undefined),
    list: () => undefined,
  });
  const policy = compiled?.policies[0];
  if (compiled === undefined || policy === undefined) {
    const found = problems.list().map((problem) => `${problem.path}: ${problem.message}`);
    throw new UnusableRecording(`the recorded cluster is not a valid scenario: ${found.join("; ")}`);
  }
  const { controlPlane } = compiled.model;
  const apiServers = { ...controlPlane.apiServers, parallelRequests: MACHINE_PARALLEL_REQUESTS };
  return { model: { ...compiled.model, controlPlane: { ...controlPlane, apiServers } }, policy };
}

function scenarioOf(recording: Recording, seed: string): object {
  const nodes = nodeNames(recording);
  const zones = [...recording.zones.keys()];
  const [first = ""] = zones;
  const isIdle = recording.loadMax < IDLE_LOAD;
  const restart = `${recording.supervisorRestartMs ?? 0}ms`;
  return {
    apiVersion: "seatrial.dev/v1alpha1",
    kind: "Scenario",
    metadata: { name: recording.name },
    spec: {
      seed,
      horizon: `${Math.ceil(recording.endMs)}ms`,
      topology: {
        latency: { withinCentre: "10us", sameSite: "10us", otherSite: "10us" },
      },
      workload: { objects: [...nodes.map((name) => nodeObject(name)), ...workloadObjects(recording)] },
      controlPlane: {
        etcd: { members: { [first]: 1 }, fsync: MACHINE.fsync },
        apiServers: { [first]: 1 },
        apiServer: { request: isIdle ? IDLE_MACHINE.request : MACHINE.request, watch: MACHINE.watch },
        controllerManager: {
          instances: instancesIn(zones, recording.instances.controllerManager),
          restart,
          ...(isIdle ? { sync: IDLE_MACHINE.sync } : {}),
          monitorPassPerNode: `${IDLE_PER_NODE_MS}ms`,
          ...flagFields(recording),
        },
        scheduler: {
          instances: instancesIn(zones, recording.instances.scheduler),
          restart,
          ...schedulerFields(recording.schedulerFlags),
        },
      },
      kubelet: {
        sandbox: "0s",
        imagePull: "0s",
        container: `${recording.startDelayMs}ms`,
        relist: "0s",
        readiness: "0s",
        termination: `${recording.terminationMs}ms`,
        boot: "0s",
      },
    },
  };
}

/**
 * Returns one zone for each instance of a control plane component. In the recording, all instances ran on one
 * machine. The model puts them in separate zones, 10 µs apart, so that a failure can target just one.
 */
function instancesIn(zones: readonly string[], count: number): readonly string[] {
  if (count > zones.length)
    throw new UnusableRecording(`expected at least ${count} zones for ${count} processes`);
  return zones.slice(0, count);
}

export function nodeNames(recording: Pick<Recording, "zones">): string[] {
  return [...recording.zones].flatMap(([zone, count]) =>
    Array.from({ length: count }, (_, n) => `${zone}-${String(n).padStart(2, "0")}`),
  );
}

export interface RecordedNode {
  readonly zone?: string;
  readonly cpu?: string;
  readonly taints?: readonly object[];
}

/** Builds a recorded node. By default it has 8 CPUs and 32 GiB, and its zone is the prefix of its name. */
export function nodeObject(name: string, given: RecordedNode = {}): object {
  return {
    apiVersion: "v1",
    kind: "Node",
    metadata: {
      name,
      labels: {
        "kubernetes.io/hostname": name,
        "topology.kubernetes.io/region": REGION,
        "topology.kubernetes.io/zone": given.zone ?? name.slice(0, name.lastIndexOf("-")),
      },
    },
    spec: { taints: given.taints ?? [] },
    status: { allocatable: { cpu: given.cpu ?? "8", memory: "32Gi", pods: "110" } },
  };
}

/** Returns the workloads with each pod on its node, as they were before the first injected action. */
function workloadObjects(recording: Recording): object[] {
  const { timeline, crashes, actions, replicas, tolerationSeconds, strategy } = recording;
  const [first] = [...crashes, ...actions].sort((a, b) => a.ms - b.ms);
  const pods = initialPods(timeline, first?.ms ?? Number.POSITIVE_INFINITY, boundTo);
  // Collect the Deployments that the recording scales later (action "to"). They start with one pod.
  const scaled = new Set(actions.filter(({ what }) => what === "to").map(({ name }) => name));
  return ownedWorkloads(pods, { replicas, tolerationSeconds, strategy, others: [...scaled] });
}

function boundTo(detail: unknown): string {
  if (typeof detail === "string") return detail;
  if (typeof detail === "object" && detail !== null && "node" in detail) return String(detail.node);
  throw new UnusableRecording("expected a bound pod to name its node");
}

/**
 * Converts the recorded node crashes to failures in the model. A crash after which the kubelet resumes
 * without restarting becomes a network partition, and any other crash becomes a power failure.
 */
function failuresOf(recording: Recording, model: Model): FailureModel[] {
  const ids = new Map(model.topology.nodes.map((node) => [node.name, node.id]));
  return recording.crashes.map((crash, index): FailureModel => {
    const node = ids.get(crash.node);
    if (node === undefined) throw new UnusableRecording(`no zone has a node ${crash.node}`);
    const recovery = recording.recoveries.find(({ node, ms }) => node === crash.node && ms > crash.ms);
    const again = recording.crashes.find(({ node, ms }) => node === crash.node && ms > crash.ms);
    const returns = recovery !== undefined && (again === undefined || recovery.ms < again.ms);
    return {
      name: `${crash.node}-${index}`,
      kind: returns && recovery.mode === "partition-heal" ? "isolate" : "power",
      targets: [{ kind: "node", node }],
      occurrence: { kind: "at", timesUs: [Math.round(crash.ms * MILLISECOND)] },
      ...(returns
        ? { repairUs: { kind: "constant", value: Math.round((recovery.ms - crash.ms) * MILLISECOND) } }
        : {}),
    };
  });
}

/** Returns how long to simulate: the duration of the recording plus one second. */
export function horizonUs(recording: Recording): number {
  return Math.ceil(recording.endMs * MILLISECOND) + SECOND;
}
