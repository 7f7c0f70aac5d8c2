/** The result of a check after the accepted findings, the baseline and `--fail-on` have been applied to it. */
import { type CheckResult, type Finding, type Location, SEVERITIES, type Severity } from "./result.js";

export const FAIL_ON = [...SEVERITIES, "never"] as const;

/** The lowest severity that fails a check. */
export type FailOn = (typeof FAIL_ON)[number];

export interface ReviewedFinding extends Finding {
  /** True if this finding fails the check. */
  readonly fails: boolean;
  /** It is undefined if there is no baseline. */
  readonly baseline?: BaselineState;
}

export type BaselineState =
  | { readonly state: "new" | "known" }
  /** `change` is a clause, such as "it affects 3 Services instead of 1". */
  | { readonly state: "worse"; readonly change: string };

/** An entry of `spec.accepted` in seatrial.yaml, or an annotation that accepts a finding. */
export interface Acceptance extends Location {
  readonly reason: string;
}

export interface AcceptedFinding extends Finding {
  readonly accepted: Acceptance;
}

/** A finding of the baseline that the current check does not have. */
export type FormerFinding = Pick<Finding, "id" | "severity" | "subject" | "title">;

/** A Service or workload that the baseline had checked, and that has lost its pods or its coverage. */
export interface LostSubject extends Partial<Location> {
  readonly subject: string;
  /** A clause, such as "its selector matches no workload". */
  readonly reason: string;
}

export interface BaselineChanges {
  readonly file: string;
  /** Each of these fails the check, unless `failOn` is `never`. */
  readonly lost: readonly LostSubject[];
  readonly fixed: readonly FormerFinding[];
  /** The findings whose Service was removed or could not be checked, so they are not known to be fixed. */
  readonly notRechecked: readonly FormerFinding[];
}

export interface CheckReview extends Omit<CheckResult, "findings"> {
  /** False if a finding fails the check, or if no Service could be checked. Always true if `failOn` is `never`. */
  readonly passed: boolean;
  readonly failOn: FailOn;
  /** The findings that are not accepted, ranked by harm to users. */
  readonly findings: readonly ReviewedFinding[];
  readonly accepted: readonly AcceptedFinding[];
  readonly baseline?: BaselineChanges;
  /** The warnings about the input, such as files that were left out. */
  readonly warnings: readonly string[];
}

export function isAtLeast(severity: Severity, threshold: FailOn): boolean {
  return threshold !== "never" && SEVERITIES.indexOf(severity) <= SEVERITIES.indexOf(threshold);
}
