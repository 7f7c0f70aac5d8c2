/**
 * The cluster's etcd. It runs the member model of `src/etcd`, which is validated against real etcd, as a
 * nested simulation.
 *
 * Simulating every Raft tick and heartbeat would dominate the run time, so the members have their own event
 * queue and clock. While they are busy, the cluster simulation wakes them for each event, so that effects are
 * observed at the right time. While the members only exchange heartbeats or retry in vain, they are not woken
 * and their clock falls behind. The next access brings them up to the current time, and their state after the
 * idle period is computed instead of simulated (`etcd/idle-fast-forward.ts`, `etcd/steady-partition.ts`).
 * The writes of a steady group do not wake the members either (`etcd-commits.ts`).
 */
import { present } from "../../base/assert.ts";
import { everyPair } from "../../base/units/lists.ts";
import { MILLISECOND, type Micros, SECOND } from "../../base/units/time.ts";
import { type NestedSimulation, Simulation } from "../../engine/simulation.ts";
import { SlotTable } from "../../engine/slots.ts";
import { Database } from "../../etcd/database/database.ts";
import type { CommandListener } from "../../etcd/database/maintenance.ts";
import { ETCD_EVENTS, type EtcdEvent } from "../../etcd/events.ts";
import { EtcdGroup } from "../../etcd/group.ts";
import { type MaintenanceCommand, raftId } from "../../etcd/model.ts";
import { TcpNetwork } from "../../etcd/tcp/tcp.ts";
import type { RaftNode } from "../../raft/node.ts";
import { NONE } from "../../raft/state.ts";
import type { ClusterCore, Etcd } from "../core.ts";
import type { NetworkState } from "../network/network.ts";
import { EtcdCommits } from "./etcd-commits.ts";
import { FIRST_RENEWAL_ID, SlowDisks } from "./etcd-disks.ts";
import {
  type AppliedLog,
  type ChangeResult,
  EtcdMembership,
  type LostWrites,
  type MemberChange,
} from "./etcd-membership.ts";
import { etcdModelOf } from "./etcd-model.ts";
import { pathCopier } from "./host-paths.ts";

/**
 * The members connect and elect a leader before the run begins. These are the polling interval and the time
 * limit of that bootstrap phase.
 */
const BOOTSTRAP_POLL_US = 100 * MILLISECOND;
const BOOTSTRAP_TIMEOUT_US = 60 * SECOND;

const noop = (): void => undefined;

export class EtcdMembers implements Etcd, NestedSimulation {
  readonly #core: ClusterCore;
  readonly #network: NetworkState;
  readonly #sim = new Simulation<EtcdEvent>(ETCD_EVENTS);
  readonly #tcp: TcpNetwork;
  readonly #group: EtcdGroup;
  readonly #appliedListeners: ((member: number, index: number, data: number) => void)[] = [];
  readonly #unoptimised: boolean;
  /**
   * How far the clock of the nested etcd simulation is ahead of the cluster's clock. This is the time that
   * the members took to elect a leader before the run began.
   */
  #clockOffsetUs: Micros = 0;
  /** The time of the members' next event on the cluster's clock, or Infinity if there is none. */
  nextUs: Micros = Number.POSITIVE_INFINITY;
  /** Like {@link nextUs}, but without the steps of computed commits. */
  #wakeUpUs: Micros = Number.POSITIVE_INFINITY;
  readonly commits: EtcdCommits;
  /** The voters, or a member's role, leader or process state, have changed since the last notification. */
  #changed = false;
  /** Members that have installed a snapshot about which the apply listeners have not been notified yet. */
  #installed: number[] = [];
  /**
   * True while the members elect their first leader before the run begins. Process starts and each member's
   * leader are not tracked during that phase.
   */
  #isBootstrapping = false;
  readonly #disks: SlowDisks;
  readonly #membership: EtcdMembership;
  readonly #database: Database;
  /** The actions of the pending `etcd-planned` events. */
  readonly #planned = new SlotTable<() => void>();
  /** For each member, the number of active injected failures that make its peer certificate expire. */
  readonly #expired: number[];
  /** For each member, whether it has a leader and since when. Undefined while the member is not running. */
  readonly #leaderStates: ({ readonly isLed: boolean; readonly sinceUs: Micros } | undefined)[] = [];
  /**
   * The time after which a member fails a request that has not been committed (ReqTimeout in etcd's
   * server/config).
   */
  readonly #requestTimeoutUs: Micros;
  /** When each member that has no leader last had one. */
  readonly #ledUntilUs: (Micros | undefined)[] = [];
  /** Members whose processes have booted. */
  readonly #running = new Set<number>();
  #leaderTerm = 0;
  electedUs: Micros = Infinity;
  #leaderMember = -1;
  /** The time at which etcd lost its leader, or undefined while it has one. */
  #leaderlessUs: Micros | undefined;
  #recoveries = 0;
  #isRecovering = false;

