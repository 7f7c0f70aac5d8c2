/**
 * Follows the primaries that were replaced without being stopped. A promotion cannot tell a dead primary from one that
 * is cut off (Patroni's docs/ha_multi_dc.rst), and the members that a forced quorum has left out still have their own
 * (etcd's op-guide/recovery.md, and MongoDB's "Reconfigure a Replica Set with Unavailable Members"). The writes that
 * such a rival accepts are stranded: they never reach the new primary. The model does not know how many clients still
 * reach the rival, and counts the full rate of writes.
 */
import type { ConditionRow } from "../../base/metrics/conditions.ts";
import { type Micros, SECOND } from "../../base/units/time.ts";
import type { ClusterCore } from "../core.ts";
import type { Member, Members } from "./members.ts";
import type { Replication } from "./replication.ts";
import { type ApplicationModel, neverStepsDown } from "./rules/model.ts";
import { SmartShutdowns } from "./smart-shutdowns.ts";
import { NO_DATA } from "./write-log.ts";

/** A cluster that was the primary one until a standby was promoted without its consent. */
interface FormerCluster {
  readonly leader: Member | undefined;
  /** Whether its writes need the confirmation of another cluster. */
  readonly awaitsStandby: boolean;
}

/** The rightful primary, and the member that a runbook is promoting. */
interface Office {
  readonly leader: Member | undefined;
  readonly successor: Member | undefined;
  readonly isInOffice: boolean;
}

interface Period {
  readonly fromUs: Micros;
  untilUs: Micros | null;
  readonly centre: number;
  /** Set while the writes are on the volume of a deleted pod, from which this member may yet continue. */
  heir?: Member | undefined;
  readonly isSmartShutdown?: true;
}

export class Rivals {
  readonly shutdowns: SmartShutdowns | undefined;
  readonly #core: ClusterCore;
  readonly #model: ApplicationModel;
  readonly #members: Members;
  readonly #replication: Replication;
  /** The replaced primaries that still regard themselves as primary, each with the time at which it steps down. */
  readonly #deposed = new Map<Member, Micros>();
  readonly #formerClusters = new Map<number, FormerCluster>();
  #periods: Period[] = [];
  /** The members whose replication was relaxed when they last followed the primary. */
  readonly #relaxed = new Set<Member>();
  #alive: readonly Member[] = [];

  constructor(core: ClusterCore, model: ApplicationModel, members: Members, replication: Replication) {
    this.#replication = replication;
    this.#core = core;
    this.#model = model;
    this.#members = members;
    this.shutdowns = model.sessionsUs ? new SmartShutdowns(core, members, model.sessionsUs) : undefined;
  }

