import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import type { Socket } from "../../../src/etcd/tcp/types.ts";
import { Rig, retransmissions } from "./rig.ts";

const send = (recorder: { socket: Socket | undefined }, item: string, bytes = 100): void =>
  recorder.socket?.send(item, bytes);

describe("a healthy connection", () => {
  it("delivers each item after one delay, in order, with one event each", () => {
    const rig = new Rig({ oneWayMs: 15 });
    const { a, b } = rig.pair();
    const steps = rig.simulation.steps;
    rig.at(300, () => {
      send(a, "x");
      send(a, "y");
      send(b, "z");
    });
    rig.until(400);
    expect(b.arrivals).toEqual([
      { at: 315, item: "x" },
      { at: 315, item: "y" },
    ]);
    expect(a.arrivals).toEqual([{ at: 315, item: "z" }]);
    expect(rig.simulation.steps - steps).toBe(1 + 3);
  });

  it("keeps the order regardless of the delays", () => {
    const rig = new Rig({ variate: { kind: "uniform", min: 0, max: 50_000 } });
    const { a, b } = rig.pair();
    const sent = Array.from({ length: 200 }, (_, n) => `${n}`);
    for (const [n, item] of sent.entries()) rig.at(300 + n, () => send(a, item));
    rig.until(1000);
    expect(b.items).toEqual(sent);
    expect(new Set(b.arrivals.map(({ at }) => at)).size).toBeGreaterThan(20);
  });

  it("derives a heartbeat's delay from its id, so skipping others does not change it", () => {
    const arrivals = (ticks: readonly number[]): Map<unknown, number> => {
      const rig = new Rig({ variate: { kind: "uniform", min: 0, max: 50_000 } });
      const { a, b } = rig.pair();
      for (const tick of ticks)
        rig.at(300 + 100 * tick, () => a.socket?.send(tick, 10, { incarnation: 1, tick }));
      rig.until(3000);
      return new Map(b.arrivals.map(({ at, item }) => [item, at]));
    };
    const all = arrivals([1, 2, 3, 4, 5, 6, 7, 8, 9]);
    const some = arrivals([1, 4, 9]);
    for (const [tick, at] of some) expect(all.get(tick)).toBe(at);
    expect(some.size).toBe(3);
  });

  it.each([
    // 1,000 entries are 104 packets. Slow start sends 10, 20 and 40 packets and then the rest, which adds
    // three round trips of 30.7 ms.
    [1000, 3 * 30.7],
    // 5,000 entries are 518 packets. Slow start sends 10, 20, 40, 80 and 160 packets and then the rest, which
    // adds five round trips.
    [5000, 5 * 30.7],
  ])("delays an append of %i entries of 150 bytes by the round trips of slow start", (entries, extra) => {
    const rig = new Rig({ oneWayMs: 15.35 });
    const { a, b } = rig.pair();
    rig.at(300, () => send(a, "append", entries * 150));
    rig.until(2000);
    expect(b.arrivals[0]?.at).toBeCloseTo(300 + 15.35 + extra, 3);
  });

  it("resets the window to ten packets after an idle period, but not while in use", () => {
    const rig = new Rig({ oneWayMs: 15 });
    const { a, b } = rig.pair();
    rig.at(300, () => send(a, "first", 70 * 1448));
    rig.at(400, () => send(a, "second", 70 * 1448));
    rig.at(1000, () => send(a, "third", 70 * 1448));
    rig.until(2000);
    expect(b.arrivals.map(({ at }) => at)).toEqual([300 + 60 + 15, 400 + 15, 1000 + 60 + 15]);
  });
});

