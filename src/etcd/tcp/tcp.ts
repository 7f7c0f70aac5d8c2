/**
 * Connections as Linux' TCP keeps them, as far as it shows: order, slow start, retransmission with its doubled waits,
 * resets, dials with a limit, keep-alive. An item on a connection that nothing is wrong with is one event, its arrival.
 * Here is what happens to hosts and to the lines between them, and which connections hear of it.
 */
import { assert, present } from "../../base/assert.js";
import type { Micros } from "../../base/units/time.js";
import type { RandomStreams } from "../../engine/random.js";
import type { EtcdClock, EtcdHandlers } from "../events.js";
import type { EtcdModel, HostId, PathModel } from "../model.js";
import { Connections } from "./connections.js";
import type { EndHost, TcpTally } from "./end.js";
import { Handshakes } from "./handshake.js";
import { KeepAlive } from "./keep-alive.js";
import { EndState, EndTimer } from "./kernel.js";
import { TcpPath } from "./path.js";
import { RefusedDials } from "./redial.js";
import type { Beat, Listener, Network, Redialler, Socket, SocketOwner } from "./types.js";

/** Timers are told apart by the low bits of an event's subject. */
const TIMERS = EndTimer.COUNT;

/**
 * The hosts' kernels and the lines between them. Wire `handlers` into the simulation that `clock` is of. Two networks of
 * one simulation would share event names: have one.
 */
export class TcpNetwork implements Network {
  readonly handlers: EtcdHandlers<"tcp-arrive" | "tcp-timer">;
  /** How often what went wrong was noticed, over all connections. */
  readonly tally: TcpTally = {
    retransmissions: 0,
    fastRetransmissions: 0,
    resets: 0,
    refusals: 0,
    dialTimeouts: 0,
    keepAliveProbes: 0,
    timeouts: 0,
  };
  /** Changes of a path's delays or losses. */
  pathChanges = 0;
  readonly #clock: EtcdClock;
  readonly #hosts: number;
  /** By host from × hosts + host to. */
  readonly #paths: TcpPath[];
  readonly #isPowered: boolean[];
  readonly #keepAlive: KeepAlive;
  readonly #connections: Connections;
  readonly #handshakes: Handshakes;
  readonly #refused: RefusedDials;
  #stamps = 0;

