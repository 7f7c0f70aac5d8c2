/**
 * Requests that cost something: once a step they are dealt out to the endpoints that the proxies believe in, wait there
 * in the pods' queues, and are answered, refused, too late or lost. A fluid, so a step costs the same whatever comes.
 */

import { type Micros, SECOND } from "../../base/units/time.js";
import type { ClusterCore } from "../core.js";
import type { AsksNext } from "../entry-points/door.js";
import { lostInAll } from "../entry-points/rules/passive.js";
import type { PodRecord } from "../store/records.js";
import type { ServingPods } from "../traffic/endpoints.js";
import { KEPT, type ShareListener, type Traffic } from "../traffic/traffic.js";
import { type Part, type PodLoad, PodLoads } from "./load-pods.js";
import { Attempts } from "./rules/attempts.js";
import { type Demand, demandAt } from "./rules/demand.js";
import { ResponseTimes } from "./rules/histogram.js";
import { type LoadModel, PLAIN_USERS, type UsersModel } from "./rules/model.js";
import type { QueueState } from "./rules/queue.js";
import { Responses } from "./rules/responses.js";

/** Where the users of each centre get in, and what becomes of those who meet a dead pod. */
export type UserEntry = Pick<Traffic, "entriesOf" | "asksNext" | "answers">;

/** What became of the users of one service in the last step, and since the warm-up. */
export interface ServiceLoad {
  readonly service: number;
  readonly name: string;
  readonly users: UsersModel;
  readonly demand: Demand;
  /** Requests a second by home centre, as written. */
  readonly rates: readonly number[];
  /** Share of them on connections that stay open. */
  readonly kept: number;
  readonly attempts: Attempts;
  readonly times: ResponseTimes;
  /** The last that were computed for one of its pods. */
  responses: Responses | undefined;
  /** Requests a second: of users, answered, and that the believed endpoints could answer. */
  offered: number;
  answered: number;
  capacity: number;
  /** Mean of the last step, µs. */
  responseUs: number;
  share: number;
  /** Of this step: requests answered in time, and that came to nothing. */
  good: number;
  bad: number;
  sumUs: number;
  served: number;
  /** Totals at the warm-up's end. */
  before: { arrived: number; answered: number };
}

export class Load {
  readonly pods: PodLoads;
  readonly services: readonly ServiceLoad[];
  readonly #core: ClusterCore;
  readonly #stepUs: Micros;
  readonly #entries: UserEntry;
  readonly #shareListeners: ShareListener[] = [];
  readonly #stepListeners: ((atUs: Micros, stepUs: Micros) => void)[] = [];
  readonly #byId: ReadonlyMap<number, ServiceLoad>;
  readonly #literal: boolean;

