/**
 * A test harness for a Raft group, with a simple network and disks. A test advances it step by step or until
 * nothing is left to do. Messages wait in one queue until they are delivered. Fsyncs complete immediately
 * unless the member is in `heldDisks`. `RaftInvariants` checks every step.
 */
import { assert } from "../../src/base/assert.ts";
import { RaftInvariants } from "../../src/raft/checkers.ts";
import { type Effects, ETCD_RAFT_DEFAULTS, type RaftConfig } from "../../src/raft/host.ts";
import type { Message } from "../../src/raft/messages.ts";
import { RaftNode } from "../../src/raft/node.ts";
import {
  type ConfigurationChange,
  type DurableImage,
  type Entry,
  type HardState,
  type MemberId,
  NONE,
} from "../../src/raft/state.ts";

export interface GroupOptions extends Partial<Omit<RaftConfig, "id" | "voters">> {
  /** The initial disk contents of members that do not start empty. */
  readonly disks?: Readonly<Record<MemberId, DurableImage>>;
  /** Injects a bug: the host sends messages without waiting for the disk. */
  readonly ignoresSendAfter?: boolean;
  /** Disables the invariant checks, for tests that forge messages and so create unreachable states. */
  readonly isForged?: boolean;
}

const EMPTY_IMAGE: DurableImage = { hardState: { term: 0, votedFor: NONE, commitIndex: 0 }, entries: [] };

interface PendingMessage {
  readonly message: Message;
  readonly sendAfter: number;
}

export class Group {
  readonly voters: readonly MemberId[];
  readonly invariants = new RaftInvariants();
  readonly options: GroupOptions;
  readonly #nodes = new Map<MemberId, RaftNode>();
  readonly #down = new Map<MemberId, ReturnType<RaftNode["durableImage"]>>();
  readonly #readFloors = new Map<string, number>();
  readonly #waiting = new Map<MemberId, PendingMessage[]>();
  /** The data that each member has applied since its last start, in order. */
  readonly applied = new Map<MemberId, number[]>();
  /**
   * Each member's confirmed reads, in order. `index` is the log index that the member must apply before it
   * serves the read.
   */
  readonly reads = new Map<MemberId, { context: number; index: number }[]>();
  /** The dropped proposals, in order. */
  readonly dropped: number[] = [];
  /** The messages in flight, oldest first. */
  readonly network: Message[] = [];
  readonly heldDisks = new Set<MemberId>();
  /** The partitioned links, as "from>to". */
  readonly partitioned = new Set<string>();
  /** Whether the sender of a snapshot is automatically notified when the snapshot is delivered. */
  reportsSnapshots = true;
  /**
   * Test hooks. `onDeliver` is called before a member receives a message, and `onStep` after it has handled
   * any input.
   */
  onDeliver: ((message: Message) => void) | undefined;
  onStep: ((node: RaftNode, effects: Effects) => void) | undefined;
  steps = 0;
  /** Counts of rare events, which the fuzzer uses to check that its runs cover them. */
  readonly counts = {
    transferCampaigns: 0,
    installed: 0,
    configurations: 0,
    jointConfigurations: 0,
    readsAnswered: 0,
  };
  /** How often a member truncated its log to match a leader's. */
  conflicts = 0;

  constructor(voters: readonly MemberId[], options: GroupOptions = {}) {
    this.voters = voters;
    this.options = options;
    for (const id of voters) {
      this.#boot(id, options.disks?.[id] ?? EMPTY_IMAGE);
    }
  }

