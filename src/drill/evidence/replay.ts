/** Chooses what to simulate for an incident that a cluster's events show. */
import type { FailureTarget } from "../../base/failures/targets.ts";
import { type Micros, SECOND } from "../../base/units/time.ts";
import { countText } from "../../base/words.ts";
import type { ActorModel, ActorStep } from "../../cluster/model/manual-actions.ts";
import type { Model } from "../../cluster/model/model.ts";
import { mean } from "../../engine/variates.ts";
import {
  chooseExercise,
  constant,
  type Exercise,
  exerciseOf,
  ownExercises,
  placeExercises,
  repairedAfter,
} from "../../outages/exercises.ts";
import { type AffectedNode, exactUs } from "../pod-histories.ts";
import type { Incident } from "./incident.ts";
import { reportingGaps } from "./known-cluster.ts";

export const NO_NODE_NOTE =
  "The files show no lost or drained node. Events expire after one hour by default.";

/** Returns the scenario's failure or drain of exactly the incident's nodes, or else makes one. */
export function exerciseFor(model: Model, { nodes }: Incident): Exercise {
  const ids = new Map(model.topology.nodes.map(({ name, id }) => [name, id]));
  const known = nodes.filter(({ name }) => ids.has(name));
  const [first] = known;
  if (first === undefined)
    return chooseExercise(model, undefined, "--failure", nodes.length === 0 ? [NO_NODE_NOTE] : []);
  const { isDrained } = first;
  const matching = [...ownExercises(model), ...placeExercises(model)].find(
    (one) => one.isDrain === isDrained && hasNodes(one, known),
  );
  if (matching !== undefined) return matching;
  const targetOf = ({ name }: AffectedNode): FailureTarget => ({ kind: "node", node: ids.get(name) ?? -1 });
  const subject = known.length === 1 ? `node ${first.name}` : countText(known.length, "node");
  const exercise = exerciseOf(model, {
    name: `${subject} ${isDrained ? "drained" : "lost"}`,
    kind: isDrained ? "drain" : "power",
    targets: known.map(targetOf),
  });
  // A failure drains all of its nodes at once.
  if (!isDrained || known.length === 1 || model.clusters) return { ...exercise, timedActors: [] };
  const { failure: _, ...drain } = exercise;
  return {
    ...drain,
    timedActors: drainActors(known, targetOf, exercise.atUs, reportingGaps(model).cordonUs),
  };
}

export function hasNodes({ nodes }: Exercise, observed: readonly AffectedNode[]): boolean {
  return nodes.length === observed.length && observed.every(({ name }) => nodes.includes(name));
}

/** One `kubectl drain` cordons all of its nodes, and then empties one after the other. */
function drainActors(
  nodes: readonly AffectedNode[],
  targetOf: (node: AffectedNode) => FailureTarget,
  beginUs: Micros,
  gapUs: Micros,
): ActorModel[] {
  const actor = (name: string, atUs: Micros, steps: readonly ActorStep[]): ActorModel => ({
    name,
    trigger: { kind: "at", timesUs: [beginUs + atUs] },
    afterUs: constant(0),
    steps,
  });
  const cordonsUs = [0, ...nodes.map(({ out }) => exactUs(out) ?? 0)];
  const commands = Map.groupBy(
    nodes,
    ({ out }) => cordonsUs.find((us) => Math.abs((exactUs(out) ?? 0) - us) <= gapUs) ?? 0,
  );
  return [
    ...Array.from(commands, ([atUs, own], index) =>
      actor(`kubectl drain ${index + 1}`, atUs, [
        { kind: "cordon", nodes: own.map(targetOf) },
        ...own.map((node): ActorStep => ({ kind: "drain", nodes: [targetOf(node)] })),
      ]),
    ),
    ...nodes.flatMap((node) =>
      node.back
        ? actor(`kubectl uncordon ${node.name}`, node.back.atUs, [
            { kind: "uncordon", nodes: [targetOf(node)] },
          ])
        : [],
    ),
  ];
}

/** Returns that are this close differ by less than the tolerance of any stage. */
const SAME_RETURN_US = 3 * SECOND;

/** How long the nodes stayed away is a circumstance of the incident, which the model does not predict. */
export function withObservedEnd(
  exercise: Exercise,
  { nodes, hasRemovedNodes }: Incident,
  { topology, kubelet }: Model,
  poweredUs?: Micros,
): Exercise {
  if (nodes.length === 0 || hasRemovedNodes || exercise.later) return exercise;
  const [backUs] = nodes.flatMap(({ back }) => back?.atUs ?? []).sort((a, b) => a - b);
  // Events show the end of the boot. The power came earlier, and with it a centre's network and control plane.
  // Unless a sheet says when, the boot takes the scenario's time, but begins after the loss was detected.
  const fromUs =
    poweredUs ?? Math.max(exactUs(nodes[0]?.out) ?? SECOND, (backUs ?? 0) - Math.round(mean(kubelet.bootUs)));
  const fixedBootUs = exercise.failure?.kind === "power" ? Math.max(0, (backUs ?? 0) - fromUs) : 0;
  const backAt = (atUs?: Micros): Exercise =>
    repairedAfter(exercise, atUs && Math.max(0, atUs - fixedBootUs));
  const lateNodes = nodes.flatMap(({ name, back, isDrained }) => {
    const isLate = !isDrained && (back?.atUs ?? Infinity) > (backUs ?? Infinity) + SAME_RETURN_US;
    const { failure } = backAt(back?.atUs);
    if (!isLate || failure === undefined || !exercise.nodes.includes(name)) return [];
    const node = topology.nodes.findIndex((one) => one.name === name);
    return { ...failure, name: `${failure.name}/${name}`, targets: [{ kind: "node", node } as const] };
  });
  return { ...backAt(backUs), lateNodes, fixedBootUs };
}
