/**
 * GKE Autopilot creates a node pool for a pod that no present one suits. Its nodes get the pod's size, the labels of GKE
 * that the pod selects, and any other that it both selects and tolerates (GKE, "Configure workload separation").
 */
import { requestsOf, sumOf } from "../../cluster/autoscaling/rules/karpenter/amounts.ts";
import { podRequirementsOf } from "../../cluster/autoscaling/rules/karpenter/pods.ts";
import type { PodSpec } from "../../kube/api/pods.ts";
import { LABEL_INSTANCE_TYPE } from "../../kube/machines/allocatable.ts";
import { isPlaceLabel, type Machine, podsPerNode, resourceListOf } from "./launchable-machines.ts";
import type { PodDemands } from "./pod-demands.ts";
import type { NodeSource } from "./spare-nodes.ts";

const OWN_LABEL = /^(?:cloud\.google\.com\/(?!gke-nodepool$)|kubernetes\.io\/arch$)/;

/** Adds the missing machines to the first source. */
export function withAutopilotMachines(sources: readonly NodeSource[], pods: PodDemands): NodeSource[] {
  const [first, ...others] = sources;
  const all = sources.flatMap(({ machines }) => machines);
  const base = all.find(({ taints }) => taints.length === 0) ?? all[0];
  if (first === undefined || base === undefined) return [...sources];
  const added: Machine[] = [];
  for (const demand of pods.demands) {
    const holdsPod = (machine: Machine): boolean => podsPerNode(machine, pods.daemons)(demand) > 0;
    if (all.some(holdsPod) || added.some(holdsPod)) continue;
    added.push(...[machineFor(demand.spec, base, pods.daemons)].filter(holdsPod));
  }
  return [{ ...first, machines: [...first.machines, ...added] }, ...others];
}

function machineFor(spec: PodSpec, base: Machine, daemons: readonly PodSpec[]): Machine {
  const selected = [...podRequirementsOf(spec).strict].flatMap(([key, { isComplement, values }]) => {
    const [value] = values;
    return isComplement || value === undefined || isPlaceLabel(key) ? [] : [{ key, value }];
  });
  const separating = selected.filter(({ key }) => spec.tolerations.some((one) => one.key === key));
  const chosen = [...selected.filter(({ key }) => OWN_LABEL.test(key)), ...separating];
  const { [LABEL_INSTANCE_TYPE]: _, ...labels } = base.labels;
  const needed = Object.entries(resourceListOf(sumOf([spec, ...daemons].map(requestsOf))));
  const larger = needed.filter(([name, amount]) => amount > (base.allocatable[name] ?? 0n));
  return {
    labels: { ...labels, ...Object.fromEntries(chosen.map(({ key, value }) => [key, value])) },
    taints: separating.map((label) => ({ ...label, effect: "NoSchedule" })),
    allocatable: { ...base.allocatable, ...Object.fromEntries(larger) },
    nodes: [],
  };
}
