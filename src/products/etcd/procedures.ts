import type { ProcedureRow } from "../../scenario/schema/procedures.ts";

const ETCD = "https://etcd.io/docs/v3.5/op-guide";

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
