/** Loads a recording's objects into a scheduler cache, using Seatrial's manifest reader. */

import type { PodDisruptionBudget } from "../../../src/kube/api/disruptions.ts";
import type { LabelSelector } from "../../../src/kube/api/metadata.ts";
import type { Pod } from "../../../src/kube/api/pods.ts";
import { allOf, compileLabelSelector, compileMatchLabels } from "../../../src/kube/api/selectors.ts";
import type { Service } from "../../../src/kube/api/services.ts";
import { readManifests } from "../../../src/kube/read/manifests.ts";
import { formatProblem, Problems } from "../../../src/kube/read/problems.ts";
import { SchedulerCache } from "../../../src/policies/framework/cache.ts";
import { compileNode } from "../../../src/policies/framework/node.ts";
import type { LabelPredicate, PodInfo } from "../../../src/policies/framework/pod-info.ts";
import type { DisruptionBudget } from "../../../src/policies/framework/post-filter.ts";
import { ResourceTable } from "../../../src/policies/framework/resources.ts";
import { compileShape } from "../../../src/policies/framework/shape.ts";
import { KNOWN_PRODUCTS } from "../../../src/products/known-products.ts";
import { type Json, type Recording, UnreadableRecording } from "./recording.ts";

export class RecordedCluster {
  readonly resources = new ResourceTable();
  readonly cache = new SchedulerCache(this.resources);
  readonly budgets: DisruptionBudget[] = [];
  readonly pods = new Map<string, PodInfo>();
  readonly nodeOf = new Map<PodInfo, number>();
  /** The pods to be scheduled, in order of arrival. */
  readonly arrivals: PodInfo[] = [];
  readonly #services: Service[] = [];
  readonly #recording: Recording;

  constructor(recording: Recording) {
    this.#recording = recording;
    const { cluster } = recording;
    for (const object of [
      ...objects(cluster.namespaces),
      ...objects(cluster.services),
      ...objects(cluster.podDisruptionBudgets),
      ...objects(cluster.nodes),
    ]) {
      if (object.kind === "Namespace") {
        this.cache.setNamespaceLabels(object.metadata.name, object.metadata.labels);
      } else if (object.kind === "Service") this.#services.push(object);
      else if (object.kind === "PodDisruptionBudget") this.budgets.push(budgetOf(object));
      else if (object.kind === "Node") {
        const { name, labels } = object.metadata;
        const { taints, unschedulable, allocatable, images } = object;
        const facts = { name, labels, taints, unschedulable, allocatable, images };
        this.cache.addNode(compileNode(facts, this.cache.nodeIdsEnd, this.resources));
      }
    }
    for (const object of objects(cluster.pods)) {
      if (object.kind !== "Pod" || ["Succeeded", "Failed"].includes(object.status.phase)) continue;
      const node = this.cache.nodeByName(object.spec.nodeName ?? "");
      if (node >= 0) this.bind(this.#add(object), node);
    }
    for (const object of objects(recording.pods))
      if (object.kind === "Pod") this.arrivals.push(this.#add(object));
  }

  bind(pod: PodInfo, node: number): void {
    this.nodeOf.set(pod, node);
    this.cache.addPod(pod, node);
  }

  evict(pod: PodInfo): void {
    const node = this.nodeOf.get(pod);
    // If the simulator's choices have diverged, the victim may already be gone.
    if (node === undefined) return;
    this.nodeOf.delete(pod);
    this.cache.removePod(pod, node);
  }

  /** Returns the pod with this namespace/name. */
  pod(key: string): PodInfo {
    const pod = this.pods.get(key);
    if (pod === undefined)
      throw new UnreadableRecording(`steps name the pod ${key}, which is not in the file`);
    return pod;
  }

  nodeName(node: number): string {
    return this.cache.node(node).name;
  }

  #add(pod: Pod): PodInfo {
    const { namespace, name, labels, deletionTimestamp } = pod.metadata;
    const id = this.pods.size;
    const selector = this.#defaultSpreadSelector(pod);
    const input = { namespace, labels, spec: pod.spec, ...(selector && { defaultSpreadSelector: selector }) };
    const { startTime, disruptionReason } = pod.status;
    const info: PodInfo = {
      id,
      name,
      shape: compileShape(input, this.resources, id),
      startTimeUs: startTime === undefined ? Number.POSITIVE_INFINITY : Date.parse(startTime) * 1000,
      terminating: deletionTimestamp !== undefined,
      terminatingByPreemption:
        deletionTimestamp !== undefined && disruptionReason === "PreemptionByScheduler",
      nominatedNode: -1,
    };
    this.pods.set(`${namespace}/${name}`, info);
    return info;
  }

  /**
   * Returns the selector for the pod's default topology spread constraints. It combines the selectors of the
   * pod's Services and its controller, like kube-scheduler's helper.DefaultSelector.
   */
  #defaultSpreadSelector(pod: Pod): LabelPredicate | undefined {
    const { namespace, labels, ownerReferences } = pod.metadata;
    const parts: LabelPredicate[] = [];
    for (const service of this.#services) {
      if (service.metadata.namespace !== namespace || service.selector === undefined) continue;
      const matches = compileMatchLabels(service.selector);
      if (matches(labels) && Object.keys(service.selector).length > 0) parts.push(matches);
    }
    const owner = ownerReferences.find(({ controller }) => controller);
    const { replicaSets, statefulSets, replicationControllers } = this.#recording.cluster;
    const find = (list: readonly Json[]) => selectorOf(list, namespace, owner?.name);
    if (owner?.kind === "ReplicaSet") parts.push(...selectorParts(find(replicaSets)));
    if (owner?.kind === "StatefulSet") parts.push(...selectorParts(find(statefulSets)));
    if (owner?.kind === "ReplicationController") {
      const matchLabels = find(replicationControllers);
      if (matchLabels !== undefined) parts.push(...selectorParts({ matchLabels }));
    }
    return parts.length === 0 ? undefined : allOf(parts);
  }
}

