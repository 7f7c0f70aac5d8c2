/**
 * Finds the back ends that a front end may call at an address which the input hides.
 *
 * A front end gets its data from somewhere. If it has hidden settings, and reaches neither a database nor a back end, it is
 * suspected of calling the back ends of its namespace. If there are none, those of a namespace without a front end stand in.
 *
 * For example, `site/web` mounts its configuration from a sealed Secret, and `api/api` is the only Service of its namespace. The
 * suspected call is from `web` to `api`. `wiki/wiki-api` is not suspected, because `wiki/wiki-web` explains it.
 */

import { subjectOf } from "../../kube/rules/workload-kinds.ts";
import type { CompiledInput } from "./compiled-input.ts";
import { admissionOf, knownRequestsOf, type SuspectedCall } from "./front-ends.ts";
import { isBackEnd, isClient, isDatabase, isPartOfBackEnd } from "./roles.ts";

export function suspectedBackEndCalls(input: CompiledInput): SuspectedCall[] {
  const backEnds = new Map(
    [...input.graph.backends].filter(
      ([service, workloads]) => isBackEnd(service) && workloads.some(isClient),
    ),
  );
  if (backEnds.size === 0) return [];
  const servers = new Set([...backEnds.values()].flat());
  const { frontEnds, auxiliary } = knownRequestsOf(input);
  const sites = frontEnds.filter(({ workload }) => !servers.has(workload) && !isPartOfBackEnd(workload));
  const withSite = new Set(sites.map(({ workload }) => workload.metadata.namespace));
  const callees = [...backEnds.keys()]
    .filter((service) => !auxiliary.includes(subjectOf(service)))
    .map((to) => ({ to, namespace: to.metadata.namespace, admits: admissionOf(to, input) }));
  const shared = callees.filter(({ namespace }) => !withSite.has(namespace));
  return sites
    .filter(({ reached }) => !reached.some((workload) => servers.has(workload) || isDatabase(workload)))
    .flatMap(({ workload, hiding }) => {
      const neighbours = callees.filter(({ namespace }) => namespace === workload.metadata.namespace);
      return (neighbours.length > 0 ? neighbours : shared).flatMap(({ to, admits }) => {
        const from = hiding.find(admits);
        return from === undefined ? [] : { from, to, needed: to };
      });
    });
}
