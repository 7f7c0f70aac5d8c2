/**
 * Explains what a run recorded. Every command that says why requests failed, or why pods wait, gets its answer here.
 *
 * The simulation attributes each failed request to a cause, such as "pods were Pending", and records the facts behind
 * it. A diagnosis follows these facts and the conditions of the same period to the root: "Pending, because every node
 * is cordoned, because a budget blocks the upgrade". The root decides which field is blamed.
 */

import type { PlacementCause, Shortage } from "../../base/metrics/cause-facts.ts";
import { type Recoveries, USUAL_RECOVERIES } from "../../base/metrics/cause-facts.ts";
import { type CauseKindName, causeKind, isSlowPath } from "../../base/metrics/cause-kinds.ts";
import { type CauseRow, rowsWithin } from "../../base/metrics/causes.ts";
import type { ConditionRow, ProviderCall } from "../../base/metrics/conditions.ts";
import type { PendingReasons, ReasonCode } from "../../base/metrics/pending-reasons.ts";
import { idleSinceUs } from "../../base/metrics/runbooks.ts";
import { placeOfSetting, type Setting } from "../../base/metrics/settings.ts";
import { MINUTE } from "../../base/units/time.ts";
import { type Binding, bindingOf } from "./binding.ts";
import { fieldOfRoot, strategyOf } from "./blame.ts";
import { earlierRestoresOf } from "./earlier-restores.ts";
import { mainCause } from "./main-cause.ts";
import { resourceOfPressure } from "./rejections.ts";
import { stagesOf } from "./stages.ts";
import type {
  BlamedField,
  DiagnosedPeriod,
  DiagnosedRun,
  Diagnosis,
  ExplainedWait,
  OutageDiagnosis,
  RecoveryStep,
  Root,
} from "./types.ts";

/** These causes say why lost pods were slow to return, and not why they were lost. */
const REPLACEMENT_WAITS: readonly CauseKindName[] = [
  "notCreated",
  "unschedulable",
  "noScheduler",
  "missingObject",
  "volume",
  "providerVolume",
  "imagePull",
  "imagePullAlways",
  "imagePullQueue",
  "slowImagePull",
  "noAddress",
  "starting",
];

/** These causes take single pods away, which does no lasting harm if the Service can use the others. */
const POD_LOSSES: readonly CauseKindName[] = ["nodeFailure", "allReplicasLost", "drain", "rollout", "noPods"];

/** These causes end only with a write to the API. */
const WAITS_FOR_WRITES: readonly CauseKindName[] = ["notCreated", "starting", "staleEndpoints"];

/** The reasons of the scheduler that are due to other pods. */
export const CROWDING: readonly ReasonCode[] = [
  "resource",
  "pods",
  "ports",
  "devices",
  "antiAffinity",
  "existingAntiAffinity",
  "volumeInUse",
];

/** These causes end when a load balancer registers or deregisters a target. */
const TARGET_CHANGES: readonly CauseKindName[] = ["pendingTarget", "lateDeregistration"];

/** No runbook can help with a shorter outage. */
const RUNBOOK_MIN_US = 5 * MINUTE;

/** Explains the requests that failed for one cause. */
export function diagnose(whole: DiagnosedRun, cause: CauseRow): Diagnosis {
  const run = seenFrom(whole, cause);
  const object = (cause.facts?.operator ?? cause.facts?.isolatedStore)?.of ?? cause.object;
  const atEnd = cause.ongoing ? refusalsToScale(run) : [];
  const conditions = [...new Set([...conditionsDuring(run, cause), ...atEnd])];
  const direct = commitChain(run, cause) ?? chainOf(conditions, cause);
  const roots = direct.length > 0 ? direct : orderedChain(cause);
  const chain = [
    ...roots,
    ...(refusedWrite(conditions, cause) ?? refusedReplacements(run, cause)),
    ...runbookChain(run, conditions, cause, roots),
  ];
  const root = chain.at(-1);
  const ofRoot = root && (fieldOfRaisedQuorum(root, cause) ?? fieldOfRoot(root, object));
  const field = root ? ofRoot : fieldOfCause(run, cause);
  const damage = damageBehind(whole, cause);
  return { cause, object, chain, field, ...(damage && { damage }) };
}

