import type { ProcedureRow } from "../../scenario/schema/procedures.ts";

const MINIO = "https://github.com/minio/docs";

export const MINIO_PROCEDURES: ProcedureRow[] = [
  {
    step: "forceQuorum",
    refused: {
      because: "an erasure set cannot shrink, and an object needs at least half of its shards",
      instead: "restore a backup with restoreData in another cluster, or replicate to a second site",
    },
    source: `${MINIO}: source/operations/concepts/erasure-coding.rst`,
  },
  {
    step: "rebuildReplica",
    command: "Start the server with empty drives, which it heals automatically",
    data: "copied",
    source: `${MINIO}: source/operations/data-recovery/recover-after-node-failure.rst`,
  },
  {
    step: "restoreData",
    command: "`mc cp` from the mirror into a new deployment",
    membership: "reset",
    leftOut: "continue",
    source: `${MINIO}: source/operations/data-recovery/recover-after-site-failure.rst`,
  },
  {
    step: "promoteCluster",
    command: "Move the clients, then `mc admin replicate rm ALIAS SITE --force`",
    requires: ["quorum"],
    reachedPrimary: "continues",
    source: `${MINIO}: source/operations/data-recovery/recover-after-site-failure.rst`,
  },
];
