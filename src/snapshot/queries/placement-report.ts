/** Reports where each pod is scheduled after what-if changes to a snapshot, such as a drain or a lost zone. */

import { parseNamespacedName } from "../../base/metrics/subject.ts";
import { placeOf } from "../../kube/read/snapshot.ts";
import type { PlacementCluster } from "../../placement/cluster.ts";
import type { DisplacedPods } from "../../placement/displacement.ts";
import type { QueuedWorkload } from "../../placement/queues.ts";
import type { ScheduledChanges } from "../../placement/schedule-after-changes.ts";
import type { ChangedSnapshot } from "../../placement/what-if.ts";
import { withObstacles } from "../../policies/framework/obstacles.ts";
import { constraintOf } from "../../report/phrases/constraints.ts";
import { Explainer } from "../explain.ts";
import type { ZoneUtilisation } from "../utilisation.ts";
import type { DryRun } from "./autoscaler/types.ts";

export interface PlacementRow {
  readonly namespace: string;
  readonly name: string;
  readonly priority: number;
  /** undefined: the pod was not placed. */
  readonly node: string | undefined;
  readonly zone: string | undefined;
  /** The pod's previous node, if it was displaced by a drain, a zone failure or preemption. */
  readonly from: string | undefined;
  readonly origin: "pending" | "added" | "moved" | "evicted";
  readonly outcome: "placed" | "pending" | "gated" | "otherScheduler";
  /** The pods that were preempted so that this pod could be scheduled. */
  readonly evicted: readonly string[];
  readonly message: string | undefined;
  /** For a Pending pod: its diagnosis with the remedy, and then the amounts and names behind it. */
  readonly causes?: readonly string[] | undefined;
}

export interface PlacementReport extends Omit<DisplacedPods, "moved"> {
  readonly kubernetesVersion: string;
  readonly rows: readonly PlacementRow[];
  readonly evicted: ReadonlyMap<string, string>;
  /** The causes of the first Pending pod with each of the scheduler's failure messages. */
  readonly causes: ReadonlyMap<string, readonly string[]>;
  /** What Kueue decided. A Job that waits for admission has no pods among the rows. */
  readonly queued?: readonly QueuedWorkload[];
  readonly before: readonly ZoneUtilisation[];
  readonly after: readonly ZoneUtilisation[];
  /** What the node autoscaler would do next, if the cluster has one. */
  readonly autoscaler?: DryRun | undefined;
}

/** Only this many kinds of pod get the amounts and names behind their diagnosis, which need a copy of the cluster. */
const DETAILED_MAX = 8;

/** Returns the causes of each Pending pod. Pods of one shape share them, unless they have volumes. */
function causesByPod(
  cluster: PlacementCluster,
  { placements }: ScheduledChanges,
): Map<string, readonly string[]> {
  const explainer = new Explainer(cluster);
  const known = new Map<string | number, readonly string[]>();
  const causes = new Map<string, readonly string[]>();
  for (const { pod, outcome } of placements) {
    if (outcome.kind !== "pending") continue;
    const { info, object } = cluster.pod(pod);
    const key = info.shape.volumes.length === 0 ? info.shape.id : pod;
    let own = known.get(key);
    if (own === undefined) {
      const constraint = constraintOf(withObstacles(outcome.reasons, cluster, info, object.spec));
      const details = known.size < DETAILED_MAX ? explainer.explain(pod, { suggestions: false }).causes : [];
      own = constraint === undefined ? [] : [constraint.text, ...details];
    }
    known.set(key, own);
    causes.set(pod, own);
  }
  return causes;
}

export function causesByMessage(rows: readonly PlacementRow[]): Map<string, readonly string[]> {
  const groups = Map.groupBy(
    rows.filter(({ causes }) => causes !== undefined),
    ({ message = "" }) => message,
  );
  return new Map(Array.from(groups, ([message, [first]]) => [message, first?.causes ?? []]));
}

export function placementRows(
  cluster: PlacementCluster,
  result: ScheduledChanges,
  { added }: ChangedSnapshot,
): PlacementRow[] {
  const { moved } = result;
  const causes = causesByPod(cluster, result);
  return result.placements.map(({ pod, priority, outcome }) => {
    const { namespace, name } = parseNamespacedName(pod);
    const node = outcome.kind === "placed" ? outcome.node : undefined;
    const at = node === undefined ? undefined : cluster.node(node);
    return {
      namespace,
      name,
      priority,
      node,
      zone: at === undefined ? undefined : placeOf(at).zone,
      from: result.evicted.get(pod) ?? moved.get(pod),
      origin: result.evicted.has(pod)
        ? "evicted"
        : moved.has(pod)
          ? "moved"
          : added.has(pod)
            ? "added"
            : "pending",
      outcome: outcome.kind,
      evicted: outcome.kind === "placed" ? outcome.evicted : [],
      message: outcome.kind === "placed" ? undefined : outcome.message,
      causes: causes.get(pod),
    };
  });
}
