/** Chooses among layouts. They are compared on the failures that all of them have, so that none gains by what its file leaves out. */

import type { FailureClass } from "../../../base/failures/failure-selectors.js";
import { SUBJECT_FORMS } from "../../../base/metrics/metric-definition.js";
import { SECOND, YEAR } from "../../../base/units/time.js";
import {
  type Choice,
  type Criterion,
  chooseByCriteria,
  measured,
  meetingObjectives,
} from "../../../experiments/statistics/choice.js";
import { isClearlyLower } from "../../../experiments/statistics/clearly-better.js";
import { commonCurrency } from "../../../kube/machines/currencies.js";
import type { FailureOutcome, ServiceYear } from "../../../outages/types.js";
import { yearlyAvailability } from "../../../outages/yearly.js";
import { isMissedIn } from "./layout-judgement.js";
import {
  carriedFraction,
  cellOf,
  failuresOf,
  hasClusters,
  isReplicatedDifferently,
  type LayoutShortfall,
  lossesOf,
  OUTAGES,
  outcomeOf,
  SHORTFALLS,
  shortfallOf,
} from "./layout-outcomes.js";
import type { LayoutCell, LayoutsView, LayoutView } from "./layouts-view.js";

export interface RatedLayout extends LayoutView {
  /** Whether each shared failure has a finished run. Other layouts are not ranked. */
  readonly isFinished: boolean;
  /** Those of the shared failures. */
  readonly outcomes: readonly FailureOutcome[];
  /** The number of shared failures from which it recovers by itself, with its quorums. */
  readonly recovered: number;
  /** Whether its file leaves out objectives or failures by which another layout is judged. */
  readonly isLessTested: boolean;
  /** The worst Service under the rated failures, and under all of the layout's own failures that have rates. */
  readonly year: ServiceYear | undefined;
  readonly ownYear: ServiceYear | undefined;
}

export type LayoutMerit =
  | "placement"
  | "objectives"
  | "tested"
  | "capacity"
  | "price"
  | "survival"
  | "availability"
  | "data"
  | "writes"
  | "recovery";

/** `chosen` is empty if no layout is ranked. `ranked` ends with those that are not. */
export interface LayoutRanking extends Choice<RatedLayout, LayoutMerit> {
  /** The failures that every layout has, and the others. */
  readonly shared: readonly string[];
  readonly unshared: readonly string[];
  /** The failures that the availability covers. No layout lacks their rates, or lacks them by omission. */
  readonly rated: readonly string[];
  /** Whether the best layouts have objectives that were evaluated. */
  readonly hasObjectives: boolean;
}

type LayoutCriterion = Criterion<RatedLayout, LayoutMerit>;

export function rankLayouts(view: LayoutsView): LayoutRanking {
  const failures = failuresOf(view);
  const shared = failures.filter((failure) => view.layouts.every((layout) => cellOf(layout, failure)));
  const rated = failures.filter((failure) =>
    view.layouts.every((layout) =>
      cellOf(layout, failure) ? worstYear(layout, [failure]) : view.isExhaustive,
    ),
  );
  const all = view.layouts.map((layout) => rate(layout, view, shared, rated));
  const finished = all.filter(({ isFinished }) => isFinished && shared.length + rated.length > 0);
  const required = requirements(finished, shared);
  const tested: LayoutCriterion = { merit: "tested", cost: ({ isLessTested }) => Number(isLessTested) };
  const eligible = chooseByCriteria(finished, required, [tested]);
  const hasObjectives = eligible.chosen.every(({ cells }) => cells.some(hasVerdicts));
  const price = priceCriteria(finished);
  // Of the layouts that do what the user asked for, the cheapest is the best. Otherwise the price only breaks ties.
  const isPriceFirst = hasObjectives && eligible.passes;
  // The disaster that rules out a single cluster is the one in which the capacities of the others differ most.
  const rivals = hasClusters(finished) ? eligible.chosen : finished;
  const choice = chooseByCriteria(finished, required, [
    tested,
    ...(isPriceFirst ? [capacity(rivals), ...price] : []),
    // A failure without rates has no weight in the availability, so a layout must not gain by omitting them.
    fewest(OUTAGES, (failure) => !rated.includes(failure)),
    measured("availability", downtimeSeconds, 5),
    fewest(OUTAGES),
    fewest(["noPrimary"]),
    fewest(["noQuorum"]),
    fewest(["manual"]),
    capacity(finished),
    // Which failure hits a primary is chance, so only the worst loss and the slowest recovery count.
    dataCriterion(finished),
    ...writeCriteria(finished),
    measured("recovery", recoverySeconds, 5),
    ...price,
  ]);
  return {
    ...choice,
    ranked: [...new Set([...choice.ranked, ...all])],
    shared,
    unshared: failures.filter((failure) => !shared.includes(failure)),
    rated,
    hasObjectives,
  };
}

