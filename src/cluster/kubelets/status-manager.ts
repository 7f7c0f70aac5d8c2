/**
 * The kubelet's status manager (pkg/kubelet/status). It writes a change of a pod's status immediately, with
 * at most one write per pod in flight. A periodic sync every 10 s (syncBatch) retries failed writes. It also
 * corrects changes made by other components, for example when a pod was marked not Ready while its node was
 * unreachable.
 */

import { type Micros, SECOND } from "../../base/units/time.ts";
import { IdMap } from "../../engine/id-map.ts";
import { isTerminal, type PodPhase } from "../../kube/api/pods.ts";
import type { ApiClient, ClusterCore } from "../core.ts";
import type { PodRecord } from "../store/records.ts";
import type { ApiWrite } from "../store/writes.ts";

/** The status manager's syncPeriod. */
const SYNC_PERIOD_US = 10 * SECOND;

/** The kubelet's own status of a pod, and the part of it that was reported to the API. */
export class PodStatus {
  readonly pod: PodRecord;
  phase: PodPhase;
  ready = false;
  restarts: number;
  disruptionReason: "" | "TerminationByKubelet" = "";
  /** The containers have terminated after a deletion, so the object may be removed. */
  canBeDeleted = false;
  /** The last status that was reported, or undefined before the first report. */
  reported: { readonly phase: PodPhase; readonly ready: boolean } | undefined;
  writing = false;
  syncing = false;

  constructor(pod: PodRecord) {
    this.pod = pod;
    this.phase = pod.phase;
    this.restarts = pod.restarts;
  }
}

export class StatusManager {
  readonly #core: ClusterCore;
  readonly #clientOf: (node: number) => ApiClient;
  readonly #onRemoved: (pod: PodRecord) => void;
  /** The statuses of all current pod workers, by pod id. */
  readonly #statuses = new IdMap<PodStatus>();
  /**
   * For each node, the time of one periodic sync. The node's other syncs follow at multiples of
   * `SYNC_PERIOD_US`.
   */
  readonly #syncPhaseUs: Micros[];

  /** `onRemoved` is called when a response shows that the pod object no longer exists. */
  constructor(core: ClusterCore, clientOf: (node: number) => ApiClient, onRemoved: (pod: PodRecord) => void) {
    this.#core = core;
    this.#clientOf = clientOf;
    this.#onRemoved = onRemoved;
    const phases = core.streams.counted("kubelet/status-sync");
    this.#syncPhaseUs = core.model.topology.nodes.map(({ id }) =>
      Math.floor(phases.uniform(id) * SYNC_PERIOD_US),
    );
  }

  readonly handlers = {
    "kubelet-compare": (pod: number, node: number) => {
      const status = this.#statuses.get(pod);
      if (status === undefined || !status.syncing || status.pod.node !== node) return;
      status.syncing = false;
      this.write(status, true);
    },
  };

  /** Restarts the sync period when a new kubelet process starts on the node. */
  booted(node: number): void {
    this.#syncPhaseUs[node] = this.#core.sim.now;
  }

  add(pod: PodRecord): PodStatus {
    const status = new PodStatus(pod);
    this.#statuses.set(pod.id, status);
    return status;
  }

  /** Stops reporting the pod's status. */
  drop(status: PodStatus): void {
    this.#statuses.delete(status.pod.id);
  }

  /**
   * Writes the kubelet's status of the pod to the API if the two differ. Call it whenever either may have
   * changed. If only the API's copy has changed, the write waits for the next periodic sync.
   */
  write(status: PodStatus, syncing = false): void {
    if (status.writing) return;
    const operation = pendingWrite(status);
    if (operation === undefined) return;
    if (!syncing && operation.type === "podStatus" && isReported(status)) {
      this.#scheduleSync(status);
      return;
    }
    status.writing = true;
    const { pod, phase, ready } = status;
    this.#clientOf(pod.node).submit(operation, (outcome) => {
      status.writing = false;
      if (this.#statuses.get(pod.id) !== status) return;
      if (outcome === "unavailable" || outcome === "timeout") {
        this.#scheduleSync(status);
        return;
      }
      status.reported = { phase, ready };
      if (pod.removed) this.#onRemoved(pod);
      else this.write(status);
    });
  }

  #scheduleSync(status: PodStatus): void {
    if (status.syncing) return;
    status.syncing = true;
    const { sim } = this.#core;
    const { id, node } = status.pod;
    const sinceUs = sim.now - (this.#syncPhaseUs[node] as number);
    // The first sync of the run may still be in the future.
    const remainingUs = sinceUs < 0 ? -sinceUs : SYNC_PERIOD_US - (sinceUs % SYNC_PERIOD_US);
    sim.after(remainingUs, sim.kinds["kubelet-compare"], id, node);
  }
}

/** Returns the write that brings the API up to date, if one is needed. */
function pendingWrite(status: PodStatus): ApiWrite | undefined {
  const { pod, phase, ready, restarts, disruptionReason, canBeDeleted } = status;
  if (pod.removed) return undefined;
  if (!isTerminal(pod) && (pod.phase !== phase || pod.ready !== ready)) {
    return {
      type: "podStatus",
      pod: pod.id,
      phase,
      ready,
      restarts,
      ...(disruptionReason && { disruptionReason }),
    };
  }
  return canBeDeleted && pod.deletingUs >= 0 ? { type: "removePod", pod: pod.id } : undefined;
}

/** Returns whether the kubelet has already reported its current status. */
function isReported({ phase, ready, reported }: PodStatus): boolean {
  return reported?.phase === phase && reported.ready === ready;
}
