import type { Signs } from "../../scenario/applications/signs.ts";

export const SIGNS: Signs = {
  profiles: [
    { name: "galera", words: ["galera"], role: "replicator", label: "MySQL or MariaDB with Galera" },
  ],
};
