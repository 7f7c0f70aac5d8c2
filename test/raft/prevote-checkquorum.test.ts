/**
 * Tests PreVote and CheckQuorum with the leader lease, as in etcd 3.5. See §9.6, §6.2 and §4.2.3 of Ongaro's
 * dissertation.
 */
import { describe, expect, it } from "vitest";
import type { Message } from "../../src/raft/messages.ts";
import { disk, Group, type GroupOptions } from "./group.ts";

const E = 10;

function groupWithLeader(size = 3, options: GroupOptions = {}): Group {
  const group = new Group(
    Array.from({ length: size }, (_, i) => i + 1),
    options,
  );
  group.campaign(1);
  group.settle();
  group.tick(1);
  group.settle();
  expect(group.leader).toBe(1);
  return group;
}

/**
 * Runs `count` rounds. In each round, every running member ticks once and then all messages are delivered.
 */
function tickAll(group: Group, count = 1): void {
  for (let i = 0; i < count; i++) {
    for (const id of group.voters) if (group.isUp(id)) group.tick(id);
    group.settle();
  }
}

describe("PreVote", () => {
  it("a pre-candidate keeps its term and vote, forgets its leader, and requests pre-votes for the next term", () => {
    const group = groupWithLeader();
    const { term, votedFor } = group.node(2);
    group.campaign(2);
    expect(group.node(2)).toMatchObject({ role: "pre-candidate", term, votedFor, leader: 0 });
    expect(group.takeMessages("PreVote").map((m) => [m.to, m.term])).toEqual([
      [1, term + 1],
      [3, term + 1],
    ]);
  });

  it("granting a pre-vote changes no term, vote or timer", () => {
    const group = new Group([1, 2, 3]);
    group.tick(1, 4);
    for (const from of [2, 3]) {
      group.deliver({ type: "PreVote", from, to: 1, term: 1, lastLogIndex: 0, lastLogTerm: 0 });
    }
    expect(group.takeMessages("PreVoteResponse")).toMatchObject([
      { to: 2, term: 1, voteGranted: true },
      { to: 3, term: 1, voteGranted: true },
    ]);
    expect(group.node(1)).toMatchObject({ term: 0, votedFor: 0, electionElapsed: 4, role: "follower" });
  });

  it("a granted vote resets the voter's timer", () => {
    const group = new Group([1, 2, 3]);
    group.tick(1, 4);
    group.deliver({
      type: "RequestVote",
      from: 2,
      to: 1,
      term: 1,
      lastLogIndex: 0,
      lastLogTerm: 0,
      isTransfer: false,
    });
    expect(group.node(1)).toMatchObject({ term: 1, votedFor: 2, electionElapsed: 0 });
  });

  it("a member with an outdated log gets no pre-votes and keeps its term, while an up-to-date one is elected", () => {
    const group = new Group([1, 2, 3], {
      disks: { 1: disk(1, [1, 1]), 2: disk(1, [1]), 3: disk(1, [1, 1]) },
    });
    group.campaign(2);
    group.settle();
    expect(group.node(2)).toMatchObject({ role: "follower", term: 1 });
    group.campaign(3);
    group.settle();
    expect(group.node(3)).toMatchObject({ role: "leader", term: 2 });
  });

  it("a pre-candidate adopts a higher term from a rejection", () => {
    const group = new Group([1, 2, 3], { disks: { 2: disk(5, [1]), 3: disk(5, [1]) } });
    group.campaign(1);
    group.settle();
    expect(group.node(1)).toMatchObject({ role: "follower", term: 5 });
  });

  it("a pre-candidate follows a leader of its own term", () => {
    const group = groupWithLeader();
    group.campaign(2);
    group.takeMessages("PreVote");
    group.tick(1);
    group.settle();
    expect(group.node(2)).toMatchObject({ role: "follower", leader: 1, term: 1 });
  });

  it("two competing pre-candidates produce one leader without inflating the term", () => {
    const group = new Group([1, 2, 3]);
    group.campaign(1);
    group.campaign(2);
    tickAll(group, 3 * E);
    expect(group.leader).toBeDefined();
    expect(group.nodes.every((node) => node.term === group.node(1).term && node.term <= 2)).toBe(true);
  });

  it.each<[boolean, number]>([
    [true, 0],
    [false, 1],
  ])("with pre-vote %s, the return of a partitioned member causes %d leader changes", (preVote, changes) => {
    const group = groupWithLeader(3, { preVote });
    group.isolate(3);
    tickAll(group, 6 * E);
    const { term } = group.node(1);
    if (preVote) expect(group.node(3).term).toBe(term);
    else expect(group.node(3).term).toBeGreaterThan(term);
    group.heal();
    tickAll(group, 4 * E);
    expect(group.leader).toBeDefined();
    expect(group.invariants.leaders.size - 1).toBe(changes);
    const leaders = group.nodes.map((node) => node.leader);
    expect(new Set(leaders)).toEqual(new Set([group.leader]));
  });
});

