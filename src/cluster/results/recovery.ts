/**
 * Recovery accounting: what each failure did to each workload (failures.csv and ledgers.csv).
 *
 * The problem is attribution. Controllers react to the state of the cluster and do not know which failure
 * caused it, so no event says "this pod replaces the one lost in that outage". Failures can also overlap, and
 * their effects can begin after the repair, for example when the node monitor grace period runs out late.
 *
 * The tracker therefore keeps a record for each occurrence of a failure. When the failure begins, it notes
 * the pods on the affected nodes as lost, and the leaders in the affected centres as at risk. Every later
 * change (a node marked Unknown, a pod evicted, created, bound or Ready, an endpoint update) is offered to
 * all open occurrences, and each one takes the changes that concern its own pods (workload-loss.ts). An
 * occurrence is settled once the grace period and one more minute have passed since its repair: pods that are
 * still Ready then count as back. It is closed when it is settled and all lost pods are back or replaced.
 *
 * At the end of the run, each failure and workload gets two recovery breakdowns, because users are often
 * served again long before all pods are replaced. The `users` breakdown explains the RTO (recovery-time.ts,
 * recovery-causes.ts), and the `capacity` breakdown the time until all replicas are back. Each is a chain of
 * stages whose durations add up to the total.
 */

import type { CentreLoss, InjectedFailure, StageName } from "../../base/metrics/replication.ts";
import { shortLived } from "../../base/units/short-lived.ts";
import { type Micros, SECOND } from "../../base/units/time.ts";
import { IdSet } from "../../engine/id-set.ts";
import { isActive } from "../controllers/pods.ts";
import type { Model } from "../model/model.ts";
import type { PodRecord } from "../store/records.ts";
import type { ClusterStore } from "../store/store.ts";
import { FailedNodes } from "./failed-nodes.ts";
import { describeFailure, failureRows, type RowContext } from "./failure-rows.ts";
import { gracePeriodsOf } from "./grace-periods.ts";
import { lostCentres, lostNodes } from "./lost-centres.ts";
import { neededPods } from "./lost-clusters.ts";
import {
  createOccurrence,
  hasTaken,
  hasTraitOf,
  type Injection,
  indexByService,
  isClosed,
  type LeaderCentres,
  type Occurrence,
  repairedAfter,
  SETTLE_US,
} from "./occurrence.ts";
import { shortfallOf } from "./shortfall.ts";
import { WorkloadLoss } from "./workload-loss.ts";

/**
 * If etcd has no leader for longer than this, it counts as a control plane outage and not as a normal
 * election.
 */
const CONTROL_PLANE_OUTAGE_MIN_US = 10 * SECOND;

type ServicesOf = (pod: number) => readonly number[];

export class RecoveryTracker {
  readonly failedNodes: FailedNodes;
  readonly centreLosses: CentreLoss[] = [];
  readonly #model: Model;
  readonly #store: ClusterStore;
  readonly #longestGraceUs: Micros;
  readonly #occurrences: Occurrence[] = [];
  /** The occurrences of failures whose recovery is still being tracked. */
  #open: Occurrence[] = [];
  /**
   * The occurrences that are repaired, but so recently that new effects are still attributed to them. They
   * are in order of repair.
   */
  readonly #settling: Occurrence[] = [];
  readonly #trafficWorkloads: readonly string[];
  /** The pods whose containers have stopped and not started again, whatever their status in the API. */
  readonly #stopped = new IdSet();
  readonly #becomesEndpoint: (pod: PodRecord) => boolean;
  /** By cluster. */
  readonly #etcdLeaderlessUs = new Map<number, Micros>();