  get nodes(): RaftNode[] {
    return [...this.#nodes.values()];
  }

  isUp(id: MemberId): boolean {
    return this.#nodes.has(id);
  }

  node(id: MemberId): RaftNode {
    const node = this.#nodes.get(id);
    assert(node !== undefined, `member ${id} is down`);
    return node;
  }

  /** All members that have ever started, in order of their first start. */
  get memberIds(): MemberId[] {
    return [...this.applied.keys()];
  }

  get leader(): MemberId | undefined {
    const leaders = this.nodes.filter((node) => node.role === "leader").sort((a, b) => b.term - a.term);
    return leaders[0]?.id;
  }

  /** Returns the terms of the member's log entries, separated by spaces. */
  terms(id: MemberId): string {
    const { log } = this.node(id);
    const count = log.lastIndex - log.firstIndex + 1;
    return Array.from({ length: count }, (_, i) => log.termAt(log.firstIndex + i)).join(" ");
  }

  tick(id: MemberId, count = 1): void {
    for (let i = 0; i < count; i++) this.#handleEffects(id, this.node(id).tick());
  }

  campaign(id: MemberId): void {
    this.#handleEffects(id, this.node(id).campaign());
  }

  propose(id: MemberId, ...data: number[]): void {
    this.#handleEffects(id, this.node(id).propose(data));
  }

  reportUnreachable(id: MemberId, member: MemberId): void {
    this.#handleEffects(id, this.node(id).reportUnreachable(member));
  }

  takeSnapshot(id: MemberId, index?: number, compactThrough?: number): void {
    this.#handleEffects(id, this.node(id).takeSnapshot(index ?? this.node(id).commitIndex, compactThrough));
  }

  reportSnapshot(id: MemberId, member: MemberId, isDelivered: boolean): void {
    if (this.isUp(id)) this.#handleEffects(id, this.node(id).reportSnapshot(member, isDelivered));
  }

  proposeChange(id: MemberId, change: ConfigurationChange, data = 0): void {
    this.#handleEffects(id, this.node(id).proposeChange(change, data));
  }

  /** Starts a new member with an empty disk, which knows only the initial configuration. */
  add(id: MemberId): void {
    this.#boot(id, EMPTY_IMAGE);
  }

  /**
   * Requests a linearizable read. When the read is confirmed, the harness checks that its read index is at
   * least the highest index that any member had committed at the time of the request.
   */
  readIndex(id: MemberId, context: number): void {
    this.#readFloors.set(`${id}/${context}`, this.invariants.committedIndex);
    this.#handleEffects(id, this.node(id).readIndex(context));
  }

  transferLeadership(id: MemberId, transferee: MemberId): void {
    this.#handleEffects(id, this.node(id).transferLeadership(transferee));
  }

  forgetLeader(id: MemberId): void {
    this.#handleEffects(id, this.node(id).forgetLeader());
  }

  /** Delivers a message if its recipient is up. */
  deliver(message: Message): void {
    const node = this.#nodes.get(message.to);
    if (node === undefined) {
      this.lose(message);
      return;
    }
    this.onDeliver?.(message);
    const { lastIndex, lastTerm } = endOf(node);
    const { role } = node;
    this.#handleEffects(message.to, node.receive(message));
    if (message.type === "TimeoutNow" && role !== node.role) this.counts.transferCampaigns += 1;
    if (node.log.firstIndex <= lastIndex && node.log.termAt(lastIndex) !== lastTerm) this.conflicts += 1;
    if (message.type === "InstallSnapshot" && this.reportsSnapshots)
      this.reportSnapshot(message.from, message.to, true);
  }

  /** Drops a message. The loss of a snapshot is reported to its sender. */
  lose(message: Message): void {
    if (message.type === "InstallSnapshot") this.reportSnapshot(message.from, message.to, false);
  }

  /**
   * Delivers all messages in order, including those sent in response, until none is left. Messages on
   * partitioned links are dropped.
   */
  settle(): void {
    for (let message = this.network.shift(); message !== undefined; message = this.network.shift()) {
      if (this.partitioned.has(`${message.from}>${message.to}`)) this.lose(message);
      else this.deliver(message);
      assert(this.steps < 1_000_000, "the group never stops sending messages");
    }
  }

  /** Removes and returns the messages of one type. */
  takeMessages<T extends Message["type"]>(type: T): Extract<Message, { type: T }>[] {
    const taken: Extract<Message, { type: T }>[] = [];
    for (let i = 0; i < this.network.length; i++) {
      const message = this.network[i] as Message;
      if (message.type !== type) continue;
      taken.push(message as Extract<Message, { type: T }>);
      this.network.splice(i--, 1);
    }
    return taken;
  }

  /** Makes all writes of member `id` durable. */
  sync(id: MemberId): void {
    const node = this.node(id);
    if (node.writeSequence > node.durableSequence) this.persisted(id, node.writeSequence);
  }

  /** Makes the member's disk writes durable, up to and including the write with the number `sequence`. */
  persisted(id: MemberId, sequence: number): void {
    this.#handleEffects(id, this.node(id).persisted(sequence));
  }

  /**
   * Crashes a member. Its disk writes up to and including number `sequence` survive. Of the following write,
   * only the first `tornEntries` log entries survive.
   */
  crash(id: MemberId, sequence = this.node(id).durableSequence, tornEntries = 0): void {
    this.#down.set(id, this.node(id).durableImage(sequence, tornEntries));
    this.#nodes.delete(id);
    this.#waiting.delete(id);
    this.heldDisks.delete(id);
    this.invariants.crashed(id);
  }

  restart(id: MemberId, tamper: (hardState: HardState) => HardState = (hardState) => hardState): void {
    const image = this.#down.get(id);
    assert(image !== undefined, `member ${id} is not down`);
    this.#down.delete(id);
    this.#boot(id, { ...image, hardState: tamper(image.hardState) });
  }

  isolate(id: MemberId): void {
    for (const other of this.applied.keys()) {
      this.partitioned.add(`${id}>${other}`);
      this.partitioned.add(`${other}>${id}`);
    }
  }

  heal(): void {
    this.partitioned.clear();
  }

  #boot(id: MemberId, { hardState, snapshot, entries }: DurableImage): void {
    const { disks: _disks, ignoresSendAfter: _ignores, isForged: _forged, ...settings } = this.options;
    const config: RaftConfig = {
      ...ETCD_RAFT_DEFAULTS,
      // By default, lower ids time out first, which makes tests predictable.
      sampleElectionTicks: (member) => Math.min(10 + member, 19),
      ...settings,
      id,
      voters: this.voters,
    };
    const node = RaftNode.restart(config, hardState, entries, 0, snapshot);
    this.#nodes.set(id, node);
    this.#waiting.set(id, []);
    this.applied.set(id, snapshot === undefined ? [] : this.#committedThrough(snapshot.index));
    this.reads.set(id, []);
    this.invariants.observe(node);
  }

  /**
   * Returns the data of the committed entries up to `index`. In these tests, that list is the content of a
   * snapshot at `index`.
   */
  #committedThrough(index: number): number[] {
    return Array.from({ length: index }, (_, i) => this.invariants.committedEntry(i + 1)?.data ?? Number.NaN);
  }

