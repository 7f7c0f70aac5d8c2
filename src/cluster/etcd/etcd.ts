/**
 * The cluster's etcd: the members of `etcd/`, which is held to the real one, hosted beside the cluster's own events.
 *
 * They have an event list of their own. While they are busy, their next event wakes the cluster, so that what they do is
 * heard at its moment. While all there is are ticks and heartbeats of a group that agrees, nobody is woken, and the members
 * stay behind; whoever touches them first brings them up to now, and the quiet time is computed (`etcd/idle-fast-forward.ts`).
 */
import { present } from "../../base/assert.js";
import { MILLISECOND, type Micros, SECOND } from "../../base/units/time.js";
import { type NestedSimulation, Simulation } from "../../engine/simulation.js";
import { mean } from "../../engine/variates.js";
import { ETCD_EVENTS, type EtcdEvent } from "../../etcd/events.js";
import { EtcdGroup } from "../../etcd/group.js";
import { type PathModel, raftId } from "../../etcd/model.js";
import { TcpNetwork } from "../../etcd/tcp/tcp.js";
import type { RaftNode } from "../../raft/node.js";
import { NONE } from "../../raft/types.js";
import type { ClusterCore, Etcd } from "../core.js";
import type { NetworkState } from "../network/network.js";
import { RENEWALS, SlowDisks } from "./etcd-disks.js";
import { type AppliedLog, EtcdMembership, type LostWrites, type MemberChange } from "./etcd-membership.js";
import { etcdModelOf } from "./etcd-model.js";

/** Members find each other and elect a leader before the study begins; looked at so often, and not for longer than this. */
const SETTLING_LOOK_US = 100 * MILLISECOND;
const SETTLING_MAX_US = 60 * SECOND;

const nothing = (): void => undefined;

export class EtcdMembers implements Etcd, NestedSimulation {
  readonly #core: ClusterCore;
  readonly #network: NetworkState;
  readonly #sim = new Simulation<EtcdEvent>(ETCD_EVENTS);
  readonly #tcp: TcpNetwork;
  readonly #group: EtcdGroup;
  readonly #appliedListeners: ((member: number, index: number, data: number) => void)[] = [];
  readonly #literal: boolean;
  /** The members' clock is ahead of the cluster's by so much: the time that they had before the study began. */
  #aheadUs: Micros = 0;
  /** When they want to go on, by the cluster's clock; Infinity: they rest. */
  nextUs: Micros = Number.POSITIVE_INFINITY;
  /** Somebody's role, leader or process is another one. */
  #changed = false;
  /** Members that were given a snapshot in place of entries, and whose watchers have not heard of it. */
  #installed: number[] = [];
  /** Before the study begins nobody is told anything. */
  #isSettling = false;
  /** The lines between members as they were last told, by from × members + to. */
  readonly #lines: { isCut: boolean; path: PathModel }[];
  readonly #disks: SlowDisks;
  readonly #membership: EtcdMembership;
  /** By member: how many failures let its peer certificate expire. */
  readonly #expired: number[];
  /** By member: whether it knows who leads, and since when that is so; undefined: it does not run. */
  readonly #leads: ({ readonly isLed: boolean; readonly sinceUs: Micros } | undefined)[] = [];
  /** A member answers a request that nobody decides after so long, with a refusal (server/config ReqTimeout). */
  readonly #requestLimitUs: Micros;
  /** Members whose processes have booted. */
  readonly #running = new Set<number>();
  #leaderTerm = 0;
  #leaderMember = -1;
  /** Since when nobody leads; undefined: somebody does. */
  #leaderlessUs: Micros | undefined;

