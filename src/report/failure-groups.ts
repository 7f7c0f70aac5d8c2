/** Condenses a recovery table for the first screen, on which every kind of failure has a row. */

import { decidingRow, importantStoreFirst } from "../assessment/judgement/recovery-order.ts";
import { present } from "../base/assert.ts";
import type { FailureClass } from "../base/failures/failure-selectors.ts";
import { isDown } from "../base/metrics/down.ts";
import { type TopologyTerms, termFor } from "../base/topology-terms.ts";
import { slowerRowFirst } from "../outages/failure-effects.ts";
import type { FailureOutcome, StoreOutcome, YearlyDowntime } from "../outages/types.ts";
import { resultCell, rpoCell } from "./recovery-text.ts";

/** Failures of one kind that end alike. */
export interface FailureGroup {
  /**
   * The name of its only failure, or else their kind and number, such as `a node lost (6)`. The node of the main store's
   * primary is a kind of its own.
   */
  readonly label: string;
  /** Whether it is the first, and so the worst, group of its kind. */
  readonly isFirstOfKind: boolean;
  readonly members: readonly FailureOutcome[];
  /** That of the slowest member, but with the worst of the other values and the total downtime. */
  readonly outcome: FailureOutcome;
}

/** Up to this many failures keep a row and a name of their own. */
const UNGROUPED_MAX = 8;

/** `failures` and the result have the worst first. */
export function failureGroups(failures: readonly FailureOutcome[], terms?: TopologyTerms): FailureGroup[] {
  const shown = failures.map(shownOutcome);
  const isGrouped = failureCount(shown) > UNGROUPED_MAX;
  const [mainStore] = worstStores(failures);
  const isPrimary = (one: FailureOutcome): boolean => isGrouped && isNodeOfPrimary(one, mainStore?.store);
  const kindOf = (one: FailureOutcome): string =>
    isPrimary(one) ? "primary" : (one.class ?? one.kind ?? "");
  const groups = Map.groupBy(shown, (one) =>
    isGrouped ? `${kindOf(one)}${endingOf(one)}${one.result !== "missed" && one.atRisk}` : one.failure,
  );
  const kinds = new Set<string>();
  const classes = new Set<FailureClass | undefined>();
  return Array.from(groups.values(), (members): FailureGroup => {
    const slowest = present(members.toSorted(slowerRowFirst)[0], "a group has a member");
    const isFirstOfKind = !kinds.has(kindOf(slowest));
    kinds.add(kindOf(slowest));
    const text = classes.has(slowest.class) ? otherText(slowest, terms) : kindText(slowest, terms);
    if (slowest.class !== undefined) classes.add(slowest.class);
    const plain = members.length === 1 ? slowest.failure : `${text} (${failureCount(members)})`;
    const label = isPrimary(slowest) && isFirstOfKind ? "the primary's node" : plain;
    const failing = slowest.failing === null ? null : Math.max(...members.map((one) => one.failing ?? 0));
    const [noQuorum = null] = members.flatMap((one) => one.noQuorum ?? []).sort((a, b) => b.value - a.value);
    const downtimePerYear = totalDowntime(members);
    return {
      label,
      isFirstOfKind,
      members,
      outcome: {
        ...slowest,
        failing,
        peakFailing: Math.max(...members.map((member) => member.peakFailing ?? 0)),
        stores: worstStores(members),
        noQuorum,
        ...(downtimePerYear && { downtimePerYear }),
      },
    };
  });
}

/** Counts the equivalent machines too, for which a failure stands. */
export function failureCount(failures: readonly FailureOutcome[]): number {
  return failures.reduce((sum, { standsFor = 1 }) => sum + standsFor, 0);
}

/** Returns the worst result of each store under any failure, the most important store first. */
export function worstStores(failures: readonly FailureOutcome[]): StoreOutcome[] {
  const all = failures.flatMap(({ stores }) => stores).sort(importantStoreFirst);
  return [...Map.groupBy(all, ({ store }) => store).values()].flatMap((own) => own.slice(0, 1));
}

/** The result must stand beside the figures that it is about, so the Service with an objective replaces the slowest one. */
export function shownOutcome(outcome: FailureOutcome): FailureOutcome {
  const row = decidingRow(outcome);
  if (row === undefined) return outcome;
  const { of, rto, failing, peakFailing } = row;
  return { ...outcome, of, rto, failing, peakFailing };
}

/** Whether the failure is the loss of a node, and made the store fail over. */
function isNodeOfPrimary(outcome: FailureOutcome, store: string | undefined): boolean {
  return outcome.class === "anyNode" && outcome.stores.some((one) => one.store === store && one.failedOver);
}

function endingOf(outcome: FailureOutcome): string {
  const { rto, failing, wasDown, stores, noQuorum, manualAction } = outcome;
  return JSON.stringify([
    resultCell(outcome),
    rto?.course,
    wasDown,
    isDown(1 - (failing ?? 0)),
    stores.flatMap((one) => (one.isCache && !one.objective ? [] : `${one.store} ${rpoCell(one)}`)).sort(),
    noQuorum?.censored,
    noQuorum?.value ? noQuorum.clusters : undefined,
    manualAction,
  ]);
}

function kindText({ class: own, kind }: FailureOutcome, terms: TopologyTerms | undefined): string {
  if (own === undefined) return `${kind ?? "other"} failures`;
  if (own === "anyIsolation") return "an isolation";
  return `a ${classNoun(own, terms)}${own === "anyLink" ? " down" : own === "anyDrain" ? "" : " lost"}`;
}

/** For a group whose class already has a row. */
function otherText(outcome: FailureOutcome, terms: TopologyTerms | undefined): string {
  return outcome.class === undefined
    ? kindText(outcome, terms)
    : `another ${classNoun(outcome.class, terms)}`;
}

export function classNoun(own: FailureClass, terms: TopologyTerms | undefined): string {
  const nouns: Record<FailureClass, string> = {
    anyNode: "node",
    anyRack: "rack",
    anyCentre: termFor("centre", terms),
    anySite: termFor("site", terms),
    anyCluster: "cluster",
    anyLink: "link",
    anyIsolation: "isolation",
    anyDrain: "drain",
  };
  return nouns[own];
}

function totalDowntime(members: readonly FailureOutcome[]): YearlyDowntime | undefined {
  const all = members.flatMap(({ downtimePerYear }) => downtimePerYear ?? []);
  if (all.length === 0) return undefined;
  const certainty = all.find((one) => one.certainty !== "settled")?.certainty ?? "settled";
  return { seconds: all.reduce((sum, { seconds }) => sum + seconds, 0), certainty };
}
