/** Tests the parts of a member that a whole group rarely takes to their boundaries. */
import { describe, expect, it } from "vitest";
import type { RaftCore } from "../../src/raft/core.ts";
import { isIdle, skipTicksAsOutsider, staysOutside } from "../../src/raft/idle.ts";
import { RaftLog } from "../../src/raft/log.ts";
import { PendingReads } from "../../src/raft/pending-reads.ts";
import { Progress } from "../../src/raft/progress.ts";
import { sendSnapshot } from "../../src/raft/snapshots.ts";
import { NONE } from "../../src/raft/state.ts";
import { WriteAheadLog } from "../../src/raft/wal.ts";
import { type Partly, partly } from "../hand-made.ts";
import { disk, entriesOfTerms, Group } from "./group.ts";

describe("a write that a crash interrupts", () => {
  /** The disk has three entries of term 1, of which one is committed. */
  function imageAfter(write: (wal: WriteAheadLog) => void, tornEntries: number): string {
    const wal = new WriteAheadLog(disk(1, [1, 1, 1], 1));
    write(wal);
    const { entries, hardState } = wal.imageAt(0, tornEntries);
    return `${entries.map(({ term }) => term).join("")} commit ${hardState.commitIndex} term ${hardState.term}`;
  }

  it.each([
    [2, 5, 0, "111 commit 1 term 1"],
    [2, 5, 1, "112 commit 3 term 1"],
    [2, 3, 2, "1122 commit 3 term 1"],
    [2, 0, 9, "11222 commit 1 term 1"],
    [0, 0, 1, "2 commit 1 term 1"],
  ])(
    "after entry %d, with the commit index %d, keeps %d of three new entries: %s",
    (lastKept, commitIndex, torn, expected) => {
      expect(
        imageAfter((wal) => wal.writeEntries(2, NONE, commitIndex, lastKept, entriesOfTerms(2, 2, 2)), torn),
      ).toBe(expected);
    },
  );

  it("is lost completely if it is a vote or a snapshot", () => {
    expect(imageAfter((wal) => wal.writeHardState(2, 1, 3), 1)).toBe("111 commit 1 term 1");
    expect(imageAfter((wal) => wal.writeSnapshot(2, NONE, 2, partly({ index: 2 }), true), 1)).toBe(
      "111 commit 1 term 1",
    );
  });

  it("cannot be one that is durable or was never made", () => {
    const wal = new WriteAheadLog(disk(1, []));
    wal.persisted(wal.writeHardState(2, 1, 0));
    expect(() => wal.persisted(0)).toThrow("reported after 1");
    expect(() => wal.persisted(2)).toThrow("only 1 were made");
    for (const sequence of [0, 2]) expect(() => wal.imageAt(sequence)).toThrow("no image at write");
    expect(() => imageAfter((one) => one.writeEntries(2, NONE, 0, 4, []), 1)).toThrow("begins after entry 4");
  });
});

describe("a log with three writes of two entries each", () => {
  it.each([
    [5, [2, 4, 5]],
    [4, [2, 4, 4]],
    [3, [2, 3, 3]],
    [1, [1, 1, 1]],
  ])("that is truncated after entry %d is durable through %j as the writes complete", (kept, expected) => {
    const log = new RaftLog([], 0);
    for (const entry of entriesOfTerms(1, 1, 1, 1, 1, 1)) {
      log.append(entry);
      if (entry.index % 2 === 0) log.trackWrite(entry.index / 2);
    }
    log.truncateAfter(kept);
    const stable = [1, 2, 3].map((sequence) => {
      log.persisted(sequence);
      return log.stableIndex;
    });
    expect(stable).toEqual(expected);
  });
});

describe("the pending reads of a leader", () => {
  it("are answered by round, and are forgotten when it steps down", () => {
    const reads = new PendingReads();
    expect([7, 8, 9].map((context) => reads.begin(1, context, 0))).toEqual([1, 2, 3]);
    expect(reads.takeThrough(2).map(({ context }) => context)).toEqual([7, 8]);
    expect([reads.latestRound, reads.isEmpty]).toEqual([3, false]);
    reads.hold(1, 10);
    reads.clear();
    expect([reads.isEmpty, reads.begin(1, 11, 0), reads.takeThrough(1).length, reads.latestRound]).toEqual([
      true,
      1,
      1,
      0,
    ]);
    reads.hold(1, 12);
    expect([reads.isEmpty, reads.takeEarly().length, reads.isEmpty]).toEqual([false, 1, true]);
  });
});

