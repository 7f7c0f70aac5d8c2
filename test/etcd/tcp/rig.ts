/**
 * A test harness for the TCP model. It simulates hosts and links, with processes that record what they
 * receive.
 */

import type { Variate } from "../../../src/base/units/variate.ts";
import { RandomStreams } from "../../../src/engine/random.ts";
import { Simulation } from "../../../src/engine/simulation.ts";
import { ETCD_EVENTS, type EtcdEvent } from "../../../src/etcd/events.ts";
import type { HostModel, PathModel } from "../../../src/etcd/model.ts";
import { PeerTimers } from "../../../src/etcd/peers/timers.ts";
import { TcpNetwork } from "../../../src/etcd/tcp/tcp.ts";
import type { CloseReason, Listener, Socket, SocketOwner } from "../../../src/etcd/tcp/types.ts";

export const MS = 1000;

export interface Arrival {
  /** The arrival time in ms. */
  readonly at: number;
  readonly item: unknown;
}

/** Records the items that arrive and how the connection ended. */
export class Recorder implements SocketOwner {
  readonly arrivals: Arrival[] = [];
  socket: Socket | undefined;
  connectedAt: number | undefined;
  end: { readonly at: number; readonly reason: CloseReason } | undefined;
  readonly #clock: { readonly now: number };
  onItem: ((socket: Socket, item: NonNullable<unknown>) => void) | undefined;

  constructor(clock: { readonly now: number }) {
    this.#clock = clock;
  }

  connected(socket: Socket): void {
    this.socket = socket;
    this.connectedAt = this.#clock.now / MS;
  }

  received(socket: Socket, item: NonNullable<unknown>): void {
    this.socket = socket;
    this.arrivals.push({ at: this.#clock.now / MS, item });
    this.onItem?.(socket, item);
  }

  closed(_socket: Socket, reason: CloseReason): void {
    this.end = { at: this.#clock.now / MS, reason };
  }

  get items(): unknown[] {
    return this.arrivals.map(({ item }) => item);
  }
}

export interface RigOptions {
  readonly hosts?: number;
  /** The one-way delay in ms, either constant or as a function of the two hosts. */
  readonly oneWayMs?: number | ((from: number, to: number) => number);
  readonly variate?: Variate;
  readonly loss?: number;
  readonly seed?: string;
}

export class Rig {
  readonly simulation = new Simulation<EtcdEvent>(ETCD_EVENTS);
  readonly network: TcpNetwork;
  readonly timers: PeerTimers;
  readonly hostCount: number;
  /** One recorder for each accepted connection, in order of acceptance. */
  readonly accepted: Recorder[] = [];

  constructor(options: RigOptions = {}) {
    const count = options.hosts ?? 2;
    this.hostCount = count;
    const hosts: HostModel[] = Array.from({ length: count }, (_, n) => ({ name: `h${n}`, centre: "P" }));
    const oneWay = options.oneWayMs ?? 15;
    const paths: PathModel[][] = hosts.map((_, from) =>
      hosts.map((_, to) => ({
        oneWayUs: options.variate ?? {
          kind: "constant",
          value: (typeof oneWay === "number" ? oneWay : oneWay(from, to)) * MS,
        },
        loss: options.loss ?? 0,
      })),
    );
    const streams = new RandomStreams(options.seed ?? "tcp");
    this.network = new TcpNetwork(this.simulation, { hosts, paths }, streams);
    this.timers = new PeerTimers(this.simulation);
    const idle = (): void => {};
    this.simulation.handle({
      "member-tick": idle,
      "member-saved": idle,
      "member-timer": idle,
      "client-timer": idle,
      ...this.network.handlers,
      ...this.timers.handlers,
      "etcd-planned": (number) => this.#plans[number]?.(),
    });
  }

  readonly #plans: (() => void)[] = [];

  /** Schedules an action at a time in ms. */
  at(ms: number, action: () => void): void {
    const { simulation } = this;
    simulation.schedule(Math.round(ms * MS), simulation.kinds["etcd-planned"], this.#plans.push(action) - 1);
  }

  /** Runs until a time in ms. */
  until(ms: number): void {
    this.simulation.run(Math.round(ms * MS));
  }

  listen(host: number): void {
    this.network.listen(host, this.listener());
  }

  listener(): Listener {
    return {
      accept: (socket) => {
        const recorder = new Recorder(this.simulation);
        recorder.connected(socket);
        this.accepted.push(recorder);
        return recorder;
      },
    };
  }

  dial(from: number, to: number, timeoutMs = 0): Recorder {
    const recorder = new Recorder(this.simulation);
    this.network.dial(from, to, "test", timeoutMs * MS, recorder);
    return recorder;
  }

  /**
   * Establishes a connection from host 0 to host 1. Returns the recorders of the dialling end (`a`) and the
   * accepting end (`b`).
   */
  pair(): { readonly a: Recorder; readonly b: Recorder } {
    this.listen(1);
    const a = this.dial(0, 1);
    for (let tries = 0; this.accepted.length === 0 && tries < 50; tries++)
      this.until(this.simulation.now / MS + 200);
    const b = this.accepted.at(-1);
    if (b === undefined) throw new Error("the dial did not succeed");
    return { a, b };
  }

  partitionBoth(from: number, to: number): void {
    this.network.partition(from, to);
    this.network.partition(to, from);
  }

  healBoth(from: number, to: number): void {
    this.network.heal(from, to);
    this.network.heal(to, from);
  }
}

/**
 * Returns the first `count` retransmission times, in ms, of data that was sent at `sentMs`. The timeout
 * doubles each time. Each deadline is rounded up to the granularity of Linux's timer wheel, which is 4 ms for
 * waits below 252 ms, 32 ms below 2.016 s, 256 ms below 16.128 s, and 2.048 s for longer waits.
 */
export function retransmissions(sentMs: number, timeoutMs: number, count: number): number[] {
  const times: number[] = [];
  let from = sentMs;
  for (let k = 0; k < count; k++) {
    const wait = timeoutMs * 2 ** k;
    const granularity = wait < 252 ? 4 : wait < 2016 ? 32 : wait < 16_128 ? 256 : 2048;
    from = granularity * (Math.floor((from + wait) / granularity) + 1);
    times.push(from);
  }
  return times;
}
