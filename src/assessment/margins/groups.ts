/** Divides the runs that an objective covers into the smallest groups that can miss it, and judges a group. */

import { recoveryIn } from "../../base/metrics/outage-ends.js";
import type { CompactRun } from "../../base/metrics/replication.js";
import type { Model } from "../../cluster/model/model.js";
import {
  coveredRuns,
  NO_CONTEXT,
  type ObjectiveContext,
} from "../../experiments/runner/objective-context.js";
import { evaluateObjectives, type Verdict } from "../../experiments/runner/objectives.js";
import { type FailureRuns, runsByFailure } from "../../experiments/statistics/failure-runs.js";
import { summarise } from "../../experiments/statistics/summary.js";
import { rowsOf, wasDownBefore } from "../../outages/recovery-time.js";
import { trialFactsOf } from "../../outages/trial-facts.js";
import type { Objective } from "../../scenario/objectives.js";
import { judge } from "../judgement/judge.js";
import type { Reason } from "../judgement/reasons.js";
import { overloadsIn } from "../judgement/run-reasons.js";
import { fails } from "../label.js";
import type { MarginReading } from "./limit.js";

/** What is kept of a run. */
export interface MarginSample extends Pick<CompactRun, "policy" | "replication" | "metrics"> {
  /** The Services whose metrics look better than they are. */
  readonly doubts: readonly (Reason | { readonly kind: "backlog"; readonly of: string })[];
}

export function samplesOf(
  runs: readonly CompactRun[],
  model: Model,
  objectives: readonly Objective[],
): MarginSample[] {
  const facts = trialFactsOf({ ...model, failures: [] });
  return runs.map((run) => ({
    policy: run.policy,
    replication: run.replication,
    // The metrics of the cluster show how many runs there are.
    metrics: run.metrics.filter(
      ({ metric, of }) =>
        of === "cluster" || metric === "failureRto" || objectives.some((one) => one.metric === metric),
    ),
    doubts: [
      ...overloadsIn([run], facts),
      // An overload that the scenario has too must still be over when the run ends.
      ...(facts.untimedServices ?? []).flatMap(({ of, slowSeconds }) =>
        lastResponseSeconds(run, of) > slowSeconds ? { kind: "backlog" as const, of } : [],
      ),
      ...Object.keys(run.backends ?? {}).flatMap((of): Reason[] => {
        if (wasDownBefore(run, of)) return [{ kind: "wasDown", of }];
        return rowsOf(run, of).some((row) => recoveryIn(row, of).censored)
          ? [{ kind: "openOutage", of }]
          : [];
      }),
    ],
  }));
}

function lastResponseSeconds({ series }: CompactRun, service: string): number {
  return series.rows.at(-1)?.[series.columns.indexOf(service.replace("service/", "responseTime/"))] ?? 0;
}

/** With `over: worst`, each run is a group. Otherwise, the runs of each failure are. */
export function groupsOf(
  { under, runsFraction }: Objective,
  runs: readonly CompactRun[],
  context: ObjectiveContext,
): FailureRuns<CompactRun>[] {
  const covered = under && coveredRuns(under, context);
  const counted = runs.filter(({ facts }) => runsFraction === 1 || !facts?.hasChosenPlacement);
  return runsByFailure(counted, context.separateFailures)
    .filter((group) => covered?.some(({ failure = group.failure }) => failure === group.failure) ?? true)
    .flatMap((group) => (runsFraction === 1 ? group.runs.map((run) => ({ ...group, runs: [run] })) : group));
}

export interface MarginBaseline {
  readonly objective: Objective;
  readonly caches: readonly string[];
  /** The Services that the objective is about. */
  readonly services: readonly string[];
  readonly samples: readonly MarginSample[];
}

/**
 * A change does not meet an objective by leaving nothing to measure, by an outage that the end of the run cuts off, or by
 * overloading users who never give up. The RTO accounts for the second by itself.
 */
export function readingOf(before: MarginBaseline, samples: readonly MarginSample[]): MarginReading {
  const { objective, services } = before;
  const all = verdictsOf(before, samples);
  const verdicts = all.filter(({ runs }) => runs > 0);
  const isUnmeasured = verdictsOf(before, before.samples).some(
    ({ of, runs }) => runs > 0 && !all.some((one) => one.of === of && (one.runs > 0 || one.unharmed)),
  );
  const known = before.samples.flatMap(({ doubts }) => doubts);
  const hasNewDoubt = samples
    .flatMap(({ doubts }) => doubts)
    .filter(({ kind, of }) => services.includes(of) && (kind !== "openOutage" || objective.metric !== "rto"))
    .some(({ kind, of }) => !known.some((one) => one.kind === kind && one.of === of));
  if (isUnmeasured || hasNewDoubt) return { holds: false, used: Infinity };
  return {
    holds: !fails(judge({ verdicts }, { objectives: [objective] })),
    used: Math.max(0, ...verdicts.map(usedIn)),
  };
}

function verdictsOf(
  { objective: { under: _, ...objective }, caches }: MarginBaseline,
  samples: readonly MarginSample[],
): Verdict[] {
  const policies = samples.slice(0, 1).map(({ policy }) => policy);
  return evaluateObjectives([objective], policies, summarise(policies, samples).rows, {
    ...NO_CONTEXT,
    caches,
  });
}

function usedIn({ objective: { atLeast, atMost = 0 }, value, unit }: Verdict): number {
  if (value === null) return Infinity;
  const ratio = (part: number, whole: number): number => (part === 0 ? 0 : part / whole);
  if (atLeast === undefined) return ratio(value, atMost);
  return unit === "share" ? ratio(1 - value, 1 - atLeast) : ratio(atLeast, value);
}
