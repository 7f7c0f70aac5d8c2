/**
 * Simulates user requests that consume CPU and memory, in time steps of fixed length. In each step, requests
 * are distributed over the endpoints that the proxies know, and join the queues of those pods. They then
 * succeed, are refused, time out or are lost. Traffic is modelled as a continuous flow, so the time to
 * simulate a step does not depend on the request rate. whole-path.ts adds the network and calls to other Services.
 */

import { type Micros, SECOND } from "../../base/units/time.ts";
import type { ClusterCore } from "../core.ts";
import type { Call } from "../discovery/discovery.ts";
import type { RunOptions } from "../model/model.ts";
import type { WorstQueue } from "../requests/overload-diagnosis.ts";
import type { PodRecord } from "../store/records.ts";
import type { ServingPods } from "../traffic/endpoints.ts";
import type { SuccessRateListener, Traffic } from "../traffic/traffic.ts";
import { CpuShortages } from "./cpu-shortage.ts";
import { type Growth, isGrowing } from "./growing-queues.ts";
import { CALLERS, type PodLoad, PodLoads, type ServiceRequests } from "./load-pods.ts";
import { demandAt } from "./rules/demand.ts";
import type { LoadModel } from "./rules/model.ts";
import type { QueueState } from "./rules/queue.ts";
import { Responses } from "./rules/responses.ts";
import { newServiceLoad, type ServiceLoad, waitingRequests } from "./service-load.ts";
import { SlowResponses } from "./slow-responses.ts";
import { SteadyLoad } from "./steady-load.ts";
import { ATTEMPTS_MIN } from "./step-outcomes.ts";
import { UserRequests } from "./user-requests.ts";
import { WholePath } from "./whole-path.ts";

/** The parts of the traffic model that determine where users enter and how failed requests are retried. */
export type LoadRouting = Pick<
  Traffic,
  "clients" | "flows" | "outcomes" | "requests" | "successRate" | "onPathsChanged"
>;

/** What the kubelets and the autoscalers of a cluster read. */
export interface LoadUsage extends Pick<Load, "requestsOf" | "onStep"> {
  readonly pods: Pick<PodLoads, "find">;
}

export class Load {
  readonly pods: PodLoads;
  readonly services: readonly ServiceLoad[];
  /** It is undefined unless the scenario has a latency objective. */
  readonly slowResponses: SlowResponses | undefined;
  /** The number of steps that were not fast-forwarded. */
  computedSteps = 0;
  readonly #core: ClusterCore;
  readonly #stepUs: Micros;
  readonly #routing: LoadRouting;
  readonly #serving: ServingPods;
  readonly #successRateListeners: SuccessRateListener[] = [];
  readonly #stepListeners: ((atUs: Micros, stepUs: Micros) => void)[] = [];
  readonly #byId: ReadonlyMap<number, ServiceLoad>;
  readonly #isReference: boolean;
  readonly #recordsTimes: boolean;
  readonly #userRequests: UserRequests;
  readonly #wholePath: WholePath;
  readonly #shortages: CpuShortages;
  readonly #steady = new SteadyLoad();
  /** Each adds responses of the last computed step to the histograms. */
  #responseRecords: (() => void)[] = [];

