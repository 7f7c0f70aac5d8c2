/**
 * Runs the search of `seatrial run --try-fixes` after the scenario's own runs, and describes what it has found. Its goal, and
 * what is recommended, are decided in assessment/fixes/recommendation.ts.
 */

import type { AssessedScenario } from "../../assessment/assessed-scenario.ts";
import type { ChallengeRecord } from "../../assessment/challenge/challenge.ts";
import { unlessStopped } from "../../assessment/challenge/errors.ts";
import { comparedAs } from "../../assessment/fixes/alike-failures.ts";
import { improvementOf, textsOf } from "../../assessment/fixes/improvement.ts";
import { missedIn } from "../../assessment/fixes/measured-values.ts";
import { goalFor, recommend } from "../../assessment/fixes/recommendation.ts";
import { type ScenarioEvidence, ScenarioTrials } from "../../assessment/fixes/scenario-trials.ts";
import { searchFixes } from "../../assessment/fixes/search.ts";
import type { EvaluateFix } from "../../assessment/fixes/trials.ts";
import { measureWorkByHand } from "../../assessment/fixes/work-by-hand.ts";
import type { VersionResults } from "../../assessment/version-results.ts";
import type { FollowUpOptions } from "../../experiments/execution/kind.ts";
import { markedAsIncomplete } from "../../experiments/input/incomplete-copies.ts";
import { keepingWorkers } from "../../experiments/runner/idle-workers.ts";
import { ChangeSet } from "../../remedies/fixes/change-set.ts";
import { EditedFiles } from "../../remedies/fixes/files.ts";
import type { Improvements } from "../../remedies/improvements/types.ts";
import { type FixFiles, fixFiles } from "../../remedies/patch/fix-files.ts";
import { sourcePatchOf } from "../../repository/fixes/scenario-writer.ts";
import { type ChooseFixes, fixChooser } from "./chosen-fixes.ts";
import { listedChanges, withShares } from "./listed-changes.ts";
import { otherChanges, rejectedChanges } from "./other-changes.ts";
import { solutionOf, unsafeAlternativeOf, withSolvedRisks } from "./solution.ts";

export interface TriedFixes {
  readonly improvements: Improvements;
  readonly assessed?: readonly ChallengeRecord[];
  readonly fixFiles?: FixFiles;
  readonly chooseFixes?: ChooseFixes;
}

/** `subject` has the completed runs of the unchanged scenario. */
export async function tryFixes(
  subject: AssessedScenario,
  assessment: ChallengeRecord | undefined,
  options: FollowUpOptions,
): Promise<TriedFixes> {
  const trials = new ScenarioTrials(subject, assessment, options);
  const { before } = trials;
  const goal = goalFor(before);
  const original = new ChangeSet(new EditedFiles(subject.opened));
  const evaluate: EvaluateFix<ScenarioEvidence> = (candidate, scope) => {
    options.onFixTrial?.(textsOf(candidate), scope.kind !== "ownRuns");
    return trials.evaluate(candidate, scope, goal);
  };
  const { unsafeFixes: allowsUnsafe = false } = subject.opened.options;
  const request = { goal, original, before, allowsUnsafe };
  const { search, workByHand } = await keepingWorkers(async () => {
    const search = await searchFixes(original, evaluate, goal);
    const { solution } = recommend(search, request);
    if (!solution?.candidate.hasWorkByHand()) return { search };
    const workByHand = await unlessStopped(() =>
      measureWorkByHand(solution.candidate, search.trials, evaluate),
    );
    return { search: workByHand ? search : { ...search, stoppedBy: "interrupt" as const }, workByHand };
  });
  const { helpful, solution, unsolved, leftOut } = recommend(search, request);

  const errors = search.trials.flatMap(({ candidate, evidence: { error } }) =>
    error === undefined ? [] : `"${textsOf(candidate).join(" + ")}" could not be simulated: ${error}`,
  );
  const blocking = search.untried.filter(({ flawKey }) => unsolved.some(({ key }) => key === flawKey));
  const patched = workByHand?.patched ?? solution?.candidate;
  const files =
    solution && patched && fixFiles(solution.candidate.files, patched.files, await sourcePatchOf(patched));
  const rejected = rejectedChanges(search.trials, unsolved, solution?.candidate);
  const isExplained = leftOut !== undefined || rejected.length > 0;
  const listed = solution && patched && listedChanges(solution.candidate, patched);
  const described =
    solution && files && solutionOf(solution, search.trials, before, files, isExplained, workByHand);
  const improvements: Improvements = {
    ...(listed &&
      described && {
        solution: { ...described, changes: await withShares(described.changes, listed, before.model) },
      }),
    ...(leftOut && { unsafe: unsafeAlternativeOf(leftOut, search.trials) }),
    rejected,
    obstacles: [...new Set(blocking.map(({ obstacle }) => obstacle))],
    missed: missedIn(before),
    helpful: helpful.map(({ candidate, evidence: { results }, improvement }) =>
      workByHand && results ? improvementOf(candidate, before, results, workByHand.patched) : improvement,
    ),
    unhelpful: otherChanges(search, helpful, before, allowsUnsafe || goal === "gain"),
    unfixed: search.stoppedBy === "interrupt" ? [] : missedFailures(solution?.evidence.results ?? before),
    editedFields: [
      ...new Set(
        search.trials.flatMap(({ candidate }) =>
          candidate.files.fieldEdits().map(({ path }) => String(path.at(-1))),
        ),
      ),
    ],
    notTried: [...new Set([...search.untried.map(({ obstacle }) => obstacle), ...errors])],
    stoppedBy: search.stoppedBy,
  };
  return {
    improvements,
    ...(assessment && { assessed: [withSolvedRisks(assessment, improvements)] }),
    ...(files && { fixFiles: withoutFalsePass(files, improvements) }),
    ...(listed && { chooseFixes: fixChooser(subject, assessment, listed) }),
  };
}

/** The search has simulated the whole manifests. If they pass, a PASS of an incomplete copy is true as well. */
function withoutFalsePass(files: FixFiles, { solution }: Improvements): FixFiles {
  if (files.isExact || solution?.label === "PASS") return files;
  return { ...files, scenario: markedAsIncomplete(files.scenario) };
}

function missedFailures(results: VersionResults): string[] {
  const missed = results.table.failures.filter(({ result }) => result === "missed");
  return [...new Set(missed.map(({ failure }) => comparedAs(failure, results)))];
}
