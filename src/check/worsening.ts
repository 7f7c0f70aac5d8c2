/**
 * Decides whether one finding is worse than another. An edit to a workload changes the random numbers of its trials,
 * so figures count as worse only if they grow by more than such an edit can explain.
 */

import { SEVERITIES, TRIAL_NOUNS } from "../base/check/result.ts";
import { amountText, percentText, requestsText } from "../base/metrics/metric-text.ts";
import { counted } from "../base/text-table.ts";
import { secondsText } from "../base/units/duration-text.ts";
import type { BaselineFinding, BaselineOutcome } from "../scenario/check/baseline.ts";

/** A figure is clearly higher if it exceeds the earlier one times `factor`, plus `margin`. */
const NOISE = {
  /** The margin covers the phase of a node's heartbeat (10 s) and of the node controller's poll (5 s). */
  seconds: { factor: 1.25, margin: 15 },
  /** The count also depends on how many of the pods shared the failed zone or node. */
  requests: { factor: 1.5, margin: 150 },
} as const;

export const NO_HARM: BaselineOutcome["figures"] = {
  downSeconds: 0,
  degradedSeconds: 0,
  failedRequests: 0,
  untilRepair: false,
  neverEnds: false,
};

/** Says how `after` is worse than `before`. Returns undefined if it is not. */
export function worsening(before: BaselineFinding, after: BaselineFinding): string | undefined {
  if (isMoreSevere(after, before) && !crossesLimitByNoise(before, after))
    return `its severity was ${before.severity}`;
  if (after.affected.length > before.affected.length)
    return `it affects ${counted(after.affected.length, "Service")} instead of ${before.affected.length}`;
  // A finding that is no longer critical has not become worse by being more likely.
  const isComparable = after.severity === "critical" || before.severity === "warning";
  if (isComparable && likelihoodOf(after) === 1 && likelihoodOf(before) < 1)
    return `${percentText(1)} of the placements have it instead of ${percentText(likelihoodOf(before))}`;
  // Whether an unlucky placement also shares a node is luck too, so only the trials of both are compared.
  const isUnlucky =
    after.severity === "warning" && before.likelihood !== undefined && after.likelihood !== undefined;
  for (const outcome of outcomesOf(after)) {
    const { trial, figures } = outcome;
    const sameKind = outcomesOf(before).filter((candidate) => candidate.trial.kind === trial.kind);
    const earlier =
      sameKind.find((candidate) => needsSlowStart(candidate) === needsSlowStart(outcome)) ?? sameKind[0];
    if (earlier === undefined && isUnlucky) continue;
    // Only a Service that survives the usual order of an upgrade is tried in the worst one, whose outage is longer.
    const hasEnd = !figures.untilRepair && !figures.neverEnds;
    const needsWorstOrder = hasEnd && before.severity === "critical" && after.severity === "warning";
    if (needsWorstOrder && [trial, before.trial].every(({ kind }) => kind === "drain")) continue;
    // The figures of a slow start compare only with those of another one.
    if (needsSlowStart(outcome) && !needsSlowStart(earlier)) continue;
    const isNowCertain =
      needsSlowStart(earlier) && outcome.condition === undefined && figures.downSeconds >= 1;
    const change = isNowCertain
      ? "it is now down even after a fast start"
      : moreHarm(earlier?.figures ?? NO_HARM, figures);
    const noun = Object.entries(TRIAL_NOUNS).find(([kind]) => kind === trial.kind)?.[1];
    if (change !== undefined) return noun === undefined ? change : `in a ${noun}, ${change}`;
  }
  return undefined;
}

export function needsSlowStart(outcome: BaselineOutcome | undefined): boolean {
  return outcome?.condition?.timing === "listen";
}

export function isMoreSevere(a: BaselineFinding, b: BaselineFinding): boolean {
  return SEVERITIES.indexOf(a.severity) < SEVERITIES.indexOf(b.severity);
}

/** Whether an outage has become critical only because it lasts a few seconds longer. */
function crossesLimitByNoise(before: BaselineFinding, after: BaselineFinding): boolean {
  const [was, is] = [before.figures.downSeconds, after.figures.downSeconds];
  const isTimed =
    before.severity === "warning" && before.likelihood === undefined && !after.figures.untilRepair;
  return isTimed && was > 0 && was < is && is <= was + NOISE.seconds.margin;
}

export function moreHarm(
  before: BaselineOutcome["figures"],
  after: BaselineOutcome["figures"],
): string | undefined {
  const times = (key: "downSeconds" | "degradedSeconds"): string =>
    `${secondsText(after[key])} instead of ${secondsText(before[key])}`;
  if (after.neverEnds && !before.neverEnds) return "it now never finishes";
  // The figures of an outage without an end only say how long the trial ran.
  if (before.untilRepair) return undefined;
  if (after.untilRepair) return "the harm now lasts until the failure is repaired";
  if (isHigher(before.downSeconds, after.downSeconds, NOISE.seconds))
    return `it is down for ${times("downSeconds")}`;
  // More replicas spread the same number of failed requests over a longer rollout.
  const losesMore = after.failedRequests > before.failedRequests * NOISE.seconds.factor;
  if (losesMore && isHigher(before.degradedSeconds, after.degradedSeconds, NOISE.seconds))
    return `requests fail for ${times("degradedSeconds")}`;
  if (isHigher(before.failedRequests, after.failedRequests, NOISE.requests))
    return `${requestsText(after.failedRequests)} fail instead of ${amountText(before.failedRequests, "requests")}`;
  return undefined;
}

function isHigher(
  before: number,
  after: number,
  noise: { readonly factor: number; readonly margin: number },
): boolean {
  return after > before * noise.factor + noise.margin;
}

function likelihoodOf({ likelihood }: BaselineFinding): number {
  return likelihood === undefined ? 1 : likelihood.placements / likelihood.of;
}

export function outcomesOf(finding: BaselineFinding): BaselineOutcome[] {
  return [finding, ...finding.otherTrials];
}

export function outcomeIn(finding: BaselineFinding, kind: string): BaselineOutcome | undefined {
  return outcomesOf(finding).find(({ trial }) => trial.kind === kind);
}
