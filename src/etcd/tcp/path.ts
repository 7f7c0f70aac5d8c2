/**
 * One direction between two hosts: whether it is up, how long packets take, and which are lost. This file
 * also computes Linux's retransmission timeout and the granularity of its timers.
 */

import { MILLISECOND, type Micros } from "../../base/units/time.ts";
import { DelaySequence } from "../../engine/delay-sequence.ts";
import type { CounterBasedStream, RandomStreams } from "../../engine/random.ts";
import { mean, quantile, sampleDelayUs, upperBound, variance } from "../../engine/variates.ts";
import type { HostId, PathModel } from "../model.ts";
import type { HeartbeatId } from "./types.ts";

/**
 * One Linux timer tick at 250 Hz, which is common in distribution kernels. No timer is more precise than
 * this.
 */
const JIFFY_US: Micros = 4 * MILLISECOND;

/** The minimum variance term of Linux's retransmission timeout (TCP_RTO_MIN). */
const RTO_MIN_US: Micros = 200 * MILLISECOND;

export class TcpPath {
  readonly from: HostId;
  readonly to: HostId;
  /** Whether the path is not partitioned and both hosts are powered. TcpNetwork maintains this value. */
  isUp = true;
  partitions = 0;
  /** The probability that a packet is lost, from 0 to 1. */
  loss = 0;
  /** The mean one-way delay in whole µs. */
  meanUs: Micros = 0;
  varianceUs2 = 0;
  /** The maximum delay of a packet. */
  maxDelayUs: Micros = 0;
  #variate: PathModel["oneWayUs"] = { kind: "constant", value: 0 };
  #isConstant = true;
  readonly #delays: DelaySequence;
  readonly #heartbeatDelayStream: CounterBasedStream;
  readonly #lossStream: CounterBasedStream;
  readonly #heartbeatLossStream: CounterBasedStream;
  #losses = 0;

  constructor(from: HostId, to: HostId, model: PathModel, streams: RandomStreams) {
    this.from = from;
    this.to = to;
    const stream = streams.counted(`tcp-delay/${from}/${to}`);
    this.#delays = new DelaySequence((nth) => stream.bits(nth, 0));
    this.#heartbeatDelayStream = streams.counted(`tcp-beat/${from}/${to}`);
    this.#lossStream = streams.counted(`tcp-loss/${from}/${to}`);
    this.#heartbeatLossStream = streams.counted(`tcp-beat-loss/${from}/${to}`);
    this.set(model);
  }

  /** On a path that loses packets, the state of a connection depends on all its earlier traffic. */
  takeOver(warm: TcpPath): boolean {
    this.#delays.takeOver(warm.#delays);
    return this.loss === 0;
  }

  set(model: PathModel): void {
    this.loss = model.loss;
    this.#variate = model.oneWayUs;
    this.#isConstant = model.oneWayUs.kind === "constant";
    this.meanUs = Math.max(0, Math.round(mean(model.oneWayUs)));
    this.varianceUs2 = variance(model.oneWayUs);
    this.maxDelayUs = Math.max(0, Math.round(upperBound(model.oneWayUs)));
  }

  /**
   * Returns the delay of one packet or burst of packets in whole µs. A heartbeat's delay is computed from its
   * id, so that skipping idle heartbeats does not change other delays. All other delays come from the path's
   * random sequence.
   */
  delayUs(heartbeatId?: HeartbeatId): Micros {
    if (this.#isConstant) return this.meanUs;
    if (heartbeatId === undefined) return this.#delays.nextUs(this.#variate);
    return sampleDelayUs(
      this.#variate,
      this.#heartbeatDelayStream.bits(heartbeatId.tick, heartbeatId.incarnation),
    );
  }

  /**
   * Converts a uniform random number `u` in [0, 1) into a delay in whole µs from this path's distribution.
   */
  delayAt(u: number): Micros {
    return Math.max(0, Math.round(quantile(this.#variate, u)));
  }

  /** Whether the packet with this heartbeat id is lost. */
  losesHeartbeat(heartbeatId: HeartbeatId): boolean {
    return (
      this.loss > 0 &&
      this.#heartbeatLossStream.uniform(heartbeatId.tick, heartbeatId.incarnation) < this.loss
    );
  }

  /**
   * Whether a handshake packet is lost. If the connection is dialled to send a heartbeat, `heartbeatId` is
   * that heartbeat's id and decides the result.
   */
  losesDial(heartbeatId: HeartbeatId | undefined): boolean {
    return heartbeatId === undefined ? this.loses(1) : this.losesHeartbeat(heartbeatId);
  }

  /**
   * Whether at least one of `packets` packets is lost. It consumes a random number only if the path is lossy.
   */
  loses(packets: number): boolean {
    if (this.loss <= 0) return false;
    // Multiply in a loop, because the last bit of `**` depends on the V8 version.
    let deliveryProbability = 1;
    for (let i = 0; i < packets; i++) deliveryProbability *= 1 - this.loss;
    return this.#lossStream.uniform(this.#losses++) >= deliveryProbability;
  }
}

/**
 * Returns Linux's retransmission timeout on an established connection: the round-trip time plus the larger of
 * four standard deviations and 200 ms, rounded up to whole jiffies. That is 204 ms for a round trip of 2.5
 * ms, and 232 ms for 30.7 ms.
 */
export function retransmissionTimeoutUs(path: TcpPath, reversePath: TcpPath): Micros {
  const deviation = path.varianceUs2 + reversePath.varianceUs2;
  const variation = deviation === 0 ? 0 : 4 * Math.sqrt(deviation);
  const timeoutUs = path.meanUs + reversePath.meanUs + Math.max(RTO_MIN_US, variation);
  return Math.ceil(timeoutUs / JIFFY_US) * JIFFY_US;
}

/**
 * Returns the time at which a kernel timer fires if it is set at `setUs` to wait for `waitUs`. Each level of
 * Linux's timer wheel is eight times coarser than the previous one (kernel/time/timer.c). Waits below 63
 * jiffies are rounded up to the next jiffy, those below 504 to a multiple of 8, those below 4032 to a
 * multiple of 64, and longer ones to a multiple of 512.
 *
 * A retransmission after 3.3 s can therefore be up to 256 ms late. This is why measured recovery times after
 * a partition match the backoff formula 0.21 s × (2^k − 1), for k retransmissions, only on average.
 */
export function kernelTimerUs(setUs: Micros, waitUs: Micros): Micros {
  const ticks = waitUs / JIFFY_US;
  const granularityUs = JIFFY_US * (ticks < 63 ? 1 : ticks < 504 ? 8 : ticks < 4032 ? 64 : 512);
  return (Math.floor((setUs + waitUs) / granularityUs) + 1) * granularityUs;
}
