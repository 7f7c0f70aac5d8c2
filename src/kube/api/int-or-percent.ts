/** Values that are either an absolute number or a percentage (intstr.IntOrString). */

/** An absolute number or a percentage, as in `maxSurge: 25%`. */
export type IntOrPercent = { readonly absolute: number } | { readonly percent: number };

/**
 * Resolves the value against `total`, rounding a percentage as the caller requests
 * (GetScaledValueFromIntOrPercent).
 */
export function resolveIntOrPercent(value: IntOrPercent, total: number, round: "up" | "down"): number {
  if ("absolute" in value) return value.absolute;
  const scaled = (value.percent * total) / 100;
  return round === "up" ? Math.ceil(scaled) : Math.floor(scaled);
}

/** As a manifest writes it, such as `2` or `25%`. */
export function intOrPercentText(value: IntOrPercent): string {
  return "absolute" in value ? String(value.absolute) : `${value.percent}%`;
}
