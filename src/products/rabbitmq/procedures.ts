import type { ProcedureRow } from "../../scenario/schema/procedures.ts";

const RABBITMQ = "https://www.rabbitmq.com/docs";

/** The manual calls a queue without its quorum lost. Only an internal function shrinks one, so forceQuorum has no row. */
export const RABBITMQ_PROCEDURES: ProcedureRow[] = [
  {
    step: "switchover",
    command: "`rabbitmq-upgrade drain` on the other nodes, then `revive`",
    requires: ["quorum"],
    risk: "a drained node closes all of its client connections",
    source: `${RABBITMQ}/upgrade: Maintenance Mode`,
  },
  // Measured with 3.10.8: one restored broker of three confirms no message, even after `force_boot` and
  // `forget_cluster_node`, and two do. Imported definitions give a broker that serves alone, but has no messages.
  {
    step: "restoreData",
    command:
      "Restore the data directories of all nodes under the same node names, from a backup of the stopped cluster",
    membership: "kept",
    leftOut: "continue",
    source: `${RABBITMQ}/backup`,
  },
  {
    step: "rebuildReplica",
    command:
      "`rabbitmqctl forget_cluster_node NODE`, reset the node, `join_cluster RUNNING_NODE`, then `rabbitmq-queues grow NODE all`",
    data: "copied",
    source: "https://github.com/rabbitmq/rabbitmq-website: docs/clustering.md, docs/quorum-queues",
  },
];
