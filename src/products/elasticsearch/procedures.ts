import type { ProcedureRow } from "../../scenario/schema/procedures.ts";

const ELASTIC = "https://github.com/elastic/elasticsearch/blob/8.17";

/** Voting exclusions remove master-eligible nodes, and do not move primary shards, so switchover has no row. */
export const ELASTICSEARCH_PROCEDURES: ProcedureRow[] = [
  // The result has a new cluster UUID, which the old nodes refuse to join.
  {
    step: "forceQuorum",
    command:
      "Stop the survivors, then `elasticsearch-node unsafe-bootstrap` on one and `detach-cluster` on the others",
    leftOut: "continue",
    risk: "the product does not bound the data that it loses",
    source: `${ELASTIC}/docs/reference/commands/node-tool.asciidoc`,
  },
  {
    step: "restoreData",
    command:
      "Restore a snapshot in a new cluster, whose `cluster.initial_master_nodes` lists only its own nodes",
    membership: "reset",
    leftOut: "continue",
    source: `${ELASTIC}/docs/reference/commands/node-tool.asciidoc`,
  },
  {
    step: "rebuildReplica",
    command: "Start the node without data",
    data: "copied",
    source: `${ELASTIC}/docs/reference/commands/node-tool.asciidoc`,
  },
  {
    step: "promoteCluster",
    command: "`_ccr/pause_follow`, `_close`, `_ccr/unfollow` and `_open` on each index",
    requires: ["quorum"],
    reachedPrimary: "continues",
    source: `${ELASTIC}/docs/reference/ccr/uni-directional-disaster-recovery.asciidoc`,
  },
];
