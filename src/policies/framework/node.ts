import { milliValue, wholeValue } from "../../base/units/quantity.ts";
import type { Node } from "../../kube/api/nodes.ts";
import { CPU } from "./resource-ids.ts";
import { isCountedResource, type ResourceTable } from "./resources.ts";
import type { NodeInfo } from "./view.ts";

/** An amount of a resource: millicores for CPU, whole units for everything else. */
export interface ResourceAmount {
  readonly resource: number;
  readonly amount: number;
}

/** A Node object in the form that the scheduler cache stores. */
export interface CompiledNode {
  readonly info: NodeInfo;
  readonly allocatable: readonly ResourceAmount[];
  readonly podsMax: number;
}

/** The fields of a Node object, or of a machine in the topology, that the scheduler uses. */
export type NodeFacts = Pick<
  Node,
  "unschedulable" | "taints" | "allocatable" | "images" | "declaredFeatures"
> & {
  readonly name: string;
  readonly labels: NodeInfo["labels"];
};

/**
 * Converts a node to the form that the scheduler cache stores. A node without `pods` in its allocatable
 * resources accepts no pods, as in Kubernetes.
 */
export function compileNode(facts: NodeFacts, id: number, resources: ResourceTable): CompiledNode {
  const allocatable: ResourceAmount[] = [];
  let podsMax = 0;
  for (const [name, quantity] of Object.entries(facts.allocatable)) {
    if (name === "pods") podsMax = wholeValue(quantity);
    else if (isCountedResource(name)) {
      const resource = resources.intern(name);
      allocatable.push({ resource, amount: resource === CPU ? milliValue(quantity) : wholeValue(quantity) });
    }
  }
  const { name, labels, taints, unschedulable, images, declaredFeatures } = facts;
  const info = { id, name, labels, taints, unschedulable, images };
  return {
    info: declaredFeatures === undefined ? info : { ...info, declaredFeatures },
    allocatable,
    podsMax,
  };
}
