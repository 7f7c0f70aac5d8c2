/**
 * The membership of the cluster's etcd, and the operations that change it: adding, promoting and removing
 * members, forcing a new cluster and restoring a backup. The operator of a recovery works beside the member that it
 * starts from, and sees and stops only what can be reached from there.
 */

import { present } from "../../base/assert.ts";
import type { Micros } from "../../base/units/time.ts";
import { FormerMembers } from "../../etcd/former-members.ts";
import type { EtcdGroup } from "../../etcd/group.ts";
import type { Backup, StartOptions } from "../../etcd/group-types.ts";
import type { MemberAddRequest, MemberPromoteRequest, MemberRemoveRequest } from "../../etcd/requests.ts";
import { membersOf } from "../../raft/configuration.ts";
import type { Configuration } from "../../raft/state.ts";
import type { ApiServers } from "../api-servers/api-servers.ts";
import type { ClusterCore } from "../core.ts";
import { locationCount } from "../network/rules/locations.ts";

export type MemberChange = MemberAddRequest | MemberPromoteRequest | MemberRemoveRequest;

export type ChangeResult = "changed" | "inEffect" | "notMember" | "noLeader" | "failed";

/** The API servers' view of etcd's log, which has to be rolled back when etcd is restored. */
export type AppliedLog = Pick<ApiServers, "continueFrom" | "writesAfter" | "written" | "writtenUs">;

/** The writes that are lost when etcd continues from an earlier state. */
export interface LostWrites {
  /** The number of acknowledged writes that are lost. */
  readonly writes: number;
  /** The start of the period whose writes are lost. */
  readonly sinceUs: Micros;
  /** Until when the surviving state followed a leader. Writes that are not simulated are lost from then on. */
  readonly ledUntilUs: Micros;
}

/** A backup of the database, with the number of writes that it contains. */
interface SavedState extends Omit<LostWrites, "writes"> {
  readonly file: Backup;
  /** The locations to which it could have been copied so far. */
  readonly locations: Set<number>;
  readonly written: number;
}

export class EtcdMembership {
  readonly former = new FormerMembers({
    locationOf: (member) => this.#core.etcd.memberCentre(member),
    reaches: (from, to) => this.#reaches(from, to),
    isFailed: (member) => this.#failed.has(member),
    reachesCluster: (member) => this.#reachesCluster(member),
  });
  readonly #core: ClusterCore;
  readonly #group: EtcdGroup;
  readonly #log: () => AppliedLog;
  readonly #changed: () => void;
  #voters: readonly number[];
  /**
   * Members that were removed from the cluster. Their processes exit when they learn of the removal, and are
   * not restarted.
   */
  readonly #removed = new Set<number>();
  /** Members that were added, and that start once they can be reached. */
  readonly #newlyAdded = new Map<number, StartOptions>();
  readonly #fenced = new Set<number>();
  /** The oldest comes first. */
  #backups: SavedState[] = [];
  /** The members that must stay down because an injected failure is still active. */
  readonly #failed = new Set<number>();

  /** `changed` is called when the voters change, or the quorum of the former members may have. */
  constructor(core: ClusterCore, group: EtcdGroup, log: () => AppliedLog, changed: () => void) {
    this.#core = core;
    this.#log = log;
    this.#group = group;
    this.#changed = changed;
    this.#voters = group.members.filter(({ model }) => model.isLearner !== true).map(({ number }) => number);
  }

  get voters(): readonly number[] {
    return this.#voters;
  }

  isRemoved(member: number): boolean {
    return this.#removed.has(member);
  }

  /**
   * Sets whether an injected failure keeps the member down. Once no failure does, the member is started,
   * unless it has been removed from the cluster.
   */
  setFailed(member: number, isFailed: boolean): void {
    if (isFailed) this.#failed.add(member);
    else this.#failed.delete(member);
    this.#startIfAllowed(member);
    this.networkChanged();
  }

