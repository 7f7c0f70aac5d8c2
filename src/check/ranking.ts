/** The order in which a check shows its findings. Findings that tie keep their order by the length of the outage. */
import { PRODUCTION } from "../base/check/production-name.ts";
import { type Finding, SEVERITIES } from "../base/check/result.ts";
import type { ReviewedFinding } from "../base/check/review.ts";
import { ruleOf } from "./rules/list.ts";

export function rankedFindings(findings: readonly ReviewedFinding[]): ReviewedFinding[] {
  const keys = [
    (one: Finding) => Number(one.isOutsideProduction === true),
    (one: Finding) => Number(one.present === undefined || one.severity === "info"),
    (one: ReviewedFinding) => Number(!(one.fails && one.intent)),
    (one: Finding) => SEVERITIES.indexOf(one.severity),
    // What the user has named comes before redundancy, and before what has no intent.
    ({ intent }: Finding) => (intent === undefined ? 2 : Number(!("of" in intent))),
    (one: Finding) => Number(!one.environments?.some((name) => PRODUCTION.test(name))),
    tierOf,
  ];
  return findings.toSorted((a, b) => keys.map((key) => key(a) - key(b)).find((order) => order !== 0) ?? 0);
}

/**
 * A rollout or drain that never ends has no outage to rank it by, but it needs no failure and holds up every release or
 * upgrade. An outage that no user notices comes last, however long it is.
 */
function tierOf(finding: Finding): number {
  const { figures, importance, condition } = finding;
  if (ruleOf(finding).isStall && figures.neverEnds) return 0;
  if (importance !== undefined && importance.level !== "critical") return 3;
  return condition === undefined ? 1 : 2;
}