/**
 * The standard failures name each cluster, so layouts with other clusters would share none of these. The worst of each
 * layout takes their place, under one name. So it is with nodes and racks if a layout has only a selection of them.
 */
export function withWorstLosses(view: LayoutsView): LayoutsView {
  if (view.isEachFailure !== true) return view;
  const harmsOf = (cell: LayoutCell): number[] => [
    Number(isMissedIn(cell)),
    severityOf(cell),
    Number(outcomeOf(cell)?.atRisk === true),
    outcomeOf(cell)?.rto?.value ?? 0,
  ];
  const worseFirst = (a: LayoutCell, b: LayoutCell): number =>
    harmsOf(b)
      .map((harm, index) => harm - (harmsOf(a)[index] ?? 0))
      .find(Boolean) ?? 0;
  const isSelected = view.layouts.some(({ cells }) => cells[0]?.result.recovery?.[0]?.selection);
  const layouts = view.layouts.map((layout) => {
    const ofClass = (name: FailureClass) => layout.cells.filter((cell) => outcomeOf(cell)?.class === name);
    const groups = {
      // A loss with rates is part of the yearly downtime, which needs all of them.
      "a cluster lost": ofClass("anyCluster").filter((cell) => !worstYear(layout, [cell.failure])),
      ...(isSelected && { "a rack lost": ofClass("anyRack"), "a node lost": ofClass("anyNode") }),
    };
    const worst = Object.entries(groups).flatMap(([failure, losses]) =>
      losses
        .toSorted(worseFirst)
        .slice(0, 1)
        .map((cell) => ({ ...cell, failure, worstOf: losses })),
    );
    const merged = new Set(Object.values(groups).flat());
    return { ...layout, cells: [...worst, ...layout.cells.filter((cell) => !merged.has(cell))] };
  });
  return { ...view, layouts };
}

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
  const interestOf = (failure: string): number => {
    const ranks = cellsOf(failure).map((cell) => severityOf(cell) + (isMissedIn(cell) ? 0.5 : 0));
    return SHORTFALLS.length * (Math.max(...ranks) - Math.min(...ranks)) + Math.min(...ranks);
  };
  const sorted = shared.toSorted((a, b) => interestOf(b) - interestOf(a));
  const classOf = (failure: string): FailureClass | undefined => cellsOf(failure).map(outcomeOf)[0]?.class;
  const disasters = hasClusters(ranked)
    ? DISASTERS.flatMap((one) => sorted.find((failure) => classOf(failure) === one) ?? [])
    : [];
  return [...new Set([...decidingFailures(ranking), ...disasters, ...sorted, ...unshared])];
}

/** The verdict names at most this many layouts to avoid. */
export const AVOIDED_MAX = 2;

/** The failures that rule out the worst layouts, which the verdict names. */
export function decidingFailures({ chosen: [best], steps }: LayoutRanking): string[] {
  const failures = steps.flatMap(({ merit, removed }) =>
    removed.toReversed().flatMap((layout) => decidingCell(layout, best, merit)?.failure ?? []),
  );
  return [...new Set(failures.slice(0, AVOIDED_MAX))];
}

/** For a layout that lost by `merit`: the failure under which it falls furthest behind the best, if a failure decided. */
export function decidingCell(
  { cells }: RatedLayout,
  best: RatedLayout | undefined,
  merit: LayoutMerit,
): LayoutCell | undefined {
  if (best === undefined || !["objectives", "survival", "availability", "capacity"].includes(merit))
    return undefined;
  const behind = cells.filter((cell) => {
    const own = cellOf(best, cell.failure);
    if (merit === "objectives" && isMissedIn(cell) && !(own && isMissedIn(own))) return true;
    return own !== undefined && severityOf(cell) > severityOf(own);
  });
  return behind.sort((a, b) => severityOf(b) - severityOf(a))[0];
}

/** It is 0 for a failure that the layout survives unharmed. */
function severityOf(cell: LayoutCell): number {
  const shortfall = shortfallOf(outcomeOf(cell));
  return shortfall === null ? 0 : SHORTFALLS.length - SHORTFALLS.indexOf(shortfall);
}

