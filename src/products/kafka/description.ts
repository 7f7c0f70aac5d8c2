import type { Description } from "../description.ts";

export const DESCRIPTION: Description = {
  title: "Kafka",
  category: "broker",
  summary: "Brokers and their partitions, in KRaft mode or on ZooKeeper, also under Strimzi",
  names: /kafka|strimzi/i,
  details: [
    "These [settings](../simplifications/store-setting.md) change the result or qualify it: the replication of the internal topics and of topics that a script creates, a producer's `acks`, and `unclean.leader.election.enable`.",
    "## Partitions",
    "Writes are spread evenly over many partitions, and wait for the in-sync replicas, as with `acks=all`. A partition with fewer than `min.insync.replicas` in-sync replicas refuses writes. One without any in-sync replica fails reads too.",
    "If the manifests lack a setting, state it in a rule's `configuration`, and state the brokers' racks with `rackLabel`. If neither `default.replication.factor` nor a topic gives the number of replicas, Seatrial assumes three, spread over the zones. Kafka's own default is 1, but a cluster that leaves it unset usually gives each topic a factor. `min.insync.replicas` defaults to 1. A pass that rests on either value gets a warning.",
    "Topics with settings of their own are read from Strimzi's KafkaTopics, or from the rule's [`topics`](../reference/scenario-data.md#specapplicationsrules). Requests are assumed to use the topic that a failure harms most.",
    "Replicas are placed as in KRaft mode, and `writesStopped` is the mean over the partitions. A pass gets [a warning](../simplifications/lost-partitions.md) if uneven racks under ZooKeeper could decide it, or if only some partitions stopped.",
  ],
};
