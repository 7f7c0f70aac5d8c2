/**
 * Which of a leader's coming heartbeats are in time: each delay and loss of a heartbeat is drawn by its number, so it can be
 * looked up beforehand. Every round is looked at once, and none where no line can lose anything or take as long as a tick.
 */
import type { Micros } from "../base/units/time.js";
import type { EtcdModel, HostId } from "./model.js";
import type { Beat } from "./tcp/types.js";

/** What is asked of the lines. */
export interface BeatLines {
  losesBeat(from: HostId, to: HostId, beat: Beat): boolean;
  beatDelayUs(from: HostId, to: HostId, beat: Beat): Micros;
  /** No packet takes longer. */
  slowestUs(from: HostId, to: HostId): Micros;
  lossOf(from: HostId, to: HostId): number;
  /** Raised with every change of a line's delays or losses. */
  readonly pathChanges: number;
}

/** So many rounds are looked at beforehand at most: ten minutes of etcd's own ticks. */
const AHEAD_MAX = 6_000;

export class BeatForecast {
  readonly #lines: BeatLines;
  readonly #hosts: readonly HostId[];
  readonly #tickUs: Micros;
  /** Whose heartbeats the rest is about. */
  #host: HostId = -1;
  #incarnation = -1;
  #pathChanges = -1;
  /** Those whose answers may take as long as a tick. */
  #slow: readonly HostId[] = [];
  /** Those with whom something may be lost. */
  #lossy: readonly HostId[] = [];
  /** The rounds after the one asked for first, through this one, are in time. */
  #through = 0;
  /** The next one is known not to be. */
  #isLateNext = false;

  constructor(lines: BeatLines, model: Pick<EtcdModel, "members" | "heartbeatUs">) {
    this.#lines = lines;
    this.#hosts = model.members.map(({ host }) => host);
    this.#tickUs = model.heartbeatUs;
  }

  /** Of the `most` rounds after the `tick`-th of the process on this host, so many from the first are in time. */
  inTime(host: HostId, { incarnation, tick }: Beat, most: number): number {
    const { pathChanges } = this.#lines;
    if (host !== this.#host || incarnation !== this.#incarnation || pathChanges !== this.#pathChanges) {
      this.#host = host;
      this.#incarnation = incarnation;
      this.#pathChanges = pathChanges;
      const others = this.#hosts.filter((other) => other !== host);
      this.#slow = others.filter((other) => this.#slowestUs(other) >= this.#tickUs);
      this.#lossy = others.filter(
        (other) => this.#lines.lossOf(host, other) + this.#lines.lossOf(other, host) > 0,
      );
      this.#begin(tick);
    }
    if (this.#slow.length + this.#lossy.length === 0) return most;
    if (this.#through < tick) this.#begin(tick);
    const last = tick + Math.min(most, AHEAD_MAX);
    while (this.#through < last && !this.#isLateNext) {
      if (this.#isInTime(this.#through + 1)) this.#through++;
      else this.#isLateNext = true;
    }
    return Math.min(this.#through, last) - tick;
  }

  #begin(tick: number): void {
    this.#through = tick;
    this.#isLateNext = false;
  }

  #isInTime(tick: number): boolean {
    const beat = { incarnation: this.#incarnation, tick };
    const lines = this.#lines;
    const host = this.#host;
    for (const other of this.#lossy)
      if (lines.losesBeat(host, other, beat) || lines.losesBeat(other, host, beat)) return false;
    for (const other of this.#slow)
      if (lines.beatDelayUs(host, other, beat) + lines.beatDelayUs(other, host, beat) >= this.#tickUs)
        return false;
    return true;
  }

  #slowestUs(other: HostId): Micros {
    return this.#lines.slowestUs(this.#host, other) + this.#lines.slowestUs(other, this.#host);
  }
}
