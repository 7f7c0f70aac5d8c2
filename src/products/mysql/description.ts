import type { Description } from "../description.ts";

export const DESCRIPTION: Description = {
  title: "MySQL and MariaDB",
  category: "database",
  summary: "Asynchronous replication without a failover manager",
  names: /mysql|mariadb|innodb/i,
  details: [
    "Its replicas run [without a failover](../reference/application-details.md#replicas-without-a-failover). A cluster in which every member accepts writes is [Galera](galera.md).",
    "These [settings](../simplifications/store-setting.md) change the result or qualify it: `innodb_flush_log_at_trx_commit` and `sync_binlog`.",
  ],
};
