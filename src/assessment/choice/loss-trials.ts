/**
 * What happens under a policy if another centre or node fails than the one that the scenario names. These are the results
 * of assessment/challenge/other-losses.ts, which weakness.ts compares. They are plain data, which a shard stores.
 */
import type { Harm } from "../../experiments/statistics/worse-harm.ts";
import type { Survival } from "../../outages/survivals.ts";
import type { FailureOutcome } from "../../outages/types.ts";

export interface TriedPolicy {
  /** In a study, this is the name of a variant. */
  readonly policy: string;
  readonly trials: readonly LossTrial[];
  /** Why the trials did not finish. */
  readonly error?: string;
}

/** One kind of loss, such as that of a centre, in each place where it can occur. */
export interface LossTrial {
  readonly survival: Survival;
  /** False for a milder failure, which does not show that a policy survives a loss. */
  readonly isLoss: boolean;
  /** A workload without traffic has no RTO, but it is down all the same if it loses every pod. */
  readonly lostPods?: readonly LostPods[];
  /** The losses that the scenario does not have, on the placements of its own seeds. */
  readonly others: readonly FailureOutcome[];
  /** The losses that the scenario has, on those placements too. */
  readonly originals: readonly FailureOutcome[];
  /** All losses, also on the worst placements of a new cluster that the search found. */
  readonly searched: readonly FailureOutcome[];
}

export interface LostPods extends Harm {
  /** Whether the workload loses every pod. */
  readonly isAll: boolean;
}

/** Returns the outcomes of the losses that the scenario does not have. */
export function otherOutcomes(tried: TriedPolicy | undefined): FailureOutcome[] {
  return tried?.trials.flatMap(({ others }) => others) ?? [];
}
