/**
 * Node lease renewals and status reports. They are not simulated as events. Instead, the last successful
 * renewal is computed when the node lifecycle controller asks for it.
 *
 * A renewal follows the previous one after `leaseRenewUs × (1 + jitter × u)`, where u is a uniform random
 * number. It succeeds if the node is on the network and its centre can write to the API at that time. The
 * real lease controller retries a failure five times immediately and then backs off from 200 ms to 7 s. The
 * model has one attempt per back-off step. On a slow or lossy path, an attempt may also time out.
 *
 * A status report is sent every five minutes, by the first status loop (`statusPeriodUs`) that finds it due,
 * and a failed report is retried by the next loop. The controller treats a report like a renewal, because it
 * changes the node's heartbeat time.
 *
 * A lease carries the time of its node's clock, and counts only if that time is later than any that the
 * controller has seen (tryUpdateNodeHealth). After a clock is set back, renewals do not count until it has
 * caught up.
 */
import { assert } from "../../base/assert.ts";
import { MINUTE, type Micros } from "../../base/units/time.ts";
import type { CounterBasedStream } from "../../engine/random.ts";
import { retryWaitUs } from "../api-servers/retry-backoff.ts";
import type { ClusterCore } from "../core.ts";
import { Heartbeat, type HeartbeatRules, type Pin } from "./heartbeat.ts";

/** `nodeStatusReportFrequency` in KubeletConfiguration. */
const STATUS_REPORT_US = 5 * MINUTE;

/** A clock fault. The clock is shifted by `byUs` and runs at `rate` times the correct speed. */
export interface ClockFault {
  readonly byUs: Micros;
  readonly rate: number;
}

interface NodeClock {
  readonly faults: readonly ClockFault[];
  readonly setUs: Micros;
  /** The clock's offset from the true time at `setUs`. */
  readonly offsetUs: Micros;
  readonly rate: number;
  /**
   * `latestUs` is the latest timestamp that the lease carried before the clock changed at `setUs`.
   * `countedUs` is the true time of the last renewal before that change which the node lifecycle controller
   * accepted as new.
   */
  readonly latestUs: Micros;
  readonly countedUs: Micros;
}

export class NodeLeases {
  readonly #core: ClusterCore;
  readonly #leases: Heartbeat;
  readonly #reports: Heartbeat;
  /**
   * Whether each centre can write to the API, and whether each node is on the network. Heartbeats that have
   * not been computed yet are evaluated with these values.
   */
  readonly #writable: boolean[];
  readonly #onNetwork: Uint8Array;
  /** For each centre, the probability that the network makes an attempt time out. */
  readonly #timeoutRates: number[];
  readonly #nodesOf: number[][];
  readonly #centreOf: number[];
  /**
   * The nodes whose lease renewals were affected by a failure and may not be back on their normal schedule
   * yet.
   */
  readonly #irregular = new Set<number>();
  /** The clocks of the nodes that have ever had a clock fault. */
  readonly #clocks = new Map<number, NodeClock>();
  readonly #listeners: ((node: number) => void)[] = [];
  /** The longest possible interval between two renewals of an undisturbed node. */
  readonly longestGapUs: Micros;