describe("a dial", () => {
  it("takes one round trip, and is accepted half a round trip later", () => {
    const rig = new Rig({ oneWayMs: 15 });
    rig.listen(1);
    const a = rig.dial(0, 1);
    rig.until(100);
    expect(a.connectedAt).toBe(30);
    expect(rig.accepted[0]?.connectedAt).toBe(45);
  });

  it("is refused after one round trip if no process listens", () => {
    const rig = new Rig({ oneWayMs: 15 });
    const a = rig.dial(0, 1);
    rig.until(100);
    expect(a.end).toEqual({ at: 30, reason: "refused" });
    expect(rig.network.connections).toBe(0);
  });

  it("retransmits a lost SYN after about 1 s and 3 s", () => {
    const rig = new Rig({ oneWayMs: 15 });
    rig.listen(1);
    rig.network.partition(0, 1);
    const a = rig.dial(0, 1);
    rig.at(1500, () => rig.network.heal(0, 1));
    rig.until(5000);
    // Linux's timer wheel rounds each deadline up. The first retransmission is at 1024 ms instead of 1000 ms,
    // and the second at 3040 ms instead of 3024 ms. The handshake then takes one 30 ms round trip.
    expect(a.connectedAt).toBe(3040 + 30);
  });

  it("fails at its timeout, or after about 127 s without one", () => {
    const rig = new Rig();
    rig.network.powerOff(1);
    const limited = rig.dial(0, 1, 2000);
    const unlimited = rig.dial(0, 1);
    rig.until(200_000);
    expect(limited.end).toEqual({ at: 2000, reason: "dialTimeout" });
    expect(unlimited.end?.reason).toBe("dialTimeout");
    expect(unlimited.end?.at).toBeGreaterThan(127_000);
    expect(unlimited.end?.at).toBeLessThan(127_000 + 5000);
  });

  it("is reset if the listener exits between the SYN and the final ACK", () => {
    const rig = new Rig({ oneWayMs: 15 });
    rig.listen(1);
    const a = rig.dial(0, 1);
    rig.at(20, () => {
      rig.network.exit(1);
      rig.listen(1);
    });
    rig.until(100);
    expect(a.connectedAt).toBe(30);
    expect(a.end).toEqual({ at: 60, reason: "reset" });
    expect(rig.accepted).toEqual([]);
  });
});

