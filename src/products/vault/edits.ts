/** Vault's integrated storage has the same Raft timers as Consul. */
import type { ProductEdits } from "../../remedies/fixes/stores/product-edits.ts";
import { raftMultiplierEdits } from "../consul/edits.ts";

export const EDITS: ProductEdits = { profiles: { vault: raftMultiplierEdits("Vault") } };
