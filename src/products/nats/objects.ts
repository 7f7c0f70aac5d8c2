import type { ProductObjects } from "../../kube/read/products.ts";

export const OBJECTS: ProductObjects = {
  kinds: [
    {
      group: "jetstream.nats.io",
      kinds: ["Stream", "KeyValue", "ObjectStore", "Consumer"],
      holdsSettings: true,
    },
  ],
};
