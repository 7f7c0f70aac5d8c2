/**
 * Consul's servers. A leader hands over only if it leaves the cluster, which a server does not do on SIGTERM by default,
 * and only since version 1.10 (Server.Leave). Pre-vote came with version 1.20. The promotion time is an estimate. Stale
 * reads and DNS, which continue without a leader, are not modelled.
 */
import type { BuiltInProfile } from "../../scenario/applications/built-in-profile.ts";
import { starts } from "../../scenario/applications/patterns.ts";
import { hashicorpRaft } from "./hashicorp-raft.ts";
import { CONSUL_PROCEDURES } from "./procedures.ts";

const SIGNS = [starts("consul agent"), "^port 8300$", "bootstrap[-_]expect"];

export const CONSUL: BuiltInProfile = {
  name: "consul",
  title: "Consul",
  rank: 190,
  sources: [
    "https://github.com/hashicorp/consul: agent/consul/config.go (DefaultRaftMultiplier)",
    "https://github.com/hashicorp/consul-k8s",
  ],
  assumes: "every request needs the leader, although DNS and other stale reads do not",
  procedures: CONSUL_PROCEDURES,
  peerProbe: { pattern: /\/v1\/status\/leader.*grep/, source: "https://github.com/hashicorp/consul-k8s" },
  workloads: [
    {
      image: "(^|/)consul(-enterprise)?$",
      signs: SIGNS,
      when: ["bootstrap[-_]expect|^container .* -server( |$)|^port 8300$"],
    },
  ],
  rule: {
    serves: "majority",
    handover: false,
    promotion: { uniform: { min: "100ms", max: "1s" } },
  },
  overrides: [
    { when: "leave_on_terminate\\W+true|^preStop .*consul leave", handover: true },
    { when: "^container \\S+ \\S*consul(-enterprise)?:v?(0|1\\.\\d)\\.", handover: false },
  ],
  mechanism: hashicorpRaft("raft_multiplier", "consul(-enterprise)?:v?(1\\.[2-9]\\d|[2-9])\\."),
};

export const PROFILES = [CONSUL];
