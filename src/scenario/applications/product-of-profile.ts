/** Finds the product that a profile belongs to. A product is named by its folder in src/products. */
import { PROFILES_BY_PRODUCT } from "../../products/lists/profiles.ts";
import { SIGNS_BY_PRODUCT } from "../../products/lists/signs.ts";
import type { Signs } from "./signs.ts";

const PRODUCT_BY_PROFILE = new Map(
  Object.entries(PROFILES_BY_PRODUCT).flatMap(([product, profiles]) =>
    profiles.map(({ name }) => [name, product] as const),
  ),
);
const LONGEST_FIRST = Object.keys(PROFILES_BY_PRODUCT).sort((a, b) => b.length - a.length);
const SIGNS: Readonly<Record<string, Signs>> = SIGNS_BY_PRODUCT;

/** A user's profile with the name of a built-in one counts as that one. */
export function productOfBuiltInProfile(profile = ""): string | undefined {
  return PRODUCT_BY_PROFILE.get(profile);
}

/**
 * A user's profile whose name begins with a product's name belongs to that product, as `kafka-inhouse` does to Kafka. If
 * several names fit, the longest wins. The profile does not get the traits of the product's built-in profiles.
 */
export function productOfProfile(profile = ""): string | undefined {
  return productOfBuiltInProfile(profile) ?? LONGEST_FIRST.find((product) => profile.startsWith(product));
}

export function isProfileOfCache(profile: string): boolean {
  const product = productOfProfile(profile);
  return product !== undefined && SIGNS[product]?.store?.kind === "cache";
}
