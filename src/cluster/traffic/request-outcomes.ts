/**
 * Decides what becomes of the requests to a Service from a centre. Each request goes to one of the endpoints
 * in the view of that centre's proxies. It succeeds if the pod is serving, is reachable, and its own calls to
 * other Services succeed.
 */

import { assert } from "../../base/assert.ts";
import type { Commit } from "../applications/commit.ts";
import { PodRoutes } from "../container-network/pod-routes.ts";
import type { ClusterCore } from "../core.ts";
import { Discovery, type StartedPods } from "../discovery/discovery.ts";
import { HeadlessNames } from "../discovery/headless-names.ts";
import { allTriesFailFraction } from "../entry-points/rules/passive.ts";
import type { StandbyGap } from "../model/network.ts";
import type { PodRecord } from "../store/records.ts";
import { type EndpointGroup, EndpointSelection } from "./endpoint-selection.ts";
import type { ObservedEndpoints, ServingPods } from "./endpoints.ts";
import type { ExternalServices } from "./external-services.ts";
import { HungConnections } from "./hung-connections.ts";
import { type MeshRoute, MeshRoutes } from "./mesh-routes.ts";
import {
  type Branch,
  type Client,
  type Endpoint,
  type Fate,
  internalClient,
  isRetried,
  isSilent,
  KEEP_ALIVE,
  type KnownTargets,
  NO_RETRY,
  type RequestPath,
  type Targets,
} from "./request-path.ts";
import { ZoneShifts } from "./zone-shifts.ts";

export class RequestOutcomes {
  readonly #core: ClusterCore;
  readonly #serving: ServingPods;
  readonly #proxies: ObservedEndpoints;
  readonly #centreOfNode: readonly number[];
  /** The users outside the cluster. Behind an ingress controller, NetworkPolicies see them as its pods. */
  readonly users: Client;
  /** Undefined if the scenario has no service discovery model. */
  readonly discovery: Discovery | undefined;
  readonly external: ExternalServices | undefined;
  readonly routes: PodRoutes;
  readonly headless: HeadlessNames;
  readonly hung: HungConnections;
  readonly shifts: ZoneShifts;
  readonly selection: EndpointSelection;
  readonly mesh: MeshRoutes | undefined;

  constructor(core: ClusterCore, serving: ServingPods & StartedPods, proxies: ObservedEndpoints) {
    this.#core = core;
    this.#serving = serving;
    this.#proxies = proxies;
    this.external = serving.external;
    this.#centreOfNode = core.model.topology.nodes.map(({ centre }) => centre);
    this.routes = new PodRoutes(core);
    this.hung = new HungConnections(core, this, serving);
    this.shifts = new ZoneShifts(core);
    this.headless = new HeadlessNames(core, proxies);
    this.selection = new EndpointSelection(core, proxies);
    this.mesh = core.model.mesh && new MeshRoutes(core, core.model.mesh, this);
    this.users = {
      from: core.model.discovery?.usersFrom ?? "",
      isExternal: true,
      node: -1,
      retryPolicy: NO_RETRY,
    };
    const { discovery } = core.model;
    this.discovery =
      discovery &&
      new Discovery(core, discovery, serving, {
        successRateAt: (service, centre, from, node, isReading) =>
          this.successRateFrom(service, centre, internalClient(from, node, NO_RETRY, isReading)),
        successRates: (service, from, isReading) =>
          this.successRates(service, internalClient(from, -1, NO_RETRY, isReading)),
        keepAliveRateAt: (service, centre, from, node, isReading) =>
          (1 - this.hung.fractionOf(service, centre, from, isReading ? 1 : 0)) *
          this.successRateFrom(service, centre, internalClient(from, node, KEEP_ALIVE, isReading)),
        hungFraction: (service, centre, from, reads) => this.hung.fractionOf(service, centre, from, reads),
      });
    for (const { callee: service, from, keepAlive } of this.discovery?.calls ?? [])
      if (keepAlive && !this.mesh?.of(service, internalClient(from))?.model.isHttp)
        this.hung.track({
          service,
          from,
          isExternal: false,
          deadAfterUs: keepAlive.deadAfterUs,
          lifetimeUs: keepAlive.lifetimeUs,
        });
  }

