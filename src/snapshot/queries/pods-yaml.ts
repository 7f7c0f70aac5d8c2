/** Writes placed pods as manifests: the simulated fields of the pod spec as its author wrote them, plus `spec.nodeName`. */

import { mappingAt } from "../../base/units/plain-data.ts";
import type { KubernetesObject } from "../../kube/api/objects.ts";
import type { Pod } from "../../kube/api/pods.ts";
import { reducedManifest, reducedYaml } from "../../kube/read/reduce/reduce.ts";
import { controllerKeyOf, keyOf } from "../../kube/rules/snapshot/controllers.ts";
import { isWorkload } from "../../kube/rules/workload-kinds.ts";
import type { PlacementCluster } from "../../placement/cluster.ts";
import { isDaemonPod } from "../../placement/nodes.ts";
import { KNOWN_PRODUCTS } from "../../products/known-products.ts";
import type { RawObject, ReadObjects } from "../read.ts";
import type { PlacementRow } from "./placement-report.ts";

/** A List of the pods that were placed, in the order of the rows. `objects` supplies the owner references. */
export function podsYaml(
  rows: readonly PlacementRow[],
  cluster: PlacementCluster,
  objects: readonly KubernetesObject[],
  files: readonly ReadObjects[],
): string {
  const specs = new WrittenSpecs(objects, files);
  const items = rows.flatMap(({ namespace, name, node }) => {
    if (node === undefined) return [];
    const { object } = cluster.pod(`${namespace}/${name}`);
    const { labels, annotations } = object.metadata;
    const { nodeName, affinity, ...spec } = specs.of(object);
    // Drop the affinity of a DaemonSet pod. The pod is pinned to its node by node affinity, which is
    // unnecessary once `nodeName` is set.
    const kept = affinity === undefined || isDaemonPod(object) ? {} : { affinity };
    return [
      {
        apiVersion: "v1",
        kind: "Pod",
        metadata: {
          name,
          namespace,
          ...(Object.keys(labels).length === 0 ? {} : { labels }),
          annotations,
        },
        spec: { ...spec, ...kept, nodeName: node },
      },
    ];
  });
  return reducedYaml([
    {
      apiVersion: "v1",
      kind: "List",
      items: items.map((manifest) => reducedManifest(manifest, KNOWN_PRODUCTS)),
    },
  ]);
}

/** The pod specs as written in the files: the pod's own, or the template of its workload. */
class WrittenSpecs {
  readonly #specs = new Map<string, RawObject>();
  /**
   * Maps each ReplicaSet to the Deployment that owns it. A generated ReplicaSet is in no file, so the
   * Deployment's template is used for its pods.
   */
  readonly #deployments = new Map<string, string>();

  constructor(objects: readonly KubernetesObject[], files: readonly ReadObjects[]) {
    for (const { raw } of files) {
      for (const [object, value] of raw) {
        const spec = mappingAt(value.spec);
        if (object.kind === "Pod") this.#specs.set(keyOf(object), spec);
        else if (isWorkload(object)) this.#specs.set(keyOf(object), mappingAt(mappingAt(spec.template).spec));
      }
    }
    for (const object of objects) {
      const owner = object.kind === "ReplicaSet" ? controllerKeyOf(object.metadata) : undefined;
      if (owner !== undefined) this.#deployments.set(keyOf(object), owner);
    }
  }

  of(pod: Pod): RawObject {
    const owner = controllerKeyOf(pod.metadata) ?? "";
    const deployment = this.#deployments.get(owner) ?? "";
    return this.#specs.get(keyOf(pod)) ?? this.#specs.get(owner) ?? this.#specs.get(deployment) ?? {};
  }
}
