import type { Description } from "../description.ts";

export const DESCRIPTION: Description = {
  title: "Kafka",
  category: "broker",
  summary: "Brokers and their partitions, in KRaft mode or on ZooKeeper, also under Strimzi",
  names: /kafka|strimzi/i,
};
