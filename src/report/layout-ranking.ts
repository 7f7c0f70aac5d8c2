/**
 * Ranks layouts on the failures that all of them have, so that none gains or loses by what its file leaves out. Each
 * criterion in turn removes the layouts that are clearly worse than the best of those that remain.
 */

import { SECOND, YEAR } from "../base/units/time.js";
import { hasLostData } from "../outages/recovery-table.js";
import type { FailureOutcome, RecoveryRow, ServiceYear } from "../outages/types.js";
import { yearlyAvailability } from "../outages/yearly.js";
import { cellOf, failuresOf, outcomeOf, shortfallOf } from "./layouts.js";
import type { LayoutsView, LayoutView } from "./layouts-view.js";

export interface RatedLayout extends LayoutView {
  /** Whether each shared failure has a finished run. Other layouts are not ranked. */
  readonly isFinished: boolean;
  /** Those of the shared failures. */
  readonly outcomes: readonly FailureOutcome[];
  readonly survived: number;
  /** The worst Service under the rated failures, and under all of the layout's own failures that have rates. */
  readonly year: ServiceYear | undefined;
  readonly ownYear: ServiceYear | undefined;
}

export type Merit = "survival" | "availability" | "data" | "writes" | "recovery";

export interface LayoutRanking {
  /** The failures that every layout has, and the others. */
  readonly shared: readonly string[];
  readonly unshared: readonly string[];
  /** The failures that the availability covers. No layout lacks their rates, or lacks them by omission. */
  readonly rated: readonly string[];
  /** The best comes first. */
  readonly layouts: readonly RatedLayout[];
  /** The recommended layouts. There are none if all are alike, or if the best survives nothing and is no more available. */
  readonly chosen: readonly RatedLayout[];
  /** The criteria that separated the layouts, in their order. */
  readonly merits: readonly Merit[];
  /** The layouts that survive as many failures as the chosen ones, are as available, and write faster but lose more data. */
  readonly faster: readonly RatedLayout[];
}

interface Criterion {
  readonly merit: Merit;
  /** Lower is better. */
  readonly cost: (layout: RatedLayout) => number;
  /** If it is set, costs count as equal if they differ by at most this much, or by {@link RELATIVE_TOLERANCE}. */
  readonly tolerance?: number;
}

const RELATIVE_TOLERANCE = 0.15;

const SURVIVAL: Criterion = { merit: "survival", cost: ({ survived }) => -survived };
const AVAILABILITY: Criterion = { merit: "availability", cost: downtimeSeconds, tolerance: 5 };
const WRITE_LATENCY: Criterion = { merit: "writes", cost: writeLatencyMs, tolerance: 1 };

const TIE_BREAKERS: readonly Criterion[] = [
  { merit: "data", cost: (layout) => losses(layout).filter(({ rpo }) => rpo?.censored).length },
  { merit: "data", cost: (layout) => Number(losses(layout).length > 0) },
  { merit: "data", cost: (layout) => sum(losses(layout).map(({ rpo }) => rpo?.value ?? 0)), tolerance: 0.1 },
  WRITE_LATENCY,
  { merit: "recovery", cost: recoverySeconds, tolerance: 5 },
];