describe("a two-way partition", () => {
  it("keeps doubling the first retransmission timeout when the link's delay changes meanwhile", () => {
    const rig = new Rig({ oneWayMs: 1.25 });
    const { a, b } = rig.pair();
    const setDelay = (value: number): void =>
      rig.network.setPath(0, 1, { oneWayUs: { kind: "constant", value }, loss: 0 });
    rig.at(999, () => send(a, "x"));
    rig.at(1000, () => rig.partitionBoth(0, 1));
    // The fourth retransmission, at 4128 ms, falls in the slow period. The fifth is still at 7424 ms.
    rig.at(3000, () => setDelay(900_000));
    rig.at(5000, () => {
      setDelay(1250);
      rig.healBoth(0, 1);
    });
    rig.until(30_000);
    expect(b.arrivals).toEqual([{ at: 7424 + 1.25, item: "x" }]);
  });

  it("loses the data in flight, and recovers at the first retransmission after it heals", () => {
    // The round trip is 2.5 ms, which gives a retransmission timeout of 204 ms. The timeout doubles each
    // time, and Linux's timer wheel rounds each deadline up. The item sent at 999 ms is therefore
    // retransmitted at 1204, 1632, 2464, 4128 and 7424 ms. Only the last of these comes after the partition
    // heals.
    const rig = new Rig({ oneWayMs: 1.25 });
    const { a, b } = rig.pair();
    rig.at(999, () => send(a, "lost in flight"));
    rig.at(1000, () => rig.partitionBoth(0, 1));
    for (let n = 1; n < 40; n++) rig.at(1000 + 100 * n, () => send(a, `${n}`));
    rig.at(5000, () => rig.healBoth(0, 1));
    rig.until(20_000);
    const retransmission = 7424;
    expect(b.arrivals[0]).toEqual({ at: retransmission + 1.25, item: "lost in flight" });
    // The other 39 items arrive together one round trip later, because they fit into a few packets.
    expect(b.arrivals[1]).toEqual({ at: retransmission + 3.75, item: "1" });
    expect(b.arrivals[3]).toEqual({ at: retransmission + 3.75, item: "3" });
    expect(b.items).toEqual(["lost in flight", ...Array.from({ length: 39 }, (_, n) => `${n + 1}`)]);
  });

  it("causes a retransmission only after two round trips without new data, or when the window is full", () => {
    // This reproduces a measurement of a real Linux kernel on an emulated link. One item is sent every 14 ms,
    // the retransmission timeout is 232 ms, and the congestion window is 18 packets. The first retransmission
    // comes two round trips and two to three kernel ticks (4 ms each) after the packet that fills the window.
    const rig = new Rig({ oneWayMs: 15 });
    const { a, b } = rig.pair();
    for (let n = -20; n < 60; n++) rig.at(940 + 14 * n, () => send(a, `${n}`));
    rig.at(1000, () => rig.partitionBoth(0, 1));
    rig.at(1900, () => rig.healBoth(0, 1));
    rig.until(3000);
    // The first unacknowledged item is sent at 982 ms, and the 18th fills the window at 1220 ms. The sender
    // retransmits at 1292 ms, and after doubled timeouts at 1760 and 2720 ms. The last attempt is
    // acknowledged at 2750 ms. The remaining items are then sent, and arrive 15 ms later.
    const lost = b.arrivals.find(({ item }) => item === "4");
    expect(lost?.at).toBe(2765);
    expect(b.items.length).toBe(80);
  });

  it("starts the retransmission timer from an item whose ACK was lost", () => {
    const rig = new Rig({ oneWayMs: 15.35 });
    const { a, b } = rig.pair();
    // The item arrives before the partition, but its ACK does not.
    rig.at(980, () => send(a, "arrived"));
    rig.at(1000, () => rig.partitionBoth(0, 1));
    rig.at(1100, () => send(a, "waits"));
    rig.at(1900, () => rig.healBoth(0, 1));
    rig.until(10_000);
    // The retransmission timer starts at 980 ms with a timeout of 232 ms, which doubles each time. With
    // Linux's rounding, it fires at 1216, 1696 and 2656 ms. The last attempt gets through, and the waiting
    // item arrives 1.5 round trips (46.05 ms) after it.
    expect(b.arrivals).toEqual([
      { at: 995.35, item: "arrived" },
      { at: 2702.05, item: "waits" },
    ]);
  });

  it("shorter than the timeout is repaired by the timeout, or by a fast retransmit if three more items follow", () => {
    const alone = new Rig({ oneWayMs: 15 });
    const one = alone.pair();
    alone.at(1000, () => alone.partitionBoth(0, 1));
    alone.at(1001, () => send(one.a, "x"));
    alone.at(1010, () => alone.healBoth(0, 1));
    alone.until(3000);
    expect(one.b.arrivals).toEqual([{ at: 1236 + 15, item: "x" }]);

    const followed = new Rig({ oneWayMs: 15 });
    const { a, b } = followed.pair();
    followed.at(1000, () => followed.partitionBoth(0, 1));
    followed.at(1001, () => send(a, "x"));
    followed.at(1010, () => followed.healBoth(0, 1));
    for (let n = 0; n < 4; n++) followed.at(1020 + n, () => send(a, `${n}`));
    followed.until(3000);
    // A fast retransmit needs three duplicate ACKs. The third item after the lost one is sent at 1022 ms, and
    // its duplicate ACK returns 30 ms later. The retransmission takes another 15 ms and arrives at 1067 ms.
    expect(b.arrivals.map(({ at }) => at)).toEqual([1067, 1067, 1067, 1067, 1067]);
    expect(b.items).toEqual(["x", "0", "1", "2", "3"]);
  });

  it("that recurs also loses the items in flight behind a hole", () => {
    const rig = new Rig({ oneWayMs: 15 });
    const { a, b } = rig.pair();
    rig.at(1000, () => rig.partitionBoth(0, 1));
    rig.at(1001, () => send(a, "lost"));
    rig.at(1002, () => rig.healBoth(0, 1));
    rig.at(1003, () => send(a, "kept"));
    rig.at(1015, () => send(a, "lost as well"));
    rig.at(1020, () => rig.partitionBoth(0, 1));
    rig.at(1025, () => rig.healBoth(0, 1));
    rig.until(3000);
    // The retransmission timer fires at 1236 ms (1001 ms plus the 232 ms timeout, rounded up). The receiver
    // has buffered "kept" and delivers it together with "lost". The third item is retransmitted one round
    // trip later.
    expect(b.arrivals).toEqual([
      { at: 1251, item: "lost" },
      { at: 1251, item: "kept" },
      { at: 1281, item: "lost as well" },
    ]);
  });

  it("drops the connection after 15 retransmissions that are at most 120 s apart", () => {
    const rig = new Rig({ oneWayMs: 1.25 });
    const { a } = rig.pair();
    rig.at(1000, () => {
      rig.partitionBoth(0, 1);
      send(a, "never");
    });
    rig.until(3_000_000);
    // The timeout starts at 0.204 s and doubles, so the first ten waits add up to 0.204 × 1023 s. The other
    // six are capped at 120 s. Linux's timer wheel can make each wait up to 2 s longer.
    const seconds = 0.204 * 1023 + 6 * 120;
    expect(a.end?.reason).toBe("timeout");
    expect(a.end?.at).toBeGreaterThan(1000 + seconds * 1000);
    expect(a.end?.at).toBeLessThan(1000 + seconds * 1000 + 20_000);
  });

  it("starts from the initial timeout each time, because an ACK resets the backoff", () => {
    const rig = new Rig({ oneWayMs: 1.25 });
    const { a, b } = rig.pair();
    for (const start of [1000, 4000]) {
      rig.at(start, () => rig.partitionBoth(0, 1));
      rig.at(start + 1, () => send(a, `${start}`));
      rig.at(start + 100, () => rig.healBoth(0, 1));
    }
    rig.until(10_000);
    expect(b.arrivals.map(({ at }) => at)).toEqual([1208 + 1.25, 4208 + 1.25]);
  });
});

