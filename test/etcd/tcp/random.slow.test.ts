/**
 * Randomised tests of TCP connections. Under any link and host failures, each side receives a prefix of what
 * the other sent.
 */
import { describe, expect, it } from "vitest";
import { RandomStreams } from "../../../src/engine/random.ts";
import type { Socket, SocketOwner } from "../../../src/etcd/tcp/types.ts";
import { gateOrNightly } from "../../base/sample-size.ts";
import { Rig } from "./rig.ts";

const RUNS = gateOrNightly(30, 150);
const HOSTS = 3;
const HEALED_MS = 60_000;

interface Direction {
  readonly sent: number[];
  readonly received: number[];
  /** Whether this direction of the connection has ended, because one of the endpoints has closed. */
  isOver: boolean;
}

class RandomRun {
  readonly rig: Rig;
  readonly directions: Direction[] = [];
  readonly log: string[] = [];
  readonly counts = { cut: 0, heal: 0, exit: 0, power: 0, path: 0, closed: 0, reset: 0, timeout: 0, item: 0 };
  readonly #sockets: { readonly socket: Socket; readonly direction: Direction }[] = [];
  readonly #partitions: [number, number][] = [];
  readonly #isPowered = [true, true, true];
  #next = 0;

  constructor(seed: number) {
    this.rig = new Rig({
      hosts: HOSTS,
      variate: { kind: "uniform", min: 500, max: 20_000 },
      loss: seed % 3 === 0 ? 0.02 : 0,
      seed: `life ${seed}`,
    });
    for (let host = 0; host < HOSTS; host++) this.#listen(host);
    const random = new RandomStreams(`tcp lives/${seed}`).stream("plan");
    const below = (bound: number): number => random.below(bound);
    for (let n = 0; n < 12; n++) this.rig.at(below(20_000), () => this.#dial(below(HOSTS), below(HOSTS)));
    for (let n = 0; n < 400; n++) this.rig.at(below(HEALED_MS), () => this.#send(below));
    for (let n = 0; n < 25; n++) this.rig.at(1000 + below(40_000), () => this.#injectFault(below));
    this.rig.at(HEALED_MS, () => this.#healAll());
    this.rig.at(HEALED_MS + 1, () => {
      for (const { socket, direction } of this.#sockets)
        if (socket.isOpen) this.#sendItem(socket, direction, 100);
    });
  }

  run(): void {
    this.rig.until(1_000_000);
  }

  #listen(host: number): void {
    this.rig.network.listen(host, {
      accept: (socket, purpose) =>
        this.#owner(socket, (purpose as { there: Direction }).there, (purpose as { back: Direction }).back),
    });
  }

  /** `incoming` records what this endpoint receives, and `outgoing` records what it sends. */
  #owner(socket: Socket | undefined, incoming: Direction, outgoing: Direction): SocketOwner {
    if (socket !== undefined) this.#sockets.push({ socket, direction: outgoing });
    return {
      connected: (opened) => this.#sockets.push({ socket: opened, direction: outgoing }),
      received: (_socket, item) => {
        incoming.received.push(item as number);
        this.counts.item++;
        this.log.push(`${this.rig.simulation.now} ${String(item)}`);
      },
      closed: (_socket, reason) => {
        incoming.isOver = true;
        if (reason === "closed" || reason === "reset" || reason === "timeout") this.counts[reason]++;
        this.log.push(`${this.rig.simulation.now} ${reason}`);
      },
    };
  }

  #dial(from: number, to: number): void {
    if (this.#isPowered[from] !== true) return;
    const there: Direction = { sent: [], received: [], isOver: false };
    const back: Direction = { sent: [], received: [], isOver: false };
    this.directions.push(there, back);
    this.rig.network.dial(from, to, { there, back }, 0, this.#owner(undefined, back, there));
  }

  #send(below: (bound: number) => number): void {
    if (this.#sockets.length === 0) return;
    const { socket, direction } = this.#sockets[below(this.#sockets.length)] as {
      socket: Socket;
      direction: Direction;
    };
    if (!socket.isOpen) return;
    const items = 1 + below(6);
    for (let n = 0; n < items; n++) this.#sendItem(socket, direction, below(10) === 0 ? 60_000 : 200);
    if (below(60) === 0) {
      direction.isOver = true;
      socket.close();
    }
  }

  #sendItem(socket: Socket, direction: Direction, bytes: number): void {
    direction.sent.push(this.#next);
    socket.send(this.#next++, bytes);
  }

  #injectFault(below: (bound: number) => number): void {
    const { network } = this.rig;
    const host = below(HOSTS);
    const other = (host + 1 + below(HOSTS - 1)) % HOSTS;
    const choice = below(10);
    if (choice < 4) {
      this.counts.cut++;
      network.partition(host, other);
      this.#partitions.push([host, other]);
      if (below(2) === 0) {
        network.partition(other, host);
        this.#partitions.push([other, host]);
      }
    } else if (choice < 8) {
      const healed = this.#partitions.splice(below(this.#partitions.length + 1), 1)[0];
      if (healed === undefined) return;
      this.counts.heal++;
      network.heal(...healed);
    } else if (choice === 8) {
      this.counts.path++;
      network.setPath(host, other, { oneWayUs: { kind: "uniform", min: 0, max: 60_000 }, loss: 0 });
    } else if (below(2) === 0) {
      this.counts.exit++;
      network.exit(host);
      if (this.#isPowered[host] === true) this.#listen(host);
    } else {
      this.counts.power++;
      if (this.#isPowered[host] === true) network.powerOff(host);
      else {
        network.powerOn(host);
        this.#listen(host);
      }
      this.#isPowered[host] = this.#isPowered[host] !== true;
    }
  }

  #healAll(): void {
    for (const [from, to] of this.#partitions.splice(0)) this.rig.network.heal(from, to);
    for (let host = 0; host < HOSTS; host++) {
      if (this.#isPowered[host] === true) continue;
      this.rig.network.powerOn(host);
      this.#listen(host);
      this.#isPowered[host] = true;
    }
  }

  /** Yields the sockets that are still open, with the data that was sent on them. */
  *open(): Iterable<{ readonly socket: Socket; readonly direction: Direction }> {
    for (const one of this.#sockets) if (one.socket.isOpen) yield one;
  }
}

describe("connections under random failures", () => {
  const runs = Array.from({ length: RUNS }, (_, seed) => {
    const run = new RandomRun(seed);
    run.run();
    return run;
  });

  it("deliver a prefix of what was sent, in order and without duplicates", () => {
    for (const [seed, run] of runs.entries())
      for (const direction of run.directions)
        expect(direction.received, `seed ${seed}`).toEqual(
          direction.sent.slice(0, direction.received.length),
        );
  });

  it("deliver everything after the failures end, if they stay open", () => {
    let checked = 0;
    for (const [seed, run] of runs.entries())
      for (const { socket, direction } of run.open()) {
        checked++;
        expect(direction.received, `seed ${seed}`).toEqual(direction.sent);
        expect(socket.unacknowledgedBytes, `seed ${seed}`).toBe(0);
        expect(socket.isStalled, `seed ${seed}`).toBe(false);
      }
    expect(checked).toBeGreaterThan((2 * RUNS) / 3);
  });

  it("leave no half-open connection at the end", () => {
    for (const [seed, run] of runs.entries())
      expect([...run.open()].length, `seed ${seed}`).toBe(2 * run.rig.network.connections);
  });

  it("encounter every kind of failure and close reason", () => {
    const sum: Record<string, number> = {};
    for (const { counts } of runs)
      for (const [name, count] of Object.entries(counts)) sum[name] = (sum[name] ?? 0) + count;
    for (const name of ["cut", "heal", "exit", "power", "path", "closed", "reset", "item"])
      expect(sum[name], name).toBeGreaterThan(RUNS / 3);
  });

  it("are reproducible", () => {
    for (const seed of [1, 3, RUNS - 1]) {
      const again = new RandomRun(seed);
      again.run();
      expect(again.log).toEqual(runs[seed]?.log);
    }
  });
});
