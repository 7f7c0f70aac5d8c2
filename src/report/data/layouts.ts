/** The data of the report that compares layouts. */

import { missedIn } from "../../assessment/choice/layouts/layout-judgement.ts";
import {
  carriedFraction,
  cellOf,
  hasClusters,
  isScaledDown,
  type LayoutShortfall,
  lossesOf,
  outcomeOf,
  shortfallOf,
} from "../../assessment/choice/layouts/layout-outcomes.ts";
import {
  isRecommended,
  type LayoutRanking,
  rankLayouts,
} from "../../assessment/choice/layouts/layout-ranking.ts";
import type { LayoutSketch } from "../../assessment/choice/layouts/layout-sketch.ts";
import type { LayoutCell, LayoutView } from "../../assessment/choice/layouts/layouts-view.ts";
import type { RatedLayout } from "../../assessment/choice/layouts/rated-layout.ts";
import type { ScenarioResults } from "../../assessment/scenario-results.ts";
import { amountText } from "../../base/metrics/metric-text.ts";
import { fractionText } from "../../base/metrics/remaining-capacity.ts";
import { countText, listText, nameText } from "../../base/words.ts";
import type { VariantVerdict } from "../../experiments/execution/kind.ts";
import { isBeyondRepair } from "../../outages/types.ts";
import { layoutsComparison } from "../comparison/layouts.ts";
import { comparisonTexts, pageVerdictOf } from "../comparison/notes.ts";
import type { ComparisonView } from "../comparison/types.ts";
import type { LayoutsDetails } from "../experiment-details.ts";
import { failuresByInterest } from "../layout-failures.ts";
import { hasStandIn, lossTexts, priceText, quorumText, storeName, timeParts, timeText } from "../layouts.ts";
import { lastingText } from "../phrases/lasting.ts";
import { rpoCell, yearlyCell } from "../recovery-text.ts";
import { proseOf } from "../summary/prose.ts";
import { summaryOf } from "../summary/summary.ts";
import { NO_VALUE } from "./chart-text.ts";
import type { HeatCell, HeatMapData } from "./chart-types.ts";
import type { Health, LargeNumber, ReportBase } from "./report.ts";
import { type Breakdown, breakdownsOf } from "./run-breakdowns.ts";
import { resultWord } from "./service-states.ts";

export interface LayoutsReport extends ReportBase {
  readonly kind: "layouts";
  readonly comparison: ComparisonView;
  /** It has a column for each failure. */
  readonly matrix: HeatMapData;
  /** In the order of the matrix's rows. */
  readonly layouts: readonly LayoutDetails[];
}

export interface LayoutDetails {
  readonly question: string;
  readonly sketch: LayoutSketch;
  /** In the order of the matrix's columns. An entry is null if the layout does not define that failure. */
  readonly failures: readonly (FailureDetails | null)[];
}

export interface FailureDetails {
  readonly sentences: readonly string[];
  readonly breakdowns: readonly Breakdown[];
}

export function layoutsReport(details: LayoutsDetails, verdicts: readonly VariantVerdict[]): LayoutsReport {
  const ranking = rankLayouts(details.view);
  const comparison = { ...layoutsComparison(details, verdicts), question: "Which layout should I choose?" };
  const failures = failuresByInterest(ranking);
  return {
    kind: "layouts",
    name: "layouts",
    displayNames: details.generatedNames,
    verdict: pageVerdictOf(comparison, numbersOf(ranking)),
    text: comparisonTexts(comparison),
    comparison,
    matrix: matrixOf(ranking, failures),
    layouts: ranking.ranked.map((layout) => ({
      question: layout.question,
      sketch: layout.sketch,
      failures: failures.map((failure) => {
        const cell = cellOf(layout, failure);
        return cell === undefined ? null : failureDetails(cell.result);
      }),
    })),
  };
}

function matrixOf(ranking: LayoutRanking, failures: readonly string[]): HeatMapData {
  const { ranked: layouts, chosen, passes, steps, shared, rated } = ranking;
  const noteOf = (layout: RatedLayout): string => {
    if (!layout.isFinished || chosen.length === 0) return "not ranked";
    if (chosen.includes(layout) && isRecommended(ranking)) return "recommended";
    if (chosen.includes(layout) && !passes && steps.length > 0) return "nearest";
    return `recovers by itself from ${layout.recovered} of ${shared.length}`;
  };
  return {
    title: "Recovery from each failure",
    note: "The longest recovery time (RTO). Select a result to see its causes.",
    rowTitle: "layout",
    states: {
      ok: "recovers by itself, and loses nothing",
      degraded: `${layouts.some(({ outcomes }) => outcomes.some(({ atRisk }) => atRisk)) ? "is at risk, " : ""}loses data, a quorum or capacity, or needs manual action`,
      down: "does not recover, or misses an objective",
      unknown: "not known",
    },
    columns: failures.map((failure) =>
      shared.includes(failure) || rated.includes(failure) ? failure : `${failure} (not compared)`,
    ),
    rows: layouts.map((layout) => ({
      name: layout.name,
      note: [noteOf(layout), ...(hasClusters(layouts) ? [clusterCountText(layout)] : [])].join(" · "),
      detail: layout.question,
      cells: failures.map((failure) => heatCell(cellOf(layout, failure))),
    })),
  };
}

