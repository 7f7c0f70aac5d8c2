/** Turns the reports of admission, the scheduler and the kubelets into the waits of pods. */
import type { PendingReasons } from "../../base/metrics/pending-reasons.ts";
import type { PodProblem } from "../../base/metrics/state-facts.ts";
import type { WaitReason } from "../../base/metrics/wait-reasons.ts";
import type { Micros } from "../../base/units/time.ts";
import { isTerminating } from "../controllers/pods.ts";
import type { Model } from "../model/model.ts";
import type { PodTransition } from "../observer.ts";
import type { PodOwner, PodRecord } from "../store/records.ts";
import type { ClusterStore } from "../store/store.ts";
import type { NewPod } from "../store/writes.ts";
import { EVICTIONS, type PodProblems } from "./pod-problems.ts";
import type { WaitLog } from "./wait-log.ts";

/** The reasons for which a pod was last rejected, and the time of its first rejection. */
export interface Rejection {
  readonly reasons: PendingReasons;
  readonly fromUs: Micros;
}

export class PodWaits {
  readonly rejections = new Map<PodRecord, Rejection>();
  /** The workloads with a rollout. Only a rollout needs the ordinary waits for the scheduler or for a lost node. */
  readonly #watched = new Set<string>();
  readonly #inBackOff = new Set<PodRecord>();
  readonly #model: Model;
  readonly #store: ClusterStore;
  readonly #problems: PodProblems;
  readonly #log: WaitLog;

  constructor(model: Model, store: ClusterStore, problems: PodProblems, log: WaitLog) {
    this.#model = model;
    this.#store = store;
    this.#problems = problems;
    this.#log = log;
  }

  watch(workload: string, pods: readonly PodRecord[], now: Micros): void {
    this.#watched.add(workload);
    for (const pod of pods) this.#update(pod, now);
  }

  /** The wait includes the back-off of the pod's controller, until that creates a pod or needs none. */
  refused(pod: NewPod, reason: WaitReason, now: Micros): void {
    const who = { of: pod.workload, part: "creation" } as const;
    if (isReplica(pod)) this.#log.report(creatorOf(pod.owner), { who, reason }, now);
  }

  replicaSetChanged(id: number, now: Micros): void {
    const { status, replicas } = this.#store.replicaSet(id);
    if (status.replicas >= replicas) this.#log.report(creatorOf({ kind: "ReplicaSet", id }), undefined, now);
  }

  rejected(pod: PodRecord, reasons: PendingReasons, now: Micros): void {
    this.rejections.set(pod, { reasons, fromUs: this.rejections.get(pod)?.fromUs ?? now });
    this.#update(pod, now);
  }

  backsOff(pod: PodRecord, now: Micros): void {
    if (isReplica(pod)) this.#inBackOff.add(pod);
    this.#update(pod, now);
  }

  failed(pod: PodRecord, problem: PodProblem, now: Micros): void {
    if (isReplica(pod) && EVICTIONS.includes(problem.kind)) {
      const who = { of: pod.workload, part: "pods", revision: pod.revision } as const;
      this.#log.report(slotOf(pod), { who, reason: { kind: "evicted", problem } }, now);
    }
    this.#update(pod, now);
  }

  changed(transition: PodTransition, pod: PodRecord, now: Micros): void {
    if (!isReplica(pod)) return;
    if (transition === "started" || transition === "removed") this.#inBackOff.delete(pod);
    if (transition === "created") this.#log.report(creatorOf(pod.owner), undefined, now);
    if (transition === "ready") this.#log.report(slotOf(pod), undefined, now);
    this.#update(pod, now);
  }

  nodeChanged(node: number, now: Micros): void {
    for (const pod of this.#store.node(node).pods) this.#update(pod, now);
  }

  #update(pod: PodRecord, now: Micros): void {
    if (!isReplica(pod)) return;
    const { id, workload: of, revision } = pod;
    const reason = pod.endedUs < 0 ? this.#reasonOf(pod) : undefined;
    const part = isTerminating(pod) ? "termination" : "pods";
    this.#log.report(id, reason && { who: { of, part, revision }, reason }, now);
  }

  #reasonOf(pod: PodRecord): WaitReason | undefined {
    const isWatched = this.#watched.has(pod.workload);
    if (pod.node >= 0 && this.#store.node(pod.node).ready !== "True") {
      const node = this.#model.topology.nodes[pod.node]?.name ?? "";
      return isWatched ? { kind: "lostNode", node } : undefined;
    }
    if (isTerminating(pod)) return undefined;
    if (pod.node < 0) {
      const pending = this.rejections.get(pod)?.reasons;
      if (pending !== undefined) return { kind: "unschedulable", pending };
      return isWatched ? { kind: "notAttempted" } : undefined;
    }
    if (this.#inBackOff.has(pod)) return { kind: "backOff", problem: this.#problems.latestOf(pod) };
    const problem = this.#problems.whyUnready(pod);
    return problem && { kind: "unready", problem };
  }
}

/** Jobs and arriving pods are a queue of work. Their waits are metrics, and would make the log as long as the queue. */
function isReplica({ owner }: Pick<PodRecord, "owner">): boolean {
  return owner.kind !== "Job" && owner.kind !== "None";
}

/** Identifies what a pod has in common with its replacement. */
function slotOf({ workload, owner, ordinal }: PodRecord): string {
  return owner.kind === "ReplicaSet" ? workload : `${workload}/${ordinal}`;
}

function creatorOf(owner: PodOwner): string {
  return owner.kind === "None" ? "" : `${owner.kind}/${owner.id}`;
}
