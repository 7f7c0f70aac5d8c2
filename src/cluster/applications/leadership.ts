/**
 * Follows the leader of one application through its failovers. A failover has two timed steps: the detection
 * of the loss and the promotion of a successor. Between them it waits for as long as no member is electable.
 * The application's own protocol is not simulated message by message.
 */
import type { CauseName } from "../../base/metrics/conditions.ts";
import type { Micros } from "../../base/units/time.ts";
import type { Variate } from "../../base/units/variate.ts";
import { quantile } from "../../engine/variates.ts";
import type { ClusterCore } from "../core.ts";
import type { Election } from "./elections.ts";
import type { Member, Members } from "./members.ts";
import type { Replication } from "./replication.ts";
import type { Rivals } from "./rivals.ts";
import type { ApplicationModel } from "./rules/model.ts";
import { NO_DATA } from "./write-log.ts";

export class Leadership {
  /** The last member that was promoted. It may be down or have stepped down. */
  leader: Member | undefined;
  /** Whether the leader runs and has not stepped down. */
  isInOffice = false;
  /** The member that a runbook is promoting. */
  successor: Member | undefined;
  /** Whether a runbook has stopped the store to restore it. No member leads until the restore promotes one or is refused. */
  isStopped = false;
  /** Whether a deleted primary has handed over at once, where the real one waits for its sessions. */
  skippedSmartShutdown = false;
  /** The node of `primaryOn`, until its member has taken office. */
  awaitedNode: string | undefined;
  readonly #core: ClusterCore;
  readonly #model: ApplicationModel;
  readonly #members: Members;
  readonly #election: Election;
  readonly #replication: Replication;
  readonly #rivals: Rivals | undefined;
  #phase: "led" | "detecting" | "vacant" | "promoting" = "led";
  #phaseEndsUs: Micros = Infinity;
  #stepsDownUs: Micros = Infinity;
  #isHandover = false;
  /** A pod takes its own time to restart. A process outside the cluster takes that of a failover. */
  #needsRestart = false;
  /** The quantile that the timers of the current loss share. */
  #timerQuantile: number | undefined;
  #installedUs: Micros = 0;
  #hasFailureBegun = false;

  constructor(
    core: ClusterCore,
    model: ApplicationModel,
    members: Members,
    election: Election,
    replication: Replication,
    rivals?: Rivals,
  ) {
    this.#core = core;
    this.#model = model;
    this.#members = members;
    this.#election = election;
    this.#replication = replication;
    this.#rivals = rivals;
    this.awaitedNode = model.primaryOn?.[0];
  }

  failureBegan(): void {
    this.#hasFailureBegun = true;
  }

