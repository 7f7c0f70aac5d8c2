/** Assesses the part of a solution that a user has chosen. It gets the trials with which the search has confirmed the whole. */

import type { AssessedScenario } from "../../assessment/assessed-scenario.ts";
import type { ChallengeRecord } from "../../assessment/challenge/challenge.ts";
import { ScenarioTrials } from "../../assessment/fixes/scenario-trials.ts";
import { ALL_OWN_RUNS, type FixTrial, FULL_ASSESSMENT, TrialLog } from "../../assessment/fixes/trials.ts";
import type { BlockedOperation } from "../../base/operations.ts";
import type { FollowUpOptions } from "../../experiments/execution/kind.ts";
import { monthlyRise } from "../../remedies/improvements/cost.ts";
import type { Solution } from "../../remedies/improvements/types.ts";
import { chosenChanges, type ListedChanges, wholePatchOf } from "./listed-changes.ts";
import { outcomeOf } from "./solution.ts";

export type ChosenFixes =
  | ({ readonly kind: "assessed"; readonly patch: string } & Pick<
      Solution,
      "label" | "isConfirmed" | "price" | "remaining"
    >)
  /** They would do harm without a failure, as a replica without its node can. */
  | { readonly kind: "blocking"; readonly blocks: BlockedOperation }
  /** They cannot be written or simulated without another change. */
  | { readonly kind: "incomplete" };

/** `indices` refer to the changes of the solution. The result is that of the patch, without any work by hand. */
export type ChooseFixes = (indices: readonly number[], options: FollowUpOptions) => Promise<ChosenFixes>;

export function fixChooser(
  subject: AssessedScenario,
  assessment: ChallengeRecord | undefined,
  listed: ListedChanges,
): ChooseFixes {
  return async (indices, options) => {
    const chosen = chosenChanges(listed, indices);
    const patch = chosen && (await wholePatchOf(chosen));
    if (chosen === undefined || patch === undefined) return { kind: "incomplete" };
    const trials = new ScenarioTrials(subject, assessment, options);
    const log = new TrialLog((candidate, scope) => trials.evaluate(candidate, scope, "pass"));
    // A flaw without a reason is a blocked operation or an invalid scenario. A miss does not end the assessment.
    const harmsIn = ({ evidence }: FixTrial) => evidence.flaws.filter(({ reason }) => reason === undefined);
    const trial = await log.test(chosen, [ALL_OWN_RUNS, FULL_ASSESSMENT], harmsIn);
    const { results, flaws } = trial.evidence;
    const [blocks] = flaws.flatMap(({ blocked }) => blocked ?? []);
    if (blocks !== undefined) return { kind: "blocking", blocks };
    if (results === undefined) return { kind: "incomplete" };
    if (outcomeOf(trial, []).meetsObjectives) await log.test(chosen, [{ kind: "otherSeeds" }], harmsIn);
    const { label, isConfirmed, remaining } = outcomeOf(trial, log.trials);
    const price = monthlyRise(trials.before.model, results.model);
    return { kind: "assessed", patch: patch.patch, label, isConfirmed, price, remaining };
  };
}
