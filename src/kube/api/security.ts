/** Checks pods against the levels of the Pod Security Standards. */
import { type PodSpec, SECURITY_LEVELS, type SecurityLevel } from "./objects.js";

/**
 * Returns why the pod does not meet the level, or undefined if it does. The text is meant to follow "not
 * LEVEL: ".
 */
export function securityViolation({ security }: PodSpec, required: SecurityLevel): string | undefined {
  const { level = "baseline", because = "runAsNonRoot is not true" } = security ?? {};
  return SECURITY_LEVELS.indexOf(level) < SECURITY_LEVELS.indexOf(required) ? because : undefined;
}
