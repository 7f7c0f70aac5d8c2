/** Runs the search of `seatrial run --try-fixes` after the scenario's own runs, and describes what it has found. */

import type { AssessedScenario, Assessment } from "../../assessment/assess.js";
import { isMiss, lacksObjective } from "../../assessment/fixes/problems.js";
import { type ScenarioEvidence, ScenarioTrials } from "../../assessment/fixes/scenario-trials.js";
import { type FixSearchResult, searchFixes } from "../../assessment/fixes/search.js";
import type { FixTrial } from "../../assessment/fixes/trials.js";
import { present } from "../../base/assert.js";
import { groupedBy } from "../../base/units/lists.js";
import type { FollowUpOptions } from "../../experiments/execution/kind.js";
import { keepingWorkers } from "../../experiments/runner/idle-workers.js";
import { harmKindOf } from "../../outages/judgement/harm-kind.js";
import { requiresAnything } from "../../outages/judgement/requirements.js";
import { judgeResults, requirementsIn } from "../../outages/judgement/results.js";
import { ChangeSet, caveatsOf, changeText } from "../../remedies/fixes/change-set.js";
import { EditedFiles } from "../../remedies/fixes/files.js";
import { costOf } from "../../remedies/improvements/cost.js";
import {
  bestFirst,
  comparedAs,
  effectsBetween,
  missedIn,
  type VersionResults,
} from "../../remedies/improvements/effects.js";
import type { Improvement, Improvements, UnhelpfulChange } from "../../remedies/improvements/types.js";
import { type FixFiles, fixFiles } from "../../remedies/patch/fix-files.js";
import { solutionOf, withSolvedRisks } from "./solution.js";

export interface TriedFixes {
  readonly improvements: Improvements;
  readonly assessed?: readonly Assessment[];
  readonly fixFiles?: FixFiles;
}

/** `subject` has the completed runs of the unchanged scenario. */
export async function tryFixes(
  subject: AssessedScenario,
  assessment: Assessment | undefined,
  options: FollowUpOptions,
): Promise<TriedFixes> {
  const trials = new ScenarioTrials(subject, assessment, options);
  const { before } = trials;
  const goal = hasWayToPass(before) ? "pass" : "gain";
  const original = new ChangeSet(new EditedFiles(subject.opened));
  const search = await keepingWorkers(() =>
    searchFixes(original, (candidate, scope) => trials.evaluate(candidate, scope, goal === "gain"), goal),
  );
  // A PASS that was not confirmed must not be recommended.
  const isCutShort = goal === "pass" && search.stoppedBy === "interrupt";
  const chosen = (isCutShort ? [] : search.chosen).flatMap((trial) => {
    const { results } = trial.found;
    return results ? { ...trial, improvement: improvementOf(trial.candidate, before, results) } : [];
  });
  const helpful =
    goal === "pass" ? chosen : bestFirst(chosen.filter(({ improvement }) => improvement.better.length > 0));
  const [solved] = goal === "pass" ? helpful : [];
  const unsolved = goal === "pass" ? search.unsolved : [];
  const errors = search.trials.flatMap(({ candidate, found: { error } }) =>
    error === undefined ? [] : `"${textsOf(candidate).join(" + ")}" could not be simulated: ${error}`,
  );
  const blocking = search.obstacles.filter(({ problem }) => unsolved.some(({ key }) => key === problem));
  const isLucky = unsolved.some(({ key }) => solved?.found.problems.every((one) => one.key !== key));
  const files = solved && fixFiles(solved.candidate.files);
  const improvements: Improvements = {
    ...(solved && files && { solution: solutionOf(solved, before, isLucky, files) }),
    obstacles: [...new Set(blocking.map(({ text }) => text))],
    missed: missedIn(before),
    helpful: helpful.map(({ improvement }) => improvement),
    unhelpful: otherChanges(search, helpful, before),
    unfixed: missedFailures(solved?.found.results ?? before),
    editedFields: [
      ...new Set(
        search.trials.flatMap(({ candidate }) =>
          candidate.files.fieldEdits().map(({ path }) => String(path.at(-1))),
        ),
      ),
    ],
    notTried: [...new Set([...search.obstacles.map(({ text }) => text), ...errors])],
    stoppedBy: search.stoppedBy,
  };
  return {
    improvements,
    ...(assessment && { assessed: [withSolvedRisks(assessment, improvements)] }),
    ...(files && { fixFiles: files }),
  };
}

/** No change settles a reason such as an untested failure, so the objectives then count as met. */
function hasWayToPass({ whole }: VersionResults): boolean {
  const { reasons } = judgeResults(whole);
  const hasHarm = reasons.some((one) => harmKindOf(one) !== undefined && !lacksObjective(one));
  return reasons.some(isMiss) || (hasHarm && requiresAnything(requirementsIn(whole)));
}

function improvementOf(candidate: ChangeSet, before: VersionResults, after: VersionResults): Improvement {
  return {
    changes: textsOf(candidate),
    edits: candidate.files.fieldEdits(),
    missed: missedIn(after),
    ...effectsBetween(before, after),
    cost: costOf(candidate, before.model, after.model),
    caveats: caveatsOf(candidate.shown()),
    recovery: after.table,
  };
}

/** Each is compared under the failures under which it was simulated. */
function otherChanges(
  { trials }: FixSearchResult<ScenarioEvidence>,
  helpful: readonly FixTrial<ScenarioEvidence>[],
  before: VersionResults,
): UnhelpfulChange[] {
  const simulated = trials.filter(
    ({ candidate, found }) =>
      found.results &&
      candidate.moves.length > 0 &&
      helpful.every((one) => one.candidate.key !== candidate.key),
  );
  return Array.from(groupedBy(simulated, ({ candidate }) => candidate.key).values(), (own) => {
    const whole = own.findLast(({ scope }) => scope.depth === "challenge" || scope.failures === undefined);
    const { candidate, scope, found } = present(whole ?? own.at(-1), "a group has a trial");
    const failures = whole ? undefined : scope.failures;
    const { better, worse } = effectsBetween(before, present(found.results, "it was simulated"));
    const isTried = ({ failure }: Improvement["better"][number]): boolean =>
      failures?.includes(failure ?? "") ?? true;
    return {
      changes: textsOf(candidate),
      better: better.filter(isTried),
      worse: worse.filter(isTried),
      ...(failures && { screened: { failures, against: [] } }),
    };
  });
}

function textsOf(candidate: ChangeSet): string[] {
  return candidate.shown().map(changeText);
}

function missedFailures(results: VersionResults): string[] {
  const missed = results.table.failures.filter(({ result }) => result === "missed");
  return [...new Set(missed.map(({ failure }) => comparedAs(failure, results)))];
}
