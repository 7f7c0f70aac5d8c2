/** Schedules all Pending pods of a static cluster one at a time, as a single scheduler would. */

import { NO_REASONS, type PendingReasons, podLevelReason } from "../base/metrics/pending-reasons.ts";
import { pendingReasonsOf } from "../policies/framework/failure.ts";
import type { SchedulingFramework } from "../policies/framework/framework.ts";
import { isGangMember } from "../policies/framework/gangs.ts";
import type { QueuedPod } from "../policies/framework/plugin.ts";
import type { PodInfo } from "../policies/framework/pod-info.ts";
import { createdUsOf, keyOfInfo, type PlacedPod, type PlacementCluster } from "./cluster.ts";
import { recreated } from "./displacement.ts";

interface PendingOutcome {
  readonly kind: "pending";
  readonly message: string;
  readonly reasons: PendingReasons;
}

export type Outcome =
  | { readonly kind: "placed"; readonly node: string; readonly evicted: readonly string[] }
  | PendingOutcome
  | { readonly kind: "gated"; readonly message: string }
  | { readonly kind: "otherScheduler"; readonly message: string };

export interface Placement {
  /** `namespace/name` */
  readonly pod: string;
  readonly priority: number;
  readonly outcome: Outcome;
}

export interface ScheduleResult {
  /** In the order in which the pods were first taken from the queue. */
  readonly placements: readonly Placement[];
  /**
   * The former node of each preempted pod, by `namespace/name`. Pods that have a controller were queued
   * again.
   */
  readonly evicted: ReadonlyMap<string, string>;
  /** The preempted pods that have no controller to replace them. */
  readonly lost: ReadonlyMap<string, string>;
}

/** The maximum number of consecutive preemptions for one pod. One is almost always enough. */
const PREEMPTIONS_MAX = 5;

/**
 * Binds pods in the given cluster, and removes preemption victims immediately. Unschedulable pods are retried
 * as long as other pods were placed in the meantime, because they may depend on those pods. The order of `pending`
 * decides between pods that the queue ranks alike.
 */
export function schedulePending(cluster: PlacementCluster, pending = pendingPods(cluster)): ScheduleResult {
  return new Scheduling(cluster).run(pending);
}

class Scheduling {
  readonly #cluster: PlacementCluster;
  readonly #outcomes = new Map<string, Placement>();
  readonly #evicted = new Map<string, string>();
  readonly #lost = new Map<string, string>();
  /**
   * The last scheduling failure of each pod shape (a group of pods with the same scheduling requirements),
   * with the scheduler cache's version at that time.
   */
  readonly #failures = new Map<number, { readonly version: number; readonly outcome: PendingOutcome }>();
  /** The scheduler cache's version after each gang's last cycle, so that its other members do not repeat it. */
  readonly #failedGangs = new Map<string, number>();
  /** The preemption victims that their controllers have recreated. */
  #recreated: string[] = [];
  /** The pods that have reserved a node and wait at Permit for the rest of their PodGroup. */
  readonly #waitingAtPermit = new Set<string>();

  constructor(cluster: PlacementCluster) {
    this.#cluster = cluster;
  }

