/** Words which environments a verdict is about. */

import { PRODUCTION } from "../../base/check/production-name.ts";
import type { Finding } from "../../base/check/result.ts";
import type { CheckedEnvironment, CheckReview, Exclusion } from "../../base/check/review.ts";
import type { Omission } from "../../base/problem.ts";
import { counted } from "../../base/text-table.ts";
import { listText } from "../../base/words.ts";
import { gapsText } from "./unchecked.ts";

export const OUTSIDE_TITLE = "Not production";
export const OUTSIDE_PRODUCTION =
  "It is not production, so the check does not fail, and --fix edits nothing.";

const REASONS: Readonly<Record<Exclusion, string>> = {
  stage: "",
  example: "example, ",
  notDeployed: "not deployed, ",
};

export function hasOtherEnvironments({ environments = [] }: CheckReview): boolean {
  return environments.some(({ isProduction }) => !isProduction);
}

export function productionNames({ environments = [] }: CheckReview): string {
  return listText(environments.flatMap(({ name, isProduction }) => (isProduction ? name : [])));
}

/** Such as " in prod-eu and prod-us". It is empty if the verdict is about all environments. */
export function placeText({ environments = [] }: CheckReview): string {
  const names = environments.flatMap((one) => (one.isProduction && isChecked(one) ? one.name : []));
  return names.length === environments.length ? "" : ` in ${listText(names)}`;
}

/** The first sentence of the verdict on a repository, with a space after it. It is empty if no source is missing. */
export function missingText(review: CheckReview, gaps: readonly Omission[]): string {
  const { environments } = review;
  if (environments === undefined || !gaps.some(({ type }) => type === "source")) return "";
  const unchecked = environments.flatMap((one) => (one.isProduction && !isChecked(one) ? one.name : []));
  // Environments with unclear names count as production too, and must not displace the real one from a short list.
  const names = [...new Set([...unchecked.filter((name) => PRODUCTION.test(name)), ...unchecked])];
  const values = gaps.flatMap(({ subject, isOfProduction }) => (isOfProduction ? subject : []));
  if (names.length === 0 && values.length > 0)
    return `Production may not have been checked: no source uses ${listText([...new Set(values)], 2)}. In all, ${gapsText(gaps)}. `;
  const whole = hasOtherEnvironments(review) ? "Production" : "The input";
  const missing =
    names.length === 0
      ? `${whole} was checked only in part`
      : `${names.length === 1 ? "Environment" : "Environments"} ${listText(names)} ${names.length === 1 ? "was" : "were"} not checked`;
  return `${missing}: ${gapsText(gaps)}. `;
}

/** Says what the verdict leaves out, and how to change that. It is empty if there was nothing to choose. */
export function choiceText({ environments = [] }: CheckReview, max: number): string {
  if (environments.some(({ isProduction, exclusion }) => isProduction && exclusion !== undefined))
    return "Nothing looks like production, so every environment counts.";
  const others = environments
    .filter(({ isProduction }) => !isProduction)
    .map((one) => {
      const result = isChecked(one) ? counted(one.findings.length, "finding") : "not checked";
      // Several folders that are switched off have no name in common that the user knows.
      const paths = one.sources.flatMap(({ path, deployer }) => (deployer ? [] : path));
      const name = one.exclusion === "notDeployed" && paths.length > 1 ? listText(paths, 2) : one.name;
      return `${name} (${one.exclusion === undefined ? "" : REASONS[one.exclusion]}${result})`;
    });
  if (others.length === 0) return "";
  return `Not part of the verdict: ${listText(others, max)}. spec.production in seatrial.yaml changes that.`;
}

function isChecked({ services, workloads }: CheckedEnvironment): boolean {
  return services.length + workloads.length > 0;
}

/** The title with the finding's environments. */
export function placedTitle(finding: Finding): string {
  return `${finding.title}${environmentsText([finding])}`;
}

export function environmentsText(findings: readonly Finding[]): string {
  const names = [...new Set(findings.flatMap(({ environments = [] }) => environments))];
  return names.length === 0 ? "" : ` (in ${listText(names)})`;
}
