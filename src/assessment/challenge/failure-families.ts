/**
 * Groups a scenario's failures into families. One search (search.ts) covers one family.
 *
 * A placement decides which node is the worst to lose, and a search for each of a hundred nodes would repeat the same trials.
 * Similar failures of single nodes therefore share a family, and so do those of racks (machine-families.ts). Every other turn
 * has families of its own: one for each kind of place that its runs take, and one for each set of places that are down together.
 *
 * For example, a run loses centres a and c at the same time. One family has the places `centre a` and `centre c`, and finds the
 * workloads that are entirely in either. A second has the one place `centre a and centre c`, and finds those that are spread
 * over only these two.
 */

import type { FailureTarget } from "../../base/failures/targets.ts";
import { parseSubject } from "../../base/metrics/subject.ts";
import { listText } from "../../base/words.ts";
import { overlapping } from "../../cluster/horizon/failure-turns.ts";
import type { FailureModel } from "../../cluster/model/failures.ts";
import { failuresWith } from "../../cluster/model/failures.ts";
import type { Model } from "../../cluster/model/model.ts";
import type { PodLayout } from "../../placement/sampling/placer.ts";
import type { FailureInput } from "../../scenario/schema/failures.ts";
import { type FailedPlace, isPlain, placesOf, placesTakenBy } from "./failed-places.ts";
import { machineFamilies, machineKindOf } from "./machine-families.ts";
import type { Division } from "./places.ts";

/** A failure of the scenario, with the targets that a placement calls for. */
export interface AimedFailure {
  /** The trial is compared with the own runs of this turn, and reported under its name. */
  readonly turn: FailureModel;
  readonly targets: readonly FailureTarget[];
  /** Set if a witness can have this one failure instead of all that the file has. */
  readonly scope: FailureInput["scope"] | undefined;
}

export interface FailureFamily extends Division {
  /** The turns that it covers. */
  readonly failures: readonly FailureModel[];
  aimedAt(place: string): AimedFailure;
}

/** The name of several places that are down together lists at most this many. */
const NAMED_PLACES_MAX = 3;

/** `areStandard` is set for the failures of `--each-failure`, in which a few machines stand for all. */
export function failureFamilies(
  turns: readonly FailureModel[],
  model: Model,
  areStandard: boolean,
): FailureFamily[] {
  const otherTurns = turns.filter((turn) => machineKindOf(turn, model) === undefined);
  return [
    ...otherTurns.flatMap((turn) => familiesOfTurn(turn, model, areStandard)),
    ...machineFamilies(turns, model, areStandard),
  ];
}

/** Returns how a file names the target of a failure of `--each-failure`, if it is one place or one link. */
export function standardScope({ kind, targets }: FailureModel, model: Model): FailedPlace["scope"] {
  const [first] = targets;
  // A link has a target for each direction.
  const isOnePlace = targets.length === (kind === "linkDown" ? 2 : 1);
  return first && isOnePlace ? placesOf(first, model)[0]?.scope : undefined;
}

function familiesOfTurn(turn: FailureModel, model: Model, isStandard: boolean): FailureFamily[] {
  const failures = failuresWith(turn, model);
  const places = placesTakenBy(failures, model);
  const isLink = turn.kind === "linkDown" && places.length === 2;
  const hasOneTarget = failures.length === 1 && turn.targets.length === (isLink ? 2 : 1);
  const scope = hasOneTarget && (isStandard || isPlain(turn)) ? places[0]?.scope : undefined;
  const keepingPower = failures.filter(({ kind }) => kind !== "power");
  const cutOff = placesTakenBy(keepingPower, model).map(({ name }) => name);
  const [target] = turn.targets;
  const followedSubject = hasOneTarget && target?.kind === "nodeOf" ? target.workload : undefined;

  const familyOf = (topologyKey: string, placesOfFamily: readonly FailedPlace[]): FailureFamily => {
    const placeByNode = new Map(
      placesOfFamily.flatMap(({ name, nodes }) => nodes.map((id) => [model.topology.nodes[id]?.name, name])),
    );
    return {
      failures: [turn],
      topologyKey,
      isInterchangeable: followedSubject !== undefined,
      ...(followedSubject !== undefined && {
        nodeIn: (layout: PodLayout) => nodeOfOldestPod(followedSubject, layout),
      }),
      placeOf: (node) => placeByNode.get(node),
      cutOff: cutOff.filter((place) => placesOfFamily.some(({ name }) => name === place)),
      aimedAt: () => ({ turn, targets: turn.targets, scope }),
    };
  };
  const placesByKind = Map.groupBy(places, ({ topologyKey }) => topologyKey);
  const jointPlaces = hasOneTarget ? [] : placesDownTogether(failures, model);
  return [
    ...Array.from(placesByKind, ([topologyKey, placesOfKind]) => familyOf(topologyKey, placesOfKind)),
    ...jointPlaces.map((place) => familyOf(place.topologyKey, [place])),
  ];
}

/** Joins each distinct set of places that are down at the same time into one place, which has the label of the second. */
function placesDownTogether(failures: readonly FailureModel[], model: Model): FailedPlace[] {
  const sets = overlapping(failures).map((inEffect) => placesTakenBy(inEffect, model));
  const setsByNames = Map.groupBy(sets, (places) => places.map(({ name }) => name).join());
  return [...setsByNames.values()].flatMap(([places = []]) => {
    const [, second] = places;
    if (second === undefined) return [];
    const names = places.map(({ name }) => name);
    const nodes = places.flatMap((place) => place.nodes);
    return { name: listText(names, NAMED_PLACES_MAX), nodes, topologyKey: second.topologyKey };
  });
}

/** `subject` is a workload or a pod. A layout has the pods of each workload in the order of their creation. */
function nodeOfOldestPod(subject: string, layout: PodLayout): string | undefined {
  const { kind, namespace, name } = parseSubject(subject);
  return layout.find(({ workload, pod }) =>
    kind === "pod" ? pod === name && parseSubject(workload).namespace === namespace : workload === subject,
  )?.node;
}
