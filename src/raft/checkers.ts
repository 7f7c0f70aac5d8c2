/**
 * Checks the five safety properties in figure 3 of the Raft paper, and four more on which they depend. The check
 * is incremental: after each event it examines only what changed at the member that handled the event.
 */
import { AssertionError } from "../base/assert.ts";
import type { LogView } from "./log.ts";
import { majority } from "./quorum.ts";
import { type Entry, type MemberId, NONE, type Role } from "./state.ts";

/** The state that the checkers read. RaftNode implements it. */
export interface RaftView {
  readonly id: MemberId;
  readonly voters: readonly MemberId[];
  /** The outgoing voters of a joint configuration. It is empty or absent otherwise. */
  readonly votersOutgoing?: readonly MemberId[];
  readonly term: number;
  readonly votedFor: MemberId;
  /** The term and vote that were last reported durable. */
  readonly durableTerm: number;
  readonly durableVotedFor: MemberId;
  readonly role: Role;
  readonly commitIndex: number;
  readonly log: LogView;
}

/** The property names. Every violation message starts with one. */
export type RaftProperty =
  | "Election Safety"
  | "Leader Append-Only"
  | "Log Matching"
  | "Leader Completeness"
  | "State Machine Safety"
  | "One Vote per Term"
  | "Terms Never Fall"
  | "Committed Is Durable"
  | "Nothing Durable Is Lost";

/** Thrown when a Raft property is violated. */
export class RaftViolation extends AssertionError {
  readonly property: RaftProperty;

  constructor(property: RaftProperty, what: string) {
    super(`${property}: ${what}`);
    this.property = property;
  }
}

/** The last observed state of a member. It is kept while the member is down. */
interface ObservedState {
  term: number;
  votedFor: MemberId;
  durableTerm: number;
  durableVotedFor: MemberId;
  wasLeader: boolean;
  /** Whether the member has crashed since it was last observed. */
  hasRestarted: boolean;
  /**
   * The member's log entries, including those that it has since compacted. They are the member's own Entry
   * objects, so they can be compared by identity.
   */
  readonly entries: Entry[];
  /** The member has compacted its log through this index. */
  compactedIndex: number;
  /** The member's log is known to be durable through this index. */
  stableIndex: number;
  commitIndex: number;
  /** The incoming and outgoing voters of the member's configuration. */
  quorums: readonly (readonly MemberId[])[];
}

/**
 * What is recorded about the log entry at one (term, index): its data and the term of the preceding entry. If
 * all members agree on these, their logs match up to that index by induction.
 */
interface Link {
  readonly data: number;
  readonly previousTerm: number;
}

/**
 * Checks a group incrementally. Call {@link RaftInvariants.observe} after each step of a member and after it
 * restarts, and call {@link RaftInvariants.crashed} when it crashes. A step that changed nothing costs a few
 * comparisons. Violations are thrown as {@link RaftViolation}.
 */
export class RaftInvariants {
  readonly #observed = new Map<MemberId, ObservedState>();
  readonly #leaderOfTerm = new Map<number, MemberId>();
  /**
   * The entries seen in any member's log, for the Log Matching check. They are indexed by log index - 1 and
   * then by term.
   */
  readonly #links: Map<number, Link>[] = [];
  /**
   * The committed entries, with log index i at position i - 1. `#committedInTerm` holds the term in which
   * each was first seen committed.
   */
  readonly #committed: Entry[] = [];
  readonly #committedInTerm: number[] = [];

  /** The highest index that any member has committed. */
  get committedIndex(): number {
    return this.#committed.length;
  }

  /** The entry committed at `index`, if any. */
  committedEntry(index: number): Entry | undefined {
    return this.#committed[index - 1];
  }

  /** The leader of each term, in the order in which they were observed. */
  get leaders(): ReadonlyMap<number, MemberId> {
    return this.#leaderOfTerm;
  }

  /**
   * Accepts the snapshot of a group's first member as committed. Call it before the first observation of a
   * group that was created from existing data, whose earlier entries this checker has not seen.
   */
  adoptSnapshot({ log }: RaftView): void {
    const term = log.termAt(log.firstIndex - 1);
    for (let index = 1; index < log.firstIndex; index++) {
      this.#committed.push({ index, term, data: 0 });
      this.#committedInTerm.push(term);
    }
  }

