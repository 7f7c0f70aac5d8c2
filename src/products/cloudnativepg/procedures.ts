/** The procedures of CloudNativePG, which makes every change through its operator. */
import type { ProcedureRow } from "../../scenario/schema/procedures.ts";

const CNPG = "https://github.com/cloudnative-pg/cloudnative-pg";

export const CLOUDNATIVEPG_PROCEDURES: ProcedureRow[] = [
  {
    step: "promoteReplica",
    command: "`kubectl cnpg promote CLUSTER INSTANCE -n NAMESPACE`",
    requires: ["lock"],
    reachedPrimary: "handsOver",
    leftOut: "rejoin",
    source: `${CNPG}: docs/src/kubectl-plugin.md, docs/src/failover.md`,
  },
  {
    step: "switchover",
    command: "`kubectl cnpg promote CLUSTER INSTANCE -n NAMESPACE`",
    requires: ["lock"],
    source: `${CNPG}: docs/src/kubectl-plugin.md`,
  },
  {
    step: "relaxReplication",
    command: "Set `dataDurability: preferred`",
    requires: ["lock"],
    source: `${CNPG}: docs/src/replication.md`,
  },
  {
    step: "restoreReplication",
    command: "Set `dataDurability: required`",
    requires: ["lock"],
    source: `${CNPG}: docs/src/replication.md`,
  },
  // A backup is never restored in place, so the old Cluster keeps its own primary.
  {
    step: "restoreData",
    command: "Create a Cluster with `bootstrap.recovery`",
    pointInTime: true,
    requires: ["lock"],
    membership: "reset",
    leftOut: "continue",
    source: `${CNPG}: docs/src/recovery.md`,
  },
  // The operator rewinds a former primary only within its own cluster.
  {
    step: "rebuildReplica",
    command: "`kubectl cnpg destroy CLUSTER INSTANCE -n NAMESPACE`; clone a former primary cluster again",
    data: "copied",
    source: `${CNPG}: docs/src/kubectl-plugin.md, docs/src/replica_cluster.md`,
  },
  {
    step: "promoteCluster",
    command: "Set `replica.primary` without a `promotionToken`",
    requires: ["lock"],
    reachedPrimary: "continues",
    source: `${CNPG}: docs/src/replica_cluster.md`,
  },
  {
    step: "switchoverCluster",
    command: "Set `replica.primary` in both clusters, with the `promotionToken` in the new one",
    requires: ["lock"],
    source: `${CNPG}: docs/src/replica_cluster.md`,
  },
];
