/**
 * Randomised tests of the peer transport between three etcd members. After all failures end, every pair of
 * members must have working streams.
 */
import { describe, expect, it } from "vitest";
import { RandomStreams } from "../../../src/engine/random.ts";
import { gateOrNightly } from "../../base/sample-size.ts";
import { append, heartbeat, PeersRig } from "./rig.ts";

const RUNS = gateOrNightly(12, 60);
const MEMBERS = 3;
const PAIRS = [
  [0, 1],
  [0, 2],
  [1, 0],
  [1, 2],
  [2, 0],
  [2, 1],
] as const;

class RandomRun {
  readonly rig: PeersRig;
  readonly counts = { cut: 0, heal: 0, kill: 0, power: 0, unreachable: 0, received: 0 };
  readonly #partitions: [number, number][] = [];
  readonly #state: ("up" | "killed" | "poweredOff")[] = ["up", "up", "up"];
  #next = 0;

  constructor(seed: number) {
    this.rig = new PeersRig(MEMBERS, {
      variate: { kind: "uniform", min: 1000, max: 16_000 },
      seed: `peers ${seed}`,
    });
    const random = new RandomStreams(`peer lives/${seed}`).stream("plan");
    const below = (bound: number): number => random.below(bound);
    for (let ms = 100; ms < 30_000; ms += 100)
      this.rig.at(ms, () => {
        for (const [from, to] of PAIRS) this.#send(from, to, below(2) === 0);
      });
    for (let n = 0; n < 15; n++) this.rig.at(below(25_000), () => this.#injectFault(below));
    this.rig.at(30_000, () => this.#healAll());
    this.rig.until(120_000);
    this.#count();
  }

  #send(from: number, to: number, isAppend: boolean): void {
    if (this.#state[from] !== "up") return;
    const message = isAppend ? append(from, to, this.#next++) : heartbeat(from, to, this.#next++);
    this.rig.process(from).peers.send(message, 300);
  }

  #injectFault(below: (bound: number) => number): void {
    const { network } = this.rig;
    const [from, to] = PAIRS[below(PAIRS.length)] as readonly [number, number];
    const choice = below(8);
    if (choice < 3) {
      this.counts.cut++;
      this.#partitions.push([from, to]);
      network.partition(from, to);
    } else if (choice < 6) {
      const healed = this.#partitions.splice(below(this.#partitions.length + 1), 1)[0];
      if (healed === undefined) return;
      this.counts.heal++;
      network.heal(...healed);
    } else if (this.#state[from] !== "up") this.#restart(from);
    else {
      this.#count();
      this.rig.process(from).peers.stop();
      if (choice === 6) {
        this.counts.kill++;
        network.exit(from);
      } else {
        this.counts.power++;
        network.powerOff(from);
      }
      this.#state[from] = choice === 6 ? "killed" : "poweredOff";
    }
  }

  #restart(member: number): void {
    if (this.#state[member] === "poweredOff") this.rig.network.powerOn(member);
    this.#state[member] = "up";
    this.rig.start(member);
  }

  #healAll(): void {
    for (const [from, to] of this.#partitions.splice(0)) this.rig.network.heal(from, to);
    for (let member = 0; member < MEMBERS; member++) if (this.#state[member] !== "up") this.#restart(member);
  }

  #count(): void {
    this.counts.unreachable = Math.max(this.counts.unreachable, this.rig.process(0).unreachables.length);
    this.counts.received += this.rig.process(0).messages.length;
  }
}

describe("peer transports under random failures", () => {
  const runs = Array.from({ length: RUNS }, (_, seed) => new RandomRun(seed));

  it("end with working streams between all members after the failures end and keep-alive has run", () => {
    for (const [seed, { rig }] of runs.entries())
      for (const [from, to] of PAIRS) {
        expect(rig.process(from).peers.isClean(to), `seed ${seed}, ${from} to ${to}`).toBe(true);
        expect(rig.process(from).peers.activePeers, `seed ${seed}`).toBe(MEMBERS - 1);
      }
  });

  it("never deliver a message twice", () => {
    for (const [seed, { rig }] of runs.entries())
      for (const process of rig.processes) {
        const ids = process.messages.map(({ message }) =>
          message.type === "AppendEntries"
            ? message.prevLogIndex
            : message.type === "Heartbeat"
              ? message.context
              : -1,
        );
        expect(new Set(ids).size, `seed ${seed}`).toBe(ids.length);
      }
  });

  it("end with only the four streams of each pair open", () => {
    for (const [seed, { rig }] of runs.entries())
      expect(rig.network.connections, `seed ${seed}`).toBe((4 * PAIRS.length) / 2);
  });

  it("encounter every kind of failure and are reproducible", () => {
    const sum: Record<string, number> = {};
    for (const { counts } of runs)
      for (const [name, count] of Object.entries(counts)) sum[name] = (sum[name] ?? 0) + count;
    for (const [name, count] of Object.entries(sum)) expect(count, name).toBeGreaterThan(RUNS / 3);
    const again = new RandomRun(5);
    expect(again.rig.processes.map(({ messages }) => messages)).toEqual(
      runs[5]?.rig.processes.map(({ messages }) => messages),
    );
  });
});
