/**
 * Describes how each cluster layout (an arrangement across centres and sites) fares under each failure, for
 * the table that compares layouts and for its details.
 */

import { amountText } from "../base/metrics/metric-text.js";
import { parseSubject } from "../base/metrics/subject.js";
import { durationText } from "../base/units/duration-text.js";
import { HOURS_PER_MONTH, SECOND } from "../base/units/time.js";
import { boundsText, countText } from "../base/words.js";
import { currencyPrefix } from "../kube/machines/currencies.js";
import { hasLostData } from "../outages/recovery-table.js";
import { type FailureOutcome, type StoreOutcome, worstCourse } from "../outages/types.js";
import type { RatedLayout } from "./layout-ranking.js";
import type { CommitLatency, LayoutCell, LayoutsView, LayoutView, SketchCentre } from "./layouts-view.js";
import { type MeanBreakdown, meanBreakdowns } from "./mean-breakdowns.js";
import { quorumCell, rpoCell, rtoCell, yearlyCell } from "./recovery-text.js";
import type { ReportInput } from "./report-input.js";

export const DOWNTIME_HEADER = "downtime per year";
export const PRICE_HEADER = "price a month";
export const LATENCY_HEADER = "etcd write latency";

/** What can be wrong with a layout after a failure, from the worst to the least. */
export const SHORTFALLS = [
  "notRun",
  "wasDown",
  "untilRepair",
  "unknown",
  "noPrimary",
  "noQuorum",
  "manual",
  "dataLoss",
  "pending",
  "scaledDown",
  "noTraffic",
] as const;
export type Shortfall = (typeof SHORTFALLS)[number];

/** With these, the Services are not shown to work again. */
export const OUTAGES: readonly Shortfall[] = ["notRun", "wasDown", "untilRepair", "unknown"];

/** It is undefined if no run finished, or if the runs ended before the failure. */
export function outcomeOf({ result, hasStandby }: LayoutCell): FailureOutcome | undefined {
  const outcome = result.recovery?.[0]?.failures[0];
  if (outcome === undefined || !hasStandby) return outcome;
  // A standby cluster has its own etcd and its own nodes, so it needs neither of the simulated one.
  const capacity = { ...outcome.capacity, pendingPods: 0 };
  return { ...outcome, quorums: outcome.quorums.filter(({ of }) => of !== "etcd"), capacity };
}

/** Returns the worst that applies, or null if everything recovered by itself in every run, and nothing was lost. */
export function shortfallOf(outcome: FailureOutcome | undefined): Shortfall | null {
  if (outcome === undefined || outcome.didNotOccur) return "notRun";
  const { rto, wasDown, quorums, rows, capacity } = outcome;
  if (wasDown) return "wasDown";
  const course = worstCourse(rows.flatMap((row) => row.rto?.course ?? []));
  if (course !== "recovers") return course;
  const quorum = worstCourse(quorums.map(({ lostFor }) => lostFor.course));
  if (quorum === "unknown") return quorum;
  if (quorum !== "recovers") return awaitsPromotion(outcome) ? "noPrimary" : "noQuorum";
  if (rto?.end === "operator") return "manual";
  if (lossesOf(outcome).length > 0) return "dataLoss";
  if (capacity.pendingPods > 0) return "pending";
  if (isScaledDown(outcome)) return "scaledDown";
  return rto === null ? "noTraffic" : null;
}

/** Whether a store has only a standby cluster left, which nothing has promoted. */
function awaitsPromotion({ quorums }: FailureOutcome): boolean {
  return quorums.some(({ cause, lostFor }) => cause === "notPromoted" && lostFor.course !== "recovers");
}

/** Whether the clusters that took over from a lost one kept fewer replicas than the load needs. */
export function isScaledDown(outcome: FailureOutcome): boolean {
  return outcome.carriedLoad?.bottleneck?.resource === "pods" && (carriedFraction(outcome) ?? 1) < 1;
}

/** The fraction of the load that the remaining nodes and replicas can hold in the end, if that was measured. */
export function carriedFraction({ carriedLoad }: FailureOutcome): number | undefined {
  return carriedLoad?.later?.fraction ?? carriedLoad?.fraction;
}

export function lossesOf({ stores }: FailureOutcome): StoreOutcome[] {
  return stores.filter(hasLostData);
}

export function storeName({ store }: Pick<StoreOutcome, "store">): string {
  return store === "etcd" ? store : parseSubject(store).name;
}

