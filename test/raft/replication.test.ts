/** Tests the Raft paper's statements about the log, and the flow control of etcd's raft library. */
import { describe, expect, it } from "vitest";
import type { Message } from "../../src/raft/messages.ts";
import { checkEverything } from "./full-check.ts";
import { disk, entriesOfTerms, Group, type GroupOptions } from "./group.ts";

const PLAIN: GroupOptions = { preVote: false, checkQuorum: false };
const FORGED: GroupOptions = { ...PLAIN, isForged: true };

/** Returns a group led by member 1, in which every log contains only the leader's committed empty entry. */
function groupWithLeader(size = 3, options: GroupOptions = PLAIN): Group {
  const group = new Group(
    Array.from({ length: size }, (_, i) => i + 1),
    options,
  );
  group.campaign(1);
  group.settle();
  group.tick(1);
  group.settle();
  expect(group.nodes.every((node) => node.commitIndex === 1)).toBe(true);
  return group;
}

function acknowledge(group: Group, from: number, index: number): void {
  const { term } = group.node(1);
  group.deliver({
    type: "AppendEntriesResponse",
    from,
    to: 1,
    term,
    success: true,
    index,
    hintIndex: 0,
    hintTerm: 0,
  });
}

function appendTo1(
  prevLogIndex: number,
  prevLogTerm: number,
  terms: readonly number[],
  term: number,
  leaderCommit = 0,
): Message {
  const entries = terms.map((t, i) => ({
    term: t,
    index: prevLogIndex + 1 + i,
    data: t * 1000 + prevLogIndex + 1 + i,
  }));
  return { type: "AppendEntries", from: 2, to: 1, term, prevLogIndex, prevLogTerm, entries, leaderCommit };
}

