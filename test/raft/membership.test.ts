/**
 * Tests configuration changes (Raft paper §6; Ongaro's dissertation §4) and learners (dissertation §4.2.1) in
 * a running group.
 */
import { describe, expect, it } from "vitest";
import { describeConfiguration } from "../../src/raft/configuration.ts";
import {
  type ConfigurationChange,
  LEAVE_JOINT,
  type MemberChange,
  type MemberId,
} from "../../src/raft/state.ts";
import { Group, type GroupOptions } from "./group.ts";

function groupWithLeader(voters: readonly MemberId[] = [1, 2, 3], options: GroupOptions = {}): Group {
  const group = new Group(voters, options);
  group.campaign(1);
  group.settle();
  heartbeatRound(group);
  return group;
}

/** Ticks every leader once and delivers all resulting messages. */
function heartbeatRound(group: Group): void {
  for (const node of group.nodes) if (node.role === "leader") group.tick(node.id);
  group.settle();
}

function add(member: MemberId): MemberChange {
  return { type: "add-voter", member };
}

function addLearner(member: MemberId): MemberChange {
  return { type: "add-learner", member };
}

function remove(member: MemberId): MemberChange {
  return { type: "remove", member };
}

function change(...changes: MemberChange[]): ConfigurationChange {
  return { transition: "auto", changes };
}

function configurations(group: Group): string[] {
  return group.nodes.map((node) => describeConfiguration(node.configuration));
}

describe("one voter at a time (dissertation §4.1)", () => {
  it("a new member catches up from the start of the log and counts once its addition is committed", () => {
    const group = groupWithLeader();
    group.propose(1, 42);
    group.settle();
    group.add(4);
    group.proposeChange(1, change(add(4)), 77);
    group.settle();
    heartbeatRound(group);
    expect(configurations(group)).toEqual(Array(4).fill("1 2 3 4"));
    expect(group.applied.get(4)).toEqual([0, 42, 77]);
    // The quorum is now three of four.
    group.isolate(3);
    group.propose(1, 43);
    group.settle();
    expect(group.node(1).commitIndex).toBe(4);
    group.isolate(2);
    group.propose(1, 44);
    group.settle();
    expect(group.node(1).commitIndex).toBe(4);
  });

  it("a new member is probed immediately, without waiting for a heartbeat", () => {
    const group = groupWithLeader();
    group.add(4);
    group.proposeChange(1, change(add(4)));
    group.settle();
    expect(group.node(4).log.lastIndex).toBe(2);
  });

  it("a new member behind the compacted log learns the configuration from a snapshot", () => {
    const group = groupWithLeader();
    group.propose(1, 42);
    group.settle();
    group.takeSnapshot(1);
    group.add(4);
    group.proposeChange(1, change(add(4)), 77);
    group.settle();
    heartbeatRound(group);
    expect(group.applied.get(4)).toEqual([0, 42, 77]);
    expect(group.node(4).voters).toEqual([1, 2, 3, 4]);
  });

  it("a change takes effect when it is committed, not when it is appended", () => {
    const group = groupWithLeader();
    group.isolate(2);
    group.isolate(3);
    group.proposeChange(1, change(remove(3)));
    group.settle();
    expect(group.node(1).voters).toEqual([1, 2, 3]);
    group.heal();
    heartbeatRound(group);
    expect(group.node(1).voters).toEqual([1, 2]);
  });

  it("a second change is replaced by an empty entry while the first is pending", () => {
    const group = groupWithLeader();
    group.proposeChange(1, change(remove(3)), 77);
    group.proposeChange(1, change(remove(2)), 78);
    group.settle();
    expect(group.applied.get(1)).toEqual([0, 77, 0]);
    expect(group.node(1).voters).toEqual([1, 2]);
    group.proposeChange(1, change(remove(2)), 79);
    group.settle();
    expect(group.node(1).voters).toEqual([1]);
  });

  it("a new leader accepts no change until the entries of earlier terms are committed", () => {
    const group = groupWithLeader();
    group.propose(1, 42);
    group.network.length = 0;
    group.campaign(1);
    group.transferLeadership(1, 2);
    heartbeatRound(group);
    const leader = group.leader ?? expect.fail();
    expect(leader).toBe(2);
    group.isolate(2);
    group.propose(2, 43);
    group.settle();
    // The leader above had already committed the empty entry of its term. The second group tests a new leader
    // that still has uncommitted entries, which must not accept a configuration change yet.
    const other = groupWithLeader();
    other.isolate(2);
    other.propose(1, 42);
    for (const append of other.takeMessages("AppendEntries")) other.deliver(append);
    other.network.length = 0;
    other.isolate(1);
    other.heal();
    other.isolate(1);
    other.forgetLeader(2);
    other.forgetLeader(3);
    other.campaign(3);
    while (other.node(3).role !== "leader") other.deliver(other.network.shift() ?? expect.fail());
    other.proposeChange(3, change(remove(1)), 77);
    other.settle();
    expect(other.node(3).voters).toEqual([1, 2, 3]);
    expect(other.applied.get(3)).toEqual([0, 42, 0, 0]);
  });

  it("a change that would leave no voter is rejected", () => {
    const group = groupWithLeader([1]);
    group.proposeChange(1, change(remove(1)), 77);
    expect(group.applied.get(1)).toEqual([0, 0]);
    expect(group.node(1).voters).toEqual([1]);
  });

  it("a follower forwards a change to the leader, or drops it if there is none", () => {
    const group = groupWithLeader();
    group.proposeChange(2, change(remove(3)), 77);
    group.settle();
    expect(group.node(1).voters).toEqual([1, 2]);
    const leaderless = new Group([1, 2, 3]);
    leaderless.proposeChange(2, change(remove(3)), 77);
    expect(leaderless.dropped).toEqual([77]);
  });

  it("removing a member can commit entries that were waiting for it", () => {
    const group = groupWithLeader([1, 2, 3, 4]);
    group.isolate(4);
    group.proposeChange(1, change(remove(4)), 77);
    // The change reaches members 2 and 3, but the next entry reaches only member 2.
    for (const append of group.takeMessages("AppendEntries").filter((m) => m.to !== 4)) group.deliver(append);
    group.propose(1, 42);
    const toTwo = group.takeMessages("AppendEntries").filter((m) => m.to === 2);
    for (const append of toTwo) group.deliver(append);
    const responses = group.takeMessages("AppendEntriesResponse").sort((a, b) => b.index - a.index);
    for (const response of responses) group.deliver(response);
    expect(group.node(1)).toMatchObject({ commitIndex: 3, voters: [1, 2, 3] });
  });
});

