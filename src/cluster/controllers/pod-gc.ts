/**
 * The pod garbage collector (pkg/controller/podgc): each 20 s it force-deletes terminating pods of nodes that are not
 * ready and marked out of service, pods of nodes whose object has been gone for 40 s, and the oldest ended pods beyond a
 * limit. (An unbound pod goes at once when it is deleted, see the store.)
 */

import { type Micros, SECOND } from "../../base/units/time.js";
import { isTerminal } from "../../kube/api/pods.js";
import { TAINT_OUT_OF_SERVICE } from "../../kube/api/well-known.js";
import type { ApiClient, ClusterCore, Controller } from "../core.js";
import type { NodeRecord, PodRecord } from "../store/records.js";
import type { ApiChange, ApiWrite } from "../store/writes.js";

/** kube-controller-manager --terminated-pod-gc-threshold. */
const TERMINATED_MAX = 12_500;
/** quarantineTime, counted from the round that first misses the Node. */
const QUARANTINE_US = 40 * SECOND;

export class PodGc implements Controller {
  readonly name = "pod-garbage-collector-controller";
  readonly #core: ClusterCore;
  readonly #client: ApiClient;
  /** Pods under way; forgotten when answered, so that a failure is tried again with the next round. */
  readonly #pending = new Set<number>();
  /** Pods that have ended and are still there. */
  readonly #ended = new Set<PodRecord>();
  /** Nodes whose object is gone, and since when a round knows. */
  readonly #missedUs = new Map<number, Micros>();
  /** Those that a round has to look at; undefined after a Node has changed. */
  #suspects: readonly NodeRecord[] | undefined;
  #centre = -1;
  #generation = 0;

  constructor(core: ClusterCore) {
    const { clientQps, clientBurst } = core.model.controlPlane.controllerManager;
    this.#core = core;
    this.#client = core.api.client(this.name, () => this.#centre, clientQps, clientBurst);
    for (const pod of core.store.livePods) if (isTerminal(pod)) this.#ended.add(pod);
    core.store.listen((change) => {
      if (change.type === "podStatus" && isTerminal(change.pod)) this.#ended.add(change.pod);
      else if (change.type === "podRemoved") this.#ended.delete(change.pod);
      else if (change.type === "nodeRemoved" || change.type === "nodeTaints") this.#suspects = undefined;
    });
  }

  readonly handlers = {
    "pod-gc": (_: number, generation: number) => {
      if (generation === this.#generation) this.#round();
    },
  };

  start(centre: number): void {
    this.stop();
    this.#centre = centre;
    this.#core.sim.after(0, this.#core.sim.kinds["pod-gc"], 0, this.#generation);
  }

  stop(): void {
    this.#generation++;
    this.#centre = -1;
    this.#pending.clear();
    this.#missedUs.clear();
    this.#client.reset();
  }

  /** It only looks at its rounds. */
  onChange(_: ApiChange): void {}

  #round(): void {
    const { sim, model, store } = this.#core;
    this.#suspects ??= store.nodes.filter(
      (node) => !node.exists || this.#missedUs.has(node.id) || isOutOfService(node),
    );
    for (const node of this.#suspects) {
      if (!node.exists && this.#isOverdue(node)) for (const pod of node.pods) this.#collect(pod);
      else if (node.exists && this.#missedUs.size > 0) this.#missedUs.delete(node.id);
      if (node.ready === "True" || !isOutOfService(node)) continue;
      for (const pod of node.pods) if (pod.deletingUs >= 0) this.#collect(pod);
    }
    this.#collectTerminated();
    sim.after(model.controlPlane.controllerManager.podGcPeriodUs, sim.kinds["pod-gc"], 0, this.#generation);
  }

  #isOverdue({ id, pods }: NodeRecord): boolean {
    if (pods.size === 0) return false;
    const { now } = this.#core.sim;
    const sinceUs = this.#missedUs.get(id) ?? now;
    this.#missedUs.set(id, sinceUs);
    return now - sinceUs >= QUARANTINE_US;
  }

  #collectTerminated(): void {
    const surplus = this.#ended.size - TERMINATED_MAX;
    if (surplus <= 0) return;
    const oldestFirst = [...this.#ended].sort((a, b) => a.id - b.id);
    for (const pod of oldestFirst.slice(0, surplus)) this.#collect(pod);
  }

  /** A pod that did not end by itself is first said to have failed. */
  #collect(pod: PodRecord): void {
    if (this.#pending.has(pod.id)) return;
    this.#pending.add(pod.id);
    const remove: ApiWrite = { type: "removePod", pod: pod.id };
    const finish = (): void => this.#client.submit(remove, () => this.#pending.delete(pod.id));
    if (isTerminal(pod)) {
      finish();
      return;
    }
    this.#client.submit({ type: "podStatus", pod: pod.id, phase: "Failed", ready: false }, (outcome) => {
      if (outcome === "ok") finish();
      else this.#pending.delete(pod.id);
    });
  }
}

function isOutOfService({ taints }: NodeRecord): boolean {
  return taints.some(({ key }) => key === TAINT_OUT_OF_SERVICE);
}
