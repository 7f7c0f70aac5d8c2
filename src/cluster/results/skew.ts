/**
 * Measures how evenly each workload is spread, as a topology spread constraint does: its pods in the fullest domain, minus
 * those in the emptiest domain that its pods may use.
 */
import { max, min, rollup } from "d3-array";
import { present } from "../../base/assert.ts";
import { type Measurement, measurement } from "../../base/metrics/metric-table.ts";
import { sortTexts } from "../../base/units/lists.ts";
import type { TopologyNode } from "../../topology/topology.ts";
import { isActive } from "../controllers/pods.ts";
import type { Model } from "../model/model.ts";
import type { ClusterStore } from "../store/store.ts";
import { Placements } from "./placement.ts";

const DOMAINS = [
  ["nodeSkew", ({ id }: TopologyNode) => id],
  ["zoneSkew", ({ centre }: TopologyNode) => centre],
] as const;

/** Returns the values of this instant. Each of several clusters measures its own. */
export function skewMetrics(model: Model, store: ClusterStore): Measurement[] {
  if (!model.metrics.skew || model.clusters) return [];
  const replicas = [...store.livePods].filter(
    (pod) => isActive(pod) && ["ReplicaSet", "StatefulSet"].includes(pod.owner.kind),
  );
  const byWorkload = Map.groupBy(replicas, ({ workload }) => workload);
  const placements = new Placements(model);
  const workloads = sortTexts([...byWorkload.keys()]).flatMap((of) => {
    const pods = present(byWorkload.get(of), "a workload has pods");
    const { namespace, template } = present(pods.at(-1), "a group is not empty");
    const nodes = pods.flatMap(({ node }) => model.topology.nodes[node] ?? []);
    return pods.length > 1 ? { of, nodes, accepts: placements.nodeTest({ namespace, ...template }) } : [];
  });
  const existing = model.topology.nodes.filter(({ id }) => store.nodes[id]?.exists);
  return DOMAINS.flatMap(([metric, domainOf]) => {
    const domains = [...Map.groupBy(existing, domainOf)];
    const skews = workloads.map(({ of, nodes, accepts }) => {
      const counts = rollup(nodes, ({ length }) => length, domainOf);
      const hasEmpty = domains.some(([domain, own]) => !counts.has(domain) && own.some(accepts));
      const [most = 0, fewest = 0] = [max(counts.values()), hasEmpty ? 0 : min(counts.values())];
      return measurement(metric, of, most - fewest);
    });
    const worst = max(skews, ({ value }) => value);
    return worst === undefined ? [] : [measurement(metric, "cluster", worst), ...skews];
  });
}
