/**
 * Groups the failures that one search covers. Similar failures of single nodes share one, and so do those of racks, because
 * a placement decides which of them is the worst to lose. Every other kind of run has its own.
 */

import { present } from "../../base/assert.js";
import type { FailureTarget } from "../../base/failures/targets.js";
import { parseSubject } from "../../base/metrics/subject.js";
import { placeText, termFor } from "../../base/topology-terms.js";
import { groupedBy } from "../../base/units/lists.js";
import { listText } from "../../base/words.js";
import { nodesOf } from "../../cluster/failures/failure-targets.js";
import type { FailureModel } from "../../cluster/model/failures.js";
import type { Model } from "../../cluster/model/model.js";
import { LABEL_HOSTNAME, LABEL_REGION, LABEL_ZONE } from "../../kube/api/well-known.js";
import type { PodLayout } from "../../placement/sampling/placer.js";
import type { FailureInput } from "../../scenario/schema/failures.js";
import { LABEL_RACK } from "../../topology/topology.js";
import type { Division } from "./exposures.js";
import { failuresWith, overlapping } from "./failure-runs.js";

/** A failure of the scenario, with the target that a placement calls for. */
export interface AimedFailure {
  readonly own: FailureModel;
  readonly targets: readonly FailureTarget[];
  /** Set if a witness can have this one failure instead of all that the file has. */
  readonly scope: FailureInput["scope"] | undefined;
}

export interface FailureFamily extends Division {
  /** The failures of the scenario that it can aim. */
  readonly failures: readonly FailureModel[];
  aimedAt(place: string): AimedFailure;
}

interface FailedPlace {
  readonly name: string;
  readonly nodes: readonly number[];
  readonly topologyKey: string;
  readonly scope?: FailureInput["scope"];
}

/** `areStandard` is set for the failures of `--each-failure`, in which a few machines stand for all. */
export function failureFamilies(
  turns: readonly FailureModel[],
  model: Model,
  areStandard: boolean,
): FailureFamily[] {
  const isAlone = (own: FailureModel): boolean => failuresWith(own, model).length === 1;
  const machineOf = (own: FailureModel) =>
    MACHINES.find((kind) => isAlone(own) && own.targets.length === 1 && own.targets[0]?.kind === kind);
  const effectOf = ({ name, targets, expected, ...effect }: FailureModel): string =>
    areStandard ? effect.kind : JSON.stringify(effect);
  return [
    ...turns.flatMap((own) => (machineOf(own) ? [] : ofRun(own, model, areStandard))),
    ...MACHINES.flatMap((kind) => {
      const alike = groupedBy(
        turns.filter((own) => machineOf(own) === kind),
        effectOf,
      );
      return Array.from(alike.values(), (own) => ofMachines(kind, own, model, areStandard));
    }),
  ];
}

const MACHINES = ["rack", "node"] as const;

/** Whether its kind, its scope, one time and a duration describe the failure. */
function isPlain({ kind, occurrence, repairUs, targets }: FailureModel): boolean {
  return (
    ["power", "isolate", "linkDown"].includes(kind) &&
    occurrence.kind === "at" &&
    occurrence.timesUs.length === 1 &&
    (repairUs?.kind ?? "constant") === "constant" &&
    !targets.some((one) => one.kind === "link" && one.losesCarrier)
  );
}

/** Places that are down at the same time also count as one. */
function ofRun(own: FailureModel, model: Model, isStandard: boolean): FailureFamily[] {
  const failures = failuresWith(own, model);
  const placesIn = (some: readonly FailureModel[]): FailedPlace[] => {
    const all = some.flatMap(({ targets }) => targets).flatMap((target) => placesOf(target, model));
    return [...groupedBy(all, ({ name }) => name).values()].flatMap((same) => same.slice(0, 1));
  };
  const places = placesIn(failures);
  const isLink = own.kind === "linkDown" && places.length === 2;
  const isSingle = failures.length === 1 && own.targets.length === (isLink ? 2 : 1);
  const scope = isSingle && (isStandard || isPlain(own)) ? places[0]?.scope : undefined;
  const cutOff = placesIn(failures.filter(({ kind }) => kind !== "power")).map(({ name }) => name);
  const [target] = own.targets;
  const workload = isSingle && target?.kind === "nodeOf" ? target.workload : undefined;
  const family = (
    topologyKey: string,
    sides: readonly Pick<FailedPlace, "name" | "nodes">[],
  ): FailureFamily => {
    const names = new Map(
      sides.flatMap(({ name, nodes }) => nodes.map((id) => [model.topology.nodes[id]?.name, name])),
    );
    return {
      failures: [own],
      topologyKey,
      isInterchangeable: workload !== undefined,
      ...(workload !== undefined && { nodeIn: (layout: PodLayout) => nodeOfOldest(workload, layout) }),
      placeOf: (node) => names.get(node),
      cutOff: cutOff.filter((place) => sides.some(({ name }) => name === place)),
      aimedAt: () => ({ own, targets: own.targets, scope }),
    };
  };
  const sets = (isSingle ? [] : overlapping(failures)).map(placesIn);
  const together = [...groupedBy(sets, (set) => set.map(({ name }) => name).join()).values()].flatMap(
    ([set = []]) => {
      const place = {
        name: listText(
          set.map(({ name }) => name),
          3,
        ),
        nodes: set.flatMap(({ nodes }) => nodes),
      };
      return set[1] === undefined ? [] : family(set[1].topologyKey, [place]);
    },
  );
  return [
    ...Array.from(
      groupedBy(places, ({ topologyKey }) => topologyKey),
      ([key, sides]) => family(key, sides),
    ),
    ...together,
  ];
}

