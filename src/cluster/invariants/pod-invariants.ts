/** Pod invariants: where pods may be bound, when they may be deleted, and when they may be reported Ready. */

import { assert } from "../../base/assert.ts";
import { hasTrait } from "../../base/failures/failure-kinds.ts";
import { MINUTE, type Micros, SECOND } from "../../base/units/time.ts";
import { resolveIntOrPercent } from "../../kube/api/int-or-percent.ts";
import { isTerminal } from "../../kube/api/pods.ts";
import { compileLabelSelector } from "../../kube/api/selectors.ts";
import { isTolerated, type Taint, toleratesTaint } from "../../kube/api/tolerations.ts";
import { TAINT_OUT_OF_SERVICE } from "../../kube/api/well-known.ts";
import { isActive } from "../controllers/pods.ts";
import type { PodRecord } from "../store/records.ts";
import type { ApiChange } from "../store/writes.ts";
import { AttachableVolumes } from "../volumes/attachable.ts";
import type { CheckedCluster } from "./checked-cluster.ts";
import { hasRecentlyResumedProcess } from "./control-plane-invariants.ts";

/**
 * How far a control-plane component's view of the cluster, or a request based on that view, may lag behind
 * the API. It allows for a request that waits in a client's rate limiter and is then in flight for 10 s.
 */
export const STALE_US = 30 * SECOND;
/**
 * The longest time that a kubelet may take to report a pod's status to the API. It covers the client timeout
 * or the wait for the next periodic status sync.
 */
const REPORT_US = 12 * SECOND;
/**
 * How long a Deployment may have more pods than replicas plus maxSurge while the control plane has leaders.
 * Such a surplus arises when a pod creation times out but still takes effect, and the controller repeats it.
 */
const SURPLUS_US = 2 * MINUTE;
const BACKOFF_FIRST_US = 10 * SECOND;
const BACKOFF_MAX_US = 5 * MINUTE;
/** A container that runs for this long resets its restart back-off. */
const BACKOFF_RESET_US = 10 * MINUTE;

export class PodInvariants {
  readonly #cluster: CheckedCluster;
  readonly #ids = new Set<number>();
  /** The taints of each node, with the time at which each was added. */
  readonly #taints = new Map<number, Map<string, { readonly taint: Taint; readonly sinceUs: Micros }>>();
  /** The time at which each disconnected node lost its network connection. Connected nodes have no entry. */
  readonly #offSinceUs = new Map<number, Micros>();
  /** Nodes that have been without power at some point. */
  readonly #lostPower = new Set<number>();
  /**
   * For each pod that was deleted while Ready, the time of the deletion, until which it was a valid endpoint.
   */
  readonly #eligibleUntilUs = new Map<number, Micros>();
  /**
   * The container restarts of each pod. `restarts` is the last reported restart count, and `reportedUs` is
   * the time of that report. `from` and `sinceUs` are the restart count and the time at which the current
   * crash-loop back-off began.
   */
  readonly #restarts = new Map<
    number,
    {
      readonly restarts: number;
      readonly reportedUs: Micros;
      readonly from: number;
      readonly sinceUs: Micros;
    }
  >();
  readonly #jobs = new Map<
    number,
    { readonly succeeded: number; readonly failed: number; requeues: number }
  >();
  /**
   * The time since which each node has had a NoExecute taint, from which `tolerationSeconds` counts, and the time at
   * which it lost the last one.
   */
  readonly #noExecute = new Map<number, { readonly sinceUs: Micros; readonly removedUs?: Micros }>();
  /** Deployments with more active pods than replicas plus maxSurge, and the time at which that began. */
  readonly #surplus = new Map<number, Micros>();

  readonly #volumes: AttachableVolumes;

  /**
   * The duration of the scenario's longest network partition. An API write can be this late, because a
   * proposal that an etcd member forwards to its leader across a partition arrives only when the partition
   * heals.
   */
  readonly #longestPartitionUs: Micros;

