/** Who belongs to the cluster's etcd, and how people change that: members added, promoted, removed, or one that goes on alone. */

import type { Micros } from "../../base/units/time.js";
import type { EtcdGroup } from "../../etcd/group.js";
import type { Backup } from "../../etcd/group-types.js";
import type { MemberAddRequest, MemberPromoteRequest, MemberRemoveRequest } from "../../etcd/requests.js";
import { membersOf } from "../../raft/configuration.js";
import type { Configuration } from "../../raft/types.js";
import type { ApiServers } from "../api-servers/api-servers.js";
import type { ClusterCore } from "../core.js";

export type MemberChange = MemberAddRequest | MemberPromoteRequest | MemberRemoveRequest;

/** What the API has made of the log. */
export type AppliedLog = Pick<ApiServers, "continueFrom" | "writesAfter" | "written" | "writtenUs">;

/** What a group that goes on from an earlier state has lost. */
export interface LostWrites {
  /** Writes that were acknowledged. */
  readonly writes: number;
  /** From the moment of that state on. */
  readonly sinceUs: Micros;
}

/** A saved database, and how much had been written then. */
interface SavedState {
  readonly file: Backup;
  readonly takenUs: Micros;
  readonly written: number;
}

export class EtcdMembership {
  readonly #core: ClusterCore;
  readonly #group: EtcdGroup;
  readonly #log: () => AppliedLog;
  readonly #changed: () => void;
  #voters: readonly number[];
  /** Not of the group any more: their processes end as soon as they hear of it, and are not started. */
  readonly #out = new Set<number>();
  /** Added, and not started since: they begin with an empty disk. */
  readonly #blank = new Set<number>();
  #backup: SavedState | undefined;
  /** Failures keep them down. */
  readonly #held = new Set<number>();

  /** `changed` is called when the group has other voters. */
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

  /** A failure keeps the member down, or does so no more. */
  held(member: number, isHeld: boolean): void {
    if (isHeld) this.#held.add(member);
    else this.#held.delete(member);
    this.#startIfWell(member);
  }

  /** Asks whoever leads. `done` is called once, with why not or undefined, unless the leader is lost meanwhile. */
  change(request: MemberChange, done: (refusal: string | undefined) => void): void {
    const leader = this.#group.leader();
    const member = leader === undefined ? undefined : this.#group.member(leader);
    const server = member?.inbox.paused === true ? undefined : member?.server;
    if (server === undefined) {
      done("etcd has no leader");
      return;
    }
    if (isSo(request, server.configuration)) {
      done(undefined);
      return;
    }
    server.handler.members.change(request, (outcome) => {
      if (outcome.type === "error") {
        done(outcome.message);
        return;
      }
      if (request.type === "memberRemove") this.#out.add(request.member);
      if (request.type === "memberAdd") {
        this.#out.delete(request.member);
        this.#blank.add(request.member);
        this.#startIfWell(request.member);
      }
      this.#vote(server.configuration.voters.map((id) => id - 1));
      done(undefined);
    });
  }

  /**
   * The member is started with --force-new-cluster, after all others that run were stopped. Returns why not, or what it has not
   * heard to be committed, which is gone then.
   */
  forceNewCluster(id: number): string | LostWrites {
    const { etcd, network } = this.#core;
    const log = this.#log();
    const survivor = this.#group.member(id);
    if (etcd.leader() >= 0) return "etcd has a leader";
    if (survivor.server === undefined || survivor.inbox.paused) return `${survivor.name} does not run`;
    const others = this.#group.members.filter((one) => one.number !== id);
    const apart = others.find(
      (one) => one.isUp && !network.connected(etcd.memberCentre(id), etcd.memberCentre(one.number)),
    );
    if (apart !== undefined) return `${apart.name} runs out of reach, and could go on in a group of its own`;
    this.#group.kill(id);
    const writes = log.writesAfter(survivor.appliedIndex);
    const written = log.written - writes;
    const sinceUs = log.writtenUs(written) ?? this.#core.sim.now;
    this.#stop(others.map(({ number }) => number));
    log.continueFrom(survivor.appliedIndex, written, false);
    this.#group.startMember(id, { forceNewCluster: true });
    this.#vote([id]);
    return { writes, sinceUs };
  }

  /** etcdctl snapshot save: the database of a member as it is now. */
  backUp(id: number): void {
    const log = this.#log();
    const written = log.written - log.writesAfter(this.#group.member(id).appliedIndex);
    this.#backup = { file: this.#group.databaseFile(id), takenUs: this.#core.sim.now, written };
  }

  /**
   * A new group of these members is made of the last backup (etcdutl snapshot restore); the others are stopped, and out until they
   * are added. Returns why not, or what was written since.
   */
  restore(members: readonly number[]): string | LostWrites {
    const saved = this.#backup;
    if (saved === undefined) return "no backup was taken";
    const down = members.find((member) => this.#held.has(member));
    if (down !== undefined) return `${this.#group.member(down).name} can't run`;
    const log = this.#log();
    const writes = log.written - saved.written;
    this.#stop(this.#group.members.map(({ number }) => number));
    log.continueFrom(members.length, saved.written, true);
    for (const member of members) {
      this.#out.delete(member);
      this.#group.startMember(member, { restore: { backup: saved.file, members } });
    }
    this.#vote(members);
    return { writes, sinceUs: saved.takenUs };
  }

  /** Their processes end, and are not started until somebody adds them. */
  #stop(members: readonly number[]): void {
    for (const member of members) {
      this.#group.kill(member);
      this.#out.add(member);
      this.#blank.delete(member);
    }
  }

  #vote(voters: readonly number[]): void {
    this.#voters = voters;
    this.#core.observer.voters(voters);
    this.#changed();
  }

  #startIfWell(member: number): void {
    if (this.#held.has(member) || this.#out.has(member) || this.#group.member(member).isUp) return;
    this.#group.startMember(member, this.#blank.delete(member) ? { wiped: true } : {});
  }
}

/** An earlier request whose answer was lost has done it. */
function isSo({ type, member }: MemberChange, configuration: Configuration): boolean {
  const id = member + 1;
  if (type === "memberPromote") return configuration.voters.includes(id);
  return membersOf(configuration).includes(id) === (type === "memberAdd");
}