  /**
   * Must be called after the initial objects are in the store. With `isReference`, response times are
   * recomputed for every pod in every step.
   */
  constructor(
    core: ClusterCore,
    model: LoadModel,
    serving: ServingPods,
    routing: LoadRouting,
    isReference: boolean,
    { responseTimes = true }: Pick<RunOptions, "responseTimes">,
  ) {
    this.#isReference = isReference;
    this.#recordsTimes = responseTimes || isReference || core.model.metrics.latencyBounds !== undefined;
    this.#core = core;
    this.#stepUs = model.stepUs;
    this.#routing = routing;
    this.#serving = serving;
    this.pods = new PodLoads(core.model);
    this.services = core.model.traffic.flatMap((users) => {
      const record = core.store.services.find(
        ({ namespace, name }) => namespace === users.namespace && name === users.service,
      );
      return record === undefined
        ? []
        : [newServiceLoad(core, record.id, users, { requests: routing.requests, pods: this.pods })];
    });
    this.#userRequests = new UserRequests(core, routing, this.pods);
    this.#byId = new Map(this.services.map((target) => [target.service, target]));
    const parts = { pods: this.pods, services: this.services };
    this.#wholePath = new WholePath(core, routing, parts, isReference);
    const names = this.services.map(({ name }) => name);
    this.slowResponses =
      core.model.metrics.latencyBounds && new SlowResponses(core, this.pods, this.#wholePath.callees, names);
    routing.flows.divertSpans((service, span) => this.#byId.get(service)?.outcomes.addPathSpan(span));
    this.#shortages = new CpuShortages(core, this.pods, this.services);
    routing.onPathsChanged(() => this.#steady.disturb());
    serving.onServing((pod) => {
      this.#steady.disturb();
      if (serving.shutdownOf?.(pod) === "draining") return;
      const usesCpu = model.costs.has(pod.workload) || model.background?.has(pod.workload);
      if (usesCpu && serving.isServing(pod)) this.pods.running.add(pod);
      else this.pods.running.delete(pod);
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

  /** Whether the queues fail no requests, and each further step is like the last until something else changes. */
  get isSteady(): boolean {
    return this.#steady.isSteady;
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
   * and calls together. Returns undefined if it gets neither. With several clusters, each sees only its own.
   */
  requestsOf(
    name: string,
    cluster?: number,
  ): { readonly answered: number; readonly waiting: number } | undefined {
    const { services } = this.#core.store;
    const id = services.find((one) => `${one.namespace}/${one.name}` === name)?.id ?? -1;
    const [users, { discovery }] = [this.#byId.get(id), this.#routing.outcomes];
    const isCalled =
      discovery?.queriedServer?.service === id || discovery?.calls.some(({ callee }) => callee === id);
    if (users === undefined && !isCalled) return undefined;
    const { calls, usersInSystem } = this.pods.totalsOf(id, cluster);
    if (users === undefined) return { answered: calls.served, waiting: calls.inSystem };
    if (cluster === undefined)
      return { answered: users.answered + calls.served, waiting: waitingRequests(users) + calls.inSystem };
    const beforeRetry = Math.max(0, waitingRequests(users) - this.pods.totalsOf(id).usersInSystem);
    const arriving = beforeRetry * this.#routing.clients.fractionIn(id, cluster);
    return {
      answered: (users.answeredIn[cluster] ?? 0) + calls.served,
      waiting: usersInSystem + arriving + calls.inSystem,
    };
  }

  /** See {@link WholePath.attemptFailureProbability}. */
  attemptFailureProbability(pod: PodRecord, call: Call, timeoutUs: Micros): number {
    return this.#wholePath.attemptFailureProbability(pod, call, timeoutUs);
  }

  /** Settles the requests that are still queued at the end of the run. */
  finishCounting(horizonUs: Micros): void {
    // `failed` holds the length of all queues of the Service, and `pod` is the pod with the longest one.
    const backlogs = new Map<number, WorstQueue & { readonly longest: number }>();
    for (const load of this.pods.all) {
      const { pod, parts, queue, servedPerSecond } = load;
      const { commit } = this.#wholePath.callees.worstQueueOf(load, 0);
      for (const { service, inSystem, group } of parts) {
        if (group === CALLERS) continue;
        const before = backlogs.get(service);
        const failed = (before?.failed ?? 0) + inSystem;
        const own = {
          pod,
          ...(commit && { commit }),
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

  /** Simulates the interval since the last step. */
  step(): void {
    const { sim, model } = this.#core;
    const { flows, outcomes } = this.#routing;
    const inputs: unknown[] = [sim.now > model.warmUpUs];
    for (const { service, demand } of this.services) {
      const { successRate, blame } = flows.of(service);
      inputs.push(demandAt(demand, sim.now - this.#stepUs / 2), successRate, successRate < 1 && blame);
    }
    if (this.#isReference || outcomes.isChanging) this.#steady.disturb();
    if (this.#steady.canRepeat(inputs)) this.#repeatStep();
    else this.#computeStep();
    for (const listener of this.#stepListeners) listener(sim.now, this.#stepUs);
    if (sim.now + this.#stepUs <= model.horizonUs) sim.after(this.#stepUs, sim.kinds["load-step"], 0);
  }

  #repeatStep(): void {
    const { now } = this.#core.sim;
    for (const load of this.pods.all)
      load.cpuUs += load.servedPerSecond * (this.#stepUs / SECOND) * (load.cost?.cpuUs ?? 0);
    for (const record of this.#responseRecords) record();
    for (const { service, outcomes, excess } of this.services) {
      this.#routing.flows.endSpan(service, now);
      outcomes.repeatStep(this.#stepUs);
      excess.repeat(now - this.#stepUs, now);
    }
  }

  #computeStep(): void {
    const seconds = this.#stepUs / SECOND;
    this.computedSteps++;
    this.#responseRecords = [];
    for (const service of this.services) this.#userRequests.send(service, this.#stepUs);
    this.#wholePath.servePods(seconds);
    for (const load of this.pods.all) {
      for (const part of load.parts) {
        const target = this.#byId.get(part.service);
        if (target !== undefined) this.#settle(target, load, part);
      }
    }
    this.pods.endStep();
    const hasGrowth = [...this.pods.all].some(isGrowing);
    for (const one of this.services)
      this.#finishStep(one, seconds, hasGrowth ? this.#wholePath.growthBehind(one.service) : undefined);
    if (!hasGrowth) this.#steady.observe(this.pods, this.services);
  }

  /** Decides the outcome of the user requests that a pod has served or refused in this step. */
  #settle(target: ServiceLoad, load: PodLoad, part: ServiceRequests): void {
    const group = target.groups[part.group];
    if (group === undefined) return;
    const { served, refused, capacityPerSecond } = part.last;
    target.capacity += capacityPerSecond;
    if (served + refused <= 0) return;
    // A store may have changed since these requests joined its queue.
    const service = part.routedTo ?? part.service;
    const isDraining = part.commit === undefined && this.#serving.shutdownOf?.(load.pod) === "draining";
    const commit = isDraining ? undefined : this.#routing.outcomes.commitAt(load.pod, service);
    // A pod on an isolated node keeps working, but its responses do not arrive.
    if (commit === "refused" || this.#routing.outcomes.isNodeDown(load.pod)) {
      group.failed += served + refused;
      target.outcomes.addInterrupted(load.pod, served + refused, service);
      return;
    }
    const wholePath = this.#wholePath.evaluate(target, group.delays, load.pod, commit);
    const own = wholePath ? undefined : load.queue && this.#responsesOf(target, part, load.queue);
    const late = (wholePath ?? own)?.late ?? 0;
    const failing = wholePath?.failing ?? late;
    group.succeeded += served * (1 - failing);
    group.failed += served * failing + refused;
    const { cluster } = load.pod;
    if (cluster !== undefined)
      target.answeredIn[cluster] =
        (target.answeredIn[cluster] ?? 0) + (served * (1 - failing) * SECOND) / this.#stepUs;
    if (served * late + refused > 0)
      target.outcomes.addQueue(this.#wholePath.callees.worstQueueOf(load, served * late + refused));
    if (wholePath?.elsewhere)
      target.outcomes.addElsewhere(wholePath.elsewhere.blame, served * wholePath.elsewhere.fraction);
    if (commit?.failureRate) target.outcomes.addFailingCommit(commit);
    if (wholePath?.hasBrokenCalls) target.outcomes.addBrokenCaller(load.pod);
    const time = wholePath?.responded ?? own;
    if (time === undefined) return;
    const responses = served * (wholePath?.responding ?? 1);
    target.served += responses;
    target.sumUs += responses * time.meanUs;
    if (!this.#recordsTimes || this.#core.sim.now <= this.#core.model.warmUpUs) return;
    const { spread } = time;
    const record = (): void => {
      target.times.add(responses, spread);
      this.slowResponses?.add(target.name, load.pod, responses, spread, commit);
    };
    record();
    this.#responseRecords.push(record);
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

  #finishStep(target: ServiceLoad, seconds: number, growth: Growth | undefined): void {
    const { sim, model } = this.#core;
    const requests = { arrived: 0, answered: 0, failed: 0 };
    let [succeeded, failed] = [0, 0];
    for (const group of target.groups) {
      // Retries are disabled during the warm-up. No pod is running in the first seconds of a run, which would
      // otherwise cause a retry storm.
      const own = group.attempts.settle(group.succeeded, group.failed, sim.now > model.warmUpUs);
      requests.arrived += own.arrived;
      requests.answered += own.answered;
      requests.failed += own.failed;
      succeeded += group.succeeded;
      failed += group.failed;
      group.succeeded = 0;
      group.failed = 0;
    }
    target.answered = succeeded / seconds;
    // A queue without arrivals shrinks geometrically, and its remainder must not give a response time.
    const responsesMin = Math.max(ATTEMPTS_MIN, RESPONDING_FRACTION_MIN * (succeeded + failed));
    target.responseUs = target.served > responsesMin ? target.sumUs / target.served : 0;
    const inProgress = waitingRequests(target);
    const excess = target.excess.count(requests, inProgress, sim.now - this.#stepUs, sim.now, growth);
    if (excess > 0 && growth?.at !== undefined) {
      const { load, callee } = growth.at;
      if (callee === undefined) target.outcomes.addQueue(this.#wholePath.callees.worstQueueOf(load, excess));
      else target.outcomes.addElsewhere(this.#wholePath.whyOverloaded(callee), excess);
    }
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
    const waiting = Math.max(0, inProgress - target.excess.queued);
    const step = { requests, waiting, succeeded, failed, excess, offered, capacity };
    target.outcomes.finishStep(step, this.#stepUs, (cause) =>
      this.#shortages.addTo(cause, growth?.at?.load.pod.workload),
    );
    target.sumUs = 0;
    target.served = 0;
  }

  #failInFlight(pod: PodRecord): void {
    const load = this.pods.find(pod.id);
    if (load === undefined) return;
    for (const { service, inSystem, arrivals, group, last } of load.parts) {
      const target = this.#byId.get(service);
      const users = target?.groups[group];
      if (target === undefined || users === undefined) continue;
      users.failed += inSystem + arrivals;
      const atExit =
        this.#serving.shutdownOf?.(pod) === "killed"
          ? "gracePeriodExceeded"
          : last.demand > 0
            ? "exitedEarly"
            : "unfinishedRequests";
      target.outcomes.addInterrupted(pod, inSystem + arrivals, undefined, atExit);
    }
    this.pods.forget(pod.id);
  }

  #notify(service: number, successRate: number): void {
    const cause = this.#byId.get(service)?.outcomes.wasOverloaded ? "load" : "step";
    for (const listener of this.#successRateListeners)
      listener(service, this.#core.sim.now, successRate, cause);
  }
}

/** Listeners are notified only if the success rate changes by more than this, or reaches 0 or 1. */
const SUCCESS_RATE_STEP = 1e-3;
/** Distributions drop their least likely bins, which distorts the mean time of responses that are rarer than this. */
const RESPONDING_FRACTION_MIN = 1e-6;
