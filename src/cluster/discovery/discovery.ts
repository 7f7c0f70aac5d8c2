/**
 * Models the calls that pods make to other Services while handling a request. A failure of a callee, or of
 * the DNS lookup that finds it, propagates up the call graph to the users.
 *
 * Individual calls are not simulated. Each call has a success probability per centre, which is cached until a
 * Service that it depends on changes.
 */
import { assert } from "../../base/assert.ts";
import type { Micros } from "../../base/units/time.ts";
import type { ClusterCore } from "../core.ts";
import type { PodRecord } from "../store/records.ts";
import { dependsOnNode } from "../traffic/rules/endpoint-choice.ts";
import { ClusterDns } from "./cluster-dns.ts";
import { solveRates } from "./rules/call-cycles.ts";
import { everyTime, kindsOf } from "./rules/call-mix.ts";
import { resolvableAfterUs } from "./rules/dns-cache.ts";
import { hasVariables } from "./rules/environment.ts";
import type { CallModel, DeniedFlow, DiscoveryModel, Unfound } from "./rules/model.ts";

export interface Call extends CallModel {
  readonly callee: number;
  /**
   * The cached probability that this call succeeds, indexed by the caller's centre. It is cleared when a
   * Service that the call depends on changes.
   */
  readonly successRates: number[];
}

/** The calls that the pods of one workload make. */
interface Dependencies {
  readonly calls: readonly Call[];
  /**
   * The cached result of {@link Discovery.callSuccessRate} by centre. Undefined if the result differs between
   * pods.
   */
  readonly rates: number[] | undefined;
}

/** Provides the success rate of requests to a Service. `from` is the calling workload. */
export interface SuccessRates {
  /** The success rate from one centre, or from one node in it. */
  successRateAt(service: number, centre: number, from: string, node?: number, isReading?: boolean): number;
  /** The success rate from each centre, indexed by centre id. */
  successRates(service: number, from: string, isReading?: boolean): readonly number[];
  /** The success rate over keep-alive connections. */
  keepAliveRateAt(service: number, centre: number, from: string, node: number, isReading: boolean): number;
  /** The fraction of the requests over keep-alive connections whose pod has vanished, or refuses their writes. */
  hungFraction(service: number, centre: number, from: string, reads?: number): number;
}

/** `missing`: the caller does not find the Service. `hung`: its connections lead to pods that have vanished. */
export interface FailingCall {
  readonly service: number;
  readonly reason: "missing" | "hung" | "path";
  readonly fraction: number;
  /** Set if the call never writes. */
  readonly isReading?: boolean;
  /** Set if the Service is missing because of the caller's pod spec. */
  readonly unfound?: Unfound | undefined;
}

/** Provides the time at which the kubelet started a pod's containers. */
export interface StartedPods {
  startedUs(pod: PodRecord): Micros;
}

export class Discovery {
  readonly #core: ClusterCore;
  readonly #model: DiscoveryModel;
  /** By cluster, because each enforces its own NetworkPolicies. */
  readonly #denied: readonly DiscoveryModel["denied"][];
  readonly #successRates: SuccessRates;
  readonly #started: StartedPods;
  readonly #dependencies = new Map<string, Dependencies>();
  readonly #dns: ClusterDns;
  /**
   * For each Service that is created during the run, `#createdUs` holds its creation time and `#resolvableUs`
   * the time from which its DNS name resolves.
   */
  readonly #createdUs = new Map<number, Micros>();
  readonly #resolvableUs = new Map<number, Micros>();
  /** Caches the result of `callsOf` by Service. */
  readonly #callsOf = new Map<number, readonly Call[]>();
  /** For each calling workload, the Services that select its pods. */
  readonly #servicesOfWorkload = new Map<string, readonly number[]>();
  /** For each Service, the Services that depend on it directly or indirectly. */
  readonly #dependants: readonly ReadonlySet<number>[];
  readonly #listeners: ((service: number) => void)[] = [];
  readonly calls: readonly Call[];
  /** In a call graph with a cycle, the results of {@link callSuccessRate} by {@link callerGroupOf}. */
  readonly #ratesInCycle = new Map<string, number>();
  #isCycleSolved = false;
  /**
   * The cached success probabilities of calls to Services with `internalTrafficPolicy: Local`, keyed by
   * call and node.
   */
  readonly #successRatesByNode = new Map<string, number>();

