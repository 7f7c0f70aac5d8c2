/**
 * Indexes persistent volumes by their node affinity, so that the volumes accessible from a node can be found
 * without testing all of them. A volume's "pins" are node labels taken from its node affinity. A node can
 * access the volume only if it has at least one of them.
 */
import type { NodeSelectorTerm } from "../../kube/api/affinity.ts";
import { LABEL_HOSTNAME } from "../../topology/topology.ts";

/** A node label. */
export interface Pin {
  readonly key: string;
  readonly value: string;
}

/**
 * Returns a list of node labels such that a node can match the terms only if it has at least one of them.
 * Returns undefined if some term has no `In` expression.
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
 * The node labels that appear in the node affinity of the unclaimed volumes of one storage class. Keys are
 * never removed, because a key that is no longer needed only costs a lookup and changes no result.
 */
export class StorageClassPins {
  /** The label keys that `pinsOf` returned for these volumes. */
  readonly pinKeys: string[] = [];
  /**
   * The label keys in the node affinity of these volumes, or undefined if a term matches on the node's name.
   */
  labelsAsked: readonly string[] | undefined = [];
  /**
   * A log with one entry for each unclaimed volume that was added, changed or removed. The entry holds the
   * node labels that the volume is tied to (see `pinsOf`), or undefined if it is not tied to any.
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
