/**
 * Lets the callers of a Service in `network.globalServices` reach it in another cluster. They use their own cluster
 * while it has a ready endpoint, as with Cilium's `service.cilium.io/affinity: local` (clustermesh/affinity.rst). The
 * writes of an application always go to its primary cluster.
 *
 * The callers take over the view of the proxies in one centre of the other cluster. Their requests still start where
 * they are, so partitions, latency and load apply as they do between the centres of one cluster.
 */
import { meanDelayUs } from "../../topology/routing.ts";
import type { Applications } from "../applications/applications.ts";
import type { ClusterCore } from "../core.ts";
import type { ObservedEndpoints } from "../traffic/endpoints.ts";
import { type EndpointDetails, readyEndpoints } from "../traffic/rules/endpoint-choice.ts";
import type { Members } from "./members.ts";

export class GlobalServices implements ObservedEndpoints {
  /** The workloads whose callers moved from one remote cluster to another. */
  readonly redirected = new Set<string>();
  /** The remote cluster that was last used, by Service and centre of the callers. */
  readonly #remotes = new Map<string, number>();
  readonly #core: ClusterCore;
  readonly #members: Members;
  readonly #local: ObservedEndpoints;
  readonly #applications: Applications | undefined;
  /** For each global Service and each centre of its callers, the centre whose view they use. */
  readonly #views = new Map<number, number[]>();
  readonly #listeners: ((service: number, centre: number) => void)[] = [];

  constructor(
    core: ClusterCore,
    members: Members,
    proxies: ObservedEndpoints,
    applications: Applications | undefined,
  ) {
    this.#core = core;
    this.#members = members;
    this.#local = applications ?? proxies;
    this.#applications = applications;
    const { network, topology } = core.model;
    for (const { id, namespace, name } of core.store.services)
      if (network.globalServices?.includes(`${namespace}/${name}`))
        this.#views.set(id, [...topology.centres.keys()]);
    this.#local.onChange((service, centre) => this.#choose(service, centre));
    applications?.onPrimaryCluster(() => this.networkChanged());
  }

  start(): void {
    this.networkChanged();
  }

  networkChanged(): void {
    for (const service of this.#views.keys()) this.#choose(service, -1);
  }

  endpoints(service: number, centre: number): readonly number[] {
    return this.#local.endpoints(service, this.viewedCentre(service, centre));
  }

  details(service: number, centre: number): EndpointDetails | undefined {
    return this.#local.details?.(service, this.viewedCentre(service, centre));
  }

  viewedCentre(service: number, centre: number): number {
    return this.#views.get(service)?.[centre] ?? centre;
  }

  onChange(listener: (service: number, centre: number) => void): void {
    this.#listeners.push(listener);
  }

  /** `changed` is the centre whose proxies have new endpoints, or -1. */
  #choose(service: number, changed: number): void {
    const before = this.#views.get(service);
    const views = before?.map((_, centre) => this.#viewFor(service, centre));
    if (views !== undefined) this.#views.set(service, views);
    const affected = views?.flatMap((view, centre) =>
      view === changed || view !== before?.[centre] ? centre : [],
    );
    for (const centre of affected ?? [changed])
      for (const listener of this.#listeners) listener(service, centre);
  }

  #viewFor(service: number, centre: number): number {
    const { model, network } = this.#core;
    const own = this.#members.at(centre);
    const primary = this.#applications?.primaryClusterOf(service);
    if (primary === undefined ? this.#ready(service, centre).length > 0 : primary === own.index)
      return centre;
    // A cluster that has lost all its nodes forwards nothing.
    if (!this.#hasRunningNode(own.model.centres)) return centre;
    const delayUs = (to: number): number =>
      network.connected(centre, to) ? meanDelayUs(network.route(centre, to)) : Number.MAX_SAFE_INTEGER;
    const others = [...model.topology.centres.keys()]
      .filter((one) => this.#members.at(one) !== own)
      .filter((one) => primary === undefined || this.#members.at(one).index === primary)
      .sort((a, b) => delayUs(a) - delayUs(b));
    const isUsable = (one: number): boolean =>
      this.#hasRunningNode([one]) && this.#ready(service, one).some((pod) => this.#isAlive(pod));
    const usable = others.find(isUsable);
    if (usable !== undefined) this.#recordRemote(service, centre, usable);
    return usable ?? this.#viewOfFailure(service, [centre, ...others]) ?? others[0] ?? centre;
  }

  #recordRemote(service: number, centre: number, view: number): void {
    const { sim, model, store } = this.#core;
    const [key, { index }] = [`${service}/${centre}`, this.#members.at(view)];
    if (sim.now >= model.warmUpUs && (this.#remotes.get(key) ?? index) !== index)
      for (const pod of this.#ready(service, view)) this.redirected.add(store.pod(pod).workload);
    this.#remotes.set(key, index);
  }

  /** Requests that fail in any cluster go to the pods that can tell why: running ones first, such as a standby's. */
  #viewOfFailure(service: number, centres: readonly number[]): number | undefined {
    const pods = [...this.#core.store.livePods].filter(({ services }) => services.includes(service));
    const running = pods.filter(({ id }) => this.#isAlive(id));
    const clusters = (running.length > 0 ? running : pods).map(({ cluster }) => cluster);
    return centres.find((one) => clusters.includes(this.#members.at(one).index));
  }

  #isAlive(pod: number): boolean {
    return this.#core.network.nodeOnNetwork(this.#core.store.pod(pod).node);
  }

  #ready(service: number, centre: number): readonly number[] {
    const local = this.#local;
    return readyEndpoints({
      pods: local.endpoints(service, centre),
      details: local.details?.(service, centre),
    });
  }

  #hasRunningNode(centres: readonly number[]): boolean {
    const { model, network } = this.#core;
    return model.topology.nodes.some(
      ({ id, centre }) => centres.includes(centre) && network.isNodePowered(id),
    );
  }
}
