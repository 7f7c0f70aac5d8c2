/**
 * Builds objectives.csv, which says for each variant of an experiment whether its objectives were met. It is
 * written only if there are objectives.
 */
import { selectorWord } from "../../base/failures/failure-selectors.ts";
import type { VariantVerdict } from "../execution/kind.ts";
import { derived, type Table } from "./columns.ts";

export const OBJECTIVES_FILE = "objectives.csv";

/** Returns no table if there are no verdicts. */
export function objectiveTables(verdicts: readonly VariantVerdict[]): Table[] {
  if (verdicts.length === 0) return [];
  const header = [
    "variant",
    "policy",
    "metric",
    "of",
    "unit",
    "atLeast",
    "atMost",
    "mean",
    "met",
    "runsFraction",
    "runs",
    "missedRuns",
    "failure",
    "under",
  ];
  const rows = verdicts.map(
    ({
      variant = "",
      policy,
      objective,
      of,
      unit,
      mean,
      met,
      judged,
      runs,
      missedRuns,
      failure,
      untested,
    }) => [
      variant,
      policy,
      objective.metric,
      of,
      unit,
      objective.atLeast ?? null,
      objective.atMost ?? null,
      derived(mean),
      judged === false || untested !== undefined ? null : met,
      objective.runsFraction ?? null,
      runs,
      missedRuns,
      failure ?? null,
      (untested ?? objective.under)?.map(selectorWord).join(" ") ?? null,
    ],
  );
  return [{ file: OBJECTIVES_FILE, header, rows }];
}
