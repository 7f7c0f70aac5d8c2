/**
 * Finds the ways back, which are the steps of runbooks that the repair of a failure starts, and those that a run has not tried.
 *
 * A way back can cause a longer outage than its failure did. If the scenario gives the failure an end, a run that stops before
 * these steps have finished has therefore tested only a part of it. A failure without an end asks for no way back.
 *
 * For example, the city is lost at 5m for 40m, and a runbook waits until it is reachable and then stops the standby. A run of
 * 40m has not tried that step. Without `for`, the same run is complete.
 */

import { hasTrait } from "../base/failures/failure-kinds.ts";
import { failureNameOf } from "../base/failures/occurrence-names.ts";
import { type InjectedFailure, isOfStep } from "../base/metrics/replication.ts";
import type { RunbookRun } from "../base/metrics/runbooks.ts";
import { isStep } from "../base/step-kinds.ts";
import { MINUTE, type Micros } from "../base/units/time.ts";
import { centresOf, nodesOf } from "../cluster/failures/failure-targets.ts";
import { lastRepairUs } from "../cluster/failures/failure-times.ts";
import { awaitsRepair } from "../cluster/manual-actions/open-recoveries.ts";
import { type FailureModel, statedDuration } from "../cluster/model/failures.ts";
import type { ActorModel, ActorStep } from "../cluster/model/manual-actions.ts";
import type { Model } from "../cluster/model/model.ts";
import type { OutageRun } from "./recovery-time.ts";
import type { TrialFacts } from "./trial-facts.ts";

/** A runbook whose further steps can wait for the repair of a failure. It is plain data, which a shard stores. */
export interface WayBackFacts {
  readonly runbook: string;
  /** The failures with a stated duration for whose repair it can wait. */
  readonly failures: readonly string[];
  /** The other failures for which it would wait. While one of them lasts, the way back is not due. */
  readonly endless: readonly string[];
  /**
   * Set if it waits only for Services, pods or etcd, which can also recover before the repair. Only a run can show whether its
   * steps are a way back.
   */
  readonly isUncertain?: true;
  /** For a runbook that begins at a fixed time after the repair. */
  readonly atUs?: Micros;
}

export interface UntriedWayBack {
  readonly runbook: string;
  /** The name of the failure. */
  readonly after: string;
  /** A horizon that is long enough for it. */
  readonly horizonMinutes: number;
  /** The step at which it still waits, although the repair has had time to settle. A longer run does not help then. */
  readonly stuckAt?: string;
  /** Set if it is not the steps that are untried, but the return of this place, which the runbook has not fenced. */
  readonly unfencedPlace?: string;
  /** The store that has had two primaries ever since that return. A longer run only loses more. */
  readonly splitStore?: string;
}

export function waysBackIn(model: Model): WayBackFacts[] {
  if (model.actors.length === 0 || !model.failures.some(statedDuration)) return [];
  return model.actors.flatMap((actor) => [...waitingWaysBack(actor, model), ...timedWaysBack(actor, model)]);
}

export function untriedWaysBack(run: OutageRun, facts: TrialFacts): UntriedWayBack[] {
  const { waysBack = [] } = facts;
  if (waysBack.length === 0) return [];
  const rows = [...run.failures.filter((row) => !isOfStep(row)), ...(run.unfelt ?? [])];
  const occurrences = [...new Map(rows.map((row) => [row.failure, row])).values()];
  const named = (name: string) => occurrences.filter(({ failure }) => failureNameOf(failure) === name);
  return waysBack.flatMap((wayBack) => {
    if (wayBack.endless.flatMap(named).some(({ endedUs }) => endedUs === null)) return [];
    return wayBack.failures.flatMap((name): UntriedWayBack | [] => {
      const states = named(name).map((failure) => ({ failure, ...stateOf(wayBack, failure, run, facts) }));
      const open = states.find(({ state }) => state === "open");
      // A failure that repeats needs to be followed to its end only once.
      if (open === undefined || states.some(({ state }) => state === "tried")) return [];
      const { endedUs, repairDueUs = 0 } = open.failure;
      const endUs = run.endUs ?? facts.horizonUs;
      const settlingUs = facts.failures?.find((failure) => failure.name === name)?.settlingUs ?? 0;
      const settledUs = Math.max(endedUs ?? repairDueUs, wayBack.atUs ?? 0) + settlingUs;
      const stuckAt = settledUs <= endUs ? open.waitsAt : undefined;
      // The time to settle leaves out the steps of a runbook with a fixed time.
      const horizonMinutes = Math.ceil((settledUs > endUs ? settledUs : endUs + settlingUs) / MINUTE);
      return { runbook: wayBack.runbook, after: name, horizonMinutes, ...(stuckAt && { stuckAt }) };
    });
  });
}

interface WayBackState {
  /** It is `unneeded` if the failure has not triggered the runbook, or if that was over before the repair. */
  readonly state: "tried" | "open" | "unneeded";
  readonly waitsAt?: string;
}