/** The requests can have needed another workload of the store than the one after which it is named. */
function damageBehind(
  { conditions = [], runbooks = [] }: DiagnosedRun,
  cause: CauseRow,
): Diagnosis["damage"] {
  const damages = conditions.flatMap(({ of, fromUs, untilUs, facts }) =>
    facts?.damage && fromUs <= cause.untilUs && cause.fromUs <= (untilUs ?? Infinity)
      ? { of, facts: facts.damage }
      : [],
  );
  const { outage, storage } = cause.facts ?? {};
  const ofObject = damages.find(({ of }) => of === cause.object || of === storage?.of);
  const damage = ofObject ?? (outage === "dataDamaged" ? damages[0] : undefined);
  const earlierRestores = damage && earlierRestoresOf(damage.facts, runbooks);
  return earlierRestores ? { ...damage, earlierRestores } : damage;
}

/** Explains the periods in which a Service was down. It returns undefined if no request failed in them. */
export function diagnoseOutage(
  run: DiagnosedRun,
  service: string,
  periods: readonly DiagnosedPeriod[],
): OutageDiagnosis | undefined {
  const own = (run.causes ?? []).filter(({ of }) => of === service);
  const rows = periods.flatMap((period) => rowsWithin(own, period));
  const main = mainCause(rows.filter(({ kind }) => !REPLACEMENT_WAITS.includes(kind))) ?? mainCause(rows);
  const last = periods.at(-1);
  if (main === undefined || last === undefined) return undefined;
  const lasting = last.ongoing
    ? mainCause(rows.filter(({ untilUs }) => untilUs === last.untilUs))
    : undefined;
  // A standby that was scaled up in vain does not lack replicas. It lacks whatever keeps its pods from being created.
  const blamed = main.kind === "noReplicas" && lasting?.kind === "notCreated" ? lasting : main;
  return {
    ...diagnose(run, blamed),
    stages: stagesOf(seenFrom(run, main), own, periods),
    atEnd: lasting && diagnose(run, lasting),
  };
}

/** Leaves out the conditions inside other clusters, which explain nothing in that of the cause. */
function seenFrom(run: DiagnosedRun, { cluster }: CauseRow): DiagnosedRun {
  if (cluster === undefined || run.conditions === undefined) return run;
  return { ...run, conditions: run.conditions.filter((row) => (row.cluster ?? cluster) === cluster) };
}

/** Explains why pods of a workload find no node, given the conditions that hold at the time. */
export function diagnosePending(
  conditions: readonly ConditionRow[],
  workload: string,
  reasons: PendingReasons,
): ExplainedWait {
  const chain = pendingChain(conditions, workload, reasons);
  const root = chain.at(-1);
  return { object: workload, chain, field: root && fieldOfRoot(root, workload) };
}

/** The autoscaler's reasons for adding no node, which are recorded only at the end of a run. */
export function refusalsToScale({ conditions = [] }: DiagnosedRun): ConditionRow[] {
  return conditions.filter(({ condition }) => condition === "noNewNode");
}

/** Returns the conditions that held for more than half of a period. */
export function conditionsDuring(
  { conditions = [] }: DiagnosedRun,
  { fromUs, untilUs }: Pick<DiagnosedPeriod, "fromUs" | "untilUs">,
): ConditionRow[] {
  return conditions.filter(
    (row) =>
      Math.min(untilUs, row.untilUs ?? untilUs) - Math.max(fromUs, row.fromUs) > (untilUs - fromUs) / 2,
  );
}

/** Requests that avoided a slow path would still fail while the commits behind it time out, so these come first. */
function commitChain({ causes = [] }: DiagnosedRun, cause: CauseRow): Root[] | undefined {
  const isConcurrent = ({ of, kind, fromUs, untilUs }: CauseRow): boolean =>
    kind === "slowCommit" &&
    of === cause.of &&
    Math.min(untilUs, cause.untilUs) - Math.max(fromUs, cause.fromUs) > (cause.untilUs - cause.fromUs) / 2;
  const row = isSlowPath(cause.kind) ? mainCause(causes.filter(isConcurrent)) : cause;
  return row?.facts?.commit && [{ kind: "slow", by: "commit", of: row.object, ...row.facts.commit }];
}

