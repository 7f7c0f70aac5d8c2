import type { Description } from "../description.ts";

export const DESCRIPTION: Description = {
  title: "Patroni",
  category: "database",
  summary: "PostgreSQL whose primary holds a leader lock, also under Zalando's and Crunchy's operators",
  names: /patroni|spilo|zalan|crunchy/i,
  details: [
    "A primary that is cut off accepts writes until its next renewal of the lock has failed, and loses them. With `failsafe`, it stays while it reaches all listed members. A lost member is listed until its pod is removed, or for `ttl` in etcd. A restore of etcd renews the lock, and with `lockInEtcd` so does an election.",
    "A replica that was more than `maximumLagOnFailover` behind (32Mi in Spilo) when the primary last reached its lock needs a manual promotion.",
    "In synchronous mode, only a recorded standby is promoted automatically, so `promoteAsync` is false by default. Without quorum commit, writes wait `ttl` for a silent standby. The first standby is the nearest replica. Later ones are random, and a former primary comes last.",
    "These [settings](../simplifications/store-setting.md) change the result or qualify it: those of [PostgreSQL](postgresql.md), `synchronous_mode_strict` without `synchronous_mode`, `synchronous_node_count`, `pause`, and the tags `nofailover` and `failover_priority`.",
  ],
  sources: [
    "https://github.com/zalando/postgres-operator: pkg/cluster/k8sres.go, pkg/util/config",
    "https://github.com/CrunchyData/postgres-operator: internal/controller/postgrescluster, internal/naming",
  ],
};
