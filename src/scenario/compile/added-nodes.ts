/** Adds the nodes of the runbook step `addNodes` to the topology. They are absent until the step delivers them. */
import type { Problems } from "../../kube/read/problems.js";
import { type Topology, withJoining } from "../../topology/topology.js";
import type { ActorInput, StepInput } from "../schema/actors.js";
import { type Place, placeBelow } from "../shape.js";
import { joiningSpec } from "./topology.js";

export interface AddedNodes {
  readonly topology: Topology;
  /** The ids of each step's nodes. A step with an error has none. */
  readonly byStep: ReadonlyMap<StepInput, readonly number[]>;
}

export function withAddedNodes(
  declared: Topology,
  actors: readonly ActorInput[],
  place: Place,
  problems: Problems,
): AddedNodes {
  let topology = declared;
  const byStep = new Map<StepInput, readonly number[]>();
  for (const [index, actor] of actors.entries()) {
    for (const [nth, step] of actor.do.entries()) {
      if (step.addNodes === undefined) continue;
      const { name = byStep.size === 0 ? "added" : `added${byStep.size + 1}` } = step.addNodes;
      const at = placeBelow(place, "actors", index, "do", nth, "addNodes");
      const spec = joiningSpec({ ...step.addNodes, name }, Number.POSITIVE_INFINITY, topology, at, problems);
      if (spec === undefined) continue;
      const before = topology.nodes.length;
      const added = withJoining(topology, [spec])
        .nodes.slice(before)
        .map((node) => ({ ...node, isAdded: true as const }));
      topology = { ...topology, nodes: [...topology.nodes, ...added] };
      byStep.set(
        step,
        added.map(({ id }) => id),
      );
    }
  }
  return { topology, byStep };
}
