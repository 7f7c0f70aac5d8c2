/** The label of a check. Its requirement is the gate on the severity of the findings. */

import type { VerdictStatus } from "../assessment/label.ts";
import type { Finding } from "../base/check/result.ts";
import type { CheckReview } from "../base/check/review.ts";

/** `isComplete` is false if something that matters was not checked. */
export function checkStatus({ passed, findings, accepted }: CheckReview, isComplete: boolean): VerdictStatus {
  if (!passed) return "fail";
  const waived = accepted.filter((one) => one.accepted.isNew);
  return isComplete && ![...findings, ...waived].some(isSerious) ? "pass" : "warn";
}

export function isSerious({ severity }: Finding): boolean {
  return severity !== "info";
}
