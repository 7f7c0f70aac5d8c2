/**
 * One round of the descheduler (sigs.k8s.io/descheduler, runProfiles). What it evicts next depends on which
 * evictions the API server has granted, so a round is a generator that the caller resumes with each answer.
 */
import { unreachable } from "../../../../base/assert.ts";
import { type ClusterView, type ReadyNode, Requests } from "./cluster-view.ts";
import { EvictionLog, type Evictions, Evictor, matcherOf } from "./evictor.ts";
import { removeAffinityViolations, removeDuplicates, removeUntolerated } from "./misplaced.ts";
import type { DeschedulerPlugin, DeschedulerPolicy } from "./policy.ts";
import { removeSkew } from "./spread.ts";
import { packLoad, spreadLoad } from "./utilization.ts";

export function* deschedule(view: ClusterView, policy: DeschedulerPolicy): Evictions {
  const isSelected = matcherOf(policy.nodeSelector);
  const nodes = view.nodes.filter(({ labels }) => isSelected(labels));
  if (nodes.length < 2) return;
  const [log, requests] = [new EvictionLog(policy), new Requests()];
  for (const point of ["deschedule", "balance"] as const) {
    for (const profile of policy.profiles) {
      const evictor = new Evictor(profile.evictor, view, log, requests);
      for (const plugin of profile[point]) {
        log.plugin = plugin.name;
        yield* run(plugin, nodes, evictor);
      }
    }
  }
}

function run(plugin: DeschedulerPlugin, nodes: readonly ReadyNode[], evictor: Evictor): Evictions {
  switch (plugin.name) {
    case "RemovePodsViolatingNodeTaints":
      return removeUntolerated(plugin, nodes, evictor);
    case "RemovePodsViolatingNodeAffinity":
      return removeAffinityViolations(plugin, nodes, evictor);
    case "RemoveDuplicates":
      return removeDuplicates(plugin, nodes, evictor);
    case "RemovePodsViolatingTopologySpreadConstraint":
      return removeSkew(plugin, nodes, evictor);
    case "LowNodeUtilization":
      return spreadLoad(plugin, nodes, evictor);
    case "HighNodeUtilization":
      return packLoad(plugin, nodes, evictor);
    default:
      return unreachable(plugin);
  }
}
