/**
 * Decides by simulation whether a set of node counts survives the losses of a plan.
 *
 * A search tries many counts, and most are too small. The cases are therefore assessed one at a time, and the first that
 * fails ends the trial. Counts that only just suffice can pass by a lucky placement, so those that pass are tried again with
 * other seeds, within a budget. The losses are repeated only for a seed that places the pods in a new way.
 *
 * For example, with the losses of centres a and b, the cases are: seed 0 without a loss, under a and under b; seed 1 without
 * a loss, which places the pods as seed 0 did; and seed 2, which does not, without a loss, under a and under b.
 */

import { assert } from "../../base/assert.ts";
import { sumOf } from "../../base/units/lists.ts";
import type { Counts } from "../../placement/pools/counts.ts";
import type { RequirementsInput } from "../../scenario/schema/requirements.ts";
import { mustRecover } from "../judgement/required-recovery.ts";
import type { HarmExcuses } from "./excuses.ts";
import type { ExcusableHarm } from "./loss.ts";
import type { LossCase, LossTrials, TriedLoss, TriedNodes } from "./trials.ts";

export interface ConfirmationRules {
  readonly excuses: HarmExcuses;
  /** Those of the user's file. Under their failures, today's outages are no excuse. */
  readonly required: RequirementsInput | undefined;
  /** The name of the loss to try before the others, because it has rejected similar counts. */
  readonly firstLoss?: string | undefined;
  /** If true, only the scenario's own seed is tried. */
  readonly isQuick: boolean;
  /** It scales the budget for other seeds. */
  readonly effort: number;
  /** Called before each seed, with the runs that are expected if the counts pass. */
  readonly onEstimate?: (runsLeft: number) => void;
}

export interface JudgedCase<Findings extends TriedLoss> {
  readonly lossCase: LossCase;
  readonly findings: Findings;
  /** Each harm of the findings is in one of these two lists. */
  readonly excused: readonly ExcusableHarm[];
  readonly unexcused: readonly ExcusableHarm[];
}

export interface ConfirmedCounts<Findings extends TriedLoss> {
  /** In the order in which they were tried. */
  readonly passed: readonly JudgedCase<Findings>[];
  /** The case that has ended the trial. Without one, the counts are enough. */
  readonly failed?: JudgedCase<Findings>;
  /** The number of other seeds that the budget allows. */
  readonly affordableSeeds: number;
}

/** The most runs without a loss, over all seeds. */
const RUNS_MAX = 24;
/** The budget for other seeds, in simulation events. */
const OTHER_SEEDS_EVENTS_MAX = 750_000;

export async function confirmCounts<Findings extends TriedLoss>(
  counts: Counts,
  trials: LossTrials<Findings>,
  rules: ConfirmationRules,
): Promise<ConfirmedCounts<Findings>> {
  const cost = await costOfSeed(counts, trials);
  const affordableSeeds = affordableSeedsOf(cost, rules.effort);
  const lastSeed = rules.isQuick ? 0 : affordableSeeds;
  const passed: JudgedCase<Findings>[] = [];
  const arrangements = new Set<string>();
  for (let seed = 0; seed <= lastSeed; seed++) {
    const newFraction = seed === 0 ? 1 : arrangements.size / seed;
    const runsPerSeed = cost.intactRuns + Math.ceil(newFraction * cost.lossRuns);
    rules.onEstimate?.((lastSeed - seed + 1) * runsPerSeed);
    const intact = { counts, seed, loss: undefined };
    const { arrangement } = await trials.findings(intact);
    const cases = arrangements.has(arrangement) ? [intact] : await casesOf(intact, trials, rules.firstLoss);
    arrangements.add(arrangement);
    for (const lossCase of cases) {
      const judged = await judgeCase(lossCase, await trials.findings(lossCase), rules, affordableSeeds);
      if (judged.findings.lacksPods || judged.unexcused.length > 0)
        return { passed, failed: judged, affordableSeeds };
      passed.push(judged);
    }
  }
  assert(passed.length > 0, "counts that pass were simulated");
  return { passed, affordableSeeds };
}

async function judgeCase<Findings extends TriedLoss>(
  lossCase: LossCase,
  findings: Findings,
  { excuses, required }: ConfirmationRules,
  otherSeeds: number,
): Promise<JudgedCase<Findings>> {
  const isRecoveryRequired = findings.outcomes.some((outcome) => mustRecover(outcome, required));
  const excused: ExcusableHarm[] = [];
  const unexcused: ExcusableHarm[] = [];
  for (const harm of findings.harms) {
    // While pods are lacking, any harm may be a consequence of that.
    const mayExcuse = !findings.lacksPods && (harm.kind === "objective" || !isRecoveryRequired);
    if (mayExcuse && (await excuses.accepts(harm, lossCase, otherSeeds))) excused.push(harm);
    else unexcused.push(harm);
  }
  return { lossCase, findings, excused, unexcused };
}

async function casesOf(
  nodes: TriedNodes,
  trials: LossTrials,
  firstLoss: string | undefined,
): Promise<LossCase[]> {
  const losses = await trials.losses(nodes);
  const ordered = [
    ...losses.filter(({ name }) => name === firstLoss),
    undefined,
    ...losses.filter(({ name }) => name !== firstLoss),
  ];
  return ordered.map((loss) => ({ ...nodes, loss }));
}

interface SeedCost {
  readonly intactRuns: number;
  /** The events of all runs without a loss. */
  readonly intactSteps: number;
  readonly lossRuns: number;
}

async function costOfSeed(counts: Counts, trials: LossTrials): Promise<SeedCost> {
  const { steps, replications } = await trials.findings({ counts, seed: 0, loss: undefined });
  const losses = await trials.losses({ counts, seed: 0 });
  return { intactRuns: replications, intactSteps: steps, lossRuns: sumOf(losses, ({ rounds }) => rounds) };
}

/** It assumes that a run under a loss takes as many events as one without. */
function affordableSeedsOf({ intactRuns, intactSteps, lossRuns }: SeedCost, effort: number): number {
  const runsPerSeed = intactRuns + lossRuns;
  const withinEvents =
    (effort * OTHER_SEEDS_EVENTS_MAX * intactRuns) / (Math.max(1, intactSteps) * runsPerSeed);
  const withinRuns = RUNS_MAX / intactRuns - 1;
  return Math.floor(Math.max(0, Math.min(withinRuns, withinEvents)));
}
