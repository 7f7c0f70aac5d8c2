/**
 * Kueue's admission as a state machine without a clock (Kueue v0.19). The caller submits and finishes Workloads,
 * runs scheduling cycles, stops the victims that they name, and calls `tick` once a second while `needsTick`.
 */

import { present } from "../../base/assert.ts";
import type { PreemptionReason } from "../../base/metrics/queues.ts";
import { type Micros, SECOND } from "../../base/units/time.ts";
import type { ClusterQueue, KueueSettings, LocalQueue, PodSetAssignment } from "../../kube/api/kueue.ts";
import type { Labels } from "../../kube/api/metadata.ts";
import type { KubernetesObject } from "../../kube/api/objects.ts";
import { compileLabelSelector } from "../../kube/api/selectors.ts";
import { decideCycle, type Verdict } from "./cycle.ts";
import { type Amounts, type QuotaNode, QuotaTree } from "./quota-tree.ts";
import { insertSorted, removeSorted } from "./sorted-list.ts";
import type { Admission, Head, Queue, QueueState, Submission, Victim, Workload } from "./types.ts";
import { charge, compareVictims, nodeOf } from "./victims.ts";
import { WaitingList } from "./waiting-list.ts";

export interface Preemption extends Victim {
  readonly by: Workload;
}

export interface CycleResult {
  readonly admitted: readonly Workload[];
  /** The new victims. Each holds its quota until the caller calls `requeue`. */
  readonly preempted: readonly Preemption[];
}

/**
 * Cycles stop after this many that admit, preempt and park nothing. Kueue itself would go on: a waiting head
 * of a StrictFIFO queue stays active, and unfinished flavor scans can alternate for ever.
 */
const FRUITLESS_CYCLES_MAX = 16;
/** Cycles stop sooner if this many in a row do not even change a message or a flavor scan. */
const IDLE_CYCLES_MAX = 2;

const CAUSES: Readonly<Record<PreemptionReason, string>> = {
  InClusterQueue: "prioritization in the ClusterQueue",
  InCohortReclamation: "reclamation within the cohort",
  InCohortReclaimWhileBorrowing: "reclamation within the cohort while borrowing",
  InCohortFairSharing: "Fair Sharing within the cohort",
};

export class Kueue {
  readonly tree: QuotaTree;
  readonly state: QueueState;
  readonly #queues = new Map<string, Queue>();
  readonly #waiting = new Map<Queue, WaitingList>();
  readonly #localQueues = new Map<string, LocalQueue>();
  readonly #namespaceLabels = new Map<string, Labels>();
  /** The roots of the trees whose parked Workloads become active at the next tick. */
  readonly #retries = new Set<QuotaNode>();
  /** The last written status of each queue whose Cohort has a parent. */
  readonly #statuses = new Map<Queue, string>();
  #cycle = 0;

