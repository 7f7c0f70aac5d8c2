/**
 * A lost node's ranges get new leaseholders after 2 s to 7 s. That is an estimate for recent releases; older ones
 * document up to 9 s. The profile assumes a replica of every range on every node, which is exact for three nodes.
 */

import type { BuiltInProfile } from "../../scenario/applications/built-in-profile.ts";
import { starts } from "../../scenario/applications/patterns.ts";
import { COCKROACHDB_PROCEDURES } from "./procedures.ts";
import { COCKROACHDB_ROWS } from "./settings.ts";

const SIGNS = [starts("cockroach start"), "^port 26257$", "--join[= ]"];

export const COCKROACHDB: BuiltInProfile = {
  name: "cockroachdb",
  title: "CockroachDB",
  rank: 210,
  hasPartitionedData: true,
  sources: [
    "https://github.com/cockroachdb/cockroach: pkg/base/config.go",
    "https://github.com/cockroachdb/helm-charts",
  ],
  assumes: "every range has a replica on every node",
  procedures: COCKROACHDB_PROCEDURES,
  settingRows: COCKROACHDB_ROWS,
  peerProbe: {
    pattern: /\/health\?ready=1/,
    source: "https://github.com/cockroachdb/cockroach-operator/issues/470",
  },
  workloads: [
    { image: "(^|/)cockroach(db)?$", signs: SIGNS, when: ["--join"], unless: ["start-single-node"] },
  ],
  // The gateway sends a write to the leaseholder of its range ("Life of a Distributed Transaction").
  commit: { forwardsToShard: true },
  rule: {
    serves: "majority",
    sharded: true,
    detection: { uniform: { min: "2s", max: "7s" } },
    promotion: "0s",
  },
};

export const PROFILES = [COCKROACHDB];
