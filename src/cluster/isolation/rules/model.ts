/** The compiled isolation settings: the rules, and the cluster as it would be without them. */
import type { KubernetesObject, PodTemplate } from "../../../kube/api/objects.js";
import type { TopologyNode } from "../../../topology/topology.js";
import type { IsolationRule } from "./rules.js";

export interface IsolationModel {
  /** These rules are already applied to the model's objects, arrivals and nodes. */
  readonly rules: readonly IsolationRule[];
  /**
   * The objects, nodes and arrivals without the rules applied, for policies that disable some rules.
   * Undefined if the rules add nothing.
   */
  readonly plain?: {
    readonly objects: readonly KubernetesObject[];
    readonly nodes: readonly TopologyNode[];
    /** The pod templates, indexed by arrival stream and then by class. */
    readonly arrivals: readonly (readonly PodTemplate[])[];
  };
}