  #handleEffects(id: MemberId, effects: Effects): void {
    this.steps += 1;
    const waiting = this.#waiting.get(id);
    const applied = this.applied.get(id);
    assert(waiting !== undefined && applied !== undefined, `member ${id} is down`);
    for (const [i, message] of effects.messages.entries()) {
      waiting.push({ message, sendAfter: effects.sendAfter[i] ?? 0 });
    }
    if (effects.snapshot !== undefined) {
      this.counts.installed += 1;
      applied.splice(0, applied.length, ...this.#committedThrough(effects.snapshot.index));
    }
    for (const { change } of effects.committed) {
      if (change === undefined) continue;
      this.counts.configurations += 1;
      if (change.transition !== "auto" || change.changes.length > 1) this.counts.jointConfigurations += 1;
    }
    for (const entry of effects.committed) applied.push(entry.data);
    this.dropped.push(...effects.dropped);
    for (const read of effects.readStates) {
      const floor = this.#readFloors.get(`${id}/${read.context}`);
      assert(
        floor !== undefined && read.index >= floor,
        `a read answered with ${read.index}, ${floor} was committed`,
      );
      this.reads.get(id)?.push(read);
      this.counts.readsAnswered += 1;
    }
    const node = this.node(id);
    if (this.options.isForged !== true) this.invariants.observe(node);
    this.onStep?.(node, effects);
    this.#release(node, waiting);
    if (!this.heldDisks.has(id)) this.sync(id);
  }

  #release(node: RaftNode, waiting: PendingMessage[]): void {
    for (let i = 0; i < waiting.length; i++) {
      const { message, sendAfter } = waiting[i] as PendingMessage;
      if (sendAfter > node.durableSequence && this.options.ignoresSendAfter !== true) continue;
      this.network.push(message);
      waiting.splice(i--, 1);
    }
  }
}

function endOf(node: RaftNode): { lastIndex: number; lastTerm: number } {
  return { lastIndex: node.log.lastIndex, lastTerm: node.log.termAt(node.log.lastIndex) };
}

/** Returns entries with the given terms and arbitrary data. */
export function entriesOfTerms(...terms: number[]): Entry[] {
  return terms.map((term, i) => ({ term, index: i + 1, data: term * 1000 + i + 1 }));
}

/** Returns a disk image in term `term` whose log entries have the given terms. */
export function disk(term: number, terms: readonly number[], commitIndex = 0, votedFor: MemberId = NONE) {
  return { hardState: { term, votedFor, commitIndex }, entries: entriesOfTerms(...terms) };
}
