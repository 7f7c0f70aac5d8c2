/**
 * Models a virtual IP address that keepalived moves between hosts. The current master is tracked separately
 * for each centre. During a network partition between two hosts, both hold the address and users reach the
 * one on their side.
 */

import { MILLISECOND, type Micros } from "../../base/units/time.ts";
import type { EndpointGroup } from "../traffic/endpoint-selection.ts";
import { AnnouncingNodes } from "./announcing-nodes.ts";
import { isDeployedIn } from "./detours.ts";
import type { NoTarget } from "./entry-point.ts";
import {
  type CentreFraction,
  type EntryPoint,
  type EntryPointContext,
  reaches,
  sentFrom,
} from "./entry-point.ts";
import { PathChecks } from "./path-checks.ts";
import {
  checkDetectionMs,
  checkRecoveryMs,
  checkTimingOf,
  type HostFailureMode,
} from "./rules/host-failures.ts";
import type { EntryPointHost, VrrpEntryPointModel } from "./rules/model.ts";
import {
  preemptMs,
  priorityOf,
  skewMs,
  staleNeighbourMs,
  stepsDownSilently,
  takeOverMs,
} from "./rules/vrrp.ts";

interface CentreState {
  readonly centre: number;
  /**
   * For each host, an index into `context.views`. That entry records whether the host is considered available
   * from this centre.
   */
  readonly hosts: readonly number[];
  /**
   * An index into `context.views`. That entry records whether packets for the virtual IP address reach its
   * owner. They do not while the routers have a stale ARP entry, or before the owner has taken the address.
   */
  readonly arpView: number;
  /** Whether the advertisements of each host get through a lossy path. */
  readonly adverts: PathChecks;
  owner: number;
  /** When a backup takes over from the owner, if that has failed. */
  takeOverUs: Micros;
}

type LossCause = HostFailureMode | "checkFailed";

export class VrrpEntryPoint implements EntryPoint {
  readonly #model: VrrpEntryPointModel;
  readonly #context: EntryPointContext;
  readonly #announcers: AnnouncingNodes;
  readonly #centres: readonly CentreState[];
  /** The cause of each host's most recent failure. */
  readonly #lossCauses: LossCause[];
  /** With a Lease: for each host, an index into `context.views`. It records whether the host could still hold the address. */
  readonly #leaseViews: readonly number[] = [];

