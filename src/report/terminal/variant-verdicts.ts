/** Formats the results of the objectives for an experiment with several variants. */
import type { VariantVerdict } from "../../analysis/experiments/kind.js";

/** The maximum number of missed objectives to print. objectives.csv has all of them. */
const MISSED_SHOWN_MAX = 20;

/** Returns a section that starts with an empty line, or nothing if there are no objectives. */
export function variantVerdictLines(verdicts: readonly VariantVerdict[]): string[] {
  if (verdicts.length === 0) return [];
  const missed = verdicts.filter(({ met }) => !met);
  const hasPolicies = new Set(verdicts.map(({ policy }) => policy)).size > 1;
  const lines = missed.slice(0, MISSED_SHOWN_MAX).map(({ variant, policy, judged, detail }) => {
    const status = judged === false ? "–     " : "MISSED";
    return `  ${status}  ${variant}${hasPolicies ? `, ${policy}` : ""}: ${detail}`;
  });
  const more = missed.length - lines.length;
  return [
    "",
    `Objectives: ${verdicts.length - missed.length} of ${verdicts.length} met`,
    ...lines,
    ...(more > 0 ? [`  … ${more} more in objectives.csv`] : []),
  ];
}