/** The recovery time of the worst run, such as `48s`, `until repair` or `8m (manual)`. */
export function timeText(outcome: FailureOutcome | undefined): string {
  const [time, remark] = timeParts(outcome);
  return remark === undefined ? time : `${time} (${remark})`;
}

export function timeParts(
  outcome: FailureOutcome | undefined,
): [time: string, remark?: "manual" | "no primary" | "no quorum"] {
  if (outcome === undefined || outcome.didNotOccur) return ["not run"];
  const shortfall = shortfallOf(outcome);
  if (shortfall === "wasDown") return ["was down"];
  if (shortfall === "untilRepair") return ["until repair"];
  const time = outcome.rto === null ? "no traffic" : rtoCell(outcome);
  if (outcome.rto?.course === "unknown") return [time];
  if (awaitsPromotion(outcome)) return [time, "no primary"];
  // Of several clusters, quorumText names the one.
  if ((shortfall === "noQuorum" || shortfall === "unknown") && quorumText(outcome) === "")
    return [time, "no quorum"];
  return outcome.rto?.end === "operator" ? [time, "manual"] : [time];
}

/** Returns `lost in main` if the etcd of one of several clusters has no quorum at the end, or else "". */
export function quorumText(outcome: FailureOutcome | undefined): string {
  return outcome?.noQuorum?.censored && outcome.noQuorum.clusters ? quorumCell(outcome) : "";
}

/** Describes what each data store lost in its worst run, such as `db lost 240 writes (RPO 2s)`. */
export function lossTexts(outcome: FailureOutcome | undefined): string[] {
  return (outcome ? lossesOf(outcome) : []).map((loss) => {
    const owner = storeName(loss);
    if (loss.rpo?.censored) return `${owner} data lost`;
    const writes =
      loss.lostWrites === null ? "writes" : countText(Math.round(loss.lostWrites.value), "write");
    return `${owner} lost ${writes} (RPO ${rpoCell(loss)})`;
  });
}

/** Whether any of the layouts has several clusters. */
export function hasClusters(layouts: readonly LayoutView[]): boolean {
  return layouts.some(({ sketch }) => (sketch?.clusters?.length ?? 0) > 1);
}

/** Whether the layout has `network.standby`, whose nodes, capacity and cost are unknown. */
export function hasStandIn({ cells }: LayoutView): boolean {
  return cells.some(({ hasStandby }) => hasStandby);
}

/** The price of a month, such as `€22,302`, or "" if it is unknown. */
export function priceText(layout: LayoutView): string {
  const { sketch } = layout;
  if (sketch?.pricePerHour === undefined || hasStandIn(layout)) return "";
  const amount = amountText(Math.round(sketch.pricePerHour * HOURS_PER_MONTH), "times");
  return currencyPrefix(sketch.currency ?? "") + amount;
}

export function cellOf({ cells }: LayoutView, failure: string): LayoutCell | undefined {
  return cells.find((cell) => cell.failure === failure);
}

/** Returns the distinct failure names, in the order in which the layouts list them. */
export function failuresOf({ layouts }: LayoutsView): string[] {
  return [...new Set(layouts.flatMap(({ cells }) => cells.map(({ failure }) => failure)))];
}

/** Returns the comparison table. A dash means that the layout does not define that failure. */
export function layoutsTable(
  view: LayoutsView,
  latencyHeader = LATENCY_HEADER,
): {
  readonly header: readonly string[];
  readonly rows: readonly (readonly string[])[];
} {
  const failures = failuresOf(view);
  const applications = applicationLatencies(view.layouts);
  return {
    header: ["", latencyHeader, ...applications.map(({ header }) => header), ...failures],
    rows: view.layouts.map((layout, index) => [
      layout.name,
      latencyText(layout.latencies),
      ...applications.map(({ texts }) => texts[index] ?? ""),
      ...failures.map((failure) => {
        const cell = cellOf(layout, failure);
        if (cell === undefined) return "–";
        const outcome = outcomeOf(cell);
        // This word is part of the released JSON output.
        const isNever = outcome?.rto?.end === "none" && shortfallOf(outcome) === "untilRepair";
        const quorum = quorumText(outcome) === "" ? [] : [`etcd quorum ${quorumText(outcome)}`];
        return [isNever ? "never" : timeText(outcome), ...quorum, ...lossTexts(outcome)].join("; ");
      }),
    ]),
  };
}

