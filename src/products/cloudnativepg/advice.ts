import type { ProductAdvice } from "../../remedies/list/product-advice.ts";

export const ADVICE: ProductAdvice = { fastShutdown: "Set `smartShutdownTimeout: 0` in the Cluster." };