/** `subject` is a workload or a pod. A layout has the pods of each workload in the order of their creation. */
function nodeOfOldest(subject: string, layout: PodLayout): string | undefined {
  const { kind, namespace, name } = parseSubject(subject);
  return layout.find(({ workload, pod }) =>
    kind === "pod" ? pod === name && parseSubject(workload).namespace === namespace : workload === subject,
  )?.node;
}

/** Returns how a file names the target of a failure of `--each-failure`, if it is one place or one link. */
export function standardScope({ kind, targets }: FailureModel, model: Model): FailedPlace["scope"] {
  const [first] = targets;
  return first && targets.length === (kind === "linkDown" ? 2 : 1)
    ? placesOf(first, model)[0]?.scope
    : undefined;
}

/** A link has two places. A cluster has none, because it takes all its pods wherever they run. */
function placesOf(target: FailureTarget, model: Model): FailedPlace[] {
  const { topology, terms } = model;
  const place = (
    kind: string,
    topologyKey: string,
    { name = "" }: { readonly name?: string } = {},
  ): FailedPlace[] => [
    {
      name: placeText(termFor(kind, terms), name),
      nodes: nodesOf(topology, target),
      topologyKey,
      scope: { [kind]: name },
    },
  ];
  switch (target.kind) {
    case "node":
      return place("node", LABEL_HOSTNAME, topology.nodes[target.node]);
    case "rack":
      return place("rack", LABEL_RACK, topology.racks[target.rack]);
    case "centre":
      return place("centre", LABEL_ZONE, topology.centres[target.centre]);
    case "site":
      return place("site", LABEL_REGION, topology.sites[target.site]);
    case "link": {
      const [from = "", to = ""] = [target.from, target.to].map((id) => topology.centres[id]?.name);
      return [target.from, target.to]
        .flatMap((centre) => placesOf({ kind: "centre", centre }, model))
        .map((side) => ({ ...side, scope: { between: [from, to] } }));
    }
    case "nodeOf":
      return topology.nodes.map(({ name, id }) => ({
        name: placeText("node", name),
        nodes: [id],
        topologyKey: LABEL_HOSTNAME,
      }));
    default:
      return [];
  }
}

function ofMachines(
  kind: "rack" | "node",
  failures: readonly FailureModel[],
  { topology }: Model,
  standForAll: boolean,
): FailureFamily {
  const machines = kind === "rack" ? topology.racks : topology.nodes;
  const idOf = ({ targets: [target] }: FailureModel): number =>
    target?.kind === "rack" ? target.rack : target?.kind === "node" ? target.node : -1;
  const failing = new Set(standForAll ? machines.keys() : failures.map(idOf));
  const names = machines.map(({ name, id }) => (failing.has(id) ? placeText(kind, name) : undefined));
  const ids = new Map(Array.from(failing, (id) => [names[id], id]));
  const places = new Map(
    topology.nodes.map(({ name, id, rack }) => [name, names[kind === "rack" ? rack : id]]),
  );
  /** The run counts in the row of the most similar machine. */
  const similarity = (failure: FailureModel, id: number): number => {
    const other = idOf(failure);
    const samePool = kind === "node" && topology.nodes[other]?.pool === topology.nodes[id]?.pool;
    return (
      4 * Number(other === id) +
      2 * Number(machines[other]?.centre === machines[id]?.centre) +
      Number(samePool)
    );
  };
  return {
    failures,
    topologyKey: kind === "rack" ? LABEL_RACK : LABEL_HOSTNAME,
    isInterchangeable: true,
    placeOf: (node) => places.get(node),
    cutOff: [],
    aimedAt(place) {
      const { id, name } = present(machines[ids.get(place) ?? -1], "a place is a machine");
      const own = failures.reduce((best, one) => (similarity(one, id) > similarity(best, id) ? one : best));
      const target = kind === "rack" ? { kind, rack: id } : { kind, node: id };
      return { own, targets: [target], scope: standForAll || isPlain(own) ? { [kind]: name } : undefined };
    },
  };
}
