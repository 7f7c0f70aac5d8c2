import { describe, expect, it } from "vitest";
import type { InstallSnapshot } from "../../../src/raft/messages.ts";
import { retransmissions } from "../tcp/rig.ts";
import { append, heartbeat, PeersRig } from "./rig.ts";

const SNAPSHOT: InstallSnapshot = {
  type: "InstallSnapshot",
  from: 1,
  to: 2,
  term: 1,
  snapshot: {
    index: 9,
    term: 1,
    configuration: { voters: [1, 2], votersOutgoing: [], learners: [], learnersNext: [], autoLeave: false },
  },
};

describe("streams between two members", () => {
  it("are connected for the writer 1.5 round trips after the reader dials", () => {
    const rig = new PeersRig(2, { oneWayMs: 10 });
    expect(rig.process(0).peers.activePeers).toBe(0);
    rig.until(29);
    expect(rig.process(0).peers.activePeers).toBe(0);
    rig.until(31);
    expect(rig.process(0).peers.activePeers).toBe(1);
    expect(rig.process(0).peers.activeSinceUs(1)).toBe(30_000);
    expect(rig.process(0).peers.isClean(1)).toBe(true);
  });

  it("deliver each message with one event", () => {
    const rig = new PeersRig(2, { oneWayMs: 10 });
    rig.until(2500);
    const { steps } = rig.simulation;
    rig.send(heartbeat(0, 1));
    rig.send(append(0, 1));
    rig.until(3000);
    expect(rig.process(1).arrivals()).toEqual([2510]);
    expect(rig.process(1).arrivals("AppendEntries")).toEqual([2510]);
    expect(rig.simulation.steps - steps).toBe(2);
  });

  it("cost no events while idle", () => {
    const rig = new PeersRig(3);
    rig.until(3000);
    const { steps } = rig.simulation;
    rig.until(100_000_000);
    expect(rig.simulation.steps).toBe(steps);
  });

  it("are separate for appends, so a large append does not delay heartbeats", () => {
    const rig = new PeersRig(2, { oneWayMs: 10 });
    rig.until(1000);
    rig.send(append(0, 1), 1_000_000);
    rig.send(heartbeat(0, 1));
    rig.until(2000);
    expect(rig.process(1).arrivals()).toEqual([1010]);
    expect(rig.process(1).arrivals("AppendEntries")[0]).toBeGreaterThan(1100);
  });

  it("deliver the heartbeat id with its message", () => {
    const rig = new PeersRig(2);
    rig.until(1000);
    const heartbeatId = { incarnation: 3, tick: 7 };
    rig.process(0).peers.send(heartbeat(0, 1), 50, heartbeatId);
    rig.until(2000);
    expect(rig.process(1).lastHeartbeatId).toBe(heartbeatId);
  });
});

