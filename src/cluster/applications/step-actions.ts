/**
 * What each step on data does to an application. A step is a goal: it ends at once if the goal holds, and otherwise acts
 * and waits for it. The product's procedure says what it requires, and what becomes of the other members. Only `fence`
 * acts on a member that it does not reach.
 */
import { present, unreachable } from "../../base/assert.ts";
import type { CauseName, ConditionRow } from "../../base/metrics/conditions.ts";
import type { CopyChoice } from "../../base/metrics/damage-facts.ts";
import { MINUTE, type Micros } from "../../base/units/time.ts";
import type { ClusterCore } from "../core.ts";
import type { Damage, Restore } from "./damage.ts";
import type { Election } from "./elections.ts";
import type { Leadership } from "./leadership.ts";
import type { Member, Members } from "./members.ts";
import type { Replication } from "./replication.ts";
import { type ApplicationModel, type DataStep, ROLES } from "./rules/model.ts";
import {
  type Procedure,
  type ProcedureName,
  procedureOf,
  restoreNeedsQuorum,
  restoresAllMembers,
} from "./rules/procedures.ts";
import { NO_DATA } from "./write-log.ts";

/** For how long a primary is sure to keep its log for an absent member: Patroni's default for member_slots_ttl. */
const KEPT_LOG_US = 30 * MINUTE;

/**
 * `acted` means that the step has changed the application, and must be looked at again once that has taken effect.
 * `lingering` means that it is done, unless one more pod starts in time.
 */
export type Progress = "done" | "acted" | "waiting" | "lingering" | CauseName;

export interface Attempt {
  readonly step: DataStep;
  /** When the step first changed the application. */
  actedUs?: Micros;
  /** The member whose promotion it has ordered. */
  successor?: Member;
  facts?: ConditionRow["facts"];
  restoredUs?: Micros | undefined;
  /** The member on which the restore began. */
  restoringOn?: Member;
  restore?: Restore;
  /** The damage that it is to undo. */
  damage?: Damage | undefined;
  /** Set once it has stopped a store that was serving. */
  hasStoppedStore?: true;
  hasRestored?: true;
  /** When a promotion ends of which a primary in office takes no notice. */
  promotedUs?: Micros;
  /** The procedure that applies, once the goal is known not to hold. */
  procedure?: ProcedureName;
}

export interface ApplicationParts {
  readonly members: Members;
  readonly election: Election;
  readonly replication: Replication;
  readonly leadership: Leadership;
}

export class StepActions {
  readonly #core: ClusterCore;
  readonly #model: ApplicationModel;
  readonly #parts: ApplicationParts;
  /** The members whose data has nothing in common with a backup that was restored since. */
  readonly #outdated = new Set<Member>();

  constructor(core: ClusterCore, model: ApplicationModel, parts: ApplicationParts) {
    this.#core = core;
    this.#model = model;
    this.#parts = parts;
  }

