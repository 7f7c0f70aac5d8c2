/**
 * Confirms the winner of a study that tunes the scheduler.
 *
 * The best of many variants is partly lucky, so its gain in the study is too high. The winner and its baseline therefore run
 * again, on seeds that played no part in the choice. Those runs are evaluated as a study of two variants, by the same rules
 * as any other. The gain has held if that study chooses the winner alone.
 *
 * For example, a study has 3 replications, numbered 0 to 2. The confirmation runs replications 3 to 7 of both variants. If
 * replication 3 shows that nothing in the runs is random, the other four are left out.
 */

import { present } from "../../../base/assert.ts";
import type { FollowUpOptions } from "../../../experiments/execution/kind.ts";
import type { OpenedStudy } from "../../../experiments/input/open-study.ts";
import { studyRankings } from "../../../experiments/results/rankings.ts";
import type { StudyRun } from "../../../experiments/results/study-runs.ts";
import type { StudyHead } from "../../../experiments/results/study-tables.ts";
import type { Confirmation, Entrant, Tuning } from "../../../experiments/results/tuning.ts";
import { type RunPlan, runPlan } from "../../../experiments/runner/runner.ts";
import type { EndedRun } from "../../../experiments/runner/runs.ts";
import {
  recoveriesOf,
  roundsOf,
  type SlowerRecovery,
  slowerRecovery,
} from "../../../experiments/statistics/slower-recovery.ts";
import { isOf, type StudySummary } from "../../../experiments/statistics/study-summary.ts";
import { isExactRun } from "../../../experiments/statistics/summary.ts";
import { formatPath } from "../../../kube/read/field.ts";
import { clairvoyantAmong, lenientAmong } from "../../../scenario/plugin-points.ts";
import { isTuningPath } from "../../../scenario/tuning-paths.ts";
import type { JudgedHead } from "./study-judgement.ts";
import { summariseStudy } from "./summarise-study.ts";

/** With fewer seeds, even a large gain is rarely clear. */
const SEEDS_MIN = 5;

/** A study whose own runs have ended. */
export interface FinishedStudy {
  readonly opened: OpenedStudy;
  readonly head: StudyHead;
  readonly ended: readonly EndedRun<StudyRun>[];
  readonly extend: ExtendStudy;
}

/**
 * Returns the study with this many rounds for these variants. A round has one run of each failure, all with the same seed.
 * The plan must know the warm-up that each variant had.
 */
export type ExtendStudy = (variants: readonly number[], rounds: number) => Promise<ExtendedStudy>;

interface ExtendedStudy {
  readonly head: JudgedHead;
  readonly plan: RunPlan<"clusterSummary", StudyRun>;
}

export interface EntrantPair {
  readonly baseline: Entrant;
  readonly winner: Entrant;
}

/** A finished run on a new seed. Its `variant` is 0 for the baseline, and 1 for the winner. */
type ConfirmingRun = Extract<EndedRun<StudyRun>, { status: "done" }>;

/** Returns undefined if a run was interrupted or ended in an error. */
export async function confirmWinner(
  study: FinishedStudy,
  pair: EntrantPair,
  { progressOf, ...runner }: FollowUpOptions,
): Promise<Extract<Tuning, Confirmation> | undefined> {
  const { opened, head } = study;
  const { baseline, winner } = pair;
  const seeds = newSeedCount(study, winner);
  const extended = await study.extend([baseline.variant, winner.variant], head.replications + seeds);
  const onProgress = progressOf?.("confirming the winner");
  const plan = confirmingPlan(extended, pair, head.replications, seeds);
  const outcomes = await runPlan(plan, { ...runner, ...(onProgress && { onProgress }) });
  const runs = outcomes.filter((run) => run.status === "done");
  if (runs.length < outcomes.length) return undefined;

  const pairHead = headOfPair({ ...extended.head, primary: head.primary, also: head.also }, pair);
  const { summary, choice } = summariseStudy(pairHead, runs);
  const isExact = runs.every((run) => isExactRun(run.read()));
  const policies = policiesOf(opened, pair);
  const confirmation: Confirmation = {
    baseline,
    winner,
    seeds: isExact ? 1 : seeds,
    isRepeated: isOneWorkloadRepeated(study, winner, runs, summary, isExact),
    lenientPolicies: lenientAmong(policies),
    isClairvoyant: clairvoyantAmong(policies).includes(winner.name),
    risk: choice.risk && { ...choice.risk, name: winner.name, rival: baseline.name },
    slower: slowerThanBaseline(study, pair, runs, extended.head),
    otherChanges: otherChanges(opened, pair),
    rankings: studyRankings(pairHead, summary),
    values: rankedValues(head, pair, runs),
  };
  const hasHeld = choice.passes && choice.chosen.join() === "winner";
  if (!hasHeld) return { outcome: "notHeld", ...confirmation };
  return { outcome: "held", ...confirmation, exported: opened.exportedPolicy(winner.variant, winner.policy) };
}

/** The winner gets at least as many new seeds as it had in the study. */
function newSeedCount({ head, ended }: FinishedStudy, winner: Entrant): number {
  const runCount = ended.filter((run) => run.variant === winner.variant && run.policyIndex === 0).length;
  return Math.max(SEEDS_MIN, Math.ceil(runCount / runsPerRound(head, winner)));
}

function runsPerRound({ separateFailures }: StudyHead, { variant }: Entrant): number {
  return Math.max(1, separateFailures?.[variant]?.length ?? 1);
}

function entrantAt({ baseline, winner }: EntrantPair, index: number): Entrant {
  return index === 0 ? baseline : winner;
}

