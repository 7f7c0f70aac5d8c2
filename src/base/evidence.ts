/** What a scenario shows beyond its simulated model. Each simplification (src/simplifications) defines its own evidence. */

import type { SimplificationName } from "./simplification-names.ts";

/** It is plain data, because it crosses threads and shards store it. */
export interface Evidence {
  /**
   * Says what it is about, within its simplification. It is made of names in the input and never of a position in a list,
   * because a scenario that is derived from this one must give the same thing the same id.
   */
  readonly id: string;
}

/** A simplification without any evidence has no entry. */
export type EvidenceByName = { readonly [Name in SimplificationName]?: readonly Evidence[] };
