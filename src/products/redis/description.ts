import type { Description } from "../description.ts";

export const DESCRIPTION: Description = {
  title: "Redis and Valkey",
  category: "database",
  summary: "Plain replication, Sentinel and cluster mode, also under Spotahome's operator",
  names: /redis(?!cover|tribut)|valkey|spotahome/i,
};
