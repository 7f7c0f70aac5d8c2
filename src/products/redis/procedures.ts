/** The procedures of Redis and Valkey, except in cluster mode. */
import type { ProcedureRow } from "../../scenario/schema/procedures.ts";

const DOCS = "https://github.com/redis/redis-doc";

const PROMOTE = { command: "`REPLICAOF NO ONE`", source: `${DOCS}: commands/replicaof.md` };

/** With `appendonly yes`, Redis loads the AOF instead. */
const RESTORE = "Start a new master from the RDB file with `appendonly no`";

const SHARED: ProcedureRow[] = [
  {
    step: "rebuildReplica",
    command: "`REPLICAOF host port`",
    data: "copied",
    source: `${DOCS}: commands/replicaof.md`,
  },
  { step: "promoteCluster", ...PROMOTE, reachedPrimary: "continues" },
  {
    step: "switchoverCluster",
    command: "`CLIENT PAUSE` with `WRITE`, wait for the replica, then `REPLICAOF` on both sides",
    source: `${DOCS}: commands/client-pause.md`,
  },
];

export const REDIS_REPLICATION_PROCEDURES: ProcedureRow[] = [
  { step: "promoteReplica", ...PROMOTE, requires: [], reachedPrimary: "continues", leftOut: "continue" },
  {
    step: "switchover",
    command: "`FAILOVER TO host port`",
    requires: [],
    source: `${DOCS}: commands/failover.md`,
  },
  {
    step: "restoreData",
    command: RESTORE,
    membership: "reset",
    leftOut: "continue",
    source: `${DOCS}: docs/management/persistence.md`,
  },
  ...SHARED,
];

/** `SENTINEL RESET` is documented only for a network without partitions, so forceQuorum has no row. */
export const REDIS_SENTINEL_PROCEDURES: ProcedureRow[] = [
  {
    step: "promoteReplica",
    command: "Choose the replica with `replica-priority`, then `SENTINEL FAILOVER MASTER_NAME`",
    requires: [],
    reachedPrimary: "isDemoted",
    leftOut: "rejoin",
    source: `${DOCS}: docs/management/sentinel.md`,
  },
  // Without the pause, the old master would accept writes until Sentinel reconfigures it.
  {
    step: "switchover",
    command:
      "Choose the replica with `replica-priority`, `CLIENT PAUSE` with `WRITE`, wait for the replica, then `SENTINEL FAILOVER MASTER_NAME`",
    requires: [],
    source: `${DOCS}: commands/client-pause.md, docs/management/sentinel.md`,
  },
  {
    step: "restoreData",
    command: `${RESTORE}, then \`SENTINEL REMOVE\` and \`SENTINEL MONITOR\``,
    membership: "reset",
    leftOut: "continue",
    source: `${DOCS}: docs/management/persistence.md, docs/management/sentinel.md`,
  },
  ...SHARED,
];
