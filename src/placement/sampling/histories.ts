/**
 * What decides where pods run: the start of a cluster, and the events that move pods later. Kubernetes checks
 * constraints only when it schedules a pod, and never moves one back.
 */

import { present } from "../../base/assert.ts";
import { keepsQuorumWithout } from "../../cluster/network/rules/locations.ts";
import { shuffled } from "../../engine/random.ts";
import type { Pod } from "../../kube/api/pods.ts";
import { controllerOf } from "../../kube/rules/snapshot/controllers.ts";
import type { PlacementHistory } from "../../outages/placement-kinds.ts";
import { podKey } from "../cluster.ts";
import { Displacement, fateOnFailedNode } from "../displacement.ts";
import { isDaemonPod } from "../nodes.ts";
import type { Sorting } from "../orders.ts";
import { preemptibleDaemonSets, updateDaemonSets } from "./daemon-updates.ts";
import type { Rehearsal } from "./rehearsal.ts";
import { rollOut } from "./rollouts.ts";
import { scaleDown } from "./scale-downs.ts";
import { loseAndRepairSite } from "./site-loss.ts";

/** Each entry changes the rehearsal. Only `new` starts from a cluster without replicas. `index` numbers the history's samples. */
export const HISTORIES: Readonly<Record<PlacementHistory, (rehearsal: Rehearsal, index: number) => void>> = {
  new: build,
  upgrade,
  rollout: (rehearsal) => {
    for (const workload of shuffled(rehearsal.started.workloads, rehearsal.random))
      rollOut(rehearsal, workload);
  },
  scaleDown,
  daemonUpdate: updateDaemonSets,
  nodeLoss: (rehearsal) =>
    loseOneOf(
      rehearsal,
      rehearsal.cluster.nodes.map(({ metadata }) => [metadata.name]),
    ),
  centreLoss: (rehearsal) => loseOneOf(rehearsal, centresThatEvict(rehearsal)),
  siteLoss: (rehearsal, index) => {
    const { repairs = [] } = rehearsal.started;
    const repair = repairs[index % repairs.length];
    if (repair !== undefined) loseAndRepairSite(rehearsal, repair);
  },
  several: (rehearsal, index) => {
    for (const event of shuffled(YEAR_OF_EVENTS, rehearsal.random))
      if (!rehearsal.isStuck) HISTORIES[event](rehearsal, index);
  },
};

/** Whether the history can make a difference to the cluster, which has all its replicas. Any other is not sampled. */
export function canHave(history: PlacementHistory, rehearsal: Rehearsal): boolean {
  if (history === "scaleDown")
    return rehearsal.started.workloads.some(({ scaledFrom }) => scaledFrom !== undefined);
  if (history === "siteLoss") return rehearsal.started.repairs !== undefined;
  return history !== "daemonUpdate" || preemptibleDaemonSets(rehearsal).length > 0;
}

const YEAR_OF_EVENTS: readonly PlacementHistory[] = [
  "upgrade",
  "rollout",
  "nodeLoss",
  "nodeLoss",
  "centreLoss",
];

/**
 * The workloads are applied in any order. Their pods are either created one workload after the other, or all at once, in
 * which case the controllers interleave them, and the later pods of a StatefulSet come last. The pods of Jobs and
 * DaemonSets can be there before them, or race with them.
 */
function build(rehearsal: Rehearsal): void {
  const { started, random } = rehearsal;
  const overlap = [0, 1, started.workloads.length][random.below(3)] ?? 0;
  const creations = shuffled(started.workloads, random).flatMap(
    ({ replicas, isPinned, startsInTurn }, position) =>
      replicas.map((replica, ordinal) => {
        // A ReplicaSet creates its pods in batches that double in size.
        const delay = startsInTurn
          ? ordinal * started.replicas.size
          : 31 - Math.clz32(ordinal + 1) + random.uniform();
        return { replica, isPinned, time: position + overlap * delay };
      }),
  );
  // Pinned pods need their nodes' capacity before the scheduler gives it away.
  const isRace = overlap > 0 && !started.workloads.some(({ isPinned }) => isPinned);
  const late = isRace ? withdrawLatePods(rehearsal, creations.length) : [];
  let admitted = 0;
  for (const [step, { replica, isPinned }] of creations.sort((a, b) => a.time - b.time).entries()) {
    for (let next = late[admitted]; next && next.step <= step; next = late[++admitted])
      rehearsal.admit(next.pod);
    rehearsal.create(replica, undefined, isPinned ? replica.node : undefined);
    // A scheduler that keeps up takes the pods as they come, whatever their priority. Once one waits, a queue forms.
    if (isRace && rehearsal.pending.length === 1) rehearsal.schedule();
  }
  rehearsal.schedule();
  for (const { pod } of late.slice(admitted)) rehearsal.admit(pod);
  rehearsal.elect();
}

