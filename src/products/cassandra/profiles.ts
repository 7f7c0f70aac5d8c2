/**
 * Cassandra and ScyllaDB have no leader. The replication factor and the consistency level are chosen by the
 * clients, so the manifests do not show them. The profile takes the usual choice, which is exact for three nodes.
 * The time that clients need to notice a silent node is an estimate.
 */

import type { BuiltInProfile } from "../../scenario/applications/built-in-profile.ts";
import { CHART_NAME, starts } from "../../scenario/applications/patterns.ts";
import { CASSANDRA_PROCEDURES } from "./procedures.ts";
import { CASSANDRA_ROWS } from "./settings.ts";

const SIGNS = [starts("cassandra -f|scylla(?= +--)"), "^port 7000$", "^CASSANDRA_SEEDS=|^\\s*seed_provider:"];

export const CASSANDRA: BuiltInProfile = {
  name: "cassandra",
  title: "Cassandra",
  rank: 170,
  hasPartitionedData: true,
  sources: ["https://cassandra.apache.org/doc/latest/cassandra/architecture/dynamo.html"],
  assumes: "requests use at least QUORUM, and a failure takes at most one of a row's three replicas",
  assumedLayout: "has 3 replicas of each row, and its clients use QUORUM",
  procedures: CASSANDRA_PROCEDURES,
  settingRows: CASSANDRA_ROWS,
  workloads: [{ image: "(^|/)(cassandra|cass-management-api|scylla(db)?)$", signs: SIGNS }],
  groupBy: [
    "^label (?:cassandra.datastax.com/cluster|scylla/cluster|app.kubernetes.io/instance|app)=(.*)",
    CHART_NAME,
  ],
  rule: { serves: "quorum", clients: "direct" },
};

export const PROFILES = [CASSANDRA];
