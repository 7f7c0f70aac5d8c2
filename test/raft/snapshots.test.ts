/**
 * Tests log compaction (Raft paper §7): taking, sending and installing snapshots, and restarting from them.
 */
import { describe, expect, it } from "vitest";
import type { Message } from "../../src/raft/messages.ts";
import { Group, type GroupOptions } from "./group.ts";

/**
 * Returns a group led by member 1, in which every member has applied `count` entries. The first of them is
 * the empty entry that a new leader appends.
 */
function groupWithLeader(count = 6, options: GroupOptions = {}): Group {
  const group = new Group([1, 2, 3], options);
  group.campaign(1);
  group.settle();
  for (let data = 2; data <= count; data++) group.propose(1, data);
  group.settle();
  group.tick(1);
  group.settle();
  return group;
}

/** Returns a group in which member 3 has missed entries 4 to 6 and the leader has compacted its whole log. */
function behindCompacted(): Group {
  const group = groupWithLeader(3);
  group.isolate(3);
  group.propose(1, 4, 5, 6);
  group.settle();
  group.takeSnapshot(1);
  group.heal();
  return group;
}

describe("a compacted log (§7)", () => {
  it("starts after the compacted entries, keeps their last term, and accepts new entries", () => {
    const group = groupWithLeader(6);
    group.takeSnapshot(1, 5, 3);
    const { log, snapshot } = group.node(1);
    expect(snapshot).toMatchObject({ index: 5, term: 1, configuration: { voters: [1, 2, 3] } });
    expect([log.firstIndex, log.lastIndex, log.termAt(3), log.termAt(2)]).toEqual([4, 6, 1, -1]);
    expect(() => log.entry(3)).toThrow(/no entry 3/);
    group.propose(1, 7);
    group.settle();
    expect(group.applied.get(3)).toEqual([0, 2, 3, 4, 5, 6, 7]);
  });

  it("can be empty, and votes then compare against the last compacted entry", () => {
    const group = groupWithLeader(6);
    for (const id of [1, 2, 3]) group.takeSnapshot(id);
    expect(group.terms(2)).toBe("");
    group.crash(1);
    const request = { from: 3, to: 2, term: 2, lastLogTerm: 1, isTransfer: true };
    group.deliver({ type: "RequestVote", ...request, lastLogIndex: 5 });
    group.deliver({ type: "RequestVote", ...request, lastLogIndex: 6 });
    expect(group.takeMessages("RequestVoteResponse").map((m) => m.voteGranted)).toEqual([false, true]);
  });

  it("cannot be compacted beyond its snapshot, and a snapshot cannot be beyond the applied index", () => {
    const group = groupWithLeader(4);
    expect(() => group.takeSnapshot(1, 5)).toThrow(/no snapshot at 5/);
    expect(() => group.takeSnapshot(1, 3, 4)).toThrow(/compaction through 4/);
    group.takeSnapshot(1, 3);
    expect(() => group.takeSnapshot(1, 3)).toThrow(/no snapshot at 3/);
  });

  it("still lets a follower catch up from the retained entries", () => {
    const group = groupWithLeader(3);
    group.isolate(3);
    group.propose(1, 4, 5, 6);
    group.settle();
    group.takeSnapshot(1, 6, 3);
    group.heal();
    group.tick(1);
    group.settle();
    expect(group.applied.get(3)).toEqual([0, 2, 3, 4, 5, 6]);
    expect(group.node(3).snapshot).toBeUndefined();
  });
});

