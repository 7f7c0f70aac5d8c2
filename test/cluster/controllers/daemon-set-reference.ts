/**
 * The reference implementation for `DaemonSetNodes`: a DaemonSet's sync that scans all nodes and pods, as
 * upstream does.
 */

import type { Micros } from "../../../src/base/units/time.ts";
import {
  maySurge,
  pairOn,
  surplusOfSurge,
  type UpdateStep,
} from "../../../src/cluster/controllers/daemon-set-update.ts";
import { isAvailable, isTerminating } from "../../../src/cluster/controllers/pods.ts";
import type { DaemonSetRecord, PodRecord } from "../../../src/cluster/store/records.ts";
import { resolveIntOrPercent } from "../../../src/kube/api/int-or-percent.ts";
import { isTerminal } from "../../../src/kube/api/pods.ts";
import type { DaemonEligibility } from "../../../src/kube/rules/daemon-pods.ts";

/** A DaemonSet's pods by node id. The nodes are ordered by the creation of their oldest pod. */
type PodsByNode = ReadonlyMap<number, readonly PodRecord[]>;

/**
 * Returns all pod creations and deletions that a sync would request if there were no limit per sync. `nodes`
 * is indexed by node id.
 */
export function referenceDaemonSetSync(
  set: DaemonSetRecord,
  nodes: readonly DaemonEligibility[],
  now: Micros,
) {
  const byNode = new Map<number, PodRecord[]>();
  for (const pod of set.pods) byNode.set(pod.onlyNode, [...(byNode.get(pod.onlyNode) ?? []), pod]);
  const missing = nodes.flatMap(({ run }, node) => (run && !byNode.has(node) ? [node] : []));
  const surplus = nodes.flatMap(({ keep }, node) => {
    const pods = (byNode.get(node) ?? []).filter((pod) => !isTerminating(pod));
    if (!keep) return pods;
    if (maySurge(set)) return [...pods.filter(isTerminal), ...surplusOfSurge(set, pods, now)];
    return pods.filter((pod) => pod !== pods.find((one) => !isTerminal(one)));
  });
  const wanted = nodes.filter(({ run }) => run).length;
  const surge = resolveIntOrPercent(set.maxSurge, wanted, "up");
  const unavailable = Math.max(1, resolveIntOrPercent(set.maxUnavailable, wanted, "up"));
  const step =
    surge > 0
      ? surgeStep(set, byNode, { surge, wanted }, now, (node) => nodes[node]?.run === true)
      : { remove: replaced(set, byNode, unavailable, now), create: [] };
  return { missing, surplus, ...step };
}

/**
 * Returns the outdated pods that a rolling update without surge deletes. Those that are already unavailable
 * are all deleted. Available ones are deleted only as long as at most `unavailable` nodes lack an available
 * pod.
 */
function replaced(set: DaemonSetRecord, byNode: PodsByNode, unavailable: number, now: Micros): PodRecord[] {
  const broken: PodRecord[] = [];
  const candidates: PodRecord[] = [];
  let down = 0;
  for (const pods of byNode.values()) {
    const { updated, old, excess } = pairOn(set, pods);
    const one = updated ?? old;
    if (excess || one === undefined || (updated !== undefined && old !== undefined)) down++;
    else if (isAvailable(one, set.minReadySeconds, now)) {
      if (old !== undefined) candidates.push(old);
    } else {
      if (old !== undefined) broken.push(old);
      down++;
    }
  }
  return [...broken, ...candidates.slice(0, Math.max(0, unavailable - down))];
}

function surgeStep(
  set: DaemonSetRecord,
  byNode: PodsByNode,
  limits: { readonly surge: number; readonly wanted: number },
  now: Micros,
  runsOn: (node: number) => boolean,
): UpdateStep {
  const available = (pod: PodRecord): boolean => isAvailable(pod, set.minReadySeconds, now);
  const remove: PodRecord[] = [];
  /**
   * Available outdated pods on nodes where the DaemonSet should no longer run. They stay until enough other
   * pods are available.
   */
  const misplaced: PodRecord[] = [];
  const create: number[] = [];
  const candidates: number[] = [];
  let surging = 0;
  let serving = 0;
  for (const [node, pods] of byNode) {
    const { updated, old, excess } = pairOn(set, pods);
    const one = old ?? updated;
    if (excess) surging++;
    else if (one !== undefined && available(one)) serving++;
    if (excess || old === undefined) continue;
    if (updated !== undefined) {
      if (available(updated)) remove.push(old);
      else surging++;
    } else if (runsOn(node)) (available(old) ? candidates : create).push(node);
    else (available(old) ? misplaced : remove).push(old);
  }
  remove.push(...misplaced.slice(0, Math.max(0, serving - limits.wanted)));
  create.push(...candidates.slice(0, Math.max(0, limits.surge - surging)));
  return { remove, create };
}
