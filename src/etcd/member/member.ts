/** An etcd member: its disk, which survives restarts, and its current process, if one is running. */
import { assert, present } from "../../base/assert.ts";
import { Inbox } from "../../engine/paused-process.ts";
import { quantile } from "../../engine/variates.ts";
import { changeConfiguration, membersOf, simpleConfiguration } from "../../raft/configuration.ts";
import { ETCD_RAFT_DEFAULTS, type RaftConfig } from "../../raft/host.ts";
import {
  type Configuration,
  type DurableImage,
  type Entry,
  type MemberId,
  NONE,
  type Role,
} from "../../raft/state.ts";
import type { Backup, MemberState, StartOptions } from "../group-types.ts";
import { ETCD_LIMITS, type MemberModel, type MemberNumber, raftId } from "../model.ts";
import type { PeerTransport, PeerUpcalls } from "../peers/types.ts";
import { Store, type StoreSnapshot } from "../store/store.ts";
import type { GroupContext } from "./process-types.ts";
import type { TornWrite } from "./raft-loop.ts";
import { Server, type StoreCheckpoint } from "./server.ts";

/**
 * The assumed size of a log entry. etcd limits an append message in bytes, but this Raft implementation
 * limits it in entries, so the limit is divided by this size.
 */
const ENTRY_BYTES_ASSUMED = 256;

/** The contents of a member's disk while no process is running. */
interface Disk {
  image: DurableImage;
  /**
   * The state machine at `appliedIndex`. A real process would rebuild it from the database file and the log
   * when it starts. If a crash loses entries that were already applied, the store is rolled back to an
   * earlier index.
   */
  store: Store;
  appliedIndex: number;
  /** The index of the last log entry whose effects were committed to the database file. */
  backendIndex: number;
  /**
   * Copies of the store at earlier log indexes, from which it can be rebuilt by replaying the log. If `image`
   * has a Raft snapshot, one copy is at that snapshot's index.
   */
  checkpoints: readonly StoreCheckpoint[];
}

const EMPTY_IMAGE: DurableImage = { hardState: { term: 0, votedFor: NONE, commitIndex: 0 }, entries: [] };

export class Member implements MemberState {
  readonly number: MemberNumber;
  readonly model: MemberModel;
  readonly #group: GroupContext;
  readonly #makePeers: (member: MemberNumber, upcalls: PeerUpcalls) => PeerTransport;
  readonly #initialMembers: { readonly voters: readonly MemberId[]; readonly learners: readonly MemberId[] };
  #disk: Disk;
  #server: Server | undefined;
  /** A booting process counts as up, although it has no server yet. */
  #isBooting = false;
  #hasPower = true;
  /** Stands in for the index of the last snapshot until the disk has one. A shared warm-up moves it. */
  #originIndex = 0;
  /** The input to the process, which is queued while the process is paused. */
  readonly inbox = new Inbox();
  /**
   * Incremented whenever a process starts or exits, so that the events of an earlier process can be
   * recognised as stale.
   */
  incarnation = 0;