/** The study has used at most the first `usedRounds` rounds, so the seeds of the following ones are new. */
function confirmingPlan(
  { head, plan }: ExtendedStudy,
  pair: EntrantPair,
  usedRounds: number,
  seeds: number,
): RunPlan<"clusterSummary", StudyRun> {
  const firstReplicationOf = (index: number): number =>
    usedRounds * runsPerRound(head, entrantAt(pair, index));
  return {
    variantCount: 2,
    simulation(index) {
      const { variant, policy } = entrantAt(pair, index);
      const simulation = plan.simulation(variant);
      return { ...simulation, policies: simulation.policies.filter(({ name }) => name === policy) };
    },
    runs(index, findRun) {
      // The first seed shows whether any other could give another result. The runner asks again when its runs have ended.
      const isRandom = [0, 1].some((variant) => {
        const firstRun = findRun({ variant, policyIndex: 0, replication: firstReplicationOf(variant) });
        return firstRun?.status === "done" && !isExactRun(firstRun.read());
      });
      const length = (isRandom ? seeds : 1) * runsPerRound(head, entrantAt(pair, index));
      return Array.from({ length }, (_, run) => ({
        policyIndex: 0,
        replication: firstReplicationOf(index) + run,
      }));
    },
    keep: (output, id) => ({
      ...plan.keep(output, { ...id, variant: entrantAt(pair, id.variant).variant }),
      facts: { randomness: output.facts.randomness ?? "cluster" },
    }),
  };
}

/** Describes a study whose two variants are called `baseline` and `winner`. */
function headOfPair(head: JudgedHead, { baseline, winner }: EntrantPair): JudgedHead {
  const { contexts, separateFailures, eachFailure, requirements } = head;
  const ofPair = <Item>(byVariant: readonly Item[]): Item[] =>
    [baseline, winner].map(({ variant }) => present(byVariant[variant], "the study has this variant"));
  return {
    ...head,
    axes: [{ name: "entrant", values: ["baseline", "winner"] }],
    tunedAxes: [0],
    policies: head.policies.slice(0, 1),
    ...(eachFailure && { eachFailure: ofPair(eachFailure) }),
    ...(requirements && { requirements: ofPair(requirements) }),
    ...(contexts && { contexts: ofPair(contexts) }),
    ...(separateFailures && { separateFailures: ofPair(separateFailures) }),
  };
}

/** Whether the new seeds only repeated the workload of the study, as on a recorded log. They then confirm nothing. */
function isOneWorkloadRepeated(
  { opened, head }: FinishedStudy,
  winner: Entrant,
  runs: readonly ConfirmingRun[],
  summary: StudySummary,
  isExact: boolean,
): boolean {
  // Fixed manifests are the whole workload, whereas a replay of arrivals is only one sample of it.
  if (!isExact && opened.compiledVariant(winner.variant).model.arrivals.length === 0) return false;
  const hasRandomArrivals = runs.some((run) => run.read().facts?.randomness === "arrivals");
  const isPrimaryConstant = summary.rows.every((row) => !isOf(head.primary, row) || row.min === row.max);
  return !hasRandomArrivals && isPrimaryConstant;
}

/** Returns the policy of each entrant, under the entrant's name. */
function policiesOf(opened: OpenedStudy, { baseline, winner }: EntrantPair) {
  return [baseline, winner].flatMap(({ variant, policy, name }) =>
    opened
      .compiledVariant(variant)
      .policies.filter((compiled) => compiled.name === policy)
      .map((compiled) => ({ ...compiled, name })),
  );
}

/** An outage counts whether it occurred in the study or on the new seeds. */
function slowerThanBaseline(
  { head, ended }: FinishedStudy,
  { baseline, winner }: EntrantPair,
  runs: readonly ConfirmingRun[],
  extendedHead: StudyHead,
): SlowerRecovery | undefined {
  const [ofBaseline, ofWinner] = [baseline, winner].map(({ variant, policy, name }, index) => {
    const inStudy = ended.filter(
      (run) => run.variant === variant && head.policies[run.policyIndex] === policy,
    );
    const onNewSeeds = runs.filter((run) => run.variant === index);
    return recoveriesOf(name, [
      ...roundsIn(inStudy, head, variant),
      ...roundsIn(onNewSeeds, extendedHead, variant),
    ]);
  });
  return slowerRecovery(ofWinner, ofBaseline);
}

function roundsIn(runs: readonly EndedRun<StudyRun>[], { separateFailures }: StudyHead, variant: number) {
  const results = runs.flatMap((run) =>
    run.status === "done" ? { ...run.read(), replication: run.replication } : [],
  );
  return roundsOf(results, separateFailures?.[variant]?.length);
}

/** One value of an axis can set both the scheduler's fields and others, such as the number of nodes. This lists the others. */
function otherChanges({ study }: OpenedStudy, { baseline, winner }: EntrantPair): string[] {
  const otherSettingsOf = ({ variant }: Entrant): Map<string, string> => {
    const settings = study.variants[variant]?.settings.filter(({ path }) => !isTuningPath(path));
    return new Map(settings?.map(({ path, value }) => [formatPath(path), JSON.stringify(value)]));
  };
  const before = otherSettingsOf(baseline);
  const after = otherSettingsOf(winner);
  const paths = new Set([...before.keys(), ...after.keys()]);
  return [...paths].filter((path) => before.get(path) !== after.get(path));
}

/** Returns the rows of confirmation.csv. */
function rankedValues(
  { primary, also }: StudyHead,
  pair: EntrantPair,
  runs: readonly ConfirmingRun[],
): Confirmation["values"] {
  return runs.flatMap(({ variant: index, replication, read }) =>
    read()
      .metrics.filter((row) => [primary, ...also].some((metric) => isOf(metric, row)))
      .map((row) => ({ ...row, entrant: entrantAt(pair, index), replication })),
  );
}
