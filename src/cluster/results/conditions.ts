/** Gathers what was not as it should be while the run goes on, and looks at what is left of it at the end. */
import type { ConditionRow } from "../../base/metrics/conditions.js";
import { groupedBy } from "../../base/units/lists.js";
import { type Micros, SECOND } from "../../base/units/time.js";
import type { Model } from "../model.js";
import type { ConditionFact, LeaderOf } from "../observer.js";
import type { NodeReady } from "../store/records.js";
import type { ClusterStore } from "../store/store.js";
import { leaderlessRow, lostProcessRows, whyIdle, whyLeaderless } from "./conditions-leaders.js";
import { waitingPodRows } from "./conditions-pods.js";
import { rolloutRows } from "./conditions-rollouts.js";
import { unansweredRows } from "./conditions-users.js";
import { gracePeriodsOf } from "./grace-periods.js";
import { LeaderGaps } from "./leader-gaps.js";
import { missedRunRows } from "./missed-runs.js";
import { preemptionRows } from "./preemptions.js";
import type { RecoveryTracker } from "./recovery.js";
import type { ShareHistory } from "./recovery-time.js";
import { unprobedRows } from "./unprobed.js";
import { doneJobs, endedWaits, TOLD_MIN_US } from "./waiting-owners.js";

/** Elections are shorter; who waits longer for a leader waits for more than an election. */
const LEADERLESS_MIN_US = 10 * SECOND;

/** However short it was. */
const ALWAYS_TOLD: ReadonlySet<ConditionRow["condition"]> = new Set(["drain", "tooManyRequests", "upgrade"]);

type Reason = Pick<ConditionRow, "cause" | "detail">;

interface Unheard {
  /** The names of the failures that were in effect. */
  readonly failures: readonly string[];
  readonly nodes: Set<number>;
  readonly fromUs: Micros;
  /** Pods that were evicted from them. */
  evicted: number;
  /** There was a time when no node at all was Ready. */
  all: boolean;
  /** All their clocks were wrong. */
  isByClock: boolean;
  /** Still not Ready. */
  readonly out: Set<number>;
  untilUs: Micros;
}

export class Conditions {
  readonly #model: Model;
  readonly #store: ClusterStore;
  readonly #recovery: RecoveryTracker;
  readonly #rows: ConditionRow[] = [];
  /** Since when etcd has nobody to lead it, and why; undefined: it has, or never had. */
  #leaderless: { readonly sinceUs: Micros; reason: Reason } | undefined;
  #hadLeader = false;
  #voters: readonly number[];
  readonly #maintained = new Set<number>();
  /** Nodes that turned NotReady though nothing struck them, by the failures that there were then. */
  readonly #unheard = new Map<string, Unheard>();
  readonly #gaps = new LeaderGaps();
  /** What parts of the cluster said and have not taken back. */
  readonly #told = new Map<string, ConditionRow>();
  /** For each message of the scheduler, the part that comes from the Filter plugins. */
  readonly #filterMessages = new Map<string, string>();

  constructor(model: Model, store: ClusterStore, recovery: RecoveryTracker) {
    this.#model = model;
    const { members } = model.controlPlane.etcd;
    this.#voters = [...members.keys()].filter((id) => members[id]?.isLearner !== true);
    this.#store = store;
    this.#recovery = recovery;
  }