  constructor(model: VrrpEntryPointModel, context: EntryPointContext) {
    this.#model = model;
    this.#context = context;
    this.#announcers = new AnnouncingNodes(model, context);
    this.#lossCauses = model.hosts.map(() => "powerLoss");
    const { views, core } = context;
    this.#centres = core.model.topology.centres.map(({ id }) => {
      const hosts = model.hosts.map((_, host) =>
        views.add((sinceUs) => this.#onViewChanged(id, host, sinceUs)),
      );
      const arpView = views.add((sinceUs) => this.#notify(sinceUs));
      // A backup takes over after three missed advertisements, and steps down at the next one (RFC 5798).
      const check = { everyUs: model.advertUs, timeoutUs: 0, failures: 3, successes: 1 };
      const adverts = new PathChecks(model.name, check, context, () => this.refresh());
      return { centre: id, hosts, arpView, adverts, owner: 0, takeOverUs: 0 };
    });
    if (model.renewDeadlineUs === undefined) return;
    this.#leaseViews = model.hosts.map(() => views.add((sinceUs) => this.#notify(sinceUs)));
    core.api.onAvailability(() => this.#onApiChanged());
  }

  forward(centre: number, service: number): readonly CentreFraction[] {
    const parts = this.hostsFor(centre, service).map((holder) => ({ centre: holder.centre, fraction: 1 }));
    return sentFrom(this.#context.core, centre, parts);
  }

  hostsFor(centre: number, service: number): readonly EntryPointHost[] {
    const state = this.#centres[centre];
    const holder = state && this.#model.hosts[this.#reachedHolder(state, service) ?? -1];
    return holder ? [holder] : [];
  }

  withoutTarget(_: number, service: number): readonly NoTarget[] {
    return this.#announcers.withoutTarget(service);
  }

  groupsAt(service: number, centre: number): readonly EndpointGroup[] | undefined {
    return this.#announcers.groupsAt(service, centre, () =>
      this.#centres.flatMap((state) => this.#reachedHolder(state, service) ?? []),
    );
  }

  get hasTargetGroups(): boolean {
    return this.#announcers.services.length > 0;
  }

  refresh(): void {
    this.#announcers.refresh();
    const { hosts } = this.#model;
    const { views, core } = this.#context;
    for (const [hostIndex, host] of hosts.entries()) {
      const passesCheck = this.#announcers.passesCheck(host) && this.#mayAcquire(hostIndex);
      for (const state of this.#centres) {
        state.adverts.setFailureRate(hostIndex, this.#missRate(state.centre, host.centre));
        const isHeard = state.adverts.passes(hostIndex);
        const isReachable = isHeard && this.#isReachable(state.centre, hostIndex);
        const index = state.hosts[hostIndex] ?? 0;
        if (isReachable && passesCheck) this.#setAvailable(state, hostIndex);
        else {
          const cause = isReachable ? "checkFailed" : this.#context.failureModeOf(host);
          if (views.isUp(index)) this.#lossCauses[hostIndex] = cause;
          views.setActual(index, false, () => {
            const delayUs = isHeard ? this.#failoverDelayUs(state, hostIndex, cause) : 0;
            // While the address flaps, the gratuitous ARP of each takeover corrects a stale entry.
            if (!isHeard && !views.isObservedUp(state.arpView)) views.suspend(state.arpView, 0);
            if (hostIndex === state.owner) state.takeOverUs = core.sim.now + delayUs;
            return delayUs;
          });
        }
      }
    }
  }

  get description(): string {
    const holders = this.#centres.flatMap((state) =>
      this.hasTargetGroups
        ? this.#context.services.map((service) => this.#holder(state, service))
        : state.owner,
    );
    const names = new Set(holders.map((holder) => this.#model.hosts[holder]?.name ?? "no host"));
    return `the address is at ${[...names].join(" and ")}`;
  }

  #mayAcquire(hostIndex: number): boolean {
    const { renewDeadlineUs, hosts } = this.#model;
    return renewDeadlineUs === undefined || this.#context.core.api.writable(hosts[hostIndex]?.centre ?? 0);
  }

  /** A holder that has stepped down gets packets until the router's ARP entry expires. */
  #onApiChanged(): void {
    const { views, core } = this.#context;
    if (this.#leaseViews.every((view, host) => views.isUp(view) === this.#mayAcquire(host))) return;
    const { renewDeadlineUs = 0 } = this.#model;
    for (const [host, view] of this.#leaseViews.entries()) {
      const [mayAcquire, random] = [this.#mayAcquire(host), this.#randomFor(host)];
      views.setActual(view, mayAcquire, () =>
        mayAcquire ? 0 : renewDeadlineUs + staleNeighbourMs(random(), random()) * MILLISECOND,
      );
    }
    this.refresh();
    for (const { centre, owner, hosts } of this.#centres)
      if (!views.isObservedUp(hosts[owner] ?? 0)) this.#onViewChanged(centre, owner, core.sim.now);
  }

  /** Only hosts listen to advertisements, so a centre without one also needs a host elsewhere to miss them. */
  #missRate(centre: number, from: number): number {
    const to = isDeployedIn(this.#model, centre)
      ? centre
      : this.#model.hosts.find((host) => host.centre !== from)?.centre;
    if (to === undefined || to === from) return 0;
    const { hops } = this.#context.core.network;
    return Math.min(hops.missRate(from, to), hops.missRate(from, centre));
  }

  /** Returns the host that holds the Service's address, or -1. It is the owner, unless that has no pod for it. */
  #holder(state: CentreState, service: number): number {
    if (this.#announcers.announces(service, state.owner)) return state.owner;
    return state.hosts.findIndex(
      (view, host) => this.#context.views.isObservedUp(view) && this.#announcers.announces(service, host),
    );
  }

  /** Returns the holder, if the packets of the centre's users reach it. */
  #reachedHolder(state: CentreState, service: number): number | undefined {
    const holder = this.#holder(state, service);
    if (holder === state.owner && !this.#context.views.isObservedUp(state.arpView)) return undefined;
    const lease = this.#leaseViews[holder];
    if (lease !== undefined && !this.#context.views.isObservedUp(lease)) return undefined;
    return this.#isReachable(state.centre, holder) ? holder : undefined;
  }

  /**
   * keepalived always starts as a backup. An owner that restarts before another host has taken over has therefore
   * lost the address all the same, and the address goes to the host whose timer expires first.
   */
  #setAvailable(state: CentreState, hostIndex: number): void {
    const { views, core } = this.#context;
    const index = state.hosts[hostIndex] ?? 0;
    const cause = this.#lossCauses[hostIndex];
    const hasRestarted = !views.isUp(index) && cause !== "partitioned" && cause !== "checkFailed";
    views.setActual(index, true, () => this.#recoveryDelayUs(state, hostIndex));
    if (!hasRestarted || hostIndex !== state.owner) return;
    const startUs = this.#recoveryDelayUs(state, hostIndex);
    const backup = state.hosts.findIndex(
      (view) => view !== index && views.isUp(view) && views.isObservedUp(view),
    );
    const takeOverUs = backup < 0 ? Infinity : state.takeOverUs - core.sim.now;
    views.suspend(state.arpView, Math.min(startUs, takeOverUs));
    if (startUs <= takeOverUs) return;
    state.owner = backup;
    views.suspend(index, startUs);
  }

  #isReachable(centre: number, hostIndex: number): boolean {
    const host = this.#model.hosts[hostIndex];
    return host !== undefined && this.#context.isUp(host) && reaches(this.#context.core, centre, host.centre);
  }

  get #settings() {
    return { advertMs: this.#model.advertUs / MILLISECOND, version: 3 } as const;
  }

  #failoverDelayUs(state: CentreState, hostIndex: number, cause: LossCause): Micros {
    const { hosts, check } = this.#model;
    const next = hosts.findIndex((_, other) => other !== hostIndex && this.#isReachable(state.centre, other));
    const priority = priorityOf(Math.max(0, next));
    const random = this.#randomFor(hostIndex);
    if (cause === "checkFailed" && check !== undefined) {
      return (
        (checkDetectionMs(checkTimingOf(check), "killed", random()) + skewMs(this.#settings, priority)) *
        MILLISECOND
      );
    }
    // A master that shuts down gracefully sends an advertisement with priority 0, so the backup waits only
    // for the skew time.
    if (cause === "stopped") return skewMs(this.#settings, priority) * MILLISECOND;
    return takeOverMs(this.#settings, priority, random()) * MILLISECOND;
  }

  /**
   * Returns the time until a recovered host can hold the virtual IP address again. A host that was only
   * partitioned has remained master, so it needs no time. A restarted host starts as a backup and must wait.
   */
  #recoveryDelayUs(state: CentreState, hostIndex: number): Micros {
    const { check } = this.#model;
    const random = this.#randomFor(hostIndex);
    const cause = this.#lossCauses[hostIndex];
    if (cause === "partitioned" && hostIndex < state.owner) {
      if (stepsDownSilently(priorityOf(state.owner), random())) {
        this.#context.views.suspend(state.arpView, staleNeighbourMs(random(), random()) * MILLISECOND);
      }
      return 0;
    }
    const checkMs =
      cause === "checkFailed" && check !== undefined ? checkRecoveryMs(checkTimingOf(check), random()) : 0;
    return (checkMs + preemptMs(this.#settings, priorityOf(hostIndex), random())) * MILLISECOND;
  }

  #randomFor(hostIndex: number) {
    return this.#context.randomFor(this.#model.hosts[hostIndex]?.name ?? "");
  }

  #onViewChanged(centre: number, hostIndex: number, sinceUs: Micros): void {
    const state = this.#centres[centre];
    if (state === undefined) return;
    const { views } = this.#context;
    const isAvailable = (host: number): boolean => views.isObservedUp(state.hosts[host] ?? 0);
    const first = this.#model.hosts.findIndex((_, host) => isAvailable(host) && this.#mayAcquire(host));
    const stays =
      isAvailable(state.owner) && !this.#model.preempt && this.#lossCauses[hostIndex] !== "partitioned";
    const owner = stays || first < 0 ? state.owner : first;
    if (owner === state.owner && !this.hasTargetGroups) return;
    state.owner = owner;
    this.#notify(sinceUs);
  }

  #notify(sinceUs: Micros): void {
    const atUs = this.#context.core.sim.now;
    this.#context.changed({ sinceUs, milestones: [{ stage: "door", atUs }] });
  }
}
