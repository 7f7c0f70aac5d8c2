/** Says how a policy fares under other losses, and how many nodes it needs to survive them. */

import type { PolicyNeed } from "../../assessment/choice/policies/policy-needs.ts";
import type { PolicyWeakness } from "../../assessment/choice/weakness.ts";
import { amountText } from "../../base/metrics/metric-text.ts";
import { counted } from "../../base/text-table.ts";
import type { TopologyTerms } from "../../base/topology-terms.ts";
import { listText, nameText } from "../../base/words.ts";
import { lossesText } from "../plan/words.ts";
import { METRIC_NAMES } from "../recovery-text.ts";
import { whenText } from "./objective-text.ts";

export const SERVERS_CAVEAT = "Fewer nodes in use need not free a server.";

export function untriedSentence(policy: string, error: string): string {
  return `${policy} was not tried under the other losses (${error}).`;
}

export function weaknessSentence(weakness: PolicyWeakness): string {
  const { name, isLuck } = weakness;
  return `${name} ${isLuck ? "leads only under this failure" : "is less safe"}: ${weaknessClause(weakness)}.`;
}

export function weaknessClause({ harm, rival, rivalValue, isRivalWorseElsewhere }: PolicyWeakness): string {
  const withRival = `with ${rival}${isRivalWorseElsewhere ? " in comparable runs" : ""}`;
  const { measure, of, metric = "", value, failure, isSampled } = harm;
  const subject = nameText(of) || "the cluster";
  const when = `${failure === undefined ? "" : whenText({ failure })}${isSampled ? ", on some placements" : ""}`;
  const amount = (size: number | null, unit: string): string =>
    amountText(unit === "share" ? Math.round(100 * (size ?? 1)) / 100 : (size ?? 0), unit);
  const against = (unit: string): string =>
    rivalValue === null ? "" : ` (at most ${amount(rivalValue, unit)} ${withRival})`;
  const unlike = rivalValue === 0 ? ` (not ${withRival})` : "";
  switch (measure) {
    case "rto":
      return `${subject} ${value === null ? "did not recover" : `took ${amount(value, "s")} to recover`}${when}${against("s")}`;
    case "rpo":
      return `${subject} lost ${value === null ? "every copy of its data" : `${amount(value, "s")} of writes`}${when}${against("s")}`;
    case "failing":
      return `up to ${amount(value, "share")} of the requests to ${subject} failed${when}${against("share")}`;
    case "lostPods":
      return `${subject} lost all its ${value} pods${when}${against("times")}`;
    case "pendingPods":
      return `${counted(value ?? 0, "pod")} of ${subject} stayed Pending${when}${against("times")}`;
    case "objective":
      return `${subject} missed its ${METRIC_NAMES[metric] ?? metric} objective${when}${unlike}`;
    case "risk":
      return `${subject} missed an objective${when} after an upgrade or an outage${unlike}`;
  }
}

/** For example `survives the loss of any centre on 51 nodes, against 57 with default`. */
export function needClause(
  need: PolicyNeed,
  rival: PolicyNeed | undefined,
  terms: TopologyTerms | undefined,
): string {
  const size = ({ nodes, price }: PolicyNeed): string =>
    `${counted(nodes ?? 0, "node")}${price ? ` for ${price.text}${price.perMonth === null ? "" : " a month"}` : ""}`;
  const against =
    rival?.nodes == null
      ? ""
      : rival.isUnconfirmed && !need.isUnconfirmed
        ? `; the plan for ${rival.policy} is not confirmed`
        : size(need) === size(rival)
          ? `, as ${rival.policy} does`
          : `, against ${size(rival)} with ${rival.policy}`;
  return `${need.isUnconfirmed ? "is planned to survive" : "survives"} the loss of ${plannedLossText(need, terms)} on ${size(need)}${against}`;
}

/** For example `any centre with 1 node drained`. */
export function plannedLossText(
  { survive, drained = 0 }: PolicyNeed,
  terms: TopologyTerms | undefined,
): string {
  return `${lossesText(survive, terms)}${drained > 0 ? ` with ${counted(drained, "node")} drained` : ""}`;
}

/** Marks a sentence about the file's own cluster, beside a table of the planned ones. */
export const OWN_CLUSTER = "With the file's own nodes and failures";

/** After a choice, the sentence must say that the label is not about it. */
export function ownMissSentence(policies: readonly string[], followsChoice: boolean): string | undefined {
  if (policies.length === 0) return undefined;
  const clause = `${listText(policies)} ${policies.length === 1 ? "does" : "do"} not meet every objective`;
  return followsChoice
    ? `The FAIL is for the file's own nodes and failures, with which ${clause}.`
    : `${OWN_CLUSTER}, ${clause}.`;
}

export function needCaveats(need: PolicyNeed | undefined): string[] {
  if (need === undefined) return [];
  const { policy, nodes, isUnconfirmed, caveat, folder } = need;
  const lead =
    nodes === null
      ? `No nodes were found on which ${policy} survives`
      : `The plan for ${policy} is not confirmed`;
  return [...(isUnconfirmed ? [`${lead} (${folder}).`] : []), ...(caveat === undefined ? [] : [caveat])];
}