/** Builds a new cluster whose pods all wait for the scheduler, in this order. */
export function buildInOrder(rehearsal: Rehearsal, order: Sorting): void {
  for (const { replicas, isPinned } of rehearsal.started.workloads)
    for (const replica of replicas) rehearsal.create(replica, undefined, isPinned ? replica.node : undefined);
  rehearsal.schedule(order);
  rehearsal.elect();
}

/** How many replicas are created while the DaemonSets reach one more node. With 0, all other pods are there first. */
const REPLICAS_PER_NODE = [0, 0.5, 1, 2];

/**
 * Removes the pods that a new cluster does not have at once, and says at which replica each comes. A DaemonSet reaches the
 * nodes in their order, and a policy that packs pods follows it into the first zone. The pods of Jobs come last.
 */
function withdrawLatePods(rehearsal: Rehearsal, replicaCount: number): { pod: Pod; step: number }[] {
  const { cluster, random } = rehearsal;
  const pods = cluster.nodes.flatMap(({ metadata }, position) =>
    cluster.podsOn(metadata.name).flatMap(({ object: pod }) => (isLate(pod) ? { pod, position } : [])),
  );
  const pace = pods.length === 0 ? 0 : shuffled(REPLICAS_PER_NODE, random)[0];
  if (!pace) return [];
  for (const { pod } of pods) cluster.removePod(podKey(pod));
  return pods
    .map(({ pod, position }) => ({ pod, step: isDaemonPod(pod) ? position * pace : replicaCount }))
    .sort((a, b) => a.step - b.step);
}

function isLate(pod: Pod): boolean {
  return isDaemonPod(pod) || controllerOf(pod.metadata)?.kind === "Job";
}

/** Drains one node after the other. In a surge upgrade, the node stands for its own empty successor. */
function upgrade(rehearsal: Rehearsal): void {
  const { cluster, random } = rehearsal;
  const hasSurge = random.below(4) === 0;
  const orders = [cluster.nodes, cluster.nodes, cluster.nodes.toReversed(), shuffled(cluster.nodes, random)];
  for (const node of orders[random.below(orders.length)] ?? []) {
    const evicted = rehearsal.replicasOn([node.metadata.name]).filter(({ isEvictable }) => isEvictable);
    if (evicted.length === 0) continue;
    if (!hasSurge) new Displacement(cluster).drain(node, []);
    for (const replica of evicted) rehearsal.failOver([replica]);
    rehearsal.replace(shuffled(evicted, random));
    if (!hasSurge) cluster.replaceNode(node);
    rehearsal.schedule();
  }
}

/** One set of nodes is down until its pods are evicted, and then returns. A StatefulSet's pods wait for the return. */
function loseOneOf(rehearsal: Rehearsal, places: readonly (readonly string[])[]): void {
  const { cluster, random } = rehearsal;
  const [names = []] = shuffled(places, random);
  const nodes = names.map((name) => present(cluster.node(name), "a lost node exists"));
  const lost = shuffled(rehearsal.replicasOn(names), random);
  const byFate = Map.groupBy(lost, (one) => fateOnFailedNode(rehearsal.podOf(one), () => undefined));
  rehearsal.failOver(lost);
  for (const node of nodes) new Displacement(cluster).markUnreachable(node);
  rehearsal.replace(byFate.get("replaced") ?? []);
  for (const node of nodes) cluster.replaceNode(node);
  rehearsal.replace(byFate.get("statefulSet") ?? []);
}

/** Returns the nodes of each centre whose loss leaves a control plane that evicts its pods. */
function centresThatEvict({ started: { model }, cluster }: Rehearsal): string[][] {
  const nodes = model.topology.nodes.filter(({ name }) => cluster.node(name));
  const centres = [...Map.groupBy(nodes, ({ centre }) => centre)];
  return centres.flatMap(([centre, own]) =>
    centres.length > 1 && keepsQuorumWithout(model, [centre]) ? [own.map(({ name }) => name)] : [],
  );
}