  /** Checks what has changed at `node` since it was last observed. */
  observe(node: RaftView): void {
    const observed = this.#observedStateOf(node.id);
    const { log } = node;
    this.#checkTermAndVote(node, observed);
    if (log.firstIndex - 1 !== observed.compactedIndex) this.#followCompaction(node, observed);
    const lastObserved = observed.entries.length;
    const isLogChanged =
      log.lastIndex !== lastObserved ||
      (lastObserved >= log.firstIndex && log.entry(lastObserved) !== observed.entries[lastObserved - 1]);
    if (isLogChanged) this.#followLog(node, observed);
    observed.hasRestarted = false;
    observed.stableIndex = log.stableIndex;
    const isLeader = node.role === "leader";
    if (isLeader && !observed.wasLeader) this.#checkNewLeader(node, observed);
    observed.wasLeader = isLeader;
    const quorumsBefore = observed.quorums;
    if (quorumsBefore[0] !== node.voters || quorumsBefore[1] !== node.votersOutgoing)
      observed.quorums = [node.voters, node.votersOutgoing ?? []];
    if (node.commitIndex !== observed.commitIndex) this.#followCommit(node, observed, quorumsBefore);
  }

  /**
   * Records a crash of member `id`. After its restart, the member may have lost only state that was not
   * durable.
   */
  crashed(id: MemberId): void {
    const observed = this.#observedStateOf(id);
    observed.wasLeader = false;
    observed.hasRestarted = true;
  }