  run(pending: readonly PlacedPod[]): ScheduleResult {
    let waiting = pending.map(({ key }) => key);
    this.#cluster.resubmit(waiting.map((key) => this.#cluster.pod(key)));
    for (const key of waiting) {
      const { info } = this.#cluster.pod(key);
      this.#cluster.framework(info)?.preEnqueue(info);
    }
    for (let done = false; !done;) {
      waiting = this.#placeAll(waiting);
      const incomplete = this.#rejectIncompleteGroups();
      done = incomplete.size === 0;
      waiting = waiting.filter((key) => !incomplete.has(this.#groupOf(key)));
    }
    return { placements: [...this.#outcomes.values()], evicted: this.#evicted, lost: this.#lost };
  }

  /**
   * Tries to schedule the pods repeatedly until no more progress is made. Returns the pods that stay Pending.
   */
  #placeAll(pods: readonly string[]): string[] {
    let waiting = [...pods];
    for (let progress = true; progress && waiting.length > 0;) {
      // A pod that names its node does not wait in the scheduler's queue.
      const isQueued = (key: string): boolean => this.#cluster.pod(key).object.requestedNode === undefined;
      const [direct, queued] = [waiting.filter((key) => !isQueued(key)), waiting.filter(isQueued)];
      const left = [...direct.filter((key) => !this.#attempt(key)), ...this.#pass(queued)];
      progress = left.length < waiting.length;
      waiting = [...left, ...this.#recreated];
      progress ||= this.#recreated.length > 0;
      this.#recreated = [];
    }
    return waiting;
  }

  /**
   * Makes one scheduling attempt for each pod, in queue order. Returns the pods that were unschedulable and
   * may be retried.
   */
  #pass(keys: readonly string[]): string[] {
    const rules = keys.map((key) => this.#cluster.framework(this.#cluster.pod(key).info)).find(Boolean)
      ?.queuePolicy?.rules;
    if (rules === undefined) return this.#queue(keys).filter((key) => !this.#attempt(key));
    const { jobs, cache } = this.#cluster;
    const untried = new Set(keys);
    const left: string[] = [];
    // Each start can change the order.
    for (jobs.sort(rules); ; jobs.sort(rules)) {
      const job = jobs.waiting.find(({ pods }) => pods.some((pod) => untried.has(keyOfInfo(pod))));
      if (job === undefined) return [...left, ...[...untried].filter((key) => !this.#attempt(key))];
      const message = rules.hold?.(cache, job);
      for (const pod of [...job.pods]) {
        const key = keyOfInfo(pod);
        if (!untried.delete(key)) continue;
        if (message !== undefined)
          this.#end(key, pod, { kind: "pending", message, reasons: podLevelReason("other", message) });
        if (message !== undefined || !this.#attempt(key)) left.push(key);
      }
    }
  }

  /** Unbinds the pods of incomplete PodGroups, and returns those groups. */
  #rejectIncompleteGroups(): ReadonlySet<string> {
    const groups = new Set<string>();
    for (const key of this.#waitingAtPermit) {
      groups.add(this.#groupOf(key));
      this.#cluster.unbind(key);
      const message = "others of its group found no node";
      this.#end(key, this.#cluster.pod(key).info, {
        kind: "pending",
        message,
        reasons: podLevelReason("podGroup", message),
      });
    }
    this.#waitingAtPermit.clear();
    return groups;
  }

  #groupOf(key: string): string {
    return this.#cluster.pod(key).info.shape.podGroup?.key ?? "";
  }

  /** Sorts the pods with the profile's QueueSort plugin. */
  #queue(keys: readonly string[]): string[] {
    const queued = keys.map((key, sequence) => ({ key, entry: queuedPod(this.#cluster.pod(key), sequence) }));
    const framework = queued.map(({ entry }) => this.#cluster.framework(entry.pod)).find(Boolean);
    if (framework === undefined) return [...keys];
    return queued.sort((a, b) => framework.compareQueued(a.entry, b.entry)).map(({ key }) => key);
  }

  /**
   * Returns true if the pod needs no further attempt, because it is placed, gated or belongs to another
   * scheduler.
   */
  #attempt(key: string): boolean {
    const { info } = this.#cluster.pod(key);
    const framework = this.#cluster.framework(info);
    if (framework === undefined) {
      const message = `no profile for the scheduler ${info.shape.schedulerName}`;
      return this.#end(key, info, { kind: "otherScheduler", message });
    }
    const gate = framework.preEnqueue(info);
    if (gate !== undefined) return this.#end(key, info, { kind: "gated", message: gate.reasons.join(", ") });
    if (isGangMember(info) && info.shape.nodeName === undefined) return this.#attemptGang(key, framework);
    const outcome = this.#cachedFailure(info) ?? this.#place(key, info);
    if (outcome === undefined) return true;
    this.#failures.set(info.shape.id, { version: this.#cluster.cache.version, outcome });
    this.#end(key, info, outcome);
    return false;
  }

  /** Schedules the pod together with the other Pending members of its gang. Returns true if the pod is placed. */
  #attemptGang(key: string, framework: SchedulingFramework): boolean {
    const cluster = this.#cluster;
    const { info, node } = cluster.pod(key);
    if (node !== undefined || this.#failedGangs.get(this.#groupOf(key)) === cluster.cache.version)
      return node !== undefined;
    const evicted = new Map<PodInfo, string[]>();
    for (
      let cycles = 0, isPreempting = true;
      isPreempting && cycles <= PREEMPTIONS_MAX && cluster.pod(key).node === undefined;
      cycles++
    ) {
      isPreempting = false;
      for (const [member, decision] of cluster.gangs.schedule(info, framework)) {
        const memberKey = keyOfInfo(member);
        if (decision.kind === "scheduled") {
          const { name } = cluster.cache.node(decision.node);
          cluster.bind(memberKey, name);
          this.#end(memberKey, member, { kind: "placed", node: name, evicted: evicted.get(member) ?? [] });
          continue;
        }
        const { message, preemption } = decision;
        this.#end(memberKey, member, { kind: "pending", message, reasons: pendingReasonsOf(decision) });
        if (preemption?.kind !== "nominated") cluster.denominate(member);
        else {
          isPreempting = true;
          evicted.set(member, this.#preempt(member, preemption));
        }
      }
    }
    this.#failedGangs.set(this.#groupOf(key), cluster.cache.version);
    return cluster.pod(key).node !== undefined;
  }

  /** Evicts the victims, nominates their node for the pod, and returns their names. */
  #preempt(
    info: PodInfo,
    { node, victims }: { readonly node: number; readonly victims: readonly PodInfo[] },
  ): string[] {
    for (const victim of victims) this.#evict(victim, this.#cluster.cache.node(node).name);
    this.#cluster.nominate(info, node);
    return victims.map(keyOfInfo);
  }

  /**
   * Returns the last failure of a pod with the same scheduling requirements, if the cluster has not changed
   * since then. A pod with volumes or a nominated node never uses this cache.
   */
  #cachedFailure({ shape, nominatedNode }: PodInfo): PendingOutcome | undefined {
    const failure = shape.volumes.length > 0 ? undefined : this.#failures.get(shape.id);
    return nominatedNode < 0 && failure?.version === this.#cluster.cache.version
      ? failure.outcome
      : undefined;
  }

  /** Binds the pod, preempting others if that helps. Returns an outcome only if the pod stays Pending. */
  #place(key: string, info: PodInfo): PendingOutcome | undefined {
    const cluster = this.#cluster;
    const evicted: string[] = [];
    let outcome: PendingOutcome = { kind: "pending", message: "", reasons: NO_REASONS };
    for (let preemptions = 0; preemptions <= PREEMPTIONS_MAX; preemptions++) {
      const decision = cluster.framework(info)?.schedule(info);
      if (decision === undefined) break;
      if (decision.kind === "scheduled") {
        const node = cluster.cache.node(decision.node).name;
        cluster.bind(key, node);
        this.#permit(key, info);
        this.#end(key, info, { kind: "placed", node, evicted });
        return undefined;
      }
      outcome = { kind: "pending", message: decision.message, reasons: pendingReasonsOf(decision) };
      const { preemption } = decision;
      if (preemption?.kind !== "nominated") break;
      evicted.push(...this.#preempt(info, preemption));
    }
    cluster.denominate(info);
    return outcome;
  }

  #permit(key: string, info: PodInfo): void {
    const permit = this.#cluster.framework(info)?.permits.ask(info);
    if (permit?.kind === "wait") this.#waitingAtPermit.add(key);
    else for (const other of permit?.others ?? []) this.#waitingAtPermit.delete(keyOfInfo(other));
  }

  /**
   * Removes the victim immediately. If it has a controller, its replacement is queued after all waiting pods.
   */
  #evict(victim: PodInfo, node: string): void {
    const key = keyOfInfo(victim);
    this.#cluster.disrupt(victim);
    this.#waitingAtPermit.delete(key);
    const { object } = this.#cluster.removePod(key);
    this.#cluster.deleteEphemeralClaims(object);
    this.#evicted.set(key, node);
    const replacement = recreated(object);
    if (replacement === undefined) {
      this.#lost.set(key, node);
      this.#outcomes.delete(key);
    } else {
      this.#cluster.addPod(replacement);
      this.#recreated.push(key);
    }
  }

  #end(key: string, { shape }: PodInfo, outcome: Outcome): true {
    this.#outcomes.set(key, { pod: key, priority: shape.priority, outcome });
    return true;
  }
}

function queuedPod({ object, info }: PlacedPod, sequence: number): QueuedPod {
  return { pod: info, timestampUs: createdUsOf(object), sequence };
}

/** Returns the Pending pods that are not terminating, in the cluster's order. */
export function pendingPods(cluster: PlacementCluster): PlacedPod[] {
  return [...cluster.pods].filter(({ node, info }) => node === undefined && !info.terminating);
}
