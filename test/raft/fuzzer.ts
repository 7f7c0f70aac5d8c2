/**
 * A Raft fuzzer. It runs a group under random delays, loss, duplication, reordering, partitions, slow disks,
 * crashes during writes and restarts, and checks every step. It then ends all faults and requires the group
 * to make progress.
 */
import { assert } from "../../src/base/assert.ts";
import { type RandomStream, RandomStreams } from "../../src/engine/random.ts";
import { isJoint, isVoter, membersOf } from "../../src/raft/configuration.ts";
import type { Message } from "../../src/raft/messages.ts";
import {
  type ConfigurationChange,
  type HardState,
  LEAVE_JOINT,
  type MemberId,
} from "../../src/raft/state.ts";
import { checkEverything } from "./full-check.ts";
import { Group } from "./group.ts";

export interface FuzzOptions {
  readonly seed: number;
  readonly steps: number;
  readonly ignoresSendAfter?: boolean;
  /** Injects a disk bug by altering the hard state that a member reads at a restart. */
  readonly tamper?: (hardState: HardState) => HardState;
}

/** Counts of the events in one run. */
export interface FuzzCounts {
  elections: number;
  crashes: number;
  tornWrites: number;
  restarts: number;
  lost: number;
  repeated: number;
  overtaken: number;
  partitions: number;
  proposals: number;
  committed: number;
  /** How often a member truncated its log to match a leader's. */
  conflicts: number;
  /** Crashes in which only some of the entries of one disk write survived. */
  tornEntries: number;
  transfers: number;
  /** Campaigns that a leadership transfer started. */
  transferCampaigns: number;
  snapshots: number;
  installed: number;
  /**
   * `changes` counts proposed configuration changes, and `configurations` counts those applied on any member.
   */
  changes: number;
  configurations: number;
  jointConfigurations: number;
  reads: number;
  readsAnswered: number;
  /**
   * 1 if the run ended with a removed member blocking all elections (see {@link isBlockedByRemoved}), or else
   * 0.
   */
  stranded: number;
}

/**
 * The fault rates of one fuzz run. Each run samples its own rates, and many are zero, so different runs
 * stress different combinations of faults.
 */
interface FaultRates {
  readonly lossPercent: number;
  readonly repeatPercent: number;
  readonly reorderPercent: number;
  /**
   * The percentage of steps that tick a member. A high value makes the network and the disks slow relative to
   * the election timeout, which causes many elections.
   */
  readonly tickPercent: number;
  readonly diskPercent: number;
  readonly crashPerMille: number;
  readonly partitionPerMille: number;
  /**
   * How often, per 1,000 steps, a member is made to campaign although its election timeout has not expired.
   */
  readonly campaignPerMille: number;
  readonly downMax: number;
  readonly transferPerMille: number;
  readonly snapshotPerMille: number;
  readonly changePerMille: number;
  readonly readPerMille: number;
  /** The maximum number of messages in flight. If there are more, random messages are dropped. */
  readonly backlogMax: number;
}

export function fuzzRaft(options: FuzzOptions): FuzzCounts {
  const streams = new RandomStreams(`raft-swarm/${options.seed}`);
  const random = streams.stream("schedule");
  const timeouts = streams.counted("timeouts");
  const size = [1, 3, 3, 5, 5, 4][random.below(6)] as number;
  const rates = sampleFaultRates(random, size);
  const electionTicks = 3 + random.below(8);
  const group = new Group(
    Array.from({ length: size }, (_, i) => i + 1),
    {
      preVote: random.below(4) > 0,
      checkQuorum: random.below(4) > 0,
      electionTicks,
      inflightMessagesMax: 1 + random.below(4),
      entriesPerMessageMax: 1 + random.below(5),
      ignoresSendAfter: options.ignoresSendAfter === true,
      stepDownOnRemoval: random.below(2) === 0,
      appliesStableOnly: random.below(4) === 0,
      sampleElectionTicks: (id, term, nth) =>
        electionTicks + Math.floor(timeouts.uniform(id * 1_000_000 + term, nth) * electionTicks),
    },
  );
  return new RaftFuzzer(group, random, rates, options).run();
}

