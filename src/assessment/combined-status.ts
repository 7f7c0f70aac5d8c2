/** Gives one status to a study and the scenarios that extend it with further failures. The pages import it. */
import type { VerdictStatus } from "./label.ts";

/** A part without a verdict prevents a PASS of the whole. */
const WORST_FIRST: readonly VerdictStatus[] = ["fail", "warn", "none", "pass"];

/**
 * `hasOtherMiss` says that the same system has missed an objective in a comparison of layouts. That is no verdict on it, but
 * rules out a PASS.
 */
export function combinedStatus(parts: readonly VerdictStatus[], hasOtherMiss = false): VerdictStatus {
  const all = hasOtherMiss ? [...parts, "warn"] : parts;
  return WORST_FIRST.find((status) => all.includes(status)) ?? "none";
}
