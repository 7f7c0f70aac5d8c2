/** Refuses the entry points that would carry requests between clusters in a way that is not simulated. */
import { present } from "../../base/assert.ts";
import { isPerCluster } from "../../cluster/entry-points/rules/cluster-instances.ts";
import type { EntryPointModel } from "../../cluster/entry-points/rules/model.ts";
import type { Problems } from "../../kube/read/problems.ts";
import { clusterNames, clusterOfCentre, type Topology } from "../../topology/topology.ts";
import type { EntryPointInput } from "../schema/entry-points.ts";
import { addProblem, type Place } from "../shape.ts";

/** `chain` is compiled from `stated`, and `place` is the location of that list. */
export function checkAcrossClusters(
  chain: readonly EntryPointModel[],
  stated: readonly EntryPointInput[],
  topology: Topology,
  place: Place,
  problems: Problems,
): void {
  const names = clusterNames(topology);
  if (names.length === 1) return;
  const namesOf = (centres: readonly number[]): string[] =>
    names.filter((_, cluster) => centres.some((centre) => clusterOfCentre(topology, centre) === cluster));
  for (const [position, one] of chain.entries()) {
    const report = (key: string, message: string, value?: string): void =>
      addProblem(place, [position, key], { message, ...(value && { value }) }, problems);
    const backends = namesOf(("centres" in one && one.centres) || []);
    const isSplit = isPerCluster(chain, position);
    const isConfined = one.kind === "cloudLoadBalancer" || one.kind === "passiveBalancer";
    if (!isSplit && backends.length > 1 && isConfined) {
      const statedKind = present(stated[position], "each entry point has an input").kind;
      const reason =
        one.kind === "passiveBalancer"
          ? `the retries of ${statedKind} in another cluster are not simulated`
          : "each cluster has its own cloud load balancer";
      const message = `expected an entry point of kind dns before this one, to choose among the clusters ${backends.join(" and ")}: ${reason}`;
      report("kind", message, statedKind);
    }
    if (!isSplit || one.hosts.length === 0 || backends.length === 0) continue;
    const hosts = namesOf(one.hosts.map(({ centre }) => centre));
    if (hosts.join() !== backends.join())
      report(
        "to",
        `expected hosts and backends in the same clusters, because a request behind a DNS name stays in its cluster, but the hosts are in ${hosts.join(" and ")} and the backends in ${backends.join(" and ")}`,
      );
  }
}
