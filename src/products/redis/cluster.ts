/**
 * Redis or Valkey in cluster mode (cluster_legacy.c). A node suspects another one `cluster-node-timeout` after a ping
 * that got no answer. It pings one node a second, and every node at least once in half that timeout. When a majority of
 * the masters agree, a replica waits for 0.5 s to 1 s and asks for their votes. A master that is cut off accepts writes
 * until it suspects as many of the others.
 *
 * Valkey 9 retries a refused connection only ten times per timeout. The recordings suggest that the pings of every second
 * then miss it, because a process that had ended was noticed later than a silent node. A master hands over only if it is
 * configured to.
 */

import { SECOND } from "../../base/units/time.ts";
import type { BuiltInProfile } from "../../scenario/applications/built-in-profile.ts";
import { distributionOf, mechanism } from "../../scenario/applications/mechanism.ts";
import { CHART_NAME, starts } from "../../scenario/applications/patterns.ts";
import { REDIS_CLUSTER_ROWS } from "./settings.ts";

/** NODE_CONNECTION_RETRIES_PER_TIMEOUT */
const RECONNECTS_PER_TIMEOUT = 10;

const SIGNS = [starts("(redis|valkey|keydb)-server"), "^port (6379|16379)$", "cluster-enabled\\W+yes"];

export const REDIS_CLUSTER: BuiltInProfile = {
  name: "redis-cluster",
  title: "Redis Cluster",
  rank: 130,
  sources: [
    "https://github.com/redis/redis: redis.conf",
    "https://github.com/valkey-io/valkey: src/cluster_legacy.c",
  ],
  assumes: "its pods have the roles that redis-cli --cluster create gives them",
  unchecked:
    "Redis Cluster assigns its masters and replicas at run time and ignores zones, so a shard or most masters can be in one zone",
  asyncOnly: true,
  hasShardMasters: true,
  copiesOf: ({ rule }) => Number(rule.configuration?.replicas ?? 1) + 1,
  procedures: [],
  settingRows: REDIS_CLUSTER_ROWS,
  workloads: [
    { image: "(^|/)(redis|valkey)-cluster$" },
    { image: "(^|/)(redis|valkey)$", signs: SIGNS, when: ["cluster-enabled\\W+yes"] },
  ],
  groupBy: ["^label (?:app.kubernetes.io/instance|release|app)=(.*)", CHART_NAME],
  rule: {
    serves: "majority",
    sharded: true,
    clients: "direct",
    handover: false,
    promotion: { uniform: { min: "500ms", max: "1s" } },
  },
  overrides: [
    { when: "shutdown-on-sigterm\\W+(\\w+ )*failover|^preStop .*cluster failover", handover: true },
  ],
  mechanism: mechanism(
    {
      nodeTimeout: { pattern: "cluster[-_]node[-_]timeout", default: "15s", unit: "ms" },
      replicas: { pattern: "cluster[-_]replicas", default: 1 },
      fullCoverage: { pattern: "cluster[-_]require[-_]full[-_]coverage\\W+no", default: true },
      slowReconnects: { pattern: "^container \\S+ \\S*valkey\\S*:v?(9|[1-9]\\d)\\b", default: false },
    },
    ({ nodeTimeout, replicas, fullCoverage, slowReconnects }, { voters }) => {
      const roundUs = Math.min(nodeTimeout / 2, (voters - 1) * SECOND);
      // Of three masters, both survivors must suspect the third.
      const byBoth = (pingUs: (uniform: () => number) => number) =>
        distributionOf((uniform) => nodeTimeout + Math.max(pingUs(uniform), pingUs(uniform)));
      const detectionUs = byBoth((uniform) => roundUs * uniform());
      const latePingUs = (uniform: () => number): number =>
        nodeTimeout / 2 - roundUs * uniform() + (nodeTimeout / RECONNECTS_PER_TIMEOUT) * uniform();
      return {
        detectionUs,
        ...(slowReconnects && { crashDetectionUs: byBoth(latePingUs) }),
        stepDownUs: detectionUs,
        shards: { replicas, needsAll: fullCoverage },
      };
    },
  ),
};
