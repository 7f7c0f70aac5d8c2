import { closestOf } from "../../../base/spelling.ts";
import type { Field } from "../field.ts";

/**
 * Returns the mapping at `path`, and warns about its keys that are not among the space-separated `known` ones.
 * They are not errors, because a newer version of a custom resource may have more fields.
 */
export function checkKnownFields(parent: Field, path: readonly string[], known: string): Field {
  const mapping = parent.in(...path);
  const keys = known.split(" ");
  for (const [key, member] of mapping.entries()) {
    if (keys.includes(key)) continue;
    const suggestion = closestOf(key, keys);
    member.problem("unknown field, which is ignored", {
      warning: "ignoredByCluster",
      hideValue: true,
      suggestion,
    });
  }
  return mapping;
}
