/** The sentences below a table of failures: what was simulated, and what the table has no column for. */

import { capitalised, inClustersText, listText } from "../../base/words.ts";
import type { FailureOutcome, RecoveryTable } from "../../outages/types.ts";
import { failureCount } from "../failure-groups.ts";
import { horizonText, selectionSentences, sharedText, stepsText } from "../recovery-text.ts";
import { triedText } from "../state-text.ts";
import { whenText } from "../summary/objective-text.ts";
import type { Summary } from "../summary/types.ts";

/** `failures` are those that the table shows. A sentence that does not apply is "". */
export function scopeSentences(
  recovery: RecoveryTable,
  failures: readonly FailureOutcome[],
  { rankings, placements, explanation, incident, verdict, inventory }: Summary,
): string[] {
  const [only] = failures.length === 1 ? failures : [];
  return [
    explanation.decides === undefined ? horizonText(failures) : "",
    only ? incident || `This is${whenText(only)}.` : "",
    verdict.status === "fail" ? "" : onlyZoneText(recovery, inventory),
    stepsText(failures),
    rankings.length > 0 ? `With ${recovery.policy}.` : "",
    recovery.sharedFailures ? sharedText(recovery) : "",
    // The search for worse placements ends early after a FAIL.
    triedText(verdict.status === "fail" ? { states: placements?.states } : { ...placements }),
    ...selectionSentences(recovery),
  ];
}

/** A result for every node of a single zone must not be taken for one about the zone. */
function onlyZoneText({ failures }: RecoveryTable, inventory: Summary["inventory"]): string {
  if (inventory?.simulated.zones !== 1 || failureCount(failures) < 2) return "";
  const hasClass = (wanted: FailureOutcome["class"]): boolean =>
    failures.some((outcome) => outcome.class === wanted);
  if (!hasClass("anyNode") || hasClass("anyCentre") || hasClass("anySite")) return "";
  // A scenario with one zone often has no word of its own for it, so this is that of Kubernetes.
  return "All nodes are in one zone. Its loss would take everything down, and was not tried.";
}

/** Says under which failures etcd loses its quorum, and which need an operator. */
export function troubleSentences(failures: readonly FailureOutcome[]): string[] {
  const whenOf = (some: readonly FailureOutcome[]): string => {
    if (failures.length === 1) return "";
    const [first, second] = some;
    const names = some.map(({ failure }) => failure);
    return first && !second ? whenText(first) : ` under ${listText(names, 2)}`;
  };
  const withoutQuorum = failures.filter(({ noQuorum }) => noQuorum?.value);
  const clusters = new Set(withoutQuorum.flatMap(({ noQuorum }) => noQuorum?.clusters ?? []));
  const manual = failures.filter(({ rto }) => rto?.end === "operator");
  const troubles = [
    { clause: `the quorum of etcd is lost${inClustersText([...clusters])}`, affected: withoutQuorum },
    { clause: "manual actions are needed", affected: manual },
  ].filter(({ affected }) => affected.length > 0);
  return Array.from(
    Map.groupBy(troubles, ({ affected }) => whenOf(affected)),
    ([when, alike]) => capitalised(`${alike.map(({ clause }) => clause).join(" and ")}${when}.`),
  );
}

/** It is "" for a table of one failure. */
export function addedText({ failures, addedFailures = [] }: RecoveryTable): string {
  const count = failureCount(failures.filter(({ failure }) => addedFailures.includes(failure)));
  const added = count === 1 ? "1 failure was" : `${count} failures were`;
  return count === 0 || failures.length === 1 ? "" : `${added} added to test the objectives.`;
}