describe("recovery from a partition", () => {
  /**
   * Simulates 300 partitions of 4 s with different start times, and sends one item in the first 100 ms of
   * each. Returns the times in ms from the start of each partition until its item arrives.
   */
  const recoveryTimes = (oneWayMs: number): number[] =>
    Array.from({ length: 300 }, (_, n) => {
      const rig = new Rig({ oneWayMs });
      const { a, b } = rig.pair();
      const cut = 1000 + 7.77 * n;
      rig.at(cut, () => rig.partitionBoth(0, 1));
      rig.at(cut + (n % 100), () => send(a, "x"));
      rig.at(cut + 4000, () => rig.healBoth(0, 1));
      rig.until(20_000);
      return (b.arrivals[0]?.at ?? Number.NaN) - cut;
    });

  it("takes 31 × 0.21 s on average at a round trip of 2.5 ms", () => {
    const all = recoveryTimes(1.25).map((ms, n) => ms - (n % 100));
    const mean = all.reduce((sum, ms) => sum + ms, 0) / all.length;
    expect(mean / (210 * 31)).toBeGreaterThan(0.98);
    expect(mean / (210 * 31)).toBeLessThan(1.02);
  });

  const golden = "tools/recordings/etcd-3.5/leader-isolated-a.json";
  it("matches the times measured on real etcd", () => {
    const { trials } = JSON.parse(readFileSync(golden, "utf8")) as {
      trials: { winner: string; last_rejoin_after_cut_ms: number }[];
    };
    // In the recording, the isolated old leader is m1, and each row below gives a new leader and its one-way
    // delay to m1. Heartbeats are sent every 100 ms, so the retransmission timer starts within 100 ms of the
    // partition, as in `recoveryTimes`.
    for (const [winner, oneWayMs] of [
      ["m2", 1.25],
      ["m3", 15.35],
    ] as const) {
      const simulated = recoveryTimes(oneWayMs);
      const measured = trials.filter((trial) => trial.winner === winner);
      expect(measured.length).toBeGreaterThan(1);
      for (const { last_rejoin_after_cut_ms: ms } of measured) {
        expect(ms).toBeGreaterThan(Math.min(...simulated));
        // Allow one more heartbeat interval (100 ms), because the first message to arrive may not tell m1 who
        // the new leader is.
        expect(ms).toBeLessThan(Math.max(...simulated) + 100);
      }
    }
  });
});

describe("a one-way partition", () => {
  it("lets the other direction deliver each item once until the first timeout, and then stalls it", () => {
    const rig = new Rig({ oneWayMs: 1.25 });
    const { a, b } = rig.pair();
    rig.at(1000, () => rig.network.partition(1, 0));
    for (let n = 0; n < 8; n++) rig.at(1000 + 50 * n, () => send(a, `${n}`));
    rig.until(1900);
    // The ACKs are lost, so the first item's retransmission timer fires at 1208 ms. The sender then holds
    // back new items, and only the five that were sent before that time arrive.
    expect(b.items).toEqual(["0", "1", "2", "3", "4"]);
    rig.at(2000, () => rig.network.heal(1, 0));
    rig.until(5000);
    expect(b.items).toEqual(["0", "1", "2", "3", "4", "5", "6", "7"]);
    const third = retransmissions(1000, 204, 3)[2] as number;
    expect(b.arrivals[5]?.at).toBe(third + 2.5 + 1.25);
  });

  it("has no effect if it heals before the ACK is sent", () => {
    const rig = new Rig({ oneWayMs: 15 });
    const { a, b } = rig.pair();
    rig.at(1000, () => {
      rig.network.partition(1, 0);
      send(a, "x");
    });
    rig.at(1005, () => rig.network.heal(1, 0));
    // If the ACK for "x" had been lost, its 232 ms retransmission timeout would have expired by now and "y"
    // would be delayed.
    rig.at(1240, () => send(a, "y"));
    rig.until(3000);
    expect(b.arrivals.map(({ at }) => at)).toEqual([1015, 1255]);
  });

  it("lets the other direction send no more than one window", () => {
    const rig = new Rig({ oneWayMs: 15 });
    const { a, b } = rig.pair();
    rig.at(1000, () => rig.network.partition(1, 0));
    for (let n = 0; n < 15; n++) rig.at(1001 + n, () => send(a, `${n}`, 1448));
    rig.until(1200);
    expect(b.arrivals.length).toBe(10);
  });
});

