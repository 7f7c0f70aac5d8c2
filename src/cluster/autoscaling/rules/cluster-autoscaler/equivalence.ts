/** Pods that are the same to the scheduler, so that one speaks for all. Rule: core/scaleup/equivalence. */
import type { PodInfo } from "../../../../policies/framework/types.js";
import type { FactsOf } from "./types.js";

/** Pods of one controller with the same labels and spec, in order; never empty. */
export interface PodGroup {
  readonly first: PodInfo;
  readonly pods: readonly PodInfo[];
}

/** More kinds of pods of one controller stand alone. */
const GROUPS_PER_CONTROLLER_MAX = 10;

/** Groups in order of their first pods. Pods of the same shape are the same in labels and spec. */
export function groupPods(pods: readonly PodInfo[], factsOf: FactsOf): PodGroup[] {
  const groups: { readonly first: PodInfo; readonly pods: PodInfo[] }[] = [];
  const byController = new Map<string, Map<PodInfo["shape"], PodInfo[]>>();
  for (const pod of pods) {
    const { owner } = factsOf(pod);
    const alone = { first: pod, pods: [pod] };
    if (owner === undefined || owner.kind === "DaemonSet") {
      groups.push(alone);
      continue;
    }
    const known = byController.get(owner.uid) ?? new Map<PodInfo["shape"], PodInfo[]>();
    byController.set(owner.uid, known);
    const same = known.get(pod.shape);
    if (same !== undefined) {
      same.push(pod);
      continue;
    }
    if (known.size < GROUPS_PER_CONTROLLER_MAX) known.set(pod.shape, alone.pods);
    groups.push(alone);
  }
  return groups;
}
