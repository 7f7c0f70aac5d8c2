/** Checks pods against the levels of the Pod Security Standards. */
import { type PodSpec, SECURITY_LEVELS, type SecurityLevel } from "./objects.js";

/**
 * Returns the reason why the pod does not meet the `required` Pod Security level, or undefined if it does.
 * The reason is a phrase for use in a message, such as "runAsNonRoot is not true".
 */
export function securityViolation({ security }: PodSpec, required: SecurityLevel): string | undefined {
  const { level = "baseline", because = "runAsNonRoot is not true" } = security ?? {};
  return SECURITY_LEVELS.indexOf(level) < SECURITY_LEVELS.indexOf(required) ? because : undefined;
}
