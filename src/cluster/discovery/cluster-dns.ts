/** Whether lookups in the cluster's DNS succeed, which depends on the CoreDNS pods and on the node-local caches. */
import type { Micros } from "../../base/units/time.ts";
import type { ClusterCore } from "../core.ts";
import { isOnlyElsewhere } from "../model/clusters.ts";
import type { ConditionFact } from "../observer.ts";
import type { SuccessRates } from "./discovery.ts";
import { cachedFraction } from "./rules/dns-cache.ts";
import type { DiscoveryModel } from "./rules/model.ts";

/**
 * The caller name for requests that come from a node itself instead of a pod. NetworkPolicies never block
 * these requests.
 */
const NODE = "node";
/**
 * During a DNS outage, the entries of the node-local DNS caches expire gradually. The simulation approximates
 * this in this many steps.
 */
const STEPS = 10;

export class ClusterDns {
  /** The id of the CoreDNS Service, or -1 if the manifests have none. */
  readonly service: number;
  readonly #subject: string;
  readonly #core: ClusterCore;
  readonly #dns: DiscoveryModel["dns"];
  readonly #successRates: SuccessRates;
  /**
   * For each centre, the time since which its nodes have been unable to reach any DNS server, or -1 if they
   * can reach one. It is tracked only with NodeLocal DNSCache.
   */
  readonly #downSinceUs: Micros[];
  /**
   * True while no DNS server responds in any centre, which is also the state before the first one has
   * started.
   */
  #isDown = true;

  constructor(core: ClusterCore, dns: DiscoveryModel["dns"], service: number, rates: SuccessRates) {
    this.service = service;
    this.#subject = `service/${dns.server?.namespace}/${dns.server?.service}`;
    this.#core = core;
    this.#dns = dns;
    this.#successRates = rates;
    this.#downSinceUs = core.model.topology.centres.map(() => -1);
  }

  /** True while the entries of some node-local caches are expiring. */
  get isChanging(): boolean {
    return this.#downSinceUs.some((sinceUs) => sinceUs >= 0);
  }

  /** Returns the probability that a call from a pod of the workload `from` resolves a name that exists. */
  resolutionRate(from: string, centre: number): number {
    // A cluster whose manifests leave out CoreDNS is assumed to resolve every name.
    if (this.service < 0 || isOnlyElsewhere(this.#core.model, centre, this.#subject)) return 1;
    const { nodeLocal, cacheUs, lookups } = this.#dns;
    const sinceUs = this.#downSinceUs[centre] ?? -1;
    // NodeLocal DNSCache retries until some CoreDNS pod responds, so with it lookups fail only when no pod is
    // reachable. Even then, the names that are still cached resolve.
    const lookupRate = !nodeLocal
      ? this.#successRates.successRateAt(this.service, centre, from)
      : sinceUs < 0
        ? 1
        : cachedFraction(cacheUs, this.#core.sim.now - sinceUs);
    return 1 - lookups * (1 - lookupRate);
  }

  /** Handles one step of the caches' expiry, unless the outage that began at `sinceUs` has ended. */
  expire(centre: number, sinceUs: Micros, onExpired: () => void): void {
    if (this.#downSinceUs[centre] !== sinceUs) return;
    onExpired();
    if (this.#core.sim.now - sinceUs < this.#dns.cacheUs) this.#scheduleExpiry(centre, sinceUs);
  }

  /** Returns true if the node-local caches of some centre have just lost or regained access to DNS. */
  refresh(): boolean {
    if (this.service < 0) return false;
    const { sim } = this.#core;
    const successRates = this.#successRates.successRates(this.service, NODE);
    // Each of several clusters reports its own outage.
    if (this.#core.model.clusters === undefined) this.#reportOutage(successRates.every((rate) => rate === 0));
    if (!this.#dns.nodeLocal) return false;
    let hasChanged = false;
    for (const [centre, sinceUs] of this.#downSinceUs.entries()) {
      const answers = (successRates[centre] ?? 0) > 0;
      hasChanged ||= answers === sinceUs >= 0;
      if (answers) this.#downSinceUs[centre] = -1;
      else if (sinceUs < 0) {
        this.#downSinceUs[centre] = sim.now;
        this.#scheduleExpiry(centre, sim.now);
      }
    }
    return hasChanged;
  }

  /**
   * Reports the start or end of a cluster-wide DNS outage in the results. The time before the first CoreDNS
   * pod has started does not count as an outage.
   */
  #reportOutage(isDown: boolean): void {
    if (isDown === this.#isDown) return;
    this.#isDown = isDown;
    const fact: ConditionFact = {
      of: this.#subject,
      condition: "noNames",
      cause: null,
      amount: 1,
      unit: "share",
      detail: "",
    };
    this.#core.observer.condition("names", isDown ? fact : undefined);
  }

  #scheduleExpiry(centre: number, sinceUs: Micros): void {
    const { sim } = this.#core;
    sim.after(Math.max(1, Math.round(this.#dns.cacheUs / STEPS)), sim.kinds["names-expire"], centre, sinceUs);
  }
}
