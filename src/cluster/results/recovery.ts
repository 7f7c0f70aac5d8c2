/**
 * What a failure did to each workload: when each stage of the recovery was reached, how long users were without
 * service, how many requests were lost. Fed with the store's changes and with each service's success share.
 */

import type { FailureTrait } from "../../base/failures/failure-kind.js";
import { hasTrait } from "../../base/failures/failure-kinds.js";
import type { LedgerSpan, Milestone, UserStage } from "../../base/metrics/ledgers.js";
import {
  type FailureRow,
  STAGES,
  type StageName,
  type StruckFailure,
} from "../../base/metrics/replication.js";
import { MINUTE, type Micros, SECOND } from "../../base/units/time.js";
import { isActive } from "../controllers/pods.js";
import { controlCentresOf, nameOf, nodesOf } from "../failures/failure-targets.js";
import type { FailureModel, FailureTarget, Model } from "../model.js";
import type { PodRecord } from "../store/records.js";
import { gracePeriodsOf } from "./grace-periods.js";
import { recoveryOf, type ShareHistory } from "./recovery-time.js";
import type { FaultTimes } from "./user-trails.js";
import { WorkloadLoss } from "./workload-loss.js";

/** Consequences show up within the grace period and this long after a repair; what happens later has other causes. */
const AFTERMATH_US = MINUTE;
/** Without a leader for longer, more than an election was going on. */
const PAUSE_US = 10 * SECOND;

/** One occurrence of one failure. */
interface Occurrence {
  readonly failure: number;
  readonly occurrence: number;
  readonly targets: readonly FailureTarget[];
  readonly atUs: Micros;
  endedUs: Micros | null;
  readonly repairDueUs: Micros | undefined;
  readonly struckNodes: ReadonlySet<number>;
  /** First leader after the fault of each kind; only where the fault took the leader. */
  readonly leaders: Partial<Record<StageName, Micros>>;
  /**
   * When the control plane could act again after a pause, in µs after the fault, whatever made it: a new controller
   * manager counts its nodes' silence anew.
   */
  readonly returnsUs: Micros[];
  /** Leaders that were where it struck and may be missed. */
  readonly lostLeaders: Set<StageName>;
  /** The time in which its consequences show is over. */
  settled: boolean;
  readonly workloads: Map<string, WorkloadLoss>;
  /** By struck node: those of them that had pods on it. */
  readonly onNode: ReadonlyMap<number, ReadonlySet<WorkloadLoss>>;
  /** By service: those of them with pods behind it, lost ones or new. */
  readonly behind: Map<number, Set<WorkloadLoss>>;
}

export interface PresentFailure {
  readonly model: FailureModel;
  /** What it struck. */
  readonly targets: readonly FailureTarget[];
  readonly atUs: Micros;
}

type ServicesOf = (pod: number) => readonly number[];

/** Which stage a new leader of a component is. */
export const LEADER_STAGES = {
  etcd: "etcdLeader",
  "kube-controller-manager": "kcmLeader",
  "kube-scheduler": "schedulerLeader",
} as const satisfies Record<string, StageName>;

export class RecoveryTracker {
  readonly #model: Model;
  readonly #longestGraceUs: Micros;
  readonly #occurrences: Occurrence[] = [];
  /** Those that may still reach stages. */
  #open: Occurrence[] = [];
  /** Repaired ones whose consequences may still show, in order of their repair. */
  readonly #aftermath: Occurrence[] = [];
  readonly #shareWorkloads: readonly string[];
  #etcdLeaderlessUs: Micros | undefined;

  /** `shareWorkloads`: workloads whose users are watched; they get a row for each failure, struck or not. */
  constructor(model: Model, shareWorkloads: readonly string[]) {
    this.#longestGraceUs = Math.max(...gracePeriodsOf(model));
    this.#model = model;
    this.#shareWorkloads = shareWorkloads;
  }

