/**
 * The chain of a scenario's entry points, outermost first. It computes at which centres the users of each
 * centre enter the cluster, and what fraction of their requests is lost before that.
 *
 * Individual requests are not simulated. Each entry point forwards fractions of the traffic according to its
 * observed state, which lags behind the real one. The fractions are recomputed whenever something on the path
 * changes. With several clusters, an entry point can have an instance in each (rules/cluster-instances.ts). A request
 * passes every entry point, also one that is deployed only elsewhere (detours.ts).
 */

import { present, unreachable } from "../../base/assert.ts";
import { shortLived } from "../../base/units/short-lived.ts";
import type { Micros } from "../../base/units/time.ts";
import { clusterOfCentre } from "../../topology/topology.ts";
import type { ClusterCore } from "../core.ts";
import type { ClusterModel } from "../model/clusters.ts";
import { retriesWithin, shortestClientWaitUs } from "../traffic/client-wait.ts";
import { DelayedViews } from "../traffic/delayed-views.ts";
import type { EndpointGroup } from "../traffic/endpoint-selection.ts";
import type { ObservedEndpoints, ServingPods } from "../traffic/endpoints.ts";
import type { RequestOutcomes } from "../traffic/request-outcomes.ts";
import { isSilent, NO_RETRY } from "../traffic/request-path.ts";
import { BgpEntryPoint } from "./bgp-entry-point.ts";
import { CloudLoadBalancer } from "./cloud-load-balancer.ts";
import { centresSkippingNext, deployedCentresOf, isDeployedIn } from "./detours.ts";
import { DnsEntryPoint, type StrandedUsers } from "./dns-entry-point.ts";
import { EntryFailover } from "./entry-failover.ts";
import type { CentreFraction, EntryPoint, EntryPointContext, NoTarget, RetryPolicy } from "./entry-point.ts";
import { type Arrival, HostLoads, type Passage } from "./host-loads.ts";
import { IngressEntryPoint } from "./ingress-entry-point.ts";
import { Machines } from "./machines.ts";
import { NodeBalancer } from "./node-balancer.ts";
import type { PathChange } from "./path-change.ts";
import { ProxyRetries } from "./proxy-retries.ts";
import { instanceIn, isPerCluster } from "./rules/cluster-instances.ts";
import type { HostFailureMode } from "./rules/host-failures.ts";
import { type EntryPointHost, type EntryPointModel, hostsOf } from "./rules/model.ts";
import { nearestFirst } from "./rules/nearest.ts";
import { ServicePaths } from "./service-paths.ts";
import { SkippedEntryPoints } from "./skipped-entry-points.ts";
import { VrrpEntryPoint } from "./vrrp-entry-point.ts";

/** A fraction of the users' requests that fails before it enters the cluster, and where it fails. */
export type EntryLoss = {
  readonly fraction: number;
  /** Set if it fails at an entry point of one cluster: a centre of that cluster. */
  readonly inClusterOf?: number;
} & (
  | { readonly kind: "centre"; readonly centre: number }
  | { readonly kind: "ingress"; readonly service: number; readonly centre: number }
  | { readonly kind: "down"; readonly name: string; readonly centre: number }
  | { readonly kind: "capacity"; readonly name: string }
  /** A DNS name had no healthy centre. `centre` is its answer or -1, and `unused` the best one that has power. */
  | {
      readonly kind: "noHealthyCentre" | "manualFailback";
      readonly name: string;
      readonly centre: number;
      readonly service: number;
      readonly unused: number;
    }
  | { readonly kind: "deadTarget"; readonly name: string }
  | ({
      readonly kind: "noTarget";
      readonly name: string;
      readonly centre: number;
      readonly service: number;
      readonly isIngress: boolean;
    } & NoTarget)
);

interface Instance {
  readonly model: EntryPointModel;
  readonly entryPoint: EntryPoint;
  /** Undefined if it is the only instance of its entry point. */
  readonly cluster: ClusterModel | undefined;
}

