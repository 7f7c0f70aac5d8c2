/**
 * Rehearses the ordinary operations of a cluster while no time passes: each autoscaler at its maximum, the drain of each node,
 * and each rollout. Only the scheduler, the quotas and the disruption budgets take part. An operation that finishes here needs
 * no simulation. One that does not may still finish, for example after a node autoscaler has added a node.
 */

import { range } from "d3-array";
import { present } from "../../base/assert.ts";
import type { Operation } from "../../base/operations.ts";
import { sortTexts } from "../../base/units/lists.ts";
import { rollingLimits } from "../../cluster/controllers/deployment-sizes.ts";
import { RandomStreams } from "../../engine/random.ts";
import type { KubernetesObject } from "../../kube/api/objects.ts";
import type { Pod } from "../../kube/api/pods.ts";
import { Quotas } from "../../kube/rules/quotas.ts";
import { controllerKeyOf, keyOf } from "../../kube/rules/snapshot/controllers.ts";
import { isScalable, scaleTargetOf, subjectOf } from "../../kube/rules/workload-kinds.ts";
import { LABEL_POOL, LABEL_ZONE } from "../../topology/topology.ts";
import type { Budgets } from "../budgets.ts";
import { type ClusterOptions, type PlacementCluster, podKey } from "../cluster.ts";
import { budgetsWhileRunning, drainOf } from "../pools/drains.ts";
import { schedulePending } from "../schedule.ts";
import { Rehearsal } from "./rehearsal.ts";
import { deletionOrder } from "./rollouts.ts";
import { asSimulated } from "./samples.ts";
import { renamed } from "./scale-downs.ts";
import type { MovableWorkload, StartedCluster } from "./started-cluster.ts";

/** It does not depend on the scenario, so that the scenario's seed decides only where the pods start. */
const SEED = "operations";

export interface RehearsedOperation extends Omit<Operation, "cluster"> {
  /** The autoscaler's maximum, if the operation scales to it. */
  readonly maximum?: number;
  /** The value of `reached` with which it has finished. */
  readonly goal: number;
  /** For running and scaling, the pods that found a node. Otherwise it is 1 if the operation finished, and 0 if it did not. */
  readonly reached: number;
  /** For a drain: the nodes on which pods of the workload stayed. */
  readonly nodes?: readonly string[];
}

/** A workload with the pods that it has in one copy of the cluster. */
interface PlacedWorkload {
  readonly started: StartedCluster;
  readonly cluster: PlacementCluster;
  readonly workload: MovableWorkload;
  readonly pods: readonly Pod[];
}

export function rehearsedOperations(started: StartedCluster, options: ClusterOptions): RehearsedOperation[] {
  const { cluster } = asSimulated(Rehearsal.of(started, options));
  const drained = new RehearsedDrains(cluster, started);
  const changing = started.workloads.flatMap((workload) => {
    const placed = {
      started,
      cluster,
      workload,
      pods: workload.replicas.map(({ revisions }) => revisions[0]),
    };
    return [drainOperation(placed, drained), rolloutOperation(placed), ...operationsAtMaximum(placed)];
  });
  return [...runningOperations(started), ...changing];
}

/** A workload can have no pod at all, if the others have used up its quota. */
function runningOperations({ model, workloads }: StartedCluster): RehearsedOperation[] {
  const started = new Map(workloads.map(({ name, replicas }) => [name, replicas]));
  return model.objects.filter(isScalable).flatMap((workload) => {
    if (controllerKeyOf(workload.metadata) !== undefined) return [];
    const of = subjectOf(workload);
    const reached = (started.get(of) ?? []).filter(({ node }) => node !== undefined).length;
    return { kind: "running", of, goal: workload.replicas, reached };
  });
}

function operationsAtMaximum(placed: PlacedWorkload): RehearsedOperation[] {
  const { started, workload, pods } = placed;
  // An autoscaler whose load the scenario does not state can reach its maximum too.
  const autoscalers = started.objects.filter((object) => object.kind === "HorizontalPodAutoscaler");
  const maximum = autoscalers.find((autoscaler) => scaleTargetOf(autoscaler) === workload.name)?.spec
    .maxReplicas;
  if (maximum === undefined) return [];
  const cluster = copyOf(placed.cluster);
  const template = present(pods[0], "a started workload has a pod");
  const added = range(admittedPods(placed, maximum - pods.length)).map((index) => renamed(template, index));
  for (const pod of added) cluster.addPod(pod);
  schedulePending(cluster);
  const scaled = { ...placed, cluster, pods: [...pods, ...added] };
  const reached = runningOf(scaled.pods, cluster).length;
  const scaling = { kind: "scaling", of: workload.name, maximum, goal: maximum, reached } as const;
  if (maximum <= pods.length) return [scaling];
  // The budgets take the number of pods that they expect from the workload, or from its ReplicaSet.
  const isOwner = (object: KubernetesObject): boolean =>
    subjectOf(object) === workload.name || keyOf(object) === controllerKeyOf(template.metadata);
  const objects = started.objects.map((object) =>
    isScalable(object) && isOwner(object) ? { ...object, replicas: maximum } : object,
  );
  const others = [
    drainOperation(scaled, new RehearsedDrains(cluster, { objects })),
    rolloutOperation(scaled),
  ];
  return [scaling, ...others.map((operation) => ({ ...operation, maximum, isAtMaximum: true as const }))];
}

