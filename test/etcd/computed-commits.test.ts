/** All delays are constant, so computed commits must have exactly the times that Raft's messages give. */
import { range } from "d3-array";
import { describe, expect, it } from "vitest";
import { present } from "../../src/base/assert.ts";
import type { Micros } from "../../src/base/units/time.ts";
import { ComputedCommits } from "../../src/etcd/computed-commits.ts";
import type { EtcdModel } from "../../src/etcd/model.ts";
import { steadyQuorumOf } from "../../src/etcd/steady-quorum.ts";
import { constant, MS, modelOf, S, TestGroup } from "./groups.ts";

/** A settled group whose leader is member 0. Times count from a point between two heartbeats. */
class Writes {
  readonly lab: TestGroup;
  /** For each member, the entries that it has applied. */
  readonly applied: { entry: number; index: number; atUs: Micros }[][];
  #computed: ComputedCommits | undefined;
  #originUs = 0;

  constructor(model: EtcdModel) {
    this.applied = model.members.map(() => []);
    this.lab = new TestGroup(model, "commits", {
      hosted: (member, index, entry) =>
        this.applied[member]?.push({ entry, index, atUs: this.lab.world.now - this.#originUs }),
      proposing: () => this.handOver(),
    }).untilReady();
    if (this.lab.leader !== 0) this.server(this.lab.leader).loop.transferLeadership(1);
    this.settle();
  }

  settle(): void {
    this.#originUs = (Math.ceil(this.lab.world.now / S) + 60) * S + 40 * MS;
    this.lab.world.run(this.#originUs);
  }

  get quorum() {
    const { group, world, model } = this.lab;
    return steadyQuorumOf(group.member(0), group.members, world.network, model.heartbeatUs);
  }

  server(member: number) {
    return present(this.lab.group.member(member).server, "the member runs");
  }

  compute(isComputed = true): this {
    const { group, world } = this.lab;
    if (isComputed)
      this.#computed = new ComputedCommits(group, world.network, present(this.quorum, "it is steady"));
    return this;
  }

  /** Returns whether the commit is computed. */
  propose(member: number, entry: number): boolean {
    const isComputed = this.#computed?.propose(member, entry, this.lab.world.now) === true;
    if (!isComputed) this.server(member).hosted.propose(entry);
    return isComputed;
  }

  runTo(atUs: Micros): void {
    while (this.#computed !== undefined && this.#computed.nextUs <= this.#originUs + atUs) {
      this.lab.world.run(this.#computed.nextUs);
      this.#computed.step();
    }
    this.lab.world.run(this.#originUs + atUs);
  }

  handOver(): void {
    const computed = this.#computed;
    this.#computed = undefined;
    computed?.handOver(() => undefined);
  }

  entriesOf(member: number): number[] {
    return present(this.applied[member], "the member exists").map(({ entry }) => entry);
  }
}

/** The last of the members is 7.3 ms from the others, so that it lags behind every commit. */
function withRemote(model: EtcdModel): EtcdModel {
  const remote = model.members.length - 1;
  const far = { oneWayUs: constant(7_300), loss: 0 };
  const paths = model.paths.map((row, a) =>
    row.map((path, b) => (a === remote || b === remote ? far : path)),
  );
  return { ...model, paths };
}

describe("a computed commit", () => {
  it.each([
    ["the leader", 0, [3, 4, 4]],
    ["a follower", 1, [4, 5, 5]],
  ])("through %s takes a round trip and an fsync, and changes no log yet", (_, member, appliedMs) => {
    const writes = new Writes(modelOf(3)).compute();
    const index = writes.server(0).appliedIndex;
    writes.propose(member, 7);
    writes.runTo(S);
    expect(writes.applied).toEqual(appliedMs.map((ms) => [{ entry: 7, index: index + 1, atUs: ms * MS }]));
    expect(writes.lab.group.members.map(({ lastLogIndex }) => lastLogIndex)).toEqual([index, index, index]);
  });

  const LAYOUTS: [string, EtcdModel, number[]][] = [
    ["one member", modelOf(1), []],
    ["five members", withRemote(modelOf(5)), []],
    ["a majority that needs the remote member", withRemote(modelOf(5)), [2, 3]],
    [
      "a learner that is nearer than the second voter",
      withRemote(modelOf(2, {}, [{ isLearner: true }, {}])),
      [1],
    ],
  ];

  it.each(LAYOUTS)("has Raft's order and times in a burst, with %s", (_, model, down) => {
    const [computed, simulated] = [true, false].map((isComputed) => {
      const writes = new Writes(model);
      // With equal disks, an fsync would end just as the next batch arrives, and the order of two events would decide.
      for (const member of model.members.keys())
        writes.lab.group.setFsync(member, constant(937 - 61 * member));
      for (const member of down) writes.lab.group.kill(member);
      writes.settle();
      writes.compute(isComputed);
      const last = model.members.length - 1;
      // The second and third write share an fsync, and later ones overtake that of the remote member.
      for (const [nth, atUs] of [0, 210, 470, 530, 2_490, 3_170].entries()) {
        writes.runTo(atUs);
        expect(writes.propose(nth === 3 ? last : 0, nth + 1)).toBe(isComputed);
      }
      writes.runTo(50 * MS);
      return writes.applied;
    });
    expect(computed?.[0]).toHaveLength(6);
    expect(computed).toEqual(simulated);
  });
});

describe("a handover", () => {
  const FAILURES: [string, (lab: TestGroup) => void][] = [
    ["nothing fails", () => undefined],
    ["the leader is killed", (lab) => lab.group.kill(0)],
    ["the leader is cut off", (lab) => lab.isolate(0)],
    ["the remote member is cut off", (lab) => lab.isolate(2)],
  ];

  it.each(FAILURES)("at any moment of a write leaves each member with Raft's entries if %s", (_, fail) => {
    for (const atUs of [300, 1_500, 2_500, 3_500, 4_500, 5_500, 9_500, 12_000]) {
      const [computed, simulated] = [true, false].map((isComputed) => {
        const writes = new Writes(withRemote(modelOf(3, { skips: true }))).compute(isComputed);
        writes.propose(1, 1);
        writes.runTo(atUs);
        writes.handOver();
        fail(writes.lab);
        writes.runTo(5 * S);
        return writes.lab.group.members.map(({ number, lastLogIndex }) => [
          writes.entriesOf(number),
          lastLogIndex,
        ]);
      });
      expect(computed, `after ${atUs} µs`).toEqual(simulated);
    }
  });

  it("sends nothing if every member has applied every entry, and leaves the entries on the disks", () => {
    const writes = new Writes(modelOf(3)).compute();
    writes.propose(0, 7);
    writes.runTo(10 * MS);
    const { simulation } = writes.lab.world;
    const { waiting } = simulation;
    writes.handOver();
    expect([simulation.waiting, writes.quorum !== undefined]).toEqual([waiting, true]);
    for (const member of writes.lab.group.members) expect(member.image.entries.at(-1)?.data).toBe(-7);
  });

  it.each([
    [10 * MS, 0],
    [200 * MS, 1],
  ])("and a crash %i µs after a write leave %i more entries applied, as with Raft", (atUs, kept) => {
    for (const isComputed of [true, false]) {
      const writes = new Writes(modelOf(3)).compute(isComputed);
      const before = writes.server(1).appliedIndex;
      writes.propose(0, 7);
      writes.runTo(atUs);
      writes.handOver();
      writes.lab.group.kill(1);
      expect(writes.lab.group.member(1).appliedIndex).toBe(before + kept);
    }
  });

  it("precedes a write of etcd's own, which gets the next index", () => {
    const writes = new Writes(modelOf(3)).compute();
    const before = writes.server(0).appliedIndex;
    writes.propose(0, 7);
    expect(writes.lab.put(1, "key").outcome.type).toBe("put");
    expect([writes.applied[0]?.[0]?.index, writes.server(0).appliedIndex]).toEqual([before + 1, before + 2]);
  });

  it("compacts the logs as Raft does, so that a member that was down gets a snapshot", () => {
    const retention = { snapshotCount: 30, memorySnapshotCount: 8, snapshotCatchUpEntries: 5, skips: true };
    const [computed, simulated] = [true, false].map((isComputed) => {
      const writes = new Writes(modelOf(3, retention));
      writes.lab.group.kill(2);
      writes.settle();
      writes.compute(isComputed);
      const left = writes.server(0).entriesUntilSnapshot;
      const areComputed = range(40).map((nth) => {
        writes.runTo(nth * 10 * MS);
        return writes.propose(0, nth + 1);
      });
      expect(areComputed.filter(Boolean)).toHaveLength(isComputed ? left : 0);
      writes.lab.group.startMember(2);
      writes.settle();
      expect(writes.entriesOf(2)).toEqual([]);
      return writes.lab.group.members.map(({ number, appliedIndex, image }) => [
        appliedIndex,
        image.snapshot?.index,
        writes.server(number).loop.node.log.firstIndex,
      ]);
    });
    expect(computed).toEqual(simulated);
  });
});

describe("a steady quorum", () => {
  const setPath = (oneWayUs: Micros, loss: number) => (writes: Writes) =>
    writes.lab.world.network.setPath(0, 1, { oneWayUs: constant(oneWayUs), loss });
  const settled = (change: (lab: TestGroup) => void) => (writes: Writes) => {
    change(writes.lab);
    writes.settle();
  };
  const cutFromLeader = settled((lab) => {
    lab.partition(0, 2);
    lab.partition(2, 0);
  });
  const afterWrite = (member: number, atUs: Micros) => (writes: Writes) => {
    writes.propose(member, 1);
    writes.runTo(atUs);
  };
  const CASES: [string, number[] | undefined, ...((writes: Writes) => void)[]][] = [
    ["nothing has happened", [1, 2]],
    ["a link rarely loses a packet", [1, 2], setPath(MS, 1e-4)],
    ["a link loses more", undefined, setPath(MS, 2e-4)],
    ["a round trip takes a tick", undefined, setPath(99 * MS, 0)],
    ["a proposal is on its way to the leader", undefined, afterWrite(1, 500)],
    ["the followers have yet to learn of a commit", undefined, afterWrite(0, 3_500)],
    ["a write has been applied and acknowledged", [1, 2], afterWrite(0, 5_000)],
    ["a follower is paused", undefined, ({ lab }) => lab.group.pause(2)],
    ["the leader is paused", undefined, ({ lab }) => lab.group.pause(0)],
    [
      "a follower defragments",
      undefined,
      (writes) => writes.server(1).defragmentation.request(S, () => undefined),
    ],
    ["a follower has just been killed", undefined, ({ lab }) => lab.group.kill(2)],
    ["the leader knows that a follower is down", [1], settled((lab) => lab.group.kill(2))],
    ["a follower has just been cut off", undefined, ({ lab }) => lab.isolate(2)],
    ["the leader has given up a follower that is cut off", [1], settled((lab) => lab.isolate(2))],
    [
      "that partition has just healed",
      undefined,
      settled((lab) => lab.isolate(2)),
      ({ lab }) => lab.rejoin(2),
    ],
    ["a member with the whole log can ask a follower for its vote", undefined, cutFromLeader],
    ["that member has missed a write", [1], cutFromLeader, afterWrite(0, 10 * MS)],
  ];

  it.each(CASES.map(([name, followers, ...changes]) => ({ name, followers, changes })))(
    "has the followers $followers if $name",
    ({ followers, changes }) => {
      const backgroundTraffic = { heartbeats: 1500, forwarded: 14_000, entries: 7000 };
      const writes = new Writes(modelOf(3, { skips: true, backgroundTraffic }));
      for (const change of changes) change(writes);
      expect(writes.quorum?.followers.map(({ member }) => member)).toEqual(followers);
    },
  );
});
