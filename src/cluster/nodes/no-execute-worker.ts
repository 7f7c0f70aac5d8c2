/**
 * The worker that applies NoExecute taints (doNoExecuteTaintingPass). Every 100 ms it goes through the zones'
 * queues and taints as many nodes as their rate limiters allow. Ticks that would have nothing to do are not
 * simulated.
 */
import { MILLISECOND, type Micros } from "../../base/units/time.ts";
import type { ClusterCore } from "../core.ts";
import type { NodeReady } from "../store/records.ts";
import type { EvictionQueue } from "./eviction-queue.ts";
import { NOT_READY_NO_EXECUTE, UNREACHABLE_NO_EXECUTE } from "./node-taints.ts";
import type { TaintPatcher } from "./taint-patcher.ts";

/**
 * The worker's period: NodeEvictionPeriod (100 ms) plus 0.4 ms of wake-up overhead. On a real cluster with a
 * rate limit of one node per 10 s, taints were applied 10.07 s apart.
 */
const PERIOD_US: Micros = 100 * MILLISECOND + 400;

export class NoExecuteWorker {
  readonly #core: ClusterCore;
  readonly #patcher: TaintPatcher;
  readonly #readyOf: (node: number) => NodeReady;
  readonly #unoptimised: boolean;
  #zones: readonly EvictionQueue[] = [];
  /**
   * The time at which the worker last finished going through the queues. Its ticks follow at multiples of
   * `PERIOD_US`.
   */
  #idleSinceUs: Micros = 0;
  #busy = false;
  #generation = 0;
  /** The time of the scheduled tick, or Infinity if there is none. */
  #tickUs: Micros = Number.POSITIVE_INFINITY;

  /**
   * If `unoptimised` is true, every tick is simulated, even if it has nothing to do. Tests compare the
   * optimised worker with this.
   */
  constructor(
    core: ClusterCore,
    patcher: TaintPatcher,
    readyOf: (node: number) => NodeReady,
    unoptimised: boolean,
  ) {
    this.#core = core;
    this.#unoptimised = unoptimised;
    this.#patcher = patcher;
    this.#readyOf = readyOf;
  }

  start(zones: readonly EvictionQueue[]): void {
    this.stop();
    this.#zones = zones;
    const phase = this.#core.noise.uniform("eviction-worker");
    this.#idleSinceUs = this.#core.sim.now - Math.floor(phase * PERIOD_US);
    if (this.#unoptimised) this.wake();
  }

  stop(): void {
    this.#generation++;
    this.#zones = [];
    this.#busy = false;
    this.#tickUs = Number.POSITIVE_INFINITY;
  }

  /**
   * Schedules the first tick that will have work, if there is one. Call it after a queue or a rate limiter
   * has changed.
   */
  wake(): void {
    if (this.#busy) return;
    let readyUs = this.#unoptimised ? 0 : Number.POSITIVE_INFINITY;
    for (const zone of this.#zones) if (zone.size > 0) readyUs = Math.min(readyUs, zone.bucket.readyUs);
    if (readyUs === Number.POSITIVE_INFINITY) return;
    const { sim } = this.#core;
    const from = Math.max(readyUs, sim.now);
    const ticks = Math.max(1, Math.ceil((from - this.#idleSinceUs) / PERIOD_US));
    const at = this.#idleSinceUs + ticks * PERIOD_US;
    if (at >= this.#tickUs) return;
    this.#tickUs = at;
    sim.schedule(at, sim.kinds["eviction-worker"], 0, ++this.#generation);
  }

  /** Handles the `eviction-worker` event. */
  tick(generation: number): void {
    if (generation !== this.#generation) return;
    this.#tickUs = Number.POSITIVE_INFINITY;
    this.#busy = true;
    this.#processZones(0);
  }

  /** Processes the zones in order, starting at `zone`. Each taint blocks the worker until it is written. */
  #processZones(zone: number): void {
    const queue = this.#zones[zone];
    if (queue === undefined) {
      this.#busy = false;
      this.#idleSinceUs = this.#core.sim.now;
      this.wake();
      return;
    }
    const node = queue.head();
    if (node === undefined || !queue.bucket.tryAccept(this.#core.sim.now)) {
      this.#processZones(zone + 1);
      return;
    }
    this.#taint(node, (ok) => {
      if (ok) queue.done(node);
      else queue.requeue(node);
      this.#processZones(zone);
    });
  }

  /**
   * Adds the unreachable or the not-ready taint, according to the node's current condition. A node that is
   * Ready again is skipped.
   */
  #taint(node: number, done: (ok: boolean) => void): void {
    const ready = this.#readyOf(node);
    if (ready === "True") {
      done(true);
      return;
    }
    const add = ready === "Unknown" ? UNREACHABLE_NO_EXECUTE : NOT_READY_NO_EXECUTE;
    this.#patcher.patch(node, { add: [add] }, done);
  }
}
