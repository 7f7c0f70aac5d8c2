/** Finds workloads that stand in for each other behind one Service, such as one Deployment for each zone. */
import type { Model } from "../../cluster/model/model.ts";
import { compileMatchLabels } from "../../kube/api/selectors.ts";
import { isWorkload, subjectOf } from "../../kube/rules/workload-kinds.ts";

/** Returns each set of several workloads that one Service selects, and that run the same images. */
export function interchangeableWorkloads({ objects }: Pick<Model, "objects">): string[][] {
  // A cluster can have thousands of Services and workloads, so the workloads are indexed by each of their labels.
  const labelled = objects
    .filter(isWorkload)
    .flatMap((workload) => Object.entries(workload.template.labels).map((label) => ({ workload, label })));
  const byLabel = Map.groupBy(labelled, ({ workload, label }) =>
    labelKey(workload.metadata.namespace, label),
  );

  return objects.flatMap((service) => {
    if (service.kind !== "Service" || service.selector === undefined) return [];
    // A Service can select only workloads that have the first label of its selector.
    const [firstLabel] = Object.entries(service.selector);
    if (firstLabel === undefined) return [];
    const candidates = byLabel.get(labelKey(service.metadata.namespace, firstLabel)) ?? [];
    const selects = compileMatchLabels(service.selector);
    const selected = candidates
      .map(({ workload }) => workload)
      .filter(({ template }) => selects(template.labels));
    const byImages = Map.groupBy(selected, ({ template }) =>
      template.spec.containers.map(({ image }) => image).join(),
    );
    return [...byImages.values()]
      .filter((workloads) => workloads.length > 1)
      .map((workloads) => workloads.map(subjectOf));
  });
}

function labelKey(namespace: string, [key, value]: readonly [string, string]): string {
  return `${namespace} ${key}=${value}`;
}
