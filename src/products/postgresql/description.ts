import type { Description } from "../description.ts";

export const DESCRIPTION: Description = {
  title: "PostgreSQL",
  category: "database",
  summary: "Streaming replication without a failover manager, and the settings that hold under every manager",
  names: /postgres|pgbouncer/i,
  details: [
    "Its replicas run [without a failover](../reference/application-details.md#replicas-without-a-failover). For automatic failover, see [CloudNativePG](cloudnativepg.md), [Patroni](patroni.md) and [repmgr](repmgr.md).",
    "These [settings](../simplifications/store-setting.md) change the result or qualify it: `synchronous_standby_names`, `synchronous_commit` (also in a client), `fsync`, `full_page_writes` and `recovery_min_apply_delay`.",
  ],
};
