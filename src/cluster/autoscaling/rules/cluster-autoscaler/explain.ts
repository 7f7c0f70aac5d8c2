/** Says why the Cluster Autoscaler keeps each node, and why it adds no node for a pod. */
import { durationText } from "../../../../base/units/duration-text.ts";
import type { PodInfo } from "../../../../policies/framework/pod-info.ts";
import type { NodeVerdict, PodVerdict } from "../verdicts.ts";
import type { BlockingReason } from "./drainability.ts";
import {
  EMPTY_SCALE_DOWN_MEMORY,
  type GroupNode,
  type KeptReason,
  type ScaleDown,
  type ScaleDownFacts,
  scaleDown,
} from "./scale-down.ts";
import { EXPENDABLE_PRIORITY_CUTOFF, MAX_SIZE_REACHED, type ScaleUp } from "./scale-up.ts";

/** Returns the reasons for the pods that no node group can take. */
export function podVerdicts(
  pending: readonly PodInfo[],
  { fitting, options, remaining, skipped, reachedNodesMax }: ScaleUp,
): PodVerdict[] {
  const helped = new Set([...fitting, ...options.flatMap(({ pods }) => pods)]);
  const skewed = new Set(remaining.filter(({ isSkewed }) => isSkewed).map(({ pod }) => pod));
  const rejections = new Map(remaining.map(({ pod, rejected }) => [pod, rejected]));
  return pending
    .filter((pod) => !helped.has(pod))
    .map((pod) => {
      const groups = [...new Map([...skipped, ...(rejections.get(pod) ?? [])])];
      const isExpendable = pod.shape.priority < EXPENDABLE_PRIORITY_CUTOFF;
      const isAtMaximum = !isExpendable && groups.some(([, reasons]) => reasons.includes(MAX_SIZE_REACHED));
      const text = isExpendable
        ? `the priority is below ${EXPENDABLE_PRIORITY_CUTOFF} (--expendable-pods-priority-cutoff)`
        : reachedNodesMax !== undefined
          ? `the cluster has reached --max-nodes-total=${reachedNodesMax}`
          : groups.map(([name, reasons]) => `node group ${name}: ${reasons.join(", ")}`).join("; ");
      return {
        pod: nameOf(pod),
        text: text || "no node group can grow",
        ...(skewed.has(pod) && { isBlockedByOwnRules: true }),
        ...(isAtMaximum && { hasGroupAtMaximum: true }),
      };
    });
}

/** Returns the nodes that go if nothing changes while their waiting times pass, and a verdict for the others. */
export function eventualScaleDown(facts: ScaleDownFacts): { removed: GroupNode[]; verdicts: NodeVerdict[] } {
  const { nodes, nowUs, options, deleting } = facts;
  const sinceUs = nowUs - options.unneededTimeUs - options.unreadyTimeUs - 1;
  const result = scaleDown(
    { ...facts, options: { ...options, parallelism: nodes.length } },
    { ...EMPTY_SCALE_DOWN_MEMORY, unneededSinceUs: new Map(nodes.map(({ node }) => [node, sinceUs])) },
  );
  const removed = new Set([...result.deleteEmpty, ...result.deleteDrain]);
  const verdicts = nodes
    .filter((one) => !removed.has(one) && !deleting.has(one.node))
    .map((one) => ({ node: one.machine.facts.name, isPassing: false, ...reasonToStay(one, result, facts) }));
  return { removed: [...removed], verdicts };
}

function reasonToStay(
  { node, group }: GroupNode,
  { unremovable, kept }: ScaleDown,
  { options }: ScaleDownFacts,
) {
  const { reason, pod, podReason } = unremovable.get(node) ?? {};
  if (pod !== undefined && podReason !== undefined)
    return { reason: podReason, text: `pod ${nameOf(pod)} ${POD_TEXTS[podReason]}` };
  const threshold = Number((100 * options.utilizationThreshold).toFixed(1));
  const waiting = `the node has not been unneeded for ${durationText(options.unneededTimeUs)}`;
  const texts: Record<KeptReason | NonNullable<typeof reason>, string> = {
    NotUnderutilized: `more than ${threshold}% of the CPU or memory is requested (--scale-down-utilization-threshold)`,
    NoPlaceToMovePods: "the pods do not fit on the other nodes",
    ScaleDownDisabledAnnotation:
      "the node has the annotation cluster-autoscaler.kubernetes.io/scale-down-disabled",
    NodeGroupMinSizeReached: `node group ${group.name} has a minimum size of ${group.minSize}`,
    MinimalResourceLimitExceeded: "the cluster is at its minimum of cores or memory",
    BlockedByOnCompletionPod: `a pod with ${SAFE_TO_EVICT}: on-completion is still running`,
    BlockedByPod: "a pod cannot be evicted",
    RecentlyUnremovable: waiting,
    NotUnneededLongEnough: waiting,
    NotUnreadyLongEnough: waiting,
  };
  // The nodes of a group at its minimum size are not examined at all.
  const code = reason ?? kept.get(node) ?? "NodeGroupMinSizeReached";
  return { reason: code, text: texts[code] };
}

const SAFE_TO_EVICT = "cluster-autoscaler.kubernetes.io/safe-to-evict";
const REMEDY = `the annotation ${SAFE_TO_EVICT}: "true" would let it move`;

const POD_TEXTS: Readonly<Record<BlockingReason, string>> = {
  ControllerNotFound: "belongs to a controller that no longer exists",
  NotReplicated: `has no controller that the autoscaler knows; ${REMEDY}`,
  UnmovableKubeSystemPod: "is in kube-system, has no PodDisruptionBudget and is less than an hour old",
  NotSafeToEvictAnnotation: `has the annotation ${SAFE_TO_EVICT}: "false"`,
  LocalStorageRequested: `has local storage (emptyDir or hostPath); ${REMEDY}, as would --skip-nodes-with-local-storage=false`,
  NotEnoughPdb: "has a PodDisruptionBudget that allows no further disruption",
};

function nameOf({ shape, name }: PodInfo): string {
  return `${shape.namespace}/${name}`;
}
