/** What the fixes cannot change in NATS. */
import type { ProductEdits } from "../../remedies/fixes/product-edits.ts";

export const EDITS: ProductEdits = {
  profiles: {
    nats: {
      // The timeout is between minElectionTimeoutDefault and maxElectionTimeoutDefault in server/raft.go.
      fasterDetection: () => ({ obstacle: "NATS has no setting for its election timeout." }),
    },
  },
};
