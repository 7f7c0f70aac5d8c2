/** The failures and drains that a drill can rehearse and `run --failure` can repeat, and the model that has only one of them. */
import type { ClassifiedFailure } from "../base/failures/failure-selectors.ts";
import type { FailureTarget } from "../base/failures/targets.ts";
import { quoted } from "../base/shell-word.ts";
import { isStep } from "../base/step-kinds.ts";
import { closestKnown, knownName, withShownNames } from "../base/typed-names.ts";
import type { Micros } from "../base/units/time.ts";
import type { Variate } from "../base/units/variate.ts";
import { listText } from "../base/words.ts";
import { nodesOf } from "../cluster/failures/failure-targets.ts";
import { settlingUs } from "../cluster/horizon/settling.ts";
import type { FailureModel } from "../cluster/model/failures.ts";
import type { ActorModel } from "../cluster/model/manual-actions.ts";
import type { Model } from "../cluster/model/model.ts";
import { mean } from "../engine/variates.ts";
import { BadInput } from "../experiments/input/bad-input.ts";
import { classifyFailure } from "../scenario/failure-classes.ts";
import { injectionUs } from "./each-failure.ts";
import { standardFailures } from "./standard-failures.ts";

export interface Exercise {
  readonly name: string;
  /** When it begins in a run. */
  readonly atUs: Micros;
  readonly isDrain: boolean;
  /** The names of its nodes, as far as they are known without a run. */
  readonly nodes: readonly string[];
  /** It is undefined for planned work, which only actors do. */
  readonly failure?: FailureModel;
  /** The failures that follow it in the same drill. */
  readonly later?: readonly Exercise[];
  /** They keep the nodes down that were seen to return after the first. */
  readonly lateNodes?: readonly FailureModel[];
  /** Whether `--each-failure` tries it, and the scenario does not list it. */
  readonly isStandard?: boolean;
  /** The name of the scenario's actor with which planned work begins. */
  readonly firstActor?: string;
  /** For an incident that the scenario lacks: what replaces its actors with fixed times. */
  readonly timedActors?: readonly ActorModel[];
  /** Set if the nodes' return was observed, so that no provider repairs them and each boots in exactly this time. */
  readonly fixedBootUs?: Micros;
}

const LISTED_MAX = 20;

/** Throws {@link BadInput} unless `name` exists, or is undefined and the scenario has exactly one failure or drain. */
export function chooseExercise(
  model: Model,
  name: string | undefined,
  source = "--failure",
  notes: readonly string[] = [],
): Exercise {
  const { own, listed, places, all } = allExercises(model);
  const { displayNames } = model;
  const known = all.map((one) => one.name);
  const meant = name && knownName(name, known, displayNames);
  const chosen = name === undefined && own.length === 1 ? own[0] : all.find((one) => one.name === meant);
  if (chosen !== undefined) return chosen;
  const closest = name && closestKnown(name, known, displayNames);
  const [suggestion] = withShownNames(closest ? [closest] : [], displayNames, (one) => `"${one}"`);
  const names = (list: readonly Exercise[]): string => failuresText(list, model);
  throw new BadInput([
    name === undefined
      ? `${source}: expected the name of one failure or drain, because the scenario has ${own.length || "none"}`
      : `${source}: expected the name of one failure or drain, got "${name}"${suggestion ? `; did you mean ${suggestion}?` : ""}`,
    ...notes.map((note) => `  ${note}`),
    ...(own.length > 0 ? [`  In the scenario: ${names(listed)}`] : []),
    `  Standard failures: ${names(places)}`,
    `  For each node, such as: ${names(nodeExercises(model).slice(0, 2))}`,
  ]);
}

/** Lists failures as they can be typed. */
export function failuresText(
  failures: readonly { readonly name: string }[],
  { displayNames }: Model,
): string {
  const known = failures.map(({ name }) => name);
  return listText(withShownNames(known, displayNames, quoted), LISTED_MAX);
}

/** Returns the Kubernetes name of a failure that may have been typed with display names. */
export function knownFailure(
  typed: string,
  failures: readonly { readonly name: string }[],
  { displayNames }: Model,
): string {
  const known = failures.map(({ name }) => name);
  return knownName(typed, known, displayNames);
}

/** `listed` are those that the scenario has. */
export function allExercises(model: Model) {
  const [own, places] = [ownExercises(model), placeExercises(model)];
  const listed = [...own, ...sequenceOf(model)];
  return { own, listed, places, all: [...listed, ...places, ...nodeExercises(model)] };
}

export function ownExercises(model: Model): Exercise[] {
  const maintenance = model.actors.filter(isMaintenance);
  // Without a failure or a drain, the steps at fixed times are the drill, such as a planned switchover.
  const timed = model.actors
    .filter((actor) => startUs(actor) < Infinity)
    .sort((a, b) => startUs(a) - startUs(b));
  const isDrain = model.failures.length + maintenance.length > 0;
  const planned = (isDrain ? maintenance : timed.slice(0, 1)).map((actor): Exercise => {
    const { name, steps } = actor;
    const nodes = steps.flatMap((step) =>
      "nodes" in step && step.nodes !== "observed"
        ? nodeNames(model.clusters?.[step.cluster ?? -1]?.model ?? model, step.nodes)
        : [],
    );
    return { name, atUs: startUs(actor), isDrain, nodes: [...new Set(nodes)], firstActor: name };
  });
  return [...model.failures.map((failure) => exerciseOf(model, failure)), ...planned];
}

