/** The procedures of Elasticsearch and CockroachDB. */
import type { ProcedureRow } from "../../schema/procedures.ts";

const ELASTIC = "https://github.com/elastic/elasticsearch/blob/8.17";
const COCKROACH = "https://www.cockroachlabs.com/docs/stable";

/** Voting exclusions remove master-eligible nodes, and do not move primary shards, so switchover has no row. */
export const ELASTICSEARCH_PROCEDURES: ProcedureRow[] = [
  // The result has a new cluster UUID, which the old nodes refuse to join.
  {
    step: "forceQuorum",
    command:
      "Stop the survivors, then `elasticsearch-node unsafe-bootstrap` on one and `detach-cluster` on the others",
    leftOut: "continue",
    risk: "the product does not bound the data that it loses",
    source: `${ELASTIC}/docs/reference/commands/node-tool.asciidoc`,
  },
  {
    step: "restoreData",
    command:
      "Restore a snapshot in a new cluster, whose `cluster.initial_master_nodes` lists only its own nodes",
    membership: "reset",
    leftOut: "continue",
    source: `${ELASTIC}/docs/reference/commands/node-tool.asciidoc`,
  },
  {
    step: "rebuildReplica",
    command: "Start the node without data",
    data: "copied",
    source: `${ELASTIC}/docs/reference/commands/node-tool.asciidoc`,
  },
  {
    step: "promoteCluster",
    command: "`_ccr/pause_follow`, `_close`, `_ccr/unfollow` and `_open` on each index",
    requires: ["quorum"],
    reachedPrimary: "continues",
    source: `${ELASTIC}/docs/reference/ccr/uni-directional-disaster-recovery.asciidoc`,
  },
];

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
