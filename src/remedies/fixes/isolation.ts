/** Isolation is a part of the question, so no fix may relax it. */

import { present } from "../../base/assert.ts";
import { isDeepEqual } from "../../base/units/plain-data.ts";
import type { IsolationDemand } from "../../cluster/isolation/rules/rules.ts";
import type { Model } from "../../cluster/model/model.ts";
import { Placements } from "../../cluster/results/placement.ts";
import type { PodAffinityTerm } from "../../kube/api/affinity.ts";
import { compileLabelSelector } from "../../kube/api/selectors.ts";
import { isWorkload, subjectOf } from "../../kube/rules/workload-kinds.ts";
import type { Edit } from "../manifests/edits.ts";
import type { EditedFiles } from "./files.ts";
import type { WorkloadSituation } from "./fix.ts";

const ABOUT_PLACES: readonly IsolationDemand["kind"][] = [
  "spread",
  "survivors",
  "apart",
  "apartFrom",
  "kernel",
  "only",
  "exclusive",
];

/** Returns a rule of `spec.isolation` that says where the subject's pods may run. */
export function placementRuleOf({ isolation }: Pick<Model, "isolation">, subject: string) {
  return isolation?.rules.find(
    ({ of, demand }) => of.includes(subject) && ABOUT_PLACES.includes(demand.kind),
  );
}

/** Whether the subject has a rule in `spec.isolation`, would leave its dedicated nodes, or could join other tenants. */
export function relaxesIsolation(
  { files, model, subject }: WorkloadSituation,
  edits: readonly Edit[],
): boolean {
  if (placementRuleOf(model, subject) !== undefined) return true;
  const podIn = (version: EditedFiles) => {
    const { metadata, template } = present(
      version.manifests().target(subject),
      "an edited workload exists",
    ).workload;
    return { namespace: metadata.namespace, ...template };
  };
  const [before, after] = [podIn(files), podIn(files.with(edits))];
  const placements = new Placements(model);
  const isDedicated = (pod: typeof before): boolean => {
    const nodes = placements.eligibleNodes(pod);
    return nodes.length > 0 && nodes.every(({ taints }) => taints.length > 0);
  };
  const selectsOthers = ({ labelSelector }: PodAffinityTerm): boolean =>
    model.objects.some(
      (one) =>
        isWorkload(one) &&
        subjectOf(one) !== subject &&
        compileLabelSelector(labelSelector)(one.template.labels),
    );
  const kept = after.spec.affinity?.podAntiAffinity?.required ?? [];
  const removed = (before.spec.affinity?.podAntiAffinity?.required ?? []).filter(
    (term) => !kept.some((one) => isDeepEqual(one, term)),
  );
  return (isDedicated(before) && !isDedicated(after)) || removed.some(selectsOthers);
}
