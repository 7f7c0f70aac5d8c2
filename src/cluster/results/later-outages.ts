/**
 * Extends a recovery by the outages that the same failure causes later. Pods that keep serving behind a broken link,
 * for example, are evicted meanwhile, and stop when the repair lets their kubelets see that.
 *
 * Timing cannot tell such an outage from an unrelated one, so the causes of the failed requests decide. The longest
 * outage gives the recovery time, counted from its own start. The healthy time before it is left out, because it
 * depends only on when the failure is repaired.
 */
import { causeKind } from "../../base/metrics/cause-kinds.js";
import type { CauseRow } from "../../base/metrics/causes.js";
import { type ConditionRow, isOfClusterRole } from "../../base/metrics/conditions.js";
import type { InjectedFailure } from "../../base/metrics/replication.js";
import type { RunbookRun } from "../../base/metrics/runbooks.js";
import { type Micros, SECOND } from "../../base/units/time.js";
import type { ActorModel } from "../model/manual-actions.js";
import type { MetricsModel } from "../model/model.js";
import { AFTERMATH_US } from "../requests/recent-failures.js";
import { downSinceUs, dropsIn, type Recovery, recoveryOf, type WorkloadHistory } from "./recovery-time.js";
import { REACTION_US } from "./runbook-credit.js";

export interface Aftermath extends Pick<InjectedFailure, "failure" | "atUs" | "endedUs"> {
  /** The causes of all failed requests to the Services in question, in the order in which they began. */
  readonly causes: readonly CauseRow[];
  /** Returns when the pods were back that the object of a cause lost to the failure. */
  replacedUs(cause: CauseRow): Micros;
  /** The times of {@link responsesTo}. */
  readonly responsesUs: readonly Micros[];
  /** The periods that began with the failure, and in which etcd, the controller manager or the scheduler had no leader. */
  readonly leaderless: readonly Pick<ConditionRow, "fromUs" | "untilUs">[];
}

/**
 * Returns when the responses to a failure took effect: the automatic promotion of a standby cluster, and the steps of
 * runbooks. A runbook with fixed times may be unrelated maintenance, so only its fences count.
 */
export function responsesTo(
  { atUs, endedUs }: Pick<InjectedFailure, "atUs" | "endedUs">,
  runbooks: readonly RunbookRun[],
  actors: readonly Pick<ActorModel, "name" | "trigger">[],
  promotionDelaysUs: readonly Micros[] = [],
): Micros[] {
  const promotionsUs = promotionDelaysUs.map((us) => atUs + us).filter((us) => us <= (endedUs ?? Infinity));
  const stepsUs = runbooks.flatMap(({ actor, sinceUs, steps }) => {
    if (sinceUs < atUs || sinceUs > (endedUs ?? Infinity)) return [];
    const trigger = actors.find(({ name }) => name === actor)?.trigger.kind;
    const isResponse = trigger !== "at" && trigger !== "rolloutFailed";
    return steps
      .filter(({ kind }) => (isResponse ? kind !== "wait" && kind !== "waitUntil" : kind === "fence"))
      .flatMap(({ actedUs, endUs }) => (actedUs === undefined ? [] : [actedUs, endUs ?? actedUs]));
  });
  return [...promotionsUs, ...stepsUs];
}

