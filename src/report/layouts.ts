/**
 * Describes how each cluster layout (an arrangement across centres and sites) fares under each failure, for
 * the table that compares layouts and for its details.
 */

import {
  awaitsPromotion,
  cellOf,
  failuresOf,
  hasClusters,
  lossesOf,
  outcomeOf,
  shortfallOf,
} from "../assessment/choice/layouts/layout-outcomes.ts";
import type { SketchCentre } from "../assessment/choice/layouts/layout-sketch.ts";
import type { LayoutsView, LayoutView } from "../assessment/choice/layouts/layouts-view.ts";
import type { ScenarioResults } from "../assessment/scenario-results.ts";
import { amountText } from "../base/metrics/metric-text.ts";
import { parseSubject } from "../base/metrics/subject.ts";
import { durationText } from "../base/units/duration-text.ts";
import { sumOf } from "../base/units/lists.ts";
import { HOURS_PER_MONTH, SECOND } from "../base/units/time.ts";
import { boundsText, countText, listText } from "../base/words.ts";
import type { CommitLatency } from "../cluster/etcd/commit-latency.ts";
import { currencyPrefix } from "../kube/machines/currencies.ts";
import type { FailureOutcome, StoreOutcome } from "../outages/types.ts";
import { type AddedLatency, addedLatencyText, slowestService } from "./added-latency.ts";
import { type MeanBreakdown, meanBreakdowns } from "./mean-breakdowns.ts";
import { lastingText } from "./phrases/lasting.ts";
import { quorumCell, rpoCell, rtoCell } from "./recovery-text.ts";
import { STATE_PHRASES } from "./state-text.ts";

export const LATENCY_HEADER = "etcd write latency";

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
  if (shortfall === "untilRepair") return [lastingText(outcome.rto)];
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

/** Whether the layout has `network.standby`, whose nodes, capacity and cost are unknown. */
export function hasStandIn({ cells }: LayoutView): boolean {
  return cells.some(({ hasStandby }) => hasStandby);
}

/** It leaves out the nodes of `network.standby`. */
export function nodeCountOf(layout: LayoutView): number {
  return sumOf(centresOf(layout), ({ nodes }) => nodes);
}

export function monthlyPriceOf(layout: LayoutView): number | undefined {
  const pricePerHour = layout.sketch.pricePerHour;
  return pricePerHour === undefined || hasStandIn(layout)
    ? undefined
    : Math.round(pricePerHour * HOURS_PER_MONTH);
}

/** The price of a month, such as `€22,302`, or "" if it is unknown. */
export function priceText(layout: LayoutView): string {
  const price = monthlyPriceOf(layout);
  return price === undefined ? "" : currencyPrefix(layout.sketch.currency ?? "") + amountText(price, "times");
}

/** The `header` and `rows` of the released JSON output, whose words must not change. A dash is a failure that the layout lacks. */
export function releasedLayoutsTable(view: LayoutsView): {
  readonly header: readonly string[];
  readonly rows: readonly (readonly string[])[];
} {
  const failures = failuresOf(view);
  const applications = applicationLatencies(view.layouts);
  return {
    header: ["", "a write takes", ...applications.map(({ header }) => header), ...failures],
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
    texts: rows.map((own) => addedLatencyText(own.find(({ of }) => of === application)?.mean ?? undefined)),
  }));
}

export function requestLatencyOf({ cells }: LayoutView): AddedLatency | undefined {
  return slowestService(cells.map(({ result }) => result));
}

/** The number of clusters and their centres, such as `2 (a+b, far)`. Long names would crowd out the results. */
export function clustersText(layout: LayoutView): string {
  const [standby, own] = [true, false].map((wanted) =>
    centresOf(layout).flatMap(({ name, isStandby }) => (isStandby === wanted ? name : [])),
  );
  const clusters = hasClusters([layout])
    ? layout.sketch.clusters.map(({ centres }) => centres)
    : [own, standby].flatMap((one) => (one?.length ? [one] : []));
  const text = `${clusters.length} (${clusters.map((centres) => centres.join("+")).join(", ")})`;
  return text.length <= CLUSTERS_LENGTH_MAX ? text : String(clusters.length);
}

const CLUSTERS_LENGTH_MAX = 24;

function centresOf({ sketch }: LayoutView): SketchCentre[] {
  return sketch.sites.flatMap(({ centres }) => centres);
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
export function waterfallsOf(result: ScenarioResults): Waterfall[] {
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

/** Returns a sentence after a space if other states or placements were tried for only some of the layouts. */
export function searchedText({ layouts }: LayoutsView): string {
  const states = layouts.flatMap(({ cells }) =>
    cells.flatMap(({ result }) => result.placements?.states ?? []),
  );
  const unchallenged = layouts.filter(({ cells }) => cells.every(({ result }) => !result.placements));
  if (states.length > 0 && unchallenged.length > 0) {
    const untried = listText(
      unchallenged.map(({ name }) => name),
      3,
    );
    const phrases = listText([...new Set(states.map(({ name }) => STATE_PHRASES[name]))]);
    return ` Other placements, and failures ${phrases}, were not tried for ${untried}, which can do worse than shown.`;
  }
  const names = layouts.filter(isSearched).map(({ name }) => name);
  const isPartial = names.length > 0 && names.length < layouts.length;
  return isPartial ? ` Other placements were tried only for ${listText(names, 3)}.` : "";
}

function isSearched({ cells }: LayoutsView["layouts"][number]): boolean {
  return cells.some(({ result }) => result.placements?.samples);
}
