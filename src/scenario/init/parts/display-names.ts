/** Keeps the names that the user has given to services and places. */
import type { DisplayNames } from "../../../base/display-names.ts";
import type { Contribution } from "../part.ts";

export function displayNamesPart(displayNames: DisplayNames = {}): Contribution {
  if (Object.keys(displayNames).length === 0) return {};
  return {
    spec: { displayNames },
    comments: { displayNames: "the results show these names; fields take the Kubernetes names" },
  };
}