/**
 * Returns the selector of the named controller. It reads the raw JSON, because the recorded object may be
 * incomplete.
 */
function selectorOf(owners: readonly Json[], namespace: string, name: string | undefined): unknown {
  const found = owners.find(({ metadata }) => {
    const { name: itsName, namespace: itsNamespace } = metadata as Json;
    return itsName === name && itsNamespace === namespace;
  });
  return (found?.spec as Json | undefined)?.selector;
}

function selectorParts(selector: unknown): LabelPredicate[] {
  if (selector === undefined) return [];
  const { matchLabels = {}, matchExpressions = [] } = selector as Partial<LabelSelector>;
  const whole = {
    matchLabels,
    matchExpressions: matchExpressions.map((e) => ({ ...e, values: e.values ?? [] })),
  };
  return [compileLabelSelector(whole)];
}

function budgetOf(budget: PodDisruptionBudget): DisruptionBudget {
  const { selector, disruptionsAllowed = 0, disruptedPods, metadata } = budget;
  const empty =
    selector === undefined ||
    (Object.keys(selector.matchLabels).length === 0 && selector.matchExpressions.length === 0);
  return {
    namespace: metadata.namespace,
    matches: empty ? () => false : compileLabelSelector(selector),
    disruptionsAllowed,
    disruptedPods: new Set(disruptedPods),
  };
}

function objects(items: readonly Json[]) {
  const problems = new Problems();
  const data = { apiVersion: "v1", kind: "List", items };
  const document = { file: "objects", data, positionOf: () => ({ line: 1, column: 1 }) };
  const read = readManifests([document], problems, { products: KNOWN_PRODUCTS, isSnapshot: true });
  // Ignore errors about host ports. The recorded pods were not validated, and some with hostNetwork have host
  // ports that the API server would reject.
  const errors = problems
    .list()
    .filter(({ severity, path }) => severity === "error" && !path.endsWith(".hostPort"));
  if (errors.length > 0) throw new UnreadableRecording(errors.slice(0, 10).map(formatProblem).join("\n"));
  return read;
}
