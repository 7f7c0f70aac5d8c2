/**
 * The kubelet's status manager (pkg/kubelet/status): what is new of a pod is written at once, one write at a time. What
 * somebody else changed there (the NotReady mark of a node that was silent), or what could not be written, is put right
 * by the next comparison of all pods, each 10 s (syncBatch).
 */

import { type Micros, SECOND } from "../../base/units/time.js";
import { IdMap } from "../../engine/id-map.js";
import type { PodPhase } from "../../kube/api/objects.js";
import { isTerminal } from "../../kube/api/pods.js";
import type { ApiClient, ClusterCore } from "../core.js";
import type { PodRecord } from "../store/records.js";
import type { ApiWrite } from "../store/writes.js";

/** syncPeriod. */
const COMPARE_US = 10 * SECOND;

/** What the kubelet says of a pod, and how much of it the API has heard. */
export class PodStatus {
  readonly pod: PodRecord;
  phase: PodPhase;
  ready = false;
  restarts: number;
  /** Containers have ended after a deletion: the object may go. */
  mayGo = false;
  /** undefined: nothing yet. */
  told: { readonly phase: PodPhase; readonly ready: boolean } | undefined;
  writing = false;
  comparing = false;

  constructor(pod: PodRecord) {
    this.pod = pod;
    this.phase = pod.phase;
    this.restarts = pod.restarts;
  }
}

export class StatusManager {
  readonly #core: ClusterCore;
  readonly #clientOf: (node: number) => ApiClient;
  readonly #gone: (pod: PodRecord) => void;
  /** By pod id: statuses of living workers. */
  readonly #statuses = new IdMap<PodStatus>();
  /** By node: a moment at which its kubelet compared. */
  readonly #comparedUs: Micros[];

  /** `gone` is called when an answer shows that the object is no more. */
  constructor(core: ClusterCore, clientOf: (node: number) => ApiClient, gone: (pod: PodRecord) => void) {
    this.#core = core;
    this.#clientOf = clientOf;
    this.#gone = gone;
    const phases = core.streams.counted("kubelet/status-sync");
    this.#comparedUs = core.model.topology.nodes.map(({ id }) => Math.floor(phases.uniform(id) * COMPARE_US));
  }

  readonly handlers = {
    "kubelet-compare": (pod: number, node: number) => {
      const status = this.#statuses.get(pod);
      if (status === undefined || !status.comparing || status.pod.node !== node) return;
      status.comparing = false;
      this.write(status, true);
    },
  };

  /** A new kubelet process runs on the node: its comparisons count from now. */
  booted(node: number): void {
    this.#comparedUs[node] = this.#core.sim.now;
  }

  add(pod: PodRecord): PodStatus {
    const status = new PodStatus(pod);
    this.#statuses.set(pod.id, status);
    return status;
  }

  /** Nobody says anything of the pod any more. */
  drop(status: PodStatus): void {
    this.#statuses.delete(status.pod.id);
  }

  /** To be called when something may be new. */
  write(status: PodStatus, comparing = false): void {
    if (status.writing) return;
    const operation = wanted(status);
    if (operation === undefined) return;
    if (!comparing && operation.type === "podStatus" && isTold(status)) {
      this.#compareSoon(status);
      return;
    }
    status.writing = true;
    const { pod, phase, ready } = status;
    this.#clientOf(pod.node).submit(operation, (outcome) => {
      status.writing = false;
      if (this.#statuses.get(pod.id) !== status) return;
      if (outcome === "unavailable" || outcome === "timeout") {
        this.#compareSoon(status);
        return;
      }
      status.told = { phase, ready };
      if (pod.removed) this.#gone(pod);
      else this.write(status);
    });
  }

  #compareSoon(status: PodStatus): void {
    if (status.comparing) return;
    status.comparing = true;
    const { sim } = this.#core;
    const { id, node } = status.pod;
    const sinceUs = sim.now - (this.#comparedUs[node] as number);
    // The first comparison of a run may lie ahead.
    const restUs = sinceUs < 0 ? -sinceUs : COMPARE_US - (sinceUs % COMPARE_US);
    sim.after(restUs, sim.kinds["kubelet-compare"], id, node);
  }
}

/** The write that would make the API right, if any. */
function wanted({ pod, phase, ready, restarts, mayGo }: PodStatus): ApiWrite | undefined {
  if (pod.removed) return undefined;
  if (!isTerminal(pod) && (pod.phase !== phase || pod.ready !== ready)) {
    return { type: "podStatus", pod: pod.id, phase, ready, restarts };
  }
  return mayGo && pod.deletingUs >= 0 ? { type: "removePod", pod: pod.id } : undefined;
}

/** The API has heard all that the kubelet has to say. */
function isTold({ phase, ready, told }: PodStatus): boolean {
  return told?.phase === phase && told.ready === ready;
}
