import type { Signs } from "../../scenario/applications/signs.ts";

export const SIGNS: Signs = {
  store: { kind: "database", title: "Kafka", images: ["kafka"], ports: [9092] },
  addresses: { variables: ["kafka"] },
  dashboards: ["kafka-ui", "kafdrop", "akhq"],
  profiles: [{ name: "kafka", words: ["kafka", "confluent"] }],
};
