/**
 * Finds the objectives of the user's file that a plan for all pools does not test, because it replaces the file's failures by
 * the losses of `--survive`. An objective whose `under` names a class or a place is not among them: it stays in the planned
 * scenario, whose judgement says if no such loss occurred.
 *
 * For example, a file asks for an availability of 99.9 % and loses a centre. Without `--survive`, nothing fails in the plan's
 * runs, so a single node meets that bound. The objective has been measured, but not tested.
 */

import {
  type ClassifiedFailure,
  isName,
  type NamedFailures,
  selects,
} from "../base/failures/failure-selectors.ts";
import { METRICS } from "../base/metrics/metric-table.ts";
import type { OpenedScenario } from "../experiments/input/open-scenario.ts";
import { DATA_METRICS } from "../experiments/runner/objectives.ts";
import { SURVIVALS, type Survival } from "../outages/survivals.ts";
import { selectorsOf } from "../scenario/objectives.ts";
import type { ScenarioSpec } from "../scenario/schema/scenario.ts";
import { classifiedFailuresOf, selectorsInPlan } from "./variant.ts";

export interface UnappliedObjectives {
  /** The metrics of the objectives that are meant to hold under a failure, if the plan has no loss. */
  readonly metrics: readonly string[];
  /** The failures that an `under` names and that `--survive` cannot try, such as one that is repaired. */
  readonly failures: readonly string[];
  /** The losses that come closest to the file's failures. It is empty if none resembles them, as with a cut link. */
  readonly advisedLosses: readonly Survival[];
}

/** Returns undefined if there are none. */
export async function unappliedObjectivesOf(
  opened: OpenedScenario,
  survive: readonly Survival[],
): Promise<UnappliedObjectives | undefined> {
  const { spec } = opened.parsed.scenario;
  const hasLosses = survive.length > 0 || opened.options.eachFailure === true;
  const metrics = hasLosses ? [] : metricsUnderFailures(spec);
  const named = (spec.objectives ?? []).flatMap((objective) => selectorsOf(objective) ?? []).filter(isName);
  if (metrics.length + named.length === 0) return undefined;

  const fileFailures = await classifiedFailuresOf(opened);
  const failures = [...new Set(named.flatMap((selector) => namesWithoutLoss(selector, fileFailures)))];
  if (metrics.length + failures.length === 0) return undefined;
  return { metrics, failures, advisedLosses: closestLosses(fileFailures) };
}

/** An objective without `under` applies to all failures of its file. */
function metricsUnderFailures({ objectives = [], failures = [] }: ScenarioSpec): string[] {
  const isUnderFailures = (metric: string): boolean => {
    const definition = METRICS.Scenario.find(metric);
    if (failures.length > 0) return definition?.onlyBeforeFailure !== true;
    // These need a failure even if the file lists none. A run in which nothing fails has no RTO, and its RPO is 0.
    return definition?.onlyAfterFailure === true || DATA_METRICS.includes(metric);
  };
  const metrics = objectives.filter(({ under }) => under === undefined).map(({ metric }) => metric);
  return [...new Set(metrics)].filter(isUnderFailures);
}

/** A name is returned as the user wrote it, unless it is a pattern that also matches a failure which the plan does try. */
function namesWithoutLoss(selector: NamedFailures, failures: readonly ClassifiedFailure[]): string[] {
  const matching = failures.filter((failure) => selects(selector, failure));
  const untried = matching.filter((failure) => selectorsInPlan(failure).length === 0);
  return untried.length === matching.length ? [selector.name] : untried.map(({ name }) => name);
}

/** For a file without failures, it returns the loss of a node, which every cluster can have. */
function closestLosses(failures: readonly ClassifiedFailure[]): Survival[] {
  if (failures.length === 0) return ["anyNode"];
  return SURVIVALS.filter((loss) => failures.some(({ classes }) => classes[0] === loss));
}
