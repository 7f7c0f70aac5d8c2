/** How the fixes change the Raft timers of Consul, which Vault shares. */

import type { ProductEdits, StoreEdits } from "../../remedies/fixes/product-edits.ts";
import { shorterDetection } from "../../remedies/fixes/stores/detection.ts";

export const EDITS: ProductEdits = { profiles: { consul: raftMultiplierEdits("Consul") } };

/** The multiplier is a whole number, and 0 selects the default (raft_multiplier in Consul's agent configuration). */
export function raftMultiplierEdits(product: string): StoreEdits {
  return {
    fasterDetection: (store, original) =>
      Number(original.settings.configuration?.multiplier) === 1
        ? { obstacle: `${product} allows no Raft multiplier below 1.` }
        : shorterDetection(store, original),
  };
}
