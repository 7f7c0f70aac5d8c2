/**
 * Models user traffic as a continuous flow instead of individual requests. Requests arrive at a constant rate
 * and are spread evenly over the endpoints that the entry centre's proxies consider ready. A request succeeds
 * if its pod is really serving and reachable. The success rate is therefore constant between changes, so it
 * is recomputed only when an input changes, and is integrated over time exactly.
 */
import { assert } from "../../base/assert.js";
import type { Cause } from "../../base/metrics/causes.js";
import { type Micros, SECOND } from "../../base/units/time.js";
import type { PodRoutes } from "../container-network/pod-routes.js";
import type { ClusterCore } from "../core.js";
import type { Discovery, StartedPods } from "../discovery/discovery.js";
import type { CentreFraction, RetryPolicy } from "../entry-points/entry-point.js";
import { type EntryLoss, EntryPointChain } from "../entry-points/entry-point-chain.js";
import { Blame } from "../requests/blame.js";
import type { PathDiagnosis } from "../requests/path-diagnosis.js";
import { Requests } from "../requests/requests.js";
import type { PodRecord } from "../store/records.js";
import type { ObservedEndpoints, ServingPods } from "./endpoints.js";
import { IN_CLUSTER, inClusterEntries } from "./in-cluster-clients.js";
import { patienceUs } from "./patience.js";
import { KEEP_ALIVE, NO_RETRY, RequestOutcomes } from "./request-outcomes.js";
import { UserEntries } from "./user-entry.js";

/**
 * Why a success rate changed:
 * - `proxies`: a centre's proxies have new endpoints.
 * - `entry`: users enter at different centres.
 * - `serving`: a pod started or stopped serving.
 * - `network`: a network or power failure began or ended.
 * - `load`: the demand or the pods' capacity changed.
 * - `names`: service discovery changed.
 * - `routes`: the container network's routes converged.
 */
export type SuccessRateCause = "proxies" | "entry" | "serving" | "network" | "load" | "names" | "routes";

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

/** A span of time in which a Service's success rate, and the causes of its failures, did not change. */
export interface FlowSpan {
  readonly fromUs: Micros;
  readonly untilUs: Micros;
  readonly successRate: number;
  readonly blame: Blame;
}

/** The name under which the keep-alive connections of a Service's users are tracked. */
const USERS = "users";
/** These entry points do not terminate connections. */
const PACKET_FORWARDERS: readonly string[] = ["dns", "vrrp", "bgp", "nodePort"];

const NO_BLAME = new Blame();
/** A smaller failure rate is a rounding error. */
const FAILURE_RATE_MIN = 1e-12;

interface Flow {
  /** The fraction of requests that use keep-alive connections. */
  keepAliveFraction: number;
  /** The requests per second by the users' home centre, and their total. */
  readonly rates: number[];
  total: number;
  /** The success rate of the requests that enter at each centre. */
  readonly successRateAt: number[];
  /** The success rate over all users, weighted by request rate. */
  successRate: number;
  /** The causes of the current failures. */
  blame: Blame;
  /** The time up to which the flow has been reported as spans. */
  sinceUs: Micros;
}

export class Traffic {
  readonly #core: ClusterCore;
  readonly #entries: UserEntries | EntryPointChain;
  readonly #flows = new Map<number, Flow>();
  readonly #listeners: SuccessRateListener[] = [];
  /** The Services whose clients are pods of the cluster. */
  readonly #inCluster = new Set<number>();
  /** The Services whose failures have to be explained anew, and those that fail for want of Ready pods. */
  readonly #undiagnosed = new Set<number>();
  readonly #lackingPods = new Set<number>();
  #onSpan = (service: number, span: FlowSpan): void => this.#count(service, span);
  #started = false;
  readonly #pathsListeners: PathsListener[] = [];
  /** How long the users of each Service wait for a pod that does not respond. */
  readonly #patienceUs = new Map<number, Micros>();
  /** Whether no proxy is in the way, so that the connections of external users end at the pods. */
  readonly #isDirect: boolean;
  /** Whether an endpoint can outlast its pod's readiness: under publishNotReadyAddresses, or in an application. */
  readonly #keepsDeadEndpoints: boolean;

