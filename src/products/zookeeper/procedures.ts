import type { ProcedureRow } from "../../scenario/schema/procedures.ts";

const ZOOKEEPER =
  "https://github.com/apache/zookeeper: zookeeper-website/app/pages/_docs/docs/_mdx/admin-ops";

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
