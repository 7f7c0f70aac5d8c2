/**
 * Turns the runs of a study into its summary, its verdicts and the choice of a variant.
 *
 * A study can have more runs than fit in memory, so they are read one variant at a time. Each variant is judged at once
 * (evaluate-variant.ts), and only its statistics are kept for the choice (variant-choice.ts). Nothing is simulated here. The
 * study calls this again whenever it has more evidence, and `seatrial merge` calls it with the runs of all shards.
 */

import type { VariantVerdict } from "../../../experiments/execution/kind.ts";
import { isJudged, labelsOf } from "../../../experiments/execution/study-plan.ts";
import { baselineFinder, variantNamer } from "../../../experiments/results/rankings.ts";
import { type RunRow, runRowOf, type StudyRun } from "../../../experiments/results/study-runs.ts";
import type { LessSafe } from "../../../experiments/results/tuning.ts";
import type { Verdict } from "../../../experiments/runner/objectives.ts";
import type { EndedRun } from "../../../experiments/runner/runs.ts";
import {
  type Recoveries,
  type Recovery,
  recoveriesOf,
  roundsOf,
  slowerRecovery,
  worstRto,
} from "../../../experiments/statistics/slower-recovery.ts";
import {
  StudySummariser,
  type StudySummary,
  type VariantRun,
} from "../../../experiments/statistics/study-summary.ts";
import { NO_OUTCOME_WARNING } from "../../../migration/study-shard.ts";
import { type Judgement, ofCandidate, withReasons } from "../../judgement/judge.ts";
import { RUN_ERROR } from "../../judgement/judge-scenario.ts";
import { fails } from "../../label.ts";
import type { RuleRecord } from "../kept-rules.ts";
import type { ChallengedVariant, VariantPolicy } from "./assess-variants.ts";
import {
  type EvaluatedVariant,
  evaluateVariant,
  type UnchallengedVariant,
  variantVerdicts,
} from "./evaluate-variant.ts";
import { type JudgedHead, rulesOfVariant } from "./study-judgement.ts";
import { studyChoice, type VariantChoice } from "./variant-choice.ts";

export interface SummarisedStudy {
  readonly summary: StudySummary;
  /** The rows of cells.csv, one for each run. */
  readonly runs: readonly RunRow[];
  readonly verdicts: readonly VariantVerdict[];
  /** If the study tunes the scheduler: the longest RTO of each variant in the study's own runs. */
  readonly worstRtos: readonly (Recovery & { readonly isLessSafe: boolean })[];
  /** By the name of the variant and policy. It is empty for a shard, and if the study requires nothing. */
  readonly judgements: ReadonlyMap<string, Judgement>;
  readonly choice: VariantChoice;
  readonly warnings: readonly string[];
  /** The variants that pass their own runs, by whether they have a challenge. */
  readonly challenged: readonly ChallengedVariant[];
  readonly unchallenged: readonly UnchallengedVariant[];
}

/**
 * `refuted` lists the variants that further trials have shown to be less safe (safe-winner.ts). If it is given, even empty,
 * a study that tunes the scheduler prefers the variants that are as safe as their baseline.
 */
export function summariseStudy(
  head: JudgedHead,
  ended: readonly EndedRun<StudyRun>[],
  challenges: readonly ChallengedVariant[] = [],
  refuted?: readonly LessSafe[],
): SummarisedStudy {
  const { summary, runs, warnings, variants, judgements, recoveries, rules } = readVariants(
    head,
    ended,
    challenges,
  );
  const tuned = refuted && head.tunedAxes ? [...recoveries.values()] : [];
  const lessSafe = lessSafeAmong(tuned, head, recoveries, refuted ?? []);

  const verdictsOf = ({ variant, policy }: VariantPolicy): Verdict[] =>
    variants.get(variant)?.verdicts.filter((verdict) => verdict.policy === policy) ?? [];
  const hasFailed = (name: string): boolean => fails(judgements.get(name) ?? { result: "none" });
  const choice = studyChoice(head, summary, verdictsOf, hasFailed, lessSafe, rules);
  const firstVariant = recoveries.get(variantNamer(head)({ variant: 0, policy: head.policies[0] ?? "" }));
  const [slower] = choice.chosen.flatMap((name) => slowerRecovery(recoveries.get(name), firstVariant) ?? []);

  return {
    summary,
    runs,
    verdicts: labelledVerdicts(head, variants),
    worstRtos: tuned.flatMap((recovery) => {
      const { name } = recovery;
      const rto = worstRto(recovery);
      return rto ? { name, rto, isLessSafe: lessSafe.some((variant) => variant.name === name) } : [];
    }),
    judgements,
    choice: { ...choice, slower },
    warnings,
    challenged: [...variants.values()].flatMap(({ challenged }) => challenged),
    unchallenged: [...variants.values()].flatMap(({ unchallenged }) => unchallenged),
  };
}

