/** Invariants of user traffic, which hold for every kind of entry point. */
import { assert } from "../../base/assert.ts";
import type { PodRecord } from "../store/records.ts";
import type { CheckedCluster } from "./checked-cluster.ts";

/** The rounding error that is tolerated in sums of fractions. */
const TOLERANCE = 1e-9;
/** The relative rounding error that is tolerated in request counts. */
const COUNT_TOLERANCE = 1e-6;

/** One cluster, or the set of several. */
type CheckedTraffic = Pick<CheckedCluster, "model" | "store"> & {
  readonly parts?: Pick<NonNullable<CheckedCluster["parts"]>, "network" | "kubelets" | "traffic">;
};

export class TrafficInvariants {
  readonly #cluster: CheckedTraffic;
  /**
   * For each Service, a pod that was serving at the last check. It is tried first, which usually avoids
   * scanning all pods.
   */
  readonly #servingPods = new Map<number, PodRecord>();
  /** A force-deleted pod is gone from the store, but it serves until its kubelet learns of the deletion. */
  readonly #listening = new Set<PodRecord>();

  constructor(cluster: CheckedTraffic) {
    this.#cluster = cluster;
    cluster.parts?.kubelets.onServing((pod, serving) => {
      if (serving) this.#listening.add(pod);
      else this.#listening.delete(pod);
    });
  }

  check(): void {
    const { parts, model } = this.#cluster;
    if (parts?.traffic === undefined) return;
    const { traffic, network } = parts;
    const standby = model.network.standby ?? [];
    // A standby cluster is not simulated and is assumed to serve all requests that reach it. Such requests
    // can succeed although no simulated pod is serving.
    let servedByStandby = false;
    for (const { id, name } of model.topology.centres) {
      let sum = 0;
      for (const { centre, fraction } of traffic.entriesOf(id)) {
        assert(
          fraction >= 0 && network.isCentrePowered(centre),
          `users of ${name} must enter through a powered centre`,
        );
        sum += fraction;
        servedByStandby ||= fraction > 0 && standby.includes(centre);
      }
      assert(sum <= 1 + TOLERANCE, `the entry fractions of users of ${name} add up to more than 1`);
    }
    for (const service of traffic.services) {
      const { of, sent, answered, failed, waiting } = traffic.requests.countsOf(service).totals;
      const unaccounted = sent - answered - failed - waiting;
      assert(
        Math.abs(unaccounted) <= COUNT_TOLERANCE * Math.max(1, sent),
        `${of}: ${unaccounted} of ${sent} requests are neither answered, failed nor waiting`,
      );
      const rate = traffic.successRate(service);
      assert(rate >= 0 && rate <= 1 + TOLERANCE, `the success rate ${rate} is outside 0 to 1`);
      assert(
        rate === 0 || servedByStandby || this.#isServed(service),
        "requests succeed although no pod is serving",
      );
    }
  }

  #isServed(service: number): boolean {
    const { parts, store } = this.#cluster;
    if (store.service(service).externalStore !== undefined) return true;
    const serves = (pod: PodRecord | undefined): boolean =>
      pod !== undefined && parts?.kubelets.isServing(pod) === true;
    if (serves(this.#servingPods.get(service))) return true;
    const routed = this.#cluster.model.mesh && parts?.traffic?.requests.workloadsOf(service);
    for (const pod of [...store.livePods, ...this.#listening]) {
      if (!(pod.services.includes(service) || routed?.includes(pod.workload)) || !serves(pod)) continue;
      this.#servingPods.set(service, pod);
      return true;
    }
    return false;
  }
}