describe("a process that exits", () => {
  it("sends a FIN after its queued data", () => {
    const rig = new Rig({ oneWayMs: 15 });
    const { a, b } = rig.pair();
    rig.at(1000, () => {
      send(b, "last item");
      rig.network.exit(1);
    });
    rig.until(2000);
    expect(a.arrivals).toEqual([{ at: 1015, item: "last item" }]);
    expect(a.end).toEqual({ at: 1015, reason: "closed" });
    expect(b.end).toBeUndefined();
    expect(rig.network.connections).toBe(0);
  });

  it("during a partition is noticed when its FIN is retransmitted afterwards", () => {
    const rig = new Rig({ oneWayMs: 1.25 });
    const { a } = rig.pair();
    rig.at(1000, () => {
      rig.partitionBoth(0, 1);
      rig.network.exit(1);
    });
    rig.at(2000, () => rig.healBoth(0, 1));
    rig.until(5000);
    expect(a.end).toEqual({ at: (retransmissions(1000, 204, 3)[2] as number) + 1.25, reason: "closed" });
  });

  it("causes a reset for later data, even if a new process is listening", () => {
    const rig = new Rig({ oneWayMs: 1.25 });
    const { a } = rig.pair();
    rig.at(1000, () => {
      rig.partitionBoth(0, 1);
      rig.network.exit(1);
      rig.listen(1);
    });
    rig.at(1300, () => rig.healBoth(0, 1));
    rig.at(1400, () => send(a, "after the exit"));
    rig.until(5000);
    expect(a.end).toEqual({ at: 1402.5, reason: "reset" });
    expect(rig.accepted.at(-1)?.arrivals).toEqual([]);
  });

  it("and whose FIN never arrives is detected by keep-alive", () => {
    const rig = new Rig({ oneWayMs: 1.25 });
    const { a } = rig.pair();
    rig.at(1000, () => rig.network.partition(1, 0));
    rig.at(1001, () => rig.network.exit(1));
    rig.until(400_000);
    // TCP keep-alive starts after 30 s of silence. The connection times out after nine unanswered probes, 15
    // s apart.
    expect(a.end?.reason).toBe("timeout");
    expect(a.end?.at).toBeGreaterThan(30_000 + 9 * 15_000);
    expect(a.end?.at).toBeLessThan(31_100 + 9 * 15_000 + 10 * 2048);
    expect(rig.network.connections).toBe(0);
  });
});

describe("a host without power", () => {
  it("is not noticed until a peer's data reaches it after power returns", () => {
    const rig = new Rig({ oneWayMs: 1.25 });
    const { a } = rig.pair();
    rig.at(1000, () => rig.network.powerOff(1));
    rig.at(1100, () => send(a, "during the outage"));
    rig.at(2000, () => {
      rig.network.powerOn(1);
      rig.listen(1);
    });
    rig.until(10_000);
    expect(a.end).toEqual({ at: (retransmissions(1100, 204, 3)[2] as number) + 2.5, reason: "reset" });
  });

  it("is detected by keep-alive on an idle connection", () => {
    const rig = new Rig({ oneWayMs: 1.25 });
    const { a } = rig.pair();
    rig.at(1000, () => rig.network.powerOff(1));
    rig.at(2000, () => rig.network.powerOn(1));
    rig.until(100_000);
    expect(a.end?.reason).toBe("reset");
    // The first keep-alive probe is due 30 s after the handshake. Linux rounds such a long timer up by as
    // much as 2.048 s.
    expect(a.end?.at).toBeGreaterThan(30_000);
    expect(a.end?.at).toBeLessThan(30_020 + 2048);
  });

  it("still delivers the packets that it had already sent", () => {
    const rig = new Rig({ oneWayMs: 15 });
    const { a, b } = rig.pair();
    rig.at(1000, () => {
      send(b, "left");
      send(b, "too large", 100 * 1448);
    });
    rig.at(1001, () => rig.network.powerOff(1));
    rig.until(2000);
    expect(a.items).toEqual(["left"]);
    expect(a.end).toBeUndefined();
  });
});

