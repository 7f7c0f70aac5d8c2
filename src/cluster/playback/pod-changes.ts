/** Records the pods and their workloads. */
import { type PendingReasons, pendingReasonSet } from "../../base/metrics/pending-reasons.ts";
import {
  POD_PHASES,
  type PodPhase,
  type PodState,
  type Recording,
  replicasSubject,
} from "../../base/playback/recording.ts";
import { isTerminal, type PodSpec } from "../../kube/api/pods.ts";
import { podRequestsOf, roundedAmount } from "../../policies/framework/pod-requests.ts";
import { scalableWorkloads } from "../requests/workload-replicas.ts";
import type { PodRecord } from "../store/records.ts";
import type { ClusterStore } from "../store/store.ts";
import type { ApiChange } from "../store/writes.ts";
import type { ServingPods } from "../traffic/endpoints.ts";
import { ChangeWriter, DistinctValues, type RecordingClock } from "./change-writer.ts";

interface Scalable {
  readonly workload: string;
  readonly replicas: number;
}

export class PodChanges {
  readonly pods: ChangeWriter<PodState>;
  readonly replicas: ChangeWriter<number | null>;
  readonly workloads = new DistinctValues<string>();
  readonly #clock: RecordingClock;
  readonly #store: ClusterStore;
  readonly #clusterStores: readonly ClusterStore[];
  readonly #kubelets: ServingPods;
  readonly #phaseCodes: Readonly<Record<PodPhase, number>>;
  readonly #codesByMessage = new Map<string, number>();
  /** The code of each Pending pod's reason, once the scheduler has given one. */
  readonly #reasonCodes = new Map<number, number>();
  /** The number of pods that had been created when the recording ended. */
  #podCount = 0;

  /** `store` has the pods of all clusters. With one cluster, it is also the only one of `clusterStores`. */
  constructor(
    clock: RecordingClock,
    store: ClusterStore,
    clusterStores: readonly ClusterStore[],
    kubelets: ServingPods,
  ) {
    this.#clusterStores = clusterStores;
    this.#clock = clock;
    this.#store = store;
    this.#kubelets = kubelets;
    this.pods = new ChangeWriter<PodState>(clock, { phase: "gone" });
    this.replicas = new ChangeWriter<number | null>(clock, null);
    const codes = POD_PHASES.map((phase) => [phase, this.pods.codeOf({ phase })]);
    this.#phaseCodes = Object.fromEntries(codes) as Record<PodPhase, number>;
    store.listen((change) => {
      if ("pod" in change) this.#record(change.pod);
    });
    for (const [cluster, own] of clusterStores.entries())
      own.listen((change) => {
        const workload = scalableOf(own, change);
        if (workload !== undefined) this.#recordReplicas(workload, cluster);
      });
    kubelets.onServing((pod) => this.#record(pod));
  }

  start(): void {
    for (const pod of this.#store.livePods) this.#record(pod);
    for (const [cluster, own] of this.#clusterStores.entries())
      for (const workload of scalableWorkloads(own)) this.#recordReplicas(workload, cluster);
  }

  unschedulable(pod: PodRecord, filterMessage: string, { filters }: PendingReasons): void {
    let code = this.#codesByMessage.get(filterMessage);
    if (code === undefined) {
      const reasons = filters
        .map(({ nodes, ...reason }) => reason)
        .sort((a, b) => (a.reason < b.reason ? -1 : 1));
      code = this.pods.codeOf({ phase: "pending", reason: pendingReasonSet(reasons), reasons });
      this.#codesByMessage.set(filterMessage, code);
    }
    this.#reasonCodes.set(pod.id, code);
    this.#record(pod);
  }

  columns(resources: readonly string[], amounts: DistinctValues<readonly number[]>): Recording["pods"] {
    const pods = this.#store.pods.slice(0, this.#podCount);
    const known = new Map<PodSpec, number>();
    const requestsOf = ({ template: { spec } }: PodRecord): number => {
      let index = known.get(spec);
      if (index === undefined) {
        const { effective } = podRequestsOf(spec);
        index = amounts.indexOf(resources.map((name) => roundedAmount(effective, name)));
        known.set(spec, index);
      }
      return index;
    };
    return {
      name: pods.map(({ namespace, name }) => `${namespace}/${name}`),
      workload: pods.map(({ workload }) => this.workloads.indexOf(workload)),
      node: pods.map(({ node }) => node),
      requests: pods.map(requestsOf),
      ...(this.#clusterStores.length > 1 && { cluster: pods.map(({ cluster = 0 }) => cluster) }),
    };
  }

  #recordReplicas({ workload, replicas }: Scalable, cluster: number): void {
    const subject = replicasSubject(this.workloads.indexOf(workload), cluster, this.#clusterStores.length);
    this.replicas.set(subject, replicas);
  }

  #record(pod: PodRecord): void {
    if (this.#clock.truncatedSeconds !== null) return;
    this.#podCount = Math.max(this.#podCount, pod.id + 1);
    const phase = this.#phaseOf(pod);
    const reasonCode = phase === "pending" ? this.#reasonCodes.get(pod.id) : undefined;
    this.pods.setCode(pod.id, reasonCode ?? this.#phaseCodes[phase]);
  }

  #phaseOf(pod: PodRecord): PodPhase {
    if (pod.removed || isTerminal(pod)) return "gone";
    if (pod.node < 0) return "pending";
    if (pod.deletingUs >= 0) return "terminating";
    if (pod.ready) return this.#kubelets.isServing(pod) ? "ready" : "unresponsive";
    return pod.readyUs < 0 ? "starting" : "notReady";
  }
}

/** Returns the workload that has changed, if it has `spec.replicas`. */
function scalableOf(store: ClusterStore, change: ApiChange): Scalable | undefined {
  if (change.type === "replicaSet") {
    const replicaSet = store.replicaSet(change.replicaSet);
    return replicaSet.deployment < 0 ? replicaSet : undefined;
  }
  if (change.type !== "workload") return undefined;
  if (change.kind === "Deployment") return store.deployment(change.id);
  return change.kind === "StatefulSet" ? store.statefulSet(change.id) : undefined;
}