describe("a leader that is removed", () => {
  it("keeps leading without counting towards the quorum, drops proposals, and can transfer leadership", () => {
    const group = groupWithLeader();
    group.proposeChange(1, change(remove(1)));
    group.settle();
    expect(group.node(1)).toMatchObject({ role: "leader", voters: [2, 3] });
    group.propose(1, 42);
    expect(group.dropped).toEqual([42]);
    heartbeatRound(group);
    expect(group.node(2).voters).toEqual([2, 3]);
    group.transferLeadership(1, 2);
    group.settle();
    expect(group.leader).toBe(2);
    // The removed member 1 receives no more messages, and it must not campaign when its election timeout
    // expires.
    for (let i = 0; i < 40; i++) {
      group.tick(1);
      heartbeatRound(group);
    }
    expect(group.node(1).role).not.toBe("candidate");
    expect(group.leader).toBe(2);
  });

  it("does not count itself for the entries that it still commits", () => {
    const group = groupWithLeader([1, 2, 3, 4]);
    group.isolate(4);
    group.proposeChange(1, change(remove(1)), 77);
    group.propose(1, 42);
    group.settle();
    // Members 2 and 3 are a majority of the remaining voters 2, 3 and 4, so the entry is committed without
    // the leader's own copy.
    expect(group.node(1)).toMatchObject({ commitIndex: 3, voters: [2, 3, 4] });
  });

  it("steps down immediately with stepDownOnRemoval", () => {
    const group = groupWithLeader([1, 2, 3], { stepDownOnRemoval: true });
    group.proposeChange(1, change(remove(1)));
    group.settle();
    expect(group.node(1)).toMatchObject({ role: "follower", leader: 0 });
  });

  it("also steps down when it is only demoted to learner", () => {
    const group = groupWithLeader([1, 2, 3], { stepDownOnRemoval: true });
    group.proposeChange(1, change(addLearner(1)));
    group.settle();
    expect(group.node(1)).toMatchObject({ role: "follower" });
    group.tick(1, 40);
    expect(group.node(1).role).toBe("follower");
  });
});

