/**
 * Simulates user requests that consume CPU and memory, in time steps of fixed length. In each step, requests
 * are distributed over the endpoints that the proxies know, and join the queues of those pods. They then
 * succeed, are refused, time out or are lost. Traffic is modelled as a continuous flow, so the time to
 * simulate a step does not depend on the request rate. whole-path.ts adds the network and calls to other Services.
 */

import { type Micros, SECOND } from "../../base/units/time.js";
import type { ClusterCore } from "../core.js";
import type { RetryPolicy } from "../entry-points/entry-point.js";
import { allTriesFailFraction } from "../entry-points/rules/passive.js";
import type { WorstQueue } from "../requests/overload-diagnosis.js";
import type { PodRecord } from "../store/records.js";
import type { ServingPods } from "../traffic/endpoints.js";
import type { SuccessRateListener, Traffic } from "../traffic/traffic.js";
import { Hops, type Links } from "./hops.js";
import { type PodLoad, PodLoads, type ServiceRequests, worstQueueOf } from "./load-pods.js";
import { Attempts } from "./rules/attempts.js";
import { type Demand, demandAt } from "./rules/demand.js";
import { ResponseTimes } from "./rules/histogram.js";
import { DEFAULT_USERS, type LoadModel, type UsersModel } from "./rules/model.js";
import type { QueueState } from "./rules/queue.js";
import { Responses } from "./rules/responses.js";
import { StepOutcomes } from "./step-outcomes.js";
import { proxyWaitOf, UserDelays } from "./user-delays.js";
import { WholePath } from "./whole-path.js";

/** The parts of the traffic model that determine where users enter and how failed requests are retried. */
export type LoadRouting = Pick<
  Traffic,
  "clients" | "flows" | "outcomes" | "requests" | "successRate" | "onPathsChanged"
>;

/** The load state of one Service: its settings, and the results of the last step. */
export interface ServiceLoad {
  readonly service: number;
  readonly name: string;
  readonly users: UsersModel;
  readonly demand: Demand;
  /** The configured requests per second, by the users' home centre. */
  readonly rates: readonly number[];
  /** The fraction of requests that use keep-alive connections. */
  readonly keepAliveFraction: number;
  readonly attempts: Attempts;
  readonly times: ResponseTimes;
  /** The response times that were computed most recently for any pod of this Service, kept for reuse. */
  responses: Responses | undefined;
  /**
   * In requests per second: the new user requests, the successful requests, and the capacity of the pods
   * behind the Service.
   */
  offered: number;
  answered: number;
  capacity: number;
  /** The mean response time in the last step. */
  responseUs: number;
  successRate: number;
  /**
   * `succeeded` and `failed` count the requests in the current step. A request that timed out counts as
   * failed.
   */
  succeeded: number;
  failed: number;
  sumUs: number;
  served: number;
  readonly outcomes: StepOutcomes;
  /** Undefined if the users have no timeout. */
  readonly delays: UserDelays | undefined;
  /** The fraction of this step's attempts that are not retries. */
  firstAttempts: number;
}

/** Where some requests enter the cluster, and how they are sent on from there. */
interface Origin {
  readonly entry: number;
  readonly retryPolicy: RetryPolicy;
  readonly isKeepAlive: boolean;
}

export class Load {
  readonly pods: PodLoads;
  readonly services: readonly ServiceLoad[];
  readonly #core: ClusterCore;
  readonly #stepUs: Micros;
  readonly #routing: LoadRouting;
  readonly #successRateListeners: SuccessRateListener[] = [];
  readonly #stepListeners: ((atUs: Micros, stepUs: Micros) => void)[] = [];
  readonly #byId: ReadonlyMap<number, ServiceLoad>;
  readonly #isReference: boolean;
  readonly #hops: Hops;
  readonly #wholePath: WholePath;

