/** Selects the failures that explain a ranking of layouts, and puts them in the order in which they are shown. */

import type { LayoutMerit } from "../assessment/choice/layouts/layout-criteria.ts";
import { isMissedIn } from "../assessment/choice/layouts/layout-judgement.ts";
import {
  cellOf,
  hasClusters,
  outcomeOf,
  SHORTFALLS,
  severityOf,
} from "../assessment/choice/layouts/layout-outcomes.ts";
import type { LayoutRanking } from "../assessment/choice/layouts/layout-ranking.ts";
import type { LayoutCell } from "../assessment/choice/layouts/layouts-view.ts";
import type { RatedLayout } from "../assessment/choice/layouts/rated-layout.ts";
import type { FailureClass } from "../base/failures/failure-selectors.ts";

/** The classes of failures that a second cluster is built for. */
const DISASTERS: readonly FailureClass[] = ["anyCluster", "anySite", "anyCentre", "anyIsolation"];

/**
 * The failures that rule out a layout come first, then the others under which the layouts fare differently, and then
 * those that harm them all. With several clusters, one disaster of each class precedes those others, because many
 * similar failures could fill the first screen.
 */
export function failuresByInterest(ranking: LayoutRanking): string[] {
  const { ranked, shared, unshared } = ranking;
  const cellsOf = (failure: string): LayoutCell[] =>
    ranked.flatMap((layout) => cellOf(layout, failure) ?? []);
  const sorted = shared.toSorted((a, b) => interestOf(cellsOf(b)) - interestOf(cellsOf(a)));
  const classOf = (failure: string): FailureClass | undefined => cellsOf(failure).map(outcomeOf)[0]?.class;
  const disasters = hasClusters(ranked)
    ? DISASTERS.flatMap((disaster) => sorted.find((failure) => classOf(failure) === disaster) ?? [])
    : [];
  return [...new Set([...decidingFailures(ranking), ...disasters, ...sorted, ...unshared])];
}

/** The difference between the layouts weighs more than the harm that all of them have. A miss adds half a severity. */
function interestOf(cells: readonly LayoutCell[]): number {
  const harms = cells.map((cell) => severityOf(cell) + (isMissedIn(cell) ? 0.5 : 0));
  const leastHarm = Math.min(...harms);
  return SHORTFALLS.length * (Math.max(...harms) - leastHarm) + leastHarm;
}

/** The verdict names at most this many layouts to avoid. */
export const AVOIDED_MAX = 2;

/** Returns the failures that rule out the worst layouts, which the verdict names. */
function decidingFailures({ chosen: [best], steps }: LayoutRanking): string[] {
  const failures = steps.flatMap(({ merit, removed }) =>
    removed.toReversed().flatMap((layout) => decidingCell(layout, best, merit)?.failure ?? []),
  );
  return [...new Set(failures.slice(0, AVOIDED_MAX))];
}

/** A single failure can explain why a layout lost by one of these. */
const MERITS_OF_FAILURES: readonly LayoutMerit[] = ["objectives", "survival", "availability", "capacity"];

/** For a layout that lost by `merit`, returns the worst failure under which it is behind the best layout. */
export function decidingCell(
  { cells }: RatedLayout,
  best: RatedLayout | undefined,
  merit: LayoutMerit,
): LayoutCell | undefined {
  if (best === undefined || !MERITS_OF_FAILURES.includes(merit)) return undefined;
  const behind = cells.filter((cell) => {
    const bestCell = cellOf(best, cell.failure);
    if (merit === "objectives" && isMissedIn(cell) && !(bestCell && isMissedIn(bestCell))) return true;
    return bestCell !== undefined && severityOf(cell) > severityOf(bestCell);
  });
  // A layout that lost by its objectives is to be avoided for a miss, even if another failure does more harm.
  const missRank = (cell: LayoutCell): number => Number(merit === "objectives" && isMissedIn(cell));
  const rtoSeconds = (cell: LayoutCell): number => outcomeOf(cell)?.rto?.value ?? 0;
  return behind.sort(
    (a, b) => missRank(b) - missRank(a) || severityOf(b) - severityOf(a) || rtoSeconds(b) - rtoSeconds(a),
  )[0];
}
