/** Describes a comparison of layouts, with a row for each layout. */

import { isKnownToMiss, isUndecidedIn } from "../../assessment/choice/layouts/layout-judgement.ts";
import {
  hasClusters,
  hasVerdicts,
  isReplicatedDifferently,
  outcomeOf,
} from "../../assessment/choice/layouts/layout-outcomes.ts";
import {
  isRecommended,
  type LayoutRanking,
  rankLayouts,
} from "../../assessment/choice/layouts/layout-ranking.ts";
import type { LayoutsView } from "../../assessment/choice/layouts/layouts-view.ts";
import type { RatedLayout } from "../../assessment/choice/layouts/rated-layout.ts";
import { METRICS } from "../../base/metrics/metric-table.ts";
import { parseSubject } from "../../base/metrics/subject.ts";
import { boundsText, capitalised, countText, rangeText } from "../../base/words.ts";
import type { VariantVerdict } from "../../experiments/execution/kind.ts";
import { addedLatencyText } from "../added-latency.ts";
import type { LayoutsDetails } from "../experiment-details.ts";
import {
  applicationLatencies,
  clustersText,
  hasStandIn,
  LATENCY_HEADER,
  latencyText,
  nodeCountOf,
  priceText,
  requestLatencyOf,
  searchedText,
} from "../layouts.ts";
import { yearlyCell } from "../recovery-text.ts";
import { NONE } from "../terminal/estimates.ts";
import { calleeSentence } from "../uncovered-text.ts";
import { furtherSentences, missNotes, requiredNotes, warningNotes } from "./answer-notes.ts";
import { type OfferedColumn, withinFirstScreen } from "./column-budget.ts";
import { withFailedLayouts } from "./failed-layouts.ts";
import { type FailureGroup, failureColumn, failureGroups } from "./layout-failures.ts";
import { answerParts, type ComparisonReader, rankedNotes } from "./notes.ts";
import { type CandidateResult, resultColumn } from "./result-column.ts";
import type { ComparisonColumn, ComparisonTable, ComparisonView } from "./types.ts";

export const REQUEST_LATENCY_NOTE = "Request latency is what the network and commits normally add.";

export function layoutsComparison(
  { answer, view, commands }: LayoutsDetails,
  verdicts: readonly VariantVerdict[],
  reader: ComparisonReader = {},
): ComparisonView {
  const ranking = rankLayouts(view);
  const objectives = view.layouts.flatMap(({ cells }) => cells.flatMap(({ result }) => result.objectives));
  return {
    ...answerParts(answer),
    simulated: [{ text: simulatedText(view), rank: 0 }, ...requiredNotes(objectives, METRICS.Scenario)],
    table: tableOf(ranking, view),
    reasons: [
      warningNotes(answer, reader),
      withFailedLayouts(furtherSentences(answer), ranking, commands),
      rankedNotes([calleeText(ranking)]),
      missNotes(verdicts),
    ],
  };
}

function simulatedText({ layouts }: LayoutsView): string {
  const counts = layouts.map(({ cells }) => cells.flatMap((cell) => cell.worstOf ?? cell).length);
  const isSingle = counts.every((count) => count === 1);
  const failures = `${boundsText(counts, String)} ${isSingle ? "failure" : "failures"}`;
  const runCounts = layouts.flatMap(({ cells }) => cells.map(({ result }) => result.replications));
  return `Simulated: ${countText(layouts.length, "layout")}, each under ${failures}, with ${rangeText(runCounts, "run")} per failure.`;
}

/** The cells show only Services with users. The sentence is about the best layout, which the user would build. */
function calleeText({ ranked: [best] }: LayoutRanking): string {
  const sentence = calleeSentence(best?.cells.flatMap((cell) => outcomeOf(cell) ?? []) ?? []);
  return sentence === "" ? "" : `${best?.name}: ${sentence}`;
}

/** The usual widths of the cells, such as `✕ until repair` and `3.7ms to 14ms`. */
const WIDTHS = { nodes: 5, figure: 7, recovery: 14, range: 14 };
const FAILURE_COLUMNS = { fewest: 2, most: 3 };

/** A third failure gets a column only if it fits beside those that every comparison of layouts shows. */
export function shownFailureGroups(ranking: LayoutRanking, view: LayoutsView): FailureGroup[] {
  const groupsOf = (count: number) => failureGroups(ranking, view.isEachFailure === true, count);
  const most = groupsOf(FAILURE_COLUMNS.most);
  const offered = offeredColumns(ranking, most).flatMap((entry) =>
    entry.priority === 0 ? { ...entry, priority: 1 } : [],
  );
  const fits = withinFirstScreen(offered, namesWidthOf(ranking)).every(({ isDetail }) => !isDetail);
  return fits ? most : groupsOf(FAILURE_COLUMNS.fewest);
}

function namesWidthOf({ ranked }: LayoutRanking): number {
  return Math.max(...ranked.map(({ name }) => name.length));
}