function chainOf(
  conditions: readonly ConditionRow[],
  { kind, effect, object, fromUs, ongoing, cluster, facts = {} }: CauseRow,
): Root[] {
  if (facts.shortage !== undefined) return [shortageRoot(object, facts.shortage)];
  if (facts.lastHealthyPod) return [{ kind: "neverReady", lastHealthyPod: facts.lastHealthyPod }];
  // The users have nowhere to move to.
  if (facts.isolatedStore !== undefined) return [{ kind: "oneReplica", autoscaler: undefined }];
  const cutOff = facts.partition?.cutOff;
  if (cutOff === "link") return [{ kind: "notRerouted", isRouted: facts.isRouted === true }];
  if (cutOff === "proxies" && facts.canStayLocal !== true)
    return [{ kind: "usersCutOff", moveBy: facts.usersMoveBy, isLasting: ongoing }];
  const { placement, eviction, pending, replicas, autoscaler, maxReplicas, operator, onePodService } = facts;
  if (onePodService !== undefined && POD_LOSSES.includes(kind))
    return [{ kind: "onePodService", service: onePodService }];
  if (
    facts.lostApiEndpoint !== undefined &&
    (POD_LOSSES.includes(kind) || WAITS_FOR_WRITES.includes(kind) || kind === "nodeNotReady")
  )
    return [{ kind: "lostApiEndpoint", node: facts.lostApiEndpoint }];
  // If requests failed before the eviction, a longer toleration would not have helped.
  if (facts.evictedUs !== undefined && facts.evictedUs < fromUs) return [{ kind: "evictedWhileCutOff" }];
  if (facts.outage === "noFailover")
    return [
      facts.storeTrait === "singleInstance"
        ? { kind: "oneReplica", autoscaler: undefined }
        : { kind: "noFailover", ...(facts.noFailoverSetting && { setting: facts.noFailoverSetting }) },
    ];
  if (facts.outage === "noSyncReplica" && facts.hasCopies) return [{ kind: "blockedMirror" }];
  if (operator !== undefined)
    return [
      { kind: "operatorLost", operator: operator.of },
      rootOfLoss(operator.replicas, operator.placement),
    ];
  const full = databaseChain(conditions);
  const own = conditions.filter(({ of }) => of === object);
  if (full.length > 0 && WAITS_FOR_WRITES.includes(kind)) return full;
  if (kind === "unschedulable") return pending ? pendingChain(conditions, object, pending) : full;
  const provider = TARGET_CHANGES.includes(kind) ? providerChain(conditions, "targets") : [];
  if (provider.length > 0) return provider;
  if (kind === "notCreated") return admissionChain(own);
  if (eviction !== undefined && eviction.by !== "drain") return [{ kind: "evicted", ...eviction }];
  if (autoscaler !== undefined && maxReplicas !== undefined)
    return [{ kind: "maxReplicas", autoscaler, maxReplicas }];
  const inactive = own.flatMap(scalingChain).find((root) => root.kind !== "maxReplicas");
  if (autoscaler !== undefined && inactive !== undefined) return [inactive];
  if (cluster !== undefined && facts.isReduced && (kind === "noReplicas" || kind === "overloaded"))
    return [{ kind: "reducedCluster", cluster, isPlanned: facts.runbookSteps?.includes("scaleUp") === true }];
  const staysListed =
    effect === "deadEndpoint" &&
    (kind === "nodeFailure" || kind === "allReplicasLost") &&
    conditions.some(({ condition, of }) => condition === "noLeader" && of !== "kube-scheduler");
  const chain: Root[] = staysListed ? [{ kind: "noLeader" }, ...full] : [];
  // No rule can spread one pod.
  if (facts.hadOnePod && !(placement && isConfined(placement))) return [...chain, { kind: "lastPod" }];
  if (placement !== undefined) return [...chain, rootOfLoss(replicas, placement, autoscaler)];
  const isOnly = replicas === 1 && (kind === "allReplicasLost" || kind === "drain");
  return isOnly ? [...chain, { kind: "oneReplica", autoscaler }] : chain;
}

