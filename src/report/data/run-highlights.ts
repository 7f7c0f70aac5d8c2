/** What the panel beside the topology shows until the reader selects something. */
import type { Highlight } from "../summary/facts/fact.ts";
import { unstated } from "../summary/prose.ts";
import type { Summary } from "../summary/types.ts";

const FINDINGS_MAX = 4;

/** The findings share one block, which comes before the details. */
export function highlightsOf(summary: Summary): Highlight[] {
  const blocksOf = (areDetails: boolean): Highlight[] =>
    summary.facts.flatMap(({ severity, highlight }) =>
      highlight !== undefined && (severity === "detail") === areDetails ? highlight : [],
    );
  const sentences = [...summary.opening.notes, ...unstated(summary).findings].slice(0, FINDINGS_MAX);
  const findings = sentences.length === 0 ? [] : [{ title: "Findings", rows: [], sentences }];
  return [...blocksOf(false), ...findings, ...blocksOf(true)];
}
