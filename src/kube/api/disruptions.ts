/** The objects that decide which pods may be preempted or evicted. */

import type { IntOrPercent } from "./int-or-percent.ts";
import type { LabelSelector, ObjectMeta } from "./metadata.ts";

export interface PriorityClass {
  readonly kind: "PriorityClass";
  readonly metadata: ObjectMeta;
  readonly value: number;
  readonly globalDefault: boolean;
  readonly preemptionPolicy: "PreemptLowerPriority" | "Never";
}

export interface PodDisruptionBudget {
  readonly kind: "PodDisruptionBudget";
  readonly metadata: ObjectMeta;
  readonly selector?: LabelSelector;
  readonly minAvailable?: IntOrPercent;
  readonly maxUnavailable?: IntOrPercent;
  /** If set, pods that are not Ready can be evicted regardless of the budget. */
  readonly unhealthyPodEvictionPolicy?: "AlwaysAllow";
  /** status.disruptionsAllowed, if the file has it. */
  readonly disruptionsAllowed?: number;
  readonly disruptedPods: readonly string[];
}
