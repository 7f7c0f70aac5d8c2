/**
 * A store whose members are centres, as `copies` declares it. It replicates like any application. The pods of its
 * workload hold no role: wherever they run, they pass each write to the primary.
 *
 * There is no election. A copy stands in for a lost primary only for a pod that does not wait for that primary: one that
 * has started since, that runs in another cluster, or that has a failover of its own.
 */
import type { CauseName } from "../../base/metrics/conditions.ts";
import type { Micros } from "../../base/units/time.ts";
import type { ClusterCore } from "../core.ts";
import { type DataResults, PrimaryLosses } from "../results/data-loss.ts";
import type { PodRecord } from "../store/records.ts";
import { type CentreMember, CentreMembers } from "./centre-members.ts";
import type { LinkShares } from "./link-shares.ts";
import { Replication } from "./replication.ts";
import type { CentreStoreModel } from "./rules/model.ts";
import { confirmedAfter, stalledBy, toPrimary, type WritePlan } from "./rules/write-plan.ts";

/** The pods through which requests reach a store. */
export interface StorePods {
  /** Whether they are an application, which decides by itself which of them accepts writes. */
  readonly haveRule: boolean;
  /** Those that get requests. */
  readonly used: ReadonlySet<PodRecord>;
  /** Returns when the pod started, or undefined if it would not serve even with its data. */
  servingSinceUs(pod: PodRecord): Micros | undefined;
}

/** A pod with an `outage` accepts no writes. If it has a plan too, it still answers reads. */
export interface Access {
  readonly plan?: WritePlan | undefined;
  readonly outage?: CauseName;
}

export class CentreStore {
  readonly model: CentreStoreModel;
  /** See the fact `unpromotedCopies` of a run. */
  readonly unpromoted: { standInUs?: Micros; rivalUs?: Micros; standbyUs?: Micros } = {};
  readonly #core: ClusterCore;
  readonly #pods: StorePods;
  readonly #members: CentreMembers;
  readonly #replication: Replication<CentreMember>;
  readonly #losses = new PrimaryLosses();
  #leader: CentreMember;

  constructor(core: ClusterCore, model: CentreStoreModel, pods: StorePods, shares: LinkShares) {
    this.model = model;
    this.#core = core;
    this.#pods = pods;
    this.#members = new CentreMembers(core, model);
    this.#replication = new Replication(core, model, this.#members, shares);
    this.#leader = this.#members.source;
    this.#replication.follow(this.#leader);
  }

