/** The remedies for a plan that needs far more nodes than the requests of its pods do. */
import { present } from "../../base/assert.ts";
import type { FixName } from "./remedy.ts";

/** The fix for each reason why a plan needs further nodes. */
export const SAVING_FIXES = {
  /** No node has a gap that is large enough for a pod. */
  size: "gapPriority",
  /** A DaemonSet's pod can lose its node to a pod of higher priority. */
  preemptible: "daemonPriority",
  spread: "milderSpread",
  antiAffinity: "sharedDomain",
  /** One pod of a tenant closes a whole node to the tenants that must stay apart from it. */
  tenants: "tenantPool",
  /** The scheduler prefers the emptiest node, so none stays empty. */
  scoring: "packing",
} as const satisfies Record<string, FixName>;

export type ExcessCause = keyof typeof SAVING_FIXES;

export function excessCauseOf(fix: FixName): ExcessCause {
  const causes = Object.keys(SAVING_FIXES) as ExcessCause[];
  return present(
    causes.find((cause) => SAVING_FIXES[cause] === fix),
    "a plan asks only for these fixes",
  );
}
