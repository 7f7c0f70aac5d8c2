/** Follows which clusters the users of each Service enter, whether a failure, a rollout or an operator moves them. */
import type { ServiceUse } from "../../base/metrics/replication.ts";
import type { ClusterCore } from "../core.ts";
import { clustersOf } from "../model/clusters.ts";
import { scalableWorkloads, workloadsBehind } from "../requests/workload-replicas.ts";
import type { Traffic } from "../traffic/traffic.ts";
import { fractionOf } from "./create-recorder.ts";
import { withCallees } from "./dependencies.ts";
import { IN_USE_FRACTION_MIN } from "./remaining-capacity.ts";

/** Returns a record by Service, which is updated as the run advances. */
export function followClusterUse({ model, store, sim }: ClusterCore, traffic: Traffic) {
  const clusters = clustersOf(model);
  const uses: Record<string, ServiceUse> = {};
  const update = (service: number): void => {
    const { namespace, name } = store.service(service);
    const of = `service/${namespace}/${name}`;
    const before = sim.now < model.warmUpUs ? undefined : uses[of];
    const [centres, keptFractions] = [new Set(before?.centres), { ...before?.keptFractions }];
    const inUse = clusters.map((cluster, index) => {
      const fraction = fractionOf(model, traffic, index, [service]);
      if (fraction > 0) for (const centre of cluster.centres) centres.add(centre);
      return fraction >= IN_USE_FRACTION_MIN;
    });
    const left = clusters.filter((one, index) => !inUse[index] && one.centres.some((id) => centres.has(id)));
    if (left.length > 0 && traffic.successRate(service) >= 1 - IN_USE_FRACTION_MIN) {
      const needed = withCallees(model, store, workloadsBehind(store, service));
      for (const { workload, replicasByCluster = [] } of scalableWorkloads(store)) {
        const kept = replicasByCluster.reduce((sum, count, index) => (inUse[index] ? sum + count : sum), 0);
        const full = Math.max(...left.map(({ sizes }) => sizes?.get(workload)?.full ?? 0));
        if (kept > 0 && kept < full && needed.has(workload))
          keptFractions[workload] = Math.min(keptFractions[workload] ?? 1, kept / full);
      }
    }
    const isGlobal = model.network.globalServices?.includes(`${namespace}/${name}`) === true;
    uses[of] = { centres: [...centres], keptFractions, isGlobal };
  };
  traffic.onSuccessRate(update);
  traffic.onPathsChanged((changed) => {
    for (const service of traffic.services) if ((changed ?? service) === service) update(service);
  });
  return uses;
}
