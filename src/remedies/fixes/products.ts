/** Finds what the products say about editing a store. A product's edits.ts must not import this file, which loads it. */
import { EDITS_BY_PRODUCT } from "../../products/lists/edits.ts";
import { productOfProfile } from "../../scenario/applications/product-of-profile.ts";
import type { Edit } from "../manifests/edits.ts";
import type { Correction, ProductEdits, ReplicatedForm, ResourceEdits, StoreEdits } from "./product-edits.ts";
import type { Store } from "./store.ts";

const BY_PRODUCT: Readonly<Record<string, ProductEdits>> = EDITS_BY_PRODUCT;
const PRODUCTS = Object.values(BY_PRODUCT);
const BY_RESOURCE = new Map(PRODUCTS.flatMap(({ resources = {} }) => Object.entries(resources)));
const BY_PROFILE = new Map(PRODUCTS.flatMap(({ profiles = {} }) => Object.entries(profiles)));

export const CORRECTIONS: readonly Correction[] = PRODUCTS.flatMap(({ corrections = [] }) => corrections);

export const REPLICATED_FORMS: readonly ReplicatedForm[] = PRODUCTS.flatMap(
  ({ replicatedForm }) => replicatedForm ?? [],
).sort((a, b) => a.precedence - b.precedence);

export const TRAFFIC_EDITS = PRODUCTS.flatMap(({ traffic }) => traffic ?? []);

/** For each setting, the store's custom resource overrides its profile. */
export function editsOf({ application, targets }: Store): StoreEdits {
  return Object.assign(
    {},
    ...editsForOtherStore(application.product),
    editsOfProfile(application.profile),
    ...targets.map(({ source }) => editsOfResource(source?.key)),
  );
}

export function editsOfProfile(profile = ""): StoreEdits {
  return { ...BY_PRODUCT[productOfProfile(profile) ?? ""]?.allProfiles, ...BY_PROFILE.get(profile) };
}

/** A store whose product is known gets another product's edits only if that one lists it. */
function editsForOtherStore(product: string | undefined): StoreEdits[] {
  return PRODUCTS.filter(
    ({ otherProducts = [] }) => product === undefined || otherProducts.includes(product),
  ).flatMap(({ otherStores }) => otherStores ?? []);
}

/** `key` is that of a written object, which begins with its `Kind.group`. */
export function editsOfResource(key = ""): ResourceEdits {
  const [type = ""] = key.split("/");
  return BY_RESOURCE.get(type) ?? {};
}

export function isIgnoredOnRestart(edit: Edit): boolean {
  return PRODUCTS.some((product) => product.ignoresOnRestart?.(edit));
}
