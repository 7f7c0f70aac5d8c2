/**
 * Decides which variant of a study wins. Each combination of a variant and a policy is one candidate.
 *
 * The user names a primary metric, but its best mean can come from doing less, or from missing an objective. The candidates
 * therefore pass through criteria in this order, each of which removes those that are clearly worse than the best that
 * remains: keeping the required isolation rules, placing the pods, doing the work, meeting the objectives, being as safe as the
 * baseline, and the primary metric.
 *
 * For example, a study varies the toleration of an unreachable node between 300 and 30 seconds. The RTO is about 6 minutes
 * with the first and 90 seconds with the second, against an objective of 3 minutes. The first is removed by `objectives`.
 */

import type { VariantVerdict } from "../../../experiments/execution/kind.ts";
import type { StudyPlan } from "../../../experiments/execution/study-plan.ts";
import type { EtcdExperimentResult } from "../../../experiments/results/etcd-result.ts";
import {
  etcdContests,
  etcdRankedName,
  studyContests,
  variantNamer,
} from "../../../experiments/results/rankings.ts";
import type { LessSafe } from "../../../experiments/results/tuning.ts";
import type { Verdict } from "../../../experiments/runner/objectives.ts";
import {
  type Choice,
  type Criterion,
  chooseByCriteria,
  meetingObjectives,
} from "../../../experiments/statistics/choice.ts";
import {
  PENDING_METRIC,
  type PendingRisk,
  pendingRisk,
  placingAsMuch,
  workingAsMuch,
} from "../../../experiments/statistics/placed-work.ts";
import { bestMean, type Contest, finiteValues } from "../../../experiments/statistics/ranking.ts";
import type { SlowerRecovery } from "../../../experiments/statistics/slower-recovery.ts";
import { isOf, type StudySummary, type VariantRow } from "../../../experiments/statistics/study-summary.ts";
import { keepingRules, type RuleRecord } from "../kept-rules.ts";

type VariantMerit = "isolation" | "placement" | "work" | "objectives" | "safety" | "primary";
type VariantCriterion = Criterion<string, VariantMerit>;

export interface VariantChoice extends Choice<string, VariantMerit> {
  /** Set if the best variant left pods Pending in some runs, but in too few to rule it out. */
  readonly risk?: PendingRisk | undefined;
  /** Set if a chosen variant recovers clearly later than the study's first variant. */
  readonly slower?: SlowerRecovery | undefined;
  /** If the study tunes the scheduler: the variants that are less safe than their baseline. */
  readonly lessSafe?: readonly LessSafe[];
  /** The required isolation rules that each variant breaks. It has only those that break any. */
  readonly brokenRules?: ReadonlyMap<string, readonly string[]>;
  /** The policy of the best variant, if it plans with the actual run times of jobs. */
  readonly clairvoyant?: string | undefined;
}

/** `hasFailed` says whether a candidate's judgement is a FAIL, which it can be even if it meets every objective. */
export function studyChoice(
  plan: StudyPlan,
  summary: StudySummary,
  verdictsOf: (row: VariantRow) => readonly Verdict[],
  hasFailed: (name: string) => boolean = () => false,
  lessSafe: readonly LessSafe[] = [],
  rules: ReadonlyMap<string, RuleRecord> = new Map(),
): VariantChoice {
  const nameOf = variantNamer(plan);
  const workRows = summary.rows.map((row) => ({ ...row, policy: nameOf(row) }));
  // Unless only the scheduler varies, the variants can differ in their nodes and their load. Only Pending pods then compare.
  const hasSameLoad = plan.axes.every((_, axis) => plan.tunedAxes?.includes(axis));
  const primaryRows = summary.rows.filter((row) => isOf(plan.primary, row));
  const verdictsByName = new Map(primaryRows.map((row) => [nameOf(row), verdictsOf(row)]));
  const requirements: VariantCriterion[] = [
    keepingRules([...rules.keys()], (name) => rules.get(name) ?? { broken: [], kept: [] }),
    placingAsMuch(workRows.filter(({ metric }) => metric === PENDING_METRIC)),
    workingAsMuch(hasSameLoad ? workRows : [], plan.primary.metric),
    ...meetingObjectives((name: string) => verdictsByName.get(name) ?? []),
    { merit: "objectives", cost: (name) => Number(hasFailed(name)) },
  ];
  const lessSafeNames = new Set(lessSafe.map(({ name }) => name));
  const safety: VariantCriterion = { merit: "safety", cost: (name) => Number(lessSafeNames.has(name)) };

  const choice = chooseByPrimary(studyContests(plan, summary)[0]?.[0], requirements, [safety]);
  const best = summary.rows.find((row) => nameOf(row) === choice.chosen[0]);
  const clairvoyant = plan.clairvoyantPolicies?.find((policy) => policy === best?.policy);
  const brokenRules = new Map(
    [...rules].flatMap(([name, { broken }]) => (broken.length > 0 ? [[name, broken] as const] : [])),
  );
  return {
    ...choice,
    risk: pendingRisk(workRows, choice.chosen.slice(0, 1)),
    clairvoyant,
    lessSafe,
    brokenRules,
  };
}

/** With `rankBy`, the candidates are the values of that parameter. A value must meet the objectives in all of its variants. */
export function etcdChoice(result: EtcdExperimentResult, verdicts: readonly VariantVerdict[]): VariantChoice {
  const { study } = result;
  const candidateOf = new Map(study.cells.map(({ name }, variant) => [name, etcdRankedName(study, variant)]));
  const verdictsByName = Map.groupBy(verdicts, ({ variant = "" }) => candidateOf.get(variant));
  const requirements = meetingObjectives((name: string) => verdictsByName.get(name) ?? []);
  return chooseByPrimary(etcdContests(result)[0], requirements);
}

/** `primary` is undefined if no run has the primary metric. Nothing is then chosen. */
function chooseByPrimary(
  primary: Contest | undefined,
  requirements: readonly VariantCriterion[],
  preferences: readonly VariantCriterion[] = [],
): VariantChoice {
  if (primary === undefined) return chooseByCriteria([], requirements, []);
  const names = primary.candidates.map(({ name }) => name);
  return chooseByCriteria(names, requirements, [
    ...preferences,
    finiteValues("primary", primary),
    bestMean("primary", primary, names.length - 1),
  ]);
}
