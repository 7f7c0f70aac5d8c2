/** Words why findings do or do not fail a check with `spec.gate: intent`. */
import type { Intent } from "../../base/check/result.ts";
import { type CheckReview, isAtLeast, productionOf, type ReviewedFinding } from "../../base/check/review.ts";
import { counted } from "../../base/text-table.ts";
import { listText, nameText } from "../../base/words.ts";

export const NO_INTENT = "No importance, objective or redundancy is at stake";

export function intentText(intent: Intent): string {
  switch (intent.kind) {
    case "importance":
      return `The importance of ${nameText(intent.of)} is critical.`;
    case "objective":
      return `${nameText(intent.of)} misses its objective.`;
    case "redundancy":
      return "The manifests ask for redundancy, but it does not prevent this.";
    case "change":
      return "It is a change for the worse.";
  }
}

/** Whether only the gate keeps a finding of production from failing the check. */
export function lacksIntent(
  { fails, severity, baseline }: ReviewedFinding,
  { failOn }: CheckReview,
): boolean {
  return !fails && isAtLeast(severity, failOn) && baseline?.state !== "known";
}

/** Names the findings for which the gate has decided otherwise than their severity would. It is empty if there are none. */
export function gateText(review: CheckReview): string {
  const { findings } = productionOf(review);
  const raised = findings.filter(({ fails, severity }) => fails && !isAtLeast(severity, review.failOn));
  const spared = findings.filter((one) => lacksIntent(one, review));
  const named = (some: readonly ReviewedFinding[]): string =>
    `${counted(some.length, "finding")} (${listText([...new Set(some.map(({ subject }) => nameText(subject)))])})`;
  return [
    raised.length > 0 && `spec.gate makes ${named(raised)} of lower severity fail the check.`,
    spared.length > 0 &&
      `spec.gate lets ${named(spared)} pass. spec.importance in seatrial.yaml changes that.`,
  ]
    .filter(Boolean)
    .join(" ");
}
