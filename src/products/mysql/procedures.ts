import type { ProcedureRow } from "../../scenario/schema/procedures.ts";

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

export const RESTORE = {
  step: "restoreData",
  command:
    "`xtrabackup --copy-back --target-dir=BACKUP_DIR` or `mariadb-backup --copy-back --target-dir=BACKUP_DIR`, from a prepared backup into an empty data directory",
  pointInTime: true,
  membership: "reset",
  leftOut: "continue",
  source: "https://github.com/percona/pxb-docs: docs/restore-a-backup.md",
} as const;

export const STANDBY_CLUSTER_PROCEDURES: ProcedureRow[] = [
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
  ...STANDBY_CLUSTER_PROCEDURES,
];
