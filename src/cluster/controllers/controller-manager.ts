/**
 * Models kube-controller-manager. The process that holds the leader election lease runs the controllers.
 *
 * A process that was paused and lost its lease keeps working for a while after it resumes, at the same time
 * as the new leader. On a real cluster this lasted 10 s, during which each deleted pod got two replacements.
 * To reproduce this, each concurrently working process has its own controllers, API clients, queues and
 * timers.
 */

import { present } from "../../base/assert.ts";
import type { Micros } from "../../base/units/time.ts";
import type { IdleHandler, IdleHandlers } from "../../engine/idle-timers.ts";
import { Inbox } from "../../engine/paused-process.ts";
import type { Handler, Handlers } from "../../engine/simulation.ts";
import type { Api, ApiClient, Clock, ClusterCore, Controller } from "../core.ts";
import type { LeaderCallbacks } from "../leader-election/leader-election.ts";
import type { NodeLifecycle } from "../nodes/node-lifecycle.ts";
import type { ApiChange } from "../store/writes.ts";
import { type ControllerSet, createControllerSet, type SharedParts } from "./controller-set.ts";

const NAME = "kube-controller-manager";

/**
 * A simulation event must identify the controller-manager process that scheduled it. An event carries only
 * two numbers, a subject and a detail, and the controllers need both. Separate event kinds are not an option
 * either, because the number of processes is not known in advance. The process is therefore encoded in the
 * subject, as `process index × SUBJECTS_PER_PROCESS + subject`. This constant is larger than any pod or node
 * id.
 */
const SUBJECTS_PER_PROCESS = 2 ** 40;

type ControllerEvent = keyof ControllerSet["handlers"];
type TimerEvent = keyof ControllerSet["idleHandlers"];

interface Process {
  readonly set: ControllerSet;
  readonly clients: readonly ApiClient[];
  readonly inbox: Inbox;
  /** The centre in which the process leads, or -1 if it is not leading and can be reused. */
  centre: number;
}

export class ControllerManager implements LeaderCallbacks {
  /** Each handler passes its simulation event to the controller-manager process that scheduled the event. */
  readonly handlers: Handlers<ControllerEvent>;
  readonly idleHandlers: IdleHandlers<TimerEvent>;
  readonly #core: ClusterCore;
  readonly #shared: SharedParts;
  readonly #sharedControllers: ReadonlySet<Controller | undefined>;
  readonly #processes: Process[] = [];
  /** The process that won the lease most recently, if it is still running. */
  #leader: Process | undefined;
  #gracePeriodUs: Micros;

