/**
 * Node lease renewals and status reports, without an event for any of them: what the node lifecycle controller would
 * find at a moment is computed when it looks.
 *
 * A renewal comes `leaseRenewUs × (1 + jitter × u)` after the one before. It counts when the node is on the network
 * and its centre can write to the API at that moment. A failed one is tried five times at once and then with a
 * back-off of 200 ms doubling to 7 s (client-go's lease controller), which in simulated time is one attempt at once
 * and then each back-off. Status reports follow five minutes apart, at the loop of `statusPeriodUs` that finds them due;
 * a failed one is repeated with the next loop. To the controller a report is as good as a renewal, since its heartbeat
 * time changes.
 *
 * A lease carries its node's time, and counts only where that is later than what the controller has seen before (tryUpdateNodeHealth):
 * on a node whose clock was set back not until it has caught up.
 */
import { assert } from "../../base/assert.js";
import { MINUTE, type Micros } from "../../base/units/time.js";
import type { CounterBasedStream } from "../../engine/random.js";
import { retryWaitUs } from "../api-servers/retry-backoff.js";
import type { ClusterCore } from "../core.js";
import { Heartbeat, type HeartbeatRules, type Pin } from "./heartbeat.js";

/** KubeletConfiguration nodeStatusReportFrequency. */
const STATUS_REPORT_US = 5 * MINUTE;

/** What is wrong with a clock: it was set by so much, and runs so many times as fast as it should. */
export interface ClockFault {
  readonly byUs: Micros;
  readonly rate: number;
}

interface NodeClock {
  readonly faults: readonly ClockFault[];
  readonly setUs: Micros;
  /** So far from the others' time when it was set. */
  readonly offUs: Micros;
  readonly rate: number;
  /** The latest time that its lease carried until then, and the last renewal that counted. */
  readonly latestUs: Micros;
  readonly countedUs: Micros;
}

export class LeaseBook {
  readonly #core: ClusterCore;
  readonly #leases: Heartbeat;
  readonly #reports: Heartbeat;
  /** What held when everything was last settled, by centre and by node. */
  readonly #writable: boolean[];
  readonly #onNetwork: Uint8Array;
  readonly #nodesOf: number[][];
  readonly #centreOf: number[];
  /** Nodes that something kept from renewing, until they have renewed again. */
  readonly #irregular = new Set<number>();
  /** By node whose clock was ever set. */
  readonly #clocks = new Map<number, NodeClock>();
  readonly #listeners: ((node: number) => void)[] = [];
  /** No two lease renewals of a node that nothing disturbs are further apart. */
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
    core.api.onAvailability(() => this.#availabilityChanged());
  }

