/** What an outcome must achieve. Commands differ only in this, and not in how they judge. */
import type { Objective } from "../../scenario/objectives.js";
import type { TrialFacts } from "../trial-facts.js";

export interface Requirements {
  /** Those for all failures. An outcome has the verdicts of those that apply to its own. */
  readonly objectives: readonly Objective[];
  /** Set if the objectives were generated. Meeting those is no pass. */
  readonly areAssumed?: boolean;
}

/** Returns what a scenario file requires. */
export function requirementsOf(
  objectives: readonly Objective[],
  _facts: TrialFacts,
  areAssumed = false,
): Requirements {
  return { objectives: [...new Set(objectives)], areAssumed };
}

export function requiresAnything({ objectives, areAssumed }: Requirements): boolean {
  return objectives.length > 0 && areAssumed !== true;
}
