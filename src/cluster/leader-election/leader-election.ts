/**
 * Leader election of kube-controller-manager and kube-scheduler (client-go tools/leaderelection): a Lease renewed by
 * its holder and watched by the others, each by its own clock.
 *
 * A candidate looks each 2 to 4.4 s and counts the lease's age from when it itself last saw it change; a leader
 * renews each 2 s and gives up 10 s after the first renewal that fails. A foreign holder is a failed renewal too, so
 * that a leader that was paused works on for 10 s beside the one that overtook it.
 *
 * Nobody makes events for requests that are answered: a try reads and writes the lease at once. One that hangs waits
 * for its time limit, or for the API.
 */
import { fail } from "../../base/assert.js";
import { type Micros, SECOND } from "../../base/units/time.js";
import type { ClusterCore } from "../core.js";
import type { EventName } from "../events.js";
import type { LeaderElectionModel } from "../model.js";
import type { LeaderOf } from "../observer.js";
import type { EtcdLoss } from "../results/etcd-losses.js";

/** client-go JitterFactor of the candidates' polls. */
const JITTER_FACTOR = 1.2;
/** Processes of one component are started one after the other; the first listed has the lease by then. */
const START_GAP_US = 10 * SECOND;
/** Share of renewals left behind in a paused etcd that it still writes when it goes on (measured: 3 of 6). */
const LATE_RENEWALS = 0.5;

/** Somebody who works only while leading. */
export interface LeaderCallbacks {
  onStartedLeading(centre: number): void;
  onStoppedLeading(centre: number): void;
  /** The process is stopped where it stands (SIGSTOP), and goes on later: it may have been overtaken by then. */
  onPaused(centre: number): void;
  onResumed(centre: number): void;
}

interface Candidate {
  readonly index: number;
  readonly centre: number;
  running: boolean;
  /** Stopped by a signal; what is due meanwhile is done when it goes on. */
  paused: boolean;
  /** How many failures let its client certificate expire: each of its requests is refused. */
  expired: number;
  /** It was started when no API server took new connections. */
  shutOut: boolean;
  /** It leads, as far as it knows, since before it was paused. */
  woken: boolean;
  overdue: boolean;
  leading: boolean;
  /** Its lease is lost, and it hangs trying to give it back. */
  exiting: boolean;
  /** Its last request was not answered. */
  unanswered: boolean;
  /** A request of its own hangs. */
  hanging: boolean;
  /** Stale ticks carry an older generation. */
  generation: number;
  observedVersion: number;
  observedUs: Micros;
  /** As leader: since when it tries to renew; Infinity: the last renewal succeeded. */
  failingSinceUs: Micros;
}

/** The Lease object of one component. */
interface Lease {
  holder: number;
  /** Grows with each renewal. */
  version: number;
  transitions: number;
}

/** The subject of both events is the index of a candidate. */
interface ElectionEvents {
  readonly tick: EventName;
  readonly restart: EventName;
}

export abstract class LeaderElection {
  readonly #core: ClusterCore;
  readonly #of: LeaderOf;
  readonly #model: LeaderElectionModel;
  readonly #callbacks: LeaderCallbacks;
  readonly #candidates: Candidate[];
  readonly #lease: Lease = { holder: -1, version: 0, transitions: 0 };
  readonly #events: ElectionEvents;
  readonly #requestLimitUs: Micros;
  /** A renewal lies in a paused etcd. */
  #leftBehind = false;