export function fastestWriters(layouts: readonly RatedLayout[]): readonly RatedLayout[] {
  return chooseByCriteria(layouts, [], writeCriteria(layouts)).chosen;
}

/** A latency counts only if every layout has one. That of a managed control plane, for example, is unknown. */
function writeCriteria(layouts: readonly RatedLayout[]): LayoutCriterion[] {
  const slowest = (valuesOf: (layout: RatedLayout) => number[], resolution: number): LayoutCriterion[] =>
    layouts.every((layout) => valuesOf(layout).length > 0)
      ? [measured("writes", (layout) => Math.max(...valuesOf(layout)), resolution)]
      : [];
  return [
    ...slowest((layout) => replicationMs(layout, layouts), 1),
    ...slowest(({ latencies }) => latencies.map(({ medianUs }) => medianUs), 1_000),
  ];
}

/** A layout may lack a particular failure, such as that of a third centre, but not a whole class, such as the loss of a site. */
function isLessTested(layout: LayoutView, { layouts, isEachFailure }: LayoutsView): boolean {
  const judged = layouts.flatMap(({ cells }) => cells.filter(hasVerdicts));
  if (!layout.cells.some(hasVerdicts)) return judged.length > 0;
  // The standard failures lack only what the topology cannot have.
  if (isEachFailure) return false;
  const classOf = (cell: LayoutCell): string => outcomeOf(cell)?.class ?? cell.failure;
  const classes = new Set(layout.cells.map(classOf));
  return judged.some((cell) => !cellOf(layout, cell.failure) && !classes.has(classOf(cell)));
}

function hasVerdicts({ result }: LayoutCell): boolean {
  return result.objectives.length > 0;
}

/** A miss under any of its failures rules a layout out, but only the shared ones tell which layout comes nearest. */
function requirements(layouts: readonly RatedLayout[], shared: readonly string[]): LayoutCriterion[] {
  const leastPending = Math.min(...layouts.map(pendingAnyway));
  return [
    { merit: "placement", cost: (layout) => pendingAnyway(layout) - leastPending },
    ...meetingObjectives(({ cells }: RatedLayout) =>
      cells.flatMap(({ failure, result }) => (shared.includes(failure) ? result.objectives : [])),
    ),
    { merit: "objectives", cost: ({ cells }) => Number(cells.some(isMissedIn)) },
  ];
}

/** The pods that found no node in any run, even before its failure. */
function pendingAnyway({ cells }: LayoutView): number {
  const counts = cells
    .flatMap(({ result }) => result.runs)
    .map(({ conditions = [], failures: [first] }) =>
      conditions
        .filter(({ condition, fromUs }) => condition === "unscheduled" && fromUs < (first?.atUs ?? Infinity))
        .reduce((sum, { amount }) => sum + amount, 0),
    );
  return counts.length === 0 ? 0 : Math.min(...counts);
}

/** Compares the fraction of the pods that have a node, after the worst of the failures that no layout is down under. */
function capacity(layouts: readonly RatedLayout[]): LayoutCriterion {
  // The capacity of `network.standby` is unknown, so it can neither win nor lose by it.
  const isServed = ({ failure }: LayoutCell): boolean =>
    layouts.every((layout) => {
      const cell = cellOf(layout, failure);
      return (
        cell !== undefined && !cell.hasStandby && !OUTAGES.some((one) => one === shortfallOf(outcomeOf(cell)))
      );
    });
  const costs = new Map(
    layouts.map((layout) => [layout, Math.max(0, ...layout.cells.filter(isServed).map(uncarriedFraction))]),
  );
  const cost = (layout: RatedLayout): number => costs.get(layout) ?? 0;
  return { merit: "capacity", cost, isBehind: (one, best) => isClearlyLower(1 - cost(one), 1 - cost(best)) };
}

function uncarriedFraction(cell: LayoutCell): number {
  const outcome = outcomeOf(cell);
  const carried = outcome && carriedFraction(outcome);
  return carried === undefined ? pendingFraction(cell) : 1 - carried;
}

function pendingFraction(cell: LayoutCell): number {
  const pods = cell.result.summary
    .filter(({ metric, of }) => of === "cluster" && (metric === "podsReady" || metric === "podsPending"))
    .reduce((sum, { mean }) => sum + (mean ?? 0), 0);
  return pods === 0 ? 0 : Math.min(1, (outcomeOf(cell)?.capacity.pendingPods ?? 0) / pods);
}