export class EntryPointChain {
  readonly #core: ClusterCore;
  readonly #outcomes: RequestOutcomes;
  readonly #models: readonly EntryPointModel[];
  /** By position in the chain, and then by cluster if there are several. */
  readonly #instances: readonly (readonly Instance[])[];
  readonly #entryPoints: readonly EntryPoint[];
  readonly #names: readonly DnsEntryPoint[];
  readonly #paths: ServicePaths;
  readonly #serving: ServingPods;
  readonly #proxies: ObservedEndpoints;
  readonly #views: DelayedViews;
  readonly #machines: Machines;
  readonly #failover: EntryFailover | undefined;
  readonly #hosts: readonly EntryPointHost[];
  readonly #killed = new Set<EntryPointHost>();
  /** The hosts in `#killed` whose process shut down gracefully instead of crashing. */
  readonly #stopped = new Set<EntryPointHost>();
  readonly #listeners: (() => void)[] = [];
  /**
   * Collects the routing changes that entry points report while their observed states are being updated,
   * keyed by instance. The changes are applied after the update. At other times this is
   * undefined.
   */
  #pendingChanges: Map<Instance, { readonly position: number; readonly change: PathChange }> | undefined;
  /**
   * Caches the result of `entriesOf` by Service and the users' centre. It is cleared whenever the network or an entry
   * point changes.
   */
  readonly #entries = new Map<number, readonly CentreFraction[]>();
  /** Computed when a `hostCapacity` needs it, and dropped together with `#entries`. */
  #loads: HostLoads | undefined;
  #descriptions = new Map<string, string>();
  /** The position of the last proxy before the pods, or -1. It alone retries the requests that fail at a pod. */
  readonly #lastProxy: number;
  readonly #retries: ProxyRetries | undefined;
  readonly #hasTargetGroups: boolean;
  /** Whether a cloud load balancer has a DNS name with an address for each zone. */
  readonly #hasZonalAddresses: boolean;
  /** Whether a change of an entry point can change which pods get the requests that enter at a centre. */
  readonly choosesPods: boolean;
  /** For each position, the centres in which a DNS name there leads past the next entry point. */
  readonly #skipping: readonly (readonly number[])[];
  readonly skipped: SkippedEntryPoints;

