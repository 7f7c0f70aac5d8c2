import type { Signs } from "../../scenario/applications/signs.ts";

export const SIGNS: Signs = {
  store: {
    kind: "database",
    title: "MongoDB",
    isGeneralPurpose: true,
    images: ["mongo", "mongodb"],
    ports: [27_017],
    dataDirectories: ["/data/db", "/bitnami/mongodb"],
  },
  addresses: { variables: ["mongo", "mongodb"], schemes: ["mongodb"] },
  clients: ["mongosh"],
  dashboards: ["mongo-express"],
  profiles: [{ name: "mongodb", words: ["mongodb", "mongo"] }],
};
