/**
 * Manual operations on the API. Each one is retried until the API responds, and then calls `done`. A drain
 * waits for its pods as `kubectl drain` does.
 */

import { present } from "../../base/assert.ts";
import { type Micros, SECOND } from "../../base/units/time.ts";
import { SlotTable } from "../../engine/slots.ts";
import { TAINT_OUT_OF_SERVICE } from "../../kube/api/well-known.ts";
import { centreWithApi } from "../api-servers/api-access.ts";
import { blockingBudgets, isDrained, podsBlockedByBudgets } from "../controllers/pod-disruption-budget.ts";
import type { ApiClient, ClusterCore, RequestOutcome } from "../core.ts";
import type { RestartedWorkload } from "../model/manual-actions.ts";
import { hasTaint } from "../nodes/node-taints.ts";
import type { ConditionFact } from "../observer.ts";
import type { PodRecord } from "../store/records.ts";
import { findRecord, type ScaleTarget, workloadRecords } from "../store/scale-targets.ts";
import type { ApiWrite, ApplyOutcome } from "../store/writes.ts";
import type { ChangeOrder } from "../workload-changes/change-order.ts";
import { ACTED, actedIf, refused, type StepDone, type StepOutcome } from "./step-outcomes.ts";

/** The assumed time after which an operator retries a request that got no response. */
const RETRY_US = SECOND;
/**
 * `kubectl drain` waits 5 s before it retries an eviction that a PodDisruptionBudget has rejected. It polls
 * every second until the pods are gone.
 */
const EVICTION_RETRY_US = 5 * SECOND;
const POLL_US = SECOND;

/** The maximum number of blocked pods that the results name for one drain. */
const MAX_NAMES = 3;

const OUT_OF_SERVICE = { key: TAINT_OUT_OF_SERVICE, value: "nodeshutdown", effect: "NoExecute" } as const;

type Done = () => void;

export class Kubectl {
  readonly #core: ClusterCore;
  readonly #client: ApiClient;
  readonly #order: ChangeOrder;
  readonly #waiting = new SlotTable<Done>();
  /** The drains under way. Several can work on one node, as separate kubectl processes do. */
  readonly #drains = new Set<{ readonly node: number; readonly done: StepDone }>();

  constructor(core: ClusterCore, order: ChangeOrder) {
    this.#core = core;
    this.#order = order;
    this.#client = core.api.client("people", () => centreWithApi(core), 0, 0);
  }

  readonly handlers = {
    "operator-wait": (_: number, slot: number) => this.#waiting.take(slot)(),
  };