  constructor(core: ClusterCore, shared: SharedParts) {
    this.#core = core;
    this.#shared = shared;
    this.#sharedControllers = new Set([shared.volumes, ...shared.optional]);
    this.#gracePeriodUs = core.model.controlPlane.controllerManager.nodeMonitorGracePeriodUs;
    const { set } = this.#spawnProcess();
    const events = Object.keys(set.handlers) as ControllerEvent[];
    this.handlers = Object.fromEntries(
      events.map((name) => [name, this.#dispatcher(name)]),
    ) as Handlers<ControllerEvent>;
    const timers = Object.keys(set.idleHandlers) as TimerEvent[];
    this.idleHandlers = Object.fromEntries(timers.map((name) => [name, this.#idleDispatcher(name)]));
    core.api.onDispatch((centre, change) => {
      for (const worker of this.#processes) if (worker.centre === centre) this.#notify(worker, change);
    }, NAME);
  }

  takeOver(warm: ControllerManager): boolean {
    return this.centre === warm.centre && this.#process(0).set.queues.takeOver(warm.#process(0).set.queues);
  }

  /** The centre of the leading process, or -1. */
  get centre(): number {
    return this.#leader?.centre ?? -1;
  }

  /**
   * The node lifecycle controller of the first controller-manager process. A second process is simulated only
   * if a paused leader loses its lease.
   */
  get nodeLifecycle(): NodeLifecycle {
    return this.#process(0).set.nodeLifecycle;
  }

  /** Sets --node-monitor-grace-period for controllers that start from now on. */
  configure(gracePeriodUs: Micros): void {
    this.#gracePeriodUs = gracePeriodUs;
  }

  onStartedLeading(centre: number): void {
    const worker = this.#processes.find((one) => one.centre < 0) ?? this.#spawnProcess();
    if (this.#leader !== undefined) for (const controller of this.#sharedControllers) controller?.stop();
    worker.centre = centre;
    this.#leader = worker;
    // As in Kubernetes, the informers start only when the process becomes leader, and begin with a full list
    // (CreateControllerContext, called in OnStartedLeading).
    this.#core.api.clientStarted(NAME, centre);
    for (const controller of worker.set.controllers) controller.start(centre);
  }

  onStoppedLeading(centre: number): void {
    const worker = this.#processes.find((one) => one.centre === centre);
    if (worker === undefined) return;
    worker.centre = -1;
    worker.inbox.clear();
    for (const controller of worker.set.controllers)
      if (this.#worksFor(controller, worker)) controller.stop();
    if (worker === this.#leader) this.#leader = undefined;
  }

  onPaused(centre: number): void {
    for (const worker of this.#processes) {
      if (worker.centre !== centre) continue;
      worker.inbox.pause();
      for (const client of worker.clients) client.pause();
    }
  }

  onResumed(centre: number): void {
    for (const worker of this.#processes) {
      if (worker.centre !== centre) continue;
      worker.inbox.resume();
      for (const client of worker.clients) client.resume();
    }
  }

  #dispatcher(name: ControllerEvent): Handler {
    return (sharedSubject, detail) => {
      const { set, inbox } = this.#process(Math.floor(sharedSubject / SUBJECTS_PER_PROCESS));
      const subject = sharedSubject % SUBJECTS_PER_PROCESS;
      if (!inbox.paused) set.handlers[name](subject, detail);
      else inbox.runOrQueue(() => set.handlers[name](subject, detail));
    };
  }

  #idleDispatcher(name: TimerEvent): IdleHandler {
    return (sharedSubject, detail) => {
      const { set, inbox } = this.#process(Math.floor(sharedSubject / SUBJECTS_PER_PROCESS));
      return inbox.paused ? undefined : set.idleHandlers[name](sharedSubject % SUBJECTS_PER_PROCESS, detail);
    };
  }

  #notify(worker: Process, change: ApiChange): void {
    if (worker.inbox.paused) {
      worker.inbox.runOrQueue(() => this.#notify(worker, change));
      return;
    }
    for (const controller of worker.set.controllers) {
      if (this.#worksFor(controller, worker)) controller.onChange(change);
    }
  }

  #worksFor(controller: Controller, worker: Process): boolean {
    return worker === this.#leader || !this.#sharedControllers.has(controller);
  }

  #spawnProcess(): Process {
    const clients: ApiClient[] = [];
    const index = this.#processes.length;
    const { model, sim, streams, store, network, etcd, api, observer, webhooks, cores, roles, noise } =
      this.#core;
    const core: ClusterCore = {
      sim: index === 0 ? sim : new ProcessClock(sim, index * SUBJECTS_PER_PROCESS),
      api: collectingClients(api, clients),
      model,
      streams,
      store,
      network,
      etcd,
      observer,
      webhooks,
      cores,
      roles,
      noise,
    };
    const set = createControllerSet(core, this.#shared, () => this.#gracePeriodUs);
    const worker = { set, clients, inbox: new Inbox(), centre: -1 };
    this.#processes.push(worker);
    return worker;
  }

  #process(index: number): Process {
    return present(this.#processes[index], "the process that scheduled an event exists");
  }
}

/**
 * Wraps the API so that each client created through the wrapper is added to `clients`. This allows all
 * clients of a controller-manager process to be paused together.
 */
function collectingClients(api: Api, clients: ApiClient[]): Api {
  return {
    client: (name, where, qps, burst) => {
      const client = api.client(name, where, qps, burst);
      clients.push(client);
      return client;
    },
    writable: (centre) => api.writable(centre),
    writeRoute: (centre) => api.writeRoute(centre),
    hasFormerQuorum: (centre) => api.hasFormerQuorum(centre),
    etcdRoute: (centre) => api.etcdRoute(centre),
    etcdTimes: (centre) => api.etcdTimes(centre),
    keepsWrites: (centre) => api.keepsWrites(centre),
    timeoutRate: (centre, timeoutUs) => api.timeoutRate(centre, timeoutUs),
    attached: (centre) => api.attached(centre),
    acceptsConnections: (centre) => api.acceptsConnections(centre),
    unobservedPods: (component, centre) => api.unobservedPods(component, centre),
    clientStarted: (component, centre) => api.clientStarted(component, centre),
    onDispatch: (listener, component) => api.onDispatch(listener, component),
    onAvailability: (listener) => api.onAvailability(listener),
    availabilityMayHaveChanged: () => api.availabilityMayHaveChanged(),
  };
}

/**
 * A wrapper of the simulation clock for one controller-manager process. It adds the process's offset to the
 * subject of each scheduled event, so that the event can be routed back to that process.
 */
class ProcessClock implements Clock {
  readonly #sim: Clock;
  readonly #firstSubject: number;
  readonly kinds: Clock["kinds"];

  constructor(sim: Clock, firstSubject: number) {
    this.#sim = sim;
    this.#firstSubject = firstSubject;
    this.kinds = sim.kinds;
  }

  get now(): Micros {
    return this.#sim.now;
  }

  schedule(at: Micros, kind: number, subject: number, detail = 0): void {
    this.#sim.schedule(at, kind, this.#firstSubject + subject, detail);
  }

  after(delay: Micros, kind: number, subject: number, detail = 0): void {
    this.#sim.after(delay, kind, this.#firstSubject + subject, detail);
  }

  isDueNowBesides(name: keyof Clock["kinds"]): boolean {
    return this.#sim.isDueNowBesides(name);
  }

  idleUntil(ignored: (kind: number, subject: number, detail: number) => boolean): Micros {
    return this.#sim.idleUntil(ignored);
  }
}
