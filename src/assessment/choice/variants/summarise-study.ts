/** Turns the runs of a study into its summary, its verdicts and the choice of a variant. */

import { groupedBy } from "../../../base/units/lists.js";
import type { VariantVerdict } from "../../../experiments/execution/kind.js";
import { isJudged, labelsOf, objectivesOf } from "../../../experiments/execution/study-plan.js";
import { baselineFinder, variantNamer } from "../../../experiments/results/rankings.js";
import { type RunRow, runRowOf, type StudyRun } from "../../../experiments/results/study-runs.js";
import type { StudyHead } from "../../../experiments/results/study-tables.js";
import type { LessSafe } from "../../../experiments/results/tuning.js";
import { narrowedTo } from "../../../experiments/runner/objective-context.js";
import { evaluateObjectives, type Verdict } from "../../../experiments/runner/objectives.js";
import type { EndedRun } from "../../../experiments/runner/runs.js";
import {
  type Recoveries,
  type Recovery,
  recoveriesOf,
  roundsOf,
  slowerRecovery,
  worstRto,
} from "../../../experiments/statistics/slower-recovery.js";
import {
  StudySummariser,
  type StudySummary,
  type VariantRun,
} from "../../../experiments/statistics/study-summary.js";
import { summarise } from "../../../experiments/statistics/summary.js";
import { challengedReasons } from "../../challenge/risk-reasons.js";
import type { PlacementFindings } from "../../challenge/risks.js";
import { type Judgement, ofCandidate, withReasons } from "../../judgement/judge.js";
import { RUN_ERROR } from "../../judgement/judge-scenario.js";
import { fails } from "../../label.js";
import type { ChallengedVariant, VariantPolicy } from "./assess-variants.js";
import {
  hasBounds,
  type JudgedHead,
  judgeVariant,
  mayHaveFailed,
  storedOutcomes,
} from "./study-judgement.js";
import { studyChoice, type VariantChoice } from "./variant-choice.js";

type JudgedRun = ChallengedVariant["chosenRuns"][number];

export type UnchallengedVariant = VariantPolicy & { readonly mayHaveFailed: boolean };

const NO_OUTCOME =
  "some runs were stored by an earlier version, so the verdict covers only the bounds of the objectives; run them again to check for lost data and lasting outages";

/**
 * Reads the runs one variant at a time, so that memory does not grow with the number of variants. With `refuted`, a
 * tuning study prefers the variants that are as safe as their baseline.
 */