  /**
   * Records in the results whether operators have lost access to the API. They can lose it while cluster
   * components keep working, because kubectl opens a new connection each time.
   */
  #reportAccess(isLost: boolean): void {
    const { observer, api, model } = this.#core;
    const served = model.topology.centres.filter(({ id }) => api.attached(id) >= 0);
    const isOpen = served.some(({ id }) => api.acceptsConnections(id));
    const fact: ConditionFact = {
      of: "people",
      condition: "noAccess",
      cause: isOpen ? this.#etcdCause() : served.length > 0 ? "expired" : "noApi",
      amount: 1,
      unit: "times",
      detail: "",
    };
    observer.condition("people/access", isLost ? fact : undefined);
  }

  #etcdCause(): ConditionFact["cause"] {
    const { etcd } = this.#core;
    if (etcd.isFull) return "noSpace";
    return etcd.voters().some((member) => etcd.isDefragmenting(member)) ? "defragmenting" : null;
  }

  /** Calls `then` after a delay. */
  wait(us: Micros, then: Done): void {
    const { sim } = this.#core;
    sim.after(us, sim.kinds["operator-wait"], 0, this.#waiting.put(then));
  }

  cordon(node: number, unschedulable: boolean, done: StepDone): void {
    if (!unschedulable) this.#cancelDrains(node);
    this.#ensure(
      { type: "nodeUnschedulable", node, unschedulable },
      () => this.#isCordoned(node, unschedulable),
      done,
    );
  }

  /** A Node that does not exist takes no pods, and registers without a cordon. */
  #isCordoned(node: number, isWanted: boolean): boolean {
    const { exists, unschedulable } = this.#core.store.node(node);
    return !exists || unschedulable === isWanted;
  }

  #cancelDrains(node: number): void {
    this.#core.observer.condition(`drain/${node}`, undefined);
    const cancelled = [...this.#drains].filter((drain) => drain.node === node);
    for (const drain of cancelled) this.#drains.delete(drain);
    for (const { done } of cancelled) done(refused("uncordoned"));
  }

  /** Runs `kubectl delete node`. A running kubelet registers the Node again only when it restarts. */
  deleteNode(node: number, done: StepDone): void {
    this.#ensure({ type: "deleteNode", node }, () => !this.#core.store.node(node).exists, done);
  }

  outOfService(node: number, marked: boolean, done: StepDone): void {
    const [add, remove] = marked ? [[OUT_OF_SERVICE], []] : [[], [OUT_OF_SERVICE]];
    const holds = (): boolean => {
      const { exists, taints } = this.#core.store.node(node);
      return !exists || hasTaint(taints, OUT_OF_SERVICE) === marked;
    };
    this.#ensure({ type: "nodeTaints", node, add, remove }, holds, done);
  }

  scale({ kind, id }: ScaleTarget, replicas: number, done: StepDone): void {
    const holds = (): boolean => {
      const record = present(workloadRecords(this.#core.store, kind)[id], "the workload exists");
      return "replicas" in record && record.replicas === replicas;
    };
    this.#ensure({ type: "scale", kind, id, replicas }, holds, done);
  }

  /**
   * Runs `kubectl rollout undo`, which fails for a paused Deployment and for one without a history
   * (polymorphichelpers/rollback.go). A retry does not roll back a second time.
   */
  undoRollout(deployment: number, done: StepDone): void {
    const { store } = this.#core;
    const { revision: from, previousRevision, paused } = store.deployment(deployment);
    if (paused) {
      done(refused("paused"));
      return;
    }
    this.#submitWithRetry({ type: "undoRollout", deployment, from }, (answer) => {
      if (answer === "notFound") done(refused("noRevision"));
      else if (answer === "ok" || store.deployment(deployment).revision === previousRevision) done(ACTED);
      // Another rollout has overtaken the request.
      else this.undoRollout(deployment, done);
    });
  }

  /** Runs `kubectl rollout restart`, which returns once the template has changed. A retry starts no second rollout. */
  restartRollout({ kind, ...metadata }: RestartedWorkload, done: StepDone): void {
    const record = findRecord(workloadRecords(this.#core.store, kind), kind, metadata);
    const { id, revision: from } = present(record, "a manual action names a workload of the model");
    this.#submitWithRetry({ type: "restartRollout", kind, id, from }, () => done(ACTED));
  }

  /**
   * Deletes a pod. With `force`, the grace period is 0, so the Pod object is removed immediately, even if its
   * node is unreachable.
   */
  deletePod(pod: PodRecord, force: boolean, done: StepDone): void {
    const gracePeriodUs = force ? 0 : pod.template.spec.terminationGracePeriodSeconds * SECOND;
    const holds = (): boolean => pod.removed || (!force && pod.deletingUs >= 0);
    this.#ensure({ type: "deletePod", pod: pod.id, gracePeriodUs }, holds, done);
  }

  /**
   * Cordons the node, evicts its pods and calls `done` when they are gone. It is refused if the node is uncordoned first.
   * Karpenter's drain waits for the pods that are `isProtected`, but does not evict them.
   *
   * Returns a function that abandons the drain without calling `done`. The results then show it as unfinished.
   */
  drain(node: number, done: StepDone, isProtected: (pod: PodRecord) => boolean = () => false): Done {
    const drain = { node, done };
    this.#drains.add(drain);
    const isCurrent = (): boolean => this.#drains.has(drain);
    this.#reportDrain(node, new Set());
    const cordoned = (cordon: StepOutcome): void => {
      const pods = [...this.#core.store.node(node).pods].filter(isDrained);
      const { observer, model } = this.#core;
      const name = `drain/${model.topology.nodes[node]?.name}`;
      const blocked = new Set<PodRecord>();
      const kept = pods.filter((pod) => isProtected(pod) && pod.deletingUs < 0);
      if (kept.length > 0) this.#reportDrain(node, blocked, kept);
      const onBlocked = (pod: PodRecord): void => {
        for (const other of blocked) if (other.removed || other.deletingUs >= 0) blocked.delete(other);
        blocked.add(pod);
        observer.actor(name, `${pod.name} kept by its budget`);
        this.#reportDrain(node, blocked, kept);
      };
      // If this node has no pods to evict, report the pods anywhere in the cluster whose PodDisruptionBudgets
      // would block a drain, because they could have been scheduled on this node.
      if (pods.length === 0) this.#reportDrain(node, new Set(podsBlockedByBudgets(this.#core.store)));
      for (const pod of pods) if (!kept.includes(pod)) this.#evict(pod, isCurrent, onBlocked);
      this.#waitUntilGone(pods, isCurrent, () => {
        this.#drains.delete(drain);
        observer.actor(name, "done");
        observer.condition(`drain/${node}`, undefined);
        done(pods.length > 0 ? ACTED : cordon);
      });
    };
    const holds = (): boolean => this.#isCordoned(node, true);
    this.#ensure({ type: "nodeUnschedulable", node, unschedulable: true }, holds, cordoned, isCurrent);
    return () => void this.#drains.delete(drain);
  }

  /**
   * Reports the state of a drain in the results. `blocked` holds the pods whose PodDisruptionBudgets block
   * the drain, or would block it if the pods were on this node.
   */
  #reportDrain(node: number, blocked: ReadonlySet<PodRecord>, kept: readonly PodRecord[] = []): void {
    const { observer, model, store } = this.#core;
    const overlapping = [...blocked]
      .map((pod) => store.budgetCounts.of(pod))
      .find(({ length }) => length > 1);
    const facts = {
      ...(blocked.size > 0 && { blockedBy: blockingBudgets(store, blocked) }),
      ...(overlapping && {
        overlappingBudgets: overlapping.map(({ record }) => `${record.namespace}/${record.name}`),
      }),
      ...(kept.length > 0 && { workloads: [...new Set(kept.map(({ workload }) => workload))] }),
    };
    const names = [...blocked].map(({ namespace, name }) => `${namespace}/${name}`);
    const fact: ConditionFact = {
      of: `node/${model.topology.nodes[node]?.name}`,
      condition: "drain",
      cause: names.length === 0 ? null : "budget",
      amount: names.length,
      unit: "pods",
      detail: names.slice(0, MAX_NAMES).join(", "),
      ...(blocked.size + kept.length > 0 && { facts }),
    };
    observer.condition(`drain/${node}`, fact);
  }

  /**
   * Retries the eviction until it succeeds or the drain is cancelled. `onBlocked` is called the first time
   * that a PodDisruptionBudget rejects it.
   */
  #evict(
    pod: PodRecord,
    isCurrent: () => boolean,
    onBlocked: (pod: PodRecord) => void,
    wasBlocked = false,
  ): void {
    if (pod.removed || pod.deletingUs >= 0 || !isCurrent()) return;
    this.#client.submit({ type: "evictPod", pod: pod.id }, (outcome) => {
      if (outcome === "ok" || outcome === "notFound") return;
      const blocked = outcome === "conflict";
      if (blocked && !wasBlocked) onBlocked(pod);
      this.wait(EVICTION_RETRY_US, () => this.#evict(pod, isCurrent, onBlocked, wasBlocked || blocked));
    });
  }

  #waitUntilGone(pods: readonly PodRecord[], isCurrent: () => boolean, done: Done): void {
    if (!isCurrent()) return;
    const remaining = pods.filter(({ removed }) => !removed);
    if (remaining.length === 0) done();
    else this.wait(POLL_US, () => this.#waitUntilGone(remaining, isCurrent, done));
  }

  /**
   * Sends a write whose goal may hold already. It is sent in any case, because only the API can tell an operator that.
   * It was not needed if the goal held at every attempt.
   */
  #ensure(operation: ApiWrite, holds: () => boolean, done: StepDone, isWanted = (): boolean => true): void {
    let isNeeded = false;
    const beforeAttempt = (): boolean => {
      isNeeded ||= !holds();
      return isWanted();
    };
    this.#submitWithRetry(operation, () => done(actedIf(isNeeded)), beforeAttempt);
  }

  /** Waits for the earlier changes to the object. Then it retries until the API responds, or `beforeAttempt` returns false. */
  #submitWithRetry(
    operation: ApiWrite,
    done: (answer: ApplyOutcome) => void,
    beforeAttempt = (): boolean => true,
  ): void {
    const attempt = (release: Done): void => {
      if (!beforeAttempt()) {
        release();
        return;
      }
      this.#client.submit(operation, (outcome: RequestOutcome, isRejectedByWebhook) => {
        const isLost = outcome === "unavailable" || outcome === "timeout";
        // The webhook reports its own condition, `writeRefused`.
        this.#reportAccess(isLost && !isRejectedByWebhook);
        if (isLost) this.wait(RETRY_US, () => attempt(release));
        else {
          release();
          done(outcome);
        }
      });
    };
    this.#order.enqueue(operation, attempt);
  }
}