  /**
   * Must be called after the initial objects are in the store. With `isReference`, response times are
   * recomputed for every pod in every step.
   */
  constructor(
    core: ClusterCore,
    model: LoadModel,
    serving: ServingPods,
    routing: LoadRouting,
    links: Links,
    isReference = false,
  ) {
    this.#isReference = isReference;
    this.#core = core;
    this.#stepUs = model.stepUs;
    this.#routing = routing;
    this.pods = new PodLoads(core.model);
    this.#hops = new Hops(links, core.model.topology.centres.length);
    this.services = core.model.traffic.flatMap(
      ({ namespace, service, ratePerSecond, kept: keepAliveFraction = 0 }) => {
        const record = core.store.services.find(
          (target) => target.namespace === namespace && target.name === service,
        );
        const name = `${namespace}/${service}`;
        const users = model.users.get(name) ?? DEFAULT_USERS;
        return record === undefined
          ? []
          : [this.#serviceOf(record.id, name, users, ratePerSecond, keepAliveFraction)];
      },
    );
    this.#byId = new Map(this.services.map((target) => [target.service, target]));
    const parts = { pods: this.pods, hops: this.#hops, services: this.services };
    this.#wholePath = new WholePath(core, routing, parts, isReference);
    routing.flows.divertSpans((service, span) => this.#byId.get(service)?.outcomes.addPathSpan(span));
    serving.onServing((pod) => {
      // When a pod's containers terminate, all its requests in flight fail.
      if (!serving.isServing(pod)) this.#failInFlight(pod);
    });
  }

  readonly handlers = { "load-step": () => this.step() };

  /**
   * Called before the run starts. Listeners are notified of a success rate of 1, which holds until the first
   * step.
   */
  start(): void {
    const { sim } = this.#core;
    for (const { service, successRate } of this.services) this.#notify(service, successRate);
    sim.after(this.#stepUs, sim.kinds["load-step"], 0);
  }

  onSuccessRate(listener: SuccessRateListener): void {
    this.#successRateListeners.push(listener);
  }

  /** `listener` is called at the end of each step. */
  onStep(listener: (atUs: Micros, stepUs: Micros) => void): void {
    this.#stepListeners.push(listener);
  }

  /**
   * Returns the requests per second that a Service answered in the last step, and those that wait for it, from users
   * and calls together. Returns undefined if it gets neither.
   */
  requestsOf(name: string): { readonly answered: number; readonly waiting: number } | undefined {
    const { services } = this.#core.store;
    const id = services.find((one) => `${one.namespace}/${one.name}` === name)?.id ?? -1;
    const [users, { discovery }] = [this.#byId.get(id), this.#routing.outcomes];
    const isCalled =
      discovery?.queriedServer?.service === id || discovery?.calls.some(({ callee }) => callee === id);
    if (users === undefined && !isCalled) return undefined;
    const { served, inSystem } = this.pods.totalsOf(id).calls;
    return { answered: (users?.answered ?? 0) + served, waiting: (users?.attempts.waiting ?? 0) + inSystem };
  }

  /** Settles the requests that are still queued at the end of the run. */
  finishCounting(horizonUs: Micros): void {
    // `failed` holds the length of all queues of the Service, and `pod` is the pod with the longest one.
    const backlogs = new Map<number, WorstQueue & { readonly longest: number }>();
    for (const { pod, parts, queue, servedPerSecond } of this.pods.all) {
      for (const { service, inSystem, isCalled } of parts) {
        if (isCalled) continue;
        const before = backlogs.get(service);
        const failed = (before?.failed ?? 0) + inSystem;
        const own = {
          pod,
          longest: inSystem,
          capacityPerSecond: servedPerSecond,
          utilisation: queue?.load ?? 0,
        };
        const longer = before !== undefined && before.longest >= inSystem ? before : own;
        backlogs.set(service, { ...longer, failed, isDraining: true });
      }
    }
    const lastStepUs = horizonUs - (horizonUs % this.#stepUs);
    for (const { service, users, outcomes } of this.services)
      outcomes.finishRun(users.timeoutUs, backlogs.get(service), lastStepUs);
  }

  #serviceOf(
    service: number,
    name: string,
    users: UsersModel,
    rates: readonly number[],
    keepAliveFraction: number,
  ): ServiceLoad {
    return {
      service,
      name,
      users,
      demand: { ...users.demand, bursts: [...(users.demand.bursts ?? []), ...this.#bursts(name, users)] },
      rates,
      keepAliveFraction,
      attempts: new Attempts(users.retries),
      times: new ResponseTimes(),
      responses: undefined,
      offered: 0,
      answered: 0,
      capacity: 0,
      responseUs: 0,
      successRate: 1,
      succeeded: 0,
      failed: 0,
      sumUs: 0,
      served: 0,
      outcomes: new StepOutcomes(this.#core, this.#routing.requests, service),
      delays: Number.isFinite(users.timeoutUs) ? new UserDelays(this.#hops, users.timeoutUs) : undefined,
      firstAttempts: 1,
    };
  }

  /** Generates all bursts of the run in advance. The gaps between them are exponentially distributed. */
  #bursts(name: string, { bursts }: UsersModel): NonNullable<Demand["bursts"]>[number][] {
    if (bursts === undefined) return [];
    const { streams, model } = this.#core;
    const stream = streams.counted(`load/bursts/${name}`);
    const found: NonNullable<Demand["bursts"]>[number][] = [];
    let fromUs = 0;
    for (let nth = 0; ; nth++) {
      fromUs += Math.round(-Math.log(1 - stream.uniform(nth)) * bursts.everyUs);
      if (fromUs >= model.horizonUs) return found;
      found.push({ fromUs, toUs: fromUs + bursts.forUs, times: bursts.times });
      fromUs += bursts.forUs;
    }
  }

  /** Simulates the interval since the last step. */
  step(): void {
    const { sim, model } = this.#core;
    const seconds = this.#stepUs / SECOND;
    for (const service of this.services) this.#send(service, sim.now - this.#stepUs / 2, seconds);
    this.#wholePath.servePods(seconds);
    for (const load of this.pods.all) {
      for (const part of load.parts) {
        const target = part.isCalled ? undefined : this.#byId.get(part.service);
        if (target !== undefined) this.#settle(target, load, part);
      }
    }
    this.pods.endStep();
    for (const service of this.services) this.#finishStep(service, seconds);
    for (const listener of this.#stepListeners) listener(sim.now, this.#stepUs);
    if (sim.now + this.#stepUs <= model.horizonUs) sim.after(this.#stepUs, sim.kinds["load-step"], 0);
  }

  /**
   * Distributes the step's requests over the centres at which users enter, and from there over the endpoints
   * that each centre's proxies know.
   */
  #send(target: ServiceLoad, atUs: Micros, seconds: number): void {
    const base = target.rates.reduce((sum, rate) => sum + rate, 0);
    target.offered = base * demandAt(target.demand, atUs);
    target.capacity = 0;
    target.delays?.beginStep();
    const attempts = target.attempts.send(target.offered * seconds);
    target.firstAttempts = attempts > 0 ? (target.offered * seconds) / attempts : 1;
    const all = this.#settleEarlierPaths(target, attempts);
    if (base <= 0) return;
    const entering = target.rates.map(() => 0);
    for (const [home, rate] of target.rates.entries()) {
      const requests = (all * rate) / base;
      let lost = 1;
      for (const { centre, fraction } of this.#routing.clients.entriesOf(home, target.service)) {
        entering[centre] = (entering[centre] ?? 0) + requests * fraction;
        lost -= fraction;
        target.delays?.addEntry(this.#crossesLink(home, centre) ? home : centre, centre, requests * fraction);
      }
      if (lost > 0) target.failed += requests * lost;
    }
    const retryPolicy = this.#routing.clients.retryPolicyOf(target.service);
    for (const [entry, requests] of entering.entries()) {
      if (requests <= 0) continue;
      const kept = requests * target.keepAliveFraction;
      if (target.keepAliveFraction < 1)
        this.#enter(
          target,
          { entry, retryPolicy, isKeepAlive: false },
          requests * (1 - target.keepAliveFraction),
        );
      if (kept === 0) continue;
      const hung = kept * this.#routing.clients.hungFraction(target.service, entry);
      const keptPolicy = this.#routing.clients.keepAlivePolicyOf(target.service);
      target.failed += hung;
      this.#enter(target, { entry, retryPolicy: keptPolicy, isKeepAlive: true }, kept - hung);
    }
  }

  /** Users who have left a centre that is down or avoided reach the other one from outside. */
  #crossesLink(home: number, entry: number): boolean {
    return this.#core.network.connected(home, entry) && !this.#routing.outcomes.shifts.isAvoided(home);
  }

  /**
   * A step sends its requests along the paths as they are at its end, but the paths may have been better or worse
   * earlier in the step. This settles as many attempts as make up for the difference, so that a failure shorter
   * than a step costs as many requests as it does without a load model. Returns the attempts that remain.
   */
  #settleEarlierPaths(target: ServiceLoad, attempts: number): number {
    const { service, outcomes } = target;
    this.#routing.flows.endSpan(service, this.#core.sim.now);
    const mean = outcomes.meanPathSuccessRate(this.#stepUs);
    const last = Math.min(1, this.#routing.successRate(service));
    if (Math.abs(mean - last) < 1e-12) return attempts;
    const settled = attempts * (mean < last ? 1 - mean / last : (mean - last) / (1 - last));
    const succeeded = mean < last ? 0 : settled * outcomes.queueSuccessRate;
    target.succeeded += succeeded;
    target.failed += settled - succeeded;
    return attempts - settled;
  }

  #enter(target: ServiceLoad, origin: Origin, requests: number): void {
    const { entry, retryPolicy } = origin;
    const { outcomes } = this.#routing;
    const { discovery } = outcomes;
    if (outcomes.isStandby(entry)) {
      target.succeeded += requests;
      return;
    }
    if (discovery?.isCreated(target.service) === false) target.failed += requests;
    else
      for (const { pods, fraction } of outcomes.endpointGroups(target.service, entry, true, -1, retryPolicy))
        this.#distribute(target, origin, requests * fraction, pods);
  }

  /** Distributes requests evenly over these pods. */
  #distribute(
    target: ServiceLoad,
    { entry, retryPolicy, isKeepAlive }: Origin,
    requests: number,
    pods: readonly number[],
  ): void {
    const { store, model } = this.#core;
    const centreOf = ({ node }: PodRecord): number => model.topology.nodes[node]?.centre ?? -1;
    const { outcomes } = this.#routing;
    const isTried = (pod: PodRecord): boolean =>
      outcomes.reaches(entry, pod, target.service) || !outcomes.isRetried(retryPolicy, entry, pod);
    const tried = retryPolicy.onRefusal ? pods.filter((id) => isTried(store.pod(id))) : pods;
    if (tried.length === 0) {
      target.failed += requests;
      return;
    }
    const lost = requests * allTriesFailFraction(retryPolicy.tries, pods.length - tried.length, pods.length);
    const each = (requests - lost) / tried.length;
    target.failed += lost;
    const { delays } = target;
    const byCentre = delays && model.topology.centres.map(() => 0);
    for (const id of tried) {
      const pod = store.pod(id);
      const centre = centreOf(pod);
      // With a timeout, lost packets delay a request instead, and the timeout decides whether it fails.
      const loss = delays === undefined ? outcomes.routes.loss(entry, centre) : 0;
      const arriving = outcomes.reaches(entry, pod, target.service) ? each * (1 - loss) : 0;
      target.failed += each - arriving;
      if (arriving <= 0) continue;
      const part = this.pods.partOf(this.pods.of(pod, this.#core.sim.now), target.service);
      part.arrivals += arriving;
      part.demand += arriving * target.firstAttempts;
      if (byCentre !== undefined) byCentre[centre] = (byCentre[centre] ?? 0) + arriving;
    }
    if (byCentre === undefined) return;
    const silent =
      tried.length === pods.length ? [] : pods.filter((id) => outcomes.isSilent(entry, store.pod(id)));
    delays?.addPaths(entry, byCentre, isKeepAlive, proxyWaitOf(retryPolicy, silent.length, tried.length));
  }

  /** Decides the outcome of the user requests that a pod has served or refused in this step. */
  #settle(target: ServiceLoad, load: PodLoad, part: ServiceRequests): void {
    const { served, refused, capacityPerSecond } = part.last;
    target.capacity += capacityPerSecond;
    if (served + refused <= 0) return;
    const verdict = this.#wholePath.verdictOn(target, load.pod);
    const time = verdict ?? (load.queue && this.#responsesOf(target, part, load.queue));
    const late = time?.late ?? 0;
    const failing = verdict?.failing ?? late;
    target.succeeded += served * (1 - failing);
    target.failed += served * failing + refused;
    if (served * late + refused > 0) target.outcomes.addQueue(worstQueueOf(load, served * late + refused));
    if (verdict?.elsewhere)
      target.outcomes.addElsewhere(verdict.elsewhere.blame, served * verdict.elsewhere.fraction);
    if (verdict?.hasBrokenCalls) target.outcomes.addBrokenCaller(load.pod);
    if (time === undefined) return;
    target.served += served;
    target.sumUs += served * time.spread.meanUs;
    if (this.#core.sim.now > this.#core.model.warmUpUs) target.times.add(served, time.spread);
  }

  /**
   * Returns the response times for a queue state, reusing an earlier result for the same state where
   * possible. This is common, because a queue's state does not change under steady load, and identical pods
   * have identical states.
   */
  #responsesOf(target: ServiceLoad, part: ServiceRequests, queue: QueueState): Responses {
    if (this.#isReference) return new Responses(queue, target.users.timeoutUs);
    if (part.responses?.isValidFor(queue) === true) return part.responses;
    if (target.responses?.isValidFor(queue) !== true)
      target.responses = new Responses(queue, target.users.timeoutUs);
    part.responses = target.responses;
    return part.responses;
  }

  #finishStep(target: ServiceLoad, seconds: number): void {
    const { sim, model } = this.#core;
    const { attempts, succeeded, failed } = target;
    // Retries are disabled during the warm-up. No pod is running in the first seconds of a run, which would
    // otherwise cause a retry storm.
    const requests = attempts.settle(succeeded, failed, sim.now > model.warmUpUs);
    target.answered = succeeded / seconds;
    target.responseUs = target.served > 0 ? target.sumUs / target.served : 0;
    // The success rate counts user requests rather than attempts, and ignores those that are still in
    // progress.
    const { answered } = requests;
    const ended = answered + requests.failed;
    const successRate = ended > 0 ? answered / ended : target.successRate;
    if (
      Math.abs(successRate - target.successRate) > SUCCESS_RATE_STEP ||
      (successRate !== target.successRate && (successRate === 0 || successRate === 1))
    ) {
      target.successRate = successRate;
      this.#notify(target.service, successRate);
    }
    const { offered, capacity } = target;
    const step = { requests, waiting: attempts.waiting, succeeded, failed, offered, capacity };
    target.outcomes.finishStep(step, this.#stepUs);
    target.succeeded = 0;
    target.failed = 0;
    target.sumUs = 0;
    target.served = 0;
  }

  #failInFlight(pod: PodRecord): void {
    const load = this.pods.find(pod.id);
    if (load === undefined) return;
    for (const { service, inSystem, arrivals, isCalled } of load.parts) {
      const target = isCalled ? undefined : this.#byId.get(service);
      if (target === undefined) continue;
      target.failed += inSystem + arrivals;
      target.outcomes.addInterrupted(pod, inSystem + arrivals);
    }
    this.pods.forget(pod.id);
  }

  #notify(service: number, successRate: number): void {
    for (const listener of this.#successRateListeners)
      listener(service, this.#core.sim.now, successRate, "load");
  }
}

/** Listeners are notified only if the success rate changes by more than this, or reaches 0 or 1. */
const SUCCESS_RATE_STEP = 1e-3;
