import type { Signs } from "../../scenario/applications/signs.ts";

export const SIGNS: Signs = {
  store: {
    kind: "database",
    title: "RabbitMQ",
    images: ["rabbitmq"],
    ports: [5672],
    dataDirectories: ["/var/lib/rabbitmq"],
  },
  addresses: { variables: ["rabbitmq", "amqp"], schemes: ["amqp", "amqps"] },
  profiles: [{ name: "rabbitmq", words: ["rabbitmq"] }],
};
