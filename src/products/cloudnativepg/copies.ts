import type { CopyReader } from "../../scenario/evidence/shown-copies.ts";
import { copiesOf, PLUGIN_GROUP } from "./backups.ts";
import { GROUP } from "./operator.ts";
import { REPLICA_CLUSTERS } from "./replica-clusters.ts";

export const COPIES: readonly CopyReader[] = [
  {
    store: { group: GROUP, kind: "Cluster" },
    backupKinds: [
      { group: GROUP, kind: "ScheduledBackup" },
      { group: PLUGIN_GROUP, kind: "ObjectStore" },
    ],
    copiesOf,
    standbys: REPLICA_CLUSTERS,
  },
];
