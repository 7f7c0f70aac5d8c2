/**
 * How connections come about: a first packet (SYN), tried again after waits that double, its answer, and the last packet,
 * with which the dialled process gets its end. A host on which nobody takes dials refuses.
 */
import { assert, present } from "../../base/assert.js";
import { type Micros, SECOND } from "../../base/units/time.js";
import type { HostId } from "../model.js";
import type { Connections } from "./connections.js";
import type { EndHost, TcpEnd } from "./end.js";
import type { KeepAlive } from "./keep-alive.js";
import { ACCEPT, type Dial, EndState, EndTimer } from "./kernel.js";
import { kernelTimerUs, type TcpPath } from "./path.js";
import type { Beat, Listener, Socket, SocketOwner } from "./types.js";

/** Wait before a lost handshake is tried again; it doubles (RFC 6298). */
const SYN_AGAIN_US: Micros = SECOND;
/** Tries after the first (net.ipv4.tcp_syn_retries): after 1, 3, 7, 15, 31 and 63 s; the dial is given up after 127. */
const SYN_RETRIES = 6;

/** What a process asks for when it dials. */
export interface DialRequest {
  readonly path: TcpPath;
  readonly back: TcpPath;
  readonly purpose: NonNullable<unknown>;
  /** 0: the kernel's own limit. */
  readonly timeoutUs: Micros;
  readonly owner: SocketOwner;
}

/** When the first packet of a dial leaves and arrives, and when its answer is back. */
export interface DialTimes {
  readonly sentUs: Micros;
  readonly arriveUs: Micros;
  readonly answerUs: Micros;
}

export class Handshakes {
  readonly #kernel: EndHost;
  readonly #connections: Connections;
  readonly #keepAlive: KeepAlive;
  readonly #listeners: (Listener | undefined)[] = [];
  /** Processes that ended, by host: tells one process from the next. */
  readonly #exits: number[];
  /** By host: how often it is barred, see {@link bar}. */
  readonly #bars: number[];

  /** `hosts`: how many there are. */
  constructor(kernel: EndHost, connections: Connections, keepAlive: KeepAlive, hosts: number) {
    this.#kernel = kernel;
    this.#connections = connections;
    this.#keepAlive = keepAlive;
    this.#exits = Array.from({ length: hosts }, () => 0);
    this.#bars = Array.from({ length: hosts }, () => 0);
  }

  // Who takes dials.

  listen(host: HostId, listener: Listener): void {
    this.#listeners[host] = listener;
  }

  /** The host's process is no more. */
  exit(host: HostId): void {
    this.#listeners[host] = undefined;
    this.#exits[host] = (this.#exits[host] as number) + 1;
  }

  /** Every dial to this host or from it is refused, until as many {@link unbar}. */
  bar(host: HostId): void {
    this.#bars[host] = (this.#bars[host] as number) + 1;
  }

  unbar(host: HostId): void {
    this.#bars[host] = (this.#bars[host] as number) - 1;
    assert((this.#bars[host] as number) >= 0, "a host is barred before it is let in again");
  }

  takesDials({ from, to }: TcpPath): boolean {
    return this.#listeners[to] !== undefined && this.#bars[from] === 0 && this.#bars[to] === 0;
  }

  // A dial, from its first packet to its last.

  dial({ path, back, purpose, timeoutUs, owner }: DialRequest, beat: Beat | undefined): Socket {
    const dialler = this.#connections.add(path, back, owner, { purpose, beat, tries: 0, listenerRun: -1 });
    this.sendSyn(dialler);
    if (timeoutUs > 0) dialler.timers.arm(EndTimer.DIAL_LIMIT, this.#kernel.clock.now + timeoutUs);
    return dialler;
  }

  /** As {@link dial}, for one that is under way: its times until now were computed. */
  takeUp({ path, back, purpose, timeoutUs, owner }: DialRequest, times: DialTimes): Socket {
    const { now } = this.#kernel.clock;
    const dial = { purpose, beat: undefined, tries: 1, listenerRun: -1 };
    const dialler = this.#connections.add(path, back, owner, dial);
    if (times.arriveUs >= now) dialler.timers.arm(EndTimer.SYN, times.arriveUs);
    else dialler.timers.arm(EndTimer.SYN_ANSWER, times.answerUs);
    dialler.timers.arm(EndTimer.SYN_AGAIN, Math.max(now, kernelTimerUs(times.sentUs, SYN_AGAIN_US)));
    if (timeoutUs > 0) dialler.timers.arm(EndTimer.DIAL_LIMIT, times.sentUs + timeoutUs);
    return dialler;
  }

  /** The first packet leaves, for the first time or again. */
  sendSyn(dialler: TcpEnd): void {
    const { now } = this.#kernel.clock;
    const dial = dialOf(dialler);
    if (dial.tries > SYN_RETRIES) {
      this.#connections.destroy(dialler, "dialTimeout");
      return;
    }
    dial.tries++;
    if (dialler.path.carries && !dialler.path.losesDial(beatOf(dial)))
      dialler.timers.arm(EndTimer.SYN, now + dialler.path.delayUs(beatOf(dial)));
    dialler.timers.arm(EndTimer.SYN_AGAIN, kernelTimerUs(now, SYN_AGAIN_US * 2 ** (dial.tries - 1)));
  }

  /** It reaches the other host. */
  synArrives(dialler: TcpEnd): void {
    const dial = dialOf(dialler);
    dial.listenerRun = this.takesDials(dialler.path) ? (this.#exits[dialler.remote] as number) : -1;
    if (dialler.back.carries && !dialler.back.losesDial(beatOf(dial)))
      dialler.timers.arm(EndTimer.SYN_ANSWER, this.#kernel.clock.now + dialler.back.delayUs(beatOf(dial)));
  }

  /** The answer is back: the connection stands for who dialled, or is refused. */
  synAnswered(dialler: TcpEnd): void {
    if (dialOf(dialler).listenerRun === -1) {
      this.#kernel.tally.refusals++;
      this.#connections.destroy(dialler, "refused");
      return;
    }
    for (const timer of [EndTimer.SYN, EndTimer.SYN_AGAIN, EndTimer.DIAL_LIMIT]) dialler.timers.disarm(timer);
    dialler.state = EndState.OPEN;
    dialler.push(ACCEPT, 0, undefined);
    dialler.heardUs = this.#kernel.clock.now;
    dialler.owner?.connected?.(dialler);
  }

  /** The last packet reaches the dialled end: whether the process that was asked still takes it. */
  accept(dialled: TcpEnd): boolean {
    if (dialled.state !== EndState.CONNECTING) return false;
    const { purpose, listenerRun } = dialOf(dialled.other);
    const listener = this.#listeners[dialled.local];
    if (listener === undefined || listenerRun !== this.#exits[dialled.local]) {
      dialled.vanish();
      return false;
    }
    dialled.state = EndState.OPEN;
    dialled.heardUs = this.#kernel.clock.now;
    dialled.owner = listener.accept(dialled, purpose);
    if (!dialled.isHealthy) this.#keepAlive.watch(dialled);
    return true;
  }
}

function dialOf(dialler: TcpEnd): Dial {
  return present(dialler.dial, "an end that dials");
}

/** A dial's first try is of its beat, where it has one; later ones are like all other packets. */
function beatOf({ beat, tries }: Dial): Beat | undefined {
  return tries === 1 ? beat : undefined;
}
