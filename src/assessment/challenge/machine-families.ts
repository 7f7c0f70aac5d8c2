/**
 * Forms the families of the failures that each take one machine, which here means a node or a rack.
 *
 * `--each-failure` fails only a few machines, which stand for all. A trial can therefore fail a machine that no own run has
 * failed, and is then reported under the failure of the most similar one. For example, the own runs lose two nodes of centre a
 * and one of centre b. A trial that loses another node of centre b counts under that third failure.
 */

import { greatest } from "d3-array";
import { assert, present } from "../../base/assert.ts";
import { placeText } from "../../base/topology-terms.ts";
import type { FailureModel } from "../../cluster/model/failures.ts";
import { failuresWith } from "../../cluster/model/failures.ts";
import type { Model } from "../../cluster/model/model.ts";
import { LABEL_HOSTNAME } from "../../kube/api/well-known.ts";
import { LABEL_RACK, type Topology } from "../../topology/topology.ts";
import { isPlain } from "./failed-places.ts";
import type { FailureFamily } from "./failure-families.ts";

const MACHINE_KINDS = ["rack", "node"] as const;

type FailedMachineKind = (typeof MACHINE_KINDS)[number];

/** Turns that take no single machine are left out. Failures share a family if they differ only in their machine. */
export function machineFamilies(
  turns: readonly FailureModel[],
  model: Model,
  areStandard: boolean,
): FailureFamily[] {
  // With `--failure`, a machine stands for no others.
  const standsForAll = ({ isAdded }: FailureModel): boolean =>
    areStandard || (isAdded === true && model.onlyFailure === undefined);
  const effectOf = ({ name: _name, targets: _targets, expected: _rates, ...effect }: FailureModel): string =>
    areStandard || effect.isAdded ? effect.kind : JSON.stringify(effect);
  return MACHINE_KINDS.flatMap((kind) => {
    const turnsOfKind = turns.filter((turn) => machineKindOf(turn, model) === kind);
    return Array.from(Map.groupBy(turnsOfKind, effectOf).values(), (failures) =>
      machineFamily(kind, failures, model.topology, failures.some(standsForAll)),
    );
  });
}

/** Returns undefined unless the turn is alone in its runs, and takes exactly one node or rack. */
export function machineKindOf(turn: FailureModel, model: Model): FailedMachineKind | undefined {
  if (turn.targets.length !== 1 || failuresWith(turn, model).length !== 1) return undefined;
  return MACHINE_KINDS.find((kind) => kind === turn.targets[0]?.kind);
}

function machineFamily(
  kind: FailedMachineKind,
  failures: readonly FailureModel[],
  topology: Topology,
  standForAll: boolean,
): FailureFamily {
  const machines = kind === "rack" ? topology.racks : topology.nodes;
  const failingIds = new Set(standForAll ? machines.keys() : failures.map(machineIdOf));
  const placeById = machines.map(({ name, id }) => (failingIds.has(id) ? placeText(kind, name) : undefined));
  const idByPlace = new Map(Array.from(failingIds, (id) => [placeById[id], id]));
  const placeByNode = new Map(
    topology.nodes.map(({ name, id, rack }) => [name, placeById[kind === "rack" ? rack : id]]),
  );
  // The same machine outweighs the same centre, and that outweighs the same node pool.
  const similarity = (a: number, b: number): number => {
    const isSameCentre = machines[a]?.centre === machines[b]?.centre;
    const isSamePool = kind === "node" && topology.nodes[a]?.pool === topology.nodes[b]?.pool;
    return 4 * Number(a === b) + 2 * Number(isSameCentre) + Number(isSamePool);
  };
  return {
    failures,
    topologyKey: kind === "rack" ? LABEL_RACK : LABEL_HOSTNAME,
    isInterchangeable: true,
    placeOf: (node) => placeByNode.get(node),
    cutOff: [],
    aimedAt(place) {
      const id = present(idByPlace.get(place), "a place is a machine");
      const { name } = present(machines[id], "the topology has the machine");
      const mostSimilar = greatest(failures, (failure) => similarity(machineIdOf(failure), id));
      const turn = present(mostSimilar, "a family has a failure");
      const target = kind === "rack" ? { kind, rack: id } : { kind, node: id };
      return { turn, targets: [target], scope: standForAll || isPlain(turn) ? { [kind]: name } : undefined };
    },
  };
}

function machineIdOf({ targets: [target] }: FailureModel): number {
  assert(target?.kind === "rack" || target?.kind === "node", "the failure takes a machine");
  return target.kind === "rack" ? target.rack : target.node;
}