  #observedStateOf(id: MemberId): ObservedState {
    return this.#observed.getOrInsertComputed(id, () => ({
      term: 0,
      votedFor: NONE,
      durableTerm: 0,
      durableVotedFor: NONE,
      wasLeader: false,
      hasRestarted: false,
      entries: [],
      compactedIndex: 0,
      stableIndex: 0,
      commitIndex: 0,
      quorums: [],
    }));
  }

  #checkTermAndVote(node: RaftView, observed: ObservedState): void {
    const { id, term, votedFor } = node;
    if (observed.hasRestarted) {
      observed.term = observed.durableTerm;
      observed.votedFor = observed.durableVotedFor;
    }
    observed.durableTerm = node.durableTerm;
    observed.durableVotedFor = node.durableVotedFor;
    if (term === observed.term && votedFor === observed.votedFor) return;
    if (term < observed.term) {
      throw new RaftViolation("Terms Never Fall", `member ${id} went from term ${observed.term} to ${term}`);
    }
    if (term === observed.term && observed.votedFor !== NONE) {
      throw new RaftViolation(
        "One Vote per Term",
        `member ${id} had voted for ${observed.votedFor} in term ${term}; now its vote is ${votedFor}`,
      );
    }
    if (term > observed.term) observed.wasLeader = false;
    observed.term = term;
    observed.votedFor = votedFor;
  }

  /**
   * Handles a change of the log's first index. Whether the member compacted its log or installed a snapshot,
   * the removed prefix must match the committed entries. The first index may decrease only after a restart,
   * which can lose a snapshot that was not yet synced.
   */
  #followCompaction(node: RaftView, observed: ObservedState): void {
    const { log } = node;
    const base = log.firstIndex - 1;
    if (base < observed.compactedIndex && !observed.hasRestarted) {
      throw new RaftViolation(
        "State Machine Safety",
        `member ${node.id} has entry ${base + 1}, which it had already compacted`,
      );
    }
    observed.compactedIndex = base;
    if (base === 0) return;
    if (observed.wasLeader) this.#followCompactedCommit(node, observed);
    const committed = this.#committed[base - 1];
    if (committed === undefined || committed.term !== log.termAt(base)) {
      throw new RaftViolation(
        "State Machine Safety",
        `member ${node.id} has a snapshot of (index ${base}, term ${log.termAt(base)}), where ${committed === undefined ? "nothing" : `an entry of term ${committed.term}`} is committed`,
      );
    }
    if (observed.entries[base - 1] === committed) return;
    // The snapshot came from a leader and replaced the whole log.
    for (let index = 1; index <= base; index++)
      observed.entries[index - 1] = this.#committed[index - 1] as Entry;
    observed.entries.length = base;
  }

  /** A leader can commit, apply and compact entries in one event, so that only the observed log still has them. */
  #followCompactedCommit(node: RaftView, observed: ObservedState): void {
    const entries = observed.entries.slice(
      this.#committed.length,
      Math.min(node.commitIndex, observed.compactedIndex),
    );
    if (entries.length === 0) return;
    for (const entry of entries) {
      this.#committed.push(entry);
      this.#committedInTerm.push(node.term);
    }
    observed.stableIndex = node.log.stableIndex;
    this.#checkNewlyCommitted(node, observed, [node.voters, node.votersOutgoing ?? []]);
  }

  /** Updates the copy of the member's log and checks the entries that were added or removed. */
  #followLog(node: RaftView, observed: ObservedState): void {
    const { entries } = observed;
    const { log } = node;
    let common = Math.min(log.lastIndex, entries.length);
    while (common >= log.firstIndex && log.entry(common) !== entries[common - 1]) common--;
    if (common < entries.length && node.role === "leader" && observed.wasLeader) {
      throw new RaftViolation(
        "Leader Append-Only",
        `leader ${node.id} of term ${node.term} changed its log from index ${common + 1} on`,
      );
    }
    if (observed.hasRestarted && common < observed.stableIndex) {
      throw new RaftViolation(
        "Nothing Durable Is Lost",
        `member ${node.id} had its log through ${observed.stableIndex} on disk but restarted with it only through ${common}`,
      );
    }
    entries.length = common;
    for (let index = common + 1; index <= log.lastIndex; index++) {
      const entry = log.entry(index);
      this.#checkLink(node.id, entry, log.termAt(index - 1), index);
      entries.push(entry);
    }
  }

  #checkLink(id: MemberId, entry: Entry, previousTerm: number, index: number): void {
    if (entry.index !== index) {
      throw new RaftViolation("Log Matching", `member ${id} has entry ${entry.index} at index ${index}`);
    }
    let links = this.#links[index - 1];
    if (links === undefined) {
      links = new Map();
      this.#links[index - 1] = links;
    }
    const link = links.get(entry.term);
    if (link === undefined) {
      links.set(entry.term, { data: entry.data, previousTerm });
    } else if (link.data !== entry.data || link.previousTerm !== previousTerm) {
      throw new RaftViolation(
        "Log Matching",
        `two logs differ at or before (index ${index}, term ${entry.term}); one of them is member ${id}'s`,
      );
    }
  }

  #checkNewLeader(node: RaftView, observed: ObservedState): void {
    const other = this.#leaderOfTerm.get(node.term);
    if (other !== undefined && other !== node.id) {
      throw new RaftViolation(
        "Election Safety",
        `members ${other} and ${node.id} both lead in term ${node.term}`,
      );
    }
    this.#leaderOfTerm.set(node.term, node.id);
    // By Log Matching, it is enough to check the last entry that was committed in an earlier term.
    let index = this.#committed.length;
    while (index > 0 && (this.#committedInTerm[index - 1] as number) >= node.term) index--;
    if (index > 0) this.#checkLeaderHasEntry(node.id, node.term, observed, index);
  }

  #checkLeaderHasEntry(leader: MemberId, term: number, observed: ObservedState, index: number): void {
    const committed = this.#committed[index - 1] as Entry;
    if (observed.entries[index - 1]?.term === committed.term) return;
    throw new RaftViolation(
      "Leader Completeness",
      `leader ${leader} of term ${term} lacks entry ${index} of term ${committed.term}, which was committed earlier`,
    );
  }

  #followCommit(node: RaftView, observed: ObservedState, quorumsBefore: ObservedState["quorums"]): void {
    const knownBefore = this.#committed.length;
    // Entries covered by a snapshot were checked when the snapshot was observed.
    const from = Math.max(observed.commitIndex + 1, node.log.firstIndex);
    for (let index = from; index <= node.commitIndex; index++) {
      const entry = node.log.entry(index);
      if (index > this.#committed.length) {
        this.#committed.push(entry);
        this.#committedInTerm.push(node.term);
      } else {
        checkSameEntry(node.id, entry, this.#committed[index - 1] as Entry);
      }
    }
    observed.commitIndex = node.commitIndex;
    if (this.#committed.length > knownBefore) this.#checkNewlyCommitted(node, observed, quorumsBefore);
  }

  #checkNewlyCommitted(node: RaftView, own: ObservedState, quorumsBefore: ObservedState["quorums"]): void {
    const index = this.#committed.length;
    const { term } = this.#committed[index - 1] as Entry;
    const holders = new Set<MemberId>();
    for (const [id, observed] of this.#observed) {
      if (observed.stableIndex >= index && observed.entries[index - 1]?.term === term) holders.add(id);
    }
    const count = (half: readonly MemberId[]) => half.filter((id) => holders.has(id)).length;
    const isQuorum = (half: readonly MemberId[]) => half.length === 0 || count(half) >= majority(half.length);
    // If this commit put a configuration change into effect, the quorum was counted in the previous
    // configuration, so either configuration is accepted.
    const isDurable =
      own.quorums.every(isQuorum) || (quorumsBefore.length > 0 && quorumsBefore.every(isQuorum));
    if (!isDurable) {
      const disks = own.quorums.filter((half) => half.length > 0);
      throw new RaftViolation(
        "Committed Is Durable",
        `member ${node.id} committed entry ${index} of term ${term}, which ${disks.map((half) => `${count(half)} of ${half.length}`).join(" and ")} disks hold`,
      );
    }
    // A leader of an old term may commit after a later leader was elected. The later leader must have the
    // entry too.
    for (const [id, observed] of this.#observed) {
      if (observed.wasLeader && observed.term > node.term)
        this.#checkLeaderHasEntry(id, observed.term, observed, index);
    }
  }
}

export function checkSameEntry(id: MemberId, entry: Entry, committed: Entry): void {
  if (entry.term === committed.term && entry.data === committed.data) return;
  throw new RaftViolation(
    "State Machine Safety",
    `member ${id} committed (term ${entry.term}, data ${entry.data}) at index ${committed.index}, where another member committed (term ${committed.term}, data ${committed.data})`,
  );
}