/** Returns a column for each application that reports its write latency, with one text for each layout. */
export function applicationLatencies(
  layouts: readonly LayoutView[],
): { of: string; header: string; texts: string[] }[] {
  const rows = layouts.map(({ cells }) =>
    cells.flatMap(({ result }) => result.summary.filter(({ metric }) => metric === "writeLatency")),
  );
  return [...new Set(rows.flat().map(({ of }) => of))].map((application) => ({
    of: application,
    header: `${parseSubject(application).name} write latency`,
    texts: rows.map((own) => {
      const ms = own.find(({ of }) => of === application)?.mean ?? undefined;
      return ms === undefined ? "–" : `+${Number(ms.toPrecision(2))}ms`;
    }),
  }));
}

/**
 * Whether the layouts replicate the application differently. If not, its write latency differs only by where its primary
 * happens to run, or by the distances, which etcd's latency shows without such noise.
 */
export function isReplicatedDifferently(application: string, layouts: readonly LayoutView[]): boolean {
  const modes = layouts.map(({ sketch }) => sketch?.replication?.find(({ of }) => of === application)?.mode);
  return new Set(modes).size > 1;
}

/** Returns the columns of the layouts' expected downtime and of their cost, as far as any layout has a value. */
export function valueColumns(
  layouts: readonly RatedLayout[],
  clustersLengthMax = CLUSTERS_LENGTH_MAX,
): { header: string; texts: string[] }[] {
  const columns: Record<string, (layout: RatedLayout) => string | number | undefined> = {
    [DOWNTIME_HEADER]: ({ year }) => year && yearlyCell({ downtimePerYear: year.downtime }),
    clusters: (layout) => (hasClusters(layouts) ? clustersText(layout, clustersLengthMax) : undefined),
    nodes: (layout) => {
      const count = centresOf(layout).reduce((sum, { nodes }) => sum + nodes, 0);
      return layout.sketch && (hasStandIn(layout) ? `${count} + standby` : count);
    },
    [PRICE_HEADER]: (layout) =>
      layout.sketch?.pricePerHour === undefined ? undefined : priceText(layout) || "unknown",
  };
  return Object.entries(columns)
    .map(([header, valueFor]) => ({
      header,
      texts: layouts.map((layout) => String(valueFor(layout) ?? "–")),
    }))
    .filter(({ texts }) => texts.some((text) => text !== "–"));
}

/** The number of clusters and their centres, such as `2 (a+b, far)`. Long names would crowd out the results. */
function clustersText(layout: LayoutView, lengthMax: number): string {
  const [standby, own] = [true, false].map((wanted) =>
    centresOf(layout).flatMap(({ name, isStandby }) => (isStandby === wanted ? name : [])),
  );
  const clusters = hasClusters([layout])
    ? (layout.sketch?.clusters ?? []).map(({ centres }) => centres)
    : [own, standby].flatMap((one) => (one?.length ? [one] : []));
  const text = `${clusters.length} (${clusters.map((centres) => centres.join("+")).join(", ")})`;
  return text.length <= lengthMax ? text : String(clusters.length);
}

const CLUSTERS_LENGTH_MAX = 24;

function centresOf({ sketch }: LayoutView): SketchCentre[] {
  return sketch?.sites.flatMap(({ centres }) => centres) ?? [];
}

/**
 * Formats the range of the median etcd write latencies over the centres that have a voting member, from the
 * lowest to the highest.
 */
export function latencyText(latencies: readonly CommitLatency[]): string {
  const all = latencies.map(({ medianUs }) => Number(medianUs.toPrecision(2)));
  return all.length === 0 ? "–" : boundsText(all, durationText);
}

export interface Waterfall {
  /**
   * The text that identifies this breakdown in the `until` column of waterfalls.csv. It is part of a released
   * file format, so it must not change.
   */
  readonly csvName: string;
  readonly breakdown: MeanBreakdown;
}

/**
 * Returns the stages of up to two recoveries: that of the request success rate, and that of the replica
 * count. Each is given for the workload that took longest.
 */
export function waterfallsOf(result: ReportInput): Waterfall[] {
  const [policy = ""] = result.policies;
  const slowestOf = (which: "users" | "capacity"): MeanBreakdown | undefined =>
    meanBreakdowns(result, policy, which)
      .filter(({ runs, totalUs }) => runs > 0 && totalUs >= SECOND / 10)
      .sort((a, b) => b.totalUs - a.totalUs)[0];
  const [users, capacity] = [slowestOf("users"), slowestOf("capacity")];
  return [
    ...(users === undefined ? [] : [{ csvName: "users served as before", breakdown: users }]),
    ...(capacity === undefined ? [] : [{ csvName: "all lost replicas back", breakdown: capacity }]),
  ];
}
