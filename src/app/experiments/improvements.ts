/** Runs the search of `seatrial run --try-fixes` after the scenario's own runs, and describes what it has found. */

import type { AssessedScenario } from "../../assessment/assessed-scenario.js";
import type { ChallengeRecord } from "../../assessment/challenge/challenge.js";
import { comparedAs } from "../../assessment/fixes/alike-failures.js";
import { bestFirst, effectsBetween } from "../../assessment/fixes/effects.js";
import { missedIn } from "../../assessment/fixes/measured-values.js";
import { isMiss, lacksObjective } from "../../assessment/fixes/scenario-flaws.js";
import { ScenarioTrials } from "../../assessment/fixes/scenario-trials.js";
import { flawsOf, searchFixes } from "../../assessment/fixes/search.js";
import { harmKindOf } from "../../assessment/judgement/harm-kind.js";
import { judgeResults, requirementsIn } from "../../assessment/judgement/judge-scenario.js";
import { requiresAnything } from "../../assessment/judgement/requirements.js";
import type { VersionResults } from "../../assessment/version-results.js";
import type { FollowUpOptions } from "../../experiments/execution/kind.js";
import { keepingWorkers } from "../../experiments/runner/idle-workers.js";
import { ChangeSet, caveatsOf, questionsIn } from "../../remedies/fixes/change-set.js";
import { EditedFiles } from "../../remedies/fixes/files.js";
import { costOf } from "../../remedies/improvements/cost.js";
import type { Improvement, Improvements } from "../../remedies/improvements/types.js";
import { type FixFiles, fixFiles } from "../../remedies/patch/fix-files.js";
import { otherChanges, rejectedChanges, textsOf } from "./other-changes.js";
import { solutionOf, unsafeAlternativeOf, withSolvedRisks } from "./solution.js";

export interface TriedFixes {
  readonly improvements: Improvements;
  readonly assessed?: readonly ChallengeRecord[];
  readonly fixFiles?: FixFiles;
}

/** `subject` has the completed runs of the unchanged scenario. */
export async function tryFixes(
  subject: AssessedScenario,
  assessment: ChallengeRecord | undefined,
  options: FollowUpOptions,
): Promise<TriedFixes> {
  const trials = new ScenarioTrials(subject, assessment, options);
  const { before } = trials;
  const goal = hasWayToPass(before) ? "pass" : "gain";
  const original = new ChangeSet(new EditedFiles(subject.opened));
  const search = await keepingWorkers(() =>
    searchFixes(original, (candidate, scope) => trials.evaluate(candidate, scope, goal), goal),
  );
  const isStopped = search.stoppedBy === "interrupt";
  const { unsafeFixes = false } = subject.opened.options;
  const recommended = search.unsafe && unsafeFixes ? [search.unsafe] : search.chosen;
  // A PASS that was not confirmed must not be recommended.
  const chosen = (goal === "pass" && isStopped ? [] : recommended).flatMap((trial) => {
    const { results } = trial.evidence;
    return results ? { ...trial, improvement: improvementOf(trial.candidate, before, results) } : [];
  });
  const helpful =
    goal === "pass" ? chosen.filter(({ improvement }) => hasShownGain(improvement, before)) : ranked(chosen);
  const [solved] = goal === "pass" ? helpful : [];
  const unsolved = goal === "pass" ? flawsOf(solved?.candidate ?? original, search.trials) : [];
  const errors = search.trials.flatMap(({ candidate, evidence: { error } }) =>
    error === undefined ? [] : `"${textsOf(candidate).join(" + ")}" could not be simulated: ${error}`,
  );
  const blocking = search.untried.filter(({ flawKey }) => unsolved.some(({ key }) => key === flawKey));
  const files = solved && fixFiles(solved.candidate.files);
  const leftOut = unsafeFixes || isStopped ? undefined : search.unsafe;
  const rejected = rejectedChanges(search.trials, unsolved, solved?.candidate);
  const isExplained = leftOut !== undefined || rejected.length > 0;
  const improvements: Improvements = {
    ...(solved && files && { solution: solutionOf(solved, search.trials, before, files, isExplained) }),
    ...(leftOut && { unsafe: unsafeAlternativeOf(leftOut, search.trials) }),
    rejected,
    obstacles: [...new Set(blocking.map(({ obstacle }) => obstacle))],
    missed: missedIn(before),
    helpful: helpful.map(({ improvement }) => improvement),
    unhelpful: otherChanges(search, helpful, before, unsafeFixes || goal === "gain"),
    unfixed: isStopped ? [] : missedFailures(solved?.evidence.results ?? before),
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
    ...(files && { fixFiles: files }),
  };
}

/** The search compares each failure with itself, so its nearest changes may only have moved a miss to an alike failure. */
function hasShownGain({ missed, better }: Improvement, before: VersionResults): boolean {
  return missed === 0 || missed < missedIn(before) || better.length > 0;
}

/** Keeps the changes that make something better. Those that the manifests speak against come last. */
function ranked<Chosen extends { readonly improvement: Improvement }>(chosen: readonly Chosen[]): Chosen[] {
  const isUnsafe = ({ improvement }: Chosen): number => Number(improvement.objections !== undefined);
  return bestFirst(chosen.filter(({ improvement }) => improvement.better.length > 0)).toSorted(
    (a, b) => isUnsafe(a) - isUnsafe(b),
  );
}

/** No change settles a reason such as an untested failure, so the objectives then count as met. */
function hasWayToPass({ whole }: VersionResults): boolean {
  const { reasons } = judgeResults(whole);
  const hasHarm = reasons.some((one) => harmKindOf(one) !== undefined && !lacksObjective(one));
  return reasons.some(isMiss) || (hasHarm && requiresAnything(requirementsIn(whole)));
}

function improvementOf(candidate: ChangeSet, before: VersionResults, after: VersionResults): Improvement {
  const objections = questionsIn(candidate.shown()).flatMap(({ objection }) => objection ?? []);
  return {
    ...(objections.length > 0 && { objections }),
    changes: textsOf(candidate),
    edits: candidate.files.fieldEdits(),
    missed: missedIn(after),
    ...effectsBetween(before, after),
    cost: costOf(candidate, before.model, after.model),
    caveats: caveatsOf(candidate.shown()),
    recovery: after.table,
  };
}

function missedFailures(results: VersionResults): string[] {
  const missed = results.table.failures.filter(({ result }) => result === "missed");
  return [...new Set(missed.map(({ failure }) => comparedAs(failure, results)))];
}
