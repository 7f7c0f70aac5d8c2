/** Compiles a pattern that must match a whole name. `*` matches any characters, including `/`; everything else is literal. */
export function namePattern(pattern: string): RegExp {
  const literals = pattern.split("*").map((part) => part.replace(/[.+?^${}()|[\]\\]/g, "\\$&"));
  return new RegExp(`^${literals.join(".*")}$`, "s");
}

/** A Kubernetes-style name. */
export const NAME_PATTERN = /^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$/;
