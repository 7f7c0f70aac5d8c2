/**
 * The one list of remedies for each cause. The words of a remedy are the advice of every report, and its fix is what
 * `--try-fixes` simulates (remedies/fixes). This folder imports no fix, so a report does not load the code that edits files.
 */

import { present } from "../../base/assert.ts";
import type { CauseFacts, Safeguard } from "../../base/metrics/cause-facts.ts";
import type { CauseRow, Effect } from "../../base/metrics/causes.ts";
import type { ExplainedWait, Root } from "../../outages/diagnosis/types.ts";
import type { RunCauses } from "./quorum.ts";
import type { RiskNeed } from "./risks.ts";

/**
 * An outage can have several causes. Across their lists, settings and replicas come before shorter timers, which react to short
 * glitches too, and these before what costs money.
 */
export const FIX_RANKS = {
  // Workloads
  replicas: 0,
  spareReplicas: 0,
  maxReplicas: 0,
  spread: 0,
  keepAway: 0,
  priority: 0,
  daemonPriority: 0,
  budget: 0,
  unblockDrain: 0,
  rollout: 0,
  unblockRollout: 0,
  preStop: 0,
  readinessProbe: 0,
  pullPolicy: 0,
  exemptWebhook: 0,
  dataMember: 0,
  unpin: 0,
  unblock: 0,
  localTraffic: 0,
  clusterTraffic: 0,

  // Containers
  startupProbe: 0,
  patientLiveness: 0,
  patientReadiness: 0,
  independentReadiness: 0,
  independentLiveness: 0,
  independentStartup: 0,
  longerTermination: 0,
  gracefulStop: 0,
  minReady: 0,
  firstReplica: 0,
  distinctPorts: 0,
  registryMirror: 0,
  prePull: 2,
  parallelPulls: 0,
  podAddresses: 0,
  outOfService: 0,
  sameNode: 2,
  onDemand: 2,

  // Requests
  connectionTimeout: 0,
  callTimeout: 0,
  fewerRetries: 0,
  retries: 2,
  boundedQueue: 0,
  calleeReplicas: 0,
  allZones: 0,
  spreadBackends: 0,
  serviceSelector: 0,
  narrowSelector: 0,
  targetPort: 0,
  clusterDns: 0,
  serviceLinks: 0,
  readyEndpoints: 0,
  allowTraffic: 0,
  healthChecks: 0,
  allAnnouncers: 0,
  entryCapacity: 2,
  dnsFallback: 0,
  leaveSlowNetwork: 0,
  otherServiceCheck: 0,
  readinessGate: 0,
  milderEjection: 0,
  soonerHealthy: 1,
  fasterTakeover: 1,

  // Stores
  etcdLayout: 0,
  members: 0,
  syncReplication: 0,
  weakerReplication: 0,
  quorumCommit: 0,
  failsafe: 0,
  fewerConfirmations: 0,
  confirmedWrites: 0,
  syncStandby: 0,
  smartShutdown: 0,
  minReplicasToWrite: 0,
  redisQuorum: 0,
  storeSetting: 0,
  partitions: 0,
  parallelStart: 0,
  backupInterval: 0,
  backupPlace: 0,
  placedReplicas: 0,
  standby: 0,
  semiSync: 0,
  dnsTtl: 0,
  primaryEndpoint: 0,
  connectionLifetime: 0,
  longhornRelease: 0,
  longhornReplicas: 0,
  longhornFailover: 0,
  // A misplaced volume also explains why its pod stays Pending later, when other reasons are reported.
  lateBinding: -1,
  claim: 0,
  nearStorage: 0,
  anyServerNode: 0,
  strictReplication: 0,
  replicatedStore: 0,
  spanningStorage: 0,
  moreStorageZones: 0,
  ownedPod: 0,
  placedFailover: 0,
  shorterLag: 0,
  moreBandwidth: 0,

  // Damaged data. What no fix can reach is the first thing to report.
  damageLimits: -1,
  longerRetention: 0,
  protectedBackup: 0,
  archivedLog: 0,
  delayedReplica: 0,
  writeAloneAfterRestore: 0,

  // Runbooks
  runbookStep: 0,
  restart: 0,
  restartAfterOutage: 0,
  parallelSteps: 0,
  leaveSlowCentre: 0,
  rebuildBeforeSwitchover: 0,
  addMemberAfterRepair: 0,
  returnMembers: 0,
  returnToSyncReplication: 0,

  // The network
  rerouting: 0,
  serviceCheck: 0,
  crossZone: 0,
  entryPlaces: 0,
  automaticFailback: 0,
  apiLoadBalancer: 0,

  // Quorums and recovery
  thirdPlace: 2,
  thirdPlaceForEtcd: 2,
  automaticFailover: 0,
  backupAndRestore: 0,

  // Admission
  podSecurity: 0,
  noBarePriority: 0,
  higherQuota: 0,
  missingObjects: 0,
  webhookReplicas: 0,
  ignoreWebhook: 2,

  // Scheduling and resources
  tolerateTaint: 0,
  preferNodes: 2,
  preferPods: 0,
  scheduleAnyway: 2,
  zonalGroups: 0,
  clusterLimit: 0,
  longerProvisionTime: 0,
  shorterProvisionTime: 0,
  longerBackOff: 0,
  largerNodes: 2,
  largerDisks: 2,
  fullStandby: 2,
  dnsReplicas: 0,
  oneAutoscaler: 0,
  enoughResources: 0,
  resourceLimit: 0,
  cpuLimit: 0,
  cpuRequest: 0,
  missingRequests: 0,
  longerTolerations: 0,
  forbidOverlap: 0,
  daemonsWithoutSurge: 0,
  rollingUpdate: 0,
  selectAllPods: 0,
  exemptFromDescheduler: 0,
  nodeLocalDns: 0,
  missingStorageClass: 0,

  // Operations
  stepOrder: 0,
  rollback: 0,
  deleteLostNodes: 0,
  surgeUpgrade: 0,

  // The control plane
  recoverEtcdSpace: 0,
  etcdQuota: 0,
  etcdCompaction: 0,
  electionTimeout: 0,
  inFlightLimits: 0,
  moreInstances: 0,

  // A plan's second answer (savings.ts)
  tenantPool: 0,
  packing: 0,
  gapPriority: 0,
  milderSpread: 0,

  // Timers
  shorterTtl: 1,
  fasterChecks: 1,
  fasterFailover: 1,
  failoverDelay: 1,
  gracePeriod: 1,
  tolerations: 1,

  nodes: 2,
  // It gives up a guarantee that the manifest asks for.
  sharedDomain: 2,

  // It changes nothing, and only reports why a remedy has no fix.
  adviceOnly: 9,
} as const;

