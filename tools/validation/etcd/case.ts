/**
 * Describes an experiment that was measured on a real etcd cluster: the measured values, and the plan for
 * simulating it.
 */
import type { Columns, Statistic } from "./statistic.ts";

/**
 * One recorded experiment that can be compared with the simulation. `plan` holds the inputs of the
 * simulation, and its type depends on `kind`. It must be serialisable, because it is sent to worker threads.
 */
export interface MeasuredCase<Plan = unknown> {
  /** Selects the function that simulates the case. */
  readonly kind: CaseKind;
  readonly plan: Plan;
  readonly statistics: readonly Statistic[];
  /**
   * The number of trials that one simulation run performs. It determines how many runs are needed for the
   * requested number of trials.
   */
  readonly trialsPerRun: number;
  /** A one-line description for the report. */
  readonly summary: string;
}

export type CaseKind =
  | "latency"
  | "leader-kill"
  | "leader-isolated"
  | "one-way"
  | "centre-loss"
  | "quorum-loss"
  | "slow-follower"
  | "catch-up"
  | "move-leader"
  | "flapping";

/** Simulates one run and returns the values of its trials by statistic. */
export type Simulator<Plan> = (plan: Plan, seed: string) => Columns;
