import type { Description } from "../description.ts";

export const DESCRIPTION: Description = {
  title: "Cassandra and ScyllaDB",
  category: "database",
  summary: "A ring without a leader, whose requests need a quorum of the replicas",
  names: /cassandra|scylla/i,
};
