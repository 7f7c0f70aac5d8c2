/**
 * Cuts the groups of some workloads out of a snapshot, so that trying a fix for them does not simulate the whole
 * cluster.
 *
 * The other pods of each node are replaced by one static pod that requests as much. The scheduler therefore sees the
 * same free capacity, but those pods do not move in a failure or a drain. An excerpt can thus miss a lack of capacity,
 * and a fix counts only after it has been simulated on the whole snapshot.
 */
import type { KubernetesObject } from "../kube/api/objects.ts";
import { isMirrorPod, isTerminal, type Pod } from "../kube/api/pods.ts";
import type { ManifestGroup } from "../kube/read/snapshot.ts";
import { subjectOf } from "../kube/rules/workload-kinds.ts";
import { podRequestsOf, roundedAmount } from "../policies/framework/pod-requests.ts";
import { ownerFinder } from "../remedies/manifests/owners.ts";
import type { Group } from "./groups.ts";
import { OTHER_PODS_NAMESPACE } from "./trials/types.ts";

export interface Excerpt {
  readonly objects: readonly KubernetesObject[];
  /** The workloads and pods that are present but get no trials. */
  readonly supporting: readonly string[];
  /** The manifests of the static pods. */
  readonly otherPods: ManifestGroup;
}

/** `groups` may overlap. The excerpt has all those that contain one of the `workloads`. */
export function excerptOf(
  given: readonly KubernetesObject[],
  groups: readonly Group[],
  workloads: ReadonlySet<string>,
): Excerpt {
  const wanted = groups.filter(({ own }) => own.some((name) => workloads.has(name)));
  const own = new Set(wanted.flatMap((group) => group.own));
  const supporting = new Set(wanted.flatMap((group) => group.supporting).filter((name) => !own.has(name)));
  const others = new Set(
    groups.flatMap((group) => group.own).filter((name) => !own.has(name) && !supporting.has(name)),
  );
  const ownerOf = ownerFinder(given);
  // The static pods of the control plane have its settings.
  const isKept = (object: KubernetesObject): boolean =>
    !others.has(ownerOf(object)) || isMirrorPod(object.metadata);
  const objects = given.filter(isKept);
  const nodes = new Set(objects.flatMap(({ kind, metadata }) => (kind === "Node" ? metadata.name : [])));
  const replaced = given
    .filter((object) => object.kind === "Pod")
    .filter((pod) => !isKept(pod) && !isTerminal(pod.status) && nodes.has(pod.spec.nodeName ?? ""));
  const items = [...Map.groupBy(replaced, ({ spec }) => spec.nodeName ?? "")].map(([node, pods]) =>
    staticPod(node, pods),
  );
  const staticPods = [...objects.filter(({ metadata }) => isMirrorPod(metadata)), ...items].map(subjectOf);
  return {
    objects,
    supporting: [...supporting, ...staticPods.filter((name) => !own.has(name))],
    otherPods: { name: "other-pods", manifests: items },
  };
}

function staticPod(nodeName: string, pods: readonly Pod[]) {
  const totals = new Map<string, number>();
  for (const { spec } of pods) {
    const { effective } = podRequestsOf(spec);
    for (const name of effective.keys())
      totals.set(name, (totals.get(name) ?? 0) + roundedAmount(effective, name));
  }
  const requests = Object.fromEntries(
    [...totals].map(([name, total]) => [name, `${total}${name === "cpu" ? "m" : ""}`]),
  );
  return {
    apiVersion: "v1",
    kind: "Pod",
    metadata: {
      name: nodeName,
      namespace: OTHER_PODS_NAMESPACE,
      annotations: { "kubernetes.io/config.mirror": "" },
    },
    spec: {
      nodeName,
      priorityClassName: "system-node-critical",
      tolerations: [{ operator: "Exists" }],
      // Extended resources need equal requests and limits.
      containers: [{ name: "other", image: "other", resources: { requests, limits: requests } }],
    },
    status: { phase: "Running", conditions: [{ type: "Ready", status: "True" }] },
  };
}