describe("a member without streams", () => {
  it("sends each message as a request, after a handshake", () => {
    const rig = new PeersRig(2, { oneWayMs: 10 });
    rig.send(heartbeat(0, 1));
    rig.until(1000);
    expect(rig.process(1).arrivals()).toEqual([30]);
  });

  it("allows four requests in flight and 64 queued, and reports the peer unreachable for the rest", () => {
    const rig = new PeersRig(2, { oneWayMs: 10 });
    rig.kill(1);
    rig.start(1, []);
    // Member 1 was restarted without any known peers, so it opens no streams to member 0. Member 0 must send
    // each message as a separate HTTP request.
    rig.until(1000);
    for (let n = 0; n < 70; n++) rig.send(heartbeat(0, 1, n));
    rig.until(1000);
    rig.until(1001);
    expect(rig.process(0).unreachables.filter(({ at }) => at === 1000).length).toBe(2);
    rig.until(3000);
    const arrivals = rig.process(1).arrivals();
    expect(arrivals.length).toBe(68);
    // At most four requests are in flight, so after the TCP handshake four messages arrive per 20 ms round
    // trip.
    expect(arrivals.slice(0, 9)).toEqual([1030, 1030, 1030, 1030, 1050, 1050, 1050, 1050, 1070]);
  });

  it("reuses an idle connection for five seconds and then redials", () => {
    const rig = new PeersRig(2, { oneWayMs: 10 });
    rig.kill(1);
    rig.start(1, []);
    for (const at of [1000, 3000, 9000]) rig.at(at, () => rig.send(heartbeat(0, 1)));
    rig.until(10_000);
    expect(rig.process(1).arrivals()).toEqual([1030, 3010, 9030]);
  });

  it("gets replies as requests until its peer knows it, and on streams afterwards", () => {
    const rig = new PeersRig(2, { oneWayMs: 10 });
    rig.kill(1);
    const newcomer = rig.start(1, []);
    rig.until(1000);
    newcomer.peers.send(heartbeat(1, 0), 50);
    rig.until(2000);
    expect(rig.process(0).arrivals()).toEqual([1030]);
    newcomer.peers.addPeer(0, 0);
    rig.until(3000);
    newcomer.peers.send(heartbeat(1, 0), 50);
    rig.until(3100);
    expect(rig.process(0).arrivals()).toEqual([1030, 3010]);
    expect(rig.process(0).peers.activePeers).toBe(1);
  });
});

describe("a member whose process exits", () => {
  it("is unreachable when its FIN arrives, and is redialled every 100 ms until it restarts", () => {
    const rig = new PeersRig(2, { oneWayMs: 10 });
    rig.at(1000, () => rig.kill(1));
    rig.until(1990);
    expect(rig.process(0).unreachables[0]).toEqual({ at: 1010, member: 1 });
    expect(rig.process(0).peers.activePeers).toBe(0);
    // Member 0 has two stream readers for the dead peer, and each redials every 100 ms. Only the first two
    // dials of each reader are simulated as events. The later dials are skipped until a process listens
    // again.
    const { steps } = rig.simulation;
    rig.until(2990);
    expect(rig.simulation.steps - steps).toBeLessThanOrEqual(2 * 2 * 2);
    const { refusals } = rig.network.counters;
    const process = rig.start(1);
    expect(rig.network.counters.refusals - refusals).toBeGreaterThanOrEqual(2 * 17);
    rig.until(3200);
    expect(rig.process(0).peers.activePeers).toBe(1);
    rig.send(heartbeat(0, 1));
    rig.until(3300);
    expect(process.arrivals()).toEqual([3210]);
  });

  it("and restarts during a partition sends requests until its peer's readers reconnect", () => {
    const rig = new PeersRig(2, { oneWayMs: 10 });
    rig.at(1000, () => rig.partitionBoth(0, 1));
    rig.at(1001, () => rig.kill(1));
    rig.at(3000, () => rig.healBoth(0, 1));
    rig.at(3001, () => rig.start(1));
    // The restarted member has no stream to member 0 at 3500 ms. It sends this message as an HTTP request,
    // which needs a TCP handshake first.
    rig.at(3500, () => rig.send(heartbeat(1, 0)));
    rig.at(9000, () => rig.send(heartbeat(1, 0)));
    rig.until(10_000);
    // The old process's FIN is lost in the partition, and TCP's backoff delays its retransmission until after
    // 3500 ms. Member 0's stream reader then redials, so the message at 9000 ms uses a stream and takes only
    // 10 ms.
    expect(rig.process(0).arrivals()).toEqual([3530, 9010]);
    expect(rig.process(1).peers.activePeers).toBe(1);
  });

  it("in a power failure is not noticed by an idle reader until TCP keep-alive runs", () => {
    const rig = new PeersRig(2, { oneWayMs: 10 });
    rig.at(1000, () => {
      rig.process(1).peers.stop();
      rig.network.powerOff(1);
    });
    rig.at(3000, () => rig.network.powerOn(1));
    rig.at(3001, () => rig.start(1));
    for (let n = 0; n < 70; n++) rig.at(3500 + 500 * n, () => rig.send(heartbeat(1, 0, n)));
    rig.until(40_000);
    const arrivals = rig.process(0).arrivals();
    // Member 0 has not noticed the reboot, so the new process has no streams and sends each message as an
    // HTTP request. Only the first request needs a TCP handshake. Member 0's stream readers redial when TCP
    // keep-alive fails, 30 s after the last data from the old process.
    expect(arrivals[0]).toBe(3530);
    expect(arrivals[10]).toBe(8510);
    const { steps } = rig.simulation;
    rig.until(41_000);
    rig.send(heartbeat(1, 0));
    rig.until(41_100);
    // By now the message should use a stream. That costs one simulation event, whereas an HTTP request would
    // cost more because it has a response.
    expect(rig.simulation.steps - steps).toBeLessThan(4);
  });
});

