/** Decides which pods get the requests that enter the cluster at a centre, or that a pod sends from its node. */
import type { ClusterCore } from "../core.ts";
import type { ObservedEndpoints } from "./endpoints.ts";
import {
  clusterEndpoints,
  type EndpointLocations,
  localEndpoints,
  readyEndpoints,
  type ServiceEndpoints,
} from "./rules/endpoint-choice.ts";

/** A fraction of the requests, which is spread evenly over `pods`. It fails if there are none. */
export interface EndpointGroup {
  readonly pods: readonly number[];
  readonly fraction: number;
  /** The load balancer whose health checks or target list chose these pods, if one did. */
  readonly balancer?: { readonly name: string; readonly targets: "nodes" | "pods" };
}

/** Returns the groups for users' requests, or undefined if the entry points leave the choice to kube-proxy. */
export type UserGroups = (service: number, centre: number) => readonly EndpointGroup[] | undefined;

export class EndpointSelection {
  readonly #core: ClusterCore;
  readonly #proxies: ObservedEndpoints;
  readonly #placement: EndpointLocations;
  /** Set by the chain of entry points, if the scenario has one. */
  userGroups: UserGroups | undefined;

  constructor(core: ClusterCore, proxies: ObservedEndpoints) {
    this.#core = core;
    this.#proxies = proxies;
    const nodeOf = (pod: number): number => core.store.pod(pod).node;
    this.#placement = { nodeOf, centreOf: (pod) => core.model.topology.nodes[nodeOf(pod)]?.centre ?? -1 };
  }

  /** `node` is the caller's node, or -1. The fractions sum to 1. */
  groups(service: number, centre: number, isExternal: boolean, node: number): readonly EndpointGroup[] {
    const chosen = isExternal ? this.userGroups?.(service, centre) : undefined;
    return chosen ?? [{ pods: this.ofKubeProxy(service, centre, isExternal, node), fraction: 1 }];
  }

  /**
   * Returns the endpoints of a node's kube-proxy. External requests for which `node` is -1 are assumed to arrive only
   * at nodes of the centre that have a pod, if the policy is Local.
   */
  ofKubeProxy(service: number, centre: number, isExternal: boolean, node: number): readonly number[] {
    const { routing } = this.#core.store.service(service);
    if (routing === undefined) return this.#proxies.endpoints(service, centre);
    const endpoints = this.#view(service, centre);
    const { nodeOf, centreOf } = this.#placement;
    if (!(isExternal ? routing.externalLocal : routing.internalLocal))
      return clusterEndpoints(endpoints, routing, { centre, node }, this.#placement);
    return localEndpoints(endpoints, (pod) =>
      isExternal && node < 0 ? centreOf(pod) === centre : nodeOf(pod) === node,
    );
  }

  /**
   * Returns the endpoints of an ingress controller. It connects to ready pods itself, so traffic policies do not apply
   * and terminating pods get no requests (endpointslices.go in ingress-nginx).
   */
  ofIngress(service: number, centre: number, isTopologyAware: boolean): readonly number[] {
    const endpoints = this.#view(service, centre);
    if (readyEndpoints(endpoints).length === 0) return [];
    if (!isTopologyAware) return endpoints.pods;
    const { routing } = this.#core.store.service(service);
    return clusterEndpoints(endpoints, routing, { centre, node: -1 }, this.#placement);
  }

  /** Returns the endpoints that the centre's proxies know, split by the node on which they run. */
  byNode(service: number, centre: number): ReadonlyMap<number, { ready: number[]; terminating: number[] }> {
    const endpoints = this.#view(service, centre);
    const nodes = new Map<number, { ready: number[]; terminating: number[] }>();
    const listsOf = (pod: number) => {
      const node = this.#placement.nodeOf(pod);
      return nodes.getOrInsertComputed(node, () => ({ ready: [], terminating: [] }));
    };
    for (const pod of readyEndpoints(endpoints)) listsOf(pod).ready.push(pod);
    for (const pod of endpoints.details?.terminating ?? []) listsOf(pod).terminating.push(pod);
    return nodes;
  }

  /** Returns the pods that may get requests although they are missing from the centre's list of endpoints. */
  unlisted(service: number, centre: number): readonly number[] {
    const terminating = this.#proxies.details?.(service, centre)?.terminating ?? NONE;
    const targets = this.userGroups?.(service, centre)?.filter(
      ({ balancer }) => balancer?.targets === "pods",
    );
    return targets === undefined ? terminating : [...terminating, ...targets.flatMap(({ pods }) => pods)];
  }

  #view(service: number, centre: number): ServiceEndpoints {
    return {
      pods: this.#proxies.endpoints(service, centre),
      details: this.#proxies.details?.(service, centre),
    };
  }
}

const NONE: readonly number[] = [];
