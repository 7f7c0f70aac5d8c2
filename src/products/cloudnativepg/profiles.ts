/**
 * The operator acts `failoverDelay` after the primary's pod is not Ready. The chosen replica must then see the primary's Lease
 * unchanged for its duration, and tries every 2 s. The promotion time is an estimate.
 *
 * Since 1.27, an isolated primary fails its liveness probe. The kubelet's signal then begins a smart shutdown, in which
 * open sessions keep committing. It is skipped unless it fits into `stopDelay` (TryShuttingDownSmartFast). Versions
 * after 1.30 are assumed to do the same.
 */

import { SECOND } from "../../base/units/time.ts";
import type { BuiltInProfile } from "../../scenario/applications/built-in-profile.ts";
import { between, exactly, mechanism } from "../../scenario/applications/mechanism.ts";
import { CLOUDNATIVEPG_PROCEDURES } from "./procedures.ts";
import { CLOUDNATIVEPG_ROWS } from "./settings.ts";

const ISOLATION_CHECK_SINCE_MINOR = 27;
const LEASE_RETRY_US = 2 * SECOND;

export const CLOUDNATIVEPG: BuiltInProfile = {
  name: "cloudnativepg",
  title: "CloudNativePG",
  rank: 10,
  // The default of `smartShutdownTimeout`.
  sessionsWait: "3m",
  sources: [
    "https://github.com/cloudnative-pg/cloudnative-pg: docs/src/failover.md, instance_manager.md, replication.md",
  ],
  // The former primary runs pg_rewind (failure_modes.md).
  rewinds: true,
  procedures: CLOUDNATIVEPG_PROCEDURES,
  settingRows: CLOUDNATIVEPG_ROWS,
  workloads: [
    {
      image: ".",
      when: [
        "^label cnpg.io/cluster=",
        "^owner postgresql.cnpg.io/Cluster$|^label cnpg.io/podRole=instance$",
      ],
    },
  ],
  // The operator's default for wal_sender_timeout and wal_receiver_timeout.
  replicationTimeoutUs: 5 * SECOND,
  groupBy: ["^label cnpg.io/cluster=(.*)"],
  rule: {
    serves: "primary",
    election: "operator",
    operatorImage: "(^|/)cloudnative-pg$",
    promotion: { uniform: { min: "2s", max: "5s" } },
    primaryLabel: ["cnpg.io/instanceRole=primary", "role=primary"],
    replicaLabel: ["cnpg.io/instanceRole=replica", "role=replica"],
  },
  mechanism: mechanism(
    {
      failoverDelay: { default: "0s", unit: "s" },
      leaseDuration: { default: "15s", unit: "s" },
      isolationCheck: { default: true },
      livenessProbeTimeout: { default: "30s", unit: "s" },
      smartShutdownTimeout: { default: "180s", unit: "s" },
      stopDelay: { default: "1800s", unit: "s" },
    },
    (settings, { operatorImages = [] }) => {
      const { failoverDelay, leaseDuration, isolationCheck, livenessProbeTimeout } = settings;
      const { smartShutdownTimeout, stopDelay } = settings;
      const waitUs = failoverDelay + leaseDuration;
      const times = { detectionUs: between(waitUs, waitUs + LEASE_RETRY_US), failoverDelayUs: failoverDelay };
      const minor = Math.min(...operatorImages.map(minorVersionOf));
      const sessionsUs = smartShutdownTimeout < stopDelay ? smartShutdownTimeout : 0;
      const hasSmartShutdown = sessionsUs > 0;
      const unchecked = { ...times, stepDownUs: exactly(Infinity), hasSmartShutdown };
      if (minor < ISOLATION_CHECK_SINCE_MINOR)
        return { ...unchecked, assumes: `version 1.${minor}, which has no isolation check` };
      if (!isolationCheck) return { ...unchecked, assumes: "no isolation check" };
      return {
        ...times,
        stepDownUs: exactly(livenessProbeTimeout),
        sessionsUs,
        hasSmartShutdown,
        assumes: "the isolation check of 1.27 to 1.30",
      };
    },
  ),
};

export const PROFILES = [CLOUDNATIVEPG];

/** An image without a version counts as the latest. */
function minorVersionOf(image: string): number {
  return Number(/cloudnative-pg:v?1\.(\d+)/.exec(image)?.[1] ?? Infinity);
}
