/**
 * Tests the Raft paper's statements about elections and terms. See replication.test.ts for log replication.
 */
import { describe, expect, it } from "vitest";
import { RandomStreams } from "../../src/engine/random.ts";
import type { Message } from "../../src/raft/messages.ts";
import type { Role } from "../../src/raft/state.ts";
import { disk, Group, type GroupOptions } from "./group.ts";

/** Raft as in the paper, without PreVote and CheckQuorum. */
const PLAIN: GroupOptions = { preVote: false, checkQuorum: false };

/** Returns a group in which member 1 has the given role and no message is in flight. */
function groupWithRole(role: Role): Group {
  const group = new Group([1, 2, 3], PLAIN);
  if (role !== "follower") group.campaign(1);
  if (role === "leader") group.settle();
  group.network.length = 0;
  expect(group.node(1).role).toBe(role);
  return group;
}

const ROLES: readonly Role[] = ["follower", "candidate", "leader"];

function append(to: number, term: number, from = 2): Message {
  return {
    type: "AppendEntries",
    from,
    to,
    term,
    prevLogIndex: 0,
    prevLogTerm: 0,
    entries: [],
    leaderCommit: 0,
  };
}

function requestVote(from: number, term: number, lastLogTerm = 0, lastLogIndex = 0): Message {
  return { type: "RequestVote", from, to: 1, term, lastLogIndex, lastLogTerm, isTransfer: false };
}

function vote(from: number, term: number, voteGranted: boolean): Message {
  return { type: "RequestVoteResponse", from, to: 1, term, voteGranted };
}

describe("terms (§5.1)", () => {
  it.each(ROLES)("a %s that sees a newer term adopts it and becomes a follower", (role) => {
    const group = groupWithRole(role);
    group.deliver(append(1, 7));
    expect(group.node(1)).toMatchObject({ term: 7, role: "follower", leader: 2 });
  });

  it.each(ROLES)("a %s ignores a message of an older term", (role) => {
    const group = groupWithRole(role);
    group.deliver(append(1, 7));
    const before = group.node(1).electionElapsed;
    group.tick(1, 3);
    group.deliver(append(1, 6, 3));
    expect(group.node(1)).toMatchObject({ term: 7, leader: 2, electionElapsed: before + 3 });
    expect(group.takeMessages("AppendEntriesResponse").filter((m) => m.to === 3)).toEqual([]);
  });
});

