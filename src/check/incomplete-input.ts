/** Marks the findings that a missing part of the input may remove, such as a remote component or an encrypted patch. */

import { subjectOf } from "../kube/rules/workload-kinds.ts";
import { namespaceOf, textAt } from "../repository/deployers/context.ts";
import type { Defect, Symptom } from "./trials/types.ts";
import type { CheckInput } from "./types.ts";

/** Such a finding may not be true of the cluster, so it is at most a warning. */
export function incompleteInputMarker({
  documents,
}: CheckInput): <Found extends Symptom | Defect>(found: Found) => Found {
  const doubts = new Map(
    documents.flatMap(({ data, doubt }) => {
      if (doubt === undefined) return [];
      const metadata = { namespace: namespaceOf(data), name: textAt(data, "metadata", "name") };
      return [[subjectOf({ kind: textAt(data, "kind"), metadata }), doubt] as const];
    }),
  );
  return (found) => {
    const doubt = [...found.workloads, found.object ?? ""].map((one) => doubts.get(one)).find(Boolean);
    if (doubt === undefined) return found;
    const isCritical = found.severity === "critical";
    const effect = isCritical ? ", so it is not rated critical" : "";
    return {
      ...atMostWarning(found),
      why: `${found.why} The check lacks ${doubt}, which may change this${effect}.`,
    };
  };
}

export function atMostWarning<Found extends Symptom | Defect>(found: Found): Found {
  return {
    ...found,
    ...(found.severity === "critical" && { severity: "warning" }),
    ...(found.fullSeverity === "critical" && { fullSeverity: "warning" }),
  };
}
