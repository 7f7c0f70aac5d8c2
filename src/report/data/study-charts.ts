/** The charts that show how a study's metrics respond to its parameters. */

import type { MetricRef, RankedDifference, Ranking } from "../../base/metrics/ranking.ts";
import { parseDuration, SECOND } from "../../base/units/time.ts";
import { valueIndicesOf } from "../../experiments/execution/study-plan.ts";
import { comparisonsAmong, testedDifference } from "../../experiments/statistics/clearly-better.ts";
import { isOf, type TornadoRow, type VariantRow } from "../../experiments/statistics/study-summary.ts";
import type { StudyDetails } from "../experiment-details.ts";
import { lowerCased, metricTitle } from "../summary/spread.ts";
import type { AnyChart } from "./chart-types.ts";
import { estimateOf, outcomeOf } from "./estimate.ts";
import { extent, heatScale } from "./heat-scale.ts";
import type { RankingSource } from "./ranking-chart.ts";

/** Parameters with more values than this are thinned out in a tornado chart and a heat map. */
const VALUES_MAX = 12;

/** Whether the values are amounts of one kind, so that a line through them has a meaning. */
export function isOrdered(values: readonly string[]): boolean {
  return amountsOf(values) !== undefined;
}

/** Returns nothing if no parameter changes the metric. */
export function tornadoChart({ head, summary }: StudyDetails, ranking: Ranking): AnyChart[] {
  // An infinite effect has no bar. The other charts show it.
  const rows = summary.tornado.filter(
    ({ comparison }) => isOf(ranking, comparison) && !comparison.difference.infinite,
  );
  const groups = [...Map.groupBy(rows, ({ axis, policy }) => `${axis} ${policy}`).values()].map((own) => {
    const { axis = 0, policy } = own[0] ?? {};
    const { name = "", values = [] } = head.axes[axis] ?? {};
    const bars = thinned(own).map((row) => {
      const difference = differenceOf(row, comparisonsAmong(summary.primary));
      return {
        from: values[0] ?? "",
        to: values[row.value] ?? "",
        difference,
        outcome: outcomeOf(ranking.metric, difference),
      };
    });
    const means = [0, ...bars.map(({ difference }) => difference?.mean ?? 0)];
    return {
      name: head.policies.length > 1 ? `${name}, with ${policy}` : name,
      bars,
      swing: Math.max(...means) - Math.min(...means),
    };
  });
  if (groups.every(({ bars }) => bars.every(({ outcome }) => outcome === "same"))) return [];
  return [
    {
      type: "tornado",
      title: `Effect on ${lowerCased(metricTitle(ranking))}`,
      note: "One change at a time from the first variant, the largest effect first. Lines are 95 % intervals.",
      unit: ranking.unit,
      groups: groups.sort((a, b) => b.swing - a.swing).map(({ name, bars }) => ({ name, bars })),
    },
  ];
}

/** One chart for each parameter, while the others keep their first value. A flat line is left out if others are not. */
export function responseCharts(details: StudyDetails, { ranking, limit }: RankingSource): AnyChart[] {
  const { axes, policies, primary } = details.head;
  const rowAt = rowFinder(details, ranking);
  const single = axes
    .flatMap(({ values }, axis) =>
      values.flatMap((_, value) =>
        policies.flatMap((policy) => rowAt(policy, { [axis]: value })?.runs ?? []),
      ),
    )
    .flatMap(({ value, infinite }) => (infinite ? [] : value));
  const [low, high] = extent(single);
  return axes.flatMap(({ name, values }, axis): AnyChart[] => {
    const order = orderOf(values);
    const lines = policies.map((policy) => ({
      name: policy,
      isJoined: isOrdered(values),
      points: order.flatMap((value, x) => {
        const row = rowAt(policy, { [axis]: value });
        return row === undefined ? [] : [{ x, estimate: estimateOf(row) }];
      }),
    }));
    const means = new Set(lines.flatMap(({ points }) => points.map(({ estimate }) => estimate.mean)));
    if (means.size === 0 || (means.size === 1 && axes.length > 1 && !isOf(primary, ranking))) return [];
    return [
      {
        type: "response",
        title: `${metricTitle(ranking)} by ${name}`,
        note: `Means with 95 % intervals; small dots are runs.${axes.length > 1 ? " The other parameters have their first value." : ""}`,
        unit: ranking.unit,
        xTitle: name,
        categories: order.map((value) => values[value] ?? ""),
        lines,
        covers: single.length === 0 ? [] : [low, high],
        limit,
      },
    ];
  });
}

