/**
 * Describes the suspects that a search has left open, because it has reached its limit on runs.
 *
 * Such a placement may well be harmless, so no remedy is named. The user gets the placement, and a scenario that starts on it.
 */

import { present } from "../../base/assert.ts";
import type { OpenedScenario } from "../../experiments/input/open-scenario.ts";
import { classifyFailure } from "../../scenario/failure-classes.ts";
import { coversAny } from "../judgement/coverage.ts";
import type { StartTimeSearch } from "./placements.ts";
import type { UntriedPlacement } from "./risks.ts";
import { failureFields, placementFields, witnessFile } from "./witness.ts";
import { exposedPlacement } from "./witnessed-risks.ts";

/** Lists each subject once, unless it has a risk, which already says that its placement matters. */
export function untriedPlacements(
  files: OpenedScenario,
  { untried, risks, trials: { original, atUs } }: StartTimeSearch,
  takenFiles: Set<string>,
): UntriedPlacement[] {
  const { model, policies } = original.compiled;
  const withoutRisk = untried.filter(({ suspect }) => !risks.some(({ risk }) => risk.of === suspect.of));
  return Array.from(Map.groupBy(withoutRisk, ({ suspect }) => suspect.of).values(), ([first]) => {
    const { suspect, candidate } = present(first, "a group is not empty");
    const { failure, placement, place } = candidate;
    const classes = [classifyFailure(failure.turn, model.topology)];
    const wanted = original.objectives
      .filter((objective) => coversAny(classes, { objectives: [objective], recovery: undefined }))
      .map((objective) => ({ objective }));
    const fields = {
      ...placementFields(files, placement),
      ...failureFields({ failure, run: {}, results: { model } }, files, original.objectives, wanted, atUs),
    };
    return {
      policy: present(policies[0], "a version has a policy").name,
      of: suspect.of,
      failure: failure.turn.name,
      placement: exposedPlacement(suspect, candidate),
      witness: {
        file: witnessFile(suspect.of, place, takenFiles),
        fields,
        ...(model.onlyFailure && !fields.failures && { failure: model.onlyFailure.name }),
      },
    };
  });
}
