/** How a fix replicates a single RabbitMQ node. */
import type { ProductEdits } from "../../remedies/fixes/stores/product-edits.ts";

export const EDITS: ProductEdits = {
  replicatedForm: {
    image: /^rabbitmq\d*$/,
    port: 5672,
    precedence: 5,
    profile: "rabbitmq",
    text: "members of a RabbitMQ cluster",
    assumes: "it uses quorum queues",
    cost: "Messages wait for a majority.",
  },
};