  constructor(
    core: ClusterCore,
    models: readonly EntryPointModel[],
    outcomes: RequestOutcomes,
    serving: ServingPods,
    proxies: ObservedEndpoints,
  ) {
    this.#core = core;
    this.#outcomes = outcomes;
    this.#models = models;
    this.#paths = new ServicePaths(core, models);
    this.#hasZonalAddresses = models.some(
      (model) =>
        model.kind === "cloudLoadBalancer" &&
        Object.values(model.services).some(({ dnsTtlUs }) => dnsTtlUs !== undefined),
    );
    this.#serving = serving;
    this.#proxies = proxies;
    this.#views = new DelayedViews(core, "entry-point-view");
    this.#hosts = hostsOf(models);
    this.#machines = new Machines(core, this.#views, () => this.#onMoved());
    if (core.model.network.keepsEntryFailover)
      this.#failover = new EntryFailover(core, this.#machines, () => this.#onMoved());
    this.#instances = models.map((whole, position) => {
      const clusters = isPerCluster(models, position) ? core.model.clusters : undefined;
      return (clusters ?? [undefined]).map((cluster) => {
        const model = cluster ? instanceIn(whole, cluster.centres) : whole;
        return { model, cluster, entryPoint: this.#create(model, position, cluster) };
      });
    });
    this.#entryPoints = this.#instances.flat().map(({ entryPoint }) => entryPoint);
    this.#names = this.#entryPoints.filter((one) => one instanceof DnsEntryPoint);
    this.#skipping = models.map((_, position) => centresSkippingNext(core.model, position));
    this.skipped = new SkippedEntryPoints(core, this.#skipping, (position, home) =>
      present(this.#at(position, home), "the name exists").entryPoint.forward(home, -1),
    );
    this.#lastProxy = models.findLastIndex(({ kind }) => kind === "ingress" || kind === "passiveBalancer");
    const proxy = models[this.#lastProxy];
    if (proxy?.kind === "ingress" || proxy?.kind === "passiveBalancer")
      this.#retries = new ProxyRetries(proxy, this.#contextOf(this.#lastProxy), outcomes);
    this.#hasTargetGroups = this.#entryPoints.some(({ hasTargetGroups }) => hasTargetGroups);
    this.choosesPods = this.#hasTargetGroups || this.#retries?.ejectsPods === true;
    if (this.#hasTargetGroups || models.some(({ kind }) => kind === "ingress"))
      outcomes.selection.userGroups = shortLived((service, centre) => this.#groupsAt(service, centre));
    this.handlers = {
      "entry-point-view": () => {
        this.#pendingChanges = new Map();
        this.#views.applyDue();
        const changes = [...this.#pendingChanges].sort(([, a], [, b]) => b.position - a.position);
        this.#pendingChanges = undefined;
        for (const [instance, { position, change }] of changes) this.#changed(position, instance, change);
      },
      "entry-failover": (home, generation) => this.#failover?.complete(home, generation),
      "entry-point-dns": (position: number) => {
        const entryPoint = this.#at(position, 0)?.entryPoint;
        if (entryPoint instanceof DnsEntryPoint) entryPoint.advance();
      },
      "entry-point-check": (position: number) => {
        const entryPoint = this.#at(position, 0)?.entryPoint;
        if (entryPoint instanceof DnsEntryPoint) entryPoint.checkService();
      },
    };
  }

  /** Refuses if the start of the pods has left a host or a target out of rotation. */
  takeOver(warm: EntryPointChain): boolean {
    this.#descriptions = new Map(warm.#descriptions);
    return this.#views.observedDownCount === warm.#views.observedDownCount;
  }

  readonly handlers: {
    readonly "entry-point-view": () => void;
    readonly "entry-failover": (home: number, generation: number) => void;
    /** The event's subject is the entry point's index in the chain. */
    readonly "entry-point-dns": (position: number) => void;
    readonly "entry-point-check": (position: number) => void;
  };

  /**
   * Returns the centres at which requests from users in the centre `home` enter the cluster, each with its
   * fraction of the requests. If the fractions sum to less than 1, the remaining requests fail before they
   * reach the cluster.
   */
  entriesOf(home: number, service = -1): readonly CentreFraction[] {
    const key = service * this.#core.model.topology.centres.length + home;
    return this.#entries.getOrInsertComputed(key, () =>
      this.#route(0, this.#failover?.centreOf(home) ?? home, service),
    );
  }

  /** Returns where the requests fail that {@link entriesOf} leaves out. */
  lossesOf(home: number, service: number): EntryLoss[] {
    return this.#losses(0, this.#failover?.centreOf(home) ?? home, service, 1);
  }

  /** Whether resolvers cache where the users go, so that a shift of traffic cannot move them at once. */
  get hasDnsName(): boolean {
    return this.#names.length > 0 || this.#hasZonalAddresses;
  }

  /** See {@link Machines.answersAt}. */
  answersAt(centre: number): boolean {
    return this.#machines.answersAt(centre);
  }

  /** Returns how the last proxy before the Service's pods retries requests. */
  retryPolicyOf(service: number): RetryPolicy {
    if (this.#retries === undefined || this.#paths.bypasses(this.#lastProxy, service)) return NO_RETRY;
    return this.#retries.policyOf(service);
  }

  /** `isDirect` is as for `#route`. */
  #losses(
    position: number,
    centre: number,
    service: number,
    fraction: number,
    isDirect = false,
  ): EntryLoss[] {
    const instance = this.#handling(position, centre);
    if (instance === undefined)
      return this.#canEnterAt(centre, isDirect) ? [] : [{ kind: "centre", centre, fraction }];
    const { entryPoint, model } = instance;
    if (this.#isSkipped(position, centre, service, isDirect))
      return this.#losses(position + 1, centre, service, fraction, isDirect);
    const inClusterOf =
      instance.cluster?.centres.includes(centre) === false ? instance.cluster.centres[0] : undefined;
    // Nothing behind the choice of a cluster is to blame if that whole cluster is down.
    if (this.#isClusterDown(instance)) return [{ kind: "centre", centre: inClusterOf ?? centre, fraction }];
    const { name } = model;
    const target = this.#paths.nextService(position, service);
    const isPowered = this.answersAt(centre);
    const forwarded = entryPoint.forward(centre, target);
    const sent = forwarded.reduce((sum, next) => sum + next.fraction, 0);
    const withinCapacity = this.#withinCapacity(instance, centre, target);
    const untargeted = entryPoint.withoutTarget?.(centre, target) ?? [];
    const failed = untargeted.reduce((rest, one) => rest - one.fraction, 1 - sent);
    const lost = fraction * failed;
    const stranded = entryPoint instanceof DnsEntryPoint ? entryPoint.strandedUsers(centre) : undefined;
    const own = (): EntryLoss[] => {
      if (stranded !== undefined) return this.#strandedLosses(position, stranded, service, -1, lost);
      if (entryPoint instanceof CloudLoadBalancer) return [{ kind: "deadTarget", name, fraction: lost }];
      if (!isPowered && (position > 0 || entryPoint instanceof IngressEntryPoint))
        return [{ kind: "centre", centre, fraction: lost }];
      if (entryPoint instanceof IngressEntryPoint)
        return [{ kind: "ingress", service: entryPoint.service, centre, fraction: lost }];
      // Health checks drop every backend if the entry points behind them are down, so those are to blame.
      const isNextDirect = this.#leadsPastNext(position, centre);
      if (isPowered && this.#route(position + 1, centre, service, isNextDirect).length === 0)
        return this.#losses(position + 1, centre, service, lost, isNextDirect);
      return [{ kind: "down", name, centre, fraction: lost }];
    };
    const noTarget = {
      kind: "noTarget",
      name,
      centre,
      service: target,
      isIngress: target !== service,
    } as const;
    const here: EntryLoss[] = [
      ...(failed > 1e-12 ? own() : []),
      ...untargeted.map((one) => ({ ...noTarget, ...one, fraction: fraction * one.fraction })),
      { kind: "capacity" as const, name, fraction: fraction * sent * (1 - withinCapacity) },
    ];
    return [
      ...(instance.cluster ? here.map((loss) => ({ ...loss, inClusterOf: inClusterOf ?? centre })) : here),
      ...forwarded.flatMap((next) =>
        this.#losses(
          position + 1,
          next.centre,
          service,
          fraction * next.fraction * withinCapacity,
          this.#leadsPastNext(position, next.centre),
        ),
      ),
    ]
      .filter((loss) => loss.fraction > 0)
      .flatMap((loss) =>
        loss.kind === "centre" && stranded?.lastResort.includes(loss.centre)
          ? this.#strandedLosses(position, stranded, service, loss.centre, loss.fraction)
          : loss,
      );
  }

  /** The name at `position` is not to blame for the requests that an inner entry point would lose in the unused centre too. */
  #strandedLosses(
    position: number,
    { kind, unused }: StrandedUsers,
    service: number,
    centre: number,
    fraction: number,
  ): EntryLoss[] {
    const { name } = present(this.#models[position], "the name exists");
    const inner =
      unused < 0
        ? []
        : this.#losses(position + 1, unused, service, fraction, this.#leadsPastNext(position, unused));
    const rest = inner.reduce((left, loss) => left - loss.fraction, fraction);
    return rest > 1e-12 ? [...inner, { kind, name, centre, service, unused, fraction: rest }] : inner;
  }

  onChange(listener: () => void): void {
    this.#listeners.push(listener);
  }

  /** Must be called when something may have lost power, been partitioned or recovered. */
  networkChanged(): void {
    const withNodes = this.#hasTargetGroups || this.#entryPoints.some((one) => one instanceof NodeBalancer);
    this.#machines.refresh(this.#hosts, withNodes);
    this.#failover?.machinesChanged();
    this.#refreshBefore(this.#models.length);
  }

  /** Must be called when the success rate of a request that has entered the cluster may have changed. */
  pathsChanged(): void {
    for (const name of this.#names) name.pathsChanged();
  }

  /** Must be called when calls to a Service, or to any, may fare differently. Returns whether an ingress controller makes one. */
  callsChanged(service?: number): boolean {
    const { discovery } = this.#outcomes;
    const isAffected = this.#entryPoints.some(
      (one) =>
        one instanceof IngressEntryPoint &&
        (service === undefined
          ? discovery?.callsOf(one.service).length
          : discovery?.callersOf(service).has(one.service)),
    );
    if (isAffected) this.#forgetRoutes();
    return isAffected;
  }

  /** Must be called when an operator has shifted traffic, or has sent it back to the centres `restored`. */
  trafficShifted(restored: readonly number[], stepUs: Micros): void {
    for (const name of this.#names) name.trafficShifted(restored, stepUs);
    this.skipped.note();
  }

  /** Whether a name with `failback: manual` leaves out the centre until a runbook restores it. */
  awaitsFailback(centre: number): boolean {
    return this.#names.some((name) => name.awaitsFailback(centre));
  }

  /**
   * Called when a machine has gone down or finished booting, or when users have failed over. The listeners are notified
   * at once, because an entry point without health checks reports no change itself.
   */
  #onMoved(): void {
    this.#failover?.machinesChanged();
    this.#refreshBefore(this.#models.length);
    for (const listener of this.#listeners) listener();
  }

  /** Kills a host's process. `host` is an index into the result of `hostsOf`. */
  crash(host: number): void {
    const found = this.#hosts[host];
    if (found !== undefined) this.#killed.add(found);
    this.networkChanged();
  }

  /** Marks the host's shutdown as graceful. Must be called before {@link crash}. */
  terminate(host: number): void {
    const found = this.#hosts[host];
    if (found !== undefined) this.#stopped.add(found);
  }

  restart(host: number): void {
    const found = this.#hosts[host];
    if (found === undefined) return;
    this.#killed.delete(found);
    this.#stopped.delete(found);
    this.networkChanged();
  }

  /** Returns the instance that gets the requests that arrive at the centre. */
  #at(position: number, centre: number): Instance | undefined {
    const instances = this.#instances[position];
    return instances?.[instances.length === 1 ? 0 : clusterOfCentre(this.#core.model.topology, centre)];
  }

  /** Like `#at`, but if the entry point is not deployed in the centre's cluster, it returns the nearest instance that is. */
  #handling(position: number, centre: number): Instance | undefined {
    const instance = this.#at(position, centre);
    if (instance?.cluster === undefined || deployedCentresOf(instance.model)?.length !== 0) return instance;
    const deployed = deployedCentresOf(present(this.#models[position], "an instance has a model")) ?? [];
    return this.#at(position, nearestFirst(this.#core.model.topology, centre, deployed)[0] ?? centre);
  }

  #create(model: EntryPointModel, position: number, cluster: ClusterModel | undefined): EntryPoint {
    const { sim } = this.#core;
    const context = this.#contextOf(position, cluster);
    switch (model.kind) {
      case "dns":
        return new DnsEntryPoint(model, this.#paths.checked[position], context, (event, atUs) =>
          sim.schedule(atUs, sim.kinds[event], position),
        );
      case "vrrp":
        return new VrrpEntryPoint(model, context);
      case "bgp":
        return new BgpEntryPoint(model, context);
      case "loadBalancer":
        return new NodeBalancer(
          model,
          context,
          model.redispatch && (model.connectTimeoutUs ?? 0) < shortestClientWaitUs(this.#core.model),
        );
      case "cloudLoadBalancer":
        return new CloudLoadBalancer(model, context);
      case "passiveBalancer":
        return new NodeBalancer(
          model,
          context,
          model.connectTimeoutUs < shortestClientWaitUs(this.#core.model),
        );
      case "nodePort":
        return new NodeBalancer(model, context, false);
      case "ingress":
        return new IngressEntryPoint(this.#paths.controllerAt(position), context, this.#outcomes);
      default:
        return unreachable(model);
    }
  }

  #contextOf(position: number, cluster?: ClusterModel): EntryPointContext {
    const core = this.#core;
    return {
      core,
      views: this.#views,
      serving: this.#serving,
      proxies: this.#proxies,
      selection: this.#outcomes.selection,
      services: this.#paths.servicesAfter(position),
      isUp: (host) => this.#isUp(host),
      isNodeUp: (node) => this.#machines.isNodeUp(node),
      answersAt: (centre) =>
        position === this.#models.length - 1 ? this.#canEnterAt(centre, false) : this.answersAt(centre),
      isOwn: (centre) => cluster?.centres.includes(centre) ?? true,
      isOutermost: position === 0,
      // A request passes only one of the announced addresses.
      isLastBeforeCluster: this.#models
        .slice(position + 1)
        .every(
          ({ kind, announcedBy }) =>
            kind === "ingress" || (announcedBy && this.#models[position]?.announcedBy),
        ),
      checkedService: this.#paths.nextService(position, -1),
      failureModeOf: (host) => this.#failureModeOf(host),
      hasBackendFrom: (centre) =>
        this.#route(position + 1, centre, -1, this.#leadsPastNext(position, centre)).length > 0,
      request: (centre, service, timeoutUs) => this.#request(position, centre, service, timeoutUs),
      isAvoided: (centre) => this.#outcomes.shifts.isAvoided(centre),
      randomFor: (subject) => {
        const stream = core.streams.counted(`door/${subject}`);
        const atUs = core.sim.now;
        let nth = 0;
        return () => stream.uniform(atUs, nth++);
      },
      changed: (change) => {
        const instance = present(this.#at(position, cluster?.centres[0] ?? 0), "the entry point exists");
        this.#changed(position, instance, change);
      },
    };
  }

  /**
   * Follows a health check of the entry point at `position`. A request that fails in a call counts as timed out, because the pod
   * may wait for its callee.
   */
  #request(position: number, centre: number, service: number, timeoutUs: Micros) {
    const outcomes = this.#outcomes;
    const client = { ...outcomes.users, retryPolicy: retriesWithin(this.retryPolicyOf(service), timeoutUs) };
    const entries = this.#route(position + 1, centre, service, this.#leadsPastNext(position, centre));
    const fates = entries.flatMap((entry) => {
      const path = outcomes.walk(service, entry.centre, client);
      return typeof path === "string"
        ? []
        : path.flatMap(({ targets }) => targets.endpoints.map(({ fate }) => fate));
    });
    // A proxy in front of a silent pod may accept the connection. The longer timeout is assumed.
    const isUnanswered = !this.answersAt(centre) || fates.some(isSilent);
    const { hops } = this.#core.network;
    const inTime = (from: number, to: number): number =>
      1 - hops.timeoutRate(from, to, "newConnection", timeoutUs);
    const successRateOf = ({ centre: entry, slowPaths = [] }: CentreFraction): number =>
      slowPaths.reduce(
        (rate, ends) => rate * inTime(...ends),
        outcomes.successRateFrom(service, entry, { ...client, timeoutUs }),
      );
    return {
      successRate: entries.reduce((sum, entry) => sum + entry.fraction * successRateOf(entry), 0),
      connection: isUnanswered ? "unanswered" : fates.includes("served") ? "established" : "refused",
    } as const;
  }

  #isUp(host: EntryPointHost): boolean {
    return !this.#killed.has(host) && this.#machines.isHostUp(host);
  }

  #failureModeOf(host: EntryPointHost): HostFailureMode {
    const { network } = this.#core;
    if (host.centre >= 0 && !network.isCentrePowered(host.centre)) return "powerLoss";
    if (host.node >= 0 && !network.isNodePowered(host.node)) return "powerLoss";
    if (!this.#killed.has(host)) return "partitioned";
    return this.#stopped.has(host) ? "stopped" : "killed";
  }

  /**
   * Follows the requests that reach the entry point at index `position` in `centre` through the rest of the
   * chain. Returns the fraction that enters the cluster at each centre. `isDirect` is set if a DNS name has led them
   * past the entry point behind it, and they have passed no other since.
   */
  #route(position: number, centre: number, service: number, isDirect = false): readonly CentreFraction[] {
    const instance = this.#handling(position, centre);
    if (instance === undefined) return this.#canEnterAt(centre, isDirect) ? [{ centre, fraction: 1 }] : [];
    if (this.#isSkipped(position, centre, service, isDirect))
      return this.#route(position + 1, centre, service, isDirect);
    if (this.#isClusterDown(instance)) return [];
    const { entryPoint, model } = instance;
    const isDetour = position > 0 && !isDeployedIn(model, centre);
    const { shifts } = this.#outcomes;
    const sums = new Map<number, number>();
    const target = this.#paths.nextService(position, service);
    const withinCapacity = this.#withinCapacity(instance, centre, target);
    // A shift acts at once behind each answer of a name, unless a second name follows. It moves no user to another answer.
    const isShifted = model.kind === "dns" && shifts.isActive && !this.#hasZonalAddresses;
    const delayed: CentreFraction[] = [];
    for (const next of entryPoint.forward(centre, target)) {
      const all = this.#route(position + 1, next.centre, service, this.#leadsPastNext(position, next.centre));
      for (const entry of isShifted ? shifts.withoutAvoided(all) : all) {
        const fraction = next.fraction * withinCapacity * entry.fraction;
        const slowPaths = next.slowPaths?.concat(entry.slowPaths ?? []) ?? entry.slowPaths;
        const via = isDetour ? [centre, ...(next.via ?? []), next.centre, ...(entry.via ?? [])] : entry.via;
        if (slowPaths === undefined && via === undefined)
          sums.set(entry.centre, (sums.get(entry.centre) ?? 0) + fraction);
        else
          delayed.push({
            centre: entry.centre,
            fraction,
            ...(slowPaths && { slowPaths }),
            ...(via && { via }),
          });
      }
    }
    const others = [...sums].map(([at, fraction]) => ({ centre: at, fraction }));
    return [...others, ...delayed].sort((a, b) => a.centre - b.centre);
  }

  /** If no other entry point follows a DNS name, its record leads to the centre's nodes, so one of them must be up. */
  #canEnterAt(centre: number, isDirect: boolean): boolean {
    const needsNode = isDirect || this.#models.at(-1)?.kind === "dns";
    return this.answersAt(centre) && !(needsNode && this.#machines.areAllNodesDownIn(centre));
  }

  #isClusterDown({ cluster }: Instance): boolean {
    return cluster?.centres.every((centre) => !this.answersAt(centre)) === true;
  }

  #leadsPastNext(position: number, centre: number): boolean {
    return this.#skipping[position]?.includes(centre) === true;
  }

  /** A standby cluster is not simulated, and is assumed to have inner entry points of its own. */
  #isSkipped(position: number, centre: number, service: number, isDirect: boolean): boolean {
    if (this.#paths.bypasses(position, service)) return true;
    const canSkip = isDirect || (position > 0 && this.#core.model.network.standby?.includes(centre) === true);
    return canSkip && !isDeployedIn(present(this.#models[position], "an instance has a model"), centre);
  }

  /** Asks the innermost entry point that chooses pods for the Service's requests. */
  #groupsAt(service: number, centre: number): readonly EndpointGroup[] | undefined {
    const end = this.#paths.positionOf(service) ?? this.#models.length;
    for (let position = end - 1; position >= 0; position--) {
      const { entryPoint, model } = this.#at(position, centre) ?? {};
      if (model?.kind === "ingress" && !this.#paths.bypasses(position, service))
        return [
          { pods: this.#outcomes.selection.ofIngress(service, centre, model.isTopologyAware), fraction: 1 },
        ];
      const groups = entryPoint?.groupsAt?.(service, centre);
      if (groups !== undefined) return groups;
    }
    return undefined;
  }

  /** Returns the fraction of the requests from a centre that their hosts have capacity for. */
  #withinCapacity({ model, entryPoint }: Instance, centre: number, target: number): number {
    if (model.hostCapacity === undefined) return 1;
    this.#loads ??= new HostLoads(this.#models, this.#userArrivals(), (position, arrival) =>
      this.#passageOf(position, arrival),
    );
    return this.#loads.handledFraction(entryPoint.hostsFor?.(centre, target) ?? [], model.hostCapacity);
  }

  #userArrivals(): Arrival[] {
    return this.#paths.users.flatMap(({ service, ratePerSecond }) =>
      ratePerSecond.flatMap((rate, home) => {
        const homes = this.hasDnsName ? [home] : this.#outcomes.shifts.homesOf(home);
        return homes.map((shifted) => ({
          centre: this.#failover?.centreOf(shifted) ?? shifted,
          service,
          perSecond: rate / homes.length,
          isDirect: false,
        }));
      }),
    );
  }

  #passageOf(position: number, { centre, service, isDirect }: Arrival): Passage {
    if (this.#isSkipped(position, centre, service, isDirect))
      return { hosts: [], forwarded: [{ centre, fraction: 1, isDirect }] };
    const { entryPoint } = present(this.#handling(position, centre), "the entry point exists");
    const target = this.#paths.nextService(position, service);
    return {
      hosts: entryPoint.hostsFor?.(centre, target) ?? [],
      forwarded: entryPoint
        .forward(centre, target)
        .map((next) => ({ ...next, isDirect: this.#leadsPastNext(position, next.centre) })),
    };
  }

  #changed(position: number, instance: Instance, change: PathChange): void {
    if (this.#pendingChanges !== undefined) {
      this.#pendingChanges.set(instance, { position, change });
      return;
    }
    const { entryPoint, model, cluster } = instance;
    this.#refreshBefore(position);
    if (model.kind === "dns") this.skipped.note();
    const description = `${entryPoint.description}${cluster ? ` in cluster ${cluster.name}` : ""}`;
    const key = `${position} ${cluster?.name}`;
    const isNew = this.#descriptions.get(key) !== description;
    this.#descriptions.set(key, description);
    this.#core.observer.entryPoint(model.name, isNew ? description : "", change);
    for (const listener of this.#listeners) listener();
  }

  /**
   * Refreshes the entry points that come before `position` in the chain. The innermost is refreshed first,
   * because the health checks of an entry point depend on those behind it.
   */
  #refreshBefore(position: number): void {
    this.#forgetRoutes();
    for (let outer = position - 1; outer >= 0; outer--)
      for (const { entryPoint } of this.#instances[outer] ?? []) entryPoint.refresh();
    this.#forgetRoutes();
  }

  #forgetRoutes(): void {
    this.#entries.clear();
    this.#loads = undefined;
  }
}
