/** Follows the centres from which pods call a service outside the cluster. */
import type { ClusterCore } from "../core.ts";
import type { PodRecord } from "../store/records.ts";

export class ExternalCallers {
  readonly #core: ClusterCore;
  readonly #podsIn = new Map<number, Set<PodRecord>>();
  /** If the scenario names neither callers nor users, any centre with nodes may have some. */
  readonly #assumed: readonly number[];

  constructor(core: ClusterCore, service: number, onChange: () => void) {
    const { model, store } = core;
    const { namespace, name } = store.service(service);
    const isOwn = (one: { namespace: string; service: string }): boolean =>
      one.namespace === namespace && one.service === name;
    const workloads = new Set(model.discovery?.calls.filter(isOwn).map(({ from }) => from));
    const isUsed = workloads.size > 0 || model.traffic.some(isOwn);
    this.#core = core;
    this.#assumed = isUsed ? [] : [...new Set(model.topology.nodes.map(({ centre }) => centre))];
    for (const pod of store.livePods) if (workloads.has(pod.workload)) this.#follow(pod);
    store.listen((change) => {
      if ("pod" in change && workloads.has(change.pod.workload) && this.#follow(change.pod)) onChange();
    });
  }

  /**
   * No store can serve a centre that is isolated, so its callers count only if there are no others. For the same reason,
   * the wait for TCP's next retransmission prolongs an outage, but begins none.
   */
  areCutOffFrom(primary: number, wereCutOff: boolean): boolean {
    const { network, model } = this.#core;
    const powered = [...this.#assumed, ...this.#podsIn.keys()].filter((one) => network.isCentrePowered(one));
    const joined = powered.filter((one) => !network.isolatedCentres.includes(one));
    return (joined.length > 0 ? joined : powered).some(
      (one) =>
        network.isCut(one, primary) ||
        network.isCut(primary, one) ||
        (wereCutOff && !network.connected(one, primary)) ||
        1 - network.roundTripLoss(one, primary) < model.metrics.recoveryThreshold,
    );
  }

  /** Returns whether the centres have changed. */
  #follow(pod: PodRecord): boolean {
    const centre = this.#core.model.topology.nodes[pod.node]?.centre;
    if (centre === undefined) return false;
    const [pods, count] = [this.#podsIn.get(centre) ?? new Set<PodRecord>(), this.#podsIn.size];
    if (pod.removed) pods.delete(pod);
    else this.#podsIn.set(centre, pods.add(pod));
    if (pods.size === 0) this.#podsIn.delete(centre);
    return this.#podsIn.size !== count;
  }
}