function sampleFaultRates(random: RandomStream, size: number): FaultRates {
  const zeroOrUpTo = (max: number) => (random.below(2) === 0 ? 0 : 1 + random.below(max));
  return {
    lossPercent: zeroOrUpTo(25),
    repeatPercent: zeroOrUpTo(10),
    reorderPercent: zeroOrUpTo(60),
    tickPercent: [5, 10, 20, 35][random.below(4)] as number,
    diskPercent: [20, 60, 100][random.below(3)] as number,
    crashPerMille: zeroOrUpTo(15),
    partitionPerMille: zeroOrUpTo(15),
    campaignPerMille: zeroOrUpTo(15),
    backlogMax: [8, 30, 100][random.below(3)] as number,
    transferPerMille: zeroOrUpTo(10),
    snapshotPerMille: zeroOrUpTo(15),
    changePerMille: zeroOrUpTo(20),
    readPerMille: zeroOrUpTo(60),
    downMax: random.below(3) === 0 ? size : Math.floor((size - 1) / 2),
  };
}

/**
 * Detects a known case in which the group cannot elect a leader. A member applies a configuration change only
 * when it learns that the change is committed. Suppose that a leader commits its own removal and loses
 * leadership before any follower learns of the commit. The followers still need the removed member's vote,
 * but it refuses if its log is longer than theirs. It cannot campaign either, because it is no longer a
 * voter. etcd's raft library has the same problem, and an operator has to resolve it.
 */
function isBlockedByRemoved(group: Group): boolean {
  return group.nodes.some(
    (removed) =>
      !isVoter(removed.configuration, removed.id) &&
      group.nodes.some(
        (other) =>
          isVoter(other.configuration, removed.id) &&
          other.commitIndex < removed.commitIndex &&
          other.log.lastIndex < removed.log.lastIndex,
      ),
  );
}

