/** What a persistent volume's node affinity says of the nodes that it reaches, without a look at any. */
import type { NodeSelectorTerm } from "../../kube/api/objects.js";
import { LABEL_HOSTNAME } from "../../topology/topology.js";

/** A label that a node may have. */
export interface Pin {
  readonly key: string;
  readonly value: string;
}

/** Labels of which each node that the terms match has one; undefined where a term asks for no certain value. */
export function pinsOf(terms: readonly NodeSelectorTerm[]): readonly Pin[] | undefined {
  const pins: Pin[] = [];
  for (const { matchExpressions } of terms) {
    const asked = matchExpressions.filter(({ operator }) => operator === "In");
    // Any of them is right; fewest nodes share a host's name.
    const narrowest = asked.find(({ key }) => key === LABEL_HOSTNAME) ?? asked[0];
    if (narrowest === undefined) return undefined;
    for (const value of narrowest.values) pins.push({ key: narrowest.key, value });
  }
  return pins;
}

/** What the volumes of a class look at, of all that ever were unclaimed: a key too many costs a look, and changes no answer. */
export class PlacesOfClass {
  /** Of their pins. */
  readonly pinKeys: string[] = [];
  /** Of all their terms; undefined: one looks at a node's name. */
  labelsAsked: readonly string[] | undefined = [];
  /** The pins of each volume that has joined them, changed or left; undefined: it had none. */
  readonly changes: (readonly Pin[] | undefined)[] = [];

  /** Of an unclaimed volume that comes or goes. */
  note(pins: readonly Pin[] | undefined, labelsAsked: readonly string[] | undefined): void {
    this.changes.push(pins);
    for (const { key } of pins ?? []) if (!this.pinKeys.includes(key)) this.pinKeys.push(key);
    if (this.labelsAsked === undefined) return;
    this.labelsAsked = labelsAsked && [...new Set([...this.labelsAsked, ...labelsAsked])];
  }
}