  /** If `unoptimised` is true, every tick and heartbeat is simulated as an event. */
  constructor(core: ClusterCore, network: NetworkState, log: () => AppliedLog, unoptimised = false) {
    this.#core = core;
    this.#network = network;
    this.#unoptimised = unoptimised;
    const model = etcdModelOf(core.model, network, !unoptimised);
    this.#tcp = new TcpNetwork(this.#sim, model, core.streams);
    this.#group = new EtcdGroup(this.#sim, this.#tcp, model, core.streams, {
      applied: (member, index) => this.#applied(member, index, 0),
      hosted: (member, index, data) => this.#applied(member, index, data),
      proposing: (member) => this.commits.proposing(member),
      internalEvent: (member, what) => {
        if (what === "snapshotInstalled") this.#installed.push(member);
      },
      role: (_, role, before) => {
        // A repeated campaign changes nothing for the cluster, and fast-forward may skip it.
        if (role !== before) this.#changed = true;
      },
      leader: () => {
        this.#changed = true;
      },
      ready: (member) => this.#database.spaceChanged(member),
      space: (member) => this.#database.spaceChanged(member),
      defragmenting: (member, isRunning) => this.#database.defragmenting(member, isRunning),
      booted: (member) => {
        if (!this.#isBootstrapping) core.observer.process(this.#processOf(member), "start");
        this.#running.add(member);
        this.#changed = true;
      },
      process: (member, isUp) => {
        if (isUp || !this.#running.delete(member)) return;
        core.observer.process(this.#processOf(member), "exit");
        this.#changed = true;
      },
    });
    this.#expired = model.members.map(() => 0);
    this.#requestTimeoutUs = 5 * SECOND + 2 * core.model.controlPlane.etcd.electionTimeoutUs;
    const changed = (): void => {
      this.#changed = true;
    };
    const after = (delayUs: Micros, action: () => void): void =>
      this.#sim.after(delayUs, this.#sim.kinds["etcd-planned"], this.#planned.put(action));
    this.#disks = new SlowDisks(core.model, this.#group, changed, after);
    this.commits = new EtcdCommits(core.model, this.#group, this.#tcp, network, this.#disks);
    this.#database = new Database(this.#group, {
      after,
      // The operator works on the side of the leader.
      reaches: (member) =>
        this.leader() < 0 || network.connected(this.memberCentre(this.leader()), this.memberCentre(member)),
      condition: (key, fact) => {
        core.observer.condition(key, fact);
        changed();
      },
    });
    this.#membership = new EtcdMembership(core, this.#group, log, changed);
    this.#sim.handle({
      ...this.#tcp.handlers,
      ...this.#group.handlers,
      "client-timer": noop,
      "etcd-planned": (slot) => this.#planned.take(slot)(),
    });
    const locations = core.model.controlPlane.etcd.members.map(({ centre }) => centre);
    const copyPaths = pathCopier(network, this.#tcp, locations, () => this.commits.handOver());
    network.onChange(() =>
      this.#access(() => {
        copyPaths();
        this.#membership.networkChanged();
      }),
    );
  }

  /** The log stays without the entries of the warm-up, which every member has applied. */
  takeOver(warm: EtcdMembers): boolean {
    this.#handOver();
    warm.#handOver();
    this.#scheduleWakeUp();
    return (
      this.#tcp.takeOver(warm.#tcp) &&
      everyPair(this.#group.members, warm.#group.members, (own, other) => own.takeOver(other))
    );
  }

  /**
   * Bootstraps the group before the run, so that the members are connected and the first one is the leader.
   */
  start(): void {
    if (this.#core.model.controlPlane.mode === "ideal" || this.#group.members.length === 0) return;
    this.#group.start();
    this.#bootstrap();
    this.#clockOffsetUs = this.#sim.now;
    this.#database.start();
    this.#notifyChange();
    this.#scheduleWakeUp();
  }

  advance(): void {
    const { now } = this.#core.sim;
    this.commits.advance(now + this.#clockOffsetUs);
    if (this.#wakeUpUs > now) {
      this.#wakeUpAt(this.#wakeUpUs);
      return;
    }
    // If the members are only exchanging heartbeats, they can sleep until their next real activity. That time
    // is computed here, when an event is already due, and not in advance, because an API write usually
    // arrives first and would make the result obsolete.
    const idleUntilUs = this.#unoptimised ? undefined : this.#group.ticks.nextActivityUs();
    if (idleUntilUs !== undefined && idleUntilUs - this.#clockOffsetUs > now) {
      this.#wakeUpAt(idleUntilUs - this.#clockOffsetUs);
      return;
    }
    this.#catchUp();
    this.#scheduleWakeUp();
  }

  /** Returns whether the member's process is running and has booted. */
  memberUp(member: number): boolean {
    return this.#group.member(member).server !== undefined;
  }

  memberPaused(member: number): boolean {
    return this.#group.member(member).inbox.paused;
  }

  isDefragmenting(member: number): boolean {
    return this.#group.member(member).server?.defragmentation.isRunning === true;
  }

  get isFull(): boolean {
    return this.#database.isFull;
  }

  memberCentre(member: number): number {
    return present(this.#core.model.controlPlane.etcd.members[member], "the etcd member exists").centre;
  }

  leader(): number {
    return this.#disks.isStuck ? -1 : (this.#group.leader() ?? -1);
  }

  writableAt(id: number): boolean {
    const node = this.#group.member(id).server?.loop.node;
    if (node === undefined || node.leader === NONE || this.memberPaused(id)) return false;
    const leader = this.#group.member(node.leader - 1);
    if (leader.role !== "leader" || leader.term !== node.term || this.memberPaused(leader.number))
      return false;
    // A leader that waits for a slow disk does not tick, so it does not notice that it has lost its quorum.
    if (this.#disks.isAnySlow && leader.number !== this.leader()) return false;
    const centre = this.memberCentre(leader.number);
    if (!this.#network.connected(this.memberCentre(id), centre)) return false;
    const { voters } = node.configuration;
    let working = 0;
    for (const { number } of this.#group.members) {
      if (!this.memberUp(number) || this.memberPaused(number) || !voters.includes(raftId(number))) continue;
      if (this.#network.connected(centre, this.memberCentre(number))) working++;
    }
    return 2 * working > voters.length;
  }

  propose(id: number, data: number): void {
    const { server } = this.#group.member(id);
    if (server === undefined) return;
    const nowUs = this.#core.sim.now + this.#clockOffsetUs;
    if (this.commits.propose(id, data, nowUs)) {
      this.#wakeUpAt(this.#wakeUpUs);
      return;
    }
    this.#catchUp();
    this.commits.beginIfSteady();
    if (!this.commits.propose(id, data, nowUs)) server.hosted.propose(data);
    this.#scheduleWakeUp();
  }

  onApplied(listener: (member: number, index: number, data: number) => void): void {
    this.#appliedListeners.push(listener);
  }

  /**
   * Registers a callback that runs after each event of the nested etcd simulation. Call this method before
   * {@link start}.
   */
  observe(callback: () => void): void {
    this.#sim.observe(callback);
    this.commits.observe(callback);
  }

  /** The number of events that the members have handled, including their first election and computed steps. */
  get steps(): number {
    return this.#sim.steps + this.commits.steps;
  }

  /** How often the cluster has been replaced by a new one, from a backup or from one member's data. */
  get recoveries(): number {
    return this.#recoveries;
  }

  /** Whether etcd is being recovered, or was recovered and each of its voters runs or is starting. */
  get isRecovered(): boolean {
    if (this.#isRecovering) return true;
    return this.#recoveries > 0 && this.voters().every((id) => this.#group.member(id).isUp);
  }

  /** Returns the Raft nodes of the running members, for invariant checks. */
  nodes(): RaftNode[] {
    return this.#group.members.flatMap(({ server }) => (server === undefined ? [] : [server.loop.node]));
  }

  /**
   * Kills the member's process. This is also used when its machine loses power. A machine without power would
   * not reset its connections, but that makes no difference here, because leadership depends only on
   * heartbeats and a restarted member dials its peers itself.
   */
  crash(id: number): void {
    this.#handOver();
    this.#group.kill(id);
    this.#membership.setFailed(id, true);
    this.#changed = true;
    this.#notifyChange();
    this.#scheduleWakeUp();
  }

  /** Pauses the process (SIGSTOP). Messages sent to it wait in its connections. */
  pause(id: number): void {
    this.#handOver();
    this.#group.pause(id);
    this.#notifyChange();
    this.#scheduleWakeUp();
  }

  /** Resumes the process, which then handles the messages that arrived while it was paused. */
  resume(id: number): void {
    this.#handOver();
    this.#group.resume(id);
    this.#notifyChange();
    this.#scheduleWakeUp();
  }

  /** Starts the process after a crash or a power loss. The member rejoins after its start-up time. */
  restart(id: number): void {
    this.#update(() => this.#membership.setFailed(id, false));
  }

  /** Multiplies the member's fsync time by `factor`. The factors of overlapping failures multiply. */
  slow(id: number, factor: number): void {
    this.#update(() => this.#disks.slow(id, factor));
  }

  /** Undoes one call of {@link slow}. */
  undoSlow(id: number, factor: number): void {
    this.#update(() => this.#disks.undoSlow(id, factor));
  }

  /** Expires the member's peer certificate. Open peer connections keep working until they break. */
  expire(id: number): void {
    this.#expired[id] = (this.#expired[id] as number) + 1;
    this.#access(() => this.#tcp.blockDials(id));
  }

  /** Undoes one call of {@link expire}. */
  renew(id: number): void {
    this.#expired[id] = (this.#expired[id] as number) - 1;
    this.#access(() => this.#tcp.unblockDials(id));
  }

  readonly handlers = {
    /**
     * Fires when a member may have been without a leader, or with one again, for long enough that API servers
     * should reconsider which member they use.
     */
    "etcd-no-leader": () => this.#core.api.availabilityMayHaveChanged(),
  };

  hasNoLeader(id: number): boolean {
    return this.#hasBeen(id, false, this.#requestTimeoutUs);
  }

  isLed(id: number): boolean {
    return this.#hasBeen(id, true, this.#core.model.controlPlane.etcd.electionTimeoutUs);
  }

  #hasBeen(id: number, isLed: boolean, forUs: Micros): boolean {
    const known = this.#leaderStates[id];
    return known?.isLed === isLed && this.#core.sim.now - known.sinceUs >= forUs;
  }

  /**
   * Records for each running member whether it has a leader and since when. After a change, it schedules a
   * check of whether the API servers should switch members.
   */
  #trackLeaders(): void {
    const { sim, model } = this.#core;
    for (const { number, server } of this.#group.members) {
      const isLed = server === undefined ? undefined : server.loop.node.leader !== NONE;
      const before = this.#leaderStates[number];
      if (isLed === before?.isLed) continue;
      this.#ledUntilUs[number] = isLed ? undefined : this.#lastLedUs(number);
      this.#leaderStates[number] = isLed === undefined ? undefined : { isLed, sinceUs: sim.now };
      if (isLed === undefined || before === undefined) continue;
      const forUs = isLed ? model.controlPlane.etcd.electionTimeoutUs : this.#requestTimeoutUs;
      sim.after(forUs, sim.kinds["etcd-no-leader"], number);
    }
  }

  #lastLedUs(id: number): Micros {
    return this.#ledUntilUs[id] ?? this.#core.sim.now;
  }

  isShutOut(id: number): boolean {
    return this.#expired[id] !== 0 && this.#group.member(id).server?.loop.node.leader === NONE;
  }

  hasFormerQuorum(centre: number): boolean {
    if (!this.#membership.former.isWritableFrom(centre)) return false;
    const isReached = (one: number): boolean =>
      this.memberUp(one) && this.#network.connected(centre, this.memberCentre(one));
    return (
      this.formerQuorum().some((one) => this.memberCentre(one) === centre) || !this.voters().some(isReached)
    );
  }

  /** Returns the members that a recovery left behind, and that accept writes. */
  formerQuorum(): number[] {
    return this.#membership.former.writable();
  }

  voters(): readonly number[] {
    return this.#membership.voters;
  }

  /** Whether the member belongs to the etcd cluster, as a voter or as a learner. */
  isMember(id: number): boolean {
    return !this.#membership.isRemoved(id);
  }

  /** Sends a membership change to the leader. `done` may never be called if the leader is lost before it responds. */
  change(request: MemberChange, done: (result: ChangeResult) => void): void {
    this.#update(() => this.#membership.change(request, done));
  }

  /** Runs the command, and calls `done` from within the nested simulation once it has ended. */
  maintain(command: MaintenanceCommand, done: CommandListener["done"]): void {
    this.#update(() => this.#database.run(command, { done }));
  }

  /**
   * The last time at which etcd could accept writes, which is the current time if it has a leader. The value
   * can be slightly late, because a leader takes some time to notice that it has lost its quorum.
   */
  get writtenUntilUs(): Micros {
    return this.#leaderlessUs ?? this.#core.sim.now;
  }

  /**
   * Restarts one member as a single-member cluster (--force-new-cluster). Returns an error message or the
   * lost writes.
   */
  forceNewCluster(id: number): string | LostWrites {
    return this.#recover(() => this.#membership.forceNewCluster(id, this.#lastLedUs(id)));
  }

  /** Returns false if the member was fenced already. */
  fence(id: number): boolean {
    let isNew = false;
    this.#update(() => {
      isNew = this.#membership.fence(id);
    });
    return isNew;
  }

  /** Saves a backup of the member's database, and returns whether it could. */
  backUp(id: number): boolean {
    let isSaved = false;
    this.#access(() => {
      isSaved = this.#membership.backUp(id, this.commits.appliedIndexOf(id), this.#lastLedUs(id));
    });
    return isSaved;
  }

  /** Creates a new cluster of `members` from the last backup. Returns an error message or the lost writes. */
  restore(members: readonly number[]): string | LostWrites {
    return this.#recover(() => this.#membership.restore(members));
  }

  #recover(action: () => string | LostWrites): string | LostWrites {
    let outcome: string | LostWrites = "";
    this.#update(() => {
      this.#isRecovering = true;
      outcome = action();
      this.#isRecovering = false;
      if (typeof outcome !== "string") this.#recoveries++;
    });
    return outcome;
  }

  /**
   * Brings the members up to the current time, runs `action` and notifies the cluster of any resulting
   * change. Computed commits continue, so that an action which does not concern them leaves their times alone.
   */
  #access(action: () => void): void {
    this.#catchUp();
    action();
    if (this.#changed) this.#notifyChange();
    this.#scheduleWakeUp();
  }

  /** Like `#access`, for an action that needs the members' logs or affects their replication. */
  #update(action: () => void): void {
    this.#handOver();
    this.#access(action);
  }

  /** Brings the members and their logs up to the current time. */
  #handOver(): void {
    this.#catchUp();
    this.commits.handOver();
  }

  #applied(member: number, index: number, data: number): void {
    if (data >= FIRST_RENEWAL_ID) this.#disks.renewed(data);
    for (const listener of this.#appliedListeners) listener(member, index, data);
  }

  /** Runs the members' events up to the cluster's current time. */
  #catchUp(): void {
    this.#sim.run(this.#core.sim.now + this.#clockOffsetUs);
    if (this.#installed.length > 0) {
      for (const member of this.#installed) this.#applied(member, this.#group.member(member).appliedIndex, 0);
      this.#installed = [];
    }
    if (!this.#changed) return;
    this.commits.handOver();
    this.#notifyChange();
  }

  /** Sets the time at which the cluster simulation wakes the members next. */
  #scheduleWakeUp(): void {
    this.#wakeUpAt(this.#sim.nextTime - this.#clockOffsetUs);
  }

  #wakeUpAt(atUs: Micros): void {
    this.#wakeUpUs = atUs;
    this.nextUs = Math.min(atUs, this.commits.nextUs - this.#clockOffsetUs);
  }

  #bootstrap(): void {
    this.#isBootstrapping = true;
    const { members } = this.#group;
    while (this.#sim.now < BOOTSTRAP_TIMEOUT_US) {
      this.#sim.run(this.#sim.now + BOOTSTRAP_POLL_US);
      const leader = this.#group.leader();
      if (leader === undefined || !members.every((one) => one.isReady && one.leader === leader)) continue;
      if (leader === 0) break;
      this.#group.member(leader).server?.loop.transferLeadership(raftId(0));
    }
    this.#isBootstrapping = false;
  }

  #notifyChange(): void {
    this.#changed = false;
    if (!this.#isBootstrapping) this.#trackLeaders();
    const leader = this.leader();
    const term = leader < 0 ? this.#leaderTerm : this.#group.member(leader).term;
    if (leader >= 0) this.#leaderlessUs = undefined;
    else this.#leaderlessUs ??= this.#core.sim.now;
    if (leader !== this.#leaderMember || term !== this.#leaderTerm) {
      this.#leaderMember = leader;
      this.#leaderTerm = term;
      this.electedUs = leader < 0 ? Infinity : this.#core.sim.now;
      this.#core.observer.leader("etcd", leader, term);
    }
    // The members start one after another. An API server that uses only its own member would look broken until
    // that one has started, and the run would begin with its clients failing over.
    const waitsForAll =
      this.#isBootstrapping && this.#core.model.controlPlane.apiServers.etcdMembers === "ownCentre";
    if (!waitsForAll) this.#core.api.availabilityMayHaveChanged();
  }

  #processOf(member: number): string {
    return `etcd/${this.#group.member(member).name}`;
  }
}
