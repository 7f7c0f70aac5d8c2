import type { ProductEdits } from "../../remedies/fixes/product-edits.ts";

export const EDITS: ProductEdits = {
  traffic: {
    activeChecks: ({ kind }) =>
      kind === "nginx"
        ? {
            summary: "active health checks, as with HAProxy",
            caveats: ["Open-source nginx has no active health checks, so this needs another product."],
          }
        : undefined,
  },
};
