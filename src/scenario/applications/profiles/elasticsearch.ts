/**
 * Elasticsearch and OpenSearch. A node gives up a silent master after three checks, each with a timeout of 10 s
 * and a pause of 1 s. A node without `node.roles` is master-eligible.
 */
import type { ApplicationProfile } from "../../schema/applications.js";

export const ELASTICSEARCH: ApplicationProfile = {
  name: "elasticsearch",
  title: "Elasticsearch",
  sources: [
    "https://www.elastic.co/docs: Cluster fault detection",
    "https://github.com/elastic/cloud-on-k8s",
    "https://github.com/elastic/helm-charts",
  ],
  assumes: "every shard keeps a copy",
  workloads: [
    {
      image: "(^|/)(elasticsearch(-oss)?|opensearch)$",
      when: [
        "^label elasticsearch.k8s.elastic.co/node-master=false|^node.master=false|^\\s*\\w*node[._]roles\\s*(=|: *\\[)(?!.*(master|cluster_manager|\\$))",
      ],
      role: "replica",
      deployment: true,
    },
    { image: "(^|/)(elasticsearch(-oss)?|opensearch)$", unless: ["discovery[._]type\\W+single-node"] },
  ],
  groupBy: [
    "^label (?:elasticsearch.k8s.elastic.co/cluster-name|(?:opster.io|opensearch.org)/opensearch-cluster)=(.*)|^\\s*(?:\\w+SEARCH_)?cluster[._]name\\W+([\\w.-]+)",
  ],
  rule: {
    serves: "majority",
    detection: { uniform: { min: "32s", max: "33s" } },
    promotion: { uniform: { min: "100ms", max: "1s" } },
  },
};
