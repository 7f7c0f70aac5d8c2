/** Tests the parts of a member that a whole group rarely takes to their boundaries. */
import { describe, expect, it } from "vitest";
import type { RaftCore } from "../../src/raft/core.js";
import { isIdle } from "../../src/raft/idle.js";
import { PendingReads } from "../../src/raft/pending-reads.js";
import { NONE } from "../../src/raft/state.js";
import { WriteAheadLog } from "../../src/raft/wal.js";
import { type Partly, partly } from "../hand-made.js";
import { disk, entriesOfTerms } from "./group.js";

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
  ])("after entry %d, with the commit index %d, keeps %d of three new entries: %s", (lastKept, commitIndex, torn, expected) => {
    expect(
      imageAfter((wal) => wal.writeEntries(2, NONE, commitIndex, lastKept, entriesOfTerms(2, 2, 2)), torn),
    ).toBe(expected);
  });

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

describe("a group without CheckQuorum", () => {
  type Progress = Partly<NonNullable<ReturnType<RaftCore["progressOf"]>>>;
  interface Change {
    readonly leader?: Partly<RaftCore>;
    readonly follower?: Partly<RaftCore>;
    readonly progress?: Progress;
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
