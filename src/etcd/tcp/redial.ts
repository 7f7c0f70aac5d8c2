/**
 * Dials of a host that refuses them, again and again: nothing comes of one until somebody listens there, so they cost no
 * events until then. What would be under way at that moment is computed from the number of the dial.
 */

import type { Micros } from "../../base/units/time.js";
import type { CounterBasedStream, RandomStreams } from "../../engine/random.js";
import type { HostId } from "../model.js";
import type { EndHost } from "./end.js";
import type { DialRequest, DialTimes, Handshakes } from "./handshake.js";
import type { Redialler } from "./types.js";

/** The same dial, every `everyUs` from `firstUs` on. */
export interface RedialRequest extends DialRequest {
  readonly owner: Redialler;
  readonly firstUs: Micros;
  readonly everyUs: Micros;
}

/** All such dials of a network. */
export class RefusedDials {
  readonly #kernel: EndHost;
  readonly #handshakes: Handshakes;
  readonly #streams: RandomStreams;
  /** In the order in which they began. */
  readonly #rows = new Set<DialRow>();
  #begun = 0;

  constructor(kernel: EndHost, handshakes: Handshakes, streams: RandomStreams) {
    this.#kernel = kernel;
    this.#handshakes = handshakes;
    this.#streams = streams;
  }

  /** Returns what ends them; undefined, and nothing begins, where it is not certain that each is refused before the next one. */
  begin(request: RedialRequest): (() => void) | undefined {
    const { path, back, everyUs } = request;
    // One that is lost comes to nothing, too.
    const isOverInTime = path.carries && back.carries && path.slowestUs + back.slowestUs < everyUs;
    if (!isOverInTime || this.#handshakes.takesDials(path)) return undefined;
    const draws = this.#streams.counted(`tcp-redial/${path.from}/${path.to}`);
    const row = new DialRow(request, draws, ++this.#begun);
    this.#rows.add(row);
    return () => this.#rows.delete(row);
  }

  /** Who dialled from this host is no more. */
  forget(host: HostId): void {
    for (const row of this.#rows) if (row.request.path.from === host) this.#rows.delete(row);
  }

  /** Something is about to change for these: from now on they are dials like others, the one under way included. */
  play(isConcerned: (request: RedialRequest) => boolean): void {
    for (const row of this.#rows) {
      if (!isConcerned(row.request)) continue;
      this.#rows.delete(row);
      this.#playRow(row);
    }
  }

  #playRow(row: DialRow): void {
    const { request } = row;
    const { now } = this.#kernel.clock;
    const begun = row.begunBefore(now);
    const last = begun > 0 ? row.timesOf(begun) : undefined;
    if (last === undefined || last.answerUs <= now) {
      this.#kernel.tally.refusals += begun;
      request.owner.resumed(row.startOf(begun + 1));
    } else {
      this.#kernel.tally.refusals += begun - 1;
      request.owner.dialled(this.#handshakes.takeUp(request, last), last.sentUs);
    }
  }
}

/** The dials of one caller. */
class DialRow {
  readonly request: RedialRequest;
  readonly #draws: CounterBasedStream;
  /** Names the row among those of these two hosts. */
  readonly #number: number;

  constructor(request: RedialRequest, draws: CounterBasedStream, number: number) {
    this.request = request;
    this.#draws = draws;
    this.#number = number;
  }

  /** Dials that began before `nowUs`. */
  begunBefore(nowUs: Micros): number {
    return Math.max(0, Math.ceil((nowUs - this.request.firstUs) / this.request.everyUs));
  }

  /** When the `n`-th begins, from 1. */
  startOf(n: number): Micros {
    return this.request.firstUs + (n - 1) * this.request.everyUs;
  }

  /** Of the `n`-th, from 1, with the delays that the paths have now. */
  timesOf(n: number): DialTimes {
    const { path, back } = this.request;
    const sentUs = this.startOf(n);
    const arriveUs = sentUs + path.delayAt(this.#draws.uniform(2 * n, this.#number));
    const answerUs = arriveUs + back.delayAt(this.#draws.uniform(2 * n + 1, this.#number));
    return { sentUs, arriveUs, answerUs };
  }
}
