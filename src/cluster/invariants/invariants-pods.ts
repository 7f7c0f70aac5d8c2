/** What must hold for pods after every event: where they are bound, when they may go, who may call them Ready. */

import { assert } from "../../base/assert.js";
import { hasTrait } from "../../base/failures/failure-kinds.js";
import { MINUTE, type Micros, SECOND } from "../../base/units/time.js";
import { resolveIntOrPercent } from "../../kube/api/int-or-percent.js";
import type { Taint } from "../../kube/api/objects.js";
import { isTerminal } from "../../kube/api/pods.js";
import { compileLabelSelector } from "../../kube/api/selectors.js";
import { isTolerated, toleratesTaint } from "../../kube/api/tolerations.js";
import { TAINT_OUT_OF_SERVICE } from "../../kube/api/well-known.js";
import { isActive } from "../controllers/pods.js";
import type { PodRecord } from "../store/records.js";
import type { ApiChange } from "../store/writes.js";
import { AttachableVolumes } from "../volumes/attachable.js";
import { isSomebodyWoken } from "./invariants-control.js";
import type { Watched } from "./watched.js";

/** What a part of the control plane knows, and what it has asked for, may be so old: a request lives for 10 s, and waits. */
export const STALE_US = 30 * SECOND;
/** A kubelet's words arrive within its client's time limit, or with its next comparison. */
const REPORT_US = 12 * SECOND;
/** A request that was given up and took effect all the same makes one pod too many; a controller that leads takes it back. */
const SURPLUS_US = 2 * MINUTE;
/** A taint that goes and comes back faster than its controller looks was never away. */
const SEEN_US = SECOND;
const BACKOFF_FIRST_US = 10 * SECOND;
const BACKOFF_MAX_US = 5 * MINUTE;
/** A run that makes the next wait the first one again. */
const BACKOFF_RESET_US = 10 * MINUTE;

export class PodRules {
  readonly #watched: Watched;
  readonly #ids = new Set<number>();
  /** By node: since when it has each taint. */
  readonly #taints = new Map<number, Map<string, { readonly taint: Taint; readonly sinceUs: Micros }>>();
  /** By node: since when it is off the network; absent: it is on it. */
  readonly #offSinceUs = new Map<number, Micros>();
  /** Nodes that have been without power. */
  readonly #wereDark = new Set<number>();
  /** When a pod was last an endpoint that may be listed. */
  readonly #fitUntilUs = new Map<number, Micros>();
  /** By pod: restarts as last told, and from how many and when on its back-off is counted. */
  readonly #restarts = new Map<
    number,
    { readonly restarts: number; readonly toldUs: Micros; readonly from: number; readonly sinceUs: Micros }
  >();
  readonly #jobs = new Map<number, { readonly succeeded: number; readonly failed: number }>();
  /** By node: since when it has had some NoExecute taint without a pause; what a toleration's time is counted from. */
  readonly #noExecuteUs = new Map<number, Micros>();
  /** Deployments with more active pods than size and surge, and since when. */
  readonly #surplus = new Map<number, Micros>();

  readonly #volumes: AttachableVolumes;

  /** What a member forwards to its leader over a line that is cut arrives once the line has healed, up to so much later. */
  readonly #heldUpUs: Micros;

