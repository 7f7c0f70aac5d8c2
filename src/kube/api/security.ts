/** Pod Security levels: does a pod meet one? */
import { type PodSpec, SECURITY_LEVELS, type SecurityLevel } from "./objects.js";

/** Why the pod is less restricted than that, in words that follow "not LEVEL: "; undefined: it is not. */
export function whyBelow({ security }: PodSpec, least: SecurityLevel): string | undefined {
  const { level = "baseline", because = "runAsNonRoot is not true" } = security ?? {};
  return SECURITY_LEVELS.indexOf(level) < SECURITY_LEVELS.indexOf(least) ? because : undefined;
}
