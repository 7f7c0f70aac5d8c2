/**
 * Identifies the constraint that keeps a pod Pending (the "binding constraint"). It uses only the rejection
 * reasons of the scheduler's plugins, so it also works on finished runs, whose cluster state is gone.
 */
import {
  NO_REASONS,
  type PendingReasons,
  type ReasonCode,
  type ReasonCount,
} from "../../base/metrics/pending-reasons.js";
import { parseReasons } from "../../base/metrics/reasons-from-messages.js";
import { pendingRemedy } from "../remedies/pending.js";

/**
 * If a pod is rejected for several reasons, the one with the highest `rank` binds. Reasons such as insufficient
 * resources rank above node selectors, cordons and taints, which rule a node out regardless of what runs on it.
 * `kind` is the coarser class that the library and the JSON output give.
 */
const CODES = {
  resource: { kind: "resource", rank: 9 },
  pods: { kind: "pods", rank: 9 },
  devices: { kind: "devices", rank: 9 },
  quota: { kind: "quota", rank: 9 },
  gate: { kind: "gate", rank: 9 },
  label: { kind: "label", rank: 8 },
  spread: { kind: "spread", rank: 8 },
  affinity: { kind: "affinity", rank: 8 },
  antiAffinity: { kind: "antiAffinity", rank: 8 },
  existingAntiAffinity: { kind: "antiAffinity", rank: 8 },
  ports: { kind: "ports", rank: 7 },
  volumeZone: { kind: "volume", rank: 7 },
  volumeLimit: { kind: "volume", rank: 7 },
  volumeInUse: { kind: "volume", rank: 7 },
  noVolume: { kind: "volume", rank: 7 },
  claim: { kind: "claim", rank: 7 },
  devicesElsewhere: { kind: "devices", rank: 7 },
  deviceClaim: { kind: "devices", rank: 7 },
  nodeSelector: { kind: "nodeSelector", rank: 3 },
  addedAffinity: { kind: "nodeSelector", rank: 3 },
  cordon: { kind: "cordon", rank: 2 },
  taint: { kind: "taint", rank: 1 },
  nodeDown: { kind: "taint", rank: 1 },
  podGroup: { kind: "other", rank: 0 },
  noVictims: { kind: "other", rank: 0 },
  other: { kind: "other", rank: 0 },
} as const satisfies Record<ReasonCode, { kind: string; rank: number }>;

/** The constraint that keeps a number of pods Pending. */
export interface BindingConstraint {
  readonly kind: (typeof CODES)[ReasonCode]["kind"];
  readonly code: ReasonCode;
  /** kube-scheduler's reason, such as `Insufficient cpu`. */
  readonly reason: string;
  /** The number of pods that it blocks. */
  readonly pods: number;
  /** Whether more nodes of an existing type would help. */
  readonly moreNodesHelp: boolean;
  /** The problem and its remedy, as one sentence without a full stop. */
  readonly text: string;
}

/** Returns the reason that keeps a pod Pending, or undefined if the scheduler gave none. */
export function bindingReason(reasons: PendingReasons): ReasonCount | undefined {
  return decisiveReasons(reasons).toSorted(
    (a, b) => CODES[b.code].rank - CODES[a.code].rank || b.nodes - a.nodes || (a.reason < b.reason ? -1 : 1),
  )[0];
}

/** Returns the constraints that keep pods Pending. The constraint that blocks the most pods comes first. */
export function constraintsOf(
  pending: Iterable<{ readonly reasons?: PendingReasons | undefined; readonly pods?: number }>,
): BindingConstraint[] {
  const found = new Map<string, BindingConstraint>();
  for (const { reasons = NO_REASONS, pods = 1 } of pending) {
    const binding = bindingReason(reasons);
    if (binding === undefined) continue;
    const { code, reason } = binding;
    const { moreNodesHelp, problem, advice } = pendingRemedy(binding);
    const text = advice === undefined ? problem : `${problem}; ${advice}`;
    const total = pods + (found.get(text)?.pods ?? 0);
    found.set(text, { kind: CODES[code].kind, code, reason, moreNodesHelp, text, pods: total });
  }
  return [...found.values()].sort((a, b) => b.pods - a.pods);
}

/**
 * Like {@link constraintsOf}, for users of the library who have only each pod's last FailedScheduling message, such
 * as the `message` column of pods.csv or the events of a real cluster.
 */
export function bindingConstraints(
  pending: Iterable<{ readonly message: string; readonly pods?: number }>,
): BindingConstraint[] {
  return constraintsOf(
    Array.from(pending, ({ message, pods = 1 }) => ({ reasons: parseReasons(message), pods })),
  );
}

/**
 * Chooses the rejection reasons that best explain why a pod is Pending. The scheduler reports only the first
 * filter that rejects each node, so a full node can hide a second reason. The preemption dry run reveals that
 * reason, because it removes lower-priority pods and filters again. Its reasons are used only if no node was
 * still full in the dry run.
 */
function decisiveReasons({ filters, preemption }: PendingReasons): readonly ReasonCount[] {
  const staysFull = preemption.some(
    ({ code }) => code === "noVictims" || code === "resource" || code === "pods",
  );
  const revealed = staysFull ? [] : preemption.filter(({ code }) => code !== "other");
  return revealed.length > 0 ? revealed : filters;
}
