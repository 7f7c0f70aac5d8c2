/** What an outcome must achieve. Commands differ only in this, and not in how they judge. */

import type { RequiredRecovery, TrialFacts } from "../../outages/trial-facts.js";
import type { Objective } from "../../scenario/objectives.js";

export interface Requirements {
  /** Those for all failures. An outcome has the verdicts of those that apply to its own. */
  readonly objectives: readonly Objective[];
  /** Set if the objectives were generated. Meeting those is no pass. */
  readonly areAssumed?: boolean;
  readonly recovery?: RequiredRecovery | undefined;
}

/** Returns what a scenario file requires. */
export function requirementsOf(
  objectives: readonly Objective[],
  { recovery }: Pick<TrialFacts, "recovery">,
  areAssumed = false,
): Requirements {
  return { objectives: [...new Set(objectives)], areAssumed, ...(recovery && { recovery }) };
}

export function requiresAnything({ objectives, areAssumed, recovery }: Requirements): boolean {
  return (objectives.length > 0 && areAssumed !== true) || recovery !== undefined;
}
