/** Judges the variants of a study as `seatrial run` judges a scenario, from the outcome that each run has stored. */

import type { CompactRun } from "../../../base/metrics/replication.js";
import { withCurrentNames, withFormerNames } from "../../../base/translation.js";
import { groupedBy } from "../../../base/units/lists.js";
import { isJudged, objectivesOf, valueIndicesOf } from "../../../experiments/execution/study-plan.js";
import type { OpenedStudy } from "../../../experiments/input/open-study.js";
import type { StudyRun } from "../../../experiments/results/study-runs.js";
import type { StudyHead } from "../../../experiments/results/study-tables.js";
import type { RunSummary } from "../../../experiments/runner/task.js";
import { type TrialFacts, trialFactsOf } from "../../../outages/trial-facts.js";
import {
  type Judgement,
  type ObjectiveMeasurement,
  type PolicyOutcome,
  withReasons,
} from "../../judgement/judge.js";
import { judgeOutcomes, mergedOutcomes, outcomesOf } from "../../judgement/outcomes.js";
import type { Reason } from "../../judgement/reasons.js";
import { type Requirements, requirementsOf, requiresAnything } from "../../judgement/requirements.js";
import { WITH_REASONS } from "../../released-reasons.js";
import { areObjectivesAssumed } from "../../scenario-results.js";

export interface JudgedHead extends StudyHead {
  /** What each variant requires besides its objectives. Only a study that {@link isJudged} has this. */
  readonly requirements?: readonly Omit<Requirements, "objectives">[];
}

export function variantRequirements(
  { study, plan, compiledVariant }: OpenedStudy,
  only?: readonly number[],
): Pick<JudgedHead, "requirements"> {
  if (!isJudged(plan)) return {};
  const requirements = study.variants.map((_, variant) => {
    if (only?.includes(variant) === false) return {};
    const { model, assumptions = [] } = compiledVariant(variant);
    const areAssumed = plan.objectives === undefined && areObjectivesAssumed({ assumptions });
    const { objectives: _none, ...rest } = requirementsOf([], trialFactsOf(model), areAssumed);
    return rest;
  });
  return { requirements };
}

export function outcomeJsonOf({ series: _, ...run }: RunSummary | CompactRun, facts: TrialFacts): string {
  const outcomes = outcomesOf({ ...facts, runs: [run], verdicts: [] }, run.policy);
  return JSON.stringify(
    withFormerNames(outcomes, WITH_REASONS).map(({ verdicts: _none, ...outcome }) => outcome),
  );
}

export function storedOutcomes({ outcomeJson }: Pick<StudyRun, "outcomeJson">): PolicyOutcome[] | undefined {
  if (outcomeJson === undefined) return undefined;
  const stored: Omit<PolicyOutcome, "verdicts">[] = withCurrentNames(JSON.parse(outcomeJson), WITH_REASONS);
  return stored.map((outcome) => ({ ...outcome, verdicts: [] }));
}

/** `runs` and `verdicts` are those of one policy. */
export function judgeVariant(
  head: JudgedHead,
  variant: number,
  runs: readonly Pick<StudyRun, "outcomeJson">[],
  verdicts: readonly ObjectiveMeasurement[],
  challenged: (doubts: readonly Reason[], failure: string | undefined) => Reason[],
): Judgement {
  const outcomes = mergedOutcomes(runs.flatMap((run) => storedOutcomes(run) ?? [])).map((one) => ({
    ...one,
    doubts: challenged(one.doubts ?? [], one.hasOwnRuns ? one.failure : undefined),
  }));
  const { reasons, ...rest } = withReasons(
    judgeOutcomes(outcomes, verdicts, requiredOf(head, variant)),
    head.caveats?.ignoresObjectives ? [{ kind: "unappliedObjectives", of: "cluster" }] : [],
  );
  // Reasons that differ only in a measured amount would grow with the number of runs.
  const alike = groupedBy(reasons, (one) =>
    JSON.stringify({ ...one, seconds: 0, secondsAnyway: 0, harm: "harm" in one && one.harm.kind }),
  );
  return { ...rest, reasons: [...alike.values()].flatMap((same) => same.slice(0, 1)) };
}

export function hasRequirements(head: JudgedHead): boolean {
  return valueIndicesOf(head).some((_, variant) => requiresAnything(requiredOf(head, variant)));
}

/** Whether the variant can miss something. Even a generated objective can be missed. */
export function hasBounds(head: JudgedHead, variant: number): boolean {
  return requiresAnything({ ...requiredOf(head, variant), areAssumed: false });
}

/** Whether a failure occurred. That is unknown for the runs of an earlier version, which stored no outcome. */
export function mayHaveFailed(run: Pick<StudyRun, "outcomeJson">): boolean {
  return storedOutcomes(run)?.some(({ failure }) => failure !== undefined) ?? true;
}

function requiredOf(head: JudgedHead, variant: number): Requirements {
  return { ...head.requirements?.[variant], objectives: objectivesOf(head, variant) };
}
