/** A state in which a failure can find a cluster. assessment/states/table.ts says when a scenario reaches each. */

import type { Micros } from "../units/time.ts";

export type StateName = (typeof STATE_NAMES)[number];
export const STATE_NAMES = ["peak", "lowestScale", "beforeScaleUp", "minReplicas", "cronJobs"] as const;

/** It is plain data, which shards store and `--json` prints. */
export interface ClusterState {
  readonly name: StateName;
  /** The time of the stated traffic that it holds. It is absent if the traffic is constant. */
  readonly atUs?: Micros;
  /** The value of `spec.startsAt` with which the CronJobs have the same time as that traffic. `jobs` has its own. */
  readonly startsAt?: string;
  /** Set if its runs start at another date and time than the scenario's, to meet the Jobs of CronJobs. */
  readonly jobs?: StateJobs;
  /** The workloads that start with other replicas than the scenario gives them. */
  readonly replicas: readonly StateReplicas[];
  /** The workloads that an autoscaler has reduced on the way to the state, with the most replicas that they had. */
  readonly scaledFrom?: readonly ScaleDown[];
}

export interface StateJobs {
  /** The value of `spec.startsAt`. */
  readonly startsAt: string;
  /** The CronJobs for which the time was chosen, the largest first. */
  readonly of: readonly string[];
}

/** Tells the states of one scenario apart. */
export function stateKey(state: ClusterState | undefined): string {
  return [state?.name, state?.atUs, state?.jobs?.startsAt].join();
}

/** The state in which a run of the challenge started. */
export interface RunState extends ClusterState {
  /** Set if no placement was chosen in it. */
  readonly isOwnRun?: true;
}

export interface StateReplicas {
  readonly of: string;
  /** Set if the scenario has several clusters. */
  readonly cluster?: string;
  readonly count: number;
}

export interface ScaleDown extends StateReplicas {
  /** The most pods that the autoscaler removes at once. */
  readonly stepMax: number;
}
