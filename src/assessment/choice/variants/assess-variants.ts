/**
 * Assesses the variants of a study, as `--variant` does for one.
 *
 * Only a variant that passes its own runs needs that. A shard cannot tell which do, so it assesses its part of all
 * variants, and stores the results for `seatrial merge`.
 */

import type { FollowUpOptions } from "../../../experiments/execution/kind.js";
import { objectivesOf, replicationsOf, valueIndicesOf } from "../../../experiments/execution/study-plan.js";
import type { OpenedStudy } from "../../../experiments/input/open-study.js";
import { withAppliedObjectives } from "../../../experiments/input/open-study.js";
import { variantNamer } from "../../../experiments/results/rankings.js";
import type { StudyRun } from "../../../experiments/results/study-runs.js";
import type { StudyHead } from "../../../experiments/results/study-tables.js";
import type { Shard } from "../../../experiments/runner/runs.js";
import type { MeasuredRun } from "../../../experiments/statistics/summary.js";
import { trialFactsOf } from "../../../outages/trial-facts.js";
import { type AssessedScenario, type ChallengeRecord, challengeAlone } from "../../assess.js";
import { numberedRuns } from "../../challenge/chosen-runs.js";
import { asCandidate, joinedEvidence } from "../candidates.js";
import { choose } from "../choose.js";
import { hasBounds, type JudgedHead, outcomeJsonOf } from "./study-judgement.js";

export interface VariantPolicy {
  readonly variant: number;
  readonly policy: string;
}

export interface ChallengedVariant extends VariantPolicy, Omit<ChallengeRecord, "chosenRuns"> {
  /** What a study keeps of the runs on the worst placements of a new cluster. */
  readonly chosenRuns: readonly (MeasuredRun & Pick<StudyRun, "outcomeJson">)[];
}

/** The result lacks the variants that an interrupt has left out. */
export async function assessVariants(
  opened: OpenedStudy,
  wanted: readonly VariantPolicy[],
  runner: FollowUpOptions,
): Promise<ChallengedVariant[]> {
  const assessed = await choose<VariantPolicy, ChallengedVariant>(
    () => wanted,
    async (one) => {
      const subject = variantSubject(opened, one);
      const found = await challengeAlone(subject, "full", runner);
      if (found === undefined) return undefined;
      const { model, replications } = subject.compiled;
      const facts = trialFactsOf(model);
      const chosenRuns = numberedRuns(found.chosenRuns, facts.separateFailures ?? [], replications).map(
        (run) => ({
          policy: one.policy,
          replication: run.replication,
          metrics: run.metrics,
          facts: { hasChosenPlacement: true } as const,
          outcomeJson: outcomeJsonOf(run, facts),
        }),
      );
      return { ...found, variant: one.variant, chosenRuns };
    },
    runner,
  );
  return [...assessed.values()];
}

export function variantSubject(study: OpenedStudy, { variant, policy }: VariantPolicy): AssessedScenario {
  const { plan, compiledVariant } = study;
  const opened = withAppliedObjectives(study, variant);
  return {
    opened: { ...opened, options: { ...opened.options, policy: [policy] } },
    compiled: { ...compiledVariant(variant), replications: replicationsOf(plan, variant) },
    objectives: objectivesOf(plan, variant),
    purpose: "comparison",
    policy,
  };
}

/** Returns what one shard assesses. */
export function variantsOfShard(head: JudgedHead, { index, count }: Shard): VariantPolicy[] {
  const all = valueIndicesOf(head).flatMap((_, variant) =>
    head.policies.map((policy) => ({ variant, policy })),
  );
  return all.filter(({ variant }, position) => position % count === index && hasBounds(head, variant));
}

/** The risks of the chosen variants come first. */
export function joinedVariants(
  head: StudyHead,
  challenged: readonly ChallengedVariant[],
  chosen: readonly string[],
) {
  const nameOf = variantNamer(head);
  const isChosen = (one: VariantPolicy): number => Number(chosen.includes(nameOf(one)));
  return joinedEvidence(
    challenged
      .toSorted((a, b) => isChosen(b) - isChosen(a))
      .map((one) => {
        const policy = head.policies.length > 1 ? `-policy-${head.policies.indexOf(one.policy)}` : "";
        return asCandidate(one, nameOf(one), `variant-${one.variant}${policy}`);
      }),
  );
}