function stateOf(
  { runbook, isUncertain, atUs: startUs }: WayBackFacts,
  { atUs, endedUs }: InjectedFailure,
  run: OutageRun,
  { horizonUs, graceUs = 0 }: TrialFacts,
): WayBackState {
  const runEndUs = run.endUs ?? horizonUs;
  const repairUs = endedUs ?? Infinity;
  const isOfFailure = ({ actor, sinceUs, endUs }: RunbookRun): boolean =>
    actor === runbook && sinceUs <= (startUs ?? repairUs) && (endUs ?? Infinity) >= (startUs ?? atUs);
  const execution = run.runbooks?.findLast(isOfFailure);
  if (execution === undefined) {
    const willTrigger = endedUs === null && !isUncertain && run.facts.pendingRunbooks?.includes(runbook);
    return { state: willTrigger || (startUs ?? 0) > runEndUs ? "open" : "unneeded" };
  }
  const { steps, endUs } = execution;
  const last = steps.at(-1);
  // A repair during the reaction time calls the runbook off.
  if (last === undefined && (endUs !== null || (endedUs !== null && startUs === undefined)))
    return { state: "unneeded" };
  const hasAwaitedRepair = steps.some(
    (step) => step.kind === "waitUntil" && step.startUs <= repairUs && (step.endUs ?? Infinity) >= repairUs,
  );
  if ((endUs !== null && endUs < repairUs) || (isUncertain && !hasAwaitedRepair))
    return { state: "unneeded" };
  if (endUs === null) return { state: "open", ...(last?.kind === "waitUntil" && { waitsAt: last.text }) };
  // The harm of the last step needs time to show, as that of a failure does. A refused step is a reason of its own.
  return { state: last?.refusal !== undefined || endUs + graceUs <= runEndUs ? "tried" : "open" };
}

function waitingWaysBack(actor: ActorModel, model: Model): WayBackFacts[] {
  const waits = waitsBeforeWork(actor);
  if (waits.length === 0) return [];
  const awaited = waits.flatMap((wait) => repairsAwaitedBy(wait, actor, model));
  const mayWait =
    actor.trigger.kind !== "at" &&
    waits.some(({ state }) => ["serviceUp", "podsReady", "etcdHasLeader"].includes(state.kind));
  const factsOf = (failures: readonly FailureModel[], blocking: readonly FailureModel[]): WayBackFacts => ({
    runbook: actor.name,
    failures: failures.filter(statedDuration).map(({ name }) => name),
    endless: blocking.filter((failure) => !statedDuration(failure)).map(({ name }) => name),
  });
  const certain = model.failures.filter((failure) => awaited.includes(failure));
  const others = mayWait
    ? model.failures.filter((failure) => !awaited.includes(failure) && takesPlaces(failure))
    : [];
  // A runbook that has a wait for the repair of a place is not about the failures of other places.
  const uncertain = waits.some((wait) => awaitsRepair(wait, actor)) ? [] : others;
  return [factsOf(certain, certain), { ...factsOf(uncertain, uncertain), isUncertain: true as const }].filter(
    ({ failures }) => failures.length > 0,
  );
}

/** A runbook at a fixed time belongs to the last repair before it, if it has a step that returns something. */
function timedWaysBack({ name, trigger, steps }: ActorModel, { failures }: Model): WayBackFacts[] {
  const [atUs] = trigger.kind === "at" ? trigger.timesUs : [];
  const returns = steps.some(({ kind }) => isStep(kind, "returning") && !isStep(kind, "routine"));
  if (atUs === undefined || !returns) return [];
  const repaired = failures.filter(
    (failure) => takesPlaces(failure) && statedDuration(failure) && lastRepairUs(failure) <= atUs,
  );
  const lastUs = repaired.reduce((last, failure) => Math.max(last, lastRepairUs(failure)), 0);
  const names = repaired.filter((failure) => lastRepairUs(failure) === lastUs).map((failure) => failure.name);
  return names.length === 0 ? [] : [{ runbook: name, failures: names, endless: [], atUs }];
}

type WaitStep = Extract<ActorStep, { kind: "waitUntil" }>;

function waitsBeforeWork({ steps }: ActorModel): WaitStep[] {
  const lastWork = steps.findLastIndex(({ kind }) => !isStep(kind, "passive"));
  return steps.slice(0, Math.max(0, lastWork)).filter((step): step is WaitStep => step.kind === "waitUntil");
}

/** Returns the failures during which the wait cannot end. `visited` are the runbooks that wait for this one to finish. */
function repairsAwaitedBy(
  wait: WaitStep,
  actor: ActorModel,
  model: Model,
  visited: readonly ActorModel[] = [],
): FailureModel[] {
  const { state, cluster = -1 } = wait;
  const { topology, actors, clusters } = model;
  if (state.kind === "finished") {
    const other = actors.find(({ name }) => name === state.actor);
    if (other === undefined || visited.includes(other)) return [];
    return other.steps.flatMap((step) =>
      step.kind === "waitUntil" ? repairsAwaitedBy(step, other, model, [...visited, other]) : [],
    );
  }
  if (!awaitsRepair(wait, actor)) return [];
  const failures = model.failures.filter(takesPlaces);
  if (state.kind === "reachable")
    return failures.filter(({ kind, targets }) =>
      targets.some((target) => {
        if (target.kind === "link")
          return state.centres.includes(target.from) || state.centres.includes(target.to);
        if (target.kind === "cluster")
          return nodesOf(topology, target).some((node) =>
            state.centres.includes(topology.nodes[node]?.centre ?? -1),
          );
        const centres = centresOf(topology, target);
        // If all other centres are cut off, the awaited ones cannot be reached from them either.
        return (
          centres.some((centre) => state.centres.includes(centre)) ||
          (centres.length > 0 && hasTrait(kind, "partitionsNetwork"))
        );
      }),
    );
  if (state.kind !== "nodesReady") return [];
  // A step has the ids of its own cluster.
  const { model: ofStep = model, offsets } = clusters?.[cluster] ?? {};
  const nodes = state.nodes
    .flatMap((target) => nodesOf(ofStep.topology, target))
    .map((node) => node + (offsets?.node ?? 0));
  return failures.filter(({ targets }) =>
    targets.some(
      (target) => target.kind === "nodeOf" || nodesOf(topology, target).some((node) => nodes.includes(node)),
    ),
  );
}

function takesPlaces({ kind }: FailureModel): boolean {
  return hasTrait(kind, "stopsNodes") || hasTrait(kind, "partitionsNetwork");
}