function offeredColumns(ranking: LayoutRanking, groups: readonly FailureGroup[]): OfferedColumn[] {
  const { ranked } = ranking;
  const offered = (columns: readonly ComparisonColumn[], priority: number, width: number): OfferedColumn[] =>
    columns.map((column) => ({ column, priority, width }));
  const stores = applicationLatencies(ranked).flatMap(({ of, header, texts }) => {
    const columns = columnOf(ranked, { id: `writeLatency:${of}`, title: header }, (_, index) => texts[index]);
    return offered(columns, isReplicatedDifferently(of, ranked) ? 2 : Infinity, WIDTHS.figure);
  });
  const requests = columnOf(
    ranked,
    { id: "requestLatency", title: "Request latency", notes: [REQUEST_LATENCY_NOTE] },
    (layout) => addedLatencyText(requestLatencyOf(layout)?.ms),
  );
  const etcd = columnOf(ranked, { id: "writeLatency:etcd", title: LATENCY_HEADER }, ({ latencies }) =>
    latencyText(latencies),
  );
  return [
    ...offered(nodeColumns(ranked), 0, WIDTHS.nodes),
    ...offered(costColumns(ranked), 0, WIDTHS.figure),
    ...offered(
      groups.map((group) => failureColumn(group, ranking)),
      0,
      WIDTHS.recovery,
    ),
    ...offered(requests, 1, WIDTHS.figure),
    ...stores,
    ...offered(etcd, 3, WIDTHS.range),
    ...offered(designColumns(ranked), Infinity, WIDTHS.range),
    ...offered(resultColumns(ranked), 0, WIDTHS.figure),
  ];
}

function tableOf(ranking: LayoutRanking, view: LayoutsView): ComparisonTable {
  const { ranked, chosen } = ranking;
  const isSampled = ranked.some(({ cells }) => cells.some(({ result }) => result.placements?.samples));
  return {
    noun: ["layout", "layouts"],
    rows: ranked.map((layout) => ({
      name: layout.name,
      isChosen: chosen.includes(layout) && isRecommended(ranking),
      isExplained: layout.cells.some(isKnownToMiss),
    })),
    columns: withinFirstScreen(
      offeredColumns(ranking, shownFailureGroups(ranking, view)),
      namesWidthOf(ranking),
    ),
    notes: [
      `Times are the longest recovery (RTO) in any run${isSampled ? " or sampled placement" : ""}.${searchedText(view)}`,
    ],
    file: "recovery.csv",
  };
}

/** Returns no column if no layout has a value. */
function columnOf(
  layouts: readonly RatedLayout[],
  column: Omit<ComparisonColumn, "cells">,
  textOf: (layout: RatedLayout, index: number) => string | undefined,
): ComparisonColumn[] {
  const cells = layouts.map((layout, index) => ({ text: textOf(layout, index) ?? NONE }));
  return cells.some(({ text }) => text !== NONE) ? [{ ...column, cells }] : [];
}

function nodeColumns(layouts: readonly RatedLayout[]): ComparisonColumn[] {
  return columnOf(
    layouts,
    { id: "nodes", title: "Nodes" },
    (layout) => `${nodeCountOf(layout)}${hasStandIn(layout) ? " + standby" : ""}`,
  );
}

function costColumns(layouts: readonly RatedLayout[]): ComparisonColumn[] {
  return [
    ...columnOf(layouts, { id: "price", title: "Price a month" }, (layout) =>
      layout.sketch.pricePerHour === undefined ? undefined : priceText(layout) || "unknown",
    ),
    ...columnOf(
      layouts,
      { id: "downtime", title: "Downtime per year" },
      ({ year }) => year && yearlyCell({ downtimePerYear: year.downtime }),
    ),
  ];
}

function designColumns(layouts: readonly RatedLayout[]): ComparisonColumn[] {
  const replicated = new Set(layouts.flatMap(({ sketch }) => sketch.replication).map(({ of }) => of));
  return [
    ...columnOf(layouts, { id: "clusters", title: "Clusters" }, (layout) =>
      hasClusters(layouts) ? clustersText(layout) : undefined,
    ),
    ...[...replicated].flatMap((store) => {
      const title = capitalised(`replication of ${parseSubject(store).name}`);
      return columnOf(layouts, { id: `replication:${store}`, title }, ({ sketch }) => {
        const replication = sketch.replication.find(({ of }) => of === store);
        return replication && `${countText(replication.pods, "pod")}, ${replication.mode}`;
      });
    }),
  ];
}

function resultColumns(layouts: readonly RatedLayout[]): ComparisonColumn[] {
  if (!layouts.some(({ cells, hasUntested }) => hasUntested || cells.some(hasVerdicts))) return [];
  return [resultColumn(layouts.map(resultOf))];
}

function resultOf({ cells, hasUntested }: RatedLayout): CandidateResult {
  const isAtRisk = cells.some((cell) => outcomeOf(cell)?.atRisk);
  if (cells.some(isKnownToMiss)) return { result: "missed", isAtRisk };
  if (cells.some(isUndecidedIn)) return { result: "undecided", isAtRisk };
  return { result: hasUntested || !cells.some(hasVerdicts) ? "untested" : "met", isAtRisk };
}