  leader(of: LeaderOf, holder: number, now: Micros): void {
    if (of !== "etcd") {
      this.#gaps.led(of, this.#model.topology.centres[holder]?.name ?? String(holder), now);
      return;
    }
    if (holder < 0) {
      if (this.#hadLeader) this.#leaderless ??= { sinceUs: now, reason: this.#whyLeaderless() };
      return;
    }
    this.#hadLeader = true;
    this.#endLeaderless(now);
  }

  /** A process of the control plane, `component/place`, has ended. */
  processEnded(name: string, now: Micros): void {
    this.#gaps.ended(name, now, (of) => whyIdle(this.#model, this.#recovery.present, of));
  }

  /** A node that people have switched off is not Ready for that reason. */
  maintenance(node: number, isOff: boolean): void {
    if (isOff) this.#maintained.add(node);
    else this.#maintained.delete(node);
  }

  voters(members: readonly number[]): void {
    this.#voters = members;
  }

  /** One more failure: what was an election may be more now. */
  failureBegan(): void {
    if (this.#leaderless !== undefined) this.#leaderless.reason = this.#whyLeaderless();
  }

  /** A part of the cluster says what is not as it should be, or that this is over. */
  told(key: string, fact: ConditionFact | undefined, now: Micros): void {
    const before = this.#told.get(key);
    if (fact !== undefined) {
      this.#told.set(key, { ...fact, fromUs: before?.fromUs ?? now, untilUs: null });
    } else if (before !== undefined) {
      this.#told.delete(key);
      if (ALWAYS_TOLD.has(before.condition) || now - before.fromUs >= TOLD_MIN_US)
        this.#rows.push({ ...before, untilUs: now });
    }
  }

  /** A node's Ready condition changed. */
  nodeReady(node: number, ready: NodeReady, now: Micros): void {
    if (ready === "True") {
      for (const group of this.#unheard.values()) if (group.out.delete(node)) group.untilUs = now;
      return;
    }
    if (this.#maintained.has(node) || this.#recovery.isLost(node, now)) return;
    const failures = this.#recovery.present.map(({ model }) => model.name);
    const detail = failures.join(", ");
    let group = this.#unheard.get(detail);
    if (group === undefined) {
      group = {
        failures,
        nodes: new Set(),
        fromUs: now,
        out: new Set(),
        evicted: 0,
        all: false,
        isByClock: true,
        untilUs: now,
      };
      this.#unheard.set(detail, group);
    }
    group.nodes.add(node);
    group.isByClock &&= this.#recovery.isClockWrong(node);
    group.out.add(node);
    group.all ||= this.#store.nodes.every((one) => !one.exists || one.ready !== "True");
  }

  unschedulable(message: string, filterMessage: string): void {
    this.#filterMessages.set(message, filterMessage);
  }

  /** A pod is evicted from a tainted node. */
  evicted(node: number): void {
    for (const group of this.#unheard.values()) if (group.out.has(node)) group.evicted++;
  }

  /** The table, at the end of the run. `shares`: by service key, the history of each service with users. */
  rows(shares: ReadonlyMap<string, ShareHistory>): ConditionRow[] {
    const { horizonUs } = this.#model;
    const quorum = this.#leaderless;
    const unheard = [...this.#unheard].map(
      ([during, { failures, nodes, fromUs, out, evicted, all, isByClock, untilUs }]): ConditionRow => ({
        of: "nodes",
        condition: "notReady",
        amount: nodes.size,
        unit: "nodes",
        cause: isByClock ? "clock" : this.#isGraceShort() ? "shortGrace" : all ? "allUnheard" : "unheard",
        fromUs,
        untilUs: out.size > 0 ? null : untilUs,
        detail: evicted === 0 ? during : `${during}; ${evicted} ${evicted === 1 ? "pod" : "pods"} evicted`,
        facts: { failures, evictedPods: evicted },
      }),
    );
    const isLeaderless = ({ of, condition }: ConditionRow): boolean =>
      of === "etcd" && condition === "noLeader";
    const etcd = episodes([
      ...this.#rows.filter(isLeaderless),
      ...(quorum === undefined ? [] : [leaderlessRow("etcd", quorum.sinceUs, null, quorum.reason)]),
    ]);
    const lost = quorum === undefined ? lostProcessRows(this.#model, this.#recovery.present) : [];
    const isUncontrolled = quorum !== undefined || lost.length > 0;
    const wasIdle = (atUs: Micros): boolean => this.#gaps.isOpenAt("kube-controller-manager", atUs);
    return [
      ...this.#rows.filter((row) => !isLeaderless(row)),
      ...this.#told.values(),
      ...etcd,
      ...lost,
      // What is so to the end is among the lost ones, where their cause is known.
      ...this.#gaps
        .rows(horizonUs, etcd)
        .filter((gap) => gap.untilUs !== null || !lost.some(({ of }) => of === gap.of)),
      ...missedRunRows(this.#model, this.#store, wasIdle),
      ...preemptionRows(this.#store),
      ...unheard,
      ...waitingPodRows(this.#model, this.#store, this.#recovery, isUncontrolled, this.#filterMessages),
      ...endedWaits(this.#model, this.#store),
      ...doneJobs(this.#model, this.#store),
      ...this.#ofRollouts(),
      ...[...shares].flatMap(([service, history]) =>
        unansweredRows(this.#model, this.#store, service, history),
      ),
    ];
  }

  #ofRollouts(): ConditionRow[] {
    const [model, store] = [this.#model, this.#store];
    if (model.rollouts.length === 0) return [];
    const podsOf = groupedBy(store.pods, ({ workload }) => workload);
    return [...rolloutRows(model, store, podsOf), ...unprobedRows(model, store, podsOf)];
  }

  /** Whether a kubelet whose next renewal fails once is silent for longer than the grace period. */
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

  #whyLeaderless(): Reason {
    return whyLeaderless(this.#model, this.#recovery.present, this.#voters);
  }
}

/** Times that follow each other closely, for one reason, are one: `amount` is how many. */
function episodes(rows: readonly ConditionRow[]): ConditionRow[] {
  const merged: ConditionRow[] = [];
  for (const row of rows) {
    const last = merged.at(-1);
    const isNext = last?.cause === row.cause && row.fromUs - (last.untilUs ?? 0) < TOLD_MIN_US;
    if (last === undefined || !isNext) merged.push(row);
    else
      merged[merged.length - 1] = { ...last, amount: last.amount + 1, unit: "times", untilUs: row.untilUs };
  }
  return merged;
}