export type FixName = keyof typeof FIX_RANKS;

/** Whatever Seatrial advises, it either simulates or says why it cannot. */
export type Remedy = SimulatedRemedy | UnsimulatedRemedy;

export interface SimulatedRemedy {
  /** An imperative clause. It is "" for a remedy so far down the list that only the search tries it. */
  readonly text: string;
  readonly fix: FixName;
  /** What the fix changes, if that is not the diagnosed object. */
  readonly subject?: string;
  /** The text of an earlier remedy that stands for this one too (`worded`). */
  readonly sharedText?: string;
}

interface UnsimulatedRemedy {
  readonly text: string;
  /** Why the model cannot express it, or why it would change the question, as a clause. */
  readonly notSimulatedBecause: string;
}

/** A fix that one object needs. It is plain data. */
export interface Need {
  readonly fix: FixName;
  /** Such as `deployment/shop/web`, `etcd` or the name of a runbook. */
  readonly subject: string;
  /** The diagnosis of failed requests. A loss of data and a risk have neither. */
  readonly cause?: CauseRow;
  readonly root?: Root;
  readonly risk?: RiskNeed["risk"];
  /** The words in which a report advises it. They are absent if only the search tries it. */
  readonly advice?: string;
  /** The reason that the fix `adviceOnly` reports. */
  readonly notSimulatedBecause?: string;
}

/** Alternatives, the mildest first. "" stands for none. */
export type Remedies = "" | Remedy | readonly Remedies[];

export function fix(name: FixName, text = "", subject?: string): SimulatedRemedy {
  return { text, fix: name, ...(subject !== undefined && { subject }) };
}

/** Returns a remedy that no change to a scenario can express. `because` is a clause, such as "the model has no certificates". */
export function notSimulated(text: string, because: string): Remedy {
  return { text, notSimulatedBecause: because };
}

export function listed(remedies: Remedies): Remedy[] {
  if (remedies === "") return [];
  return "text" in remedies ? [remedies] : remedies.flatMap(listed);
}

/** Returns one imperative clause, or "". */
export function textOf(remedies: Remedies): string {
  return listed(remedies)
    .flatMap(({ text }) => (text === "" ? [] : text))
    .join(", or ");
}

/** Returns the need for a remedy. `subject` is the diagnosed object. One without a fix matters only if it is advised. */
export function needOf(remedy: Remedy, subject: string, isAdvised = true): Need[] {
  if (!("fix" in remedy)) {
    const { text: advice, notSimulatedBecause } = remedy;
    return isAdvised && advice !== "" ? [{ fix: "adviceOnly", subject, advice, notSimulatedBecause }] : [];
  }
  const { text, sharedText: advice = text } = remedy;
  return [
    { fix: remedy.fix, subject: remedy.subject ?? subject, ...(isAdvised && advice !== "" && { advice }) },
  ];
}

/** Returns the same fixes with one text for all of them. If there is no fix, the text gets the first reason. */
export function worded(text: string, remedies: Remedies): Remedy[] {
  const all = listed(remedies);
  const fixes = all.filter((remedy) => "fix" in remedy);
  if (fixes.length > 0)
    return fixes.map((remedy, index) => ({ ...remedy, text: index === 0 ? text : "", sharedText: text }));
  return text === "" ? [] : [{ ...present(all[0], "a text stands for a remedy"), text }];
}

/** What an entry of the list knows about a diagnosis. */
export interface Words {
  /** For example `Deployment shop/web`, whose `kind` is `deployment`. */
  readonly object: string;
  readonly kind: string;
  readonly detail: string;
  readonly effect: Effect;
  readonly facts: CauseFacts;
  readonly field: ExplainedWait["field"];
  readonly causes: RunCauses;
  /** The Service that the users call, and the one whose pods have failed. Both are absent for a bad state. */
  readonly service?: string | undefined;
  readonly callee?: string | undefined;
}

/** Returns `change`, or `otherwise` if the scenario already has that setting or runbook step. */
export function unlessSet(
  { safeguards = [], runbookSteps = [] }: CauseFacts,
  name: Safeguard | "shiftTrafficFrom" | "restoreTrafficTo" | "promoteReplica",
  change: string,
  otherwise = "",
): string {
  return [...safeguards, ...runbookSteps].includes(name) ? otherwise : change;
}
