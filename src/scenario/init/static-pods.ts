/**
 * Carries static pods over to planned nodes. GKE and RKE2 run kube-proxy as a static pod, whose requests reduce
 * the free capacity of every node like those of a DaemonSet. The planned nodes have other names, so the pods of a
 * DaemonSet that names its nodes are carried over in the same way.
 */

import { mappingAt } from "../../base/units/plain-data.ts";
import type { Node } from "../../kube/api/nodes.ts";
import { isMirrorPod } from "../../kube/api/pods.ts";
import type { DaemonSet } from "../../kube/api/workloads.ts";
import type { Mapping } from "../../kube/read/operators/manifest.ts";
import { reducedManifest } from "../../kube/read/reduce/reduce.ts";
import type { ManifestGroup, Snapshot } from "../../kube/read/snapshot.ts";
import { detectControlPlane } from "../../kube/rules/control-plane-detection.ts";
import { KNOWN_PRODUCTS } from "../../products/known-products.ts";
import { groupLabelsOf, namedNodes } from "./pinned-workloads.ts";

interface StaticPod {
  /** Without the name of the node, which the kubelet appends. */
  readonly name: string;
  readonly namespace: string;
  readonly node: Node;
  readonly spec: Mapping;
}

/**
 * Returns a DaemonSet for each static pod that runs on most of the worker nodes, and pods without a controller for
 * the others. Those of a tainted control plane are left out, because they take no capacity from the workloads.
 */
export function staticPodManifests({ objects, raw }: Snapshot): ManifestGroup[] {
  const nodes = objects.filter((object) => object.kind === "Node");
  const controlPlane = detectControlPlane(nodes);
  const servers = controlPlane?.kind === "stacked" ? controlPlane.nodes : [];
  const isWorker = ({ metadata }: Node): boolean => !servers.includes(metadata.name);
  const workers = nodes.filter(isWorker).length;
  const shared = nodes.filter((node) => isWorker(node) || node.taints.length === 0);
  const byName = new Map(shared.map((node) => [node.metadata.name, node]));
  const pods = objects.flatMap((pod, index): StaticPod[] => {
    if (pod.kind === "DaemonSet") return pinnedPods(pod, raw[index], shared);
    const node = pod.kind === "Pod" && isMirrorPod(pod.metadata) && byName.get(pod.spec.nodeName ?? "");
    if (!node) return [];
    const { nodeName, priority, ...written } = mappingAt(raw[index], "spec");
    const spec = { ...written, restartPolicy: "Always", tolerations: [{ operator: "Exists" }] };
    return [
      { name: pod.metadata.name.replace(`-${nodeName}`, ""), namespace: pod.metadata.namespace, node, spec },
    ];
  });
  const manifests = [...Map.groupBy(pods, ({ namespace, name }) => `${namespace}/${name}`).values()].flatMap(
    (same) =>
      2 * same.filter(({ node }) => isWorker(node)).length > workers
        ? same.slice(0, 1).map(daemonSetOf)
        : same.map(podOf),
  );
  return manifests.length === 0
    ? []
    : [
        {
          name: "static-pods",
          manifests: manifests.map((manifest) => reducedManifest(manifest, KNOWN_PRODUCTS)),
        },
      ];
}

function pinnedPods({ metadata, template }: DaemonSet, written: Mapping | undefined, nodes: readonly Node[]) {
  const { nodeName, nodeSelector, affinity, ...spec } = mappingAt(written, "spec", "template", "spec");
  return namedNodes(template.spec, nodes).map(
    (node): StaticPod => ({ name: metadata.name, namespace: metadata.namespace, node, spec }),
  );
}

/** The pod stays with the nodes of its group and role. */
function podOf({ name, namespace, node, spec }: StaticPod, index: number): Mapping {
  return {
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name: `${name}-static-${index}`, namespace },
    spec: { ...spec, nodeSelector: Object.fromEntries(groupLabelsOf(node)) },
  };
}

function daemonSetOf({ namespace, spec, ...pod }: StaticPod): Mapping {
  const name = `${pod.name}-static`;
  const labels = { "seatrial.dev/static-pod": name };
  return {
    apiVersion: "apps/v1",
    kind: "DaemonSet",
    metadata: { name, namespace },
    spec: { selector: { matchLabels: labels }, template: { metadata: { labels }, spec } },
  };
}
