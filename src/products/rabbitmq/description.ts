import type { Description } from "../description.ts";

export const DESCRIPTION: Description = {
  title: "RabbitMQ",
  category: "broker",
  summary: "Quorum queues and the metadata store, also under the cluster and topology operators",
  names: /rabbitmq/i,
  details: [
    "A crash is noticed at once, and a silent node only by the failure detector. A restored member keeps its membership, so `restoreData` needs a majority of the pods in its location.",
    "With `podManagementPolicy: OrderedReady`, pods whose probe needs a node that has booted can [wait for each other](../reference/application-details.md#members-that-wait-for-each-other) after a restart.",
    "`check` assumes that the operator's preStop hook keeps drains from stopping too many pods.",
    "These [settings](../simplifications/store-setting.md) change the result or qualify it: classic queues, the group size of quorum queues, and `cluster_partition_handling`.",
  ],
};
