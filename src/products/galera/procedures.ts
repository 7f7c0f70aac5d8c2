/** A standby cluster of Galera follows by ordinary replication. */
import type { ProcedureRow } from "../../scenario/schema/procedures.ts";
import { RESTORE, STANDBY_CLUSTER_PROCEDURES } from "../mysql/procedures.ts";

const PXC = "https://github.com/percona/pxc-docs";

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
  ...STANDBY_CLUSTER_PROCEDURES,
];
