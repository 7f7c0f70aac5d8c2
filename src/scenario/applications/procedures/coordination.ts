/** The procedures of etcd, ZooKeeper, Consul and Vault. */
import type { ProcedureRow } from "../../schema/procedures.ts";

const ETCD = "https://etcd.io/docs/v3.5/op-guide";
const ZOOKEEPER =
  "https://github.com/apache/zookeeper: zookeeper-website/app/pages/_docs/docs/_mdx/admin-ops";
const CONSUL = "https://developer.hashicorp.com/consul";
const VAULT = "https://developer.hashicorp.com/vault";

export const ETCD_PROCEDURES: ProcedureRow[] = [
  {
    step: "switchover",
    command: "`etcdctl --endpoints LEADER_URL move-leader MEMBER_ID`",
    requires: ["quorum"],
    source: "https://github.com/etcd-io/etcd: etcdctl/README.md",
  },
  // The cluster keeps its ID, and a removed member exits when it reaches it. A restore gives it a new ID.
  {
    step: "forceQuorum",
    command: "`etcd --force-new-cluster`",
    leftOut: "stopWhileReached",
    source: `${ETCD}/recovery/`,
  },
  {
    step: "restoreData",
    command: "`etcdutl snapshot restore`, with only the restored members and a new `--initial-cluster-token`",
    membership: "reset",
    leftOut: "continue",
    source: `${ETCD}/recovery/`,
  },
  {
    step: "rebuildReplica",
    command:
      "`etcdctl member remove` if it is still listed, `member add --learner`, start without data, then `member promote`",
    data: "copied",
    source: `${ETCD}/runtime-configuration/`,
  },
];

/** The documented answer to a lost quorum is a restore. In a `reconfig`, the leader chooses its own successor. */
export const ZOOKEEPER_PROCEDURES: ProcedureRow[] = [
  {
    step: "restoreData",
    command:
      "The AdminServer's command `restore` on every server of a new ensemble, whose configuration lists only these",
    membership: "reset",
    leftOut: "continue",
    source: `${ZOOKEEPER}/snapshot-and-restore-guide.mdx`,
  },
  {
    step: "rebuildReplica",
    command: "Empty the `version-2` directories, and restart",
    data: "copied",
    source: `${ZOOKEEPER}/administrators-guide/administration.mdx`,
  },
];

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