  constructor(
    core: ClusterCore,
    of: LeaderOf,
    instances: readonly number[],
    model: LeaderElectionModel,
    events: ElectionEvents,
    callbacks: LeaderCallbacks,
  ) {
    this.#core = core;
    this.#of = of;
    this.#model = model;
    this.#events = events;
    this.#callbacks = callbacks;
    this.#candidates = instances.map((centre, index) => ({
      index,
      centre,
      running: false,
      paused: false,
      expired: 0,
      shutOut: false,
      woken: false,
      overdue: false,
      leading: false,
      exiting: false,
      unanswered: false,
      hanging: false,
      generation: 0,
      observedVersion: -1,
      observedUs: 0,
      failingSinceUs: Number.POSITIVE_INFINITY,
    }));
    // client-go gives a lease's requests half the renew deadline (resourcelock.NewFromKubeconfig).
    this.#requestLimitUs = model.renewDeadlineUs / 2;
    core.api.onAvailability(() => this.#availabilityChanged());
  }

  /** Before the run. In ideal mode the first instance leads for good. */
  start(): void {
    if (this.#core.model.controlPlane.mode === "ideal") {
      const first = this.#candidates[0];
      this.#callbacks.onStartedLeading(first?.centre ?? 0);
      return;
    }
    for (const candidate of this.#candidates) {
      candidate.running = true;
      this.#tickAfter(candidate, candidate.index * START_GAP_US);
    }
  }

  /**
   * Centres of those who act as leaders, for invariants. A process that was overtaken while it was paused is left out: it
   * acts until its renew deadline.
   */
  leaders(): number[] {
    const acting = this.#candidates.filter((one) => one.leading && !isStill(one) && !one.woken);
    return acting.map(({ centre }) => centre);
  }

  /** The process in this centre is killed. */
  crash(centre: number): void {
    for (const candidate of this.#candidates) if (candidate.centre === centre) this.#exit(candidate);
  }

  /** The process in this centre is asked to end (SIGTERM): a scheduler gives its lease back first. */
  terminate(centre: number): void {
    for (const candidate of this.#candidates) {
      if (candidate.centre !== centre) continue;
      const holds = candidate.leading && this.#lease.holder === candidate.index;
      if (holds && this.#model.releaseOnCancel && this.#writes(candidate)) this.#release();
      this.#exit(candidate);
    }
  }

  /** Every process that runs is asked to end, and started again: its settings have changed. */
  restartAll(): void {
    if (this.#core.model.controlPlane.mode === "ideal") {
      const centre = this.#candidates[0]?.centre ?? 0;
      this.#callbacks.onStoppedLeading(centre);
      this.#callbacks.onStartedLeading(centre);
      return;
    }
    for (const candidate of this.#candidates) {
      if (!candidate.running) continue;
      this.terminate(candidate.centre);
      this.#restartLater(candidate);
    }
  }

  /** The process in this centre is stopped where it stands (SIGSTOP). */
  pause(centre: number): void {
    for (const candidate of this.#candidates) {
      if (candidate.centre !== centre || !candidate.running || candidate.paused) continue;
      const wasStill = isStill(candidate);
      candidate.paused = true;
      if (candidate.leading && !wasStill) this.#callbacks.onPaused(centre);
    }
  }

  /** It goes on. What was due meanwhile comes now. */
  resume(centre: number): void {
    for (const candidate of this.#candidates) {
      if (candidate.centre !== centre || !candidate.paused) continue;
      candidate.paused = false;
      candidate.woken = candidate.leading && this.#lease.holder !== candidate.index;
      if (candidate.leading && !isStill(candidate)) this.#callbacks.onResumed(centre);
      if (candidate.overdue) this.#tickAfter(candidate, 0);
    }
  }

  /** The client certificate of the process in this centre has expired. What it does comes to nothing, and its lease runs out. */
  expire(centre: number): void {
    for (const candidate of this.#candidates) {
      if (candidate.centre !== centre) continue;
      const wasStill = isStill(candidate);
      candidate.expired++;
      if (candidate.leading && !wasStill) this.#callbacks.onPaused(centre);
    }
  }

  /** Undoes one {@link expire}. */
  renew(centre: number): void {
    for (const candidate of this.#candidates) {
      if (candidate.centre !== centre) continue;
      candidate.expired--;
      if (candidate.leading && !isStill(candidate)) this.#callbacks.onResumed(centre);
    }
  }

  /** Power or process is back. */
  restart(centre: number): void {
    for (const candidate of this.#candidates) {
      if (candidate.centre === centre && !candidate.running) this.#restartLater(candidate);
    }
  }

  /** After a restore that lost writes, the caches of all candidates are ahead of etcd, so the operator restarts them. */
  etcdRestored({ writes }: EtcdLoss): void {
    if (writes > 0) this.restartAll();
  }

  /** A candidate tries to acquire or renew the lease. */
  protected tick(index: number, generation: number): void {
    const candidate = this.#candidate(index);
    if (candidate.generation !== generation || !candidate.running) return;
    candidate.overdue = candidate.paused;
    candidate.hanging = false;
    if (candidate.paused) return;
    if (candidate.exiting) this.#end(candidate);
    else if (candidate.leading) this.#renewLease(candidate);
    else this.#tryToAcquire(candidate);
  }

  /** The process of a candidate has started again after an exit. */
  protected restarted(index: number, generation: number): void {
    const candidate = this.#candidate(index);
    if (candidate.generation !== generation || candidate.running) return;
    candidate.running = true;
    candidate.observedVersion = -1;
    const { api } = this.#core;
    candidate.shutOut = api.attached(candidate.centre) >= 0 && !api.acceptsConnections(candidate.centre);
    this.#core.api.clientStarted(this.#of, candidate.centre);
    this.#core.observer.process(this.#name(candidate), "start");
    this.#tickAfter(candidate, 0);
  }

  #tryToAcquire(candidate: Candidate): void {
    const { sim } = this.#core;
    const next = this.#model.retryPeriodUs * (1 + JITTER_FACTOR * this.#core.noise.uniform("elector-poll"));
    if (this.#writes(candidate)) {
      if (candidate.observedVersion !== this.#lease.version) {
        candidate.observedVersion = this.#lease.version;
        candidate.observedUs = sim.now;
      }
      const free = this.#lease.holder < 0;
      if (free || sim.now - candidate.observedUs > this.#model.leaseDurationUs) {
        this.#becomeLeader(candidate);
        return;
      }
    }
    this.#tickAfter(candidate, Math.round(next) + this.#hangs(candidate));
  }

  #becomeLeader(candidate: Candidate): void {
    const { observer } = this.#core;
    this.#lease.holder = candidate.index;
    this.#lease.version++;
    this.#lease.transitions++;
    candidate.leading = true;
    candidate.failingSinceUs = Number.POSITIVE_INFINITY;
    observer.leader(this.#of, candidate.centre, this.#lease.transitions);
    this.#callbacks.onStartedLeading(candidate.centre);
    this.#tickAfter(candidate, this.#model.retryPeriodUs);
  }

  #renewLease(candidate: Candidate): void {
    const { sim } = this.#core;
    const { retryPeriodUs, renewDeadlineUs } = this.#model;
    if (this.#lease.holder === candidate.index && this.#writes(candidate)) {
      this.#lease.version++;
      candidate.failingSinceUs = Number.POSITIVE_INFINITY;
      this.#tickAfter(candidate, retryPeriodUs);
      return;
    }
    candidate.failingSinceUs = Math.min(candidate.failingSinceUs, sim.now);
    const leftUs = candidate.failingSinceUs + renewDeadlineUs - sim.now;
    if (leftUs <= 0) this.#loseLease(candidate);
    else this.#tickAfter(candidate, Math.min(retryPeriodUs + this.#hangs(candidate), leftUs));
  }

  /**
   * How much longer a request takes that an API server cannot answer. An outage that is over by the next try costs
   * that try and no more.
   */
  #hangs(candidate: Candidate): Micros {
    const { api } = this.#core;
    const isRefused = candidate.expired > 0 || candidate.shutOut;
    const silent = !isRefused && api.attached(candidate.centre) >= 0 && !api.writable(candidate.centre);
    candidate.hanging = silent && candidate.unanswered;
    candidate.unanswered = silent;
    return candidate.hanging ? this.#requestLimitUs : 0;
  }

  /** Would a write of this process succeed now? */
  #writes({ centre, expired, shutOut }: Candidate): boolean {
    return expired === 0 && !shutOut && this.#core.api.writable(centre);
  }

  /** Hanging requests are answered; what a leader had left behind in a paused etcd may be written, too. */
  #availabilityChanged(): void {
    const { api, noise } = this.#core;
    if (this.#leftBehind && this.#candidates.some(({ centre }) => api.writable(centre))) {
      this.#leftBehind = false;
      if (noise.uniform("elector-left-behind") < LATE_RENEWALS) this.#lease.version++;
    }
    for (const candidate of this.#candidates) {
      if (candidate.shutOut) candidate.shutOut = !api.acceptsConnections(candidate.centre);
      if (!candidate.hanging || !api.writable(candidate.centre)) continue;
      candidate.hanging = false;
      this.#tickAfter(candidate, 0);
    }
  }

  #loseLease(candidate: Candidate): void {
    const { api } = this.#core;
    this.#stopLeading(candidate);
    this.#leftBehind = this.#lease.holder === candidate.index && api.keepsWrites(candidate.centre);
    // The scheduler tries to release its lease first, and that request may hang too (measured, docs/concepts/control-plane.md §5).
    if (this.#model.releaseOnCancel && this.#hangs(candidate) > 0) {
      candidate.exiting = true;
      candidate.hanging = false;
      this.#tickAfter(candidate, this.#requestLimitUs);
    } else this.#end(candidate);
  }

  /** The process ends by itself, and is started again. */
  #end(candidate: Candidate): void {
    this.#exit(candidate);
    this.#restartLater(candidate);
  }

  #release(): void {
    this.#lease.holder = -1;
    this.#lease.version++;
  }

  #exit(candidate: Candidate): void {
    candidate.generation++;
    if (!candidate.running) return;
    candidate.running = false;
    candidate.paused = false;
    candidate.woken = false;
    candidate.exiting = false;
    candidate.hanging = false;
    this.#core.observer.process(this.#name(candidate), "exit");
    if (candidate.leading) this.#stopLeading(candidate);
  }

  #stopLeading(candidate: Candidate): void {
    candidate.leading = false;
    this.#callbacks.onStoppedLeading(candidate.centre);
  }

  #restartLater(candidate: Candidate): void {
    const { sim, noise } = this.#core;
    candidate.generation++;
    const delay = noise.us("elector-restart", this.#model.restartUs);
    sim.after(delay, sim.kinds[this.#events.restart], candidate.index, candidate.generation);
  }

  #tickAfter(candidate: Candidate, delay: Micros): void {
    const { sim } = this.#core;
    candidate.generation++;
    sim.after(delay, sim.kinds[this.#events.tick], candidate.index, candidate.generation);
  }

  #name(candidate: Candidate): string {
    return `${this.#of}/${this.#core.model.topology.centres[candidate.centre]?.name ?? candidate.centre}`;
  }

  #candidate(index: number): Candidate {
    const candidate = this.#candidates[index];
    if (candidate === undefined) fail(`candidate ${index} exists`);
    return candidate;
  }
}

/** What it does as a leader waits, or comes to nothing. */
function isStill({ paused, expired }: Candidate): boolean {
  return paused || expired > 0;
}
