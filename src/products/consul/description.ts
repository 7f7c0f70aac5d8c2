import type { Description } from "../description.ts";

export const DESCRIPTION: Description = {
  title: "Consul",
  category: "database",
  summary: "Servers that elect a leader with Raft",
  names: /consul(?!t)/i,
};
