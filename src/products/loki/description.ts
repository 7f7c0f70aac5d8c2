import type { Description } from "../description.ts";

export const DESCRIPTION: Description = {
  title: "Loki and Mimir",
  category: "database",
  summary: "The write path, which needs a majority of the ingesters",
  names: /loki|mimir/i,
};