  /** `literal`: every tick and every heartbeat is an event at its time; slower, and equal. */
  constructor(core: ClusterCore, network: NetworkState, log: () => AppliedLog, literal = false) {
    this.#core = core;
    this.#network = network;
    this.#literal = literal;
    const model = etcdModelOf(core.model, network, !literal);
    this.#lines = model.paths.flatMap((paths) => paths.map((path) => ({ isCut: false, path })));
    this.#tcp = new TcpNetwork(this.#sim, model, core.streams);
    this.#group = new EtcdGroup(this.#sim, this.#tcp, model, core.streams, {
      applied: (member, index) => this.#applied(member, index, 0),
      hosted: (member, index, data) => this.#applied(member, index, data),
      internalEvent: (member, what) => {
        if (what === "snapshotInstalled") this.#installed.push(member);
      },
      role: () => {
        this.#changed = true;
      },
      leader: () => {
        this.#changed = true;
      },
      booted: (member) => {
        if (!this.#isSettling) core.observer.process(this.#processOf(member), "start");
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
    this.#requestLimitUs = 5 * SECOND + 2 * core.model.controlPlane.etcd.electionTimeoutUs;
    const changed = (): void => {
      this.#changed = true;
    };
    this.#disks = new SlowDisks(core.model, this.#group, changed);
    this.#membership = new EtcdMembership(core, this.#group, log, changed);
    this.#sim.handle({
      ...this.#tcp.handlers,
      ...this.#group.handlers,
      "client-timer": nothing,
      "etcd-planned": () => this.#disks.renewLeases(),
    });
    network.onChange(() => this.#followNetwork());
  }

  /** Before the run: the members have found each other, and the first listed leads. */
  start(): void {
    if (this.#core.model.controlPlane.mode === "ideal") return;
    this.#group.start();
    this.#settle();
    this.#aheadUs = this.#sim.now;
    this.#tellChange();
    this.#plan();
  }

  advance(): void {
    // Asked only now that their next event is due: mostly a write has come before that.
    const restUs = this.#literal ? undefined : this.#group.ticks.nextActivityUs();
    if (restUs !== undefined && restUs - this.#aheadUs > this.#core.sim.now) {
      this.nextUs = restUs - this.#aheadUs;
      return;
    }
    this.#catchUp();
    this.#plan();
  }

  /** Its process is there and takes part. */
  memberUp(member: number): boolean {
    return this.#group.member(member).server !== undefined;
  }

  memberPaused(member: number): boolean {
    return this.#group.member(member).inbox.paused;
  }

  memberCentre(member: number): number {
    return present(this.#core.model.controlPlane.etcd.members[member], "a member of etcd").centre;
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
    // One that waits for a slow disk does not tick, and so does not find that it has lost the others.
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
    this.#catchUp();
    server.hosted.propose(data);
    this.#plan();
  }

  onApplied(listener: (member: number, index: number, data: number) => void): void {
    this.#appliedListeners.push(listener);
  }

  /** A look after every event of the members' own, from their first one on; before the start. */
  observe(look: () => void): void {
    this.#sim.observe(look);
  }

  /** The nodes that are up, for invariant checks. */
  nodes(): RaftNode[] {
    return this.#group.members.flatMap(({ server }) => (server === undefined ? [] : [server.loop.node]));
  }

  /**
   * The process dies, or its machine. That a machine without power cannot say so to its peers makes no difference here: who
   * leads follows from heartbeats alone, and whoever comes back dials the others itself.
   */
  crash(id: number): void {
    this.#catchUp();
    this.#group.kill(id);
    this.#membership.held(id, true);
    this.#changed = true;
    this.#tellChange();
    this.#plan();
  }

  /** A signal stops the process where it stands (SIGSTOP): what is sent to it waits in its connections. */
  pause(id: number): void {
    this.#catchUp();
    this.#group.pause(id);
    this.#tellChange();
    this.#plan();
  }

  /** It goes on, with all that has come meanwhile. */
  resume(id: number): void {
    this.#catchUp();
    this.#group.resume(id);
    this.#tellChange();
    this.#plan();
  }

  /** Power or process is back: it takes part again after its start-up time. */
  restart(id: number): void {
    this.#catchUp();
    this.#membership.held(id, false);
    this.#plan();
  }

  /** Its disk takes so many times as long for each sync; several such failures multiply. */
  slow(id: number, times: number): void {
    this.#touch(() => this.#disks.slow(id, times));
  }

  /** Undoes one {@link slow}. */
  hasten(id: number, times: number): void {
    this.#touch(() => this.#disks.hasten(id, times));
  }

  /** Its peer certificate has expired: what connects it to the others stands, until it breaks. */
  expire(id: number): void {
    this.#expired[id] = (this.#expired[id] as number) + 1;
    this.#touch(() => this.#tcp.blockDials(id));
  }

  /** Undoes one {@link expire}. */
  renew(id: number): void {
    this.#expired[id] = (this.#expired[id] as number) - 1;
    this.#touch(() => this.#tcp.unblockDials(id));
  }

  readonly handlers = {
    /** A member may have been without a leader for long enough that API servers turn to others. */
    "etcd-unled": () => this.#core.api.availabilityMayHaveChanged(),
  };

  hasNoLeader(id: number): boolean {
    return this.#hasBeen(id, false, this.#requestLimitUs);
  }

  isLed(id: number): boolean {
    return this.#hasBeen(id, true, this.#core.model.controlPlane.etcd.electionTimeoutUs);
  }

  #hasBeen(id: number, isLed: boolean, forUs: Micros): boolean {
    const known = this.#leads[id];
    return known?.isLed === isLed && this.#core.sim.now - known.sinceUs >= forUs;
  }

  /** From when on each member that runs knows who leads, or does not. */
  #followLeaders(): void {
    const { sim, model } = this.#core;
    for (const { number, server } of this.#group.members) {
      const isLed = server === undefined ? undefined : server.loop.node.leader !== NONE;
      const before = this.#leads[number];
      if (isLed === before?.isLed) continue;
      this.#leads[number] = isLed === undefined ? undefined : { isLed, sinceUs: sim.now };
      if (isLed === undefined || before === undefined) continue;
      const forUs = isLed ? model.controlPlane.etcd.electionTimeoutUs : this.#requestLimitUs;
      sim.after(forUs, sim.kinds["etcd-unled"], number);
    }
  }

  isShutOut(id: number): boolean {
    return this.#expired[id] !== 0 && this.#group.member(id).server?.loop.node.leader === NONE;
  }

  voters(): readonly number[] {
    return this.#membership.voters;
  }

  /** Asks whoever leads for another set of members; `done` hears why not, or undefined. */
  change(request: MemberChange, done: (refusal: string | undefined) => void): void {
    this.#touch(() => this.#membership.change(request, done));
  }

  /** Until when it took writes, as far as it is known: a leader without a majority notices that somewhat later. */
  get writtenUntilUs(): Micros {
    return this.#leaderlessUs ?? this.#core.sim.now;
  }

  /** One member goes on alone (--force-new-cluster). Returns why not, or what is lost. */
  forceNewCluster(id: number): string | LostWrites {
    return this.#rescue(() => this.#membership.forceNewCluster(id));
  }

  /** Saves the database of a member. */
  backUp(id: number): void {
    this.#touch(() => this.#membership.backUp(id));
  }

  /** These members begin anew with the last backup. Returns why not, or what is lost. */
  restore(members: readonly number[]): string | LostWrites {
    return this.#rescue(() => this.#membership.restore(members));
  }

  #rescue(deed: () => string | LostWrites): string | LostWrites {
    let outcome: string | LostWrites = "";
    this.#touch(() => {
      outcome = deed();
    });
    return outcome;
  }

  /** Does something to the members as they are now, and says what has come of it. */
  #touch(deed: () => void): void {
    this.#catchUp();
    deed();
    if (this.#changed) this.#tellChange();
    this.#plan();
  }

  #applied(member: number, index: number, data: number): void {
    if (data >= RENEWALS) this.#disks.renewed(data);
    for (const listener of this.#appliedListeners) listener(member, index, data);
  }

  /** Brings the members up to now. */
  #catchUp(): void {
    this.#sim.run(this.#core.sim.now + this.#aheadUs);
    if (this.#installed.length > 0) {
      for (const member of this.#installed) this.#applied(member, this.#group.member(member).appliedIndex, 0);
      this.#installed = [];
    }
    if (this.#changed) this.#tellChange();
  }

  /** The cluster is to let them go on for their next event. */
  #plan(): void {
    this.nextUs = this.#sim.nextTime - this.#aheadUs;
  }

  #settle(): void {
    this.#isSettling = true;
    const { members } = this.#group;
    while (this.#sim.now < SETTLING_MAX_US) {
      this.#sim.run(this.#sim.now + SETTLING_LOOK_US);
      const leader = this.#group.leader();
      if (leader === undefined || !members.every((one) => one.isReady && one.leader === leader)) continue;
      if (leader === 0) break;
      this.#group.member(leader).server?.loop.transferLeadership(raftId(0));
    }
    this.#isSettling = false;
  }

  #tellChange(): void {
    this.#changed = false;
    if (!this.#isSettling) this.#followLeaders();
    const leader = this.leader();
    const term = leader < 0 ? this.#leaderTerm : this.#group.member(leader).term;
    if (leader >= 0) this.#leaderlessUs = undefined;
    else this.#leaderlessUs ??= this.#core.sim.now;
    if (leader !== this.#leaderMember || term !== this.#leaderTerm) {
      this.#leaderMember = leader;
      this.#leaderTerm = term;
      this.#core.observer.leader("etcd", leader, term);
    }
    this.#core.api.availabilityMayHaveChanged();
  }

  /** The members' lines are cut, slow or well as the cluster's are. */
  #followNetwork(): void {
    this.#catchUp();
    const { members } = this.#group;
    for (const { number: from } of members) {
      const centre = this.memberCentre(from);
      for (const { number: to } of members) {
        const line = present(this.#lines[from * members.length + to], "a line between two members");
        const [a, b] = [centre, this.memberCentre(to)];
        const isCut = this.#network.isCut(a, b);
        if (isCut && !line.isCut) this.#tcp.partition(from, to);
        if (!isCut && line.isCut) this.#tcp.heal(from, to);
        line.isCut = isCut;
        const path = this.#network.path(a, b);
        if (path.loss === line.path.loss && mean(path.oneWayUs) === mean(line.path.oneWayUs)) continue;
        line.path = path;
        this.#tcp.setPath(from, to, path);
      }
    }
    this.#plan();
  }

  #processOf(member: number): string {
    return `etcd/${this.#group.member(member).name}`;
  }
}
