/**
 * The criteria by which layouts are compared. layout-ranking.ts puts them in order.
 *
 * Each gives a layout a cost, of which lower is better. A value that a layout's file or runs do not have must never let it
 * win, so an unknown value either counts as the worst, or turns the criterion off for all layouts.
 */

import { SUBJECT_FORMS } from "../../../base/metrics/metric-definition.ts";
import { sumOf } from "../../../base/units/lists.ts";
import { SECOND, YEAR } from "../../../base/units/time.ts";
import { type Criterion, measured, meetingObjectives } from "../../../experiments/statistics/choice.ts";
import { isClearlyLower } from "../../../experiments/statistics/clearly-better.ts";
import { commonCurrency } from "../../../kube/machines/currencies.ts";
import { isMissedIn } from "./layout-judgement.ts";
import {
  carriedFraction,
  cellOf,
  hasShortfall,
  isReplicatedDifferently,
  type LayoutShortfall,
  lossesOf,
  OUTAGES,
  outcomeOf,
} from "./layout-outcomes.ts";
import type { LayoutCell, LayoutView } from "./layouts-view.ts";
import type { RatedLayout } from "./rated-layout.ts";

/** What a criterion is about. The report names it as the ground of the choice. */
export type LayoutMerit =
  | "isolation"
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

export type LayoutCriterion = Criterion<RatedLayout, LayoutMerit>;

/** Smaller differences than these decide nothing. */
const DOWNTIME_RESOLUTION_SECONDS = 5;
const RECOVERY_RESOLUTION_SECONDS = 5;
const APPLICATION_WRITE_RESOLUTION_MS = 1;
const ETCD_WRITE_RESOLUTION_US = 1_000;

/** Requires a layout to leave no more pods Pending without a failure than any other does. */
export function fewestPendingPods(layouts: readonly RatedLayout[]): LayoutCriterion {
  const fewestPending = Math.min(...layouts.map(pendingWithoutFailure));
  return { merit: "placement", cost: (layout) => pendingWithoutFailure(layout) - fewestPending };
}

/** Counts the pods that found no node before the failure, in the run that has the fewest. */
function pendingWithoutFailure({ cells }: LayoutView): number {
  const counts = cells
    .flatMap(({ result }) => result.runs)
    .map(({ conditions = [], failures }) => {
      const failureAtUs = failures[0]?.atUs ?? Number.POSITIVE_INFINITY;
      const unscheduled = conditions.filter(
        (row) => row.condition === "unscheduled" && row.fromUs < failureAtUs,
      );
      return sumOf(unscheduled, ({ amount }) => amount);
    });
  return counts.length === 0 ? 0 : Math.min(...counts);
}

/** A miss under any of its failures rules a layout out, but only the `shared` ones tell which layout comes nearest. */
export function fewestMisses(shared: readonly string[]): LayoutCriterion[] {
  const sharedVerdictsOf = ({ cells }: RatedLayout) =>
    cells.filter(({ failure }) => shared.includes(failure)).flatMap(({ result }) => result.objectives);
  return [
    ...meetingObjectives(sharedVerdictsOf),
    { merit: "objectives", cost: ({ cells }) => Number(cells.some(isMissedIn)) },
  ];
}

export function equallyTested(): LayoutCriterion {
  return { merit: "tested", cost: ({ isLessTested }) => Number(isLessTested) };
}

/** Compares the fraction of the load that fits after the worst of the failures that none of the `rivals` is down under. */
export function mostCapacityLeft(rivals: readonly RatedLayout[]): LayoutCriterion {
  // The capacity of `network.standby` is unknown, so a layout can neither win nor lose by it.
  const hasKnownCapacity = (cell: LayoutCell | undefined): boolean =>
    cell !== undefined && !cell.hasStandby && !hasShortfall(outcomeOf(cell), OUTAGES);
  const isComparable = ({ failure }: LayoutCell): boolean =>
    rivals.every((layout) => hasKnownCapacity(cellOf(layout, failure)));
  const worstUncarried = new Map(
    rivals.map((layout) => [
      layout,
      Math.max(0, ...layout.cells.filter(isComparable).map(uncarriedFraction)),
    ]),
  );
  // A layout that is no rival has been removed by an earlier criterion.
  const cost = (layout: RatedLayout): number => worstUncarried.get(layout) ?? 0;
  return {
    merit: "capacity",
    cost,
    isBehind: (layout, best) => isClearlyLower(1 - cost(layout), 1 - cost(best)),
  };
}

/** If the load was not measured, the fraction of the pods that are Pending stands in for it. */
function uncarriedFraction(cell: LayoutCell): number {
  const outcome = outcomeOf(cell);
  if (outcome === undefined) return 0;
  const carried = carriedFraction(outcome);
  if (carried !== undefined) return 1 - carried;

  const podRows = cell.result.summary.filter(
    ({ metric, of }) => of === "cluster" && (metric === "podsReady" || metric === "podsPending"),
  );
  const pods = sumOf(podRows, ({ mean }) => mean ?? 0);
  return pods === 0 ? 0 : Math.min(1, outcome.capacity.pendingPods / pods);
}

