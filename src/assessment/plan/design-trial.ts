/**
 * Judges the trial of a design under one failure.
 *
 * The search for designs asks about the same runs many times, with other bounds: which design is the cheapest for an RTO of
 * five minutes, and which for one of thirty? A trial therefore keeps its measurements instead of verdicts, and this module
 * judges them against whatever bounds it is given. For example, a trial that recovers in eight minutes misses the first
 * bound and meets the second, without being simulated twice.
 */

import { type ClassifiedFailure, selects } from "../../base/failures/failure-selectors.ts";
import { evaluateObjectives, isUntested, type Verdict } from "../../experiments/runner/objectives.ts";
import type { SummaryRow } from "../../experiments/statistics/summary.ts";
import type { RequiredRecovery } from "../../outages/trial-facts.ts";
import type { Objective } from "../../scenario/objectives.ts";
import type { JudgedHarm } from "../judgement/harms.ts";
import { judge, type PolicyOutcome } from "../judgement/judge.ts";
import type { Reason } from "../judgement/reasons.ts";
import { fails } from "../label.ts";
import { unmetHarms } from "./loss.ts";
import { distinctWarnings, reasonsOfTrials } from "./reasons.ts";

/** It is plain data, because the journal stores it. */
export interface MeasuredDesign {
  readonly failure: ClassifiedFailure;
  /** What is judged, without the verdicts, whose bounds vary. */
  readonly judged: PolicyOutcome;
  readonly recovery: RequiredRecovery;
  readonly policy: string;
  /** The rows of the objectives' metrics, and the latencies in normal operation. */
  readonly summary: readonly SummaryRow[];
  readonly caches: readonly string[];
}

/** Returns no verdict if the objective is not about this failure, or if its runs have no such metric. */
export function verdictsOf(objective: Objective, trial: MeasuredDesign): Verdict[] {
  const { failure, policy, summary, caches } = trial;
  const applies = objective.under?.some((selector) => selects(selector, failure)) ?? true;
  if (!applies || isUntested(objective, summary)) return [];
  return evaluateObjectives([objective], [policy], summary, {
    separateFailures: [],
    failures: [failure],
    caches,
  });
}

/** Returns the verdicts that fail one of the `bounds`. */
export function missedVerdictsOf(
  objective: Objective,
  trial: MeasuredDesign,
  bounds: readonly Objective[],
): Verdict[] {
  const { judged, recovery } = trial;
  // Each verdict is judged alone, with the only harm that depends on its bound: capacity that comes later than the RTO.
  const harms = judged.harms?.filter(({ kind }) => kind === "growth") ?? [];
  return verdictsOf(objective, trial).filter((verdict) =>
    fails(judge({ ...judged, reasons: [], harms, verdicts: [verdict] }, { objectives: bounds, recovery })),
  );
}

/** Returns the harms that the required recovery forbids. */
export function unmetHarmsOf(
  { judged, recovery }: Pick<MeasuredDesign, "judged" | "recovery">,
  bounds: readonly Objective[] = [],
): JudgedHarm[] {
  return unmetHarms(judge({ ...judged, reasons: [] }, { objectives: bounds, recovery }));
}

/** Returns what keeps a design that has passed its trials from a plain PASS. */
export function reasonsAgainstDesign(
  trials: readonly MeasuredDesign[],
  objectives: readonly Objective[],
): Reason[] {
  const outcomes = trials.map((trial) => ({
    ...trial.judged,
    verdicts: objectives.flatMap((objective) => verdictsOf(objective, trial)),
  }));
  const measured = new Set(outcomes.flatMap(({ verdicts }) => verdicts.map(({ objective }) => objective)));
  const unmeasured = objectives.filter((objective) => !measured.has(objective));
  return distinctWarnings([
    ...unmeasured.map(({ of, metric }): Reason => ({ kind: "unmeasured", of, metric })),
    ...reasonsOfTrials(outcomes, trials[0]?.recovery),
  ]);
}
