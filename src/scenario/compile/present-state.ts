/** States what a run assumes about the pods and nodes that are broken in a snapshot. */
import { counted } from "../../base/text-table.ts";
import { listText, nameText } from "../../base/words.ts";
import type { KubernetesObject } from "../../kube/api/objects.ts";
import { faultText, TERMINATING } from "../../kube/api/pod-faults.ts";
import { controllerOf } from "../../kube/rules/snapshot/controllers.ts";
import { pressuresOf } from "../../kube/rules/snapshot/present-state.ts";
import { topControllers } from "../../kube/rules/snapshot/workloads.ts";
import { subjectOf } from "../../kube/rules/workload-kinds.ts";

/** `objects` are the result of `withPresentState`. */
export function presentStateAssumptions(objects: readonly KubernetesObject[]): string[] {
  const pressed = objects.flatMap((one) =>
    one.kind === "Node" && one.ready && pressuresOf(one).length > 0 ? one.metadata.name : [],
  );
  const nodes =
    pressed.length === 0 ? [] : [`the pressure on ${listText(pressed)} lasts, but evicts no more pods`];
  const broken = objects.flatMap((pod) =>
    pod.kind === "Pod" && pod.status.fault ? { pod, ...pod.status.fault } : [],
  );
  if (broken.length === 0) return nodes;
  const controllerAbove = topControllers(objects);
  const byFate = Map.groupBy(broken, ({ pod, reason, recursIn }) => {
    const isReplaced = reason !== TERMINATING && controllerOf(pod.metadata) !== undefined;
    const replacements = recursIn ? ", and a replacement fails too" : ", but a replacement starts";
    return `${faultText(reason)}${isReplaced ? replacements : ""}`;
  });
  const pods = [...byFate].map(([fate, own]) => {
    const owners = new Set(own.map(({ pod }) => nameText(subjectOf(controllerAbove(pod) ?? pod))));
    return `${counted(own.length, "pod")} of ${listText([...owners])} ${own.length === 1 ? "stays" : "stay"} ${fate}`;
  });
  return [...pods, ...nodes];
}