/** The cause `orderedStart` already says that the pods wait for each other. */
function orderedChain({ kind, facts }: CauseRow): Root[] {
  return facts?.orderedWait && kind !== "orderedStart" ? [{ kind: "orderedWait", ...facts.orderedWait }] : [];
}

export function databaseChain(conditions: readonly ConditionRow[]): Root[] {
  const { cause, facts } = conditions.find(({ condition }) => condition === "noSpace") ?? {};
  return cause && facts?.database ? [{ kind: "databaseFull", cause, ...facts.database }] : [];
}

/** Returns an empty chain unless the row is about an autoscaler that cannot scale up. */
export function scalingChain({ of, cause, facts: { scaling } = {} }: ConditionRow): Root[] {
  if (scaling === undefined) return [];
  if (cause === "noRequest" || cause === "twoAutoscalers") return [{ kind: cause, of, ...scaling }];
  return [{ kind: "maxReplicas", autoscaler: scaling.autoscaler, maxReplicas: scaling.maxReplicas }];
}

export function shortageRoot(owner: string, shortage: Shortage): Root {
  return { kind: "shortage", isOwn: shortage.holder?.of === owner, ...shortage };
}

/** A runbook is the remedy only if no change of the manifests is. */
function runbookChain(
  { runbooks = [] }: DiagnosedRun,
  conditions: readonly ConditionRow[],
  { fromUs, untilUs, ongoing, facts = {} }: CauseRow,
  [root]: readonly Root[],
): Root[] {
  const { outage, lostOneOfTwoSites, runbookSteps = [], recoveries = USUAL_RECOVERIES } = facts;
  const needs = (step: RecoveryStep, ...alternatives: readonly string[]): Root[] => {
    const isNeeded = (kind: string): boolean => kind === step || alternatives.includes(kind);
    const isPlanned = runbookSteps.some(isNeeded);
    const isWorking = runbooks.some((one) => idleSinceUs(one) === undefined);
    const reached = runbooks.flatMap(({ steps }) => steps.filter(({ kind }) => isNeeded(kind)));
    const isRefused = reached.every(({ refusal }) => refusal !== undefined);
    const atEnd = isWorking ? "working" : reached.length === 0 ? "notReached" : isRefused && "refused";
    return [{ kind: "needsRunbook", step, isPlanned, ...(isPlanned && ongoing && atEnd && { atEnd }) }];
  };
  // A step that the user has chosen stays, even if the product does not document it, unless the product rules it out.
  const isChosen = (step: RecoveryStep): boolean =>
    runbookSteps.includes(step) &&
    !runbooks.some(({ steps }) =>
      steps.some(({ kind, refusal }) => kind === step && refusal === "unsupported"),
    );
  const replaces = (lacks: keyof Recoveries, ...steps: readonly RecoveryStep[]): Root[] => {
    const documented = recoveries[lacks];
    const planned = [documented ?? [], steps].flat().find(isChosen);
    const step = planned ?? documented;
    return step ? needs(step, ...steps) : [{ kind: "noProcedure", lacks }];
  };
  if (outage === "noApiAccess" || outage === "noEtcdAccess" || root?.kind === "noLeader") {
    const hasNoEtcd = conditions.some(({ condition, of }) => condition === "noLeader" && of === "etcd");
    return hasNoEtcd && lostOneOfTwoSites ? needs("forceNewCluster", "restore") : [];
  }
  if (!ongoing && untilUs - fromUs < RUNBOOK_MIN_US) return [];
  if (root?.kind === "tooFewMembers" && root.over?.domain === "site")
    return replaces("quorum", "forceQuorum", "restoreData");
  if (root !== undefined) return [];
  if (outage === "noCandidate" || outage === "lagAboveLimit" || outage === "fenced")
    return replaces("primary", "promoteReplica", "restoreData");
  if (outage === "noCopy" || outage === "dataDamaged" || outage === "startedEmpty")
    return needs("restoreData");
  if (outage === "notPromoted") return replaces("cluster", "promoteReplica", "forceQuorum", "restoreData");
  return outage === "noSyncReplica" ? replaces("replica", "relaxReplication") : [];
}

/** Says why one failure could take all pods of a workload. More replicas help only if they could run elsewhere. */
export function rootOfLoss(
  replicas: number | undefined,
  placement: PlacementCause,
  autoscaler?: string,
): Root {
  return replicas === 1 && !isConfined(placement) ? { kind: "oneReplica", autoscaler } : placement;
}