  constructor(
    group: GroupContext,
    number: MemberNumber,
    makePeers: (member: MemberNumber, upcalls: PeerUpcalls) => PeerTransport,
  ) {
    this.#group = group;
    this.number = number;
    this.model = present(group.model.members[number], `there is no member ${number}`);
    this.#makePeers = makePeers;
    const initialMembers = group.model.members.flatMap((one, m) =>
      one.joinsLater === true ? [] : [{ one, id: raftId(m) }],
    );
    this.#initialMembers = {
      voters: initialMembers.filter(({ one }) => one.isLearner !== true).map(({ id }) => id),
      learners: initialMembers.filter(({ one }) => one.isLearner === true).map(({ id }) => id),
    };
    this.#disk = this.#emptyDisk();
  }

  get name(): string {
    return this.model.name;
  }

  get server(): Server | undefined {
    return this.#server;
  }

  get isUp(): boolean {
    return this.#server !== undefined || this.#isBooting;
  }

  get hasPower(): boolean {
    return this.#hasPower;
  }

  get isReady(): boolean {
    return this.#server?.isReady ?? false;
  }

  get role(): Role | undefined {
    return this.#server?.loop.node.role;
  }

  get term(): number {
    return this.#server?.loop.node.term ?? this.#disk.image.hardState.term;
  }

  get leader(): MemberNumber | undefined {
    const leader = this.#server?.loop.node.leader ?? NONE;
    return leader === NONE ? undefined : leader - 1;
  }

  get commitIndex(): number {
    return this.#server?.loop.node.commitIndex ?? this.#disk.image.hardState.commitIndex;
  }

  get appliedIndex(): number {
    return this.#server?.appliedIndex ?? this.#disk.appliedIndex;
  }

  get lastLogIndex(): number {
    return this.#server?.loop.node.log.lastIndex ?? lastIndexOf(this.#disk.image);
  }

  get store(): Store | undefined {
    return this.#server?.store;
  }

  /**
   * The contents of the disk. While a process is running, this is what would remain if the process were
   * killed.
   */
  get image(): DurableImage {
    return this.#server?.loop.image(true) ?? this.#disk.image;
  }

  /**
   * Starts a process and returns the delay in µs after which the caller must call {@link boot}. The delay is
   * `bootUs` or, by default, a sampled boot time.
   */
  start(options: StartOptions, bootUs: number | undefined): number {
    assert(
      !this.isUp && this.#hasPower,
      `${this.name} cannot be started because it is already running or has no power`,
    );
    this.incarnation++;
    this.#isBooting = true;
    if (options.wiped === true) this.#disk = this.#emptyDisk();
    if (options.restore !== undefined) this.#restore(options.restore.backup, options.restore.members);
    if (options.forceNewCluster === true) this.#forceNewCluster();
    this.#group.observer.process?.(this.number, true);
    return bootUs ?? this.#sampleBootUs();
  }

  /**
   * Completes the boot and creates the server. At this point, a real process has opened its database and its
   * log.
   */
  boot(options: StartOptions): Server {
    const { image, store, appliedIndex, checkpoints } = this.#disk;
    this.#isBooting = false;
    const config = this.#config();
    // A sole member campaigns almost at once, except after --force-new-cluster. In that case, the log has
    // entries that remove the other members, but etcd counts the members before it applies those entries.
    const startsAlone =
      membersOf(configurationOf(image, config)).length === 1 && options.forceNewCluster !== true;
    const { number: member, incarnation } = this;
    const isJoining = lastIndexOf(image) === 0 && (options.wiped === true || this.model.joinsLater === true);
    const { inbox } = this;
    const setup = {
      member,
      incarnation,
      inbox,
      config,
      image,
      store,
      appliedIndex,
      savedIndex: image.snapshot?.index ?? this.#originIndex,
      checkpoints,
      isJoining,
      startsAlone,
    };
    const server = new Server(this.#group, setup, (upcalls) => this.#makePeers(member, upcalls));
    this.#server = server;
    return server;
  }

  /** Continues from the same member of a shared warm-up, whose log is longer. Returns whether that is possible. */
  takeOver(warm: Member): boolean {
    if (this.#server && warm.#server) this.#originIndex = this.#server.takeOver(warm.#server);
    return this.term === warm.term && this.role === warm.role && this.image.snapshot === undefined;
  }

  /** Kills the process. The kernel keeps running, so unsynced writes survive. */
  kill(): void {
    if (!this.isUp) return;
    this.#endProcess(true);
    this.#group.network.exit(this.model.host);
  }

  /**
   * Cuts the power. Writes that were not synced are lost, although the first part of the write in progress
   * may survive.
   */
  powerOff(): void {
    if (!this.#hasPower) return;
    this.#hasPower = false;
    if (this.isUp) {
      const stream = this.#group.streams.counted(`etcd/${this.name}/torn`);
      const entries = Math.floor(stream.uniform(this.incarnation) * TORN_ENTRIES_LIMIT);
      this.#endProcess(false, { fraction: stream.uniform(this.incarnation, 1), entries });
    }
    this.#group.network.powerOff(this.model.host);
  }

  powerOn(): void {
    if (this.#hasPower) return;
    this.#hasPower = true;
    this.#group.network.powerOn(this.model.host);
  }

  /**
   * Returns the state at the last backend commit, like `etcdctl snapshot save` or a copy of the database
   * file.
   */
  databaseFile(): Backup {
    const server = this.#server;
    const disk = server === undefined ? this.#disk : diskOf(server, true);
    const store = this.#stateAt(disk, disk.backendIndex);
    return { revision: store.revision, store: store.snapshot() };
  }

  #sampleBootUs(): number {
    const { bootUs } = this.#group.model.costs;
    if (bootUs.kind === "constant") return Math.round(bootUs.value);
    const stream = this.#group.streams.counted(`etcd/${this.name}/boot`);
    return Math.round(quantile(bootUs, stream.uniform(this.incarnation)));
  }

  #endProcess(keepsWritten: boolean, torn?: TornWrite): void {
    const server = this.#server;
    this.incarnation++;
    this.inbox.clear();
    this.#isBooting = false;
    this.#server = undefined;
    if (server !== undefined) {
      server.stop();
      server.store.leases.demote();
      this.#disk = diskOf(server, keepsWritten, torn);
      this.#applySavedSnapshot();
      this.#rollBackTo(Math.max(this.#disk.image.hardState.commitIndex, this.#disk.backendIndex));
    }
    this.#group.observer.process?.(this.number, false);
  }

  /** Restores the store from a snapshot that was saved to disk but not yet applied. */
  #applySavedSnapshot(): void {
    const disk = this.#disk;
    const { snapshot } = disk.image;
    if (snapshot === undefined || snapshot.index <= disk.appliedIndex) return;
    const { index } = snapshot;
    const content = this.#group.snapshotDataOf(snapshot);
    disk.store = Store.restore(content, this.#group.model);
    disk.checkpoints = [{ index, store: content }];
    disk.appliedIndex = index;
    disk.backendIndex = index;
  }

  /** Rolls the state machine back to `commitIndex`, the highest commit index that survived on disk. */
  #rollBackTo(commitIndex: number): void {
    const disk = this.#disk;
    const known = Math.min(commitIndex, lastIndexOf(disk.image));
    disk.image = { ...disk.image, hardState: { ...disk.image.hardState, commitIndex: known } };
    if (disk.appliedIndex <= known) return;
    disk.store = this.#stateAt(disk, known);
    disk.appliedIndex = known;
    disk.backendIndex = Math.min(disk.backendIndex, known);
  }

  /**
   * Rewrites the disk as --force-new-cluster does. It keeps only the entries that are known to be committed,
   * and appends configuration changes that remove all other members.
   */
  #forceNewCluster(): void {
    const disk = this.#disk;
    const { hardState, snapshot } = disk.image;
    const commitIndex = Math.max(hardState.commitIndex, disk.backendIndex);
    const entries = disk.image.entries.filter((entry) => entry.index <= commitIndex);
    const kept = { ...disk.image, entries, hardState: { ...hardState, commitIndex } };
    const configuration = configurationOf(kept, this.#config());
    const self = raftId(this.number);
    const appended: Entry[] = [];
    const add = (type: "add-voter" | "remove", member: MemberId): void => {
      const index = commitIndex + appended.length + 1;
      const change = { transition: "auto", changes: [{ type, member }] } as const;
      appended.push({ term: hardState.term, index, data: 0, change });
    };
    if (!configuration.voters.includes(self)) add("add-voter", self);
    for (const member of membersOf(configuration)) if (member !== self) add("remove", member);
    const image = {
      hardState: { ...hardState, commitIndex: commitIndex + appended.length },
      entries: [...entries, ...appended],
    };
    disk.image = snapshot === undefined ? image : { ...image, snapshot };
  }

  /**
   * Creates a data directory from a backup. The given members form a new group, whose log starts with a
   * snapshot.
   */
  #restore(backup: Backup, members: readonly MemberNumber[]): void {
    assert(members.includes(this.number), `${this.name} is not a member of the restored group`);
    const voters = members.map(raftId).sort((a, b) => a - b);
    const index = voters.length;
    const snapshot = { index, term: 1, configuration: { ...simpleConfiguration(voters, []) } };
    // The restored group starts a new log, so the backup's applied index is replaced by an index in that log.
    const base: StoreSnapshot = { ...backup.store, appliedIndex: index, published: [] };
    this.#disk = {
      image: { hardState: { term: 1, votedFor: NONE, commitIndex: index }, snapshot, entries: [] },
      store: Store.restore(base, this.#group.model),
      appliedIndex: index,
      backendIndex: index,
      checkpoints: [{ index, store: base }],
    };
  }

  /**
   * Returns the state machine as it was at log index `index`. If the current store is further ahead, the
   * state is rebuilt by replaying the log from the last snapshot.
   */
  #stateAt({ store, appliedIndex, checkpoints, image }: Disk, index: number): Store {
    if (appliedIndex === index) return store;
    const from = image.snapshot?.index ?? 0;
    assert(
      index < appliedIndex && index >= from,
      `index ${index} is not between ${from} and ${appliedIndex}`,
    );
    const base = checkpoints.find((one) => one.index === from)?.store;
    assert(base !== undefined || from === 0, `no checkpoint at index ${from}, where the log starts`);
    const rebuilt =
      base === undefined ? new Store(this.#group.model) : Store.restore(base, this.#group.model);
    for (const entry of image.entries) {
      if (entry.index > index) break;
      for (const { type, member } of entry.change?.changes ?? [])
        if (type === "remove") rebuilt.unpublish(member - 1);
      const request = entry.change === undefined ? this.#group.proposal(entry.data)?.request : undefined;
      if (request !== undefined) rebuilt.apply(request, entry.index, this.#group.clock.now);
    }
    rebuilt.shrinkTo(store);
    return rebuilt;
  }

  #emptyDisk(): Disk {
    return {
      image: EMPTY_IMAGE,
      store: new Store(this.#group.model),
      appliedIndex: 0,
      backendIndex: 0,
      checkpoints: [],
    };
  }

  #config(): RaftConfig {
    const { model, streams } = this.#group;
    const { heartbeatUs, electionUs, preVote, checkQuorum, readOnlyOption } = model;
    const electionTicks = Math.floor(electionUs / heartbeatUs);
    const stream = streams.counted(`etcd/${this.name}/election-timeout`);
    const { incarnation } = this;
    return {
      id: raftId(this.number),
      // Keep this spread after the first property; see docs/internals/performance.md.
      ...ETCD_RAFT_DEFAULTS,
      voters: this.#initialMembers.voters,
      learners: this.#initialMembers.learners,
      electionTicks,
      preVote,
      checkQuorum,
      readOnlyOption,
      appliesStableOnly: true,
      entriesPerMessageMax: Math.floor(ETCD_LIMITS.appendBytesMax / ENTRY_BYTES_ASSUMED),
      // `nth` restarts at 0 in each process, so the random number also depends on the incarnation. Otherwise
      // a restarted process could repeat the same timeouts.
      sampleElectionTicks: (_, term, nth) =>
        electionTicks +
        Math.floor(stream.uniform(term, incarnation * SAMPLES_PER_PROCESS + nth) * electionTicks),
    };
  }
}

