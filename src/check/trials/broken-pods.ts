/** The pods that the trials of a snapshot start with, and that stay broken. */
import { listText } from "../../base/words.ts";
import type { Model } from "../../cluster/model/model.ts";
import { faultText } from "../../kube/api/pod-faults.ts";
import type { Pod } from "../../kube/api/pods.ts";
import { topControllers } from "../../kube/rules/snapshot/workloads.ts";
import { subjectOf } from "../../kube/rules/workload-kinds.ts";

export function brokenPodsByWorkload({ objects }: Model): Map<string, Pod[]> {
  const pods = objects
    .filter((object) => object.kind === "Pod")
    .filter(({ status }) => status.fault !== undefined);
  const controllerAbove = topControllers(pods.length === 0 ? [] : objects);
  return Map.groupBy(pods, (pod) => subjectOf(controllerAbove(pod) ?? pod));
}

/** For example "2 pods that are in CrashLoopBackOff". */
export function brokenPodsText(pods: readonly Pod[]): string {
  const states = new Set(pods.flatMap(({ status: { fault } }) => (fault ? faultText(fault.reason) : [])));
  return `${pods.length === 1 ? "1 pod that is" : `${pods.length} pods that are`} ${listText([...states])}`;
}