describe("the leader's progress of a follower whose log matches through entry 5", () => {
  function progressOf(): Progress {
    const progress = new Progress(2, 10);
    progress.reset(9);
    progress.maybeUpdate(5);
    progress.probeSent = true;
    return progress;
  }
  const textOf = ({ state, matchIndex, nextIndex, isPaused }: Progress): string =>
    `${state} ${matchIndex} ${nextIndex}${isPaused ? " paused" : ""}`;

  it.each<[string, (progress: Progress) => unknown, unknown, string]>([
    ["a repeated acknowledgement", (one) => one.maybeUpdate(5), false, "probe 5 10 paused"],
    ["an acknowledgement", (one) => one.maybeUpdate(6), true, "probe 6 10"],
    ["an acknowledgement of the next entry", (one) => one.maybeUpdate(10), true, "probe 10 11"],
    ["a stale rejection", (one) => one.maybeDecrease(8, 6), false, "probe 5 10 paused"],
    ["a rejection", (one) => one.maybeDecrease(9, 6), true, "probe 5 7"],
    ["a rejection with a high hint", (one) => one.maybeDecrease(9, 9), true, "probe 5 9"],
    ["a rejection with a hint below the match", (one) => one.maybeDecrease(9, 1), true, "probe 5 6"],
    ["a snapshot", (one) => one.becomeSnapshot(7), undefined, "snapshot 5 8 paused"],
    ["a new term", (one) => one.reset(3), undefined, "probe 0 4"],
  ])("follows %s", (_, action, result, expected) => {
    const progress = progressOf();
    expect([action(progress), textOf(progress)]).toEqual([result, expected]);
  });

  it("probes after a snapshot from its end, and while replicating ignores rejections up to the match", () => {
    const progress = progressOf();
    progress.becomeSnapshot(7);
    progress.becomeProbe();
    expect(textOf(progress)).toBe("probe 5 8");
    progress.becomeReplicate();
    progress.nextIndex = 9;
    expect([progress.maybeDecrease(5, 0), progress.maybeDecrease(6, 0), textOf(progress)]).toEqual([
      false,
      true,
      "replicate 5 6",
    ]);
  });

  it("keeps the messages in flight in order while its buffer wraps and grows", () => {
    const { inflights } = progressOf();
    for (let index = 1; index <= 13; index++) {
      inflights.add(index);
      if (index === 6) inflights.freeThrough(3);
    }
    expect(inflights.isFull).toBe(true);
    const counts = [3, 4, 11, 99].map((index) => {
      inflights.freeThrough(index);
      return inflights.count;
    });
    expect(counts).toEqual([10, 9, 2, 0]);
  });

  it.each([
    [true, [1, 2], true],
    [false, [1, 2], false],
    [true, [1], false],
  ])("if active (%s) and among the members %j gets a snapshot: %s", (recentActive, voters, expected) => {
    const sent: unknown[] = [];
    const configurationAt = () => new Group(voters).node(1).configuration;
    const core = partly<RaftCore>({
      deliveredIndex: 7,
      log: { termAt: () => 1 },
      configurationAt,
      send: (message: unknown) => void sent.push(message),
    });
    expect([sendSnapshot(core, Object.assign(progressOf(), { recentActive })), sent.length]).toEqual([
      expected,
      Number(expected),
    ]);
  });
});

it.each([9, 20, 10.5])("an election timeout of %d ticks is refused if the minimum is 10", (ticks) => {
  expect(() => new Group([1], { sampleElectionTicks: () => ticks })).toThrow("is not between 10 and 19");
});

