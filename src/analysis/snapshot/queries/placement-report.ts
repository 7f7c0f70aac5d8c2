/** Reports where each pod is scheduled after what-if changes to a snapshot, such as a drain or a lost zone. */

import { parseNamespacedName } from "../../../base/metrics/subject.js";
import { placeOf } from "../../../kube/read/snapshot.js";
import { constraintsOf } from "../../diagnosis/binding.js";
import type { PlacementCluster } from "../cluster.js";
import type { DisplacedPods } from "../displacement.js";
import { Explainer } from "../explain.js";
import type { QueuedWorkload } from "../queues.js";
import type { ScheduledChanges } from "../schedule-after-changes.js";
import type { ZoneUtilisation } from "../utilisation.js";
import type { ChangedSnapshot } from "../what-if.js";
import type { DryRun } from "./autoscaler/types.js";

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
}

export interface PlacementReport extends Omit<DisplacedPods, "moved"> {
  readonly kubernetesVersion: string;
  readonly rows: readonly PlacementRow[];
  readonly evicted: ReadonlyMap<string, string>;
  /** Explanations of the constraints that keep pods Pending, keyed by the scheduler's failure message. */
  readonly causes: ReadonlyMap<string, readonly string[]>;
  /** What Kueue decided. A Job that waits for admission has no pods among the rows. */
  readonly queued?: readonly QueuedWorkload[];
  readonly before: readonly ZoneUtilisation[];
  readonly after: readonly ZoneUtilisation[];
  /** What the node autoscaler would do next, if the cluster has one. */
  readonly autoscaler?: DryRun | undefined;
}

/** At most this many distinct messages are explained, because each explanation evaluates every node. */
const CAUSES_MAX = 8;

export function causesByMessage(
  cluster: PlacementCluster,
  result: ScheduledChanges,
): Map<string, readonly string[]> {
  const explainer = new Explainer(cluster);
  const causes = new Map<string, readonly string[]>();
  for (const { pod, outcome } of result.placements) {
    if (outcome.kind !== "pending" || causes.has(outcome.message)) continue;
    if (causes.size >= CAUSES_MAX) break;
    const found = explainer.explain(pod, { suggestions: false }).causes;
    const [binding] = constraintsOf([outcome]);
    causes.set(outcome.message, found.length > 0 || binding === undefined ? found : [binding.text]);
  }
  return causes;
}

export function placementRows(
  cluster: PlacementCluster,
  result: ScheduledChanges,
  { added }: ChangedSnapshot,
): PlacementRow[] {
  const { moved } = result;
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
    };
  });
}
