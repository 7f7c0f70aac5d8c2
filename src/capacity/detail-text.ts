/** Says why a simulation met or missed the objectives, in a text whose length does not grow with the cluster. */

import { CAUSES } from "../base/metrics/conditions.js";
import { fractionText } from "../base/metrics/remaining-capacity.js";
import { qualifiedName } from "../base/metrics/subject.js";
import { counted } from "../base/text-table.js";
import { placeText, type TopologyTerms, termFor } from "../base/topology-terms.js";
import { secondsText } from "../base/units/duration-text.js";
import { groupedBy } from "../base/units/lists.js";
import { listText, nameText } from "../base/words.js";
import type { Harm } from "../outages/judgement/harms.js";
import { type Outage, placeOfLoss } from "../outages/survivals.js";
import type { Gathering } from "../snapshot/pools/gathering.js";
import type { Kept } from "../snapshot/pools/replica-rules.js";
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

const LOSES: Readonly<Record<Exclude<Kept, "spread">, string>> = {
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

/** For example `shop/pg can lose its quorum in the loss of centre a`. Without `wording`, it has the names of plan.json. */
export function gatheringText(
  { of, keeps, scope, lost, isDrained }: Gathering,
  wording?: { readonly terms: TopologyTerms | undefined },
): string {
  const term = termFor(scope, wording?.terms);
  const loss = lost !== undefined && wording ? lossText(lost, wording.terms) : lost;
  const name = qualifiedName(of);
  const when = isDrained ? " during a drain" : "";
  return keeps === "spread"
    ? `the replicas of ${name} are in fewer ${term}s than today${when}`
    : `${name} can lose ${LOSES[keeps]} in the loss of ${loss ?? `a ${term}`}${when}`;
}

const OUTAGES: Readonly<Record<Outage["kind"], (names: string) => string>> = {
  data: (names) => `no copy of ${names} is left`,
  quorum: (names) => `there is no quorum or primary of ${names} until the repair`,
  service: (names) => `requests to ${names} fail until the repair`,
  down: (names) => `requests to ${names} are already failing`,
};

/** An application without a copy has no quorum either, so each name appears once. */
export function outagesText(outages: readonly Outage[]): string {
  const first = outages.filter((one) => outages.find(({ of }) => of === one.of) === one);
  return [...groupedBy(first, ({ kind }) => kind)]
    .map(([kind, own]) => OUTAGES[kind](listText(own.map(({ of }) => qualifiedName(of)))))
    .join(", and ");
}

export function webhookText({ name, singleReplica }: BlockingWebhook): string {
  const rejects = `the admission webhook ${name} (failurePolicy: Fail) rejects new pods`;
  return singleReplica === undefined
    ? rejects
    : `${rejects}, because the only pod of ${singleReplica}, which serves it, is lost and cannot be replaced`;
}

/** Says how a harm misses the requirements. */
export function harmText(harm: Harm): string {
  const { of, cluster } = harm;
  switch (harm.kind) {
    case "pending":
      return `${counted(harm.pods, "pod")} of ${nameText(of)} ${harm.pods === 1 ? "stays" : "stay"} Pending`;
    case "unreplaced":
      return `${counted(harm.pods, "pod")} of ${of} not replaced${harm.cause === null ? "" : `: ${CAUSES[harm.cause]}`}`;
    case "leaderless": {
      const effect = `has no leader${harm.cause === null ? "" : ` (${CAUSES[harm.cause]})`}, so no lost pod is replaced`;
      return cluster === undefined
        ? `${of} ${effect}`
        : `${of} in cluster ${cluster} ${effect}, and no other cluster takes over`;
    }
    case "capacity":
      return `only ${fractionText(harm.fraction)} of the load fits`;
    case "growth":
      return `the capacity is there only after ${secondsText(harm.steps[0]?.seconds ?? 0)}, which is later than the RTO allows`;
    default:
      if (harm.isOpen) return `${nameText(of)} had not recovered when the run ended`;
      return of === "etcd" && harm.kind === "quorum"
        ? "etcd has no quorum until the repair"
        : outagesText([harm]);
  }
}
