/**
 * Distributes the user requests of one load step over the centres at which users enter, and from there over the
 * endpoints that each centre's proxies know. A request that reaches no pod fails here.
 */
import { type Micros, SECOND } from "../../base/units/time.ts";
import type { ClusterCore } from "../core.ts";
import { linksToEntry } from "../entry-points/entry-point.ts";
import type { Ends } from "../network/hops.ts";
import { type Branch, type Client, isSilent } from "../traffic/request-path.ts";
import type { Traffic } from "../traffic/traffic.ts";
import type { PodLoads } from "./load-pods.ts";
import { demandAt } from "./rules/demand.ts";
import type { ServiceLoad, UserGroup } from "./service-load.ts";
import { proxyWaitOf } from "./user-delays.ts";

type Routing = Pick<Traffic, "clients" | "flows" | "outcomes" | "successRate">;

/** Where some requests enter the cluster, and how they are sent on from there. */
interface Origin {
  readonly group: UserGroup;
  readonly entry: number;
  readonly client: Client;
  readonly isKeepAlive: boolean;
}

export class UserRequests {
  readonly #core: ClusterCore;
  readonly #routing: Routing;
  readonly #pods: PodLoads;

  constructor(core: ClusterCore, routing: Routing, pods: PodLoads) {
    this.#core = core;
    this.#routing = routing;
    this.#pods = pods;
  }

  /** Sends the requests of the step that ends now. */
  send(target: ServiceLoad, stepUs: Micros): void {
    const { now } = this.#core.sim;
    const demand = demandAt(target.demand, now - stepUs / 2);
    target.offered = 0;
    target.capacity = 0;
    target.answeredIn.fill(0);
    this.#routing.flows.endSpan(target.service, now);
    for (const group of target.groups) {
      const base = group.rates.reduce((sum, rate) => sum + rate, 0);
      const fresh = base * demand * (stepUs / SECOND);
      target.offered += base * demand;
      group.delays?.beginStep();
      const attempts = group.attempts.send(fresh);
      group.firstAttempts = attempts > 0 ? fresh / attempts : 1;
      const remaining = this.#settleEarlierPaths(target, group, attempts, stepUs);
      if (base > 0) this.#enter(target, group, this.#byEntry(target, group, remaining, base));
    }
  }

  /**
   * A step sends its requests along the paths as they are at its end, but the paths may have been better or worse
   * earlier in the step. This settles as many attempts as make up for the difference, so that a failure shorter
   * than a step costs as many requests as it does without a load model. Returns the attempts that remain.
   */
  #settleEarlierPaths(target: ServiceLoad, group: UserGroup, attempts: number, stepUs: Micros): number {
    const { service, outcomes } = target;
    const mean = outcomes.meanPathSuccessRate(stepUs);
    const last = Math.min(1, this.#routing.successRate(service));
    if (Math.abs(mean - last) < 1e-12) return attempts;
    const settled = attempts * (mean < last ? 1 - mean / last : (mean - last) / (1 - last));
    const succeeded = mean < last ? 0 : settled * outcomes.queueSuccessRate;
    group.succeeded += succeeded;
    group.failed += settled - succeeded;
    return attempts - settled;
  }

