/**
 * Builds conditions.csv. It records abnormal conditions during the run, and inspects the final state for
 * those that remain.
 */

import type { Shortage } from "../../base/metrics/cause-facts.ts";
import type { ConditionCause, ConditionRow } from "../../base/metrics/conditions.ts";
import { isQuorumOutage } from "../../base/metrics/conditions.ts";
import { isPlacedStore } from "../../base/metrics/subject.ts";
import { waitOfCondition } from "../../base/metrics/wait-reasons.ts";
import type { Micros } from "../../base/units/time.ts";
import { LEADERLESS_MIN_US } from "../../etcd/leaderless.ts";
import type { Model } from "../model/model.ts";
import { cronJobsByJob } from "../model/workload.ts";
import { locationName } from "../network/rules/locations.ts";
import type { ConditionFact, LeaderOf } from "../observer.ts";
import type { SuccessHistory } from "../requests/success-history.ts";
import type { NodeReady } from "../store/records.ts";
import type { ClusterStore } from "../store/store.ts";
import { CapacityHolders } from "./capacity-holders.ts";
import {
  leaderlessRow,
  lostProcessRows,
  whyComponentHasNoLeader,
  whyEtcdHasNoLeader,
} from "./conditions-leaders.ts";
import { latePodRows, waitingPodRows } from "./conditions-pods.ts";
import { failingServiceRows } from "./conditions-users.ts";
import { failedJobRows } from "./failed-jobs.ts";
import type { FailedNodes } from "./failed-nodes.ts";
import { gracePeriodsOf } from "./grace-periods.ts";
import { LeaderGaps } from "./leader-gaps.ts";
import { missedRunRows } from "./missed-runs.ts";
import { PodProblems } from "./pod-problems.ts";
import { PodWaits } from "./pod-waits.ts";
import { preemptionRows } from "./preemptions.ts";
import { RolloutTracker, withDeadlineWaits } from "./rollout-progress.ts";
import { unprobedRows } from "./unprobed.ts";
import { WaitLog } from "./wait-log.ts";
import { blockedJobRows, delayedReplacementRows, REPORT_MIN_US } from "./waiting-owners.ts";

/** These conditions are reported regardless of their duration. */
const ALWAYS_REPORTED: ReadonlySet<ConditionRow["condition"]> = new Set([
  "defragmenting",
  "drain",
  "drainTimeout",
  "noSpace",
  "nodeRepair",
  "tooManyRequests",
  "upgrade",
]);

/** The rows of these conditions hold the highest amount that was reported. */
const PEAK_AMOUNTS: ReadonlySet<ConditionRow["condition"]> = new Set(["image", "address", "volume"]);

/**
 * A group of healthy nodes that were wrongly marked NotReady. Nodes are grouped by the set of failures that
 * was active at the time.
 */
interface FalseNotReady {
  /** The names of the failures that were in effect. */
  readonly failures: readonly string[];
  readonly nodes: Set<number>;
  readonly fromUs: Micros;
  /** The number of pods that were evicted from these nodes. */
  evicted: number;
  /** Whether at some point no node in the cluster was Ready. */
  wereAllNotReady: boolean;
  /** Whether all these nodes had a skewed clock. */
  isClockSkew: boolean;
  /** The nodes that are still not Ready. */
  readonly stillNotReady: Set<number>;
  untilUs: Micros;
}

export class Conditions {
  readonly problems: PodProblems;
  readonly log = new WaitLog();
  readonly pods: PodWaits;
  readonly rollouts: RolloutTracker;
  readonly #model: Model;
  readonly #store: ClusterStore;
  readonly #failedNodes: FailedNodes;
  #rows: ConditionRow[] = [];
  /** Since when and why etcd has no leader; undefined if it has one or has never had one. */
  #leaderless: { readonly sinceUs: Micros; reason: ConditionCause } | undefined;
  #hadLeader = false;
  #voters: readonly number[];
  readonly #inMaintenance = new Set<number>();
  /** The healthy nodes that were marked NotReady, grouped by the names of the failures that were active. */
  readonly #falseNotReady = new Map<string, FalseNotReady>();
  readonly #downMachines = new Set<number>();
  readonly #gaps = new LeaderGaps();
  /** The conditions that components have reported and not yet cleared, by key. */
  readonly #reported = new Map<string, ConditionRow>();
  /** For each message of the scheduler, the part that comes from the Filter plugins. */
  readonly #filterMessages = new Map<string, string>();
  /** The latest shortage of each node that has been under pressure. */
  readonly #shortages = new Map<number, Shortage>();

