/** The data of the report that compares layouts. */

import { parseSubject } from "../../base/metrics/subject.js";
import { durationText } from "../../base/units/duration-text.js";
import { countText, listText, nameText } from "../../base/words.js";
import type { LayoutsDetails } from "../experiment-details.js";
import { type LayoutRanking, type RatedLayout, rankLayouts } from "../layout-ranking.js";
import {
  applicationLatencies,
  cellOf,
  LATENCY_HEADER,
  latencyText,
  layoutsTable,
  lossTexts,
  outcomeOf,
  type Shortfall,
  shortfallOf,
  timeText,
  valueColumns,
} from "../layouts.js";
import type { LayoutCell, LayoutSketch, LayoutView } from "../layouts-view.js";
import { yearlyCell } from "../recovery-text.js";
import type { ReportInput } from "../report-input.js";
import { proseOf } from "../summary/prose.js";
import { summaryOf } from "../summary/summary.js";
import { NO_VALUE } from "./chart-text.js";
import type { HeatCell, HeatMapData } from "./chart-types.js";
import type { Health, LargeNumber, ReportBase } from "./report.js";
import { type Breakdown, breakdownsOf } from "./run-breakdowns.js";
import { verdictOf } from "./verdict.js";

export interface LayoutsReport extends ReportBase {
  readonly kind: "layouts";

  /** Its first columns are the failures. */
  readonly matrix: HeatMapData;
  /** In the order of the matrix's rows. */
  readonly layouts: readonly LayoutDetails[];
}

export interface LayoutDetails {
  readonly question: string;
  readonly sketch: LayoutSketch | undefined;
  /** In the order of the matrix's columns. An entry is null if the layout does not define that failure. */
  readonly failures: readonly (FailureDetails | null)[];
}

export interface FailureDetails {
  readonly sentences: readonly string[];
  readonly breakdowns: readonly Breakdown[];
}

export function layoutsReport({ answer, view }: LayoutsDetails): LayoutsReport {
  const ranking = rankLayouts(view);
  const { header, rows } = layoutsTable(view);
  return {
    kind: "layouts",
    name: "layouts",
    verdict: verdictOf({ ...answer, question: "Which layout survives which failure?" }, numbersOf(ranking)),
    text: rows.map(
      ([name, ...cells]) =>
        `${name}: ${cells.map((text, index) => `${header[index + 1]} ${text}`).join(", ")}.`,
    ),
    matrix: matrixOf(ranking, view.replications),
    layouts: ranking.layouts.map((layout) => ({
      question: layout.question,
      sketch: layout.sketch,
      failures: [...ranking.shared, ...ranking.unshared].map((failure) => {
        const cell = cellOf(layout, failure);
        return cell === undefined ? null : failureDetails(cell.result);
      }),
    })),
  };
}

function matrixOf(
  { layouts, chosen, shared, unshared, rated }: LayoutRanking,
  replications: number,
): HeatMapData {
  const figures = [...applicationLatencies(layouts), ...valueColumns(layouts)];
  const replicated = [
    ...new Set(layouts.flatMap(({ sketch }) => sketch?.replication ?? []).map(({ of }) => of)),
  ];
  const noteOf = (layout: RatedLayout): string =>
    !layout.isFinished || shared.length + rated.length === 0
      ? "not ranked"
      : `${chosen.includes(layout) ? "recommended," : "survives"} ${layout.survived} of ${shared.length}`;
  return {
    title: "Recovery from each failure",
    note: `The recovery time (RTO) in ${replications === 1 ? "one run" : `the worst of ${replications} runs`}. Select a result to see its causes. etcd's write latency is the median from the nearest and the farthest member.`,
    rowTitle: "layout",
    states: {
      ok: "recovers by itself without data loss",
      degraded: "loses data, or needs manual action",
      down: "does not recover while the failure lasts",
      unknown: "not tested",
    },
    columns: [
      ...shared,
      ...unshared.map((failure) => (rated.includes(failure) ? failure : `${failure} (not ranked)`)),
      LATENCY_HEADER,
      ...figures.map(({ header }) => header),
      ...replicated.map((of) => `${parseSubject(of).name} replication`),
    ],
    rows: layouts.map((layout, index) => ({
      name: layout.name,
      note: noteOf(layout),
      detail: layout.question,
      cells: [
        ...[...shared, ...unshared].map((failure) => heatCell(cellOf(layout, failure))),
        {
          text: latencyText(layout.latencies),
          details: layout.latencies.map(
            ({ centre, medianUs }) => `From ${centre}: ${durationText(medianUs)}`,
          ),
        },
        ...figures.map(({ texts }) => ({ text: texts[index] ?? "" })),
        ...replicated.map((of) => replicationCell(layout, of)),
      ],
    })),
  };
}

