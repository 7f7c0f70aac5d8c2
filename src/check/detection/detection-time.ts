import type { Micros } from "../../base/units/time.ts";
import { quantile } from "../../engine/variates.ts";
import type { TrialSetup } from "../trials/setup.ts";

/** The time that a failover may take is the one that 999 of 1,000 failovers stay below. */
export const FAILOVER_QUANTILE = 0.999;

/** The longest time until a lost node is marked NotReady, if the failure also took the control plane's leaders. */
export function detectionTimeUs({ model }: TrialSetup): Micros {
  const { controllerManager, apiServers, etcd } = model.controlPlane;
  const { nodeMonitorGracePeriodUs, nodeMonitorPeriodUs, leaderElection } = controllerManager;
  const electionUs = leaderElection.leaseDurationUs + quantile(apiServers.failoverUs, FAILOVER_QUANTILE);
  return nodeMonitorGracePeriodUs + nodeMonitorPeriodUs + (etcd.members.length > 0 ? electionUs : 0);
}
