/** What a run is told of isolation: the rules, and the cluster as it is without them. */
import type { KubernetesObject, PodTemplate } from "../../../kube/api/objects.js";
import type { TopologyNode } from "../../../topology/topology.js";
import type { IsolationRule } from "./rules.js";

export interface IsolationModel {
  /** In force in the model's objects, arrivals and nodes. */
  readonly rules: readonly IsolationRule[];
  /** The same without what the rules add, for policies that leave some out; undefined: they add nothing. */
  readonly plain?: {
    readonly objects: readonly KubernetesObject[];
    readonly nodes: readonly TopologyNode[];
    /** By stream, then class. */
    readonly arrivals: readonly (readonly PodTemplate[])[];
  };
}
