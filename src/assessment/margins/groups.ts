/**
 * Divides the runs that an objective covers into groups, and says whether a group meets it with a worse input.
 *
 * The search for a margin wants to repeat as few runs as it can, so a group is the smallest set of runs that can miss the
 * objective. For example, a scenario has three runs for each of three zones. An objective on the worst run has nine groups of
 * one run. An objective on the mean must hold under each failure, so it has three groups of three.
 */

import type { CompactRun } from "../../base/metrics/replication.ts";
import {
  coveredRuns,
  NO_CONTEXT,
  type ObjectiveContext,
} from "../../experiments/runner/objective-context.ts";
import { evaluateObjectives, type Verdict } from "../../experiments/runner/objectives.ts";
import { type FailureRuns, runsByFailure } from "../../experiments/statistics/failure-runs.ts";
import { summarise } from "../../experiments/statistics/summary.ts";
import type { Objective } from "../../scenario/objectives.ts";
import { judge } from "../judgement/judge.ts";
import { fails } from "../label.ts";
import type { MarginReading } from "./limit.ts";
import type { MarginOutage } from "./outage.ts";
import type { MarginSample, MetricDistortion } from "./samples.ts";

/** A group in the unchanged scenario, with which its runs with a worse input are compared. */
export interface MarginBaseline {
  readonly objective: Objective;
  /** The stores that are caches. */
  readonly caches: readonly string[];
  /** The Services that the objective is about. */
  readonly services: readonly string[];
  readonly samples: readonly MarginSample[];
}

export interface MarginGroup extends MarginBaseline {
  readonly failure: string;
  /** One for each run. */
  readonly outages: readonly MarginOutage[];
}

export function groupsOf(
  { under, runsFraction }: Objective,
  runs: readonly CompactRun[],
  context: ObjectiveContext,
): FailureRuns<CompactRun>[] {
  const boundsWorstRun = runsFraction === 1;
  // A run on a chosen placement can be the worst, but is no random sample.
  const counted = boundsWorstRun ? runs : runs.filter(({ facts }) => !facts?.hasChosenPlacement);
  const covered = under && coveredRuns(under, context);
  const isAdded = (failure: string): boolean =>
    context.failures.some(({ name, isAdded }) => isAdded && name === failure);
  const byFailure = runsByFailure(counted, context.separateFailures).filter(
    (group) =>
      covered?.some(({ failure = group.failure }) => failure === group.failure) ?? !isAdded(group.failure),
  );
  if (!boundsWorstRun) return byFailure;
  return byFailure.flatMap((group) => group.runs.map((run) => ({ ...group, runs: [run] })));
}

/** `samples` are the group's runs with a worse input. They do not meet the objective by hiding the harm from its metric. */
export function readingOf(baseline: MarginBaseline, samples: readonly MarginSample[]): MarginReading {
  const verdicts = verdictsOf(baseline, samples);
  if (hasLostMeasurement(baseline, verdicts) || hasNewDistortion(baseline, samples))
    return { holds: false, used: Infinity };
  const measured = verdicts.filter(({ runs }) => runs > 0);
  return {
    holds: !fails(judge({ verdicts: measured }, { objectives: [baseline.objective] })),
    used: Math.max(0, ...measured.map(usedFractionOfBound)),
  };
}

/** The group's runs are all covered by the objective, so the failures that it names no longer matter. */
function verdictsOf({ objective, caches }: MarginBaseline, samples: readonly MarginSample[]): Verdict[] {
  const { under: _, ...bound } = objective;
  const policies = samples.slice(0, 1).map(({ policy }) => policy);
  return evaluateObjectives([bound], policies, summarise(policies, samples).rows, { ...NO_CONTEXT, caches });
}

/** Whether a subject that had a value has none with the worse input, and is not known to be unharmed either. */
function hasLostMeasurement(baseline: MarginBaseline, verdicts: readonly Verdict[]): boolean {
  const isStillMeasured = (subject: string): boolean =>
    verdicts.some(({ of, runs, unharmed }) => of === subject && (runs > 0 || unharmed));
  return verdictsOf(baseline, baseline.samples).some(({ of, runs }) => runs > 0 && !isStillMeasured(of));
}

function hasNewDistortion(baseline: MarginBaseline, samples: readonly MarginSample[]): boolean {
  const { objective, services } = baseline;
  const known = baseline.samples.flatMap(({ distortions }) => distortions);
  const isNew = ({ kind, of }: MetricDistortion): boolean =>
    !known.some((distortion) => distortion.kind === kind && distortion.of === of);
  // The RTO accounts by itself for an outage that the end of the run cuts off.
  const distortsObjective = ({ kind, of }: MetricDistortion): boolean =>
    services.includes(of) && !(kind === "openOutage" && objective.metric === "rto");
  return samples
    .flatMap(({ distortions }) => distortions)
    .filter(distortsObjective)
    .some(isNew);
}

/** It is above 1 for a miss. Under a lower bound on a success rate, it is the used fraction of the error budget. */
function usedFractionOfBound({ objective: { atLeast, atMost = 0 }, value, unit }: Verdict): number {
  if (value === null) return Infinity;
  const ratio = (part: number, whole: number): number => (part === 0 ? 0 : part / whole);
  if (atLeast === undefined) return ratio(value, atMost);
  return unit === "share" ? ratio(1 - value, 1 - atLeast) : ratio(atLeast, value);
}
