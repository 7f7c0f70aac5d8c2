/**
 * Ranks layouts on the failures that all of them have, so that none gains or loses by what its file leaves out. Each
 * criterion in turn removes the layouts that are clearly worse than the best of those that remain.
 */
import { hasLostData } from "../analysis/outages/recovery-table.js";
import type { FailureOutcome, RecoveryRow } from "../analysis/outages/types.js";
import { cellOf, failuresOf, outcomeOf, shortfallOf } from "./layouts.js";
import type { LayoutsView, LayoutView } from "./layouts-view.js";

export interface RatedLayout extends LayoutView {
  /** Whether each shared failure has a finished run. Other layouts are not ranked. */
  readonly isFinished: boolean;
  /** Those of the shared failures. */
  readonly outcomes: readonly FailureOutcome[];
  readonly survived: number;
}

export type Merit = "survival" | "data" | "writes" | "recovery";

export interface LayoutRanking {
  /** The failures that every layout has, and the others. */
  readonly shared: readonly string[];
  readonly unshared: readonly string[];
  /** The best comes first. */
  readonly layouts: readonly RatedLayout[];
  /** The recommended layouts. There are none if all are alike, or if the best survives nothing. */
  readonly chosen: readonly RatedLayout[];
  /** The criteria that separated the layouts, in their order. */
  readonly merits: readonly Merit[];
  /** The layouts that survive as many failures as the chosen ones, and write faster but lose more data. */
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
const WRITE_LATENCY: Criterion = { merit: "writes", cost: writeLatencyMs, tolerance: 1 };

const CRITERIA: readonly Criterion[] = [
  SURVIVAL,
  { merit: "data", cost: (layout) => losses(layout).filter(({ rpo }) => rpo?.censored).length },
  { merit: "data", cost: (layout) => Number(losses(layout).length > 0) },
  { merit: "data", cost: (layout) => sum(losses(layout).map(({ rpo }) => rpo?.value ?? 0)), tolerance: 0.1 },
  WRITE_LATENCY,
  { merit: "recovery", cost: recoverySeconds, tolerance: 5 },
];

export function rankLayouts(view: LayoutsView): LayoutRanking {
  const failures = failuresOf(view);
  const shared = failures.filter((failure) => view.layouts.every((layout) => cellOf(layout, failure)));
  const rated = view.layouts.map((layout) => rate(layout, shared)).sort((a, b) => b.survived - a.survived);
  const finished = rated.filter(({ isFinished }) => isFinished);
  const merits = new Set<Merit>();
  let best = finished;
  for (const criterion of CRITERIA) {
    const remaining = bestBy(criterion, best);
    if (remaining.length < best.length) merits.add(criterion.merit);
    best = remaining;
  }
  const chosen = merits.size > 0 && best.some(({ survived }) => survived > 0) ? best : [];
  const fastest = bestBy(WRITE_LATENCY, bestBy(SURVIVAL, finished));
  return {
    shared,
    unshared: failures.filter((failure) => !shared.includes(failure)),
    layouts: [...new Set([...chosen, ...finished, ...rated])],
    chosen,
    merits: [...merits],
    faster: chosen.length === 0 || fastest.some((layout) => chosen.includes(layout)) ? [] : fastest,
  };
}

function rate(layout: LayoutView, shared: readonly string[]): RatedLayout {
  const cells = layout.cells.filter(({ failure }) => shared.includes(failure));
  const outcomes = cells.flatMap((cell) => outcomeOf(cell) ?? []);
  const survived = outcomes.filter((outcome) => shortfallOf(outcome) === null).length;
  return { ...layout, isFinished: outcomes.length === cells.length, outcomes, survived };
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
