/** The remedies for a placement on which a failure has missed an objective. Those for the causes of that run follow them. */
import { nameText } from "../../base/words.ts";
import type { ExposureKind, PlacementHistory, RepairedSite } from "../../outages/placement-kinds.ts";
import { fix, notSimulated, type Remedies, worded } from "./remedy.ts";

/** For pods that have no node even before the failure. */
export const PENDING_BEFORE_FAILURE: Remedies = [
  worded("give the pods a higher priority or more nodes", [fix("priority"), fix("nodes")]),
  notSimulated(
    "a longer warmUp if an autoscaler is still adding them",
    "the warm-up is a part of the question",
  ),
];

/** No manifest can keep a role in its place, so this is work for people. */
export const SWITCH_BACK: Remedies = notSimulated(
  "move the primary and its standbys back after each failover or upgrade",
  "Seatrial can write no runbook that follows every failover and upgrade",
);

/** A scale-down ignores every constraint, and only a search can tell which minimum leaves enough pods elsewhere. */
export const UNDO_SCALE_DOWN: Remedies = [
  fix("replicas", "raise minReplicas"),
  notSimulated(
    "let a descheduler restore the spread (RemovePodsViolatingTopologySpreadConstraint)",
    "Seatrial simulates only a descheduler that your files have",
  ),
];

/** For a risk for which no change was found without a simulation. */
export function keepPodsApart(subject: string): Remedies {
  return worded(`keep the pods of ${nameText(subject)} apart, or add nodes or replicas`, [
    fix("spread"),
    fix("replicas"),
    fix("nodes"),
  ]);
}

/** A fix that prevents a placement. */
export interface RiskNeed {
  readonly fix: "spread" | "replicas" | "keepAway" | "restart" | "daemonPriority";
  readonly subject: string;
  /** `topologyKeys` are the labels of the domains in which the pods have gathered, and `others` the workloads beside them. */
  readonly risk: {
    readonly history: PlacementHistory;
    readonly repair?: RepairedSite;
    readonly topologyKeys: readonly string[];
    readonly others?: readonly string[];
  };
}

/** `size` is the number of pods or members. No rule can spread one of them, nor move a role. */
export function fixesForRisk(kind: ExposureKind, size: number, history: PlacementHistory): RiskNeed["fix"][] {
  // No constraint applies to a scale-down. With a higher minimum, some pods remain elsewhere.
  if (history === "scaleDown") return ["replicas"];
  const fixes = constraintsFor(kind, size);
  // A restart costs nothing in normal operation, whereas a required spread keeps pods Pending while a site is down.
  return history === "siteLoss" ? ["restart", ...fixes] : fixes;
}

function constraintsFor(kind: ExposureKind, size: number): RiskNeed["fix"][] {
  switch (kind) {
    case "preempted":
      return ["daemonPriority"];
    case "standby":
    case "pending":
    case "crowded":
      return [];
    case "operator":
      return ["spread", "replicas", "keepAway"];
    case "dependency":
      return size > 1 ? ["spread"] : ["replicas", "keepAway"];
    default:
      return size > 1 ? ["spread"] : [];
  }
}
