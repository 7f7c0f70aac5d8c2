/**
 * Finds the objectives of the user's file that a plan for all pools does not test, because it replaces the file's failures by
 * the losses of `--survive`. An objective whose `under` names a class or a place is not among them: it stays in the planned
 * scenario, whose judgement says if no such loss occurred.
 */

import { METRICS } from "../base/metrics/metric-table.js";
import type { OpenedScenario } from "../experiments/input/open-scenario.js";
import { DATA_METRICS } from "../experiments/runner/objectives.js";
import type { Survival } from "../outages/survivals.js";
import { selectorsOf } from "../scenario/objectives.js";
import { isByName, lossesByName } from "./variant.js";

export interface UnappliedObjectives {
  /** The metrics that only a failure can make worse, if the plan has no loss. */
  readonly metrics: readonly string[];
  /** The names in `under` that stand for no loss, such as that of a failure which is repaired. */
  readonly failures: readonly string[];
}

/** Returns undefined if there are none. */
export async function unappliedObjectivesOf(
  opened: OpenedScenario,
  survive: readonly Survival[],
): Promise<UnappliedObjectives | undefined> {
  const { objectives = [] } = opened.parsed.scenario.spec;
  const hasLosses = survive.length > 0 || opened.options.eachFailure === true;
  const metrics = objectives
    .filter(({ metric, under }) => !hasLosses && under === undefined && needsFailure(metric))
    .map(({ metric }) => metric);

  const named = objectives.flatMap((objective) => selectorsOf(objective) ?? []).filter(isByName);
  const lossesOf = named.length > 0 ? await lossesByName(opened) : undefined;
  const failures = named.filter((selector) => lossesOf?.(selector).length === 0).map(({ name }) => name);
  if (metrics.length + failures.length === 0) return undefined;
  return { metrics: [...new Set(metrics)], failures: [...new Set(failures)] };
}

/** A run without a failure has no RTO, and an RPO of 0, which meets any bound. */
function needsFailure(metric: string): boolean {
  return METRICS.Scenario.find(metric)?.onlyAfterFailure === true || DATA_METRICS.includes(metric);
}
