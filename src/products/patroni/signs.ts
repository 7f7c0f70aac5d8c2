import type { Signs } from "../../scenario/applications/signs.ts";

export const SIGNS: Signs = {
  profiles: [
    {
      name: "patroni",
      words: ["patroni", "postgres", "postgresql", "pg"],
      role: "replicator",
      // It is the most common database with a primary and standbys.
      isFallback: true,
      label: "PostgreSQL with Patroni",
    },
  ],
};
