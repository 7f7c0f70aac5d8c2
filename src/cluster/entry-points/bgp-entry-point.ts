/**
 * An anycast address that several hosts announce over BGP. The routers of each centre spread connections over
 * the routes that they currently have (ECMP).
 */

import { MILLISECOND, type Micros } from "../../base/units/time.ts";
import type { EndpointGroup } from "../traffic/endpoint-selection.ts";
import { AnnouncingNodes } from "./announcing-nodes.ts";
import type { NoTarget } from "./entry-point.ts";
import {
  type CentreFraction,
  type EntryPoint,
  type EntryPointContext,
  fractionsByCentre,
  reaches,
  sentFrom,
} from "./entry-point.ts";
import { PathChecks } from "./path-checks.ts";
import { errorWaitMs, routeRecoveryMs, routeWithdrawalMs } from "./rules/bgp.ts";
import {
  checkDetectionMs,
  checkRecoveryMs,
  checkTimingOf,
  type HostFailureMode,
  refuses,
} from "./rules/host-failures.ts";
import type { BgpEntryPointModel, EntryPointHost, HealthCheck } from "./rules/model.ts";
import { distance } from "./rules/nearest.ts";

type LossCause = HostFailureMode | "checkFailed";

export class BgpEntryPoint implements EntryPoint {
  readonly #model: BgpEntryPointModel;
  readonly #context: EntryPointContext;
  readonly #announcers: AnnouncingNodes;
  /**
   * For each centre and host, an index into `context.views`. That entry records whether the centre's routers
   * currently have a route to the host.
   */
  readonly #routes: readonly (readonly number[])[];
  /** For each centre and host, the path length. Only the shortest routes are used. */
  readonly #pathLengths: readonly (readonly number[])[];
  /** For each centre, whether the session with each host survives a slow or lossy path. */
  readonly #sessions: readonly PathChecks[];
  readonly #lossCauses: LossCause[];
  /** The time at which each route was last withdrawn, keyed by the route's index from `#routes`. */
  readonly #withdrawnUs = new Map<number, Micros>();
  /**
   * The time at which each route's BGP session last ended with an error, and the error wait time that
   * followed. It is keyed by the route's index from `#routes`.
   */
  readonly #errors = new Map<number, { readonly atUs: Micros; readonly waitMs: number }>();