describe("joint consensus (§6)", () => {
  it("replaces two voters at once, and the leader leaves it automatically", () => {
    const group = groupWithLeader();
    group.add(4);
    group.add(5);
    group.proposeChange(1, change(add(4), add(5), remove(2), remove(3)));
    group.settle();
    expect(describeConfiguration(group.node(1).configuration)).toBe("1 4 5");
    group.propose(1, 42);
    group.settle();
    expect(group.applied.get(4)?.at(-1)).toBe(42);
  });

  it("needs both majorities to commit", () => {
    const group = groupWithLeader();
    group.add(4);
    group.add(5);
    group.proposeChange(1, { transition: "explicit", changes: [add(4), add(5), remove(2), remove(3)] });
    group.settle();
    heartbeatRound(group);
    expect(describeConfiguration(group.node(1).configuration)).toBe("1 4 5 with 1 2 3");
    const { commitIndex } = group.node(1);
    // Without members 2 and 3, only the new voters (1, 4, 5) have a majority, so the entry must not be
    // committed.
    group.isolate(2);
    group.isolate(3);
    group.propose(1, 42);
    group.settle();
    expect(group.node(1).commitIndex).toBe(commitIndex);
    group.heal();
    heartbeatRound(group);
    expect(group.node(1).commitIndex).toBe(commitIndex + 1);
    // Without members 4 and 5, only the old voters (1, 2, 3) have a majority, so the entry must not be
    // committed.
    group.isolate(4);
    group.isolate(5);
    group.propose(1, 43);
    group.settle();
    expect(group.node(1).commitIndex).toBe(commitIndex + 1);
    group.heal();
    heartbeatRound(group);
    expect(group.node(1).commitIndex).toBe(commitIndex + 2);
  });

  it("needs both majorities to elect a leader", () => {
    const group = groupWithLeader();
    group.add(4);
    group.add(5);
    group.proposeChange(1, { transition: "explicit", changes: [add(4), add(5), remove(2), remove(3)] });
    group.settle();
    heartbeatRound(group);
    group.crash(1);
    group.isolate(2);
    for (const id of [2, 3, 4, 5]) group.forgetLeader(id);
    group.campaign(4);
    group.settle();
    // Members 4 and 5 are a majority of the new voters (1, 4, 5), but member 3 alone is not a majority of the
    // old voters (1, 2, 3).
    expect(group.leader).toBeUndefined();
    group.heal();
    group.campaign(4);
    group.settle();
    expect(group.leader).toBe(4);
  });

  it("with an explicit transition lasts until it is left, and rejects other changes meanwhile", () => {
    const group = groupWithLeader();
    group.proposeChange(1, { transition: "explicit", changes: [remove(3)] });
    group.settle();
    group.proposeChange(1, change(remove(2)));
    group.settle();
    expect(describeConfiguration(group.node(1).configuration)).toBe("1 2 with 1 2 3");
    group.proposeChange(1, LEAVE_JOINT);
    group.settle();
    expect(describeConfiguration(group.node(1).configuration)).toBe("1 2");
    group.proposeChange(1, LEAVE_JOINT, 77);
    group.settle();
    expect(group.applied.get(1)?.at(-1)).toBe(0);
  });

  it("is left by the next leader if the one that entered it crashes", () => {
    const group = groupWithLeader();
    group.proposeChange(1, { transition: "implicit", changes: [addLearner(4)] });
    // The followers append the change, and the leader crashes before it receives their acknowledgements.
    for (const append of group.takeMessages("AppendEntries")) group.deliver(append);
    group.crash(1);
    group.network.length = 0;
    for (const id of [2, 3]) group.forgetLeader(id);
    group.campaign(2);
    while (group.node(2).votersOutgoing.length === 0)
      group.deliver(group.network.shift() ?? expect.fail("never joint"));
    expect(describeConfiguration(group.node(2).configuration)).toBe(
      "1 2 3 with 1 2 3 (auto-leave); learners 4",
    );
    group.settle();
    heartbeatRound(group);
    expect(configurations(group)).toEqual(Array(2).fill("1 2 3; learners 4"));
  });

  it("is restored after a restart, from the log or from a snapshot", () => {
    const group = groupWithLeader();
    group.proposeChange(1, { transition: "explicit", changes: [addLearner(3)] });
    group.settle();
    heartbeatRound(group);
    const joint = group.node(2).configuration;
    expect(describeConfiguration(joint)).toBe("1 2 with 1 2 3; learners next 3");
    group.takeSnapshot(2);
    for (const id of [2, 3]) {
      group.propose(1, id);
      group.settle();
      group.crash(id);
      group.restart(id);
      expect(group.node(id).configuration).toEqual(joint);
    }
  });
});

describe("a leadership transfer", () => {
  it("is aborted if its target is removed", () => {
    const group = groupWithLeader();
    group.proposeChange(1, change(remove(3)));
    group.isolate(3);
    const held = group.takeMessages("AppendEntries");
    group.transferLeadership(1, 3);
    expect(group.node(1).leadTransferee).toBe(3);
    for (const append of held.filter((m) => m.to === 2)) group.deliver(append);
    group.settle();
    expect(group.node(1)).toMatchObject({ leadTransferee: 0, voters: [1, 2], role: "leader" });
  });

  it("to a learner is not started", () => {
    const group = groupWithLeader([1, 2, 3], { learners: [4] });
    group.transferLeadership(1, 4);
    expect(group.node(1).leadTransferee).toBe(0);
  });
});

