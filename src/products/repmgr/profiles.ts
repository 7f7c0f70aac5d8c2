/**
 * PostgreSQL with repmgr, as in Bitnami's postgresql-ha chart. A standby promotes itself after
 * `reconnect_attempts` times `reconnect_interval`. Each attempt can also wait for a connection timeout. The
 * upper bound and the promotion time are estimates.
 *
 * The standby must reach more than half of the nodes other than the primary, which is at least half of all nodes.
 * The primary itself never steps down.
 */

import type { BuiltInProfile } from "../../scenario/applications/built-in-profile.ts";
import { CHART_NAME } from "../../scenario/applications/patterns.ts";
import { REPMGR_PROCEDURES } from "./procedures.ts";
import { REPMGR_ROWS } from "./settings.ts";

const REPMGR: BuiltInProfile = {
  name: "repmgr",
  title: "PostgreSQL with repmgr",
  rank: 30,
  sources: [
    "https://github.com/bitnami/charts: bitnami/postgresql-ha",
    "https://github.com/EnterpriseDB/repmgr: repmgrd-physical.c (do_election)",
  ],
  procedures: REPMGR_PROCEDURES,
  settingRows: REPMGR_ROWS,
  workloads: [
    { image: "(^|/)postgresql-repmgr$", when: ["^REPMGR_NODE_TYPE=witness"], role: "arbiter" },
    { image: "(^|/)postgresql-repmgr$" },
    { image: "(^|/)pgpool$", role: "proxy", deployment: true },
  ],
  groupBy: ["^label (?:app.kubernetes.io/instance|release)=(.*)", CHART_NAME],
  rule: {
    serves: "primary",
    quorum: "half",
    detection: { uniform: { min: "6s", max: "21s" } },
    promotion: { uniform: { min: "2s", max: "5s" } },
    stepDown: "never",
    handover: false,
  },
  detectionScales: [
    { setting: "^REPMGR_RECONNECT_ATTEMPTS=(\\d+)", default: 2 },
    { setting: "^REPMGR_RECONNECT_INTERVAL=(\\d+)", default: 3 },
  ],
};

export const PROFILES = [REPMGR];
