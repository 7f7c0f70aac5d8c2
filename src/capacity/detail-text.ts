/** Says why a simulation met or missed the objectives, in a text whose length does not grow with the cluster. */

import { counted } from "../base/text-table.js";
import { listText } from "../base/words.js";
import type { BlockingWebhook } from "./blocking-webhook.js";

const DETAILS_MAX = 3;

/** Joins the results of the first few objectives, and counts the others. */
export function objectivesText(verdicts: readonly { readonly detail: string }[]): string {
  const more = verdicts.length - DETAILS_MAX;
  const shown = verdicts.slice(0, DETAILS_MAX).map(({ detail }) => detail);
  return [...shown, ...(more > 0 ? [counted(more, "more such objective")] : [])].join("; ");
}

/** `stranded` has the number of lost pods of each workload that were never replaced. */
export function strandedText(stranded: readonly (readonly [workload: string, pods: number])[]): string {
  const total = stranded.reduce((sum, [, pods]) => sum + pods, 0);
  const workloads = stranded.toSorted((a, b) => b[1] - a[1]).map(([workload]) => workload);
  return `${counted(total, "lost pod")} of ${listText(workloads)} never replaced`;
}

export function webhookText({ name, singleReplica }: BlockingWebhook): string {
  const rejects = `the admission webhook ${name} (failurePolicy: Fail) rejects new pods`;
  return singleReplica === undefined
    ? rejects
    : `${rejects}, because the only pod of ${singleReplica}, which serves it, is lost and cannot be replaced`;
}
