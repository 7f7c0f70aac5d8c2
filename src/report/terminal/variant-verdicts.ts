/** Formats the results of the objectives for an experiment with several variants. */
import type { VariantVerdict } from "../../experiments/execution/kind.js";
import { type Line, labelledLines, type Span } from "./styles.js";

/** The maximum numbers of missed objectives to print. objectives.csv has all of them. */
const MISSED_SHOWN_MAX = { byDefault: 2, withDetails: 20 };

/** Returns nothing if there are no objectives. */
export function variantVerdictLines(
  verdicts: readonly VariantVerdict[],
  width: number,
  showAll: boolean,
): Line[] {
  if (verdicts.length === 0) return [];
  const missed = verdicts.filter(({ met }) => !met);
  const doubtful = verdicts.filter(({ met, missedRuns }) => met && missedRuns > 0).length;
  const hasPolicies = new Set(verdicts.map(({ policy }) => policy)).size > 1;
  const shown = missed.slice(0, showAll ? MISSED_SHOWN_MAX.withDetails : MISSED_SHOWN_MAX.byDefault);
  const more = missed.length - shown.length;
  return [
    `Objectives: ${verdicts.length - missed.length} of ${verdicts.length} met${doubtful === 0 ? "" : `, ${doubtful} of them although some runs missed the bound`}`,
    ...shown.flatMap((one) =>
      verdictDetailLines(one, `${one.variant}${hasPolicies ? `, ${one.policy}` : ""}`, width),
    ),
    ...(more > 0 ? [`  … ${more} more in objectives.csv`] : []),
  ];
}

/** `owner` is the policy or variant that the verdict is about, or "". */
export function verdictDetailLines(
  { met, judged, detail }: VariantVerdict,
  owner: string,
  width: number,
): Line[] {
  const missed: Span = judged === false ? { text: "  –       " } : { text: "  MISSED  ", style: "bad" };
  const label: Span = met ? { text: "  met     ", style: "good" } : missed;
  return labelledLines(label, { text: owner === "" ? detail : `${owner}: ${detail}` }, width);
}
