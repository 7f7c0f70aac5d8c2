/** Finds the clusters that a run has lost, in a scenario with several clusters. */

import type { ConditionRow } from "../base/metrics/conditions.ts";
import type { OutageRun } from "./recovery-time.ts";

/** Returns the clusters that are down as a whole, or abandoned. */
export function lostClustersIn(run: OutageRun): string[] {
  return [...downClustersIn(run), ...abandonedClustersIn(run)];
}

/** Returns the clusters whose nodes a failure has all stopped. */
export function downClustersIn({ failures, unfelt = [] }: OutageRun): string[] {
  return [...failures, ...unfelt].flatMap(({ lostClusters = [] }) => lostClusters);
}

/** Returns the clusters that still have nodes, but no control plane, and whose users have moved to another. */
export function abandonedClustersIn(run: OutageRun): string[] {
  const loaded = loadedClustersIn(run);
  if (loaded.length === 0) return [];
  const leaderless = new Set(run.conditions?.filter(staysLeaderless).flatMap(({ cluster }) => cluster ?? []));
  return [...leaderless].filter((name) => !loaded.includes(name) && !downClustersIn(run).includes(name));
}

/** Returns the clusters that must carry the load after the run's last loss. There are none if it measured no loss. */
export function loadedClustersIn({ facts }: OutageRun): readonly string[] {
  return facts.remainingCapacity?.at(-1)?.fits.at(-1)?.clusters ?? [];
}

/** Whether a part of the control plane has no leader at the end of the run. */
export function staysLeaderless({ condition, untilUs }: ConditionRow): boolean {
  return condition === "noLeader" && untilUs === null;
}