function isConfined({ kind }: PlacementCause): boolean {
  return ["pinned", "nowhereElse", "drawnTogether"].includes(kind);
}

export function pendingChain(
  conditions: readonly ConditionRow[],
  workload: string,
  reasons: PendingReasons,
): Root[] {
  const binding = bindingOf(reasons);
  if (binding === undefined) return [];
  if (binding.reasons.some(({ code }) => code !== "cordon")) {
    const isFull =
      !binding.isTooLarge && binding.reasons.every(({ code }) => code === "resource" || code === "pods");
    // The autoscaler's own reason would only be the back-off that follows from the provider's failure.
    const provider = lacksNode(binding) ? providerChain(conditions, "launches") : [];
    if (provider.length > 0) return [{ kind: "rejected", ...binding }, ...provider];
    const refusal = refusalToScale(conditions, workload);
    if (!isFull && !refusal.some((root) => "groupToSplit" in root))
      return [{ kind: "rejected", ...binding }, ...pressureChain(conditions, workload, binding)];
    const holder = conditions.find(({ of, facts }) => of === workload && facts?.holder)?.facts?.holder;
    if (holder?.jobs !== undefined)
      return [
        { kind: "rejected", ...binding },
        { kind: "overlappingJobs", ...holder, jobs: holder.jobs },
      ];
    return [{ kind: "rejected", ...binding, ...(holder && { holder }) }, ...refusal];
  }
  const cordoned: Root = { kind: "cordoned", nodes: binding.nodes };
  const drains = conditions.filter(({ condition, facts }) => condition === "drain" && facts?.blockedBy);
  const budgets = new Map(drains.flatMap(({ facts }) => facts?.blockedBy ?? []).map((one) => [one.of, one]));
  if (budgets.size === 0) return [cordoned];
  return [
    cordoned,
    { kind: "blockedDrain", budgets: [...budgets.values()], nodes: drains.map(({ of }) => of) },
  ];
}

/** Whether a new node could take the pod. */
function lacksNode({ isTooLarge, reasons }: Binding): boolean {
  return !isTooLarge && reasons.every(({ code }) => code !== "volumeInUse" && CROWDING.includes(code));
}

function providerChain(conditions: readonly ConditionRow[], call: ProviderCall): Root[] {
  const wait = conditions.find(({ facts }) => facts?.provider?.call === call)?.facts?.provider;
  return wait === undefined ? [] : [{ kind: "providerWait", ...wait }];
}

function pressureChain(conditions: readonly ConditionRow[], workload: string, { reasons }: Binding): Root[] {
  const resources = reasons.map(resourceOfPressure);
  const shortage = conditions
    .flatMap(({ of, facts }) => (of === workload && facts?.shortage) || [])
    .find(({ resource }) => resources.includes(resource));
  return shortage === undefined ? [] : [shortageRoot(workload, shortage)];
}

/** If the pods of the workload have several reasons, none of them explains its wait. */
function refusalToScale(conditions: readonly ConditionRow[], workload: string): Root[] {
  const [row, other] = conditions.filter(
    ({ condition, facts }) => condition === "noNewNode" && facts?.workloads?.includes(workload),
  );
  const { autoscaler, groupToSplit } = row?.facts ?? {};
  return row && autoscaler && !other
    ? [{ kind: "noNewNode", autoscaler, reason: row.detail, ...(groupToSplit && { groupToSplit }) }]
    : [];
}

/** A webhook prolongs an outage if it rejects the writes that remove a dead endpoint, or that replace a pod. */
function refusedWrite(conditions: readonly ConditionRow[], cause: CauseRow): Root[] | undefined {
  const { kind, effect, object, of, via = of } = cause;
  const endsWithWrite =
    effect === "deadEndpoint" || [...POD_LOSSES, ...WAITS_FOR_WRITES, "exitedEarly"].includes(kind);
  const refused = endsWithWrite ? conditions.filter(({ condition }) => condition === "writeRefused") : [];
  const [row] = [via, object, "nodes"].flatMap((subject) => refused.filter((one) => one.of === subject));
  const { write, blocksItself } = row?.facts ?? {};
  if (row === undefined || write === undefined) return undefined;
  return [{ kind: "webhook", webhook: row.detail, write, ...(blocksItself && { blocksItself }) }];
}