describe("a partitioned member", () => {
  it("receives the append stream's retransmission before that of the busier message stream", () => {
    // etcd sends a keep-alive message (a link heartbeat) on each stream every 5/3 s, counted from the start
    // of the stream's writer. While the leader is idle, its append stream carries nothing else.
    const rig = new PeersRig(2, { oneWayMs: 15 });
    for (let n = 0; n < 120; n++) rig.at(1000 + 100 * n, () => rig.send(heartbeat(0, 1, n)));
    rig.at(2050, () => rig.partitionBoth(0, 1));
    rig.at(4000, () => rig.send(append(0, 1)));
    rig.at(6050, () => rig.healBoth(0, 1));
    rig.until(13_000);
    const appended = rig.process(1).arrivals("AppendEntries")[0];
    const heartbeats = rig
      .process(1)
      .arrivals()
      .filter((at) => at > 2100);
    // The stream writers start at time 0, so the first message that the append stream loses is the link
    // heartbeat at 2 × 5/3 s = 3333.334 ms. With a retransmission timeout of 232 ms, its fourth
    // retransmission is the first one after the partition heals.
    const fourth = retransmissions(3333.334, 232, 4)[3] as number;
    expect(appended).toBe(fourth + 30 + 15);
    // The Raft heartbeat at 2000 ms was acknowledged at 2030 ms, before the partition. The first one lost was
    // sent at 2100 ms, and its fifth retransmission is the first one after the partition heals.
    expect(heartbeats[0]).toBe((retransmissions(2100, 232, 5)[4] as number) + 15);
    expect(appended).toBeLessThan(heartbeats[0] as number);
  });

  it("loses a stalled stream sooner if background traffic fills its buffer", () => {
    const lostMs = (heartbeats: number): number | undefined => {
      const rig = new PeersRig(2, { oneWayMs: 15 }, { heartbeats, forwarded: 0, entries: 0 });
      rig.at(1000, () => rig.partitionBoth(0, 1));
      for (let n = 0; n < 200; n++) rig.at(1000 + 100 * n, () => rig.send(heartbeat(0, 1), 84));
      rig.until(21_000);
      return rig.process(0).unreachables[0]?.at;
    };
    expect(lostMs(0)).toBeUndefined();
    // With the 1,000 bytes per second of the heartbeats themselves, the buffer is full after 5 s.
    expect(lostMs(10_000)).toBeGreaterThan(1000 + 4800 + 5000);
    expect(lostMs(10_000)).toBeLessThan(1000 + 5200 + 5000);
  });

  it("loses a stream five seconds after writes to it start to block", () => {
    const rig = new PeersRig(2, { oneWayMs: 15 });
    rig.at(1000, () => rig.partitionBoth(0, 1));
    for (let n = 0; n < 100; n++) rig.at(1000 + 50 * n, () => rig.send(append(0, 1, n), 1000));
    rig.until(20_000);
    // The kernel buffers 55,000 bytes. With a 1,000-byte message every 50 ms, the 56th write blocks about
    // 2.75 s into the partition. The write times out 5 s later.
    const [first] = rig.process(0).unreachables;
    expect(first?.at).toBeGreaterThan(1000 + 2700 + 5000);
    expect(first?.at).toBeLessThan(1000 + 2900 + 5100);
    // After the partition heals, the peer receives only the messages that the sender's kernel had already
    // buffered.
    rig.healBoth(0, 1);
    rig.until(120_000);
    const indexes = rig
      .process(1)
      .messages.map(({ message }) => (message.type === "AppendEntries" ? message.prevLogIndex : -1));
    expect(indexes).toEqual(Array.from({ length: indexes.length }, (_, n) => n));
    expect(indexes.length).toBeGreaterThan(50);
    expect(indexes.length).toBeLessThan(60);
  });
});

