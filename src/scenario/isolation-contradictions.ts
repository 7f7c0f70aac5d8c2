/** Rules that no cluster of this shape can keep: named before anything runs, with the numbers that speak against them. */

import { type Domain, TOPOLOGY_KEYS } from "../cluster/isolation/rules/dimensions.js";
import { collides, fieldsOf, isSame } from "../cluster/isolation/rules/fields.js";
import {
  type ComputeGuarantee,
  fewestDomains,
  type IsolationRule,
  minSurvivors,
} from "../cluster/isolation/rules/rules.js";
import type { Workload } from "../cluster/isolation/rules/workloads.js";
import { hasExclusiveCores, isGuaranteed } from "../kube/api/qos.js";
import { securityViolation } from "../kube/api/security.js";
import { isTolerated } from "../kube/api/tolerations.js";
import { compileRequiredNodeAffinity } from "../policies/framework/node-selector.js";
import type { TopologyNode } from "../topology/topology.js";

/** What speaks against a rule on a workload: sentences without a full stop. `enforced` is the workload with all rules on it. */
export function contradictions(
  rule: IsolationRule,
  written: Workload,
  enforced: Workload,
  nodes: readonly TopologyNode[],
  coreManager: boolean,
): string[] {
  if (rule.level === "preferred") return [];
  const { demand } = rule;
  const { key, replicas = 0 } = written;
  const allowed = nodesFor(enforced, nodes);
  if (allowed.length === 0) {
    return [
      `no node is left for ${key}: its rules and its own nodeSelector, affinity and tolerations exclude each other`,
    ];
  }
  const pods = `${replicas} ${replicas === 1 ? "pod" : "pods"} of ${key}`;
  switch (demand.kind) {
    case "apart": {
      const domains = domainsOf(allowed, demand.in);
      // On nodes without the label any number of pods stands apart, as far as Kubernetes knows.
      const unlabelled = allowed.some(({ labels }) => labels[TOPOLOGY_KEYS[demand.in]] === undefined);
      if (replicas <= domains || (unlabelled && domains > 0)) return [];
      return [`${pods} cannot stand apart in ${counted(domains, demand.in)}`];
    }
    case "survivors": {
      // A node counts only if it has the labels of all constraints that insist.
      const keys = enforced.spec.topologySpreadConstraints
        .filter(({ whenUnsatisfiable }) => whenUnsatisfiable === "DoNotSchedule")
        .map(({ topologyKey }) => topologyKey);
      const counting = allowed.filter(({ labels }) => keys.every((name) => labels[name] !== undefined));
      const domains = domainsOf(counting, demand.over);
      const needed = fewestDomains(demand.least, replicas);
      const least = minSurvivors(demand.least, replicas);
      if (replicas === 0) return [];
      if (needed === undefined)
        return [`${pods}: ${least} cannot be left when one ${demand.over} with some is lost`];
      if (needed <= domains) return collisions(rule, written);
      const left = domains === 0 ? 0 : replicas - Math.ceil(replicas / domains);
      return [
        `${pods} over ${counted(domains, demand.over)}: the loss of one leaves ${left}, and ${least} are asked for`,
      ];
    }
    case "spread":
      if (domainsOf(allowed, demand.over) === 0) return [`there is no ${demand.over} that ${key} may use`];
      return collisions(rule, written);
    case "compute":
      return computeProblems(demand.promise, enforced, coreManager);
    case "security": {
      const because = securityViolation(enforced.spec, demand.least);
      return because === undefined ? [] : [`the pods of ${key} are not ${demand.least}: ${because}`];
    }
    default:
      return [];
  }
}

function computeProblems(promise: ComputeGuarantee, { key, spec }: Workload, coreManager: boolean): string[] {
  if (!isGuaranteed(spec)) return [`${key} has a container without requests of cpu and memory`];
  if (promise === "guaranteed") return [];
  if (!hasExclusiveCores(spec))
    return [`${key} has a container without whole cores: a part of one is shared`];
  if (coreManager) return [];
  return ["no kubelet gives pods cores of their own: expected spec.kubelet.cpuManagerPolicy: static"];
}

/** The API server takes one spread constraint for each key: one that counts other pods is in the way. */
function collisions(rule: IsolationRule, workload: Workload): string[] {
  const own = workload.spec.topologySpreadConstraints;
  return (fieldsOf(rule, workload).spread ?? []).flatMap((added) => {
    const other = own.find((one) => collides(one, added) && !isSame(one.labelSelector, added.labelSelector));
    if (other === undefined) return [];
    return [
      `${workload.key} has a topologySpreadConstraint for ${added.topologyKey} that counts other pods, and Kubernetes takes one for each key`,
    ];
  });
}

function nodesFor({ spec }: Workload, nodes: readonly TopologyNode[]): readonly TopologyNode[] {
  const allows = compileRequiredNodeAffinity(spec.nodeSelector, spec.affinity?.nodeAffinity);
  return nodes.filter(
    (node) =>
      (allows === undefined || allows({ ...node, images: [] })) &&
      node.taints.every(
        (taint) => taint.effect === "PreferNoSchedule" || isTolerated(spec.tolerations, taint),
      ),
  );
}

function domainsOf(nodes: readonly TopologyNode[], domain: Domain): number {
  const names = nodes.map(({ labels }) => labels[TOPOLOGY_KEYS[domain]]).filter((name) => name !== undefined);
  return new Set(names).size;
}

function counted(count: number, domain: Domain): string {
  return `${count} ${domain}${count === 1 ? "" : "s"}`;
}
