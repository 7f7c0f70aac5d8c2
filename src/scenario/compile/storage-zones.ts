import type { Node } from "../../kube/api/nodes.ts";
import type { KubernetesObject } from "../../kube/api/objects.ts";
import { isZoneLabel } from "../../kube/api/provisioners.ts";
import { LABEL_ZONE } from "../../kube/api/well-known.ts";
import type { TopologyInput } from "../schema/topology.ts";

/**
 * A CSI driver puts its own zone label on real nodes, and `allowedTopologies` often uses it. The nodes of a scenario
 * have only the well-known label, which therefore takes the place of a zone label that no node has.
 */
export function withWellKnownZones(
  objects: readonly KubernetesObject[],
  topology: TopologyInput | undefined,
  nodes: readonly Node[],
): readonly KubernetesObject[] {
  const pools = (topology?.sites ?? [])
    .flatMap(({ centres }) => centres)
    .flatMap(({ nodePools = [] }) => nodePools);
  const isMissing = (key: string): boolean =>
    isZoneLabel(key) &&
    [...pools, ...nodes.map(({ metadata }) => metadata)].every(({ labels }) => labels?.[key] === undefined);
  return objects.map((object) =>
    object.kind === "StorageClass"
      ? {
          ...object,
          allowedTopologies: object.allowedTopologies.map((term) =>
            term.map((one) => (isMissing(one.key) ? { ...one, key: LABEL_ZONE } : one)),
          ),
        }
      : object,
  );
}