  constructor(watched: Watched) {
    this.#watched = watched;
    const cuts = watched.model.failures.filter(({ kind }) => hasTrait(kind, "partitionsNetwork"));
    this.#heldUpUs = Math.max(
      0,
      ...cuts.map(({ repairUs }) =>
        repairUs?.kind === "constant" ? repairUs.value : Number.POSITIVE_INFINITY,
      ),
    );
    this.#volumes = new AttachableVolumes(watched.model.objects);
    for (const { id } of watched.store.pods) this.#ids.add(id);
    for (const { id, taints } of watched.store.nodes) this.#noteTaints(id, taints, Number.NEGATIVE_INFINITY);
  }

  onChange(change: ApiChange): void {
    const { store } = this.#watched;
    switch (change.type) {
      case "podAdded":
        assert(!this.#ids.has(change.pod.id), `${change.pod.name}: an identity is used once`);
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
        this.#noteTaints(change.node, store.node(change.node).taints, this.#watched.now());
        break;
      case "endpoints": {
        const pods = change.pods.map((id) => store.pod(id));
        // Where none is left that stays, proxies send to those that are told to go and still answer.
        const isLastResort = pods.every(({ ready, deletingUs }) => ready && deletingUs >= 0);
        if (!isLastResort) for (const pod of pods) this.#checkEndpoint(pod);
        break;
      }
      default:
        break;
    }
  }

  /** After every event: who has lost the network. */
  check(): void {
    const { parts, now, model } = this.#watched;
    for (const [id, sinceUs] of this.#surplus) {
      if (this.#surplusOf(id) <= 0 || this.#watched.elections.some((one) => one.leaders().length === 0))
        this.#surplus.delete(id);
      else
        assert(
          now() - sinceUs <= SURPLUS_US,
          `${this.#watched.store.deployment(id).workload} keeps more pods than its size and surge`,
        );
    }
    if (parts === undefined) return;
    for (const { id } of model.topology.nodes) {
      if (parts.network.nodeOnNetwork(id)) this.#offSinceUs.delete(id);
      else {
        if (!this.#offSinceUs.has(id)) this.#offSinceUs.set(id, now());
        if (!parts.network.nodeLit(id)) this.#wereDark.add(id);
      }
    }
  }

  #noteTaints(node: number, taints: readonly Taint[], now: Micros): void {
    if (taints.every(({ effect }) => effect !== "NoExecute")) this.#noExecuteUs.delete(node);
    else if (!this.#noExecuteUs.has(node)) this.#noExecuteUs.set(node, now);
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

  #checkBinding(pod: PodRecord): void {
    const { store, model, now } = this.#watched;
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
        `${pod.name} and ${other.name} have host port ${clash?.hostPort} of ${node}`,
      );
    }
  }

  #checkDeployment({ owner }: PodRecord): void {
    const { store, now } = this.#watched;
    if (owner.kind !== "ReplicaSet") return;
    const { deployment } = store.replicaSet(owner.id);
    if (deployment >= 0 && this.#surplusOf(deployment) > 0 && !this.#surplus.has(deployment))
      this.#surplus.set(deployment, now());
  }

  /** Active pods of a Deployment beyond its size and surge. */
  #surplusOf(id: number): number {
    const { store } = this.#watched;
    const { replicaSets, recreate, replicas, maxSurge } = store.deployment(id);
    let active = 0;
    for (const replicaSet of replicaSets)
      for (const pod of store.replicaSet(replicaSet).pods) if (isActive(pod)) active++;
    return active - replicas - (recreate ? 0 : resolveIntOrPercent(maxSurge, replicas, "up"));
  }

  #checkStatus(pod: PodRecord): void {
    const now = this.#watched.now();
    const before = this.#restarts.get(pod.id);
    assert(pod.restarts >= (before?.restarts ?? 0), `${pod.name}: restarts are not taken back`);
    if (pod.restarts > (before?.restarts ?? 0)) {
      // After a run of 10 minutes the back-off begins anew: what counts is what came since.
      const isNew = before !== undefined && now - before.toldUs >= BACKOFF_RESET_US - REPORT_US;
      const { from, sinceUs } = isNew
        ? { from: before.restarts, sinceUs: before.toldUs }
        : (before ?? { from: 0, sinceUs: pod.boundUs });
      // A kubelet that was off has forgotten its back-off.
      const least = this.#wereDark.has(pod.node) ? 0 : waitedUs(pod.restarts - from);
      assert(
        before === undefined || now - sinceUs >= least - REPORT_US,
        `${pod.name}: restart ${pod.restarts} keeps to the back-off`,
      );
      this.#restarts.set(pod.id, { restarts: pod.restarts, toldUs: now, from, sinceUs });
    }
    const offSinceUs = this.#offSinceUs.get(pod.node);
    if (pod.ready && pod.readyChangedUs === now) {
      const isNear = offSinceUs === undefined || now - offSinceUs <= REPORT_US;
      assert(isNear, `${pod.name} is called Ready by a node that reaches nobody`);
      this.#checkAlone(pod);
    }
    if (pod.owner.kind === "Job") this.#checkJob(pod.owner.id);
  }

  /** Of an ordinal, or of those with one block volume, only one runs; by force there may be another. */
  #checkAlone(pod: PodRecord): void {
    const { parts, store } = this.#watched;
    const claims = this.#volumes.of(pod);
    if (parts === undefined || (pod.owner.kind !== "StatefulSet" && claims.length === 0)) return;
    for (const other of store.pods) {
      if (other === pod || other.node < 0 || other.node === pod.node || !parts.kubelets.isServing(other))
        continue;
      // Its node is lost to the control plane, which then takes volumes, or people pods, by force.
      if (store.node(other.node).ready !== "True" || (other.removed && other.gracePeriodUs === 0)) continue;
      const isTwin =
        pod.owner.kind === "StatefulSet" &&
        other.owner.kind === "StatefulSet" &&
        other.owner.id === pod.owner.id &&
        other.ordinal === pod.ordinal;
      assert(!isTwin, `${pod.name} runs twice`);
      const shared = this.#volumes.of(other).find((claim) => claims.includes(claim));
      assert(shared === undefined, `the volume of ${shared} is attached to two nodes`);
    }
  }

  #checkJob(id: number): void {
    const { succeeded, failed, workload } = this.#watched.store.job(id);
    const before = this.#jobs.get(id) ?? { succeeded: 0, failed: 0 };
    const grows = succeeded >= before.succeeded && failed >= before.failed;
    assert(grows, `${workload}: what a Job has counted stays counted`);
    this.#jobs.set(id, { succeeded, failed });
  }

  #checkDeletion(pod: PodRecord): void {
    if (pod.disruptionReason === "DeletionByTaintManager") this.#checkTaintEviction(pod);
    if (pod.disruptionReason === "EvictionByEvictionAPI" && pod.ready) this.#checkBudgets(pod);
    if (pod.ready) this.#fitUntilUs.set(pod.id, this.#watched.now());
  }

  /** No earlier than the shortest of the tolerations in use after the taint came. */
  #checkTaintEviction(pod: PodRecord): void {
    const now = this.#watched.now();
    const taints = [...(this.#taints.get(pod.node)?.values() ?? [])].filter(
      ({ taint }) => taint.effect === "NoExecute",
    );
    const sinceUs = this.#noExecuteUs.get(pod.node) ?? now;
    const dueUs = taints.map(({ taint }) => {
      const used = pod.template.spec.tolerations.filter((toleration) => toleratesTaint(toleration, taint));
      const seconds = used.map(({ tolerationSeconds }) => tolerationSeconds ?? Number.POSITIVE_INFINITY);
      return sinceUs + (used.length === 0 ? 0 : Math.min(...seconds)) * SECOND;
    });
    // Taken off a moment ago: the decision was made before.
    if (taints.length === 0 || isSomebodyWoken(this.#watched)) return;
    assert(now >= Math.min(...dueUs) - SEEN_US, `${pod.name} is evicted before its toleration has run out`);
  }

  /** Read literally: after an eviction at least so many healthy pods are left as each budget wants. */
  #checkBudgets(evicted: PodRecord): void {
    const { store } = this.#watched;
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
      assert(healthy >= floor, `${evicted.name} is evicted though ${name} wants ${floor} and has ${healthy}`);
    }
  }

  /** An object with a node goes when its kubelet says so, when it is taken off by force, or by the garbage collector. */
  #checkRemoval(pod: PodRecord): void {
    const { parts, store } = this.#watched;
    if (parts === undefined || pod.node < 0 || pod.gracePeriodUs === 0) return;
    const isOut = store.node(pod.node).taints.some(({ key }) => key === TAINT_OUT_OF_SERVICE);
    const runs = parts.kubelets.isServing(pod) && parts.network.nodeLit(pod.node);
    assert(
      !runs || isOut || !store.node(pod.node).exists,
      `${pod.name} is taken off while its containers run`,
    );
  }

  /** Held against what the endpoint controller may have seen. */
  #checkEndpoint(pod: PodRecord): void {
    if (pod.ready && isActive(pod)) return;
    const atUs = Math.max(
      this.#fitUntilUs.get(pod.id) ?? -1,
      pod.ready ? pod.deletingUs : pod.readyChangedUs,
    );
    assert(
      this.#watched.now() - Math.max(atUs, pod.endedUs) <= STALE_US + this.#heldUpUs,
      `endpoint ${pod.name} has not been Ready for long`,
    );
  }
}

/**
 * So long containers have waited at least when they end for the nth time: nothing after the first end, then 10 s, doubling. Ends that
 * come before a pod was Ready are told late, so that only the sum can be held to.
 */
function waitedUs(ends: number): Micros {
  let sum = 0;
  for (let nth = 2; nth < ends; nth++) sum += Math.min(BACKOFF_MAX_US, 2 ** (nth - 2) * BACKOFF_FIRST_US);
  return sum;
}
