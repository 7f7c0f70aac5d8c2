import type { ProcedureRow } from "../../scenario/schema/procedures.ts";

const CASSANDRA = "https://github.com/apache/cassandra: doc/modules/cassandra/pages/managing/operating";

/** QUORUM follows the replication factor, which `nodetool removenode` does not lower, so forceQuorum has no row. */
export const CASSANDRA_PROCEDURES: ProcedureRow[] = [
  {
    step: "restoreData",
    command:
      "`sstableloader -d HOSTS DIR/KEYSPACE/TABLE` into a new cluster, whose keyspaces have no more replicas than it has nodes",
    membership: "reset",
    leftOut: "continue",
    source: `${CASSANDRA}/backups.adoc`,
  },
  {
    step: "rebuildReplica",
    command:
      "Start without data and with `-Dcassandra.replace_address_first_boot=IP`, then `nodetool repair`",
    data: "copied",
    source: `${CASSANDRA}/topo_changes.adoc`,
  },
];
