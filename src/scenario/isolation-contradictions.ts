/** Finds, before the run, the isolation rules that the topology cannot satisfy. */

import { type Domain, TOPOLOGY_KEYS } from "../cluster/isolation/rules/dimensions.ts";
import { collides, fieldsOf, isSame } from "../cluster/isolation/rules/fields.ts";
import {
  type ComputeGuarantee,
  fewestDomains,
  type IsolationRule,
  minSurvivors,
} from "../cluster/isolation/rules/rules.ts";
import type { Workload } from "../cluster/isolation/rules/workloads.ts";
import { hasExclusiveCores, isGuaranteed } from "../kube/api/qos.ts";
import { securityViolation } from "../kube/api/security.ts";
import { toleratesAll } from "../kube/api/tolerations.ts";
import { compileRequiredNodeAffinity } from "../policies/framework/node-selector.ts";
import type { TopologyNode } from "../topology/topology.ts";

/**
 * Returns an error message for each reason why the workload cannot satisfy the rule. `enforced` is the
 * workload with all rules applied.
 */
export function contradictions(
  rule: IsolationRule,
  original: Workload,
  enforced: Workload,
  nodes: readonly TopologyNode[],
  hasStaticCpuManager: boolean,
): string[] {
  if (rule.level === "preferred") return [];
  const { demand } = rule;
  const { key, replicas = 0 } = original;
  const allowed = nodesFor(enforced, nodes);
  if (allowed.length === 0) {
    return [
      `no node is left for ${key}: its isolation rules conflict with its nodeSelector, affinity and tolerations`,
    ];
  }
  const pods = `${replicas} ${replicas === 1 ? "pod" : "pods"} of ${key}`;
  switch (demand.kind) {
    case "apart": {
      const domains = countDomains(allowed, demand.in);
      // Kubernetes does not apply anti-affinity on nodes that lack the topology label, so these can hold any
      // number of pods.
      const unlabelled = allowed.some(({ labels }) => labels[TOPOLOGY_KEYS[demand.in]] === undefined);
      if (replicas <= domains || (unlabelled && domains > 0)) return [];
      return [`${pods} cannot be kept apart in ${formatCount(domains, demand.in)}`];
    }
    case "survivors": {
      // A node counts only if it has the topology keys of all DoNotSchedule constraints.
      const keys = enforced.spec.topologySpreadConstraints
        .filter(({ whenUnsatisfiable }) => whenUnsatisfiable === "DoNotSchedule")
        .map(({ topologyKey }) => topologyKey);
      const eligible = allowed.filter(({ labels }) => keys.every((name) => labels[name] !== undefined));
      const domains = countDomains(eligible, demand.over);
      const needed = fewestDomains(demand.least, replicas);
      const least = minSurvivors(demand.least, replicas);
      if (replicas === 0) return [];
      if (needed === undefined)
        return [`${pods}: ${least} cannot survive the loss of a ${demand.over} that has any of them`];
      if (needed <= domains) return collisions(rule, original);
      const survivors = domains === 0 ? 0 : replicas - Math.ceil(replicas / domains);
      return [
        `${pods} over ${formatCount(domains, demand.over)}: the loss of one leaves ${survivors}, but at least ${least} must survive`,
      ];
    }
    case "spread":
      if (countDomains(allowed, demand.over) === 0) return [`there is no ${demand.over} that ${key} may use`];
      return collisions(rule, original);
    case "compute":
      return computeProblems(demand.promise, enforced, hasStaticCpuManager);
    case "security": {
      const reason = securityViolation(enforced.spec, demand.least);
      return reason === undefined
        ? []
        : [`the pods of ${key} do not meet the ${demand.least} Pod Security Standard: ${reason}`];
    }
    default:
      return [];
  }
}

function computeProblems(
  guarantee: ComputeGuarantee,
  { key, spec }: Workload,
  hasStaticCpuManager: boolean,
): string[] {
  if (!isGuaranteed(spec)) return [`${key} has a container without cpu and memory requests`];
  if (guarantee === "guaranteed") return [];
  if (!hasExclusiveCores(spec))
    return [`${key} has a container that requests a fraction of a core, so it cannot get exclusive cores`];
  if (hasStaticCpuManager) return [];
  return ["expected spec.kubelet.cpuManagerPolicy: static, without which kubelets assign no exclusive cores"];
}

/**
 * Returns an error message for each of the rule's topology spread constraints that conflicts with one that
 * the workload already has. The API server accepts only one constraint per topology key and
 * `whenUnsatisfiable` value, so an existing constraint that selects other pods is a conflict.
 */
function collisions(rule: IsolationRule, workload: Workload): string[] {
  const own = workload.spec.topologySpreadConstraints;
  return (fieldsOf(rule, workload).spread ?? []).flatMap((added) => {
    const other = own.find((one) => collides(one, added) && !isSame(one.labelSelector, added.labelSelector));
    if (other === undefined) return [];
    return [
      `${workload.key} has a topologySpreadConstraint for ${added.topologyKey} that selects other pods, and Kubernetes allows only one per key`,
    ];
  });
}

function nodesFor({ spec }: Workload, nodes: readonly TopologyNode[]): readonly TopologyNode[] {
  const allows = compileRequiredNodeAffinity(spec.nodeSelector, spec.affinity?.nodeAffinity);
  return nodes.filter(
    (node) => (allows === undefined || allows(node)) && toleratesAll(spec.tolerations, node.taints),
  );
}

function countDomains(nodes: readonly TopologyNode[], domain: Domain): number {
  const names = nodes.map(({ labels }) => labels[TOPOLOGY_KEYS[domain]]).filter((name) => name !== undefined);
  return new Set(names).size;
}

function formatCount(count: number, domain: Domain): string {
  return `${count} ${domain}${count === 1 ? "" : "s"}`;
}
