/** Describes the changes with which a search for a PASS has ended, by the summary that `seatrial run` would give with them. */

import type { ChallengeRecord } from "../../assessment/challenge/challenge.ts";
import { verdictOfFix } from "../../assessment/fixes/recommendation.ts";
import { threatensObjective } from "../../assessment/fixes/scenario-flaws.ts";
import type { ScenarioEvidence } from "../../assessment/fixes/scenario-trials.ts";
import type { FixTrial } from "../../assessment/fixes/trials.ts";
import type { MeasuredWorkByHand } from "../../assessment/fixes/work-by-hand.ts";
import type { Reason } from "../../assessment/judgement/reasons.ts";
import { fails } from "../../assessment/label.ts";
import { areObjectivesAssumed, type ScenarioResults } from "../../assessment/scenario-results.ts";
import type { VersionResults } from "../../assessment/version-results.ts";
import { present } from "../../base/assert.ts";
import { nameText } from "../../base/words.ts";
import type { EditedFiles } from "../../remedies/fixes/files.ts";
import { renamed } from "../../remedies/fixes/renames.ts";
import { monthlyRise } from "../../remedies/improvements/cost.ts";
import { describedChanges } from "../../remedies/improvements/described-changes.ts";
import type { Improvements, Solution, UnsafeAlternative } from "../../remedies/improvements/types.ts";
import { type FixFiles, patchFields } from "../../remedies/patch/fix-files.ts";
import { mayWrite } from "../../remedies/safety.ts";
import { summaryOf } from "../../report/summary/summary.ts";

const ASSUMED_OBJECTIVES = "For a PASS, confirm the objectives: delete their entry in assumptions.";

/** `trials` are all those of the search. `isExplained` says that the result tells why the advice for what is left was not taken. */
export function solutionOf(
  trial: FixTrial<ScenarioEvidence>,
  trials: readonly FixTrial[],
  before: VersionResults,
  fixes: FixFiles,
  isExplained: boolean,
  workByHand?: MeasuredWorkByHand,
): Solution {
  const { files } = trial.candidate;
  const after = present(trial.evidence.results, "a solution was simulated");
  const { remaining, advice, reached, ...outcome } = outcomeOf(trial, trials);
  return {
    ...outcome,
    changes: describedChanges(trial.candidate.shown(), files),
    price: monthlyRise(before.model, after.model),
    currency: files.opened.parsed.scenario.spec.topology?.currency ?? "",
    reached,
    ...patchFields(fixes),
    ...(workByHand && workByHandFields(workByHand, files, fixes)),
    restatesLoad: fixes.restatesLoad,
    remaining: [...remaining, ...(advice === undefined || isExplained ? [] : [advice])],
  };
}

function workByHandFields(
  { changes, patched, patchAlone }: MeasuredWorkByHand,
  files: EditedFiles,
  fixes: FixFiles,
): Pick<Solution, "changes" | "byHand" | "patchAlone"> {
  const described = changes.flatMap(({ change, without, gain }) =>
    describedChanges([change], change.isWorkByHand ? files : patched.files).map((text) => ({
      ...text,
      ...(without && { without: { label: outcomeOf(without, []).label, ...(gain && { gain }) } }),
    })),
  );
  const edits = described.flatMap(({ isWorkByHand, edits }) => (isWorkByHand ? edits : []));
  const outcome = patchAlone && fixes.patch !== "" ? outcomeOf(patchAlone, []) : undefined;
  return {
    changes: described,
    byHand: [
      ...fixes.described,
      ...edits.map((edit) => ({ ...edit, isWorkByHand: true as const, reason: "it is work by hand" })),
    ],
    ...(outcome && { patchAlone: { label: outcome.label, reached: outcome.reached } }),
  };
}

export function unsafeAlternativeOf(
  trial: FixTrial<ScenarioEvidence>,
  trials: readonly FixTrial[],
): UnsafeAlternative {
  const { label, meetsObjectives, isConfirmed } = outcomeOf(trial, trials);
  const unsafe = trial.candidate.shown().filter(({ questions = [] }) => !mayWrite(questions, "patch"));
  return { label, meetsObjectives, isConfirmed, changes: describedChanges(unsafe, trial.candidate.files) };
}

export function outcomeOf(
  trial: FixTrial<ScenarioEvidence>,
  trials: readonly FixTrial[],
): Pick<Solution, "label" | "meetsObjectives" | "isConfirmed" | "reached" | "remaining"> & {
  advice: string | undefined;
} {
  const after = present(trial.evidence.results, "a solution was simulated");
  const { judgement, opening, explanation, objectives } = summaryOf(
    withoutFixesOfRisks(after.whole),
    () => "",
  );
  const { label, meetsObjectives, isConfirmed, passesWithOwnSeed, reasonWithOtherSeed } = verdictOfFix(
    trial,
    judgement,
    trials,
  );
  const asWritten = trial.candidate.files.renames.map(({ from, to }) => ({ from: to, to: from }));
  // A WARN needs both its sentences, because the first can have the condition of the second.
  const said = fails(judgement) ? [opening.sentences[0], explanation.cause[0]] : opening.sentences;
  const isOnlyAssumed = judgement.result === "none" && areObjectivesAssumed(after.whole);
  const left = isOnlyAssumed
    ? [ASSUMED_OBJECTIVES]
    : [...said, explanation.decides].filter((text) => text !== undefined);
  return {
    label,
    meetsObjectives,
    isConfirmed,
    reached: objectives.map(({ objective, label, reached }) => ({
      objective: renamed(objective, asWritten),
      label,
      value: reached,
    })),
    advice:
      passesWithOwnSeed || isOnlyAssumed || explanation.decides !== undefined
        ? undefined
        : explanation.remedy,
    remaining: [
      ...(reasonWithOtherSeed ? [otherSeedText(reasonWithOtherSeed)] : []),
      ...(passesWithOwnSeed ? [] : left),
    ],
  };
}

/** The change that a risk names first is no advice at the end of a search, which may have tried it in vain. */
function withoutFixesOfRisks(results: ScenarioResults): ScenarioResults {
  const { placements } = results;
  if (placements === undefined) return results;
  const risks = placements.risks.map((risk) => ({ ...risk, fix: null }));
  return { ...results, placements: { ...placements, risks } };
}

function otherSeedText(reason: Reason): string {
  const outcome = threatensObjective(reason) ? "misses an objective" : "gets a WARN";
  const under = reason.failure === undefined ? "" : ` under ${reason.failure}`;
  return `With another seed, ${nameText(reason.of)} ${outcome}${under}.`;
}

/** A solution that meets the objectives is the simulated fix of every risk. */
export function withSolvedRisks(
  assessment: ChallengeRecord,
  { solution, helpful: [best] }: Improvements,
): ChallengeRecord {
  if (!solution?.meetsObjectives || best === undefined) return assessment;
  const { changes, edits, caveats } = best;
  const risks = assessment.findings.risks.map((risk) => ({
    ...risk,
    fix: { changes, edits, caveats, simulated: true },
  }));
  return { ...assessment, findings: { ...assessment.findings, risks } };
}