  constructor(objects: readonly KubernetesObject[], { fairSharing }: KueueSettings) {
    this.tree = new QuotaTree(objects.filter((one) => one.kind === "ClusterQueue" || one.kind === "Cohort"));
    const flavors = new Map(
      objects.filter((one) => one.kind === "ResourceFlavor").map((one) => [one.metadata.name, one]),
    );
    const queues = new Map<QuotaNode, Queue>();
    this.state = { pairs: this.tree.pairs, flavors, queues, fairSharing };
    for (const object of objects) {
      const { namespace, name, labels } = object.metadata;
      if (object.kind === "Namespace") this.#namespaceLabels.set(name, labels);
      else if (object.kind === "LocalQueue") this.#localQueues.set(`${namespace}/${name}`, object);
      else if (object.kind === "ClusterQueue") this.#addQueue(object);
    }
    for (const queue of this.#queues.values()) queues.set(queue.node, queue);
  }

  get needsTick(): boolean {
    return (
      this.#retries.size > 0 ||
      [...this.#statuses].some(([queue, status]) => this.#statusOf(queue) !== status)
    );
  }

  isParked(workload: Workload): boolean {
    return this.#listOf(workload)?.isParked(workload) === true;
  }

  /** Returns the Workload that the queue tries next. */
  headOf(queue: Queue): Workload | undefined {
    return this.#waiting.get(queue)?.head;
  }

  selects({ spec }: Queue, namespace: string): boolean {
    const labels = { ...this.#namespaceLabels.get(namespace), "kubernetes.io/metadata.name": namespace };
    return compileLabelSelector(spec.namespaceSelector)(labels);
  }

  /** Returns the ClusterQueue behind a LocalQueue. */
  queueOf(namespace: string, localQueue: string): Queue | undefined {
    return this.#queues.get(this.#localQueues.get(`${namespace}/${localQueue}`)?.clusterQueue ?? "");
  }

  submit(submission: Submission): Workload {
    const workload = workloadOf(submission, this.queueOf(submission.namespace, submission.queueName));
    this.enqueue(workload);
    return workload;
  }

  /** Adds a Workload that already holds quota. Returns undefined if its ClusterQueue does not exist. */
  adopt(
    submission: Submission,
    clusterQueue: string,
    podSets: readonly PodSetAssignment[],
    atUs: Micros,
  ): Workload | undefined {
    const queue = this.#queues.get(clusterQueue);
    if (queue === undefined) return undefined;
    const workload = workloadOf(submission, queue);
    const usage = this.#usageOf(workload, podSets);
    this.#hold(workload, { podSets, usage, borrowingLevel: 0, atSeconds: Math.floor(atUs / SECOND) });
    return workload;
  }

  /** Lets a Workload that holds no quota wait in its queue. */
  enqueue(workload: Workload): void {
    const message = this.#blockerOf(workload);
    if (message === undefined) this.#listOf(workload)?.add(workload);
    else workload.condition = { reason: "Inadmissible", message };
  }

  /** Takes a Workload out of its queue and frees its quota, because it has ended or backs off. */
  remove(workload: Workload): void {
    if (workload.admission === undefined) this.#listOf(workload)?.remove(workload);
    else this.#free(workload);
  }

  /** Frees the quota of an evicted Workload whose pods have stopped, and lets it wait again. */
  requeue(workload: Workload): void {
    this.#free(workload);
    this.enqueue(workload);
  }

  /** Marks an admitted Workload as evicted. It keeps its quota for now, and is the first choice as a victim. */
  evict(workload: Workload, message: string): void {
    const { admitted } = present(workload.queue, "an admitted Workload has a ClusterQueue");
    removeSorted(admitted, workload, compareVictims);
    workload.isEvicted = true;
    workload.condition = { reason: "Pending", message };
    insertSorted(admitted, workload, compareVictims);
  }

  /** Frees the quota of the pods that an admitted Workload no longer needs (reclaimable pods), and returns whether there were any. */
  shrink(workload: Workload, counts: readonly number[]): boolean {
    const { admission, isEvicted } = workload;
    if (admission === undefined || isEvicted) return false;
    if (admission.podSets.every(({ count }, index) => count <= (counts[index] ?? count))) return false;
    const podSets = admission.podSets.map(({ count, flavors }, index) => ({
      count: Math.min(count, counts[index] ?? count),
      flavors,
    }));
    this.#free(workload);
    this.#hold(workload, { ...admission, podSets, usage: this.#usageOf(workload, podSets) });
    return true;
  }

  /** Runs scheduling cycles until nothing changes, and yields each one that admits or preempts. */
  *cycles(nowUs: Micros): Iterable<CycleResult> {
    for (let fruitless = 0, idle = 0; fruitless < FRUITLESS_CYCLES_MAX && idle < IDLE_CYCLES_MAX;) {
      const heads: Head[] = [];
      for (const [queue, { head }] of this.#waiting)
        if (head !== undefined) heads.push({ queue, workload: head });
      if (heads.length === 0) return;
      const before = heads.map(({ workload }) => workload.condition?.message);
      const result = this.#runCycle(heads, nowUs);
      const hasDecided = result.admitted.length + result.preempted.length > 0;
      const hasProgress = hasDecided || heads.some(({ workload }) => this.isParked(workload));
      const hasChanged = heads.some(
        ({ workload }, index) => workload.scan !== undefined || workload.condition?.message !== before[index],
      );
      fruitless = hasProgress ? 0 : fruitless + 1;
      idle = hasProgress || hasChanged ? 0 : idle + 1;
      if (hasDecided) yield result;
    }
  }

  /**
   * Lets one second pass, and returns whether that made a Workload active. A retry takes a second. So does the
   * update of a queue's status, which makes Kueue reconcile the Cohorts below the root and request a retry.
   */
  tick(): boolean {
    let hasWoken = false;
    for (const [{ node }, list] of this.#waiting)
      if (this.#retries.has(node.root) && list.retry()) hasWoken = true;
    this.#retries.clear();
    for (const [queue, written] of this.#statuses) {
      const status = this.#statusOf(queue);
      if (status !== written) this.#retries.add(queue.node.root);
      this.#statuses.set(queue, status);
    }
    for (const queue of this.#queues.values()) if (this.#retries.has(queue.node.root)) queue.generation++;
    return hasWoken;
  }

  #addQueue(spec: ClusterQueue): void {
    const node = present(this.tree.queues.get(spec.metadata.name), "each ClusterQueue is in the tree");
    const hasFlavors = spec.resourceGroups.every(({ flavors }) =>
      flavors.every(({ name }) => this.state.flavors.has(name)),
    );
    const isActive = !spec.isStopped && hasFlavors && !this.tree.cyclicRoots.has(node.root);
    const queue: Queue = { spec, node, isActive, admitted: [], generation: 0 };
    this.#queues.set(node.name, queue);
    this.#waiting.set(queue, new WaitingList(({ namespace }) => this.selects(queue, namespace)));
    if (node.parent?.parent !== undefined) this.#statuses.set(queue, this.#statusOf(queue));
  }

  #runCycle(heads: readonly Head[], nowUs: Micros): CycleResult {
    this.#cycle++;
    const eligible = heads.filter(({ queue, workload }) => {
      const { scan } = workload;
      if (scan !== undefined && this.#cycle - scan.cycle > 1 && queue.generation > scan.generation)
        workload.scan = undefined;
      if (this.#listOf(workload)?.rejectIfForeign(workload) !== true) return true;
      workload.condition = {
        reason: "Pending",
        message: "workload namespace doesn't match ClusterQueue selector",
      };
      return false;
    });
    const admitted: Workload[] = [];
    const preempted: Preemption[] = [];
    for (const verdict of decideCycle(eligible, this.state)) {
      const { workload, action, assignment } = verdict;
      if (action === "admit") {
        const { podSets, usage, borrowingLevel } = assignment;
        this.#listOf(workload)?.remove(workload);
        this.#hold(workload, { podSets, usage, borrowingLevel, atSeconds: Math.floor(nowUs / SECOND) });
        admitted.push(workload);
      } else this.#keepWaiting(verdict);
      if (action === "preempt") preempted.push(...this.#preempt(verdict));
    }
    return { admitted, preempted };
  }

  #keepWaiting({ workload, queue, action, assignment, message }: Verdict): void {
    const next = action === "preempt" ? undefined : assignment.nextScan;
    workload.condition = { reason: "Pending", message };
    workload.scan = next && { next, cycle: this.#cycle, generation: queue.generation };
    const list = this.#listOf(workload);
    if (list === undefined || queue.spec.queueingStrategy === "StrictFIFO") return;
    if (action === "preempt") list.sticky = workload;
    else if (action === "wait" && next === undefined) list.park(workload);
  }

  #preempt({ workload: by, victims }: Verdict): Preemption[] {
    const pathOf = (one: Workload): string =>
      nodeOf(one).path.reduce((path, { name }) => `/${name}${path}`, "");
    const fresh = victims.filter(({ workload }) => !workload.isEvicted);
    for (const { workload, reason } of fresh) {
      this.evict(
        workload,
        `Preempted to accommodate a workload (UID: ${by.uid}, JobUID: UNKNOWN) due to ${CAUSES[reason]}; preemptor path: ${pathOf(by)}; preemptee path: ${pathOf(workload)}`,
      );
    }
    return fresh.map(({ workload, reason }) => ({ workload, reason, by }));
  }

  #hold(workload: Workload, admission: Admission): void {
    const queue = present(workload.queue, "an admitted Workload has a ClusterQueue");
    workload.admission = admission;
    workload.condition = undefined;
    workload.scan = undefined;
    charge(workload, 1);
    insertSorted(queue.admitted, workload, compareVictims);
    queue.generation++;
  }

  #free(workload: Workload): void {
    const queue = present(workload.queue, "an admitted Workload has a ClusterQueue");
    removeSorted(queue.admitted, workload, compareVictims);
    charge(workload, -1);
    workload.admission = undefined;
    workload.isEvicted = false;
    queue.generation++;
    this.#retries.add(queue.node.root);
  }

  #usageOf({ demand }: Workload, podSets: readonly PodSetAssignment[]): Amounts {
    const usage = new Map<number, number>();
    for (const [index, { count, flavors }] of podSets.entries()) {
      for (const [resource, amount] of demand.podSets[index]?.perPod ?? []) {
        const pair = this.state.pairs.idOf(flavors[resource] ?? "", resource);
        if (pair >= 0) usage.set(pair, (usage.get(pair) ?? 0) + amount * count);
      }
    }
    return usage;
  }

  #blockerOf({ namespace, queueName, queue, demand }: Workload): string | undefined {
    const local = this.#localQueues.get(`${namespace}/${queueName}`);
    if (local === undefined) return `LocalQueue ${queueName} doesn't exist`;
    if (local.isStopped) return `LocalQueue ${queueName} is inactive`;
    if (queue === undefined) return `ClusterQueue ${local.clusterQueue} doesn't exist`;
    return queue.isActive ? demand.refusal : `ClusterQueue ${local.clusterQueue} is inactive`;
  }

  #listOf({ queue }: Workload): WaitingList | undefined {
    return queue && this.#waiting.get(queue);
  }

  #statusOf(queue: Queue): string {
    const usage = queue.node.quotas.map((quota) => quota.usage);
    return [this.#waiting.get(queue)?.size, queue.admitted.length, ...usage].join();
  }
}

function workloadOf(
  { namespace, name, uid, queueName, demand, queuedUs }: Submission,
  queue: Queue | undefined,
): Workload {
  return {
    namespace,
    name,
    uid,
    queueName,
    demand,
    queuedUs,
    queue,
    admission: undefined,
    isEvicted: false,
    condition: undefined,
    scan: undefined,
  };
}
