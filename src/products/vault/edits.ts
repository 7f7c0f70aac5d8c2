/** How the fixes change Vault's seal, and the Raft timers of its integrated storage, which are the same as Consul's. */
import type { ProductEdits } from "../../remedies/fixes/product-edits.ts";
import { raftMultiplierEdits } from "../consul/edits.ts";

export const EDITS: ProductEdits = {
  profiles: { vault: raftMultiplierEdits("Vault") },
  corrections: [
    {
      setting: /^no seal stanza$/,
      summary: "unseal automatically, with a seal stanza",
      step: "Take a snapshot, add a seal stanza for a key service or an HSM, and migrate the seal one pod at a time with operator unseal -migrate.",
      cost: "No pod can then start without the key service, and neither the data nor a snapshot can be read without its key.",
      assumes: "the key service survives the failure",
    },
  ],
};
