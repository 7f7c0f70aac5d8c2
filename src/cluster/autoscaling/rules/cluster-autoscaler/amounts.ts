/** Converts CPU and memory to the units that the Cluster Autoscaler uses. */

import { wholeValue } from "../../../../base/units/quantity.ts";
import type { PodInfo } from "../../../../policies/framework/pod-info.ts";
import { CPU, MEMORY } from "../../../../policies/framework/resource-ids.ts";
import type { NodeTemplate } from "./types.ts";

/** Returns the pod's request in millicores or millibytes. */
export function podRequestOf({ shape }: PodInfo, name: "cpu" | "memory"): number {
  return name === "cpu" ? shape.requestOf(CPU) : shape.requestOf(MEMORY) * 1_000;
}

/** Returns a machine's capacity in whole cores (rounded up) and bytes. */
export function coresAndBytesOf({ capacity }: Pick<NodeTemplate, "capacity">): {
  cores: number;
  bytes: number;
} {
  return { cores: wholeValue(capacity.cpu ?? 0n), bytes: wholeValue(capacity.memory ?? 0n) };
}
