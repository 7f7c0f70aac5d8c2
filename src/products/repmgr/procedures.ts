/** The procedures of repmgr. Nothing tells a running primary that it has been replaced. */
import type { ProcedureRow } from "../../scenario/schema/procedures.ts";
import { REPLICATION_PROCEDURES, RESTORE } from "../postgresql/procedures.ts";

const REPMGR = "https://repmgr.org/docs/current";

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
  ...REPLICATION_PROCEDURES,
];
