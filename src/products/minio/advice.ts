import type { ProductAdvice } from "../../remedies/list/product-advice.ts";
import { moreMembersFixes } from "../../remedies/list/quorum.ts";
import { worded } from "../../remedies/list/remedy.ts";

export const ADVICE: ProductAdvice = {
  roots: {
    // With fewer than three failure domains, the generic advice applies.
    tooFewMembers: (root, { object, facts }) =>
      facts.storeTrait === "lowParity" && (root.over?.count ?? 3) >= 3
        ? worded(
            `raise the parity of ${object} (MINIO_STORAGE_CLASS_STANDARD), and rewrite its objects`,
            moreMembersFixes(root),
          )
        : undefined,
  },
};
