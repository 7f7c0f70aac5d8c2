/** Compiles `workload.placement`, which names the nodes on which the first pods of a workload start. */
import type { Model } from "../../cluster/model/model.ts";
import { podSpecOf, subjectOf } from "../../kube/rules/workload-kinds.ts";
import type { Topology } from "../../topology/topology.ts";
import { fullReference } from "../scalars.ts";
import type { WorkloadInput } from "../schema/workload.ts";
import { addProblem, addUnknown, placeBelow } from "../shape.ts";
import type { ObjectContext, ScenarioObjects } from "./objects.ts";

export function compilePlacement(
  input: NonNullable<WorkloadInput["placement"]>,
  { objects, complete }: ScenarioObjects,
  topology: Topology,
  { place, problems }: ObjectContext,
): Pick<Model, "placement"> {
  if (input.length === 0) return {};
  const workloads = new Set(objects.filter((object) => podSpecOf(object) !== undefined).map(subjectOf));
  const nodeIds = new Map(topology.nodes.map(({ name, id }) => [name, id]));
  const placement = new Map<string, number[]>();
  for (const [index, { of, nodes, exact, primaryOn, synchronousOn, updated }] of input.entries()) {
    const at = placeBelow(place, "workload", "placement", index);
    if (nodes === undefined && (exact || !(primaryOn || synchronousOn || updated)))
      addProblem(at, [], { message: "expected nodes, a list with the node of each pod" }, problems);
    // See exact-placement.ts.
    if (nodes === undefined || exact) continue;
    const workload = fullReference(of);
    if (!workloads.has(workload) && complete)
      addUnknown(
        at,
        ["of"],
        { what: "a workload in the manifests", value: of, known: [...workloads] },
        problems,
      );
    if (placement.has(workload))
      addProblem(at, ["of"], { message: "expected only one entry for each workload", value: of }, problems);
    for (const [nth, value] of nodes.entries()) {
      if (!nodeIds.has(value))
        addUnknown(at, ["nodes", nth], { what: "a node", value, known: [...nodeIds.keys()] }, problems);
    }
    placement.set(
      workload,
      nodes.flatMap((name) => nodeIds.get(name) ?? []),
    );
  }
  return placement.size === 0 ? {} : { placement };
}
