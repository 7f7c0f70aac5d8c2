/**
 * Finds the objectives of the user's file that a plan for all pools does not test, because it replaces the file's failures by
 * the losses of `--survive`. An objective whose `under` names a class or a place is not among them: it stays in the planned
 * scenario, whose judgement says if no such loss occurred.
 *
 * For example, a file asks for an availability of 99.9 % and loses a centre. Without `--survive`, nothing fails in the plan's
 * runs, so a single node meets that bound. The objective has been measured, but not tested.
 */

import { selects } from "../base/failures/failure-selectors.js";
import { METRICS } from "../base/metrics/metric-table.js";
import type { OpenedScenario } from "../experiments/input/open-scenario.js";
import { DATA_METRICS } from "../experiments/runner/objectives.js";
import type { Survival } from "../outages/survivals.js";
import { selectorsOf } from "../scenario/objectives.js";
import type { ScenarioSpec } from "../scenario/schema/scenario.js";
import { classifiedFailuresOf, isByName, placesOf } from "./variant.js";

export interface UnappliedObjectives {
  /** The metrics of the objectives that are meant to hold under a failure, if the plan has no loss. */
  readonly metrics: readonly string[];
  /** The failures that an `under` names and that no loss stands for, such as one that is repaired. */
  readonly failures: readonly string[];
}

/** Returns undefined if there are none. */
export async function unappliedObjectivesOf(
  opened: OpenedScenario,
  survive: readonly Survival[],
): Promise<UnappliedObjectives | undefined> {
  const hasLosses = survive.length > 0 || opened.options.eachFailure === true;
  const metrics = hasLosses ? [] : metricsUnderFailures(opened.parsed.scenario.spec);
  const failures = await namedFailuresWithoutLoss(opened);
  return metrics.length + failures.length === 0 ? undefined : { metrics, failures };
}

/** An objective without `under` applies to all failures of its file. */
function metricsUnderFailures({ objectives = [], failures = [] }: ScenarioSpec): string[] {
  const isUnderFailures = (metric: string): boolean => {
    const definition = METRICS.Scenario.find(metric);
    if (failures.length > 0) return definition?.onlyBeforeFailure !== true;
    // Even a file without failures means a failure by these: without one, there is no RTO, and the RPO is 0.
    return definition?.onlyAfterFailure === true || DATA_METRICS.includes(metric);
  };
  const metrics = objectives.filter(({ under }) => under === undefined).map(({ metric }) => metric);
  return [...new Set(metrics)].filter(isUnderFailures);
}

async function namedFailuresWithoutLoss(opened: OpenedScenario): Promise<string[]> {
  const { objectives = [] } = opened.parsed.scenario.spec;
  const selectors = objectives.flatMap((objective) => selectorsOf(objective) ?? []).filter(isByName);
  if (selectors.length === 0) return [];
  return (await classifiedFailuresOf(opened))
    .filter((failure) => selectors.some((selector) => selects(selector, failure)))
    .filter((failure) => placesOf(failure).length === 0)
    .map(({ name }) => name);
}
