/**
 * The interface through which components report what happens, for the results, the digest and the event log.
 * The observer is notified at the true time of each change and never influences the simulation.
 */
import type { ConditionRow } from "../base/metrics/conditions.js";
import type { Micros } from "../base/units/time.js";
import type { PathChange } from "./entry-points/path-change.js";
import type { FailureTarget } from "./model.js";
import type { PodRecord } from "./store/records.js";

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

export interface Observer {
  pod(transition: PodTransition, pod: PodRecord): void;
  /**
   * `holder` is an etcd member id or a centre, or -1 if there is no leader. `term` is the Raft term or the
   * number of leaders so far.
   */
  leader(of: LeaderOf, holder: number, term: number): void;
  /** The proxies of a centre now send the service's requests to these pods. */
  proxies(service: number, centre: number, pods: readonly number[]): void;
  /**
   * An entry point has changed its routing. `description` is its new state for the event log, or "" if there
   * is nothing new to log.
   */
  entryPoint(name: string, description: string, path: PathChange): void;
  /** An operator or runbook begins a step. */
  actor(name: string, step: string): void;
  /**
   * Reports an abnormal condition, or its end if `fact` is undefined. `key` identifies the condition across
   * calls.
   */
  condition(key: string, fact: ConditionFact | undefined): void;
  /**
   * `targets` are the resolved targets of this occurrence. `repairDueUs` is undefined if the failure is never
   * repaired.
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
  /** The set of voting etcd members has changed. */
  voters(members: readonly number[]): void;
  /** A control plane process, such as `etcd/m1` or `kube-apiserver/production`, has exited or started. */
  process(name: string, action: "exit" | "start"): void;
  /** The scheduler begins a scheduling attempt. */
  attempt(pod: PodRecord): void;
  /** A scheduling attempt failed. `filterMessage` is `message` without what the PostFilter plugins added. */
  unschedulable(pod: PodRecord, message: string, filterMessage?: string): void;
}
