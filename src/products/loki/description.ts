import type { Description } from "../description.ts";

export const DESCRIPTION: Description = {
  title: "Loki and Mimir",
  category: "database",
  summary: "The write path, which needs a majority of the ingesters",
  names: /loki|mimir/i,
  details: [
    "A distributor needs two of a series' three ingesters. Zone-aware ingesters are three StatefulSets that form one set. A `replication_factor` of 2 qualifies a result, because a write then needs both of its ingesters.",
  ],
};
