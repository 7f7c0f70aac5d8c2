/**
 * Tests linearizable reads that need no log entry. The leader confirms them with a round of heartbeats or
 * with its lease (Raft paper §8; Ongaro's dissertation §6.4).
 */
import { describe, expect, it } from "vitest";
import { ETCD_RAFT_DEFAULTS } from "../../src/raft/host.ts";
import { RaftNode } from "../../src/raft/node.ts";
import { disk, Group, type GroupOptions } from "./group.ts";

/** Returns a group in which member 1 leads and every member has committed its first entry. */
function groupWithLeader(size = 3, options: GroupOptions = {}): Group {
  const group = new Group(
    Array.from({ length: size }, (_, i) => i + 1),
    options,
  );
  group.campaign(1);
  group.settle();
  group.tick(1);
  group.settle();
  return group;
}

describe("a read on the leader", () => {
  it("returns the commit index once a majority has acknowledged its heartbeat", () => {
    const group = groupWithLeader(5);
    group.propose(1, 42);
    group.settle();
    group.readIndex(1, 7);
    const heartbeats = group.takeMessages("Heartbeat");
    expect(heartbeats.map((m) => [m.to, m.context])).toEqual([2, 3, 4, 5].map((to) => [to, 1]));
    for (const heartbeat of heartbeats.slice(0, 2)) {
      expect(group.reads.get(1)).toEqual([]);
      group.deliver(heartbeat);
      group.settle();
    }
    expect(group.reads.get(1)).toEqual([{ context: 7, index: 2 }]);
  });

  it("is not confirmed by responses to earlier heartbeats", () => {
    const group = groupWithLeader();
    group.tick(1);
    const before = group.takeMessages("Heartbeat");
    group.readIndex(1, 7);
    group.network.length = 0;
    for (const heartbeat of before) group.deliver(heartbeat);
    group.settle();
    expect(group.reads.get(1)).toEqual([]);
  });

  it("uses the commit index at the time of the request, even if more is committed later", () => {
    const group = groupWithLeader();
    group.readIndex(1, 7);
    const round = group.takeMessages("Heartbeat");
    group.propose(1, 42);
    group.settle();
    for (const heartbeat of round) group.deliver(heartbeat);
    group.settle();
    expect(group.node(1).commitIndex).toBe(2);
    expect(group.reads.get(1)).toEqual([{ context: 7, index: 1 }]);
  });

  it("is confirmed together with all earlier reads, in order", () => {
    const group = groupWithLeader();
    for (const context of [7, 8, 9]) group.readIndex(1, context);
    const last = group.takeMessages("Heartbeat").filter((m) => m.context === 3 && m.to === 2);
    for (const heartbeat of last) group.deliver(heartbeat);
    group.settle();
    expect(group.reads.get(1)?.map((read) => read.context)).toEqual([7, 8, 9]);
  });

  it("is confirmed by the next regular heartbeats if its own were lost", () => {
    const group = groupWithLeader();
    group.readIndex(1, 7);
    group.network.length = 0;
    group.tick(1);
    group.settle();
    expect(group.reads.get(1)).toEqual([{ context: 7, index: 1 }]);
  });

  it("waits for the first commit in the leader's term (§8)", () => {
    const group = new Group([1, 2, 3], { disks: { 1: disk(1, [1, 1]), 2: disk(1, [1, 1]) } });
    group.isolate(3);
    group.campaign(1);
    while (group.node(1).role !== "leader") group.deliver(group.network.shift() ?? expect.fail("no leader"));
    group.readIndex(1, 7);
    expect(group.takeMessages("Heartbeat")).toEqual([]);
    group.settle();
    expect(group.node(1).commitIndex).toBe(3);
    expect(group.reads.get(1)).toEqual([{ context: 7, index: 3 }]);
  });

  it("is never confirmed without a majority", () => {
    const group = groupWithLeader();
    group.isolate(1);
    group.readIndex(1, 7);
    for (let i = 0; i < 20; i++) {
      group.tick(1);
      group.settle();
    }
    expect(group.node(1).role).toBe("follower");
    expect(group.reads.get(1)).toEqual([]);
  });

  it("is discarded when leadership is lost, even if the member is elected again", () => {
    const group = groupWithLeader();
    group.readIndex(1, 7);
    group.network.length = 0;
    group.isolate(1);
    for (let i = 0; i < 20; i++) group.tick(1);
    group.heal();
    group.network.length = 0;
    group.forgetLeader(2);
    group.campaign(1);
    group.settle();
    expect(group.node(1).role).toBe("leader");
    group.readIndex(1, 8);
    group.settle();
    expect(group.reads.get(1)?.map((read) => read.context)).toEqual([8]);
  });

  it("of a single-member group is confirmed immediately after the term's first commit", () => {
    const group = new Group([1], { disks: { 1: disk(1, [1, 1], 1) } });
    group.heldDisks.add(1);
    group.campaign(1);
    group.sync(1);
    expect(group.node(1)).toMatchObject({ role: "leader", commitIndex: 1 });
    group.readIndex(1, 7);
    expect(group.reads.get(1)).toEqual([]);
    group.sync(1);
    expect(group.reads.get(1)).toEqual([{ context: 7, index: 3 }]);
    group.readIndex(1, 8);
    expect(group.reads.get(1)?.at(-1)).toEqual({ context: 8, index: 3 });
  });
});

