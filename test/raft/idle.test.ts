/** Checks that skipping idle ticks leaves every member in the same state as simulating them. */
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { RandomStreams } from "../../src/engine/random.ts";
import type { RaftNode } from "../../src/raft/node.ts";
import { gateOrNightly } from "../base/sample-size.ts";
import { Group } from "./group.ts";

interface Case {
  readonly size: number;
  readonly down: number;
  readonly learners: number;
  readonly electionTicks: number;
  readonly heartbeatTicks: number;
  readonly checkQuorum: boolean;
  readonly preVote: boolean;
  readonly proposals: number;
  readonly before: number;
  readonly rounds: number;
  readonly seed: number;
}

const cases: fc.Arbitrary<Case> = fc.record({
  size: fc.integer({ min: 1, max: 7 }),
  down: fc.integer({ min: 0, max: 3 }),
  learners: fc.integer({ min: 0, max: 2 }),
  electionTicks: fc.integer({ min: 3, max: 12 }),
  heartbeatTicks: fc.integer({ min: 1, max: 4 }),
  checkQuorum: fc.boolean(),
  preVote: fc.boolean(),
  proposals: fc.integer({ min: 0, max: 3 }),
  before: fc.integer({ min: 0, max: 25 }),
  rounds: fc.integer({ min: 1, max: 60 }),
  seed: fc.integer({ min: 0, max: 1_000_000 }),
});

/** Returns a group led by member 1, in which some members crashed after receiving part of the log. */
function groupWithLeader(one: Case): Group {
  const members = Array.from({ length: one.size + one.learners }, (_, i) => i + 1);
  const group = new Group(members.slice(0, one.size), {
    learners: members.slice(one.size),
    electionTicks: one.electionTicks,
    heartbeatTicks: Math.min(one.heartbeatTicks, one.electionTicks - 1),
    checkQuorum: one.checkQuorum,
    preVote: one.preVote,
    sampleElectionTicks: (id) => one.electionTicks + (id % one.electionTicks),
  });
  for (const id of members.slice(one.size)) group.add(id);
  group.campaign(1);
  group.settle();
  for (let i = 0; i < one.proposals; i++) {
    if (i === 1) for (const id of dead(one)) group.crash(id);
    group.propose(1, 100 + i);
    group.settle();
  }
  for (const id of dead(one)) if (group.isUp(id)) group.crash(id);
  return group;
}

function dead(one: Case): number[] {
  const count = Math.min(one.down, one.size - 1);
  return Array.from({ length: count }, (_, i) => one.size - i);
}

/**
 * Simulates or skips rounds in which every member ticks once. In each round, a seeded random choice decides
 * whether a follower ticks before or after it receives the leader's heartbeat.
 */
class Rounds {
  readonly #stream: ReturnType<RandomStreams["counted"]>;
  #round = 0;

  constructor(seed: number) {
    this.#stream = new RandomStreams(`quiet/${seed}`).counted("order");
  }

