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
  const untested = verdicts.filter((one) => one.untested !== undefined);
  const tested = verdicts.length - untested.length;
  const metWithMisses = verdicts.filter(({ met, missedRuns }) => met && missedRuns > 0).length;
  const hasPolicies = new Set(verdicts.map(({ policy }) => policy)).size > 1;
  const shown = [...missed, ...untested].slice(
    0,
    showAll ? MISSED_SHOWN_MAX.withDetails : MISSED_SHOWN_MAX.byDefault,
  );
  const more = missed.length + untested.length - shown.length;
  return [
    `Objectives: ${tested - missed.length} of ${tested} met${metWithMisses === 0 ? "" : `, ${metWithMisses} of them although some runs missed the bound`}${untested.length === 0 ? "" : `, ${untested.length} not tested`}`,
    ...shown.flatMap((one) =>
      verdictDetailLines(one, `${one.variant}${hasPolicies ? `, ${one.policy}` : ""}`, width),
    ),
    ...(more > 0 ? [`  … ${more} more in objectives.csv`] : []),
  ];
}

/** `owner` is the policy or variant that the verdict is about, or "". */
function verdictDetailLines(
  { met, judged, untested, detail }: VariantVerdict,
  owner: string,
  width: number,
): Line[] {
  const result: Span = met ? { text: "  met     ", style: "good" } : { text: "  MISSED  ", style: "bad" };
  const label = judged === false || untested !== undefined ? { text: "  –       " } : result;
  return labelledLines(label, { text: owner === "" ? detail : `${owner}: ${detail}` }, width);
}
