import type { Signs } from "../../scenario/applications/signs.ts";

export const SIGNS: Signs = {
  store: { kind: "database", title: "Cassandra", images: ["cassandra", "scylla"], ports: [9042] },
  profiles: [{ name: "cassandra", words: ["cassandra"] }],
};
