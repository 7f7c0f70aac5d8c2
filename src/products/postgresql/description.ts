import type { Description } from "../description.ts";

export const DESCRIPTION: Description = {
  title: "PostgreSQL",
  category: "database",
  summary: "Streaming replication without a failover manager, and the settings that hold under every manager",
  names: /postgres|pgbouncer/i,
};
