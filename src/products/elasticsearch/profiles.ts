/**
 * Elasticsearch and OpenSearch. The nodes check their master, and the master checks them. A silent node is given up
 * after `retry_count` checks have timed out, and a closed connection counts at once (LeaderChecker, FollowersChecker).
 *
 * A write waits for every copy of its shard, until the master has removed a lost node. A new master starts its own checks
 * of the old one, and removes no node before its first cluster state has been published. That waits for the lost node
 * until `cluster.publish.timeout`. A node without `node.roles` has every role. The promotion time is an estimate.
 */

import type { BuiltInProfile } from "../../scenario/applications/built-in-profile.ts";
import { between, exactly, mechanism } from "../../scenario/applications/mechanism.ts";
import { starts } from "../../scenario/applications/patterns.ts";
import { ELASTICSEARCH_PROCEDURES } from "./procedures.ts";
import { ELASTICSEARCH_ROWS } from "./settings.ts";

const IMAGE = "(^|/)(elasticsearch(-oss)?|opensearch)$";

/** A setting can be written as one key, as nested keys or as a variable. */
const check = (side: string, key: string): string =>
  `${side}_+check[\\W_]+(?:(?:interval|timeout|retry_count)\\W+\\w+\\W+)*?${key}`;

/** The first check starts within one interval, and each further one an interval after the last has timed out. */
const checksUs = (intervalUs: number, timeoutUs: number, count: number): number =>
  Math.max(1, count) * (intervalUs + timeoutUs) - intervalUs;

/** Matches a node without the role. A list that refers to a variable may contain any role. */
const lacks = (role: string, names = role): string =>
  `^label elasticsearch.k8s.elastic.co/node-${role}=false|^node.${role}=false|^\\s*\\w*node[._]roles\\s*(=|: *\\[)(?!.*(${names}|\\$))`;

const NO_MASTER = lacks("master", "master|cluster_manager");
const NO_DATA = lacks("data");

const SIGNS = [
  starts("bin/(elastic|open)search|eswrapper"),
  "^port 9300$",
  "discovery[._]seed_hosts|initial_(master|cluster_manager)_nodes|SEARCH_CLUSTER_MASTER_HOSTS=",
];

export const ELASTICSEARCH: BuiltInProfile = {
  name: "elasticsearch",
  title: "Elasticsearch",
  rank: 110,
  hasPartitionedData: true,
  sources: [
    "https://www.elastic.co/docs: Cluster fault detection",
    "https://github.com/elastic/cloud-on-k8s",
    "https://github.com/elastic/helm-charts",
    "https://github.com/opensearch-project/OpenSearch: server/src/main/java/org/opensearch/cluster/coordination",
  ],
  assumes: "every shard keeps a copy, and every write involves every data node",
  assumedLayout: "has a replica of every shard",
  copiesOf: ({ holders, all }) => Math.min(holders, (all.count("number_of_replicas") ?? 1) + 1),
  procedures: ELASTICSEARCH_PROCEDURES,
  settingRows: ELASTICSEARCH_ROWS,
  peerProbe: {
    pattern: /_cluster\/health(?!.*local=true)/,
    source: "https://github.com/elastic/cloud-on-k8s/issues/2248",
  },
  workloads: [
    { image: IMAGE, signs: SIGNS, when: [NO_MASTER, NO_DATA], role: "proxy", deployment: true },
    { image: IMAGE, signs: SIGNS, when: [NO_MASTER], role: "replica", deployment: true },
    { image: IMAGE, signs: SIGNS, when: [NO_DATA], role: "controller" },
    { image: IMAGE, signs: SIGNS, unless: ["discovery[._]type\\W+single-node"] },
  ],
  groupBy: [
    "^label (?:elasticsearch.k8s.elastic.co/cluster-name|(?:opster.io|opensearch.org)/opensearch-cluster)=(.*)|^\\s*(?:\\w+SEARCH_)?cluster[._]name\\W+([\\w.-]+)",
  ],
  // The coordinating node routes a write to its primary shard ("Reading and writing documents").
  commit: { forwardsToShard: true },
  rule: {
    serves: "majority",
    promotion: { uniform: { min: "100ms", max: "1s" } },
  },
  mechanism: mechanism(
    {
      leaderCheckInterval: { pattern: check("leader", "interval"), default: "1s", unit: "ms" },
      leaderCheckTimeout: { pattern: check("leader", "timeout"), default: "10s", unit: "ms" },
      leaderCheckRetries: { pattern: check("leader", "retry_+count"), default: 3 },
      followerCheckInterval: { pattern: check("follower", "interval"), default: "1s", unit: "ms" },
      followerCheckTimeout: { pattern: check("follower", "timeout"), default: "10s", unit: "ms" },
      followerCheckRetries: { pattern: check("follower", "retry_+count"), default: 3 },
      publishTimeout: { pattern: "publish[\\W_]+timeout", default: "30s", unit: "ms" },
    },
    (own) => {
      const leaderUs = checksUs(own.leaderCheckInterval, own.leaderCheckTimeout, own.leaderCheckRetries);
      const followerUs = checksUs(
        own.followerCheckInterval,
        own.followerCheckTimeout,
        own.followerCheckRetries,
      );
      return {
        detectionUs: between(leaderUs, leaderUs + own.leaderCheckInterval),
        heartbeat: { timeoutUs: own.followerCheckTimeout, attempts: Math.max(1, own.followerCheckRetries) },
        crashDetectionUs: exactly(0),
        removal: {
          detectionUs: between(followerUs, followerUs + own.followerCheckInterval),
          afterElectionUs: exactly(Math.max(followerUs, own.publishTimeout)),
        },
      };
    },
  ),
};

export const PROFILES = [ELASTICSEARCH];
