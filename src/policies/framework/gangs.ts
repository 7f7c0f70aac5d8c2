/**
 * Schedules the Pending pods of a gang in one cycle (schedule_one_podgroup.go of Kubernetes 1.36). The members
 * are placed tentatively, one after the other and without backtracking. If too few find a node, none is bound,
 * and unlike under Coscheduling no capacity is held. With a topology constraint, this is tried in each domain.
 *
 * A failed gang is retried after a cluster event that may help it, and not every 10 seconds. In a gang that belongs
 * to a Job, pods that have succeeded count towards the minimum, as in Volcano.
 */

import { podLevelReason } from "../../base/metrics/pending-reasons.ts";
import type { SchedulerCache } from "./cache.ts";
import type { Decision, Rejection } from "./decision.ts";
import { failureText } from "./failure.ts";
import type { SchedulingFramework } from "./framework.ts";
import type { Nominator } from "./nominator.ts";
import { MAX_NODE_SCORE } from "./plugin.ts";
import type { DomainOf, PodInfo } from "./pod-info.ts";
import { CPU, MEMORY } from "./resource-ids.ts";
import { RejectionTally } from "./tally.ts";

type Failure = Extract<Decision, { kind: "unschedulable" }>;

/** The decision for each Pending member, in the order in which they were tried. */
export type GangPlan = ReadonlyMap<PodInfo, Decision>;

interface Members {
  readonly live: Map<number, PodInfo>;
  readonly succeeded: Map<number, PodInfo>;
}

/** One cycle's view of a gang. */
interface Attempt {
  readonly framework: SchedulingFramework;
  readonly pending: readonly PodInfo[];
  /** The members that count towards the minimum already. */
  readonly counted: readonly PodInfo[];
}

interface GangAttempt {
  readonly plan: Map<PodInfo, Decision>;
  /** The members that found a node, possibly by preemption. */
  readonly placed: readonly PodInfo[];
  /** The allocation of the domain with those members, from 0 to 100. */
  readonly allocation: number;
}

/** No plugin has this name, so any cluster event requeues a pod that it rejected. */
const ANY_EVENT: ReadonlySet<string> = new Set(["GangScheduling"]);

export function isGangMember({ shape }: PodInfo): boolean {
  return shape.podGroup?.gang !== undefined;
}

export class Gangs {
  readonly #cache: SchedulerCache;
  readonly #nominator: Nominator;
  readonly #nodeOf: (pod: PodInfo) => number;
  readonly #members = new Map<string, Members>();

  /** `nodeOf` returns the node on which a pod is bound or assumed, or -1. */
  constructor(cache: SchedulerCache, nominator: Nominator, nodeOf: (pod: PodInfo) => number) {
    this.#cache = cache;
    this.#nominator = nominator;
    this.#nodeOf = nodeOf;
  }

  /** Ignores a pod that belongs to no gang, as does `remove`. */
  add(pod: PodInfo): void {
    if (!isGangMember(pod)) return;
    const members = this.#membersOf(pod);
    members.live.set(pod.id, pod);
    this.#members.set(keyOf(pod), members);
  }

  /** In a gang that belongs to a Job, a member that has succeeded keeps counting, so the last pods can still run. */
  remove(pod: PodInfo, hasSucceeded = false): void {
    if (!isGangMember(pod)) return;
    const { live, succeeded } = this.#membersOf(pod);
    live.delete(pod.id);
    if (hasSucceeded && pod.shape.podGroup?.gang?.countsSucceeded === true) succeeded.set(pod.id, pod);
    if (live.size + succeeded.size === 0) this.#members.delete(keyOf(pod));
  }

  /** Returns the number of the gang's members that exist or count as succeeded. */
  memberCount(pod: PodInfo): number {
    const { live, succeeded } = this.#membersOf(pod);
    return live.size + succeeded.size;
  }

  /**
   * Runs the cycle for the gang of a Pending pod, and yields the decision for each Pending member. The caller
   * must add a scheduled pod to the cache before it asks for the next decision.
   */
  *schedule(pod: PodInfo, framework: SchedulingFramework): Iterable<readonly [PodInfo, Decision]> {
    for (const [member, decision] of this.plan(pod, framework)) {
      // The trial has been undone, so the filters and Reserve run once more on the planned node.
      const result =
        decision.kind === "scheduled" ? framework.scheduleAmong(member, [decision.node]) : decision;
      yield [member, Array.isArray(result) ? failureOf(result) : result];
    }
  }

