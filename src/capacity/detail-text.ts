/** Says why a simulation met or missed the objectives, in a text whose length does not grow with the cluster. */

import { qualifiedName } from "../base/metrics/subject.ts";
import { counted } from "../base/text-table.ts";
import { placeText, type TopologyTerms, termFor } from "../base/topology-terms.ts";
import { listText } from "../base/words.ts";
import { placeOfLoss } from "../outages/survivals.ts";
import type { Gathering } from "../placement/pools/gathering.ts";
import type { MustKeep } from "../placement/pools/replica-rules.ts";
import type { BlockingWebhook } from "./blocking-webhook.ts";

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

const LOSES: Readonly<Record<Exclude<MustKeep, "spread">, string>> = {
  quorum: "its quorum",
  copy: "every copy of its data",
  candidate: "every member that could be promoted",
  confirmations: "the replicas that its writes wait for",
  syncCopy: "its primary together with its synchronous replica",
};

/** Names a loss in the scenario's own words, such as `zone north`. */
export function lossText(name: string, terms: TopologyTerms | undefined): string {
  const place = placeOfLoss(name);
  return place?.scope === "centre" || place?.scope === "site"
    ? placeText(termFor(place.scope, terms), place.of)
    : name;
}

/** For example `shop/pg can lose its quorum in the loss of centre a`. */
export function gatheringText(
  { of, keeps, scope, lost, isDrained }: Gathering,
  terms?: TopologyTerms,
): string {
  const term = termFor(scope, terms);
  const loss = lost && lossText(lost, terms);
  const name = qualifiedName(of);
  const when = isDrained ? " during a drain" : "";
  return keeps === "spread"
    ? `the replicas of ${name} are in fewer ${term}s than today${when}`
    : `${name} can lose ${LOSES[keeps]} in the loss of ${loss ?? `a ${term}`}${when}`;
}

export function webhookText({ name, singleReplica }: BlockingWebhook): string {
  const rejects = `the admission webhook ${name} (failurePolicy: Fail) rejects new pods`;
  return singleReplica === undefined
    ? rejects
    : `${rejects}, because the only pod of ${singleReplica}, which serves it, is lost and cannot be replaced`;
}
