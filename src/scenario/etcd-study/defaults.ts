/** The defaults of the EtcdStudy format, written as they would be in a file. */

import { formatDuration, MILLISECOND } from "../../base/units/time.ts";
import type { Variate } from "../../base/units/variate.ts";
import { MEASURED_COSTS } from "../../etcd/defaults.ts";
import { ETCD_MODEL_DEFAULTS } from "../../etcd/model.ts";
import type { DistributionSpec } from "../scalars.ts";
import { ETCD_QUOTA_DEFAULT } from "../schema/etcd-database.ts";

export const ETCD_STUDY_DEFAULTS = {
  seed: "1",
  replications: 8,
  /** An etcd cluster elects its first leader within about two election timeouts. */
  warmUp: "10s",
  /**
   * A gap between responses counts as an outage if it is longer than this. The value is longer than a normal
   * write over a WAN, and shorter than the default election timeout.
   */
  outageGap: "500ms",
} as const;

export const ETCD_NETWORK_DEFAULTS = {
  /** Half of the measured time to open a connection within a centre. */
  withinCentre: "170us",
  /**
   * The one-way delay between centres. The measurements of real etcd used this delay between a metro centre
   * and a remote centre.
   */
  oneWay: "15ms",
  jitter: "0s",
  loss: 0,
} as const;

/** The defaults of etcd 3.5's flags. */
export const ETCD_FLAG_DEFAULTS = {
  heartbeatInterval: formatDuration(ETCD_MODEL_DEFAULTS.heartbeatUs),
  electionTimeout: formatDuration(ETCD_MODEL_DEFAULTS.electionUs),
  preVote: ETCD_MODEL_DEFAULTS.preVote,
  checkQuorum: ETCD_MODEL_DEFAULTS.checkQuorum,
  tickPhase: ETCD_MODEL_DEFAULTS.tickPhase,
  snapshotCatchUpEntries: ETCD_MODEL_DEFAULTS.snapshotCatchUpEntries,
  quota: ETCD_QUOTA_DEFAULT,
  /** An EtcdStudy has no API server that would compact. */
  compactionInterval: "0s",
  strictReconfigCheck: ETCD_MODEL_DEFAULTS.strictReconfigCheck,
  maxLearners: ETCD_MODEL_DEFAULTS.maxLearners,
} as const;

/** The measured processing times of the etcd model (`MEASURED_COSTS`). */
export const ETCD_COST_DEFAULTS = {
  request: formatVariate(MEASURED_COSTS.requestUs),
  fsync: formatVariate(MEASURED_COSTS.fsyncUs),
  apply: microseconds(MEASURED_COSTS.applyUs),
  boot: formatVariate(MEASURED_COSTS.bootUs),
} as const;

export const ETCD_CLIENT_DEFAULTS = {
  op: "put",
  endpoint: "nearest",
  failover: true,
  /** In the measurements of real etcd, the clients waited 10 ms after a response and 5 ms after a failure. */
  pause: "10ms",
  retryPause: "5ms",
  timeout: "1s",
} as const;

/** Formats a distribution so that it parses back to the same one. */
function formatVariate(variate: Variate): DistributionSpec {
  switch (variate.kind) {
    case "constant":
      return microseconds(variate.value);
    case "uniform":
      return { uniform: { min: microseconds(variate.min), max: microseconds(variate.max) } };
    case "logNormal":
      return {
        logNormal: { median: microseconds(Math.round(Math.exp(variate.mu))), sigma: variate.sigma },
      };
    default:
      throw new RangeError(`cannot format a distribution of kind ${variate.kind}`);
  }
}

/** Formats a duration in ASCII characters only, so microseconds are written as `us` rather than `µs`. */
function microseconds(us: number): string {
  return us % MILLISECOND === 0 ? formatDuration(us) : `${us}us`;
}
