import type { Description } from "../description.ts";

export const DESCRIPTION: Description = {
  title: "CloudNativePG",
  category: "database",
  summary: "PostgreSQL whose operator promotes a replica, with its poolers, backups and replica clusters",
  names: /cloudnative-?pg|cnpg|barman/i,
  sources: ["https://github.com/cloudnative-pg/cloudnative-pg: pkg/specs, api/v1"],
};