  takeOver(warm: Leadership): boolean {
    this.#installedUs = warm.#installedUs;
    this.skippedSmartShutdown = warm.skippedSmartShutdown;
    if (warm.#election.lock && !this.#election.lock?.takeOver(warm.#election.lock)) return false;
    return this.leader?.pod.id === warm.leader?.pod.id && this.#phase === warm.#phase;
  }

  /** When {@link update} must be called even if nothing else changes. */
  get nextUs(): Micros {
    return Math.min(this.#phaseEndsUs, this.isInOffice ? this.#stepsDownUs : Infinity);
  }

  /** It is `failover` if a member could take over once the timers have run out. */
  whyNoLeader(): CauseName {
    if (this.#bestCandidate() !== undefined) return "failover";
    const holders = this.#members.all.filter(({ holdsData }) => holdsData);
    if (holders.length > 0 && holders.every(({ positionUs }) => positionUs === NO_DATA)) return "noCopy";
    return this.#candidates().length > 0 ? "lagAboveLimit" : "noCandidate";
  }

  /** Whether the loss of the leader is being detected, or a successor is being promoted. */
  get isFailingOver(): boolean {
    return this.#phase === "detecting" || this.#phase === "promoting";
  }

  /** Whether the members know that they have no leader. A handover leaves no such gap. */
  get isVacant(): boolean {
    if (this.leader === undefined || this.#phase === "vacant") return true;
    return this.#phase === "promoting" && !this.#isHandover;
  }

  /**
   * Begins to promote a member at the order of a runbook. In a planned switchover the leader stops accepting writes,
   * and the successor first fetches those that it lacks. Otherwise the leader is not asked, and its lock must expire
   * first. Patroni keeps the order in its failover key for however long that takes. `takesUs` replaces the usual time.
   */
  order(successor: Member, isPlanned: boolean, takesUs?: Micros): void {
    if (!isPlanned && !this.isStopped) this.#depose(successor);
    this.isStopped = false;
    this.successor = successor;
    this.isInOffice = false;
    this.#isHandover = isPlanned;
    if (takesUs === undefined) this.#beginPromotion(successor);
    else this.#enter("promoting", Math.max(takesUs, isPlanned ? this.#drainUs(successor) : 0));
  }

  stop(): void {
    this.isStopped = true;
    this.isInOffice = false;
    this.#enter("vacant", Infinity);
  }

  /** The members elect a leader as after a failure, with the data that they had. */
  resume(): void {
    this.isStopped = false;
  }

  #beginPromotion(successor: Member): void {
    if (this.#waitsForLock(successor)) return;
    const { name, promotionUs } = this.#model;
    const drainUs = this.#isHandover ? this.#drainUs(successor) : 0;
    this.#enter("promoting", drainUs + this.#core.noise.us(`promotion/${name}`, promotionUs));
  }

  #waitsForLock(member: Member): boolean {
    const leftUs = (this.#election.lock?.freeUs(member) ?? 0) - this.#core.sim.now;
    if (leftUs > 0) this.#enter("detecting", leftUs);
    return leftUs > 0;
  }

  /** Makes the successor's cluster the primary one, unless it already is. */
  moveTo(successor: Member, isForced: boolean): void {
    const members = this.#members;
    if (!members.isStandby(successor)) return;
    if (isForced)
      this.#rivals?.deposeCluster(
        members.primary.instance.cluster,
        this.leader,
        this.#replication.awaitsStandby,
      );
    members.moveTo(successor, isForced);
  }

  /** `orphan` stands for the member's former pod, which may still run. */
  podReplaced(member: Member, orphan: Member): void {
    if (member === this.leader) this.#rivals?.depose(orphan, this.isInOffice, this.#stepsDownUs);
    this.#rivals?.podReplaced(member, orphan);
  }

  update(): void {
    const { lock } = this.#election;
    lock?.update(this.#replication.log.headUs);
    this.#advance();
    if (lock) lock.holder = this.isInOffice ? this.leader : undefined;
  }

  #advance(): void {
    if (this.isStopped) return;
    if (this.successor !== undefined) this.#carryOutOrder(this.successor);
    if (this.successor !== undefined) return;
    this.#placeFirstLeader();
    if (this.awaitedNode !== undefined && !this.#hasFailureBegun) this.#handOverTo(this.awaitedNode);
    const { leader } = this;
    if (leader === undefined) return;
    const { now } = this.#core.sim;
    const runs = this.#members.canResume(leader);
    const isConfirmed = runs && this.#election.isConfirmed(leader);
    if (isConfirmed) this.#resetTimers();
    else if (this.#stepsDownUs === Infinity) this.#stepsDownUs = now + this.#stepDownUs(leader);
    if (runs && this.isInOffice && now >= this.#stepsDownUs) this.#rivals?.stepDown(leader);
    const isStopping = !this.isInOffice && this.#rivals?.shutdowns?.isShuttingDown(leader) === true;
    this.#needsRestart ||= this.#members.isPlaced && !runs;
    // Once its loss has been detected, a leader that has left office must be elected like any other member.
    const mayResume =
      !this.#needsRestart && (this.isInOffice || this.#phase === "led" || this.#phase === "detecting");
    this.isInOffice =
      runs && !isStopping && (isConfirmed ? mayResume : this.isInOffice && now < this.#stepsDownUs);
    const isSuspected = leader.positionUs === NO_DATA || this.#election.isSuspected(leader, isConfirmed);
    // A leader that is shutting down is found to be unready as soon as it is reached again.
    const isReplaced = isStopping && isConfirmed && this.#bestCandidate() !== undefined;
    if (mayResume && !isSuspected && !isReplaced) this.#enter("led", Infinity);
    else this.#failOver(leader);
  }

  #stepDownUs(leader: Member): Micros {
    const usualUs = this.#timerUs(this.#model.stepDownUs);
    return this.#election.lock?.stepDownUs(leader, usualUs) ?? usualUs;
  }

  /** The writes that a successor lacks take at least as long as its stream needs to deliver any. */
  #drainUs(successor: Member): Micros {
    const { log, transfers } = this.#replication;
    const missingUs = log.missingUs(successor);
    return missingUs > 0 && this.leader
      ? Math.max(missingUs, transfers.addedLagUs(this.leader, successor))
      : missingUs;
  }

  #carryOutOrder(successor: Member): void {
    const { leader } = this;
    const members = this.#members;
    const isWaiting = this.#phase === "detecting";
    const isAlive = members.canResume(successor) && (!isWaiting || members.reachesLock(successor));
    if (isAlive && isWaiting) this.#beginPromotion(successor);
    if (isAlive && this.#core.sim.now < this.#phaseEndsUs) return;
    this.successor = undefined;
    if (!isAlive) {
      this.#enter("detecting", 0);
      return;
    }
    const isLeaderReached =
      leader !== undefined && members.runs(leader) && members.reaches(leader, successor);
    const isHandover = this.#isHandover && isLeaderReached;
    this.moveTo(successor, !isHandover);
    const { procedures, rewindsAfterFailover } = this.#model;
    this.#replication.promote(successor, isHandover, procedures && rewindsAfterFailover);
    this.#install(successor);
  }

  #depose(successor: Member): void {
    if (this.leader?.cluster === successor.cluster && this.leader !== successor)
      this.#rivals?.depose(this.leader, this.isInOffice, this.#stepsDownUs);
  }

  #failOver(leader: Member): void {
    const { sim, noise } = this.#core;
    const { name, handover, detectionUs, crashDetectionUs = detectionUs, promotionUs } = this.#model;
    if (this.#phase === "led") {
      const { pod } = leader;
      const isNodeReached = this.#members.primary.running.some(
        (other) => other !== leader && this.#members.reaches(leader, other),
      );
      this.#isHandover = handover && pod.deletingUs >= 0 && isNodeReached;
      // The operator switches over as soon as the primary's node is cordoned, and that shutdown is fast.
      if (this.#isHandover && this.#model.hasSmartShutdown && !this.#core.store.node(pod.node).unschedulable)
        this.skippedSmartShutdown = true;
      const hasCrashed = isNodeReached && !this.#members.runs(leader);
      this.#enter(
        "detecting",
        this.#isHandover ? 0 : this.#timerUs(hasCrashed ? crashDetectionUs : detectionUs),
      );
      if (!this.#isHandover) this.#election.lock?.lapses(leader, this.#phaseEndsUs);
    }
    if (this.#phase === "detecting" && sim.now < this.#phaseEndsUs) return;
    const candidate = this.#bestCandidate();
    if (candidate === undefined) {
      this.#enter("vacant", Infinity);
      return;
    }
    if (this.#waitsForLock(candidate)) return;
    if (this.#phase !== "promoting") this.#enter("promoting", noise.us(`promotion/${name}`, promotionUs));
    if (sim.now < this.#phaseEndsUs) return;
    if (candidate !== leader && this.#model.election !== "none") {
      this.#depose(candidate);
      this.#replication.promote(candidate, this.#getsLastWrites(candidate), this.#model.rewindsAfterFailover);
    }
    this.#install(candidate);
  }

  #getsLastWrites({ syncedUs }: Member): boolean {
    return this.#isHandover && syncedUs === this.#replication.log.lastWriteUs;
  }

  /**
   * The first leader takes office without delay. Until the warm-up ends, it also moves to
   * a preferred centre, as an administrator would have arranged.
   */
  #placeFirstLeader(): void {
    const { firstPrimary, primaryIn, primaryOn = [] } = this.#model;
    const followsPreference = primaryIn.length > 0 && primaryOn.length === 0;
    if (this.leader === undefined) {
      const labelled = this.#members.primary.running.find(({ pod }) => pod.name === firstPrimary);
      const first = labelled ?? this.#bestCandidate();
      if (first !== undefined) this.#install(first);
    } else if (followsPreference && this.isInOffice && this.#core.sim.now < this.#core.model.warmUpUs) {
      const current = this.preferenceOf(this.leader);
      // The leader brings its successor up to date first, so the successor needs no election.
      const { leader } = this;
      const better = this.#members.primary.running.filter(
        (one) => one.canLead && this.#members.reaches(leader, one) && this.preferenceOf(one) < current,
      );
      const [best] = better.sort((a, b) => this.preferenceOf(a) - this.preferenceOf(b));
      if (best !== undefined && (this.#model.election !== "operator" || best.pod.ready)) this.#install(best);
    }
  }

  /** Installs the member on the node as soon as it can stay in office. The members of a snapshot can at once. */
  #handOverTo(node: string): void {
    const { leader } = this;
    const members = this.#members;
    if (leader === undefined) return;
    const named = [leader, ...members.primary.running].find(
      (one) => one.canLead && members.canResume(one) && members.isOn(one, node),
    );
    if (named === undefined || (this.#model.election === "operator" && !named.pod.ready)) return;
    if (this.#core.sim.now > 0 && !this.#election.isConfirmed(named)) return;
    this.awaitedNode = undefined;
    // The former leader joins like a replica that has just started, so the standbys are chosen as at the start.
    if (named !== leader) leader.syncedUs = -1;
    this.#install(named);
  }

  #install(leader: Member): void {
    this.leader = leader;
    leader.needsRebuild = false;
    this.#needsRestart = false;
    this.isInOffice = true;
    this.#installedUs = this.#core.sim.now;
    this.#resetTimers();
    this.#enter("led", Infinity);
  }

  #resetTimers(): void {
    this.#stepsDownUs = Infinity;
    this.#timerQuantile = undefined;
  }

  #timerUs(variate: Variate): Micros {
    const { noise } = this.#core;
    const purpose = `detection/${this.#model.name}`;
    if (this.#model.stepDownUs.kind === "constant") return noise.us(purpose, variate);
    this.#timerQuantile ??= noise.uniform(purpose);
    return Math.round(quantile(variate, this.#timerQuantile));
  }

  /** A former leader whose lock has not expired resumes before any other member can take it. */
  #bestCandidate(): Member | undefined {
    const { lock } = this.#election;
    const candidates = this.#candidates().filter((one) => !lock?.isLagging(one) || this.#getsLastWrites(one));
    const [best] = candidates;
    const isLocked = best !== undefined && (lock?.freeUs(best) ?? 0) > this.#core.sim.now;
    return candidates.find((one) => isLocked && one === this.leader) ?? best;
  }

  /** The most up-to-date member comes first. Ties go to a preferred centre, and are then broken at random. */
  #candidates(): Member[] {
    const missingUs = (member: Member): Micros => this.#replication.log.missingUs(member);
    const { leader } = this;
    const { election, replication, lock } = this.#model;
    const promotesAny = replication.promoteAsync || this.#replication.isRelaxed;
    const isSafe = (one: Member): boolean =>
      missingUs(one) === 0 &&
      (lock === undefined || leader === undefined || one === leader || this.#replication.isRecorded(one));
    return this.#electable()
      .filter((one) => one !== leader || !this.isInOffice)
      .filter((one) => (election === "none" ? this.#standsForLeader(one) : promotesAny || isSafe(one)))
      .sort(
        (a, b) =>
          missingUs(a) - missingUs(b) || this.preferenceOf(a) - this.preferenceOf(b) || a.rank - b.rank,
      );
  }

  /** A Deployment replaces the leader's pod under a new name, which is a restart and not a failover. */
  #standsForLeader(member: Member): boolean {
    if (this.leader === undefined || member === this.leader) return true;
    const { owner, workload, deletingUs, removed, phase } = this.leader.pod;
    return (
      owner.kind === "ReplicaSet" &&
      (deletingUs >= 0 || removed || phase === "Failed") &&
      member.pod.workload === workload &&
      member.pod.createdUs > this.#installedUs
    );
  }

  #electable(): Member[] {
    return this.#members.primary.running.filter(
      (one) =>
        one.canLead &&
        one.pod.deletingUs < 0 &&
        !this.#rivals?.shutdowns?.isShuttingDown(one) &&
        one.positionUs !== NO_DATA &&
        this.#election.isElectable(one),
    );
  }

  /** Lower is better. */
  preferenceOf({ pod }: Member): number {
    const { primaryIn } = this.#model;
    const index = primaryIn.indexOf(this.#members.centreOf(pod));
    return index < 0 ? primaryIn.length : index;
  }

  #enter(phase: "led" | "detecting" | "vacant" | "promoting", forUs: Micros): void {
    if (phase === "led") this.#election.lock?.acquired();
    this.#phase = phase;
    this.#phaseEndsUs = this.#core.sim.now + forUs;
  }
}
