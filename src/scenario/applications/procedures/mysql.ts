/** The procedures of MySQL and MariaDB. A standby cluster of Galera follows by ordinary replication. */
import type { ProcedureRow } from "../../schema/procedures.ts";

const PXC = "https://github.com/percona/pxc-docs";
const NEW_PRIMARY =
  "https://mariadb.com/docs/server/ha-and-performance/standard-replication/changing-a-replica-to-become-the-primary";
const SEMISYNCHRONOUS =
  "https://github.com/mariadb-corporation/mariadb-docs: server/ha-and-performance/standard-replication/semisynchronous-replication.md";

/** `RESET REPLICA` deletes the relay log, including acknowledged writes that the replica has not applied yet. */
const PROMOTE = {
  command:
    "Wait until the relay log is applied, `STOP REPLICA`, `RESET REPLICA ALL`, then turn `read_only` off",
  source: NEW_PRIMARY,
};

/** The read lock ends with its session, after which a running primary would accept writes again. */
const HAND_OVER = {
  command: "`FLUSH TABLES WITH READ LOCK`, wait for the replica, `SHUTDOWN`, then promote the replica",
  source: NEW_PRIMARY,
};

const RESTORE = {
  step: "restoreData",
  command:
    "`xtrabackup --copy-back --target-dir=BACKUP_DIR` or `mariadb-backup --copy-back --target-dir=BACKUP_DIR`, from a prepared backup into an empty data directory",
  pointInTime: true,
  membership: "reset",
  leftOut: "continue",
  source: "https://github.com/percona/pxb-docs: docs/restore-a-backup.md",
} as const;

const SHARED: ProcedureRow[] = [
  { step: "promoteCluster", ...PROMOTE, reachedPrimary: "continues" },
  { step: "switchoverCluster", ...HAND_OVER },
];

export const MYSQL_REPLICATION_PROCEDURES: ProcedureRow[] = [
  { step: "promoteReplica", ...PROMOTE, requires: [], reachedPrimary: "continues", leftOut: "continue" },
  { step: "switchover", ...HAND_OVER, requires: [] },
  {
    step: "relaxReplication",
    command: "`SET GLOBAL rpl_semi_sync_master_enabled=OFF`",
    requires: [],
    source: SEMISYNCHRONOUS,
  },
  {
    step: "restoreReplication",
    command: "`SET GLOBAL rpl_semi_sync_master_enabled=ON`",
    requires: [],
    source: SEMISYNCHRONOUS,
  },
  {
    step: "rebuildReplica",
    command: "Copy the primary with `mariadb-backup`, then `CHANGE MASTER TO`",
    data: "copied",
    source: "https://mariadb.com/kb/en/setting-up-a-replication-slave-with-mariabackup/",
  },
  RESTORE,
  ...SHARED,
];

/** Galera has no leader, and so no switchover within a cluster. */
export const GALERA_PROCEDURES: ProcedureRow[] = [
  {
    step: "forceQuorum",
    command: "`SET GLOBAL wsrep_provider_options='pc.bootstrap=true'`",
    leftOut: "rejoinAfterRestart",
    source: `${PXC}: docs/crash-recovery.md`,
  },
  // An incremental transfer works only while the donor's cache has every missing write.
  {
    step: "rebuildReplica",
    command: "Restart with an empty data directory, which forces a state snapshot transfer",
    data: "copied",
    source: `${PXC}: docs/state-snapshot-transfer.md, docs/crash-recovery.md`,
  },
  // Without the bootstrap, the restored member would wait for the others in its `wsrep_cluster_address`.
  { ...RESTORE, command: `${RESTORE.command}, then bootstrap a new cluster from that member` },
  ...SHARED,
];
