import type { ProcedureRow } from "../../scenario/schema/procedures.ts";

const CONSUL = "https://developer.hashicorp.com/consul";

export const CONSUL_PROCEDURES: ProcedureRow[] = [
  {
    step: "switchover",
    command: "`consul operator raft transfer-leader -id=SERVER_ID`",
    requires: ["quorum"],
    source: "https://github.com/hashicorp/consul: command/operator/raft/transferleader/transfer_leader.go",
  },
  // The other servers keep their old configuration, and the operator must keep them from returning.
  {
    step: "forceQuorum",
    command: "Restart the survivors with `raft/peers.json`",
    leftOut: "continue",
    source: `${CONSUL}/tutorials/operate-consul/recovery-outage`,
  },
  {
    step: "restoreData",
    command: "`consul snapshot restore FILE` in a new cluster",
    membership: "reset",
    leftOut: "continue",
    source: `${CONSUL}/commands/snapshot/restore`,
  },
  {
    step: "rebuildReplica",
    command: "Start without data, then `consul join ADDRESS`",
    data: "copied",
    source: `${CONSUL}/tutorials/operate-consul/recovery-outage`,
  },
];
