/** Decides to which cluster each step of a runbook is sent, and which one each trigger watches. */
import { type StepWith, stepsWith } from "../../base/step-kinds.ts";
import type { Problems } from "../../kube/read/problems.ts";
import type { ActorInput, StepInput } from "../schema/actors.ts";
import { addProblem, addUnknown, type Place } from "../shape.ts";

const SHARED_STEPS = stepsWith("shared");

export type SharedStep = StepWith<"shared">;

/** Whether the step uses the API, the etcd or the machines of a cluster. */
export function needsCluster(step: StepInput): boolean {
  if (step.fence?.of === "etcd") return true;
  const { reachable, serviceUp, finished } = step.waitUntil ?? {};
  return (
    (reachable ?? serviceUp ?? finished) === undefined &&
    SHARED_STEPS.every((kind) => step[kind] === undefined)
  );
}

export function watchesCluster({ when }: ActorInput): boolean {
  return when !== undefined && (when.serviceDown ?? when.unreachable ?? when.dataDamaged) === undefined;
}

export function clusterOfStep(step: StepInput, actor: ActorInput): string | undefined {
  return needsCluster(step) ? (step.scaleUp ?? step.cluster ?? actor.cluster) : undefined;
}

/** Returns the index of the cluster in which the step acts, or -1 after an error. `place` is that of the step. */
export function clusterIndexOf(
  step: StepInput,
  actor: ActorInput,
  names: readonly string[],
  place: Place,
  problems: Problems,
): number {
  const value = clusterOfStep(step, actor);
  if (value === undefined) return onlyCluster(names, "on this step or on its actor", place, problems);
  const key = step.scaleUp === undefined ? "cluster" : "scaleUp";
  // An unknown name on the actor has been reported there.
  if (!names.includes(value) && step[key] !== undefined)
    addUnknown(place, [key], { what: "a cluster", value, known: names }, problems);
  return names.indexOf(value);
}

/** Where no cluster is named, there must be only one. Otherwise the result is -1. */
export function onlyCluster(
  names: readonly string[],
  where: string,
  place: Place,
  problems: Problems,
): number {
  if (names.length === 1) return 0;
  addProblem(
    place,
    [],
    { message: `expected cluster ${where}, because there are several (${names.join(", ")})` },
    problems,
  );
  return -1;
}
