/**
 * kube-controller-manager: a process that leads has its controllers at work. One that was paused and overtaken works on
 * beside its successor when it wakes (measured: 10 s long each deleted pod got two replacements), so each such process
 * has a crew of controllers of its own, with its own clients, queues and timers.
 */

import { present } from "../../base/assert.js";
import type { Micros } from "../../base/units/time.js";
import { Inbox } from "../../engine/paused-process.js";
import type { Handler } from "../../engine/simulation.js";
import type { Api, ApiClient, Clock, ClusterCore, Controller } from "../core.js";
import type { EventName } from "../events.js";
import type { LeaderCallbacks } from "../leader-election/leader-election.js";
import type { ApiChange } from "../store/writes.js";

const NAME = "kube-controller-manager";
/** The subjects of the n-th crew's events begin at n times this. */
const SUBJECTS = 2 ** 40;

/** Events of a crew's own. */
const CREW_EVENTS = [
  "monitor-pass",
  "monitor-mark",
  "monitor-pass-end",
  "eviction-worker",
  "taint-retry",
  "node-reported",
  "toleration-end",
  "pod-gc",
  "controller-sync",
  "controller-timer",
] as const satisfies readonly EventName[];

type CrewHandlers = Readonly<Record<(typeof CREW_EVENTS)[number], Handler>>;

/** What one process works with. */
export interface Crew {
  /** In the order in which they start and hear of changes. */
  readonly controllers: readonly Controller[];
  readonly handlers: CrewHandlers;
}

interface Process {
  readonly crew: Crew;
  readonly clients: readonly ApiClient[];
  readonly inbox: Inbox;
  /** -1: idle. */
  centre: number;
}

export class ControllerManager implements LeaderCallbacks {
  readonly #core: ClusterCore;
  readonly #makeCrew: (core: ClusterCore) => Crew;
  readonly #shared: ReadonlySet<Controller>;
  readonly #processes: Process[] = [];
  /** Who won the lease last, if it still runs. */
  #leader: Process | undefined;

  /**
   * `shared` controllers are there once, and work for the latest leader alone; the others are made for each process by
   * `makeCrew`, which puts the shared ones in their places.
   */
  constructor(core: ClusterCore, makeCrew: (core: ClusterCore) => Crew, shared: readonly Controller[]) {
    this.#core = core;
    this.#makeCrew = makeCrew;
    this.#shared = new Set(shared);
    this.#hire();
    core.api.onDispatch((centre, change) => {
      for (const worker of this.#processes) if (worker.centre === centre) this.#tell(worker, change);
    }, NAME);
  }

  /** Centre of the process that leads, or -1. */
  get centre(): number {
    return this.#leader?.centre ?? -1;
  }

  /** Each event finds its crew by its subject. */
  get handlers(): CrewHandlers {
    const entries = CREW_EVENTS.map((name): [string, Handler] => [
      name,
      (subject, detail) => {
        const { crew, inbox } = this.#process(Math.floor(subject / SUBJECTS));
        if (!inbox.paused) crew.handlers[name](subject % SUBJECTS, detail);
        else inbox.runOrQueue(() => crew.handlers[name](subject % SUBJECTS, detail));
      },
    ]);
    return Object.fromEntries(entries) as CrewHandlers;
  }

  onStartedLeading(centre: number): void {
    const worker = this.#processes.find((one) => one.centre < 0) ?? this.#hire();
    if (this.#leader !== undefined) for (const controller of this.#shared) controller.stop();
    worker.centre = centre;
    this.#leader = worker;
    // Its informers start only now, with a list of everything (CreateControllerContext, in OnStartedLeading).
    this.#core.api.clientStarted(NAME, centre);
    for (const controller of worker.crew.controllers) controller.start(centre);
  }

  onStoppedLeading(centre: number): void {
    const worker = this.#processes.find((one) => one.centre === centre);
    if (worker === undefined) return;
    worker.centre = -1;
    worker.inbox.clear();
    for (const controller of worker.crew.controllers)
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

  #tell(worker: Process, change: ApiChange): void {
    if (worker.inbox.paused) {
      worker.inbox.runOrQueue(() => this.#tell(worker, change));
      return;
    }
    for (const controller of worker.crew.controllers) {
      if (this.#worksFor(controller, worker)) controller.onChange(change);
    }
  }

  #worksFor(controller: Controller, worker: Process): boolean {
    return worker === this.#leader || !this.#shared.has(controller);
  }

  /** One more process than ever worked at a time before. */
  #hire(): Process {
    const clients: ApiClient[] = [];
    const { sim, api, ...shared } = this.#core;
    const core = {
      sim: this.#processes.length === 0 ? sim : new CrewClock(sim, this.#processes.length * SUBJECTS),
      api: noting(api, clients),
      // Not first: see docs/internals/performance.md, "Compiling".
      ...shared,
    };
    const worker = { crew: this.#makeCrew(core), clients, inbox: new Inbox(), centre: -1 };
    this.#processes.push(worker);
    return worker;
  }

  #process(index: number): Process {
    return present(this.#processes[index], "a crew's event has its crew");
  }
}

/** The API as a process uses it; `clients` are those that it opens. */
function noting(api: Api, clients: ApiClient[]): Api {
  return {
    client: (name, where, qps, burst) => {
      const client = api.client(name, where, qps, burst);
      clients.push(client);
      return client;
    },
    writable: (centre) => api.writable(centre),
    keepsWrites: (centre) => api.keepsWrites(centre),
    attached: (centre) => api.attached(centre),
    acceptsConnections: (centre) => api.acceptsConnections(centre),
    unheardPods: (component, centre) => api.unheardPods(component, centre),
    clientStarted: (component, centre) => api.clientStarted(component, centre),
    onDispatch: (listener, component) => api.onDispatch(listener, component),
    onAvailability: (listener) => api.onAvailability(listener),
    availabilityMayHaveChanged: () => api.availabilityMayHaveChanged(),
  };
}

/** The clock, with events that find the way back to their crew. */
class CrewClock implements Clock {
  readonly #sim: Clock;
  readonly #subjects: number;
  readonly kinds: Clock["kinds"];

  constructor(sim: Clock, subjects: number) {
    this.#sim = sim;
    this.#subjects = subjects;
    this.kinds = sim.kinds;
  }

  get now(): Micros {
    return this.#sim.now;
  }

  schedule(at: Micros, kind: number, subject: number, detail = 0): void {
    this.#sim.schedule(at, kind, this.#subjects + subject, detail);
  }

  after(delay: Micros, kind: number, subject: number, detail = 0): void {
    this.#sim.after(delay, kind, this.#subjects + subject, detail);
  }

  idleUntil(ignored: (kind: number, subject: number, detail: number) => boolean): Micros {
    return this.#sim.idleUntil(ignored);
  }
}
