import type { Description } from "../description.ts";

export const DESCRIPTION: Description = {
  title: "Galera",
  category: "database",
  summary: "MariaDB Galera and Percona XtraDB Cluster, in which every member of the majority accepts writes",
  names: /galera|wsrep|xtradb/i,
  details: [
    "Every write waits for all members, also over a [slow link](../reference/application-details.md#slow-and-lossy-links). The loss of any member with data therefore stops all writes until the others have removed it.",
    "These [settings](../simplifications/store-setting.md) change the result or qualify it: `innodb_flush_log_at_trx_commit`, `pc.ignore_sb`, `pc.ignore_quorum`, `pc.weight` and `pc.recovery`.",
  ],
};
