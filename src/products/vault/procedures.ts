import type { ProcedureRow } from "../../scenario/schema/procedures.ts";

const VAULT = "https://developer.hashicorp.com/vault";

/** `vault operator step-down` cannot choose the successor, so switchover has no row. */
export const VAULT_PROCEDURES: ProcedureRow[] = [
  {
    step: "forceQuorum",
    command: "Restart the survivors with `raft/peers.json`",
    leftOut: "continue",
    source: `${VAULT}/docs/concepts/integrated-storage: Outage recovery`,
  },
  {
    step: "restoreData",
    command:
      "`vault operator raft snapshot restore -force FILE` in a new cluster, then unseal with the original keys",
    membership: "reset",
    leftOut: "continue",
    source: `${VAULT}/docs/sysadmin/snapshots/restore`,
  },
  {
    step: "rebuildReplica",
    command:
      "`vault operator raft remove-peer SERVER_ID` if it is still listed, start without data, then `raft join LEADER_URL` and unseal",
    data: "copied",
    source: `${VAULT}/docs/commands/operator/raft`,
  },
  {
    step: "promoteCluster",
    command: "`POST /sys/replication/dr/secondary/promote` (Enterprise)",
    requires: ["quorum"],
    reachedPrimary: "continues",
    source: `${VAULT}/api-docs/system/replication/replication-dr`,
  },
  {
    step: "switchoverCluster",
    command:
      "Stop the clients, wait for the secondary, `POST /sys/replication/dr/primary/demote`, then promote (Enterprise)",
    requires: ["quorum"],
    source: `${VAULT}/api-docs/system/replication/replication-dr`,
  },
];