/**
 * An upper bound on the number of election timeouts that one process samples in one term. It keeps the random
 * numbers of successive processes apart.
 */
const SAMPLES_PER_PROCESS = 1_000_000;
/**
 * When a power failure interrupts a log write, fewer than this many entries of the partly written record
 * survive.
 */
const TORN_ENTRIES_LIMIT = 4;

function lastIndexOf(image: DurableImage): number {
  return image.entries[image.entries.length - 1]?.index ?? image.snapshot?.index ?? 0;
}

/** Returns what remains on the member's disk if this process crashes. */
function diskOf(server: Server, keepsWritten: boolean, torn?: TornWrite): Disk {
  const { store, appliedIndex, backendIndex, checkpoints } = server;
  return { image: server.loop.image(keepsWritten, torn), store, appliedIndex, backendIndex, checkpoints };
}

/** Returns the latest configuration that the disk records as committed. */
function configurationOf(image: DurableImage, config: RaftConfig): Configuration {
  let configuration =
    image.snapshot?.configuration ?? simpleConfiguration(config.voters, config.learners ?? []);
  for (const { index, change } of image.entries) {
    if (change === undefined || index > image.hardState.commitIndex) continue;
    configuration = changeConfiguration(configuration, change).configuration ?? configuration;
  }
  return configuration;
}
