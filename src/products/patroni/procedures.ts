/** The procedures of Patroni, which makes every change through its lock. */
import type { ProcedureRow } from "../../scenario/schema/procedures.ts";

const PATRONI = "https://github.com/patroni/patroni";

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
