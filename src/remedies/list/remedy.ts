/**
 * The one list of remedies for each cause. The words of a remedy are the advice of every report, and its fix is what
 * `--try-fixes` simulates (remedies/fixes). This folder imports only the names of the fixes, as a type, so a report does not load
 * the code that edits files.
 */

import { present } from "../../base/assert.ts";
import type { CauseFacts, Safeguard } from "../../base/metrics/cause-facts.ts";
import type { CauseRow, Effect } from "../../base/metrics/causes.ts";
import type { ExplainedWait, Root } from "../../outages/diagnosis/types.ts";
import type { FIXES } from "../fixes/table.ts";
import type { RunCauses } from "./quorum.ts";
import type { RiskNeed } from "./risks.ts";

export type FixName = keyof typeof FIXES;

/** Whatever Seatrial advises, it either simulates or says why it cannot. */
export type Remedy = SimulatedRemedy | UnsimulatedRemedy;

export interface SimulatedRemedy {
  /** An imperative clause. It is "" for a remedy so far down the list that only the search tries it. */
  readonly text: string;
  readonly fix: FixName;
  /** What the fix changes, if that is not the diagnosed object. */
  readonly subject?: string;
  /** The text of an earlier remedy that stands for this one too (`worded`). */
  readonly sharedText?: string;
}

interface UnsimulatedRemedy {
  readonly text: string;
  /** Why the model cannot express it, or why it would change the question, as a clause. */
  readonly notSimulatedBecause: string;
}

/** A fix that one object needs. It is plain data. */
export interface Need extends NeedDetails {
  readonly fix: FixName;
}

/** What a fix is told about a need. `FixName` is derived from the fixes, so their own types must not depend on it. */
export interface NeedDetails {
  /** Such as `deployment/shop/web`, `etcd` or the name of a runbook. */
  readonly subject: string;
  /** The diagnosis of failed requests. A loss of data and a risk have neither. */
  readonly cause?: CauseRow;
  readonly root?: Root;
  readonly risk?: RiskNeed["risk"];
  /** The words in which a report advises it. They are absent if only the search tries it. */
  readonly advice?: string;
  /** The reason that the fix `adviceOnly` reports. */
  readonly notSimulatedBecause?: string;
}

/** Alternatives, the mildest first. "" stands for none. */
export type Remedies = "" | Remedy | readonly Remedies[];

export function fix(name: FixName, text = "", subject?: string): SimulatedRemedy {
  return { text, fix: name, ...(subject !== undefined && { subject }) };
}

/** Returns a remedy that no change to a scenario can express. `because` is a clause, such as "the model has no certificates". */
export function notSimulated(text: string, because: string): Remedy {
  return { text, notSimulatedBecause: because };
}

export function listed(remedies: Remedies): Remedy[] {
  if (remedies === "") return [];
  return "text" in remedies ? [remedies] : remedies.flatMap(listed);
}

/** Returns one imperative clause, or "". */
export function textOf(remedies: Remedies): string {
  return listed(remedies)
    .flatMap(({ text }) => (text === "" ? [] : text))
    .join(", or ");
}

/** Returns the need for a remedy. `subject` is the diagnosed object. One without a fix matters only if it is advised. */
export function needOf(remedy: Remedy, subject: string, isAdvised = true): Need[] {
  if (!("fix" in remedy)) {
    const { text: advice, notSimulatedBecause } = remedy;
    return isAdvised && advice !== "" ? [{ fix: "adviceOnly", subject, advice, notSimulatedBecause }] : [];
  }
  const { text, sharedText: advice = text } = remedy;
  return [
    { fix: remedy.fix, subject: remedy.subject ?? subject, ...(isAdvised && advice !== "" && { advice }) },
  ];
}

/** Returns the same fixes with one text for all of them. If there is no fix, the text gets the first reason. */
export function worded(text: string, remedies: Remedies): Remedy[] {
  const all = listed(remedies);
  const fixes = all.filter((remedy) => "fix" in remedy);
  if (fixes.length > 0)
    return fixes.map((remedy, index) => ({ ...remedy, text: index === 0 ? text : "", sharedText: text }));
  return text === "" ? [] : [{ ...present(all[0], "a text stands for a remedy"), text }];
}

/** What an entry of the list knows about a diagnosis. */
export interface Words {
  /** For example `Deployment shop/web`, whose `kind` is `deployment`. */
  readonly object: string;
  readonly kind: string;
  readonly detail: string;
  readonly effect: Effect;
  readonly facts: CauseFacts;
  readonly field: ExplainedWait["field"];
  readonly causes: RunCauses;
  /** The Service that the users call, and the one whose pods have failed. Both are absent for a bad state. */
  readonly service?: string | undefined;
  readonly callee?: string | undefined;
}

/** Returns `change`, or `otherwise` if the scenario already has that setting or runbook step. */
export function unlessSet(
  { safeguards = [], runbookSteps = [] }: CauseFacts,
  name: Safeguard | "shiftTrafficFrom" | "restoreTrafficTo" | "promoteReplica",
  change: string,
  otherwise = "",
): string {
  return [...safeguards, ...runbookSteps].includes(name) ? otherwise : change;
}