function drainOperation(
  { cluster, workload, pods }: PlacedWorkload,
  drains: RehearsedDrains,
): RehearsedOperation {
  const byNode = Map.groupBy(runningOf(pods, cluster), (pod) => cluster.pod(podKey(pod)).node ?? "");
  const held = [...byNode].filter(([node, onNode]) => onNode.some((pod) => drains.holds(node, pod)));
  // Nodes of one pool and zone that hold as many of the pods stand for each other.
  const alike = Map.groupBy(held, ([node, onNode]) => {
    const { labels } = present(cluster.node(node), "a pod's node exists").metadata;
    return [labels[LABEL_ZONE], labels[LABEL_POOL], onNode.length].join();
  });
  const nodes = sortTexts([...alike.values()].flatMap(([first]) => first?.[0] ?? []));
  return { kind: "drain", of: workload.name, goal: 1, reached: Number(nodes.length === 0), nodes };
}

/** Drains each node once, however many workloads ask about it. */
class RehearsedDrains {
  readonly #cluster: PlacementCluster;
  readonly #objects: StartedCluster["objects"];
  readonly #budgets: Budgets;
  /** By node, the keys of the pods that stay on it. */
  readonly #held = new Map<string, ReadonlySet<string>>();

  constructor(cluster: PlacementCluster, { objects }: Pick<StartedCluster, "objects">) {
    this.#cluster = cluster;
    this.#objects = objects;
    this.#budgets = budgetsWhileRunning(cluster, objects);
  }

  holds(node: string, pod: Pod): boolean {
    const held = this.#held.getOrInsertComputed(node, () => this.#drain(node));
    return held.has(podKey(pod));
  }

  #drain(node: string): Set<string> {
    const budgets = this.#cluster.podsOn(node).map(({ object }) => this.#budgets.of(object));
    // If every budget lets all its pods on the node go at once, the drain waits for no replacement.
    const isAtOnce =
      budgets.every(({ length }) => length <= 1) &&
      [...Map.groupBy(budgets.flat(), (budget) => budget)].every(
        ([{ status }, pods]) => pods.length <= status.disruptionsAllowed,
      );
    const staying = isAtOnce ? [] : drainOf(this.#cluster, this.#objects, [node]).cluster.podsOn(node);
    return new Set(staying.map(({ key }) => key));
  }
}

function rolloutOperation(placed: PlacedWorkload): RehearsedOperation {
  const copy = { ...placed, cluster: copyOf(placed.cluster) };
  const isWhole = runningOf(placed.pods, placed.cluster).length === placed.pods.length;
  const isFinished =
    isWhole && (placed.workload.rollout === undefined ? replacesInTurn(copy) : rollsOut(copy));
  return { kind: "rollout", of: placed.workload.name, goal: 1, reached: Number(isFinished) };
}

/** A StatefulSet replaces its pods from the highest ordinal down, and waits for each. */
function replacesInTurn({ cluster, pods }: PlacedWorkload): boolean {
  return pods.toReversed().every((pod) => {
    cluster.removePod(podKey(pod));
    cluster.deleteEphemeralClaims(pod);
    cluster.addPod(pod);
    schedulePending(cluster);
    return runningOf([pod], cluster).length === 1;
  });
}

/**
 * A Deployment creates new pods within `maxSurge`, and deletes old ones within `maxUnavailable`, until it can do neither
 * (pkg/controller/deployment/rolling.go).
 */
function rollsOut(placed: PlacedWorkload): boolean {
  const { started, cluster, workload, pods } = placed;
  const deployment = started.objects.find((object) => subjectOf(object) === workload.name);
  const { surge, unavailable } =
    deployment?.kind === "Deployment" && deployment.strategy.type === "RollingUpdate"
      ? rollingLimits({ ...deployment.strategy, recreate: false, replicas: pods.length })
      : { surge: 0, unavailable: pods.length };
  const totalMax = pods.length + admittedPods(placed, surge);
  const template = present(workload.replicas[0], "a started workload has a pod").revisions[1];
  const old = deletionOrder({ cluster, random: new RandomStreams(SEED).stream("rollout") }, pods);
  const created: Pod[] = [];
  for (let changes = 1; changes > 0;) {
    const count = Math.min(totalMax - old.length, pods.length) - created.length;
    const added = range(created.length, created.length + count).map((index) => renamed(template, index));
    for (const pod of added) cluster.addPod(pod);
    created.push(...added);
    schedulePending(cluster);
    const spare = old.length + runningOf(created, cluster).length - (pods.length - unavailable);
    const deleted = old.splice(0, Math.max(0, spare));
    for (const pod of deleted) cluster.removePod(podKey(pod));
    changes = added.length + deleted.length;
  }
  return runningOf(created, cluster).length === pods.length;
}

/** Returns how many of `count` further pods of the workload its ResourceQuotas admit. */
function admittedPods({ started, cluster, pods }: PlacedWorkload, count: number): number {
  // Only a simulation knows whether a further pod gets an IP address.
  if (started.model.network.podAddresses !== undefined) return 0;
  const { spec, metadata } = present(pods[0], "a started workload has a pod");
  // The status of a snapshot's quota describes other pods.
  const quotas = started.objects.flatMap((object) => {
    if (object.kind !== "ResourceQuota" || object.metadata.namespace !== metadata.namespace) return [];
    const { used: _, ...quota } = object;
    return quota;
  });
  const existing = quotas.length === 0 ? [] : Array.from(cluster.pods, ({ object }) => object);
  return new Quotas([...quotas, ...existing]).create(spec, metadata.namespace, Math.max(0, count)).pods;
}

function runningOf(pods: readonly Pod[], cluster: PlacementCluster): Pod[] {
  return pods.filter((pod) => cluster.find(podKey(pod))?.node !== undefined);
}

/** With a seed, the copy has its own volumes. */
function copyOf(cluster: PlacementCluster): PlacementCluster {
  return cluster.copy(undefined, { seed: SEED });
}