describe("a member that no leader reaches", () => {
  /** Of the voters 1 to 3, two must answer a pre-vote. */
  function memberOf(id: number, fields: Partly<RaftCore> = {}): RaftCore {
    const quorumVote: RaftCore["quorumVote"] = (ballotOf) =>
      [0, 1, 2].filter((index) => ballotOf(index) === "granted").length >= 2 ? "won" : "pending";
    return partly<RaftCore>({
      id,
      role: "pre-candidate",
      term: 2,
      leader: NONE,
      electionElapsed: 4,
      randomizedElectionTicks: 12,
      log: { commitIndex: 0 },
      deliveredIndex: 0,
      wal: {},
      config: { checkQuorum: true, electionTicks: 10 },
      configuration: new Group([1, 2, 3]).node(1).configuration,
      progress: [{ id: 1 }, { id: 2 }, { id: 3 }],
      quorumVote,
      ...fields,
    });
  }
  const FOLLOWING = { role: "follower", leader: 3 } as const;

  it.each<[string, number, Partly<RaftCore>, Partly<RaftCore> | undefined, boolean]>([
    ["alone", 1, {}, undefined, true],
    ["beside a follower that ignores it", 1, {}, FOLLOWING, true],
    ["as a learner", 4, { role: "follower" }, {}, true],
    ["beside a voter that would answer", 1, {}, {}, false],
    ["beside a follower of a later term", 1, {}, { ...FOLLOWING, term: 3 }, false],
    ["before its first campaign", 1, { role: "follower" }, undefined, false],
    ["with an entry to apply", 1, { log: { commitIndex: 1 } }, undefined, false],
  ])("%s stays outside or not", (_, id, fields, neighbour, expected) => {
    expect(staysOutside(memberOf(id, fields), neighbour ? [memberOf(2, neighbour)] : [])).toBe(expected);
  });

  it.each([
    ["pre-candidate", 2, 5],
    ["follower", 0, 29],
  ] as const)("as a %s has %d campaigns in 25 skipped ticks", (role, ...expected) => {
    const member = memberOf(1, { role });
    expect([skipTicksAsOutsider(member, 25), member.electionElapsed]).toEqual(expected);
  });
});

describe("a group without CheckQuorum", () => {
  interface Change {
    readonly leader?: Partly<RaftCore>;
    readonly follower?: Partly<RaftCore>;
    readonly progress?: Partly<Progress>;
  }

  function isIdleWith({ leader, follower, progress }: Change): boolean {
    const common = {
      term: 2,
      log: { lastIndex: 5, commitIndex: 5 },
      deliveredIndex: 5,
      wal: { durableSequence: 3, writeSequence: 3 },
      config: { electionTicks: 10, heartbeatTicks: 3, checkQuorum: false },
    };
    const progressOf = () =>
      ({ state: "replicate", matchIndex: 5, inflights: { count: 0 }, ...progress }) as ReturnType<
        RaftCore["progressOf"]
      >;
    const leading = {
      id: 1,
      role: "leader",
      leadTransferee: NONE,
      reads: { isEmpty: true },
      configuration: {},
      heartbeatElapsed: 1,
      progressOf,
    } as const;
    const following = { id: 2, role: "follower", leader: 1, electionElapsed: 7 } as const;
    return isIdle(partly({ ...common, ...leading, ...leader }), [
      partly({ ...common, ...following }),
      partly({ ...common, ...following, ...follower }),
    ]);
  }

  it("is idle if the next heartbeat comes one tick before a follower's timeout", () => {
    expect(isIdleWith({})).toBe(true);
    expect(
      isIdleWith({ leader: { config: { electionTicks: 10, heartbeatTicks: 8 }, heartbeatElapsed: 7 } }),
    ).toBe(true);
  });

  it.each<Change>([
    { leader: { role: "candidate" } },
    { leader: { leadTransferee: 2 } },
    { leader: { reads: { isEmpty: false } } },
    { leader: { configuration: { autoLeave: true } } },
    { leader: { deliveredIndex: 4 } },
    { leader: { config: { electionTicks: 10, heartbeatTicks: 9 }, heartbeatElapsed: 8 } },
    { follower: { role: "pre-candidate" } },
    { follower: { term: 3 } },
    { follower: { leader: NONE } },
    { follower: { wal: { durableSequence: 2, writeSequence: 3 } } },
    { follower: { log: { commitIndex: 4 }, deliveredIndex: 4 } },
    { follower: { electionElapsed: 8 } },
    { follower: { config: { electionTicks: 20 } } },
    { progress: { state: "probe" } },
    { progress: { matchIndex: 4 } },
    { progress: { inflights: { count: 1 } } },
  ])("is not idle with %j", (change) => {
    expect(isIdleWith(change)).toBe(false);
  });
});
