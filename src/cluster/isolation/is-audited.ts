import type { KubernetesObject } from "../../kube/api/objects.ts";
import { podSpecOf } from "../../kube/rules/workload-kinds.ts";
import type { Model } from "../model/model.ts";

/** Whether the model has anything for the audit of isolation to check. */
export function isAudited({ isolation, objects }: Model): boolean {
  return isolation !== undefined || objects.some(hasPlacementConstraints);
}

/** Whether the object's pods have topology spread constraints, pod anti-affinity or required node labels. */
function hasPlacementConstraints(object: KubernetesObject): boolean {
  const { topologySpreadConstraints = [], affinity, nodeSelector = {} } = podSpecOf(object) ?? {};
  return (
    topologySpreadConstraints.length > 0 ||
    affinity?.podAntiAffinity !== undefined ||
    affinity?.nodeAffinity?.required !== undefined ||
    Object.keys(nodeSelector).length > 0
  );
}