  /** Must be called before the run starts, after the proxies have loaded the initial endpoints. */
  start(): void {
    this.headless.start(this.#proxies);
    this.discovery?.start();
  }

  /** True while DNS caches are expiring, so that success rates change without any other event. */
  get isChanging(): boolean {
    return this.headless.isChanging || this.discovery?.isChanging === true;
  }

  /**
   * Whether any centre sends the Service's requests to a pod that matches the predicate. If none does,
   * changes to such pods cannot affect users.
   */
  routesToAny(service: number, matches: (pod: PodRecord) => boolean): boolean {
    const { store, model } = this.#core;
    let seen: readonly number[] | undefined;
    const has = (pods: readonly number[]): boolean => {
      if (pods === seen) return false;
      seen = pods;
      return pods.some((id) => matches(store.pod(id)));
    };
    return model.topology.centres.some(({ id }) => {
      const cached = this.headless.cachedEndpoints(service, id);
      return cached === undefined
        ? has(this.#proxies.endpoints(service, id)) ||
            this.selection.unlisted(service, id).some((pod) => matches(store.pod(pod)))
        : cached.some(({ pods }) => has(pods));
    });
  }

  /**
   * Follows the requests that a client sends to the Service from the centre `entry`, or that enter the cluster there.
   * The walks of one client from several centres can share `known`, because their proxies usually have the same list.
   */
  walk(service: number, entry: number, client: Client, known?: KnownTargets): RequestPath {
    const { store, model, network } = this.#core;
    if (model.network.standby?.includes(entry) === true) return "outside";
    if (this.discovery?.isCreated(service) === false) return "missing";
    if (store.service(service).isExternalName === true) return "outside";
    const replica = this.external?.endpointOf(service);
    if (replica !== undefined) return [this.#toReplica(replica, service, entry, client)];
    const route = this.mesh?.of(service, client);
    if (route !== undefined) return this.#walkMesh(route, entry, client);
    const cached = this.headless.cachedEndpoints(service, entry);
    const groups =
      cached === undefined
        ? this.#routedGroups(service, entry, client.isExternal, client.node)
        : this.shifts.groups(cached, []);
    const active =
      cached === undefined ? client.retryPolicy.activePods?.(service, entry, podsOf(groups)) : undefined;
    const isConnected = ({ id }: { id: number }): boolean =>
      !network.isCentrePowered(id) || this.routes.connected(entry, id);
    // Only partitions and ejections make the targets of a list depend on the entry centre.
    const shared =
      known && active === undefined && model.topology.centres.every(isConnected) ? known : undefined;
    return groups.map(({ pods, fraction, balancer }) => {
      const targets =
        shared?.get(pods) ?? this.#targetsOf(service, entry, client, pods, active && new Set(active));
      shared?.set(pods, targets);
      return { fraction, balancer, targets };
    });
  }

  /** An external service has no other endpoint on which a proxy could retry. */
  #toReplica(pod: PodRecord, service: number, entry: number, { from, isReading }: Client): Branch {
    const fate = this.fateOf(pod, entry, from);
    const written = fate === "served" ? this.commitAt(pod, service) : undefined;
    assert(written !== "refused", "a replica that serves accepts requests");
    const commit = isReading ? written?.ofReads : written;
    const endpoints = [{ pod, centre: this.centreOf(pod), fate, isRetried: false, commit }];
    const tries = { finalCount: 1, exhausted: 0, retryPolicy: NO_RETRY };
    return {
      fraction: 1,
      balancer: undefined,
      targets: { endpoints, ejected: [], ...tries, answering: undefined },
    };
  }

  centreOf(pod: PodRecord): number {
    return this.external?.has(pod) ? this.external.centreOf(pod) : (this.#centreOfNode[pod.node] ?? -1);
  }

  /** A retry stays within its destination, so the requests for a subset without endpoints fail. */
  #walkMesh(route: MeshRoute, entry: number, client: Client): Branch[] {
    const keepsPod = !route.model.isHttp && client.retryPolicy === KEEP_ALIVE;
    return route.destinations.flatMap((destination) => {
      const { service, model } = destination;
      const retryPolicy = keepsPod ? KEEP_ALIVE : destination.retryPolicy;
      const endpointsOf = (isTopologyAware: boolean): number[] =>
        this.selection.ofIngress(service, entry, isTopologyAware).filter(destination.has);
      const [near, all] = [endpointsOf(true), endpointsOf(false)];
      const chosen = [{ pods: near.length > 0 ? near : all, fraction: 1 }];
      const active = retryPolicy.activePods?.(service, entry, all);
      return this.shifts.groups(chosen, all).map(({ pods, fraction }) => {
        const isAnyActive = active === undefined || pods.some((pod) => active.includes(pod));
        const own = { ...client, retryPolicy };
        const targets = this.#targetsOf(
          service,
          entry,
          own,
          isAnyActive ? pods : all,
          active && new Set(active),
        );
        return {
          fraction: fraction * model.fraction,
          balancer: undefined,
          targets,
          mesh: { route, destination },
        };
      });
    });
  }

  #targetsOf(
    service: number,
    entry: number,
    { from, retryPolicy, isReading }: Client,
    pods: readonly number[],
    active: ReadonlySet<number> | undefined,
  ): Targets {
    const endpoints: Endpoint[] = [];
    const ejected: Endpoint[] = [];
    for (const id of pods) {
      const pod = this.#core.store.pod(id);
      const reached = this.fateOf(pod, entry, from, service);
      const written = isSilent(reached) ? undefined : this.#serving.commitOf?.(pod, service);
      const fate = written === undefined ? reached : "served";
      const commit = isReading ? written?.ofReads : written;
      const centre = this.#centreOfNode[pod.node] ?? -1;
      const list = active?.has(id) === false ? ejected : endpoints;
      const hasOnlyProxy = fate === "refused" && this.#serving.hasOnlyProxy?.(pod);
      list.push({ pod, centre, fate, isRetried: isRetried(fate, retryPolicy, hasOnlyProxy), commit });
    }
    const retried = endpoints.reduce((count, one) => count + (one.isRetried ? 1 : 0), 0);
    const finalCount = endpoints.length - retried;
    const exhausted =
      finalCount === 0 ? 1 : allTriesFailFraction(retryPolicy.tries, retried, endpoints.length);
    return { endpoints, ejected, finalCount, exhausted, retryPolicy, answering: undefined };
  }

