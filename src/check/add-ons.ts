/** Attributes a weakness to an add-on that the provider manages. */
import type { Symptom } from "./trials/types.ts";

/**
 * Returns the label of the add-on whose weakness this is. The nodes' capacity is the user's matter, and so is a budget or
 * a quota of the user that acts on an add-on.
 */
export function addOnBehind(
  { workloads, object, needsWholeCluster }: Pick<Symptom, "workloads" | "object" | "needsWholeCluster">,
  addOns: ReadonlyMap<string, string>,
): string | undefined {
  const isPolicy = /^(?:poddisruptionbudget|resourcequota)\//.test(object ?? "");
  const causes = [
    ...workloads,
    ...(object !== undefined && (isPolicy || workloads.length === 0) ? [object] : []),
  ];
  return !needsWholeCluster && causes.every((one) => addOns.has(one))
    ? addOns.get(causes[0] ?? "")
    : undefined;
}
