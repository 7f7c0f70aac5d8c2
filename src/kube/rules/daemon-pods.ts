/** Which nodes get a pod of a DaemonSet, and what the controller adds to that pod (pkg/controller/daemon). */
import type { Affinity } from "../api/affinity.ts";
import type { PodSpec, PodTemplate } from "../api/pods.ts";
import { type Taint, type Toleration, untoleratedTaints } from "../api/tolerations.ts";
import {
  TAINT_DISK_PRESSURE,
  TAINT_MEMORY_PRESSURE,
  TAINT_NETWORK_UNAVAILABLE,
  TAINT_NOT_READY,
  TAINT_PID_PRESSURE,
  TAINT_UNREACHABLE,
  TAINT_UNSCHEDULABLE,
} from "../api/well-known.ts";

export interface DaemonEligibility {
  /** The node should get a pod. */
  readonly run: boolean;
  /** A pod that is already on the node may stay. */
  readonly keep: boolean;
}

export const NOT_ELIGIBLE: DaemonEligibility = { run: false, keep: false };

const NODE_NAME_FIELD = "metadata.name";

/**
 * The tolerations that the DaemonSet controller adds. They keep its pod on a failed node, and let it start on
 * a node that is cordoned or under resource pressure.
 */
const TOLERATIONS: readonly Toleration[] = [
  toleration(TAINT_NOT_READY, "NoExecute"),
  toleration(TAINT_UNREACHABLE, "NoExecute"),
  toleration(TAINT_DISK_PRESSURE, "NoSchedule"),
  toleration(TAINT_MEMORY_PRESSURE, "NoSchedule"),
  toleration(TAINT_PID_PRESSURE, "NoSchedule"),
  toleration(TAINT_UNSCHEDULABLE, "NoSchedule"),
];

const HOST_NETWORK_TOLERATIONS = [...TOLERATIONS, toleration(TAINT_NETWORK_UNAVAILABLE, "NoSchedule")];

/**
 * Decides whether a DaemonSet runs on a node (NodeShouldRunDaemonPod). `spec` comes from {@link daemonPodTemplate}, and
 * `matchesAffinity` says whether the node matches its nodeSelector and required node affinity.
 */
export function daemonEligibility(
  { nodeName, tolerations }: PodSpec,
  node: { readonly name: string; readonly taints: readonly Taint[] },
  matchesAffinity: boolean,
): DaemonEligibility {
  if (!matchesAffinity || (nodeName !== undefined && nodeName !== node.name)) return NOT_ELIGIBLE;
  const untolerated = untoleratedTaints(tolerations, node.taints);
  return { run: untolerated.length === 0, keep: untolerated.every(({ effect }) => effect !== "NoExecute") };
}

/** Returns the template with the tolerations that every DaemonSet pod gets (AddOrUpdateDaemonPodTolerations). */
export function daemonPodTemplate(template: PodTemplate): PodTemplate {
  const { spec } = template;
  const tolerations = [...spec.tolerations];
  for (const added of spec.hostNetwork ? HOST_NETWORK_TOLERATIONS : TOLERATIONS) {
    // The added toleration replaces one that differs only in tolerationSeconds (Toleration.MatchToleration).
    const index = tolerations.findIndex(
      ({ key, effect, operator, value }) =>
        key === added.key && effect === added.effect && operator === added.operator && value === added.value,
    );
    if (index < 0) tolerations.push(added);
    else tolerations[index] = added;
  }
  return { ...template, spec: { ...spec, tolerations } };
}

/** Replaces the required node affinity with one that selects a node by name (ReplaceDaemonSetPodNodeNameNodeAffinity). */
export function pinnedToNode(affinity: Affinity | undefined, nodeName: string): Affinity {
  const byName = { key: NODE_NAME_FIELD, operator: "In", values: [nodeName] } as const;
  return {
    ...affinity,
    nodeAffinity: {
      preferred: affinity?.nodeAffinity?.preferred ?? [],
      required: [{ matchExpressions: [], matchFields: [byName] }],
    },
  };
}

/** Returns the node that a DaemonSet's pod is bound or pinned to (GetTargetNodeName). */
export function targetNodeOf({ nodeName, affinity }: PodSpec): string | undefined {
  if (nodeName !== undefined) return nodeName;
  const [term] = affinity?.nodeAffinity?.required ?? [];
  return term?.matchFields.find(({ key, operator }) => key === NODE_NAME_FIELD && operator === "In")
    ?.values[0];
}

function toleration(key: string, effect: "NoSchedule" | "NoExecute"): Toleration {
  return { key, operator: "Exists", value: "", effect };
}
