/** Amounts of CPU and memory in the units that the autoscaler's rules use. */

import { wholeValue } from "../../../../base/units/quantity.js";
import { CPU, MEMORY, type PodInfo } from "../../../../policies/framework/types.js";
import type { NodeTemplate } from "./types.js";

/** Thousandths of a core or of a byte. */
export function podRequestOf({ shape }: PodInfo, name: "cpu" | "memory"): number {
  return name === "cpu" ? shape.requestOf(CPU) : shape.requestOf(MEMORY) * 1_000;
}

/** Whole cores (a part of one counts) and bytes of a machine. */
export function machineOf({ capacity }: Pick<NodeTemplate, "capacity">): { cores: number; bytes: number } {
  return { cores: wholeValue(capacity.cpu ?? 0n), bytes: wholeValue(capacity.memory ?? 0n) };
}
