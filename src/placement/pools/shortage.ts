/**
 * Turns an order in which pods stay Pending into a placement that a simulation can repeat. A run cannot be given an order,
 * so the pods that came earlier start on the nodes that they found.
 */
import type { KubernetesObject } from "../../kube/api/objects.ts";
import { topControllers } from "../../kube/rules/snapshot/workloads.ts";
import { subjectOf } from "../../kube/rules/workload-kinds.ts";
import type { NamedLoss } from "../../outages/survivals.ts";
import { podKey } from "../cluster.ts";
import type { PodLayout } from "../sampling/placer.ts";
import type { BeforeAndAfter } from "./hard-cases.ts";

export interface PinnedShortage {
  readonly layout: PodLayout;
  readonly loss: NamedLoss | undefined;
  readonly drained: readonly string[];
}

/** The kinds for which `workload.placement` can name nodes. */
const PINNED_KINDS: readonly string[] = ["Deployment", "StatefulSet", "ReplicaSet"];

/** `objects` has the pods in the order of their ordinals. */
export function shortageOf(
  [before, after]: BeforeAndAfter,
  objects: readonly KubernetesObject[],
  drained: readonly string[],
  loss: NamedLoss | undefined,
): PinnedShortage {
  const emptied = [...(loss?.nodes ?? []), ...drained];
  const controllerAbove = topControllers(objects);
  const layout = objects.flatMap((pod) => {
    const controller = pod.kind === "Pod" && controllerAbove(pod);
    if (!controller || !PINNED_KINDS.includes(controller.kind)) return [];
    const former = before.find(podKey(pod))?.node;
    const node = after.find(podKey(pod))?.node ?? emptied.find((name) => name === former);
    return node === undefined ? [] : { pod: pod.metadata.name, workload: subjectOf(controller), node };
  });
  return { layout, loss, drained };
}
