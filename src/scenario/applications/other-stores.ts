/** The stores that are only recognised. One of which more is known has a folder in src/products instead. */
import type { Signs } from "./signs.ts";

export const OTHER_STORES: readonly Signs[] = [
  { store: { kind: "cache", images: ["keydb", "dragonfly"] } },
  {
    store: {
      kind: "cache",
      title: "Memcached",
      images: ["memcached"],
      ports: [11_211],
      hasIndependentReplicas: true,
    },
  },
  {
    store: {
      kind: "database",
      title: "SQL Server",
      isGeneralPurpose: true,
      images: ["mssql"],
      ports: [1433],
    },
    addresses: { schemes: ["sqlserver"] },
  },
  {
    store: { kind: "database", title: "Neo4j", isGeneralPurpose: true, images: ["neo4j"], ports: [7687] },
    addresses: { variables: ["neo4j"], schemes: ["bolt", "neo4j"] },
  },
  { store: { kind: "database", isGeneralPurpose: true, images: ["db", "database", "oracle"] } },
  {
    store: {
      kind: "database",
      images: [
        "documentdb",
        "dynamodb",
        "couchdb",
        "couchbase",
        "clickhouse",
        "influxdb",
        "solr",
        "meilisearch",
        "typesense",
        "qdrant",
        "weaviate",
        "milvus",
        "chroma",
        "redpanda",
        "activemq",
        "artemis",
        "pulsar",
      ],
    },
  },
  {
    store: {
      kind: "database",
      images: ["emqx", "mosquitto", "eclipse-mosquitto"],
      storesNothingByDefault: true,
    },
  },
  {
    store: {
      kind: "other",
      images: [
        "nfs",
        "jenkins",
        "gitea",
        "tempo",
        "grafana",
        "jaeger",
        "all-in-one",
        "zipkin",
        "mailhog",
        "mailpit",
        "localstack",
      ],
    },
  },
];

/** The databases that a table of services can name, as alternatives of a regular expression. None has a profile. */
export const OTHER_DATABASE_WORDS =
  "oracle|tidb|oceanbase|opengauss|kingbase(?:es)?|dameng|gbase|hana|sybase|informix|teradata|greenplum|hbase|firebird|tibero";
