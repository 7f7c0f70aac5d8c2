/** Words what a check has not covered, and what has lost its coverage since the baseline. */

import { UNCHECKED_TYPES, type Unchecked } from "../../base/check/result.js";
import type { CheckReview, LostSubject } from "../../base/check/review.js";
import { topicsText } from "../../base/problem.js";
import { counted } from "../../base/text-table.js";
import { groupedBy } from "../../base/units/lists.js";
import { listText, nameText, subjectText } from "../../base/words.js";

export const LOST_TITLE = "Checked in the baseline, but not now";
export const GAPS_TITLE = "Not checked";
export const HARMLESS_TITLE = "Not checked, without effect on the verdict";

/** Each kind in a list shows at least this many names. */
const NAMES_MIN = 2;

export interface UncheckedParts {
  readonly lost: readonly LostSubject[];
  /** The entries that make PASS a WARN. */
  readonly gaps: readonly Unchecked[];
  readonly harmless: readonly Unchecked[];
}

/** A subject that is lost is not listed a second time. */
export function uncheckedParts({ unchecked, baseline }: CheckReview): UncheckedParts {
  const lost = baseline?.lost ?? [];
  const subjects = new Set(lost.map(({ subject }) => subject));
  const others = unchecked.filter(({ subject, type }) => type === "feature" || !subjects.has(subject));
  return {
    lost,
    gaps: others.filter(({ affectsVerdict }) => affectsVerdict),
    harmless: others.filter(({ affectsVerdict }) => !affectsVerdict),
  };
}

/** For example `1 Service and 3 HelmReleases could not be checked`. It is empty if there are no gaps. */
export function gapsText(gaps: readonly Unchecked[]): string {
  const [services, workloads, sources, features] = UNCHECKED_TYPES.map((type) =>
    distinct(gaps.filter((entry) => entry.type === type)),
  );
  const skipped = [
    ...countOf(services, "Service"),
    ...countOf(workloads, "workload"),
    ...sourceCount(sources),
  ];
  return [
    ...(skipped.length === 0 ? [] : [`${listText(skipped)} could not be checked`]),
    ...countOf(features, "object").map(
      (count) => `${count} ${features?.length === 1 ? "is" : "are"} not fully simulated${topicsText(gaps)}`,
    ),
  ].join(", and ");
}

function countOf(entries: readonly Unchecked[] = [], noun: string): string[] {
  return entries.length === 0 ? [] : [counted(entries.length, noun)];
}

function sourceCount(sources: readonly Unchecked[] = []): string[] {
  const [kind, ...others] = new Set(sources.map((one) => one.kind));
  return countOf(sources, others.length === 0 && kind !== undefined ? kind : "manifest source");
}

function distinct(entries: readonly Unchecked[]): Unchecked[] {
  return [...new Map(entries.map((entry) => [entry.subject, entry])).values()];
}

/** Groups the entries by their reason, as `Service shop/a and shop/b: REASON.` `max` limits the names for a reason. */
export function uncheckedTexts(entries: readonly Unchecked[], max: number): string[] {
  return [...groupedBy(entries, ({ reason }) => reason)].map(([reason, alike]) => {
    const kinds = [...groupedBy(alike, ({ kind }) => kind)];
    const namesMax = alike.length <= max ? max : Math.max(NAMES_MIN, Math.floor(max / kinds.length));
    const shown = kinds.slice(0, max).map(([kind, own]) => {
      const names = own.map(({ subject }) => (kind === undefined ? subject : objectName(subject)));
      return `${kind ?? ""} ${listText(names, namesMax)}`.trim();
    });
    const rest = kinds.length > max ? [`and ${counted(kinds.length - max, "more kind")}`] : [];
    return `${[...shown, ...rest].join("; ")}: ${reason}.`;
  });
}

/** A cluster-scoped object has no namespace, and one with `generateName` has no name. */
function objectName(subject: string): string {
  return nameText(subject.endsWith("/") ? `${subject}(unnamed)` : subject).replace(/^(?:\/|queue )/, "");
}

export function lostText({ subject, reason }: LostSubject): string {
  return `${subjectText(subject)}: ${reason}`;
}
