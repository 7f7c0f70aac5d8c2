import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import type { CallResult, WatchEnd } from "../../../src/etcd/clients/client.ts";
import type { PutRequest, WatchResponse } from "../../../src/etcd/requests.ts";
import { DELAY_US, FakeNetwork, respondingAfter } from "./fake-members.ts";

const PUT: PutRequest = { type: "put", key: "k", value: "12345" };
const TIMEOUT_US = 200_000;

/**
 * Schedules a put request at `atUs`. When the call ends, the time and the result are appended to `results`.
 */
function callAt(
  world: FakeNetwork,
  atUs: number,
  results: [number, CallResult][],
  timeoutUs = TIMEOUT_US,
): void {
  world.later(atUs, () => {
    world.client.call(0, PUT, timeoutUs, (result) => results.push([world.now, result]));
  });
}

describe("client calls", () => {
  it("the first call includes the handshake, and the second reuses the connection", () => {
    const world = new FakeNetwork(respondingAfter(500));
    const results: [number, CallResult][] = [];
    callAt(world, 0, results);
    callAt(world, 50_000, results);
    world.simulation.run(1_000_000);
    expect(results.map(([atUs, result]) => [atUs, result.type])).toEqual([
      [4 * DELAY_US + 500, "response"],
      [50_000 + 2 * DELAY_US + 500, "response"],
    ]);
    expect(world.sockets.map((socket) => socket.bytes)).toEqual([[155, 155]]);
  });

  it("concurrent calls use separate connections, and the most recently used one is reused", () => {
    let answers = 0;
    // The second request is answered before the first.
    const world = new FakeNetwork({
      answer: () => ({ afterUs: answers++ === 0 ? 20_000 : 1000, outcome: { type: "put" } }),
    });
    const results: [number, CallResult][] = [];
    callAt(world, 0, results);
    callAt(world, 100, results);
    callAt(world, 50_000, results);
    world.simulation.run(1_000_000);
    expect(results).toHaveLength(3);
    expect(world.sockets.map((socket) => socket.bytes.length)).toEqual([2, 1]);
  });

  it("a call without a response times out and closes its connection, so the next call redials", () => {
    const world = new FakeNetwork({ answer: () => undefined });
    const results: [number, CallResult][] = [];
    callAt(world, 0, results);
    callAt(world, 300_000, results);
    world.simulation.run(1_000_000);
    expect(results).toEqual([
      [TIMEOUT_US, { type: "timeout", isSent: true }],
      [300_000 + TIMEOUT_US, { type: "timeout", isSent: true }],
    ]);
    expect(world.sockets.map((socket) => socket.isClosed)).toEqual([true, true]);
  });

  it("a response that arrives after the timeout is ignored", () => {
    const world = new FakeNetwork(respondingAfter(TIMEOUT_US));
    const results: [number, CallResult][] = [];
    callAt(world, 0, results);
    world.simulation.run(1_000_000);
    expect(results).toEqual([[TIMEOUT_US, { type: "timeout", isSent: true }]]);
  });

  it("a timeout during the dial reports the request as unsent", () => {
    const world = new FakeNetwork({ dial: "silent" });
    const results: [number, CallResult][] = [];
    callAt(world, 0, results);
    world.simulation.run(1_000_000);
    expect(results).toEqual([[TIMEOUT_US, { type: "timeout", isSent: false }]]);
    expect(world.sockets[0]?.isClosed).toBe(true);
  });

  it("a refused connection fails the call immediately and reports the request as unsent", () => {
    const world = new FakeNetwork({ dial: "refuse" });
    const results: [number, CallResult][] = [];
    callAt(world, 0, results);
    world.simulation.run(1_000_000);
    expect(results).toEqual([[DELAY_US, { type: "connection", reason: "refused", isSent: false }]]);
  });

  it("a reset fails the call in flight exactly once", () => {
    const world = new FakeNetwork({
      answer: (_request, _number, link) => {
        link.closeRemotely("reset");
        return undefined;
      },
    });
    const results: [number, CallResult][] = [];
    callAt(world, 0, results);
    world.simulation.run(1_000_000);
    expect(results).toEqual([[4 * DELAY_US, { type: "connection", reason: "reset", isSent: true }]]);
  });

  it("an idle connection that closes is discarded, and the next call redials", () => {
    const world = new FakeNetwork(respondingAfter(500));
    const results: [number, CallResult][] = [];
    callAt(world, 0, results);
    world.later(20_000, () => world.sockets[0]?.closeRemotely("closed"));
    callAt(world, 50_000, results);
    world.simulation.run(1_000_000);
    expect(results.map(([, result]) => result.type)).toEqual(["response", "response"]);
    expect(world.sockets).toHaveLength(2);
  });

  it("a call times out at its own deadline on a connection that served calls with other timeouts", () => {
    let isUnresponsive = false;
    const world = new FakeNetwork({
      answer: () => (isUnresponsive ? undefined : { afterUs: 0, outcome: { type: "put" } }),
    });
    const results: [number, CallResult][] = [];
    callAt(world, 0, results, 200_000);
    callAt(world, 10_000, results, 50_000);
    callAt(world, 30_000, results, 170_000);
    world.later(190_000, () => {
      isUnresponsive = true;
    });
    callAt(world, 195_000, results, 7_000);
    callAt(world, 400_000, results, Number.POSITIVE_INFINITY);
    world.simulation.run(10_000_000);
    expect(results.map(([atUs, result]) => [atUs, result.type])).toEqual([
      [4 * DELAY_US, "response"],
      [10_000 + 2 * DELAY_US, "response"],
      [30_000 + 2 * DELAY_US, "response"],
      [202_000, "timeout"],
    ]);
  });

  it("successful calls share a timer, so there are far fewer timer events than calls", () => {
    const world = new FakeNetwork(respondingAfter(0));
    let calls = 0;
    const again = (): void => {
      if (calls++ < 1000) world.client.call(0, PUT, TIMEOUT_US, again);
    };
    world.later(0, again);
    let timers = 0;
    world.simulation.observe((kind) => {
      if (kind === "client-timer") timers++;
    });
    world.simulation.run(10_000_000);
    expect(calls).toBe(1001);
    // The 1,000 calls take 2 ms each, or 2 s in total. The shared timer fires about once per 200 ms timeout,
    // which makes ten times, and once more after the last call has ended.
    expect(timers).toBeLessThanOrEqual(12);
    expect(timers).toBeGreaterThanOrEqual(10);
  });
});

