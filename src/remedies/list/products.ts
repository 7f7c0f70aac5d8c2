/** Asks the products for their advice. A product's advice.ts must not import this file, which loads it. */
import { ADVICE_BY_PRODUCT } from "../../products/lists/advice.ts";
import type { ProductAdvice } from "./product-advice.ts";

/** Returns the answers of all products that have one, in the order of their names. */
export function productAdvice<Answer>(ask: (product: ProductAdvice) => Answer | undefined): Answer[] {
  return Object.values(ADVICE_BY_PRODUCT)
    .map(ask)
    .filter((answer) => answer !== undefined);
}

/** Lists what the products offer as an example, in the form "a, b or c". */
export function productExamples(
  topic: "failoverManager" | "confirmedWritesSetting" | "stepDownSetting",
): string {
  const examples = productAdvice((product) => product[topic]);
  return examples.length > 1
    ? `${examples.slice(0, -1).join(", ")} or ${examples.at(-1)}`
    : examples.join("");
}