  /** Returns what `schedule` would decide, and leaves the cache as it was. */
  plan(pod: PodInfo, framework: SchedulingFramework): GangPlan {
    const { minMember = 1, isMissing, gang } = pod.shape.podGroup ?? {};
    const { live, succeeded } = this.#membersOf(pod);
    const members = [...live.values()].filter((one) => !one.terminating || one === pod);
    const bound = members.filter((one) => this.#nodeOf(one) >= 0);
    const pending = members
      .filter((one) => this.#nodeOf(one) < 0 && one.shape.schedulingGates.length === 0)
      .sort((a, b) => b.shape.priority - a.shape.priority || a.id - b.id);
    if (isMissing === true)
      return forAll(pending, failure(`waiting for pod group "${gang?.name}", which does not exist`));
    if (members.length + succeeded.size < minMember) {
      return forAll(pending, failure("waiting for minCount pods from a gang to appear in scheduling queue"));
    }
    const attempt = { framework, pending, counted: [...bound, ...succeeded.values()] };
    if (gang?.tiers === undefined) return this.#planInCluster(attempt, gang?.isVolcano !== true);
    return this.#planInDomains(attempt, gang.tiers, bound.map(this.#nodeOf));
  }

  #planInCluster(attempt: Attempt, mayPreempt: boolean): GangPlan {
    const { plan, placed } = this.#try(attempt, undefined, mayPreempt);
    const failures = [...plan.values()].filter((decision) => decision.kind === "unschedulable");
    const isPreempting = failures.some(({ preemption }) => preemption?.kind === "nominated");
    const succeeds = isEnough(attempt, placed);
    if (succeeds && !isPreempting) return plan;
    const plugins = new Set(failures.flatMap((one) => [...one.plugins]));
    // While the victims of an earlier cycle terminate, the members keep their nominated nodes.
    const isWaiting = failures.some(({ preemption }) => preemption?.kind === "notEligible");
    const message = `pod group is unschedulable, ${
      succeeds || isWaiting
        ? "pod group is waiting for preemption to complete"
        : "waiting for minCount pods from a gang to be scheduled"
    }`;
    for (const pod of placed) {
      const decision = plan.get(pod);
      if (!succeeds)
        plan.set(pod, {
          ...failure(message, plugins),
          preemption: isWaiting ? { kind: "notEligible", message } : undefined,
        });
      else if (decision?.kind === "scheduled") {
        const preemption = { kind: "nominated", node: decision.node, victims: [], pdbViolations: 0 } as const;
        plan.set(pod, { ...failure(message, plugins), preemption });
      }
    }
    return plan;
  }

  /** Takes the best domain of the first tier in which the gang fits. Such a gang never preempts. */
  #planInDomains(attempt: Attempt, tiers: readonly DomainOf[], usedNodes: readonly number[]): GangPlan {
    const cache = this.#cache;
    const failed: GangAttempt[] = [];
    for (const domainOf of tiers) {
      const used = usedNodes
        .filter((node) => cache.nodePosition(node) >= 0)
        .map((node) => domainOf(cache.node(node)));
      const trials = [...Map.groupBy(cache.nodeOrder, (node) => domainOf(cache.node(node)))]
        .filter(([domain]) => domain !== undefined && used.every((other) => other === domain))
        .map(([, nodes]) => this.#try(attempt, nodes, false));
      const best = bestTrial(
        trials.filter(({ placed }) => isEnough(attempt, placed)),
        usedNodes.length,
      );
      if (best !== undefined) return best.plan;
      failed.push(...trials);
    }
    const failures = failed.flatMap(({ plan }) =>
      [...plan.values()].filter((one) => one.kind === "unschedulable"),
    );
    const status =
      failures[0] === undefined
        ? "no node is in a topology domain of the pod group"
        : `first placement status: ${failures[0].message}`;
    const plugins = new Set(failures.flatMap((one) => [...one.plugins]));
    return forAll(
      attempt.pending,
      failure(`0/${failed.length} placements are available, ${status}`, plugins),
    );
  }

  /** Places the Pending members in the cache, on `nodes` or anywhere, and then takes them out again. */
  #try(
    { framework, pending }: Attempt,
    nodes: readonly number[] | undefined,
    mayPreempt: boolean,
  ): GangAttempt {
    const cache = this.#cache;
    const plan = new Map<PodInfo, Decision>();
    const placed: PodInfo[] = [];
    const undo: (() => void)[] = [];
    let last: { readonly shape: number; readonly failure: Failure } | undefined;
    for (const pod of pending) {
      const { shape, nominatedNode } = pod;
      const known = last?.shape === shape.id && nominatedNode < 0 ? last.failure : undefined;
      const result =
        known ?? (nodes === undefined ? framework.schedule(pod) : framework.scheduleAmong(pod, nodes));
      const decision = Array.isArray(result) ? failureOf(result) : result;
      const preemption =
        decision.kind === "unschedulable" && decision.preemption?.kind === "nominated"
          ? decision.preemption
          : undefined;
      const node = decision.kind === "scheduled" ? decision.node : mayPreempt ? preemption?.node : undefined;
      if (node === undefined && decision.kind === "unschedulable") {
        last = {
          shape: shape.id,
          failure:
            preemption === undefined
              ? decision
              : { ...decision, message: decision.filterMessage ?? decision.message, preemption: undefined },
        };
        plan.set(pod, last.failure);
      } else if (node !== undefined) {
        undo.unshift(this.#assume(pod, node, preemption?.victims ?? []));
        plan.set(pod, decision);
        placed.push(pod);
        last = undefined;
      }
    }
    const allocation = nodes === undefined ? 0 : allocationOf(cache, nodes);
    for (const step of undo) step();
    return { plan, placed, allocation };
  }

  /** Puts the pod on the node in place of the victims, and returns the function that reverts this. */
  #assume(pod: PodInfo, node: number, victims: readonly PodInfo[]): () => void {
    const { nominatedNode } = pod;
    for (const victim of victims) this.#cache.removePod(victim, node);
    this.#nominator.denominate(pod);
    this.#cache.addPod(pod, node);
    return () => {
      this.#cache.removePod(pod, node);
      if (nominatedNode >= 0) this.#nominator.nominate(pod, nominatedNode);
      for (const victim of victims) this.#cache.addPod(victim, node);
    };
  }

