import type { Description } from "../description.ts";

export const DESCRIPTION: Description = {
  title: "Cassandra and ScyllaDB",
  category: "database",
  summary: "A ring without a leader, whose requests need a quorum of the replicas",
  names: /cassandra|scylla/i,
  details: [
    "Clients choose the replication factor and the consistency level, so the manifests often do not show them. The profile takes the usual choice, which is exact for three nodes. A ring that spans Kubernetes clusters, with writes in each data centre, cannot be described.",
    "These [settings](../simplifications/store-setting.md) change the result or qualify it: a keyspace's replication factor, SimpleStrategy or SimpleSnitch, and a client's consistency level.",
  ],
};