describe("a snapshot", () => {
  it("is sent as a separate request of the database's size, and is reported on the response", () => {
    const rig = new PeersRig(2, { oneWayMs: 10 });
    rig.until(1000);
    rig.send(SNAPSHOT, 2_000_000);
    rig.send(append(0, 1));
    rig.until(3000);
    const receiver = rig.process(1);
    // The 2 MB snapshot is 1382 packets. TCP slow start sends 10, 20, 40, ..., 640 packets in seven round
    // trips of 20 ms, and then the rest. The sum below is the send time, the handshake, those round trips and
    // one 10 ms delay.
    expect(receiver.arrivals("InstallSnapshot")).toEqual([1000 + 20 + 7 * 20 + 10]);
    expect(receiver.arrivals("AppendEntries")).toEqual([1010]);
    expect(rig.process(0).snapshots).toEqual([{ at: 1180, member: 1, isDelivered: true }]);
  });

  it("may take longer than the idle timeout of a pipeline connection", () => {
    const rig = new PeersRig(2, { oneWayMs: 200 });
    rig.until(2000);
    rig.send(SNAPSHOT, 100_000_000);
    rig.until(60_000);
    expect(rig.process(1).arrivals("InstallSnapshot")[0]).toBeGreaterThan(2000 + 5400);
    expect(rig.process(0).snapshots.map(({ isDelivered }) => isDelivered)).toEqual([true]);
  });

  it("to a dead process fails and reports the member as unreachable", () => {
    const rig = new PeersRig(2, { oneWayMs: 10 });
    rig.until(1000);
    rig.kill(1);
    rig.until(1100);
    rig.send(SNAPSHOT, 2_000_000);
    rig.until(1200);
    expect(rig.process(0).snapshots).toEqual([{ at: 1120, member: 1, isDelivered: false }]);
    expect(rig.process(0).unreachables.some(({ at }) => at === 1120)).toBe(true);
  });
});

describe("a removed member", () => {
  it("is sent nothing, and its streams and requests are refused", () => {
    const rig = new PeersRig(2, { oneWayMs: 10 });
    rig.until(1000);
    rig.process(0).peers.removePeer(1);
    rig.send(heartbeat(0, 1));
    rig.until(2000);
    rig.send(heartbeat(1, 0));
    rig.until(3000);
    expect(rig.process(1).arrivals()).toEqual([]);
    expect(rig.process(0).arrivals()).toEqual([]);
    expect(rig.process(0).peers.activePeers).toBe(0);
    expect(rig.process(1).peers.activePeers).toBe(0);
    expect(rig.process(1).unreachables.length).toBeGreaterThan(0);
    expect(rig.process(1).wasNotifiedOfRemoval).toBe(true);
    expect(rig.process(0).wasNotifiedOfRemoval).toBe(false);
  });

  it("gets streams again when it is added back", () => {
    const rig = new PeersRig(2, { oneWayMs: 10 });
    rig.until(1000);
    rig.process(0).peers.removePeer(1);
    rig.until(2000);
    rig.process(0).peers.addPeer(1, 1);
    rig.until(3000);
    rig.send(heartbeat(1, 0));
    rig.until(4000);
    expect(rig.process(0).arrivals()).toEqual([3010]);
  });
});
