/** How the fixes replicate the queues of RabbitMQ, and a single node. */
import type { ProductEdits } from "../../remedies/fixes/product-edits.ts";

export const EDITS: ProductEdits = {
  corrections: [
    {
      setting: /^(a classic queue|the classic Queue .*)$/,
      summary: "replace its classic queues with quorum queues",
      step: "Declare quorum queues, and move the messages and clients to them. The type of a queue cannot change, and default_queue_type applies only to new ones.",
      cost: "Messages then wait for a majority, and a quorum queue cannot be exclusive or transient.",
      assumes: "each queue has a replica on every member",
    },
  ],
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