  constructor(model: BgpEntryPointModel, context: EntryPointContext) {
    this.#model = model;
    this.#context = context;
    this.#announcers = new AnnouncingNodes(model, context);
    this.#lossCauses = model.hosts.map(() => "powerLoss");
    const { topology } = context.core.model;
    this.#routes = topology.centres.map(() =>
      model.hosts.map((_, hostIndex) => {
        const index: number = context.views.add((sinceUs) => this.#onViewChanged(index, hostIndex, sinceUs));
        return index;
      }),
    );
    this.#sessions = topology.centres.map(
      ({ id }) => new PathChecks(`${model.name}/${id}`, livenessOf(model), context, () => this.refresh()),
    );
    this.#pathLengths = topology.centres.map(({ id }) =>
      model.hosts.map(({ centre }) => (model.paths === "equal" ? 0 : distance(topology, id, centre))),
    );
  }

  forward(centre: number, service: number): readonly CentreFraction[] {
    const { hosts } = this.#model;
    const used = this.#usedHosts(centre, service);
    const reachable = used.filter((hostIndex) => this.#isReachable(centre, hostIndex));
    const parts = fractionsByCentre(
      reachable.map((hostIndex) => hosts[hostIndex]?.centre ?? -1),
      used.length,
    );
    return sentFrom(this.#context.core, centre, parts);
  }

  hostsFor(centre: number, service: number): readonly EntryPointHost[] {
    return this.#usedHosts(centre, service).flatMap((hostIndex) => this.#model.hosts[hostIndex] ?? []);
  }

  withoutTarget(_: number, service: number): readonly NoTarget[] {
    return this.#announcers.withoutTarget(service);
  }

  groupsAt(service: number, centre: number): readonly EndpointGroup[] | undefined {
    return this.#announcers.groupsAt(service, centre, () =>
      this.#routes.flatMap((_, from) =>
        this.#usedHosts(from, service).filter((host) => this.#isReachable(from, host)),
      ),
    );
  }

  get hasTargetGroups(): boolean {
    return this.#announcers.services.length > 0;
  }

  refresh(): void {
    this.#announcers.refresh();
    const { hosts } = this.#model;
    const { views } = this.#context;
    for (const [hostIndex, host] of hosts.entries()) {
      const passesCheck = this.#announcers.passesCheck(host);
      for (const [centre, routes] of this.#routes.entries()) {
        const index = routes[hostIndex] ?? 0;
        this.#sessions[centre]?.setFailureRate(hostIndex, this.#missRate(host.centre, centre));
        const isHeard = this.#sessions[centre]?.passes(hostIndex) === true;
        const isReachable = isHeard && this.#isReachable(centre, hostIndex);
        if (isReachable && passesCheck)
          views.setActual(index, true, () => this.#recoveryDelayUs(index, hostIndex));
        else {
          const cause = isReachable ? "checkFailed" : this.#context.failureModeOf(host);
          if (views.isUp(index)) this.#lossCauses[hostIndex] = cause;
          views.setActual(index, false, () => (isHeard ? this.#withdrawalDelayUs(hostIndex, cause) : 0));
        }
      }
    }
  }

  get description(): string {
    const announced = this.#model.hosts.filter((_, hostIndex) =>
      this.#routes.some((routes) => this.#context.views.isObservedUp(routes[hostIndex] ?? 0)),
    );
    return `routes to ${announced.map(({ name }) => name).join(", ") || "nowhere"}`;
  }

  #missRate(a: number, b: number): number {
    const { hops } = this.#context.core.network;
    return this.#model.bfd === undefined
      ? hops.timeoutRate(a, b, "keepAlive", livenessOf(this.#model).timeoutUs)
      : Math.max(hops.missRate(a, b), hops.missRate(b, a));
  }

  /** Returns the hosts over which the centre's routers spread the Service's connections. */
  #usedHosts(centre: number, service: number): number[] {
    const lengths = this.#pathLengths[centre] ?? [];
    const routed = (this.#routes[centre] ?? []).flatMap((route, host) =>
      this.#context.views.isObservedUp(route) && this.#announcers.announces(service, host) ? [host] : [],
    );
    const shortest = Math.min(...routed.map((host) => lengths[host] ?? 0));
    return routed.filter((host) => lengths[host] === shortest);
  }

  #isReachable(centre: number, hostIndex: number): boolean {
    const host = this.#model.hosts[hostIndex];
    return host !== undefined && this.#context.isUp(host) && reaches(this.#context.core, centre, host.centre);
  }

  #withdrawalDelayUs(hostIndex: number, cause: LossCause): Micros {
    const { holdUs, bfd, check, hosts } = this.#model;
    const random = this.#randomFor(hostIndex);
    if (cause === "checkFailed") {
      return check === undefined
        ? 0
        : checkDetectionMs(checkTimingOf(check), "killed", random()) * MILLISECOND;
    }
    const settings = {
      holdMs: holdUs / MILLISECOND,
      otherSessions: hosts.length - 1,
      ...(bfd && { bfd: { intervalMs: bfd.intervalUs / MILLISECOND, multiplier: bfd.multiplier } }),
    };
    return routeWithdrawalMs(settings, cause, random) * MILLISECOND;
  }

  #recoveryDelayUs(index: number, hostIndex: number): Micros {
    const { check } = this.#model;
    const random = this.#randomFor(hostIndex);
    const cause = this.#lossCauses[hostIndex] ?? "powerLoss";
    if (cause === "checkFailed") {
      return check === undefined ? 0 : checkRecoveryMs(checkTimingOf(check), random()) * MILLISECOND;
    }
    const lostUs = this.#context.core.sim.now - (this.#withdrawnUs.get(index) ?? 0);
    return (
      routeRecoveryMs(lostUs / MILLISECOND, cause, random, this.#errors.get(index)?.waitMs) * MILLISECOND
    );
  }

  #randomFor(hostIndex: number) {
    return this.#context.randomFor(this.#model.hosts[hostIndex]?.name ?? "");
  }

  #onViewChanged(index: number, hostIndex: number, sinceUs: Micros): void {
    const atUs = this.#context.core.sim.now;
    if (!this.#context.views.isObservedUp(index)) {
      this.#withdrawnUs.set(index, atUs);
      const cause = this.#lossCauses[hostIndex] ?? "powerLoss";
      if (cause !== "checkFailed" && !refuses(cause)) {
        const before = this.#errors.get(index);
        const waitMs = errorWaitMs(before?.waitMs, (atUs - (before?.atUs ?? 0)) / MILLISECOND);
        this.#errors.set(index, { atUs, waitMs });
      }
    }
    this.#context.changed({ sinceUs, milestones: [{ stage: "door", atUs }] });
  }
}

/** Without BFD, a keepalive is sent after a third of the hold time, and TCP has the rest to deliver it (RFC 4271). */
function livenessOf({ holdUs, bfd }: BgpEntryPointModel): HealthCheck {
  return bfd === undefined
    ? { everyUs: holdUs / 3, timeoutUs: (2 * holdUs) / 3, failures: 1, successes: 1 }
    : { everyUs: bfd.intervalUs, timeoutUs: 0, failures: bfd.multiplier, successes: 1 };
}
