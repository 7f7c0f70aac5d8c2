/**
 * Finds the tenants of a cluster: the groups of workloads that may not share a node with some others.
 *
 * A rule of `spec.isolation` is compiled into a required podAntiAffinity, and manifests can have such a term of their own.
 * The terms are therefore all that is read. Two workloads are *rivals* if a term of one selects the other, and a node is open
 * to both. A tenant has workloads with a common rival, of which no two are rivals.
 *
 * For example, `checkout` and `ledger` both stay apart from `gateway`, and `web` has no rule. The tenants are `checkout` with
 * `ledger`, and `gateway`. Once the first has a pool of its own, no node is open to both, and there are no tenants left.
 */

import { sumOf } from "../../base/units/lists.ts";
import { type Workload, workloadsOf } from "../../cluster/isolation/rules/workloads.ts";
import type { Model } from "../../cluster/model/model.ts";
import { cpuRequestOf, memoryRequestOf } from "../../cluster/model/pod-resources.ts";
import { Placements } from "../../cluster/results/placement.ts";
import { workloadKindOfSubject } from "../../kube/rules/workload-kinds.ts";
import { compileAffinityTerm } from "../../policies/framework/pod-terms.ts";
import { LABEL_HOSTNAME } from "../../topology/topology.ts";

export type TenantWorkloads = readonly [Workload, ...Workload[]];

/** The tenant with the smallest requests comes first. The order of the manifests decides nothing. */
export function tenantsOf(model: Model): TenantWorkloads[] {
  const workloads = workloadsOf(model.objects)
    .filter((workload) => !isDaemonSet(workload))
    .sort((a, b) => (a.key < b.key ? -1 : 1));
  const rivals = rivalsAmong(workloads, model);
  const tenants: [Workload, ...Workload[]][] = [];
  for (const workload of workloads) {
    const ofWorkload = rivals.get(workload);
    if (ofWorkload === undefined) continue;
    const hasCommonRival = (member: Workload): boolean =>
      [...ofWorkload].some((rival) => rivals.get(member)?.has(rival));
    const tenant = tenants.find(
      (members) => members.some(hasCommonRival) && !members.some((member) => ofWorkload.has(member)),
    );
    if (tenant === undefined) tenants.push([workload]);
    else tenant.push(workload);
  }
  return tenants.sort((a, b) => requestedFraction(a, workloads) - requestedFraction(b, workloads));
}

export function isDaemonSet({ key }: Workload): boolean {
  return workloadKindOfSubject(key)?.size === "nodes";
}

/** Returns the fraction of the CPU or the memory of `all` that `part` requests, whichever is larger. */
export function requestedFraction(part: readonly Workload[], all: readonly Workload[]): number {
  const fractions = [cpuRequestOf, memoryRequestOf].map((requestOf) => {
    const sum = (workloads: readonly Workload[]): number =>
      sumOf(workloads, ({ replicas = 1, spec }) => replicas * requestOf(spec));
    return sum(all) > 0 ? sum(part) / sum(all) : 0;
  });
  return Math.max(...fractions);
}

/** A workload without rivals has no entry. */
function rivalsAmong(workloads: readonly Workload[], model: Model): Map<Workload, Set<Workload>> {
  const placements = new Placements(model);
  const namespaces = new Map(
    model.objects.flatMap(({ kind, metadata }) =>
      kind === "Namespace" ? [[metadata.name, metadata.labels]] : [],
    ),
  );
  // The API server gives every namespace this label.
  const labelsOf = (name: string) => ({ ...namespaces.get(name), "kubernetes.io/metadata.name": name });
  const rivals = new Map<Workload, Set<Workload>>();
  const add = (workload: Workload, rival: Workload) =>
    rivals.set(workload, (rivals.get(workload) ?? new Set()).add(rival));
  for (const workload of workloads) {
    // A term that selects the workload's own pods spreads the members of one application.
    const terms = (workload.spec.affinity?.podAntiAffinity?.required ?? [])
      .filter(({ topologyKey }) => topologyKey === LABEL_HOSTNAME)
      .map((term) => compileAffinityTerm(term, 0, workload))
      .filter((term) => !term.matches(workload, labelsOf(workload.namespace)));
    if (terms.length === 0) continue;
    const nodes = placements.eligibleNodes(workload);
    for (const other of workloads) {
      const isSelected = terms.some((term) => term.matches(other, labelsOf(other.namespace)));
      if (!isSelected || !nodes.some(placements.nodeTest(other))) continue;
      add(workload, other);
      add(other, workload);
    }
  }
  return rivals;
}
