/**
 * Finds the places whose power returns after a runbook has replaced their etcd or a store, but has not fenced it.
 *
 * If the links return with the power, the old members learn of their successors at once, and stop. If the links return later,
 * the place has a quorum and a primary of its own until then, and what they accept is lost. A scenario rarely says which.
 * A primary in another cluster may never learn of its successor, however. Late links are therefore in doubt only after a run
 * has shown the return as it is written. Until then, the return is an untried way back.
 *
 * For example, the city is lost for 30m, and a runbook promotes the replica of `pg` in the far centre. With a step that fences
 * `pg` in the city during these 30m, the order does not matter. Without one, the city's return is unfenced.
 */

import { hasTrait } from "../../base/failures/failure-kinds.ts";
import { failureNameOf } from "../../base/failures/occurrence-names.ts";
import type { InjectedFailure } from "../../base/metrics/replication.ts";
import { isStep } from "../../base/step-kinds.ts";
import { MINUTE, type Micros } from "../../base/units/time.ts";
import { listText } from "../../base/words.ts";
import { storeOf, storeRulesOf } from "../../cluster/applications/rules/places.ts";
import { centresOf, nameOf } from "../../cluster/failures/failure-targets.ts";
import { settlingUs, withoutRunbooks } from "../../cluster/horizon/settling.ts";
import { awaitsRepair } from "../../cluster/manual-actions/open-recoveries.ts";
import { type FailureModel, statedDuration } from "../../cluster/model/failures.ts";
import type { ActorStep } from "../../cluster/model/manual-actions.ts";
import type { Model } from "../../cluster/model/model.ts";
import type { OutageRun } from "../../outages/recovery-time.ts";
import type { UntriedWayBack } from "../../outages/way-back.ts";

/** A step that replaces what a failure with an end has taken. It is plain data, which a shard stores. */
export interface UnfencedReturn {
  readonly failure: string;
  /** For example `site city`. */
  readonly place: string;
  readonly takeover: StepIndex;
  /** How long after the power the nodes, the links, the old members and their users can take to return. */
  readonly returnUs: Micros;
  /** The end of the run, unless that stops early. */
  readonly horizonUs: Micros;
}

interface StepIndex {
  readonly runbook: string;
  readonly step: number;
}

export function unfencedReturnsIn(model: Model): UnfencedReturn[] {
  const { actors, horizonUs } = model;
  if (actors.length === 0) return [];
  return model.failures
    .filter((failure) => failure.kind === "power" && statedDuration(failure))
    .flatMap((failure) => {
      const lost = failure.targets.flatMap((target) => centresOf(model.topology, target));
      if (lost.length === 0) return [];
      return unfencedTakeovers(lost, model).map((takeover) => ({
        failure: failure.name,
        place: placeOf(failure, model),
        takeover,
        returnUs: settlingUs(withoutRunbooks(model), failure),
        horizonUs,
      }));
    });
}

/** Returns the returns whose harm the run has not shown to its end. */
export function untriedReturns(returns: readonly UnfencedReturn[], run: OutageRun): UntriedWayBack[] {
  return returns.flatMap((candidate): UntriedWayBack | [] => {
    const occurrences = takenOver(candidate, run);
    const [first] = occurrences;
    if (first === undefined) return [];
    const { failure: after, place, takeover, returnUs } = candidate;
    const { endedUs, repairDueUs = 0 } = first;
    const horizonMinutes = Math.ceil(((endedUs ?? repairDueUs) + returnUs) / MINUTE);
    const untried = { runbook: takeover.runbook, after, horizonMinutes, unfencedPlace: place };
    // A failure that repeats needs to be followed to its end only once.
    if (!hasReturned(first, candidate, run)) return untried;
    const splitStore = storeSplitSince(first, run);
    return splitStore === undefined ? [] : { ...untried, splitStore };
  });
}

/** Whether the run has shown a return that ended well only because the links were there at once. */
export function staysUnfenced(candidate: UnfencedReturn, run: OutageRun): boolean {
  return takenOver(candidate, run).some(
    (occurrence) =>
      hasReturned(occurrence, candidate, run) &&
      storeSplitSince(occurrence, run) === undefined &&
      !meetsPartition(occurrence.endedUs, run),
  );
}

