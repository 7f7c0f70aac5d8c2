/**
 * Indexes persistent volumes by their node affinity, so that the volumes accessible from a node can be found
 * without testing all of them. A volume's pins are labels of which every node that can access it has at least
 * one.
 */
import type { NodeSelectorTerm } from "../../kube/api/objects.js";
import { LABEL_HOSTNAME } from "../../topology/topology.js";

/** A node label. */
export interface Pin {
  readonly key: string;
  readonly value: string;
}

/**
 * Returns labels of which every node that matches the terms has at least one. Returns undefined if some term
 * has no `In` expression.
 */
export function pinsOf(terms: readonly NodeSelectorTerm[]): readonly Pin[] | undefined {
  const pins: Pin[] = [];
  for (const { matchExpressions } of terms) {
    const inExpressions = matchExpressions.filter(({ operator }) => operator === "In");
    // Any `In` expression would be correct. The hostname is the most selective.
    const narrowest = inExpressions.find(({ key }) => key === LABEL_HOSTNAME) ?? inExpressions[0];
    if (narrowest === undefined) return undefined;
    for (const value of narrowest.values) pins.push({ key: narrowest.key, value });
  }
  return pins;
}

/**
 * What the unclaimed volumes of one storage class read from nodes. It covers every volume that was ever
 * unclaimed, because a surplus key only costs a lookup and changes no result.
 */
export class StorageClassPins {
  /** The label keys of their pins. */
  readonly pinKeys: string[] = [];
  /** The label keys of all their terms, or undefined if a term matches on the node's name. */
  labelsAsked: readonly string[] | undefined = [];
  /**
   * The pins of each volume that was added, changed or removed. An entry is undefined if the volume had no
   * pins.
   */
  readonly changes: (readonly Pin[] | undefined)[] = [];

  /** Records that an unclaimed volume was added or removed. */
  record(pins: readonly Pin[] | undefined, labelsAsked: readonly string[] | undefined): void {
    this.changes.push(pins);
    for (const { key } of pins ?? []) if (!this.pinKeys.includes(key)) this.pinKeys.push(key);
    if (this.labelsAsked === undefined) return;
    this.labelsAsked = labelsAsked && [...new Set([...this.labelsAsked, ...labelsAsked])];
  }
}
