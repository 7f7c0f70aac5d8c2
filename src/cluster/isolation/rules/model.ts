/** The compiled isolation settings: the rules, and the cluster as it would be without them. */
import type { KubernetesObject } from "../../../kube/api/objects.ts";
import type { PodTemplate } from "../../../kube/api/pods.ts";
import type { TopologyNode } from "../../../topology/topology.ts";
import type { IsolationRule } from "./rules.ts";

export interface IsolationModel {
  /** These rules are already applied to the model's objects, arrivals and nodes. */
  readonly rules: readonly IsolationRule[];
  /**
   * The objects, nodes and pod templates as they were before the isolation rules were applied. They are
   * needed when a comparison runs a policy with some rules disabled. This is undefined if the rules add
   * nothing.
   */
  readonly plain?: {
    readonly objects: readonly KubernetesObject[];
    readonly nodes: readonly TopologyNode[];
    /**
     * The templates of the pods that are created during the run, indexed by arrival stream and then by
     * position in the stream's `classes`.
     */
    readonly arrivals: readonly (readonly PodTemplate[])[];
  };
}
