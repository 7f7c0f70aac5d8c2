/**
 * The taint eviction controller (pkg/controller/tainteviction). It deletes pods that do not tolerate their
 * node's NoExecute taints, or whose tolerations have expired. Toleration times count from when this
 * controller observes the taint. An eviction takes three requests (get, DisruptionTarget condition, delete)
 * on the controller's own client, and ignores PodDisruptionBudgets.
 */

import { MILLISECOND, type Micros } from "../../base/units/time.ts";
import { gracePeriodUs } from "../../kube/api/pods.ts";
import type { Taint } from "../../kube/api/tolerations.ts";
import { toleratedUs } from "../../kube/rules/taint-eviction.ts";
import { sameTaints } from "../../policies/framework/node-taints.ts";
import { EventRecorder } from "../controllers/event-recorder.ts";
import type { ApiClient, ClusterCore, Controller } from "../core.ts";
import type { PodRecord } from "../store/records.ts";
import type { ApiChange } from "../store/writes.ts";

/** The number of attempts per eviction and the wait between them (deletePodHandler). */
const TRIES = 5;
const RETRY_US = 10 * MILLISECOND;

interface Eviction {
  /** When the toleration time started. */
  readonly sinceUs: Micros;
  readonly generation: number;
  /**
   * Whether the toleration timer is still running. After it has fired, this record is kept to track retries
   * and to prevent a second eviction.
   */
  waiting: boolean;
  tries: number;
}

export class TaintEviction implements Controller {
  readonly name = "taint-eviction-controller";
  readonly #core: ClusterCore;
  readonly #client: ApiClient;
  readonly #events: EventRecorder;
  readonly #evictions = new Map<number, Eviction>();
  /** The observed NoExecute taints of each node that has any. */
  readonly #tainted = new Map<number, readonly Taint[]>();
  #centre = -1;
  #generations = 0;

  constructor(core: ClusterCore) {
    const { clientQps, clientBurst } = core.model.controlPlane.controllerManager;
    this.#core = core;
    this.#client = core.api.client(this.name, () => this.#centre, clientQps, clientBurst);
    this.#events = new EventRecorder(this.#client);
  }

  readonly handlers = {
    "toleration-end": (pod: number, generation: number) => {
      const eviction = this.#evictions.get(pod);
      if (eviction?.generation === generation) this.#evict(this.#core.store.pod(pod), eviction);
    },
  };

  start(centre: number): void {
    this.stop();
    this.#centre = centre;
    for (const node of this.#core.store.nodes) this.#handleNodeUpdate(node.id);
  }

  stop(): void {
    this.#centre = -1;
    this.#evictions.clear();
    this.#tainted.clear();
    this.#client.reset();
    this.#events.reset();
  }

  onChange(change: ApiChange): void {
    if (change.type === "nodeTaints") this.#handleNodeUpdate(change.node);
    else if (change.type === "podBound") this.#podBound(change.pod);
    else if (change.type === "podRemoved") this.#cancel(change.pod);
  }

  #handleNodeUpdate(node: number): void {
    const record = this.#core.store.node(node);
    const taints = record.taints.filter((taint) => taint.effect === "NoExecute");
    if (sameTaints(taints, this.#tainted.get(node) ?? [])) return;
    if (taints.length === 0) this.#tainted.delete(node);
    else this.#tainted.set(node, taints);
    for (const pod of [...record.pods]) this.#processPodOnNode(pod, taints);
  }

  #podBound(pod: PodRecord): void {
    const taints = this.#tainted.get(pod.node);
    if (taints !== undefined && !pod.removed) this.#processPodOnNode(pod, taints);
  }

  #processPodOnNode(pod: PodRecord, taints: readonly Taint[]): void {
    if (taints.length === 0) {
      this.#cancel(pod);
      return;
    }
    const tolerated = toleratedUs(pod.template.spec.tolerations, taints);
    if (tolerated === 0) {
      this.#cancel(pod);
      this.#scheduleEviction(pod, 0);
    } else if (tolerated === Number.POSITIVE_INFINITY) {
      this.#cancel(pod);
    } else if (this.#evictions.get(pod.id)?.waiting !== true) {
      // A pending eviction keeps its original deadline.
      this.#scheduleEviction(pod, tolerated);
    }
  }

  #scheduleEviction(pod: PodRecord, delayUs: Micros): void {
    if (this.#evictions.has(pod.id)) return;
    const { sim } = this.#core;
    const eviction = { sinceUs: sim.now, generation: ++this.#generations, waiting: true, tries: 0 };
    this.#evictions.set(pod.id, eviction);
    if (delayUs === 0) this.#evict(pod, eviction);
    else sim.after(delayUs, sim.kinds["toleration-end"], pod.id, eviction.generation);
  }

  #cancel(pod: PodRecord): void {
    const eviction = this.#evictions.get(pod.id);
    if (eviction === undefined) return;
    this.#evictions.delete(pod.id);
    if (eviction.waiting) this.#events.event(pod.id);
  }

  #evict(pod: PodRecord, eviction: Eviction): void {
    if (eviction.tries === 0) this.#events.event(pod.id);
    eviction.waiting = false;
    eviction.tries++;
    const graceUs = gracePeriodUs(pod.template.spec);
    this.#client.submitNoop((read) => {
      if (read !== "ok" || pod.removed) {
        this.#failed(pod, eviction);
        return;
      }
      const reason = "DeletionByTaintManager";
      this.#client.submit({ type: "disruptionTarget", pod: pod.id, reason }, (patched) => {
        if (patched !== "ok") {
          this.#failed(pod, eviction);
          return;
        }
        this.#client.submit({ type: "deletePod", pod: pod.id, gracePeriodUs: graceUs }, (deleted) => {
          if (deleted !== "ok") this.#failed(pod, eviction);
        });
      });
    });
  }

  /**
   * Retries a failed eviction, up to `TRIES` attempts in total. After that, the pod is evicted only if its
   * node's NoExecute taints change again.
   */
  #failed(pod: PodRecord, eviction: Eviction): void {
    if (this.#evictions.get(pod.id) !== eviction) return;
    const { sim } = this.#core;
    if (eviction.tries < TRIES && !pod.removed) {
      sim.after(RETRY_US, sim.kinds["toleration-end"], pod.id, eviction.generation);
    } else {
      this.#evictions.delete(pod.id);
    }
  }
}
