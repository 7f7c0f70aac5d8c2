/** Lets the scenario's descheduler correct a placement, as it would in the time between two events. */

import type { BoundPod, ClusterView } from "../../cluster/isolation/rules/descheduler/cluster-view.ts";
import { deschedule } from "../../cluster/isolation/rules/descheduler/deschedule.ts";
import { controllerKeyOf, controllerOf } from "../../kube/rules/snapshot/controllers.ts";
import { Budgets } from "../budgets.ts";
import type { PlacedPod } from "../cluster.ts";
import type { Rehearsal } from "./rehearsal.ts";

/** A descheduler that disagrees with the scheduler never comes to rest. */
const ROUNDS_MAX = 10;

export function settleDescheduler(rehearsal: Rehearsal): void {
  const { cluster, started } = rehearsal;
  const { descheduler } = started.model;
  if (descheduler === undefined) return;
  for (let round = 0; round < ROUNDS_MAX; round++) {
    const replicas = new Map(
      Array.from(cluster.pods, ({ key, info }) => [info.id, started.replicas.get(key)]),
    );
    const evictions = deschedule(viewOf(rehearsal), descheduler);
    const evicted = [];
    for (let next = evictions.next(false); next.done !== true;) {
      const replica = replicas.get(next.value.pod);
      if (replica?.isEvictable) evicted.push(replica);
      next = evictions.next(replica?.isEvictable === true);
    }
    if (evicted.length === 0) return;
    for (const replica of evicted) rehearsal.failOver([replica]);
    rehearsal.replace([...new Set(evicted)]);
  }
}

function viewOf({ cluster, started: { objects } }: Rehearsal): ClusterView {
  const budgets = new Budgets(objects);
  const siblings = Map.groupBy([...cluster.pods], ({ object }) => controllerKeyOf(object.metadata));
  const podView = ({ object, info }: PlacedPod, node: number): BoundPod => {
    const { metadata, spec } = object;
    const own = siblings.get(controllerKeyOf(metadata)) ?? [];
    const kind = controllerOf(metadata)?.kind;
    return {
      ...metadata,
      id: info.id,
      spec,
      node,
      owner: kind === undefined ? undefined : { kind, id: own[0]?.info.id ?? -1, podCount: own.length },
      isTerminating: false,
      hasBudget: budgets.of(object).length > 0,
      ageUs: Number.POSITIVE_INFINITY,
    };
  };
  return {
    nodes: cluster.nodes
      .filter(({ ready }) => ready)
      .map(({ metadata: { name, labels }, ...node }) => {
        const id = cluster.nodeId(name);
        return { ...node, id, name, labels, pods: cluster.podsOn(name).map((pod) => podView(pod, id)) };
      }),
    namespaceLabels: new Map(
      objects.flatMap(({ kind, metadata }) =>
        kind === "Namespace" ? [[metadata.name, metadata.labels]] : [],
      ),
    ),
  };
}
