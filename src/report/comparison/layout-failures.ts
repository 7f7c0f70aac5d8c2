/**
 * The columns that show how each layout recovers.
 *
 * A layout can have dozens of failures, and the table has space for two or three. Which of them get a column must not depend on
 * the results, or two seeds could not be read side by side. So the standard failures are grouped by what fails, those with
 * objectives come first, and the last column stands for all that remain. Each cell has the worst of its own layout.
 *
 * For example, `--each-failure` with an objective for any centre gives "Centre lost", "Site lost" and "Other failures".
 */

import { missedIn } from "../../assessment/choice/layouts/layout-judgement.ts";
import {
  carriedFraction,
  hasClusters,
  hasVerdicts,
  lossesOf,
  outcomeOf,
  severityOf,
} from "../../assessment/choice/layouts/layout-outcomes.ts";
import type { LayoutRanking } from "../../assessment/choice/layouts/layout-ranking.ts";
import type { LayoutCell } from "../../assessment/choice/layouts/layouts-view.ts";
import type { FailureClass } from "../../base/failures/failure-selectors.ts";
import { fractionText } from "../../base/metrics/remaining-capacity.ts";
import { termFor } from "../../base/topology-terms.ts";
import { capitalised } from "../../base/words.ts";
import { DATA_METRICS } from "../../experiments/runner/objectives.ts";
import { COURSES, type StoreOutcome } from "../../outages/types.ts";
import { resultWord } from "../data/service-states.ts";
import { quorumText, storeName, timeParts } from "../layouts.ts";
import { awaitsRepair } from "../phrases/lasting.ts";
import { rpoCell } from "../recovery-text.ts";
import { NONE } from "../terminal/estimates.ts";
import { REPAIR_NOTE } from "./metric-columns.ts";
import type { ComparisonCell, ComparisonColumn } from "./types.ts";

export interface FailureGroup {
  readonly title: string;
  readonly failures: readonly string[];
}

/** A cell of the table names this many stores that lost data. */
export const STORES_MAX = 2;

/** In the order of their columns: first what a layout is chosen for, and last what every layout should survive. */
const CLASSES: readonly FailureClass[] = [
  "anyCentre",
  "anySite",
  "anyCluster",
  "anyIsolation",
  "anyRack",
  "anyNode",
  "anyLink",
  "anyDrain",
];

/** Returns at most `groupsMax` groups. That limit must be 2 or more. */
export function failureGroups(
  { ranked, shared, unshared }: LayoutRanking,
  isEachFailure: boolean,
  groupsMax: number,
): FailureGroup[] {
  const cells = ranked.flatMap((layout) => layout.cells);
  const names = [...shared, ...unshared];
  // A shared column would cover other failures in each row if it included those that only some files list.
  const shown = names.length <= groupsMax || shared.length === 0 ? names : shared;
  const groups = isEachFailure ? classGroups(cells) : shown.map(groupOfOne);
  const isJudged = ({ failures }: FailureGroup): boolean =>
    cells.some((cell) => failures.includes(cell.failure) && hasVerdicts(cell));
  const sorted = groups.toSorted((a, b) => Number(isJudged(b)) - Number(isJudged(a)));
  if (sorted.length <= groupsMax) return sorted;
  const others = sorted.slice(groupsMax - 1).flatMap(({ failures }) => failures);
  return [...sorted.slice(0, groupsMax - 1), { title: "Other failures", failures: others }];
}

export function groupOfOne(failure: string): FailureGroup {
  return { title: `Under ${failure}`, failures: [failure] };
}

function classGroups(cells: readonly LayoutCell[]): FailureGroup[] {
  const terms = cells[0]?.result.terms;
  const titles: Readonly<Record<FailureClass, string>> = {
    anyCentre: `${termFor("centre", terms)} lost`,
    anySite: `${termFor("site", terms)} lost`,
    anyCluster: "cluster lost",
    anyIsolation: "isolation",
    anyRack: "rack lost",
    anyNode: "node lost",
    anyLink: "link down",
    anyDrain: "drain",
  };
  const byFailure = Map.groupBy(cells, ({ failure }) => failure);
  const classOf = (failure: string): FailureClass | undefined =>
    byFailure.get(failure)?.flatMap((cell) => outcomeOf(cell)?.class ?? [])[0];
  const byClass = Map.groupBy(byFailure.keys(), classOf);
  return [
    ...CLASSES.flatMap((name) => {
      const failures = byClass.get(name);
      return failures ? { title: capitalised(titles[name]), failures } : [];
    }),
    ...(byClass.get(undefined) ?? []).map(groupOfOne),
  ];
}

