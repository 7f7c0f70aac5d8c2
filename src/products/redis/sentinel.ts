/**
 * Redis or Valkey with Sentinel. A failover needs a majority of the Sentinels, and starts after
 * `down-after-milliseconds`. The promotion time was measured (tools/recordings/failover). A master that is
 * cut off keeps accepting writes unless `min-replicas-to-write` is set.
 */

import type { BuiltInProfile } from "../../scenario/applications/built-in-profile.ts";
import { CHART_NAME } from "../../scenario/applications/patterns.ts";
import { REDIS_SENTINEL_PROCEDURES } from "./procedures.ts";
import { REDIS_SENTINEL_ROWS } from "./settings.ts";

export const REDIS_SENTINEL: BuiltInProfile = {
  name: "redis-sentinel",
  title: "Redis with Sentinel",
  rank: 140,
  sources: [
    "https://redis.io/docs/latest/operate/oss_and_stack/management/sentinel/",
    "https://github.com/bitnami/charts: bitnami/redis",
    "https://github.com/DandyDeveloper/charts: redis-ha",
  ],
  asyncOnly: true,
  adjustable: { quorum: "raisedQuorum" },
  procedures: REDIS_SENTINEL_PROCEDURES,
  settingRows: REDIS_SENTINEL_ROWS,
  workloads: [
    {
      image: "(^|/)(redis|valkey)(-sentinel)?$",
      when: [
        "^container (\\S*sentinel|.*(redis-sentinel|valkey-sentinel|--sentinel))",
        "^container (?!\\S*sentinel|.*(-sentinel|exporter))\\S+ \\S*(redis|valkey)",
      ],
    },
    {
      image: "(^|/)(redis|valkey)(-sentinel)?$",
      when: ["^container (\\S*sentinel|.*(redis-sentinel|valkey-sentinel|--sentinel))"],
      role: "arbiter",
      deployment: true,
    },
    {
      image: "(^|/)(redis|valkey)(-sentinel)?$",
      when: ["replicaof|slaveof|sentinel|^\\w+_REPLICATION_MODE="],
      unless: ["cluster-enabled yes"],
      role: "nonVoting",
    },
    {
      image: "(^|/)haproxy$",
      when: ["role:master|get-master-addr-by-name|^label app=redis-ha-haproxy"],
      role: "proxy",
      deployment: true,
    },
  ],
  groupBy: ["^label (?:app.kubernetes.io/instance|release)=(.*)", CHART_NAME],
  rule: {
    serves: "primary",
    detection: "30s",
    promotion: { uniform: { min: "1100ms", max: "2300ms" } },
    stepDown: "never",
    handover: false,
    primaryLabel: ["isMaster=true", "redisfailovers-role=master", "redis-role=master"],
    replicaLabel: ["redisfailovers-role=slave", "redis-role=slave"],
  },
  detectionScales: [{ setting: "down[-_]after[-_]milliseconds(?:=|\\s+\\S+\\s+)(\\d+)", default: 30_000 }],
  overrides: [
    { when: "sentinel(_command)? failover", handover: true },
    { when: "min-(replicas|slaves)-to-write [1-9]", stepDown: "10s" },
  ],
};
