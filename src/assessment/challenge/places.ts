/** A place is a set of nodes that a failure takes together, such as `centre a`, `rack a-1` or `node a-w-0`. */

import type { PodLayout } from "../../placement/sampling/placer.ts";
import type { DomainLoss } from "../../placement/sampling/shortages.ts";

/** Divides the nodes into the places that a family of failures can take. */
export interface Division {
  /** Returns undefined for a node that the failures do not affect. */
  placeOf(node: string): string | undefined;
  /** Set if the failure takes only the node of one pod. It returns that node. */
  readonly nodeIn?: (layout: PodLayout) => string | undefined;
  /** Set if a result for one of its places holds for all. */
  readonly isInterchangeable: boolean;
  /** The places that stay up, but are cut off from others. */
  readonly cutOff: readonly string[];
  /** The node label whose values tell the places apart. */
  readonly topologyKey: string;
}

/** If the failure follows a pod, this leaves only the node that it takes in the layout. */
export function divisionIn(layout: PodLayout, division: Division): Division {
  if (division.nodeIn === undefined) return division;
  const failedNode = division.nodeIn(layout);
  const failedPlace = failedNode === undefined ? undefined : division.placeOf(failedNode);
  return {
    ...division,
    cutOff: division.cutOff.filter((place) => place === failedPlace),
    placeOf: (node) => (node === failedNode ? failedPlace : undefined),
  };
}

/** Whether several places are cut off, as the two sides of a failed link are. Their pods are then not counted as lost capacity. */
export function isPartition({ cutOff }: Division): boolean {
  return cutOff.length > 1;
}

/** Returns the place whose failure is this loss, if the division has one. */
export function placeOfLoss({ topologyKey, node }: DomainLoss, division: Division): string | undefined {
  return topologyKey === division.topologyKey && !isPartition(division) ? division.placeOf(node) : undefined;
}