class RaftFuzzer {
  readonly #group: Group;
  readonly #random: RandomStream;
  readonly #rates: FaultRates;
  readonly #options: FuzzOptions;
  #nextData = 1;
  readonly #counts: FuzzCounts = {
    elections: 0,
    crashes: 0,
    tornWrites: 0,
    restarts: 0,
    lost: 0,
    repeated: 0,
    overtaken: 0,
    partitions: 0,
    proposals: 0,
    committed: 0,
    conflicts: 0,
    tornEntries: 0,
    transfers: 0,
    transferCampaigns: 0,
    snapshots: 0,
    installed: 0,
    changes: 0,
    configurations: 0,
    jointConfigurations: 0,
    reads: 0,
    readsAnswered: 0,
    stranded: 0,
  };

  constructor(group: Group, random: RandomStream, rates: FaultRates, options: FuzzOptions) {
    this.#group = group;
    this.#random = random;
    this.#rates = rates;
    this.#options = options;
  }

  run(): FuzzCounts {
    const group = this.#group;
    // Start two spare members that configuration changes may add later. They receive no messages until then.
    if (this.#rates.changePerMille > 0) {
      for (const spare of [1, 2]) group.add(group.voters.length + spare);
    }
    for (const id of group.memberIds) group.heldDisks.add(id);
    for (let step = 0; step < this.#options.steps; step++) this.#step();
    checkEverything(this.#group.nodes, this.#group.invariants);
    this.#healAndRequireProgress();
    this.#counts.elections = this.#group.invariants.leaders.size;
    this.#counts.committed = this.#group.invariants.committedIndex;
    this.#counts.conflicts = this.#group.conflicts;
    Object.assign(this.#counts, this.#group.counts);
    return this.#counts;
  }

  #step(): void {
    const group = this.#group;
    const random = this.#random;
    if (random.below(1000) < this.#rates.crashPerMille) this.#crashOrRestart();
    if (random.below(1000) < this.#rates.partitionPerMille) this.#partitionOrHeal();
    const id = this.#randomMember();
    if (group.isUp(id)) this.#actAsOperator(id);
    if (random.below(1000) < this.#rates.campaignPerMille && group.isUp(id)) group.campaign(id);
    if (random.below(100) < this.#rates.tickPercent) {
      if (group.isUp(id)) group.tick(id);
      return;
    }
    const kind = random.below(20);
    if (kind === 0) this.#propose(id);
    else if (kind >= 10) this.#moveMessages();
    else if (group.isUp(id) && random.below(100) < this.#rates.diskPercent) this.#advanceDisk(id);
  }

  #randomMember(): MemberId {
    const { memberIds } = this.#group;
    return memberIds[this.#random.below(memberIds.length)] as MemberId;
  }

  /**
   * Performs random host and operator actions: leadership transfers, snapshots, configuration changes and
   * reads.
   */
  #actAsOperator(id: MemberId): void {
    const group = this.#group;
    const random = this.#random;
    const { transferPerMille, snapshotPerMille, changePerMille, readPerMille } = this.#rates;
    if (random.below(1000) < transferPerMille) {
      this.#counts.transfers += 1;
      group.transferLeadership(id, this.#randomMember());
    }
    if (random.below(1000) < snapshotPerMille) this.#takeSnapshot(id);
    if (random.below(1000) < changePerMille) {
      this.#counts.changes += 1;
      group.proposeChange(id, this.#randomChange(id), this.#nextData++);
    }
    if (random.below(1000) < readPerMille) {
      // Send about half of the reads to a member that considers itself leader, where a stale read is
      // possible.
      const leaders = group.nodes.filter((node) => node.role === "leader");
      const leader = leaders[random.below(2 * leaders.length + 1)];
      this.#counts.reads += 1;
      group.readIndex(leader?.id ?? id, this.#nextData++);
    }
  }

  #takeSnapshot(id: MemberId): void {
    const node = this.#group.node(id);
    const before = node.snapshot?.index ?? 0;
    // A snapshot can cover only applied entries, which may lag behind the commit index.
    const applied = this.#group.applied.get(id)?.length ?? 0;
    if (applied <= before) return;
    const index = before + 1 + this.#random.below(applied - before);
    this.#counts.snapshots += 1;
    this.#group.takeSnapshot(id, index, index - this.#random.below(4));
  }

  #randomChange(id: MemberId): ConfigurationChange {
    const random = this.#random;
    if (isJoint(this.#group.node(id).configuration) && random.below(2) === 0) return LEAVE_JOINT;
    const types = ["add-voter", "add-voter", "add-learner", "remove"] as const;
    return {
      transition: (["auto", "auto", "implicit", "explicit"] as const)[random.below(4)] ?? "auto",
      changes: Array.from({ length: 1 + random.below(3) }, () => ({
        type: types[random.below(types.length)] ?? "remove",
        member: this.#randomMember(),
      })),
    };
  }

  #propose(id: MemberId): void {
    if (!this.#group.isUp(id)) return;
    const data = Array.from({ length: 1 + this.#random.below(3) }, () => this.#nextData++);
    this.#counts.proposals += data.length;
    this.#group.propose(id, ...data);
  }

  #advanceDisk(id: MemberId): void {
    const node = this.#group.node(id);
    const behind = node.writeSequence - node.durableSequence;
    if (behind > 0) this.#group.persisted(id, node.durableSequence + 1 + this.#random.below(behind));
  }

  #moveMessages(): void {
    const { network } = this.#group;
    // Limit the backlog, because an ever-growing queue would prevent any election from finishing.
    while (network.length > this.#rates.backlogMax)
      for (const message of network.splice(this.#random.below(network.length), 1)) this.#group.lose(message);
    for (let i = this.#random.below(4); i >= 0; i--) this.#moveOneMessage();
  }

  #moveOneMessage(): void {
    const { network, partitioned } = this.#group;
    const { lossPercent, repeatPercent, reorderPercent } = this.#rates;
    const random = this.#random;
    if (network.length === 0) return;
    const position = random.below(100) < reorderPercent ? random.below(network.length) : 0;
    const message = network[position] as Message;
    if (position > 0) this.#counts.overtaken += 1;
    if (random.below(100) < repeatPercent) this.#counts.repeated += 1;
    else network.splice(position, 1);
    if (partitioned.has(`${message.from}>${message.to}`) || random.below(100) < lossPercent) {
      this.#counts.lost += 1;
      this.#group.lose(message);
    } else this.#group.deliver(message);
  }

  /** Picks a random member, with a bias towards the leader because its failure matters most. */
  #victim(): MemberId {
    const { leader } = this.#group;
    const any = this.#randomMember();
    return leader !== undefined && this.#random.below(2) === 0 ? leader : any;
  }

  #crashOrRestart(): void {
    const group = this.#group;
    const random = this.#random;
    const down = group.memberIds.filter((member) => !group.isUp(member));
    const toRestart = down[random.below(2 * down.length + 1)];
    if (toRestart !== undefined) {
      this.#restart(toRestart);
      return;
    }
    const id = this.#victim();
    if (!group.isUp(id)) return;
    if (group.memberIds.length - group.nodes.length >= this.#rates.downMax) return;
    const { durableSequence, writeSequence } = group.node(id);
    const survived = durableSequence + random.below(writeSequence - durableSequence + 1);
    if (survived < writeSequence) this.#counts.tornWrites += 1;
    this.#counts.crashes += 1;
    const tornEntries = 1 + random.below(3);
    const before = group.node(id).durableImage(survived).entries.length;
    if (group.node(id).durableImage(survived, tornEntries).entries.length !== before)
      this.#counts.tornEntries += 1;
    group.crash(id, survived, tornEntries);
  }

  #restart(id: MemberId): void {
    this.#counts.restarts += 1;
    this.#group.restart(id, this.#options.tamper);
    this.#group.heldDisks.add(id);
  }

  #partitionOrHeal(): void {
    const { partitioned } = this.#group;
    const random = this.#random;
    if (random.below(2) === 0) {
      this.#group.heal();
      return;
    }
    this.#counts.partitions += 1;
    const id = this.#victim();
    if (random.below(2) === 0) this.#group.isolate(id);
    else partitioned.add(`${id}>${this.#randomMember()}`);
  }

  /** Ends all faults, then requires that a leader is elected and that all members apply a new proposal. */
  #healAndRequireProgress(): void {
    const group = this.#group;
    group.heal();
    this.#startAll();
    group.heldDisks.clear();
    for (const id of group.memberIds) group.sync(id);
    const last = this.#nextData++;
    let isDone = false;
    for (let round = 0; round < 900 && !isDone; round++) {
      group.settle();
      this.#administer(round, last);
      for (const { id } of group.nodes) group.tick(id);
      const { leader } = group;
      isDone =
        leader !== undefined &&
        membersOf(group.node(leader).configuration).every((id) => group.applied.get(id)?.includes(last));
    }
    if (!isDone && isBlockedByRemoved(group)) this.#counts.stranded += 1;
    else assert(isDone, "no progress after all faults ended");
    group.settle();
    checkEverything(group.nodes, group.invariants);
    this.#checkApplied();
  }

  #startAll(): void {
    for (const id of this.#group.memberIds) if (!this.#group.isUp(id)) this.#restart(id);
    this.#group.heldDisks.clear();
  }

  /**
   * Does what an operator would do to let the group make progress after membership changes. It transfers
   * leadership away from a removed leader, and stops removed members, which would otherwise campaign forever.
   * It also restarts the members that are needed, and periodically proposes the entry `last`.
   */
  #administer(round: number, last: number): void {
    const group = this.#group;
    const { leader } = group;
    if (leader === undefined) {
      if (round % 30 === 0) this.#startAll();
      return;
    }
    const { configuration } = group.node(leader);
    if (!isVoter(configuration, leader)) {
      if (round % 15 === 0) group.transferLeadership(leader, configuration.voters[0] as MemberId);
      return;
    }
    const members = membersOf(configuration);
    for (const id of group.memberIds) {
      if (members.includes(id) && !group.isUp(id)) this.#startAll();
      else if (!members.includes(id) && group.isUp(id)) group.crash(id);
    }
    if (round % 30 === 29) group.propose(leader, last);
  }

  /** Checks that each member has applied exactly a prefix of the committed entries since its last start. */
  #checkApplied(): void {
    const { applied, invariants, memberIds } = this.#group;
    for (const id of memberIds) {
      for (const [i, data] of (applied.get(id) ?? []).entries()) {
        assert(
          invariants.committedEntry(i + 1)?.data === data,
          `member ${id} applied ${data} as entry ${i + 1}`,
        );
      }
    }
  }
}