describe("client calls to a member with random behaviour", () => {
  const behaviour = fc.record({
    atUs: fc.integer({ min: 0, max: 300_000 }),
    timeoutUs: fc.integer({ min: 1, max: 60_000 }),
    // When the request arrives, the member responds after a delay, resets after a delay, or does nothing.
    way: fc.constantFrom("answer", "reset", "silence"),
    afterUs: fc.integer({ min: 0, max: 60_000 }),
  });

  it("each call ends once, no later than its deadline, and times out exactly at the deadline", async () => {
    await fc.assert(
      fc.property(
        fc.array(behaviour, { minLength: 1, maxLength: 30 }),
        fc.boolean(),
        (behaviours, isSilent) => {
          let arrived = 0;
          const world = new FakeNetwork({
            dial: isSilent ? "silent" : "accept",
            answer: (_request, _number, link) => {
              const { way, afterUs } = behaviours[arrived++ % behaviours.length] ?? {
                way: "silence",
                afterUs: 0,
              };
              if (way === "answer") return { afterUs, outcome: { type: "put" } };
              if (way === "reset") world.later(afterUs, () => link.closeRemotely("reset"));
              return undefined;
            },
          });
          const ends: number[] = behaviours.map(() => 0);
          for (const [call, { atUs, timeoutUs }] of behaviours.entries()) {
            world.later(atUs, () => {
              world.client.call(0, PUT, timeoutUs, (result) => {
                ends[call] = (ends[call] ?? 0) + 1;
                const tookUs = world.now - atUs;
                if (result.type === "timeout") expect(tookUs).toBe(timeoutUs);
                else expect(tookUs).toBeLessThanOrEqual(timeoutUs);
                if (isSilent) expect(result).toEqual({ type: "timeout", isSent: false });
              });
            });
          }
          world.simulation.run(1_000_000);
          expect(ends).toEqual(behaviours.map(() => 1));
          // No events remain scheduled.
          expect(world.simulation.waiting).toBe(0);
        },
      ),
      { numRuns: 200, seed: 4 },
    );
  });
});

describe("client watches", () => {
  function watched(world: FakeNetwork, timeoutUs = 1_000_000): string[] {
    const calls: string[] = [];
    const listener = {
      created: () => calls.push(`${world.now} created`),
      events: (response: WatchResponse) => calls.push(`${world.now} revision ${response.header.revision}`),
      ended: (end: WatchEnd) => calls.push(`${world.now} ${JSON.stringify(end)}`),
    };
    world.client.watch(0, { type: "watch", key: "k", startRevision: 3 }, timeoutUs, listener);
    return calls;
  }

  it("a watch receives events and is notified once when its connection closes", () => {
    const world = new FakeNetwork({
      answer: (_request, number, link) => {
        for (const revision of [5, 6]) {
          world.later(10_000 * revision, () =>
            link.sendEvents({ header: { member: 0, term: 1, revision }, watch: number, events: [] }),
          );
        }
        world.later(70_000, () => link.closeRemotely("closed"));
        return { afterUs: 0, outcome: { type: "watchCreated" } };
      },
    });
    const calls = watched(world);
    world.simulation.run(2_000_000);
    expect(calls).toEqual([
      "4000 created",
      "54000 revision 5",
      "64000 revision 6",
      '74000 {"type":"connection","reason":"closed"}',
    ]);
  });

  it("a watch that times out, is compacted or is refused ends with that reason", () => {
    const silent = new FakeNetwork({ dial: "silent" });
    const unanswered = watched(silent, 300_000);
    silent.simulation.run(1_000_000);
    expect(unanswered).toEqual(['300000 {"type":"timeout"}']);

    const compacted = new FakeNetwork({
      answer: () => ({ afterUs: 0, outcome: { type: "watchCanceled", compactRevision: 9 } }),
    });
    const canceled = watched(compacted);
    compacted.simulation.run(2_000_000);
    expect(canceled).toEqual(['4000 {"type":"canceled","compactRevision":9}']);
    expect(compacted.open).toBe(0);

    const stopped = new FakeNetwork({ dial: "refuse" });
    const refused = watched(stopped);
    stopped.simulation.run(2_000_000);
    expect(refused).toEqual(['1000 {"type":"connection","reason":"refused"}']);
  });

  it("a watch that the client closes receives no further callbacks", () => {
    const world = new FakeNetwork(respondingAfter(0));
    const calls: string[] = [];
    const watch = world.client.watch(0, { type: "watch", key: "k", startRevision: 0 }, 5000, {
      events: () => calls.push("events"),
      ended: () => calls.push("ended"),
    });
    world.later(1000, () => watch.close());
    world.simulation.run(100_000);
    expect(calls).toEqual([]);
    expect(world.sockets[0]?.isClosed).toBe(true);
  });
});
