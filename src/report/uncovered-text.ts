/** Names the failures that no objective or requirement covers. They do not change the label, but must not be overlooked. */

import type { Reason } from "../assessment/judgement/reasons.js";
import type { FailureClass } from "../base/failures/failure-selectors.js";
import { counted } from "../base/text-table.js";
import { type TopologyTerms, termFor } from "../base/topology-terms.js";
import { groupedBy } from "../base/units/lists.js";
import { nameText } from "../base/words.js";
import { hasLostData } from "../outages/data-losses.js";
import { moreLossFirst, slowerRowFirst } from "../outages/failure-effects.js";
import type { FailureOutcome, RecoveryTable } from "../outages/types.js";
import { classNoun, failureCount } from "./failure-groups.js";
import { rpoCell, rtoCell } from "./recovery-text.js";

const GROUPS_MAX = 3;

/** For example `Not covered by an objective: site eu lost (no copy of pg), 3 links (RTO 2s).` It is "" if all are covered. */
export function uncoveredText(table: RecoveryTable | null, terms?: TopologyTerms): string {
  const uncovered = table?.failures.filter(({ isUncovered }) => isUncovered) ?? [];
  const groups = Array.from(groupedBy(uncovered, (one) => one.class ?? one.failure).values(), (own) => ({
    name: namesOf(own, terms),
    count: failureCount(own),
    ...worstHarm(own),
  })).sort((a, b) => a.rank - b.rank);
  if (groups.length === 0) return "";
  const shown = groups.slice(0, groups.length > GROUPS_MAX + 1 ? GROUPS_MAX : undefined);
  const more = groups.slice(shown.length).reduce((sum, { count }) => sum + count, 0);
  const parts = [
    ...shown.map(({ name, harm }) => `${name} (${harm})`),
    ...(more > 0 ? [`${more} more`] : []),
  ];
  return `Not covered by an objective: ${parts.join(", ")}.`;
}

/** The second sentence of a verdict, for one of `Judgement.uncovered`. */
export function uncoveredSentence({ kind, of, failure, candidate }: Reason): string {
  const harm = kind === "dataLoss" ? "loses data" : "does not recover until the repair";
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

/** The lowest rank is the worst. */
function worstHarm(failures: readonly FailureOutcome[]): { rank: number; harm: string } {
  const [lost] = failures.flatMap(({ stores }) => stores.filter(hasLostData)).sort(moreLossFirst);
  const [slowest] = failures.toSorted(slowerRowFirst);
  const isLasting = failures.some(({ course }) => course === "untilRepair");
  if (lost?.rpo?.censored) return { rank: 0, harm: `all data of ${nameText(lost.store)} lost` };
  const loss = lost && `RPO ${rpoCell(lost)}`;
  const outage = isLasting
    ? "outage until repair"
    : slowest?.rto?.value
      ? `RTO ${rtoCell(slowest)}`
      : undefined;
  const harms = [outage, loss].filter((text) => text !== undefined);
  if (harms.length > 0) return { rank: lost || isLasting ? 1 : 2, harm: harms.join(", ") };
  return { rank: 3, harm: failures.every(({ didNotOccur }) => didNotOccur) ? "did not occur" : "no outage" };
}
