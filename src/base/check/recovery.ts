/** Tells the outages that end with a repair from those that do not. */
import type { Finding, Trial } from "./result.ts";

/**
 * Whether an outage that lasts to the end of this trial would also outlast a repair. A drain, a rollout or a spot
 * interruption leaves nothing to repair. A webhook that rejects the replacements of its own evicted pods has no pod
 * left that a repair could bring back.
 */
export function outlastsRepair(
  { kind }: Trial,
  { cause, workloads, blockedPods }: Pick<Finding, "cause" | "workloads" | "blockedPods">,
): boolean {
  if (kind === "drain" || kind === "rollout" || kind === "spotInterruption") return true;
  return (
    cause?.roots.includes("webhook") === true && workloads.some((one) => blockedPods?.workloads.includes(one))
  );
}
