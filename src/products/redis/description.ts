import type { Description } from "../description.ts";

export const DESCRIPTION: Description = {
  title: "Redis and Valkey",
  category: "database",
  summary: "Plain replication, Sentinel and cluster mode, also under Spotahome's operator",
  names: /(?<!azu)redis(?!cover|tribut|patch|tinct)|valkey|spotahome/i,
  details: [
    "Without Sentinel or cluster mode, its replicas run [without a failover](../reference/application-details.md#replicas-without-a-failover). Under Sentinel, a master that is cut off keeps accepting writes unless `min-replicas-to-write` is set.",
    "These [settings](../simplifications/store-setting.md) change the result or qualify it: `min-replicas-to-write`, persistence, the Sentinel quorum, `replica-priority`, `cluster-replica-no-failover`, and a client that does not ask Sentinel.",
    "## Cluster mode",
    "A shard without a master stops the whole cluster, unless `cluster-require-full-coverage` is `no`. A master that is cut off loses its writes. A rule's `election` can be `members` or `none`. In Valkey 9, a crash is noticed later than a silent node.",
    "The pods start with the roles that `redis-cli --cluster create` assigns. The real roles can differ, and then a zone can hold both copies of a data shard.",
    "No [step on data](../concepts/applications.md#steps-on-data) acts on the shards, and a scenario cannot damage their data. In [several clusters](../concepts/applications.md#in-several-clusters), each has independent data.",
  ],
};
