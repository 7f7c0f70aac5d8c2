/**
 * Decides which nodes announce a Service's virtual IP or anycast address, and which pods get their requests. The node
 * that announces the address receives the packets itself. Under `externalTrafficPolicy: Local`, its kube-proxy
 * forwards them only to its own pods, and drops them if it has none.
 *
 * MetalLB (`ShouldAnnounce` in speaker/layer2_controller.go and bgp_controller.go) and kube-vip with an election per
 * Service therefore use only nodes with an endpoint that is ready, or terminating but still serving. keepalived and
 * BIRD know nothing of endpoints, and need a health check for that.
 */
import { MILLISECOND } from "../../base/units/time.ts";
import type { EndpointGroup } from "../traffic/endpoint-selection.ts";
import type { EntryPointContext, NoTarget } from "./entry-point.ts";
import { checkDetectionMs, checkRecoveryMs, checkTimingOf } from "./rules/host-failures.ts";
import type { BgpEntryPointModel, EntryPointHost, VrrpEntryPointModel } from "./rules/model.ts";
import { isForwardedPerNode, podsBehindNodes } from "./target-group.ts";

export class AnnouncingNodes {
  /** The Services whose requests get different pods at different hosts. */
  readonly services: readonly number[];
  readonly #model: VrrpEntryPointModel | BgpEntryPointModel;
  readonly #context: EntryPointContext;
  /**
   * For each Local Service and each host, an index into `context.views`. That entry records whether the host finds a
   * pod of its own. It is empty if the hosts never look for one.
   */
  readonly #views = new Map<number, readonly number[]>();

  constructor(model: VrrpEntryPointModel | BgpEntryPointModel, context: EntryPointContext) {
    this.#model = model;
    this.#context = context;
    const { core, views, proxies, serving } = context;
    const reachesKubeProxy = context.isLastBeforeCluster && model.hosts.every(({ node }) => node >= 0);
    this.services = reachesKubeProxy
      ? context.services.filter((one) => isForwardedPerNode(context, one))
      : [];
    if (model.check === undefined && model.followsEndpoints === false) return;
    for (const service of this.services.filter((one) => core.store.service(one).routing?.externalLocal)) {
      const notify = (sinceUs: number): void =>
        context.changed({ sinceUs, targetsOf: service, milestones: [{ stage: "door", atUs: core.sim.now }] });
      this.#views.set(
        service,
        model.hosts.map(() => views.add(notify, false)),
      );
      proxies.onChange((changed) => {
        if (changed === service) this.#update(service);
      });
      if (model.check === undefined) continue;
      serving.onServing((pod) => {
        if (pod.services.includes(service)) this.#update(service);
      });
    }
  }

  /** Whether the host would announce the Service's address, provided that it is up. */
  announces(service: number, host: number): boolean {
    const view = this.#views.get(service)?.[host];
    return view === undefined || this.#context.views.isObservedUp(view);
  }

  /** Whether the host passes the part of its health check that applies to all Services. */
  passesCheck({ centre }: EntryPointHost): boolean {
    if (this.#model.check === undefined || this.#views.has(this.#context.checkedService)) return true;
    return this.#context.hasBackendFrom(centre);
  }

  /** Returns all requests if no host has a pod of the Service, as far as the hosts know. */
  withoutTarget(service: number): readonly NoTarget[] {
    const { views } = this.#context;
    const ofHosts = this.#views.get(service);
    if (ofHosts === undefined) return [];
    const live = ofHosts.filter((_, host) => this.#isUp(host));
    if (live.length === 0 || live.some((view) => views.isObservedUp(view))) return [];
    return [{ fraction: 1, reason: live.some((view) => views.isUp(view)) ? "pending" : "none" }];
  }

  /** Returns the pods behind those of `used` that are in the centre. They get equal fractions of its requests. */
  groupsAt(
    service: number,
    centre: number,
    used: () => readonly number[],
  ): readonly EndpointGroup[] | undefined {
    if (!this.services.includes(service)) return undefined;
    const { name, hosts, check } = this.#model;
    const indices = new Set(used());
    const nodes = hosts.flatMap((host, index) =>
      host.centre === centre && indices.has(index) ? host.node : [],
    );
    const balancer = check === undefined ? undefined : ({ name, targets: "nodes" } as const);
    return podsBehindNodes(this.#context, service, centre, nodes, { balancer }).groups;
  }

  refresh(): void {
    for (const service of this.#views.keys()) this.#update(service);
  }

  /** A host that is down withdraws nothing. Only the timers of VRRP or BGP take the address from it. */
  #update(service: number): void {
    const { core, views, selection, serving } = this.#context;
    const { hosts, check } = this.#model;
    for (const [index, { name, centre, node }] of hosts.entries()) {
      if (!this.#isUp(index)) continue;
      const pods = selection.ofKubeProxy(service, centre, true, node);
      const hasPod = pods.some(
        (pod) => check === undefined || serving.isServing(core.store.pod(pod), service),
      );
      views.setActual(this.#views.get(service)?.[index] ?? 0, hasPod, () => {
        // The warm-up stands for the cluster's past, in which the checks have already passed.
        if (check === undefined || core.sim.now <= core.model.warmUpUs) return 0;
        const [timing, random] = [checkTimingOf(check), this.#context.randomFor(`${name}/${service}`)()];
        // kube-proxy drops the packets of a node without an endpoint, so the check has to time out.
        const mode = pods.length === 0 ? "partitioned" : "killed";
        return (
          MILLISECOND * (hasPod ? checkRecoveryMs(timing, random) : checkDetectionMs(timing, mode, random))
        );
      });
    }
  }

  #isUp(index: number): boolean {
    const host = this.#model.hosts[index];
    return host !== undefined && this.#context.isUp(host);
  }
}
