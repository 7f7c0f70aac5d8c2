/** Finds the cases in a snapshot in which Karpenter would do something that the dry run does not model. */

import { type Assumption, assumed } from "../../../base/assumption.ts";
import { counted } from "../../../base/text-table.ts";
import {
  conflictingKey,
  labelRequirements,
  requirementsOf,
} from "../../../cluster/autoscaling/rules/karpenter/requirements.ts";
import type { KarpenterState, NodeState } from "../../../cluster/autoscaling/rules/karpenter/types.ts";
import { LABEL_CAPACITY_TYPE } from "../../../kube/api/karpenter.ts";
import type { KubernetesObject } from "../../../kube/api/objects.ts";

/** Returns an assumption for each such case. */
export function unmodelledCases(objects: readonly KubernetesObject[], state: KarpenterState): Assumption[] {
  const marked = new Set(
    objects.flatMap((object) => (object.kind === "NodeClaim" && object.isDrifted ? [object.nodeName] : [])),
  );
  const managed = state.nodes.filter(({ claim, isDeleting }) => claim !== undefined && !isDeleting);
  const drifted = managed.filter((node) => marked.has(node.name) || breaksRequirements(node));
  const expired = managed.filter(
    ({ claim }) => claim?.expireAfterUs !== undefined && state.nowUs >= claim.createdUs + claim.expireAfterUs,
  );
  const pools = state.nodePools.map(({ object }) => object);
  const reserving = pools.find(({ requirements }) =>
    requirements.some(
      ({ key, operator, values }) =>
        key === LABEL_CAPACITY_TYPE && operator === "In" && values.includes("reserved"),
    ),
  );
  return [
    drifted.length > 0 &&
      assumed(`drift is ignored, although Karpenter would replace ${namesOf(drifted)} for it`),
    expired.length > 0 && assumed(`expireAfter is ignored, although it has passed for ${namesOf(expired)}`),
    reserving !== undefined && assumed(`NodePool ${reserving.metadata.name} has no reserved capacity left`),
  ].filter((assumption) => assumption !== false);
}

/** Whether a label of the node is outside its NodePool's requirements (areRequirementsDrifted). */
function breaksRequirements({ pool, labels }: NodeState): boolean {
  const own = labelRequirements(labels);
  // A snapshot that was written by hand may lack the provider's labels, so only the present ones count.
  const required = [...requirementsOf(pool?.object.requirements ?? [])].filter(([key]) => own.has(key));
  return conflictingKey(own, new Map(required)) !== undefined;
}

function namesOf([first, ...others]: readonly NodeState[]): string {
  return `${first?.name}${others.length === 0 ? "" : ` and ${counted(others.length, "other node")}`}`;
}
