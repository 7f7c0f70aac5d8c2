/** Follows each rollout as it happens: which pods it has replaced, and what its controller waits for. */
import type { ConditionRow } from "../../base/metrics/conditions.ts";
import {
  followWaits,
  lostNodesOf,
  type RolloutWait,
  type Wait,
  type Waiter,
} from "../../base/metrics/wait-reasons.ts";
import type { Micros } from "../../base/units/time.ts";
import { isActive } from "../controllers/pods.ts";
import type { RolloutRecord, SyncResult, SyncWait } from "../controllers/sync-result.ts";
import type { PodTransition } from "../observer.ts";
import type { PodRecord } from "../store/records.ts";
import type { ClusterStore } from "../store/store.ts";
import type { PodWaits } from "./pod-waits.ts";
import type { WaitLog } from "./wait-log.ts";
import { formatNames, REPORT_MIN_US } from "./waiting-owners.ts";

const WAITS_ON: Readonly<Record<RolloutWait["waitsFor"], Waiter["part"] | undefined>> = {
  api: undefined,
  controller: undefined,
  resume: undefined,
  deletion: undefined,
  minReadySeconds: undefined,
  creation: "creation",
  backOff: "pods",
  newPods: "pods",
  unreadyPods: "pods",
  oldPods: "termination",
};

interface Rollout {
  readonly record: RolloutRecord;
  readonly fromUs: Micros;
  readonly oldRevision: number;
  readonly oldCount: number;
  /** The old pods that have neither ended nor been deleted. */
  readonly remaining: Set<PodRecord>;
  /** The new pods that have been Ready. */
  readonly updated: Set<PodRecord>;
  /** It is undefined until the API has accepted the change. */
  revision?: number;
  /** When one of the two sets last changed. */
  progressUs: Micros;
  /** The longest period without progress that has ended. */
  longest: { readonly progressUs: Micros; readonly resumedUs: Micros };
  isFinished: boolean;
}

export class RolloutTracker {
  /** By their index in the model. */
  readonly #all: Rollout[] = [];
  /** By workload. */
  readonly #latest = new Map<string, Rollout>();
  /** The revision that each workload's controller last called complete. */
  readonly #completed = new Map<string, number>();
  readonly #store: ClusterStore;
  readonly #log: WaitLog;
  readonly #pods: PodWaits;

  constructor(store: ClusterStore, log: WaitLog, pods: PodWaits) {
    this.#store = store;
    this.#log = log;
    this.#pods = pods;
  }

  requested(index: number, record: RolloutRecord, now: Micros): void {
    const owners = "pods" in record ? [record] : record.replicaSets.map((id) => this.#store.replicaSet(id));
    const pods = owners.flatMap((owner) => [...owner.pods]);
    // A StatefulSet does not update the pods with an ordinal below its partition.
    const partition = "partition" in record ? (record.partition ?? 0) : Number.NEGATIVE_INFINITY;
    const old = pods.filter(({ endedUs, ordinal }) => endedUs < 0 && ordinal >= partition);
    const rollout: Rollout = {
      record,
      fromUs: now,
      oldRevision: record.revision,
      oldCount: old.length,
      remaining: new Set(old.filter(isActive)),
      updated: new Set(),
      progressUs: now,
      longest: { progressUs: now, resumedUs: now },
      isFinished: false,
    };
    this.#all[index] = rollout;
    this.#latest.set(record.workload, rollout);
    this.#completed.delete(record.workload);
    this.#pods.watch(record.workload, pods, now);
    this.#report(record, { waitsFor: "api" }, now);
  }

  workloadChanged(workload: string, now: Micros): void {
    const rollout = this.#latest.get(workload);
    if (rollout === undefined) return;
    if (rollout.record.revision > (rollout.revision ?? rollout.oldRevision)) {
      rollout.revision = rollout.record.revision;
      this.#report(rollout.record, { waitsFor: "controller" }, now);
    }
    rollout.isFinished ||= hasReplacedAll(rollout);
  }

  synced(record: RolloutRecord, result: SyncResult, now: Micros): void {
    const { workload, revision } = record;
    const rollout = this.#latest.get(workload);
    // The first revision is no rollout. A snapshot can have a later one that is under way.
    const hasBegun = rollout === undefined ? revision > 1 : rollout.revision !== undefined;
    if (!hasBegun || this.#completed.get(workload) === revision) return;
    if (result !== "complete") {
      this.#completed.delete(workload);
      this.#report(record, result === "progress" ? { waitsFor: "controller" } : result, now);
      return;
    }
    this.#completed.set(workload, revision);
    this.#log.report(`rollout/${workload}`, undefined, now);
    if (rollout?.revision === revision) rollout.isFinished = true;
  }

  podChanged(transition: PodTransition, pod: PodRecord, now: Micros): void {
    const rollout = this.#latest.get(pod.workload);
    if (rollout === undefined || rollout.isFinished) return;
    const { remaining, updated, progressUs, longest } = rollout;
    if (transition === "ready" && pod.revision === rollout.revision && !updated.has(pod)) updated.add(pod);
    else if (isLive(pod) || !remaining.delete(pod)) return;
    if (now - progressUs > longest.resumedUs - longest.progressUs)
      rollout.longest = { progressUs, resumedUs: now };
    rollout.progressUs = now;
    rollout.isFinished = hasReplacedAll(rollout);
  }

  /** A rollout that a later one has superseded, or that had no pods to update, gets no row. */
  rows(waits: readonly Wait[], endUs: Micros): ConditionRow[] {
    return this.#all.flatMap((rollout) => {
      const { record, oldCount, updated, isFinished } = rollout;
      if (oldCount === 0) return [];
      if (isFinished) return updated.size === 0 ? [] : finishedRow(rollout, waits);
      const isLatest = this.#latest.get(record.workload) === rollout;
      return isLatest && wantedBy(rollout) > 0 ? unfinishedRow(rollout, waits, endUs) : [];
    });
  }

