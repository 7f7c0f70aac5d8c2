/**
 * Leader election of kube-controller-manager and kube-scheduler (client-go, tools/leaderelection). The leader
 * renews a Lease, and the other candidates poll it.
 *
 * With the default settings, a candidate polls every 2 to 4.4 s. It measures the lease's age on its own
 * clock, from the time when it last saw the lease change. The leader renews every 2 s and gives up 10 s after
 * the first failed renewal. Finding another holder also counts as a failed renewal, so a leader that was
 * paused keeps working for 10 s alongside its successor.
 *
 * Successful requests are not simulated as events: an attempt reads and writes the lease at one instant. A
 * request that hangs waits until its timeout or until the API is available again. Idle fast-forward skips
 * successful renewals, and polls that do not acquire the lease.
 *
 * A paused controller manager that resumes after losing its lease keeps working for 10 s, but without its volume, HPA
 * and CronJob controllers. A scheduler in that situation schedules nothing.
 */

import { fail } from "../../base/assert.ts";
import { type Micros, SECOND } from "../../base/units/time.ts";
import type { IdleTimer } from "../../engine/idle-timers.ts";
import type { ClusterCore } from "../core.ts";
import type { EventName } from "../events.ts";
import type { LeaderElectionModel } from "../model/control-plane.ts";
import { locationName } from "../network/rules/locations.ts";
import type { LeaderOf } from "../observer.ts";
import type { EtcdLoss } from "../results/etcd-losses.ts";

/** client-go's JitterFactor, which spreads out the candidates' polls. */
const JITTER_FACTOR = 1.2;
/** The instances of a component start this far apart, so that the first one listed wins the lease. */
const START_GAP_US = 10 * SECOND;
/**
 * The probability that a lease renewal stuck in a paused etcd is still written when etcd resumes. On a real
 * cluster, this happened in 3 of 6 trials.
 */
const LATE_RENEWAL_PROBABILITY = 0.5;

/** The callbacks of a component that works only while it is the leader. */
export interface LeaderCallbacks {
  onStartedLeading(centre: number): void;
  onStoppedLeading(centre: number): void;
  /**
   * Called when the leader is paused (SIGSTOP) or its certificate expires. Another candidate may take over
   * before it resumes.
   */
  onPaused(centre: number): void;
  onResumed(centre: number): void;
}

interface LeaseCandidate {
  readonly index: number;
  readonly centre: number;
  running: boolean;
  /**
   * Whether the process is paused (SIGSTOP). A lease attempt that falls due in the meantime runs when the
   * process resumes.
   */
  paused: boolean;
  /**
   * The number of active failures that expire the process's client certificate. While the number is positive,
   * all requests of the process are refused.
   */
  expired: number;
  /**
   * Whether the process started while no API server accepted new connections, and has not connected since.
   */
  cannotConnect: boolean;
  /** Whether the process lost the lease while it was paused, and still acts as the leader after resuming. */
  staleLeader: boolean;
  hasOverdueTick: boolean;
  leading: boolean;
  /**
   * Whether the process has failed to renew the lease and is waiting for its release request to time out
   * before it exits.
   */
  exiting: boolean;
  /** Whether the process's last lease request got no response. */
  unanswered: boolean;
  /** Whether a lease request of the process is waiting for a response or for its timeout. */
  hanging: boolean;
  /**
   * Incremented to cancel the candidate's pending timer, because events with an older generation are ignored.
   */
  generation: number;
  observedVersion: number;
  observedUs: Micros;
  /**
   * For a leader, the time of the first in the current series of failed renewals; Infinity if the last
   * renewal succeeded.
   */
  failingSinceUs: Micros;
}

/** The Lease object of one component. */
interface Lease {
  holder: number;
  /** Increases whenever the lease is acquired, renewed or released. */
  version: number;
  transitions: number;
}

/**
 * The kinds of simulation event that an election uses. Both carry the index of a candidate as their subject.
 */
interface ElectionEvents {
  readonly tick: EventName;
  readonly restart: EventName;
}

export abstract class LeaderElection {
  readonly #core: ClusterCore;
  readonly #component: LeaderOf;
  readonly #model: LeaderElectionModel;
  readonly #callbacks: LeaderCallbacks;
  readonly #candidates: LeaseCandidate[];
  readonly #lease: Lease = { holder: -1, version: 0, transitions: 0 };
  readonly #events: ElectionEvents;
  readonly #requestTimeoutUs: Micros;
  /** Whether a renewal is stuck in a paused etcd. */
  #hasStuckRenewal = false;

