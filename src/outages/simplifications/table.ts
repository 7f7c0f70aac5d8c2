/** The simplifications of the model that can turn a miss into a pass. */
import type { OutageRun } from "../recovery-time.js";
import type { TrialFacts } from "../trial-facts.js";
import type { MeasuredFailure } from "../types.js";

/** A simplification on which a run relied. */
export interface Reliance {
  /** The key of the table's row. */
  readonly name: string;
  readonly of: string;
  /** The metrics that it can flatter. */
  readonly metrics: readonly string[];
  /** The subjects whose metrics it can flatter. If it is absent, it can flatter those of any. */
  readonly subjects?: readonly string[];
  /** Continues "This assumes that", without a full stop. */
  readonly text: string;
  /** The field below `spec` that settles it. */
  readonly field: string;
}

/** `runs` are those of one policy under one failure. `measured` is undefined if nothing failed. */
export function reliancesIn(
  _runs: readonly OutageRun[],
  _measured: MeasuredFailure | undefined,
  _facts: TrialFacts,
): Reliance[] {
  return [];
}
