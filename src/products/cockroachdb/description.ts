import type { Description } from "../description.ts";

export const DESCRIPTION: Description = {
  title: "CockroachDB",
  category: "database",
  summary: "Ranges that are replicated with Raft, also under its operator",
  names: /cockroach/i,
};
