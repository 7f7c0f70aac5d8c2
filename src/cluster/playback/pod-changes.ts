/** Records the pods and their workloads. */
import { type PendingReasons, pendingReasonSet } from "../../base/metrics/pending-reasons.js";
import { POD_PHASES, type PodPhase, type PodState, type Recording } from "../../base/playback/recording.js";
import { isTerminal, type PodSpec } from "../../kube/api/pods.js";
import { podRequestsOf, roundedAmount } from "../../policies/framework/pod-requests.js";
import { scalableWorkloads } from "../requests/workload-replicas.js";
import type { PodRecord } from "../store/records.js";
import type { ClusterStore } from "../store/store.js";
import type { ApiChange } from "../store/writes.js";
import type { ServingPods } from "../traffic/endpoints.js";
import { ChangeWriter, DistinctValues, type RecordingClock } from "./change-writer.js";

export class PodChanges {
  readonly pods: ChangeWriter<PodState>;
  readonly replicas: ChangeWriter<number | null>;
  readonly workloads = new DistinctValues<string>();
  readonly #clock: RecordingClock;
  readonly #store: ClusterStore;
  readonly #kubelets: ServingPods;
  readonly #phaseCodes: Readonly<Record<PodPhase, number>>;
  readonly #codesByMessage = new Map<string, number>();
  /** The code of each Pending pod's reason, once the scheduler has given one. */
  readonly #reasonCodes = new Map<number, number>();
  /** The number of pods that had been created when the recording ended. */
  #podCount = 0;

  constructor(clock: RecordingClock, store: ClusterStore, kubelets: ServingPods) {
    this.#clock = clock;
    this.#store = store;
    this.#kubelets = kubelets;
    this.pods = new ChangeWriter<PodState>(clock, { phase: "gone" });
    this.replicas = new ChangeWriter<number | null>(clock, null);
    const codes = POD_PHASES.map((phase) => [phase, this.pods.codeOf({ phase })]);
    this.#phaseCodes = Object.fromEntries(codes) as Record<PodPhase, number>;
    store.listen((change) => this.#onChange(change));
    kubelets.onServing((pod) => this.#record(pod));
  }

  start(): void {
    for (const pod of this.#store.livePods) this.#record(pod);
    for (const workload of scalableWorkloads(this.#store)) this.#recordReplicas(workload);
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
    };
  }

  #onChange(change: ApiChange): void {
    if ("pod" in change) this.#record(change.pod);
    else if (change.type === "replicaSet") {
      const replicaSet = this.#store.replicaSet(change.replicaSet);
      if (replicaSet.deployment < 0) this.#recordReplicas(replicaSet);
    } else if (change.type === "workload") {
      if (change.kind === "Deployment") this.#recordReplicas(this.#store.deployment(change.id));
      if (change.kind === "StatefulSet") this.#recordReplicas(this.#store.statefulSet(change.id));
    }
  }

  #recordReplicas({ workload, replicas }: { readonly workload: string; readonly replicas: number }): void {
    this.replicas.set(this.workloads.indexOf(workload), replicas);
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