describe("a follower behind the compacted log", () => {
  it("installs the leader's snapshot and continues replicating from there", () => {
    const group = behindCompacted();
    group.tick(1);
    group.settle();
    expect(group.node(3).snapshot).toEqual(group.node(1).snapshot);
    expect(group.node(3).log.firstIndex).toBe(7);
    expect(group.applied.get(3)).toEqual([0, 2, 3, 4, 5, 6]);
    expect(group.node(1).progress(3)).toMatchObject({ state: "replicate", matchIndex: 6 });
    group.propose(1, 7);
    group.settle();
    expect(group.applied.get(3)).toEqual([0, 2, 3, 4, 5, 6, 7]);
  });

  it("is sent no entries while the snapshot is in flight", () => {
    const group = behindCompacted();
    group.tick(1);
    while (!group.network.some((m) => m.type === "InstallSnapshot"))
      group.deliver(group.network.shift() ?? expect.fail("no snapshot"));
    const [snapshot] = group.takeMessages("InstallSnapshot");
    expect(group.node(1).progress(3)).toMatchObject({ state: "snapshot", isPaused: true, nextIndex: 7 });
    group.propose(1, 7);
    group.tick(1);
    group.settle();
    expect(group.node(3).log.lastIndex).toBe(3);
    group.deliver(snapshot ?? expect.fail());
    group.settle();
    group.tick(1);
    group.settle();
    expect(group.applied.get(3)).toEqual([0, 2, 3, 4, 5, 6, 7]);
  });

  it("acknowledges the snapshot only once it is durable", () => {
    const group = behindCompacted();
    group.heldDisks.add(3);
    group.tick(1);
    group.settle();
    expect(group.node(3).log).toMatchObject({ lastIndex: 6, stableIndex: 3 });
    expect(group.node(1).progress(3)?.matchIndex).toBe(3);
    group.sync(3);
    group.settle();
    group.tick(1);
    group.settle();
    expect(group.node(1).progress(3)?.matchIndex).toBe(6);
  });

  it("loses a snapshot that was not synced when it crashed", () => {
    const group = behindCompacted();
    group.heldDisks.add(3);
    group.tick(1);
    group.settle();
    group.crash(3);
    group.restart(3);
    expect(group.node(3).log).toMatchObject({ firstIndex: 1, lastIndex: 3 });
    group.tick(1);
    group.settle();
    group.tick(1);
    group.settle();
    expect(group.applied.get(3)).toEqual([0, 2, 3, 4, 5, 6]);
  });

  it("is sent no snapshot while it is inactive", () => {
    const group = groupWithLeader(3);
    group.crash(3);
    group.propose(1, 4);
    group.settle();
    group.takeSnapshot(1);
    // Tick past one election timeout, so that the leader's quorum check marks member 3 as inactive. Reporting
    // member 3 as unreachable then makes the leader probe its log again.
    for (let i = 0; i < 11; i++) {
      group.tick(1);
      group.settle();
    }
    group.reportUnreachable(1, 3);
    group.propose(1, 5);
    expect(group.takeMessages("InstallSnapshot")).toEqual([]);
  });
});

describe("a snapshot report from the transport", () => {
  /** Returns a group in which the leader has sent member 3 a snapshot that has not been delivered. */
  function snapshotInFlight(): { group: Group; snapshot: Message } {
    const group = behindCompacted();
    group.tick(1);
    while (!group.network.some((m) => m.type === "InstallSnapshot"))
      group.deliver(group.network.shift() ?? expect.fail("no snapshot"));
    const snapshot = group.takeMessages("InstallSnapshot")[0] ?? expect.fail();
    group.settle();
    return { group, snapshot };
  }

  it("of success makes the leader probe after the snapshot at the next heartbeat response", () => {
    const { group } = snapshotInFlight();
    group.reportSnapshot(1, 3, true);
    expect(group.node(1).progress(3)).toMatchObject({ state: "probe", nextIndex: 7, isPaused: true });
  });

  it("of failure makes the leader probe from its previous position and send another snapshot", () => {
    const { group } = snapshotInFlight();
    group.reportSnapshot(1, 3, false);
    expect(group.node(1).progress(3)).toMatchObject({ state: "probe", nextIndex: 4, isPaused: true });
    group.tick(1);
    group.settle();
    expect(group.applied.get(3)).toEqual([0, 2, 3, 4, 5, 6]);
  });

  it("is ignored if no snapshot is in flight", () => {
    const group = groupWithLeader();
    group.reportSnapshot(1, 3, true);
    expect(group.node(1).progress(3)).toMatchObject({ state: "replicate", isPaused: false });
  });

  it("is not needed if the follower acknowledges a snapshot from which the log can continue", () => {
    const { group, snapshot } = snapshotInFlight();
    group.propose(1, 7);
    group.settle();
    // The leader's log starts right after the snapshot, so replication can continue as soon as member 3
    // acknowledges the snapshot.
    group.deliver(snapshot);
    group.settle();
    expect(group.node(1).progress(3)).toMatchObject({ state: "replicate", matchIndex: 7 });
  });
});