  /** Returns what a write waits for now, if it is already in the pod. */
  commitAt(pod: PodRecord, service: number): Commit | "refused" | undefined {
    if (this.external?.has(pod)) return this.external.commitAt(pod);
    const serving = this.#serving;
    if (serving.commitOf === undefined) return undefined;
    return serving.commitOf(pod, service) ?? (serving.isServing(pod, service) ? undefined : "refused");
  }

  /** Whether the pod's node has no power or no network. A store outside the cluster has no node. */
  isNodeDown(pod: PodRecord): boolean {
    return !this.external?.has(pod) && (pod.node < 0 || !this.#core.network.nodeOnNetwork(pod.node));
  }

  /** Decides whether a request reaches a pod. For `from`, see {@link Client}, and for `service`, {@link ServingPods}. */
  fateOf(pod: PodRecord, entry: number, from: string, service?: number): Fate {
    if (this.external?.has(pod)) return this.external.fateOf(pod, entry);
    const { node } = pod;
    if (this.discovery?.denies(from, pod) === true) return "denied";
    if (this.isNodeDown(pod)) return "nodeDown";
    if (!this.routes.reachesNode(node) || !this.routes.connected(entry, this.#centreOfNode[node] ?? -1))
      return "partitioned";
    return this.#serving.isServing(pod, service) ? "served" : "refused";
  }

  /** Returns the success rate of the requests that {@link walk} follows. */
  successRateFrom(service: number, entry: number, client: Client, known?: KnownTargets): number {
    if (!this.#core.network.isCentrePowered(entry)) return 0;
    const path = this.walk(service, entry, client, known);
    if (path === "outside") return 1 - (this.standbyGap(service, entry)?.fraction ?? 0);
    if (path === "missing") return 0;
    return path.reduce(
      (sum, { fraction, targets }) => sum + fraction * this.#successRateOf(targets, entry, client),
      0,
    );
  }

  /** Returns the requests that fail in a centre of `network.standby`, which {@link walk} does not follow. */
  standbyGap(service: number, entry: number): StandbyGap | undefined {
    const { model, store } = this.#core;
    const { namespace, name } = store.service(service);
    return model.network.standbyGaps?.find(
      (one) => one.centre === entry && one.service === `${namespace}/${name}`,
    );
  }

  /** Returns the centre whose endpoints the requests from `entry` get. */
  viewedCentre(service: number, entry: number): number {
    return this.#proxies.viewedCentre?.(service, entry) ?? entry;
  }

  /** Returns {@link successRateFrom} for every centre. */
  successRates(service: number, client: Client): number[] {
    const known: KnownTargets = new Map();
    return this.#core.model.topology.centres.map(({ id }) =>
      this.successRateFrom(service, id, client, known),
    );
  }

  #successRateOf(targets: Targets, entry: number, { timeoutUs }: Client): number {
    const { finalCount, exhausted } = targets;
    if (finalCount === 0) return 0;
    targets.answering ??= this.#answeringByCentre(targets.endpoints);
    const answered = targets.answering.reduce(
      (sum, pods, centre) => (pods === 0 ? sum : sum + pods * (1 - this.#loss(entry, centre, timeoutUs))),
      0,
    );
    return (answered / finalCount) * (1 - exhausted);
  }

  #loss(entry: number, centre: number, timeoutUs: number | undefined): number {
    const { network } = this.#core;
    return timeoutUs !== undefined && network.isSlowed(entry, centre)
      ? network.hops.timeoutRate(entry, centre, "newConnection", timeoutUs)
      : this.routes.loss(entry, centre);
  }

  #answeringByCentre(endpoints: readonly Endpoint[]): number[] {
    const byCentre = this.#core.model.topology.centres.map(() => 0);
    for (const { pod, centre, fate, commit } of endpoints) {
      if (fate !== "served") continue;
      const answered = this.callSuccessRate(pod, centre) * (1 - (commit?.failureRate ?? 0));
      byCentre[centre] = (byCentre[centre] ?? 0) + answered;
    }
    return byCentre;
  }

  /** Returns the probability that the pod's calls to other Services succeed. */
  callSuccessRate(pod: PodRecord, centre: number): number {
    return this.discovery?.callSuccessRate(pod, centre) ?? 1;
  }

  /** Returns every pod that gets requests from the centre, without regard to DNS caches and ejection. */
  endpointsFor(service: number, entry: number, isExternal: boolean): readonly number[] {
    return podsOf(this.#routedGroups(service, entry, isExternal, -1));
  }

  #routedGroups(service: number, entry: number, isExternal: boolean, node: number): readonly EndpointGroup[] {
    const groups = this.selection.groups(service, entry, isExternal, node);
    if (!this.shifts.isActive) return groups;
    const { routing } = this.#core.store.service(service);
    const isLocal = isExternal ? routing?.externalLocal : routing?.internalLocal;
    return this.shifts.groups(groups, isLocal === true ? [] : this.#proxies.endpoints(service, entry));
  }
}

function podsOf(groups: readonly EndpointGroup[]): readonly number[] {
  return groups.length === 1 ? (groups[0]?.pods ?? []) : [...new Set(groups.flatMap(({ pods }) => pods))];
}
