/** Amounts that are a number or a share of something (intstr.IntOrString). */
import type { IntOrPercent } from "./objects.js";

/** The amount where the whole is `of` (GetScaledValueFromIntOrPercent); who asks says which way a fraction goes. */
export function resolveIntOrPercent(value: IntOrPercent, of: number, round: "up" | "down"): number {
  if ("absolute" in value) return value.absolute;
  const scaled = (value.percent * of) / 100;
  return round === "up" ? Math.ceil(scaled) : Math.floor(scaled);
}
