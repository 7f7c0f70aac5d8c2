/**
 * Tests the raft loop (etcdserver/raft.go in etcd 3.5) in isolation. A fake host records the calls that the
 * loop makes to save, send and apply.
 */
import { describe, expect, it } from "vitest";
import { RaftLoop, type RaftLoopHost } from "../../../src/etcd/member/raft-loop.ts";
import { ETCD_RAFT_DEFAULTS } from "../../../src/raft/host.ts";
import type { Message } from "../../../src/raft/messages.ts";
import { type DurableImage, type Entry, NONE, type Role, type Snapshot } from "../../../src/raft/state.ts";

const EMPTY_IMAGE: DurableImage = { hardState: { term: 0, votedFor: NONE, commitIndex: 0 }, entries: [] };

class Host implements RaftLoopHost {
  /** The calls that the raft loop has made to this host, in order. */
  readonly calls: string[] = [];
  readonly sent: Message[] = [];
  readonly reads: number[] = [];
  readonly droppedData: number[] = [];
  onApply: (() => void) | undefined;

  save(): void {
    this.calls.push("save");
  }
  send(message: Message): void {
    this.calls.push(message.type);
    this.sent.push(message);
  }
  softState(role: Role, leader: number): void {
    this.calls.push(`${role} of ${leader}`);
  }
  readState(context: number): void {
    this.reads.push(context);
  }
  apply(snapshot: Snapshot | undefined, entries: readonly Entry[]): void {
    this.calls.push(
      `apply ${snapshot === undefined ? "" : `snapshot ${snapshot.index} `}${entries.map(({ index }) => index).join()}`,
    );
    this.onApply?.();
  }
  dropped(data: number): void {
    this.droppedData.push(data);
  }
  changed(): void {
    // These tests do not need this notification, so it is not recorded.
  }

  take(): string[] {
    return this.calls.splice(0);
  }
}

function loopOf(
  voters: number,
  image: DurableImage = EMPTY_IMAGE,
  appliedIndex = 0,
): { loop: RaftLoop; host: Host } {
  const host = new Host();
  const config = {
    ...ETCD_RAFT_DEFAULTS,
    id: 1,
    voters: Array.from({ length: voters }, (_, m) => m + 1),
    appliesStableOnly: true,
    sampleElectionTicks: () => 10,
  };
  return { loop: new RaftLoop(config, image, appliedIndex, 1, host), host };
}

/**
 * Returns the raft loop of the leader of three members in term 1. Its first entry is committed and applied,
 * and no fsync is running.
 */
function leading(): { loop: RaftLoop; host: Host } {
  const result = loopOf(3);
  const { loop, host } = result;
  loop.campaign();
  loop.receive({ type: "PreVoteResponse", from: 2, to: 1, term: 1, voteGranted: true }, undefined);
  loop.saved();
  loop.receive({ type: "RequestVoteResponse", from: 2, to: 1, term: 1, voteGranted: true }, undefined);
  loop.saved();
  for (const from of [2, 3]) loop.receive(acknowledgement(from, 1), undefined);
  expect(loop.node.role).toBe("leader");
  expect(loop.node.commitIndex).toBe(1);
  host.take();
  host.sent.length = 0;
  return result;
}

function acknowledgement(from: number, index: number): Message {
  return {
    type: "AppendEntriesResponse",
    from,
    to: 1,
    term: 1,
    success: true,
    index,
    hintIndex: 0,
    hintTerm: 0,
  };
}

function append(index: number, data: readonly number[], leaderCommit: number): Message {
  const entries = data.map((one, i) => ({ term: 1, index: index + i, data: one }));
  const prevLogTerm = index === 1 ? 0 : 1;
  return {
    type: "AppendEntries",
    from: 2,
    to: 1,
    term: 1,
    prevLogIndex: index - 1,
    prevLogTerm,
    entries,
    leaderCommit,
  };
}

describe("the order of sending and saving", () => {
  it("a leader sends appends before it saves its own log", () => {
    const { loop, host } = leading();
    loop.propose(7);
    expect(host.take()).toEqual(["AppendEntries", "AppendEntries", "save"]);
  });

  it("a follower responds and applies committed entries only after it saves", () => {
    const { loop, host } = loopOf(3);
    loop.receive(append(1, [7], 1), undefined);
    expect(host.take()).toEqual(["follower of 2", "save"]);
    loop.saved();
    expect(host.take()).toEqual(["AppendEntriesResponse", "apply 1"]);
  });

  it("messages are stepped during a save, but their effects wait for the next batch", () => {
    const { loop, host } = leading();
    loop.propose(7);
    host.take();
    loop.propose(8);
    loop.receive(acknowledgement(2, 2), undefined);
    expect(loop.node.log.lastIndex).toBe(3);
    expect(host.take()).toEqual([]);
    loop.saved();
    // When the save of entry 2 completes, the leader applies that entry. It also sends entry 3 and starts to
    // save it.
    expect(host.take()).toEqual(expect.arrayContaining(["AppendEntries", "apply 2", "save"]));
    expect(loop.isSaving).toBe(true);
  });

  it("only the last acknowledgement in a batch is sent", () => {
    const { loop, host } = loopOf(3);
    loop.receive(append(1, [7], 0), undefined);
    host.take();
    loop.receive(append(2, [8], 0), undefined);
    loop.receive(append(3, [9], 0), undefined);
    loop.saved();
    loop.saved();
    expect(
      host.sent.map((message) => (message.type === "AppendEntriesResponse" ? message.index : 0)),
    ).toEqual([1, 3]);
  });

  it("a change of only the commit index causes no fsync", () => {
    const { loop, host } = loopOf(3);
    loop.receive(append(1, [7], 0), undefined);
    loop.saved();
    host.take();
    loop.receive({ type: "Heartbeat", from: 2, to: 1, term: 1, leaderCommit: 1, context: 0 }, undefined);
    expect(host.take()).toEqual(["apply 1", "HeartbeatResponse"]);
  });
});

