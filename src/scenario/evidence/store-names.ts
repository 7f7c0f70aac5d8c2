/** Decides which store the name of a variable or a Secret is about. */

import type { WorkloadObject } from "../../kube/api/workloads.ts";
import type { Signs } from "../applications/signs.ts";
import { productWords, STORES, wordsOf } from "../applications/store-products.ts";
import { programOf } from "./roles.ts";

const GENERAL_WORDS = ["db", "database", "datasource"];

/** A product decides before a general word, so `MONGO_DB_URL` is not about PostgreSQL, although `DB_URL` can be. */
export function isNamedFor(name: string, store: WorkloadObject): boolean {
  const words = wordsOf(name);
  const products = productsOf(store);
  const named = STORES.filter((product) =>
    productWords(product).some((word) => words.includes(word) && !GENERAL_WORDS.includes(word)),
  );
  if (named.length > 0) return named.some((product) => products.includes(product));
  if (`-${words.join("-")}-`.includes(`-${store.metadata.name}-`)) return true;
  return isGeneralPurpose(store) && words.some((word) => GENERAL_WORDS.includes(word));
}

export function isGeneralPurpose(store: WorkloadObject): boolean {
  return productsOf(store).some((product) => product.store?.isGeneralPurpose);
}

/** Returns the application that a store is named after, such as `shop` for `shop-db` and for `shop-redis-master`. */
export function ownerNameOf(store: WorkloadObject): string | undefined {
  const storeWords = [...GENERAL_WORDS, ...productsOf(store).flatMap(productWords)];
  const words = store.metadata.name.split("-");
  const index = words.findIndex((word) => storeWords.includes(word));
  return index > 0 ? words.slice(0, index).join("-") : undefined;
}

function productsOf(store: WorkloadObject): Signs[] {
  const words = wordsOf(programOf(store)).map((word) => word.replace(/\d+$/, ""));
  const ports = store.template.spec.containers[0]?.ports ?? [];
  return STORES.filter(
    (product) =>
      productWords(product).some((word) => words.includes(word)) ||
      ports.some(({ containerPort }) => product.store?.ports?.includes(containerPort)),
  );
}
