import type { Description } from "../description.ts";

export const DESCRIPTION: Description = {
  title: "MySQL and MariaDB",
  category: "database",
  summary: "Asynchronous replication without a failover manager",
  names: /mysql|mariadb|innodb/i,
};