  simulate(group: Group, count: number): void {
    for (let i = 0; i < count; i++) {
      this.#round += 1;
      group.tick(1);
      for (const id of followers(group)) if (!this.#receivesFirst(id, this.#round)) group.tick(id);
      group.settle();
      for (const id of followers(group)) if (this.#receivesFirst(id, this.#round)) group.tick(id);
    }
  }

  skip(group: Group, count: number): void {
    const leader = group.node(1);
    const others = followers(group).map((id) => group.node(id));
    const last = leader.lastHeartbeatWithin(count);
    leader.skipTicksAsLeader(others, count);
    for (const follower of others) {
      const receivesFirst = this.#receivesFirst(follower.id, this.#round + last);
      follower.skipTicksAsFollower(count, last === 0 ? undefined : count - last + (receivesFirst ? 1 : 0));
    }
    this.#round += count;
  }

  #receivesFirst(id: number, round: number): boolean {
    return this.#stream.uniform(id, round) < 0.5;
  }
}

function followers(group: Group): number[] {
  return group.memberIds.filter((id) => id !== 1 && group.isUp(id));
}

function isIdle(group: Group): boolean {
  const leader = group.node(1);
  return leader.isIdleWith(followers(group).map((id) => group.node(id)));
}

const describeAll = (group: Group) => group.nodes.map((node: RaftNode) => node.describe()).join("\n");

describe("an idle group", () => {
  it("has the same state after skipped and simulated ticks, and behaves the same afterwards", async () => {
    const numRuns = gateOrNightly(150, 600);
    let idleCases = 0;
    await fc.assert(
      fc.property(cases, (one) => {
        const [slow, fast] = [groupWithLeader(one), groupWithLeader(one)];
        const [slowRounds, fastRounds] = [new Rounds(one.seed), new Rounds(one.seed)];
        slowRounds.simulate(slow, one.before);
        fastRounds.simulate(fast, one.before);
        expect(describeAll(fast)).toBe(describeAll(slow));
        if (slow.node(1).role !== "leader" || !isIdle(slow)) return;
        idleCases += 1;
        slowRounds.simulate(slow, one.rounds);
        fastRounds.skip(fast, one.rounds);
        expect(describeAll(fast)).toBe(describeAll(slow));
        // Crash the followers with even ids and keep simulating both groups. What happens next depends on the
        // timers and counters that the skip had to update, so an error in them would show.
        for (const id of followers(slow).filter((id) => id % 2 === 0)) {
          slow.crash(id);
          fast.crash(id);
        }
        slowRounds.simulate(slow, 2 * one.electionTicks);
        fastRounds.simulate(fast, 2 * one.electionTicks);
        expect(describeAll(fast)).toBe(describeAll(slow));
      }),
      { seed: 4, numRuns },
    );
    expect(idleCases).toBeGreaterThan(numRuns / 2);
  });

  const five: Case = {
    size: 5,
    down: 0,
    learners: 0,
    electionTicks: 10,
    heartbeatTicks: 1,
    checkQuorum: true,
    preVote: true,
    proposals: 1,
    before: 3,
    rounds: 1,
    seed: 1,
  };
  const idleFive = () => {
    const group = groupWithLeader(five);
    new Rounds(five.seed).simulate(group, five.before);
    expect(isIdle(group)).toBe(true);
    return group;
  };

  it("stops being idle on a proposal, until every member knows that it is committed", () => {
    const group = idleFive();
    group.propose(1, 7);
    expect(isIdle(group)).toBe(false);
    group.settle();
    expect(isIdle(group)).toBe(true);
  });

  it("is not idle during a read, an fsync or a leadership transfer", () => {
    const reading = idleFive();
    reading.readIndex(1, 1);
    expect(isIdle(reading)).toBe(false);
    reading.settle();
    expect(isIdle(reading)).toBe(true);

    const writing = idleFive();
    writing.heldDisks.add(3);
    writing.propose(1, 7);
    writing.settle();
    expect(isIdle(writing)).toBe(false);
    writing.sync(3);
    writing.settle();
    expect(isIdle(writing)).toBe(true);

    const leaving = idleFive();
    leaving.transferLeadership(1, 2);
    expect(isIdle(leaving)).toBe(false);
  });

  it("is not idle if a follower is close to its election timeout or has forgotten the leader", () => {
    const silent = idleFive();
    silent.tick(2, 9);
    expect(isIdle(silent)).toBe(false);

    const forgetful = idleFive();
    forgetful.forgetLeader(2);
    expect(isIdle(forgetful)).toBe(false);
  });

  it("is not idle if the next quorum check would fail", () => {
    const group = idleFive();
    for (const id of [3, 4, 5]) group.crash(id);
    expect(isIdle(group)).toBe(false);
    expect(() => group.node(1).skipTicksAsLeader([group.node(2)], 1)).toThrow("does not lead an idle group");
  });
});