describe("replication (§5.3)", () => {
  it("a leader appends proposals to its log and sends them to all followers", () => {
    const group = groupWithLeader();
    group.propose(1, 41, 42);
    expect(group.node(1).log.lastIndex).toBe(3);
    expect(group.takeMessages("AppendEntries")).toMatchObject(
      [2, 3].map((to) => ({
        to,
        prevLogIndex: 1,
        prevLogTerm: 1,
        leaderCommit: 1,
        entries: [{ data: 41 }, { data: 42 }],
      })),
    );
  });

  // The columns are the group size, the followers that acknowledge the entry, and whether it is committed.
  // The leader's own copy counts towards the majority.
  it.each<[number, number[], boolean]>([
    [1, [], true],
    [3, [], false],
    [3, [2], true],
    [3, [2, 3], true],
    [5, [], false],
    [5, [2], false],
    [5, [2, 3], true],
    [5, [2, 3, 4, 5], true],
  ])(
    "among %d members, an entry acknowledged by the leader and %j is committed: %s",
    (size, others, isCommitted) => {
      const group = groupWithLeader(size);
      for (const id of group.voters) if (id !== 1 && !others.includes(id)) group.isolate(id);
      group.propose(1, 42);
      group.settle();
      expect(group.applied.get(1)).toEqual(isCommitted ? [0, 42] : [0]);
    },
  );

  it("followers learn the commit index from the next message and apply the same entries", () => {
    const group = groupWithLeader();
    group.propose(1, 42);
    group.settle();
    for (const id of group.voters) expect(group.applied.get(id)).toEqual([0, 42]);
  });

  it("committing an entry commits all earlier ones, including those of earlier terms", () => {
    for (const terms of [[], [2], [1, 2], [1]]) {
      const group = new Group([1, 2, 3], { ...PLAIN, disks: { 1: disk(2, terms) } });
      group.campaign(1);
      group.settle();
      group.propose(1, 42);
      group.settle();
      const earlier = entriesOfTerms(...terms).map((entry) => entry.data);
      for (const id of group.voters) expect(group.applied.get(id)).toEqual([...earlier, 0, 42]);
    }
  });

  it.each<[number, number[]]>([
    [1, [1001]],
    [2, [1001, 1002]],
    [3, [1001, 1002, 1003]],
    [9, [1001, 1002, 1003]],
  ])("a follower that receives commit index %d applies %j", (leaderCommit, expected) => {
    const group = new Group([1, 2, 3], FORGED);
    group.deliver(appendTo1(0, 0, [1, 1, 1], 1, leaderCommit));
    expect(group.applied.get(1)).toEqual(expected);
  });

  // The follower's log has two entries, of terms 1 and 2. The columns are the append's prevLogIndex and
  // prevLogTerm, and whether the follower accepts it.
  it.each<[number, number, boolean]>([
    [0, 0, true],
    [1, 1, true],
    [2, 2, true],
    [1, 2, false],
    [2, 1, false],
    [3, 3, false],
  ])("an append after (index %d, term %d) is accepted by a log of terms 1 2: %s", (index, term, success) => {
    const group = new Group([1, 2, 3], { ...PLAIN, disks: { 1: disk(2, [1, 2]) } });
    group.deliver(appendTo1(index, term, [], 3));
    expect(group.takeMessages("AppendEntriesResponse")).toMatchObject([{ success, index }]);
  });

  it.each<[number, number, number[], string]>([
    [2, 2, [3], "1 2 3"],
    [1, 1, [3, 4], "1 3 4"],
    [0, 0, [1], "1 2"],
    [0, 0, [3], "3"],
  ])(
    "after (index %d, term %d), entries of terms %j turn a log of terms 1 2 into %s",
    (index, term, terms, expected) => {
      const group = new Group([1, 2, 3], { ...PLAIN, disks: { 1: disk(2, [1, 2]) } });
      group.deliver(appendTo1(index, term, terms, 4));
      expect(group.terms(1)).toBe(expected);
    },
  );

  it("a follower commits only entries that the leader's message shows to match", () => {
    // Entries 2 and 3 are left over from term 1. The leader of term 2 has committed different entries at
    // those indexes.
    const group = new Group([1, 2, 3], { ...FORGED, disks: { 1: disk(1, [1, 1, 1]) } });
    group.deliver(appendTo1(1, 1, [], 2, 3));
    expect(group.node(1).commitIndex).toBe(1);
    group.deliver(appendTo1(1, 1, [2], 2, 3));
    expect(group.node(1).commitIndex).toBe(2);
  });

  it("a delayed, shorter append does not truncate the log", () => {
    const group = new Group([1, 2, 3], PLAIN);
    group.deliver(appendTo1(0, 0, [1, 1, 1], 1));
    group.deliver(appendTo1(0, 0, [1], 1));
    group.deliver(appendTo1(1, 1, [1], 1));
    expect(group.terms(1)).toBe("1 1 1");
  });

  it("the leader in figure 7 makes every follower's log match its own", () => {
    const leaderTerms = [1, 1, 1, 4, 4, 5, 5, 6, 6, 6];
    const followers: Record<string, number[]> = {
      a: [1, 1, 1, 4, 4, 5, 5, 6, 6],
      b: [1, 1, 1, 4],
      c: [1, 1, 1, 4, 4, 5, 5, 6, 6, 6, 6],
      d: [1, 1, 1, 4, 4, 5, 5, 6, 6, 6, 7, 7],
      e: [1, 1, 1, 4, 4, 4, 4],
      f: [1, 1, 1, 2, 2, 2, 3, 3, 3, 3, 3],
    };
    // As in figure 7 of the Raft paper, member 1 is the leader and members 2 to 7 are the followers a to f.
    // Member 1 wins term 8 with the votes of a, b, e and f.
    const disks = Object.fromEntries(Object.values(followers).map((terms, i) => [i + 2, disk(7, terms)]));
    const group = new Group([1, 2, 3, 4, 5, 6, 7], {
      ...PLAIN,
      disks: { ...disks, 1: disk(7, leaderTerms) },
    });
    group.campaign(1);
    group.settle();
    for (const id of group.voters) expect(group.terms(id)).toBe([...leaderTerms, 8].join(" "));
    expect(group.conflicts).toBe(4); // Followers c, d, e and f had to truncate their logs.
    checkEverything(group.nodes, group.invariants);
  });

  it("a follower's hint skips a whole term at once", () => {
    // Member 2 has the log of follower f in figure 7 of the Raft paper, which matches the leader's only up to
    // index 3. Without a hint in the rejection, the leader would go back from index 10 one entry at a time.
    const disks = {
      1: disk(7, [1, 1, 1, 4, 4, 5, 5, 6, 6, 6]),
      2: disk(7, [1, 1, 1, 2, 2, 2, 3, 3, 3, 3, 3]),
    };
    const group = new Group([1, 2, 3], { ...PLAIN, disks });
    group.campaign(1);
    let rejections = 0;
    for (let m = group.network.shift(); m !== undefined; m = group.network.shift()) {
      if (m.type === "AppendEntriesResponse" && m.from === 2 && !m.success) rejections += 1;
      group.deliver(m);
    }
    expect(group.terms(2)).toBe("1 1 1 4 4 5 5 6 6 6 8");
    expect(rejections).toBe(1);
  });
});

