/** The rows of outages/simplifications/table.ts. A scenario can accept each by its name. */
export const SIMPLIFICATION_NAMES = [
  "survivingVolume",
  "emptyVolume",
  "stoppedWrites",
  "primaryWithoutPods",
  "lostPartitions",
  "forcedQuorum",
  "rejoiningMembers",
  "laggingReplica",
  "isolatedSessions",
  "unfencedSite",
  "unfencedCluster",
  "slowReplication",
  "commitTime",
  "slowRequests",
  "slowLatency",
  "unlimitedPods",
  "standbyCentre",
  "launchedNodes",
  "busyControlPlane",
] as const;

export type SimplificationName = (typeof SIMPLIFICATION_NAMES)[number];