describe("learners (dissertation §4.2.1)", () => {
  /** Returns a group with voters 1, 2 and 3 and learner 4. */
  function withLearner(): Group {
    const group = new Group([1, 2, 3], { learners: [4] });
    group.add(4);
    group.campaign(1);
    group.settle();
    heartbeatRound(group);
    return group;
  }

  it("receive the log and apply it", () => {
    const group = withLearner();
    group.propose(1, 42);
    group.settle();
    expect(group.applied.get(4)).toEqual([0, 42]);
  });

  it("count neither towards a commit nor in the quorum check", () => {
    const group = withLearner();
    group.isolate(2);
    group.isolate(3);
    group.propose(1, 42);
    group.settle();
    expect(group.node(1).commitIndex).toBe(1);
    for (let i = 0; i < 20; i++) heartbeatRound(group);
    expect(group.node(1).role).toBe("follower");
  });

  it("never campaign, whether on a timeout, on request or on TimeoutNow", () => {
    const group = withLearner();
    group.crash(1);
    group.tick(4, 60);
    group.campaign(4);
    group.deliver({ type: "TimeoutNow", from: 1, to: 4, term: 1 });
    expect(group.node(4)).toMatchObject({ role: "follower", term: 1 });
    expect(group.network).toEqual([]);
  });

  it("are not sent vote requests, but respond to one because they may have been promoted", () => {
    const group = withLearner();
    group.crash(1);
    group.forgetLeader(2);
    group.campaign(2);
    expect(group.takeMessages("PreVote").map((m) => m.to)).toEqual([1, 3]);
    group.deliver({
      type: "RequestVote",
      from: 2,
      to: 4,
      term: 2,
      lastLogIndex: 1,
      lastLogTerm: 1,
      isTransfer: true,
    });
    expect(group.takeMessages("RequestVoteResponse")).toMatchObject([{ from: 4, voteGranted: true }]);
  });

  it("can be promoted and then act as voters", () => {
    const group = withLearner();
    group.proposeChange(1, change(add(4)));
    group.settle();
    heartbeatRound(group);
    expect(configurations(group)).toEqual(Array(4).fill("1 2 3 4"));
    group.crash(1);
    group.tick(4, 14);
    for (const id of [2, 3]) group.forgetLeader(id);
    group.settle();
    expect(group.node(4).role).toBe("leader");
  });

  it("read through the leader", () => {
    const group = withLearner();
    group.readIndex(4, 7);
    group.settle();
    expect(group.reads.get(4)).toEqual([{ context: 7, index: 1 }]);
  });

  it("do not count towards confirming a read", () => {
    const group = withLearner();
    group.isolate(2);
    group.isolate(3);
    group.readIndex(1, 7);
    group.settle();
    expect(group.reads.get(1)).toEqual([]);
  });

  it("do not delay the reads of a single voter", () => {
    const group = new Group([1], { learners: [2] });
    group.campaign(1);
    group.propose(1, 42);
    group.readIndex(1, 7);
    expect(group.reads.get(1)).toEqual([{ context: 7, index: 2 }]);
  });
});

it("with checksConfigurationChanges off, the leader appends any change that its host proposes", () => {
  const group = groupWithLeader([1], { checksConfigurationChanges: false });
  group.heldDisks.add(1);
  // The second change leaves a joint configuration. It is invalid when it is proposed, because the first
  // change, which enters the joint configuration, has not been applied yet.
  group.proposeChange(1, { transition: "explicit", changes: [addLearner(2), addLearner(3)] });
  group.proposeChange(1, LEAVE_JOINT);
  group.sync(1);
  group.settle();
  expect(describeConfiguration(group.node(1).configuration)).toBe("1; learners 2 3");
});

it("entries are saved with their commit index, so a restarted member does not use an obsolete configuration", () => {
  const group = groupWithLeader();
  group.add(4);
  group.add(5);
  group.proposeChange(1, change(add(4)));
  group.settle();
  group.proposeChange(1, change(add(5)));
  group.settle();
  // Member 3 has saved both configuration changes. It saved the second together with a commit index that
  // covers the first, so after a restart it must know at least the first change.
  expect(group.node(3).log.lastIndex).toBe(3);
  group.crash(3);
  group.restart(3);
  expect(group.node(3).voters.length).toBeGreaterThanOrEqual(4);
});