export function withLaterOutages(
  first: Recovery,
  history: WorkloadHistory,
  aftermath: Aftermath,
  horizonUs: Micros,
  metrics: MetricsModel,
): Recovery {
  if (first.rtoUs === null) return first;
  const { atUs, causes, failure } = aftermath;
  let [longest, { lostRequests }, recoveredUs] = [first, first, atUs + first.rtoUs];
  for (const cause of causes) {
    if (cause.failure !== failure || cause.untilUs <= recoveredUs) continue;
    // Something else may have lowered the success rate since the recovery.
    const levelAtUs =
      cause.fromUs > recoveredUs ? levelTimeOf(cause, history, aftermath, recoveredUs, horizonUs) : atUs;
    for (const dropUs of dropsIn(history, cause, levelAtUs, horizonUs, metrics)) {
      if (dropUs < recoveredUs || isSwitchover(causes, dropUs) || !isMainCause(aftermath, dropUs)) continue;
      const later = recoveryOf(history, dropUs, horizonUs, metrics, dropUs, levelAtUs);
      lostRequests += later.lostRequests;
      const measured = { ...later, preShare: first.preShare, outageAfterUs: dropUs - atUs };
      const longestUs = longest.rtoUs ?? 0;
      const lengthUs = later.rtoUs ?? later.censoredAtUs ?? 0;
      // A shorter drop that is over does not undo a recovery only because the run ends before the hold time.
      const isOver = dropUs + lengthUs < horizonUs && lengthUs < longestUs;
      if (later.rtoUs === null && !isOver)
        return { ...measured, censoredAtUs: Math.max(longestUs, lengthUs), lostRequests };
      if (lengthUs > longestUs) longest = measured;
      recoveredUs = dropUs + lengthUs;
    }
  }
  return { ...longest, lostRequests };
}

/**
 * Returns the time before which the level to return to is measured. If a cause that is traced to the failure prolongs an
 * outage that no failure began, such as that of a rollout, this is the start of that outage.
 */
function levelTimeOf(
  cause: CauseRow,
  history: WorkloadHistory,
  { causes }: Aftermath,
  recoveredUs: Micros,
  horizonUs: Micros,
): Micros {
  const { fromUs, kind } = cause;
  if (causeKind(kind).isCircumstantial === true) return fromUs;
  const sinceUs = downSinceUs(history, recoveredUs, fromUs, horizonUs) ?? fromUs;
  const isOfAnother = causes.some(
    (one) => (one.failure ?? cause.failure) !== cause.failure && one.fromUs < fromUs && one.untilUs > sinceUs,
  );
  return isOfAnother ? fromUs : sinceUs;
}

/** The proxies learn of a new primary within this time. */
const PROPAGATION_US = 5 * SECOND;

/** An operator who moves a primary that serves has chosen to pause its writes. */
function isSwitchover(causes: readonly CauseRow[], nowUs: Micros): boolean {
  return causes.some(
    ({ facts, fromUs, untilUs }) =>
      facts?.outage === "manualFailover" && fromUs <= nowUs && nowUs < untilUs + PROPAGATION_US,
  );
}

/** Whether the failure accounts for most of the requests that fail at a time. */
function isMainCause(aftermath: Aftermath, nowUs: Micros): boolean {
  let lead = 0;
  for (const cause of aftermath.causes) {
    if (cause.fromUs > nowUs || cause.untilUs <= nowUs) continue;
    const rate = cause.failedRequests / (cause.untilUs - cause.fromUs);
    lead += followsFrom(aftermath, cause, nowUs) ? rate : -rate;
  }
  return lead > 0;
}

/** A circumstantial cause names any failure that is in effect, even one that the cluster has long worked around. */
function followsFrom(aftermath: Aftermath, cause: CauseRow, nowUs: Micros): boolean {
  const { failure, endedUs, replacedUs, responsesUs, leaderless } = aftermath;
  if (cause.failure !== failure) return false;
  if (causeKind(cause.kind).isCircumstantial !== true || nowUs < replacedUs(cause)) return true;
  // Without its control plane, the cluster cannot work around anything that happens later.
  if (leaderless.some(({ fromUs, untilUs }) => fromUs <= nowUs && nowUs < (untilUs ?? Infinity))) return true;
  // A response can itself interrupt the Service: a fence, the promotion of a standby, or a shift to too few pods.
  if (isOfClusterRole(cause.facts?.outage)) return true;
  if (responsesUs.some((us) => us <= nowUs && nowUs <= us + REACTION_US)) return true;
  return endedUs !== null && nowUs >= endedUs && nowUs < endedUs + AFTERMATH_US;
}
