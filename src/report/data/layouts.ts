/** The data of the report that compares layouts. */

import { parseSubject } from "../../base/metrics/subject.js";
import { durationText } from "../../base/units/duration-text.js";
import { SECOND } from "../../base/units/time.js";
import { countText, listText } from "../../base/words.js";
import type { LayoutsDetails } from "../experiment-details.js";
import {
  applicationLatencies,
  failuresOf,
  LATENCY_HEADER,
  latencyText,
  layoutsTable,
  outcomeText,
  type RatedLayout,
  waitsForRepair,
} from "../layouts.js";
import type { LayoutSketch, LayoutsView, LayoutView } from "../layouts-view.js";
import type { ReportInput } from "../report-input.js";
import { proseOf } from "../summary/prose.js";
import { summaryOf } from "../summary/summary.js";
import { NO_VALUE } from "./chart-text.js";
import type { HeatCell, HeatMapData } from "./chart-types.js";
import { recommendationOf } from "./layouts-recommendation.js";
import type { LargeNumber, ReportBase } from "./report.js";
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
  const { chosen, ranked, sentences } = recommendationOf(view);
  const [headline, ...detail] = sentences;
  const layouts = [...ranked, ...view.layouts.filter(({ name }) => !ranked.some((one) => one.name === name))];
  const { header, rows } = layoutsTable(view);
  return {
    kind: "layouts",
    name: "layouts",
    verdict: {
      ...verdictOf({ ...answer, question: "Which layout survives which failure?" }, numbersOf(chosen)),
      ...(headline !== undefined && { headline, detail: detail.join(" ") }),
    },
    text: [
      ...(headline === undefined ? [] : [answer.verdict.text]),
      ...rows.map(
        ([name, ...cells]) =>
          `${name}: ${cells.map((text, index) => `${header[index + 1]} ${text}`).join(", ")}.`,
      ),
    ],

    matrix: matrixOf({ ...view, layouts }, failuresOf(view), (name) => {
      const rated = ranked.find((one) => one.name === name);
      if (rated === undefined) return "not finished";
      return `${headline !== undefined && chosen.includes(rated) ? "recommended," : "survives"} ${rated.survived} of ${rated.cells.length}`;
    }),
    layouts: layouts.map((layout) => ({
      question: layout.question,
      sketch: layout.sketch,
      failures: failuresOf(view).map((failure) => {
        const result = resultOf(layout, failure);
        return result === undefined ? null : failureDetails(result);
      }),
    })),
  };
}

function matrixOf(
  view: LayoutsView,
  failures: readonly string[],
  noteOf: (name: string) => string,
): HeatMapData {
  const applications = applicationLatencies(view);
  const replicated = [
    ...new Set(view.layouts.flatMap(({ sketch }) => sketch?.replication ?? []).map(({ of }) => of)),
  ];
  const time =
    view.replications === 1
      ? "The time in one run"
      : `The mean time over ${countText(view.replications, "run")}`;
  return {
    title: "Recovery from each failure",
    note: `${time} until the success rate recovers without manual action. Select a result to see its causes. etcd's write latency is the median from the nearest and the farthest member.`,
    rowTitle: "layout",
    states: {
      ok: "recovers without data loss",
      degraded: "recovers, but loses data",
      down: "does not recover",
      unknown: "no run finished",
    },
    columns: [
      ...failures,
      LATENCY_HEADER,
      ...applications.map(({ header }) => header),
      ...replicated.map((of) => `${parseSubject(of).name} replication`),
    ],
    rows: view.layouts.map((layout, index) => ({
      name: layout.name,
      note: noteOf(layout.name),
      detail: layout.question,
      cells: [
        ...failures.map((failure) => cellOf(resultOf(layout, failure))),
        {
          text: latencyText(layout.latencies),
          details: layout.latencies.map(
            ({ centre, medianUs }) => `From ${centre}: ${durationText(medianUs)}`,
          ),
        },
        ...applications.map(({ texts }) => ({ text: texts[index] ?? "" })),
        ...replicated.map((of) => replicationCell(layout, of)),
      ],
    })),
  };
}

function replicationCell({ sketch }: LayoutView, application: string): HeatCell | null {
  const own = sketch?.replication?.find(({ of }) => of === application);
  return own === undefined ? null : { text: countText(own.pods, "pod"), note: own.mode };
}

function resultOf({ cells }: LayoutView, failure: string): ReportInput | undefined {
  return cells.find((cell) => cell.failure === failure)?.result;
}

function cellOf(result: ReportInput | undefined): HeatCell {
  if (result === undefined) return { text: NO_VALUE, note: "not tried" };
  const { time, recoveryUs, unrecoveredRuns, lost } = outcomeText(result);
  const runs = result.runs.length;
  if (runs === 0) return { text: time, health: "unknown" };
  if (recoveryUs === null) {
    const partly = unrecoveredRuns < runs ? [`in ${unrecoveredRuns} of ${runs} runs`] : [];
    return { text: time, value: null, note: [...partly, ...lost].join("; "), health: "down" };
  }
  const worstSeconds = Math.max(
    0,
    ...result.summary
      .filter(({ metric }) => metric === "rto")
      .flatMap((row) => (row.runs ?? []).map(({ value }) => value)),
  );
  const isLate = waitsForRepair(result);
  const worst = durationText(worstSeconds * SECOND);
  const spread = runs > 1 && worst !== time ? [`worst run ${worst}`] : [];
  return {
    text: time,
    value: recoveryUs / SECOND,
    note: lost.length > 0 ? lost.join("; ") : isLate ? "only after the repair" : spread[0],
    details: lost.length > 0 || isLate ? spread : [],
    health: lost.length > 0 ? "degraded" : "ok",
  };
}

function failureDetails(result: ReportInput): FailureDetails {
  const { paragraphs, items } = proseOf(summaryOf(result));
  return { sentences: [...paragraphs, ...items], breakdowns: breakdownsOf(result.runs) };
}

/** Describes the first recommended layout. Any others are about as good. */
function numbersOf([layout, ...others]: readonly RatedLayout[]): LargeNumber[] {
  if (layout === undefined) return [];
  const { name, survived, fatal, cells, latencies } = layout;
  const outcomes = cells.map(({ failure, result }) => ({ failure, ...outcomeText(result) }));
  const [slowest] = outcomes
    .filter(({ survives }) => survives)
    .sort((a, b) => (b.recoveryUs ?? 0) - (a.recoveryUs ?? 0));
  const lossy = outcomes.filter(({ lost }) => lost.length > 0).map(({ failure }) => failure);
  const [application] = applicationLatencies({ layouts: [layout], replications: 0 });
  return [
    {
      label: "Failures survived",
      value: `${survived} of ${cells.length}`,
      notes: [others.length === 0 ? name : `${name} and ${others.length} more`],
      health: fatal.length === 0 ? "ok" : "degraded",
    },
    ...(slowest
      ? [{ label: "Slowest recovery", value: slowest.time, notes: [slowest.failure, "mean of the runs"] }]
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
