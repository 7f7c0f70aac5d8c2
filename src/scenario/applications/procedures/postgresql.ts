/** The procedures of PostgreSQL without a lock. Nothing tells a running primary that it has been replaced. */
import type { ProcedureRow } from "../../schema/procedures.ts";

const DOCS = "https://www.postgresql.org/docs/current";
const REPMGR = "https://repmgr.org/docs/current";

const PROMOTE = { command: "`pg_ctl promote -D DATA_DIR`", source: `${DOCS}/warm-standby-failover.html` };

/** A primary that shuts down first sends all of its log to the connected standbys. */
const HAND_OVER = {
  command: "`pg_ctl stop -D DATA_DIR` on the primary, then `pg_ctl promote -D DATA_DIR`",
  source: `${DOCS}/warm-standby.html`,
};

const RESTORE = {
  step: "restoreData",
  command: "Start from a base backup with `recovery.signal`",
  pointInTime: true,
  membership: "reset",
  leftOut: "continue",
  source: `${DOCS}/continuous-archiving.html`,
} as const;

const SHARED: ProcedureRow[] = [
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
  ...SHARED,
];

export const REPMGR_PROCEDURES: ProcedureRow[] = [
  // Bitnami's image restarts a former primary as a primary unless it finds the new one (repmgr_get_primary_node).
  {
    step: "promoteReplica",
    command: "`repmgr standby promote --siblings-follow`, with repmgrd paused",
    requires: [],
    reachedPrimary: "blocksStep",
    leftOut: "continue",
    source: `${REPMGR}/repmgr-standby-promote.html`,
  },
  {
    step: "switchover",
    command: "`repmgr standby switchover --siblings-follow`",
    requires: [],
    source: `${REPMGR}/repmgr-standby-switchover.html`,
  },
  // Unregistering changes only the survivors' metadata, so the other nodes do not learn of it.
  {
    step: "forceQuorum",
    command:
      "`repmgr standby promote` if no primary survives, then `repmgr standby unregister` and `repmgr primary unregister` for the lost nodes",
    leftOut: "continue",
    source:
      "https://github.com/EnterpriseDB/repmgr: doc/repmgr-standby-promote.xml, doc/repmgr-standby-unregister.xml, doc/repmgr-primary-unregister.xml",
  },
  {
    step: "rebuildReplica",
    command: "`repmgr standby clone --force`, start it, then `repmgr standby register --force`",
    data: "copied",
    source: `${REPMGR}/repmgr-standby-clone.html`,
  },
  // The backup contains repmgr's table of nodes. A primary serves without them, but their records would count in a failover.
  {
    ...RESTORE,
    command: `${RESTORE.command}, then \`repmgr primary register --force\`, and unregister the lost nodes`,
  },
  ...SHARED,
];
