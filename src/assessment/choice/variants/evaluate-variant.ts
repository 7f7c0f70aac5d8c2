/**
 * Evaluates the objectives of one variant of a study, and judges it under each policy.
 *
 * A variant is first judged by its own runs. If it fails, nothing more is needed. If it does not, it is judged again with its
 * challenge, which can only make it worse. A variant that needs a challenge and has none is listed as unchallenged, which is
 * how the study finds out what to simulate next (assess-variants.ts).
 *
 * For example, two variants recover in about 6 minutes and in about 90 seconds, against an objective of 3 minutes. The first
 * fails and is never challenged. The second is unchallenged after the own runs, and gets its final judgement later.
 */

import { isJudged, objectivesOf } from "../../../experiments/execution/study-plan.ts";
import type { StudyHead } from "../../../experiments/results/study-tables.ts";
import { narrowedTo, type ObjectiveContext } from "../../../experiments/runner/objective-context.ts";
import { evaluateObjectives, type Verdict } from "../../../experiments/runner/objectives.ts";
import { summarise } from "../../../experiments/statistics/summary.ts";
import type { PlacementFindings } from "../../challenge/risks.ts";
import { type Judgement, withReasons } from "../../judgement/judge.ts";
import type { Reason } from "../../judgement/reasons.ts";
import { fails } from "../../label.ts";
import type { ChallengedVariant, VariantPolicy } from "./assess-variants.ts";
import { type JudgedStudyRun, mayHaveFailed, storedOutcomes, withStoredRtos } from "./stored-outcomes.ts";
import { hasBounds, isChallengeDeclined, type JudgedHead, judgeVariant } from "./study-judgement.ts";

export interface UnchallengedVariant extends VariantPolicy {
  /** False if no failure occurred in the variant's runs. */
  readonly mayHaveFailed: boolean;
}

export interface EvaluatedVariant {
  /** Those of all policies. They cover the runs on chosen placements too. */
  readonly verdicts: readonly Verdict[];
  /** By the policy. It is empty for a shard, and if the study requires nothing. */
  readonly judgements: ReadonlyMap<string, Judgement>;
  /** The challenges that count, which are those of the policies that pass their own runs. */
  readonly challenged: readonly ChallengedVariant[];
  readonly unchallenged: readonly UnchallengedVariant[];
}

/** `ownRuns` and `challenges` are those of the variant, under all policies. */
export function evaluateVariant(
  head: JudgedHead,
  variant: number,
  ownRuns: readonly JudgedStudyRun[],
  challenges: readonly ChallengedVariant[],
): EvaluatedVariant {
  let runs = ownRuns;
  let verdicts = variantVerdicts(head, variant, runs);
  const judgeUnder = (policy: string, findings?: PlacementFindings): Judgement =>
    judgeVariant(head, { variant, policy }, runs, verdicts, findings);

  const judgements = new Map<string, Judgement>();
  const challenged: ChallengedVariant[] = [];
  const unchallenged: UnchallengedVariant[] = [];
  const judgedPolicies = isJudged(head) && head.shard === undefined ? head.policies : [];
  for (const policy of judgedPolicies) {
    const ofOwnRuns = judgeUnder(policy);
    const challenge = challenges.find((candidate) => candidate.policy === policy);
    if (!hasBounds(head, variant) || fails(ofOwnRuns)) {
      judgements.set(policy, ofOwnRuns);
    } else if (challenge === undefined) {
      unchallenged.push({ variant, policy, mayHaveFailed: ownRuns.some(mayHaveFailed) });
      judgements.set(policy, withReasons(ofOwnRuns, skippedReasons(head, variant)));
    } else {
      challenged.push(challenge);
      runs = [...runs, ...challenge.chosenRuns];
      verdicts = variantVerdicts(head, variant, runs);
      judgements.set(policy, judgeUnder(policy, challenge.findings));
    }
  }
  return { verdicts, judgements, challenged, unchallenged };
}

export function variantVerdicts(
  head: StudyHead,
  variant: number,
  runs: readonly JudgedStudyRun[],
): Verdict[] {
  const { policies, shard, contexts, separateFailures } = head;
  const objectives = objectivesOf(head, variant);
  // A shard has only some of the replications, so objectives are evaluated after the merge.
  if (objectives.length === 0 || shard !== undefined) return [];
  const context = contexts?.[variant];
  const failures = context ? withOccurredFailures(context, runs) : separateFailures?.[variant];
  return evaluateObjectives(
    objectives,
    policies,
    summarise(policies, runs.map(withStoredRtos)).rows,
    failures,
  );
}

/** A run whose outcomes are unknown counts as having all failures. */
function withOccurredFailures(context: ObjectiveContext, runs: readonly JudgedStudyRun[]): ObjectiveContext {
  const failures = runs.flatMap(
    (run) => storedOutcomes(run)?.flatMap(({ occurred = [] }) => occurred) ?? context.failures,
  );
  return narrowedTo(
    context,
    failures.map(({ name }) => name),
  );
}

/** Without `--each-failure`, a missing challenge is a reason of the whole study instead (judge-study.ts). */
function skippedReasons(head: StudyHead, variant: number): Reason[] {
  if (head.eachFailure === undefined || isChallengeDeclined(head)) return [];
  return [{ kind: "unchallenged", of: "cluster", cause: "skippedVariant", variant }];
}