/** Returns no criterion unless every layout has a whole price, in the same currency. */
export function lowestPrice(layouts: readonly RatedLayout[]): LayoutCriterion[] {
  const currencyOf = ({ sketch }: RatedLayout): string => sketch.currency ?? "";
  // The price of a layout with `network.standby` lacks the standby's nodes.
  const hasWholePrice = ({ sketch, cells }: RatedLayout): boolean =>
    sketch.pricePerHour !== undefined && !cells.some(({ hasStandby }) => hasStandby);
  const hasCommonCurrency = (layout: RatedLayout): boolean =>
    layouts.every((rival) => commonCurrency(currencyOf(layout), currencyOf(rival)) !== undefined);
  if (!layouts.every(hasWholePrice) || !layouts.every(hasCommonCurrency)) return [];
  // The price is rounded, because equal sums can differ in their last bit.
  return [{ merit: "price", cost: ({ sketch }) => Number(sketch.pricePerHour?.toPrecision(12)) }];
}

/** Counts the shared failures whose worst consequence is one of `shortfalls`. */
export function fewestFailuresWith(
  shortfalls: readonly LayoutShortfall[],
  { except = [] }: { readonly except?: readonly string[] } = {},
): LayoutCriterion {
  const cost = ({ outcomes }: RatedLayout): number =>
    outcomes.filter((outcome) => !except.includes(outcome.failure) && hasShortfall(outcome, shortfalls))
      .length;
  return { merit: "survival", cost };
}

export function leastDowntime(): LayoutCriterion {
  return measured("availability", yearlyDowntimeSeconds, DOWNTIME_RESOLUTION_SECONDS);
}

/** It includes the requests that fail without any failure. A lower bound counts as the whole year, so it cannot win. */
function yearlyDowntimeSeconds({ year }: RatedLayout): number {
  if (year === undefined) return 0;
  const { downtime, failingAnyway } = year;
  if (downtime.certainty === "lowerBound") return YEAR / SECOND;
  return downtime.seconds + (failingAnyway * YEAR) / SECOND;
}

/** A layout whose file describes no data has an unknown loss. That counts as the highest, so it cannot win. */
export function leastDataLoss(layouts: readonly RatedLayout[]): LayoutCriterion {
  const highestSeconds = Math.max(0, ...layouts.filter(describesData).map(lostSeconds));
  return measured("data", (layout) =>
    Math.max(lostSeconds(layout), describesData(layout) ? 0 : highestSeconds),
  );
}

/** The objects of etcd do not count, because they have a row only after a restore, whatever the file describes. */
function describesData({ outcomes }: RatedLayout): boolean {
  return outcomes.some(({ stores }) => stores.some(({ store }) => store !== SUBJECT_FORMS.etcdObjects));
}

/** It is the worst RPO. The loss of every copy counts as a year of writes, each time that it occurs. */
function lostSeconds({ outcomes }: RatedLayout): number {
  const rpos = outcomes.flatMap(lossesOf).flatMap(({ rpo }) => rpo ?? []);
  const totalLosses = rpos.filter(({ censored }) => censored).length;
  return Math.max((totalLosses * YEAR) / SECOND, ...rpos.map(({ value }) => value));
}

/** Compares the slowest writes of the applications, and then those of etcd. */
export function fastestWrites(layouts: readonly RatedLayout[]): LayoutCriterion[] {
  // A latency counts only if every layout has one. That of a managed control plane, for example, is unknown.
  const bySlowest = (
    latenciesOf: (layout: RatedLayout) => number[],
    resolution: number,
  ): LayoutCriterion[] =>
    layouts.every((layout) => latenciesOf(layout).length > 0)
      ? [measured("writes", (layout) => Math.max(...latenciesOf(layout)), resolution)]
      : [];
  return [
    ...bySlowest((layout) => applicationWritesMs(layout, layouts), APPLICATION_WRITE_RESOLUTION_MS),
    ...bySlowest(({ latencies }) => latencies.map(({ medianUs }) => medianUs), ETCD_WRITE_RESOLUTION_US),
  ];
}

/** Returns the write latencies of the applications that the layouts replicate differently. */
function applicationWritesMs({ cells }: RatedLayout, layouts: readonly RatedLayout[]): number[] {
  return cells
    .flatMap(({ result }) => result.summary)
    .filter(({ metric, of }) => metric === "writeLatency" && isReplicatedDifferently(of, layouts))
    .flatMap(({ mean }) => mean ?? []);
}

export function fastestRecovery(): LayoutCriterion {
  return measured("recovery", slowestRecoverySeconds, RECOVERY_RESOLUTION_SECONDS);
}

/** The length of an outage that the repair or the end of the run cut short says nothing about the layout. */
function slowestRecoverySeconds({ outcomes }: RatedLayout): number {
  return Math.max(0, ...outcomes.map(({ rto }) => (rto?.course === "recovers" ? rto.value : 0)));
}