  networkChanged(): void {
    this.#copyBackups();
    if (this.former.canFormQuorum) this.#changed();
    for (const member of this.#newlyAdded.keys()) this.#startIfAllowed(member);
  }

  /** Sends a membership change to the etcd leader. `done` may never be called if the leader is lost before it responds. */
  change(request: MemberChange, done: (result: ChangeResult) => void): void {
    const leader = this.#group.leader();
    const member = leader === undefined ? undefined : this.#group.member(leader);
    const server = member?.inbox.paused === true ? undefined : member?.server;
    if (server === undefined) {
      done("noLeader");
      return;
    }
    if (isInEffect(request, server.configuration)) {
      // A fenced member that nothing has removed still has valid data.
      const isFenced = request.type === "memberAdd" && this.#fenced.has(request.member);
      if (isFenced) this.#add(request.member, {});
      done(isFenced ? "changed" : "inEffect");
      return;
    }
    // Unlike etcd's other errors, this one does not pass with time.
    if (request.type === "memberPromote" && !membersOf(server.configuration).includes(request.member + 1)) {
      done("notMember");
      return;
    }
    server.handler.members.change(request, (outcome) => {
      if (outcome.type === "error") {
        done("failed");
        return;
      }
      if (request.type === "memberRemove") this.#removed.add(request.member);
      if (request.type === "memberAdd") this.#add(request.member, { wiped: true });
      this.#setVoters(server.configuration.voters.map((id) => id - 1));
      done("changed");
    });
  }

  #add(member: number, options: StartOptions): void {
    this.#removed.delete(member);
    this.#fenced.delete(member);
    this.#newlyAdded.set(member, { ...this.#newlyAdded.get(member), ...options });
    this.#startIfAllowed(member);
  }

  /** Stops the member out of band, until it is added or restored. Returns false if it was fenced already. */
  fence(member: number): boolean {
    const isNew = !this.#fenced.has(member);
    this.#group.kill(member);
    this.#fenced.add(member);
    this.former.delete(member);
    this.#changed();
    return isNew;
  }