type VariantRecoveries = Recoveries & VariantPolicy;

/** `variants` is keyed by the variant's number. The other maps are keyed by the name of variant and policy. */
function readVariants(
  head: JudgedHead,
  ended: readonly EndedRun<StudyRun>[],
  challenges: readonly ChallengedVariant[],
) {
  const nameOf = variantNamer(head);
  const challengesByVariant = Map.groupBy(challenges, ({ variant }) => variant);
  const summariser = new StudySummariser(head);
  const runs: RunRow[] = [];
  const warnings = new Set<string>();
  const variants = new Map<number, EvaluatedVariant>();
  const judgements = new Map<string, Judgement>();
  const recoveries = new Map<string, VariantRecoveries>();
  const rules = new Map<string, RuleRecord>();

  for (const [variant, endedRuns] of Map.groupBy(ended, (run) => run.variant)) {
    const { rows, results, policiesWithErrors } = readRuns(head, endedRuns);
    for (const row of rows) runs.push(row);
    for (const warning of results.flatMap((result) => warningsOf(result, head))) warnings.add(warning);
    summariser.add(variant, results);

    const evaluated = evaluateVariant(head, variant, results, challengesByVariant.get(variant) ?? []);
    variants.set(variant, evaluated);
    for (const [policy, judgement] of evaluated.judgements) {
      const name = nameOf({ variant, policy });
      const errors = policiesWithErrors.has(policy) ? [RUN_ERROR] : [];
      judgements.set(name, ofCandidate(withReasons(judgement, errors), name));
    }
    for (const policy of head.policies) {
      const name = nameOf({ variant, policy });
      const ofPolicy = results.filter((result) => result.policy === policy);
      const rounds = roundsOf(ofPolicy, head.separateFailures?.[variant]?.length);
      recoveries.set(name, { variant, policy, ...recoveriesOf(name, rounds) });
      rules.set(name, rulesOfVariant(head, variant, ofPolicy));
    }
  }
  return {
    summary: summariser.finish(),
    runs,
    warnings: [...warnings],
    variants,
    judgements,
    recoveries,
    rules,
  };
}

/** Reads the runs of one variant into memory. */
function readRuns({ policies }: JudgedHead, ended: readonly EndedRun<StudyRun>[]) {
  const rows: RunRow[] = [];
  const results: (VariantRun & StudyRun)[] = [];
  const policiesWithErrors = new Set<string>();
  for (const run of ended) {
    const policy = policies[run.policyIndex] ?? "";
    if (run.status === "failed") {
      rows.push(runRowOf(run, run));
      policiesWithErrors.add(policy);
    } else {
      const result = run.read();
      rows.push(runRowOf(run, result));
      results.push({ policy, replication: run.replication, ...result });
    }
  }
  return { rows, results, policiesWithErrors };
}

function warningsOf({ warnings, outcomeJson }: StudyRun, head: JudgedHead): readonly string[] {
  return isJudged(head) && outcomeJson === undefined ? [...warnings, NO_OUTCOME_WARNING] : warnings;
}

/** A variant is less safe if it recovers clearly later than its baseline in the study's own runs, or if it was refuted. */
function lessSafeAmong(
  candidates: readonly VariantRecoveries[],
  head: JudgedHead,
  recoveries: ReadonlyMap<string, VariantRecoveries>,
  refuted: readonly LessSafe[],
): LessSafe[] {
  const nameOf = variantNamer(head);
  const baselineOf = baselineFinder(head);
  return candidates.flatMap((candidate) => {
    const { name, variant } = candidate;
    const slower = slowerRecovery(candidate, recoveries.get(nameOf(baselineOf(variant))));
    return slower ? { name, slower } : (refuted.find((refutation) => refutation.name === name) ?? []);
  });
}

/** A variant none of whose runs has ended still gets a verdict for each objective. */
function labelledVerdicts(
  head: JudgedHead,
  variants: ReadonlyMap<number, EvaluatedVariant>,
): VariantVerdict[] {
  return labelsOf(head).flatMap((values, variant) => {
    const label = values.map((value, axis) => `${head.axes[axis]?.name}=${value}`).join(", ") || "base";
    const verdicts = variants.get(variant)?.verdicts ?? variantVerdicts(head, variant, []);
    return verdicts.map((verdict) => ({ variant: label, ...verdict }));
  });
}