export function failureColumn(
  { title, failures }: FailureGroup,
  { ranked }: LayoutRanking,
  storesMax = STORES_MAX,
): ComparisonColumn {
  const cells = ranked.map((layout) => {
    const tried = layout.cells.filter(({ failure }) => failures.includes(failure));
    return worstCell(tried, hasClusters(ranked), storesMax);
  });
  const needsRepair = ranked.some((layout) =>
    layout.cells.some((cell) => failures.includes(cell.failure) && awaitsRepair(outcomeOf(cell))),
  );
  return { id: `failure:${title}`, title, cells, notes: needsRepair ? [REPAIR_NOTE] : [] };
}

/** Each figure is the worst of its kind, so they can come from different failures. */
export function worstCell(
  cells: readonly LayoutCell[],
  showsCapacity: boolean,
  storesMax = STORES_MAX,
): ComparisonCell {
  const [slowest] = cells.toSorted(slowerFirst);
  if (slowest === undefined) return { text: NONE };
  const [text, remark] = timeParts(outcomeOf(slowest));
  const losses = worstLosses(cells);
  // The mark of the time also stands for the objectives that have no figure here.
  const isMiss = cells
    .flatMap(missedIn)
    .some(
      ({ of, objective }) =>
        !DATA_METRICS.includes(objective.metric) || !losses.some(({ store }) => store === of),
    );
  const below = [
    ...(remark === undefined ? [] : [{ text: remark }]),
    ...losses.slice(0, storesMax).map((loss) => ({
      text: `${storeName(loss)} RPO ${rpoCell(loss)}`,
      isMiss: missesRpo(cells, loss),
    })),
    ...harmTexts(cells, showsCapacity).map((harm) => ({ text: harm })),
  ];
  return { text, isMiss, ...(below.length > 0 && { below }) };
}

/** A failure that tested nothing comes first, and then one without a recovery. */
function slowerFirst(a: LayoutCell, b: LayoutCell): number {
  const rankOf = (cell: LayoutCell): number => {
    const outcome = outcomeOf(cell);
    if (outcome === undefined || outcome.didNotOccur || outcome.wasDown) return COURSES.length;
    return outcome.rto === null ? -1 : COURSES.indexOf(outcome.rto.course);
  };
  const secondsOf = (cell: LayoutCell): number => outcomeOf(cell)?.rto?.value ?? 0;
  return rankOf(b) - rankOf(a) || secondsOf(b) - secondsOf(a) || severityOf(b) - severityOf(a);
}

/** Returns the worst loss of each store. Those that miss an objective come first, and then the largest. */
function worstLosses(cells: readonly LayoutCell[]): StoreOutcome[] {
  const secondsOf = ({ rpo }: StoreOutcome): number => (rpo?.censored ? Number.MAX_VALUE : (rpo?.value ?? 0));
  const losses = cells
    .flatMap((cell) => outcomeOf(cell) ?? [])
    .flatMap(lossesOf)
    .sort((a, b) => Number(missesRpo(cells, b)) - Number(missesRpo(cells, a)) || secondsOf(b) - secondsOf(a));
  return [...Map.groupBy(losses, ({ store }) => store).values()].flatMap((ofStore) => ofStore.slice(0, 1));
}

function missesRpo(cells: readonly LayoutCell[], { store }: StoreOutcome): boolean {
  return cells
    .flatMap(missedIn)
    .some(({ of, objective }) => of === store && DATA_METRICS.includes(objective.metric));
}

function harmTexts(cells: readonly LayoutCell[], showsCapacity: boolean): string[] {
  const outcomes = cells.flatMap((cell) => outcomeOf(cell) ?? []);
  // An outage that lasts until the repair needs no further figures. The capacity of `network.standby` is not simulated.
  const recovered = cells.some(({ hasStandby }) => hasStandby)
    ? []
    : outcomes.filter(({ rto }) => rto?.course !== "untilRepair");
  const pending = Math.max(0, ...recovered.map(({ capacity }) => capacity.pendingPods));
  const carried = Math.min(
    1,
    ...recovered.flatMap((outcome) =>
      outcome.rto?.course === "recovers" ? (carriedFraction(outcome) ?? []) : [],
    ),
  );
  const quorum = outcomes.map(quorumText).find((text) => text !== "");
  return [
    pending > 0 && `${pending} Pending`,
    showsCapacity && carried < 1 && `capacity ${fractionText(carried)}`,
    quorum !== undefined && `etcd ${quorum}`,
    outcomes.some(({ atRisk }) => atRisk) && resultWord("atRisk"),
  ].filter((text) => text !== false);
}
