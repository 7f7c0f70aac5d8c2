/**
 * Challenges the variants of a study, as `seatrial run --variant` does for one.
 *
 * Only a variant that passes its own runs needs that. A shard cannot tell which do, so it challenges its part of all
 * variants, and stores the results for `seatrial merge`.
 */

import type { FollowUpOptions } from "../../../experiments/execution/kind.ts";
import { objectivesOf, replicationsOf, valueIndicesOf } from "../../../experiments/execution/study-plan.ts";
import type { OpenedStudy } from "../../../experiments/input/open-study.ts";
import { withAppliedObjectives } from "../../../experiments/input/open-study.ts";
import { variantNamer } from "../../../experiments/results/rankings.ts";
import type { StudyHead } from "../../../experiments/results/study-tables.ts";
import type { Shard } from "../../../experiments/runner/runs.ts";
import { trialFactsOf } from "../../../outages/trial-facts.ts";
import { type AssessedScenario, type ChallengeRecord, challengeAlone } from "../../assess.ts";
import { numberedRuns } from "../../challenge/chosen-runs.ts";
import { asCandidate, joinedEvidence } from "../candidates.ts";
import { choose } from "../choose.ts";
import { type JudgedStudyRun, outcomeJsonOf } from "./stored-outcomes.ts";
import { hasBounds, type JudgedHead } from "./study-judgement.ts";

export interface VariantPolicy {
  readonly variant: number;
  readonly policy: string;
}

/** It is plain data, which a shard stores. */
export interface ChallengedVariant extends VariantPolicy, Omit<ChallengeRecord, "chosenRuns"> {
  /** What a study keeps of the runs on the worst placements of a new cluster. */
  readonly chosenRuns: readonly JudgedStudyRun[];
}

/** The result lacks the variants that an interrupt has left out. */
export async function assessVariants(
  opened: OpenedStudy,
  wanted: readonly VariantPolicy[],
  options: FollowUpOptions,
): Promise<ChallengedVariant[]> {
  // Any miss fails the study, so no result makes the challenge of another variant unnecessary.
  const assessed = await choose(
    () => wanted,
    (candidate) => challengeVariant(opened, candidate, options),
    options,
  );
  return [...assessed.values()];
}

async function challengeVariant(
  opened: OpenedStudy,
  candidate: VariantPolicy,
  options: FollowUpOptions,
): Promise<ChallengedVariant | undefined> {
  const subject = variantSubject(opened, candidate);
  const challenge = await challengeAlone(subject, "full", options);
  if (challenge === undefined) return undefined;

  const { replications } = subject.compiled;
  const facts = trialFactsOf(subject.compiled);
  const chosenRuns = numberedRuns(challenge.chosenRuns, facts.separateFailures ?? [], replications).map(
    (run) => ({
      policy: candidate.policy,
      replication: run.replication,
      metrics: run.metrics,
      facts: { hasChosenPlacement: true as const, ...(run.facts.state && { state: run.facts.state }) },
      outcomeJson: outcomeJsonOf(run, facts),
    }),
  );
  return { ...challenge, variant: candidate.variant, chosenRuns };
}

/** Returns a variant as a scenario that can be assessed. */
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

/** Returns what one shard challenges. The variants and policies are dealt to the shards in turn. */
export function variantsOfShard(head: JudgedHead, { index, count }: Shard): VariantPolicy[] {
  const candidates = valueIndicesOf(head).flatMap((_, variant) =>
    head.policies.map((policy) => ({ variant, policy })),
  );
  return candidates.filter(({ variant }, position) => position % count === index && hasBounds(head, variant));
}

/** Joins the challenges for the report. The risks of the chosen variants come first. */
export function joinedVariants(
  head: StudyHead,
  challenged: readonly ChallengedVariant[],
  chosen: readonly string[],
) {
  const nameOf = variantNamer(head);
  const isChosen = (candidate: VariantPolicy): boolean => chosen.includes(nameOf(candidate));
  const filePrefixOf = ({ variant, policy }: VariantPolicy): string =>
    `variant-${variant}${head.policies.length > 1 ? `-policy-${head.policies.indexOf(policy)}` : ""}`;
  const chosenFirst = challenged.toSorted((a, b) => Number(isChosen(b)) - Number(isChosen(a)));
  return joinedEvidence(
    chosenFirst.map((challenge) => asCandidate(challenge, nameOf(challenge), filePrefixOf(challenge))),
  );
}
