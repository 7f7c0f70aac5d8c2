/** Adds the nodes of the runbook step `addNodes` to the topology. They are absent until the step delivers them. */
import { Problems } from "../../kube/read/problems.ts";
import { type Topology, type TopologyNode, withJoining } from "../../topology/topology.ts";
import type { StepInput } from "../schema/actors.ts";
import type { ScenarioSpec } from "../schema/scenario.ts";
import type { TopologyInput } from "../schema/topology.ts";
import { type Place, placeBelow } from "../shape.ts";
import { compileTopology, joiningSpec } from "./topology.ts";

export interface AddedNodes {
  readonly topology: Topology;
  /** The ids of each step's nodes. A step with an error has none. */
  readonly byStep: ReadonlyMap<StepInput, readonly number[]>;
}

export function withAddedNodes(
  declared: Topology,
  { actors = [], topology: input = {} }: ScenarioSpec,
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
      const template = nodeOfPool(step.addNodes.like, input, place);
      const known = template ? { ...topology, nodes: [...topology.nodes, template] } : topology;
      const spec = joiningSpec({ ...step.addNodes, name }, Number.POSITIVE_INFINITY, known, at, problems);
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

/** If `name` is a `centre/pool`, returns a node of that pool under this name. The pool itself may have none. */
function nodeOfPool(name: string, input: TopologyInput, place: Place): TopologyNode | undefined {
  if (!name.includes("/")) return undefined;
  const topology = compileTopology(
    { ...input, joining: [] },
    [],
    [{ pool: name, count: 1 }],
    place,
    new Problems(),
  );
  const node = topology?.nodes.find(
    ({ centre, pool }) => `${topology.centres[centre]?.name}/${pool}` === name,
  );
  return node && { ...node, name };
}
