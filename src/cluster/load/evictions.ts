/** The part of the kubelet's eviction manager that memory and disk space share: it ends pods, and reports why. */
import type { Shortage } from "../../base/metrics/cause-facts.ts";
import { type Micros, SECOND } from "../../base/units/time.ts";
import type { ClusterCore } from "../core.ts";
import type { Kubelets } from "../kubelets/kubelet.ts";
import { EVICTION_CAUSES } from "../kubelets/node-pressure.ts";
import type { PodRecord } from "../store/records.ts";
import { evictionOrder, type ResourceUser } from "./rules/eviction.ts";

/** The eviction manager's polling interval (pkg/kubelet, evictionMonitoringPeriod). */
export const MONITORING_US: Micros = 10 * SECOND;

export interface PodUsage extends ResourceUser {
  readonly pod: PodRecord;
}

type Cause = "oomKill" | "memoryEviction" | "diskEviction" | "storageLimit";

export class Evictions {
  /** The number of times that each has happened since the warm-up. */
  readonly counts: Record<Cause, number> = {
    oomKill: 0,
    memoryEviction: 0,
    diskEviction: 0,
    storageLimit: 0,
  };
  readonly #core: ClusterCore;
  readonly #kubelets: Pick<Kubelets, "crash" | "evict">;

  constructor(core: ClusterCore, kubelets: Pick<Kubelets, "crash" | "evict">) {
    this.#core = core;
    this.#kubelets = kubelets;
  }

  /** Evicts the first pod in the kubelet's order. Returns false if there is none that can be evicted. */
  evictFirst(users: readonly PodUsage[], shortage: Shortage): boolean {
    const [first] = evictionOrder(users);
    if (first !== undefined) this.end(first.pod, EVICTION_CAUSES[shortage.resource], shortage);
    return first !== undefined;
  }

  /** After an OOM kill, the pod's restart policy applies. An evicted pod fails. */
  end(pod: PodRecord, cause: Cause, shortage: Shortage, detail?: string): void {
    const { sim, model, observer } = this.#core;
    if (sim.now > model.warmUpUs) this.counts[cause]++;
    observer.podFailed(pod, cause, detail, shortage);
    if (cause === "oomKill") this.#kubelets.crash(pod, false);
    else this.#kubelets.evict(pod, cause !== "storageLimit");
  }
}