describe("elections (§5.2)", () => {
  it("a server starts as a follower that knows no leader", () => {
    const group = new Group([1, 2, 3], PLAIN);
    expect(group.node(1)).toMatchObject({ role: "follower", term: 0, leader: 0, votedFor: 0 });
  });

  it.each([1, 2, 4])("a leader sends heartbeats to all followers every %d ticks", (heartbeatTicks) => {
    const group = new Group([1, 2, 3], { ...PLAIN, heartbeatTicks });
    group.campaign(1);
    group.settle();
    group.tick(1, heartbeatTicks - 1);
    expect(group.network).toEqual([]);
    group.tick(1);
    expect(group.takeMessages("Heartbeat").map((m) => m.to)).toEqual([2, 3]);
  });

  it.each(["follower", "candidate"] as const)(
    "a %s whose election timeout expires votes for itself in the next term and requests votes",
    (role) => {
      const group = groupWithRole(role);
      const { term, randomizedElectionTicks } = group.node(1);
      group.tick(1, randomizedElectionTicks - 1);
      expect(group.network).toEqual([]);
      group.tick(1);
      expect(group.node(1)).toMatchObject({ role: "candidate", term: term + 1, votedFor: 1 });
      expect(group.takeMessages("RequestVote").map((m) => [m.to, m.term])).toEqual([
        [2, term + 1],
        [3, term + 1],
      ]);
    },
  );

  // Columns: group size, other voters that grant, other voters that reject, resulting role.
  it.each<[number, number[], number[], Role]>([
    [1, [], [], "leader"],
    [3, [2, 3], [], "leader"],
    [3, [2], [], "leader"],
    [5, [2, 3, 4, 5], [], "leader"],
    [5, [2, 3, 4], [], "leader"],
    [5, [2, 3], [], "leader"],
    [3, [], [2, 3], "follower"],
    [5, [], [2, 3, 4, 5], "follower"],
    [5, [2], [3, 4, 5], "follower"],
    [3, [], [], "candidate"],
    [5, [2], [], "candidate"],
    [5, [2], [3, 4], "candidate"],
    [4, [2], [], "candidate"],
    [4, [2, 3], [], "leader"],
    [4, [2], [3, 4], "follower"],
  ])(
    "among %d voters, grants from %j and rejections from %j make a candidate a %s",
    (size, granting, rejecting, role) => {
      const group = new Group(
        Array.from({ length: size }, (_, i) => i + 1),
        PLAIN,
      );
      group.campaign(1);
      for (const from of granting) group.deliver(vote(from, 1, true));
      for (const from of rejecting) group.deliver(vote(from, 1, false));
      expect(group.node(1)).toMatchObject({ role, term: 1 });
    },
  );

  it("a duplicate vote counts once", () => {
    const group = new Group([1, 2, 3, 4, 5], PLAIN);
    group.campaign(1);
    group.deliver(vote(2, 1, true));
    group.deliver(vote(2, 1, true));
    expect(group.node(1).role).toBe("candidate");
  });

  it.each<[number, number, boolean]>([
    [0, 2, true],
    [0, 3, true],
    [2, 2, true],
    [3, 3, true],
    [2, 3, false],
    [3, 2, false],
  ])(
    "a follower that has voted for %d in this term grants its vote to %d: %s",
    (votedFor, candidate, voteGranted) => {
      const group = new Group([1, 2, 3], { ...PLAIN, disks: { 1: disk(1, [], 0, votedFor) } });
      group.deliver(requestVote(candidate, 1));
      expect(group.takeMessages("RequestVoteResponse")).toMatchObject([
        { to: candidate, term: 1, voteGranted },
      ]);
    },
  );

  it.each([1, 2])("a candidate in term 1 follows a leader of term %d", (term) => {
    const group = groupWithRole("candidate");
    group.deliver(append(1, term));
    expect(group.node(1)).toMatchObject({ role: "follower", leader: 2, term });
  });

  it("vote requests and votes are sent only after the vote is durable (figure 2)", () => {
    const group = new Group([1, 2, 3], PLAIN);
    group.heldDisks.add(1).add(2);
    group.campaign(1);
    expect(group.network).toEqual([]);
    group.sync(1);
    const [toTwo] = group.takeMessages("RequestVote");
    group.deliver(toTwo as Message);
    expect(group.network).toEqual([]);
    group.sync(2);
    expect(group.takeMessages("RequestVoteResponse")).toMatchObject([{ from: 2, voteGranted: true }]);
  });

  it("a single member becomes leader and commits only as its fsyncs complete", () => {
    const group = new Group([1]);
    group.heldDisks.add(1);
    group.campaign(1);
    expect(group.node(1)).toMatchObject({ role: "candidate", term: 1 });
    // The campaign makes two disk writes, first the new term and then the vote. Complete only the first.
    group.persisted(1, 1);
    expect(group.node(1)).toMatchObject({ role: "candidate", durableTerm: 1, durableVotedFor: 0 });
    group.sync(1);
    expect(group.node(1)).toMatchObject({ role: "leader", term: 1, commitIndex: 0 });
    group.sync(1);
    expect(group.node(1).commitIndex).toBe(1);
  });

  it("a vote that was never durable, and so never sent, may be cast again after a crash", () => {
    const group = new Group([1, 2, 3], PLAIN);
    group.heldDisks.add(1);
    group.deliver(requestVote(2, 1));
    group.crash(1);
    group.restart(1);
    group.deliver(requestVote(3, 1));
    expect(group.takeMessages("RequestVoteResponse")).toMatchObject([{ to: 3, voteGranted: true }]);
  });

  it("a durable vote is still binding after a restart", () => {
    const group = new Group([1, 2, 3], PLAIN);
    group.deliver(requestVote(2, 1));
    group.crash(1);
    group.restart(1);
    group.deliver(requestVote(3, 1));
    expect(group.takeMessages("RequestVoteResponse")).toMatchObject([
      { to: 2, voteGranted: true },
      { to: 3, voteGranted: false },
    ]);
  });
});

