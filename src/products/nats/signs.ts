import type { Signs } from "../../scenario/applications/signs.ts";

export const SIGNS: Signs = {
  store: {
    kind: "database",
    title: "NATS",
    images: ["nats"],
    storesNothingByDefault: true,
  },
  addresses: { schemes: ["nats"] },
  profiles: [{ name: "nats", words: ["nats"] }],
};
