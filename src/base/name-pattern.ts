/** Compiles a pattern that must match a whole name. `*` matches any characters, including `/`; everything else is literal. */
export function namePattern(pattern: string): RegExp {
  const literals = pattern.split("*").map(RegExp.escape);
  return new RegExp(`^${literals.join(".*")}$`, "s");
}

/** A Kubernetes-style name. */
export const NAME_PATTERN = /^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$/;

/**
 * Compiles the entries of `allowPending` or `allowPendingIfEvicted`. An entry selects a pod if it matches the
 * `namespace/name` of the pod or that of its workload.
 */
export function podSelection(entries: readonly string[]): (pod: string, workload: string) => boolean {
  const patterns = entries.map(namePattern);
  return (pod, workload) => patterns.some((pattern) => pattern.test(pod) || pattern.test(workload));
}
