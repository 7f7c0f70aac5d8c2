/**
 * Decides which layout wins a comparison. A layout is a scenario file that arranges clusters and nodes over centres.
 *
 * Each file has its own failures and objectives, and none may gain by what it leaves out. The layouts are therefore compared
 * on the failures that all of them have. They pass through a list of criteria (layout-criteria.ts), each of which removes
 * those that are clearly worse than the best that remains. The requirements come first. If the layouts that remain meet
 * objectives, the user has said what is good enough, and the cheapest wins. Otherwise the most resilient wins, and the
 * price only breaks ties.
 *
 * For example, three layouts must recover within two minutes from the loss of zone a:
 * 1. `one-zone` costs 1,460 a month, but has no node left. It is removed by `objectives`.
 * 2. `three-nodes` and `six-nodes` both recover in 45 seconds, and have the capacity for all pods.
 * 3. They cost 2,190 and 4,380 a month, so `six-nodes` is removed by `price`, and `three-nodes` is chosen.
 */

import { type Choice, chooseByCriteria } from "../../../experiments/statistics/choice.ts";
import { keepingRules } from "../kept-rules.ts";
import {
  equallyTested,
  fastestRecovery,
  fastestWrites,
  fewestFailuresWith,
  fewestMisses,
  fewestPendingPods,
  type LayoutCriterion,
  type LayoutMerit,
  leastDataLoss,
  leastDowntime,
  lowestPrice,
  mostCapacityLeft,
} from "./layout-criteria.ts";
import { cellOf, failuresOf, hasClusters, hasVerdicts, OUTAGES } from "./layout-outcomes.ts";
import type { LayoutsView } from "./layouts-view.ts";
import { hasRates, type RatedLayout, rateLayout } from "./rated-layout.ts";

/** `chosen` is empty if no layout is ranked. `ranked` ends with those that are not. */
export interface LayoutRanking extends Choice<RatedLayout, LayoutMerit> {
  /** The failures that every layout has. */
  readonly shared: readonly string[];
  readonly unshared: readonly string[];
  /** The failures that the expected availability covers. */
  readonly rated: readonly string[];
  /** Whether the best layouts have objectives that were evaluated. */
  readonly hasObjectives: boolean;
}

export function rankLayouts(view: LayoutsView): LayoutRanking {
  const failures = failuresOf(view);
  const shared = failures.filter((failure) => view.layouts.every((layout) => cellOf(layout, failure)));
  const rated = failures.filter((failure) => isRatedEverywhere(failure, view));
  const layouts = view.layouts.map((layout) => rateLayout(layout, view, shared, rated));
  const hasCommonFailures = shared.length + rated.length > 0;
  const comparable = hasCommonFailures ? layouts.filter(({ isFinished }) => isFinished) : [];

  const requirements = [
    keepingRules(comparable, ({ rules }) => rules),
    fewestPendingPods(comparable),
    ...fewestMisses(shared),
  ];
  // The order of the preferences depends on what the layouts that pass the requirements have shown.
  const eligible = chooseByCriteria(comparable, requirements, [equallyTested()]);
  const hasObjectives = eligible.chosen.every(({ cells }) => cells.some(hasVerdicts));
  const isGoodEnough = hasObjectives && eligible.passes;

  const choice = chooseByCriteria(comparable, requirements, [
    equallyTested(),
    ...(isGoodEnough ? cheapestThatSuffices(comparable, eligible.chosen) : []),
    ...mostResilient(comparable, rated),
    ...lowestPrice(comparable),
  ]);
  return {
    ...choice,
    ranked: [...new Set([...choice.ranked, ...layouts])],
    shared,
    unshared: failures.filter((failure) => !shared.includes(failure)),
    rated,
    hasObjectives,
  };
}

/** Whether the layouts have failures in common, and one of them has finished runs of each. */
export function isRanked({ shared, rated, chosen }: LayoutRanking): boolean {
  return shared.length + rated.length > 0 && chosen.length > 0;
}

/** Whether the choice is a recommendation. It is none if all tie, or if the best recovers from nothing and is no more available. */
export function isRecommended({ chosen: [best], passes, steps, hasObjectives }: LayoutRanking): boolean {
  const recoversFromAny = best !== undefined && best.recovered > 0;
  const isMoreAvailable = steps.some(({ merit }) => merit === "availability");
  return passes && steps.length > 0 && (hasObjectives || recoversFromAny || isMoreAvailable);
}

/** Returns the layouts whose writes are not clearly slower than those of another. */
export function fastestWriters(layouts: readonly RatedLayout[]): readonly RatedLayout[] {
  return chooseByCriteria(layouts, [], fastestWrites(layouts)).chosen;
}

/** A layout may lack the failure only if its topology cannot have it. It then causes no downtime there. */
function isRatedEverywhere(failure: string, { layouts, isExhaustive = false }: LayoutsView): boolean {
  return layouts.every((layout) => (cellOf(layout, failure) ? hasRates(layout, failure) : isExhaustive));
}

/** The cheapest wins, unless a failure leaves it with clearly less capacity. */
function cheapestThatSuffices(
  layouts: readonly RatedLayout[],
  eligible: readonly RatedLayout[],
): LayoutCriterion[] {
  // Capacity is compared only under failures that none of the rivals is down under. The disaster that rules out a single
  // cluster is the one in which the capacities of the others differ most, so a layout that is ruled out is no rival.
  const rivals = hasClusters(layouts) ? eligible : layouts;
  return [mostCapacityLeft(rivals), ...lowestPrice(layouts)];
}

/** An earlier criterion outweighs all later ones. */
function mostResilient(layouts: readonly RatedLayout[], rated: readonly string[]): LayoutCriterion[] {
  return [
    // A failure without rates has no weight in the availability, so a layout must not gain by omitting them.
    fewestFailuresWith(OUTAGES, { except: rated }),
    leastDowntime(),
    fewestFailuresWith(OUTAGES),
    fewestFailuresWith(["noPrimary"]),
    fewestFailuresWith(["noQuorum"]),
    fewestFailuresWith(["manual"]),
    mostCapacityLeft(layouts),
    // It is random which failure hits a primary, so only the worst loss and the slowest recovery count.
    leastDataLoss(layouts),
    ...fastestWrites(layouts),
    fastestRecovery(),
  ];
}