  /** After the initial objects are in the store. `literal`: response times are computed for each pod in each step. */
  constructor(
    core: ClusterCore,
    model: LoadModel,
    serving: ServingPods,
    entries: UserEntry,
    literal = false,
  ) {
    this.#literal = literal;
    this.#core = core;
    this.#stepUs = model.stepUs;
    this.#entries = entries;
    this.pods = new PodLoads(core.model);
    this.services = core.model.traffic.flatMap(({ namespace, service, ratePerSecond, kept = 0 }) => {
      const record = core.store.services.find((one) => one.namespace === namespace && one.name === service);
      const name = `${namespace}/${service}`;
      const users = model.users.get(name) ?? PLAIN_USERS;
      return record === undefined ? [] : [this.#serviceOf(record.id, name, users, ratePerSecond, kept)];
    });
    this.#byId = new Map(this.services.map((one) => [one.service, one]));
    serving.onServing((pod) => {
      // Whoever was being served by containers that ended has lost the connection.
      if (!serving.isServing(pod)) this.#loseAll(pod);
    });
  }

  readonly handlers = { "load-step": () => this.step() };

  /** Before the run; listeners hear that all is well until the first step says otherwise. */
  start(): void {
    const { sim } = this.#core;
    for (const { service, share } of this.services) this.#tell(service, share);
    sim.after(this.#stepUs, sim.kinds["load-step"], 0);
  }

  onShare(listener: ShareListener): void {
    this.#shareListeners.push(listener);
  }

  /** `listener` is called at the end of each step. */
  onStep(listener: (atUs: Micros, stepUs: Micros) => void): void {
    this.#stepListeners.push(listener);
  }

  // ── totals for the results ──

  ratePerSecond(service: number): number {
    const { warmUpUs } = this.#core.model;
    const spanUs = this.#core.sim.now - warmUpUs;
    return spanUs > 0 ? (this.requested(service) * SECOND) / spanUs : 0;
  }

  /** Users' requests since the warm-up. */
  requested(service: number): number {
    const one = this.#byId.get(service);
    return one === undefined ? 0 : one.attempts.totals.arrived - one.before.arrived;
  }

  answered(service: number): number {
    const one = this.#byId.get(service);
    return one === undefined ? 0 : one.attempts.totals.answered - one.before.answered;
  }

  #serviceOf(
    service: number,
    name: string,
    users: UsersModel,
    rates: readonly number[],
    kept: number,
  ): ServiceLoad {
    return {
      service,
      name,
      users,
      demand: { ...users.demand, bursts: [...(users.demand.bursts ?? []), ...this.#bursts(name, users)] },
      rates,
      kept,
      attempts: new Attempts(users.retries),
      times: new ResponseTimes(),
      responses: undefined,
      offered: 0,
      answered: 0,
      capacity: 0,
      responseUs: 0,
      share: 1,
      good: 0,
      bad: 0,
      sumUs: 0,
      served: 0,
      before: { arrived: 0, answered: 0 },
    };
  }

  /** All bursts of the run, drawn once: gaps between them are exponential. */
  #bursts(name: string, { bursts }: UsersModel): NonNullable<Demand["bursts"]>[number][] {
    if (bursts === undefined) return [];
    const { streams, model } = this.#core;
    const draws = streams.counted(`load/bursts/${name}`);
    const found: NonNullable<Demand["bursts"]>[number][] = [];
    let fromUs = 0;
    for (let nth = 0; ; nth++) {
      fromUs += Math.round(-Math.log(1 - draws.uniform(nth)) * bursts.everyUs);
      if (fromUs >= model.horizonUs) return found;
      found.push({ fromUs, toUs: fromUs + bursts.forUs, times: bursts.times });
      fromUs += bursts.forUs;
    }
  }

  /** Settles the time since the last step. */
  step(): void {
    const { sim, model } = this.#core;
    const seconds = this.#stepUs / SECOND;
    for (const service of this.services) this.#send(service, sim.now - this.#stepUs / 2, seconds);
    for (const load of this.pods.all) this.#serve(load, seconds);
    this.pods.endStep();
    for (const service of this.services) this.#conclude(service, seconds);
    for (const listener of this.#stepListeners) listener(sim.now, this.#stepUs);
    if (sim.now + this.#stepUs <= model.horizonUs) sim.after(this.#stepUs, sim.kinds["load-step"], 0);
  }

  /** Deals the step's requests out to the endpoints that the proxies of each entry centre believe in. */
  #send(one: ServiceLoad, atUs: Micros, seconds: number): void {
    const base = one.rates.reduce((sum, rate) => sum + rate, 0);
    one.offered = base * demandAt(one.demand, atUs);
    one.capacity = 0;
    const all = one.attempts.send(one.offered * seconds);
    if (base <= 0) return;
    const entering = one.rates.map(() => 0);
    for (const [home, rate] of one.rates.entries()) {
      const requests = (all * rate) / base;
      let lost = 1;
      for (const { centre, share } of this.#entries.entriesOf(home)) {
        entering[centre] = (entering[centre] ?? 0) + requests * share;
        lost -= share;
      }
      if (lost > 0) one.bad += requests * lost;
    }
    const { asksNext } = this.#entries;
    for (const [entry, requests] of entering.entries()) {
      if (requests <= 0) continue;
      if (one.kept < 1) this.#enter(one, entry, requests * (1 - one.kept), asksNext);
      if (one.kept > 0) this.#enter(one, entry, requests * one.kept, KEPT);
    }
  }

  #enter(one: ServiceLoad, entry: number, requests: number, asksNext: AsksNext): void {
    const { answers } = this.#entries;
    const { discovery, headless } = answers;
    if (answers.isStandby(entry)) {
      one.good += requests;
      return;
    }
    const held = headless.cachedEndpoints(one.service, entry);
    if (discovery?.isCreated(one.service) === false) one.bad += requests;
    else if (held === undefined) {
      const pods = answers.endpointsFor(one.service, entry, true);
      this.#deal(one, entry, requests, asksNext, asksNext.asked?.(one.service, entry, pods) ?? pods);
    } else for (const { pods, share } of held) this.#deal(one, entry, requests * share, asksNext, pods);
  }

  /** Sends requests to these pods alike. */
  #deal(
    one: ServiceLoad,
    entry: number,
    requests: number,
    asksNext: AsksNext,
    pods: readonly number[],
  ): void {
    const { store, model } = this.#core;
    const centreOf = ({ node }: PodRecord): number => model.topology.nodes[node]?.centre ?? -1;
    const { answers } = this.#entries;
    const isAsked = (pod: PodRecord): boolean =>
      answers.reaches(entry, pod) || !answers.passesOn(asksNext, entry, pod);
    const asked = asksNext.refused ? pods.filter((id) => isAsked(store.pod(id))) : pods;
    if (asked.length === 0) {
      one.bad += requests;
      return;
    }
    const lost = requests * lostInAll(asksNext.tries, pods.length - asked.length, pods.length);
    const each = (requests - lost) / asked.length;
    one.bad += lost;
    for (const id of asked) {
      const pod = store.pod(id);
      const centre = centreOf(pod);
      const arriving = answers.reaches(entry, pod) ? each * (1 - answers.routes.loss(entry, centre)) : 0;
      one.bad += each - arriving;
      if (arriving > 0)
        this.pods.partOf(this.pods.of(pod, this.#core.sim.now), one.service).arrivals += arriving;
    }
  }

  #serve(load: PodLoad, seconds: number): void {
    const { parts, cost, pod } = load;
    // What a pod asks others for costs those nothing here; what it does not get, its users do not either.
    const got = this.#entries.answers.onward(pod, this.#core.model.topology.nodes[pod.node]?.centre ?? -1);
    if (cost === undefined) {
      for (const part of parts) {
        const one = this.#byId.get(part.service);
        if (one !== undefined) {
          one.good += part.arrivals * got;
          one.bad += part.arrivals * (1 - got);
        }
        part.arrivals = 0;
      }
      return;
    }
    let inSystem = 0;
    let arrivals = 0;
    for (const part of parts) {
      inSystem += part.inSystem;
      arrivals += part.arrivals;
    }
    const { curve, perSecond } = this.pods.queueOf(load, cost);
    const capacity = perSecond * seconds;
    const step = curve.step(inSystem, arrivals, capacity, curve.servers + cost.queue);
    this.pods.used(load, cost, step.served, seconds, step.inSystem);
    const all = inSystem + arrivals;
    if (all <= 0) {
      load.queue = { curve, inSystem: 0, load: 0, serviceUs: cost.serviceUs, refusedShare: 0 };
      const [only] = parts;
      const one = only === undefined ? undefined : this.#byId.get(only.service);
      if (one !== undefined) one.capacity += perSecond;
      return;
    }
    const serviceUs = perSecond > 0 ? (curve.servers * SECOND) / perSecond : cost.serviceUs;
    const busy = capacity > 0 ? arrivals / capacity : 2;
    const refusedShare = arrivals > 0 ? Math.min(1, step.refused / arrivals) : 0;
    load.queue = { curve, inSystem: step.inSystem, load: busy, serviceUs, refusedShare };
    for (const part of parts) {
      const one = this.#byId.get(part.service);
      const share = (part.inSystem + part.arrivals) / all;
      part.inSystem = step.inSystem * share;
      part.arrivals = 0;
      if (one === undefined) continue;
      const served = step.served * share;
      const time = this.#responsesOf(one, part, load.queue);
      const late = got === 1 ? time.late : 1 - (1 - time.late) * got;
      one.good += served * (1 - late);
      one.bad += served * late + step.refused * share;
      one.served += served;
      one.sumUs += served * time.spread.meanUs;
      one.capacity += perSecond * share;
      if (this.#core.sim.now > this.#core.model.warmUpUs) one.times.add(served, time.spread);
    }
  }

  /** A steady load leaves a queue as it was; one that changes does the same to pods that are alike. */
  #responsesOf(one: ServiceLoad, part: Part, queue: QueueState): Responses {
    if (this.#literal) return new Responses(queue, one.users.timeoutUs);
    if (part.responses?.holdFor(queue) === true) return part.responses;
    if (one.responses?.holdFor(queue) !== true) one.responses = new Responses(queue, one.users.timeoutUs);
    part.responses = one.responses;
    return part.responses;
  }

  #conclude(one: ServiceLoad, seconds: number): void {
    const { sim, model } = this.#core;
    const { attempts, good, bad } = one;
    const before = { ...attempts.totals };
    // While the cluster starts nobody insists: otherwise the first seconds without a pod would be a storm of retries.
    attempts.settle(good, bad, sim.now > model.warmUpUs);
    one.answered = good / seconds;
    one.responseUs = one.served > 0 ? one.sumUs / one.served : 0;
    // By users, not by attempts; what is neither answered nor given up yet says nothing.
    const answered = attempts.totals.answered - before.answered;
    const ended = answered + attempts.totals.failed - before.failed;
    const share = ended > 0 ? answered / ended : one.share;
    if (Math.abs(share - one.share) > SHARE_STEP || (share !== one.share && (share === 0 || share === 1))) {
      one.share = share;
      this.#tell(one.service, share);
    }
    one.good = 0;
    one.bad = 0;
    one.sumUs = 0;
    one.served = 0;
    if (sim.now <= model.warmUpUs) {
      const { arrived, answered } = attempts.totals;
      one.before = { arrived, answered };
    }
  }

  #loseAll(pod: PodRecord): void {
    const load = this.pods.find(pod.id);
    if (load === undefined) return;
    for (const { service, inSystem, arrivals } of load.parts) {
      const one = this.#byId.get(service);
      if (one !== undefined) one.bad += inSystem + arrivals;
    }
    this.pods.forget(pod.id);
  }

  #tell(service: number, share: number): void {
    for (const listener of this.#shareListeners) listener(service, this.#core.sim.now, share, "load");
  }
}

/** Smaller changes of the share answered are not told. */
const SHARE_STEP = 1e-3;
