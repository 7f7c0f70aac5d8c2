import type { Description } from "../description.ts";

export const DESCRIPTION: Description = {
  title: "Galera",
  category: "database",
  summary: "MariaDB Galera and Percona XtraDB Cluster, in which every member of the majority accepts writes",
  names: /galera|wsrep|xtradb/i,
};
