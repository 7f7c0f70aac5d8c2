/** What a run observed about a bad state, as data for the diagnosis. */
import type { Micros } from "../units/time.ts";
import type { CommitFacts, Eviction, Shortage } from "./cause-facts.ts";
import type { CauseKindName } from "./cause-kinds.ts";

/** Why containers restarted, why pods were evicted, or why they are not Ready. */
export interface PodProblem {
  readonly kind: CauseKindName;
  readonly detail?: string | undefined;
  readonly shortage?: Shortage | undefined;
  readonly eviction?: Eviction | undefined;
}

/** The owner whose pods request much of what a Pending pod lacks, on the nodes that this pod may use. */
export interface CapacityHolder {
  readonly of: string;
  readonly resource: string;
  /** Its part of all requests for the resource on those nodes. */
  readonly fraction: number;
  /** Set if no Service selects its pods, so that no request needs them. */
  readonly hasNoService?: true;
  /** Set for a CronJob whose Jobs overlap: the number that were running. */
  readonly jobs?: number;
}

/** A period in which a rollout made no progress: the last of an unfinished one, or the longest of a finished one. */
export interface RolloutGap {
  /** When a new pod last became Ready or an old one was deleted, or else when the rollout started. */
  readonly progressUs: Micros;
  readonly resumedUs?: Micros;
}

/** A latency objective, in the terms of the simulation. `of` may contain `*`. */
export interface LatencyBound {
  readonly metric: string;
  readonly of: string;
  readonly atMostUs: Micros;
}

/** What most of the slow requests spent their time on. `of` is the workload or Service at which they did so. */
export type Slowness = { readonly of: string } & (
  | { readonly by: "work"; readonly workUs: Micros }
  | { readonly by: "cpuLimit"; readonly limitCores: number; readonly nodeCores: number }
  /** `neighbour` is the other workload that used the most CPU there, if the pod had to share it. */
  | { readonly by: "nodeCpu"; readonly neighbour: string | undefined }
  | { readonly by: "concurrency"; readonly concurrency: number }
  | { readonly by: "lookup" | "silence" | "network" | "stalledCommit" }
  /** The way between two centres: that of users to their entry, or of a proxy to a pod. */
  | { readonly by: "usersLink" | "podLink"; readonly from: string; readonly to: string }
  | ({ readonly by: "commit" } & CommitFacts)
);