  constructor(cluster: CheckedCluster) {
    this.#cluster = cluster;
    const partitions = cluster.model.failures.filter(({ kind }) => hasTrait(kind, "partitionsNetwork"));
    this.#longestPartitionUs = Math.max(
      0,
      ...partitions.map(({ repairUs }) =>
        repairUs?.kind === "constant" ? repairUs.value : Number.POSITIVE_INFINITY,
      ),
    );
    this.#volumes = new AttachableVolumes(cluster.model.objects);
    for (const { id } of cluster.store.pods) this.#ids.add(id);
    for (const { id, taints } of cluster.store.nodes)
      this.#recordTaints(id, taints, Number.NEGATIVE_INFINITY);
  }

  onChange(change: ApiChange): void {
    const { store } = this.#cluster;
    // An etcd restore brings back the objects of its backup, whatever has become of their nodes and containers.
    if (store.isRestoring && change.type !== "podAdded" && change.type !== "nodeTaints") {
      this.#jobs.clear();
      return;
    }
    switch (change.type) {
      case "podAdded":
        assert(!this.#ids.has(change.pod.id), `${change.pod.name}: a pod id must be used only once`);
        this.#ids.add(change.pod.id);
        this.#checkDeployment(change.pod);
        break;
      case "podBound":
        this.#checkBinding(change.pod);
        break;
      case "podStatus":
        this.#checkStatus(change.pod);
        break;
      case "podDeleting":
        this.#checkDeletion(change.pod);
        break;
      case "podRemoved":
        if (change.pod.deletingUs < 0) this.#checkDeletion(change.pod);
        this.#checkRemoval(change.pod);
        break;
      case "nodeTaints":
        this.#recordTaints(change.node, store.node(change.node).taints, this.#cluster.now());
        break;
      case "endpoints":
        this.#checkEndpoints(change.service, change.pods);
        break;
      default:
        break;
    }
  }

  /**
   * Checks that no Deployment exceeds replicas plus maxSurge for too long, and records which nodes are off
   * the network. Called after every event.
   */
  check(): void {
    const { parts, now, model } = this.#cluster;
    for (const [id, sinceUs] of this.#surplus) {
      if (this.#surplusOf(id) <= 0 || this.#cluster.elections.some((one) => one.leaders().length === 0))
        this.#surplus.delete(id);
      else
        assert(
          now() - sinceUs <= SURPLUS_US,
          `${this.#cluster.store.deployment(id).workload} keeps more pods than replicas plus maxSurge`,
        );
    }
    if (parts === undefined) return;
    for (const { id } of model.topology.nodes) {
      if (parts.network.nodeOnNetwork(id)) this.#offSinceUs.delete(id);
      else {
        if (!this.#offSinceUs.has(id)) this.#offSinceUs.set(id, now());
        if (!parts.network.isNodePowered(id)) this.#lostPower.add(id);
      }
    }
  }

  #recordTaints(node: number, taints: readonly Taint[], now: Micros): void {
    this.#recordNoExecute(
      node,
      taints.some(({ effect }) => effect === "NoExecute"),
      now,
    );
    const before = this.#taints.get(node);
    this.#taints.set(
      node,
      new Map(
        taints.map((taint) => {
          const key = `${taint.key}:${taint.effect}`;
          return [key, before?.get(key) ?? { taint, sinceUs: now }];
        }),
      ),
    );
  }

  /** The taint eviction controller reads a node's latest state, so it misses a removal that ends while its view lags. */
  #recordNoExecute(node: number, isTainted: boolean, now: Micros): void {
    const before = this.#noExecute.get(node);
    if (isTainted) {
      const mayContinue = before !== undefined && now - (before.removedUs ?? now) <= STALE_US;
      this.#noExecute.set(node, { sinceUs: mayContinue ? before.sinceUs : now });
    } else if (before !== undefined) {
      this.#noExecute.set(node, { sinceUs: before.sinceUs, removedUs: before.removedUs ?? now });
    }
  }

  #checkBinding(pod: PodRecord): void {
    const { store, model, now } = this.#cluster;
    const { tolerations, containers } = pod.template.spec;
    const node = model.topology.nodes[pod.node]?.name;
    for (const { taint, sinceUs } of this.#taints.get(pod.node)?.values() ?? []) {
      if (taint.effect === "PreferNoSchedule" || isTolerated(tolerations, taint)) continue;
      assert(
        now() - sinceUs <= STALE_US,
        `${pod.name} is bound to ${node}, whose taint ${taint.key} it does not tolerate`,
      );
    }
    const ports = containers.flatMap((container) => container.ports.filter(({ hostPort }) => hostPort > 0));
    if (ports.length === 0) return;
    for (const other of store.node(pod.node).pods) {
      if (other === pod || isTerminal(other) || now() - other.boundUs <= STALE_US) continue;
      const taken = other.template.spec.containers.flatMap((container) => container.ports);
      const clash = ports.find((one) =>
        taken.some(({ hostPort, protocol }) => hostPort === one.hostPort && protocol === one.protocol),
      );
      assert(
        clash === undefined,
        `${pod.name} and ${other.name} both use host port ${clash?.hostPort} on ${node}`,
      );
    }
  }

  #checkDeployment({ owner }: PodRecord): void {
    const { store, now } = this.#cluster;
    if (owner.kind !== "ReplicaSet") return;
    const { deployment } = store.replicaSet(owner.id);
    if (deployment >= 0 && this.#surplusOf(deployment) > 0 && !this.#surplus.has(deployment))
      this.#surplus.set(deployment, now());
  }

  /** Returns the number of the Deployment's active pods above replicas plus maxSurge. */
  #surplusOf(id: number): number {
    const { store } = this.#cluster;
    const { replicaSets, recreate, replicas, maxSurge } = store.deployment(id);
    let active = 0;
    for (const replicaSet of replicaSets)
      for (const pod of store.replicaSet(replicaSet).pods) if (isActive(pod)) active++;
    return active - replicas - (recreate ? 0 : resolveIntOrPercent(maxSurge, replicas, "up"));
  }

  #checkStatus(pod: PodRecord): void {
    const now = this.#cluster.now();
    const before = this.#restarts.get(pod.id);
    assert(pod.restarts >= (before?.restarts ?? 0), `${pod.name}: the restart count must not decrease`);
    if (pod.restarts > (before?.restarts ?? 0)) {
      // The crash-loop back-off resets after a container has run for 10 minutes. If that much time may have
      // passed since the previous restart, the earlier restarts are not counted.
      const isNew = before !== undefined && now - before.reportedUs >= BACKOFF_RESET_US - REPORT_US;
      const { from, sinceUs } = isNew
        ? { from: before.restarts, sinceUs: before.reportedUs }
        : (before ?? { from: 0, sinceUs: pod.boundUs });
      // A kubelet forgets its crash-loop back-off when the node loses power, so no minimum applies on such a
      // node.
      const minimumUs = this.#lostPower.has(pod.node) ? 0 : minimumBackoffUs(pod.restarts - from);
      assert(
        before === undefined || now - sinceUs >= minimumUs - REPORT_US,
        `${pod.name}: restart ${pod.restarts} comes before its back-off has ended`,
      );
      this.#restarts.set(pod.id, { restarts: pod.restarts, reportedUs: now, from, sinceUs });
    }
    const offSinceUs = this.#offSinceUs.get(pod.node);
    if (pod.ready && pod.readyChangedUs === now) {
      const wasConnected = offSinceUs === undefined || now - offSinceUs <= REPORT_US;
      assert(wasConnected, `${pod.name} is reported Ready by a node that is off the network`);
      this.#checkExclusive(pod);
    }
    if (pod.owner.kind === "Job") this.#checkJob(pod.owner.id);
  }

  /**
   * Checks that only one pod runs per StatefulSet ordinal and per block volume, except after a forced
   * deletion or detach.
   */
  #checkExclusive(pod: PodRecord): void {
    const { parts, store } = this.#cluster;
    const claims = this.#volumes.of(pod);
    if (parts === undefined || (pod.owner.kind !== "StatefulSet" && claims.length === 0)) return;
    for (const other of store.pods) {
      if (other === pod || other.node < 0 || other.node === pod.node || !parts.kubelets.isServing(other))
        continue;
      // An overlap is legitimate if the other pod's node is not Ready, because its volumes may then be
      // force-detached, or if an operator has force-deleted the other pod.
      if (store.node(other.node).ready !== "True" || (other.removed && other.gracePeriodUs === 0)) continue;
      const isDuplicate =
        pod.owner.kind === "StatefulSet" &&
        other.owner.kind === "StatefulSet" &&
        other.owner.id === pod.owner.id &&
        other.ordinal === pod.ordinal;
      assert(!isDuplicate, `${pod.name} runs twice`);
      const shared = this.#volumes.of(other).find((claim) => claims.includes(claim));
      assert(shared === undefined, `the volume of ${shared} is attached to two nodes`);
    }
  }

  #checkJob(id: number): void {
    const { succeeded, failed, requeues, manifest, workload } = this.#cluster.store.job(id);
    const before = this.#jobs.get(id) ?? { succeeded: 0, failed: 0, requeues: 0 };
    const grows = succeeded >= before.succeeded && failed >= before.failed;
    const hasRestarted = manifest.requeue === true && requeues > before.requeues;
    assert(grows || hasRestarted, `${workload}: a Job's counts must not decrease`);
    this.#jobs.set(id, { succeeded, failed, requeues });
  }

  #checkDeletion(pod: PodRecord): void {
    if (pod.disruptionReason === "DeletionByTaintManager") this.#checkTaintEviction(pod);
    if (pod.disruptionReason === "EvictionByEvictionAPI" && pod.ready) this.#checkBudgets(pod);
    if (pod.ready) this.#eligibleUntilUs.set(pod.id, this.#cluster.now());
  }

  /** Checks that the pod was not evicted before the shortest of its matching tolerations expired. */
  #checkTaintEviction(pod: PodRecord): void {
    const now = this.#cluster.now();
    const taints = [...(this.#taints.get(pod.node)?.values() ?? [])].filter(
      ({ taint }) => taint.effect === "NoExecute",
    );
    const sinceUs = this.#noExecute.get(pod.node)?.sinceUs ?? now;
    const dueUs = taints.map(({ taint }) => {
      const used = pod.template.spec.tolerations.filter((toleration) => toleratesTaint(toleration, taint));
      const seconds = used.map(({ tolerationSeconds }) => tolerationSeconds ?? Number.POSITIVE_INFINITY);
      return sinceUs + (used.length === 0 ? 0 : Math.min(...seconds)) * SECOND;
    });
    // If the node has no NoExecute taint any more, the eviction was decided before the taint was removed and
    // cannot be checked. The check is also skipped after a paused process has resumed with a stale view.
    if (taints.length === 0 || hasRecentlyResumedProcess(this.#cluster)) return;
    assert(now >= Math.min(...dueUs), `${pod.name} is evicted before its toleration has expired`);
  }

  /**
   * Checks that an eviction leaves as many healthy pods as each matching PodDisruptionBudget requires. The
   * numbers are computed independently of the controller.
   */
  #checkBudgets(evicted: PodRecord): void {
    const { store } = this.#cluster;
    for (const { namespace, name, selector, minAvailable, maxUnavailable } of store.podDisruptionBudgets) {
      const matches = compileLabelSelector(selector);
      if (namespace !== evicted.namespace || !matches(evicted.template.labels)) continue;
      const sizes = [...store.deployments, ...store.statefulSets]
        .filter((owner) => owner.namespace === namespace && matches(owner.template.labels))
        .reduce((sum, { replicas }) => sum + replicas, 0);
      const floor =
        minAvailable !== undefined
          ? resolveIntOrPercent(minAvailable, sizes, "up")
          : sizes - resolveIntOrPercent(maxUnavailable ?? { absolute: 0 }, sizes, "up");
      const healthy = [...store.livePods].filter(
        (pod) => pod.namespace === namespace && matches(pod.template.labels) && pod.ready && isActive(pod),
      ).length;
      assert(
        healthy >= floor,
        `${evicted.name} is evicted although ${name} requires ${floor} healthy pods and has ${healthy}`,
      );
    }
  }

  /**
   * Checks that a running pod's object is removed only by its kubelet, by a forced deletion or by the pod
   * garbage collector.
   */
  #checkRemoval(pod: PodRecord): void {
    const { parts, store } = this.#cluster;
    if (parts === undefined || pod.node < 0 || pod.gracePeriodUs === 0) return;
    const isOut = store.node(pod.node).taints.some(({ key }) => key === TAINT_OUT_OF_SERVICE);
    const runs = parts.kubelets.isServing(pod) && parts.network.isNodePowered(pod.node);
    assert(!runs || isOut || !store.node(pod.node).exists, `${pod.name} is removed while its containers run`);
  }

  #checkEndpoints(service: number, ids: readonly number[]): void {
    const { store } = this.#cluster;
    const pods = ids.map((id) => store.pod(id));
    for (const { name, services } of pods)
      assert(services.includes(service), `endpoint ${name} must be a pod of its Service`);
    if (store.service(service).publishNotReadyAddresses) return;
    for (const { name, ready, readyUs } of pods)
      assert(ready || readyUs >= 0, `endpoint ${name} must have been Ready`);
    // If a Service has only terminating pods left, proxies route to those that are still serving. One of them can
    // stop being Ready while the write is under way, which says nothing about the others.
    const isLastResort = pods.every(({ deletingUs }) => deletingUs >= 0);
    for (const pod of pods) if (!(isLastResort && pod.ready)) this.#checkEndpoint(pod);
  }

  /**
   * Checks that a pod that is published as an endpoint is Ready, or was Ready so recently that the
   * EndpointSlice controller may not have seen the change yet.
   */
  #checkEndpoint(pod: PodRecord): void {
    if (pod.ready && isActive(pod)) return;
    const atUs = Math.max(
      this.#eligibleUntilUs.get(pod.id) ?? -1,
      pod.ready ? pod.deletingUs : pod.readyChangedUs,
    );
    assert(
      this.#cluster.now() - Math.max(atUs, pod.endedUs) <= STALE_US + this.#longestPartitionUs,
      `endpoint ${pod.name} is still listed long after it stopped being Ready`,
    );
  }
}

/**
 * Returns the minimum total crash-loop back-off between a container's first exit and its exit number `ends`.
 * There is no back-off after the first exit, then 10 s, doubling up to 5 minutes. Only the total can be
 * checked, because exits before a pod was Ready are reported late.
 */
function minimumBackoffUs(ends: number): Micros {
  let sum = 0;
  for (let nth = 2; nth < ends; nth++) sum += Math.min(BACKOFF_MAX_US, 2 ** (nth - 2) * BACKOFF_FIRST_US);
  return sum;
}
