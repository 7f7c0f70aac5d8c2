/** Compiles the scheduling-relevant part of a pod (its shape) once for all pods that share it. */

import { present } from "../../base/assert.ts";
import type { PodSpec, PodTemplate } from "../../kube/api/pods.ts";
import { compileMatchLabels } from "../../kube/api/selectors.ts";
import { pinnedToNode } from "../../kube/rules/daemon-pods.ts";
import type { LabelPredicate, PodShape } from "../../policies/framework/pod-info.ts";
import type { PodShapes } from "../../policies/framework/pod-shapes.ts";
import type { Topology } from "../../topology/topology.ts";
import type { PodRecord } from "../store/records.ts";
import type { ClusterStore } from "../store/store.ts";

export class ShapesByTemplate {
  readonly #store: ClusterStore;
  readonly #topology: Topology;
  readonly #compiler: PodShapes;
  /**
   * The compiled shapes, by pod template and then by the node that the pod is pinned to (-1 for none). Each
   * list has one shape per namespace.
   */
  readonly #shapes = new Map<object, Map<number, PodShape[]>>();
  readonly #placeholders = new Map<PodTemplate, PodShape>();
  readonly #markers = new Map<PodTemplate, PodShape>();

  constructor(store: ClusterStore, topology: Topology, compiler: PodShapes) {
    this.#store = store;
    this.#topology = topology;
    this.#compiler = compiler;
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

  /** The shape of a pod that is yet to be created. It has no claims, and every pod respects its nomination. */
  placeholder(namespace: string, template: PodTemplate): PodShape {
    return this.#placeholders.getOrInsertComputed(template, () =>
      this.#compiler.compile(namespace, {}, placeholderSpec(template), []),
    );
  }

  /** Like a placeholder, but it has the pod's labels and requests nothing, so only the rules between pods see it. */
  marker(namespace: string, template: PodTemplate): PodShape {
    const known = this.#markers.get(template);
    if (known !== undefined) return known;
    const { resources: _resources, ...placeholder } = placeholderSpec(template);
    const spec = { ...placeholder, containers: [], initContainers: [], overhead: {} };
    const shape = this.#compiler.compile(namespace, template.labels, spec, []);
    this.#markers.set(template, shape);
    return shape;
  }

  #compile(pod: PodRecord): PodShape {
    const spec = specOf(pod, this.#topology);
    return this.#compiler.compile(pod.namespace, pod.template.labels, spec, this.#spreadSelectors(pod));
  }

  /** Returns the selectors of the pod's Services and of its ReplicaSet or StatefulSet. */
  #spreadSelectors(pod: PodRecord): LabelPredicate[] {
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
    return predicates;
  }
}

function placeholderSpec({ spec }: PodTemplate): PodSpec {
  return { ...spec, volumes: [], resourceClaims: [], priority: Number.MAX_SAFE_INTEGER };
}

/**
 * Returns the pod's spec, including the required node affinity on `metadata.name` with which the DaemonSet
 * controller pins a pod to its node.
 */
export function specOf({ template: { spec }, onlyNode }: PodRecord, { nodes }: Topology): PodSpec {
  if (onlyNode < 0) return spec;
  const { name } = present(nodes[onlyNode], "a pinned pod's node exists");
  return { ...spec, affinity: pinnedToNode(spec.affinity, name) };
}