  /** Promotes the most up-to-date standby cluster for an automation, and returns whether one could be promoted. */
  promoteStandby(): boolean {
    const { members, replication } = this.#parts;
    const standbys = this.#candidates(members.running).filter((one) => members.isStandby(one));
    const procedure = procedureOf(this.#model, "promoteCluster");
    const isReady = (one: Member): boolean =>
      this.#hasDataBeside(one) && this.#unmet(procedure, one) === undefined;
    const target = replication.log.best(standbys.filter(isReady));
    if (target !== undefined) this.#force({}, target, procedure);
    return target !== undefined;
  }

  attempt(attempt: Attempt): Progress {
    const { step, successor } = attempt;
    const { leadership } = this.#parts;
    const damage = step.kind === "restoreData" ? this.#parts.replication.backups.damage : undefined;
    if (damage && attempt.restoredUs === undefined) attempt.damage = damage;
    if (leadership.successor !== undefined) return "waiting";
    if (successor !== undefined && successor === leadership.leader && !damage) return "done";
    if (leadership.isStopped && !attempt.hasStoppedStore && step.kind !== "fence") return "waiting";
    switch (step.kind) {
      case "fence":
        return this.#fence(attempt);
      case "promoteReplica":
        return this.#promoteReplica(attempt);
      case "switchover":
        return this.#switchOver(attempt);
      case "forceQuorum":
        return this.#forceQuorum(attempt);
      case "restoreData":
        return this.#restoreData(attempt);
      case "rebuildReplica":
        return this.#rebuildReplica(attempt);
      case "relaxReplication":
      case "restoreReplication":
        return this.#setRelaxed(attempt, step.kind);
      default:
        return unreachable(step.kind);
    }
  }

  /** Fencing works out of band, such as by a power switch or a firewall, so it needs no path to the members. */
  #fence({ step }: Attempt): Progress {
    const { all, oldSide } = this.#parts.members;
    const unfenced = this.#in(step, [...all, ...oldSide.alive]).filter(
      ({ standing }) => standing !== "fenced",
    );
    for (const member of unfenced) member.standing = "fenced";
    for (const centre of step.centres) oldSide.fencedCentres.add(centre);
    return unfenced.length === 0 ? "done" : "acted";
  }

  #promoteReplica(attempt: Attempt): Progress {
    const { members, replication } = this.#parts;
    const primary = this.#primary();
    if (this.#leadsIn(attempt.step)) return "done";
    // A cluster that an earlier promotion has left out knows nothing of that, and can be promoted like any standby.
    const separate = members.started.filter(
      (one) => one.standing === "detached" && members.separate.has(one.cluster),
    );
    const target = replication.log.best(this.#candidatesIn(attempt.step, [...members.running, ...separate]));
    if (target === undefined) return "noReplica";
    const procedure = this.#select(attempt, members.isStandby(target) ? "promoteCluster" : "promoteReplica");
    if (procedure.refusal !== undefined) return "unsupported";
    if (primary !== undefined && members.reaches(primary, target)) {
      if (procedure.reachedPrimary === "handsOver") return this.#handOver(attempt, primary, procedure);
      if (procedure.reachedPrimary === "blocksStep") return "primaryRuns";
      if (procedure.reachedPrimary === "isDemoted")
        attempt.facts = { risk: "clients can write to the old primary until it is demoted" };
    } else if (primary?.cluster === target.cluster && this.#keepsLock(primary)) return "membersCutOff";
    if (!this.#hasDataBeside(target)) return "noReplica";
    const obstacle = this.#unmet(procedure, target);
    if (obstacle !== undefined) return obstacle;
    const { now } = this.#core.sim;
    if (primary !== undefined && procedure.reachedPrimary === "continues")
      attempt.promotedUs ??= now + (this.#ownTimeUs(attempt, procedure, target) ?? this.#promotionUs());
    if (now < (attempt.promotedUs ?? 0)) return "waiting";
    const leftUs = attempt.promotedUs === undefined ? this.#ownTimeUs(attempt, procedure, target) : 0;
    return this.#force(attempt, target, procedure, leftUs);
  }

  /**
   * Returns the time of a promotion, if it is not that of a failover. A step's `duration` stands for the provider's work
   * too, so it counts only from the return of the API.
   */
  #ownTimeUs({ step: { spentUs } }: Attempt, procedure: Procedure, target: Member): Micros | undefined {
    if (spentUs === undefined) return procedure.durationUs;
    const leftUs = this.#providerSinceUs(procedure, target) + spentUs - this.#core.sim.now;
    return leftUs > 0 ? leftUs + this.#promotionUs() : undefined;
  }

  #promotionUs(): Micros {
    return this.#core.noise.us(`promotion/${this.#model.name}`, this.#model.promotionUs);
  }

  /** Returns since when the procedure has had what it requires of the provider, or Infinity if it has not. */
  #providerSinceUs({ requires }: Procedure, member: Member): Micros {
    if (!requires.includes("provider")) return -Infinity;
    const provider = present(this.#core.provider, "the applications can call the provider");
    return provider.worksSinceUs(this.#parts.members.homeOf(member));
  }

  /** Patroni's leader gives up its lock only for a candidate that it reaches (process_manual_failover_from_leader). */
  #keepsLock(primary: Member): boolean {
    const { election, procedures } = this.#model;
    return (
      election === "lease" &&
      procedures?.promoteReplica !== undefined &&
      this.#parts.members.reachesLock(primary)
    );
  }

  #select(attempt: Attempt, name: ProcedureName): Procedure {
    attempt.procedure = name;
    return procedureOf(this.#model, name);
  }

  /** Returns what the procedure requires of the member in vain. */
  #unmet(procedure: Procedure, member: Member): CauseName | undefined {
    const { requires } = procedure;
    const { members, replication } = this.#parts;
    if (requires.includes("quorum") && !members.hasQuorum(member)) return "tooFewMembers";
    if (this.#providerSinceUs(procedure, member) === Infinity) return "noProviderApi";
    const needsRole = requires.includes("synchronousStandby") && !members.isStandby(member);
    if (needsRole && this.#primary() !== undefined && replication.choseOthersThan(member))
      return "notSynchronous";
    return requires.includes("lock") ? this.#parts.election.lockObstacle(member) : undefined;
  }

  /** A controller holds no data, so it takes over from another cluster only once a member beside it has that. */
  #hasDataBeside(target: Member): boolean {
    return !this.#parts.members.isStandby(target) || this.#bestHolderBeside(target) !== undefined;
  }

  #bestHolderBeside(target: Member): Member | undefined {
    const { members, replication } = this.#parts;
    const { instance } = members.votersOf(target);
    const running = members.peersOf(target);
    const hasHolders = instance.members.some(({ role }) => ROLES[role].holdsData);
    return replication.log.best(running.filter(({ holdsData }) => holdsData || !hasHolders));
  }

  #switchOver(attempt: Attempt): Progress {
    const { members } = this.#parts;
    const primary = this.#primary();
    if (this.#leadsIn(attempt.step)) return "done";
    if (primary === undefined) return "noSource";
    const started = this.#candidatesIn(attempt.step, members.started);
    if (started.length === 0) return "noReplica";
    const procedure = this.#select(
      attempt,
      started.every((one) => members.isStandby(one)) ? "switchoverCluster" : "switchover",
    );
    return procedure.refusal === undefined ? this.#handOver(attempt, primary, procedure) : "unsupported";
  }

  #handOver(attempt: Attempt, primary: Member, procedure: Procedure): Progress {
    const { members, replication, leadership } = this.#parts;
    const movesCluster = attempt.procedure === "promoteCluster" || attempt.procedure === "switchoverCluster";
    const reached = this.#candidatesIn(attempt.step, members.started).filter(
      (one) => members.isStandby(one) === movesCluster && members.reaches(primary, one),
    );
    const inStep = reached
      .filter((one) => replication.isInStep(one) && this.#hasDataBeside(one))
      .sort((a, b) => leadership.preferenceOf(a) - leadership.preferenceOf(b) || b.positionUs - a.positionUs);
    const obstacles = inStep.map((one) => this.#unmet(procedure, one));
    const target = inStep[obstacles.indexOf(undefined)];
    if (target === undefined)
      return obstacles[0] ?? (reached.length === 0 ? "membersCutOff" : "replicaBehind");
    // The order to step down reaches the primary through its own lock or operator.
    const obstacle = procedure.requires.includes("lock")
      ? this.#parts.election.lockObstacle(primary)
      : undefined;
    if (obstacle !== undefined && movesCluster && this.#model.procedures !== undefined) return obstacle;
    attempt.successor = target;
    if (attempt.procedure === "promoteCluster" && this.#model.procedures === undefined)
      attempt.facts = { demotedCluster: true };
    if (
      procedure.requires.includes("synchronousStandby") &&
      replication.tiedWith(target).some((one) => !reached.includes(one))
    )
      attempt.facts = { risk: "its target had become the synchronous standby only by chance" };
    // A replica that has reconnected at this very instant is in step, although the log has not advanced it yet.
    replication.log.bringUpToDate(
      target,
      members.lagOf(target) + replication.transfers.addedLagUs(primary, target),
    );
    leadership.order(target, true, this.#ownTimeUs(attempt, procedure, target));
    return "acted";
  }

  #forceQuorum(attempt: Attempt): Progress {
    const { members, replication } = this.#parts;
    const there = this.#in(attempt.step, members.running);
    const quorate = there.filter((one) => members.hasQuorum(one));
    if (quorate.some((one) => !members.isStandby(one))) return "done";
    if (quorate.length > 0) return this.#promoteReplica(attempt);
    const procedure = this.#select(attempt, "forceQuorum");
    const isBeside = (a: Member, b: Member): boolean => a.cluster === b.cluster && members.reaches(a, b);
    const survivors = members.running.filter((one) => there.some((other) => isBeside(one, other)));
    const primary = survivors.find((one) => one === this.#primary());
    const target = primary ?? replication.log.best(survivors.filter(({ canLead }) => canLead));
    if (target === undefined || !this.#hasDataBeside(target)) return "noReplica";
    if (!survivors.some(({ votes }) => votes)) return "tooFewMembers";
    if (target === primary && members.hasQuorum(target)) return "done";
    if (procedure.refusal !== undefined) return "unsupported";
    // If only a link is down, the target can have a quorum that the location lacks. That is enough for a primary, but
    // without a leader each member needs its own.
    const isLeaderless = this.#model.serves === "quorum" && !members.isStandby(target);
    const survivor = (isLeaderless && there.find((one) => isBeside(target, one))) || target;
    return this.#unmet(procedure, survivor) ?? this.#force(attempt, survivor, procedure);
  }

  /**
   * The backup is restored beside the member's own data, which it replaces only at the end. After a failure, the goal is
   * a primary in the location. Otherwise, and for damaged data, it is the earlier data, so a store that runs is stopped for
   * the restore.
   */
  #restoreData(attempt: Attempt): Progress {
    const { step, restoringOn } = attempt;
    const { members, replication, leadership } = this.#parts;
    const { damage } = replication.backups;
    const { now } = this.#core.sim;
    // Another runbook may have restored the data for which this step began.
    if (!damage && attempt.damage && !attempt.hasRestored) return "done";
    if (!damage && (step.followsFailure || attempt.hasRestored) && this.#leadsIn(step)) return "done";
    const procedure = this.#select(attempt, "restoreData");
    if (procedure.refusal !== undefined) return "unsupported";
    const started = this.#candidatesIn(step, members.started);
    const usable = this.#withCopy(attempt, started);
    const primary = this.#model.serves === "quorum" ? replication.writer : this.#primary();
    const inPlace = attempt.hasStoppedStore ? restoringOn : primary;
    const target = usable.find((member) => member === inPlace) ?? usable[0];
    if (target === undefined) {
      if (started[0] !== undefined)
        return present(this.#choose(attempt, started[0]).cause, "a member without a copy has a reason");
      return members.isPlaced ? "noReplica" : "nowhereToRestore";
    }
    const isServing = primary !== undefined && members.reaches(primary, target);
    // A cluster that does not follow the primary one has a store of its own.
    if (!damage && isServing && (step.followsFailure || members.separate.has(target.cluster)))
      return "primaryServes";
    const restored = this.#restoredWith(target, started);
    if (restored === undefined) {
      this.#abandonRestore(attempt);
      return "tooFewRestored";
    }
    if (attempt.restoredUs === undefined && this.#providerSinceUs(procedure, target) === Infinity)
      return "noProviderApi";
    const restoredUs = attempt.restoredUs ?? this.#beginRestore(attempt, target);
    if (isServing) {
      attempt.hasStoppedStore = true;
      leadership.stop();
      return "acted";
    }
    if (now < restoredUs) return "waiting";
    return this.#unmet(procedure, target) ?? this.#endRestore(attempt, target, restored, procedure);
  }

  /** Returns the members that reach the copy which the step is restoring, or else any that it could restore. */
  #withCopy(attempt: Attempt, started: readonly Member[]): Member[] {
    const { replication } = this.#parts;
    const { backups } = replication;
    const { restore, restoringOn } = attempt;
    const source = restore?.copy.source;
    if (source && restoringOn && attempt.restoredUs !== undefined && attempt.damage === backups.damage) {
      const reaching = started.filter((member) => replication.reachOf(member)(backups.centresOf(source)));
      if (reaching.includes(restoringOn)) return reaching;
    }
    // No other member has what a lost one had read of the backup, and a new damage may need an older copy.
    this.#abandonRestore(attempt);
    return started.filter((member) => backups.choose(replication.reachOf(member)).copy !== undefined);
  }

  #choose(attempt: Attempt, member: Member): CopyChoice {
    const { replication } = this.#parts;
    const { damage } = replication.backups;
    attempt.damage = damage;
    if (damage && !damage.restore) damage.chosenAfterUs = this.#core.sim.now - damage.noticedUs;
    return replication.backups.choose(replication.reachOf(member));
  }

  /** Returns when the restore will end. */
  #beginRestore(attempt: Attempt, target: Member): Micros {
    const { now } = this.#core.sim;
    const { copy: chosen, cause: _, ...others } = this.#choose(attempt, target);
    const copy = present(chosen, "the target reaches a copy");
    attempt.restoringOn = target;
    attempt.restoredUs = now + copy.restoreUs + copy.replayUs;
    attempt.restore = { copy, others, startedUs: now };
    if (attempt.damage) attempt.damage.restore ??= attempt.restore;
    return attempt.restoredUs;
  }

  #abandonRestore(attempt: Attempt): void {
    const { damage, restore } = attempt;
    attempt.restoredUs = undefined;
    if (damage && damage.restoredUs === undefined && damage.restore === restore) damage.restore = undefined;
  }

  #endRestore(attempt: Attempt, target: Member, restored: readonly Member[], procedure: Procedure): Progress {
    const { members, replication } = this.#parts;
    const { damage } = replication.backups;
    for (const one of restored) {
      members.readmit(one);
      members.restoreVote(one);
    }
    // Of two runbooks that restore at the same time, the one that ends first counts.
    if (damage) damage.restore = attempt.restore;
    replication.restoreBackup(target, present(attempt.restore, "the restore has begun").copy.source);
    for (const one of members.all) if (one !== target) this.#outdated.add(one);
    attempt.hasRestored = true;
    attempt.damage = undefined;
    const progress = this.#force(attempt, target, procedure);
    if (damage === undefined) return progress;
    for (const member of [...members.all, ...members.oldSide.alive]) {
      if (member.holdsData && !restored.includes(member)) replication.transfers.discardDamaged(member);
    }
    for (const member of restored) replication.transfers.load(member);
    // A restore that resets the membership begins a group of its own, as the bootstrap of Galera does.
    if (this.#model.serves === "majority" && procedure.membership === "reset") members.outvoteEmpty(target);
    return progress;
  }

  /** Returns the members that get the copy together with the target, or undefined if they would have no quorum. */
  #restoredWith(target: Member, there: readonly Member[]): Member[] | undefined {
    const { members, replication } = this.#parts;
    const needsQuorum = restoreNeedsQuorum(this.#model);
    if (!replication.isDamaged || !restoresAllMembers(this.#model))
      return needsQuorum ? this.#restoredQuorum(target, there) : [target];
    const beside = members.started.filter(
      (member) =>
        member.cluster === target.cluster &&
        members.reaches(target, member) &&
        (member.standing !== "fenced" || there.includes(member)),
    );
    return needsQuorum ? this.#restoredQuorum(target, beside) : beside;
  }

  /**
   * Returns the members that are restored together with the target, if they make a quorum with those elsewhere that
   * still have their data. An empty member elsewhere has forgotten the cluster.
   */
  #restoredQuorum(target: Member, there: readonly Member[]): Member[] | undefined {
    const { members } = this.#parts;
    const isBeside = (one: Member): boolean => one.cluster === target.cluster && members.reaches(target, one);
    const intact = members.peersOf(target).filter(({ positionUs }) => positionUs !== NO_DATA);
    const voters = [...new Set([...there, ...intact])].filter(
      (one) => isBeside(one) && (one.votes || members.outvoted.has(one)),
    );
    return voters.length >= members.votersOf(target).fullQuorum ? there.filter(isBeside) : undefined;
  }

  /** The step waits through any partition. A member that it has not reached yet stays as it is. */
  #rebuildReplica(attempt: Attempt): Progress {
    const { step, actedUs } = attempt;
    const { members, replication, leadership } = this.#parts;
    const started = this.#in(step, members.started);
    if (started.length === 0) return "noReplica";
    const all = this.#in(step, members.all);
    const excluded = all.filter(({ standing }) => standing !== "active");
    // A fenced primary that nothing has replaced is only let back in, and so are the members beside it.
    const isLeaderless = this.#model.serves === "quorum";
    const keepsData = isLeaderless
      ? !all.some((one) => members.isStandby(one))
      : excluded.some((one) => one === leadership.leader);
    const primary = isLeaderless ? replication.writer : this.#primary();
    const behind = started.filter(
      (one) => !keepsData && one.holdsData && (excluded.includes(one) || !replication.isInStep(one)),
    );
    const procedure = this.#select(attempt, "rebuildReplica");
    if (procedure.refusal !== undefined && excluded.length > 0) return "unsupported";
    if (primary === undefined) {
      if (behind.length > 0 && actedUs === undefined) return "noSource";
    } else if (behind.some((one) => replication.transfers.bytesPerSecond(primary, one) === Infinity)) {
      if (actedUs === undefined && !isLeaderless) return "noBandwidth";
    } else if (behind.some((one) => replication.transfers.isOutrun(primary, one))) return "writesOutrunLink";
    const isReached = (one: Member): boolean =>
      started.includes(one) && members.primary.running.some((other) => members.reaches(other, one));
    const reached = excluded.filter((one) => (keepsData && one.standing === "fenced") || isReached(one));
    const obstacle = primary && reached.length > 0 ? this.#unmet(procedure, primary) : undefined;
    if (obstacle !== undefined) return obstacle;
    for (const member of reached) {
      members.readmit(member);
      member.needsRebuild = !keepsData && member.holdsData && this.#copiesAll(member, procedure);
      this.#outdated.delete(member);
      const needsLog =
        member.holdsData &&
        !replication.transfers.isBehind(member) &&
        this.#model.recovery?.rewinds === undefined;
      if (needsLog && replication.log.missingUs(member) > KEPT_LOG_US) attempt.facts = { usedOldLog: true };
    }
    if (reached.length > 0 || (behind.length > 0 && actedUs === undefined)) return "acted";
    if (behind.length > 0 || excluded.some((one) => started.includes(one))) return "waiting";
    const { hosts } = members.heartbeats;
    const isComing = (one: Member): boolean => !started.includes(one) && hosts.isPowered(one.node);
    if (actedUs === undefined && excluded.length > 0) return "noReplica";
    return all.some(isComing) ? "lingering" : "done";
  }

  #copiesAll(member: Member, { data }: Procedure): boolean {
    const { rewinds } = this.#model.recovery ?? {};
    if (rewinds !== undefined) return !rewinds;
    if (data === "copied" || this.#outdated.has(member)) return true;
    return data === "keptUnlessDiverged" && member.hasDiverged === true;
  }

  /** A primary in office must learn of the change itself. */
  #setRelaxed(attempt: Attempt, name: "relaxReplication" | "restoreReplication"): Progress {
    const { members, replication } = this.#parts;
    const isRelaxed = name === "relaxReplication";
    const isAsync =
      this.#model.replication.confirmations === 0 && this.#model.acrossClusters?.mode !== "sync";
    if (isAsync || replication.isRelaxed === isRelaxed) return "done";
    const procedure = this.#select(attempt, name);
    if (procedure.refusal !== undefined) return "unsupported";
    const primary = this.#primary();
    const running = primary === undefined ? members.primary.running : [primary];
    if (running.length === 0) return "noReplica";
    const obstacles = running.map((one) => this.#unmet(procedure, one));
    const [obstacle] = obstacles.includes(undefined) ? [] : obstacles;
    if (obstacle !== undefined) return obstacle;
    if (!isRelaxed && !replication.canConfirm)
      return primary && members.running.some((one) => this.#catchesUp(one, primary))
        ? "waiting"
        : "tooFewReplicas";
    replication.isRelaxed = isRelaxed;
    return "acted";
  }

  #catchesUp(member: Member, primary: Member): boolean {
    const {
      members,
      replication: { transfers },
    } = this.#parts;
    return (
      transfers.isBehind(member) && members.reaches(primary, member) && !transfers.isOutrun(primary, member)
    );
  }

  /** Makes the target the primary without the consent of the members that it does not reach. */
  #force(
    attempt: Pick<Attempt, "successor" | "restoredUs">,
    target: Member,
    { leftOut, reachedPrimary }: Procedure,
    takesUs?: Micros,
  ): Progress {
    const { members, leadership, replication } = this.#parts;
    const { serves, election } = this.#model;
    const primary = this.#primary();
    const ignored =
      reachedPrimary === "continues" && primary?.cluster === target.cluster ? primary : undefined;
    const isDemoted =
      leadership.isStopped ||
      (reachedPrimary === "isDemoted" && primary !== undefined && members.reaches(primary, target));
    if (members.isStandby(target)) {
      // A cluster has what its members with data have, however far its controllers are.
      const holder = target.holdsData ? target : this.#bestHolderBeside(target);
      if (attempt.restoredUs === undefined) target.positionUs = (holder ?? target).positionUs;
      if (serves === "quorum") replication.promote(target, false);
    }
    leadership.moveTo(target, !isDemoted);
    if (serves !== "quorum" && target !== this.#primary()) {
      attempt.successor = target;
      leadership.order(target, false, takesUs);
    }
    if (serves === "quorum") leadership.resume();
    const outvotes = (serves === "quorum" || election === "members") && !members.hasQuorum(target);
    if (outvotes || ignored || (serves === "primary" && (election === "none" || leftOut !== "rejoin")))
      members.detachFrom(target, outvotes, leftOut, ignored);
    return "acted";
  }

  #primary(): Member | undefined {
    const { leader, isInOffice } = this.#parts.leadership;
    return isInOffice && leader?.positionUs !== NO_DATA ? leader : undefined;
  }

  #leadsIn(step: DataStep): boolean {
    const { members } = this.#parts;
    if (this.#model.serves === "quorum")
      return this.#in(step, members.primary.running).some((member) => members.hasQuorum(member));
    const primary = this.#primary();
    return primary !== undefined && this.#in(step, [primary]).length > 0;
  }

  #candidatesIn(step: DataStep, members: readonly Member[]): Member[] {
    return this.#candidates(this.#in(step, members));
  }

  /** A pod that was evicted while it is cut off from the API keeps running, because its kubelet does not know. */
  #candidates(members: readonly Member[]): Member[] {
    const stays = ({ pod }: Member): boolean => pod.deletingUs < 0 || !this.#parts.members.reachesApi(pod);
    return members.filter((one) => one.canLead && stays(one));
  }

  #in({ centres }: DataStep, members: readonly Member[]): Member[] {
    return members.filter((one) => centres.includes(this.#parts.members.homeOf(one)));
  }
}