describe("CheckQuorum", () => {
  it("an isolated leader steps down after E to 2E ticks, keeps its term and knows no leader", () => {
    const seen = new Set<number>();
    for (let phase = 0; phase < E; phase++) {
      const group = groupWithLeader(3);
      for (let i = 0; i < phase; i++) {
        group.tick(1);
        group.settle();
      }
      group.isolate(1);
      let ticks = 0;
      while (group.node(1).role === "leader" && ticks < 5 * E) {
        group.tick(1);
        ticks += 1;
        group.settle();
      }
      expect(ticks).toBeGreaterThanOrEqual(E);
      expect(ticks).toBeLessThanOrEqual(2 * E);
      expect(group.node(1)).toMatchObject({ role: "follower", leader: 0, term: 1 });
      seen.add(ticks);
    }
    expect(seen.size).toBeGreaterThan(E / 2);
  });

  it("an isolated leader never steps down without CheckQuorum", () => {
    const group = groupWithLeader(3, { checkQuorum: false });
    group.isolate(1);
    group.tick(1, 100 * E);
    expect(group.node(1).role).toBe("leader");
  });

  it("a leader that hears from a bare majority stays leader", () => {
    const group = groupWithLeader(5);
    for (const id of [2, 3]) group.isolate(id);
    for (let i = 0; i < 10 * E; i++) {
      group.tick(1);
      group.settle();
    }
    expect(group.node(1).role).toBe("leader");
  });

  it.each(["PreVote", "RequestVote"] as const)(
    "a member that heard from its leader within E ticks ignores a %s for a higher term",
    (type) => {
      const group = groupWithLeader();
      const fields = { from: 3, to: 2, term: 9, lastLogIndex: 99, lastLogTerm: 9 };
      const request: Message =
        type === "PreVote" ? { type, ...fields } : { type, ...fields, isTransfer: false };
      group.tick(2, E - 1);
      group.deliver(request);
      expect(group.network).toEqual([]);
      expect(group.node(2)).toMatchObject({ term: 1, leader: 1 });
      group.tick(2);
      group.deliver(request);
      expect(group.network).toMatchObject([{ type: `${type}Response`, to: 3, term: 9, voteGranted: true }]);
    },
  );

  it("a leader with a quorum ignores vote requests", () => {
    const group = groupWithLeader();
    group.deliver({
      type: "RequestVote",
      from: 3,
      to: 1,
      term: 9,
      lastLogIndex: 99,
      lastLogTerm: 9,
      isTransfer: false,
    });
    expect(group.node(1)).toMatchObject({ role: "leader", term: 1 });
  });

  it("a leader steps down for any vote request of a higher term without CheckQuorum", () => {
    const group = groupWithLeader(3, { checkQuorum: false });
    group.deliver({
      type: "RequestVote",
      from: 3,
      to: 1,
      term: 9,
      lastLogIndex: 99,
      lastLogTerm: 9,
      isTransfer: false,
    });
    expect(group.node(1)).toMatchObject({ role: "follower", term: 9, votedFor: 3 });
  });

  it("a member stuck in a higher term responds to the leader, which adopts the term and triggers an election", () => {
    const group = groupWithLeader(3, { preVote: false });
    group.isolate(3);
    group.tick(3, 3 * E);
    expect(group.node(3).role).toBe("candidate");
    group.heal();
    group.network.length = 0;
    tickAll(group, 4 * E);
    expect(group.leader).toBeDefined();
    expect(new Set(group.nodes.map((node) => node.term)).size).toBe(1);
  });

  it("a leader is replaced once its followers' leases expire", () => {
    const group = groupWithLeader();
    group.isolate(1);
    tickAll(group, 3 * E);
    expect(group.leader).toBe(2);
    expect(group.node(1).role).not.toBe("leader");
    group.heal();
    tickAll(group, 2);
    expect(group.nodes.map((node) => node.leader)).toEqual([2, 2, 2]);
    expect(group.invariants.leaders.size).toBe(2);
  });

  it("no new leader is elected while a majority still hears from the old one", () => {
    const group = groupWithLeader(5);
    group.partitioned.add("1>4").add("1>5");
    tickAll(group, 10 * E);
    expect(group.leader).toBe(1);
    expect(group.invariants.leaders.size).toBe(1);
  });
});

describe("the first timeout after a leader's crash", () => {
  it("fires at the sampled tick, and two equal timeouts split the vote", () => {
    const apart = groupWithLeader(3, { sampleElectionTicks: (id) => E + id });
    apart.crash(1);
    tickAll(apart, E + 1);
    expect(apart.leader).toBeUndefined();
    tickAll(apart, 1);
    expect(apart.leader).toBe(2);
    const together = groupWithLeader(3, { sampleElectionTicks: (_id, _term, nth) => E + nth });
    together.crash(1);
    for (let i = 0; i < 2 * E && together.node(2).role === "follower"; i++) {
      together.tick(2);
      together.tick(3);
    }
    expect(together.nodes.map((node) => node.role)).toEqual(["pre-candidate", "pre-candidate"]);
    // Members 2 and 3 grant each other's pre-vote, so both become candidates and vote for themselves.
    for (const m of together.takeMessages("PreVote")) together.deliver(m);
    for (const m of together.takeMessages("PreVoteResponse")) together.deliver(m);
    expect(together.nodes.map((node) => node.role)).toEqual(["candidate", "candidate"]);
    together.settle();
    expect(together.leader).toBeUndefined();
  });
});
