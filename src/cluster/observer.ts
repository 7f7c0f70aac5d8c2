/**
 * The interface through which components report what happens, for the results, the event log and the digest
 * (a hash of the run). The observer is notified when each change actually happens, without any watch delay,
 * and never influences the simulation.
 */

import type { FailureTarget } from "../base/failures/targets.ts";
import type { Eviction, Shortage } from "../base/metrics/cause-facts.ts";
import type { CauseKindName, ImageWait } from "../base/metrics/cause-kinds.ts";
import type { ConditionRow } from "../base/metrics/conditions.ts";
import type { PendingReasons } from "../base/metrics/pending-reasons.ts";
import type { WaitReason } from "../base/metrics/wait-reasons.ts";
import type { Micros } from "../base/units/time.ts";
import type { RolloutRecord, SyncResult } from "./controllers/sync-result.ts";
import type { PathChange } from "./entry-points/path-change.ts";
import type { PodRecord } from "./store/records.ts";
import type { NewPod } from "./store/writes.ts";

/** A pod's observable transitions. */
export type PodTransition =
  | "created"
  | "bound"
  | "ready"
  | "notReady"
  | "deleting"
  | "removed"
  | "succeeded"
  | "failed"
  | "started"
  | "stopped";

export type LeaderOf = "etcd" | "kube-controller-manager" | "kube-scheduler";

export type ConditionFact = Omit<ConditionRow, "fromUs" | "untilUs">;

/** The reports of one of several clusters that the results of all clusters need. */
export type SharedObserver = Pick<
  Observer,
  "pod" | "unschedulable" | "machineDown" | "proxies" | "leader" | "restoring" | "actor"
>;

export interface Observer {
  pod(transition: PodTransition, pod: PodRecord): void;
  /**
   * Reports why a pod is about to stop serving. Requests that fail for want of this pod are blamed on that
   * cause until the pod, or its replacement, is Ready.
   */
  podFailed(pod: PodRecord, cause: CauseKindName, detail?: string, shortage?: Shortage): void;
  /** A kubelet has found a resource of its node below the eviction threshold. */
  nodeShortage(node: number, shortage: Shortage): void;
  /** A pod waits long for images that its node can get, or no longer does. */
  waitsForImages(pod: PodRecord, wait: ImageWait | undefined): void;
  /** The descheduler or the scheduler is about to remove a pod, and reports the rule that it follows. */
  evicting(pod: PodRecord, eviction: Eviction): void;
  /**
   * Reports a change of leader. `holder` is the member id for etcd and the centre for other components, or -1
   * if there is no leader. `term` is the Raft term for etcd, and otherwise the number of leaders so far. Only a set
   * is told the `cluster`.
   */
  leader(of: LeaderOf, holder: number, term: number, cluster?: number): void;
  /** An application has a new primary or leader, or has none if `pod` is undefined. */
  primary(application: string, pod: PodRecord | undefined): void;
  /** The application behind these Services has completed a failover. */
  failedOver(services: readonly number[]): void;
  /** The proxies of a centre now send the service's requests to these pods. */
  proxies(service: number, centre: number, pods: readonly number[]): void;
  /**
   * An entry point has changed its routing. `description` is its new state for the event log, or "" if there
   * is nothing new to log.
   */
  entryPoint(name: string, description: string, path: PathChange): void;
  /** The traffic between two centres now passes through the centres `via`, or over their own link if it is undefined. */
  route(link: string, via: string | undefined): void;
  /** Interrupted connections between two centres have resumed on a route that has worked since `routedUs`. */
  connectionsResumed(routedUs: Micros, isDetour: boolean): void;
  /** An operator or runbook begins a step. */
  actor(name: string, step: string): void;
  /** A step has ended without changing anything. The digest leaves this out. */
  stepNotNeeded(actor: string, step: string): void;
  /**
   * Reports an abnormal condition, or its end if `fact` is undefined. `key` identifies the condition across
   * calls.
   */
  condition(key: string, fact: ConditionFact | undefined): void;
  /** Admission has refused to create the pod. */
  podRefused(pod: NewPod, reason: WaitReason): void;
  /** The change of the model's rollout with this index is about to be sent to the API for the first time. */
  rolloutRequested(index: number, workload: RolloutRecord): void;
  /** A controller has decided what to do in one sync of a workload. */
  synced(workload: RolloutRecord, result: SyncResult): void;
  /** A kubelet delays the restart of the pod's containers (CrashLoopBackOff). */
  backOff(pod: PodRecord): void;
  /**
   * Reports that a failure begins or ends. `targets` are the concrete targets that were chosen for this
   * occurrence. `repairDueUs` is undefined if the failure is never repaired.
   */
  failure(
    action: "begin" | "end",
    failure: number,
    occurrence: number,
    targets: readonly FailureTarget[],
    repairDueUs?: Micros,
  ): void;
  /** Called with true before an etcd restore rolls back the API objects, and with false afterwards. */
  restoring(isInProgress: boolean): void;
  /** An operator has powered a node off for maintenance, or the maintenance has ended. */
  maintenance(node: number, isOff: boolean): void;
  /** A node has lost power, or has finished booting. */
  machineDown(node: number, isDown: boolean): void;
  /** The set of voting etcd members has changed. */
  voters(members: readonly number[]): void;
  /** A control plane process, such as `etcd/m1` or `kube-apiserver/production`, has exited or started. */
  process(name: string, action: "exit" | "start"): void;
  /** The scheduler begins a scheduling attempt. */
  attempt(pod: PodRecord): void;
  /**
   * A scheduling attempt failed. `filterMessage` is the part of `message` that comes from the Filter plugins,
   * without the text about preemption that the PostFilter plugins append.
   */
  unschedulable(pod: PodRecord, message: string, reasons: PendingReasons, filterMessage?: string): void;
}