  /** A failure strikes: what runs on the struck nodes is lost. `leaderCentres`: where each leader is, by its stage. */
  begin(
    {
      failure,
      occurrence,
      targets,
      repairDueUs,
    }: Pick<Occurrence, "failure" | "occurrence" | "targets" | "repairDueUs">,
    now: Micros,
    livePods: Iterable<PodRecord>,
    leaderCentres: Partial<Record<StageName, number>>,
  ): void {
    this.#settle(now);
    this.#open = this.#open.filter((open) => !isClosed(open));
    const struckNodes = new Set(targets.flatMap((target) => nodesOf(this.#model.topology, target)));
    const struckCentres = new Set(targets.flatMap((target) => controlCentresOf(this.#model, target)));
    const lostLeaders = new Set<StageName>();
    for (const stage of Object.values(LEADER_STAGES)) {
      const centre = leaderCentres[stage];
      if (centre !== undefined && struckCentres.has(centre)) lostLeaders.add(stage);
    }
    const workloads = new Map<string, WorkloadLoss>();
    const onNode = new Map<number, Set<WorkloadLoss>>();
    const behind = new Map<number, Set<WorkloadLoss>>();
    for (const name of this.#shareWorkloads) workloads.set(name, new WorkloadLoss());
    for (const pod of livePods) {
      if (pod.node < 0 || !struckNodes.has(pod.node)) continue;
      // What ends anyway is not lost: its replacement is on its way, if there is one.
      if (!isActive(pod)) continue;
      let loss = workloads.get(pod.workload);
      if (loss === undefined) {
        loss = new WorkloadLoss();
        workloads.set(pod.workload, loss);
      }
      loss.strike(pod);
      onNode.set(pod.node, (onNode.get(pod.node) ?? new Set<WorkloadLoss>()).add(loss));
      putBehind(behind, pod, loss);
    }
    const struck: Occurrence = {
      failure,
      occurrence,
      targets,
      atUs: now,
      endedUs: null,
      repairDueUs,
      struckNodes,
      leaders: {},
      returnsUs: [],
      lostLeaders,
      settled: false,
      workloads,
      onNode,
      behind,
    };
    this.#occurrences.push(struck);
    this.#open.push(struck);
  }

  end(failure: number, occurrence: number, now: Micros): void {
    const found = this.#open.find((o) => o.failure === failure && o.occurrence === occurrence);
    if (found === undefined) return;
    found.endedUs = now;
    this.#aftermath.push(found);
  }

  /** Nobody leads etcd from now on. */
  etcdLeaderless(now: Micros): void {
    this.#etcdLeaderlessUs ??= now;
  }

  leader(stage: StageName, now: Micros): void {
    this.#settle(now);
    const away = stage === "etcdLeader" ? now - (this.#etcdLeaderlessUs ?? now) : Number.POSITIVE_INFINITY;
    if (stage === "etcdLeader") this.#etcdLeaderlessUs = undefined;
    if (stage !== "schedulerLeader" && away > PAUSE_US) {
      for (const open of this.#open) open.returnsUs.push(now - open.atUs);
    }
    for (const open of this.#open) {
      if (open.lostLeaders.has(stage)) open.leaders[stage] ??= now - open.atUs;
    }
  }

  nodeUnknown(node: number, now: Micros): void {
    this.#onNode(node, "nodeUnknown", now);
  }

  noExecute(node: number, now: Micros): void {
    this.#onNode(node, "noExecute", now);
  }

  /** Pods of `service` that are in its EndpointSlices now, ascending. */
  endpoints(service: number, pods: readonly number[], servicesOf: ServicesOf, now: Micros): void {
    this.#settle(now);
    for (const open of this.#open) {
      for (const loss of open.behind.get(service) ?? []) {
        for (const pod of loss.lostEndpoints) {
          if (isAmong(pod, pods) || !servicesOf(pod).includes(service)) continue;
          loss.endpointOut(pod, now - open.atUs);
        }
      }
    }
  }

  /** Some proxies send requests for `service` to these pods now, ascending. */
  proxies(service: number, pods: readonly number[], now: Micros): void {
    for (const open of this.#open) {
      for (const loss of open.behind.get(service) ?? []) {
        const came = loss.awaited.filter((pod) => isAmong(pod, pods));
        for (const pod of came) loss.reach(pod, "endpointsIn", now - open.atUs);
      }
    }
  }

  /** A pod is Ready again: if it was lost, it has come back, and nothing replaces it. */
  podBack(pod: PodRecord, now: Micros): void {
    this.#settle(now);
    for (const open of this.#open) {
      const loss = open.workloads.get(pod.workload);
      if (loss?.lost.has(pod.id) === true) loss.comeBack(pod, now - open.atUs, repairedAfter(open));
    }
  }

  /** It has gone because etcd is restored: what made that necessary took it, too. */
  podUndone(pod: PodRecord, now: Micros): void {
    for (const open of this.#open) {
      const loss = open.workloads.get(pod.workload);
      if (loss === undefined || open.struckNodes.has(pod.node)) continue;
      loss.strike(pod);
      loss.end(pod, now - open.atUs, undefined);
      putBehind(open.behind, pod, loss);
    }
  }

  /** Marked for deletion, or removed at once. */
  podDeleting(pod: PodRecord, now: Micros): void {
    this.#settle(now);
    for (const open of this.#open) {
      const loss = open.workloads.get(pod.workload);
      if (loss?.lost.has(pod.id) === true) loss.reached.evicted ??= now - open.atUs;
    }
    this.podEnded(pod, now);
  }

  /** It counts for its owner no more: deleted, or in a terminal phase. */
  podEnded(pod: PodRecord, now: Micros): void {
    this.#settle(now);
    const noticedUs = pod.ready ? -1 : pod.readyChangedUs;
    for (const open of this.#open) {
      const noticedAfterUs = noticedUs < open.atUs ? undefined : noticedUs - open.atUs;
      open.workloads.get(pod.workload)?.end(pod, now - open.atUs, noticedAfterUs);
    }
  }

  podCreated(pod: PodRecord, now: Micros): void {
    this.#settle(now);
    // A bare pod has no owner to replace it: others of its kind that come later are arrivals of their own.
    if (pod.owner.kind === "None") return;
    for (const open of this.#open) {
      const loss = open.workloads.get(pod.workload);
      if (loss === undefined) continue;
      loss.create(pod, now - open.atUs, repairedAfter(open));
      putBehind(open.behind, pod, loss);
    }
  }

  /** A replacement got further: the last one to do so counts. */
  podReached(pod: PodRecord, stage: "scheduled" | "started", now: Micros): void {
    for (const open of this.#open) open.workloads.get(pod.workload)?.reach(pod.id, stage, now - open.atUs);
  }

  /** A pod's containers run. */
  containersRun(pod: PodRecord, now: Micros): void {
    for (const open of this.#open) open.workloads.get(pod.workload)?.containersRun(pod.id, now - open.atUs);
  }

  /** Whether there is a failure whose consequences are still followed. */
  get isWatching(): boolean {
    return this.#open.length > 0;
  }

  /** Whether a failure struck the node, and is not over for so long that what happens to it has other causes. */
  isStruck(node: number, now: Micros): boolean {
    this.#settle(now);
    return this.#open.some((open) => !open.settled && open.struckNodes.has(node));
  }

  /** Whether one of those keeps the node's pods from their users; else it is healthy, whatever the API hears of it. */
  isLost(node: number, now: Micros): boolean {
    this.#settle(now);
    return this.#open.some(
      (open) => !open.settled && open.struckNodes.has(node) && this.#hasTrait(open, "disruptsPods"),
    );
  }

  /** Whether one of those set the node's clock wrong. */
  isClockWrong(node: number): boolean {
    return this.#open.some(
      (open) => !open.settled && open.struckNodes.has(node) && this.#hasTrait(open, "skewsClocks"),
    );
  }

  /** Whether a failure that is not repaired keeps the node from running. */
  isDark(node: number): boolean {
    return this.#open.some(
      (open) => open.endedUs === null && open.struckNodes.has(node) && this.#hasTrait(open, "stopsNodes"),
    );
  }

  /** Failures that are not repaired. */
  get present(): readonly PresentFailure[] {
    return this.#open
      .filter(({ endedUs }) => endedUs === null)
      .map(({ failure, targets, atUs }) => ({
        model: this.#model.failures[failure] as FailureModel,
        targets,
        atUs,
      }));
  }

  /**
   * The table. `historyOf`: the success share of a workload's users, undefined where nobody asks for it; `usersOf`: their
   * ledger until a recovery that long after a fault.
   */
  rows(
    historyOf: (workload: string) => ShareHistory | undefined,
    usersOf: (workload: string, fault: FaultTimes, rtoUs: Micros) => readonly LedgerSpan<UserStage>[],
    horizonUs: Micros,
  ): FailureRow[] {
    const nodeMonitorGracePeriodUs = this.#longestGraceUs;
    this.#settle(horizonUs);
    return this.#occurrences.flatMap((open, index) => {
      if (!this.#hasTrait(open, "disruptsPods"))
        for (const loss of open.workloads.values()) loss.spareReady();
      // What comes after the next failure may be its doing.
      const nextUs = this.#occurrences[index + 1]?.atUs ?? horizonUs;
      const feltByUs = Math.min(nextUs, open.atUs + nodeMonitorGracePeriodUs + AFTERMATH_US);
      const leaders = leadersBack(open);
      return [...open.workloads].map(([workload, loss]) => {
        const history = historyOf(workload);
        const recovery = history && recoveryOf(history, open.atUs, horizonUs, this.#model.metrics, feltByUs);
        const stages = Object.fromEntries(
          STAGES.map((stage) => [stage, open.leaders[stage] ?? loss.reached[stage] ?? null]),
        ) as Record<StageName, Micros | null>;
        stages.recovered = recovery?.rtoUs ?? null;
        return {
          ...this.#struck(open),
          workload,
          stages,
          rtoUs: recovery?.rtoUs ?? null,
          censored: recovery !== undefined && recovery.censoredAtUs !== null,
          ...(recovery === undefined || recovery.censoredAtUs === null
            ? {}
            : { rtoAtLeastUs: recovery.censoredAtUs }),
          lostRequests: recovery?.lostRequests ?? 0,
          preShare: recovery?.preShare ?? 0,
          minShare: recovery?.minShare ?? 0,
          users:
            recovery?.rtoUs == null
              ? []
              : usersOf(workload, { ...open, leaders, wayOf: (pod) => loss.wayOf(pod) }, recovery.rtoUs),
          capacity: loss.capacity(leaders),
        };
      });
    });
  }

  /** Those that touched no workload, and so have no row. */
  unfelt(): StruckFailure[] {
    return this.#occurrences.filter(({ workloads }) => workloads.size === 0).map((one) => this.#struck(one));
  }

  #struck(open: Occurrence): StruckFailure {
    return {
      failure: this.#nameOf(open),
      kind: (this.#model.failures[open.failure] as FailureModel).kind,
      scope: open.targets.map((target) => nameOf(this.#model, target)).join(" "),
      atUs: open.atUs,
      endedUs: open.endedUs,
      ...(open.repairDueUs === undefined ? {} : { repairDueUs: open.repairDueUs }),
    };
  }

  #hasTrait({ failure }: Occurrence, trait: FailureTrait): boolean {
    return hasTrait((this.#model.failures[failure] as FailureModel).kind, trait);
  }

  #nameOf({ failure, occurrence }: Occurrence): string {
    const { name } = this.#model.failures[failure] as FailureModel;
    return occurrence === 0 ? name : `${name}#${occurrence + 1}`;
  }

  #onNode(node: number, stage: StageName, now: Micros): void {
    this.#settle(now);
    for (const open of this.#open) {
      for (const loss of open.onNode.get(node) ?? []) {
        if (loss.nodes.has(node)) loss.reached[stage] ??= now - open.atUs;
      }
    }
  }

  /**
   * Repaired failures whose consequences would have shown by now: a leader that is still the same was not lost, a pod
   * that is still Ready never missed anything.
   */
  #settle(now: Micros): void {
    const nodeMonitorGracePeriodUs = this.#longestGraceUs;
    for (;;) {
      const first = this.#aftermath[0];
      if (first === undefined || (first.endedUs ?? 0) + nodeMonitorGracePeriodUs + AFTERMATH_US > now) return;
      this.#aftermath.shift();
      first.settled = true;
      first.lostLeaders.clear();
      for (const loss of first.workloads.values()) {
        for (const pod of [...loss.lost.values()]) {
          if (pod.ready) loss.comeBack(pod, undefined, undefined);
        }
      }
    }
  }
}

function putBehind(behind: Map<number, Set<WorkloadLoss>>, pod: PodRecord, loss: WorkloadLoss): void {
  for (const service of pod.services) {
    const losses = behind.get(service);
    if (losses === undefined) behind.set(service, new Set([loss]));
    else losses.add(loss);
  }
}

function isAmong(id: number, ascending: readonly number[]): boolean {
  let low = 0;
  let high = ascending.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((ascending[middle] as number) < id) low = middle + 1;
    else high = middle;
  }
  return ascending[low] === id;
}

/** Nothing more can be reached: all that was lost is back or replaced. */
function isClosed({ settled, workloads }: Occurrence): boolean {
  if (!settled) return false;
  for (const loss of workloads.values()) if (!loss.isWhole) return false;
  return true;
}

/** When it was repaired, in µs after the fault. */
function repairedAfter({ atUs, endedUs }: Occurrence): Micros | undefined {
  return endedUs === null ? undefined : endedUs - atUs;
}

/** The way to a control plane that acts: where only the repair brought its leaders back, that is a part of it. */
function leadersBack(open: Occurrence): Milestone<"repaired" | "controlPlane">[] {
  const { etcdLeader, kcmLeader } = open.leaders;
  const ownUs = Math.max(etcdLeader ?? 0, kcmLeader ?? 0);
  const repairedUs = repairedAfter(open) ?? Number.POSITIVE_INFINITY;
  return [
    ...(repairedUs <= ownUs ? [{ stage: "repaired", atUs: repairedUs } as const] : []),
    ...[ownUs, ...open.returnsUs].map((atUs) => ({ stage: "controlPlane", atUs }) as const),
  ];
}