  constructor(clock: EtcdClock, model: Pick<EtcdModel, "hosts" | "paths">, streams: RandomStreams) {
    const hosts = model.hosts.length;
    this.#clock = clock;
    this.#hosts = hosts;
    this.#isPowered = model.hosts.map(() => true);
    this.#paths = model.hosts.flatMap((_, from) =>
      model.hosts.map((_, to) => {
        const path = present(model.paths[from]?.[to], `a path from host ${from} to host ${to}`);
        return new TcpPath(from, to, path, streams);
      }),
    );
    const kernel = this.#makeKernel();
    this.#keepAlive = new KeepAlive(kernel);
    this.#connections = new Connections(kernel, this.#keepAlive, hosts);
    this.#handshakes = new Handshakes(kernel, this.#connections, this.#keepAlive, hosts);
    this.#refused = new RefusedDials(kernel, this.#handshakes, streams);
    const { ends } = this.#connections;
    this.handlers = {
      "tcp-arrive": (end, epoch) => ends[end]?.arrive(epoch),
      "tcp-timer": (subject, stamp) => this.#timer(subject, stamp),
    };
  }

  // What processes do.

  dial(
    from: HostId,
    to: HostId,
    purpose: NonNullable<unknown>,
    timeoutUs: Micros,
    owner: SocketOwner,
    beat?: Beat,
  ): Socket {
    assert(this.#isPowered[from] === true, "dialled from a host without power");
    const [path, back] = [this.#path(from, to), this.#path(to, from)];
    return this.#handshakes.dial({ path, back, purpose, timeoutUs, owner }, beat);
  }

  redial(
    from: HostId,
    to: HostId,
    purpose: NonNullable<unknown>,
    timeoutUs: Micros,
    owner: Redialler,
    firstUs: Micros,
    everyUs: Micros,
  ): (() => void) | undefined {
    const [path, back] = [this.#path(from, to), this.#path(to, from)];
    return this.#refused.begin({ path, back, purpose, timeoutUs, owner, firstUs, everyUs });
  }

  listen(host: HostId, listener: Listener): void {
    this.#refused.play(({ path }) => path.to === host);
    this.#handshakes.listen(host, listener);
  }

  // What happens to hosts.

  exit(host: HostId): void {
    this.#endProcess(host);
    for (const end of this.#connections.endsOn(host)) {
      if (end.state === EndState.OPEN) this.#connections.leave(end);
      else if (end.state === EndState.CONNECTING && end.isDialler) this.#connections.remove(end);
    }
  }

  powerOff(host: HostId): void {
    this.#endProcess(host);
    for (const end of this.#connections.endsOn(host)) {
      if (end.state === EndState.CONNECTING && end.isDialler) this.#connections.remove(end);
      else end.vanish();
    }
    this.#isPowered[host] = false;
    this.#refreshHost(host);
    for (const end of this.#connections.endsOn(host))
      if (end.other.state === EndState.GONE) this.#connections.remove(end);
  }

  #endProcess(host: HostId): void {
    this.#refused.forget(host);
    this.#handshakes.exit(host);
  }

  powerOn(host: HostId): void {
    this.#isPowered[host] = true;
    this.#refreshHost(host);
  }

  #refreshHost(host: HostId): void {
    for (let other = 0; other < this.#hosts; other++) {
      this.#refresh(this.#path(host, other));
      if (other !== host) this.#refresh(this.#path(other, host));
    }
  }

  /**
   * Nothing comes of what is dialled to this host or from it, as where its certificate has expired: one end ends the
   * handshake. Connections that stand go on.
   */
  bar(host: HostId): void {
    this.#handshakes.bar(host);
  }

  /** Undoes one {@link bar}. */
  unbar(host: HostId): void {
    this.#refused.play(({ path }) => path.to === host || path.from === host);
    this.#handshakes.unbar(host);
  }

  // What happens to lines.

  cut(from: HostId, to: HostId): void {
    const path = this.#path(from, to);
    path.cuts++;
    this.#refresh(path);
  }

  heal(from: HostId, to: HostId): void {
    const path = this.#path(from, to);
    assert(path.cuts > 0, "healed what was not cut");
    path.cuts--;
    this.#refresh(path);
  }

  setPath(from: HostId, to: HostId, model: PathModel): void {
    const path = this.#path(from, to);
    this.#playRefused(path);
    path.set(model);
    this.pathChanges++;
  }

  /** A path was cut or healed, or a host's power went or came. */
  #refresh(path: TcpPath): void {
    const carries =
      path.cuts === 0 && this.#isPowered[path.from] === true && this.#isPowered[path.to] === true;
    if (carries === path.carries) return;
    this.#playRefused(path);
    if (carries) this.#restore(path);
    else this.#interrupt(path);
  }

  /** Dials over a path that is about to change. */
  #playRefused(changed: TcpPath): void {
    this.#refused.play(({ path, back }) => path === changed || back === changed);
  }

  #restore(path: TcpPath): void {
    path.carries = true;
    for (const end of this.#connections.endsFrom(path.from, path.to)) {
      if (!end.back.carries) continue;
      end.healthySinceUs = this.#clock.now;
      end.other.healthySinceUs = this.#clock.now;
    }
  }

  #interrupt(path: TcpPath): void {
    const senders = this.#connections.endsFrom(path.from, path.to);
    for (const sender of senders)
      for (const end of [sender, sender.other]) {
        this.#keepAlive.noteHeardPulses(end);
        end.recallPulse();
      }
    path.carries = false;
    for (const end of senders) {
      end.forwardCut();
      end.other.backwardCut();
      this.#keepAlive.watch(end);
      this.#keepAlive.watch(end.other);
      end.pulses.play(this.#clock.now);
      end.other.pulses.play(this.#clock.now);
    }
  }

  // What can be asked.

  carries(from: HostId, to: HostId): boolean {
    return this.#path(from, to).carries;
  }

  /** The delay of an item that is sent with a beat, µs: what a run that leaves the item out would have met. */
  beatDelayUs(from: HostId, to: HostId, beat: Beat): Micros {
    return this.#path(from, to).delayUs(beat);
  }

  losesBeat(from: HostId, to: HostId, beat: Beat): boolean {
    return this.#path(from, to).losesBeat(beat);
  }

  slowestUs(from: HostId, to: HostId): Micros {
    return this.#path(from, to).slowestUs;
  }

  lossOf(from: HostId, to: HostId): number {
    return this.#path(from, to).loss;
  }

  #path(from: HostId, to: HostId): TcpPath {
    return present(this.#paths[from * this.#hosts + to], "a path between two of the hosts");
  }

  /** Connections that a kernel still knows, for tests and figures. */
  get connections(): number {
    return this.#connections.ends.filter((end) => end?.isDialler).length;
  }

  /** Whether an event of this network has become one that nobody waits for. */
  isStale(kind: number, subject: number, detail: number): boolean {
    const { kinds } = this.#clock;
    const { ends } = this.#connections;
    if (kind === kinds["tcp-timer"]) {
      const timer = subject % TIMERS;
      return ends[(subject - timer) / TIMERS]?.timers.isWanted(timer, detail) !== true;
    }
    return kind === kinds["tcp-arrive"] && ends[subject]?.isExpecting(detail) !== true;
  }

  // Events.

  #makeKernel(): EndHost {
    const clock = this.#clock;
    const arrive = clock.kinds["tcp-arrive"];
    const timerKind = clock.kinds["tcp-timer"];
    return {
      clock,
      tally: this.tally,
      stamp: () => ++this.#stamps,
      scheduleArrival: (atUs, end, epoch) => clock.schedule(atUs, arrive, end, epoch),
      scheduleTimer: (atUs, end, timer, stamp) =>
        clock.schedule(atUs, timerKind, end * TIMERS + timer, stamp),
      accept: (end) => this.#handshakes.accept(end),
      answerUnknown: (sender) => this.#connections.answerUnknown(sender),
      destroy: (told, reason) => this.#connections.destroy(told, reason),
      giveUp: (end) => this.#connections.giveUp(end),
      leave: (end) => this.#connections.leave(end),
    };
  }

  #timer(subject: number, stamp: number): void {
    const timer = subject % TIMERS;
    const end = this.#connections.ends[(subject - timer) / TIMERS];
    if (end === undefined || !end.timers.expire(timer, stamp)) return;
    switch (timer) {
      case EndTimer.RETRANSMIT:
        end.retransmit();
        break;
      case EndTimer.HEAD:
        end.headArrives();
        break;
      case EndTimer.ACK:
        end.acknowledged();
        break;
      case EndTimer.FAST:
        end.fastRetransmit();
        break;
      case EndTimer.PULSE:
        end.pulseDue();
        break;
      case EndTimer.RESET:
        this.tally.resets++;
        this.#connections.destroy(end, "reset");
        break;
      case EndTimer.KEEP_ALIVE:
        this.#keepAlive.check(end);
        break;
      case EndTimer.PROBE:
        this.#keepAlive.probeArrives(end);
        break;
      case EndTimer.PROBE_ANSWER:
        this.#keepAlive.probeAnswered(end);
        break;
      case EndTimer.SYN:
        this.#handshakes.synArrives(end);
        break;
      case EndTimer.SYN_ANSWER:
        this.#handshakes.synAnswered(end);
        break;
      case EndTimer.SYN_AGAIN:
        this.#handshakes.sendSyn(end);
        break;
      case EndTimer.DIAL_LIMIT:
        this.tally.dialTimeouts++;
        this.#connections.destroy(end, "dialTimeout");
        break;
      default:
        assert(false, `an end's timer ${timer}`);
    }
  }
}
