/** The procedures of stores that have no leader. */
import type { ProcedureRow } from "../../schema/procedures.ts";

const MINIO = "https://github.com/minio/docs";
const CASSANDRA = "https://github.com/apache/cassandra: doc/modules/cassandra/pages/managing/operating";

export const MINIO_PROCEDURES: ProcedureRow[] = [
  {
    step: "forceQuorum",
    refused: {
      because: "an erasure set cannot shrink, and an object needs at least half of its shards",
      instead: "restore a backup with restoreData in another cluster, or replicate to a second site",
    },
    source: `${MINIO}: source/operations/concepts/erasure-coding.rst`,
  },
  {
    step: "rebuildReplica",
    command: "Start the server with empty drives, which it heals automatically",
    data: "copied",
    source: `${MINIO}: source/operations/data-recovery/recover-after-node-failure.rst`,
  },
  {
    step: "restoreData",
    command: "`mc cp` from the mirror into a new deployment",
    membership: "reset",
    leftOut: "continue",
    source: `${MINIO}: source/operations/data-recovery/recover-after-site-failure.rst`,
  },
  {
    step: "promoteCluster",
    command: "Move the clients, then `mc admin replicate rm ALIAS SITE --force`",
    requires: ["quorum"],
    reachedPrimary: "continues",
    source: `${MINIO}: source/operations/data-recovery/recover-after-site-failure.rst`,
  },
];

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