function clusterCountText(layout: LayoutView): string {
  return countText(layout.sketch.clusters.length + Number(hasStandIn(layout)), "cluster");
}

const HEALTH: Readonly<Record<LayoutShortfall, Health>> = {
  notRun: "unknown",
  noTraffic: "unknown",
  wasDown: "down",
  untilRepair: "down",
  unknown: "unknown",
  pending: "degraded",
  scaledDown: "degraded",
  manual: "degraded",
  noPrimary: "degraded",
  noQuorum: "degraded",
  dataLoss: "degraded",
};

/** The characters that fit into the first line of a cell. */
const CELL_LENGTH_MAX = 12;

function heatCell(cell: LayoutCell | undefined): HeatCell {
  if (cell === undefined) return { text: NO_VALUE, note: "not tried" };
  const outcome = outcomeOf(cell);
  const shortfall = shortfallOf(outcome);
  const isMissed = missedIn(cell).length > 0;
  const health = shortfall !== null ? HEALTH[shortfall] : outcome?.atRisk ? "degraded" : "ok";
  const pending = outcome?.capacity.pendingPods ?? 0;
  // The whole text would not fit into a cell.
  const isUnknown = shortfall === "unknown" && outcome?.rto?.course === "unknown";
  const [time, remark] =
    timeText(outcome).length > CELL_LENGTH_MAX ? timeParts(outcome) : [timeText(outcome)];
  const notes = [
    ...(remark === undefined ? [] : [remark]),
    ...(isUnknown ? [`after ${amountText(outcome.rto.value, "s")}`] : []),
    ...(isMissed && health !== "down" ? ["misses an objective"] : []),
    ...(outcome?.atRisk ? [resultWord("atRisk")] : []),
    ...(pending > 0 ? [`${countText(pending, "pod")} Pending`] : []),
    ...(quorumText(outcome) === "" ? [] : [`quorum ${quorumText(outcome)}`]),
    ...(outcome && isScaledDown(outcome) ? [`capacity ${fractionText(carriedFraction(outcome) ?? 0)}`] : []),
  ];
  const losses = (outcome ? lossesOf(outcome) : []).map((one) => `${storeName(one)} RPO ${rpoCell(one)}`);
  return {
    text: isUnknown ? "unknown" : time,
    value: outcome?.rto?.course === "recovers" ? outcome.rto.value : null,
    note:
      [notes, losses]
        .map((texts) => texts.join(", "))
        .filter(Boolean)
        .join("; ") || undefined,
    details: lossTexts(outcome),
    health: isMissed && health !== "unknown" ? "down" : health,
  };
}

function failureDetails(result: ScenarioResults): FailureDetails {
  const { paragraphs, items } = proseOf(summaryOf(result));
  return { sentences: [...paragraphs, ...items], breakdowns: breakdownsOf(result.runs) };
}

/** Describes the layout that comes first. */
function numbersOf({ chosen: [layout], shared, hasObjectives }: LayoutRanking): LargeNumber[] {
  if (layout === undefined) return [];
  const { name, recovered, year } = layout;
  const number = (label: string, value: string | undefined, ...notes: string[]): LargeNumber[] =>
    value ? [{ label, value, notes: [name, ...notes] }] : [];
  return [
    ...number("Recovers by itself from", `${recovered} of ${shared.length}`),
    ...slowestNumber(layout, hasObjectives),
    ...number(
      "Downtime per year",
      year && yearlyCell({ downtimePerYear: year.downtime }),
      nameText(year?.of ?? ""),
    ),
    ...number("Price a month", priceText(layout)),
  ];
}

/** A failure without a recovery is slower than any that has one. */
function slowestNumber({ name, outcomes }: RatedLayout, hasObjectives: boolean): LargeNumber[] {
  const label = "Slowest recovery";
  const having = (course: "recovers" | "untilRepair" | "unknown") =>
    outcomes.filter(({ rto }) => rto?.course === course);
  const [slowest] = having("recovers").sort((a, b) => (b.rto?.value ?? 0) - (a.rto?.value ?? 0));
  const [lasting, unknown] = [having("untilRepair"), having("unknown")];
  if (lasting.length + unknown.length === 0)
    return slowest ? [{ label, value: timeText(slowest), notes: [name, slowest.failure] }] : [];
  const beyondRepair = lasting.find(({ rto }) => isBeyondRepair(rto));
  const [value, open] = lasting.length > 0 ? [lastingText(beyondRepair?.rto), lasting] : ["unknown", unknown];
  const others = slowest ? [`${timeText(slowest)} where it recovers`] : [];
  const failures = listText(
    open.map(({ failure }) => failure),
    2,
  );
  // An objective under the same failure can be about another Service, which recovers.
  const isUncovered =
    hasObjectives &&
    open.every(({ rows }) =>
      rows.every(({ rto, bounded }) => rto?.course === "recovers" || !bounded.includes("rto")),
    );
  const notes = [
    name,
    `under ${failures}`,
    ...(isUncovered ? ["no RTO objective covers that"] : []),
    ...others,
  ];
  return [{ label, value, notes }];
}