describe("randomised timeouts (§5.2)", () => {
  const stream = new RandomStreams("raft-paper").counted("timeouts");
  const sampleElectionTicks = (id: number, term: number, nth: number) =>
    10 + Math.floor(stream.uniform(id * 1_000_000 + term, nth) * 10);

  it("are sampled for each election and cover all whole ticks from E to 2E-1", () => {
    const group = new Group([1, 2, 3], { ...PLAIN, sampleElectionTicks });
    const timeouts = new Set<number>();
    for (let election = 0; election < 200; election++) {
      timeouts.add(group.node(1).randomizedElectionTicks);
      group.tick(1, group.node(1).randomizedElectionTicks);
      expect(group.node(1).term).toBe(election + 1);
    }
    expect([...timeouts].sort((a, b) => a - b)).toEqual([10, 11, 12, 13, 14, 15, 16, 17, 18, 19]);
  });

  it("make two of five followers time out together in fewer than 30% of elections", () => {
    // Each of five followers picks one of ten timeouts at random. The shortest timeout is then shared by two
    // or more followers with a probability of 0.23.
    const rounds = 1000;
    let conflicts = 0;
    for (let round = 1; round <= rounds; round++) {
      const timeouts = [1, 2, 3, 4, 5].map((id) => sampleElectionTicks(id, round, 0)).sort((a, b) => a - b);
      if (timeouts[0] === timeouts[1]) conflicts += 1;
    }
    expect(conflicts / rounds).toBeLessThan(0.3);
    expect(conflicts / rounds).toBeGreaterThan(0.1);
  });

  it("are sampled at every role change except to pre-candidate", () => {
    const calls: string[] = [];
    const group = new Group([1, 2, 3], {
      sampleElectionTicks: (id, term, nth) => {
        if (id === 1) calls.push(`${term}/${nth}`);
        return 10;
      },
    });
    group.tick(1, 20);
    expect(group.node(1).role).toBe("pre-candidate");
    expect(calls).toEqual(["0/0"]);
    group.settle();
    expect(group.node(1).role).toBe("leader");
    expect(calls).toEqual(["0/0", "1/0", "1/1"]);
  });
});

describe("the election restriction (§5.4.1)", () => {
  it("a vote request carries the last entry's index and term", () => {
    const group = new Group([1, 2, 3], { ...PLAIN, disks: { 1: disk(2, [1, 2]) } });
    group.campaign(1);
    expect(group.takeMessages("RequestVote")).toMatchObject([
      { to: 2, term: 3, lastLogIndex: 2, lastLogTerm: 2 },
      { to: 3, term: 3, lastLogIndex: 2, lastLogTerm: 2 },
    ]);
  });

  // Columns: the terms in the voter's log, the term and index of the candidate's last entry, and whether the
  // vote is granted.
  it.each<[number[], number, number, boolean]>([
    [[1], 1, 1, true],
    [[1], 1, 2, true],
    [[1, 1], 1, 1, false],
    [[1], 2, 1, true],
    [[1], 2, 2, true],
    [[1, 1], 2, 1, true],
    [[2], 1, 1, false],
    [[2], 1, 2, false],
    [[2, 2], 1, 1, false],
  ])(
    "a voter with log terms %j grants its vote to a log that ends in term %d at index %d: %s",
    (terms, lastTerm, lastIndex, voteGranted) => {
      const group = new Group([1, 2, 3], { ...PLAIN, disks: { 1: disk(2, terms) } });
      group.deliver(requestVote(2, 3, lastTerm, lastIndex));
      expect(group.takeMessages("RequestVoteResponse")).toMatchObject([{ voteGranted, term: 3 }]);
    },
  );
});
