/** Names the failures and the called Services that no objective covers. They must not be overlooked, whatever the label is. */

import type { Reason } from "../assessment/judgement/reasons.ts";
import type { FailureClass } from "../base/failures/failure-selectors.ts";
import { untilRepairText } from "../base/metrics/run-values.ts";
import { counted } from "../base/text-table.ts";
import { type TopologyTerms, termFor } from "../base/topology-terms.ts";
import { secondsText } from "../base/units/duration-text.ts";
import { listText, nameText } from "../base/words.ts";
import { hasLostData } from "../outages/data-losses.ts";
import { moreLossFirst, slowerRowFirst } from "../outages/failure-effects.ts";
import {
  type CalleeOutage,
  type FailureOutcome,
  isBeyondRepair,
  type RecoveryTable,
} from "../outages/types.ts";
import { classNoun, failureCount } from "./failure-groups.ts";
import { unrecoveredClause } from "./phrases/lasting.ts";
import { rpoCell, rtoCell } from "./recovery-text.ts";
import { whenText } from "./summary/objective-text.ts";

const GROUPS_MAX = 3;
const CALLEES_MAX = 3;

/** There are none if every failure is covered, and no called Service fails for long. */
export function uncoveredNotes(table: RecoveryTable | null, terms?: TopologyTerms): string[] {
  const failures = table?.failures ?? [];
  return [calleeSentence(failures), failuresSentence(failures, terms)].filter(Boolean);
}

/** A miss names its callee as the cause. */
export function calleeSentence(failures: readonly FailureOutcome[]): string {
  return calleeOutagesSentence(
    failures.flatMap(({ result, calleeOutages = [] }) => (result === "missed" ? [] : calleeOutages)),
  );
}

/** For example `Calls from shop/web to shop/pay fail for 6m 24s when centre a is lost.` It is "" without an outage. */
export function calleeOutagesSentence(calleeOutages: readonly CalleeOutage[] = []): string {
  const outages = calleeOutages.toSorted(
    (a, b) => Number(b.isOngoing) - Number(a.isOngoing) || b.seconds - a.seconds,
  );
  const [worst] = outages;
  if (worst === undefined) return "";
  const length = worst.isOngoing ? "until the run ends" : `for ${secondsText(worst.seconds)}`;
  const others = [...new Set(outages.map(({ of }) => nameText(of)))].slice(1);
  const named =
    others.length > CALLEES_MAX
      ? [...others.slice(0, CALLEES_MAX), `${others.length - CALLEES_MAX} more`]
      : others;
  const rest =
    others.length === 0 ? "" : ` Those to ${listText(named)} also fail for longer than any RTO allows.`;
  return `Calls from ${nameText(worst.neededBy)} to ${nameText(worst.of)} fail ${length}${whenText(worst)}.${rest}`;
}

/**
 * For example `Not covered by an objective: 3 isolated centres (outage until repair), site eu lost (outage until repair).` No
 * design in one site survives its loss, so that comes last.
 */
function failuresSentence(failures: readonly FailureOutcome[], terms: TopologyTerms | undefined): string {
  const uncovered = failures.filter(({ isUncovered }) => isUncovered);
  const groups = Array.from(Map.groupBy(uncovered, (one) => one.class ?? one.failure).values(), (own) => ({
    name: namesOf(own, terms),
    count: failureCount(own),
    isOnlySite: own.every(({ losesOnlySite }) => losesOnlySite),
    ...worstHarm(own),
  })).sort((a, b) => a.rank - b.rank);
  if (groups.length === 0) return "";
  // The loss of the only site stays in the list, because it can take all data.
  const onlySite = groups.filter(({ isOnlySite }) => isOnlySite);
  const others = groups.filter(({ isOnlySite }) => !isOnlySite);
  const shownCount =
    groups.length > GROUPS_MAX + 1 ? Math.max(0, GROUPS_MAX - onlySite.length) : others.length;
  const more = others.slice(shownCount).reduce((sum, { count }) => sum + count, 0);
  const textOf = ({ name, harm }: (typeof groups)[number]): string => `${name} (${harm})`;
  const parts = [
    ...others.slice(0, shownCount).map(textOf),
    ...(more > 0 ? [`${more} more`] : []),
    ...onlySite.map(textOf),
  ];
  return `Not covered by an objective: ${parts.join(", ")}.`;
}

/** The second sentence of a verdict, for one of `Judgement.uncovered`. */
export function uncoveredSentence(reason: Reason): string {
  const { of, failure, candidate } = reason;
  const harm =
    reason.kind === "dataLoss"
      ? `loses ${reason.isTotal ? "all its " : ""}data`
      : `does not recover${unrecoveredClause(reason.kind === "lastingOutage" ? reason : {})}`;
  return `No objective covers "${failure}", under which ${nameText(of)} ${harm}${candidate ? ` (with ${candidate})` : ""}.`;
}

function namesOf(failures: readonly FailureOutcome[], terms: TopologyTerms | undefined): string {
  const [first] = failures;
  if (first?.class === undefined || failures.length === 1) return first?.failure ?? "";
  const noun = classNoun(first.class, terms);
  const named: Partial<Record<FailureClass, string>> = {
    anyLink: "failed link",
    anyIsolation: `isolated ${termFor("centre", terms)}`,
    anyDrain: noun,
  };
  return counted(failureCount(failures), named[first.class] ?? `lost ${noun}`);
}

/** The lowest rank is the worst. A lasting outage comes before any other harm. */
function worstHarm(failures: readonly FailureOutcome[]): { rank: number; harm: string } {
  const [lost] = failures.flatMap(({ stores }) => stores.filter(hasLostData)).sort(moreLossFirst);
  const [slowest] = failures.toSorted(slowerRowFirst);
  const isLasting = failures.some(({ course }) => course === "untilRepair");
  if (lost?.rpo?.censored)
    return { rank: isLasting ? 0 : 2, harm: `all data of ${nameText(lost.store)} lost` };
  const loss = lost && `RPO ${rpoCell(lost)}`;
  const outage = isLasting
    ? `outage ${failures.some(({ rto }) => isBeyondRepair(rto)) ? "without recovery" : untilRepairText()}`
    : slowest?.rto?.value
      ? `RTO ${rtoCell(slowest)}`
      : undefined;
  const harms = [outage, loss].filter((text) => text !== undefined);
  if (harms.length > 0) return { rank: isLasting ? 1 : lost ? 3 : 4, harm: harms.join(", ") };
  return { rank: 5, harm: failures.every(({ didNotOccur }) => didNotOccur) ? "did not occur" : "no outage" };
}