/** Crosses the two parameters with the largest effect. Returns nothing unless the study combines their values. */
export function interactionChart(details: StudyDetails, ranking: Ranking): AnyChart[] {
  const { head, summary } = details;
  const [down = 0, across = 1] = new Set([...summary.tornado.map(({ axis }) => axis), ...head.axes.keys()]);
  const [rowAxis, columnAxis, policy = ""] = [head.axes[down], head.axes[across], head.policies[0]];
  const rowAt = rowFinder(details, ranking);
  if (!rowAxis || !columnAxis || rowAt(policy, { [down]: 1, [across]: 1 }) === undefined) return [];
  const [rowOrder, columnOrder] = [thinned(orderOf(rowAxis.values)), thinned(orderOf(columnAxis.values))];
  const grid = rowOrder.map((value) =>
    columnOrder.map((other) => rowAt(policy, { [down]: value, [across]: other })),
  );
  const scale = heatScale(ranking, grid.flat());
  const notes = [
    `Columns are ${columnAxis.name}. ${scale.note}`,
    ...(head.axes.length > 2 ? ["The other parameters have their first value."] : []),
    ...(head.policies.length > 1 ? [`The policy is ${policy}.`] : []),
  ];
  return [
    {
      type: "heatMap",
      title: `${metricTitle(ranking)} by ${rowAxis.name} and ${columnAxis.name}`,
      note: notes.join(" "),
      rowTitle: rowAxis.name,
      states: {
        down: `${grid.flat().some((row) => row?.infinite) ? "no value" : "not reached"} in some runs`,
      },
      columns: columnOrder.map((value) => columnAxis.values[value] ?? ""),
      rows: rowOrder.map((value, index) => ({
        name: rowAxis.values[value] ?? "",
        cells: (grid[index] ?? []).map((row) => (row ? scale.cellOf(row) : null)),
      })),
    },
  ];
}

/** The interval is the corrected one, as in the terminal's table. */
function differenceOf(
  { comparison: { difference } }: TornadoRow,
  comparisons: number,
): RankedDifference | null {
  const { mean, baselineMean, ci95High } = difference;
  if (mean === null || difference.untilRepair) return null;
  const halfWidth = ci95High === null ? null : ci95High - mean;
  return { mean, baselineMean, halfWidth, ...testedDifference(difference, comparisons) };
}

/** The returned function takes value indices by axis. An axis that is not given has its first value. */
function rowFinder({ head, summary }: StudyDetails, metric: MetricRef) {
  const indices = valueIndicesOf(head);
  const rows = new Map(
    summary.rows
      .filter((row) => isOf(metric, row))
      .map((row) => [`${indices[row.variant]} ${row.policy}`, row]),
  );
  return (policy: string, values: Readonly<Record<number, number>>): VariantRow | undefined =>
    rows.get(`${head.axes.map((_, axis) => values[axis] ?? 0)} ${policy}`);
}

/** The indices of the values, in ascending order if they are amounts. */
function orderOf(values: readonly string[]): number[] {
  const amounts = amountsOf(values) ?? [];
  return [...values.keys()].sort((a, b) => (amounts[a] ?? 0) - (amounts[b] ?? 0));
}

/** Reads numbers that all have the same unit, or durations. */
function amountsOf(values: readonly string[]): number[] | undefined {
  const numbers = values.map((value) => /^(-?[0-9]+(?:\.[0-9]+)?)([^0-9.]*)$/.exec(value));
  if (numbers.every((found) => found !== null && found[2] === numbers[0]?.[2]))
    return numbers.map((found) => Number(found?.[1]));
  const seconds = values.map((value) => (parseDuration(value) ?? Number.NaN) / SECOND);
  return seconds.some(Number.isNaN) ? undefined : seconds;
}

/** Keeps evenly spaced items, including the first and the last. */
function thinned<Item>(items: readonly Item[]): readonly Item[] {
  if (items.length <= VALUES_MAX) return items;
  const kept = new Set(
    Array.from({ length: VALUES_MAX }, (_, index) =>
      Math.round((index * (items.length - 1)) / (VALUES_MAX - 1)),
    ),
  );
  return items.filter((_, index) => kept.has(index));
}