describe("ticks with a slow disk", () => {
  it("one tick is kept during a save and the others are dropped", () => {
    const { loop } = leading();
    const before = loop.ticks;
    loop.propose(7);
    for (let i = 0; i < 5; i++) loop.tick();
    expect(loop.ticks).toBe(before);
    loop.saved();
    expect(loop.ticks).toBe(before + 1);
  });

  it("a leader whose disk hangs sends no heartbeats", () => {
    const { loop, host } = leading();
    loop.tick();
    expect(host.take()).toEqual(["Heartbeat", "Heartbeat"]);
    loop.propose(7);
    host.take();
    for (let i = 0; i < 20; i++) loop.tick();
    expect(host.take()).toEqual([]);
  });
});

describe("reads and dropped proposals", () => {
  it("only the last read confirmed in a batch is reported", () => {
    const { loop, host } = leading();
    loop.propose(7);
    loop.readIndex(100);
    loop.readIndex(101);
    loop.receive({ type: "HeartbeatResponse", from: 2, to: 1, term: 1, context: 2 }, undefined);
    expect(host.reads).toEqual([]);
    loop.saved();
    expect(host.reads).toEqual([101]);
  });

  it("a proposal is dropped without a leader or during a leadership transfer", () => {
    const { loop, host } = loopOf(3);
    loop.propose(5);
    expect(host.droppedData).toEqual([5]);
    const other = leading();
    other.loop.transferLeadership(3);
    other.loop.propose(6);
    expect(other.host.droppedData).toEqual([6]);
    expect(other.loop.node.log.lastIndex).toBe(1);
  });

  it("a proposal made while applying waits for the next batch", () => {
    const { loop, host } = leading();
    host.onApply = () => {
      host.onApply = undefined;
      loop.propose(9);
    };
    loop.propose(7);
    loop.saved();
    loop.receive(acknowledgement(2, 2), undefined);
    expect(host.take().slice(-4)).toEqual(["apply 2", "AppendEntries", "AppendEntries", "save"]);
  });
});

describe("the disk after a crash", () => {
  it("has the whole pending batch after a kill, and a prefix of whole records and entries after a power failure", () => {
    const { loop } = loopOf(3);
    // This append makes the follower write two WAL records: one for the new term and one for the three
    // entries.
    loop.receive(append(1, [7, 8, 9], 0), undefined);
    const survivors = (fraction: number, entries: number): string => {
      const { hardState, entries: kept } = loop.image(false, { fraction, entries });
      return `term ${hardState.term}: ${kept.map(({ data }) => data).join()}`;
    };
    expect(loop.image(true).entries.length).toBe(3);
    expect(survivors(0, 0)).toBe("term 0: ");
    expect(survivors(0, 2)).toBe("term 0: ");
    expect(survivors(0.5, 0)).toBe("term 1: ");
    expect(survivors(0.5, 2)).toBe("term 1: 7,8");
    expect(survivors(0.9, 2)).toBe("term 1: 7,8,9");
    loop.saved();
    expect(survivors(0, 0)).toBe("term 1: 7,8,9");
  });

  it("has a commit index only once a later write has been saved", () => {
    const { loop } = loopOf(3);
    loop.receive(append(1, [7], 0), undefined);
    loop.saved();
    loop.receive({ type: "Heartbeat", from: 2, to: 1, term: 1, leaderCommit: 1, context: 0 }, undefined);
    expect(loop.node.commitIndex).toBe(1);
    expect(loop.image(true).hardState.commitIndex).toBe(0);
    loop.receive(append(2, [8], 1), undefined);
    expect(loop.image(true).hardState.commitIndex).toBe(1);
    expect(loop.image(false).hardState.commitIndex).toBe(0);
    loop.saved();
    expect(loop.image(false).hardState.commitIndex).toBe(1);
  });

  it("supplies the committed entries that a restarted process applies first", () => {
    const entries = [7, 8, 9].map((data, i) => ({ term: 1, index: i + 1, data }));
    const { loop, host } = loopOf(3, { hardState: { term: 1, votedFor: 2, commitIndex: 2 }, entries }, 1);
    loop.start();
    expect(host.take()).toEqual(["apply 2"]);
  });
});

describe("snapshots", () => {
  const snapshot: Snapshot = {
    index: 50,
    term: 1,
    configuration: {
      voters: [1, 2, 3],
      votersOutgoing: [],
      learners: [],
      learnersNext: [],
      autoLeave: false,
    },
  };

  it("a received snapshot is applied and acknowledged once it is durable", () => {
    const { loop, host } = loopOf(3);
    loop.receive({ type: "InstallSnapshot", from: 2, to: 1, term: 1, snapshot }, undefined);
    expect(host.take()).toEqual(["follower of 2", "save"]);
    expect(loop.image(false).snapshot).toBeUndefined();
    loop.saved();
    expect(host.take()).toEqual(["apply snapshot 50 ", "AppendEntriesResponse"]);
    expect(loop.image(false).snapshot?.index).toBe(50);
  });

  it("a local snapshot is skipped if a later one was installed", () => {
    const { loop } = loopOf(3);
    loop.receive(append(1, [7, 8], 2), undefined);
    loop.saved();
    loop.receive({ type: "InstallSnapshot", from: 2, to: 1, term: 1, snapshot }, undefined);
    loop.takeSnapshot(2, 1);
    loop.saved();
    expect(loop.node.snapshot?.index).toBe(50);
  });
});
