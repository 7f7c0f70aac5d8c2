/**
 * Redis or Valkey in cluster mode. A master is failed after `cluster-node-timeout`, and its replica then needs the
 * votes of a majority of the masters. The manifests do not say which pods are masters, so all pods vote here. The
 * promotion time is an estimate.
 */
import type { ApplicationProfile } from "../../schema/applications.js";
import { CHART_NAME } from "./labels.js";

export const REDIS_CLUSTER: ApplicationProfile = {
  name: "redis-cluster",
  title: "Redis Cluster",
  sources: ["https://github.com/redis/redis: redis.conf"],
  assumes:
    "optimistic: shards are not simulated, and two pods in one zone or node can be two masters or a whole shard, whose loss stops the cluster",
  unchecked: "the shards of Redis Cluster are not simulated, and the loss of one shard stops the cluster",
  workloads: [
    { image: "(^|/)(redis|valkey)-cluster$" },
    { image: "(^|/)(redis|valkey)$", when: ["cluster-enabled\\W+yes"] },
  ],
  groupBy: ["^label (?:app.kubernetes.io/instance|release|app)=(.*)", CHART_NAME],
  rule: {
    serves: "majority",
    sharded: true,
    clients: "direct",
    detection: "15s",
    promotion: { uniform: { min: "1s", max: "2s" } },
  },
  detectionScales: [{ setting: "cluster-node-timeout\\W+(\\d+)", default: 15_000 }],
};