  #report({ workload: of }: RolloutRecord, { revision, ...wait }: SyncWait, now: Micros): void {
    const part = WAITS_ON[wait.waitsFor];
    const link = part && { waitsOn: { of, part, ...(revision !== undefined && { revision }) } };
    const fact = { who: { of, part: "rollout" }, reason: { kind: "rollout", ...wait }, ...link } as const;
    this.#log.report(`rollout/${of}`, fact, now);
  }
}

/** Adds the waits to the row of a missed progress deadline: those halfway to it, unless the rollout never resumed. */
export function withDeadlineWaits(row: ConditionRow, waits: readonly Wait[], endUs: Micros): ConditionRow {
  if (row.condition !== "rollOutFailed") return row;
  const middleUs = row.fromUs - Math.floor((row.facts?.durationUs ?? 0) / 2);
  const stall = stallAt(waits, row.of, row.untilUs === null ? endUs : middleUs);
  return { ...row, facts: { ...row.facts, stall } };
}

function stallAt(waits: readonly Wait[], of: string, atUs: Micros) {
  return { atUs, waits: followWaits(waits, { of, part: "rollout" }, atUs) };
}

function isLive(pod: PodRecord): boolean {
  return isActive(pod) && !pod.removed;
}

/** Not every old pod gets a successor: the workload can shrink, and a snapshot can have broken pods on top of its replicas. */
function wantedBy({ record, oldCount }: Rollout): number {
  return "replicas" in record ? Math.min(oldCount, record.replicas) : oldCount;
}

function hasReplacedAll(rollout: Rollout): boolean {
  return rollout.remaining.size === 0 && rollout.updated.size >= wantedBy(rollout);
}

function rowOf({ record: { workload: of }, oldCount: amount, fromUs }: Rollout): ConditionRow {
  return { of, condition: "rollOut", cause: null, amount, unit: "pods", fromUs, untilUs: null, detail: "" };
}

function finishedRow(rollout: Rollout, waits: readonly Wait[]): ConditionRow {
  const row = { ...rowOf(rollout), untilUs: rollout.progressUs };
  const { progressUs, resumedUs } = rollout.longest;
  if (resumedUs - progressUs < REPORT_MIN_US) return row;
  // Every stall ends with the ordinary start of a pod. A wait that took most of the stall includes its middle.
  const stall = stallAt(waits, row.of, Math.floor((progressUs + resumedUs) / 2));
  return { ...row, facts: { rollout: rollout.longest, stall } };
}

function unfinishedRow(rollout: Rollout, waits: readonly Wait[], endUs: Micros): ConditionRow {
  const { record, revision = 0, oldCount, updated, progressUs } = rollout;
  const amount = [...updated].filter((pod) => isLive(pod) && pod.ready).length;
  // An old pod that is being replaced counts together with its replacement.
  const total = Math.min(oldCount, Math.max(amount, wantedBy(rollout)));
  const row = { ...rowOf(rollout), amount, detail: `${amount} of ${total}`, facts: { total } };
  if (record.revision < revision) return { ...row, cause: "undone" };
  if ("paused" in record && record.paused) return { ...row, cause: "paused" };
  const stall = stallAt(waits, row.of, endUs);
  const facts = { total, rollout: { progressUs }, stall };
  const nodes = formatNames(lostNodesOf(stall.waits));
  if (stall.waits[1]?.reason.kind !== "lostNode") return { ...row, cause: "underWay", facts };
  return { ...row, cause: "lostPods", detail: `${row.detail}; ${nodes}`, facts: { ...facts, nodes } };
}