  /** When {@link update} must be called even if nothing else changes. */
  get nextUs(): Micros {
    return Math.min(this.#replication.waitsUntilUs, this.#members.heartbeats.nextUs);
  }

  /** Why the store accepts no writes, if that is so. */
  get outage(): CauseName | undefined {
    const { log, writer } = this.#replication;
    if (log.isWritable) return undefined;
    return writer === undefined ? "noFailover" : "noSyncReplica";
  }

  /** What a write waits for at the primary. */
  get plan(): WritePlan | undefined {
    return this.outage ? undefined : confirmedAfter(this.#replication.waitsFrom(this.#leader));
  }

  /** A failure may be only half injected, so the primary changes only once the instant `isSettled`. */
  update(isSettled: boolean): void {
    const members = this.#members;
    const replication = this.#replication;
    const { now } = this.#core.sim;
    replication.advance();
    members.refresh();
    const isUp = members.running.includes(this.#leader);
    this.#losses.follow(now, isUp, () => this.#lossAt(replication.log.best(members.running)));
    const successor = isSettled ? this.#successor(isUp) : undefined;
    if (successor !== undefined) {
      if (successor !== members.source && !this.#isIndependent) this.unpromoted.standInUs ??= now;
      if (!isUp) this.#losses.replaced(this.#lossAt(successor));
      if (successor === members.source) this.#losses.returned(now);
      replication.promote(successor, isUp);
      this.#leader = successor;
    }
    replication.follow(isUp || successor !== undefined ? this.#leader : undefined);
    if (!isSettled || this.#pods.used.size === 0) return;
    const serving = this.#serving();
    // The figures of the copies stand for those of the application, so they include its own outages.
    if (this.#pods.haveRule && serving.length === 0) replication.log.unconfirmedFraction = 1;
    const writesAlone = (pod: PodRecord): boolean =>
      this.#pods.haveRule
        ? this.outage !== "noSyncReplica" && !this.#reaches(pod, this.#leader)
        : this.#isRival(pod);
    if (serving.some(writesAlone)) this.unpromoted.rivalUs ??= now;
    const standbys = members.running.filter(({ centre }) =>
      this.#core.model.network.standby?.includes(centre),
    );
    if (standbys.some((one) => this.outage !== undefined || !members.reaches(one, this.#leader)))
      this.unpromoted.standbyUs ??= now;
  }

  failureBegan(): void {
    this.#replication.failureBegan();
  }

  accessOf(pod: PodRecord): Access {
    const { outage } = this;
    const leader = this.#leader;
    const isReached = outage !== "noFailover" && this.#reaches(pod, leader);
    if (!isReached && (this.#isIndependent ? outage !== "noSyncReplica" : this.#isRival(pod))) return {};
    if (!isReached) return { outage: outage ?? "membersCutOff" };
    const centre = this.#centreOf(pod);
    const forwarded =
      centre === leader.centre || this.#isIndependent ? [] : [toPrimary(centre, leader.centre)];
    if (outage !== undefined) return { outage, plan: stalledBy(outage, forwarded) };
    return { plan: confirmedAfter(forwarded, this.#replication.waitsFrom(leader)) };
  }

  results(): DataResults {
    const replication = this.#replication;
    const { name: of, writesPerSecond } = this.model;
    replication.advance();
    const { log } = replication;
    const { metrics, conditions } = this.#losses.results(
      { of, writesPerSecond },
      log.stoppedUs,
      this.#core.model.topology,
    );
    const latencies = this.#pods.haveRule ? [] : replication.latencyMetrics();
    return { metrics: [...metrics, log.singleCopy(of), ...latencies], conditions };
  }

  /** Whether the pods can serve without the primary. A cache needs no data. */
  get #isIndependent(): boolean {
    return this.#pods.haveRule || this.model.isCache;
  }

  /** A copy that stands in hands back to the primary as soon as it can. */
  #successor(isUp: boolean): CentreMember | undefined {
    const members = this.#members;
    const { source, running } = members;
    const leader = this.#leader;
    if (leader !== source && running.includes(source) && (!isUp || members.reaches(leader, source)))
      return source;
    if (isUp || this.#pods.used.size === 0) return undefined;
    const pods = this.#serving().filter(
      (pod) =>
        this.#isIndependent ||
        (pod.cluster ?? 0) !== leader.cluster ||
        (this.#pods.servingSinceUs(pod) ?? 0) > this.#losses.lastUs,
    );
    const { standby = [] } = this.#core.model.network;
    return this.#replication.log.best(
      running.filter((one) => standby.includes(one.centre) || pods.some((pod) => this.#reaches(pod, one))),
    );
  }

  /** Another cluster cannot tell a primary that is cut off from one that is lost, and uses its own copy. */
  #isRival(pod: PodRecord): boolean {
    const leader = this.#leader;
    const { cluster = 0 } = pod;
    if (this.outage !== undefined || cluster === leader.cluster || this.#reaches(pod, leader)) return false;
    return this.#members.running.some((one) => one.cluster === cluster && this.#reaches(pod, one));
  }

  #serving(): PodRecord[] {
    return [...this.#pods.used].filter((pod) => this.#pods.servingSinceUs(pod) !== undefined);
  }

  #reaches(pod: PodRecord, { centre }: CentreMember): boolean {
    const { network } = this.#core;
    return network.nodeOnNetwork(pod.node) && network.connected(this.#centreOf(pod), centre);
  }

  #centreOf({ node }: PodRecord): number {
    return this.#core.model.topology.nodes[node]?.centre ?? -1;
  }

  #lossAt(copy: CentreMember | undefined): { missingUs: Micros; centre: number } {
    return { missingUs: copy ? this.#replication.log.missingUs(copy) : Infinity, centre: copy?.centre ?? -1 };
  }
}