  constructor(
    core: ClusterCore,
    component: LeaderOf,
    instances: readonly number[],
    model: LeaderElectionModel,
    events: ElectionEvents,
    callbacks: LeaderCallbacks,
  ) {
    this.#core = core;
    this.#component = component;
    this.#model = model;
    this.#events = events;
    this.#callbacks = callbacks;
    this.#candidates = instances.map((centre, index) => ({
      index,
      centre,
      running: false,
      paused: false,
      expired: 0,
      cannotConnect: false,
      staleLeader: false,
      hasOverdueTick: false,
      leading: false,
      exiting: false,
      unanswered: false,
      hanging: false,
      generation: 0,
      observedVersion: -1,
      observedUs: 0,
      failingSinceUs: Number.POSITIVE_INFINITY,
    }));
    // client-go sets the timeout of lease requests to half the renew deadline
    // (resourcelock.NewFromKubeconfig).
    this.#requestTimeoutUs = model.renewDeadlineUs / 2;
    core.api.onAvailability(() => this.#availabilityChanged());
  }

  /**
   * Starts all candidates. In the `ideal` control-plane mode there is no election, and the first instance
   * leads permanently.
   */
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
   * Returns the centres of the acting leaders, for the invariant checks. It leaves out a process that lost
   * the lease while paused, because that process legitimately keeps acting until its renew deadline.
   */
  leaders(): number[] {
    const acting = this.#candidates.filter(
      (candidate) => candidate.leading && !isStalled(candidate) && !candidate.staleLeader,
    );
    return acting.map(({ centre }) => centre);
  }

  /** Kills the process in this centre. */
  crash(centre: number): void {
    for (const candidate of this.#candidates) if (candidate.centre === centre) this.#exit(candidate);
  }

  /** Terminates the process in this centre (SIGTERM). A scheduler releases its lease first. */
  terminate(centre: number): void {
    for (const candidate of this.#candidates) {
      if (candidate.centre !== centre) continue;
      const holds = candidate.leading && this.#lease.holder === candidate.index;
      if (holds && this.#model.releaseOnCancel && this.#canWrite(candidate)) this.#release();
      this.#exit(candidate);
    }
  }

  /** Terminates and restarts every running process, for example to apply new settings. */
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

  /** Pauses the process in this centre (SIGSTOP). */
  pause(centre: number): void {
    for (const candidate of this.#candidates) {
      if (candidate.centre !== centre || !candidate.running || candidate.paused) continue;
      const wasStalled = isStalled(candidate);
      candidate.paused = true;
      if (candidate.leading && !wasStalled) this.#callbacks.onPaused(centre);
    }
  }

  /** Resumes the process in this centre. A lease attempt that fell due during the pause runs immediately. */
  resume(centre: number): void {
    for (const candidate of this.#candidates) {
      if (candidate.centre !== centre || !candidate.paused) continue;
      candidate.paused = false;
      candidate.staleLeader = candidate.leading && this.#lease.holder !== candidate.index;
      if (candidate.leading && !isStalled(candidate)) this.#callbacks.onResumed(centre);
      if (candidate.hasOverdueTick) this.#tickAfter(candidate, 0);
    }
  }

  /**
   * Expires the client certificate of the process in this centre. Its requests fail, so its lease runs out.
   */
  expire(centre: number): void {
    for (const candidate of this.#candidates) {
      if (candidate.centre !== centre) continue;
      const wasStalled = isStalled(candidate);
      candidate.expired++;
      if (candidate.leading && !wasStalled) this.#callbacks.onPaused(centre);
    }
  }

  /** Undoes one {@link expire}. */
  renew(centre: number): void {
    for (const candidate of this.#candidates) {
      if (candidate.centre !== centre) continue;
      candidate.expired--;
      if (candidate.leading && !isStalled(candidate)) this.#callbacks.onResumed(centre);
    }
  }

  /** Restarts the process in this centre after a crash or a power loss. */
  restart(centre: number): void {
    for (const candidate of this.#candidates) {
      if (candidate.centre === centre && !candidate.running) this.#restartLater(candidate);
    }
  }

  /**
   * Restarts all candidates after an etcd restore that lost writes, as an operator would, because their
   * caches are then ahead of etcd.
   */
  etcdRestored({ writes }: EtcdLoss): void {
    if (writes > 0) this.restartAll();
  }

  /** A candidate tries to acquire or renew the lease. */
  protected tick(index: number, generation: number): void {
    const candidate = this.#candidate(index);
    if (candidate.generation !== generation || !candidate.running) return;
    candidate.hasOverdueTick = candidate.paused;
    candidate.hanging = false;
    if (candidate.paused) return;
    if (candidate.exiting) this.#exitAndRestart(candidate);
    else if (candidate.leading) this.#renewLease(candidate);
    else this.#tryToAcquire(candidate);
  }

  /** Returns the timer of a leader that can renew its lease, or of a candidate that polls it. */
  protected idleTimer(index: number, generation: number): IdleTimer | undefined {
    const candidate = this.#candidate(index);
    const { running, paused, exiting, leading, hasOverdueTick } = candidate;
    if (candidate.generation !== generation || !running || paused || exiting || hasOverdueTick)
      return undefined;
    const canWrite = this.#canWrite(candidate);
    const resume = (atUs: Micros): void => this.#tickAfter(candidate, atUs - this.#core.sim.now);
    if (!leading) {
      const skip = () =>
        this.#poll(candidate, canWrite) ? undefined : this.#nextPollUs(candidate, canWrite);
      return { skip, resume };
    }
    const canRenew = canWrite && this.#lease.holder === index && !candidate.hanging;
    return canRenew ? { skip: () => this.#renewed(candidate), resume } : undefined;
  }

  /** The process of a candidate has started again after an exit. */
  protected restarted(index: number, generation: number): void {
    const candidate = this.#candidate(index);
    if (candidate.generation !== generation || candidate.running) return;
    candidate.running = true;
    candidate.observedVersion = -1;
    const { api } = this.#core;
    candidate.cannotConnect =
      api.attached(candidate.centre) >= 0 && !api.acceptsConnections(candidate.centre);
    this.#core.api.clientStarted(this.#component, candidate.centre);
    this.#core.observer.process(this.#name(candidate), "start");
    this.#tickAfter(candidate, 0);
  }

  #tryToAcquire(candidate: LeaseCandidate): void {
    const canWrite = this.#canWrite(candidate);
    if (this.#poll(candidate, canWrite)) {
      // Every attempt takes one random number, so that the polls of others at this instant do not depend on its outcome.
      this.#core.noise.uniform("elector-poll");
      this.#becomeLeader(candidate);
    } else this.#tickAfter(candidate, this.#nextPollUs(candidate, canWrite));
  }

  /** Returns whether the candidate can acquire the lease. While etcd is full, it can still read it. */
  #poll(candidate: LeaseCandidate, canWrite: boolean): boolean {
    if (canWrite) return this.#observeLease(candidate);
    const { etcd, api } = this.#core;
    const canRead = etcd.isFull && etcd.leader() >= 0 && api.attached(candidate.centre) >= 0;
    if (canRead && candidate.expired === 0 && !candidate.cannotConnect) this.#observeLease(candidate);
    return false;
  }

  /** The candidate reads the lease. Returns whether it is free or has expired. */
  #observeLease(candidate: LeaseCandidate): boolean {
    const { now } = this.#core.sim;
    if (candidate.observedVersion !== this.#lease.version) {
      candidate.observedVersion = this.#lease.version;
      candidate.observedUs = now;
    }
    return this.#lease.holder < 0 || now - candidate.observedUs > this.#model.leaseDurationUs;
  }

  /** Returns the delay after a poll that did not acquire the lease. */
  #nextPollUs(candidate: LeaseCandidate, canWrite: boolean): Micros {
    const waitUs = this.#model.retryPeriodUs * (1 + JITTER_FACTOR * this.#core.noise.uniform("elector-poll"));
    return Math.round(waitUs) + this.#hangTimeUs(candidate, canWrite);
  }

  #becomeLeader(candidate: LeaseCandidate): void {
    const { observer } = this.#core;
    this.#lease.holder = candidate.index;
    this.#lease.version++;
    this.#lease.transitions++;
    candidate.leading = true;
    candidate.failingSinceUs = Number.POSITIVE_INFINITY;
    observer.leader(this.#component, candidate.centre, this.#lease.transitions);
    this.#callbacks.onStartedLeading(candidate.centre);
    this.#tickAfter(candidate, this.#model.retryPeriodUs);
  }

  #renewLease(candidate: LeaseCandidate): void {
    const { sim } = this.#core;
    const { retryPeriodUs, renewDeadlineUs } = this.#model;
    if (this.#lease.holder === candidate.index && this.#canWrite(candidate)) {
      this.#tickAfter(candidate, this.#renewed(candidate));
      return;
    }
    candidate.failingSinceUs = Math.min(candidate.failingSinceUs, sim.now);
    const leftUs = candidate.failingSinceUs + renewDeadlineUs - sim.now;
    if (leftUs <= 0) this.#loseLease(candidate);
    else this.#tickAfter(candidate, Math.min(retryPeriodUs + this.#hangTimeUs(candidate), leftUs));
  }

  /** Records a successful renewal, and returns the delay until the next one. */
  #renewed(candidate: LeaseCandidate): Micros {
    this.#lease.version++;
    candidate.failingSinceUs = Number.POSITIVE_INFINITY;
    return this.#model.retryPeriodUs;
  }

  /**
   * Returns the extra time that a lease request takes because the API server does not respond. The first
   * unanswered request adds no time, so a short outage costs only one attempt. Each further one waits for the
   * request timeout.
   */
  #hangTimeUs(candidate: LeaseCandidate, canWrite = this.#canWrite(candidate)): Micros {
    const isRefused = candidate.expired > 0 || candidate.cannotConnect || this.#core.etcd.isFull;
    const isUnresponsive = !canWrite && !isRefused && this.#core.api.attached(candidate.centre) >= 0;
    candidate.hanging = isUnresponsive && candidate.unanswered;
    candidate.unanswered = isUnresponsive;
    return candidate.hanging ? this.#requestTimeoutUs : 0;
  }

  /** Whether a write by this process would succeed now. */
  #canWrite({ centre, expired, cannotConnect }: LeaseCandidate): boolean {
    return expired === 0 && !cannotConnect && this.#core.api.writable(centre);
  }

  /**
   * Completes hanging requests if the API is writable again. A renewal stuck in a paused etcd may also be
   * written now.
   */
  #availabilityChanged(): void {
    const { api, noise } = this.#core;
    if (this.#hasStuckRenewal && this.#candidates.some(({ centre }) => api.writable(centre))) {
      this.#hasStuckRenewal = false;
      if (noise.uniform("elector-left-behind") < LATE_RENEWAL_PROBABILITY) this.#lease.version++;
    }
    for (const candidate of this.#candidates) {
      if (candidate.cannotConnect) candidate.cannotConnect = !api.acceptsConnections(candidate.centre);
      if (!candidate.hanging || !api.writable(candidate.centre)) continue;
      candidate.hanging = false;
      this.#tickAfter(candidate, 0);
    }
  }

  #loseLease(candidate: LeaseCandidate): void {
    const { api } = this.#core;
    this.#stopLeading(candidate);
    this.#hasStuckRenewal = this.#lease.holder === candidate.index && api.keepsWrites(candidate.centre);
    // The scheduler tries to release its lease before it exits, and that request may hang too (measured).
    if (this.#model.releaseOnCancel && this.#hangTimeUs(candidate) > 0) {
      candidate.exiting = true;
      candidate.hanging = false;
      this.#tickAfter(candidate, this.#requestTimeoutUs);
    } else this.#exitAndRestart(candidate);
  }

  /** The process exits by itself and is restarted. */
  #exitAndRestart(candidate: LeaseCandidate): void {
    this.#exit(candidate);
    this.#restartLater(candidate);
  }

  #release(): void {
    this.#lease.holder = -1;
    this.#lease.version++;
  }

  #exit(candidate: LeaseCandidate): void {
    candidate.generation++;
    if (!candidate.running) return;
    candidate.running = false;
    candidate.paused = false;
    candidate.staleLeader = false;
    candidate.exiting = false;
    candidate.hanging = false;
    this.#core.observer.process(this.#name(candidate), "exit");
    if (candidate.leading) this.#stopLeading(candidate);
  }

  #stopLeading(candidate: LeaseCandidate): void {
    candidate.leading = false;
    this.#callbacks.onStoppedLeading(candidate.centre);
  }

  #restartLater(candidate: LeaseCandidate): void {
    const { sim, noise } = this.#core;
    candidate.generation++;
    const delay = noise.us("elector-restart", this.#model.restartUs);
    sim.after(delay, sim.kinds[this.#events.restart], candidate.index, candidate.generation);
  }

  #tickAfter(candidate: LeaseCandidate, delay: Micros): void {
    const { sim } = this.#core;
    candidate.generation++;
    sim.after(delay, sim.kinds[this.#events.tick], candidate.index, candidate.generation);
  }

  #name(candidate: LeaseCandidate): string {
    return `${this.#component}/${locationName(this.#core.model, candidate.centre)}`;
  }

  #candidate(index: number): LeaseCandidate {
    const candidate = this.#candidates[index];
    if (candidate === undefined) fail(`candidate ${index} exists`);
    return candidate;
  }
}

/** Whether the candidate cannot do any work, because it is paused or its certificate has expired. */
function isStalled({ paused, expired }: LeaseCandidate): boolean {
  return paused || expired > 0;
}