function replicationCell({ sketch }: LayoutView, application: string): HeatCell | null {
  const own = sketch?.replication?.find(({ of }) => of === application);
  return own === undefined ? null : { text: countText(own.pods, "pod"), note: own.mode };
}

const HEALTH: Readonly<Record<Shortfall, Health>> = {
  notRun: "unknown",
  noTraffic: "unknown",
  wasDown: "down",
  none: "down",
  repair: "down",
  manual: "degraded",
  noQuorum: "degraded",
  dataLoss: "degraded",
};

function heatCell(cell: LayoutCell | undefined): HeatCell {
  if (cell === undefined) return { text: NO_VALUE, note: "not tried" };
  const outcome = outcomeOf(cell);
  const shortfall = shortfallOf(outcome);
  const health = shortfall === null ? "ok" : HEALTH[shortfall];
  return {
    text: timeText(outcome),
    value: health === "down" ? null : (outcome?.rto?.value ?? null),
    note: lossTexts(outcome).join("; ") || undefined,
    health,
  };
}

function failureDetails(result: ReportInput): FailureDetails {
  const { paragraphs, items } = proseOf(summaryOf(result));
  return { sentences: [...paragraphs, ...items], breakdowns: breakdownsOf(result.runs) };
}

/** Describes the first recommended layout. Any others are about as good. */
function numbersOf({ chosen: [layout, ...others], shared }: LayoutRanking): LargeNumber[] {
  if (layout === undefined) return [];
  const { name, survived, cells, latencies, outcomes, year } = layout;
  const [slowest] = outcomes
    .filter((outcome) => shortfallOf(outcome) === null)
    .sort((a, b) => (b.rto?.value ?? 0) - (a.rto?.value ?? 0));
  const lossy = cells.filter((cell) => lossTexts(outcomeOf(cell)).length > 0).map(({ failure }) => failure);
  const [application] = applicationLatencies([layout]);
  return [
    {
      label: cells.length > shared.length ? "Shared failures survived" : "Failures survived",
      value: `${survived} of ${shared.length}`,
      notes: [others.length === 0 ? name : `${name} and ${others.length} more`],
      health: cells.every((cell) => shortfallOf(outcomeOf(cell)) === null) ? "ok" : "degraded",
    },
    ...(year
      ? [
          {
            label: "Downtime per year",
            value: yearlyCell({ downtimePerYear: year.downtime }),
            notes: [nameText(year.of)],
          },
        ]
      : []),
    ...(slowest && !year
      ? [
          {
            label: "Slowest of these recoveries",
            value: timeText(slowest),
            notes: [slowest.failure, "worst run"],
          },
        ]
      : []),
    {
      label: "Failures that lose data",
      value: String(lossy.length),
      notes: lossy.length === 0 ? [] : [listText(lossy, 2)],
      health: lossy.length === 0 ? "ok" : "degraded",
    },
    {
      label: application?.header ?? LATENCY_HEADER,
      value: application?.texts[0] ?? latencyText(latencies),
      notes: [],
    },
  ];
}
