/**
 * Applies the objectives for the loss of a place to the loss of its parts.
 *
 * An objective for the loss of a centre is meant for its racks and nodes too, and a smaller loss can be the worse one. A part
 * without an RTO or RPO objective of its own is therefore compared with that of the nearest place around it that has one. A
 * miss is a WARN and no FAIL, because the user has not named that failure.
 *
 * For example, `web` must recover from any centre within 10 minutes, and does so in 7. A rack with three of a centre's five
 * nodes makes the zone unhealthy, so that Kubernetes evicts nothing and `web` is down until the repair. That is a WARN.
 */

import { appliesTo, type ClassifiedFailure } from "../../base/failures/failure-selectors.ts";
import type { MetricValue, PartOfFailure } from "../../base/metrics/replication.ts";
import { boundedBy } from "../../base/objective-subjects.ts";
import { DATA_METRICS } from "../../experiments/runner/objectives.ts";
import { injectedIn } from "../../experiments/statistics/failure-runs.ts";
import type { OutageRun } from "../../outages/recovery-time.ts";
import type { FailureFacts } from "../../outages/trial-facts.ts";
import type { EnclosingPlace } from "../../scenario/failure-classes.ts";
import type { Objective } from "../../scenario/objectives.ts";
import type { PolicyOutcome } from "./judge.ts";
import type { Reason } from "./reasons.ts";

/** The worst RTO or loss of data of one subject under the loss of a part of a place. It is plain data. */
export interface PartHarm extends Omit<PartOfFailure, "sharedWith"> {
  readonly metric: string;
  readonly of: string;
  readonly isCache?: true;
  /** The smallest comes first. */
  readonly places: readonly EnclosingPlace[];
}

const METRICS_OF_HARM: readonly string[] = ["rto", ...DATA_METRICS];

/** `turn` is the failure whose runs these are, if the failures take turns. */
export function partHarmsIn(
  runs: readonly OutageRun[],
  turn: string | undefined,
  factsByFailure: ReadonlyMap<string, FailureFacts>,
  caches: readonly string[] = [],
): PartHarm[] {
  const harms = runs.flatMap((run) => {
    const injected = injectedIn([run]);
    return run.metrics
      .filter(({ metric, untouched }) => METRICS_OF_HARM.includes(metric) && !untouched)
      .flatMap((measured) =>
        valuesByFailure(withoutSteps(measured, run), injected, turn).flatMap(
          ({ failure, value, censored }): PartHarm[] => {
            const { metric, of } = measured;
            const places = factsByFailure.get(failure)?.enclosingPlaces;
            // A harmless failure just before the end of the run has an RTO that is censored at 0.
            const isHarmless = value === 0 && (metric === "rto" || !censored);
            if (places === undefined || isHarmless) return [];
            const isCache = DATA_METRICS.includes(metric) && caches.includes(of);
            return [{ failure, metric, of, value, censored, ...(isCache && { isCache }), places }];
          },
        ),
      );
  });
  return worstPartHarms(harms);
}

/** Keeps the worst of each failure, metric and subject. */
export function worstPartHarms(harms: readonly PartHarm[]): PartHarm[] {
  const groups = Map.groupBy(harms, ({ failure, metric, of }) => JSON.stringify([failure, metric, of]));
  return [...groups.values()].flatMap((group) =>
    group.toSorted((a, b) => Number(b.censored) - Number(a.censored) || b.value - a.value).slice(0, 1),
  );
}

/** A single run decides, because even under a covered failure, one run outside the bound is a WARN. */
export function partReasons(
  { partHarms = [], occurred = [], course }: PolicyOutcome,
  objectives: readonly Objective[],
): Reason[] {
  return partHarms.flatMap((harm): Reason[] => {
    const { failure: part, of, value, censored } = harm;
    const loss = occurred.find(({ name }) => name === part);
    const inherited = loss && inheritedBound(harm, loss, objectives);
    if (inherited === undefined) return [];
    const isWithinBound = value <= inherited.atMost;
    if (isWithinBound && !censored) return [];
    const isOpen = censored && harm.metric === "rto" && course === "unknown";
    if (isWithinBound && isOpen) return [{ kind: "openOutage", of }];
    // The length of the run is no result.
    const reached = censored && !isOpen ? null : value;
    return [{ kind: "missedForPart", of, part, ...inherited, reached, ...(isOpen && { isOpen }) }];
  });
}

/** Like an objective that names failures, this leaves out the outage that a runbook's step causes without them. */
function withoutSteps(measured: MetricValue, { metrics }: OutageRun): MetricValue {
  const ofFailures =
    measured.metric === "rto" &&
    metrics.find(({ metric, of }) => metric === "failureRto" && of === measured.of);
  return ofFailures
    ? { ...measured, value: ofFailures.value, censored: ofFailures.censored === true }
    : measured;
}

/** A failure that shares an outage with another is not blamed for it, unless the other is a condition of every turn. */
function valuesByFailure(
  { value, censored = false, byFailure }: MetricValue,
  injected: readonly string[],
  turn: string | undefined,
): Omit<PartOfFailure, "sharedWith">[] {
  if (byFailure)
    return byFailure.filter(({ failure, sharedWith }) => sharedWith.length === 0 || failure === turn);
  const failure = turn ?? (injected.length === 1 ? injected[0] : undefined);
  return failure === undefined ? [] : [{ failure, value, censored }];
}

/** Returns the strictest bound for the nearest place that has one. It is undefined if the part has a bound of its own. */
function inheritedBound(
  { metric, of, isCache, places }: PartHarm,
  part: ClassifiedFailure,
  objectives: readonly Objective[],
): Pick<Reason<"missedForPart">, "place" | "bounded" | "atMost"> | undefined {
  const onSubject = objectives.filter(
    (objective) => objective.metric === metric && (isCache ? objective.of === of : boundedBy(objective)(of)),
  );
  const boundsUnder = (failure: ClassifiedFailure): number[] =>
    onSubject.filter((objective) => appliesTo(objective, failure)).flatMap(({ atMost }) => atMost ?? []);
  if (boundsUnder(part).length > 0) return undefined;
  const nearest = places.find(({ loss }) => boundsUnder(loss).length > 0);
  return nearest && { place: nearest.name, bounded: metric, atMost: Math.min(...boundsUnder(nearest.loss)) };
}
