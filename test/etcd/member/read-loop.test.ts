/**
 * Tests the read loop (linearizableReadLoop in etcd 3.5). The loop serves waiting reads in rounds, with one
 * ReadIndex request per round. Each test decides when Raft confirms a request.
 */
import { describe, expect, it } from "vitest";
import { MILLISECOND as MS, SECOND as S } from "../../../src/base/units/time.ts";
import { ReadLoop } from "../../../src/etcd/member/read-loop.ts";

const TIMEOUT_US = 7 * S;

class Harness {
  now = 0;
  readonly requests: { atUs: number; context: number }[] = [];
  readonly done: string[] = [];
  readonly loop: ReadLoop;
  #timers: { atUs: number; action: () => void }[] = [];
  #contexts = 0;

  constructor() {
    this.loop = new ReadLoop(
      {
        requestReadIndex: (context) => this.requests.push({ atUs: this.now, context }),
        nextContext: () => ++this.#contexts,
        nowUs: () => this.now,
        after: (delayUs, action) => this.#timers.push({ atUs: this.now + delayUs, action }),
      },
      TIMEOUT_US,
    );
  }

  get timers(): number {
    return this.#timers.length;
  }

  read(name: string): void {
    this.loop.add((failure) => this.done.push(`${name}: ${failure ?? "served"} at ${this.now / MS}`));
  }

  runTo(atUs: number): void {
    for (;;) {
      const [next] = this.#timers.filter((timer) => timer.atUs <= atUs).sort((a, b) => a.atUs - b.atUs);
      if (next === undefined) break;
      this.#timers = this.#timers.filter((timer) => timer !== next);
      this.now = next.atUs;
      next.action();
    }
    this.now = atUs;
  }
}

describe("read rounds", () => {
  it("run one at a time, and reads that arrive during a round share the next one", () => {
    const harness = new Harness();
    for (const name of ["a", "b", "c"]) harness.read(name);
    expect(harness.requests.map(({ context }) => context)).toEqual([1]);
    harness.loop.confirmed(1, 5, 5);
    expect(harness.done).toEqual(["a: served at 0"]);
    expect(harness.requests.map(({ context }) => context)).toEqual([1, 2]);
    harness.loop.confirmed(2, 5, 5);
    expect(harness.done.slice(1)).toEqual(["b: served at 0", "c: served at 0"]);
    expect(harness.loop.isIdle).toBe(true);
  });

  it("wait after confirmation until their index is applied", () => {
    const harness = new Harness();
    harness.read("a");
    harness.loop.confirmed(1, 9, 7);
    harness.loop.applied(8);
    expect(harness.done).toEqual([]);
    harness.loop.applied(9);
    expect(harness.done).toEqual(["a: served at 0"]);
  });

  it("ignore a confirmation after they were abandoned", () => {
    const harness = new Harness();
    harness.read("a");
    harness.loop.leaderChanged();
    harness.read("b");
    harness.loop.confirmed(1, 5, 5);
    expect(harness.done).toEqual(["a: leaderChanged at 0"]);
    harness.loop.confirmed(2, 5, 5);
    expect(harness.done[1]).toBe("b: served at 0");
  });
});

describe("without a confirmation", () => {
  it("the request is retried every 500 ms, and each round times out after its own 7 s", () => {
    const harness = new Harness();
    harness.read("a");
    harness.runTo(100 * MS);
    harness.read("b");
    harness.runTo(7 * S);
    expect(harness.requests.filter(({ context }) => context === 1).map(({ atUs }) => atUs / MS)).toEqual(
      Array.from({ length: 14 }, (_, k) => 500 * k),
    );
    expect(harness.done).toEqual(["a: timeout at 7000"]);
    harness.runTo(13_999 * MS);
    expect(harness.done.length).toBe(1);
    harness.runTo(14 * S);
    expect(harness.done[1]).toBe("b: timeout at 14000");
  });

  it("a leader change fails the round unless it is already confirmed", () => {
    const harness = new Harness();
    harness.read("a");
    harness.loop.confirmed(1, 9, 7);
    harness.loop.leaderChanged();
    expect(harness.done).toEqual([]);
    harness.loop.applied(9);
    harness.read("b");
    harness.loop.leaderChanged();
    expect(harness.done).toEqual(["a: served at 0", "b: leaderChanged at 0"]);
  });

  it("the first commit in a term retries immediately and restarts the 500 ms interval", () => {
    const harness = new Harness();
    harness.read("a");
    harness.runTo(300 * MS);
    harness.loop.firstCommitInTerm();
    harness.runTo(700 * MS);
    expect(harness.requests.map(({ atUs }) => atUs / MS)).toEqual([0, 300]);
    harness.runTo(900 * MS);
    expect(harness.requests.map(({ atUs }) => atUs / MS)).toEqual([0, 300, 800]);
  });

  it("successful reads share one timer", () => {
    const harness = new Harness();
    for (let k = 1; k <= 400; k++) {
      harness.read(`r${k}`);
      harness.runTo(k * MS);
      harness.loop.confirmed(k, 1, 1);
    }
    expect(harness.done.length).toBe(400);
    expect(harness.timers).toBe(1);
  });
});
