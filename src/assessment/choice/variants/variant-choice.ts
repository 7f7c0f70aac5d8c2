/** Chooses among the variants of a study. */
import { groupedBy } from "../../../base/units/lists.js";
import type { VariantVerdict } from "../../../experiments/execution/kind.js";
import type { StudyPlan } from "../../../experiments/execution/study-plan.js";
import type { EtcdExperimentResult } from "../../../experiments/results/etcd-result.js";
import {
  etcdContests,
  etcdRankedName,
  studyContests,
  variantNamer,
} from "../../../experiments/results/rankings.js";
import type { LessSafe } from "../../../experiments/results/tuning.js";
import type { Verdict } from "../../../experiments/runner/objectives.js";
import {
  type Choice,
  type Criterion,
  chooseByCriteria,
  meetingObjectives,
} from "../../../experiments/statistics/choice.js";
import {
  PENDING_METRIC,
  type PendingRisk,
  pendingRisk,
  placingAsMuch,
  workingAsMuch,
} from "../../../experiments/statistics/placed-work.js";
import { bestMean, type Contest } from "../../../experiments/statistics/ranking.js";
import type { SlowerRecovery } from "../../../experiments/statistics/slower-recovery.js";
import { isOf, type StudySummary, type VariantRow } from "../../../experiments/statistics/study-summary.js";

/** Chooses by the primary metric. If the variants can differ in their nodes and their load, only Pending pods compare. */
export function studyChoice(
  plan: StudyPlan,
  summary: StudySummary,
  verdictsOf: (row: VariantRow) => readonly Verdict[],
  fails: (name: string) => boolean = () => false,
  lessSafe: readonly LessSafe[] = [],
): VariantChoice {
  const nameOf = variantNamer(plan);
  const rows = summary.rows.map((row) => ({ ...row, policy: nameOf(row) }));
  const hasSameLoad = plan.axes.every((_, axis) => plan.tunedAxes?.includes(axis));
  const verdicts = new Map(
    summary.rows.filter((row) => isOf(plan.primary, row)).map((row) => [nameOf(row), verdictsOf(row)]),
  );
  const unsafe = new Set(lessSafe.map(({ name }) => name));
  const choice = variantChoice(
    studyContests(plan, summary)[0]?.[0],
    [
      placingAsMuch(rows.filter(({ metric }) => metric === PENDING_METRIC)),
      workingAsMuch(hasSameLoad ? rows : [], plan.primary.metric),
      ...meetingObjectives((name: string) => verdicts.get(name) ?? []),
      { merit: "objectives", cost: (name) => Number(fails(name)) },
    ],
    [{ merit: "safety", cost: (name) => Number(unsafe.has(name)) }],
  );
  const best = summary.rows.find((row) => nameOf(row) === choice.chosen[0]);
  const clairvoyant = plan.clairvoyantPolicies?.find((policy) => policy === best?.policy);
  return { ...choice, risk: pendingRisk(rows, choice.chosen.slice(0, 1)), clairvoyant, lessSafe };
}

type VariantMerit = "placement" | "work" | "objectives" | "safety" | "primary";
export interface VariantChoice extends Choice<string, VariantMerit> {
  readonly risk?: PendingRisk | undefined;
  /** Set if a chosen variant recovers clearly later than the first. */
  readonly slower?: SlowerRecovery | undefined;
  /** In a study that tunes the scheduler. */
  readonly lessSafe?: readonly LessSafe[];
  /** The policy of the best variant, if it plans with the actual run times. */
  readonly clairvoyant?: string | undefined;
}

function variantChoice(
  primary: Contest | undefined,
  requirements: readonly Criterion<string, VariantMerit>[],
  preferences: readonly Criterion<string, VariantMerit>[] = [],
): VariantChoice {
  const names = primary?.candidates.map(({ name }) => name) ?? [];
  return chooseByCriteria(
    names,
    requirements,
    primary ? [...preferences, bestMean("primary", primary, names.length - 1)] : [],
  );
}

/** With `rankBy`, a value must meet the objectives in all of its variants. */
export function etcdChoice(result: EtcdExperimentResult, verdicts: readonly VariantVerdict[]): VariantChoice {
  const { study } = result;
  const rankedAs = new Map(study.cells.map(({ name }, variant) => [name, etcdRankedName(study, variant)]));
  const own = groupedBy(verdicts, ({ variant = "" }) => rankedAs.get(variant));
  return variantChoice(
    etcdContests(result)[0],
    meetingObjectives((name: string) => own.get(name) ?? []),
  );
}
