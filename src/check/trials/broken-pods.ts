/** The pods that the trials of a snapshot start with, and that stay broken. */
import { listText } from "../../base/words.js";
import type { Model } from "../../cluster/model/model.js";
import { faultText } from "../../kube/api/pod-faults.js";
import type { Pod } from "../../kube/api/pods.js";
import { topControllers } from "../../kube/rules/snapshot/workloads.js";
import { subjectOf } from "../../kube/rules/workload-kinds.js";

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
