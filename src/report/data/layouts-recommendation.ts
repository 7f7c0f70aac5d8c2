/**
 * Recommends a layout. Of those that survive the most failures, it prefers the ones that lose the least data,
 * then those with the fastest writes, then those that recover soonest.
 */

import { listText } from "../../base/words.js";
import {
  applicationLatencies,
  LATENCY_HEADER,
  latencyText,
  outcomeText,
  type RatedLayout,
  ratedLayouts,
  waitsForRepair,
} from "../layouts.js";
import type { LayoutsView } from "../layouts-view.js";
import type { MetricSummary } from "../report-input.js";

export interface Recommendation {
  /** The layouts that finished their runs, the best first. */
  readonly ranked: readonly RatedLayout[];
  /** The best layouts, which the results do not separate. */
  readonly chosen: readonly RatedLayout[];
  /** What sets them apart from the others that survive as many failures, such as "the fastest writes". */
  readonly merits: readonly string[];
  /** The first one is the recommendation. There are none if no layout is better than another. */
  readonly sentences: readonly string[];
}

interface Criterion {
  /** Completes the sentence "It has ...". */
  readonly merit: string;
  /** Lower is better. */
  readonly cost: (layout: RatedLayout) => number;
  /** Costs that differ by at most this much, or by {@link RELATIVE_TOLERANCE}, count as equal. */
  readonly tolerance: number;
}

const RELATIVE_TOLERANCE = 0.15;

const WRITE_LATENCY: Criterion = { merit: "the fastest writes", cost: writeLatencyMs, tolerance: 1 };

const CRITERIA: readonly Criterion[] = [
  {
    merit: "the least data loss",
    cost: (layout) => lostWrites(layout).filter(({ censored }) => censored > 0).length,
    tolerance: 0,
  },
  {
    merit: "the least data loss",
    cost: (layout) => Number(lostWrites(layout).some(({ mean }) => Math.round(mean ?? 0) > 0)),
    tolerance: 0,
  },
  {
    merit: "the least data loss",
    cost: (layout) => sum(lostWrites(layout).map(({ mean }) => mean ?? 0)),
    tolerance: 5,
  },
  WRITE_LATENCY,
  {
    merit: "the fastest recovery",
    cost: ({ cells }) => sum(cells.map(({ result }) => outcomeText(result).recoveryUs ?? 0)),
    tolerance: 5_000_000,
  },
];

export function recommendationOf(view: LayoutsView): Recommendation {
  const rated = ratedLayouts(view);
  const [first] = rated;
  if (first === undefined || first.survived === 0)
    return { ranked: rated, chosen: [], merits: [], sentences: [] };
  const leaders = rated.filter(
    ({ survived, fatal }) => survived === first.survived && fatal.length === first.fatal.length,
  );
  const merits = new Set<string>();
  let chosen = leaders;
  for (const criterion of CRITERIA) {
    const best = bestBy(criterion, chosen);
    if (best.length < chosen.length) merits.add(criterion.merit);
    chosen = best;
  }
  const choice = choiceSentences(chosen, [...merits], rated.length);
  const ranked = [...chosen, ...rated.filter((layout) => !chosen.includes(layout))];
  return {
    ranked,
    chosen,
    merits: [...merits],
    sentences:
      choice.length === 0 ? [] : [...choice, ...tradeOff(chosen, leaders), ...untested(view, chosen)],
  };
}

function choiceSentences(chosen: readonly RatedLayout[], merits: readonly string[], count: number): string[] {
  if (chosen.length === count) return [];
  const { survived = 0, cells = [] } = chosen[0] ?? {};
  const fatal = [...new Set(chosen.flatMap((layout) => layout.fatal))];
  const late = cells.flatMap(({ failure, result }) =>
    !fatal.includes(failure) && waitsForRepair(result) ? failure : [],
  );
  const [subject, has] = chosen.length === 1 ? ["it", "has"] : ["they", "have"];
  return [
    `Choose ${namesText(chosen)}: ${subject} ${chosen.length === 1 ? "survives" : "survive"} ${survived} of ${cells.length} failures without manual action or data loss.`,
    ...(merits.length === 0
      ? []
      : [`Of the layouts that survive as many, ${subject} ${has} ${listText(merits)}.`]),
    ...(chosen.length === 1 ? [] : ["These failures do not separate them further."]),
    ...(fatal.length === 0 ? [] : [`Not survived: ${listText(fatal)}.`]),
    ...(late.length === 0 ? [] : [`Under ${listText(late)}, requests fail until the repair.`]),
  ];
}

/** Names the layouts that write faster than the recommended ones, which they do at the price of more lost data. */
function tradeOff(chosen: readonly RatedLayout[], leaders: readonly RatedLayout[]): string[] {
  const fastest = bestBy(WRITE_LATENCY, leaders);
  if (fastest.some((layout) => chosen.includes(layout))) return [];
  const layouts = [...fastest.slice(0, 1), ...chosen.slice(0, 1)];
  const [application] = applicationLatencies({ layouts, replications: 0 });
  const [faster, slower] = application?.texts ?? layouts.map(({ latencies }) => latencyText(latencies));
  return [
    `If you can accept more data loss, choose ${namesText(fastest)}: the ${application?.header ?? LATENCY_HEADER} is ${faster} instead of ${slower}.`,
  ];
}

/** A layout that defines fewer failures cannot survive as many, so its place in the ranking says little. */
function untested({ layouts }: LayoutsView, [best]: readonly RatedLayout[]): string[] {
  const names = layouts
    .filter(({ cells }) => cells.length < (best?.cells.length ?? 0))
    .map(({ name }) => name);
  return names.length === 0
    ? []
    : [`Fewer failures were tried on ${listText(names)}, so compare those column by column.`];
}

function bestBy({ cost, tolerance }: Criterion, layouts: readonly RatedLayout[]): RatedLayout[] {
  const least = Math.min(...layouts.map(cost));
  return layouts.filter((layout) => cost(layout) <= least + Math.max(tolerance, RELATIVE_TOLERANCE * least));
}

function rowsOf({ cells }: RatedLayout, metric: string): MetricSummary[] {
  return cells.flatMap(({ result }) => result.summary.filter((row) => row.metric === metric));
}

/** A censored value means that every copy of the data was lost. */
function lostWrites(layout: RatedLayout): MetricSummary[] {
  return rowsOf(layout, "writesLost");
}

/** That of the slowest application if one reports it, and otherwise that of etcd from its farthest member. */
function writeLatencyMs(layout: RatedLayout): number {
  const applications = rowsOf(layout, "writeLatency").flatMap(({ mean }) => mean ?? []);
  return Math.max(
    0,
    ...(applications.length > 0 ? applications : layout.latencies.map(({ medianUs }) => medianUs / 1_000)),
  );
}

function namesText(layouts: readonly RatedLayout[]): string {
  const names = layouts.map(({ name }) => name);
  return names.length === 1 ? names.join() : `${names.slice(0, -1).join(", ")} or ${names.at(-1)}`;
}

function sum(values: readonly number[]): number {
  return values.reduce((total, value) => total + value, 0);
}
