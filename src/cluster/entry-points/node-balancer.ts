/**
 * Entry points that spread requests over nodes, whose kube-proxy rules then forward them: a load balancer
 * with health checks, nginx without them, or a plain list of NodePort addresses. Nodes are counted per
 * centre, so computing the fractions does not iterate over them. A Service for which the node matters has its own
 * target group instead.
 */

import { MILLISECOND, type Micros } from "../../base/units/time.ts";
import type { Ends } from "../network/hops.ts";
import type { EndpointGroup } from "../traffic/endpoint-selection.ts";
import { isDeployedIn } from "./detours.ts";
import {
  afterHop,
  type CentreFraction,
  type EntryPoint,
  type EntryPointContext,
  type NoTarget,
  reaches,
  sentFrom,
  whyChecksFail,
} from "./entry-point.ts";
import { PathChecks } from "./path-checks.ts";
import { checkRecoveryMs, checkTimingOf, sequentialCheckDetectionMs } from "./rules/host-failures.ts";
import type {
  EntryPointHost,
  LoadBalancerModel,
  NodePortModel,
  PassiveBalancerModel,
} from "./rules/model.ts";
import { nearestFirst } from "./rules/nearest.ts";
import { type CheckResponse, isForwardedPerNode, TargetGroup, type TargetRules } from "./target-group.ts";

interface NodeCounts {
  /**
   * `inRotation` is the number of nodes to which the load balancer sends requests, and `upInRotation` is how
   * many of them are actually up.
   */
  inRotation: number;
  upInRotation: number;
}

export class NodeBalancer implements EntryPoint {
  readonly #model: LoadBalancerModel | PassiveBalancerModel | NodePortModel;
  readonly #context: EntryPointContext;
  readonly #redispatches: boolean;
  /** The nodes that are configured as backends. They follow the nodes that an autoscaler adds and removes. */
  readonly #backends = new Set<number>();
  /** By centre. Undefined if the nodes have to be counted again. */
  #counts: readonly NodeCounts[] | undefined;
  /**
   * Indices into `context.views`, by node id. Each entry records whether the load balancer considers the node
   * healthy, and is created when the node first fails.
   */
  readonly #nodeViews = new Map<number, number>();
  /**
   * Indices into `context.views`, by pair of centres. Each entry records whether the load balancer in one
   * centre considers the nodes of the other centre reachable.
   */
  readonly #linkViews = new Map<number, number>();
  /** By pair of centres, the checks of each node over a path that has had a `slow` failure. */
  readonly #pathChecks = new Map<number, PathChecks>();
  readonly #groups = new Map<number, TargetGroup>();

  /** With `redispatches`, a request to a dead node is retried on another one. */
  constructor(
    model: LoadBalancerModel | PassiveBalancerModel | NodePortModel,
    context: EntryPointContext,
    redispatches: boolean,
  ) {
    this.#model = model;
    this.#context = context;
    this.#redispatches = redispatches;
    context.core.store.listen((change) => {
      if (change.type !== "nodeAdded" && change.type !== "nodeRemoved") return;
      if (!context.isOwn(context.core.model.topology.nodes[change.node]?.centre ?? -1)) return;
      this.#refreshNode(change.node);
      context.changed({ sinceUs: context.core.sim.now, milestones: [] });
    });
    const rules: TargetRules = {
      name: model.name,
      targets: "nodes",
      centres: model.centres ?? [...new Set(model.hosts.map(({ centre }) => centre))],
      checkDelayUs:
        model.kind === "loadBalancer"
          ? (response, _, random) => checkDelayUs(model, response, random)
          : undefined,
      registrationUs: 0,
      deregistrationUs: 0,
      redispatches,
    };
    for (const service of context.services.filter((one) => isForwardedPerNode(context, one)))
      this.#groups.set(
        service,
        new TargetGroup(rules, service, context, (sinceUs) => this.#notify(sinceUs, service)),
      );
  }

