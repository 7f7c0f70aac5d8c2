/** Finds workloads that stand in for each other, such as one Deployment for each zone. */
import { groupedBy } from "../base/units/lists.js";
import type { Model } from "../cluster/model/model.js";
import { compileMatchLabels } from "../kube/api/selectors.js";
import { isWorkload, subjectOf } from "../kube/rules/workload-kinds.js";

/** Returns each set of several workloads that one Service selects, and that run the same images. */
export function interchangeableWorkloads({ objects }: Pick<Model, "objects">): string[][] {
  const labelled = objects
    .filter(isWorkload)
    .flatMap((one) => Object.entries(one.template.labels).map((label) => ({ one, label })));
  // A Service can select only the workloads with the first label of its selector.
  const byLabel = groupedBy(labelled, ({ one, label }) => `${one.metadata.namespace} ${label}`);
  return objects.flatMap((service) => {
    if (service.kind !== "Service" || service.selector === undefined) return [];
    const selects = compileMatchLabels(service.selector);
    const selected = (
      byLabel.get(`${service.metadata.namespace} ${Object.entries(service.selector)[0]}`) ?? []
    )
      .map(({ one }) => one)
      .filter(({ template }) => selects(template.labels));
    const alike = groupedBy(selected, ({ template }) =>
      template.spec.containers.map(({ image }) => image).join(),
    );
    return [...alike.values()].filter(({ length }) => length > 1).map((some) => some.map(subjectOf));
  });
}
