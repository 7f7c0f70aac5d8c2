/** Asks the products for their advice. A product's advice.ts must not import this file, which loads it. */

import type { CauseFacts } from "../../base/metrics/cause-facts.ts";
import { orList } from "../../base/words.ts";
import { ADVICE_BY_PRODUCT } from "../../products/lists/advice.ts";
import type { ProductAdvice } from "./product-advice.ts";

const BY_PRODUCT: Readonly<Record<string, ProductAdvice>> = ADVICE_BY_PRODUCT;

type Question<Answer> = (product: ProductAdvice) => Answer | undefined;

/** Returns the answers of the products that the diagnosed object or its volume belongs to. */
export function productAdvice<Answer>(
  { products = [] }: Pick<CauseFacts, "products">,
  ask: Question<Answer>,
): Answer[] {
  return products
    .flatMap((product) => BY_PRODUCT[product] ?? [])
    .map(ask)
    .filter((answer) => answer !== undefined);
}

/** Returns the answers of all products that have one, in the order of their names. */
export function adviceOfAllProducts<Answer>(ask: Question<Answer>): Answer[] {
  return Object.values(BY_PRODUCT)
    .map(ask)
    .filter((answer) => answer !== undefined);
}

/** Lists what the products offer as an example, in the form "a, b or c". */
export function productExamples(
  topic: "failoverManager" | "confirmedWritesSetting" | "stepDownSetting",
): string {
  return orList(adviceOfAllProducts((product) => product[topic]));
}
