/**
 * Carries static pods over to planned nodes. GKE and RKE2 run kube-proxy as a static pod, whose requests reduce
 * the free capacity of every node like those of a DaemonSet.
 */
import { counted } from "../../base/text-table.js";
import { groupedBy } from "../../base/units/lists.js";
import { isMirrorPod } from "../../kube/api/pods.js";
import type { Mapping } from "../../kube/read/operators/manifest.js";
import { reducedManifest } from "../../kube/read/reduce/reduce.js";
import type { ManifestGroup, Snapshot } from "../../kube/read/snapshot.js";
import { detectControlPlane } from "../../kube/rules/control-plane-detection.js";

/** Returns a DaemonSet for each static pod that runs on most of the worker nodes. */
export function staticPodManifests(
  { objects, raw }: Snapshot,
  warn: (line: string) => void,
): ManifestGroup[] {
  const nodes = objects.filter((object) => object.kind === "Node");
  const controlPlane = detectControlPlane(nodes);
  const servers = controlPlane?.kind === "stacked" ? controlPlane.nodes : [];
  const workers = new Set(
    nodes.map(({ metadata }) => metadata.name).filter((name) => !servers.includes(name)),
  );
  const pods = objects.flatMap((pod, index) => {
    if (pod.kind !== "Pod" || !isMirrorPod(pod.metadata) || !workers.has(pod.spec.nodeName ?? "")) return [];
    // The kubelet appends the node's name to that of a static pod.
    const name = pod.metadata.name.replace(`-${pod.spec.nodeName}`, "");
    return [{ name, namespace: pod.metadata.namespace, spec: raw[index]?.spec as Mapping }];
  });
  const daemonSets = [...groupedBy(pods, ({ namespace, name }) => `${namespace}/${name}`)].flatMap(
    ([key, same]) => {
      if (2 * same.length > workers.size) return same.slice(0, 1).map(daemonSetOf);
      warn(
        `warning: the plan leaves out the static pod ${key}, which runs on ${counted(same.length, "node")}`,
      );
      return [];
    },
  );
  return daemonSets.length === 0 ? [] : [{ name: "static-pods", manifests: daemonSets.map(reducedManifest) }];
}

function daemonSetOf(pod: { name: string; namespace: string; spec: Mapping }): Mapping {
  const { nodeName, priority, ...spec } = pod.spec;
  const name = `${pod.name}-static`;
  const labels = { "seatrial.dev/static-pod": name };
  return {
    apiVersion: "apps/v1",
    kind: "DaemonSet",
    metadata: { name, namespace: pod.namespace },
    spec: {
      selector: { matchLabels: labels },
      template: {
        metadata: { labels },
        spec: { ...spec, restartPolicy: "Always", tolerations: [{ operator: "Exists" }] },
      },
    },
  };
}
