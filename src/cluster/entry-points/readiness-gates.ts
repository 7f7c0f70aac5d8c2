/**
 * A load balancer's readiness gate keeps a new pod from being Ready until the pod is registered and has passed a
 * health check. The simulation adds that time to the pod's start, and the load balancer then uses the pod as soon as it
 * is Ready.
 */
import type { Micros } from "../../base/units/time.ts";
import type { ClusterCore } from "../core.ts";
import { PROVIDER_RETRY_MAX_US } from "../model/fixed-timers.ts";
import { isForeign } from "../network/rules/locations.ts";
import type { PodRecord } from "../store/records.ts";
import { ServicePaths } from "./service-paths.ts";

export class ReadinessGates {
  readonly #core: ClusterCore;
  /** How long the gate takes to open, by Service. */
  readonly #delaysUs = new Map<number, Micros>();

  /** Returns undefined if the scenario has no cloud load balancer. */
  static of(core: ClusterCore): ReadinessGates | undefined {
    const hasCloud = core.model.network.entryPoints?.some(({ kind }) => kind === "cloudLoadBalancer");
    return hasCloud ? new ReadinessGates(core) : undefined;
  }

  private constructor(core: ClusterCore) {
    this.#core = core;
    const models = core.model.network.entryPoints ?? [];
    const paths = new ServicePaths(core, models);
    for (const [position, model] of models.entries()) {
      if (model.kind !== "cloudLoadBalancer" || model.centres.every((one) => isForeign(core.model, one)))
        continue;
      for (const service of paths.servicesAfter(position)) {
        const { namespace, name } = core.store.service(service);
        const settings = model.services[`${namespace}/${name}`];
        // On average, the first health check comes half an interval after the registration.
        if (settings?.isGated)
          this.#delaysUs.set(service, settings.registrationUs + Math.round(settings.check.everyUs / 2));
      }
    }
  }

  /** Returns how much longer a gate that is due stays closed, because the provider has not registered the pod. */
  retryUs(pod: PodRecord): Micros {
    const { provider, sim } = this.#core;
    if (provider?.faultAt(pod.node) === undefined || this.delayUs(pod, sim.now) === 0) return 0;
    // A back-off that doubles is about as long as all the waits before it.
    const backOffUs = Math.min(sim.now - pod.boundUs, PROVIDER_RETRY_MAX_US.targets);
    provider.reportWait("targets", backOffUs);
    return backOffUs;
  }

  /** Returns how much later than its containers the pod is Ready. A gate stays open when containers restart. */
  delayUs(pod: PodRecord, containersReadyUs: Micros): Micros {
    if (pod.restarts > 0 || containersReadyUs <= this.#core.model.warmUpUs) return 0;
    return Math.max(0, ...pod.services.map((service) => this.#delaysUs.get(service) ?? 0));
  }
}
