/** Sums up a layout under the failures on which it can be compared with the others. The criteria read these values. */

import type { FailureOutcome, ServiceYear } from "../../../outages/types.ts";
import { yearlyAvailability } from "../../../outages/yearly.ts";
import { brokenRulesIn, ruleRows } from "../../judgement/isolation.ts";
import { type RuleRecord, ruleRecordOf } from "../kept-rules.ts";
import { cellOf, hasShortfall, hasVerdicts, OUTAGES, outcomeOf } from "./layout-outcomes.ts";
import type { LayoutCell, LayoutsView, LayoutView } from "./layouts-view.ts";

export interface RatedLayout extends LayoutView {
  /** Whether each shared failure has a finished run. Other layouts are not ranked. */
  readonly isFinished: boolean;
  /** The outcomes of the shared failures. */
  readonly outcomes: readonly FailureOutcome[];
  /** The number of shared failures from which it recovers by itself, with its quorums. */
  readonly recovered: number;
  /** Whether its file leaves out objectives or failures by which another layout is judged. */
  readonly isLessTested: boolean;
  /** The required isolation rules that it breaks and keeps, as far as that can be compared. */
  readonly rules: RuleRecord;
  /** The expected year of its worst Service, under the failures that have rates in every layout. */
  readonly year: ServiceYear | undefined;
  /** The same under all of the layout's own failures that have rates. */
  readonly ownYear: ServiceYear | undefined;
}

/** `shared` names the failures that every layout has, and `rated` those that the expected availability covers. */
export function rateLayout(
  layout: LayoutView,
  view: LayoutsView,
  shared: readonly string[],
  rated: readonly string[],
): RatedLayout {
  const sharedCells = cellsUnder(layout, shared);
  const outcomes = sharedCells.flatMap((cell) => outcomeOf(cell) ?? []);
  return {
    ...layout,
    isFinished: outcomes.length === sharedCells.length,
    outcomes,
    isLessTested: isLessTested(layout, view),
    rules: rulesOf(layout, view, shared),
    recovered: outcomes.filter(recoversByItself).length,
    year: worstYear(cellsUnder(layout, rated)),
    ownYear: worstYear(layout.cells),
  };
}

/** Whether the failure says how often it occurs, so that it is part of the layout's yearly downtime. */
export function hasRates(layout: LayoutView, failure: string): boolean {
  return worstYear(cellsUnder(layout, [failure])) !== undefined;
}

function cellsUnder({ cells }: LayoutView, failures: readonly string[]): LayoutCell[] {
  return cells.filter(({ failure }) => failures.includes(failure));
}

/**
 * A rule counts as broken without a failure, or after a shared one for which something is required. A failure that takes
 * another layout down does not count, because that layout keeps its rules only by having no pods left.
 */
function rulesOf({ cells }: LayoutView, { layouts }: LayoutsView, shared: readonly string[]): RuleRecord {
  const isComparable = (cell: LayoutCell): boolean =>
    shared.includes(cell.failure) &&
    outcomeOf(cell)?.isUncovered !== true &&
    !layouts
      .flatMap((layout) => cellsUnder(layout, [cell.failure]))
      .some((rival) => hasShortfall(outcomeOf(rival), OUTAGES));
  const broken = cells.flatMap((cell) =>
    cell.result.runs.flatMap((run) =>
      brokenRulesIn(run).filter(
        (rule) =>
          isComparable(cell) ||
          ruleRows(run, rule)?.some(({ after, violatedUs }) => after === "" && violatedUs > 0),
      ),
    ),
  );
  return ruleRecordOf(
    cells.flatMap(({ result }) => result.runs),
    broken,
  );
}

/** Returns the Service with the most downtime, or undefined if none of the failures has rates. */
function worstYear(cells: readonly LayoutCell[]): ServiceYear | undefined {
  const runs = cells.flatMap((cell) => cell.worstOf ?? cell).flatMap(({ result }) => result.runs);
  return yearlyAvailability(runs)?.services[0];
}

/** Without traffic there is no RTO, and so no recovery is shown. */
function recoversByItself(outcome: FailureOutcome): boolean {
  return outcome.rto !== null && !hasShortfall(outcome, [...OUTAGES, "noPrimary", "noQuorum", "manual"]);
}

/** A layout may lack a particular failure, such as that of a third centre, but not a whole class, such as the loss of a site. */
function isLessTested(layout: LayoutView, { layouts, isEachFailure }: LayoutsView): boolean {
  const judgedCells = layouts.flatMap(({ cells }) => cells.filter(hasVerdicts));
  if (!layout.cells.some(hasVerdicts)) return judgedCells.length > 0;
  // The standard failures lack only what the topology cannot have.
  if (isEachFailure) return false;
  const classOf = (cell: LayoutCell): string => outcomeOf(cell)?.class ?? cell.failure;
  const testedClasses = new Set(layout.cells.map(classOf));
  return judgedCells.some((cell) => !cellOf(layout, cell.failure) && !testedClasses.has(classOf(cell)));
}
