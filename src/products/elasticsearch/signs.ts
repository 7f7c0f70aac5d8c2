import type { Signs } from "../../scenario/applications/signs.ts";

export const SIGNS: Signs = {
  store: {
    kind: "database",
    title: "Elasticsearch",
    images: ["elasticsearch", "opensearch"],
  },
  addresses: { variables: ["elasticsearch"] },
  dashboards: ["kibana", "opensearch-dashboards"],
  profiles: [
    {
      name: "elasticsearch",
      words: ["elasticsearch", "opensearch"],
      abbreviations: { es: "elasticsearch" },
      label: "Elasticsearch or OpenSearch",
    },
  ],
};
