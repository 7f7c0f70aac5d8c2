import type { PodTemplate } from "../../kube/api/pods.ts";
import { daemonEligibility, daemonPodTemplate } from "../../kube/rules/daemon-pods.ts";
import { compileRequiredNodeAffinity } from "../../policies/framework/node-selector.ts";
import type { TopologyNode } from "../../topology/topology.ts";

/** Returns the nodes that run a pod of a DaemonSet with this template at the start of a run. */
export function daemonNodes(template: PodTemplate, nodes: readonly TopologyNode[]): TopologyNode[] {
  const { spec } = daemonPodTemplate(template);
  const matches = compileRequiredNodeAffinity(spec.nodeSelector, spec.affinity?.nodeAffinity);
  return nodes.filter(
    (node) => node.joinsAtUs === undefined && daemonEligibility(spec, node, matches?.(node) ?? true).run,
  );
}