export function rankLayouts(view: LayoutsView): LayoutRanking {
  const failures = failuresOf(view);
  const shared = failures.filter((failure) => view.layouts.every((layout) => cellOf(layout, failure)));
  const rated = failures.filter((failure) =>
    view.layouts.every((layout) =>
      cellOf(layout, failure) ? worstYear(layout, [failure]) : view.isExhaustive,
    ),
  );
  const all = view.layouts.map((layout) => rate(layout, shared, rated));
  // A failure without rates has no weight in the availability, so a layout must not gain by omitting them.
  const unrated: Criterion = {
    merit: "survival",
    cost: ({ outcomes }) => outcomes.filter((one) => !rated.includes(one.failure) && shortfallOf(one)).length,
  };
  const main = [unrated, AVAILABILITY, SURVIVAL];
  const finished = all
    .filter(({ isFinished }) => isFinished)
    .sort((a, b) => main.map(({ cost }) => cost(a) - cost(b)).find(Boolean) ?? 0);
  const merits = new Set<Merit>();
  const narrowed = (layouts: readonly RatedLayout[], criterion: Criterion): readonly RatedLayout[] => {
    const best = bestBy(criterion, layouts);
    if (best.length < layouts.length) merits.add(criterion.merit);
    return best;
  };
  const leaders = main.reduce(narrowed, finished);
  const best = TIE_BREAKERS.reduce(narrowed, leaders);
  const isBetter =
    merits.has("availability") || (merits.size > 0 && best.some(({ survived }) => survived > 0));
  const fastest = bestBy(WRITE_LATENCY, leaders);
  return {
    shared,
    unshared: failures.filter((failure) => !shared.includes(failure)),
    rated,
    layouts: [...new Set([...(isBetter ? best : []), ...finished, ...all])],
    chosen: isBetter ? best : [],
    merits: [...merits],
    faster: isBetter && !fastest.some((layout) => best.includes(layout)) ? fastest : [],
  };
}

function rate(layout: LayoutView, shared: readonly string[], rated: readonly string[]): RatedLayout {
  const cells = layout.cells.filter(({ failure }) => shared.includes(failure));
  const outcomes = cells.flatMap((cell) => outcomeOf(cell) ?? []);
  return {
    ...layout,
    isFinished: outcomes.length === cells.length,
    outcomes,
    survived: outcomes.filter((outcome) => shortfallOf(outcome) === null).length,
    year: worstYear(layout, rated),
    ownYear: worstYear(layout),
  };
}

function worstYear({ cells }: LayoutView, failures?: readonly string[]): ServiceYear | undefined {
  const runs = cells.flatMap(({ failure, result }) =>
    failures?.includes(failure) === false ? [] : result.runs,
  );
  return yearlyAvailability(runs)?.services[0];
}

/** It includes the requests that fail without any failure. A lower bound counts as the whole year, so it cannot win. */
function downtimeSeconds({ year }: RatedLayout): number {
  if (year === undefined) return 0;
  const { downtime, failingAnyway } = year;
  return downtime.certainty === "lowerBound"
    ? YEAR / SECOND
    : downtime.seconds + (failingAnyway * YEAR) / SECOND;
}

function bestBy({ cost, tolerance }: Criterion, layouts: readonly RatedLayout[]): RatedLayout[] {
  const least = Math.min(...layouts.map(cost));
  const margin = tolerance === undefined ? 0 : Math.max(tolerance, RELATIVE_TOLERANCE * least);
  return layouts.filter((layout) => cost(layout) <= least + margin);
}

function losses({ outcomes }: RatedLayout): RecoveryRow[] {
  return outcomes.flatMap(({ rows }) => rows.filter(hasLostData));
}

/** The length of an outage that the repair or the end of the run cut short says nothing about the layout. */
function recoverySeconds({ outcomes }: RatedLayout): number {
  return sum(
    outcomes.map(({ rto }) => (rto?.end === "automatic" || rto?.end === "operator" ? rto.value : 0)),
  );
}

/** That of the slowest application if one reports it, and otherwise that of etcd from its farthest member. */
function writeLatencyMs({ cells, latencies }: RatedLayout): number {
  const rows = cells.flatMap(({ result }) =>
    result.summary.filter(({ metric }) => metric === "writeLatency"),
  );
  const applications = rows.flatMap(({ mean }) => mean ?? []);
  return Math.max(
    0,
    ...(applications.length > 0 ? applications : latencies.map(({ medianUs }) => medianUs / 1_000)),
  );
}

function sum(values: readonly number[]): number {
  return values.reduce((total, value) => total + value, 0);
}
