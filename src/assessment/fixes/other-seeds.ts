/** Decides whether the trials with other seeds have confirmed a set of changes. */

import type { Reason } from "../judgement/reasons.ts";
import { harmNameOf, threatensObjective } from "./scenario-flaws.ts";
import type { FixTrial } from "./trials.ts";

/**
 * Returns the reasons that only the trials with other seeds have, the misses first. `trials` are those of one candidate.
 *
 * The seed also decides where a pod runs, and so which failure hits it. A harm that the scenario's own seed has under any
 * failure is therefore not new.
 */
export function reasonsWithOtherSeeds(trials: readonly FixTrial[]): Reason[] {
  const hasOtherSeeds = ({ scope }: FixTrial): boolean => scope.kind === "otherSeeds";
  const withOwnSeed = trials.filter((trial) => !hasOtherSeeds(trial)).flatMap(reasonsIn);
  const isNew = (reason: Reason): boolean =>
    !withOwnSeed.some((known) => known.of === reason.of && harmNameOf(known) === harmNameOf(reason));
  return trials
    .filter(hasOtherSeeds)
    .flatMap(reasonsIn)
    .filter(isNew)
    .sort((a, b) => Number(threatensObjective(b)) - Number(threatensObjective(a)));
}

function reasonsIn({ evidence }: FixTrial): Reason[] {
  return evidence.flaws.flatMap(({ reason }) => reason ?? []);
}
