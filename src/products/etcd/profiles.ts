/**
 * An etcd that runs as a workload. A follower starts an election after one to two election timeouts of 1 s. The
 * promotion time is an estimate.
 */

import type { BuiltInProfile } from "../../scenario/applications/built-in-profile.ts";
import { starts } from "../../scenario/applications/patterns.ts";
import { ETCD_PROCEDURES } from "./procedures.ts";
import { ETCD_ROWS } from "./settings.ts";

const SIGNS = [
  starts("etcd(?= +(\\\\ *)?-|\\s*$)"),
  "^port 2380$",
  "^ETCD_INITIAL_CLUSTER=|--initial-cluster[= ]|^\\s*initial-cluster:",
];

export const ETCD: BuiltInProfile = {
  name: "etcd",
  title: "etcd",
  rank: 100,
  sources: ["https://etcd.io/docs/v3.5/tuning/", "https://etcd.io/docs/v3.5/op-guide/failures/"],
  procedures: ETCD_PROCEDURES,
  settingRows: ETCD_ROWS,
  peerProbe: {
    pattern:
      /endpoint health|etcd\/healthcheck\.sh|\/(health|readyz)\b(?!.*(serializable=true|exclude=linearizable))/,
    source: "https://github.com/etcd-io/etcd-operator/issues/130",
  },
  workloads: [
    {
      image: "(^|/)etcd$",
      signs: SIGNS,
      unless: ["^container .* (grpc-proxy|gateway) start"],
    },
  ],
  rule: { serves: "majority", detection: { uniform: { min: "1s", max: "2s" } }, promotion: "50ms" },
  detectionScales: [{ setting: "election[-_]timeout\\W+(\\d+)", default: 1000 }],
};

export const PROFILES = [ETCD];