describe("commitment (§5.4.2)", () => {
  it("only entries of the leader's term are committed by counting replicas", () => {
    // The log has the terms [1, 2], and the leader of term 3 appends its empty entry at index 3.
    for (const [acknowledged, commitIndex] of [
      [1, 0],
      [2, 0],
      [3, 3],
    ] as const) {
      const group = new Group([1, 2, 3], { ...FORGED, disks: { 1: disk(2, [1, 2]) } });
      group.campaign(1);
      group.deliver({ type: "RequestVoteResponse", from: 2, to: 1, term: 3, voteGranted: true });
      acknowledge(group, 2, acknowledged);
      expect(group.node(1).commitIndex).toBe(commitIndex);
    }
  });

  it("figure 8: an entry of term 2 on a majority is not committed by a leader of term 4, and may be overwritten", () => {
    // Step (c) of figure 8 in the Raft paper, where S1 to S5 are members 1 to 5. S1 leads again in term 4. It
    // replicates entry 2, from term 2, to S3, but no entry of term 4 yet.
    const disks = {
      1: disk(3, [1, 2]),
      2: disk(3, [1, 2]),
      3: disk(3, [1]),
      4: disk(3, [1]),
      5: disk(3, [1, 3]),
    };
    const group = new Group([1, 2, 3, 4, 5], { ...PLAIN, entriesPerMessageMax: 1, disks });
    group.campaign(1);
    for (const m of group.takeMessages("RequestVote")) if (m.to === 2 || m.to === 3) group.deliver(m);
    for (const m of group.takeMessages("RequestVoteResponse")) group.deliver(m);
    expect(group.node(1)).toMatchObject({ role: "leader", term: 4 });
    while (group.node(3).log.lastIndex < 2) {
      const m = group.network.shift() as Message;
      if (m.from === 3 || m.to === 3) group.deliver(m);
    }
    for (const m of group.takeMessages("AppendEntriesResponse")) group.deliver(m);
    expect(group.terms(3)).toBe("1 2");
    expect(group.node(1).commitIndex).toBe(0);
    // Step (d) of figure 8 in the Raft paper. S1 (member 1) fails. The last entry of S5 is from term 3 and
    // newer than those of the other running members, so S5 can win. It needs a second campaign, because S2
    // and S3 have already voted in term 4.
    group.crash(1);
    group.network.length = 0;
    group.campaign(5);
    group.settle();
    expect(group.node(5)).toMatchObject({ role: "candidate", term: 4 });
    group.campaign(5);
    group.settle();
    expect(group.node(5)).toMatchObject({ role: "leader", term: 5 });
    for (const id of [2, 3, 4]) expect(group.terms(id)).toBe("1 3 5");
    checkEverything(group.nodes, group.invariants);
  });
});

describe("durability", () => {
  it("a follower acknowledges entries only once they are durable", () => {
    const group = groupWithLeader();
    group.heldDisks.add(2);
    group.partitioned.add("1>3");
    group.propose(1, 42);
    group.settle();
    expect(group.node(1).commitIndex).toBe(1);
    group.sync(2);
    group.settle();
    expect(group.node(1).commitIndex).toBe(2);
  });

  it("a leader sends entries before its own fsync completes, and counts itself afterwards", () => {
    const group = groupWithLeader();
    group.heldDisks.add(1);
    group.partitioned.add("1>3");
    group.propose(1, 42);
    group.settle();
    expect(group.node(2).log.lastIndex).toBe(2);
    expect(group.node(1).commitIndex).toBe(1);
    group.sync(1);
    expect(group.node(1).commitIndex).toBe(2);
  });

  it("a leader can commit on its followers' acknowledgements alone", () => {
    const group = groupWithLeader();
    group.heldDisks.add(1);
    group.propose(1, 42);
    group.settle();
    expect(group.node(1)).toMatchObject({ commitIndex: 2 });
    expect(group.node(1).log.stableIndex).toBe(1);
  });

  it("the fsync of overwritten entries does not make their replacements stable", () => {
    const group = new Group([1, 2, 3], PLAIN);
    group.heldDisks.add(1);
    group.deliver(appendTo1(0, 0, [1, 1, 1], 1));
    const old = group.node(1).writeSequence;
    group.deliver(appendTo1(1, 1, [2, 2], 2));
    group.persisted(1, old);
    expect(group.node(1).log.stableIndex).toBe(1);
    expect(
      group
        .node(1)
        .durableImage()
        .entries.map((entry) => entry.term),
    ).toEqual([1, 1, 1]);
    group.sync(1);
    expect(group.node(1).log.stableIndex).toBe(3);
    expect(
      group
        .node(1)
        .durableImage()
        .entries.map((entry) => entry.term),
    ).toEqual([1, 2, 2]);
  });

  it("a crash loses unsynced entries but no committed ones", () => {
    const group = groupWithLeader();
    group.propose(1, 7);
    group.settle();
    group.heldDisks.add(2);
    group.propose(1, 8);
    group.settle();
    expect(group.node(2).log.lastIndex).toBe(3);
    group.crash(2);
    group.restart(2);
    expect(group.node(2).log.lastIndex).toBe(2);
    // Entry 3 is committed on members 1 and 3. After the leader crashes, member 2 cannot win because it lacks
    // that entry.
    group.crash(1);
    group.campaign(2);
    group.settle();
    expect(group.node(2).role).toBe("candidate");
    group.campaign(3);
    group.settle();
    expect(group.applied.get(3)).toEqual([0, 7, 8, 0]);
    expect(group.applied.get(2)).toEqual([0, 7, 8, 0]);
  });

  it("a restarted member reapplies its committed entries from the start", () => {
    const group = groupWithLeader();
    group.propose(1, 7);
    group.settle();
    group.propose(1, 8);
    group.settle();
    group.crash(2);
    group.restart(2);
    // The restarted member knows only the commit index that was saved with its last disk write. It applies
    // the entry with data 8 only after the next heartbeat.
    group.tick(2);
    expect(group.applied.get(2)).toEqual([0, 7]);
    group.tick(1);
    group.settle();
    expect(group.applied.get(2)).toEqual([0, 7, 8]);
  });
});

