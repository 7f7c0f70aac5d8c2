/** The causes of failed requests, as the report lists them. */
import { causeText, mainCauses, settingText } from "../summary/prose.ts";
import type { Summary } from "../summary/types.ts";

export interface Cause {
  /** Of all failed requests. */
  readonly fraction: number;
  /** What happened, and when. */
  readonly text: string;
  /** The Kubernetes setting involved, or "". */
  readonly setting: string;
  /** A sentence, or "". */
  readonly remedy: string;
}

const CAUSES_MAX = 8;

/** Includes the minor causes, if they failed a whole request in some run. */
export function causesOf(summary: Summary): Cause[] {
  const main = mainCauses(summary.causes);
  return summary.causes
    .filter((cause) => main.includes(cause) || cause.worst.failedRequests >= 1)
    .slice(0, CAUSES_MAX)
    .map((cause) => ({
      fraction: cause.share,
      text: causeText(cause),
      setting: settingText(cause),
      remedy: cause.remedy,
    }));
}