  /** Must be called after the initial objects are in the store. */
  constructor(core: ClusterCore, serving: ServingPods & StartedPods, proxies: ObservedEndpoints) {
    this.#core = core;
    this.#keepsDeadEndpoints =
      core.model.applications !== undefined ||
      core.store.services.some((service) => service.publishNotReadyAddresses);
    this.outcomes = new RequestOutcomes(core, serving, proxies);
    this.requests = new Requests(core, this.outcomes, serving, () => {
      for (const service of this.#lackingPods) this.#requestDiagnosis(service);
    });
    const { doors: entryPoints } = core.model.network;
    const plain = new UserEntries(core);
    this.entryPoints =
      entryPoints === undefined
        ? undefined
        : new EntryPointChain(core, entryPoints, this.outcomes, serving, proxies);
    this.#entries = this.entryPoints ?? plain;
    this.#isDirect = entryPoints?.every(({ kind }) => PACKET_FORWARDERS.includes(kind)) ?? true;
    for (const users of core.model.traffic) {
      const { namespace, service, ratePerSecond, kept: keepAliveFraction = 0, inCluster } = users;
      const record = core.store.services.find((one) => one.namespace === namespace && one.name === service);
      assert(record !== undefined, `traffic goes to service ${namespace}/${service}, which exists`);
      if (inCluster) this.#inCluster.add(record.id);
      this.#addRates(record.id, ratePerSecond, keepAliveFraction);
      this.#patienceUs.set(record.id, patienceUs(core.model, users));
      const { deadConnectionUs: deadAfterUs } = users;
      if (deadAfterUs !== undefined && this.keepAlivePolicyOf(record.id) === KEEP_ALIVE)
        this.outcomes.hung.track({ service: record.id, from: USERS, isExternal: !inCluster, deadAfterUs });
    }
    for (const [service, { total }] of this.#flows) this.requests.addService(service, total);
    const { discovery } = this.outcomes;
    serving.onServing((pod) => {
      for (const service of pod.services) {
        if (this.#isChanging() || this.outcomes.routesToAny(service, (one) => one === pod)) {
          this.#serviceChanged(service, -1, "serving");
        }
      }
    });
    proxies.onChange((service, centre) => this.#serviceChanged(service, centre, "proxies"));
    this.outcomes.headless.onChange((service, centre) => this.#serviceChanged(service, centre, "names"));
    discovery?.onChange((service) => this.#serviceChanged(service, -1, "names"));
    this.#entries.onChange(() => this.#onEntryChanged());
    const none = (): void => undefined;
    const entryPointHandlers = this.entryPoints?.handlers ?? {
      "entry-point-view": none,
      "entry-point-dns": none,
    };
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
      "diagnose-requests": () => this.#diagnose(),
      "connections-expire": () => {
        if (this.outcomes.hung.areExpiring) this.#clientsMoved("connections");
      },
      ...plain.handlers,
      ...entryPointHandlers,
      ...nameHandlers,
      ...this.outcomes.routes.handlers,
      ...this.outcomes.headless.handlers,
    };
  }

  readonly handlers: Readonly<Record<"diagnose-requests" | "connections-expire", () => void>> &
    UserEntries["handlers"] &
    EntryPointChain["handlers"] &
    Discovery["handlers"] &
    PodRoutes["handlers"] &
    RequestOutcomes["headless"]["handlers"];
  readonly outcomes: RequestOutcomes;
  readonly requests: Requests;
  /**
   * Undefined if the scenario defines no entry points, in which case users fail over to another centre after
   * `entryFailover`.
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
    this.entryPoints?.networkChanged();
    this.outcomes.start();
    this.outcomes.discovery?.refreshDns();
    for (const [service, flow] of this.#flows) {
      flow.sinceUs = this.#core.sim.now;
      flow.successRate = this.#computeSuccessRate(service, flow);
      this.#requestDiagnosis(service);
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
    for (const listener of this.#pathsListeners) listener(service, podsChanged);
  }

  onSuccessRate(listener: SuccessRateListener): void {
    this.#listeners.push(listener);
  }

  /**
   * Returns where the users of `home` currently enter. If the fractions sum to less than 1, the remainder
   * fails before reaching the cluster.
   */
  entriesOf(home: number, service = -1): readonly CentreFraction[] {
    const { shifts } = this.outcomes;
    if (!this.#inCluster.has(service)) {
      return shifts.isActive
        ? shifts.entries(home, (centre) => this.#entries.entriesOf(centre, service))
        : this.#entries.entriesOf(home, service);
    }
    const { network } = this.#core;
    return inClusterEntries(home, this.#flow(service).rates, (centre) => network.isCentrePowered(centre));
  }

  /** Returns where the requests fail that {@link entriesOf} leaves out. */
  entryLossesOf(home: number, service: number): EntryLoss[] {
    const homes = this.#externalHomes(home, service);
    return homes
      .flatMap((centre) => this.#entries.lossesOf(centre, service))
      .map((loss) => ({ ...loss, fraction: loss.fraction / homes.length }));
  }

  /** Returns the centres whose entry points the users of `home` use. Clients inside the cluster use none. */
  #externalHomes(home: number, service: number): readonly number[] {
    return this.#inCluster.has(service) ? [] : this.outcomes.shifts.homesOf(home);
  }

  /**
   * The retry policy of the last proxy before the pods, which decides whether a request that fails at a pod
   * is retried.
   */
  retryPolicyOf(service: number): RetryPolicy {
    return this.#clientsOf(service).retryPolicy;
  }

  /** A proxy picks a pod for each request, so behind one it makes no difference that users keep their connections. */
  keepAlivePolicyOf(service: number): RetryPolicy {
    return this.#isDirect || this.#inCluster.has(service) ? KEEP_ALIVE : this.retryPolicyOf(service);
  }

  /** Returns the fraction of the users' keep-alive requests that hang, of those that enter at a centre. */
  hungFraction(service: number, centre: number): number {
    return this.outcomes.hung.fractionOf(service, centre, USERS);
  }

  /** Moves traffic away from the centres, or back to them. */
  shiftTraffic(centres: readonly number[], isAway: boolean): void {
    for (const centre of centres) this.outcomes.shifts.set(centre, isAway);
    this.#entries.networkChanged();
    this.#clientsMoved("shifted");
  }

  /** Recomputes all paths after a change that the recovery breakdown lists as a stage of its own. */
  #clientsMoved(stage: "connections" | "shifted"): void {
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
    for (const service of this.#flows.keys()) this.#recompute(service, -1, cause);
    this.#notifyPaths(undefined, true);
  }

  /** Returns the total request rate of the Service's users. */
  ratePerSecond(service: number): number {
    return this.#flow(service).total;
  }

  /** Returns the request rates of the Service's users, by their home centre. */
  ratesOf(service: number): readonly number[] {
    return this.#flow(service).rates;
  }

  /** Returns the current success rate of the Service's users, from 0 to 1. */
  successRate(service: number): number {
    return this.#flow(service).successRate;
  }

  /** Returns the current success rate of the requests that enter at a centre. */
  successRateAt(service: number, centre: number): number {
    return this.#flow(service).successRateAt[centre] ?? 0;
  }

  /** Hands the flow's spans to the load model, which then counts the requests instead of this class. */
  divertSpans(listener: (service: number, span: FlowSpan) => void): void {
    this.#onSpan = listener;
  }

  /** Reports the Service's flow up to `untilUs`, which must not be earlier than the last change. */
  endSpan(service: number, untilUs: Micros): void {
    const flow = this.#flow(service);
    const { sinceUs: fromUs, successRate, blame } = flow;
    flow.sinceUs = untilUs;
    if (untilUs > fromUs)
      this.#onSpan(service, { fromUs, untilUs, successRate: Math.min(1, successRate), blame });
  }

  /** Counts the requests of all Services up to `untilUs`. */
  finishCounting(untilUs: Micros): void {
    for (const service of this.#flows.keys()) this.endSpan(service, untilUs);
  }

  #count(service: number, span: FlowSpan): void {
    const { untilUs, successRate, blame } = span;
    const fromUs = Math.max(span.fromUs, this.#core.model.warmUpUs);
    if (untilUs <= fromUs) return;
    const sent = (this.#flow(service).total * (untilUs - fromUs)) / SECOND;
    const failed = 1 - successRate < FAILURE_RATE_MIN ? 0 : sent * (1 - successRate);
    this.requests
      .countsOf(service)
      .add({ fromUs, untilUs, sent, answered: sent - failed, failed, waiting: 0, blame });
  }

  /**
   * Schedules the search for the causes of a Service's failures. It runs after the other events of this instant,
   * and not during the warm-up, whose requests are not counted.
   */
  #requestDiagnosis(service: number): void {
    const { sim, model } = this.#core;
    if (1 - this.#flow(service).successRate < FAILURE_RATE_MIN) {
      this.#lackingPods.delete(service);
      return;
    }
    if (this.#undiagnosed.size === 0)
      sim.schedule(Math.max(sim.now, model.warmUpUs), sim.kinds["diagnose-requests"], 0);
    this.#undiagnosed.add(service);
  }

  #diagnose(): void {
    const diagnosis = this.requests.diagnose();
    for (const service of this.#undiagnosed) {
      const flow = this.#flow(service);
      this.endSpan(service, this.#core.sim.now);
      flow.blame = this.#blameOf(service, flow, diagnosis);
      if (flow.blame.some((cause) => this.#dependsOnPodStatus(cause))) this.#lackingPods.add(service);
      else this.#lackingPods.delete(service);
    }
    this.#undiagnosed.clear();
  }

  /** Whether a change of a pod's status can replace the cause, without a change of the success rate. */
  #dependsOnPodStatus({ effect, kind }: Cause): boolean {
    if (effect === "noReadyPod" || ["noQuorum", "noPrimary", "staleEndpoints"].includes(kind)) return true;
    return (
      this.#keepsDeadEndpoints &&
      (effect === "deadEndpoint" || kind === "notReadyPublished" || kind === "exitedEarly")
    );
  }

  #blameOf(
    service: number,
    { rates, successRateAt, keepAliveFraction }: Flow,
    diagnosis: PathDiagnosis,
  ): Blame {
    const blame = new Blame();
    const { retryPolicy, from } = this.#clientsOf(service);
    for (const [home, rate] of rates.entries()) {
      if (rate === 0) continue;
      const homes = this.#externalHomes(home, service);
      for (const loss of homes.flatMap((centre) => this.#entries.lossesOf(centre, service)))
        blame.addAll(diagnosis.ofEntry(loss), (rate * loss.fraction) / homes.length);
      for (const { centre, fraction } of this.entriesOf(home, service)) {
        const hung = keepAliveFraction * this.hungFraction(service, centre);
        if (hung > 0) blame.addAll(diagnosis.ofHung(service, centre, USERS), rate * fraction * hung);
        const failing = 1 - (successRateAt[centre] ?? 0) - hung;
        if (failing < FAILURE_RATE_MIN) continue;
        blame.addAll(diagnosis.ofUsers(service, centre, retryPolicy, from), rate * fraction * failing);
      }
    }
    // Clients inside the cluster have no entry losses, but none of them is left if all their centres are down.
    if (blame.total === 0 && this.#inCluster.has(service))
      return diagnosis.ofEntry(
        { kind: "centre", centre: rates.findIndex((rate) => rate > 0), fraction: 1 },
        false,
      );
    return blame;
  }

  #addRates(service: number, ratePerSecond: readonly number[], keepAliveFraction: number): void {
    let flow = this.#flows.get(service);
    if (flow === undefined) {
      const centres = this.#core.model.topology.centres;
      const zeros = (): number[] => centres.map(() => 0);
      flow = {
        keepAliveFraction,
        rates: zeros(),
        total: 0,
        successRateAt: zeros(),
        successRate: 0,
        sinceUs: 0,
        blame: NO_BLAME,
      };
      this.#flows.set(service, flow);
    }
    for (const [home, rate] of ratePerSecond.entries()) {
      flow.rates[home] = (flow.rates[home] ?? 0) + rate;
      flow.total += rate;
    }
  }

  /**
   * Recomputes a Service's success rate for one entry centre, or for all if `centre` is -1. Also recomputes
   * the Services that depend on it.
   */
  #serviceChanged(service: number, centre: number, cause: SuccessRateCause): void {
    const { discovery } = this.outcomes;
    if (discovery !== undefined && this.#started) {
      discovery.invalidate(service);
      if (this.#isChanging()) discovery.invalidate();
      for (const caller of discovery.callersOf(service)) {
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
    const flow = this.#flows.get(service);
    if (flow === undefined || !this.#started) return;
    if (centre >= 0) {
      flow.successRateAt[centre] = this.#successRateFrom(service, flow, centre);
      this.#setSuccessRate(service, flow, this.#weightedSuccessRate(service, flow), cause, via);
    } else this.#setSuccessRate(service, flow, this.#computeSuccessRate(service, flow), cause, via);
  }

  #onEntryChanged(): void {
    const choosesPods = this.entryPoints?.choosesPods === true;
    for (const [service, flow] of this.#flows) {
      const successRate = choosesPods
        ? this.#computeSuccessRate(service, flow)
        : this.#weightedSuccessRate(service, flow);
      this.#setSuccessRate(service, flow, successRate, "entry");
    }
    this.#notifyPaths(undefined, choosesPods);
  }

  #computeSuccessRate(service: number, flow: Flow): number {
    const { keepAliveFraction, successRateAt } = flow;
    const { retryPolicy, from } = this.#clientsOf(service);
    const newConnections = this.outcomes.successRates(service, retryPolicy, from);
    const keptAlive =
      keepAliveFraction === 0
        ? newConnections
        : this.outcomes.successRates(service, this.keepAlivePolicyOf(service), from);
    for (let centre = 0; centre < successRateAt.length; centre++) {
      successRateAt[centre] = withKeepAlive(
        keepAliveFraction,
        newConnections[centre] ?? 0,
        (keptAlive[centre] ?? 0) * (1 - this.hungFraction(service, centre)),
      );
    }
    return this.#weightedSuccessRate(service, flow);
  }

  #successRateFrom(service: number, { keepAliveFraction }: Flow, centre: number): number {
    const { retryPolicy, from } = this.#clientsOf(service);
    const newConnections = this.outcomes.successRateFrom(service, centre, retryPolicy, from);
    return withKeepAlive(
      keepAliveFraction,
      newConnections,
      keepAliveFraction === 0
        ? newConnections
        : this.outcomes.successRateFrom(service, centre, this.keepAlivePolicyOf(service), from) *
            (1 - this.hungFraction(service, centre)),
    );
  }

  #clientsOf(service: number): { readonly retryPolicy: RetryPolicy; readonly from?: string } {
    if (this.#inCluster.has(service)) return { retryPolicy: NO_RETRY, from: IN_CLUSTER };
    const policy = this.entryPoints?.retryPolicyOf(service) ?? NO_RETRY;
    const onTimeout = (policy.connectTimeoutUs ?? Infinity) < (this.#patienceUs.get(service) ?? 0);
    return { retryPolicy: onTimeout === policy.onTimeout ? policy : { ...policy, onTimeout } };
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
      this.endSpan(service, now);
      flow.successRate = successRate;
      for (const listener of this.#listeners) listener(service, now, successRate, cause, via);
    }
    // The causes can change although the rate does not.
    this.#requestDiagnosis(service);
  }

  #weightedSuccessRate(service: number, flow: Flow): number {
    if (flow.total === 0) return 0;
    let answered = 0;
    for (let home = 0; home < flow.rates.length; home++) {
      for (const { centre, fraction } of this.entriesOf(home, service)) {
        answered += (flow.rates[home] ?? 0) * fraction * (flow.successRateAt[centre] ?? 0);
      }
    }
    return answered / flow.total;
  }

  #flow(service: number): Flow {
    const flow = this.#flows.get(service);
    assert(flow !== undefined, `service ${service} has users`);
    return flow;
  }
}

/** Combines the success rates of new connections and keep-alive connections. */
function withKeepAlive(keepAliveFraction: number, newConnections: number, keptAlive: number): number {
  return keepAliveFraction === 0
    ? newConnections
    : (1 - keepAliveFraction) * newConnections + keepAliveFraction * keptAlive;
}