describe("proposals on a follower", () => {
  it("are forwarded to the known leader", () => {
    const group = groupWithLeader();
    group.propose(2, 42);
    expect(group.takeMessages("Propose")).toEqual([{ type: "Propose", from: 2, to: 1, term: 0, data: [42] }]);
  });

  it("are dropped if no leader is known", () => {
    const group = new Group([1, 2, 3]);
    group.propose(2, 42, 43);
    expect(group.dropped).toEqual([42, 43]);
  });

  it("are silently lost if the known leader is dead", () => {
    const group = groupWithLeader();
    group.crash(1);
    group.propose(2, 42);
    group.settle();
    expect(group.dropped).toEqual([]);
    expect(group.node(2).log.lastIndex).toBe(1);
  });
});

describe("flow control", () => {
  it("a probed follower gets one non-empty append until it responds to that or to a heartbeat", () => {
    const group = new Group([1, 2, 3], PLAIN);
    group.campaign(1);
    group.deliver({ type: "RequestVoteResponse", from: 3, to: 1, term: 1, voteGranted: true });
    group.propose(1, 5);
    group.propose(1, 6);
    expect(group.takeMessages("AppendEntries").map((m) => [m.to, m.entries.length])).toEqual([
      [2, 1],
      [3, 1],
    ]);
    group.deliver({ type: "HeartbeatResponse", from: 2, to: 1, term: 1, context: 0 });
    expect(group.takeMessages("AppendEntries")).toMatchObject([{ to: 2, prevLogIndex: 0 }]);
    group.propose(1, 7);
    expect(group.takeMessages("AppendEntries")).toEqual([]);
  });

  it("a replicating follower gets entries until the window is full, and an acknowledgement frees space", () => {
    const group = groupWithLeader(3, { ...FORGED, inflightMessagesMax: 3 });
    group.partitioned.add("1>3");
    for (let data = 1; data <= 5; data++) group.propose(1, data);
    const sent = group.takeMessages("AppendEntries").filter((m) => m.to === 2);
    expect(sent.map((m) => [m.prevLogIndex, m.entries.length])).toEqual([
      [1, 1],
      [2, 1],
      [3, 1],
    ]);
    expect(group.node(1).progress(2)).toMatchObject({ isPaused: true, nextIndex: 5 });
    // Acknowledging the second append frees two of the three in-flight slots. The leader then sends both
    // remaining entries in one message.
    acknowledge(group, 2, 3);
    const entries = group.takeMessages("AppendEntries").filter((m) => m.to === 2 && m.entries.length > 0);
    expect(entries.map((m) => [m.prevLogIndex, m.entries.length])).toEqual([[4, 2]]);
  });

  it("a follower that was paused during a commit receives the commit index when it responds", () => {
    const group = groupWithLeader(3, { ...PLAIN, inflightMessagesMax: 1 });
    group.heldDisks.add(2);
    group.propose(1, 5);
    group.settle();
    expect(group.node(1).commitIndex).toBe(2);
    expect(group.node(2).commitIndex).toBe(1);
    group.sync(2);
    group.settle();
    expect(group.node(2).commitIndex).toBe(2);
  });

  it("a heartbeat response frees one slot of a full window", () => {
    const group = groupWithLeader(3, { ...PLAIN, inflightMessagesMax: 2 });
    for (let data = 1; data <= 4; data++) group.propose(1, data);
    group.network.length = 0;
    group.deliver({ type: "HeartbeatResponse", from: 2, to: 1, term: 1, context: 0 });
    expect(group.takeMessages("AppendEntries")).toMatchObject([{ to: 2, prevLogIndex: 3 }]);
    expect(group.node(1).progress(2)?.isPaused).toBe(true);
  });

  it("a long catch-up is split into messages of at most entriesPerMessageMax entries", () => {
    const group = new Group([1, 2, 3], {
      ...PLAIN,
      entriesPerMessageMax: 4,
      disks: { 1: disk(1, [1, 1, 1, 1, 1, 1, 1, 1, 1, 1]) },
    });
    group.campaign(1);
    let largest = 0;
    for (let m = group.network.shift(); m !== undefined; m = group.network.shift()) {
      if (m.type === "AppendEntries") largest = Math.max(largest, m.entries.length);
      group.deliver(m);
    }
    expect(largest).toBe(4);
    expect(group.node(3).log.lastIndex).toBe(11);
  });

  it("an append below the commit index is acknowledged with the commit index", () => {
    const group = groupWithLeader();
    const late = { ...appendTo1(0, 0, [], 1), from: 1, to: 2 };
    group.deliver(late);
    expect(group.takeMessages("AppendEntriesResponse")).toMatchObject([{ success: true, index: 1 }]);
  });

  it("a lost append is detected by the rejection of a later one and is sent again", () => {
    const group = groupWithLeader();
    group.propose(1, 1);
    group.network.length = 0;
    group.tick(1);
    group.settle();
    expect(group.applied.get(2)).toEqual([0, 1]);
  });

  it("a follower that missed the commit index learns it from a heartbeat", () => {
    const group = groupWithLeader();
    group.propose(1, 1);
    for (const m of group.takeMessages("AppendEntries")) group.deliver(m);
    for (const m of group.takeMessages("AppendEntriesResponse")) group.deliver(m);
    group.network.length = 0;
    expect(group.node(2).commitIndex).toBe(1);
    group.tick(1);
    for (const m of group.takeMessages("Heartbeat")) group.deliver(m);
    expect(group.node(2).commitIndex).toBe(2);
  });

  it("a caught-up follower that was reported unreachable returns to the replicate state after a heartbeat", () => {
    const group = groupWithLeader();
    group.reportUnreachable(1, 2);
    expect(group.node(1).progress(2)?.state).toBe("probe");
    group.tick(1);
    group.settle();
    expect(group.node(1).progress(2)?.state).toBe("replicate");
  });

  it("a stale rejection of an earlier probe changes nothing", () => {
    const group = new Group([1, 2, 3], { ...PLAIN, disks: { 1: disk(1, [1, 1, 1, 1]) } });
    group.campaign(1);
    group.deliver({ type: "RequestVoteResponse", from: 3, to: 1, term: 2, voteGranted: true });
    const rejection = (index: number): Message => {
      return {
        type: "AppendEntriesResponse",
        from: 2,
        to: 1,
        term: 2,
        success: false,
        index,
        hintIndex: 1,
        hintTerm: 1,
      };
    };
    group.deliver(rejection(4));
    expect(group.node(1).progress(2)).toMatchObject({ nextIndex: 2, state: "probe" });
    group.network.length = 0;
    group.deliver(rejection(4));
    expect(group.node(1).progress(2)).toMatchObject({ nextIndex: 2, state: "probe", isPaused: true });
    expect(group.network).toEqual([]);
  });

  it("a stale rejection that arrives after an acknowledgement changes nothing", () => {
    const group = groupWithLeader();
    group.propose(1, 1);
    group.settle();
    const { nextIndex } = group.node(1).progress(2) ?? { nextIndex: 0 };
    group.deliver({
      type: "AppendEntriesResponse",
      from: 2,
      to: 1,
      term: 1,
      success: false,
      index: 1,
      hintIndex: 0,
      hintTerm: 0,
    });
    expect(group.node(1).progress(2)).toMatchObject({ nextIndex, state: "replicate" });
  });
});
