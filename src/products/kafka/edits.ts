/** How the fixes change the settings of Kafka's producers. */
import type { ProductEdits, StoreEdits } from "../../remedies/fixes/product-edits.ts";

const BROKERS: StoreEdits = {
  acknowledgement: { setting: "acks", pattern: "acks", weak: /^[01]$/, strong: "all" },
};

export const EDITS: ProductEdits = { profiles: { kafka: BROKERS, "kafka-zookeeper": BROKERS } };
