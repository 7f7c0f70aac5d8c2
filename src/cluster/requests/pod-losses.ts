/**
 * Knows why each replica of a workload is out of service.
 *
 * When requests fail because no pod is Ready or because too few are, the reason lies in the past: a node
 * failed, a drain evicted a pod, an operator scaled the workload down. This class notes that reason when a pod
 * is lost, and passes it on to the pod's replacement until that is Ready. If the replacement has a problem of
 * its own, such as an image that cannot be pulled, that problem takes over. Only pods behind a Service are
 * tracked.
 */
import { hasTrait, targetsAtRisk } from "../../base/failures/failure-kinds.ts";
import type { FailureTarget } from "../../base/failures/targets.ts";
import type { CauseFacts, Eviction } from "../../base/metrics/cause-facts.ts";
import type { CauseKindName, ImageWait } from "../../base/metrics/cause-kinds.ts";
import type { Cause } from "../../base/metrics/causes.ts";
import { CAUSES } from "../../base/metrics/conditions.ts";
import { type PendingReasons, pendingReasonText } from "../../base/metrics/pending-reasons.ts";
import type { PodProblem } from "../../base/metrics/state-facts.ts";
import { storageCause } from "../../base/metrics/storage-faults.ts";
import { durationText } from "../../base/units/duration-text.ts";
import { faultText } from "../../kube/api/pod-faults.ts";
import { budgetLimitOf } from "../../kube/rules/disruption-budgets.ts";
import { CLUSTER_AUTOSCALER_REMOVAL, KARPENTER_REMOVAL } from "../autoscaling/node-removals.ts";
import { isActive } from "../controllers/pods.ts";
import type { ClusterCore } from "../core.ts";
import { nodesOf, podKey } from "../failures/failure-targets.ts";
import type { FailureModel } from "../model/failures.ts";
import type { ConditionFact } from "../observer.ts";
import type { PodRecord } from "../store/records.ts";
import type { ApiChange } from "../store/writes.ts";
import type { ServingPods } from "../traffic/endpoints.ts";
import { Blame } from "./blame.ts";
import { type TracedFailure, TracedFailures } from "./traced-failures.ts";
import {
  isOutdated,
  type ReplicaSpec,
  scalableWorkloads,
  surgeOf,
  withoutBrokenSurge,
} from "./workload-replicas.ts";

/** A cause without the parts that depend on the requests. */
type PodLossCause = Omit<Cause, "object" | "effect" | "via">;

/** The autoscalers that remove nodes, by the taint that they put on them first. */
const NODE_REMOVERS: ReadonlyMap<string, "karpenter" | "clusterAutoscaler"> = new Map([
  [KARPENTER_REMOVAL.taint.key, "karpenter"],
  [CLUSTER_AUTOSCALER_REMOVAL.taint.key, "clusterAutoscaler"],
]);

/** The conditions that keep a workload's new or restarted containers from starting. */
const OBSTACLES: Partial<Record<ConditionFact["condition"], CauseKindName>> = {
  image: "imagePull",
  volume: "volume",
  address: "noAddress",
};

const NODE_LOSSES: readonly CauseKindName[] = ["nodeFailure", "allReplicasLost", "nodeNotReady", "starting"];

/** These causes of a condition have a kind of their own. */
const OBSTACLES_BY_CAUSE: Partial<Record<NonNullable<ConditionFact["cause"]>, CauseKindName>> = {
  providerDown: "providerVolume",
  pullAlways: "imagePullAlways",
  multiAttach: "multiAttach",
};

