/**
 * The one list of remedies for each cause. The words of a remedy are the advice of every report, and its fix is what
 * `--try-fixes` simulates (remedies/fixes). This folder imports no fix, so a report does not load the code that edits files.
 */

import type { CauseFacts, Safeguard } from "../../base/metrics/cause-facts.js";
import type { CauseRow, Effect } from "../../base/metrics/causes.js";
import type { ExplainedWait, Root } from "../../outages/diagnosis/types.js";
import type { RunCauses } from "./quorum.js";
import type { RiskNeed } from "./risks.js";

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
  targetPort: 0,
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
  partitions: 0,
  parallelStart: 0,
  backupInterval: 0,
  backupPlace: 0,
  placedReplicas: 0,
  standby: 0,
  semiSync: 0,
  dnsTtl: 0,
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
  nodeFencing: 0,
  spanningStorage: 0,
  moreStorageZones: 0,
  ownedPod: 0,
  placedFailover: 0,
  shorterLag: 0,
  moreBandwidth: 0,

  // Runbooks
  runbookStep: 0,
  restart: 0,
  parallelSteps: 0,
  leaveSlowCentre: 0,

  // The network
  rerouting: 0,
  serviceCheck: 0,
  crossZone: 0,
  entryPlaces: 0,
  automaticFailback: 0,
  apiLoadBalancer: 0,

  // A plan's second answer (savings.ts)
  tenantPool: 0,
  packing: 0,
  gapPriority: 0,
  milderSpread: 0,

  // Timers
  shorterTtl: 1,
  fasterChecks: 1,
  fasterFailover: 1,
  gracePeriod: 1,
  tolerations: 1,

  nodes: 2,
  // It gives up a guarantee that the manifest asks for.
  sharedDomain: 2,

  // It changes nothing, and only reports why a remedy has no fix.
  adviceOnly: 9,
} as const;

export type FixName = keyof typeof FIX_RANKS;

export interface Remedy {
  /** An imperative clause. It is "" for a remedy so far down the list that only the search tries it. */
  readonly text: string;
  /** It is absent if the change cannot be simulated. */
  readonly fix?: FixName;
  /** What the fix changes, if that is not the diagnosed object. */
  readonly subject?: string;
  /** Why the model cannot express a remedy without a fix, as a clause. */
  readonly notSimulatedBecause?: string;
  /** The text of an earlier remedy that stands for this one too (`worded`). */
  readonly sharedText?: string;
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
  /** For the fix `adviceOnly`. */
  readonly notSimulatedBecause?: string;
}

/** Alternatives, the mildest first. A text stands for a remedy without a fix, and "" for none. */
export type Remedies = string | Remedy | readonly Remedies[];

export function fix(name: FixName, text = "", subject?: string): Remedy {
  return { text, fix: name, ...(subject !== undefined && { subject }) };
}

/** Returns a remedy that no change to a scenario can express. `because` is a clause, such as "the model has no certificates". */
export function notSimulated(text: string, because: string): Remedy {
  return { text, notSimulatedBecause: because };
}

export function listed(remedies: Remedies): Remedy[] {
  if (typeof remedies === "string") return remedies === "" ? [] : [{ text: remedies }];
  return "text" in remedies ? [remedies] : remedies.flatMap(listed);
}

/** Returns one imperative clause, or "". */
export function textOf(remedies: Remedies): string {
  return listed(remedies)
    .flatMap(({ text }) => (text === "" ? [] : text))
    .join(", or ");
}

/** Returns the need for a remedy, unless it has neither a fix nor a reason. `subject` is the diagnosed object. */
export function needOf(remedy: Remedy, subject: string, isAdvised = true): Need[] {
  const { text, sharedText = text, notSimulatedBecause } = remedy;
  const advice = isAdvised && sharedText !== "" && { advice: sharedText };
  if (remedy.fix !== undefined) return [{ fix: remedy.fix, subject: remedy.subject ?? subject, ...advice }];
  return advice && notSimulatedBecause
    ? [{ fix: "adviceOnly", subject, ...advice, notSimulatedBecause }]
    : [];
}

/** Returns the same fixes with one text for all of them. */
export function worded(text: string, remedies: Remedies): Remedy[] {
  const [first, ...others] = listed(remedies).filter((one) => one.fix !== undefined);
  return listed([
    first ? { ...first, text, sharedText: text } : text,
    others.map((other) => ({ ...other, text: "", sharedText: text })),
  ]);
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
