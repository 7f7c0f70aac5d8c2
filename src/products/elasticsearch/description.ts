import type { Description } from "../description.ts";

export const DESCRIPTION: Description = {
  title: "Elasticsearch and OpenSearch",
  category: "database",
  summary: "Master elections and the removal of lost nodes, also under ECK and the OpenSearch operator",
  names: /elasticsearch|opensearch|kibana|elastic\.co/i,
  details: [
    "A write waits for every copy of its shard, also over a [slow link](../reference/application-details.md#slow-and-lossy-links). The loss of any member with data therefore stops all writes until the master has removed it. A crash is noticed at once, and a silent node only after its checks have timed out.",
    "With `podManagementPolicy: OrderedReady`, pods whose probe asks for `_cluster/health` without `local=true` can [wait for each other](../reference/application-details.md#members-that-wait-for-each-other) after a restart.",
    "These [settings](../simplifications/store-setting.md) change the result or qualify it: `number_of_replicas`, `wait_for_active_shards`, `translog.durability`, and the absence of shard allocation awareness.",
  ],
};
