/** Translates the flags of recorded processes to scenario fields and leader election times. */
import { parseDuration } from "../../../src/base/units/time.ts";
import { type Recording, UnusableRecording } from "./recording.ts";

type Flags = ReadonlyMap<string, string>;

const CONTROLLER_MANAGER: Readonly<Record<string, { field: string; number: boolean }>> = {
  "node-monitor-period": { field: "nodeMonitorPeriod", number: false },
  "node-monitor-grace-period": { field: "nodeMonitorGracePeriod", number: false },
  "node-eviction-rate": { field: "nodeEvictionRate", number: true },
  "secondary-node-eviction-rate": { field: "secondaryNodeEvictionRate", number: true },
  "unhealthy-zone-threshold": { field: "unhealthyZoneThreshold", number: true },
  "large-cluster-size-threshold": { field: "largeClusterSizeThreshold", number: true },
  "kube-api-qps": { field: "kubeAPIQPS", number: true },
  "kube-api-burst": { field: "kubeAPIBurst", number: true },
};

const ELECTION: Readonly<Record<string, string>> = {
  "leader-elect-lease-duration": "leaseDuration",
  "leader-elect-renew-deadline": "renewDeadline",
  "leader-elect-retry-period": "retryPeriod",
};

/** Flags that are ignored, because they do not affect the compared results. */
const IGNORED = ["v", "leader-elect"];

/**
 * Converts the recorded kube-controller-manager flags to the fields of `controlPlane.controllerManager` in a
 * scenario.
 */
export function flagFields({ controllerManagerFlags }: Pick<Recording, "controllerManagerFlags">): object {
  const fields: Record<string, unknown> = {};
  const election: Record<string, string> = {};
  for (const [flag, value] of controllerManagerFlags) {
    const known = CONTROLLER_MANAGER[flag];
    const timer = ELECTION[flag];
    if (known !== undefined) fields[known.field] = known.number ? Number(value) : value;
    else if (timer !== undefined) election[timer] = value;
    else if (!IGNORED.includes(flag)) throw new UnusableRecording(`flag --${flag} is not modelled`);
  }
  return Object.keys(election).length === 0 ? fields : { ...fields, leaderElection: election };
}

/** Converts the recorded kube-scheduler flags to the fields of `controlPlane.scheduler` in a scenario. */
export function schedulerFields(flags: Flags): object {
  const leaderElection: Record<string, string> = {};
  const clientConnection: Record<string, number> = {};
  for (const [flag, value] of flags) {
    const timer = ELECTION[flag];
    if (timer !== undefined) leaderElection[timer] = value;
    else if (flag === "kube-api-qps") clientConnection.qps = Number(value);
    else if (flag === "kube-api-burst") clientConnection.burst = Number(value);
    else if (!IGNORED.includes(flag))
      throw new UnusableRecording(`flag --${flag} of the scheduler is not modelled`);
  }
  if (Object.keys(leaderElection).length + Object.keys(clientConnection).length === 0) return {};
  const kind = { apiVersion: "kubescheduler.config.k8s.io/v1", kind: "KubeSchedulerConfiguration" };
  return { configuration: { ...kind, leaderElection, clientConnection } };
}

/**
 * The expected ranges of leader election times, in milliseconds. `takeOver` is the time from a leader's
 * failure until a standby leads. `exit` is the time from a leader's loss of API access until it exits.
 */
export interface ElectionTimes {
  readonly takeOver: readonly [number, number];
  readonly exit: readonly [number, number];
  /** How long a request to release the Lease hangs if the API server is unreachable. */
  readonly release: number;
}

const DEFAULT_MS = { leaseDuration: 15_000, renewDeadline: 10_000, retryPeriod: 2000 };
/**
 * The maximum time by which a takeover can exceed the lease duration, in retry periods. A standby polls the
 * Lease every 1 to 2.2 retry periods. It may need one poll to see the last renewal and another to see that
 * the Lease has expired.
 */
const MAX_RETRY_PERIODS = 4.5;
const NOISE_MS = 100;

export function electionTimes(flags: Flags): ElectionTimes {
  const of = (flag: string, fallbackMs: number): number => {
    const value = flags.get(flag);
    const us = value === undefined ? fallbackMs * 1000 : parseDuration(value);
    if (us === undefined || us <= 0) throw new UnusableRecording(`expected --${flag} to be a duration`);
    return us / 1000;
  };
  const leaseMs = of("leader-elect-lease-duration", DEFAULT_MS.leaseDuration);
  const deadlineMs = of("leader-elect-renew-deadline", DEFAULT_MS.renewDeadline);
  const retryMs = of("leader-elect-retry-period", DEFAULT_MS.retryPeriod);
  return {
    takeOver: [leaseMs - retryMs, leaseMs + MAX_RETRY_PERIODS * retryMs],
    exit: [deadlineMs - NOISE_MS, deadlineMs + retryMs + NOISE_MS],
    release: deadlineMs / 2,
  };
}
