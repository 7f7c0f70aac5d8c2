/**
 * A one-way network link from one member of the simulated Raft group to another. It samples each message's
 * delay and whether the message is lost. It also counts the active partitions, which the group checks when it
 * sends and delivers a message. Random numbers are looked up by message or tick number, so skipping idle
 * heartbeats does not change the fate of later messages.
 */

import type { Micros } from "../../src/base/units/time.ts";
import type { CounterBasedStream, RandomStreams } from "../../src/engine/random.ts";
import { quantile, upperBound } from "../../src/engine/variates.ts";
import type { PathModel } from "../../src/etcd/model.ts";
import type { HeartbeatId } from "../../src/etcd/tcp/types.ts";

/** The delay that {@link BareLink} returns for a lost message. */
export const LOST = -1;

export class BareLink {
  /** Number of active partitions. The link is down until each of them has healed. */
  cuts = 0;
  readonly #path: PathModel;
  /** The delay of every message if the link has a constant delay and no loss, otherwise undefined. */
  readonly #constantUs: Micros | undefined;
  readonly #heartbeatDelays: CounterBasedStream;
  readonly #heartbeatLosses: CounterBasedStream;
  readonly #delays: CounterBasedStream;
  readonly #losses: CounterBasedStream;
  #sent = 0;

  constructor(path: PathModel, streams: RandomStreams, address: string) {
    this.#path = path;
    const { oneWayUs, loss } = path;
    if (oneWayUs.kind === "constant" && loss === 0) this.#constantUs = Math.round(oneWayUs.value);
    this.#heartbeatDelays = streams.counted(`${address}/beat-delay`);
    this.#heartbeatLosses = streams.counted(`${address}/beat-loss`);
    this.#delays = streams.counted(`${address}/delay`);
    this.#losses = streams.counted(`${address}/loss`);
  }

  /** The maximum delay, or Infinity if the link is down or can lose messages. */
  get maxDelayUs(): Micros {
    return this.#path.loss > 0 || this.cuts > 0
      ? Number.POSITIVE_INFINITY
      : Math.round(upperBound(this.#path.oneWayUs));
  }

  /**
   * Returns the delay in µs of the next message, or {@link LOST}. Heartbeats and their responses use
   * `heartbeatDelayUs` instead. The caller must check for partitions.
   */
  nextDelayUs(): Micros {
    if (this.#constantUs !== undefined) return this.#constantUs;
    const nth = this.#sent++;
    if (this.#path.loss > 0 && this.#losses.uniform(nth) < this.#path.loss) return LOST;
    return Math.round(quantile(this.#path.oneWayUs, this.#delays.uniform(nth)));
  }

  /**
   * Returns the delay in µs of a heartbeat or its response, or {@link LOST}. The caller must check for
   * partitions.
   */
  heartbeatDelayUs(heartbeatId: HeartbeatId, isResponse: boolean): Micros {
    if (this.#constantUs !== undefined) return this.#constantUs;
    const nth = 2 * heartbeatId.tick + (isResponse ? 1 : 0);
    const { oneWayUs, loss } = this.#path;
    if (loss > 0 && this.#heartbeatLosses.uniform(heartbeatId.incarnation, nth) < loss) return LOST;
    return Math.round(quantile(oneWayUs, this.#heartbeatDelays.uniform(heartbeatId.incarnation, nth)));
  }
}
