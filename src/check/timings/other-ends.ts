/**
 * Keeps a guess about an application from deciding a finding.
 *
 * The trials run with containers that listen soon and exit at once on SIGTERM. Planned changes then run again at the
 * other end of each range that the input leaves open: with containers that serve until they are killed, which can
 * remove a symptom, and with containers that are slow to listen, which can add one. A symptom that occurs at only one
 * end gets a condition. Only the targets whose outcome can change are tried again.
 *
 * A lost node sends no SIGTERM, and its pods are replaced whatever their timings. Failures therefore only get a range.
 */
import type { Trial } from "../../base/check/result.ts";
import { formatDuration, MINUTE, SECOND } from "../../base/units/time.ts";
import { mergedFields } from "../../scenario/init/part.ts";
import type { TimingsInput } from "../../scenario/schema/load.ts";
import { specOf } from "../detection/workload-facts.ts";
import { RULES } from "../rules/list.ts";
import { isUnprotected } from "../trials/exposure.ts";
import { holdings, type StartingPlacement } from "../trials/placement.ts";
import type { TrialSetup, TrialTarget } from "../trials/setup.ts";
import type { Simulator } from "../trials/simulator.ts";
import { type Evidence, merged, Trials } from "../trials/trials.ts";
import type { Symptom } from "../trials/types.ts";
import {
  afterSlowStart,
  isAsBad,
  isLoss,
  isOutage,
  isSameTarget,
  lingerSeconds,
  qualified,
  targetOf,
} from "./conditions.ts";
import { isProbed, LISTEN_SECONDS, slowestListenSeconds, slowestStopSeconds } from "./ranges.ts";

/** One kind of planned change on one placement, and what it did with the usual timings. */
export interface Change {
  readonly setup: TrialSetup;
  readonly simulator: Simulator;
  readonly placement: StartingPlacement;
  readonly kind: Extract<Trial["kind"], "drain" | "rollout" | "spotInterruption">;
  readonly usual: Evidence;
}

/** Adds a condition to each symptom that goes away if the containers keep serving after SIGTERM, or listen sooner. */
export function withConditions(change: Change): Evidence {
  const { setup, usual } = change;
  const doubtful = usual.symptoms.filter(
    (one) => isLoss(one) && !one.figures.untilRepair && !targetOf(setup, one)?.application,
  );
  const lingering = doubtful.filter((one) => (lingerSeconds(setup, one) ?? 0) > 0);
  const retried = lingering.filter(
    (one) => !one.needsEarlyExit || (one.longestSeconds ?? 0) >= (lingerSeconds(setup, one) ?? 0),
  );
  const remaining = withLingeringPods(change, retried);
  const symptoms = usual.symptoms.map((symptom) => {
    if (!doubtful.includes(symptom)) return symptom;
    const mildest = lingering.includes(symptom)
      ? remaining.filter((one) => isAsBad(one, symptom))
      : [symptom];
    return qualified(setup, symptom, mildest);
  });
  // An objective is missed under the same condition as the symptom that explains the failed requests.
  const observations = usual.observations.map((observation) => {
    const own = symptoms.filter(
      (one) => one.trial === observation.trial && isSameTarget(one, observation) && isLoss(one),
    );
    const condition = own.every((one) => one.condition) ? own[0]?.condition : undefined;
    return condition === undefined ? observation : { ...observation, condition };
  });
  return { symptoms, observations };
}

