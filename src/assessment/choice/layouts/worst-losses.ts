/**
 * Makes the standard failures of different layouts comparable.
 *
 * Layouts are compared on the failures that all of them have, by name. The standard failures of `--each-failure` name each
 * cluster, so layouts with other clusters would share none of those. The worst loss of each layout therefore takes their
 * place, under a common name. The same is done with nodes and racks if a layout has only a selection of them.
 *
 * For example, one layout has the clusters east and west, and another has main and standby. Each gets one failure called
 * "a cluster lost", which has the results of its worse loss, and lists both in `worstOf`.
 */

import type { FailureClass } from "../../../base/failures/failure-selectors.ts";
import { isMissedIn } from "./layout-judgement.ts";
import { outcomeOf, severityOf } from "./layout-outcomes.ts";
import type { LayoutCell, LayoutsView, LayoutView } from "./layouts-view.ts";
import { hasRates } from "./rated-layout.ts";

export function withWorstLosses(view: LayoutsView): LayoutsView {
  if (view.isEachFailure !== true) return view;
  const hasSelection = view.layouts.some(({ cells }) => cells[0]?.result.recovery?.[0]?.selection);
  return { ...view, layouts: view.layouts.map((layout) => withMergedLosses(layout, hasSelection)) };
}

function withMergedLosses(layout: LayoutView, hasSelection: boolean): LayoutView {
  const cellsOf = (failureClass: FailureClass): LayoutCell[] =>
    layout.cells.filter((cell) => outcomeOf(cell)?.class === failureClass);
  const lossesByName = {
    // A loss with rates is part of the yearly downtime, which needs all of them.
    "a cluster lost": cellsOf("anyCluster").filter(({ failure }) => !hasRates(layout, failure)),
    ...(hasSelection && { "a rack lost": cellsOf("anyRack"), "a node lost": cellsOf("anyNode") }),
  };
  const worstCells = Object.entries(lossesByName).flatMap(([failure, losses]) => {
    const [worst] = losses.toSorted(worseFirst);
    return worst === undefined ? [] : { ...worst, failure, worstOf: losses };
  });
  const merged = new Set(Object.values(lossesByName).flat());
  return { ...layout, cells: [...worstCells, ...layout.cells.filter((cell) => !merged.has(cell))] };
}

/** A miss weighs most. The severity, a risk and the RTO break ties, in that order. */
export function worseFirst(a: LayoutCell, b: LayoutCell): number {
  const isAtRisk = (cell: LayoutCell): boolean => outcomeOf(cell)?.atRisk === true;
  const rtoSeconds = (cell: LayoutCell): number => outcomeOf(cell)?.rto?.value ?? 0;
  return (
    Number(isMissedIn(b)) - Number(isMissedIn(a)) ||
    severityOf(b) - severityOf(a) ||
    Number(isAtRisk(b)) - Number(isAtRisk(a)) ||
    rtoSeconds(b) - rtoSeconds(a)
  );
}
