/**
 * Challenges the placements of a study's variants under `--each-failure`, as `--variant` does for one.
 *
 * Only a variant that passes its own runs needs that. A shard cannot tell which do, so it challenges its part of all
 * variants, and stores the results for `seatrial merge`.
 */
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { present } from "../../base/assert.js";
import type { FollowUpOptions } from "../../experiments/execution/kind.js";
import { objectivesOf } from "../../experiments/execution/study-plan.js";
import { BadInput } from "../../experiments/input/bad-input.js";
import type { OpenedStudy } from "../../experiments/input/open-study.js";
import { variantNamer } from "../../experiments/results/rankings.js";
import type { ResultFile } from "../../experiments/results/results-folder.js";
import type { StudyRun } from "../../experiments/results/study-runs.js";
import { PLACEMENTS_FILE, type StudyHead } from "../../experiments/results/study-tables.js";
import type { Shard } from "../../experiments/runner/runs.js";
import type { MeasuredRun } from "../../experiments/statistics/summary.js";
import { numberedRuns } from "../../outages/risks.js";
import { trialFactsOf } from "../../outages/trial-facts.js";
import type { ChallengedCandidate } from "./candidate-challenges.js";
import type { ChallengedScenario } from "./challenge.js";
import { type JudgedHead, outcomeJsonOf, requiresAnythingOf } from "./study-judgement.js";

export interface VariantPolicy {
  readonly variant: number;
  readonly policy: string;
}

export interface ChallengedVariant extends VariantPolicy, Omit<ChallengedScenario, "chosenRuns"> {
  /** What a study keeps of the runs on the worst placements of a new cluster. */
  readonly chosenRuns: readonly (MeasuredRun & Pick<StudyRun, "outcomeJson">)[];
}

/** The result lacks the variants that an interrupt has left out. */
export async function challengeVariants(
  { plan, openedVariant, compiledVariant }: OpenedStudy,
  wanted: readonly VariantPolicy[],
  runner: FollowUpOptions,
): Promise<ChallengedVariant[]> {
  // This module loads the simulator, which the main thread otherwise does not need.
  const { challengeScenario } = await import("./challenge.js");
  const challenged: ChallengedVariant[] = [];
  for (const { variant, policy } of wanted) {
    const [opened, compiled] = [openedVariant(variant), compiledVariant(variant)];
    const isOwn = ({ name }: { readonly name: string }): boolean => name === policy;
    const { chosenRuns, ...rest } = await challengeScenario(
      {
        ...opened,
        policies: opened.policies.filter(isOwn),
        options: { ...opened.options, policy: [policy] },
      },
      {
        compiled: { ...compiled, policies: compiled.policies.filter(isOwn) },
        objectives: objectivesOf(plan, variant),
      },
      [],
      runner,
    );
    if (runner.signal?.aborted === true) break;
    const facts = trialFactsOf(compiled.model);
    const failures = present(plan.separateFailures?.[variant], "the standard failures take turns");
    const kept = numberedRuns(chosenRuns, failures, compiled.replications).map((run) => ({
      policy,
      replication: run.replication,
      metrics: run.metrics,
      facts: { hasChosenPlacement: true } as const,
      outcomeJson: outcomeJsonOf(run, facts),
    }));
    challenged.push({ ...rest, variant, policy, chosenRuns: kept });
  }
  return challenged;
}

/** Returns what one shard challenges. */
export function partOf(head: JudgedHead, { index, count }: Shard): VariantPolicy[] {
  const all = (head.eachFailure ?? []).flatMap((_, variant) =>
    head.policies.map((policy) => ({ variant, policy })),
  );
  return all.filter(
    ({ variant }, position) => position % count === index && requiresAnythingOf(head, variant),
  );
}

/** The chosen variants come first. */
export function variantCandidates(
  head: StudyHead,
  challenged: readonly ChallengedVariant[],
  chosen: readonly string[],
): ChallengedCandidate[] {
  const nameOf = variantNamer(head);
  return challenged
    .map((one) => {
      const policy = head.policies.length > 1 ? `-policy-${head.policies.indexOf(one.policy)}` : "";
      return { ...one, name: nameOf(one), filePrefix: `variant-${one.variant}${policy}` };
    })
    .sort((a, b) => Number(chosen.includes(b.name)) - Number(chosen.includes(a.name)));
}

export function challengeFiles(challenged: readonly ChallengedVariant[]): ResultFile[] {
  return challenged.length === 0
    ? []
    : [{ file: PLACEMENTS_FILE, chunks: [`${JSON.stringify(challenged)}\n`] }];
}

/** The shards of earlier versions have no such file. */
export function readChallenges(folder: string): ChallengedVariant[] {
  const file = join(folder, PLACEMENTS_FILE);
  if (!existsSync(file)) return [];
  try {
    const stored: unknown = JSON.parse(readFileSync(file, "utf8"));
    if (Array.isArray(stored)) return stored;
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error;
  }
  throw new BadInput([
    `${file}: expected the file as the shard wrote it; run the shard again without --resume`,
  ]);
}