describe("pings", () => {
  it("cost no events on a healthy connection", () => {
    const rig = new Rig();
    const { a } = rig.pair();
    a.socket?.startPings(1_666_667, rig.simulation.now, 20);
    // Run past the timers that the dial left behind, so that they are not counted as events below.
    rig.until(2000);
    const steps = rig.simulation.steps;
    rig.until(3_600_000);
    expect(rig.simulation.steps).toBe(steps);
  });

  it("start the retransmission timer on an otherwise idle connection", () => {
    const rig = new Rig({ oneWayMs: 1.25 });
    const { a, b } = rig.pair();
    a.socket?.startPings(1_666_667, 300_000, 20);
    rig.at(2000, () => rig.partitionBoth(0, 1));
    rig.at(4000, () => send(a, "x"));
    rig.at(4500, () => rig.healBoth(0, 1));
    rig.until(20_000);
    // Pings start at 300 ms and repeat every 1666.667 ms, so the first one during the partition is at
    // 3633.334 ms. Its third retransmission is the first one after the partition heals.
    const third = retransmissions(3633.334, 204, 3)[2] as number;
    expect(b.arrivals).toEqual([{ at: third + 2.5 + 1.25, item: "x" }]);
  });

  it("can be in flight when a partition starts", () => {
    const rig = new Rig({ oneWayMs: 15 });
    const { a, b } = rig.pair();
    a.socket?.startPings(1_000_000, 300_000, 20);
    rig.at(1310, () => rig.partitionBoth(0, 1));
    rig.at(1400, () => send(a, "x"));
    rig.at(1500, () => rig.healBoth(0, 1));
    rig.until(20_000);
    expect(b.arrivals).toEqual([{ at: 1536 + 30 + 15, item: "x" }]);
  });

  it("detect a rebooted host within one period", () => {
    const rig = new Rig({ oneWayMs: 1.25 });
    const { a } = rig.pair();
    a.socket?.startPings(1_666_667, 300_000, 20);
    rig.at(1000, () => rig.network.powerOff(1));
    rig.at(1100, () => rig.network.powerOn(1));
    rig.until(20_000);
    expect(a.end).toEqual({ at: 300 + 1666.667 + 2.5, reason: "reset" });
  });
});

describe("a lossy link", () => {
  it("delivers everything in order, delayed by a round trip or by the timeout", () => {
    const rig = new Rig({ oneWayMs: 15, loss: 0.05, seed: "loss" });
    const { a, b } = rig.pair();
    const sent = Array.from({ length: 2000 }, (_, n) => `${n}`);
    for (const [n, item] of sent.entries()) rig.at(1000 + 10 * n, () => send(a, item));
    rig.until(60_000);
    expect(b.items).toEqual(sent);
    const late = b.arrivals.map(({ at, item }) => at - (1000 + 10 * Number(item)) - 15);
    const lateFraction = late.filter((ms) => ms > 0.5).length / late.length;
    // One item in twenty is lost, and each loss delays about five later items, so roughly 30% of the items
    // are late.
    expect(lateFraction).toBeGreaterThan(0.15);
    expect(lateFraction).toBeLessThan(0.45);
    // Most losses are repaired by a fast retransmit, which takes 60 ms: three more packets 10 ms apart, and
    // one 30 ms round trip. Few items may be later than that.
    expect(late.filter((ms) => ms > 61).length / late.length).toBeLessThan(0.1);
  });

  it("recovers a single lost item after the timeout", () => {
    const rig = new Rig({ oneWayMs: 15, loss: 0.3, seed: "lone" });
    const { a, b } = rig.pair();
    for (let n = 0; n < 40; n++) rig.at(20_000 + 20_000 * n, () => send(a, `${n}`));
    rig.until(1_000_000);
    expect(b.arrivals.length).toBe(40);
    for (const { at, item } of b.arrivals) {
      const sent = 20_000 + 20_000 * Number(item);
      expect([sent, ...retransmissions(sent, 232, 6)]).toContain(at - 15);
    }
    const late = b.arrivals.map(({ at, item }) => at - 15 - (20_000 + 20_000 * Number(item)));
    expect(late.filter((ms) => ms > 0).length).toBeGreaterThan(4);
  });
});
