/** The procedures of PostgreSQL without a lock. Nothing tells a running primary that it has been replaced. */
import type { ProcedureRow } from "../../scenario/schema/procedures.ts";

const DOCS = "https://www.postgresql.org/docs/current";

const PROMOTE = { command: "`pg_ctl promote -D DATA_DIR`", source: `${DOCS}/warm-standby-failover.html` };

/** A primary that shuts down first sends all of its log to the connected standbys. */
const HAND_OVER = {
  command: "`pg_ctl stop -D DATA_DIR` on the primary, then `pg_ctl promote -D DATA_DIR`",
  source: `${DOCS}/warm-standby.html`,
};

export const RESTORE = {
  step: "restoreData",
  command: "Start from a base backup with `recovery.signal`",
  pointInTime: true,
  membership: "reset",
  leftOut: "continue",
  source: `${DOCS}/continuous-archiving.html`,
} as const;

/** These are the same under repmgr. */
export const REPLICATION_PROCEDURES: ProcedureRow[] = [
  {
    step: "relaxReplication",
    command: "Clear `synchronous_standby_names`, and reload",
    requires: [],
    source: `${DOCS}/warm-standby.html`,
  },
  {
    step: "restoreReplication",
    command: "Set `synchronous_standby_names`, and reload",
    requires: [],
    source: `${DOCS}/warm-standby.html`,
  },
  { step: "promoteCluster", ...PROMOTE, reachedPrimary: "continues" },
  { step: "switchoverCluster", ...HAND_OVER },
];

export const POSTGRESQL_REPLICATION_PROCEDURES: ProcedureRow[] = [
  { step: "promoteReplica", ...PROMOTE, requires: [], reachedPrimary: "continues", leftOut: "continue" },
  { step: "switchover", ...HAND_OVER, requires: [] },
  {
    step: "rebuildReplica",
    command: "`pg_basebackup -R -h PRIMARY -D DATA_DIR`",
    data: "copied",
    source: `${DOCS}/app-pgbasebackup.html`,
  },
  RESTORE,
  ...REPLICATION_PROCEDURES,
];
