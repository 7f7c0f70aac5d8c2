/** Asks the products for their advice. A product's advice.ts must not import this file, which loads it. */
import { ADVICE_BY_PRODUCT } from "../../products/lists/advice.ts";
import type { ProductAdvice } from "./product-advice.ts";

/** Returns the answers of all products that have one, in the order of their names. */
export function productAdvice<Answer>(ask: (product: ProductAdvice) => Answer | undefined): Answer[] {
  return Object.values(ADVICE_BY_PRODUCT)
    .map(ask)
    .filter((answer) => answer !== undefined);
}
