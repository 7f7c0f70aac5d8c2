/**
 * The pod garbage collector (pkg/controller/podgc). Every 20 s it force-deletes:
 * - terminating pods on nodes that are not Ready and have the out-of-service taint,
 * - pods whose Node has been missing for 40 s,
 * - the oldest terminated pods above a threshold.
 *
 * Unbound terminating pods need no collection, because the store removes them as soon as they are deleted.
 */

import { type Micros, SECOND } from "../../base/units/time.ts";
import type { IdleTimer } from "../../engine/idle-timers.ts";
import { isTerminal } from "../../kube/api/pods.ts";
import { TAINT_OUT_OF_SERVICE } from "../../kube/api/well-known.ts";
import type { ApiClient, ClusterCore, Controller } from "../core.ts";
import type { NodeRecord, PodRecord } from "../store/records.ts";
import type { ApiChange, ApiWrite } from "../store/writes.ts";

/** The default of kube-controller-manager's --terminated-pod-gc-threshold. */
const TERMINATED_MAX = 12_500;
/**
 * How long a Node must have been missing before its pods are deleted (quarantineTime). It counts from the
 * first garbage collection round that finds the Node missing.
 */
const QUARANTINE_US = 40 * SECOND;

export class PodGc implements Controller {
  readonly name = "pod-garbage-collector-controller";
  readonly #core: ClusterCore;
  readonly #client: ApiClient;
  /**
   * The ids of the pods whose deletion is in progress. An id leaves the set when the deletion succeeds or
   * fails, so that the next garbage collection round can retry a failed one.
   */
  readonly #pending = new Set<number>();
  /** Terminated pods that still exist. */
  readonly #ended = new Set<PodRecord>();
  /** For each deleted Node, the time at which the garbage collector first found it missing. */
  readonly #missingSinceUs = new Map<number, Micros>();
  /**
   * Caches the nodes that the garbage collector has to check, mainly deleted and out-of-service ones. It is
   * reset to undefined when a Node is removed or its taints change.
   */
  #nodesToCheck: readonly NodeRecord[] | undefined;
  #centre = -1;
  #generation = 0;

  constructor(core: ClusterCore) {
    const { clientQps, clientBurst } = core.model.controlPlane.controllerManager;
    this.#core = core;
    this.#client = core.api.client(this.name, () => this.#centre, clientQps, clientBurst);
    // It never runs under an ideal control plane.
    if (core.model.controlPlane.mode === "ideal") return;
    for (const pod of core.store.livePods) if (isTerminal(pod)) this.#ended.add(pod);
    core.store.listen((change) => {
      if (change.type === "podStatus" && isTerminal(change.pod)) this.#ended.add(change.pod);
      else if (change.type === "podRemoved") this.#ended.delete(change.pod);
      else if (change.type === "nodeRemoved" || change.type === "nodeTaints") this.#nodesToCheck = undefined;
    });
  }

  readonly handlers = {
    "pod-gc": (_: number, generation: number) => {
      if (generation === this.#generation) this.#round();
    },
  };

  readonly idleHandlers = {
    "pod-gc": (_: number, generation: number): IdleTimer | undefined => {
      if (generation !== this.#generation || this.#hasWork()) return undefined;
      const { podGcPeriodUs } = this.#core.model.controlPlane.controllerManager;
      return { skip: () => podGcPeriodUs, resume: (atUs) => this.#roundAt(atUs) };
    },
  };

  start(centre: number): void {
    this.stop();
    this.#centre = centre;
    this.#roundAt(this.#core.sim.now);
  }

  stop(): void {
    this.#generation++;
    this.#centre = -1;
    this.#pending.clear();
    this.#missingSinceUs.clear();
    this.#client.reset();
  }

  /** The garbage collector runs only on its timer, so it ignores changes to API objects. */
  onChange(_: ApiChange): void {}

  #round(): void {
    const { sim, model } = this.#core;
    for (const node of this.#nodes()) {
      if (!node.exists && this.#isOverdue(node))
        for (const pod of node.pods) this.#collect(pod, "DeletionByPodGC");
      else if (node.exists && this.#missingSinceUs.size > 0) this.#missingSinceUs.delete(node.id);
      for (const pod of terminatingOutOfService(node)) this.#collect(pod);
    }
    this.#collectTerminated();
    this.#roundAt(sim.now + model.controlPlane.controllerManager.podGcPeriodUs);
  }

  #roundAt(atUs: Micros): void {
    const { sim } = this.#core;
    sim.schedule(atUs, sim.kinds["pod-gc"], 0, this.#generation);
  }

  /** Whether a round would collect a pod, or start, check or end the quarantine of a Node. */
  #hasWork(): boolean {
    const hasWorkOn = (node: NodeRecord): boolean =>
      (node.exists ? this.#missingSinceUs.has(node.id) : node.pods.size > 0) ||
      terminatingOutOfService(node).length > 0;
    return this.#nodes().some(hasWorkOn) || this.#ended.size > TERMINATED_MAX;
  }

  #nodes(): readonly NodeRecord[] {
    this.#nodesToCheck ??= this.#core.store.nodes.filter(
      (node) => !node.exists || this.#missingSinceUs.has(node.id) || isOutOfService(node),
    );
    return this.#nodesToCheck;
  }

  #isOverdue({ id, pods }: NodeRecord): boolean {
    if (pods.size === 0) return false;
    const { now } = this.#core.sim;
    const sinceUs = this.#missingSinceUs.getOrInsert(id, now);
    return now - sinceUs >= QUARANTINE_US;
  }

  #collectTerminated(): void {
    const surplus = this.#ended.size - TERMINATED_MAX;
    if (surplus <= 0) return;
    const oldestFirst = [...this.#ended].sort((a, b) => a.id - b.id);
    for (const pod of oldestFirst.slice(0, surplus)) this.#collect(pod);
  }

  /** Removes a pod, after marking it Failed if it has not terminated. Only gcOrphaned gives a reason. */
  #collect(pod: PodRecord, disruptionReason = ""): void {
    if (this.#pending.has(pod.id)) return;
    this.#pending.add(pod.id);
    const remove: ApiWrite = { type: "removePod", pod: pod.id };
    const finish = (): void => this.#client.submit(remove, () => this.#pending.delete(pod.id));
    if (isTerminal(pod)) {
      finish();
      return;
    }
    this.#client.submit(
      { type: "podStatus", pod: pod.id, phase: "Failed", ready: false, byPodGc: true, disruptionReason },
      (outcome) => {
        if (outcome === "ok") finish();
        else this.#pending.delete(pod.id);
      },
    );
  }
}

/** Returns the node's terminating pods if it is not Ready and has the out-of-service taint. */
function terminatingOutOfService(node: NodeRecord): PodRecord[] {
  if (node.ready === "True" || !isOutOfService(node)) return [];
  return [...node.pods].filter((pod) => pod.deletingUs >= 0);
}

function isOutOfService({ taints }: NodeRecord): boolean {
  return taints.some(({ key }) => key === TAINT_OUT_OF_SERVICE);
}