  /** Must be called after the initial objects are in the store. */
  constructor(core: ClusterCore, model: DiscoveryModel, started: StartedPods, rates: SuccessRates) {
    this.#core = core;
    this.#model = model;
    this.#denied = core.model.clusters?.map((one) => one.model.discovery?.denied ?? []) ?? [model.denied];
    this.#started = started;
    this.#successRates = rates;
    const { server } = model.dns;
    this.#dns = new ClusterDns(core, model.dns, server === undefined ? -1 : this.#idOf(server), rates);
    for (const workload of new Set(model.calls.map(({ from }) => from))) {
      const own = model.calls.filter(({ from }) => from === workload);
      const calls = own.map((call) => ({ ...call, callee: this.#idOf(call), successRates: [] }));
      const isSameForAllPods = calls.every(
        ({ by, callee }) => by !== "environment" && !this.#isNodeLocal(callee),
      );
      this.#dependencies.set(workload, { calls, rates: isSameForAllPods ? [] : undefined });
    }
    this.calls = [...this.#dependencies.values()].flatMap(({ calls }) => calls);
    for (const later of model.later) {
      const id = this.#idOf(later);
      const stream = core.streams.counted(`names/${later.namespace}/${later.service}`);
      this.#createdUs.set(id, later.atUs);
      this.#resolvableUs.set(
        id,
        later.atUs + resolvableAfterUs(model.dns, stream.uniform(0), stream.uniform(1)),
      );
    }
    this.#dependants = this.#findDependants();
  }

  /** While a failure stops one pod after another, the cached rates decide at which of them a success rate falls. */
  takeOver(warm: Discovery): void {
    this.#discardRates(ALL);
    this.#isCycleSolved = warm.#isCycleSolved;
    for (const [group, rate] of warm.#ratesInCycle) this.#ratesInCycle.set(group, rate);
    for (const [index, { successRates }] of this.calls.entries())
      Object.assign(successRates, warm.calls[index]?.successRates);
    for (const [workload, { rates = [] }] of this.#dependencies)
      Object.assign(rates, warm.#dependencies.get(workload)?.rates);
    for (const [key, rate] of warm.#successRatesByNode) this.#successRatesByNode.set(key, rate);
  }

  /** Schedules the creation of Services and the NetworkPolicy changes. Called before the run starts. */
  start(): void {
    const { sim } = this.#core;
    for (const times of [this.#createdUs, this.#resolvableUs]) {
      for (const [service, atUs] of times) sim.schedule(atUs, sim.kinds["service-created"], service);
    }
    const moments = new Set(this.#denied.flat().flatMap(({ fromUs, untilUs }) => [fromUs, untilUs]));
    for (const atUs of moments) {
      if (atUs > 0 && Number.isFinite(atUs)) sim.schedule(atUs, sim.kinds["service-created"], ALL);
    }
  }

  /**
   * `listener` is called when a Service is created, or when DNS or a NetworkPolicy changes which clients can
   * reach it.
   */
  onChange(listener: (service: number) => void): void {
    this.#listeners.push(listener);
  }

  /** Returns the Services whose pods depend on this one, directly or indirectly. */
  callersOf(service: number): ReadonlySet<number> {
    return this.#dependants[service] ?? NONE;
  }

  /** Returns the calls made by the pods behind a Service. */
  callsOf(service: number): readonly Call[] {
    return this.#callsOf.getOrInsertComputed(service, () =>
      this.calls.filter(({ from }) => this.#servicesOfWorkload.get(from)?.includes(service) === true),
    );
  }

  /** Returns the calls made by the pods of a workload, in order. */
  callsFrom(workload: string): readonly Call[] {
    return this.#dependencies.get(workload)?.calls ?? [];
  }

  /** Returns a key that is the same for all pods whose calls have the same outcome. */
  callerGroupOf(pod: PodRecord, centre: number): string {
    const isShared = this.#dependencies.get(pod.workload)?.rates !== undefined;
    return isShared ? `${pod.workload}/${centre}` : `${pod.id}`;
  }

  /** The DNS Service and the fraction of calls that query it. Undefined if none do, as with node-local caches. */
  get queriedServer(): { readonly service: number; readonly lookups: number } | undefined {
    const { nodeLocal, lookups } = this.#model.dns;
    return this.#dns.service < 0 || nodeLocal ? undefined : { service: this.#dns.service, lookups };
  }

  /** Whether the callee does not exist yet, or the pod has not learned of it. */
  isMissing(call: Call, pod: PodRecord): boolean {
    return (
      call.unfound !== undefined ||
      !this.isCreated(call.callee) ||
      (call.by === "environment" && !this.#hasVariables(call, pod)) ||
      (call.by === "dns" && (this.#resolvableUs.get(call.callee) ?? -1) > this.#core.sim.now)
    );
  }

  isCreated(service: number): boolean {
    return (this.#createdUs.get(service) ?? -1) <= this.#core.sim.now;
  }

  /**
   * Whether NetworkPolicies currently block traffic from a workload to a pod. `from` is "" for external
   * users.
   */
  denies(from: string, pod: PodRecord): boolean {
    return this.denialOf(from, pod) !== undefined;
  }

  denialOf(from: string, { workload: to, cluster = 0 }: PodRecord): DeniedFlow | undefined {
    const { now } = this.#core.sim;
    return (this.#denied[cluster] ?? []).find(
      (flow) => flow.from === from && flow.to === to && flow.fromUs <= now && now < flow.untilUs,
    );
  }

  /**
   * Discards the cached success probabilities of the calls that depend on the Service, or of all calls if no
   * Service is given.
   */
  invalidate(service = ALL): void {
    this.#isCycleSolved = false;
    this.#discardRates(service);
  }

  #discardRates(service: number): void {
    const isDnsAffected = this.#isAffected(this.#dns.service, service);
    for (const { calls, rates } of this.#dependencies.values()) {
      for (const { callee, by, successRates } of calls) {
        if (!(by === "dns" && isDnsAffected) && !this.#isAffected(callee, service)) continue;
        successRates.length = 0;
        if (rates !== undefined) rates.length = 0;
      }
    }
    this.#successRatesByNode.clear();
  }

  /** Whether a change to `service` can affect `other`. */
  #isAffected(other: number, service: number): boolean {
    return service === ALL || service === other || this.#dependants[service]?.has(other) === true;
  }

  /** Returns the probability that all the calls that the pod makes for one request succeed. */
  callSuccessRate(pod: PodRecord, centre: number): number {
    const dependencies = this.#dependencies.get(pod.workload);
    if (dependencies === undefined) return 1;
    if (this.#model.hasCycle !== true) return this.#rateOfCalls(dependencies, pod, centre);
    if (!this.#isCycleSolved) this.#solveCycle();
    return this.#ratesInCycle.get(this.callerGroupOf(pod, centre)) ?? 1;
  }

  #solveCycle(): void {
    const { store, model } = this.#core;
    const callers = new Map<string, [Dependencies, PodRecord, number]>();
    for (const pod of store.livePods) {
      const [dependencies, node] = [this.#dependencies.get(pod.workload), model.topology.nodes[pod.node]];
      if (dependencies !== undefined && node !== undefined)
        callers.set(this.callerGroupOf(pod, node.centre), [dependencies, pod, node.centre]);
    }
    this.#isCycleSolved = true;
    solveRates(
      callers,
      this.#ratesInCycle,
      (caller) => this.#rateOfCalls(...caller),
      () => this.#discardRates(ALL),
    );
  }

  #rateOfCalls(dependencies: Dependencies, pod: PodRecord, centre: number): number {
    const known = dependencies.rates?.[centre];
    if (known !== undefined) return known;
    let probability = 1;
    for (const call of dependencies.calls)
      probability *= 1 - call.fraction * (1 - this.#callSuccessRate(call, pod, centre));
    if (dependencies.rates !== undefined) dependencies.rates[centre] = probability;
    return probability;
  }

  /** Returns the probability that one attempt of the call succeeds, without retries. */
  attemptSuccessRate(call: Call, pod: PodRecord, centre: number): number {
    if (this.isMissing(call, pod)) return 0;
    const node = this.#isNodeLocal(call.callee) ? pod.node : -1;
    return this.#rateFrom({ ...call, retries: 0 }, centre, node);
  }

  /** Returns the probability that the call succeeds once, as a read or as a write. */
  #rateFrom(call: Call, centre: number, node: number): number {
    return kindsOf(call).reduce((sum, [fraction, isReading]) => {
      const calleeRate = this.#successRates.successRateAt(call.callee, centre, call.from, node, isReading);
      return sum + fraction * this.#successProbability(call, centre, calleeRate, isReading, node);
    }, 0);
  }

  /** Returns where the pod's calls fail, with the fraction of its requests that each would fail on its own. */
  failingCalls(pod: PodRecord, centre: number): FailingCall[] {
    return this.callsFrom(pod.workload).flatMap((call): FailingCall[] => {
      const { callee: service, by, from, keepAlive, unfound } = call;
      const fraction = call.fraction * (1 - this.#callSuccessRate(call, pod, centre));
      if (fraction <= 0) return [];
      if (this.isMissing(call, pod)) return [{ service, reason: "missing", fraction, unfound }];
      const kept = keepAlive?.fraction ?? 0;
      const hung = kept * this.#successRates.hungFraction(service, centre, from, call.reads);
      const unresolved = by === "dns" ? (1 - kept) * (1 - this.resolutionRate(call, centre)) : 0;
      const isReading = call.reads === 1;
      if (hung + unresolved === 0) return [{ service, reason: "path", fraction, isReading }];
      const calleeRate = this.#successRates.successRateAt(service, centre, from, pod.node, isReading);
      const unanswered = Math.max(0, 1 - kept - unresolved) * (1 - calleeRate);
      const scale = fraction / (hung + unresolved + unanswered);
      const parts: FailingCall[] = [
        { service: this.#dns.service, reason: "path", fraction: scale * unresolved },
        { service, reason: "path", fraction: scale * unanswered, isReading },
        { service, reason: "hung", fraction: scale * hung },
      ];
      return parts.filter((part) => part.fraction > 0);
    });
  }

  /**
   * True while the node-local DNS caches of some centre cannot reach CoreDNS. Their entries expire over time,
   * so the success rates of calls can change without any other event.
   */
  get isChanging(): boolean {
    return this.#dns.isChanging;
  }

  /**
   * Must be called when the CoreDNS pods or the routes to them may have changed. Returns true if the
   * node-local caches of some centre have just lost or regained access to DNS.
   */
  refreshDns(): boolean {
    return this.#dns.refresh();
  }

  readonly handlers = {
    "service-created": (service: number) => this.#notify(service),
    "names-expire": (centre: number, sinceUs: number) =>
      this.#dns.expire(centre, sinceUs, () => this.#notify(this.#dns.service)),
  };

  #notify(service: number): void {
    if (service === ALL) {
      for (const { id } of this.#core.store.services) this.#notify(id);
      return;
    }
    for (const listener of this.#listeners) listener(service);
  }

  #callSuccessRate(call: Call, pod: PodRecord, centre: number): number {
    if (call.unfound !== undefined || !this.isCreated(call.callee)) return 0;
    if (call.by === "environment" && !this.#hasVariables(call, pod)) return 0;
    // With internalTrafficPolicy Local, the outcome depends on the caller's node.
    if (this.#isNodeLocal(call.callee)) {
      const key = `${this.calls.indexOf(call)}/${pod.node}`;
      return this.#successRatesByNode.getOrInsertComputed(key, () =>
        everyTime(call, this.#rateFrom(call, centre, pod.node)),
      );
    }
    if (call.successRates.length === 0) {
      const once: number[] = [];
      for (const [fraction, isReading] of kindsOf(call))
        for (const [from, rate] of this.#successRates
          .successRates(call.callee, call.from, isReading)
          .entries())
          once[from] = (once[from] ?? 0) + fraction * this.#successProbability(call, from, rate, isReading);
      for (const rate of once) call.successRates.push(everyTime(call, rate));
    }
    return call.successRates[centre] ?? 0;
  }

  /** Whether the Service has internalTrafficPolicy Local or trafficDistribution PreferSameNode. */
  #isNodeLocal(service: number): boolean {
    return dependsOnNode(this.#core.store.service(service).routing);
  }

  /**
   * Returns the call's success probability including DNS and retries. `calleeRate` is the success rate of one
   * request from this centre.
   */
  #successProbability(call: Call, centre: number, calleeRate: number, isReading: boolean, node = -1): number {
    const resolved = call.by === "dns" ? this.resolutionRate(call, centre) : 1;
    // With session affinity, every retry goes to the pod that failed the first attempt.
    const isSticky = this.#core.store.service(call.callee).routing?.sticky === true;
    const fresh = isSticky ? resolved : resolved * calleeRate;
    const kept = call.keepAlive?.fraction ?? 0;
    const keptRate =
      kept > 0 ? this.#successRates.keepAliveRateAt(call.callee, centre, call.from, node, isReading) : 0;
    const once = (1 - kept) * fresh + (isSticky ? kept : kept * keptRate);
    let lost = 1;
    for (let tries = 0; tries <= call.retries; tries++) lost *= 1 - once;
    return (1 - lost) * (isSticky ? (1 - kept) * calleeRate + kept * keptRate : 1);
  }

  #hasVariables({ callee }: Call, pod: PodRecord): boolean {
    // A container gets Service environment variables only for Services in its own namespace that are not
    // headless. Scenario validation rejects any other call that relies on these variables, so both conditions
    // are known to hold here.
    return hasVariables({
      serviceCreatedUs: this.#createdUs.get(callee) ?? -1,
      containerStartedUs: this.#started.startedUs(pod),
      sameNamespace: true,
      headless: false,
    });
  }

  /** Returns the probability that the call resolves the callee's name. */
  resolutionRate({ callee, from }: Call, centre: number): number {
    const { now } = this.#core.sim;
    if ((this.#resolvableUs.get(callee) ?? -1) > now) return 0;
    return this.#dns.resolutionRate(from, centre);
  }

  #idOf({ namespace, service }: { readonly namespace: string; readonly service: string }): number {
    const found = this.#core.store.services.find(
      (one) => one.namespace === namespace && one.name === service,
    );
    assert(found !== undefined, `service ${namespace}/${service} exists`);
    return found.id;
  }

  /**
   * Builds the reverse call graph from the calls and selectors, and returns each Service's transitive
   * dependants.
   */
  #findDependants(): ReadonlySet<number>[] {
    const { store } = this.#core;
    const { deployments, replicaSets, statefulSets, daemonSets, jobs, pods } = store;
    const owners = [...deployments, ...replicaSets, ...statefulSets, ...daemonSets, ...jobs, ...pods];
    const callers = store.services.map(() => new Set<number>());
    for (const [workload, { calls }] of this.#dependencies) {
      const templates = owners.filter((owner) => owner.workload === workload);
      const selecting = store.services.filter((service) =>
        templates.some(
          ({ namespace, template }) =>
            namespace === service.namespace && service.matches?.(template.labels) === true,
        ),
      );
      this.#servicesOfWorkload.set(
        workload,
        selecting.map(({ id }) => id),
      );
      for (const { callee, by } of calls) {
        for (const needed of by === "dns" && this.#dns.service >= 0
          ? [callee, this.#dns.service]
          : [callee]) {
          for (const { id } of selecting) callers[needed]?.add(id);
        }
      }
    }
    return callers.map((direct) => {
      const all = new Set(direct);
      for (const one of all) for (const next of callers[one] ?? []) all.add(next);
      return all;
    });
  }
}

const NONE: ReadonlySet<number> = new Set();
/** The value that stands for all Services where a Service id is expected. */
const ALL = -1;