  #membersOf(pod: PodInfo): Members {
    return this.#members.get(keyOf(pod)) ?? { live: new Map(), succeeded: new Map() };
  }
}

function keyOf({ shape }: PodInfo): string {
  return shape.podGroup?.key ?? "";
}

/** Whether the gang reaches its minimum, and each task of a Volcano Job its own. */
function isEnough({ pending, counted }: Attempt, placed: readonly PodInfo[]): boolean {
  const all = [...counted, ...placed];
  const taskOf = ({ shape }: PodInfo) => shape.podGroup?.gang?.task;
  const byTask = Map.groupBy(all, (pod) => taskOf(pod)?.name);
  return (
    placed.length > 0 &&
    all.length >= (placed[0]?.shape.podGroup?.minMember ?? 1) &&
    pending.every((pod) => (byTask.get(taskOf(pod)?.name)?.length ?? 0) >= (taskOf(pod)?.minCount ?? 0))
  );
}

/** Adds the scores of NodeResourcesFit and PodGroupPodsCount. Kubernetes breaks ties at random; here the first wins. */
function bestTrial(trials: readonly GangAttempt[], bound: number): GangAttempt | undefined {
  const most = trials.reduce((count, { placed }) => Math.max(count, bound + placed.length), 0);
  const score = ({ placed, allocation }: GangAttempt): number =>
    allocation + Math.floor((MAX_NODE_SCORE * (bound + placed.length)) / most);
  return trials.toSorted((a, b) => score(b) - score(a))[0];
}

/** The MostAllocated score of the nodes, taken as one. */
function allocationOf(cache: SchedulerCache, nodes: readonly number[]): number {
  const [cpu = 0, memory = 0] = [CPU, MEMORY].map((resource) => {
    const requested = nodes.reduce((sum, node) => sum + cache.requested(node, resource), 0);
    const allocatable = nodes.reduce((sum, node) => sum + cache.allocatable(node, resource), 0);
    return allocatable === 0 ? 0 : Math.floor(MAX_NODE_SCORE * Math.min(1, requested / allocatable));
  });
  return Math.floor((cpu + memory) / 2);
}

function forAll(pods: readonly PodInfo[], decision: Decision): GangPlan {
  return new Map(pods.map((pod) => [pod, decision]));
}

/** `rejections` has one entry for each node that was tried. */
function failureOf(rejections: readonly Rejection[]): Failure {
  const tally = RejectionTally.of(rejections);
  const reasons = { filters: tally.reasonCounts, preemption: [] };
  return { ...failure(failureText(rejections.length, tally), tally.plugins), reasons };
}

function failure(message: string, plugins: ReadonlySet<string> = ANY_EVENT): Failure {
  return {
    kind: "unschedulable",
    message,
    plugins: plugins.size > 0 ? plugins : ANY_EVENT,
    rejections: new Map(),
    reasons: podLevelReason("podGroup", message),
    evaluated: 0,
    preemption: undefined,
  };
}