  constructor(core: ClusterCore) {
    this.#core = core;
    const { topology } = core.model;
    const nodes = topology.nodes.length;
    this.#leases = new Heartbeat(nodes, leaseRules(core));
    this.#reports = new Heartbeat(nodes, reportRules(core));
    this.#onNetwork = new Uint8Array(nodes).fill(1);
    this.#nodesOf = topology.centres.map(() => []);
    for (const node of topology.nodes) this.#nodesOf[node.centre]?.push(node.id);
    const { leaseRenewUs, leaseJitter } = core.model.kubelet;
    this.longestGapUs = Math.ceil(leaseRenewUs * (1 + leaseJitter));
    this.#centreOf = topology.nodes.map((node) => node.centre);
    this.#writable = topology.centres.map((centre) => core.api.writable(centre.id));
    this.#timeoutRates = topology.centres.map(() => 0);
    core.api.onAvailability(() => this.#availabilityChanged());
  }

  /** Reads the initial availability of the API. Called before the run. */
  start(): void {
    if (this.#core.model.controlPlane.mode === "ideal") return;
    this.#availabilityChanged();
  }

  /**
   * Returns the time of the node's last successful renewal or status report up to `now`. It is negative if
   * that was before the run.
   */
  lastRenewal(node: number, now: Micros): Micros {
    this.#settle(node, now);
    return Math.max(this.#countedUs(node), this.#reports.last(node));
  }

  /** Adds a fault to the node's clock, on top of any existing faults. */
  addClockFault(node: number, fault: ClockFault): void {
    const clock = this.#clocks.get(node);
    const offsetUs = clock === undefined ? 0 : offsetAt(clock, this.#core.sim.now);
    this.#setClock(node, [...(clock?.faults ?? []), fault], offsetUs + fault.byUs);
  }

  /**
   * Undoes one call of {@link addClockFault}. Removing the last fault corrects the clock, however far it has
   * drifted.
   */
  removeClockFault(node: number, fault: ClockFault): void {
    const clock = this.#clocks.get(node);
    const index = clock?.faults.indexOf(fault) ?? -1;
    assert(clock !== undefined && index >= 0, "only an active clock fault is removed");
    const faults = clock.faults.filter((_, nth) => nth !== index);
    const offsetUs = faults.length === 0 ? 0 : offsetAt(clock, this.#core.sim.now) - fault.byUs;
    this.#setClock(node, faults, offsetUs);
  }

  #setClock(node: number, faults: readonly ClockFault[], offsetUs: Micros): void {
    const { now } = this.#core.sim;
    this.#settle(node, now);
    const before = this.#clocks.get(node);
    const renewedUs = this.#leases.last(node);
    const timestampUs = renewedUs + (before === undefined ? 0 : offsetAt(before, renewedUs));
    const rate = faults.reduce((product, one) => product * one.rate, 1);
    const countedUs = this.#countedUs(node);
    const latestUs = Math.max(before?.latestUs ?? Number.NEGATIVE_INFINITY, timestampUs);
    this.#clocks.set(node, { faults, setUs: now, offsetUs, rate, latestUs, countedUs });
    if (rate !== (before?.rate ?? 1)) this.#leases.setRate(node, rate, now);
    this.#irregular.add(node);
  }

  /**
   * Returns the time of the last renewal that the node lifecycle controller accepts as new, because its
   * timestamp is later than all earlier ones.
   */
  #countedUs(node: number): Micros {
    const before = this.#clocks.get(node)?.countedUs;
    return before === undefined || this.#counts(node) ? this.#leases.last(node) : before;
  }

  /**
   * Returns whether the node has renewed its lease since its clock last changed, with a timestamp later than
   * all earlier ones.
   */
  #counts(node: number): boolean {
    const clock = this.#clocks.get(node);
    if (clock === undefined) return true;
    const renewedUs = this.#leases.last(node);
    return renewedUs > clock.setUs && renewedUs + offsetAt(clock, renewedUs) > clock.latestUs;
  }

  /** Returns the time of the node's last lease renewal, ignoring status reports. */
  lastLeaseRenewal(node: number, now: Micros): Micros {
    this.#settle(node, now);
    return this.#leases.last(node);
  }

  /**
   * Returns the times of the node's last successful status report and of its next attempt, which is Infinity
   * while the kubelet is down.
   */
  reports(node: number): { readonly lastUs: Micros; readonly nextUs: Micros } {
    this.#settle(node, this.#core.sim.now);
    return { lastUs: this.#reports.last(node), nextUs: this.#reports.next(node) };
  }

  /** Registers a listener for status reports outside the five-minute schedule. */
  onReported(listener: (node: number) => void): void {
    this.#listeners.push(listener);
  }

  /**
   * The nodes whose lease renewals may be late or missing. Every other node has renewed its lease within
   * {@link longestGapUs} and continues to do so.
   */
  get irregular(): Iterable<number> {
    const { now } = this.#core.sim;
    for (const node of this.#irregular) {
      this.#settle(node, now);
      const isRegular = this.#succeeds(node) && this.#leases.isRegular(node, now - this.longestGapUs);
      if (isRegular && this.#counts(node) && this.#timeoutRate(node) === 0) this.#irregular.delete(node);
    }
    return this.#irregular;
  }

  /**
   * Sets whether the node is on the network. Heartbeat attempts up to now are first computed with the
   * previous state.
   */
  setOnNetwork(node: number, onNetwork: boolean): void {
    this.#settle(node, this.#core.sim.now);
    this.#onNetwork[node] = onNetwork ? 1 : 0;
    this.#irregular.add(node);
  }

  /** Stops the renewals and reports of a node that has lost power. */
  stop(node: number): void {
    this.#settle(node, this.#core.sim.now);
    this.#leases.stop(node);
    this.#reports.stop(node);
    this.#irregular.add(node);
  }

  /**
   * Resumes renewals immediately when the kubelet starts. The kubelet sends its first status report itself
   * ({@link reported}).
   */
  resume(node: number): void {
    this.#leases.resume(node, this.#core.sim.now);
    this.#reports.resume(node, this.#core.sim.now + STATUS_REPORT_US);
  }

  /** Records a status report that the kubelet has just posted outside the five-minute schedule. */
  reported(node: number): void {
    this.#settle(node, this.#core.sim.now);
    this.#reports.beat(node, this.#core.sim.now);
    for (const listener of this.#listeners) listener(node);
  }

  /**
   * Fixes the time of one of the node's lease renewals to match a recording of a real cluster. Pins must be
   * added in chronological order, before the run.
   */
  pinLease(node: number, pin: Pin): void {
    this.#leases.pin(node, pin);
    this.#irregular.add(node);
  }

  /** Like {@link pinLease}, for status reports. */
  pinReport(node: number, pin: Pin): void {
    this.#reports.pin(node, pin);
  }

  #settle(node: number, now: Micros): void {
    const succeeds = this.#succeeds(node);
    const timeoutRate = this.#timeoutRate(node);
    this.#leases.settle(node, now, succeeds, timeoutRate);
    this.#reports.settle(node, now, succeeds, timeoutRate);
  }

  #timeoutRate(node: number): number {
    return this.#timeoutRates[this.#centreOf[node] as number] as number;
  }

  #succeeds(node: number): boolean {
    return this.#onNetwork[node] === 1 && this.#writable[this.#centreOf[node] as number] === true;
  }

  #availabilityChanged(): void {
    for (let centre = 0; centre < this.#writable.length; centre++) {
      const writable = this.#core.api.writable(centre);
      const timeoutRate = this.#core.api.timeoutRate(centre, this.#core.model.kubelet.statusPeriodUs);
      if (writable === this.#writable[centre] && timeoutRate === this.#timeoutRates[centre]) continue;
      for (const node of this.#nodesOf[centre] as number[]) {
        this.#settle(node, this.#core.sim.now);
        this.#irregular.add(node);
      }
      this.#writable[centre] = writable;
      this.#timeoutRates[centre] = timeoutRate;
    }
  }
}

/** Returns the clock's offset at time `at`. For times before `setUs`, it returns the offset at `setUs`. */
function offsetAt({ setUs, offsetUs, rate }: NodeClock, at: Micros): Micros {
  return offsetUs + Math.round((rate - 1) * Math.max(0, at - setUs));
}

function leaseRules(core: ClusterCore): HeartbeatRules {
  const { leaseRenewUs, leaseJitter } = core.model.kubelet;
  const phase = core.streams.counted("lease/phase");
  const jitter = core.streams.counted("lease/jitter");
  return {
    first: (node) => Math.floor(phase.uniform(node) * leaseRenewUs),
    interval: (node, pair) => jittered(leaseRenewUs, leaseJitter, jitter, node, pair),
    pairUs: 2 * leaseRenewUs + Math.round(leaseRenewUs * leaseJitter),
    retry: (_, failures) => retryWaitUs(failures),
    ...timeoutRules(core, "lease/timeout"),
  };
}

function reportRules(core: ClusterCore): HeartbeatRules {
  const { statusPeriodUs, leaseJitter } = core.model.kubelet;
  const phase = core.streams.counted("node-status/phase");
  const loop = core.streams.counted("node-status/loop");
  const retry = core.streams.counted("node-status/retry");
  return {
    first: (node) => Math.floor(phase.uniform(node) * STATUS_REPORT_US),
    interval: (node, pair) => STATUS_REPORT_US + Math.floor(loop.uniform(node, pair) * statusPeriodUs),
    pairUs: 2 * STATUS_REPORT_US + statusPeriodUs - 1,
    retry: (node, failures) => jittered(statusPeriodUs, leaseJitter, retry, node, failures),
    ...timeoutRules(core, "node-status/timeout"),
  };
}

/** The timeout of the kubelet's heartbeat client is `nodeStatusUpdateFrequency` (cmd/kubelet/app/server.go). */
function timeoutRules(core: ClusterCore, name: string): Pick<HeartbeatRules, "timeoutUs" | "random"> {
  const stream = core.streams.counted(name);
  return { timeoutUs: core.model.kubelet.statusPeriodUs, random: (node, atUs) => stream.uniform(atUs, node) };
}

function jittered(
  period: Micros,
  jitter: number,
  stream: CounterBasedStream,
  node: number,
  k: number,
): Micros {
  return Math.round(period * (1 + jitter * stream.uniform(node, k)));
}
