/** Karpenter's provisioning (Provisioner.Schedule): which NodeClaims to create for the pods that have no node. */
import type { KarpenterCluster } from "./cluster.ts";
import { schedule } from "./scheduler.ts";
import type { Schedule } from "./types.ts";

/** Plans for the Pending pods and for the pods of nodes that are being deleted. */
export function provision(cluster: KarpenterCluster): Schedule {
  return schedule(cluster, cluster.pools.length === 0 ? [] : [...cluster.pending, ...cluster.displaced]);
}
