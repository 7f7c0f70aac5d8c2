/** Lists the failures that `--each-failure` tries: those of every node, rack, centre, site, cluster and link. */

import { present } from "../base/assert.ts";
import type { FailureKindName } from "../base/failures/failure-kinds.ts";
import { type StandardName, standardName } from "../base/failures/occurrence-names.ts";
import type { FailureTarget } from "../base/failures/targets.ts";
import { placeText, termFor } from "../base/topology-terms.ts";
import { sortTexts } from "../base/units/lists.ts";
import type { FailureModel } from "../cluster/model/failures.ts";
import type { Model } from "../cluster/model/model.ts";
import { clusterNames } from "../topology/topology.ts";
import {
  chooseMachines,
  type MachineChoice,
  type NodeOrRack,
  type NodesBeforeFailure,
  nodeKinds,
} from "./equivalent-machines.ts";
import { type MachineSelection, type RunBeforeFailure, selectMachines } from "./selected-machines.ts";

export type Rates = NonNullable<FailureModel["expected"]>;

export interface StandardFailure {
  /** Failures of nodes or racks that stand for several can have the same name. */
  readonly name: string;
  readonly kind: FailureKindName;
  readonly targets: readonly FailureTarget[];
  /** If the target depends on the placement: the one for each state. */
  readonly byState?: readonly FailureTarget[];
  readonly standsFor?: number;
  readonly sampleOf?: number;
  /** Set if another failure has the same effect, so that this one matters only if it has rates of its own. */
  readonly isRedundant?: boolean;
}

/** The longest list of workloads in the name of a failure. */
const WORKLOADS_NAMED_MAX = 2;
const MACHINES_NAMED_MAX = 3;

/**
 * Machines are merged only if `ratesOf` gives the same rates for their loss. Without `states`, they are left out. With
 * `placements`, which has one for each state, only a selection of them is listed.
 */
export function standardFailures(
  model: Model,
  states: readonly NodesBeforeFailure[],
  ratesOf: (target: FailureTarget) => readonly Rates[],
  losesClusters = model.clusters !== undefined,
  placements?: readonly RunBeforeFailure[],
): StandardFailure[] {
  const { sites, centres, racks } = model.topology;
  const [centreWord, siteWord] = [termFor("centre", model.terms), termFor("site", model.terms)];
  const ofCentres = (kind: FailureKindName, state: StandardName["state"]): StandardFailure[] =>
    centres.map(({ id, name }) => ({
      name: standardName({ subject: placeText(centreWord, name), state }),
      kind,
      targets: [{ kind: "centre", centre: id }],
      isRedundant: kind === "isolate" && centres.length === 1,
    }));
  const kinds = nodeKinds(model);
  const ofMachines = (machines: readonly NodeOrRack[]): StandardFailure[] => {
    const keyOf = (one: NodeOrRack): string =>
      JSON.stringify([
        sortTexts(one.nodes.map((node) => present(kinds[node], "every node has a kind"))),
        ratesOf(one.target),
      ]);
    if (states.length === 0) return [];
    if (placements !== undefined) {
      const groupOf = ({ target, nodes: [first = -1] }: NodeOrRack): string => {
        const node = model.topology.nodes[first];
        return JSON.stringify([node?.centre, target.kind === "node" && node?.pool, ratesOf(target)]);
      };
      const existing = machines.filter((one) => one.nodes.some((id) => states.some((state) => state[id])));
      return selectMachines(existing, placements, groupOf).map(selectedFailure);
    }
    return [...Map.groupBy(machines, keyOf).values()].flatMap((alike) =>
      chooseMachines(alike, states).map((choice) => machineFailure(choice, model)),
    );
  };
  // A runbook adds its nodes after the failure.
  const nodes = model.topology.nodes.filter(({ isAdded }) => !isAdded);
  const nodesByRack = Map.groupBy(nodes, ({ rack }) => rack);
  // The only rack of a centre is not redundant, because the control plane and the entry of users outlive it.
  const distinctRacks = racks.flatMap(({ id, name }): NodeOrRack[] => {
    const target = { kind: "rack", rack: id } as const;
    const inside = nodesByRack.get(id)?.map((node) => node.id) ?? [];
    return inside.length === 1 && ratesOf(target).length === 0 ? [] : [{ target, name, nodes: inside }];
  });
  return [
    ...(losesClusters ? clusterNames(model.topology) : []).map(
      (name, cluster): StandardFailure => ({
        name: lost(`cluster ${name}`),
        kind: "power",
        targets: [{ kind: "cluster", cluster }],
      }),
    ),
    ...sites.map(
      ({ id, name }): StandardFailure => ({
        name: lost(placeText(siteWord, name)),
        kind: "power",
        targets: [{ kind: "site", site: id }],
        isRedundant: centres.filter(({ site }) => site === id).length === 1,
      }),
    ),
    ...ofCentres("power", "lost"),
    ...ofCentres("isolate", "isolated"),
    ...centres.flatMap((from) =>
      centres.slice(from.id + 1).map(
        (to): StandardFailure => ({
          name: standardName({ subject: `link ${from.name}-${to.name}`, state: "down" }),
          kind: "linkDown",
          targets: [
            { kind: "link", from: from.id, to: to.id },
            { kind: "link", from: to.id, to: from.id },
          ],
        }),
      ),
    ),
    ...ofMachines(distinctRacks),
    ...ofMachines(nodes.map(({ id, name }) => ({ target: { kind: "node", node: id }, name, nodes: [id] }))),
  ];
}

function lost(subject: string, suffix = ""): string {
  return standardName({ subject, state: "lost", suffix });
}

function machineFailure(
  { machines, standsFor, workloads }: MachineChoice,
  { topology }: Model,
): StandardFailure {
  const { target, name, nodes } = present(machines[0], "there is at least one state");
  const failure = { kind: "power", targets: [target] } as const;
  if (standsFor === 1 && machines.every((one) => one.target === target))
    return { ...failure, name: lost(placeText(target.kind, name)) };
  const centre = topology.centres[topology.nodes[nodes[0] ?? -1]?.centre ?? -1];
  const what = `${centre?.name} ${target.kind}`;
  const held = workloads?.slice(0, WORKLOADS_NAMED_MAX).join("+");
  const subject = held === undefined ? `idle ${what}` : held === "" ? `other ${what}` : `${what} of ${held}`;
  return {
    ...failure,
    name: lost(subject, standsFor > 1 ? ` (${standsFor})` : ""),
    byState: machines.map((one) => one.target),
    ...(standsFor > 1 && { standsFor }),
  };
}

function selectedFailure({ machines, sampleOf }: MachineSelection): StandardFailure {
  const { target } = present(machines[0], "there is at least one state");
  const names = [...new Set(machines.map(({ name }) => name))];
  const named = names.length > MACHINES_NAMED_MAX ? [names[0], "another"] : names;
  return {
    name: lost(placeText(target.kind, named.join(" or ")), sampleOf > 1 ? ` (1 of ${sampleOf})` : ""),
    kind: "power",
    targets: [target],
    ...(names.length > 1 && { byState: machines.map((one) => one.target) }),
    ...(sampleOf > 1 && { sampleOf }),
  };
}
