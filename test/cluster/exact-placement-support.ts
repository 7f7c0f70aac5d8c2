/** Builders for the tests of exact placements, in three centres with one node each. */
import { SECOND } from "../../src/base/units/time.ts";
import type { ScenarioModel } from "../../src/cluster/model/model.ts";
import { DB, workload } from "./applications/harness.ts";
import { clusterOf } from "./scenarios.ts";

export const [A, B, C] = ["a-w-0", "b-w-0", "c-w-0"];
export const SPREAD = workload("db", ["a", "b", "c"]);
export const exact = (of: string, nodes: string[], more = {}) => ({ of, nodes, exact: true, ...more });
export const lost = (centre: string) => ({ failures: [{ kind: "power", scope: { centre }, at: "200s" }] });
export const ruled = (profile: string, more = {}) => ({
  applications: { rules: [{ of: DB, profile, ...more }] },
});
export const SYNC = { replication: { mode: "sync" } };

export function stateAt(seconds: number, compiled: ScenarioModel) {
  const { cluster } = clusterOf(compiled);
  cluster.sim.run(seconds * SECOND);
  const nameOf = (pod?: { node: number }) => compiled.model.topology.nodes[pod?.node ?? -1]?.name;
  const [application] = cluster.applications?.all ?? [];
  const ready = [...cluster.store.livePods].filter((pod) => pod.ready && pod.deletingUs < 0);
  return {
    nodes: (of: string) => ready.filter((pod) => pod.workload === of).map(nameOf),
    roles: application?.officeHolders.map(nameOf),
    endpoints: cluster.store.services[0]?.endpoints.map((id) => nameOf(cluster.store.pod(id))),
    warnings: [...cluster.scheduler.warnings, ...(application?.warnings ?? [])],
  };
}