  constructor(model: Model, store: ClusterStore, failedNodes: FailedNodes) {
    this.#model = model;
    const { members } = model.controlPlane.etcd;
    this.#voters = [...members.keys()].filter((id) => members[id]?.isLearner !== true);
    this.#store = store;
    this.#failedNodes = failedNodes;
    this.problems = new PodProblems(model, store);
    this.pods = new PodWaits(model, store, this.problems, this.log);
    this.rollouts = new RolloutTracker(store, this.log, this.pods);
  }

  takeOver(warm: Conditions): boolean {
    this.#rows = [...warm.#rows];
    return this.#reported.size + warm.#reported.size === 0 && this.log.takeOver(warm.log);
  }

  leader(of: LeaderOf, holder: number, now: Micros): void {
    if (of !== "etcd") {
      this.#gaps.leaderElected(of, locationName(this.#model, holder), now);
      return;
    }
    if (holder < 0) {
      if (this.#hadLeader) this.#leaderless ??= { sinceUs: now, reason: this.#whyLeaderless() };
      return;
    }
    this.#hadLeader = true;
    this.#endLeaderless(now);
  }

  /** Records the exit of a control plane process. `name` is `component/instance`. */
  processEnded(name: string, now: Micros): void {
    this.#gaps.processExited(name, now, (of) =>
      whyComponentHasNoLeader(this.#model, this.#failedNodes.activeFailures, of),
    );
  }

  /** Records node maintenance, so that the node is not reported as wrongly marked NotReady. */
  maintenance(node: number, isOff: boolean): void {
    if (isOff) this.#inMaintenance.add(node);
    else this.#inMaintenance.delete(node);
  }

  /** A boot can outlast the time for which a repaired failure is blamed, and a booting node is not healthy. */
  machineDown(node: number, isDown: boolean): void {
    if (isDown) this.#downMachines.add(node);
    else this.#downMachines.delete(node);
  }

  voters(members: readonly number[]): void {
    this.#voters = members;
  }

  /**
   * Called when a failure begins. Reassesses why etcd has no leader, because the new failure can turn an
   * ordinary election into a loss of quorum.
   */
  failureBegan(): void {
    if (this.#leaderless !== undefined) this.#leaderless.reason = this.#whyLeaderless();
  }

  /** Records a condition that a component reports, or its end if `fact` is undefined. */
  report(key: string, fact: ConditionFact | undefined, now: Micros): void {
    // A refusal is reported for each controller as well, which is more exact.
    if (fact?.condition !== "refused") this.log.report(key, fact && waitOfCondition(fact), now);
    const before = this.#reported.get(key);
    if (fact !== undefined) {
      // Waiting pods get through one by one, so the last report would understate how many waited.
      const amount = PEAK_AMOUNTS.has(fact.condition)
        ? Math.max(fact.amount, before?.amount ?? 0)
        : fact.amount;
      this.#reported.set(key, { ...fact, amount, fromUs: before?.fromUs ?? now, untilUs: null });
    } else if (before !== undefined) {
      this.#reported.delete(key);
      // The RTO of a store outside the cluster is measured on its rows.
      const isMeasured = isPlacedStore(before.of) && isQuorumOutage(before) && now > before.fromUs;
      if (isMeasured || ALWAYS_REPORTED.has(before.condition) || now - before.fromUs >= REPORT_MIN_US)
        this.#rows.push({ ...before, untilUs: now });
    }
  }

  /** Returns the periods in which a store could not be written to, in order of time. */
  outagesOf(store: string): ConditionRow[] {
    return [...this.#rows, ...this.#reported.values()]
      .filter((row) => row.of === store && isQuorumOutage(row))
      .sort((a, b) => a.fromUs - b.fromUs);
  }

  /** Records a change of a node's Ready condition. */
  nodeReady(node: number, ready: NodeReady, now: Micros): void {
    this.pods.nodeChanged(node, now);
    if (ready === "True") {
      for (const group of this.#falseNotReady.values())
        if (group.stillNotReady.delete(node)) group.untilUs = now;
      return;
    }
    if (this.#inMaintenance.has(node) || this.#downMachines.has(node)) return;
    if (this.#failedNodes.isDisrupted(node, now)) return;
    // Only a kubelet sets Ready to False, so the node was not misjudged for want of heartbeats.
    if (ready === "False") return;
    const failures = this.#failedNodes.activeFailures.map(({ model }) => model.name);
    const detail = failures.join(", ");
    const group = this.#falseNotReady.getOrInsertComputed(detail, () => ({
      failures,
      nodes: new Set(),
      fromUs: now,
      stillNotReady: new Set(),
      evicted: 0,
      wereAllNotReady: false,
      isClockSkew: true,
      untilUs: now,
    }));
    group.nodes.add(node);
    group.isClockSkew &&= this.#failedNodes.isClockSkewed(node);
    group.stillNotReady.add(node);
    group.wereAllNotReady ||= this.#store.nodes.every((one) => !one.exists || one.ready !== "True");
  }

  unschedulable(message: string, filterMessage: string): void {
    this.#filterMessages.set(message, filterMessage);
  }

  nodeShortage(node: number, shortage: Shortage): void {
    this.#shortages.set(node, shortage);
  }

  /** Records a taint-based eviction from the node. */
  evicted(node: number): void {
    for (const group of this.#falseNotReady.values()) if (group.stillNotReady.has(node)) group.evicted++;
  }

  /**
   * Returns the table at the end of the run. `histories` has the success rate of each service with traffic,
   * by `namespace/name`.
   */
  rows(histories: ReadonlyMap<string, SuccessHistory>): ConditionRow[] {
    const { horizonUs, clusters } = this.#model;
    const isLeaderless = ({ of, condition }: ConditionRow): boolean =>
      of === "etcd" && condition === "noLeader";
    const reported = [...this.#rows.filter((row) => !isLeaderless(row)), ...this.#reported.values()];
    const ofUsers = [...histories].flatMap(([service, history]) =>
      failingServiceRows(this.#model, this.#store, service, history),
    );
    // Each of several clusters reports its own control plane, nodes and pods.
    if (clusters !== undefined) return [...reported, ...ofUsers];
    const open = this.#leaderless;
    // If enough members are running, the run may only have ended during an election.
    const mayBeElecting =
      open?.reason.cause !== "quorumLost" && horizonUs - (open?.sinceUs ?? 0) < LEADERLESS_MIN_US;
    const quorum = mayBeElecting ? undefined : open;
    const falseNotReady = [...this.#falseNotReady].map(
      ([
        during,
        { failures, nodes, fromUs, stillNotReady, evicted, wereAllNotReady, isClockSkew, untilUs },
      ]): ConditionRow => ({
        of: "nodes",
        condition: "notReady",
        amount: nodes.size,
        unit: "nodes",
        cause: isClockSkew
          ? "clock"
          : this.#isGraceShort()
            ? "shortGrace"
            : wereAllNotReady
              ? "allUnheard"
              : "unheard",
        fromUs,
        untilUs: stillNotReady.size > 0 ? null : untilUs,
        detail: evicted === 0 ? during : `${during}; ${evicted} ${evicted === 1 ? "pod" : "pods"} evicted`,
        facts: { failures, evictedPods: evicted },
      }),
    );
    const etcd = mergeEpisodes([
      ...this.#rows.filter(isLeaderless),
      ...(quorum === undefined ? [] : [leaderlessRow("etcd", quorum.sinceUs, null, quorum.reason)]),
    ]);
    const lost = quorum === undefined ? lostProcessRows(this.#model, this.#failedNodes.activeFailures) : [];
    const isFull = reported.some(({ condition, untilUs }) => condition === "noSpace" && untilUs === null);
    const hasNoControllers = quorum !== undefined || lost.length > 0 || isFull;
    const hadNoControllers = (atUs: Micros): boolean => this.#gaps.isOpenAt("kube-controller-manager", atUs);
    const waits = this.log.waits();
    const [holdersAtEnd, holdersOfStalls] = [this.#holders(), this.#holders()];
    const withHolder = (row: ConditionRow) =>
      this.#withHolder(row, row.untilUs === null ? holdersAtEnd : holdersOfStalls);
    return withOwners(this.#model, [
      ...reported.map((row) => withHolder(withDeadlineWaits(row, waits, horizonUs))),
      ...etcd,
      ...lost,
      // Skip a period without a leader that lasts until the end of the run if `lost` already reports it with
      // a more precise cause.
      ...this.#gaps
        .rows(horizonUs, etcd)
        .filter((gap) => gap.untilUs !== null || !lost.some(({ of }) => of === gap.of)),
      ...missedRunRows(this.#model, this.#store, hadNoControllers),
      ...preemptionRows(this.#store, this.problems.preemptions),
      ...falseNotReady,
      ...waitingPodRows(
        this.#model,
        this.#store,
        this.#failedNodes,
        hasNoControllers,
        this.#filterMessages,
        holdersAtEnd,
      ),
      ...delayedReplacementRows(this.#model, this.#store),
      ...blockedJobRows(this.#model, this.#store),
      ...failedJobRows(this.#model, this.#store),
      ...this.rollouts.rows(waits, horizonUs).map(withHolder),
      ...this.#unprobedRows(),
      ...ofUsers,
      ...this.problems.rows(),
      ...latePodRows(this.#model, this.pods.rejections, this.#holders()),
    ]);
  }

  /** Each use has its own cache, so that the final state does not explain a wait that had ended. */
  #holders(): CapacityHolders {
    return new CapacityHolders(this.#model, this.#store, this.#shortages);
  }

  /** If a rollout waited for Pending pods, adds what held the capacity that they lacked. */
  #withHolder(row: ConditionRow, holders: CapacityHolders): ConditionRow {
    const { atUs = 0, waits: [, wait] = [] } = row.facts?.stall ?? {};
    if (wait?.reason.kind !== "unschedulable") return row;
    const [pod] =
      [...this.pods.rejections].findLast(
        ([{ workload }, { fromUs }]) => workload === row.of && fromUs <= atUs,
      ) ?? [];
    return {
      ...row,
      facts: { ...row.facts, ...(pod && holders.factsOf(pod, wait.reason.pending, atUs)) },
    };
  }

  #unprobedRows(): ConditionRow[] {
    const [model, store] = [this.#model, this.#store];
    if (model.rollouts.length === 0) return [];
    const podsOf = Map.groupBy(store.pods, ({ workload }) => workload);
    return unprobedRows(model, store, podsOf);
  }

  /** Whether one failed lease renewal is enough to exceed the node monitor grace period. */
  #isGraceShort(): boolean {
    const { kubelet } = this.#model;
    return Math.min(...gracePeriodsOf(this.#model)) < 2 * kubelet.leaseRenewUs;
  }

  #endLeaderless(now: Micros): void {
    const since = this.#leaderless;
    this.#leaderless = undefined;
    if (since === undefined || now - since.sinceUs < LEADERLESS_MIN_US) return;
    this.#rows.push(leaderlessRow("etcd", since.sinceUs, now, since.reason));
  }

  #whyLeaderless(): ConditionCause {
    return whyEtcdHasNoLeader(this.#model, this.#failedNodes.activeFailures, this.#voters);
  }
}

function withOwners({ cronJobs }: Model, rows: readonly ConditionRow[]): ConditionRow[] {
  const owners = cronJobsByJob(cronJobs);
  return rows.map((row) => {
    const owner = owners.get(row.of);
    return owner === undefined ? row : { ...row, facts: { ...row.facts, owner } };
  });
}

/**
 * Merges consecutive rows that have the same cause and are less than `REPORT_MIN_US` apart. The `amount` of a
 * merged row is the number of rows that it replaces.
 */
function mergeEpisodes(rows: readonly ConditionRow[]): ConditionRow[] {
  const merged: ConditionRow[] = [];
  for (const row of rows) {
    const last = merged.at(-1);
    const isNext = last?.cause === row.cause && row.fromUs - (last.untilUs ?? 0) < REPORT_MIN_US;
    if (last === undefined || !isNext) merged.push(row);
    else
      merged[merged.length - 1] = { ...last, amount: last.amount + 1, unit: "times", untilUs: row.untilUs };
  }
  return merged;
}