  /** Returns the attempts that enter the cluster at each centre. `base` is the sum of the group's rates. */
  #byEntry({ service }: ServiceLoad, group: UserGroup, attempts: number, base: number): number[] {
    const entering = group.rates.map(() => 0);
    for (const [home, rate] of group.rates.entries()) {
      if (rate === 0) continue;
      const requests = (attempts * rate) / base;
      let lost = 1;
      for (const { centre, fraction: sent, slowPaths, via } of this.#routing.clients.entriesOf(
        home,
        service,
      )) {
        const fraction = group.delays ? sent : sent * this.#core.network.hops.deliveredOver(slowPaths);
        entering[centre] = (entering[centre] ?? 0) + requests * fraction;
        lost -= fraction;
        group.delays?.addEntry(this.#pathsTo(home, centre, slowPaths, via), centre, requests * fraction);
      }
      if (lost > 0) group.failed += requests * lost;
    }
    return entering;
  }

  /** A detour (`via`) adds all its links, of which `slowPaths` has only the degraded ones. */
  #pathsTo(
    home: number,
    centre: number,
    slowPaths: readonly Ends[] | undefined,
    via: readonly number[] | undefined,
  ): readonly Ends[] {
    const [arrival, ...detour] = via ?? [];
    if (arrival === undefined) return slowPaths ?? this.#usualPaths(home, centre);
    const links = linksToEntry(arrival, detour, centre);
    const others = slowPaths?.filter(([a, b]) => !links.some(([from, to]) => from === a && to === b)) ?? [];
    return [...(others.length > 0 ? others : this.#usualPaths(home, arrival)), ...links];
  }

  /** Unless an entry point forwards them over it, users avoid a path that has failed, and arrive from outside. */
  #usualPaths(home: number, entry: number): Ends[] {
    const { network } = this.#core;
    const isIntact = network.connected(home, entry) && !network.isSlowed(home, entry);
    return home !== entry && isIntact && !this.#routing.outcomes.shifts.isAvoided(home)
      ? [[home, entry]]
      : [];
  }

  #enter(target: ServiceLoad, group: UserGroup, byEntry: readonly number[]): void {
    const { clients } = this.#routing;
    const { service, keepAliveFraction } = target;
    const client = clients.of(service);
    for (const [entry, requests] of byEntry.entries()) {
      if (requests <= 0) continue;
      const origin = { group, entry, client, isKeepAlive: false };
      if (keepAliveFraction < 1) this.#route(target, origin, requests * (1 - keepAliveFraction));
      const keptAlive = requests * keepAliveFraction;
      if (keptAlive === 0) continue;
      const hung = keptAlive * clients.hungFraction(service, entry);
      group.failed += hung;
      const keepAlive = { ...origin, client: clients.keepAliveOf(service), isKeepAlive: true };
      this.#route(target, keepAlive, keptAlive - hung);
    }
  }

  #route({ service }: ServiceLoad, origin: Origin, requests: number): void {
    const { group, entry, client } = origin;
    const path = this.#routing.outcomes.walk(service, entry, client);
    if (path === "outside") {
      const failed = requests * (this.#routing.outcomes.standbyGap(service, entry)?.fraction ?? 0);
      group.succeeded += requests - failed;
      group.failed += failed;
    } else if (path === "missing") group.failed += requests;
    else for (const branch of path) this.#distribute(service, origin, requests * branch.fraction, branch);
  }

  #distribute(service: number, origin: Origin, requests: number, { targets, mesh }: Branch): void {
    const { group, entry, isKeepAlive } = origin;
    const { endpoints, finalCount, exhausted } = targets;
    const { model, sim } = this.#core;
    const lost = requests * exhausted;
    group.failed += lost;
    if (finalCount === 0) return;
    const each = (requests - lost) / finalCount;
    const { delays } = group;
    const byCentre = delays && model.topology.centres.map(() => 0);
    for (const { pod, centre, fate, isRetried, commit } of endpoints) {
      if (isRetried) continue;
      // With a timeout, lost packets delay a request instead, and the timeout decides whether it fails.
      const loss = delays === undefined ? this.#routing.outcomes.routes.loss(entry, centre) : 0;
      const arriving = fate === "served" ? each * (1 - loss) : 0;
      group.failed += each - arriving;
      if (arriving <= 0) continue;
      const part = this.#pods.partOf(this.#pods.of(pod, sim.now), service, group.index);
      part.arrivals += arriving;
      part.commit = commit;
      part.routedTo = mesh?.destination.service;
      part.demand += arriving * group.firstAttempts;
      if (byCentre !== undefined) byCentre[centre] = (byCentre[centre] ?? 0) + arriving;
    }
    if (byCentre === undefined) return;
    const silent = endpoints.filter(({ fate, isRetried }) => isRetried && isSilent(fate));
    delays?.addPaths(
      entry,
      byCentre,
      isKeepAlive,
      proxyWaitOf(targets.retryPolicy, silent.length, finalCount),
    );
  }
}