/** Prices compare only in one currency. That of a layout with `network.standby` lacks the standby's nodes. */
function priceCriteria(layouts: readonly RatedLayout[]): LayoutCriterion[] {
  const isComparable = ({ sketch, cells }: RatedLayout): boolean =>
    sketch?.pricePerHour !== undefined &&
    !cells.some(({ hasStandby }) => hasStandby) &&
    layouts.every(
      (other) => commonCurrency(sketch.currency ?? "", other.sketch?.currency ?? "") !== undefined,
    );
  // Equal sums can differ in their last bit.
  const cost = ({ sketch }: RatedLayout): number => Number(sketch?.pricePerHour?.toPrecision(12));
  return layouts.every(isComparable) ? [{ merit: "price", cost }] : [];
}

function fewest(
  shortfalls: readonly LayoutShortfall[],
  counts = (_failure: string) => true,
): LayoutCriterion {
  return {
    merit: "survival",
    cost: ({ outcomes }) => outcomes.filter((one) => counts(one.failure) && isOneOf(shortfalls, one)).length,
  };
}

function isOneOf(shortfalls: readonly LayoutShortfall[], outcome: FailureOutcome): boolean {
  return shortfalls.some((one) => one === shortfallOf(outcome));
}

function rate(
  layout: LayoutView,
  view: LayoutsView,
  shared: readonly string[],
  rated: readonly string[],
): RatedLayout {
  const cells = layout.cells.filter(({ failure }) => shared.includes(failure));
  const outcomes = cells.flatMap((cell) => outcomeOf(cell) ?? []);
  return {
    ...layout,
    isFinished: outcomes.length === cells.length,
    outcomes,
    isLessTested: isLessTested(layout, view),
    recovered: outcomes.filter(
      (one) => one.rto !== null && !isOneOf([...OUTAGES, "noPrimary", "noQuorum", "manual"], one),
    ).length,
    year: worstYear(layout, rated),
    ownYear: worstYear(layout),
  };
}

function worstYear({ cells }: LayoutView, failures?: readonly string[]): ServiceYear | undefined {
  const runs = cells
    .filter(({ failure }) => failures?.includes(failure) !== false)
    .flatMap((cell) => cell.worstOf ?? cell)
    .flatMap(({ result }) => result.runs);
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

/** A layout whose file describes no data has an unknown loss. That counts as the highest, so it cannot win. */
function dataCriterion(layouts: readonly RatedLayout[]): LayoutCriterion {
  // The objects of etcd have a row only after a restore, whatever the file describes.
  const isMeasured = ({ outcomes }: RatedLayout): boolean =>
    outcomes.some(({ stores }) => stores.some(({ store }) => store !== SUBJECT_FORMS.etcdObjects));
  const highest = Math.max(0, ...layouts.filter(isMeasured).map(lostSeconds));
  return measured("data", (layout) => Math.max(lostSeconds(layout), isMeasured(layout) ? 0 : highest));
}

/** The loss of every copy counts as a year of writes, once for each failure. */
function lostSeconds({ outcomes }: RatedLayout): number {
  const rpos = outcomes.flatMap(lossesOf).flatMap(({ rpo }) => rpo ?? []);
  const lost = rpos.filter(({ censored }) => censored).length;
  return Math.max((lost * YEAR) / SECOND, ...rpos.map(({ value }) => value));
}

/** The length of an outage that the repair or the end of the run cut short says nothing about the layout. */
function recoverySeconds({ outcomes }: RatedLayout): number {
  return Math.max(0, ...outcomes.map(({ rto }) => (rto?.course === "recovers" ? rto.value : 0)));
}

/** The write latencies of the applications that the layouts replicate differently. */
function replicationMs({ cells }: RatedLayout, layouts: readonly RatedLayout[]): number[] {
  const rows = cells.flatMap(({ result }) =>
    result.summary.filter(({ metric }) => metric === "writeLatency"),
  );
  return rows.flatMap(({ of, mean }) => (isReplicatedDifferently(of, layouts) ? (mean ?? []) : []));
}

/** Whether the choice is a recommendation. It is none if all tie, or if the best recovers from nothing and is no more available. */
export function isRecommended({ chosen: [best], passes, steps, hasObjectives }: LayoutRanking): boolean {
  const works =
    hasObjectives || (best?.recovered ?? 0) > 0 || steps.some(({ merit }) => merit === "availability");
  return passes && steps.length > 0 && works;
}

/** Whether the layouts have failures in common, and one of them has finished runs of each. */
export function isRanked({ shared, rated, chosen }: LayoutRanking): boolean {
  return shared.length + rated.length > 0 && chosen.length > 0;
}
