/** The interface of a measured etcd experiment: its measurements and the plan for simulating it. */
import type { Columns, Statistic } from "./statistic.js";

/**
 * A file that can be compared. `plan` is serialisable, because it is sent to worker threads. Its shape
 * depends on `kind`.
 */
export interface MeasuredCase<Plan = unknown> {
  /** Selects the function that simulates the case. */
  readonly kind: CaseKind;
  readonly plan: Plan;
  readonly statistics: readonly Statistic[];
  /** The number of trials that one run produces, which determines how many runs are needed. */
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