/** Lost pods keep the cause of their loss until they are replaced, however long admission prevents that. */
function refusedReplacements(run: DiagnosedRun, cause: CauseRow): Root[] {
  if (!POD_LOSSES.includes(cause.kind) && cause.kind !== "podDeleted") return [];
  const atEnd = (run.conditions ?? []).filter(
    ({ fromUs, untilUs }) =>
      cause.ongoing && fromUs < cause.untilUs && (untilUs ?? cause.untilUs) >= cause.untilUs,
  );
  return admissionChain(
    [...conditionsDuring(run, cause), ...atEnd].filter(
      ({ condition, of }) => (condition === "refused" || condition === "notAdmitted") && of === cause.object,
    ),
  );
}

function admissionChain(conditions: readonly ConditionRow[]): Root[] {
  const rejection = conditions.find(({ facts }) => facts?.rejection)?.facts?.rejection;
  if (rejection !== undefined) return [{ kind: "notAdmitted", rejection }];
  const quota = conditions.find(({ condition }) => condition === "overQuota");
  if (quota !== undefined) return [{ kind: "overQuota", quota: quota.facts?.quota }];
  const webhook = conditions.find(({ condition }) => condition === "refused");
  return webhook === undefined ? [] : [webhookRoot(webhook.detail, conditions)];
}

export function webhookRoot(webhook: string, conditions: readonly ConditionRow[]): Root {
  const blocksItself = conditions.some(({ detail, facts }) => detail === webhook && facts?.blocksItself);
  return { kind: "webhook", webhook, ...(blocksItself && { blocksItself }) };
}

/** Further pods would help too, but a quorum above the majority is what is unusual. */
function fieldOfRaisedQuorum(root: Root, { object, facts }: CauseRow): BlamedField | undefined {
  const isRaised = root.kind === "tooFewMembers" && facts?.storeTrait === "raisedQuorum";
  return isRaised ? { object, setting: "quorum" } : undefined;
}

function fieldOfCause(run: DiagnosedRun, cause: CauseRow): BlamedField | undefined {
  const { kind, object, of, via, facts = {} } = cause;
  const [budget] = facts.eviction?.by === "drain" ? facts.eviction.budgets : [];
  if (budget !== undefined) return { object: budget.of, setting: budget.field };
  if (kind === "rollout") return strategyOf(object);
  const setting = settingOf(cause);
  if (setting === undefined || (setting === "node-monitor-grace-period" && endedUnnoticed(run, cause)))
    return undefined;
  if (setting === "spec.replicas" && kind === "overloaded" && facts.autoscaler !== undefined)
    return { object: facts.autoscaler, setting: "minReplicas" };
  return { object: placeOfSetting(setting)?.[0] === "service" ? (via ?? of) : object, setting };
}

/** Whether the cause had stopped failing requests before its nodes were marked NotReady, for example by a failover. */
function endedUnnoticed(
  { failures = [], causes = [] }: DiagnosedRun,
  { kind, object, failure }: CauseRow,
): boolean {
  const lost = failures.find((one) => one.failure === failure && one.workload === object);
  if (!lost?.stages.nodeUnknown) return false;
  const noticedUs = lost.atUs + lost.stages.nodeUnknown;
  return !causes.some(
    (one) =>
      one.kind === kind && one.object === object && one.failure === failure && one.untilUs >= noticedUs,
  );
}

function settingOf({ kind, effect, facts }: CauseRow): Setting | undefined {
  const { setting } = causeKind(kind);
  if (facts?.failoverDelayUs !== undefined) return "failoverDelay";
  if (facts?.hasEntryPoints || facts?.needsPrimary || (facts?.partition && facts.canStayLocal !== true))
    return undefined;
  if (setting !== "node-monitor-grace-period") return setting;
  // The survivors are overloaded however soon the loss is noticed.
  if (effect === "overload") return "spec.replicas";
  return facts?.isControlPlaneManaged || (facts?.hasDirectClients && effect === "deadEndpoint")
    ? undefined
    : setting;
}