  /** Before the run: the API as it stands. */
  start(): void {
    if (this.#core.model.controlPlane.mode === "ideal") return;
    this.#availabilityChanged();
  }

  /** Moment of the node's last renewal or status report that got through by `now`; negative: before the run. */
  lastRenewal(node: number, now: Micros): Micros {
    this.#settle(node, now);
    return Math.max(this.#countedUs(node), this.#reports.last(node));
  }

  /** Something is wrong with the node's clock, beside what already was. */
  clockFails(node: number, fault: ClockFault): void {
    const clock = this.#clocks.get(node);
    const offUs = clock === undefined ? 0 : offAt(clock, this.#core.sim.now);
    this.#setClock(node, [...(clock?.faults ?? []), fault], offUs + fault.byUs);
  }

  /** Undoes one {@link clockFails}. With the last one the clock is right again, however far it has run away meanwhile. */
  clockMended(node: number, fault: ClockFault): void {
    const clock = this.#clocks.get(node);
    const place = clock?.faults.indexOf(fault) ?? -1;
    assert(clock !== undefined && place >= 0, "a clock is mended after it failed");
    const faults = clock.faults.filter((_, nth) => nth !== place);
    const offUs = faults.length === 0 ? 0 : offAt(clock, this.#core.sim.now) - fault.byUs;
    this.#setClock(node, faults, offUs);
  }

  #setClock(node: number, faults: readonly ClockFault[], offUs: Micros): void {
    const { now } = this.#core.sim;
    this.#settle(node, now);
    const before = this.#clocks.get(node);
    const renewedUs = this.#leases.last(node);
    const carriedUs = renewedUs + (before === undefined ? 0 : offAt(before, renewedUs));
    const rate = faults.reduce((product, one) => product * one.rate, 1);
    const countedUs = this.#countedUs(node);
    const latestUs = Math.max(before?.latestUs ?? Number.NEGATIVE_INFINITY, carriedUs);
    this.#clocks.set(node, { faults, setUs: now, offUs, rate, latestUs, countedUs });
    if (rate !== (before?.rate ?? 1)) this.#leases.setRate(node, rate, now);
    this.#irregular.add(node);
  }

  /** The last renewal whose time was later than all before. */
  #countedUs(node: number): Micros {
    const before = this.#clocks.get(node)?.countedUs;
    return before === undefined || this.#counts(node) ? this.#leases.last(node) : before;
  }

  /** Whether its clock, since it was last set, has renewed the lease with a time that is later than all before. */
  #counts(node: number): boolean {
    const clock = this.#clocks.get(node);
    if (clock === undefined) return true;
    const renewedUs = this.#leases.last(node);
    return renewedUs > clock.setUs && renewedUs + offAt(clock, renewedUs) > clock.latestUs;
  }

  /** Moment of the node's last lease renewal alone. */
  lastLeaseRenewal(node: number, now: Micros): Micros {
    this.#settle(node, now);
    return this.#leases.last(node);
  }

  /** Moments of its last status report that got through by now, and of the next attempt; Infinity: its kubelet is off. */
  reports(node: number): { readonly lastUs: Micros; readonly nextUs: Micros } {
    this.#settle(node, this.#core.sim.now);
    return { lastUs: this.#reports.last(node), nextUs: this.#reports.next(node) };
  }

  /** Told of status reports outside the five-minute rhythm. */
  onReported(listener: (node: number) => void): void {
    this.#listeners.push(listener);
  }

  /** Every other node has renewed its lease within {@link longestGapUs}, and will. */
  get irregular(): Iterable<number> {
    const { now } = this.#core.sim;
    for (const node of this.#irregular) {
      this.#settle(node, now);
      const isRegular = this.#succeeds(node) && this.#leases.isRegular(node, now - this.longestGapUs);
      if (isRegular && this.#counts(node)) this.#irregular.delete(node);
    }
    return this.#irregular;
  }

  /** The node lost its network or has it back; what came before is settled as it was. */
  setOnNetwork(node: number, onNetwork: boolean): void {
    this.#settle(node, this.#core.sim.now);
    this.#onNetwork[node] = onNetwork ? 1 : 0;
    this.#irregular.add(node);
  }

  /** The node lost power: nothing more from it. */
  stop(node: number): void {
    this.#settle(node, this.#core.sim.now);
    this.#leases.stop(node);
    this.#reports.stop(node);
    this.#irregular.add(node);
  }

  /** Its kubelet has started: the lease is renewed at once; the status report is the kubelet's ({@link reported}). */
  resume(node: number): void {
    this.#leases.resume(node, this.#core.sim.now);
    this.#reports.resume(node, this.#core.sim.now + STATUS_REPORT_US);
  }

  /** The kubelet posted its status just now, outside the five-minute rhythm. */
  reported(node: number): void {
    this.#settle(node, this.#core.sim.now);
    this.#reports.beat(node, this.#core.sim.now);
    for (const listener of this.#listeners) listener(node);
  }

  /** Makes a node keep to the renewals of a recorded run; in order of time, before the run. */
  pinLease(node: number, pin: Pin): void {
    this.#leases.pin(node, pin);
    this.#irregular.add(node);
  }

  /** The same for its status reports. */
  pinReport(node: number, pin: Pin): void {
    this.#reports.pin(node, pin);
  }

  #settle(node: number, now: Micros): void {
    const succeeds = this.#succeeds(node);
    this.#leases.settle(node, now, succeeds);
    this.#reports.settle(node, now, succeeds);
  }

  #succeeds(node: number): boolean {
    return this.#onNetwork[node] === 1 && this.#writable[this.#centreOf[node] as number] === true;
  }

  #availabilityChanged(): void {
    for (let centre = 0; centre < this.#writable.length; centre++) {
      const writable = this.#core.api.writable(centre);
      if (writable === this.#writable[centre]) continue;
      for (const node of this.#nodesOf[centre] as number[]) {
        this.#settle(node, this.#core.sim.now);
        this.#irregular.add(node);
      }
      this.#writable[centre] = writable;
    }
  }
}

/** How far the clock is off at a moment since it was set; before that, as it was then. */
function offAt({ setUs, offUs, rate }: NodeClock, at: Micros): Micros {
  return offUs + Math.round((rate - 1) * Math.max(0, at - setUs));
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
  };
}

function jittered(
  period: Micros,
  jitter: number,
  draws: CounterBasedStream,
  node: number,
  k: number,
): Micros {
  return Math.round(period * (1 + jitter * draws.uniform(node, k)));
}
