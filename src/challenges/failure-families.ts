/**
 * Groups the failures that one search covers. A centre, site or link has its own. All nodes share one, and so do all
 * racks, because a placement decides which of them is the worst to lose.
 */

import { present } from "../base/assert.js";
import type { FailureTarget } from "../base/failures/targets.js";
import { placeText, termFor } from "../base/topology-terms.js";
import type { Micros } from "../base/units/time.js";
import { nodesOf } from "../cluster/failures/failure-targets.js";
import type { FailureModel } from "../cluster/model/failures.js";
import type { Model } from "../cluster/model/model.js";
import { LABEL_HOSTNAME, LABEL_REGION, LABEL_ZONE } from "../kube/api/well-known.js";
import type { FailureInput } from "../scenario/schema/failures.js";
import { LABEL_RACK } from "../topology/topology.js";
import type { Division } from "./exposures.js";

/** A failure of the scenario, with the target that a placement calls for. */
export interface AimedFailure {
  readonly own: FailureModel;
  readonly targets: readonly FailureTarget[];
  readonly scope: FailureInput["scope"];
}

export interface FailureFamily extends Division {
  aimedAt(place: string): AimedFailure;
}

/** Returns undefined unless the failure happens once, in runs of its own. */
export function separateTimeUs(
  { occurrence, separateRuns }: FailureModel,
  { failures }: Model,
): Micros | undefined {
  const isAlone = separateRuns || failures.length === 1;
  return isAlone && occurrence.kind === "at" && occurrence.timesUs.length === 1
    ? occurrence.timesUs[0]
    : undefined;
}

/** Each failure of the model must have runs of its own. */
export function failureFamilies(model: Model): FailureFamily[] {
  const failures = model.failures.filter(({ kind, targets }) =>
    kind === "linkDown" ? targets.length === 2 : ["power", "isolate"].includes(kind) && targets.length === 1,
  );
  return [
    ...failures.flatMap((failure) => ofPlace(failure, model) ?? []),
    ...(["rack", "node"] as const).flatMap((kind) => {
      const own = failures.filter((one) => one.kind === "power" && one.targets[0]?.kind === kind);
      return own.length === 0 ? [] : ofMachines(kind, own, model);
    }),
  ];
}

function ofPlace(own: FailureModel, { topology, terms }: Model): FailureFamily | undefined {
  const { kind, targets } = own;
  const [target] = targets;
  const centreName = (id: number): string => topology.centres[id]?.name ?? "";
  const centre = (id: number) =>
    [placeText(termFor("centre", terms), centreName(id)), { kind: "centre", centre: id }] as const;
  const family = (
    scope: FailureInput["scope"],
    topologyKey: string,
    ...sides: (readonly [string, FailureTarget])[]
  ): FailureFamily => {
    const places = new Map(
      sides.flatMap(([place, side]) =>
        nodesOf(topology, side).map((id) => [topology.nodes[id]?.name, place]),
      ),
    );
    return {
      topologyKey,
      isInterchangeable: false,
      placeOf: (node) => places.get(node),
      cutOff: kind === "power" ? [] : sides.map(([place]) => place),
      aimedAt: () => ({ own, targets, scope }),
    };
  };
  switch (target?.kind) {
    case "centre":
      return family({ centre: centreName(target.centre) }, LABEL_ZONE, centre(target.centre));
    case "site": {
      const site = topology.sites[target.site]?.name ?? "";
      return family({ site }, LABEL_REGION, [placeText(termFor("site", terms), site), target]);
    }
    case "link":
      return family(
        { between: [centreName(target.from), centreName(target.to)] },
        LABEL_ZONE,
        centre(target.from),
        centre(target.to),
      );
    default:
      // A lost cluster takes all its pods, wherever they run.
      return undefined;
  }
}

function ofMachines(
  kind: "rack" | "node",
  failures: readonly FailureModel[],
  { topology }: Model,
): FailureFamily {
  const machines = kind === "rack" ? topology.racks : topology.nodes;
  const ids = new Map(machines.map(({ name, id }) => [placeText(kind, name), id]));
  const names = [...ids.keys()];
  const places = new Map(
    topology.nodes.map(({ name, id, rack }) => [name, names[kind === "rack" ? rack : id]]),
  );
  /** The run counts in the row of the most similar machine. */
  const similarity = ({ targets: [target] }: FailureModel, id: number): number => {
    const other = target?.kind === "rack" ? target.rack : target?.kind === "node" ? target.node : -1;
    const samePool = kind === "node" && topology.nodes[other]?.pool === topology.nodes[id]?.pool;
    return (
      4 * Number(other === id) +
      2 * Number(machines[other]?.centre === machines[id]?.centre) +
      Number(samePool)
    );
  };
  return {
    topologyKey: kind === "rack" ? LABEL_RACK : LABEL_HOSTNAME,
    isInterchangeable: true,
    placeOf: (node) => places.get(node),
    cutOff: [],
    aimedAt(place) {
      const { id, name } = present(machines[ids.get(place) ?? -1], "a place is a machine");
      const own = failures.reduce((best, one) => (similarity(one, id) > similarity(best, id) ? one : best));
      return kind === "rack"
        ? { own, targets: [{ kind, rack: id }], scope: { rack: name } }
        : { own, targets: [{ kind, node: id }], scope: { node: name } };
    },
  };
}