  get nextUs(): Micros {
    return Math.min(...this.#deposed.values(), this.shutdowns?.nextUs ?? Infinity);
  }

  get strandedUs(): Micros {
    const { now } = this.#core.sim;
    let [sumUs, countedUntilUs] = [0, 0];
    // A shutdown can overlap with another rival, but each write goes to only one of them.
    for (const { fromUs, untilUs } of this.#allPeriods) {
      sumUs += Math.max(0, (untilUs ?? now) - Math.max(fromUs, countedUntilUs));
      countedUntilUs = Math.max(countedUntilUs, untilUs ?? now);
    }
    return sumUs;
  }

  get #allPeriods(): Period[] {
    return [...this.#periods, ...(this.shutdowns?.strandedPeriods ?? [])].sort((a, b) => a.fromUs - b.fromUs);
  }

  /** Is called when a running primary has been cut off for `stepDown`, whether or not it has been replaced. */
  stepDown(primary: Member): void {
    const { confirmations, timeoutUs } = this.#model.replication;
    this.shutdowns?.begin(primary, confirmations === 0 || timeoutUs < Infinity || this.#relaxed.has(primary));
  }

  depose(primary: Member, isInOffice: boolean, stepsDownUs: Micros): void {
    if (this.#model.serves !== "primary" && this.#model.recovery === undefined) return;
    if (this.#restartsAsPrimary) this.#deposed.set(primary, Infinity);
    else if (isInOffice) this.#deposed.set(primary, stepsDownUs);
  }

  /** The member's former pod keeps the role that it had. */
  podReplaced(member: Member, orphan: Member): void {
    const stepsDownUs = this.#deposed.get(member);
    if (stepsDownUs !== undefined) this.#deposed.set(orphan, stepsDownUs);
    if (this.#relaxed.has(member)) this.#relaxed.add(orphan);
    this.shutdowns?.podReplaced(member, orphan);
  }

  deposeCluster(cluster: number, leader: Member | undefined, awaitsStandby: boolean): void {
    this.#formerClusters.set(cluster, { leader, awaitsStandby });
  }

  update(office: Office): void {
    const { now } = this.#core.sim;
    const members = this.#members;
    // A member with damaged data accepts no write that could be stranded.
    this.#alive = members.oldSide.alive.filter((one) => !this.#replication.isDamaged && !one.awaitsCleanData);
    for (const one of members.running.filter((member) => this.#replication.isInStep(member))) {
      if (this.#replication.isRelaxed) this.#relaxed.add(one);
      else this.#relaxed.delete(one);
    }
    for (const [one, stepsDownUs] of this.#deposed) {
      const staysPrimary = this.#staysPrimary(one, office);
      if (staysPrimary && now >= stepsDownUs) this.stepDown(one);
      if (!staysPrimary || now >= stepsDownUs) this.#deposed.delete(one);
    }
    this.shutdowns?.update(this.#alive, office.isInOffice ? office.leader : undefined);
    for (const cluster of this.#formerClusters.keys())
      if (!this.#members.all.some((one) => one.cluster === cluster && one.standing === "detached"))
        this.#formerClusters.delete(cluster);
    const writer =
      [...this.#deposed.keys()].find((one) => this.#isConfirmed(one, office)) ??
      this.#secondQuorum() ??
      this.#quorumOfDeletedPods(office) ??
      this.#alive.find((one) => this.#leadsFormerCluster(one, office) || this.#holdsOldLock(one, office));
    for (const one of this.#alive)
      if (writer && one.standing === "detached" && members.reaches(writer, one)) one.hasDiverged = true;
    this.#record(writer, office);
  }

  #record(writer: Member | undefined, { isInOffice }: Office): void {
    const { now } = this.#core.sim;
    const members = this.#members;
    const last = this.#periods.at(-1);
    if (last?.untilUs !== null) {
      const heir = writer && !isInOffice ? members.oldSide.heirOf(writer) : undefined;
      if (writer) this.#periods.push({ fromUs: now, untilUs: null, centre: members.homeOf(writer), heir });
    } else if (writer === undefined) last.untilUs = now;
    if (isInOffice) this.#periods = this.#periods.filter(({ heir }) => !(heir && members.canResume(heir)));
    for (const one of this.#periods) if (isInOffice || one.heir?.positionUs === NO_DATA) one.heir = undefined;
  }

  rows(): ConditionRow[] {
    const { sim, model } = this.#core;
    const { name: of, writesPerSecond, product } = this.#model;
    return this.#allPeriods
      .filter(({ fromUs, untilUs }) => untilUs !== fromUs)
      .map(({ fromUs, untilUs, centre, isSmartShutdown }) => ({
        of,
        condition: "twoWriters",
        cause: null,
        amount: (((untilUs ?? sim.now) - fromUs) / SECOND) * (writesPerSecond ?? 0),
        unit: "writes",
        fromUs,
        untilUs,
        detail: model.topology.centres[centre]?.name ?? "",
        ...(isSmartShutdown && { facts: { isSmartShutdown, ...(product && { products: [product] }) } }),
      }));
  }

  /** A primary that never steps down has its role on its disk, and resumes it after a restart without an election. */
  get #restartsAsPrimary(): boolean {
    const { election } = this.#model;
    return election === "none" || (election === "members" && neverStepsDown(this.#model));
  }

  #staysPrimary(rival: Member, office: Office): boolean {
    const members = this.#members;
    const { election } = this.#model;
    const isOrphan = members.oldSide.isOrphan(rival);
    if (!isOrphan && members.of(rival.pod) !== rival) return false;
    if (rival.standing === "fenced" || rival.positionUs === NO_DATA) return false;
    if (rival.standing === "active" && rival === (office.successor ?? office.leader)) return false;
    if (election === "none") return rival.standing === "detached";
    if (!this.#alive.includes(rival)) return this.#restartsAsPrimary;
    if (members.leftOut.ignoresOthers(rival)) return true;
    return !(election !== "members" && members.reachesLock(rival)) && !this.#follows(rival, office);
  }

  /** Whether the member learns of the rightful primary, which it can once that has been promoted. */
  #follows(member: Member, { leader, successor }: Office): boolean {
    if (successor !== undefined) return member === successor;
    return leader !== undefined && this.#members.runs(leader) && this.#members.reaches(member, leader);
  }

  /** Whether the rival runs, and has the replicas without which it acknowledges nothing. */
  #isConfirmed(rival: Member, office: Office): boolean {
    const members = this.#members;
    const { oldSide } = members;
    const { confirmations, timeoutUs } = this.#model.replication;
    const { fullQuorum, count } = members.votersOf(rival);
    const isLoneStandby = members.isPlaced && count === 1 && members.isStandby(rival);
    const strict = confirmations === "majority" ? fullQuorum - 1 : isLoneStandby ? 0 : confirmations;
    const side = this.#alive.filter(
      (one) =>
        one.holdsData &&
        one.cluster === rival.cluster &&
        members.reaches(rival, one) &&
        (one.standing === "detached" || oldSide.hasOwnControlPlane(one) || !this.#follows(one, office)),
    );
    return (
      side.includes(rival) && side.length > (timeoutUs === Infinity && !this.#relaxed.has(rival) ? strict : 0)
    );
  }

  /** Returns a member that the voters who were left out can elect among themselves. */
  #secondQuorum(): Member | undefined {
    const members = this.#members;
    const { oldSide, outvoted } = members;
    if (this.#model.election !== "members" && this.#model.serves !== "quorum") return undefined;
    const isApart = (one: Member): boolean => {
      const member = oldSide.isOrphan(one) ? oldSide.heirOf(one) : one;
      return member === undefined
        ? one.votes
        : outvoted.has(member) || (member.votes && members.leftOut.ignoresOthers(member));
    };
    const detached = this.#alive.filter(({ standing }) => standing === "detached");
    const voters = detached.filter(isApart);
    return detached.find((one) => one.canLead && !members.isStandby(one) && this.#reachesQuorum(one, voters));
  }

  /** Deleted pods that still run keep a quorum alive, although the cluster sees none. */
  #quorumOfDeletedPods({ isInOffice, successor }: Office): Member | undefined {
    const members = this.#members;
    if (this.#model.election !== "members" || isInOffice || successor !== undefined) return undefined;
    const orphans = this.#alive.filter((one) => members.oldSide.isOrphan(one) && !members.isStandby(one));
    const voters = this.#alive.filter(({ votes }) => votes);
    if (orphans.length === 0 || members.primary.running.some((one) => members.hasQuorum(one)))
      return undefined;
    return orphans.find((one) => this.#reachesQuorum(one, voters));
  }

  /**
   * The etcd members that a recovery has left out still hold the old lock. So does the API, if the store was restored
   * under another name.
   */
  #holdsOldLock(rival: Member, office: Office): boolean {
    const members = this.#members;
    const { election } = this.#model;
    const { leader, isInOffice } = office;
    if (election !== "lease" && election !== "operator") return false;
    if (!rival.canLead || members.isStandby(rival) || rival.positionUs === NO_DATA) return false;
    if (members.leftOut.ignoresOthers(rival) && members.reachesLock(rival))
      return this.#isConfirmed(rival, office);
    if (!members.oldSide.hasOwnControlPlane(rival)) return false;
    const isRightful = leader !== undefined && isInOffice && members.oldSide.hasOwnControlPlane(leader);
    return !isRightful && this.#isConfirmed(rival, office);
  }

  /** Such a cluster has its own lock, operator or quorum, so it keeps a primary, and elects one after a restart. */
  #leadsFormerCluster(rival: Member, office: Office): boolean {
    const members = this.#members;
    const former = this.#formerClusters.get(rival.cluster);
    if (former === undefined || rival.standing !== "detached") return false;
    if (!rival.canLead || rival.positionUs === NO_DATA) return false;
    const { serves, election, failsafe, acrossClusters } = this.#model;
    if (acrossClusters?.movesClients && members.primary.running.some((one) => members.reaches(rival, one)))
      return false;
    const side = this.#alive.filter((one) => one.standing === "detached" && members.reaches(rival, one));
    if (former.awaitsStandby && side.every(({ cluster }) => cluster === rival.cluster)) return false;
    const hasQuorum = this.#reachesQuorum(
      rival,
      side.filter(({ votes }) => votes),
    );
    if (serves !== "primary") return hasQuorum;
    const isElected = election === "members" ? hasQuorum : election !== "none" && members.reachesLock(rival);
    const staysInOffice =
      election === "none" || election === "operator" || failsafe || neverStepsDown(this.#model);
    return (isElected || (staysInOffice && rival === former.leader)) && this.#isConfirmed(rival, office);
  }

  #reachesQuorum(member: Member, voters: readonly Member[]): boolean {
    const members = this.#members;
    const reached = voters.filter((one) => one.cluster === member.cluster && members.reaches(member, one));
    return reached.length >= members.votersOf(member).fullQuorum;
  }
}
