/**
 * Skips repeated dials to a host that refuses them.
 *
 * Each stream reader redials a dead member ten times per second, and none of these dials has any effect until
 * a process listens there again. They therefore cost no events. When something changes, the dial that would
 * be in progress is computed from its number and continues as an ordinary dial.
 */

import type { Micros } from "../../base/units/time.ts";
import type { CounterBasedStream, RandomStreams } from "../../engine/random.ts";
import type { HostId } from "../model.ts";
import type { Kernel } from "./endpoint.ts";
import type { DialRequest, DialTimes, Handshakes } from "./handshake.ts";
import type { Redialler } from "./types.ts";

/** A dial that is repeated every `everyUs`, starting at `firstUs`. */
export interface RedialRequest extends DialRequest {
  readonly owner: Redialler;
  readonly firstUs: Micros;
  readonly everyUs: Micros;
}

/**
 * Tracks the repeated dials in a network that are certain to be refused, and that are therefore not simulated
 * one by one.
 */
export class RefusedDials {
  readonly #kernel: Kernel;
  readonly #handshakes: Handshakes;
  readonly #streams: RandomStreams;
  /** The active series of repeated dials, in the order in which they started. */
  readonly #series = new Set<DialSeries>();
  #begun = 0;

  constructor(kernel: Kernel, handshakes: Handshakes, streams: RandomStreams) {
    this.#kernel = kernel;
    this.#handshakes = handshakes;
    this.#streams = streams;
  }

  /**
   * Starts a series of repeated dials that cost no simulation events, and returns a function that cancels the
   * series. This requires that each dial is certain to be refused before the next one starts. Otherwise it
   * starts nothing and returns undefined.
   */
  begin(request: RedialRequest): (() => void) | undefined {
    const { path, reversePath, everyUs } = request;
    // Packet loss does not matter, because a lost dial has no effect either.
    const endsBeforeNext =
      path.isUp && reversePath.isUp && path.maxDelayUs + reversePath.maxDelayUs < everyUs;
    if (!endsBeforeNext || this.#handshakes.acceptsDials(path)) return undefined;
    const stream = this.#streams.counted(`tcp-redial/${path.from}/${path.to}`);
    const series = new DialSeries(request, stream, ++this.#begun);
    this.#series.add(series);
    return () => this.#series.delete(series);
  }

  /** Cancels the dials from a host whose process has exited. */
  cancelFrom(host: HostId): void {
    for (const series of this.#series) if (series.request.path.from === host) this.#series.delete(series);
  }

  /**
   * Returns the matching series of dials to normal simulation, because a change to their host or path could
   * alter their outcome. A dial that would be in progress now continues as an ordinary dial.
   */
  stopSkipping(isAffected: (request: RedialRequest) => boolean): void {
    for (const series of this.#series) {
      if (!isAffected(series.request)) continue;
      this.#series.delete(series);
      this.#resumeSeries(series);
    }
  }

  #resumeSeries(series: DialSeries): void {
    const { request } = series;
    const { now } = this.#kernel.clock;
    const begun = series.begunBefore(now);
    const last = begun > 0 ? series.timesOf(begun) : undefined;
    if (last === undefined || last.responseUs <= now) {
      this.#kernel.counters.refusals += begun;
      request.owner.resumed(series.startOf(begun + 1));
    } else {
      this.#kernel.counters.refusals += begun - 1;
      request.owner.dialled(this.#handshakes.resumeDial(request, last), last.sentUs);
    }
  }
}

/** The repeated dials of one caller. */
class DialSeries {
  readonly request: RedialRequest;
  readonly #stream: CounterBasedStream;
  /** Distinguishes this series from others between the same two hosts. */
  readonly #number: number;

  constructor(request: RedialRequest, stream: CounterBasedStream, number: number) {
    this.request = request;
    this.#stream = stream;
    this.#number = number;
  }

  /** Returns the number of dials that started before `nowUs`. */
  begunBefore(nowUs: Micros): number {
    return Math.max(0, Math.ceil((nowUs - this.request.firstUs) / this.request.everyUs));
  }

  /** Returns the start time of dial `n`, counted from 1. */
  startOf(n: number): Micros {
    return this.request.firstUs + (n - 1) * this.request.everyUs;
  }

  /**
   * Returns the times at which the SYN of dial `n` (counted from 1) is sent, arrives and is answered. It uses
   * the paths' current delays.
   */
  timesOf(n: number): DialTimes {
    const { path, reversePath } = this.request;
    const sentUs = this.startOf(n);
    const arriveUs = sentUs + path.delayAt(this.#stream.uniform(2 * n, this.#number));
    const responseUs = arriveUs + reversePath.delayAt(this.#stream.uniform(2 * n + 1, this.#number));
    return { sentUs, arriveUs, responseUs };
  }
}
