/** Who watches a run: results, the digest, the event log. Told at the moment of truth; never part of the model. */
import type { ConditionRow } from "../base/metrics/conditions.js";
import type { Micros } from "../base/units/time.js";
import type { EntryWay } from "./entry-points/entry-way.js";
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
  /** `holder`: member id or centre; -1: nobody leads. `term`: Raft's term or the number of leaders so far. */
  leader(of: LeaderOf, holder: number, term: number): void;
  /** The proxies of a centre now send to these pods. */
  proxies(service: number, centre: number, pods: readonly number[]): void;
  /** A front door sends users another way now; `words`: what it believes, or "" where that is known. */
  door(name: string, words: string, way: EntryWay): void;
  /** A person or runbook begins a step. */
  actor(name: string, step: string): void;
  /** Something is not as it should be, or (undefined) no more; `key` tells it from others of its kind. */
  condition(key: string, fact: ConditionFact | undefined): void;
  /** `targets`: what it strikes this time. `repairDueUs`: when its repair is due; undefined: never. */
  failure(
    action: "begin" | "end",
    failure: number,
    occurrence: number,
    targets: readonly FailureTarget[],
    repairDueUs?: Micros,
  ): void;
  /** The API's objects begin to go back to an earlier state, or have done so. */
  goingBack(isUnderWay: boolean): void;
  /** People have switched the node off, or it is back from that. */
  maintenance(node: number, isOff: boolean): void;
  /** Other members of etcd have a vote than before. */
  voters(members: readonly number[]): void;
  /** Whether a process of the control plane runs: `etcd/m1`, `kube-apiserver/production`. */
  process(name: string, action: "exit" | "start"): void;
  /** A scheduler begins to look for a node. */
  attempt(pod: PodRecord): void;
  /** A scheduling attempt failed. `filterMessage` is `message` without what the PostFilter plugins added. */
  unschedulable(pod: PodRecord, message: string, filterMessage?: string): void;
}
