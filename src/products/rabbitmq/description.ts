import type { Description } from "../description.ts";

export const DESCRIPTION: Description = {
  title: "RabbitMQ",
  category: "broker",
  summary: "Quorum queues and the metadata store, also under the cluster and topology operators",
  names: /rabbitmq/i,
};
