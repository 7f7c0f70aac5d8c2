/**
 * Models user traffic as a continuous flow instead of individual requests. Requests arrive at a constant rate
 * and are spread evenly over the endpoints that the entry centre's proxies consider ready. A request succeeds
 * if its pod is really serving and reachable. The success rate is therefore constant between changes, so it
 * is recomputed only when an input changes, and is integrated over time exactly.
 */
import { assert } from "../../base/assert.ts";
import type { Micros } from "../../base/units/time.ts";
import type { PodRoutes } from "../container-network/pod-routes.ts";
import type { ClusterCore } from "../core.ts";
import type { Discovery, StartedPods } from "../discovery/discovery.ts";
import type { CentreFraction } from "../entry-points/entry-point.ts";
import { EntryPointChain } from "../entry-points/entry-point-chain.ts";
import { type Losses, PodLosses } from "../requests/pod-losses.ts";
import { Requests } from "../requests/requests.ts";
import type { PodRecord } from "../store/records.ts";
import { Clients } from "./clients.ts";
import type { ObservedEndpoints, ServingPods } from "./endpoints.ts";
import { FlowDiagnosis } from "./flow-diagnosis.ts";
import { type Flow, Flows } from "./flows.ts";
import { RequestOutcomes } from "./request-outcomes.ts";
import { UserEntries } from "./user-entry.ts";

/**
 * Why a success rate changed:
 * - `proxies`: a centre's proxies have new endpoints.
 * - `entry`: users enter at different centres.
 * - `serving`: a pod started or stopped serving.
 * - `network`: a network or power failure began or ended.
 * - `load`: the demand or the pods' capacity changed.
 * - `step`: a load step has counted the effect of another change, and no pod was overloaded.
 * - `names`: service discovery changed.
 * - `routes`: the container network's routes converged.
 * - `address`: callers have the new address of an external service.
 */
export type SuccessRateCause =
  "proxies" | "entry" | "serving" | "network" | "load" | "step" | "names" | "routes" | "address";

/** `via` is the Service that actually changed, which may be a dependency of `service`. */
export type SuccessRateListener = (
  service: number,
  atUs: Micros,
  successRate: number,
  cause: SuccessRateCause,
  via?: number,
) => void;

/**
 * `service` is undefined if all Services are affected. `podsChanged` is true if the serving pods may have
 * changed, and not just the entry centres.
 */
export type PathsListener = (service: number | undefined, podsChanged: boolean) => void;

export class Traffic {
  /** Whether the users of another centre have moved to one of `network.standby` since the warm-up. */
  usedStandby = false;
  readonly #core: ClusterCore;
  readonly #entries: UserEntries | EntryPointChain;
  readonly #diagnosis: FlowDiagnosis;
  readonly #listeners: SuccessRateListener[] = [];
  #started = false;
  readonly #pathsListeners: PathsListener[] = [];