/** Returns the symptoms that only a slow start brings about, and the observations that verify a fix for one. */
export function withSlowStarts(change: Change): Evidence {
  const { setup, placement, kind, usual } = change;
  const slowest = (workload: string) => slowestListenSeconds(setup, workload) ?? LISTEN_SECONDS.usual;
  const isVerified = ({ involved }: Pick<TrialTarget, "involved">): boolean =>
    setup.job.slowStarts.some((one) => one.kind === kind && involved.includes(one.of));
  const targets = setup.targets.filter(
    (target) =>
      target.service !== undefined &&
      kind !== "spotInterruption" &&
      target.backends.some((one) => slowest(one) > LISTEN_SECONDS.usual) &&
      (isVerified(target) || maySufferFromSlowStart(change, target)),
  );
  if (targets.length === 0) return merged([]);
  const workloads = [...new Set(targets.flatMap(({ backends }) => backends))].filter(
    (one) => slowest(one) > LISTEN_SECONDS.usual,
  );
  // The pods of a StatefulSet start one after another.
  const delaysUs = workloads.map((one) => slowest(one) * SECOND * (placement.pods.get(one)?.length ?? 1));
  const warmUpUs = setup.warmUpUs + Math.ceil(Math.max(...delaysUs) / MINUTE) * MINUTE;
  const timings = workloads.map((of) => ({ of, listen: formatDuration(slowest(of) * SECOND) }));
  const slow = varied({ ...change, setup: { ...setup, warmUpUs } }, timings);
  // The unlucky order of drains is at least as bad as the usual one, but it needs pods on several nodes.
  const inOrder = targets.filter((one) => isVerified(one) || isOnOneNode(setup, placement, one));
  const found =
    kind === "rollout"
      ? slow.trials(targets).rollouts(slow.placement)
      : merged([
          ...(inOrder.length > 0 ? [slow.trials(inOrder).drains(slow.placement)] : []),
          slow.trials(targets).unluckyDrains(slow.placement, merged([])),
        ]);
  const added = found.symptoms.filter(
    (symptom) =>
      isLoss(symptom) &&
      !symptom.needsEarlyExit &&
      !symptom.figures.untilRepair &&
      !usual.symptoms.some((one) => isAsBad(one, symptom)),
  );
  return {
    symptoms: added.map((one) => afterSlowStart(setup, one)),
    observations: found.observations.filter(isVerified),
  };
}

/**
 * A rollout waits for Ready pods, so a slow start matters only without a probe, or if a rule already faults its
 * strategy. A drain waits for them only if a budget makes it.
 */
function maySufferFromSlowStart({ setup, placement, kind, usual }: Change, target: TrialTarget): boolean {
  const own = usual.symptoms.filter((one) => one.service === target.service && !RULES[one.rule].isStall);
  if (own.some(isOutage)) return false;
  if (kind === "drain")
    return isOnOneNode(setup, placement, target) || isUnprotected(setup, placement, target);
  return (
    own.some(({ severity }) => severity !== "info") ||
    target.backends.some((one) => !isProbed(specOf(setup, one)))
  );
}

function isOnOneNode(setup: TrialSetup, placement: StartingPlacement, { backends }: TrialTarget): boolean {
  return holdings(setup, placement, backends, "node").size < 2;
}

/** Returns the symptoms of the same trials if the containers serve until they are killed. */
function withLingeringPods(change: Change, symptoms: readonly Symptom[]): readonly Symptom[] {
  const { setup, kind } = change;
  const targets = [...new Set(symptoms.flatMap((one) => targetOf(setup, one) ?? []))];
  if (targets.length === 0) return [];
  const timings = [...new Set(targets.flatMap(({ backends }) => backends))].flatMap((of) => {
    const seconds = slowestStopSeconds(setup, of);
    return seconds === undefined ? [] : [{ of, stop: formatDuration(seconds * SECOND) }];
  });
  const { trials: trialsOf, placement } = varied(change, timings);
  const trials = trialsOf(targets);
  if (kind === "rollout") return trials.rollouts(placement).symptoms;
  if (kind === "spotInterruption") return trials.spotInterruption(placement).symptoms;
  const inOrder = trials.drains(placement);
  const isUnlucky = symptoms.some(({ isWorstCase }) => isWorstCase);
  return [...inOrder.symptoms, ...(isUnlucky ? trials.unluckyDrains(placement, inOrder).symptoms : [])];
}

/** The timings become part of the placement's fields, and so of every run and replay that starts from it. */
function varied({ setup, simulator, placement }: Change, timings: TimingsInput[]) {
  const fields = { workload: { timings } };
  const { kubelet } = simulator.compile({ ...fields, horizon: formatDuration(setup.model.horizonUs) });
  const model = { ...setup.model, kubelet };
  const job = { ...setup.job, givenTimings: [...setup.job.givenTimings, ...timings] };
  return {
    placement: { ...placement, fields: mergedFields(placement.fields, fields) },
    trials: (targets: readonly TrialTarget[]) => new Trials({ ...setup, job, model, targets }, simulator),
  };
}