  forward(centre: number, service: number): readonly CentreFraction[] {
    const hostCentre = this.#hostCentreFor(centre);
    if (hostCentre < 0) return [];
    const parts = this.#forwardFrom(hostCentre, service);
    if (hostCentre === centre || this.#context.isOutermost) return parts;
    return parts.map((part) =>
      afterHop(this.#context.core, centre, hostCentre, { ...part, via: [hostCentre] }),
    );
  }

  hostsFor(centre: number): readonly EntryPointHost[] {
    const hostCentre = this.#hostCentreFor(centre);
    return this.#model.hosts.filter((host) => host.centre === hostCentre && this.#context.isUp(host));
  }

  #forwardFrom(hostCentre: number, service: number): readonly CentreFraction[] {
    let inRotation = 0;
    let reached = 0;
    const available: CentreFraction[] = [];
    for (const to of this.#centresFrom(hostCentre)) {
      const nodes = this.#groups.get(service)?.at(to) ?? this.#countsByCentre()[to];
      if (nodes === undefined || !this.#isLinkObservedUp(hostCentre, to)) continue;
      const used = this.#usedFraction(hostCentre, to);
      const up = used * nodes.upInRotation;
      inRotation += used * nodes.inRotation;
      if (up === 0 || !reaches(this.#context.core, hostCentre, to)) continue;
      reached += up;
      available.push({ centre: to, fraction: up });
    }
    const all = this.#redispatches ? reached : inRotation;
    const parts = available.map(({ centre: to, fraction }) => ({ centre: to, fraction: fraction / all }));
    return sentFrom(this.#context.core, hostCentre, parts);
  }

  /** Returns how much of their usual traffic the nodes of a centre keep if the path to them is slow or lossy. */
  #usedFraction(from: number, to: number): number {
    const passing = this.#pathChecks.get(this.#linkKey(from, to))?.passingFraction ?? 1;
    const timeoutUs = this.#model.kind === "nodePort" ? undefined : this.#model.connectTimeoutUs;
    if (!this.#redispatches || timeoutUs === undefined) return passing;
    // The handshake takes one round trip, like a request on an open connection.
    return passing * (1 - this.#context.core.network.hops.timeoutRate(from, to, "keepAlive", timeoutUs));
  }

  withoutTarget(centre: number, service: number): readonly NoTarget[] {
    const group = this.#groups.get(service);
    const hostCentre = this.#hostCentreFor(centre);
    if (hostCentre < 0) return [];
    const paths = this.#centresFrom(hostCentre).map((to): Ends => [hostCentre, to]);
    if (paths.some((ends) => this.#usedFraction(...ends) === 0) && this.forward(centre, service).length === 0)
      return [{ fraction: 1, reason: whyChecksFail(this.#context.core, paths) }];
    if (group === undefined) return [];
    const targets = this.#centresFrom(hostCentre).map((to) => group.at(to));
    if (targets.some((one) => (this.#redispatches ? one.upInRotation : one.inRotation) > 0)) return [];
    return [{ fraction: 1, reason: targets.some(({ hasPending }) => hasPending) ? "pending" : "none" }];
  }

  groupsAt(service: number, centre: number): readonly EndpointGroup[] | undefined {
    return this.#groups.get(service)?.at(centre).groups;
  }

  get hasTargetGroups(): boolean {
    return this.#groups.size > 0;
  }

  refresh(): void {
    for (const group of this.#groups.values()) group.refresh();
    for (const { id, centre } of this.#context.core.model.topology.nodes)
      if (this.#context.isOwn(centre)) this.#refreshNode(id);
    this.#refreshLinks();
  }

  get description(): string {
    const inRotation = this.#countsByCentre().reduce((sum, nodes) => sum + nodes.inRotation, 0);
    return `${inRotation} nodes in use`;
  }

  /**
   * Returns the centre of the load balancer host that handles requests arriving at `centre`, or -1 if no
   * suitable host is up. Only the hosts that the centre reaches can be used, and an outer entry point prefers the nearest.
   */
  #hostCentreFor(centre: number): number {
    if (this.#model.kind === "nodePort") return centre;
    const { hosts } = this.#model;
    const near = hosts.filter((host) => host.centre === centre);
    const available = (near.length > 0 ? near : hosts).filter((host) => this.#context.isUp(host));
    const { core, isOutermost } = this.#context;
    if (near.length > 0) return available[0]?.centre ?? -1;
    const reached = available.map((host) => host.centre).filter((to) => reaches(core, centre, to));
    return (isOutermost ? reached : nearestFirst(core.model.topology, centre, reached))[0] ?? -1;
  }

  #centresFrom(hostCentre: number): readonly number[] {
    // If a list of NodePort addresses is the outermost entry point, clients use the nodes of all listed
    // centres. Behind another entry point, only the nodes of the centre where the request arrived are used, if it is listed.
    const isList =
      this.#model.kind !== "nodePort" || this.#context.isOutermost || !isDeployedIn(this.#model, hostCentre);
    return (isList ? this.#model.centres : undefined) ?? [hostCentre];
  }

  #refreshLinks(): void {
    const { core, views } = this.#context;
    if (this.#model.kind !== "loadBalancer") return;
    for (const { centre } of this.#model.hosts) {
      for (const to of this.#centresFrom(centre)) {
        this.#refreshPath(this.#model, centre, to);
        if (to === centre) continue;
        const isConnected = core.network.connected(centre, to);
        const key = this.#linkKey(centre, to);
        let index = this.#linkViews.get(key);
        if (index === undefined) {
          if (isConnected) continue;
          index = views.add((sinceUs) => this.#notify(sinceUs));
          this.#linkViews.set(key, index);
        }
        views.setActual(index, isConnected, () => this.#delayUs(`line/${key}`, isConnected));
      }
    }
  }

  #refreshPath({ name, check }: LoadBalancerModel, from: number, to: number): void {
    const { network, model } = this.#context.core;
    const key = this.#linkKey(from, to);
    if (!this.#pathChecks.has(key) && !network.isSlowed(from, to)) return;
    const pathCheck = { ...check, timeoutUs: Math.min(check.everyUs, check.timeoutUs) };
    const notify = (sinceUs: Micros): void => this.#notify(sinceUs);
    const checks = this.#pathChecks.getOrInsertComputed(
      key,
      () => new PathChecks(`${name}/${key}`, pathCheck, this.#context, notify, sequentialCheckDetectionMs),
    );
    for (const { id, centre } of model.topology.nodes)
      if (centre === to && this.#backends.has(id)) checks.setPath(id, from, to);
      else checks.setFailureRate(id, 0);
  }

  #isLinkObservedUp(from: number, to: number): boolean {
    const index = this.#linkViews.get(this.#linkKey(from, to));
    return index === undefined || this.#context.views.isObservedUp(index);
  }

  #linkKey(from: number, to: number): number {
    return from * this.#context.core.model.topology.centres.length + to;
  }

  #refreshNode(node: number): void {
    const { core, views } = this.#context;
    const isUp = this.#context.isNodeUp(node);
    this.#counts = undefined;
    // The deletion of a failed node's Node object does not remove its address from the configuration.
    if (core.store.node(node).exists) this.#backends.add(node);
    else if (isUp) this.#backends.delete(node);
    let view = this.#nodeViews.get(node);
    if (view === undefined && (isUp || !this.#backends.has(node))) return;
    view ??= views.add((sinceUs) => {
      this.#counts = undefined;
      this.#notify(sinceUs);
    });
    this.#nodeViews.set(node, view);
    views.setActual(view, isUp, () => this.#delayUs(`node/${core.model.topology.nodes[node]?.name}`, isUp));
  }

  #countsByCentre(): readonly NodeCounts[] {
    if (this.#counts !== undefined) return this.#counts;
    const { core, views } = this.#context;
    const { centres, nodes } = core.model.topology;
    const byCentre = centres.map(() => ({ inRotation: 0, upInRotation: 0 }));
    for (const node of this.#backends) {
      const [view, counts] = [this.#nodeViews.get(node), byCentre[nodes[node]?.centre ?? -1]];
      if (counts === undefined || (view !== undefined && !views.isObservedUp(view))) continue;
      counts.inRotation++;
      if (view === undefined || views.isUp(view)) counts.upInRotation++;
    }
    this.#counts = byCentre;
    return byCentre;
  }

  /**
   * Returns how long health checks take to notice that a node or link went down or came up. Returns Infinity
   * for nginx and NodePort lists, which have no active health checks.
   */
  #delayUs(subject: string, isUp: boolean): Micros {
    if (this.#model.kind !== "loadBalancer") return Number.POSITIVE_INFINITY;
    const random = this.#context.randomFor(`${this.#model.name}/${subject}`);
    return checkDelayUs(this.#model, isUp ? "passes" : "silent", random());
  }

  #notify(sinceUs: Micros, targetsOf?: number): void {
    const atUs = this.#context.core.sim.now;
    this.#context.changed({ sinceUs, targetsOf, milestones: [{ stage: "balancer", atUs }] });
  }
}

function checkDelayUs({ check }: LoadBalancerModel, response: CheckResponse, random: number): Micros {
  const timing = checkTimingOf(check);
  if (response === "passes") return checkRecoveryMs(timing, random) * MILLISECOND;
  return (
    sequentialCheckDetectionMs(timing, response === "fails" ? "killed" : "partitioned", random) * MILLISECOND
  );
}
