/** Carries out the preemptions that the scheduler has decided on. */
import { gracePeriodUs } from "../../kube/api/pods.ts";
import { isAtLeast } from "../../kube/api/version.ts";
import type { Nominator } from "../../policies/framework/nominator.ts";
import type { PodInfo } from "../../policies/framework/pod-info.ts";
import type { ApiClient, ClusterCore } from "../core.ts";
import type { WaitingPod } from "./scheduling-queue.ts";

export class Preemptions {
  readonly #core: ClusterCore;
  readonly #client: ApiClient;
  readonly #activate: (preemptor: WaitingPod) => void;
  /** The preemptors that are held back until their last victim is seen to terminate, by that victim's id. */
  readonly #heldBack = new Map<number, WaitingPod[]>();

  constructor(core: ClusterCore, client: ApiClient, activate: (preemptor: WaitingPod) => void) {
    this.#core = core;
    this.#client = client;
    this.#activate = activate;
  }

  clear(): void {
    this.#heldBack.clear();
  }

  /**
   * Nominates the node for the preemptor, clears the nominations of lower-priority pods there, and evicts the
   * victims asynchronously. Each eviction sets the DisruptionTarget condition and then deletes the pod. As in
   * prepareCandidateAsync in preemption.go, all victims but one are evicted in parallel. The last one
   * follows, and its removal requeues the preemptor. Since v1.35, victims that are already terminating are left
   * alone, and the preemptor is held back until the last victim terminates. Before v1.35, it is an error if a victim
   * no longer exists when its condition is set, and the preemptor is then activated.
   */
  nominate(waiting: WaitingPod, node: number, chosen: readonly PodInfo[], nominator: Nominator): void {
    const { store, model } = this.#core;
    const hasExecutor = isAtLeast(model.kubernetesVersion, "1.35");
    const victims = hasExecutor ? chosen.filter(({ terminating }) => !terminating) : chosen;
    const { pod } = waiting;
    const keepsNominations = hasExecutor && victims.length === 0;
    for (const lower of keepsNominations ? [] : nominator.lowerPriorityOn(node, pod.shape.priority)) {
      nominator.denominate(lower);
      const { message, reasons } = store.pod(lower.id);
      this.#client.submit({ type: "podUnschedulable", pod: lower.id, message, reasons, nominatedNode: -1 });
    }
    nominator.nominate(pod, node);
    const last = victims.at(-1);
    let remaining = victims.length - 1;
    waiting.preempting = remaining > 0;
    let hasMissedVictim = false;
    const evictLast = (): void => {
      waiting.preempting =
        hasExecutor && last !== undefined && !last.terminating && !store.pod(last.id).removed;
      if (last === undefined) return;
      if (waiting.preempting) this.#heldBack.getOrInsert(last.id, []).push(waiting);
      this.evict(last, waiting, (wasGone) => {
        this.release(last.id);
        if (!hasExecutor && (wasGone || hasMissedVictim)) this.#activate(waiting);
      });
    };
    if (remaining <= 0) {
      evictLast();
      return;
    }
    for (const victim of victims.slice(0, -1)) {
      this.evict(victim, waiting, (wasGone) => {
        hasMissedVictim ||= wasGone;
        if (--remaining === 0) evictLast();
      });
    }
  }

  /** Lets the preemptors that were held back for this victim be tried again. */
  release(victim: number): void {
    if (this.#heldBack.size === 0) return;
    for (const waiting of this.#heldBack.get(victim) ?? []) waiting.preempting = false;
    this.#heldBack.delete(victim);
  }

  evict(victim: PodInfo, preemptor: WaitingPod, done: (wasGone: boolean) => void): void {
    const record = this.#core.store.pod(victim.id);
    this.#core.observer.evicting(record, {
      by: "scheduler",
      preemptor: preemptor.record.workload,
      priority: preemptor.pod.shape.priority,
      victimPriority: victim.shape.priority,
    });
    const graceUs = gracePeriodUs(record.template.spec);
    this.#client.submit(
      { type: "disruptionTarget", pod: victim.id, reason: "PreemptionByScheduler" },
      (outcome) => {
        this.#client.submit({ type: "deletePod", pod: victim.id, gracePeriodUs: graceUs }, () =>
          done(outcome === "notFound"),
        );
      },
    );
  }
}
