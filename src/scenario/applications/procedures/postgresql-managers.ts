/** The procedures of Patroni and CloudNativePG, which make every change through their lock or their operator. */
import type { ProcedureRow } from "../../schema/procedures.ts";

const PATRONI = "https://github.com/patroni/patroni";
const CNPG = "https://github.com/cloudnative-pg/cloudnative-pg";

export const PATRONI_PROCEDURES: ProcedureRow[] = [
  {
    step: "promoteReplica",
    command: "`patronictl failover CLUSTER --candidate MEMBER`",
    requires: ["lock"],
    reachedPrimary: "handsOver",
    leftOut: "rejoin",
    source: `${PATRONI}: docs/rest_api.rst, patroni/ha.py (process_manual_failover_from_leader)`,
  },
  {
    step: "switchover",
    command: "`patronictl switchover CLUSTER --leader PRIMARY --candidate MEMBER`",
    requires: ["lock", "synchronousStandby"],
    source: `${PATRONI}: docs/rest_api.rst (Healthy standby)`,
  },
  {
    step: "relaxReplication",
    command: "`patronictl edit-config CLUSTER -s synchronous_mode=off`",
    requires: ["lock"],
    source: `${PATRONI}: docs/replication_modes.rst`,
  },
  {
    step: "restoreReplication",
    command: "`patronictl edit-config CLUSTER -s synchronous_mode=on`, or `quorum` for quorum commit",
    requires: ["lock"],
    source: `${PATRONI}: docs/replication_modes.rst`,
  },
  // The old members obey the new lock, but need not be able to follow the restored timeline.
  {
    step: "restoreData",
    command:
      "Stop all members, `patronictl remove CLUSTER`, then start an empty member with a `bootstrap.method`",
    pointInTime: true,
    requires: ["lock"],
    membership: "reset",
    leftOut: "stop",
    source: `${PATRONI}: docs/patronictl.rst, docs/replica_bootstrap.rst`,
  },
  {
    step: "rebuildReplica",
    command: "Start with `use_pg_rewind`; add `standby_cluster` to a former primary cluster",
    data: "rewound",
    source: `${PATRONI}: docs/ha_multi_dc.rst`,
  },
  {
    step: "promoteCluster",
    command: "Remove `standby_cluster` with `patronictl edit-config CLUSTER`",
    requires: ["lock"],
    reachedPrimary: "continues",
    source: `${PATRONI}: docs/ha_multi_dc.rst`,
  },
  {
    step: "switchoverCluster",
    command: "`patronictl demote-cluster`, then `patronictl promote-cluster` (since 4.1)",
    requires: ["lock"],
    source: `${PATRONI}: docs/patronictl.rst`,
  },
];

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
