/**
 * Makes the decisions of `seatrial run --try-fixes` around the search for fixes (search.ts): what it looks for, which of its
 * answers are recommended, and what label the recommended changes get.
 *
 * The goal is either a PASS or a list of gains (gains.ts); {@link goalFor} chooses. The search only compares flaws, so
 * each of its answers is then compared with the unchanged scenario (effects.ts), and is dropped if it shows no gain there.
 * - With the goal `pass`, at most one candidate is recommended: the *solution*. It has no unsafe change, unless the user
 *   allows that with `--unsafe-fixes`. It may only come near a PASS, and its label says so.
 * - With the goal `gain`, every candidate that makes something better is recommended, the best first.
 *
 * For example, `web` and `scheduler` have one replica each, and miss an RTO of 75 seconds, so the goal is `pass`
 * (test/answers/run/unsafe-fix-is-left-out). A second replica is safe only for `web`. The solution has that replica, and
 * shorter tolerations for `scheduler`, which reach 89 seconds, so its label is FAIL. The candidate with a second replica of
 * `scheduler` gives a PASS, and is named as left out. With `--unsafe-fixes`, it is the solution.
 */

import type { ChangeSet } from "../../remedies/fixes/change-set.ts";
import type { Improvement, Solution } from "../../remedies/improvements/types.ts";
import { harmKindOf } from "../judgement/harm-kind.ts";
import type { Judgement } from "../judgement/judge.ts";
import { judgeResults, requirementsIn } from "../judgement/judge-scenario.ts";
import { missingChallenge, type Reason } from "../judgement/reasons.ts";
import { requiresAnything } from "../judgement/requirements.ts";
import { fixLabelOf, labelOf } from "../label.ts";
import type { VersionResults } from "../version-results.ts";
import { bestFirst } from "./effects.ts";
import type { Flaw } from "./flaws.ts";
import { improvementOf } from "./improvement.ts";
import { missedIn } from "./measured-values.ts";
import { reasonsWithOtherSeeds } from "./other-seeds.ts";
import { isCorrectableSetting, isUnboundedHarm, threatensObjective } from "./scenario-flaws.ts";
import type { ScenarioEvidence } from "./scenario-trials.ts";
import { type FixGoal, type FixSearchResult, flawsOf } from "./search.ts";
import type { FixTrial } from "./trials.ts";

/** What the search was asked. */
export interface FixRequest {
  readonly goal: FixGoal;
  /** The unchanged files, and their results. */
  readonly original: ChangeSet;
  readonly before: VersionResults;
  /** Whether `--unsafe-fixes` was given. */
  readonly allowsUnsafe: boolean;
}

/** The last trial of a candidate, and how its results differ from those of the unchanged scenario. */
export interface ComparedFix extends FixTrial<ScenarioEvidence> {
  readonly improvement: Improvement;
}

export interface FixRecommendation {
  /** The best comes first. */
  readonly helpful: readonly ComparedFix[];
  /** With the goal `pass`, the one helpful candidate. */
  readonly solution?: ComparedFix | undefined;
  /** With the goal `pass`, the flaws of the solution, or of the unchanged files if there is none. */
  readonly unsolved: readonly Flaw[];
  /** The candidate that needs `--unsafe-fixes`, if that was not given. */
  readonly leftOut?: FixTrial<ScenarioEvidence> | undefined;
}

export interface FixVerdict extends Pick<Solution, "label" | "meetsObjectives" | "isConfirmed"> {
  /** Whether nothing speaks against a PASS with the scenario's own seed. */
  readonly passesWithOwnSeed: boolean;
  /** A reason that only another seed gives, if it makes the verdict worse than that of the scenario's own seed. */
  readonly reasonWithOtherSeed: Reason | undefined;
}

/**
 * The goal is `pass` if an objective is threatened, or if something is required and a harm prevents the PASS, such as a Pending
 * pod or a risky setting. No change settles a reason such as an untested failure, so that leaves the goal `gain`.
 *
 * The exception is a scenario that promises more than its manifests do, such as a backup that nothing takes. A gain, such as a
 * shorter interval, would then improve something that does not exist.
 */