function startUs({ trigger }: ActorModel): Micros {
  return trigger.kind === "at" ? Math.min(...trigger.timesUs) : Infinity;
}

/** Failures that share their runs can also be rehearsed together, as `first+second`. */
export function sequenceOf(model: Model): Exercise[] {
  const all = model.failures
    .filter(({ separateRuns, occurrence }) => !separateRuns && occurrence.kind === "at")
    .map((failure) => exerciseOf(model, failure))
    .sort((a, b) => a.atUs - b.atUs);
  const [first, ...later] = all;
  if (first === undefined || later.length === 0) return [];
  return [
    {
      ...first,
      name: all.map(({ name }) => name).join("+"),
      nodes: [...new Set(all.flatMap(({ nodes }) => nodes))],
      later,
    },
  ];
}

/** The failures of `--each-failure`, apart from those of machines. */
export function placeExercises(model: Model): Exercise[] {
  return standardFailures(model, [], () => []).flatMap(({ name, kind, targets, isRedundant }) =>
    isRedundant ? [] : exerciseOf(model, { name, kind, targets }),
  );
}

function nodeExercises(model: Model): Exercise[] {
  return model.topology.nodes.flatMap(({ id, name, isAdded }) => {
    if (isAdded) return [];
    const targets = [{ kind: "node", node: id } as const];
    return [
      exerciseOf(model, { name: `node ${name} lost`, kind: "power", targets }),
      exerciseOf(model, { name: `node ${name} drained`, kind: "drain", targets }),
    ];
  });
}

/** The failure occurs once. A time to repair that belongs to a failure rate says nothing about a drill. */
export function exerciseOf(
  model: Model,
  given: Omit<FailureModel, "occurrence"> & Partial<FailureModel>,
): Exercise {
  const { occurrence, expected, repairUs, separateRuns: _, ...rest } = given;
  const ownUs = occurrence?.kind === "at" ? occurrence.timesUs[0] : undefined;
  const atUs = ownUs ?? injectionUs(model);
  const failure: FailureModel = {
    ...rest,
    occurrence: { kind: "at", timesUs: [atUs] },
    ...(repairUs && ownUs !== undefined && !expected && { repairUs }),
  };
  const isDrain = rest.kind === "drain";
  return {
    name: rest.name,
    atUs,
    isDrain,
    isStandard: !occurrence && !isDrain,
    nodes: nodeNames(model, rest.targets),
    failure,
  };
}

export function nodeNames({ topology }: Model, targets: readonly FailureTarget[]): string[] {
  const nodes = targets
    .flatMap((target) => nodesOf(topology, target))
    .flatMap((id) => topology.nodes[id] ?? []);
  return nodes.flatMap(({ name, isAdded }) => (isAdded ? [] : name));
}

function isMaintenance({ trigger, steps, onlyWith }: ActorModel): boolean {
  return (
    trigger.kind === "at" &&
    onlyWith === undefined &&
    steps.every(({ kind }) => isStep(kind, "routine")) &&
    steps.some(({ kind }) => kind === "drain" || kind === "upgrade")
  );
}

/** Without `afterUs`, the failure is never repaired. */
export function repairedAfter(exercise: Exercise, afterUs: Micros | undefined): Exercise {
  if (exercise.failure === undefined) return exercise;
  const { repairUs: _, ...failure } = exercise.failure;
  return {
    ...exercise,
    failure: afterUs === undefined ? failure : { ...failure, repairUs: constant(afterUs) },
  };
}

export function constant(value: Micros): Variate {
  return { kind: "constant", value };
}

export function classified({ name, failure, isDrain }: Exercise, { topology }: Model): ClassifiedFailure {
  return failure ? classifyFailure(failure, topology) : { name, classes: isDrain ? ["anyDrain"] : [] };
}

/** The runs last until the cluster has settled after the repair. */
export function modelFor(model: Model, exercise: Exercise): Model {
  const { failure, firstActor, timedActors, atUs, fixedBootUs, later = [], lateNodes = [] } = exercise;
  const actors = timedActors
    ? [...model.actors.filter(({ trigger }) => trigger.kind !== "at"), ...timedActors]
    : model.actors.filter((actor) => actor.name === firstActor || !isMaintenance(actor));
  const failures = [...[exercise, ...later].flatMap((one) => one.failure ?? []), ...lateNodes];
  const own = { ...model, actors, failures };
  const lastUs = Math.max(
    atUs,
    ...failures.map(
      ({ repairUs }) => (later.at(-1)?.atUs ?? atUs) + Math.round(repairUs ? mean(repairUs) : 0),
    ),
    ...actors.flatMap(({ trigger }) => (trigger.kind === "at" ? trigger.timesUs.slice(0, 1) : [])),
  );
  // A file with random failures has a long horizon only in order to meet them.
  const hasRandom = model.failures.some(({ occurrence }) => occurrence.kind === "random");
  const horizonUs = Math.max(lastUs + settlingUs(own, failure), hasRandom ? 0 : model.horizonUs);
  const adjusted = (one: Model): Model => ({
    ...(fixedBootUs === undefined ? one : withFixedBoot(one, fixedBootUs)),
    horizonUs,
  });
  const clusters = model.clusters?.map((cluster) => ({ ...cluster, model: adjusted(cluster.model) }));
  return { ...adjusted(own), ...(clusters && { clusters }) };
}

function withFixedBoot({ provider: _, ...model }: Model, bootUs: Micros): Model {
  return { ...model, kubelet: { ...model.kubelet, bootUs: constant(bootUs) } };
}