export function summariseStudy(
  plan: JudgedHead,
  ended: readonly EndedRun<StudyRun>[],
  available: readonly ChallengedVariant[] = [],
  refuted?: readonly LessSafe[],
): {
  readonly summary: StudySummary;
  readonly runs: readonly RunRow[];
  readonly verdicts: readonly VariantVerdict[];
  readonly worstRtos: readonly (Recovery & { readonly isLessSafe: boolean })[];
  /** By the name of the variant and policy. It is empty for a shard, and if the study requires nothing. */
  readonly judgements: ReadonlyMap<string, Judgement>;
  readonly choice: VariantChoice;
  readonly warnings: readonly string[];
  /** The variants that pass their own runs, by whether `available` has them. */
  readonly challenged: readonly ChallengedVariant[];
  readonly unchallenged: readonly UnchallengedVariant[];
} {
  const summariser = new StudySummariser(plan);
  const warnings = new Set<string>();
  const runs: RunRow[] = [];
  const evaluated = new Map<number, Verdict[]>();
  const verdictsOf = ({ variant, policy }: VariantPolicy): Verdict[] =>
    (evaluated.get(variant) ?? []).filter((verdict) => verdict.policy === policy);
  const nameOf = variantNamer(plan);
  const recoveries = new Map<string, Recoveries & VariantPolicy>();
  const judgements = new Map<string, Judgement>();
  const withErrors = new Set<string>();
  const challenges = groupedBy(available, ({ variant }) => variant);
  const challenged: ChallengedVariant[] = [];
  const unchallenged: UnchallengedVariant[] = [];
  let ofVariant: (VariantRun & StudyRun)[] = [];
  for (const [index, run] of ended.entries()) {
    const { variant, policyIndex, replication } = run;
    if (run.status === "failed") {
      runs.push(runRowOf(run, run));
      withErrors.add(nameOf({ variant, policy: plan.policies[policyIndex] ?? "" }));
    } else {
      const result = run.read();
      runs.push(runRowOf(run, result));
      for (const warning of result.warnings) warnings.add(warning);
      if (isJudged(plan) && result.outcomeJson === undefined) warnings.add(NO_OUTCOME);
      ofVariant.push({ policy: plan.policies[policyIndex] ?? "", replication, ...result });
    }
    if (ended[index + 1]?.variant === variant) continue;
    summariser.add(variant, ofVariant);
    evaluated.set(variant, variantVerdicts(plan, variant, ofVariant));
    const counted: JudgedRun[] = [...ofVariant];
    for (const policy of plan.policies) {
      const name = nameOf({ variant, policy });
      const isOwn = (one: { readonly policy: string }): boolean => one.policy === policy;
      const rounds = roundsOf(ofVariant.filter(isOwn), plan.separateFailures?.[variant]?.length);
      recoveries.set(name, { variant, policy, ...recoveriesOf(name, rounds) });
      if (!isJudged(plan) || plan.shard !== undefined) continue;
      const judged = (findings?: PlacementFindings): Judgement => {
        const verdicts = verdictsOf({ variant, policy });
        return judgeVariant(plan, variant, counted.filter(isOwn), verdicts, (doubts, failure) =>
          challengedReasons(doubts, findings, policy, failure, verdicts),
        );
      };
      let judgement = judged();
      if (hasBounds(plan, variant) && !fails(judgement)) {
        const challenge = challenges.get(variant)?.find(isOwn);
        if (challenge === undefined) {
          unchallenged.push({ variant, policy, mayHaveFailed: ofVariant.some(mayHaveFailed) });
          if (plan.eachFailure !== undefined && !isChallengeDeclined(plan))
            judgement = withReasons(judgement, [
              { kind: "unchallenged", of: "cluster", cause: "skippedVariant", variant },
            ]);
        } else {
          challenged.push(challenge);
          counted.push(...challenge.chosenRuns);
          evaluated.set(variant, variantVerdicts(plan, variant, counted));
          judgement = judged(challenge.findings);
        }
      }
      const errors = withErrors.has(name) ? [RUN_ERROR] : [];
      judgements.set(name, ofCandidate(withReasons(judgement, errors), name));
    }
    ofVariant = [];
  }
  const verdicts = labelsOf(plan).flatMap((values, index) => {
    const variant = values.map((value, axis) => `${plan.axes[axis]?.name}=${value}`).join(", ") || "base";
    return (evaluated.get(index) ?? variantVerdicts(plan, index, [])).map((verdict) => ({
      variant,
      ...verdict,
    }));
  });
  const summary = summariser.finish();
  const tuned = refuted && plan.tunedAxes ? [...recoveries.values()] : [];
  const baselineOf = baselineFinder(plan);
  const lessSafe = tuned.flatMap((own) => {
    const slower = slowerRecovery(own, recoveries.get(nameOf(baselineOf(own.variant))));
    return slower ? { name: own.name, slower } : (refuted?.find(({ name }) => name === own.name) ?? []);
  });
  const choice = studyChoice(
    plan,
    summary,
    verdictsOf,
    (name) => fails(judgements.get(name) ?? { result: "none" }),
    lessSafe,
  );
  const baseline = recoveries.get(nameOf({ variant: 0, policy: plan.policies[0] ?? "" }));
  const [slower] = choice.chosen.flatMap((name) => slowerRecovery(recoveries.get(name), baseline) ?? []);
  return {
    summary,
    runs,
    verdicts,
    worstRtos: tuned.flatMap((own) => {
      const rto = worstRto(own);
      return rto ? { name: own.name, rto, isLessSafe: lessSafe.some(({ name }) => name === own.name) } : [];
    }),
    judgements,
    choice: { ...choice, slower },
    warnings: [...warnings],
    challenged,
    unchallenged,
  };
}

export function isChallengeDeclined({ inputs }: StudyHead): boolean {
  return "no-challenge" in inputs.overrides;
}

function variantVerdicts(plan: StudyHead, variant: number, runs: readonly JudgedRun[]): Verdict[] {
  const { policies, shard, separateFailures } = plan;
  const objectives = objectivesOf(plan, variant);
  // A shard has only some of the replications, so objectives are evaluated after the merge.
  if (objectives.length === 0 || shard !== undefined) return [];
  const all = plan.contexts?.[variant];
  const context =
    all &&
    narrowedTo(
      all,
      runs.flatMap((run) =>
        (storedOutcomes(run)?.flatMap(({ occurred = [] }) => occurred) ?? all.failures).map(
          ({ name }) => name,
        ),
      ),
    );
  return evaluateObjectives(
    objectives,
    policies,
    summarise(policies, runs).rows,
    context ?? separateFailures?.[variant],
  );
}
