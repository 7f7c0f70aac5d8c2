/**
 * Computes the commits of a steady group (steady-quorum.ts), instead of simulating their messages.
 *
 * One write in a group of five costs about 25 messages and fsyncs, and interrupts idle fast-forward. In a steady group,
 * they decide only when each member applies the entry. Those times follow from the same random delays and the same rules
 * as in member/raft-loop.ts: messages arrive in order, one fsync covers all entries that arrived during the previous one,
 * a majority of the voters commits an entry, and a member applies nothing while it waits for its disk.
 *
 * Meanwhile Raft sees an idle group, whose logs lack the computed entries. The host must call {@link handOver} before
 * anything but a heartbeat reads or changes the members. Each member then gets exactly the entries that have reached it,
 * and Raft finishes those that are in flight. They lose at most the part of one trip that they had already made.
 *
 * Only hosted entries are computed (member/hosted-entries.ts). They change nothing in etcd's own store, and take no time
 * to apply. All times are on the group's clock, which may lag behind `nowUs` while the group is idle.
 */
import { present } from "../base/assert.ts";
import type { Micros } from "../base/units/time.ts";
import type { Entry } from "../raft/state.ts";
import type { EtcdGroup } from "./group.ts";
import type { Server } from "./member/server.ts";
import { type MemberNumber, raftId } from "./model.ts";
import type { Paths, SteadyQuorum } from "./steady-quorum.ts";
import type { TcpPath } from "./tcp/path.ts";

const NEVER: Micros = Number.POSITIVE_INFINITY;

/** The entries that one fsync covers. */
interface Batch {
  readonly startUs: Micros;
  readonly endUs: Micros;
}

/** An entry that a member has yet to apply. */
interface Pending {
  readonly batch: Batch;
  /** When the member learns that the entry is committed. A follower's is NEVER until the leader has applied the entry. */
  committedUs: Micros;
}

interface Forwarded {
  readonly member: MemberNumber;
  readonly entry: number;
  readonly arrivesUs: Micros;
}

export class ComputedCommits {
  /** The time of the next step. */
  nextUs = NEVER;
  readonly #group: EtcdGroup;
  readonly #leader: Replica;
  readonly #followers: readonly Replica[];
  /** The leader comes first. */
  readonly #replicas: readonly Replica[];
  readonly #majority: number;
  readonly #term: number;
  /** The last index of the logs as Raft knows them. */
  readonly #baseIndex: number;
  readonly #entries: Entry[] = [];
  /** The proposals on their way to the leader, in order of arrival. */
  readonly #forwarded: Forwarded[] = [];
  /** How many more entries can be computed. Raft commits the one after which a member saves a snapshot. */
  #entriesLeft: number;

  constructor(group: EtcdGroup, paths: Paths, { leader, followers }: SteadyQuorum) {
    const { voters, term } = leader.loop.node;
    const hostOf = ({ member }: Server) => group.hostOf(member);
    const replicaOf = (one: Server) =>
      new Replica(one, paths.path(hostOf(leader), hostOf(one)), paths.path(hostOf(one), hostOf(leader)));
    this.#group = group;
    this.#leader = replicaOf(leader);
    this.#followers = followers.map(replicaOf);
    this.#replicas = [this.#leader, ...this.#followers];
    this.#majority = Math.floor(voters.length / 2) + 1;
    this.#term = term;
    this.#baseIndex = leader.appliedIndex;
    this.#entriesLeft = Math.min(...this.#replicas.map(({ server }) => server.entriesUntilSnapshot));
  }

  includes(member: MemberNumber): boolean {
    return this.#replicaOf(member) !== undefined;
  }

  /** Counts the computed entries that the member has applied. */
  appliedCountOf(member: MemberNumber): number {
    return this.#replicaOf(member)?.appliedCount ?? 0;
  }

