/**
 * Judges one variant of a study under one policy, as `seatrial run` judges a scenario.
 *
 * `seatrial merge` has neither the scenario nor the whole runs. What each variant requires is therefore kept in the study's
 * head, which is part of manifest.json, and each run stores its outcome (stored-outcomes.ts).
 */

import { isJudged, objectivesOf, valueIndicesOf } from "../../../experiments/execution/study-plan.ts";
import type { OpenedStudy } from "../../../experiments/input/open-study.ts";
import type { StudyHead } from "../../../experiments/results/study-tables.ts";
import type { Verdict } from "../../../experiments/runner/objectives.ts";
import { trialFactsOf } from "../../../outages/trial-facts.ts";
import { challengedReasons } from "../../challenge/risk-reasons.ts";
import type { PlacementFindings } from "../../challenge/risks.ts";
import { isCovered } from "../../judgement/coverage.ts";
import { brokenRulesIn } from "../../judgement/isolation.ts";
import { type Judgement, withReasons } from "../../judgement/judge.ts";
import { judgeOutcomes, mergedOutcomes } from "../../judgement/outcomes.ts";
import type { Reason } from "../../judgement/reasons.ts";
import { type Requirements, requirementsOf, requiresAnything } from "../../judgement/requirements.ts";
import { areObjectivesAssumed } from "../../scenario-results.ts";
import { type RuleRecord, ruleRecordOf } from "../kept-rules.ts";
import { type JudgedStudyRun, storedOutcomes } from "./stored-outcomes.ts";

export interface JudgedHead extends StudyHead {
  /** What each variant requires besides its objectives. Only a study that {@link isJudged} has this. */
  readonly requirements?: readonly Omit<Requirements, "objectives">[];
}

/** `runs` and `verdicts` are those of the variant under all policies. `findings` are those of its challenge, if it had one. */
export function judgeVariant(
  head: JudgedHead,
  { variant, policy }: { readonly variant: number; readonly policy: string },
  runs: readonly JudgedStudyRun[],
  verdicts: readonly Verdict[],
  findings: PlacementFindings | undefined,
): Judgement {
  const ofPolicy = verdicts.filter((verdict) => verdict.policy === policy);
  const stored = runs.filter((run) => run.policy === policy).flatMap((run) => storedOutcomes(run) ?? []);
  const outcomes = mergedOutcomes(stored).map((outcome) => {
    const failure = outcome.hasOwnRuns ? outcome.failure : undefined;
    return {
      ...outcome,
      reasons: challengedReasons(outcome.reasons ?? [], findings, policy, failure, ofPolicy),
    };
  });
  const { reasons, ...judgement } = withReasons(
    judgeOutcomes(outcomes, ofPolicy, requiredOf(head, variant)),
    head.caveats?.ignoresObjectives ? [{ kind: "unappliedObjectives", of: "cluster" }] : [],
  );
  return { ...judgement, reasons: withoutRepeats(reasons) };
}

/** `runs` are those of the variant under one policy. A rule may break under a failure for which nothing is required. */
export function rulesOfVariant(
  head: JudgedHead,
  variant: number,
  runs: readonly JudgedStudyRun[],
): RuleRecord {
  const required = requiredOf(head, variant);
  const withViolations = runs.filter((run) => brokenRulesIn(run).length > 0);
  const broken = withViolations.flatMap(
    (run) =>
      storedOutcomes(run)
        ?.filter((outcome) => isCovered(outcome, required))
        .flatMap(({ reasons = [] }) => reasons.flatMap(({ kind, of }) => (kind === "isolation" ? of : []))) ??
      brokenRulesIn(run),
  );
  return ruleRecordOf(runs, broken);
}

/** Keeps the first of the reasons that differ only in a measured amount, because each run can add one. */
function withoutRepeats(reasons: readonly Reason[]): Reason[] {
  const withoutAmounts = (reason: Reason): string =>
    JSON.stringify({ ...reason, seconds: 0, secondsAnyway: 0, harm: "harm" in reason && reason.harm.kind });
  return [...Map.groupBy(reasons, withoutAmounts).values()].flatMap((repeats) => repeats.slice(0, 1));
}

/** With `only`, the other variants are not compiled, and require nothing. */
export function variantRequirements(
  { study, plan, compiledVariant }: OpenedStudy,
  only?: readonly number[],
): Pick<JudgedHead, "requirements"> {
  if (!isJudged(plan)) return {};
  const requirements = study.variants.map((_, variant) => {
    if (only?.includes(variant) === false) return {};
    const compiled = compiledVariant(variant);
    const { assumptions = [] } = compiled;
    const areAssumed = plan.objectives === undefined && areObjectivesAssumed({ assumptions });
    const { objectives: _none, ...required } = requirementsOf([], trialFactsOf(compiled), areAssumed);
    return required;
  });
  return { requirements };
}

export function isChallengeDeclined({ inputs }: StudyHead): boolean {
  return "no-challenge" in inputs.overrides;
}

/** Whether any variant has a requirement, or an objective that the user chose. */
export function hasRequirements(head: JudgedHead): boolean {
  return valueIndicesOf(head).some((_, variant) => requiresAnything(requiredOf(head, variant)));
}

/** Whether the variant can miss something. Even a generated objective can be missed. */
export function hasBounds(head: JudgedHead, variant: number): boolean {
  return requiresAnything({ ...requiredOf(head, variant), areAssumed: false });
}

function requiredOf(head: JudgedHead, variant: number): Requirements {
  return { ...head.requirements?.[variant], objectives: objectivesOf(head, variant) };
}
