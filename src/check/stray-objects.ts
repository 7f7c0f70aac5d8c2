/** Names the objects that may belong to the workloads of another environment than their own. */

import type { Omission } from "../base/problem.ts";
import { mappingAt } from "../base/units/plain-data.ts";
import { Field } from "../kube/read/field.ts";
import { omissionAt } from "../kube/read/omissions.ts";
import { Problems } from "../kube/read/problems.ts";
import type { YamlDocument } from "../kube/read/yaml-document.ts";
import { workloadKindOf } from "../kube/rules/workload-kinds.ts";
import { namespaceOf, textAt } from "../repository/deployers/context.ts";
import { isCompanionObject } from "../repository/environments.ts";

const REASON = "it is not known which workloads it is deployed with; list the sources in seatrial.yaml";

/** For an environment without workloads, which is not simulated. */
export function strayObjects(documents: readonly YamlDocument[]): Omission[] {
  return documents
    .filter(({ data }) => isCompanionObject(data))
    .map((document) => omissionAt(Field.root(document, new Problems()).in("metadata", "name"), REASON));
}

/** For the environment of everything without a name. `elsewhere` has the objects of the others. */
export function misplacedObjects(
  own: readonly YamlDocument[],
  elsewhere: readonly YamlDocument[],
): Omission[] {
  const [near, far] = [workloadsIn(own), workloadsIn(elsewhere)];
  const isMisplaced = (document: YamlDocument): boolean =>
    !elsewhere.includes(document) &&
    !near.some((one) => targets(document.data, one)) &&
    far.some((one) => targets(document.data, one));
  return strayObjects(own.filter(({ data }) => isCompanionObject(data)).filter(isMisplaced));
}

function workloadsIn(documents: readonly YamlDocument[]): unknown[] {
  return documents
    .map(({ data }) => data)
    .filter((data) => workloadKindOf(textAt(data, "kind")) !== undefined);
}

/** Whether a PodDisruptionBudget or an autoscaler is about the workload. */
function targets(object: unknown, workload: unknown): boolean {
  if (namespaceOf(object) !== namespaceOf(workload)) return false;
  const wanted = Object.entries(mappingAt(object, "spec", "selector", "matchLabels"));
  const labels = mappingAt(workload, "spec", "template", "metadata", "labels");
  return wanted.length > 0
    ? wanted.every(([key, value]) => labels[key] === value)
    : textAt(object, "spec", "scaleTargetRef", "name") === textAt(workload, "metadata", "name");
}
