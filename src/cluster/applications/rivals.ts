/**
 * Follows the primaries that were replaced without being stopped. A promotion cannot tell a dead primary from one that
 * is cut off (Patroni's docs/ha_multi_dc.rst), and the members that a forced quorum has left out still have their own
 * (etcd's op-guide/recovery.md, and MongoDB's "Reconfigure a Replica Set with Unavailable Members"). The writes that
 * such a rival accepts are stranded: they never reach the new primary. The model does not know how many clients still
 * reach the rival, and counts the full rate of writes.
 */
import type { ConditionRow } from "../../base/metrics/conditions.js";
import { type Micros, SECOND } from "../../base/units/time.js";
import { mean } from "../../engine/variates.js";
import type { ClusterCore } from "../core.js";
import type { Member, Members } from "./members.js";
import type { ApplicationModel } from "./rules/model.js";
import { NO_DATA } from "./write-log.js";

/** A cluster that was the primary one until a standby was promoted without its consent. */
interface FormerCluster {
  readonly leader: Member | undefined;
  /** Whether its writes need the confirmation of another cluster. */
  readonly awaitsStandby: boolean;
}

export class Rivals {
  readonly #core: ClusterCore;
  readonly #model: ApplicationModel;
  readonly #members: Members;
  /** The replaced primaries that still regard themselves as primary, each with the time at which it steps down. */
  readonly #deposed = new Map<Member, Micros>();
  readonly #formerClusters = new Map<number, FormerCluster>();
  readonly #periods: { readonly fromUs: Micros; untilUs: Micros | null; readonly centre: number }[] = [];

  constructor(core: ClusterCore, model: ApplicationModel, members: Members) {
    this.#core = core;
    this.#model = model;
    this.#members = members;
  }

  get nextUs(): Micros {
    return Math.min(...this.#deposed.values());
  }

  get strandedUs(): Micros {
    const { now } = this.#core.sim;
    return this.#periods.reduce((sum, { fromUs, untilUs }) => sum + (untilUs ?? now) - fromUs, 0);
  }

  /** Without an election, nothing tells a former primary of its successor, not even when it restarts. */
  depose(primary: Member, isInOffice: boolean, stepsDownUs: Micros): void {
    if (this.#model.recovery === undefined) return;
    if (this.#model.election === "none") this.#deposed.set(primary, Infinity);
    else if (isInOffice) this.#deposed.set(primary, stepsDownUs);
  }

  deposeCluster(cluster: number, leader: Member | undefined, awaitsStandby: boolean): void {
    this.#formerClusters.set(cluster, { leader, awaitsStandby });
  }

  /** `leader` is the current primary, or the member that is about to become it. */
  update(leader: Member | undefined): void {
    const { now } = this.#core.sim;
    for (const [one, stepsDownUs] of this.#deposed)
      if (now >= stepsDownUs || !this.#staysPrimary(one, leader)) this.#deposed.delete(one);
    for (const cluster of this.#formerClusters.keys())
      if (!this.#members.all.some((one) => one.cluster === cluster && one.standing === "detached"))
        this.#formerClusters.delete(cluster);
    const writer =
      [...this.#deposed.keys()].find((one) => this.#isConfirmed(one, leader)) ??
      this.#secondQuorum() ??
      this.#members.started.find((one) => this.#leadsFormerCluster(one, leader));
    const last = this.#periods.at(-1);
    if (last?.untilUs !== null) {
      if (writer) this.#periods.push({ fromUs: now, untilUs: null, centre: this.#members.homeOf(writer) });
    } else if (writer === undefined) last.untilUs = now;
  }

  rows(): ConditionRow[] {
    const { sim, model } = this.#core;
    const { name: of, writesPerSecond } = this.#model;
    return this.#periods
      .filter(({ fromUs, untilUs }) => untilUs !== fromUs)
      .map(({ fromUs, untilUs, centre }) => ({
        of,
        condition: "twoWriters",
        cause: null,
        amount: (((untilUs ?? sim.now) - fromUs) / SECOND) * (writesPerSecond ?? 0),
        unit: "writes",
        fromUs,
        untilUs,
        detail: model.topology.centres[centre]?.name ?? "",
      }));
  }

  #staysPrimary(rival: Member, leader: Member | undefined): boolean {
    const members = this.#members;
    const { election } = this.#model;
    if (rival.standing === "fenced" || rival === leader) return false;
    if (election === "none") return rival.standing === "detached";
    const readsLock = election !== "members" && members.reachesApi(rival.pod);
    return members.started.includes(rival) && !readsLock && !(leader && members.reaches(rival, leader));
  }

  /** Whether the rival runs, and has the replicas without which it acknowledges nothing. */
  #isConfirmed(rival: Member, leader: Member | undefined): boolean {
    const members = this.#members;
    const { confirmations, timeoutUs } = this.#model.replication;
    const strict = confirmations === "majority" ? members.votersOf(rival).fullQuorum - 1 : confirmations;
    const side = members.started.filter(
      (one) =>
        one.holdsData &&
        one.cluster === rival.cluster &&
        members.reaches(rival, one) &&
        (one.standing === "detached" ||
          (one.standing === "active" && !(leader && members.reaches(one, leader)))),
    );
    return side.includes(rival) && side.length > (timeoutUs === Infinity ? strict : 0);
  }

  /** Returns a member that the voters who were left out can elect among themselves. */
  #secondQuorum(): Member | undefined {
    const members = this.#members;
    if (members.outvoted.size === 0) return undefined;
    const detached = members.started.filter(({ standing }) => standing === "detached");
    const voters = detached.filter((one) => members.outvoted.has(one));
    return detached.find((one) => one.canLead && !members.isStandby(one) && this.#reachesQuorum(one, voters));
  }

  /** Such a cluster has its own lock, operator or quorum, so it keeps a primary, and elects one after a restart. */
  #leadsFormerCluster(rival: Member, leader: Member | undefined): boolean {
    const members = this.#members;
    const former = this.#formerClusters.get(rival.cluster);
    if (former === undefined || rival.standing !== "detached") return false;
    if (!rival.canLead || rival.positionUs === NO_DATA) return false;
    const { serves, election, failsafe, stepDownUs, acrossClusters } = this.#model;
    if (acrossClusters?.movesClients && members.primary.running.some((one) => members.reaches(rival, one)))
      return false;
    const side = members.started.filter((one) => one.standing === "detached" && members.reaches(rival, one));
    if (former.awaitsStandby && side.every(({ cluster }) => cluster === rival.cluster)) return false;
    const hasQuorum = this.#reachesQuorum(
      rival,
      side.filter(({ votes }) => votes),
    );
    if (serves !== "primary") return hasQuorum;
    const isElected =
      election === "members" ? hasQuorum : election !== "none" && members.reachesApi(rival.pod);
    const staysInOffice =
      election === "none" || election === "operator" || failsafe || mean(stepDownUs) === Infinity;
    return (isElected || (staysInOffice && rival === former.leader)) && this.#isConfirmed(rival, leader);
  }

  #reachesQuorum(member: Member, voters: readonly Member[]): boolean {
    const members = this.#members;
    const reached = voters.filter((one) => one.cluster === member.cluster && members.reaches(member, one));
    return reached.length >= members.votersOf(member).fullQuorum;
  }
}