  /** Must be called after the initial objects are in the store. */
  constructor(
    core: ClusterCore,
    serving: ServingPods & StartedPods,
    proxies: ObservedEndpoints,
    losses?: Losses,
  ) {
    this.#core = core;
    this.outcomes = new RequestOutcomes(core, serving, proxies);
    this.requests = new Requests(core, this.outcomes, losses ?? new PodLosses(core, serving));
    this.requests.losses.onChange((workload) => this.#diagnosis.podStatusChanged(workload));
    this.flows = new Flows(core, this.requests);
    const { entryPoints } = core.model.network;
    this.entryPoints =
      entryPoints === undefined || core.model.cluster !== undefined
        ? undefined
        : new EntryPointChain(core, entryPoints, this.outcomes, serving, proxies);
    this.#entries = this.entryPoints ?? new UserEntries(core);
    this.clients = new Clients(core, this.outcomes, this.#entries, this.flows);
    this.#diagnosis = new FlowDiagnosis(core, this.requests, this.flows, this.clients, this.#entries);
    for (const users of core.model.traffic) {
      const { namespace, service } = users;
      const record = core.store.services.find((one) => one.namespace === namespace && one.name === service);
      assert(record !== undefined, `traffic goes to service ${namespace}/${service}, which exists`);
      this.clients.add(record.id, users);
    }
    for (const [service, { total }] of this.flows.byService) this.requests.addService(service, total);
    const { discovery } = this.outcomes;
    const { hung } = this.outcomes;
    serving.onServing((pod) => {
      for (const service of hung.readOnlyFrom(pod.workload)) {
        hung.refreshReadOnly();
        this.#serviceChanged(service, -1, "serving");
      }
      for (const service of pod.services) {
        if (this.#isChanging() || this.outcomes.routesToAny(service, (one) => one === pod)) {
          this.#serviceChanged(service, -1, "serving");
        }
      }
    });
    serving.external?.onChange((service, cause) => {
      hung.refreshReadOnly();
      this.#serviceChanged(service, -1, cause);
    });
    proxies.onChange((service, centre) => this.#serviceChanged(service, centre, "proxies"));
    this.outcomes.headless.onChange((service, centre) => this.#serviceChanged(service, centre, "names"));
    discovery?.onChange((service) => this.#serviceChanged(service, -1, "names"));
    this.#entries.onChange(() => this.#onEntryChanged());
    const none = (): void => undefined;
    this.outcomes.routes.onChange((nodes) => {
      const isAffected = ({ node }: PodRecord): boolean => nodes?.has(node) !== false;
      if (
        !this.#isChanging() &&
        !core.store.services.some(({ id }) => this.outcomes.routesToAny(id, isAffected))
      )
        return;
      // Ingress controller pods may also have become reachable again.
      this.#entries.networkChanged();
      this.#routesChanged("routes");
    });
    const nameHandlers = discovery?.handlers ?? { "service-created": none, "names-expire": none };
    this.handlers = {
      "diagnose-requests": () => this.#diagnosis.diagnose(this.requests.diagnose()),
      "connections-expire": () => {
        const stage = this.outcomes.hung.expiringStage;
        if (stage !== undefined) this.#clientsMoved(stage);
      },
      "mesh-view": () => {
        if (this.outcomes.mesh?.applyEjections()) this.#clientsMoved("balancer");
      },
      "entry-point-dns": none,
      "entry-point-check": none,
      ...this.#entries.handlers,
      ...nameHandlers,
      ...this.outcomes.routes.handlers,
      ...this.outcomes.headless.handlers,
    };
  }

  takeOver(warm: Traffic): boolean {
    if (warm.outcomes.discovery) this.outcomes.discovery?.takeOver(warm.outcomes.discovery);
    return warm.entryPoints === undefined || this.entryPoints?.takeOver(warm.entryPoints) === true;
  }

  readonly handlers: Readonly<Record<"diagnose-requests" | "connections-expire" | "mesh-view", () => void>> &
    UserEntries["handlers"] &
    EntryPointChain["handlers"] &
    Discovery["handlers"] &
    PodRoutes["handlers"] &
    RequestOutcomes["headless"]["handlers"];
  readonly outcomes: RequestOutcomes;
  readonly requests: Requests;
  readonly flows: Flows;
  readonly clients: Clients;
  /**
   * Undefined if the scenario defines no entry points, in which case users fail over to another centre after
   * `entryFailover`. One of several clusters has no users of its own, and so has none either.
   */
  readonly entryPoints: EntryPointChain | undefined;

  /** The ids of the Services that receive user traffic, in ascending order. */
  get services(): readonly number[] {
    return this.requests.services;
  }

  /**
   * Notifies listeners of the initial success rates. Must be called before the run starts, after the proxies
   * and kubelets have loaded the initial state.
   */
  start(): void {
    this.#started = true;
    if (this.entryPoints ?? this.#core.model.clusters) this.#entries.networkChanged();
    this.outcomes.start();
    if (this.entryPoints?.callsChanged()) this.outcomes.discovery?.invalidate();
    this.outcomes.discovery?.refreshDns();
    for (const [service, flow] of this.flows.byService) {
      flow.sinceUs = this.#core.sim.now;
      flow.successRate = this.clients.computeSuccessRate(service, flow);
      this.#diagnosis.request(service);
      for (const listener of this.#listeners) listener(service, flow.sinceUs, flow.successRate, "network");
    }
  }

  /**
   * Adds a listener that is called whenever the request paths of one or all Services may have changed, even
   * if the success rate has not. It is called only for the Service that changed, and not for the Services
   * that call it.
   */
  onPathsChanged(listener: PathsListener): void {
    this.#pathsListeners.push(listener);
  }

  #notifyPaths(service: number | undefined, podsChanged: boolean): void {
    this.entryPoints?.pathsChanged();
    for (const listener of this.#pathsListeners) listener(service, podsChanged);
  }

  onSuccessRate(listener: SuccessRateListener): void {
    this.#listeners.push(listener);
  }

  /** See {@link Clients.entriesOf}. */
  entriesOf(home: number, service = -1): readonly CentreFraction[] {
    return this.clients.entriesOf(home, service);
  }

  /** Whether the centre has power and, with several clusters, its own has a node up. */
  answersAt(centre: number): boolean {
    return this.#entries.answersAt(centre);
  }

  /**
   * Moves traffic away from the centres, or back to them. `stepUs` is the time that the operator has needed for that. Returns
   * whether it has changed anything.
   */
  shiftTraffic(centres: readonly number[], isAway: boolean, stepUs: Micros): boolean {
    const changes = centres.some(
      (centre) =>
        this.outcomes.shifts.isAvoided(centre) !== isAway ||
        (!isAway && this.entryPoints?.awaitsFailback(centre)),
    );
    for (const centre of centres) this.outcomes.shifts.set(centre, isAway);
    this.entryPoints?.trafficShifted(isAway ? [] : centres, stepUs);
    this.#entries.networkChanged();
    this.#clientsMoved("shifted");
    return changes;
  }

  /** Recomputes all paths after a change that the recovery breakdown lists as a stage of its own. */
  #clientsMoved(stage: "connections" | "recycled" | "shifted" | "balancer"): void {
    const { observer, sim } = this.#core;
    observer.entryPoint("", "", { sinceUs: 0, milestones: [{ stage, atUs: sim.now }] });
    this.#routesChanged("entry");
  }

  /** Must be called when a power failure, link failure or network isolation begins or ends. */
  networkChanged(): void {
    this.outcomes.routes.refresh();
    this.#entries.networkChanged();
    this.#routesChanged("network");
  }

  #routesChanged(cause: SuccessRateCause): void {
    this.outcomes.hung.refresh();
    this.outcomes.discovery?.invalidate();
    this.outcomes.discovery?.refreshDns();
    this.entryPoints?.callsChanged();
    for (const service of this.flows.byService.keys()) this.#recompute(service, -1, cause);
    this.#notifyPaths(undefined, true);
  }

  /** Returns the total request rate of the Service's users. */
  ratePerSecond(service: number): number {
    return this.flows.of(service).total;
  }

  /** Returns the request rates of the Service's users, by their home centre. */
  ratesOf(service: number): readonly number[] {
    return this.flows.of(service).rates;
  }

  /** Returns the current success rate of the Service's users, from 0 to 1. */
  successRate(service: number): number {
    return this.flows.of(service).successRate;
  }

  /** Returns the current success rate of the requests that enter at a centre. */
  successRateAt(service: number, centre: number): number {
    return this.flows.of(service).successRateAt[centre] ?? 0;
  }

  /** Counts the requests of all Services up to `untilUs`. */
  finishCounting(untilUs: Micros): void {
    for (const service of this.flows.byService.keys()) this.flows.endSpan(service, untilUs);
  }

  /** A mesh can route the requests for other Services to the pods of this one. */
  #serviceChanged(service: number, centre: number, cause: SuccessRateCause): void {
    this.#pathChanged(service, centre, cause);
    if (this.outcomes.mesh === undefined) return;
    for (const source of this.outcomes.mesh.sourcesOf(service)) this.#pathChanged(source, centre, cause);
  }

  /**
   * Recomputes a Service's success rate for one entry centre, or for all if `centre` is -1. Also recomputes
   * the Services that depend on it.
   */
  #pathChanged(service: number, centre: number, cause: SuccessRateCause): void {
    const { discovery } = this.outcomes;
    if (discovery !== undefined && this.#started) {
      discovery.invalidate(service);
      const isChanging = this.#isChanging();
      if (isChanging) discovery.invalidate();
      const affectsEntry = this.entryPoints?.callsChanged(isChanging ? undefined : service);
      for (const caller of affectsEntry ? this.services : discovery.callersOf(service)) {
        if (caller !== service) this.#recompute(caller, -1, cause, service);
      }
    }
    // In a cycle of calls, requests that enter at any centre can come back to the Service through this one.
    this.#recompute(service, this.#core.model.discovery?.hasCycle === true ? -1 : centre, cause);
    this.#notifyPaths(service, true);
  }

  /**
   * Refreshes the state of cluster DNS. Returns true if that state has changed or if DNS caches are currently
   * expiring, because either can change success rates.
   */
  #isChanging(): boolean {
    const hasDnsChanged = this.#started && this.outcomes.discovery?.refreshDns() === true;
    return hasDnsChanged || this.outcomes.isChanging;
  }

  /** Recomputes the success rate for one entry centre, or for all if `centre` is -1. */
  #recompute(service: number, centre: number, cause: SuccessRateCause, via = service): void {
    const flow = this.flows.byService.get(service);
    if (flow === undefined || !this.#started) return;
    if (centre >= 0) {
      flow.successRateAt[centre] = this.clients.successRateFrom(service, flow, centre);
      this.#setSuccessRate(service, flow, this.clients.weightedSuccessRate(service, flow), cause, via);
    } else this.#setSuccessRate(service, flow, this.clients.computeSuccessRate(service, flow), cause, via);
  }

  #sendsUsersToStandby(): boolean {
    const { model, sim } = this.#core;
    const { standby } = model.network;
    if (standby === undefined || sim.now < model.warmUpUs) return false;
    const hasMoved = (home: number): boolean =>
      this.entriesOf(home).some(
        ({ centre, fraction }) => centre !== home && fraction > 0 && standby.includes(centre),
      );
    return model.traffic.some(({ ratePerSecond }) =>
      ratePerSecond.some((rate, home) => rate > 0 && hasMoved(home)),
    );
  }

  #onEntryChanged(): void {
    this.usedStandby ||= this.#sendsUsersToStandby();
    const choosesPods = this.entryPoints?.choosesPods === true;
    for (const [service, flow] of this.flows.byService) {
      const successRate = choosesPods
        ? this.clients.computeSuccessRate(service, flow)
        : this.clients.weightedSuccessRate(service, flow);
      this.#setSuccessRate(service, flow, successRate, "entry");
    }
    this.#notifyPaths(undefined, choosesPods);
  }

  /** Integrates the old success rate up to now, then switches to the new one and notifies listeners. */
  #setSuccessRate(
    service: number,
    flow: Flow,
    successRate: number,
    cause: SuccessRateCause,
    via = service,
  ): void {
    if (successRate !== flow.successRate) {
      const now = this.#core.sim.now;
      this.flows.endSpan(service, now);
      flow.successRate = successRate;
      for (const listener of this.#listeners) listener(service, now, successRate, cause, via);
    }
    // The causes can change although the rate does not.
    this.#diagnosis.request(service);
  }
}