interface Workload {
  /** Undefined for a kind of workload without `spec.replicas`. */
  readonly spec: ReplicaSpec | undefined;
  /** The value of `spec.replicas` that was seen last. */
  replicas: number;
  readonly active: Set<PodRecord>;
  /** Why pods were lost whose replacements do not exist yet, oldest first. */
  readonly unreplaced: {
    readonly pod: PodRecord;
    readonly reason: PodLossCause;
    readonly wasHealthy: boolean;
  }[];
  /** Set from a scale-down until the workload has as many pods again. */
  scaledDown: { readonly from: number; readonly to: number; readonly reason: PodLossCause } | undefined;
  /** The ids of the pods that got requests after the warm-up although they had exited. */
  readonly exitedEarly: Set<number>;
  /** By the key of their condition. */
  readonly obstacles: Map<string, PodLossCause>;
  /** The latest failure that took all of the workload's pods. */
  lostAll: { readonly failure: TracedFailure; readonly pods: number; readonly wanted: number } | undefined;
}

/** What is known about lost pods. With several clusters, `centre` selects the one whose pods are meant. */
export interface Losses extends Omit<PodLosses, "missing" | "applicationOutage" | "onChange"> {
  missing(workload: string, effect: "noReadyPod" | "overload", centre: number): Blame;
  applicationOutage(workload: string, service: number, centre: number): Cause | undefined;
  onChange(listener: (workload?: string) => void): void;
}

export class PodLosses {
  readonly failures: TracedFailures;
  readonly #core: ClusterCore;
  readonly #serving: ServingPods;
  readonly #workloads = new Map<string, Workload>();
  /** Why a pod is out of service. A replacement starts with the reason of the pod that it replaces. */
  readonly #reasons = new WeakMap<PodRecord, PodLossCause>();
  /** The failures that are repaired, by the pods that have not returned from them. */
  readonly #repaired = new WeakMap<PodRecord, TracedFailure>();
  /** Why the scheduler found no node for a pod. */
  readonly #pending = new WeakMap<PodRecord, Pick<PodLossCause, "detail" | "facts">>();
  readonly #evictions = new WeakMap<PodRecord, Eviction>();
  readonly #imageWaits = new WeakMap<PodRecord, ImageWait>();
  readonly #ready = new Set<PodRecord>();
  /** The replacements for pods that had been Ready, and whose version was not broken. */
  readonly #replacesHealthy = new WeakSet<PodRecord>();
  readonly #obstacleOwners = new Map<string, Workload>();
  readonly #listeners: ((workload?: string) => void)[] = [];
  readonly #problemListeners: ((pod: PodRecord, problem: PodProblem) => void)[] = [];

  constructor(core: ClusterCore, serving: ServingPods) {
    this.#core = core;
    this.#serving = serving;
    this.failures = new TracedFailures(core);
    if (!hasUsers(core.model)) return;
    for (const spec of scalableWorkloads(core.store)) this.#workloads.set(spec.workload, newWorkload(spec));
    for (const pod of core.store.livePods) {
      if (pod.services.length === 0 || !isActive(pod)) continue;
      this.#workload(pod.workload).active.add(pod);
      if (pod.ready) this.#ready.add(pod);
    }
    core.store.listen((change) => this.#apply(change));
    serving.onServing((pod) => {
      // A pod can restart so quickly that the API never shows it as not Ready.
      if (pod.ready && serving.isServing(pod)) this.#returned(pod);
    });
  }

  /** `listener` is called when the result of {@link missing} may have changed, for one workload or for any. */
  onChange(listener: (workload?: string) => void): void {
    this.#listeners.push(listener);
  }

  /** `listener` is told of every {@link podFailed}, also for pods without a Service. */
  onProblem(listener: (pod: PodRecord, problem: PodProblem) => void): void {
    this.#problemListeners.push(listener);
  }

  #returned(pod: PodRecord): void {
    this.#reasons.delete(pod);
    this.#repaired.delete(pod);
  }

  #onChange(workload?: string): void {
    for (const listener of this.#listeners) listener(workload);
  }

  // ── Reports from other components ──

  /** Records why a pod is about to stop serving. The reason holds until the pod is Ready again. */
  podFailed(pod: PodRecord, problem: PodProblem, knownFailure?: string): void {
    const { kind, detail, shortage } = problem;
    for (const listener of this.#problemListeners) listener(pod, problem);
    if (!this.#workloads.get(pod.workload)?.active.has(pod)) return;
    this.#reasons.set(pod, {
      kind,
      detail,
      failure: knownFailure ?? this.#failureOfProblem(pod, kind),
      ...(shortage && { facts: { shortage } }),
    });
    this.#onChange(pod.workload);
  }