/** Returns the occurrences of the failure during which the step has acted, the earliest first. */
function takenOver({ failure: name, takeover }: UnfencedReturn, run: OutageRun): InjectedFailure[] {
  const steps = (run.runbooks ?? []).flatMap(({ actor, steps }) =>
    actor === takeover.runbook ? (steps[takeover.step] ?? []) : [],
  );
  return [...run.failures, ...(run.unfelt ?? [])]
    .filter(
      ({ failure, atUs, endedUs }) =>
        failureNameOf(failure) === name &&
        steps.some(
          ({ actedUs = -1, refusal }) =>
            refusal === undefined && actedUs >= atUs && actedUs < (endedUs ?? Infinity),
        ),
    )
    .sort((a, b) => a.atUs - b.atUs);
}

function hasReturned(
  { endedUs }: InjectedFailure,
  { returnUs, horizonUs }: UnfencedReturn,
  run: OutageRun,
): boolean {
  return endedUs !== null && (run.isSettled === true || endedUs + returnUs <= (run.endUs ?? horizonUs));
}

/** Returns a store whose old primary has returned and still accepts writes. Its loss grows with the length of the run. */
function storeSplitSince({ endedUs }: InjectedFailure, { conditions = [] }: OutageRun): string | undefined {
  return conditions.find(
    ({ of, condition, fromUs, untilUs }) =>
      condition === "twoWriters" && of !== "etcd" && untilUs === null && fromUs >= (endedUs ?? Infinity),
  )?.of;
}

/** A scenario can also state late links as a failure of their own. The run then has the two writers already. */
function meetsPartition(
  repairUs: Micros | null,
  { failures, unfelt = [], conditions = [] }: OutageRun,
): boolean {
  if (repairUs === null) return false;
  return (
    conditions.some(({ condition, fromUs }) => condition === "twoWriters" && fromUs >= repairUs) &&
    [...failures, ...unfelt].some(
      ({ kind, atUs, endedUs }) =>
        hasTrait(kind, "partitionsNetwork") && atUs <= repairUs && repairUs < (endedUs ?? Infinity),
    )
  );
}

/**
 * A fence on the way back comes too late, because the place has had its power for some time by then. One in another runbook
 * may not be triggered, so only a simulation can count it.
 */
function unfencedTakeovers(lost: readonly number[], model: Model): StepIndex[] {
  const { etcd, hosts } = model.controlPlane;
  const lostWithEtcd = hosts ? lost : lost.filter((id) => etcd.members.some(({ centre }) => centre === id));
  return model.actors.flatMap((actor) => {
    const wayBack = actor.steps.findIndex((step) => awaitsRepair(step, actor));
    const response = actor.steps.slice(0, wayBack < 0 ? undefined : wayBack);
    const isFenced = (takeover: ActorStep): boolean => {
      const fenced = response
        .filter((step) => subjectOf(step, model) === subjectOf(takeover, model))
        .flatMap((step) => (step.kind === "fence" || step.kind === "fenceEtcd" ? step.centres : []));
      return ("of" in takeover ? lost : lostWithEtcd).every((centre) => fenced.includes(centre));
    };
    return response.flatMap((step, index) => {
      const isTakeover = isStep(step.kind, "leavesMembersOut") || isStep(step.kind, "rollsBackEtcd");
      return isTakeover && !isFenced(step) ? { runbook: actor.name, step: index } : [];
    });
  });
}

/** A step can name any workload of an application. */
function subjectOf(step: ActorStep, model: Model): string {
  if (!("of" in step) || step.of === undefined) return `etcd/${step.cluster ?? 0}`;
  return storeOf(step.of, storeRulesOf(model))?.name ?? step.of;
}

function placeOf({ targets }: FailureModel, model: Model): string {
  return listText(targets.map((target) => nameOf(model, target)).map(({ kind, name }) => `${kind} ${name}`));
}