  /**
   * Restarts this member alone, with --force-new-cluster. Returns an error message if that
   * is not possible. Otherwise returns the lost writes, which are those that this member had not applied.
   */
  forceNewCluster(id: number, ledUntilUs: Micros): string | LostWrites {
    const { etcd } = this.#core;
    const log = this.#log();
    const survivor = this.#group.member(id);
    const seesLeader = this.#voters.some(
      (one) => this.#areLinked(id, one) && (one === etcd.leader() || etcd.writableAt(one)),
    );
    if (seesLeader) return "etcd has a leader";
    if (survivor.server === undefined || survivor.inbox.paused) return `${survivor.name} does not run`;
    this.#group.kill(id);
    const writes = log.writesAfter(survivor.appliedIndex);
    const written = log.written - writes;
    const sinceUs = log.writtenUs(written) ?? this.#core.sim.now;
    this.#dissolve(id);
    this.#removed.delete(id);
    log.continueFrom(survivor.appliedIndex, written, false);
    this.#group.startMember(id, { forceNewCluster: true });
    this.#setVoters([id]);
    return { writes, sinceUs, ledUntilUs };
  }

  /** Saves the member's current database, as `etcdctl snapshot save` does. Returns whether it could. */
  backUp(id: number, appliedIndex: number, ledUntilUs: Micros): boolean {
    const { server, inbox } = this.#group.member(id);
    if (server === undefined || inbox.paused) return false;
    // The log of a member that was left out is not that of this cluster.
    if (this.#removed.has(id) || this.#newlyAdded.has(id)) return false;
    const { sim, etcd } = this.#core;
    const log = this.#log();
    const written = log.written - log.writesAfter(appliedIndex);
    const sinceUs = log.writtenUs(written) ?? sim.now;
    const locations = new Set([etcd.memberCentre(id)]);
    this.#backups.push({ file: this.#group.databaseFile(id), sinceUs, ledUntilUs, written, locations });
    this.#copyBackups();
    return true;
  }

  /** A backup is copied wherever the network allows. Once it is everywhere, older ones are not needed. */
  #copyBackups(): void {
    const count = locationCount(this.#core.model);
    for (const { locations } of this.#backups) {
      // The loop also visits the locations that it adds.
      for (const from of locations)
        for (let to = 0; to < count; to++) if (this.#reaches(from, to)) locations.add(to);
    }
    const complete = this.#backups.findLastIndex(({ locations }) => locations.size === count);
    if (complete > 0) this.#backups = this.#backups.slice(complete);
  }

  /**
   * Creates a new etcd cluster of `members` from the last backup that has reached them (etcdutl snapshot
   * restore). The other members stay removed until they are added again. Returns an error message if that
   * is not possible, and otherwise the writes that are lost because they came after the backup.
   */
  restore(members: readonly number[]): string | LostWrites {
    if (this.#backups.length === 0) return "no backup was taken";
    const down = members.find((member) => this.#failed.has(member));
    if (down !== undefined) return `${this.#group.member(down).name} can't run`;
    const first = present(members[0], "a restore names a member");
    const apart = members.find((member) => !this.#areLinked(first, member));
    if (apart !== undefined) return `${this.#group.member(apart).name} cannot be reached`;
    const saved = this.#backups.findLast(({ locations }) =>
      locations.has(this.#core.etcd.memberCentre(first)),
    );
    if (saved === undefined) return `no backup has reached ${this.#group.member(first).name}`;
    const log = this.#log();
    const writes = log.written - saved.written;
    this.#dissolve(first);
    this.former.clusterIdChanged();
    log.continueFrom(members.length, saved.written, true);
    for (const member of members) {
      this.#removed.delete(member);
      this.#fenced.delete(member);
      this.#group.startMember(member, { restore: { backup: saved.file, members } });
    }
    this.#setVoters(members);
    return { writes, sinceUs: saved.sinceUs, ledUntilUs: saved.ledUntilUs };
  }

  /** Removes all members. Those that an operator beside member `from` cannot stop continue as former members. */
  #dissolve(from: number): void {
    const started = this.#voters.filter((one) => !this.#newlyAdded.has(one) && !this.#fenced.has(one));
    this.former.add(started, this.#voters.length);
    for (const { number: member } of this.#group.members) {
      if (!this.#failed.has(member) && this.#areLinked(from, member)) this.former.delete(member);
      this.#group.kill(member);
      this.#removed.add(member);
      this.#newlyAdded.delete(member);
    }
  }

  #setVoters(voters: readonly number[]): void {
    this.#voters = voters;
    this.#core.observer.voters(voters);
    this.#changed();
  }

  #startIfAllowed(member: number): void {
    const isHeld = this.#failed.has(member) || this.#removed.has(member) || this.#fenced.has(member);
    if (isHeld || this.#group.member(member).isUp) return;
    const options = this.#newlyAdded.get(member);
    if (options !== undefined && !this.#reachesCluster(member)) return;
    this.#newlyAdded.delete(member);
    this.former.delete(member);
    this.#group.startMember(member, options);
  }

  #reachesCluster(member: number): boolean {
    return this.#voters.some((one) => this.#group.member(one).isUp && this.#areLinked(member, one));
  }

  #areLinked(member: number, other: number): boolean {
    const { etcd } = this.#core;
    return this.#reaches(etcd.memberCentre(member), etcd.memberCentre(other));
  }

  /** A new connection does not wait for the retransmissions that `Network.connected` includes. */
  #reaches(from: number, to: number): boolean {
    const { network } = this.#core;
    const havePower = network.isCentrePowered(from) && network.isCentrePowered(to);
    return havePower && !network.isCut(from, to) && !network.isCut(to, from);
  }
}

/**
 * Returns whether the change is already in effect, as it is after an earlier request whose response was lost.
 */
function isInEffect({ type, member }: MemberChange, configuration: Configuration): boolean {
  const id = member + 1;
  if (type === "memberPromote") return configuration.voters.includes(id);
  return membersOf(configuration).includes(id) === (type === "memberAdd");
}