  /**
   * `trafficWorkloads` are the workloads that receive traffic. They get a row for every failure, even if they
   * lose no pod.
   */
  constructor(model: Model, store: ClusterStore, trafficWorkloads: readonly string[]) {
    this.#store = store;
    this.#longestGraceUs = Math.max(...gracePeriodsOf(model));
    this.#model = model;
    this.#trafficWorkloads = trafficWorkloads;
    this.failedNodes = new FailedNodes(
      model,
      () => this.#open,
      (now) => this.#settle(now),
    );
    // A Service that follows a role, such as the primary, leaves out pods that work as they should. One with
    // publishNotReadyAddresses lists a pod before it is Ready.
    const byRole = new Set(
      (model.applications ?? [])
        .flatMap(({ services }) => services)
        .flatMap(({ namespace, name, endpoints }) => (endpoints === "all" ? [] : `${namespace}/${name}`)),
    );
    this.#becomesEndpoint = shortLived(({ services }) =>
      services.some((id) => {
        const { namespace, name, publishNotReadyAddresses } = store.service(id);
        return !publishNotReadyAddresses && (byRole.size === 0 || !byRole.has(`${namespace}/${name}`));
      }),
    );
  }

  /** Starts tracking an occurrence of a failure, and records the pods on the affected nodes as lost. */
  begin(injected: Injection, now: Micros, livePods: Iterable<PodRecord>, leaderCentres: LeaderCentres): void {
    this.#settle(now);
    this.#open = this.#open.filter((open) => !isClosed(open));
    const record = createOccurrence(this.#model, injected, now, leaderCentres);
    const { affectedNodes, workloads, byNode, byService } = record;
    for (const name of this.#trafficWorkloads) workloads.set(name, new WorkloadLoss(this.#becomesEndpoint));
    const pods = [...livePods];
    for (const pod of pods) {
      if (pod.node < 0 || !affectedNodes.has(pod.node)) continue;
      // A pod that is already terminating or finished is not lost to this failure.
      if (!isActive(pod)) continue;
      const loss = workloads.getOrInsertComputed(pod.workload, () => new WorkloadLoss(this.#becomesEndpoint));
      loss.markLost(pod);
      if (this.#stopped.has(pod.id)) loss.containersStopped(pod.id);
      byNode.set(pod.node, (byNode.get(pod.node) ?? new Set<WorkloadLoss>()).add(loss));
      indexByService(byService, pod, loss);
    }
    this.#occurrences.push(record);
    this.#open.push(record);
    for (const pod of pods) {
      const loss = workloads.get(pod.workload);
      if (loss !== undefined && !loss.lost.has(pod.id) && this.#isHealthy(pod)) loss.podWorks(0);
    }
    this.#updateCentres(now);
    if (record.lostClusters.length > 0) this.#awaitTakeover(record, now);
  }

  /** The pods of a lost cluster need no successors once the other clusters have as many as the load needs. */
  #awaitTakeover(open: Occurrence, now: Micros): void {
    const podsOf = Map.groupBy([...this.#store.livePods].filter(isActive), ({ workload }) => workload);
    for (const [workload, loss] of open.workloads) {
      const hasReplicas = loss.owner.kind === "ReplicaSet" || loss.owner.kind === "StatefulSet";
      if (!hasReplicas || !open.lostClusters.some((cluster) => loss.clusters.has(cluster))) continue;
      loss.takeoverPods = neededPods(this.#model, workload, podsOf.get(workload) ?? []);
      this.#checkShortfall(open, loss, now);
    }
  }

  end(failure: number, occurrence: number, now: Micros): void {
    const found = this.#open.find((o) => o.failure === failure && o.occurrence === occurrence);
    if (found === undefined) return;
    found.endedUs = now;
    this.#settling.push(found);
    this.#updateCentres(now);
  }

  lostNodes(): ReturnType<typeof lostNodes> {
    return lostNodes(this.#model, this.#occurrences);
  }

  #updateCentres(now: Micros): void {
    const losses = this.centreLosses;
    const ended = losses.splice(losses.findLastIndex(({ endedUs }) => endedUs !== null) + 1);
    const active = this.#open.filter(({ endedUs }) => endedUs === null);
    losses.push(...ended.flatMap((one) => (one.atUs < now ? { ...one, endedUs: now } : [])));
    losses.push(...lostCentres(this.#model, this.#store, active, now));
  }

  /** Records that etcd has lost its leader. */
  etcdLeaderless(now: Micros, cluster = 0): void {
    if (!this.#etcdLeaderlessUs.has(cluster)) this.#etcdLeaderlessUs.set(cluster, now);
  }

  leader(stage: StageName, now: Micros, cluster = 0): void {
    this.#settle(now);
    const leaderlessUs =
      stage === "etcdLeader" ? now - (this.#etcdLeaderlessUs.get(cluster) ?? now) : Number.POSITIVE_INFINITY;
    if (stage === "etcdLeader") this.#etcdLeaderlessUs.delete(cluster);
    const isResumption = stage !== "schedulerLeader" && leaderlessUs > CONTROL_PLANE_OUTAGE_MIN_US;
    for (const open of this.#open) {
      if (isResumption && !open.otherClusters.includes(cluster)) open.resumptionsUs.push(now - open.atUs);
      if (open.lostLeaders.get(stage)?.includes(cluster)) open.leaders[stage] ??= now - open.atUs;
    }
  }

  nodeUnknown(node: number, now: Micros): void {
    this.#onNode(node, "nodeUnknown", now);
  }

  noExecute(node: number, now: Micros): void {
    this.#onNode(node, "noExecute", now);
  }

  /** Records the pods that are now in the service's EndpointSlices. `pods` is in ascending order. */
  endpoints(service: number, pods: readonly number[], servicesOf: ServicesOf, now: Micros): void {
    this.#settle(now);
    for (const open of this.#open) {
      for (const loss of open.byService.get(service) ?? []) {
        for (const pod of loss.lostEndpoints) {
          if (containsSorted(pod, pods) || !servicesOf(pod).includes(service)) continue;
          loss.endpointOut(pod, now - open.atUs);
        }
      }
    }
  }

  /**
   * Records the pods to which the proxies of some centre now send the service's requests. `pods` is in
   * ascending order.
   */
  proxies(service: number, pods: readonly number[], now: Micros): void {
    if (this.#store.service(service).publishNotReadyAddresses) return;
    // A replica that is promoted long after it became Ready was in service all along.
    const isNew = (pod: PodRecord): boolean =>
      this.#canServe(pod) && (this.#becomesEndpoint(pod) || now - pod.readyChangedUs <= SETTLE_US);
    for (const open of this.#open) {
      for (const loss of open.byService.get(service) ?? []) {
        const added = loss.podsAwaitingProxies.filter(
          (pod) => containsSorted(pod, pods) && isNew(this.#store.pod(pod)),
        );
        for (const pod of added) loss.reach(pod, "endpointsIn", now - open.atUs);
      }
    }
  }

  /** Records that a pod is Ready. If it was lost, it has come back and needs no replacement. */
  podReady(pod: PodRecord, now: Micros): void {
    this.#settle(now);
    for (const open of this.#open) {
      const loss = open.workloads.get(pod.workload);
      if (loss?.lost.has(pod.id) !== true || !this.#canServe(pod)) continue;
      loss.markReturned(pod, now - open.atUs, repairedAfter(open));
      if (loss.lost.size === 0) this.#checkShortfall(open, loss, now);
    }
  }

  /**
   * Records that an etcd restore removed a pod. The loss is attributed to the failures that are still being
   * tracked, on the assumption that they made the restore necessary.
   */
  podRemovedByRestore(pod: PodRecord, now: Micros): void {
    for (const open of this.#open) {
      const loss = open.workloads.get(pod.workload);
      if (
        loss === undefined ||
        open.affectedNodes.has(pod.node) ||
        open.otherClusters.includes(pod.cluster ?? -1)
      )
        continue;
      loss.markLost(pod);
      loss.end(pod, now - open.atUs, undefined);
      indexByService(open.byService, pod, loss);
    }
  }

  /** Records that a pod was marked for deletion or removed immediately. */
  podDeleting(pod: PodRecord, now: Micros): void {
    this.#settle(now);
    for (const open of this.#open) {
      const loss = open.workloads.get(pod.workload);
      if (loss?.lost.has(pod.id) === true) loss.reached.evicted ??= now - open.atUs;
    }
    this.podEnded(pod, now);
  }

  /** Records that a pod no longer counts as a replica, because it is deleted or in a terminal phase. */
  podEnded(pod: PodRecord, now: Micros): void {
    this.#settle(now);
    const noticedUs = pod.ready ? -1 : pod.readyChangedUs;
    for (const open of this.#open) {
      const noticedAfterUs = noticedUs < open.atUs ? undefined : noticedUs - open.atUs;
      open.workloads.get(pod.workload)?.end(pod, now - open.atUs, noticedAfterUs);
    }
  }

  podCreated(pod: PodRecord, now: Micros): void {
    this.#settle(now);
    // A bare pod has no controller, so a new one is an independent arrival and not a replacement.
    if (pod.owner.kind === "None") return;
    for (const open of this.#open) {
      const loss = open.workloads.get(pod.workload);
      if (loss === undefined) continue;
      loss.create(pod, now - open.atUs, repairedAfter(open));
      indexByService(open.byService, pod, loss);
    }
  }

  /**
   * Records that a replacement pod reached a stage. The workload's stage time is that of the last pod to
   * reach it.
   */
  podReached(pod: PodRecord, stage: "scheduled" | "started", now: Micros): void {
    if (stage === "started" && !this.#canServe(pod)) return;
    for (const open of this.#open) {
      const loss = open.workloads.get(pod.workload);
      if (stage === "scheduled" && open.affectedNodes.has(pod.node))
        loss?.boundAfterRepair(pod.id, repairedAfter(open));
      loss?.reach(pod.id, stage, now - open.atUs);
      if (loss === undefined || stage !== "started") continue;
      loss.podWorks(now - open.atUs);
      loss.shortfallFellUs = now;
      if (--loss.shortfallMin <= 0) this.#checkShortfall(open, loss, now);
    }
  }

  /** Records that a workload, or any workload if none is given, may want fewer pods than before. */
  demandChanged(now: Micros, workload?: string): void {
    this.#settle(now);
    for (const open of this.#open) {
      const losses = workload === undefined ? open.workloads.values() : [open.workloads.get(workload)];
      for (const loss of losses) if (loss !== undefined) this.#checkShortfall(open, loss, now);
    }
  }

  #checkShortfall(open: Occurrence, loss: WorkloadLoss, now: Micros): void {
    loss.shortfallFellUs = now;
    if (loss.lacksReadyPods) loss.setShortfall(this.#shortfallOf(loss), now - open.atUs);
  }

  #shortfallOf(loss: WorkloadLoss): number {
    const isHealthy = (pod: PodRecord): boolean => !loss.lost.has(pod.id) && this.#isHealthy(pod);
    return shortfallOf(this.#store, loss.owner, loss.lostNodes, isHealthy, loss.takeoverPods);
  }

  /** A pod on a failed node stays Ready in the API until the control plane notices the failure. */
  #isHealthy(pod: PodRecord): boolean {
    const hasDisrupted = (open: Occurrence): boolean =>
      open.endedUs === null && hasTraitOf(this.#model, open, "disruptsPods") && hasTaken(open, pod);
    return pod.ready && this.#canServe(pod) && isActive(pod) && !this.#open.some(hasDisrupted);
  }

  /** Without a readiness probe, a pod of a broken version is Ready, but it restores no capacity. */
  #canServe(pod: PodRecord): boolean {
    return this.#store.defectOf(pod) === undefined;
  }

  #stayedReady(open: Occurrence, loss: WorkloadLoss, pod: PodRecord): void {
    if (this.#canServe(pod) || !hasTraitOf(this.#model, open, "disruptsPods"))
      loss.markStillReady(pod, repairedAfter(open));
  }

  containersStopped(pod: PodRecord, now: Micros): void {
    this.#stopped.add(pod.id);
    this.#settle(now);
    for (const open of this.#open) open.workloads.get(pod.workload)?.containersStopped(pod.id);
  }

  /** Records that a pod's containers have started. */
  containersRun(pod: PodRecord, now: Micros): void {
    this.#stopped.delete(pod.id);
    this.#settle(now);
    for (const open of this.#open) {
      const loss = open.workloads.get(pod.workload);
      loss?.containersRun(pod.id, now - open.atUs);
      if (open.settled && pod.ready && loss?.lost.has(pod.id)) this.#stayedReady(open, loss, pod);
    }
  }

  /** Whether a rise in the success rate can be the recovery from a failure or from a step. */
  get mayRecover(): boolean {
    return this.#open.length > 0 || this.#model.actors.length > 0;
  }

  /** Returns the rows of failures.csv, and the blame for the outages. */
  rows(
    users: Omit<RowContext, "model" | "longestGraceUs" | "workloads" | "shortfallOf">,
  ): ReturnType<typeof failureRows> {
    this.#settle(this.#model.horizonUs);
    return failureRows(this.#occurrences, {
      ...users,
      model: this.#model,
      longestGraceUs: this.#longestGraceUs,
      workloads: this.#trafficWorkloads,
      shortfallOf: (loss) => this.#shortfallOf(loss),
    });
  }

  /** Returns the occurrences that affected no workload and therefore have no row. */
  failuresWithoutImpact(): InjectedFailure[] {
    return this.#occurrences
      .filter(({ workloads }) => workloads.size === 0)
      .map((one) => describeFailure(this.#model, one));
  }

  #onNode(node: number, stage: StageName, now: Micros): void {
    this.#settle(now);
    for (const open of this.#open) {
      for (const loss of open.byNode.get(node) ?? []) {
        if (loss.nodes.has(node)) loss.reached[stage] ??= now - open.atUs;
      }
    }
  }

  /**
   * Stops attributing new effects to the failures that were repaired long enough ago for all effects to have
   * shown. If a leader has not changed by then, it was not lost. If a pod is still Ready, it was never out of
   * service.
   */
  #settle(now: Micros): void {
    const nodeMonitorGracePeriodUs = this.#longestGraceUs;
    for (;;) {
      const first = this.#settling[0];
      const settledUs = (first?.endedUs ?? 0) + nodeMonitorGracePeriodUs + SETTLE_US;
      if (first === undefined || settledUs > now) return;
      this.#settling.shift();
      first.settled = true;
      first.lostLeaders.clear();
      for (const loss of first.workloads.values()) {
        if (loss.lost.size === 0) continue;
        for (const pod of [...loss.lost.values()]) {
          // This runs at the first change after `settledUs`, which may be the one that made the pod Ready again.
          if (pod.ready && pod.readyChangedUs < settledUs) this.#stayedReady(first, loss, pod);
        }
        // Earlier checks did not count the pods that have now turned out to be in service all along.
        if (loss.lost.size === 0) this.#checkShortfall(first, loss, loss.shortfallFellUs ?? settledUs);
      }
    }
  }
}

function containsSorted(id: number, ascending: readonly number[]): boolean {
  let low = 0;
  let high = ascending.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((ascending[middle] as number) < id) low = middle + 1;
    else high = middle;
  }
  return ascending[low] === id;
}
