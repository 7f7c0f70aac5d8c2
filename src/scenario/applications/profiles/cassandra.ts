/**
 * Cassandra and ScyllaDB have no leader. The replication factor and the consistency level are chosen by the
 * clients, so the manifests do not show them. The profile takes the usual choice, which is exact for three nodes.
 * The time that clients need to notice a silent node is an estimate.
 */
import type { ApplicationProfile } from "../../schema/applications.ts";
import { CASSANDRA_PROCEDURES } from "../procedures/leaderless.ts";
import { CHART_NAME, starts } from "./patterns.ts";

const SIGNS = [starts("cassandra -f|scylla(?= +--)"), "^port 7000$", "^CASSANDRA_SEEDS=|^\\s*seed_provider:"];

export const CASSANDRA: ApplicationProfile = {
  name: "cassandra",
  title: "Cassandra",
  sources: ["https://cassandra.apache.org/doc/latest/cassandra/architecture/dynamo.html"],
  assumes: "requests use at least QUORUM, and a failure takes at most one of a row's three replicas",
  procedures: CASSANDRA_PROCEDURES,
  workloads: [{ image: "(^|/)(cassandra|cass-management-api|scylla(db)?)$", signs: SIGNS }],
  groupBy: [
    "^label (?:cassandra.datastax.com/cluster|scylla/cluster|app.kubernetes.io/instance|app)=(.*)",
    CHART_NAME,
  ],
  rule: { serves: "quorum", clients: "direct" },
};
