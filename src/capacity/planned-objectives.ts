/**
 * Limits the objectives and requirements of `planned.yaml` to the failures that the plan has tried. `seatrial run` would
 * otherwise add the others, which the planned nodes were never meant to survive.
 *
 * For example, a plan survives `anyCentre`, and an objective is for `anyCentre` and `anySite`. The second class is replaced by
 * the sites that consist of one centre, because only those were lost.
 */

import { isName, type PlaceSelector, selects } from "../base/failures/failure-selectors.ts";
import { isDeepEqual } from "../base/units/plain-data.ts";
import type { Model } from "../cluster/model/model.ts";
import { listsEvery } from "../outages/missing-failures.ts";
import { classifyFailure } from "../scenario/failure-classes.ts";
import { selectorsOf } from "../scenario/objectives.ts";
import type { Scenario } from "../scenario/schema/scenario.ts";
import { distinct } from "./plan-requirements.ts";

/** `model` is the compiled scenario. */
export function withPlannedObjectives({ spec, ...head }: Scenario, model: Model): Scenario {
  const objectives = spec.objectives?.flatMap((objective) => {
    const selectors = selectorsOf(objective);
    const under = selectors?.flatMap((selector): string | (string | PlaceSelector)[] =>
      isName(selector) ? selector.name : plannedPart(selector, model),
    );
    if (under === undefined || isDeepEqual(under, [objective.under].flat())) return objective;
    return under.length === 0 ? [] : { ...objective, under: distinct(under) };
  });
  const recoverFrom = spec.requirements?.recoverFrom?.flatMap((selector) => plannedPart(selector, model));
  const requirements = recoverFrom && { ...spec.requirements, recoverFrom: distinct(recoverFrom) };
  return {
    ...head,
    spec: { ...spec, ...(objectives && { objectives }), ...(requirements && { requirements }) },
  };
}

function plannedPart(selector: PlaceSelector, model: Model): PlaceSelector[] {
  const planned = model.failures
    .map((failure) => classifyFailure(failure, model.topology))
    .filter((failure) => selects(selector, failure));
  if (planned.length > 0 && listsEvery(selector, model)) return [selector];
  return planned.flatMap(({ centre, site }): PlaceSelector[] => {
    if (selector === "anySite" && site !== undefined) return [{ site }];
    return centre === undefined ? [] : [{ centre }];
  });
}
