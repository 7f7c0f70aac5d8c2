/**
 * Carries workloads that name their nodes over to planned nodes. These have other names, so such pods would fit
 * nowhere, or would take no capacity.
 */
import { isMapping, mappingAt, valueAt } from "../../base/units/plain-data.ts";
import type { Node } from "../../kube/api/nodes.ts";
import type { PodSpec } from "../../kube/api/pods.ts";
import { LABEL_HOSTNAME, LABEL_ZONE, NODE_GROUP_LABELS } from "../../kube/api/well-known.ts";
import type { Mapping } from "../../kube/read/operators/manifest.ts";
import type { Snapshot } from "../../kube/read/snapshot.ts";
import { isWorkload } from "../../kube/rules/workload-kinds.ts";

const REQUIRED = "requiredDuringSchedulingIgnoredDuringExecution";

/**
 * Lets the pods of such workloads use any node of the same group and zone, and lists the workloads in `pinned`.
 * static-pods.ts handles DaemonSets.
 */
export function withoutNodeNames({
  objects,
  raw,
}: Snapshot): Snapshot & { readonly pinned: readonly string[] } {
  const nodes = objects.filter((object) => object.kind === "Node");
  const pinned: string[] = [];
  const unpinned = raw.map((written, index) => {
    const object = objects[index];
    const isPod = object?.kind === "Pod";
    if (object === undefined || object.kind === "DaemonSet" || !(isPod || isWorkload(object))) return written;
    const isOwned = object.metadata.ownerReferences.length > 0;
    if (isPod && isOwned) return written;
    // The nodeName of a Pod only says where the scheduler has put it.
    const named = namedNodes(isPod ? { ...object.spec, nodeName: "" } : object.template.spec, nodes);
    if (named.length === 0) return written;
    if (!isOwned) pinned.push(`${object.metadata.namespace}/${object.metadata.name}`);
    const spec = mappingAt(written, "spec");
    if (isPod) return { ...written, spec: onSimilarNodes(spec, named) };
    const template = mappingAt(spec, "template");
    const podSpec = onSimilarNodes(mappingAt(template, "spec"), named);
    return { ...written, spec: { ...spec, template: { ...template, spec: podSpec } } };
  });
  return { objects, raw: unpinned, pinned };
}

/** Returns the nodes to which a pod is confined by name, or none if it may also run on others. */
export function namedNodes({ nodeName, nodeSelector, affinity }: PodSpec, nodes: readonly Node[]): Node[] {
  const byTerm = (affinity?.nodeAffinity?.required ?? []).map(({ matchExpressions, matchFields }) =>
    [...matchExpressions.filter(({ key }) => key === LABEL_HOSTNAME), ...matchFields].flatMap(
      ({ operator, values }) => (operator === "In" ? values : []),
    ),
  );
  const selected = byTerm.every((values) => values.length > 0) ? byTerm.flat() : [];
  const names = new Set([nodeName, nodeSelector[LABEL_HOSTNAME], ...selected].filter(Boolean));
  if (names.size === 0) return [];
  return nodes.filter(
    ({ metadata }) => names.has(metadata.name) || names.has(metadata.labels[LABEL_HOSTNAME]),
  );
}

/** Returns the labels of a node that name its group and role. */
export function groupLabelsOf({ metadata }: Node): [key: string, value: string][] {
  return Object.entries(metadata.labels).filter(
    ([key]) => NODE_GROUP_LABELS.includes(key) || key.startsWith("node-role.kubernetes.io/"),
  );
}

function onSimilarNodes({ nodeName, ...spec }: Mapping, named: readonly Node[]): Mapping {
  const { [LABEL_HOSTNAME]: hostname, ...nodeSelector } = mappingAt(spec, "nodeSelector");
  const nodeSelectorTerms = named.flatMap((node) => {
    const zone = Object.entries(node.metadata.labels).filter(([key]) => key === LABEL_ZONE);
    const labels = [...groupLabelsOf(node), ...zone];
    const matchExpressions = labels.map(([key, value]) => ({ key, operator: "In", values: [value] }));
    return labels.length === 0 ? [] : [{ matchExpressions }];
  });
  const affinity = mappingAt(spec, "affinity");
  const { [REQUIRED]: required, ...preferred } = mappingAt(affinity, "nodeAffinity");
  const nodeAffinity = {
    ...preferred,
    ...(nodeSelectorTerms.length > 0 && { [REQUIRED]: { nodeSelectorTerms } }),
  };
  // A pod with a nodeName bypasses the scheduler, and with it the NoSchedule taints of its node.
  const own = valueAt(spec, ["tolerations"]);
  const bypassed = nodeName === undefined ? [] : named.flatMap(({ taints }) => taints);
  const tolerations = [
    ...(Array.isArray(own) ? own.filter(isMapping) : []),
    ...bypassed.map(({ key }) => ({ key, operator: "Exists", effect: "NoSchedule" })),
  ];
  return { ...spec, nodeSelector, tolerations, affinity: { ...affinity, nodeAffinity } };
}
