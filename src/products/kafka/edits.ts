/** How the fixes change the settings of Kafka's producers. */
import type { ProductEdits } from "../../remedies/fixes/product-edits.ts";

export const EDITS: ProductEdits = {
  allProfiles: { acknowledgement: { setting: "acks", pattern: "acks", weak: /^[01]$/, strong: "all" } },
};