  /** Returns false if Raft has to handle the proposal. */
  propose(member: MemberNumber, entry: number, nowUs: Micros): boolean {
    const replica = this.#replicaOf(member);
    if (replica === undefined || this.#entriesLeft <= 0) return false;
    this.#entriesLeft--;
    if (replica === this.#leader) this.#append(entry, nowUs);
    else {
      const arrivesUs = replica.proposals.send(replica.freeUs(nowUs));
      const position = this.#forwarded.findLastIndex((one) => one.arrivesUs <= arrivesUs) + 1;
      this.#forwarded.splice(position, 0, { member, entry, arrivesUs });
    }
    this.#findNext();
    return true;
  }

  /** Makes one step at {@link nextUs}: a proposal reaches the leader, or a member learns of a commit. */
  step(): void {
    const nowUs = this.nextUs;
    const [forwarded] = this.#forwarded;
    if (forwarded?.arrivesUs === nowUs) {
      this.#forwarded.shift();
      this.#append(forwarded.entry, nowUs);
    } else {
      const replica = this.#replicas.find(({ dueUs }) => dueUs === nowUs);
      this.#apply(present(replica, "a step is due"), nowUs);
    }
    this.#findNext();
  }

  /**
   * Records the computed entries in the members, and lets Raft continue. The group's clock must be current. `observe` is
   * called whenever a log has changed. This object must not be used afterwards.
   */
  handOver(observe: () => void): void {
    const { now } = this.#group.clock;
    const [entries, baseIndex] = [this.#entries, this.#baseIndex];
    for (const replica of this.#replicas) {
      const count = replica === this.#leader ? entries.length : replica.countWrittenBy(now);
      replica.server.loop.node.storeComputed(entries.slice(0, count));
    }
    observe();
    for (const { server, appliedCount, appliedUs } of this.#replicas) {
      if (appliedCount > 0) server.appliedComputed(baseIndex + appliedCount, appliedUs);
      observe();
    }
    this.#leader.server.loop.resumeReplication(
      this.#followers.map(({ server }) => ({ id: raftId(server.member), index: server.appliedIndex })),
    );
    for (const { member, entry } of this.#forwarded) this.#replicaOf(member)?.server.hosted.propose(entry);
  }

  #append(entry: number, nowUs: Micros): void {
    const leader = this.#leader;
    this.#entries.push({ term: this.#term, index: this.#baseIndex + this.#entries.length + 1, data: -entry });
    const own = leader.write(nowUs);
    const confirmedUs = leader.isVoter ? [own.batch.endUs] : [];
    for (const follower of this.#followers) {
      // A leader sends the entries of a batch as it begins to save them.
      const { batch } = follower.write(follower.appends.send(own.batch.startUs));
      if (follower.isVoter) insertSorted(confirmedUs, follower.responses.send(batch.endUs));
    }
    own.committedUs = Math.max(own.batch.endUs, confirmedUs[this.#majority - 1] as Micros);
  }

  /** Applies the entries that the member knows to be committed, unless it is waiting for its disk. */
  #apply(replica: Replica, nowUs: Micros): void {
    const freeUs = replica.freeUs(nowUs);
    if (freeUs > nowUs) {
      (replica.pending[0] as Pending).committedUs = freeUs;
      return;
    }
    while (replica.dueUs <= nowUs) {
      const position = replica.appliedCount++;
      replica.pending.shift();
      replica.appliedUs = nowUs;
      if (replica === this.#leader) for (const one of this.#followers) one.notify(position, nowUs);
      const { index, data } = this.#entries[position] as Entry;
      this.#group.observer.hosted?.(replica.server.member, index, -data);
    }
  }

  #findNext(): void {
    this.nextUs = this.#forwarded[0]?.arrivesUs ?? NEVER;
    for (const { dueUs } of this.#replicas) if (dueUs < this.nextUs) this.nextUs = dueUs;
  }

  #replicaOf(member: MemberNumber): Replica | undefined {
    return this.#replicas.find(({ server }) => server.member === member);
  }
}

/** The progress of one member. */
class Replica {
  readonly server: Server;
  readonly isVoter: boolean;
  readonly proposals: Messages;
  readonly appends: Messages;
  readonly responses: Messages;
  readonly #commits: Messages;
  readonly pending: Pending[] = [];
  /** The number of computed entries that the member has applied, and when it applied the last. */
  appliedCount = 0;
  appliedUs: Micros = 0;
  #batch: Batch = { startUs: -1, endUs: -1 };

  constructor(server: Server, fromLeader: TcpPath, toLeader: TcpPath) {
    this.server = server;
    this.isVoter = !server.isLearner;
    this.proposals = new Messages(toLeader);
    this.appends = new Messages(fromLeader);
    this.responses = new Messages(toLeader);
    this.#commits = new Messages(fromLeader);
  }

  /** The time from which the next entry can be applied. */
  get dueUs(): Micros {
    if (this.pending.length === 0) return NEVER;
    const { committedUs, batch } = this.pending[0] as Pending;
    return Math.max(committedUs, batch.endUs);
  }

  /** Adds an entry that arrives at `atUs` to the next fsync that has not begun. */
  write(atUs: Micros): Pending {
    if (atUs >= this.#batch.startUs) {
      const startUs = Math.max(atUs, this.#batch.endUs);
      this.#batch = { startUs, endUs: startUs + this.server.sampleFsyncUs() };
    }
    const pending = { batch: this.#batch, committedUs: NEVER };
    this.pending.push(pending);
    return pending;
  }

  /** The leader tells this follower at `nowUs` that the entry at `position` is committed. */
  notify(position: number, nowUs: Micros): void {
    (this.pending[position - this.appliedCount] as Pending).committedUs = this.#commits.send(nowUs);
  }

  /** Returns the end of the fsync that is running at `nowUs`, or else `nowUs`. */
  freeUs(nowUs: Micros): Micros {
    for (const { batch } of this.pending)
      if (batch.endUs > nowUs) return batch.startUs < nowUs ? batch.endUs : nowUs;
    return nowUs;
  }

  /** Counts the entries whose fsync has begun. They survive if the process is killed. */
  countWrittenBy(nowUs: Micros): number {
    return this.appliedCount + this.pending.filter(({ batch }) => batch.startUs <= nowUs).length;
  }
}

/** Messages of one kind between two members. They arrive in order, and those sent at the same time share a packet. */
class Messages {
  readonly #path: TcpPath;
  #sentUs: Micros = -1;
  #arrivesUs: Micros = -1;

  constructor(path: TcpPath) {
    this.#path = path;
  }

  /** Returns the time of arrival. */
  send(atUs: Micros): Micros {
    if (atUs !== this.#sentUs) this.#arrivesUs = Math.max(this.#arrivesUs, atUs + this.#path.delayUs());
    this.#sentUs = atUs;
    return this.#arrivesUs;
  }
}

/** `sort()` would allocate for every write. */
function insertSorted(sorted: number[], value: number): void {
  let position = sorted.length;
  for (; position > 0 && (sorted[position - 1] as number) > value; position--)
    sorted[position] = sorted[position - 1] as number;
  sorted[position] = value;
}
