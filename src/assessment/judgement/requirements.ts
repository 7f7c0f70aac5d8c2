/** What an outcome must achieve. Commands differ only in this, and not in how they judge. */

import type { InternalService } from "../../base/service-roles.ts";
import type { RequiredRecovery, TrialFacts } from "../../outages/trial-facts.ts";
import type { Objective } from "../../scenario/objectives.ts";

export interface Requirements {
  /** All objectives, for whichever failures. An outcome has only the verdicts of those that apply to its failure. */
  readonly objectives: readonly Objective[];
  /** Set if the objectives were generated. They can be missed, but meeting them is no pass. */
  readonly areAssumed?: boolean;
  /** `spec.requirements`, if the scenario has it. */
  readonly recovery?: RequiredRecovery | undefined;
  /** Less is required of these, unless they have an objective (internal-services.ts). */
  readonly internalServices?: readonly InternalService[];
  readonly auxiliaryWorkers?: readonly string[];
}

/** The objectives on these metrics bound the outages of a Service. */
export const REQUEST_METRICS: readonly string[] = ["availability", "requestsLost", "rto"];

/** `objectives` may contain duplicates, as they do if they are taken from verdicts. */
export function requirementsOf(
  objectives: readonly Objective[],
  {
    recovery,
    internalServices,
    auxiliaryWorkers,
  }: Pick<TrialFacts, "recovery" | "internalServices" | "auxiliaryWorkers">,
  areAssumed = false,
): Requirements {
  return {
    objectives: [...new Set(objectives)],
    areAssumed,
    ...(recovery && { recovery }),
    ...(internalServices && { internalServices }),
    ...(auxiliaryWorkers && { auxiliaryWorkers }),
  };
}

/** Whether there is something that the user has asked for, and that can therefore pass. */
export function requiresAnything({ objectives, areAssumed, recovery }: Requirements): boolean {
  return (objectives.length > 0 && areAssumed !== true) || recovery !== undefined;
}
