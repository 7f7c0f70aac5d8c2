import type { Description } from "../description.ts";

export const DESCRIPTION: Description = {
  title: "Elasticsearch and OpenSearch",
  category: "database",
  summary: "Master elections and the removal of lost nodes, also under ECK and the OpenSearch operator",
  names: /elasticsearch|opensearch|kibana|elastic\.co/i,
};
