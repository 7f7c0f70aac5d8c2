import type { Signs } from "../../scenario/applications/signs.ts";

export const SIGNS: Signs = {
  store: { kind: "cache", title: "Redis or Valkey", images: ["redis", "valkey"], ports: [6379] },
  addresses: { variables: ["redis", "valkey"], schemes: ["redis", "rediss"] },
  clients: ["redis-cli"],
  dashboards: ["redis-commander", "redisinsight"],
  profiles: [{ name: "redis-sentinel", words: ["redis", "valkey", "elasticache"] }],
};
