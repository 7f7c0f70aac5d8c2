import type { ProductAdvice } from "../../remedies/list/product-advice.ts";

export const ADVICE: ProductAdvice = { failoverManager: "Patroni" };
