/** Checks pods against the levels of the Pod Security Standards. */
import type { PodSpec } from "./pods.ts";

/** The levels of the Pod Security Standards, from least to most restrictive. */
export const SECURITY_LEVELS = ["privileged", "baseline", "restricted"] as const;
export type SecurityLevel = (typeof SECURITY_LEVELS)[number];

export interface PodSecurity {
  readonly level: SecurityLevel;
  /** Why the pod does not meet the next stricter level; undefined if there is no stricter level. */
  readonly because?: string;
  /** Set if the versions of the standards before Kubernetes 1.`beforeMinor` lack the check that the pod fails. */
  readonly formerly?: { readonly beforeMinor: number; readonly security: PodSecurity };
}

/**
 * Returns the reason why the pod does not meet the `required` Pod Security level, or undefined if it does.
 * The reason is a phrase for use in a message, such as "runAsNonRoot is not true". `minor` is the version of the standards.
 */
export function securityViolation(
  { security }: PodSpec,
  required: SecurityLevel,
  minor = Number.POSITIVE_INFINITY,
): string | undefined {
  const applicable =
    security?.formerly && minor < security.formerly.beforeMinor ? security.formerly.security : security;
  const { level = "baseline", because = "runAsNonRoot is not true" } = applicable ?? {};
  return SECURITY_LEVELS.indexOf(level) < SECURITY_LEVELS.indexOf(required) ? because : undefined;
}
