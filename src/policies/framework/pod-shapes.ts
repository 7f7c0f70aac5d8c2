/**
 * Compiles pod specs into shapes. A shape holds what the scheduler needs to know about a pod. This class does
 * not cache them, so callers reuse one shape for the pods of a template.
 */

import type { Labels } from "../../kube/api/metadata.ts";
import type { KubernetesObject } from "../../kube/api/objects.ts";
import type { PodSpec } from "../../kube/api/pods.ts";
import { allOf } from "../../kube/api/selectors.ts";
import { PodGroups } from "./pod-groups.ts";
import type { LabelPredicate, PodShape } from "./pod-info.ts";
import type { ResourceTable } from "./resources.ts";
import { compileShape } from "./shape.ts";

export class PodShapes {
  readonly #resources: ResourceTable;
  readonly #groups: PodGroups;
  #count = 0;

  constructor(resources: ResourceTable, objects: readonly KubernetesObject[]) {
    this.#resources = resources;
    this.#groups = new PodGroups(objects);
  }

  /**
   * Returns a shape with a new id. `selectors` belong to the pod's Services and to its ReplicaSet or StatefulSet. The
   * default spread constraints count the pods that match all of them (helper.DefaultSelector).
   */
  compile(namespace: string, labels: Labels, spec: PodSpec, selectors: readonly LabelPredicate[]): PodShape {
    const podGroup = this.#groups.of(namespace, labels, spec);
    const spread = selectors.length === 0 ? {} : { defaultSpreadSelector: allOf(selectors) };
    return compileShape({ namespace, labels, spec, podGroup, ...spread }, this.#resources, this.#count++);
  }
}