describe("a received snapshot", () => {
  it("below the commit index is ignored and acknowledged with the commit index", () => {
    const group = groupWithLeader(6);
    group.takeSnapshot(1, 4, 2);
    const { snapshot } = group.node(1);
    group.deliver({
      type: "InstallSnapshot",
      from: 1,
      to: 2,
      term: 1,
      snapshot: snapshot ?? expect.fail(),
    });
    expect(group.node(2).log).toMatchObject({ firstIndex: 1, lastIndex: 6 });
    expect(group.takeMessages("AppendEntriesResponse")).toMatchObject([{ success: true, index: 6 }]);
  });

  it("only advances the commit index if the log already contains its last entry", () => {
    const group = groupWithLeader(2);
    group.propose(1, 3);
    const appends = group.takeMessages("AppendEntries");
    for (const append of appends) group.deliver(append);
    const responses = group.takeMessages("AppendEntriesResponse");
    for (const response of responses) group.deliver(response);
    group.network.length = 0;
    expect(group.node(3)).toMatchObject({ commitIndex: 2, log: { lastIndex: 3 } });
    group.takeSnapshot(1);
    const snapshot = group.node(1).snapshot ?? expect.fail();
    group.deliver({ type: "InstallSnapshot", from: 1, to: 3, term: 1, snapshot });
    expect(group.node(3)).toMatchObject({ commitIndex: 3, log: { firstIndex: 1 }, snapshot: undefined });
    expect(group.applied.get(3)).toEqual([0, 2, 3]);
  });

  it("replaces a divergent log completely", () => {
    const group = groupWithLeader(3);
    // Member 3 briefly leads term 2 and appends entries that no other member receives.
    group.forgetLeader(2);
    group.campaign(3);
    while (group.node(3).role !== "leader") group.deliver(group.network.shift() ?? expect.fail());
    group.isolate(3);
    group.propose(3, 91, 92, 93, 94);
    group.settle();
    expect(group.node(3).log.lastIndex).toBe(8);
    group.tick(1, 12);
    group.settle();
    expect(group.leader).toBe(3);
    for (let i = 0; i < 25; i++) {
      for (const id of [1, 2]) group.tick(id);
      group.settle();
    }
    const leader = [1, 2].find((id) => group.node(id).role === "leader") ?? expect.fail("no leader");
    group.propose(leader, 4, 5);
    group.settle();
    group.takeSnapshot(leader);
    group.tick(3, 25);
    group.heal();
    for (let i = 0; i < 3; i++) {
      group.tick(leader);
      group.settle();
    }
    expect(group.node(3).log.firstIndex).toBe(group.node(leader).log.firstIndex);
    expect(group.applied.get(3)).toEqual(group.applied.get(leader));
  });
});

describe("a member that restarts with a snapshot", () => {
  it("starts its log after the snapshot and applies only later entries", () => {
    const group = groupWithLeader(6);
    group.takeSnapshot(2, 4, 2);
    expect(group.node(2).log.firstIndex).toBe(3);
    group.crash(2);
    group.restart(2);
    expect(group.node(2).log).toMatchObject({ firstIndex: 5, lastIndex: 6 });
    expect(group.node(2).snapshot?.index).toBe(4);
    group.tick(1);
    group.settle();
    expect(group.applied.get(2)).toEqual([0, 2, 3, 4, 5, 6]);
  });

  it("has its previous log if the snapshot was not synced", () => {
    const group = groupWithLeader(6);
    group.heldDisks.add(2);
    group.takeSnapshot(2, 4);
    group.crash(2);
    group.restart(2);
    expect(group.node(2).log).toMatchObject({ firstIndex: 1, lastIndex: 6 });
    expect(group.node(2).snapshot).toBeUndefined();
  });

  it("keeps the entries written after the snapshot", () => {
    const group = groupWithLeader(6);
    group.takeSnapshot(2);
    group.propose(1, 7, 8);
    group.settle();
    group.crash(2);
    group.restart(2);
    expect(group.node(2).log).toMatchObject({ firstIndex: 7, lastIndex: 8 });
    group.tick(1);
    group.settle();
    expect(group.applied.get(2)).toEqual([0, 2, 3, 4, 5, 6, 7, 8]);
  });

  it("can be elected when all members have only snapshots", () => {
    const group = groupWithLeader(6);
    for (const id of [1, 2, 3]) group.takeSnapshot(id);
    for (const id of [1, 2, 3]) group.crash(id);
    for (const id of [1, 2, 3]) group.restart(id);
    group.campaign(2);
    group.settle();
    group.propose(2, 7);
    group.settle();
    expect(group.applied.get(3)).toEqual([0, 2, 3, 4, 5, 6, 0, 7]);
  });
});