export function goalFor(results: VersionResults): FixGoal {
  const { whole } = results;
  const { reasons } = judgeResults(whole);
  if (reasons.some(threatensObjective)) return "pass";
  const hasFixableHarm = reasons.some(
    (reason) =>
      reason.kind === "unrestored" ||
      isCorrectableSetting(reason, results) ||
      (harmKindOf(reason) !== undefined && !isUnboundedHarm(reason)),
  );
  const isContradicted = whole.unmodelled?.some(({ warning }) => warning === "optimisticSetting") === true;
  return (hasFixableHarm || isContradicted) && requiresAnything(requirementsIn(whole)) ? "pass" : "gain";
}

export function recommend(
  search: FixSearchResult<ScenarioEvidence>,
  { goal, original, before, allowsUnsafe }: FixRequest,
): FixRecommendation {
  if (goal === "gain") return { helpful: rankedGains(comparedWith(before, search.chosen)), unsolved: [] };

  // An interrupted search may not have confirmed its answer, so nothing is recommended.
  if (search.stoppedBy === "interrupt") return { helpful: [], unsolved: flawsOf(original, search.trials) };

  const answers = allowsUnsafe && search.unsafe ? [search.unsafe] : search.chosen;
  const helpful = comparedWith(before, answers).filter(({ improvement }) =>
    hasShownGain(improvement, before),
  );
  const [solution] = helpful;
  return {
    helpful,
    solution,
    unsolved: flawsOf(solution?.candidate ?? original, search.trials),
    leftOut: allowsUnsafe ? undefined : search.unsafe,
  };
}

/** `judgement` is that of the trial's results, and `trials` are all those of the search. */
export function verdictOfFix(
  { candidate, evidence }: FixTrial<ScenarioEvidence>,
  judgement: Judgement,
  trials: readonly FixTrial[],
): FixVerdict {
  const isDeclined = candidate.files.opened.options.challenge === false;
  const omission = isDeclined ? missingChallenge({ cause: "declined" }) : evidence.challenge?.omission;
  const labelWithOwnSeed = labelOf(judgement, omission);
  const passesWithOwnSeed = labelWithOwnSeed.status === "pass";

  const trialsOfCandidate = trials.filter((trial) => trial.candidate.key === candidate.key);
  const [reasonWithOtherSeed] = reasonsWithOtherSeeds(trialsOfCandidate);
  const isConfirmed = reasonWithOtherSeed === undefined || !threatensObjective(reasonWithOtherSeed);
  return {
    label: fixLabelOf(labelWithOwnSeed, reasonWithOtherSeed !== undefined),
    meetsObjectives: isConfirmed && !judgement.reasons.some(threatensObjective),
    isConfirmed,
    passesWithOwnSeed,
    reasonWithOtherSeed: passesWithOwnSeed || !isConfirmed ? reasonWithOtherSeed : undefined,
  };
}

/** It leaves out a candidate that could not be simulated. */
function comparedWith(before: VersionResults, trials: readonly FixTrial<ScenarioEvidence>[]): ComparedFix[] {
  return trials.flatMap((trial) => {
    const { results } = trial.evidence;
    return results ? { ...trial, improvement: improvementOf(trial.candidate, before, results) } : [];
  });
}

/**
 * A candidate can improve one failure by moving the miss to a similar one, such as the loss of another node. The search does
 * not notice that, so an answer needs no misses, fewer misses or a measured improvement.
 */
function hasShownGain({ missed, better }: Improvement, before: VersionResults): boolean {
  return missed === 0 || missed < missedIn(before) || better.length > 0;
}

/** Keeps the candidates that make something better. Those that the manifests speak against come last. */
function rankedGains(fixes: readonly ComparedFix[]): ComparedFix[] {
  const gains = bestFirst(fixes.filter(({ improvement }) => improvement.better.length > 0));
  const isUnsafe = ({ improvement }: ComparedFix): boolean => improvement.objections !== undefined;
  return [...gains.filter((gain) => !isUnsafe(gain)), ...gains.filter(isUnsafe)];
}
