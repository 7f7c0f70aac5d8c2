/** How the fixes change the settings of MySQL's own replication. */
import type { ProductEdits } from "../../remedies/fixes/product-edits.ts";

export const EDITS: ProductEdits = {
  profiles: {
    "mysql-replication": {
      replication: (_, { mode }) => ({
        edits: undefined,
        setting: `rpl_semi_sync_source_enabled${mode === "sync" ? " and an unlimited rpl_semi_sync_source_timeout" : ""}`,
      }),
    },
  },
};
