import type { ProcedureRow } from "../../scenario/schema/procedures.ts";

const COCKROACH = "https://www.cockroachlabs.com/docs/stable";

export const COCKROACHDB_PROCEDURES: ProcedureRow[] = [
  {
    step: "switchover",
    command: "`ALTER DATABASE ... CONFIGURE ZONE USING lease_preferences`",
    requires: ["quorum"],
    source: `${COCKROACH}/configure-replication-zones`,
  },
  // The plan reaches only the survivors, so the other nodes keep their old quorum.
  {
    step: "forceQuorum",
    command: "`cockroach debug recover make-plan`, `apply-plan`, then restart the nodes that it names",
    leftOut: "continue",
    risk: "the product does not bound the data that it loses, and can leave the rest inconsistent",
    source: "https://github.com/cockroachdb/cockroach: pkg/cli/debug_recover_loss_of_quorum.go",
  },
  {
    step: "restoreData",
    command: "`RESTORE FROM LATEST IN` in a new cluster",
    membership: "reset",
    leftOut: "continue",
    source: `${COCKROACH}/restore`,
  },
  {
    step: "rebuildReplica",
    command: "Start a node without data, then `cockroach node decommission NODE_ID` for the old one",
    data: "copied",
    source: `${COCKROACH}/node-shutdown`,
  },
  {
    step: "promoteCluster",
    command: "`ALTER VIRTUAL CLUSTER main COMPLETE REPLICATION TO LATEST`, then `START SERVICE SHARED`",
    requires: ["quorum"],
    reachedPrimary: "continues",
    source: `${COCKROACH}/failover-replication`,
  },
  {
    step: "switchoverCluster",
    command:
      "Stop the clients, `COMPLETE REPLICATION TO SYSTEM TIME` with a later time, then `START SERVICE SHARED`",
    requires: ["quorum"],
    source: `${COCKROACH}/failover-replication`,
  },
];
