/** What a scheduler sees of a pod's template, compiled once for all pods that look the same to it. */

import { present } from "../../base/assert.js";
import type { PodSpec } from "../../kube/api/objects.js";
import { allOf, compileMatchLabels } from "../../kube/api/selectors.js";
import type { PodGroups } from "../../policies/framework/pod-groups.js";
import type { ResourceTable } from "../../policies/framework/resources.js";
import { compileShape } from "../../policies/framework/shape.js";
import type { LabelPredicate, PodShape } from "../../policies/framework/types.js";
import type { Topology } from "../../topology/topology.js";
import type { PodRecord } from "../store/records.js";
import type { ClusterStore } from "../store/store.js";

export class PodShapes {
  readonly #store: ClusterStore;
  readonly #topology: Topology;
  readonly #resources: ResourceTable;
  readonly #groups: PodGroups;
  /** By template, then by the only node that will do: one for each namespace. */
  readonly #shapes = new Map<object, Map<number, PodShape[]>>();
  #count = 0;

  constructor(store: ClusterStore, topology: Topology, resources: ResourceTable, groups: PodGroups) {
    this.#groups = groups;
    this.#store = store;
    this.#topology = topology;
    this.#resources = resources;
  }

  of(pod: PodRecord): PodShape {
    const byNode = this.#shapes.get(pod.template) ?? new Map<number, PodShape[]>();
    const shapes = byNode.get(pod.onlyNode) ?? [];
    for (const shape of shapes) if (shape.namespace === pod.namespace) return shape;
    const shape = this.#compile(pod);
    shapes.push(shape);
    this.#shapes.set(pod.template, byNode.set(pod.onlyNode, shapes));
    return shape;
  }

  #compile(pod: PodRecord): PodShape {
    const selector = this.#defaultSpreadSelector(pod);
    return compileShape(
      {
        namespace: pod.namespace,
        labels: pod.template.labels,
        spec: specOf(pod, this.#topology),
        ...(selector === undefined ? {} : { defaultSpreadSelector: selector }),
        podGroup: this.#groups.of(pod.namespace, pod.template.labels),
      },
      this.#resources,
      this.#count++,
    );
  }

  /** helper.DefaultSelector: what the pod's services select, and its ReplicaSet or StatefulSet. */
  #defaultSpreadSelector(pod: PodRecord): LabelPredicate | undefined {
    const predicates: LabelPredicate[] = [];
    for (const id of pod.services) {
      const { matches } = this.#store.service(id);
      if (matches !== undefined) predicates.push(matches);
    }
    if (pod.owner.kind === "ReplicaSet") {
      predicates.push(compileMatchLabels(this.#store.replicaSet(pod.owner.id).template.labels));
    } else if (pod.owner.kind === "StatefulSet") {
      predicates.push(compileMatchLabels(this.#store.statefulSet(pod.owner.id).template.labels));
    }
    return predicates.length === 0 ? undefined : allOf(predicates);
  }
}

/** The pod's spec: the DaemonSet controller pins a pod to its node by required node affinity on metadata.name. */
export function specOf({ template: { spec }, onlyNode }: PodRecord, { nodes }: Topology): PodSpec {
  if (onlyNode < 0) return spec;
  const { name } = present(nodes[onlyNode], "a pinned pod's node exists");
  const field = { key: "metadata.name", operator: "In" as const, values: [name] };
  const terms = spec.affinity?.nodeAffinity?.required ?? [{ matchExpressions: [], matchFields: [] }];
  return {
    ...spec,
    affinity: {
      ...spec.affinity,
      nodeAffinity: {
        preferred: spec.affinity?.nodeAffinity?.preferred ?? [],
        required: terms.map((term) => ({ ...term, matchFields: [field] })),
      },
    },
  };
}
