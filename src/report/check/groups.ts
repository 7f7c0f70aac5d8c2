/** Decides which findings a text shows in full, so that it stays readable with hundreds of Services. */

import { type CheckReview, productionOf, type ReviewedFinding } from "../../base/check/review.ts";
import { listText, nameText } from "../../base/words.ts";
import { ruleOf } from "../../check/rules/list.ts";
import { isSerious } from "../../check/status.ts";
import { environmentsText } from "./production.ts";
import { isTabulated } from "./single-replicas.ts";
import { isChanged } from "./words.ts";

/** Findings with the same severity and rule, or all single replicas, the most harmful first. */
export type FindingGroup = readonly [first: ReviewedFinding, ...similar: ReviewedFinding[]];

export interface GroupedFindings {
  /** The first finding of each group is shown in full, and each of the others in one line. */
  readonly main: readonly FindingGroup[];
  /** The info findings, or those that the baseline already has. Each group is shown in one line. */
  readonly brief: readonly FindingGroup[];
}

/** The findings outside production are left out, unless all are shown. */
export function groupFindings(review: CheckReview, showsAll: boolean): GroupedFindings {
  const { findings, baseline } = showsAll ? review : productionOf(review);
  const isMain = (finding: ReviewedFinding): boolean =>
    showsAll ||
    finding.fails ||
    (baseline === undefined ? isSerious(finding) || "present" in finding : isChanged(finding));
  const main = findings.filter(isMain);
  return {
    main: showsAll ? main.map((finding) => [finding]) : mainGroups(main),
    brief: groupsOf(findings.filter((finding) => !isMain(finding))),
  };
}

/** The single replicas follow the other findings that matter as much as the first of them. */
function mainGroups(findings: readonly ReviewedFinding[]): FindingGroup[] {
  const [first, ...similar] = findings.filter(isTabulated);
  if (first === undefined || similar.length === 0) return groupsOf(findings);
  const others = groupsOf(findings.filter((one) => !isTabulated(one)));
  const last = others.findLastIndex(
    ([one]) =>
      findings.indexOf(one) < findings.indexOf(first) ||
      (one.severity === first.severity && one.fails === first.fails),
  );
  return others.toSpliced(last + 1, 0, [first, ...similar]);
}

function groupsOf(findings: readonly ReviewedFinding[]): FindingGroup[] {
  return [
    ...Map.groupBy(findings, ({ severity, rule, fails }) => `${severity} ${rule} ${fails}`).values(),
  ].flatMap(([first, ...similar]): FindingGroup[] => (first === undefined ? [] : [[first, ...similar]]));
}

/** The line that stands for a group, such as `SUMMARY (RULE): shop/cart, shop/web and 12 more`. */
export function briefText(group: FindingGroup, max: number): string {
  const [{ rule }] = group;
  const names = [...new Set(group.map(({ subject }) => nameText(subject)))];
  const text = hintText(group) ?? `${ruleOf({ rule }).summary} (${rule}): ${listText(names, max)}`;
  return `${text}${environmentsText(group)}`;
}

/** Counts the Services of a hint that applies to several. It is undefined for any other group. */
export function hintText(group: FindingGroup): string | undefined {
  const [first] = group;
  const text = ruleOf(first).hintText;
  const { size } = new Set(group.map(({ subject }) => subject));
  return text === undefined || isSerious(first) || size < 2
    ? undefined
    : `${size} Services ${text} (${first.rule})`;
}

/** Keeps the first `max` texts, and counts the others in a last one. */
export function shortened(texts: readonly string[], max: number): readonly string[] {
  return texts.length <= max + 1 ? texts : [...texts.slice(0, max), `and ${texts.length - max} more`];
}