  waitsForImages(pod: PodRecord, wait: ImageWait | undefined): void {
    if (pod.services.length === 0 || this.#imageWaits.get(pod) === wait) return;
    if (wait === undefined) this.#imageWaits.delete(pod);
    else this.#imageWaits.set(pod, wait);
    this.#onChange(pod.workload);
  }

  evicting(pod: PodRecord, eviction: Eviction): void {
    if (pod.services.length > 0) this.#evictions.set(pod, eviction);
  }

  /** Records why the scheduler found no node for a pod. */
  unschedulable(pod: PodRecord, reasons: PendingReasons): void {
    if (pod.services.length === 0) return;
    this.#pending.set(pod, { detail: pendingReasonText(reasons), facts: { pending: reasons } });
    this.#onChange(pod.workload);
  }

  /** If admission rejects the pods of a scale-up, no pod changes, but the reason why the workload has none does. */
  podRefused(workload: string): void {
    if (this.#workloads.has(workload)) this.#onChange(workload);
  }

  failureBegan(failure: number, occurrence: number, targets: readonly FailureTarget[]): void {
    const { model, store } = this.#core;
    if (!hasUsers(model)) return;
    const atRisk = targetsAtRisk((model.failures[failure] as FailureModel).kind, targets);
    const nodes = new Set(atRisk.flatMap((target) => nodesOf(model.topology, target)));
    const begun = this.failures.begin(failure, occurrence, targets, nodes);
    if (!hasTrait(begun.kind, "disruptsPods")) return;
    const pods = [...nodes].flatMap((node) => [...(store.nodes[node]?.pods ?? [])].filter(isActive));
    for (const name of new Set(pods.map(({ workload }) => workload))) {
      const workload = this.#workloads.get(name);
      if (workload === undefined) continue;
      const lost = [...withoutBrokenSurge(store, workload)];
      const isNewLoss = lost.some(({ node }) => this.failures.disrupting(node) === begun);
      const services = lost.flatMap((pod) => pod.services);
      const replicas = [...lost, ...this.#otherMembers(name, services)];
      if (!isNewLoss || replicas.some(({ node }) => !nodes.has(node))) continue;
      workload.lostAll = {
        failure: begun,
        pods: lost.length,
        wanted: workload.spec?.replicas ?? lost.length,
      };
    }
  }

  failureEnded(failure: number, occurrence: number): void {
    const ended = this.failures.end(failure, occurrence);
    if (ended === undefined || !hasTrait(ended.kind, "disruptsPods")) return;
    for (const node of ended.nodes)
      for (const pod of this.#core.store.nodes[node]?.pods ?? [])
        if (!this.#isAvailable(pod)) this.#repaired.set(pod, ended);
  }

  #isAvailable(pod: PodRecord): boolean {
    return pod.ready && this.#serving.isServing(pod) && this.#core.network.nodeOnNetwork(pod.node);
  }

  /** Takes note of a condition that keeps containers from starting, or of its end. Any other may explain an outage too. */
  condition(key: string, fact: ConditionFact | undefined): void {
    const kind = fact && ((fact.cause && OBSTACLES_BY_CAUSE[fact.cause]) ?? OBSTACLES[fact.condition]);
    // A fault of the storage concerns single pods, which are asked for it.
    if (fact !== undefined && kind !== undefined && fact.cause !== "storageDown") {
      const workload = this.#workload(fact.of);
      const detail = fact.facts?.impliedPull;
      workload.obstacles.set(key, { kind, ...(detail && { detail }) });
      this.#obstacleOwners.set(key, workload);
    } else if (fact === undefined && this.#obstacleOwners.get(key)?.obstacles.delete(key) !== true) return;
    this.#onChange(kind === undefined ? undefined : fact?.of);
  }

  /** Records that the latest scale-down came from an autoscaler. Later overloads are then blamed on demand. */
  autoscaledDown(workload: string): void {
    this.#workload(workload).scaledDown = undefined;
  }

  // ── Questions ──

  /** Returns why a pod that still gets requests cannot answer them. */
  whyDead(pod: PodRecord, service?: number): Cause {
    const storage = this.#storageCause(pod);
    if (storage !== undefined) return storage;
    const object = pod.workload;
    const isNodeUp = this.#core.network.nodeOnNetwork(pod.node);
    // A pod that was evicted while its node was down never starts again, so it does not exit when the node returns.
    const repaired = pod.deletingUs >= 0 ? this.#repaired.get(pod) : undefined;
    const hasEndedWithNode = repaired !== undefined && hasTrait(repaired.kind, "stopsNodes");
    const onNode = this.#nodeFailure(pod, isNodeUp && !hasEndedWithNode ? "active" : "repaired");
    // During its notice, a spot instance still runs, and its pods end as they do in a drain.
    const isLost = onNode !== undefined && !(isNodeUp && onNode.kind === "spotInterruption");
    if (isLost) {
      // If no other pod could have answered, the dead endpoint is not what matters.
      const outage = service === undefined ? undefined : this.applicationOutage(object, service);
      return outage ?? { ...onNode, object, effect: "deadEndpoint" };
    }
    const outage = isNodeUp
      ? (this.#outageAt(pod, service) ?? this.#whyNoSuccessor(pod, service))
      : undefined;
    if (outage !== undefined) return outage;
    if (isNodeUp && pod.deletingUs >= 0) {
      if (this.#core.sim.now >= this.#core.model.warmUpUs) this.#workload(object).exitedEarly.add(pod.id);
      const { meshProxy } = pod.template.spec;
      const facts = meshProxy?.outlivesApplication === false && {
        proxyDrainSetting: meshProxy.drainSetting,
      };
      const failure = this.#reasons.get(pod)?.failure;
      return { kind: "exitedEarly", object, effect: "direct", failure, ...(facts && { facts }) };
    }
    const reason = this.#whyUnavailable(pod);
    // Without a readiness probe, a pod is Ready as soon as its containers run.
    return reason.kind === "starting"
      ? { kind: "noReadinessProbe", object, effect: "direct", failure: reason.failure }
      : { ...reason, object, effect: "deadEndpoint" };
  }

  /**
   * Returns why replicas of a workload are out of service, with one unit of weight for each replica. The
   * result is empty if all replicas are Ready.
   */
  missing(object: string, effect: "noReadyPod" | "overload"): Blame {
    const { spec, unreplaced, scaledDown } = this.#workload(object);
    const active = withoutBrokenSurge(this.#core.store, this.#workload(object));
    const blame = new Blame();
    const add = (reason: PodLossCause, pods: number): void => blame.add({ ...reason, object, effect }, pods);
    let available = 0;
    for (const pod of active) {
      if (this.#isAvailable(pod)) available++;
      else add(this.#whyUnavailable(pod), 1);
    }
    const wanted = spec?.replicas ?? active.size + unreplaced.length;
    const absent = Math.max(0, wanted - active.size);
    for (const { pod, reason } of unreplaced.slice(Math.max(0, unreplaced.length - absent)))
      add(this.#storageCause(pod) ?? reason, 1);
    // A scale-down explains only the absence of the pods that it removed and that are now wanted again.
    const isScaledUpAgain = scaledDown !== undefined && wanted > scaledDown.to;
    if (blame.total === 0) add(isScaledUpAgain ? scaledDown.reason : { kind: "notCreated" }, absent);
    // The surge pods of a rollout are not missing, although they are not Ready.
    const result = new Blame();
    result.addAll(blame, Math.min(blame.total, wanted - available));
    if (scaledDown !== undefined && (effect === "overload" || wanted === 0)) {
      result.add({ ...scaledDown.reason, object, effect }, scaledDown.from - wanted);
    } else if (spec?.replicas === 0) result.add({ kind: "noReplicas", object, effect }, 1);
    return result;
  }

  /** Returns how many of the workload's pods were blamed for exiting too early. */
  earlyExits(workload: string): number {
    return this.#workload(workload).exitedEarly.size;
  }

  /** Returns why the workload's application serves the Service from none of its running pods, if that is so. */
  applicationOutage(workload: string, service: number): Cause | undefined {
    if (this.#serving.applicationOutage === undefined) return undefined;
    const isRunning = ({ node }: PodRecord): boolean => node >= 0 && this.#core.network.nodeOnNetwork(node);
    const survivors = [...this.#workload(workload).active].filter(isRunning);
    const pods = survivors.length > 0 ? survivors : this.#otherMembers(workload, [service]).filter(isRunning);
    if (pods.some((pod) => this.#serving.isServing(pod, service))) return undefined;
    return pods.map((pod) => this.#outageAt(pod, service)).find((cause) => cause !== undefined);
  }

  /**
   * Returns the pods of the same application in its other workloads, if they are behind one of the `services` too. Some operators
   * give each member a StatefulSet of its own, whose pod is then not the only replica.
   */
  #otherMembers(workload: string, services: readonly number[]): PodRecord[] {
    const { members = [] } =
      this.#core.model.applications?.find(({ members }) =>
        members.some((member) => member.workload === workload),
      ) ?? {};
    return members
      .flatMap((member) => (member.workload === workload ? [] : [...this.#workload(member.workload).active]))
      .filter((pod) => pod.services.some((service) => services.includes(service)));
  }

  /** The clients of an application keep trying a removed member until another one takes over. */
  #whyNoSuccessor({ removed, workload: object }: PodRecord, service: number | undefined): Cause | undefined {
    if (!removed || service === undefined || this.#serving.applicationOutage === undefined) return undefined;
    const { spec, scaledDown } = this.#workload(object);
    if (spec?.replicas === 0 && scaledDown !== undefined)
      return { ...scaledDown.reason, object, effect: "noReadyPod" };
    return this.applicationOutage(object, service);
  }

  #outageAt(pod: PodRecord, service: number | undefined): Cause | undefined {
    const outage = this.#serving.applicationOutage?.(pod, service);
    if (outage === undefined) return undefined;
    const reason = this.#reasons.get(pod);
    if (reason?.kind === "orderedStart") return { ...reason, object: pod.workload, effect: "direct" };
    return (
      this.#storageCause(pod) ?? {
        kind: outage.condition,
        object: outage.of,
        effect: "direct",
        detail: CAUSES[outage.cause],
        facts: { outage: outage.cause },
      }
    );
  }

  #storageCause(pod: PodRecord): Cause | undefined {
    const fault = this.#serving.storageFault?.(pod);
    return fault && storageCause(pod.workload, fault);
  }

  #whyUnavailable(pod: PodRecord): PodLossCause {
    const storage = this.#storageCause(pod);
    if (storage !== undefined) return storage;
    const known = this.#reasons.get(pod);
    if (pod.node < 0) {
      const pending = this.#pending.get(pod);
      if (pending === undefined) return known ?? { kind: "starting" };
      // A preempted pod is expected to find no node, and so is one that Karpenter removed before it had a new node.
      if (known?.kind === "preempted" || known?.kind === "nodeExpired" || known?.kind === "nodeDrifted")
        return { ...known, note: `their replacements were Pending (${pending.detail})` };
      return { kind: "unschedulable", ...pending, failure: known?.failure };
    }
    const [obstacle] = this.#workload(pod.workload).obstacles.values();
    const isNodeUp = this.#core.network.nodeOnNetwork(pod.node);
    const fault = this.#core.store.faults.of(pod);
    if (fault !== undefined) return { kind: "brokenPod", detail: faultText(fault.reason) };
    if (isNodeUp && obstacle !== undefined && !this.#serving.isServing(pod)) return obstacle;
    const onNode = this.#nodeFailure(pod, "repaired");
    const imageWait = this.#imageWaits.get(pod);
    // After an eviction or a rollout, the old pod could have served until the pull ended, so that reason stays.
    const wasLostWithNode = known === undefined || NODE_LOSSES.includes(known.kind);
    if (isNodeUp && imageWait !== undefined && wasLostWithNode)
      return { kind: imageWait, failure: (known ?? onNode)?.failure };
    if (isNodeUp) return known ?? onNode ?? { kind: "starting" };
    return onNode ?? known ?? { kind: "nodeFailure", detail: this.#nodeText(pod) };
  }

  /** Returns the failure that took the pod's node down. With `repaired`, it may be one that the pod has not returned from. */
  #nodeFailure(pod: PodRecord, search: "active" | "repaired"): PodLossCause | undefined {
    const { node, workload } = pod;
    const failure =
      this.failures.disrupting(node) ?? (search === "active" ? undefined : this.#repaired.get(pod));
    if (failure === undefined) return undefined;
    const named = failure.cluster !== undefined && { placeCluster: failure.cluster };
    const where = { detail: failure.place, failure: failure.name, ...(named && { facts: named }) };
    if (failure.kind === "spotInterruption") return { kind: "spotInterruption", ...where };
    const { lostAll } = this.#workload(workload);
    if (lostAll?.failure !== failure) return { kind: "nodeFailure", ...where };
    const detail = `${allReplicasText(lostAll.pods, lostAll.wanted)} ${failure.place}`;
    const replicas = Math.max(lostAll.pods, lostAll.wanted);
    const facts = {
      ...named,
      replicas,
      ...(lostAll.pods === 1 && replicas > 1 && { hadOnePod: true as const }),
    };
    return { kind: "allReplicasLost", detail, failure: failure.name, facts };
  }

  #nodeText({ node }: PodRecord): string {
    return `on node ${this.#core.model.topology.nodes[node]?.name}`;
  }

  #failureOfProblem(pod: PodRecord, kind: CauseKindName): string | undefined {
    const isTarget = (one: FailureTarget): boolean =>
      one.kind === "podsOf" && [pod.workload, podKey(pod)].includes(one.workload);
    if (kind === "crash") return this.failures.active(({ targets }) => targets.some(isTarget))?.name;
    if (kind === "orderedStart") return this.#reasons.get(pod)?.failure;
    // A failure is to blame for a broken version only if it took a healthy pod, which this one replaces.
    return kind === "brokenVersion" && this.#replacesHealthy.has(pod)
      ? this.#reasons.get(pod)?.failure
      : undefined;
  }

  // ── Changes to the store ──

  #apply(change: ApiChange): void {
    const { store } = this.#core;
    if (change.type === "replicaSet") this.#rescaled(store.replicaSet(change.replicaSet).workload);
    else if (change.type === "workload" && change.kind === "Deployment")
      this.#rescaled(store.deployment(change.id).workload);
    else if (change.type === "workload" && change.kind === "StatefulSet")
      this.#rescaled(store.statefulSet(change.id).workload);
    else if ("pod" in change && change.pod.services.length > 0) {
      const { pod } = change;
      const workload = this.#workload(pod.workload);
      if (change.type === "podAdded") this.#created(pod, workload);
      else if (pod.removed || !isActive(pod)) this.#ended(pod, workload);
      else this.#statusChanged(pod);
      this.#onChange(pod.workload);
    }
  }

  #rescaled(name: string): void {
    const workload = this.#workload(name);
    const [from, to] = [workload.replicas, workload.spec?.replicas ?? 0];
    workload.replicas = to;
    // A rollout can give up its surge before a lost pod is replaced.
    const vacancies = to + surgeOf(this.#core.store, workload.spec) - workload.active.size;
    workload.unreplaced.splice(0, workload.unreplaced.length - vacancies);
    if (to >= from) return;
    const detail = `from ${from} to ${to} ${to === 1 ? "replica" : "replicas"} at ${durationText(this.#core.sim.now)}`;
    workload.scaledDown = { from, to, reason: { kind: "scaledDown", detail } };
    workload.unreplaced.length = 0;
  }

  #created(pod: PodRecord, workload: Workload): void {
    const { active, unreplaced, scaledDown } = workload;
    const lost = unreplaced.shift();
    if (lost?.wasHealthy === true) this.#replacesHealthy.add(pod);
    const reason = lost?.reason ?? scaledDown?.reason;
    if (reason !== undefined) this.#reasons.set(pod, reason);
    active.add(pod);
    if (active.size >= (scaledDown?.from ?? 0)) workload.scaledDown = undefined;
  }

  #statusChanged(pod: PodRecord): void {
    if (pod.ready === this.#ready.has(pod)) return;
    if (pod.ready) {
      this.#ready.add(pod);
      const known = this.#reasons.get(pod);
      if (this.#serving.isServing(pod)) this.#returned(pod);
      // Without a readiness probe, a pod is Ready before it answers, or even if it never gets that far.
      else if (known?.kind !== "slowStartKilled" && known?.kind !== "brokenVersion")
        this.#reasons.set(pod, { kind: "starting", failure: known?.failure });
      return;
    }
    this.#ready.delete(pod);
    const reason = this.#nodeProblem(pod) ?? this.#reasons.get(pod) ?? this.#nodeFailure(pod, "repaired");
    if (reason !== undefined) this.#reasons.set(pod, reason);
  }

  /** Returns the problem that the pod's node has now, if any. */
  #nodeProblem(pod: PodRecord): PodLossCause | undefined {
    if (pod.node < 0) return undefined;
    const isNotReady = this.#core.store.node(pod.node).ready !== "True";
    const onNode = this.#nodeFailure(pod, isNotReady ? "repaired" : "active");
    if (onNode !== undefined || !isNotReady) return onNode;
    if (!this.#core.network.isNodePowered(pod.node))
      return { kind: "nodeFailure", detail: this.#nodeText(pod) };
    const failure = this.failures.active(
      ({ nodes, kind }) => nodes.has(pod.node) && hasTrait(kind, "marksNotReady"),
    );
    return { kind: "nodeNotReady", failure: failure?.name };
  }

  #ended(pod: PodRecord, workload: Workload): void {
    const { spec, active, unreplaced } = workload;
    if (!active.delete(pod)) return;
    const reason = this.#whyEnded(pod, active.size >= (spec?.replicas ?? Number.POSITIVE_INFINITY));
    this.#ready.delete(pod);
    this.#reasons.set(pod, reason);
    const lost = {
      pod,
      reason,
      wasHealthy: pod.readyUs >= 0 && this.#core.store.defectOf(pod) === undefined,
    };
    const surge = reason.kind === "rollout" ? 0 : surgeOf(this.#core.store, spec);
    if (spec !== undefined ? active.size < spec.replicas + surge : pod.owner.kind === "DaemonSet")
      unreplaced.push(lost);
    else if (spec === undefined) unreplaced.splice(0, unreplaced.length, lost);
    // A replacement that was created before this pod ended, such as a surge pod, takes over its reason.
    else if (reason.kind === "rollout") this.#passOn(reason, active);
  }

  #passOn(reason: PodLossCause, pods: Iterable<PodRecord>): void {
    for (const pod of pods) {
      if (pod.readyUs >= 0 || this.#reasons.has(pod)) continue;
      this.#reasons.set(pod, reason);
      return;
    }
  }

  #whyEnded(pod: PodRecord, isSurplus: boolean): PodLossCause {
    const { store } = this.#core;
    if (pod.disruptionReason === "PreemptionByScheduler")
      return { kind: "preempted", facts: this.#reportedEviction(pod) };
    const eviction = this.#evictions.get(pod);
    if (eviction?.by === "expiry" || eviction?.by === "drift") {
      const budgets = store.budgetCounts.of(pod).map(({ record }) => budgetLimitOf(record));
      const replicas = this.#workload(pod.workload).spec?.replicas;
      const kind = eviction.by === "expiry" ? "nodeExpired" : "nodeDrifted";
      return { kind, facts: { replicas, eviction: { ...eviction, budgets } } };
    }
    const problem = this.#nodeProblem(pod);
    const isCutOff =
      problem?.kind === "nodeNotReady" &&
      pod.disruptionReason === "DeletionByTaintManager" &&
      this.failures.active(({ kind }) => hasTrait(kind, "partitionsNetwork")) !== undefined;
    if (isCutOff) return { ...problem, facts: { evictedUs: this.#core.sim.now } };
    if (problem !== undefined) return problem;
    if (pod.disruptionReason === "EvictionByEvictionAPI" && pod.node >= 0) return this.#whyEvicted(pod);
    const known = this.#reasons.get(pod);
    if (known !== undefined && known.kind !== "starting") return known;
    if (isOutdated(store, pod)) return { kind: "rollout" };
    return (
      (isSurplus ? this.#workload(pod.workload).scaledDown?.reason : undefined) ?? { kind: "podDeleted" }
    );
  }

  #whyEvicted(pod: PodRecord): PodLossCause {
    const { store, model } = this.#core;
    const { taints, unschedulable } = store.node(pod.node);
    const [remover] = taints.flatMap(({ key }) => NODE_REMOVERS.get(key) ?? []);
    const records = store.budgetCounts.of(pod).map(({ record }) => record);
    const budgets = records.map(budgetLimitOf);
    const replicas = this.#workload(pod.workload).spec?.replicas;
    if (remover === "karpenter")
      return {
        kind: "consolidation",
        detail: "Karpenter",
        facts: { replicas, eviction: { by: remover, budgets } },
      };
    if (remover === "clusterAutoscaler") {
      const autoscaler = model.autoscaling?.nodes?.autoscaler;
      const threshold =
        (autoscaler?.by === "cluster-autoscaler" && autoscaler.scaleDown?.utilizationThreshold) || 0;
      const facts = { replicas, eviction: { by: remover, budgets, threshold } };
      return { kind: "consolidation", detail: "the Cluster Autoscaler", facts };
    }
    if (!unschedulable) return { kind: "descheduled", facts: this.#reportedEviction(pod) };
    const note =
      budgets.length === 0
        ? "no PodDisruptionBudget covers these pods"
        : `PodDisruptionBudget ${records.map(({ namespace, name }) => `${namespace}/${name}`).join(", ")} allowed the evictions`;
    const failure = this.failures.active(
      ({ nodes, kind }) => nodes.has(pod.node) && hasTrait(kind, "isMaintenance"),
    )?.name;
    return { kind: "drain", note, failure, facts: { replicas, eviction: { by: "drain", budgets } } };
  }

  #reportedEviction(pod: PodRecord): CauseFacts | undefined {
    const eviction = this.#evictions.get(pod);
    return eviction && { eviction };
  }

  #workload(name: string): Workload {
    return this.#workloads.getOrInsertComputed(name, () => newWorkload(undefined));
  }
}

/** The users of one of several clusters are in the model of all. */
function hasUsers({ traffic, cluster }: ClusterCore["model"]): boolean {
  return traffic.length > 0 || cluster !== undefined;
}

function newWorkload(spec: Workload["spec"]): Workload {
  return {
    spec,
    replicas: spec?.replicas ?? 0,
    active: new Set(),
    unreplaced: [],
    scaledDown: undefined,
    exitedEarly: new Set(),
    obstacles: new Map(),
    lostAll: undefined,
  };
}

/** A workload can have fewer pods than replicas, for example while a Terminating pod holds its name. */
function allReplicasText(pods: number, wanted: number): string {
  const replica = pods < wanted ? "remaining replica" : "replica";
  if (pods === 1) return `its only ${replica}`;
  return pods === 2 ? `both ${replica}s` : `all ${pods} ${replica}s`;
}
