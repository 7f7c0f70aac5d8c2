/**
 * Groups pods that the scheduler treats identically, so that only one of each group has to be checked.
 * Follows core/scaleup/equivalence.
 */
import type { PodInfo } from "../../../../policies/framework/pod-info.ts";
import type { FactsOf } from "./types.ts";

/** Pods of one controller with the same labels and spec, in input order. Never empty. */
export interface PodGroup {
  readonly first: PodInfo;
  readonly pods: readonly PodInfo[];
}

/** Once a controller has this many groups, each pod that matches none of them forms its own group. */
const GROUPS_PER_CONTROLLER_MAX = 10;

/**
 * Groups equivalent pods, and returns the groups in the order of their first pods. Pods are compared by
 * `shape`, an object that is shared by pods with the same labels and spec.
 */
export function groupPods(pods: readonly PodInfo[], factsOf: FactsOf): PodGroup[] {
  const groups: { readonly first: PodInfo; readonly pods: PodInfo[] }[] = [];
  const byController = new Map<string, Map<PodInfo["shape"], PodInfo[]>>();
  for (const pod of pods) {
    const { owner } = factsOf(pod);
    const newGroup = { first: pod, pods: [pod] };
    if (owner === undefined || owner.kind === "DaemonSet") {
      groups.push(newGroup);
      continue;
    }
    const known = byController.getOrInsertComputed(owner.uid, () => new Map<PodInfo["shape"], PodInfo[]>());
    const same = known.get(pod.shape);
    if (same !== undefined) {
      same.push(pod);
      continue;
    }
    if (known.size < GROUPS_PER_CONTROLLER_MAX) known.set(pod.shape, newGroup.pods);
    groups.push(newGroup);
  }
  return groups;
}
