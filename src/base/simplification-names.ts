// Generated from src/simplifications/*.ts by npm run docs.

/** They are in the order of their ranks. A scenario can accept each by its name. */
export const SIMPLIFICATION_NAMES = [
  "survivingVolume",
  "emptyVolume",
  "unpromotedCopy",
  "primaryWithoutPods",
  "undetectedStore",
  "storeSetting",
  "lostPartitions",
  "undocumentedStep",
  "deletedPrimary",
  "keptLog",
  "keptBackup",
  "protectedBackup",
  "unrestoredCopy",
  "assumedCopyTime",
  "laggingReplica",
  "lockStore",
  "unfencedCluster",
  "unfencedReturn",
  "globalFailover",
  "singleNode",
  "singleZone",
  "serviceAddress",
  "lostAddOn",
  "waitingInitContainer",
  "unlistedCall",
  "hiddenCall",
  "hungConnections",
  "cachedAddress",
  "wrongPort",
  "strayEndpoints",
  "unfoundService",
  "leaseWebhook",
  "skippedEntryPoint",
  "includedTtl",
  "clientHop",
  "slowRequests",
  "lossyCommits",
  "proxyTimeout",
  "killedRequests",
  "earlyProxy",
  "holdTimer",
  "unlimitedPods",
  "unsimulatedPods",
  "standbyCentre",
  "launchedNodes",
  "lostAutoscaler",
  "autoscalerFlag",
  "busyControlPlane",
  "formerControlPlane",
  "missingObject",
  "missingLoadBalancer",
  "inputWarning",
  "warmUpFailure",
] as const;

export type SimplificationName = (typeof SIMPLIFICATION_NAMES)[number];

/** The kinds of warning about the input that a simplification takes to the verdict. */
export type SimplifiedWarning =
  | "unplacedReplicas"
  | "uncalledExternal"
  | "noReachablePort"
  | "autoscalerFlag"
  | "missingObject"
  | "missingLoadBalancer"
  | "wrongPort"
  | "blockedPort"
  | "blockedLookups"
  | "differentRouting"
  | "differentRetries"
  | "unsimulatedBackend"
  | "networkLimit"
  | "unofferedStandby"
  | "missingStore"
  | "writingReplica"
  | "readerEndpoint"
  | "instanceEndpoint"
  | "schedulerExtension"
  | "unpreparedPlugin"
  | "unlistedFile"
  | "missingCertificate"
  | "refusedObject"
  | "operatorSecurity"
  | "blockingPolicy"
  | "missingPrice"
  | "failureInWarmUp";
