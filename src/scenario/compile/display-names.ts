/** Collects the display names of a scenario. */
import type { DisplayNames } from "../../base/display-names.ts";
import type { Problems } from "../../kube/read/problems.ts";
import type { Scenario } from "../schema/scenario.ts";
import { addProblem, type Place } from "../shape.ts";

const KEY = /^(?:service\/[a-z\d-]+|site|centre|namespace|pool)\/[a-z\d][a-z\d.-]*$/;

/** A key need not name anything that exists, because a file that extends this one may have other centres. */
export function checkDisplayNames({ spec }: Scenario, place: Place, problems: Problems): void {
  const message = "expected service/NAMESPACE/NAME, site/NAME, centre/NAME, namespace/NAME or pool/NAME";
  for (const key of Object.keys(spec.displayNames ?? {}))
    if (!KEY.test(key)) addProblem(place, ["displayNames", key], { message, value: key }, problems);
}

/** Returns the field, which is absent if there are none. */
export function displayNamesOf({ metadata, spec }: Scenario): { readonly displayNames?: DisplayNames } {
  const displayNames = {
    ...(metadata.displayName !== undefined && { [`scenario/${metadata.name}`]: metadata.displayName }),
    ...spec.displayNames,
  };
  return Object.keys(displayNames).length === 0 ? {} : { displayNames };
}
