/**
 * Identifies the constraint that keeps a pod Pending (the "binding constraint"). It uses only the rejection
 * reasons of the scheduler's plugins, so it also works on finished runs, whose cluster state is gone.
 */

import type {
  Obstacle,
  PendingReasons,
  ReasonCode,
  ReasonCount,
  SchedulerReason,
} from "../../base/metrics/pending-reasons.ts";
import { CONTROL_PLANE_TAINTS } from "../../kube/api/well-known.ts";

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
  nodeName: { kind: "nodeSelector", rank: 3 },
  addedAffinity: { kind: "nodeSelector", rank: 3 },
  cordon: { kind: "cordon", rank: 2 },
  taint: { kind: "taint", rank: 1 },
  nodeDown: { kind: "taint", rank: 1 },
  podGroup: { kind: "other", rank: 0 },
  noVictims: { kind: "other", rank: 0 },
  other: { kind: "other", rank: 0 },
} as const satisfies Record<ReasonCode, { kind: string; rank: number }>;

/** What keeps a pod from the nodes that come closest to accepting it. The reason with the highest rank is first. */
export interface Binding extends Obstacle {
  /** Set if the nodes that the pod is meant for are down or cordoned, or if no node can mount its volume. */
  readonly ownNodes?: "down" | "cordoned" | "gone";
}

/** The reasons that say which nodes a pod is meant for. They hold whatever else happens in the cluster. */
const LASTING: readonly ReasonCode[] = ["nodeSelector", "addedAffinity", "taint", "volumeZone", "label"];

/** Returns undefined if the scheduler gave no reason. */
export function bindingOf(pending: PendingReasons): Binding | undefined {
  const { obstacles } = pending;
  if (obstacles === undefined)
    return closest(
      decisiveReasons(pending).map(({ nodes, ...reason }) => ({ nodes, reasons: [reason], rules: [] })),
    );
  const has = ({ reasons }: Obstacle, ...codes: readonly ReasonCode[]): boolean =>
    reasons.some(({ code }) => codes.includes(code));
  // Neither the control plane nor a node that is too small is where the pod is meant to run, if there is another.
  const hasLargeNodes = obstacles.some(
    (one) => !one.isTooLarge && !has(one, "nodeSelector") && !one.reasons.some(isControlPlaneTaint),
  );
  const workers = obstacles.filter(
    (one) => !one.reasons.some(isControlPlaneTaint) && !(hasLargeNodes && one.isTooLarge),
  );
  if (workers.length > 0 && workers.length < obstacles.length)
    return bindingOf({ ...pending, obstacles: workers });
  const own = obstacles.filter((one) => !has(one, ...LASTING));
  const usable = closest(own.filter((one) => !has(one, "nodeDown", "cordon")));
  if (usable !== undefined) return usable;
  if (own.length > 0 && own.every(({ isTooLarge }) => isTooLarge)) return closest(own);
  const cordoned = own.filter((one) => !has(one, "nodeDown"));
  const available = obstacles.filter((one) => has(one, ...LASTING) && !has(one, "nodeDown", "cordon"));
  // The nodes that a pod selects are the ones that it is meant for, even if it does not tolerate their taints.
  const other = closest(available.filter((one) => !has(one, "nodeSelector"))) ?? closest(available);
  const nodes = cordoned.reduce((sum, one) => sum + one.nodes, 0);
  // A drain of a pod's only node is routine, so the fault lies with the rule that allows no other.
  if (nodes > (other === undefined ? 0 : 1)) return only("cordon", cordoned);
  if (other === undefined) return own.length > 0 ? only("nodeDown", own) : closest(obstacles);
  const meant = has(other, "nodeSelector") ? obstacles.filter((one) => !has(one, "nodeSelector")) : own;
  if (meant.length === 0) {
    // A node that is down can have another obstacle too, such as the taint of its pool.
    const reaching = obstacles.filter((one) => !has(one, "volumeZone"));
    if (
      !has(other, "volumeZone") ||
      has(other, "nodeSelector") ||
      !reaching.every((one) => has(one, "nodeDown"))
    )
      return other;
    return { ...other, ownNodes: reaching.length === 0 ? "gone" : "down" };
  }
  return { ...other, ownNodes: meant.every((one) => has(one, "nodeDown")) ? "down" : "cordoned" };
}

function isControlPlaneTaint(reason: SchedulerReason): boolean {
  return reason.code === "taint" && CONTROL_PLANE_TAINTS.includes(reason.taint?.key ?? "");
}

export type ConstraintKind = (typeof CODES)[ReasonCode]["kind"];

export function kindOfReason({ code }: SchedulerReason): ConstraintKind {
  return CODES[code].kind;
}

/** Returns the obstacle that needs the fewest changes. */
function closest(obstacles: readonly Obstacle[]): Obstacle | undefined {
  const ranked = obstacles.map((one) => ({
    ...one,
    reasons: one.reasons.toSorted((a, b) => rankOf(b) - rankOf(a)),
  }));
  // Larger nodes or a smaller pod cure the lack of several resources at once.
  const changes = ({ reasons, rules }: Obstacle): number =>
    new Set(reasons.map(({ code }) => code)).size + Math.max(0, rules.length - 1);
  const textOf = ({ reasons }: Obstacle): string => reasons[0]?.reason ?? "";
  return ranked.sort(
    (a, b) =>
      changes(a) - changes(b) ||
      Number(a.isTooLarge ?? false) - Number(b.isTooLarge ?? false) ||
      rankOf(b.reasons[0]) - rankOf(a.reasons[0]) ||
      b.nodes - a.nodes ||
      (textOf(a) < textOf(b) ? -1 : 1),
  )[0];
}

function rankOf(reason: SchedulerReason | undefined): number {
  return CODES[reason?.code ?? "other"].rank;
}

/** Merges obstacles into one with only the reason that they share. */
function only(code: ReasonCode, obstacles: readonly Obstacle[]): Obstacle {
  const reasons = obstacles.flatMap((one) => one.reasons).filter((reason) => reason.code === code);
  return {
    nodes: obstacles.reduce((sum, { nodes }) => sum + nodes, 0),
    reasons: reasons.slice(0, 1),
    rules: [],
  };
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
