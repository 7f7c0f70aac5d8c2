/** A fact is one thing that a summary can say about the runs of a policy. */

import type { ReleasedReasonKind } from "../../../assessment/released-reasons.ts";
import type { ScenarioResults } from "../../../assessment/scenario-results.ts";
import type { ConditionName } from "../../../base/metrics/conditions.ts";
import { secondsText } from "../../../base/units/duration-text.ts";
import type { FailureOutcome, RecoveryTable, RecoveryTime, RepairOutlook } from "../../../outages/types.ts";
import type { RankedCause } from "../../causes.ts";
import type { Health, LargeNumber } from "../../data/report.ts";
import type { StageGroup } from "../../data/timeline-types.ts";
import { lastingText } from "../../phrases/lasting.ts";
import type { Selection } from "../../playback/selection.ts";
import type { ExplainedState } from "../../states.ts";
import { type PolicyResults, runValueText } from "../spread.ts";
import type { KeyNumber, ServiceRow, Spread } from "../types.ts";

/**
 * From the highest rank to the lowest:
 * - `answer`: what the scenario asks, or what happened to the requests
 * - `problem`: something else that went wrong
 * - `result`: how another part of the cluster fared
 * - `detail`: anything else. The verdict never states it.
 */
export const SEVERITIES = ["answer", "problem", "result", "detail"] as const;
export type Severity = (typeof SEVERITIES)[number];

/** A fact has any of four forms: sentences, a number, a metric and a highlight. Each output takes those it can show. */
export interface Fact {
  readonly severity: Severity;
  /** The subject, such as `deployment/shop/web`, if there is only one. */
  readonly of?: string;
  /** If the failures take turns: the one in whose runs the fact was found. */
  readonly failure?: string;
  readonly sentences?: readonly string[];
  /**
   * Set if the first sentence starts with a name, a Kubernetes term or an abbreviation, such as `Job` or `DNS`. Any
   * other first word is put in lower case after "With POLICY, ". The released formats do not have this key.
   */
  readonly startsWithName?: boolean;
  /** The remaining sentences, if the table of failures already shows some. The released formats do not have this key. */
  readonly beyondTable?: readonly string[];
  /** The sentences already say which failure they are about. */
  readonly namesFailure?: boolean;
  /** The verdict states it even if that makes the verdict long. It states every `answer` anyway. */
  readonly isEssential?: boolean;
  /** It is listed among the findings. */
  readonly isFinding?: boolean;
  /** Set if it says that the results include the start of the empty cluster. */
  readonly isColdStart?: boolean;
  /** The kind of reason against a PASS that its sentences explain. The JSON output has it. */
  readonly reason?: ReleasedReasonKind | undefined;
  /** Set if the sentences describe a condition of the run. */
  readonly condition?: ConditionName;
  readonly number?: FactNumber | undefined;
  readonly metric?: KeyNumber;
  readonly highlight?: Highlight;
  /** Set if the sentences explain a bad state. It belongs on the first screen if the fact has a `cause` too. */
  readonly diagnosis?: ExplainedState;
  /** Why it happened and what prevents it, as sentences. */
  readonly cause?: { readonly sentence: string; readonly remedy: string };
}

/** What the facts of one policy are found in. */
export interface FactSources {
  readonly input: ScenarioResults;
  readonly results: PolicyResults;
  /** The most harmed Service comes first. */
  readonly services: readonly ServiceRow[];
  readonly causes: readonly RankedCause[];
  readonly recovery: RecoveryTable | null;
  /** If the failures take turns: the same for the runs of each, in the order of the recovery table. */
  readonly underFailures?: readonly FactSources[];
}

/** One of the large numbers beside the verdict of a page. */
export interface FactNumber extends Omit<LargeNumber, "value"> {
  readonly value: number;
  readonly unit: string;
  /** The value as it is shown. */
  readonly text: string;
}

/** A block of the panel beside the topology. */
export interface Highlight {
  readonly title: string;
  readonly rows: readonly HighlightRow[];
  readonly sentences: readonly string[];
}

export interface HighlightRow {
  readonly label: string;
  readonly value: string;
  readonly health?: Health;
  /** A second line. */
  readonly note?: string | undefined;
  /** The length of a bar, from 0 to 1. */
  readonly fraction?: number;
  /** Gives the bar its colour. */
  readonly stage?: StageGroup;
  /** What a click on the row selects. */
  readonly selection?: Selection;
}

/** The value of the worst run, with a note that gives the median. */
export function worstNumber(
  label: string,
  { worst, median, runs, failure }: Spread,
  unit: string,
): FactNumber {
  const [text, usual] = [runValueText(worst, unit), runValueText(median, unit)];
  const number = { label, value: worst.value, unit, text };
  if (runs === 1) return { ...number, notes: failure === undefined ? [] : [`under ${failure}`] };
  if (failure !== undefined)
    return {
      ...number,
      notes: [`worst run: ${failure}`, ...(text === usual ? [] : [`its median: ${usual}`])],
    };
  return {
    ...number,
    notes: [text === usual ? `worst of ${runs} runs` : `worst of ${runs}, median ${usual}`],
  };
}

export type Outage = Pick<RecoveryTime, "course" | keyof RepairOutlook>;

/** Like {@link worstNumber}, for the length of a harm. The length of the run or of the repair is no result. */
export function durationNumber(label: string, spread: Spread, outage: Outage | null | undefined): FactNumber {
  const course = outage?.course;
  const { worst, median } = spread;
  if (course !== "untilRepair" && !worst.censored) return worstNumber(label, spread, "s");
  const number = worstNumber(label, { ...spread, median: median.censored ? worst : median }, "s");
  if (course === "untilRepair") return { ...number, text: lastingText(outage) };
  return { ...number, text: "unknown", notes: [`after ${secondsText(worst.value)}`, ...number.notes] };
}

/** Returns the outcome of the failure that the runs have, or else of the one that is named. */
export function outcomeIn(
  { input, recovery }: FactSources,
  name = input.failure,
): FailureOutcome | undefined {
  return recovery?.failures.find(({ failure }) => failure === (name ?? failure));
}

const ROWS_MAX = 4;

/** Returns a fact that consists of the first rows, or none if there are no rows. */
export function rowsFact(
  severity: Severity,
  title: string,
  rows: readonly HighlightRow[],
  max = ROWS_MAX,
): Fact[] {
  if (rows.length === 0) return [];
  const shown = rows.length > max + 1 ? rows.slice(0, max) : rows;
  const more = rows.length - shown.length;
  return [
    {
      severity,
      highlight: { title, rows: shown, sentences: more === 0 ? [] : [`${more} more in the CSV files`] },
    },
  ];
}

/** Adds to a title which run its values are from, if there are several. */
export function titleFor({ runs }: PolicyResults, title: string, which: string): string {
  return runs.length > 1 ? `${title}, ${which}` : title;
}
