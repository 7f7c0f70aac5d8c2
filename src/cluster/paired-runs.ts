/**
 * Simulates a run again with one change and the same random numbers. The two runs are identical until the change takes
 * effect, so their difference shows what a failure or a runbook did.
 *
 * From then on, their short delays differ as those of two seeds do, because such random numbers depend on the time.
 */
import type { CauseRow } from "../base/metrics/causes.ts";
import type { Micros } from "../base/units/time.ts";
import type { Model } from "./model/model.ts";
import type { SuccessHistory } from "./requests/success-history.ts";
import type { Simulated } from "./simulate.ts";

/** It replaces these fields of the run's own model, which has only one of the failures with `separateRuns`. */
export type RunChange = Partial<Pick<Model, "failures" | "actors" | "reseededUs">>;

/** What the users saw in a run. */
export interface UserRecord {
  /** By `service/NAMESPACE/NAME`, or by the name of a store outside the cluster. */
  readonly histories: ReadonlyMap<string, SuccessHistory>;
  readonly causes: readonly CauseRow[];
}

export interface PairedRuns {
  /** Returns the changed run, which has ended at `untilUs`. Read either its `results` or its `recorder.users`, once. */
  simulate(change: RunChange, untilUs: Micros): Simulated;
  /** The run may last beyond `untilUs`, so that others can share it. */
  withoutFailures(untilUs: Micros, change: RunChange): UserRecord;
  /** Set if the run was at rest until its first failure, at this time (rest.ts). */
  readonly atRestUntilUs?: Micros | undefined;
  /** Whether no run may be skipped or shared. */
  readonly isReference: boolean;
}
