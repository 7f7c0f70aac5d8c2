/**
 * Predicts which of a leader's future heartbeat rounds will be on time. A round consists of the heartbeats of
 * one tick and their responses.
 *
 * Idle fast-forward may skip a round only if none of its packets is lost and each round trip takes less than
 * one tick. The delay and loss of a heartbeat are functions of its id, so they can be computed in advance.
 * The results are cached. No round needs checking if no link can lose a packet or be that slow.
 */
import type { Micros } from "../base/units/time.ts";
import type { EtcdModel, HostId } from "./model.ts";
import type { HeartbeatId } from "./tcp/types.ts";

/** What the forecast needs to know about the network. */
export interface HeartbeatLinks {
  losesHeartbeat(from: HostId, to: HostId, heartbeatId: HeartbeatId): boolean;
  heartbeatDelayUs(from: HostId, to: HostId, heartbeatId: HeartbeatId): Micros;
  /** The maximum delay of a packet. */
  maxDelayUs(from: HostId, to: HostId): Micros;
  lossOf(from: HostId, to: HostId): number;
  /** Incremented whenever the delay or loss of a link changes. */
  readonly pathChanges: number;
}

/**
 * The maximum number of heartbeat rounds to check in advance. This is ten minutes at etcd's default tick of
 * 100 ms.
 */
const LOOKAHEAD_ROUNDS_MAX = 6_000;

export class HeartbeatForecast {
  readonly #links: HeartbeatLinks;
  readonly #hosts: readonly HostId[];
  readonly #tickUs: Micros;
  /** The host of the leader that the cached forecast is for. */
  #host: HostId = -1;
  #incarnation = -1;
  #pathChanges = -1;
  /** Hosts whose round trip may take a whole tick or longer. */
  #slow: readonly HostId[] = [];
  /** Hosts whose links to or from the leader may lose packets. */
  #lossy: readonly HostId[] = [];
  /** The leader's tick number up to which all heartbeat rounds are known to be on time. */
  #onTimeThrough = 0;
  /** Whether the heartbeat round after `#onTimeThrough` is known to lose a packet or to be late. */
  #isLateNext = false;

  constructor(links: HeartbeatLinks, model: Pick<EtcdModel, "members" | "heartbeatUs">) {
    this.#links = links;
    this.#hosts = model.members.map(({ host }) => host);
    this.#tickUs = model.heartbeatUs;
  }

  /**
   * Returns how many consecutive heartbeat rounds after the leader's `tick` lose no packet and complete
   * within one tick. The result is at most `maxRounds`.
   */
  roundsOnTime(host: HostId, { incarnation, tick }: HeartbeatId, maxRounds: number): number {
    const { pathChanges } = this.#links;
    if (host !== this.#host || incarnation !== this.#incarnation || pathChanges !== this.#pathChanges) {
      this.#host = host;
      this.#incarnation = incarnation;
      this.#pathChanges = pathChanges;
      const others = this.#hosts.filter((other) => other !== host);
      this.#slow = others.filter((other) => this.#maxRoundTripUs(other) >= this.#tickUs);
      this.#lossy = others.filter(
        (other) => this.#links.lossOf(host, other) + this.#links.lossOf(other, host) > 0,
      );
      this.#restartAt(tick);
    }
    if (this.#slow.length + this.#lossy.length === 0) return maxRounds;
    if (this.#onTimeThrough < tick) this.#restartAt(tick);
    const last = tick + Math.min(maxRounds, LOOKAHEAD_ROUNDS_MAX);
    while (this.#onTimeThrough < last && !this.#isLateNext) {
      if (this.#isOnTime(this.#onTimeThrough + 1)) this.#onTimeThrough++;
      else this.#isLateNext = true;
    }
    return Math.min(this.#onTimeThrough, last) - tick;
  }

  #restartAt(tick: number): void {
    this.#onTimeThrough = tick;
    this.#isLateNext = false;
  }

  #isOnTime(tick: number): boolean {
    const heartbeatId = { incarnation: this.#incarnation, tick };
    const links = this.#links;
    const host = this.#host;
    for (const other of this.#lossy)
      if (links.losesHeartbeat(host, other, heartbeatId) || links.losesHeartbeat(other, host, heartbeatId))
        return false;
    for (const other of this.#slow)
      if (
        links.heartbeatDelayUs(host, other, heartbeatId) + links.heartbeatDelayUs(other, host, heartbeatId) >=
        this.#tickUs
      )
        return false;
    return true;
  }

  #maxRoundTripUs(other: HostId): Micros {
    return this.#links.maxDelayUs(this.#host, other) + this.#links.maxDelayUs(other, this.#host);
  }
}