describe("a read on a follower", () => {
  it("is forwarded to the leader and confirmed with the follower's own context", () => {
    const group = groupWithLeader();
    // Both followers use 7 as the id (context) of their read, and each must still get its own response.
    group.readIndex(2, 7);
    group.readIndex(3, 7);
    expect(group.network.map((m) => [m.type, m.from, m.to])).toEqual([
      ["ReadIndex", 2, 1],
      ["ReadIndex", 3, 1],
    ]);
    group.settle();
    expect(group.reads.get(2)).toEqual([{ context: 7, index: 1 }]);
    expect(group.reads.get(3)).toEqual([{ context: 7, index: 1 }]);
    expect(group.reads.get(1)).toEqual([]);
  });

  it("is lost if no leader is known or the leader is dead", () => {
    const group = new Group([1, 2, 3]);
    group.readIndex(2, 7);
    expect(group.network).toEqual([]);
    const other = groupWithLeader();
    other.crash(1);
    other.readIndex(2, 7);
    other.settle();
    expect(other.reads.get(2)).toEqual([]);
  });
});

describe("lease-based reads", () => {
  it("are confirmed immediately, without messages", () => {
    const group = groupWithLeader(3, { readOnlyOption: "lease-based" });
    group.readIndex(1, 7);
    expect(group.reads.get(1)).toEqual([{ context: 7, index: 1 }]);
    expect(group.network).toEqual([]);
    group.readIndex(2, 8);
    group.settle();
    expect(group.reads.get(2)).toEqual([{ context: 8, index: 1 }]);
  });

  it("are served by an isolated leader only until its quorum check fails", () => {
    const group = groupWithLeader(3, { readOnlyOption: "lease-based" });
    group.isolate(1);
    group.readIndex(1, 7);
    expect(group.reads.get(1)).toEqual([{ context: 7, index: 1 }]);
    group.tick(1, 20);
    group.readIndex(1, 8);
    expect(group.reads.get(1)).toHaveLength(1);
  });

  it("require CheckQuorum", () => {
    const config = { ...ETCD_RAFT_DEFAULTS, readOnlyOption: "lease-based", checkQuorum: false } as const;
    expect(() => RaftNode.start({ ...config, id: 1, voters: [1], sampleElectionTicks: () => 10 })).toThrow(
      /check-quorum/,
    );
  });

  it("prevent a follower from forgetting its leader", () => {
    const group = groupWithLeader(3, { readOnlyOption: "lease-based" });
    group.forgetLeader(2);
    expect(group.node(2).leader).toBe(1);
  });
});
